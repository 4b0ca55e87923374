//! The `Staff` service.

use earlybird_core::mail::{MailError, RequestedCode, SignInScope};
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_persistence::{ApiKeyRow, PAGE_ROWS_MAX, StaffRow};
use earlybird_proto::names::{organiser_of, organiser_prefix};
use earlybird_proto::v1::{self, SignInPurpose};
use earlybird_text::contacts::{email_key, parse_name};
use tonic::Request;

use super::contact_fields::{check_language, require_email};
use super::revocation::Revocation;
use super::sign_in::{check_proofs, require_code};
use crate::api::Api;
use crate::api::admin_log::note::LogNote;
use crate::api::auth::{Caller, KEY_PREFIX, Role, STAFF_PREFIX, StaffTokens};
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::wire::names;
use crate::api::wire::time::wire_time;

/// Accounts that are not removed. Each node reads all of them every second.
const LIVE_ACCOUNTS_MAX: usize = 1_000;
/// Leaves room in an id for the organiser and a number.
const STEM_CHARS_MAX: usize = 30;
const URL_BYTES_MAX: usize = 1_000;

impl Api {
    pub(super) async fn list_staff(
        &self,
        caller: &Caller,
        _: v1::ListStaffRequest,
    ) -> Result<v1::ListStaffResponse, Problem> {
        let store = &self.node.store;
        let (rows, keys) = futures::try_join!(store.staff(true), store.api_keys(true))?;
        let accounts =
            rows.into_iter().filter(|row| caller.sees(&row.id)).map(|row| wire_account(row, &keys));
        Ok(v1::ListStaffResponse { accounts: accounts.collect() })
    }

    pub(super) async fn remove_staff(
        &self,
        caller: &Caller,
        request: Request<v1::RemoveStaffRequest>,
    ) -> Result<v1::StaffAccount, Problem> {
        let (origin, request) = (Origin::of_request(&request, &self.node.cluster), request.into_inner());
        let id = request.name.strip_prefix(STAFF_PREFIX).filter(|id| names::is_id(id));
        let id = id.ok_or_else(|| Problem::invalid_field("name", "must have the form staff/{staff}"))?;
        caller.may_see(id)?;
        self.find_account(id).await?;
        let revocation = Revocation {
            subject: request.name.clone(),
            choice: request.created_access(),
            validate_only: request.validate_only,
        };
        let outcome = self.revoke_access(&origin, revocation).await?;
        Ok(v1::StaffAccount {
            api_keys: outcome.ended.api_keys.clone(),
            remaining_access: Some(outcome.remaining),
            ended_access: Some(outcome.ended),
            ..wire_account(self.find_account(id).await?, &[])
        })
    }

    async fn find_account(&self, id: &str) -> Result<StaffRow, Problem> {
        let account = self.node.store.staff(true).await?.into_iter().find(|account| account.id == id);
        account.ok_or_else(|| {
            Problem::new(Reason::StaffNotFound, format!("there is no staff account named {id}"))
        })
    }

    pub(super) async fn end_staff_session(
        &self,
        caller: &Caller,
        _: v1::EndStaffSessionRequest,
    ) -> Result<v1::EndStaffSessionResponse, Problem> {
        if let Some((id, expires_at)) = caller.staff_token() {
            let now = to_store(self.node.clock.store_time());
            self.node.store.end_staff_token(id, to_store(expires_at), now).await?;
        }
        Ok(v1::EndStaffSessionResponse {})
    }

    pub(super) async fn begin_staff_sign_in(
        &self,
        _: &Caller,
        request: Request<v1::BeginStaffSignInRequest>,
    ) -> Result<v1::BeginSignInResponse, Problem> {
        let (scope, language) = (
            read_scope(&request.get_ref().email, &request.get_ref().browser_proofs)?,
            check_language(&request.get_ref().language)?,
        );
        let accounts = self.find_staff(&scope.email).await?;
        let RequestedCode { expires_at, is_queued } =
            self.node.mail.begin_sign_in(scope, language, !accounts.is_empty()).await?;
        if is_queued {
            note_accounts(&LogNote::of_request(&request), &accounts);
        }
        let expected_wait = self.node.mail.estimate_code_wait().and_then(|wait| wait.try_into().ok());
        Ok(v1::BeginSignInResponse { expire_time: Some(wire_time(expires_at)), expected_wait })
    }

