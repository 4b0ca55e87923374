//! Access codes, and the buyers who have redeemed them. Each method accepts any spelling of a key that has the same folded form.

pub(crate) mod redeem;
pub(crate) mod rows;
pub(crate) mod scope;
pub(crate) mod spellings;

use std::fmt::Debug;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;

use crate::access_codes::scope::ScopeExtension;
use crate::admin_changes::ChangeRequest;
use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, BuyerId, PerformanceId, ShowId, UnixMillis};
use crate::base::requests::{Fingerprint, RequestId};

/// Identifies a code among those of all organisers. Codes must stay out of logs, so `Debug` does not show it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, derive_more::Debug)]
#[debug("AccessCodeKey(…)")]
pub struct AccessCodeKey(pub Arc<str>);

/// The terms that the codes of one call share.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessCodeTerms {
    pub grade: Box<str>,
    /// Empty for all performances of the organiser.
    pub performances: Vec<PerformanceId>,
    /// The show whose new dates join `performances`.
    pub show: Option<ShowId>,
    pub created_at: UnixMillis,
    /// The most tickets in the reservations of each code; 0 for no limit.
    pub tickets_max: u32,
    /// Whether only a reservation, or a place in a queue, binds a code to a buyer.
    pub frees_when_unused: bool,
}

impl AccessCodeTerms {
    /// Whether holds and orders need a [`CodeReservation`].
    #[must_use]
    pub fn count_tickets(&self) -> bool {
        self.tickets_max > 0 || self.frees_when_unused
    }

    /// Whether they include a performance of the code's organiser.
    #[must_use]
    pub fn include(&self, performance: &PerformanceId) -> bool {
        self.performances.is_empty() || self.performances.contains(performance)
    }
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessCodeRow {
    pub key: AccessCodeKey,
    pub set: AccessCodeSetId,
    /// As it was generated or imported.
    pub code: Box<str>,
    pub terms: Arc<AccessCodeTerms>,
    pub buyers_max: u32,
    /// The number of buyers whom it is bound to, erased ones included.
    pub buyers: u32,
    /// The number of tickets in its confirmed reservations.
    pub tickets: u32,
    pub times_freed: u32,
    pub revoked_at: Option<UnixMillis>,
}

/// Codes to add to a set.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NewAccessCodes {
    pub request: (RequestId, Fingerprint),
    pub set: AccessCodeSetId,
    pub terms: AccessCodeTerms,
    pub buyers_max: u32,
    /// Each key with the code as it is shown. Of several spellings of one code, the first counts.
    pub codes: Vec<(AccessCodeKey, Box<str>)>,
    /// Whether a retry brings other `codes`, which are then ignored.
    pub are_generated: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccessCodesOutcome {
    /// The codes, for a retry as they were in the first answer. Generated ones are ordered by key, the others as they were given.
    Stored(Vec<AccessCodeRow>),
    /// Nothing was written: another set has this code.
    InOtherSet(AccessCodeKey, AccessCodeSetId),
    RequestIdReused,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FreeCodeOutcome {
    /// The code as it was right after the request has freed it, also for a retry.
    Freed(AccessCodeRow),
    NotFound,
    Revoked,
    RequestIdReused,
}

/// Tickets that a request is about to take with a code. The reservation is pending until a
/// [`ReservationChange`](crate::ReservationChange) in the journal's transaction confirms it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CodeReservation {
    /// Random, and new for each attempt of a request.
    pub id: u64,
    /// Pending reservations of other attempts of this request do not count against this one.
    pub request: RequestId,
    pub tickets: u32,
    /// How long it counts without a confirmation.
    pub pending_for: Duration,
    /// A reservation that may have these tickets already. If it belongs to the same code, no new one is made.
    pub covered_by: Option<u64>,
}

/// A buyer's use of a code for a performance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessCodeUse {
    pub key: AccessCodeKey,
    pub buyer: BuyerId,
    pub performance: PerformanceId,
    /// False to check the code without binding it to the buyer, or making the reservation.
    pub redeems: bool,
    /// Whether the buyer gains a place in a queue or waitlist. No reservation records that, so such a use binds also a
    /// code with `frees_when_unused`, until staff free it.
    pub is_for_queue: bool,
    /// Ignored unless the code's terms [count tickets](AccessCodeTerms::count_tickets).
    pub reservation: Option<CodeReservation>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccessCodeVerdict {
    /// The code is bound to the buyer, since this call or an earlier one. The number is [`AccessCodeRow::times_freed`].
    Redeemed(Arc<AccessCodeTerms>, u32),
    /// The code was only checked, and has room for the buyer.
    Redeemable(Arc<AccessCodeTerms>),
    /// The code has `buyers_max` other buyers, or other buyers have all its tickets.
    Used,
    /// The reservation would exceed `tickets_max`.
    OutOfTickets { max: u32, left: u32 },
    /// The code is unknown, revoked, or not for the performance.
    Invalid,
}

#[async_trait]
pub trait AccessCodeStore: Debug + Send + Sync {
    /// The stored codes that are spellings of these keys.
    async fn find_access_codes(&self, keys: &[AccessCodeKey]) -> Result<Vec<AccessCodeRow>, StoreError>;

    /// Gives each code the performances that [`ScopeExtension::extend_scope`] returns for it. It may be repeated.
    async fn extend_access_codes(&self, extension: &ScopeExtension) -> Result<(), StoreError>;

    /// Adds codes to a set, all or none. A code that the set already has stays as it is.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be repeated. [`StoreError::Corrupt`].
    async fn create_access_codes(&self, new: &NewAccessCodes) -> Result<AccessCodesOutcome, StoreError>;

    /// Whether a request with this id has added codes.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn has_access_code_request(&self, request: RequestId) -> Result<bool, StoreError>;

    /// The grades of the unrevoked codes that are valid for a performance, sorted, and at most 1,000. `key_prefix` is
    /// that of the performance's organiser, and empty for the house, whose keys have no hyphen.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`].
    async fn list_code_grades(
        &self,
        performance: &PerformanceId,
        key_prefix: &str,
    ) -> Result<Vec<String>, StoreError>;

    /// Up to `limit` codes of a set, ordered by key, that follow the given one.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_access_codes(
        &self,
        set: &AccessCodeSetId,
        after: Option<&AccessCodeKey>,
        limit: usize,
    ) -> Result<Vec<AccessCodeRow>, StoreError>;

    /// Revokes a code, unless it is revoked already. None if the set has no such code.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be repeated. [`StoreError::Corrupt`].
    async fn revoke_access_code(
        &self,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
        now: UnixMillis,
    ) -> Result<Option<AccessCodeRow>, StoreError>;

    /// Ends all bindings of a code, once for each request. Its reservations keep their tickets.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: repeat it with the same request. [`StoreError::Corrupt`].
    async fn free_access_code(
        &self,
        request: &ChangeRequest,
        set: &AccessCodeSetId,
        key: &AccessCodeKey,
    ) -> Result<FreeCodeOutcome, StoreError>;

    /// Ends those of these reservations that are pending.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be repeated.
    async fn give_back_reservations(&self, ids: &[u64]) -> Result<(), StoreError>;

    /// Decides uses in their order, in one transaction that locks their codes (I16). Returns a verdict for each.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be repeated. [`StoreError::Corrupt`].
    async fn use_access_codes(&self, uses: &[AccessCodeUse]) -> Result<Vec<AccessCodeVerdict>, StoreError>;
}
