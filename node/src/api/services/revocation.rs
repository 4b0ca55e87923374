//! Ends a key or a staff account, and by the caller's choice also the access that it has created.
//!
//! Neither answer can be a default: a thief's keys must end with the stolen key, but a key also creates its successor.

use std::collections::BTreeSet;

use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{PairingRow, ReceiverId, StoreError, UnixMillis};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::{self, CreatedAccessChoice};

use crate::api::Api;
use crate::api::auth::{Caller, KEY_PREFIX, STAFF_PREFIX};
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::wire::names;

const NAMES_IN_ERROR_MAX: usize = 20;

pub(super) struct Revocation {
    /// `key/{key}` or `staff/{staff}`.
    pub(super) subject: String,
    pub(super) choice: CreatedAccessChoice,
    pub(super) validate_only: bool,
}

pub(super) struct RevocationOutcome {
    pub(super) remaining: v1::RemainingAccess,
    pub(super) ended: v1::RemainingAccess,
}

/// A key or a staff account.
struct Grant {
    subject: String,
    created_by: String,
    is_live: bool,
    is_house_admin: bool,
    expires: bool,
}

/// The access that a key or an account has created, and that still works.
#[derive(Default)]
struct CreatedAccess {
    subjects: BTreeSet<String>,
    scanners: Vec<PairingRow>,
    receivers: Vec<ReceiverId>,
}

impl Api {
    /// Each step can be repeated, so a retry finishes a revocation that has failed halfway.
    pub(super) async fn revoke_access(
        &self,
        origin: &Origin,
        Revocation { subject, choice, validate_only }: Revocation,
    ) -> Result<RevocationOutcome, Problem> {
        let (caller, now) = (&origin.caller, to_store(self.node.clock.now()));
        let grants = self.list_grants(now).await?;
        let created = self.find_created(&grants, &subject, caller, now).await?;
        if validate_only {
            return Ok(RevocationOutcome {
                remaining: created.to_wire(),
                ended: v1::RemainingAccess::default(),
            });
        }
        let is_live = grants.iter().any(|grant| grant.subject == subject && grant.is_live);
        let ending = match choice {
            CreatedAccessChoice::EndCreatedAccess => created,
            CreatedAccessChoice::Unspecified if is_live && !created.is_empty() => {
                return Err(created.ask_for_choice());
            }
            _ => CreatedAccess::default(),
        };
        require_other_administrator(&grants, caller, |other| {
            other == subject || ending.subjects.contains(other)
        })?;

        // A stolen key must not wait for the owners of performances. The caller's own token is needed until the end.
        let is_own = caller.subject() == Some(subject.as_str());
        if !is_own {
            self.end_grant(&subject, now).await?;
        }
        let rest = async {
            for other in &ending.subjects {
                self.end_grant(other, now).await?;
            }
            for receiver in &ending.receivers {
                self.node
                    .deliveries
                    .disable_receiver(receiver, "the key or account that set it up has ended")
                    .await?;
            }
            for pairing in &ending.scanners {
                self.end_pairing(origin, pairing).await?;
            }
            if is_own {
                self.end_grant(&subject, now).await?;
            }
            let remaining = self.find_created(&self.list_grants(now).await?, &subject, caller, now).await?;
            Ok(RevocationOutcome { remaining: remaining.to_wire(), ended: ending.to_wire() })
        };
        rest.await.map_err(Problem::after_execution)
    }

    /// A node accepts a revoked key for a few seconds more. What it created in that time would be on no list.
    pub(super) async fn require_unrevoked(&self, caller: &Caller) -> Result<(), Problem> {
        let Some(subject) = caller.subject() else { return Ok(()) };
        let grants = self.list_grants(to_store(self.node.clock.store_time())).await?;
        if grants.iter().any(|grant| grant.subject == subject && !grant.is_live) {
            return Err(Problem::new(Reason::Unauthenticated, "the caller's key or account has ended"));
        }
        Ok(())
    }

    async fn list_grants(&self, now: UnixMillis) -> Result<Vec<Grant>, StoreError> {
        let (keys, staff) = futures::try_join!(self.node.store.api_keys(true), self.node.store.staff(true))?;
        let is_house_admin = |id: &str, roles: &str| {
            organiser_of(id).is_none() && roles.split(' ').any(|role| role == "admin")
        };
        let of_keys = keys.iter().map(|key| Grant {
            subject: format!("{KEY_PREFIX}{}", key.id),
            created_by: key.created_by.clone(),
            is_live: key.is_live(now),
            is_house_admin: is_house_admin(&key.id, &key.roles),
            expires: key.expires_at.is_some(),
        });
        let of_staff = staff.iter().map(|account| Grant {
            subject: format!("{STAFF_PREFIX}{}", account.id),
            created_by: account.created_by.clone(),
            is_live: account.is_live(now),
            is_house_admin: is_house_admin(&account.id, &account.role),
            expires: account.expires_at.is_some(),
        });
        Ok(of_keys.chain(of_staff).collect())
    }

