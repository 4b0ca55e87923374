//! The `AccessCodes` service. `grade.rs` handles the field `access_code` of other requests.

mod create;
mod reply;

pub(super) use create::{
    check_grade, check_imported, check_performances, describe_promo_clash, fill_in_defaults,
};

use earlybird_core::access_codes::{describe_use, stored_code_key};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{AccessCodeKey, AccessCodeSetId, FreeCodeOutcome};
use earlybird_proto::v1;

use self::reply::{count_fitting, wire_access_code};
use super::changes::{self, ChangeMethod};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const CODES: Listing = Listing { name: "access codes", size_default: 1_000, size_max: 10_000 };

/// Checks the field `parent`, and that the caller may see the set.
fn see_set(caller: &Caller, parent: &str) -> Result<AccessCodeSetId, Problem> {
    let id = names::access_code_set("parent", parent)?;
    caller.may_see(id)?;
    Ok(id.into())
}

/// The comparison key of the field `code`.
fn require_code(typed: &str) -> Result<Box<str>, Problem> {
    validate::access_code("code", typed)?.ok_or_else(|| Problem::invalid_field("code", "required"))
}

fn no_code() -> Problem {
    Problem::new(Reason::AccessCodeNotFound, "the set has no such access code")
}

impl Api {
    pub(super) async fn validate_access_codes(
        &self,
        caller: &Caller,
        request: v1::ValidateAccessCodesRequest,
    ) -> Result<v1::ValidateAccessCodesResponse, Problem> {
        let set = see_set(caller, request.creation.as_ref().map_or("", |creation| &creation.parent))?;
        self.dry_run_codes(&set, request).await?;
        Ok(v1::ValidateAccessCodesResponse {})
    }

    pub(super) async fn list_access_codes(
        &self,
        caller: &Caller,
        request: v1::ListAccessCodesRequest,
    ) -> Result<v1::ListAccessCodesResponse, Problem> {
        let v1::ListAccessCodesRequest { parent, page_size, page_token } = &request;
        let set = see_set(caller, parent)?;
        let (size, after) = CODES.check_page(parent, *page_size, page_token)?;
        let after = after.map(|key| AccessCodeKey(key.into()));
        let mut rows = self.node.store.list_access_codes(&set, after.as_ref(), size + 1).await?;
        if rows.is_empty() && after.is_none() {
            return Err(Problem::new(Reason::AccessCodeNotFound, "no such set of access codes"));
        }
        let size = size.min(count_fitting(&rows));
        let next_page_token = CODES.cut_page(parent, &mut rows, size, |row| row.key.0.to_string());
        let access_codes = rows.iter().map(|row| wire_access_code(row, true)).collect();
        Ok(v1::ListAccessCodesResponse { access_codes, next_page_token })
    }

    pub(super) async fn redeem_access_code(
        &self,
        caller: &Caller,
        request: v1::RedeemAccessCodeRequest,
    ) -> Result<v1::RedeemAccessCodeResponse, Problem> {
        let id = names::performance("performance", &request.performance)?;
        let (buyer, key) = (validate::buyer(request.buyer_id)?, require_code(&request.code)?);
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.find_shard(id).await?;
        let wanted = describe_use(&shard.performance().id, &buyer.0, &key, true);
        let grade = self.node.access_codes.use_code(wanted).await?;
        Ok(v1::RedeemAccessCodeResponse { grade: grade.0.into() })
    }

    pub(super) async fn get_access_code_grades(
        &self,
        caller: &Caller,
        request: v1::GetAccessCodeGradesRequest,
    ) -> Result<v1::AccessCodeGrades, Problem> {
        let id = caller.see_performance("performance", &request.performance)?;
        let AccessCodeKey(key_prefix) = stored_code_key(id, "");
        Ok(v1::AccessCodeGrades { grades: self.node.store.list_code_grades(&id.into(), &key_prefix).await? })
    }

    pub(super) async fn revoke_access_code(
        &self,
        caller: &Caller,
        request: v1::RevokeAccessCodeRequest,
    ) -> Result<v1::AccessCode, Problem> {
        let set = see_set(caller, &request.parent)?;
        let key = stored_code_key(set.as_str(), &require_code(&request.code)?);
        let node = &self.node;
        let revoked = node.access_codes.revoke_code(&set, &key, to_store(node.clock.now())).await;
        let row = revoked?.ok_or_else(no_code)?;
        Ok(wire_access_code(&row, true))
    }

    pub(super) async fn free_access_code(
        &self,
        caller: &Caller,
        request: v1::FreeAccessCodeRequest,
    ) -> Result<v1::AccessCode, Problem> {
        let set = see_set(caller, &request.parent)?;
        let (mut request, node) = (request, &self.node);
        let request_id = std::mem::take(&mut request.request_id);
        let change =
            changes::read_request(ChangeMethod::FreeAccessCode, &request_id, &request, node.clock.now())?;
        let key = stored_code_key(set.as_str(), &require_code(&request.code)?);
        let problem = match node.access_codes.free_code(&change, &set, &key).await? {
            FreeCodeOutcome::Freed(row) => return Ok(wire_access_code(&row, true)),
            FreeCodeOutcome::NotFound => no_code(),
            FreeCodeOutcome::Revoked => {
                Problem::new(Reason::AccessCodeInvalid, "the access code is revoked, which is final")
            }
            FreeCodeOutcome::RequestIdReused => Problem::request_id_reused(),
        };
        Err(problem)
    }
}
