//! The `AccessCodes` service. `grade.rs` handles the field `access_code` of other requests.

mod create;
mod reply;

use earlybird_core::access_codes::{describe_use, stored_code_key};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{AccessCodeKey, AccessCodeSetId, FreeCodeOutcome};
use earlybird_proto::v1::{self, access_codes_server::AccessCodes};
use tonic::{Request, Response, Status};

use self::reply::{count_fitting, wire_access_code};
use super::changes::{self, ChangeMethod};
use crate::api::Services;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const CODES: Listing = Listing { name: "access codes", size_default: 1_000, size_max: 10_000 };

/// Checks the field `parent`, and that the caller may see the set.
fn see_set<T>(request: &Request<T>, parent: &str) -> Result<AccessCodeSetId, Problem> {
    let id = names::access_code_set("parent", parent)?;
    Caller::of_request(request).may_see(id)?;
    Ok(id.into())
}

/// The comparison key of the field `code`.
fn require_code(typed: &str) -> Result<Box<str>, Problem> {
    validate::access_code("code", typed)?.ok_or_else(|| Problem::invalid_field("code", "required"))
}

fn no_code() -> Problem {
    Problem::new(Reason::AccessCodeNotFound, "the set has no such access code")
}

impl AccessCodes for Services {
    async fn create_access_codes(
        &self,
        request: Request<v1::CreateAccessCodesRequest>,
    ) -> Result<Response<v1::CreateAccessCodesResponse>, Status> {
        let set = see_set(&request, &request.get_ref().parent)?;
        Ok(Response::new(self.0.create_access_codes(set, request.into_inner()).await?))
    }

    async fn validate_access_codes(
        &self,
        request: Request<v1::ValidateAccessCodesRequest>,
    ) -> Result<Response<v1::ValidateAccessCodesResponse>, Status> {
        let set =
            see_set(&request, request.get_ref().creation.as_ref().map_or("", |creation| &creation.parent))?;
        self.0.dry_run_codes(&set, request.into_inner()).await?;
        Ok(Response::new(v1::ValidateAccessCodesResponse {}))
    }

    async fn list_access_codes(
        &self,
        request: Request<v1::ListAccessCodesRequest>,
    ) -> Result<Response<v1::ListAccessCodesResponse>, Status> {
        let v1::ListAccessCodesRequest { parent, page_size, page_token } = request.get_ref();
        let set = see_set(&request, parent)?;
        let (size, after) = CODES.check_page(parent, *page_size, page_token)?;
        let after = after.map(|key| AccessCodeKey(key.into()));
        let rows = self.0.node.store.list_access_codes(&set, after.as_ref(), size + 1).await;
        let mut rows = rows.map_err(Problem::from)?;
        if rows.is_empty() && after.is_none() {
            return Err(Problem::new(Reason::AccessCodeNotFound, "no such set of access codes").into());
        }
        let size = size.min(count_fitting(&rows));
        let next_page_token = CODES.cut_page(parent, &mut rows, size, |row| row.key.0.to_string());
        let access_codes = rows.iter().map(|row| wire_access_code(row, true)).collect();
        Ok(Response::new(v1::ListAccessCodesResponse { access_codes, next_page_token }))
    }

    async fn redeem_access_code(
        &self,
        request: Request<v1::RedeemAccessCodeRequest>,
    ) -> Result<Response<v1::RedeemAccessCodeResponse>, Status> {
        let caller = Caller::of_request(&request);
        let request = request.into_inner();
        let id = names::performance("performance", &request.performance)?;
        let (buyer, key) = (validate::buyer(request.buyer_id)?, require_code(&request.code)?);
        caller.may_act_in(id, &buyer.0)?;
        let shard = self.0.find_shard(id).await?;
        let wanted = describe_use(&shard.performance().id, &buyer.0, &key, true);
        let grade = self.0.node.access_codes.use_code(wanted).await.map_err(Problem::from)?;
        Ok(Response::new(v1::RedeemAccessCodeResponse { grade: grade.0.into() }))
    }

    async fn revoke_access_code(
        &self,
        request: Request<v1::RevokeAccessCodeRequest>,
    ) -> Result<Response<v1::AccessCode>, Status> {
        let set = see_set(&request, &request.get_ref().parent)?;
        let key = stored_code_key(set.as_str(), &require_code(&request.get_ref().code)?);
        let node = &self.0.node;
        let revoked = node.access_codes.revoke_code(&set, &key, to_store(node.clock.now())).await;
        let row = revoked.map_err(Problem::from)?.ok_or_else(no_code)?;
        Ok(Response::new(wire_access_code(&row, true)))
    }

    async fn free_access_code(
        &self,
        request: Request<v1::FreeAccessCodeRequest>,
    ) -> Result<Response<v1::AccessCode>, Status> {
        let set = see_set(&request, &request.get_ref().parent)?;
        let (mut request, node) = (request.into_inner(), &self.0.node);
        let request_id = std::mem::take(&mut request.request_id);
        let change =
            changes::read_request(ChangeMethod::FreeAccessCode, &request_id, &request, node.clock.now())?;
        let key = stored_code_key(set.as_str(), &require_code(&request.code)?);
        let problem = match node.access_codes.free_code(&change, &set, &key).await.map_err(Problem::from)? {
            FreeCodeOutcome::Freed(row) => return Ok(Response::new(wire_access_code(&row, true))),
            FreeCodeOutcome::NotFound => no_code(),
            FreeCodeOutcome::Revoked => {
                Problem::new(Reason::AccessCodeInvalid, "the access code is revoked, which is final")
            }
            FreeCodeOutcome::RequestIdReused => Problem::request_id_reused(),
        };
        Err(problem.into())
    }
}
