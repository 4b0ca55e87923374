//! Access codes, and the buyers who have redeemed them. Each method accepts any spelling of a key that has the same folded form.

pub(crate) mod queries;
mod redeem;
mod spellings;

use std::fmt::{self, Debug};
use std::sync::Arc;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, BuyerId, PerformanceId, UnixMillis};
use crate::base::requests::{Fingerprint, RequestId};

/// Identifies a code among those of all organisers. Codes must stay out of logs, so `Debug` does not show it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct AccessCodeKey(pub Arc<str>);

impl Debug for AccessCodeKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("AccessCodeKey(…)")
    }
}

/// The terms that the codes of one call share.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessCodeTerms {
    pub grade: Box<str>,
    /// Empty for all performances of the organiser.
    pub performances: Vec<PerformanceId>,
    pub created_at: UnixMillis,
}

impl AccessCodeTerms {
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
    /// The number of buyers who have redeemed it, erased ones included.
    pub buyers: u32,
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

/// A buyer's use of a code for a performance.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AccessCodeUse {
    pub key: AccessCodeKey,
    pub buyer: BuyerId,
    pub performance: PerformanceId,
    /// False to check the code without binding it to the buyer.
    pub redeems: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub enum AccessCodeVerdict {
    /// The code is bound to the buyer, since this call or an earlier one.
    Redeemed(Arc<AccessCodeTerms>),
    /// The code was only checked, and has room for the buyer.
    Redeemable(Arc<AccessCodeTerms>),
    /// The code has `buyers_max` other buyers.
    Used,
    /// The code is unknown, revoked, or not for the performance.
    Invalid,
}

#[async_trait]
pub trait AccessCodeStore: Debug + Send + Sync {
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

    /// Decides uses in their order, in one transaction that locks their codes (I16). Returns a verdict for each.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be repeated. [`StoreError::Corrupt`].
    async fn use_access_codes(&self, uses: &[AccessCodeUse]) -> Result<Vec<AccessCodeVerdict>, StoreError>;
}
