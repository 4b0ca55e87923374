//! Access codes.

use async_trait::async_trait;

use crate::access_codes::queries;
use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeStore, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    FreeCodeOutcome, NewAccessCodes,
};
use crate::admin_changes::ChangeRequest;
use crate::base::error::StoreError;
use crate::base::ids::{AccessCodeSetId, PerformanceId, UnixMillis};
use crate::base::requests::RequestId;

for_both_stores!(
    #[async_trait]
    impl AccessCodeStore for SqlStore {
        async fn create_access_codes(&self, new: &NewAccessCodes) -> Result<AccessCodesOutcome, StoreError> {
            on!(self.workers, |connection| queries::create_access_codes(connection, new))
        }

        async fn find_access_codes(&self, keys: &[AccessCodeKey]) -> Result<Vec<AccessCodeRow>, StoreError> {
            on!(self.readers, |connection| queries::find_access_codes(connection, keys))
        }

        async fn extend_access_codes(
            &self,
            covered: &[PerformanceId],
            added: &PerformanceId,
        ) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::extend_access_codes(connection, covered, added))
        }

        async fn has_access_code_request(&self, request: RequestId) -> Result<bool, StoreError> {
            Ok(on!(self.readers, |connection| queries::find_request(connection, request))?.is_some())
        }

        async fn list_access_codes(
            &self,
            set: &AccessCodeSetId,
            after: Option<&AccessCodeKey>,
            limit: usize,
        ) -> Result<Vec<AccessCodeRow>, StoreError> {
            on!(self.readers, |connection| queries::list_access_codes(connection, set, after, limit))
        }

        async fn revoke_access_code(
            &self,
            set: &AccessCodeSetId,
            key: &AccessCodeKey,
            now: UnixMillis,
        ) -> Result<Option<AccessCodeRow>, StoreError> {
            on!(self.workers, |connection| queries::revoke_access_code(connection, set, key, now))
        }

        async fn free_access_code(
            &self,
            request: &ChangeRequest,
            set: &AccessCodeSetId,
            key: &AccessCodeKey,
        ) -> Result<FreeCodeOutcome, StoreError> {
            on!(self.workers, |connection| queries::free_access_code(connection, request, set, key))
        }

        async fn give_back_reservations(&self, ids: &[u64]) -> Result<(), StoreError> {
            on!(self.workers, |connection| queries::give_back_reservations(connection, ids))
        }

        async fn use_access_codes(
            &self,
            uses: &[AccessCodeUse],
        ) -> Result<Vec<AccessCodeVerdict>, StoreError> {
            on!(self.workers, |connection| queries::use_access_codes(connection, uses))
        }
    }
);
