//! Moves a performance to another date, with every time that depends on its start.

use earlybird_engine::{Millis, Postponement, RequestStamp, Timestamp};
use earlybird_proto::time::{timestamp, unix_ms};
use earlybird_proto::v1::{self, sale_phase::Kind};
use tokio::time::Instant;
use tonic::Status;

use super::update::TermsPlan;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::fingerprint::fingerprint_postponement;
use crate::api::wire::time::required_time;
use crate::api::wire::{names, validate};

const DAY_MS: u64 = 86_400_000;
const FULL_REFUNDS_DEFAULT: Millis = Millis(14 * DAY_MS);
const MOVED_FIELDS: [&str; 5] =
    ["start_time", "phases", "allotments", "companion_release_time", "refund_policy"];

impl Api {
    pub(in crate::api::services) async fn postpone_performance(
        &self,
        caller: &Caller,
        request: &v1::PostponePerformanceRequest,
        expires_at: Instant,
    ) -> Result<v1::Performance, Status> {
        let stamp = RequestStamp {
            id: validate::request_id(&request.request_id)?,
            fingerprint: fingerprint_postponement(request),
        };
        let id = names::performance("name", &request.name)?;
        caller.may_see(id)?;
        validate::reason(&request.reason)?;
        self.require_format_10("a postponement")?;
        let shard = self.find_shard(id).await?;
        let plan = |present: &v1::Performance| plan_postponement(present, request, shard.now());
        self.replace_terms(caller, &shard, (stamp, &request.etag), plan, expires_at).await
    }
}

fn plan_postponement(
    present: &v1::Performance,
    request: &v1::PostponePerformanceRequest,
    now: Timestamp,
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
        None => now.plus(FULL_REFUNDS_DEFAULT).min(start),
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
        wanted: move_times(present.clone(), former_ms, start.0, now),
        fields: MOVED_FIELDS.map(str::to_owned).into(),
        postponement: Some(postponement),
    })
}

/// Terms store only absolute times, so this decides by their place which of them depend on the start.
fn move_times(
    mut performance: v1::Performance,
    former_ms: u64,
    start_ms: u64,
    now: Timestamp,
) -> v1::Performance {
    let read = |time: Option<prost_types::Timestamp>| time.as_ref().map_or(0, unix_ms);
    let shift = |time: &mut Option<prost_types::Timestamp>| {
        *time = time.map(|time| timestamp((unix_ms(&time) + start_ms).saturating_sub(former_ms)));
    };
    shift(&mut performance.start_time);
    shift(&mut performance.companion_release_time);
    for allotment in
        performance.allotments.iter_mut().filter(|allotment| read(allotment.release_time) > now.0)
    {
        shift(&mut allotment.release_time);
    }
    if let Some(policy) =
        performance.refund_policy.as_mut().filter(|policy| policy.close_before_start.is_none())
    {
        shift(&mut policy.close_time);
    }
    // From the last phase backwards: a sale at the door moves as a whole, and the phase before it then closes later too.
    for index in (0..performance.phases.len()).rev() {
        let follows_general_sale = index > 0 && performance.phases[index - 1].kind() == Kind::General;
        let phase = &mut performance.phases[index];
        shift(&mut phase.close_time);
        let opens_ms = read(phase.open_time);
        if !(follows_general_sale && opens_ms + DAY_MS >= former_ms) {
            break;
        }
        shift(&mut phase.open_time);
    }
    performance
}

#[cfg(test)]
mod tests {
    use super::*;

    type Phases<'a> = &'a [(Kind, u64, u64)];

    const HOUR_MS: u64 = 3_600_000;

    fn at(hour: u64) -> Option<prost_types::Timestamp> {
        Some(timestamp(hour * HOUR_MS))
    }

    /// Moves a start at hour 1,000 to hour 2,000, at hour 500.
    fn postpone(performance: v1::Performance) -> v1::Performance {
        move_times(performance, 1_000 * HOUR_MS, 2_000 * HOUR_MS, Timestamp(500 * HOUR_MS))
    }

    #[test]
    fn end_of_the_sale_and_a_sale_at_the_door_move_and_openings_stay() {
        use Kind::{General, Presale};
        let phase = |&(kind, opens, closes): &(Kind, u64, u64)| v1::SalePhase {
            kind: kind.into(),
            open_time: at(opens),
            close_time: at(closes),
            ..Default::default()
        };
        let cases: [[Phases<'_>; 2]; 5] = [
            [&[(General, 990, 999)], &[(General, 990, 1_999)]],
            [&[(Presale, 980, 990), (General, 990, 1_000)], &[(Presale, 980, 990), (General, 990, 2_000)]],
            [&[(General, 1, 998), (General, 999, 1_001)], &[(General, 1, 1_998), (General, 1_999, 2_001)]],
            [&[(General, 1, 600), (General, 600, 900)], &[(General, 1, 600), (General, 600, 1_900)]],
            [
                &[(Presale, 1, 9), (General, 9, 999), (General, 999, 1_000)],
                &[(Presale, 1, 9), (General, 9, 1_999), (General, 1_999, 2_000)],
            ],
        ];
        for [before, after] in cases {
            let moved = postpone(v1::Performance {
                phases: before.iter().map(phase).collect(),
                ..Default::default()
            });
            assert_eq!(moved.phases, after.iter().map(phase).collect::<Vec<_>>(), "{before:?}");
        }
    }

    #[test]
    fn releases_to_come_and_the_close_of_refunds_move() {
        let allotment =
            |release_time| v1::Allotment { open_time: at(100), release_time, ..Default::default() };
        let terms = |hour: u64| v1::Performance {
            allotments: vec![allotment(at(400)), allotment(at(hour - 1)), allotment(None)],
            companion_release_time: at(hour - 48),
            refund_policy: Some(v1::RefundPolicy { close_time: at(hour - 24), ..Default::default() }),
            start_time: at(hour),
            ..Default::default()
        };
        assert_eq!(postpone(terms(1_000)), terms(2_000));
    }
}