    /// The search passes through grants that have ended. It stops at the caller, who may be the successor.
    async fn find_created(
        &self,
        grants: &[Grant],
        subject: &str,
        caller: &Caller,
        now: UnixMillis,
    ) -> Result<CreatedAccess, Problem> {
        let (mut creators, mut unvisited) = (BTreeSet::new(), vec![subject]);
        let mut subjects = BTreeSet::new();
        while let Some(creator) = unvisited.pop() {
            if !creators.insert(creator.to_owned()) {
                continue;
            }
            for grant in grants.iter().filter(|grant| grant.created_by == creator) {
                if caller.subject() != Some(grant.subject.as_str()) {
                    unvisited.push(&grant.subject);
                    subjects.extend(grant.is_live.then(|| grant.subject.clone()));
                }
            }
        }
        let mut receivers = self.node.deliveries.receivers().await?;
        receivers.retain(|(_, receiver)| {
            receiver.disabled_reason.is_none() && creators.contains(&receiver.put_by)
        });
        let scanners = self.node.store.pairings(&Vec::from_iter(creators), now).await?;
        Ok(CreatedAccess { subjects, scanners, receivers: receivers.into_iter().map(|(id, _)| id).collect() })
    }

    async fn end_grant(&self, subject: &str, now: UnixMillis) -> Result<(), StoreError> {
        match subject.strip_prefix(KEY_PREFIX) {
            Some(key) => self.node.store.revoke_api_key(key, now).await,
            None => self.node.store.remove_staff(subject.trim_start_matches(STAFF_PREFIX), now).await,
        }
    }
}

/// The house can give an organiser a new administrator, so only its own last one is protected. A caller without a
/// stored grant, such as one from an identity provider, is itself an administrator who remains.
fn require_other_administrator(
    grants: &[Grant],
    caller: &Caller,
    is_ending: impl Fn(&str) -> bool,
) -> Result<(), Problem> {
    let is_stored = grants.iter().any(|grant| caller.subject() == Some(grant.subject.as_str()));
    let administrators = grants.iter().filter(|grant| grant.is_live && grant.is_house_admin);
    let (ending, staying): (Vec<&Grant>, Vec<&Grant>) =
        administrators.partition(|grant| is_ending(&grant.subject));
    // An administrator who expires cannot create one who lasts, and so is no successor to such a one.
    let needs_lasting = ending.iter().any(|grant| !grant.expires);
    let has_successor = staying.iter().any(|grant| !needs_lasting || !grant.expires);
    if is_stored && !ending.is_empty() && !has_successor {
        let what = "this would end the last administrator; first create another key or account with the role admin \
            that does not expire";
        return Err(Problem::invalid_field("name", what));
    }
    Ok(())
}

impl CreatedAccess {
    fn is_empty(&self) -> bool {
        self.subjects.is_empty() && self.scanners.is_empty() && self.receivers.is_empty()
    }

    fn to_wire(&self) -> v1::RemainingAccess {
        let keys = self.subjects.iter().filter_map(|subject| subject.strip_prefix(KEY_PREFIX));
        let performances: BTreeSet<String> =
            self.scanners.iter().map(|pairing| names::of_performance(&pairing.performance)).collect();
        v1::RemainingAccess {
            api_keys: keys.map(|key| format!("apiKeys/{key}")).collect(),
            staff: self
                .subjects
                .iter()
                .filter(|subject| subject.starts_with(STAFF_PREFIX))
                .cloned()
                .collect(),
            scanner_performances: Vec::from_iter(performances),
            receivers: self.receivers.iter().map(names::of_receiver).collect(),
        }
    }

    fn ask_for_choice(&self) -> Problem {
        let v1::RemainingAccess { api_keys, staff, scanner_performances, receivers } = self.to_wire();
        let scanners =
            scanner_performances.into_iter().map(|performance| format!("scanners of {performance}"));
        let mut listed: Vec<String> =
            api_keys.into_iter().chain(staff).chain(scanners).chain(receivers).collect();
        if listed.len() > NAMES_IN_ERROR_MAX {
            let more = listed.split_off(NAMES_IN_ERROR_MAX).len();
            listed.push(format!("and {more} more"));
        }
        let what = format!("must be END_CREATED_ACCESS or KEEP_CREATED_ACCESS, for {}", listed.join(", "));
        Problem::invalid_field("created_access", what)
    }
}
