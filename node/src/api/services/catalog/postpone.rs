//! Moves a performance to another date, with every time that depends on its start.

use earlybird_engine::{Postponement, RequestStamp, Timestamp};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1;
use jiff::tz::TimeZone;
use tonic::Request;

use super::defaults::find_zone;
use super::former_starts::end_full_refunds;
use super::update::TermsPlan;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::fingerprint::fingerprint_postponement;
use crate::api::wire::time::required_time;
use crate::api::wire::{deadline, validate};

impl Api {
    pub(in crate::api::services) async fn postpone_performance(
        &self,
        caller: &Caller,
        request: Request<v1::PostponePerformanceRequest>,
    ) -> Result<v1::Performance, Problem> {
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let request = request.get_ref();
        let stamp = RequestStamp {
            id: validate::request_id(&request.request_id)?,
            fingerprint: fingerprint_postponement(request),
        };
        let id = caller.see_performance("name", &request.name)?;
        validate::reason(&request.reason)?;
        let shard = self.find_shard(id).await?;
        let zone = find_zone(&self.node, id, &shard.performance().venue).await?;
        let plan = |present: &v1::Performance| plan_postponement(present, request, shard.now(), &zone);
        self.replace_terms(caller, (&shard, &zone), (stamp, &request.etag), plan, expires_at).await
    }
}

fn plan_postponement(
    present: &v1::Performance,
    request: &v1::PostponePerformanceRequest,
    now: Timestamp,
    zone: &TimeZone,
) -> Result<TermsPlan, Problem> {
    let start = required_time("start_time", request.start_time)?;
    let former_ms = present.start_time.as_ref().map(unix_ms);
    let former_ms = former_ms
        .ok_or_else(|| Problem::invalid_field("name", "has no start_time; set one with UpdatePerformance"))?;
    if start <= now || start.0 == former_ms {
        return Err(Problem::invalid_field(
            "start_time",
            "must be in the future, and differ from the present start",
        ));
    }
    let refunds_until = match request.full_refund_close_time {
        None => end_full_refunds(now, start, zone),
        given => required_time("full_refund_close_time", given)?,
    };
    if refunds_until <= now || refunds_until > start {
        return Err(Problem::invalid_field(
            "full_refund_close_time",
            "must be in the future, and not after the new start",
        ));
    }
    let postponement = Postponement {
        new_start_ms: start.0,
        reason: request.reason.clone(),
        full_refunds_until_ms: refunds_until.0,
    };
    Ok(TermsPlan {
        wanted: v1::Performance { start_time: request.start_time, ..Default::default() },
        fields: vec!["start_time".to_owned()],
        postponement: Some(postponement),
        ..TermsPlan::default()
    })
}
