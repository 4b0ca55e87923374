//! Authentication of callers, and what each role may do.
//!
//! ```text
//! authorization: Bearer … ──listener/gate.rs──► Verifier ──► Caller, in the request's extensions ──► services/
//!                                                            may_act_for, may_see, require_bff, require_admin
//! ```
//!
//! The keys are read again when their files change, and fetched from the issuer as `key_refresh.rs` schedules it. Sessions
//! and watches end some minutes after their token, or when its key is gone: `api/stream_end.rs`.
//!
//! It is off by default: then tokens are ignored, except those of scanners, and every caller may do everything.

mod api_keys;
mod claims;
mod failed_checks;
mod issuer_client;
mod jwt;
mod key_refresh;
mod key_set;
mod keys;
mod organiser;
mod scanners;
mod sessions;
mod signature;
mod staff;
mod verifier;

use std::sync::Arc;

use earlybird_core::changes::BY_CALLER;
use earlybird_core::members::stored_buyer_id;
use earlybird_core::tickets::ScannerClaims;
use earlybird_engine::{Timestamp, caller_name};
use tokio_util::sync::CancellationToken;
use tonic::{Request, Status};

pub(crate) use api_keys::{KEY_PREFIX, draw_secret, hash_token, parse_key_role};
pub use earlybird_proto::methods::{Access, Role};
pub use failed_checks::FailedChecks;
pub(crate) use issuer_client::IssuerClient;
pub use keys::{KeyError, TokenKeys};
pub(crate) use sessions::BrowserSessions;
pub(crate) use staff::{STAFF_PREFIX, StaffTokens};
pub use verifier::Verifier;

use super::errors::{Problem, Reason};

/// The caller of a request. The default one may do everything: that is every caller while authentication is off.
#[derive(Clone, Debug, Default)]
pub struct Caller {
    identity: Option<Arc<Identity>>,
    /// None for streams that another node forwards: that node ends them.
    token: Option<Arc<TokenLife>>,
}

/// The subject and roles of a valid token.
#[derive(Debug)]
struct Identity {
    subject: String,
    roles: Vec<Role>,
    /// Empty for buyers, who act for themselves alone.
    name_in_journal: Box<str>,
    /// The one `{performance}` that a browser's session or a scanner is for; none for other tokens, which are for all.
    performance: Option<String>,
    /// The one organiser that a token is for.
    organiser: Option<String>,
    /// The ids of the allotments that the token opens.
    allotments: Vec<String>,
    scanner: Option<ScannerClaims>,
    /// The end of an API key or a staff account. A token that can be renewed, such as a JWT, has none.
    expires_at: Option<Timestamp>,
}

/// For how long a token lets streams go on.
#[derive(Debug)]
pub(super) struct TokenLife {
    pub(super) streams_until: Timestamp,
    /// Cancelled when the token's key is no longer accepted.
    pub(super) key_removed: CancellationToken,
}

impl Caller {
    #[cfg(test)]
    pub(crate) fn new(subject: impl Into<String>, roles: impl Into<Vec<Role>>) -> Self {
        Self::with_organiser(subject, roles, None)
    }

    /// A caller who sees and changes what is of this organiser; of all, if there is none.
    #[must_use]
    pub fn with_organiser(
        subject: impl Into<String>,
        roles: impl Into<Vec<Role>>,
        organiser: Option<String>,
    ) -> Self {
        Self::of_token(subject.into(), roles.into(), organiser, Vec::new(), None)
    }

    fn of_token(
        subject: String,
        roles: Vec<Role>,
        organiser: Option<String>,
        allotments: Vec<String>,
        expires_at: Option<Timestamp>,
    ) -> Self {
        let name_in_journal = match &roles {
            roles if roles.contains(&Role::Admin) => caller_name("admin", &subject),
            roles if roles.contains(&Role::Bff) => caller_name("bff", &subject),
            roles if roles.contains(&Role::Cashier) => caller_name("cashier", &subject),
            _ => Box::default(),
        };
        let identity = Identity {
            subject,
            roles,
            name_in_journal,
            performance: None,
            organiser,
            allotments,
            scanner: None,
            expires_at,
        };
        Self { identity: Some(Arc::new(identity)), token: None }
    }

    /// The caller that the gate authenticated.
    #[must_use]
    pub fn of_request<T>(request: &Request<T>) -> Self {
        request.extensions().get::<Self>().cloned().unwrap_or_default()
    }

    /// The subject of the token; none while authentication is off.
    #[must_use]
    pub fn subject(&self) -> Option<&str> {
        self.identity.as_ref().map(|identity| identity.subject.as_str())
    }

    /// When the caller's key or account ends. Nothing that it creates lasts longer.
    pub(crate) fn expires_at(&self) -> Option<Timestamp> {
        self.identity.as_ref()?.expires_at
    }

    /// The `{performance}` that a browser session or a scanner is limited to.
    pub(super) fn only_performance(&self) -> Option<&str> {
        self.identity.as_ref()?.performance.as_deref()
    }

    pub(crate) fn sees_drafts(&self) -> bool {
        self.require_role(Role::Cashier).is_ok()
    }

    pub(super) fn token(&self) -> Option<&Arc<TokenLife>> {
        self.token.as_ref()
    }