    pub(super) async fn complete_staff_sign_in(
        &self,
        _: &Caller,
        request: Request<v1::CompleteStaffSignInRequest>,
    ) -> Result<v1::StaffSession, Problem> {
        let (node, scope) =
            (&self.node, read_scope(&request.get_ref().email, &request.get_ref().browser_proofs)?);
        let (code, accounts) = (require_code(&request.get_ref().code)?, self.find_staff(&scope.email).await?);
        let checked = node.mail.complete_sign_in(&scope, code, None).await;
        // Only these use up an attempt, which limits the records that a stranger can cause.
        if matches!(checked, Ok(_) | Err(MailError::WrongCode)) {
            note_accounts(&LogNote::of_request(&request), &accounts);
        }
        let oldest = checked.and_then(|_| accounts.first().ok_or(MailError::WrongCode))?;
        let (tokens, now) = (StaffTokens::new(&node.ticket_keys), node.clock.now());
        let (token, expires_at) = tokens.issue(&oldest.id, now);
        let several = accounts.iter().filter(|_| accounts.len() > 1);
        let account_tokens = several
            .map(|account| (format!("{STAFF_PREFIX}{}", account.id), tokens.issue(&account.id, now).0))
            .collect();
        Ok(v1::StaffSession {
            token,
            expire_time: Some(wire_time(expires_at)),
            account_tokens,
            browser_proof: node.mail.derive_browser_proof(&scope),
        })
    }

    pub(super) async fn get_caller(
        &self,
        caller: &Caller,
        _: v1::GetCallerRequest,
    ) -> Result<v1::GetCallerResponse, Problem> {
        let roles = [("bff", Role::Bff), ("cashier", Role::Cashier), ("admin", Role::Admin)].into_iter();
        Ok(v1::GetCallerResponse {
            subject: caller.subject().unwrap_or_default().to_owned(),
            roles: roles
                .filter(|(_, role)| caller.require_role(*role).is_ok())
                .map(|(name, _)| name.to_owned())
                .collect(),
            organiser: caller.organiser().unwrap_or_default().to_owned(),
        })
    }

    /// The accounts of an address, the oldest first.
    async fn find_staff(&self, email: &str) -> Result<Vec<StaffRow>, Problem> {
        let (email, mut accounts) = (email_key(email), self.node.store.staff(false).await?);
        let now = to_store(self.node.clock.now());
        accounts.retain(|account| account.email == email && account.is_live(now));
        accounts.sort_by_key(|account| account.created_at);
        Ok(accounts)
    }

    pub(super) async fn invite_staff(
        &self,
        caller: &Caller,
        request: Request<v1::InviteStaffRequest>,
    ) -> Result<v1::StaffAccount, Problem> {
        let note = LogNote::of_request(&request);
        let v1::InviteStaffRequest { email, display_name, role, organiser, console_url, language } =
            request.into_inner();
        let (organiser, language) =
            (caller.choose_organiser("organiser", organiser)?, check_language(&language)?);
        if !matches!(role.as_str(), "admin" | "cashier") {
            return Err(Problem::invalid_field("role", "must be admin or cashier"));
        }
        let wanted = StaffRow {
            id: String::new(),
            email: email_key(&require_email(&email)?),
            display_name: parse_name(&display_name)
                .map_err(|what| Problem::invalid_field("display_name", what))?,
            role,
            created_by: caller.subject().unwrap_or_default().to_owned(),
            created_at: to_store(self.node.clock.now()),
            expires_at: caller.expires_at().map(to_store),
            removed_at: None,
        };
        let console_url = check_console_url(&console_url)?;
        self.node.mail.require_on()?;
        self.require_unrevoked(caller).await?;
        let account = self.add_staff(wanted, &organiser).await?;
        self.node.mail.invite(&account.id, console_url, language).await?;
        let account = wire_account(account, &self.node.store.api_keys(true).await?);
        note.write(format!("account: {}", account.name));
        Ok(account)
    }

    /// Returns the address's account, which may have existed. Each further round follows an account that has expired,
    /// or that another call has added.
    async fn add_staff(&self, wanted: StaffRow, organiser: &str) -> Result<StaffRow, Problem> {
        loop {
            let accounts = self.node.store.staff(true).await?;
            let is_rival =
                |account: &&StaffRow| account.email == wanted.email && account.organiser() == organiser;
            if let Some(known) = accounts.iter().find(is_rival) {
                if !known.is_live(wanted.created_at) {
                    self.node.store.remove_staff(&known.id, wanted.created_at).await?;
                    continue;
                }
                let taken = || {
                    Problem::new(
                        Reason::StaffExists,
                        "the address has an account with another role; remove that first",
                    )
                };
                return (known.role == wanted.role).then(|| known.clone()).ok_or_else(taken);
            }
            let live = accounts.iter().filter(|account| account.removed_at.is_none()).count();
            if accounts.len() >= PAGE_ROWS_MAX || live >= LIVE_ACCOUNTS_MAX {
                let what = format!(
                    "there can be {LIVE_ACCOUNTS_MAX} staff accounts that are not removed, and {PAGE_ROWS_MAX} in all"
                );
                return Err(Problem::limit_reached("staff", what));
            }
            let account = StaffRow { id: choose_id(&wanted.email, organiser, &accounts), ..wanted.clone() };
            if self.node.store.add_staff(&account).await? {
                return Ok(account);
            }
        }
    }
}

/// Puts a step of a sign-in into the admin log, unless the address has no account.
fn note_accounts(note: &LogNote, accounts: &[StaffRow]) {
    let names: Vec<String> = accounts.iter().map(|account| format!("{STAFF_PREFIX}{}", account.id)).collect();
    if !names.is_empty() {
        note.write(format!("account: {}", names.join(" ")));
    }
}

fn read_scope(email: &str, proofs: &[String]) -> Result<SignInScope, Problem> {
    Ok(SignInScope {
        email: require_email(email)?,
        purpose: SignInPurpose::SignInStaff,
        organiser: String::new(),
        browser_proofs: check_proofs(proofs)?,
    })
}

fn check_console_url(typed: &str) -> Result<String, Problem> {
    match url::Url::parse(typed) {
        _ if typed.is_empty() => Ok(String::new()),
        Ok(url) if matches!(url.scheme(), "http" | "https") && typed.len() <= URL_BYTES_MAX => Ok(url.into()),
        _ => Err(Problem::invalid_field(
            "console_url",
            "must begin with https:// or http://, and have at most 1,000 bytes",
        )),
    }
}

/// An id that a reader of the journal recognises: `ann-lee` for `ann.lee@example.com`, and then `ann-lee-2`.
fn choose_id(email: &str, organiser: &str, accounts: &[StaffRow]) -> String {
    let mailbox: String = email.chars().take_while(|sign| *sign != '@').take(STEM_CHARS_MAX).collect();
    let words: Vec<&str> =
        mailbox.split(|sign: char| !sign.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect();
    let stem = Some(words.join("-")).filter(|stem| names::is_id(stem)).unwrap_or_else(|| "staff".to_owned());
    let stem = if organiser.is_empty() { stem } else { organiser_prefix(organiser) + &stem };
    let numbered = (2..).map(|number| format!("{stem}-{number}"));
    let mut ids = std::iter::once(stem.clone()).chain(numbered);
    ids.find(|id| accounts.iter().all(|account| account.id != *id)).unwrap_or_default()
}

/// The ids of the live keys that an account has created, directly or through other keys.
fn find_keys<'k>(account: &str, keys: &'k [ApiKeyRow]) -> Vec<&'k str> {
    let (mut creators, mut found) = (vec![format!("{STAFF_PREFIX}{account}")], Vec::new());
    // A key is younger than its creator, so the search ends.
    while let Some(creator) = creators.pop() {
        for key in keys.iter().filter(|key| key.created_by == creator) {
            creators.push(format!("{KEY_PREFIX}{}", key.id));
            found.extend(key.revoked_at.is_none().then_some(key.id.as_str()));
        }
    }
    found
}

fn wire_account(row: StaffRow, keys: &[ApiKeyRow]) -> v1::StaffAccount {
    v1::StaffAccount {
        name: format!("{STAFF_PREFIX}{}", row.id),
        organiser: organiser_of(&row.id).unwrap_or_default().to_owned(),
        api_keys: find_keys(&row.id, keys).into_iter().map(|key| format!("apiKeys/{key}")).collect(),
        display_name: row.display_name,
        email: row.email,
        role: row.role,
        created_by: row.created_by,
        create_time: Some(wire_time(from_store(row.created_at))),
        remove_time: row.removed_at.map(|at| wire_time(from_store(at))),
        expire_time: row.expires_at.map(|at| wire_time(from_store(at))),
        remaining_access: None,
        ended_access: None,
    }
}