    /// The subject of a token that makes its owner a buyer and nothing more.
    #[must_use]
    pub fn buyer(&self) -> Option<&str> {
        self.subject().filter(|_| !self.has_any_role(&[Role::Bff, Role::Cashier, Role::Admin]))
    }

    /// Whether the token is a cashier's or an administrator's, and not a shop's.
    pub(crate) fn is_staff(&self) -> bool {
        self.has_any_role(&[Role::Cashier, Role::Admin]) && !self.has_any_role(&[Role::Bff])
    }

    /// Checks that the caller has a role, or one that may do more.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn require_role(&self, role: Role) -> Result<(), Problem> {
        match role {
            Role::Buyer | Role::Public => Ok(()),
            Role::Bff => self.require_bff(),
            Role::Cashier => {
                self.require_any(&[Role::Cashier, Role::Admin], "this needs the role cashier or admin")
            }
            Role::Admin => self.require_admin(),
        }
    }

    /// Checks that the caller may read the orders of a buyer, or of all buyers if that is empty. Whoever moves their money may.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn may_read_orders(&self, buyer_id: &str) -> Result<(), Problem> {
        match buyer_id {
            _ if self.require_role(Role::Cashier).is_ok() => Ok(()),
            "" => self.require_bff(),
            buyer => self.may_act_for(buyer),
        }
    }

    /// Checks that the caller may act for this buyer in a performance.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn may_act_in(&self, performance: &str, buyer_id: &str) -> Result<(), Problem> {
        self.check_buyer(Some(performance), buyer_id)
    }

    /// Checks that the caller may read, extend, release or sell the holds of this buyer. The box office may do so for every buyer.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn may_serve_in(&self, performance: &str, buyer_id: &str) -> Result<(), Problem> {
        if self.has_any_role(&[Role::Cashier]) {
            return self.may_see(performance);
        }
        self.may_act_in(performance, buyer_id)
    }

    /// Whether the token's claim `allotment` has this id. Without authentication, only grades and the box office open an allotment.
    #[must_use]
    pub fn has_allotment(&self, id: &str) -> bool {
        self.identity.as_ref().is_some_and(|identity| identity.allotments.iter().any(|own| own == id))
    }

    /// Checks that the caller may act for this buyer, whatever the performance.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn may_act_for(&self, buyer_id: &str) -> Result<(), Problem> {
        self.check_buyer(None, buyer_id)
    }

    fn check_buyer(&self, performance: Option<&str>, buyer_id: &str) -> Result<(), Problem> {
        let Some(identity) = &self.identity else { return Ok(()) };
        if let Some(performance) = performance {
            self.may_see(performance)?;
        }
        if identity.performance.is_some() && identity.performance.as_deref() != performance {
            return Err(permission_denied("the session is for another performance"));
        }
        if identity.has_any(&[Role::Bff, Role::Admin]) {
            return Ok(());
        }
        if identity.has_any(&[Role::Buyer]) && identity.is_buyer(buyer_id) {
            return Ok(());
        }
        Err(permission_denied(
            "buyer_id must equal the token's sub: a buyer token cannot act for another buyer",
        ))
    }

    /// How the journal names the caller who acts for `buyer`; empty if that is the caller's own name, and while nobody is asked
    /// for a token.
    pub(in crate::api) fn name_in_journal(&self, buyer: Option<&str>) -> &str {
        match &self.identity {
            Some(identity) if !buyer.is_some_and(|buyer| identity.is_buyer(buyer)) => {
                &identity.name_in_journal
            }
            _ => "",
        }
    }

    /// How the caller is named who changes this member or their coupons, or several.
    pub(in crate::api) fn name_as_cause(&self, member: Option<&str>) -> &str {
        Some(self.name_in_journal(member)).filter(|name| !name.is_empty()).unwrap_or(BY_CALLER)
    }

    /// Whether the caller may say of which grade a buyer is. Buyers would otherwise let themselves into a presale.
    #[must_use]
    pub fn may_name_grade(&self) -> bool {
        self.has_any_role(&[Role::Bff, Role::Admin])
    }

    /// Checks that the caller is an administrator.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn require_admin(&self) -> Result<(), Problem> {
        self.require_any(&[Role::Admin], "this needs the role admin")
    }

    /// Checks that the caller is a frontend or an administrator.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub fn require_bff(&self) -> Result<(), Problem> {
        self.require_any(&[Role::Bff, Role::Admin], "this needs the role bff or admin")
    }

    fn require_any(&self, roles: &[Role], otherwise: &'static str) -> Result<(), Problem> {
        if self.has_any_role(roles) { Ok(()) } else { Err(permission_denied(otherwise)) }
    }

    fn has_any_role(&self, roles: &[Role]) -> bool {
        self.identity.as_ref().is_none_or(|identity| identity.has_any(roles))
    }
}

impl Identity {
    fn is_buyer(&self, buyer_id: &str) -> bool {
        stored_buyer_id(&self.subject) == stored_buyer_id(buyer_id)
    }

    fn has_any(&self, roles: &[Role]) -> bool {
        self.roles.iter().any(|role| roles.contains(role))
    }
}

fn permission_denied(message: &'static str) -> Problem {
    Problem::new(Reason::PermissionDenied, message)
}

fn unauthenticated(message: &'static str) -> Status {
    Problem::new(Reason::Unauthenticated, message).into()
}

#[cfg(test)]
#[path = "auth_tests.rs"]
pub(super) mod tests;
