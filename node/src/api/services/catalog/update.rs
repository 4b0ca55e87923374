//! Changes the terms of a performance while it is sold.
//!
//! ```text
//!  the performance as it is ──fields of the mask──► as it is to be ──check_spec──► Terms ──► shard ──► journal
//!          ▲                                                                                  │
//!          └───────────── somebody else was faster: a new etag, or the first buyer ◄──────────┘
//! ```

use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;

use earlybird_core::catalog::{PerformanceChanges, PerformanceInfo, PerformanceSpec};
use earlybird_core::node::Node;
use earlybird_core::sale::reply::Failure;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{
    Action, Answer, Command, Event, Layout, Postponement, Rejection, RequestStamp, Sequence, Settings, State,
    Terms, Timestamp, decode_entry,
};
use earlybird_persistence::{self as store, StoreError};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1;
use jiff::tz::TimeZone;
use tokio::time::Instant;
use tonic::Request;

use super::defaults::{check_currency, fill_in_safe_terms, find_zone};
use super::former_starts::{postpone_for_buyers, record_former_starts};
use super::hall_starts::{HallClaim, HallDate};
use super::open_ballots::check_open_ballots;
use super::performance::{check_spec, show_changes, wire_performance};
use super::refund_steps::count_days_at_venue;
use super::relative_times::{MoveCause, StartMove, carry_over, copy_times};
use super::rooms::{join_rooms, named_rooms, require_same_sign_in};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::fingerprint::fingerprint_update;
use crate::api::wire::violations::Violations;
use crate::api::wire::{deadline, names, validate};

/// What the mask may name.
pub(super) const FIELDS: [&str; 25] = [
    "display_name",
    "start_time",
    "prices",
    "ticket_types",
    "seat_prices",
    "booking_fee_minor",
    "phases",
    "limits",
    "refund_policy",
    "return_policy",
    "deposit_ttl",
    "allotments",
    "companion_release_time",
    "exchanges_max",
    "reveal_before_start",
    "tax_rates",
    "default_tax_rate",
    "fee_tax_rate",
    "transfer_policy",
    "resale_policy",
    "offer_ttl_max",
    "sign_in_required",
    "draft",
    "relative_times",
    "seat_notes",
];

/// The fields of a performance that are to change, with their new values.
#[derive(Default)]
pub(super) struct TermsPlan {
    pub(super) wanted: v1::Performance,
    pub(super) fields: Vec<String>,
    /// The facts of a postponement that the caller has asked for. Without them, the buyers decide whether it is one.
    pub(super) postponement: Option<Postponement>,
    /// Whether a new start only corrects a mistake, so that it postpones nothing.
    pub(super) is_correction: bool,
    /// Whether the caller has a [`HallClaim`] on the new start.
    pub(super) is_hall_claimed: bool,
    /// The paths of the times in `wanted` that do not follow a new start, such as `phases[0].close_time`.
    pub(super) fixed_times: Vec<String>,
}

impl TermsPlan {
    /// The plan of an update: these fields of `wanted`, and the safe terms for what the performance gains by them.
    pub(super) fn of_update(
        node: &Node,
        id: &str,
        present: &v1::Performance,
        (wanted, fields): (&v1::Performance, &[String]),
    ) -> Result<Self, Problem> {
        let (mut changed, mut fields) = (present.clone(), fields.to_vec());
        changed.copy_fields(wanted, &fields);
        let stated_returns = changed.return_policy;
        fill_in_safe_terms(Some(present), &mut changed);
        if changed.return_policy != stated_returns {
            fields.push("return_policy".to_owned());
        }
        let mut wrong = Violations::default();
        check_currency(&node.payments, id, (Some(present), &changed), &mut wrong);
        wrong.into_result(Reason::InvalidPerformance)?;
        Ok(Self { wanted: changed, fields, ..Self::default() })
    }
}

impl Api {
    pub(in crate::api::services) async fn update_performance(
        &self,
        caller: &Caller,
        request: Request<v1::UpdatePerformanceRequest>,
    ) -> Result<v1::Performance, Problem> {
        // 1. Check the request, and find the shard.
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let request = request.into_inner();
        let id = validate::request_id(&request.request_id)?;
        let stamp = RequestStamp { id, fingerprint: fingerprint_update(&request) };
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        let mut wanted = request.performance.unwrap_or_default();
        let name = caller.see_performance("performance.name", &wanted.name)?;
        let shard = self.find_shard(name).await?;
        let info = shard.performance();
        let is_new_policy = fields.iter().any(|field| field == "refund_policy");
        if is_new_policy && !shard.read_state(|state| state.has_answered(id)) {
            count_days_at_venue(&self.node, info.id.as_str(), &mut wanted, &info.venue).await?;
        }
        let etag = wanted.etag.clone();
        let plan = |present: &v1::Performance| {
            let plan = TermsPlan::of_update(&self.node, info.id.as_str(), present, (&wanted, &fields))?;
            Ok(TermsPlan { is_correction: request.correction, ..plan })
        };
        let zone = find_zone(&self.node, info.id.as_str(), &info.venue).await?;
        self.replace_terms(caller, (&shard, &zone), (stamp, &etag), plan, expires_at).await
    }

    /// Puts the terms into force that `plan` makes of the present ones. With an `etag`, the present ones must have it.
    pub(super) async fn replace_terms(
        &self,
        caller: &Caller,
        (shard, zone): (&Arc<Shard>, &TimeZone),
        (stamp, etag): (RequestStamp, &str),
        plan: impl Fn(&v1::Performance) -> Result<TermsPlan, Problem>,
        expires_at: Instant,
    ) -> Result<v1::Performance, Problem> {
        let (info, mut moves_cutoff) = (shard.performance(), false);
        let answer = loop {
            // 2. Make the new terms from the present ones. A request that is repeated has changed the etag itself.
            let (present, former_starts, is_repeated, has_buyers) = shard.read_state(|state| {
                (
                    wire_present(info, state),
                    state.settings().former_starts().to_vec(),
                    state.has_answered(stamp.id),
                    state.has_buyers(),
                )
            });
            if !etag.is_empty() && etag != present.etag && !is_repeated {
                return Err(Problem::from_rejection(Rejection::TermsChanged, &info.name));
            }
            // Its first answer comes again (I8), also if its fields would not go with what has changed since.
            let TermsPlan { wanted, fields, mut postponement, is_correction, is_hall_claimed, fixed_times } =
                if is_repeated { TermsPlan::default() } else { plan(&present)? };
            let is_requested_postponement = postponement.is_some();
            let depends_on_buyers = !is_requested_postponement
                && !is_correction
                && fields.iter().any(|field| field == "start_time");
            if depends_on_buyers && has_buyers {
                postponement = postpone_for_buyers(&present, wanted.start_time, shard.now(), zone)?;
            }
            let cause =
                if postponement.is_some() { MoveCause::Postponement } else { MoveCause::Edit { has_buyers } };
            let mut terms = change_terms(
                &present,
                &wanted,
                (&fields, &fixed_times),
                &info.layout,
                &StartMove { cause, zone, now: shard.now() },
            )?;
            record_former_starts(&mut terms, former_starts, &present, postponement, shard.now());
            // The first attempt may have ended before it woke the deposits.
            moves_cutoff |= is_repeated
                || fields.iter().any(|field| field == "start_time" || field.starts_with("resale_policy"));
            let claimed = find_move(info, &present, &terms).filter(|_| !is_hall_claimed);
            check_open_ballots(&self.node, &info.id, (&present, &terms), claimed.is_some()).await?;
            let claim = HallClaim::take(&self.node, claimed.as_slice(), &HashSet::new()).await;
            let claim = claim.map_err(|problem| match is_requested_postponement {
                true => problem,
                false => problem.inside_message("performance"),
            })?;

            // 3. Have the shard decide it. It refuses terms that were not made from the present ones, and those that a
            //    first buyer has overtaken. Past the deadline it decides nothing, so this comes to an end.
            let is_new_start =
                terms.start_time.map(|start| start.0) != present.start_time.as_ref().map(unix_ms);
            let assumes_no_buyers = depends_on_buyers && !has_buyers && is_new_start;
            let write = async {
                let changes_rooms = |field: &String| {
                    ["phases", "start_time", "relative_times", "draft"].contains(&field.as_str())
                };
                if fields.iter().any(changes_rooms) {
                    require_same_sign_in(&self.node, &info.id, &terms.settings, &present.phases).await?;
                    let rooms = rooms_to_join(&present, &terms.settings, shard.now());
                    join_rooms(&self.node, &info.id, &rooms).await?;
                }
                let by = caller.name_in_journal(None).into();
                let action = Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers };
                let command = Command { request: Some(stamp), by, ..action.into() };
                match shard.submit_and_wait(command, Some(expires_at)).await {
                    Err(Failure::Rejected(Rejection::TermsChanged)) => Ok(None),
                    Err(failure) => Err(Problem::from_failure(failure, &info.name)),
                    Ok(answer) => Ok(Some(answer)),
                }
            };
            let outcome = write.await;
            claim.release_after(&self.node, &outcome).await;
            if let Some(answer) = outcome? {
                break answer;
            }
        };
        if moves_cutoff {
            self.node.payments.wake_deposits(&info.id);
        }
        let mut changes = self.read_durably(shard, PerformanceChanges::of_state).await?;
        // The answer has the terms of this request, also if a later one has changed them (I8).
        if let Answer::TermsChanged { sequence, revision } = answer
            && changes.terms.as_ref().is_some_and(|terms| terms.revision != revision)
        {
            changes.terms = Some(self.read_terms(info, sequence).await?);
        }
        let mut shown = wire_performance(info.id.as_str(), info.venue.as_str(), &info.spec);
        show_changes(&mut shown, &changes);
        Ok(shown)
    }

    /// The terms that an entry of the journal has put into force.
    async fn read_terms(&self, info: &PerformanceInfo, sequence: Sequence) -> Result<Terms, StoreError> {
        let records = self.node.store.journal(&info.id, store::Sequence(sequence.0 - 1), 1).await?;
        let entry = records.first().and_then(|record| decode_entry(&record.body).ok());
        match entry.and_then(|entry| entry.events.into_iter().next()) {
            Some(Event::TermsChanged { terms }) => Ok(*terms),
            _ => {
                Err(StoreError::Corrupt { what: format!("entry {} of {} has no terms", sequence.0, info.id) })
            }
        }
    }
}

/// The hall and the start that new terms move a performance to.
pub(super) fn find_move(
    info: &PerformanceInfo,
    present: &v1::Performance,
    terms: &Terms,
) -> Option<HallDate> {
    let start = terms.start_time.filter(|start| Some(start.0) != present.start_time.as_ref().map(unix_ms))?;
    Some((info.id.clone(), info.venue.clone(), start))
}

/// The rooms of the new phases, except those that the performance has named before and needs no more: they may have been deleted.
fn rooms_to_join<'s>(present: &v1::Performance, settings: &'s Settings, now: Timestamp) -> BTreeSet<&'s str> {
    let mut rooms = named_rooms(settings);
    rooms.retain(|room| {
        let is_new =
            present.phases.iter().all(|phase| names::waiting_room_in(&phase.waiting_room) != Some(room));
        is_new || settings.phases_of_room(room).any(|phase| now < phase.closes_at)
    });
    rooms
}

/// The performance as it is now.
pub(super) fn wire_present(info: &PerformanceInfo, state: &State) -> v1::Performance {
    let mut present = wire_performance(info.id.as_str(), info.venue.as_str(), &info.spec);
    show_changes(&mut present, &PerformanceChanges::of_state(state));
    present
}

/// The terms that follow on those of `present`, with these fields of `wanted`.
pub(super) fn change_terms(
    present: &v1::Performance,
    wanted: &v1::Performance,
    (fields, fixed_times): (&[String], &[String]),
    layout: &Layout,
    start_move: &StartMove<'_>,
) -> Result<Terms, Problem> {
    let revision = present.etag.parse::<u64>().unwrap_or(0) + 1;
    let mut changed = present.clone();
    changed.copy_fields(wanted, fields);
    if !fields.iter().any(|field| field == "relative_times") {
        changed.relative_times = carry_over(present, &changed);
    }
    // Refunds that end with the beginning go on doing so, and so do those that end on a day before it: then the time was the server's,
    // also where a caller sends back what was shown.
    let by_day = present.refund_policy.as_ref().filter(|policy| policy.close_before_start.is_some());
    if let Some(policy) = &mut changed.refund_policy {
        let is_by_start = policy.close_time == present.start_time;
        let is_servers = policy.close_before_start.is_some()
            && by_day.is_some_and(|shown| shown.close_time == policy.close_time);
        if is_by_start || is_servers {
            policy.close_time = None;
        }
    }
    let mut wrong = Violations::default();
    start_move.move_times(present, &mut changed, &mut wrong);
    copy_times(wanted, &mut changed, fixed_times);
    if changed.draft && !present.draft {
        wrong.add(
            "performance.draft",
            "must be false, because the performance is published; pause its sale instead",
        );
    }
    let spec = check_spec(&changed, layout, Timestamp(0), &mut wrong);
    wrong.into_result(Reason::InvalidPerformance)?;
    let PerformanceSpec { display_name, start_time, settings, .. } = spec;
    Ok(Terms { revision, display_name, start_time, settings })
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{CategoryIndex, Millis, Row, RowIndex, SeatIndex, SeatPlace, ZoneIndex};
    use earlybird_proto::v1::sale_phase::Kind;

    use super::*;

    fn layout() -> Layout {
        Layout {
            categories: vec!["A".into()],
            zones: vec!["Z".into()],
            rows: vec![Row { zone: ZoneIndex(0), front_distance: 0, blocks: vec![vec![SeatIndex(0)]] }],
            seats: vec![SeatPlace {
                category: CategoryIndex(0),
                row: RowIndex(0),
                centre_distance: 0,
                is_for_wheelchair: false,
            }],
            ..Layout::default()
        }
    }

    fn at(seconds: i64) -> Option<prost_types::Timestamp> {
        Some(prost_types::Timestamp { seconds, nanos: 0 })
    }

    /// A performance that was changed twice, as it is shown.
    fn present() -> v1::Performance {
        let phase = v1::SalePhase {
            kind: Kind::General.into(),
            open_time: at(1_000),
            close_time: at(2_000),
            ..Default::default()
        };
        let given = v1::Performance {
            display_name: "Carmen".into(),
            start_time: at(9_000),
            currency_code: "KRW".into(),
            prices: vec![v1::Price { category: "A".into(), amount_minor: 100 }],
            phases: vec![phase],
            ..Default::default()
        };
        let spec = check_spec(&given, &layout(), Timestamp(0), &mut Violations::default());
        v1::Performance { etag: "2".into(), ..wire_performance("carmen", "hall", &spec) }
    }

    fn change(wanted: &v1::Performance, fields: &[&str]) -> Result<Terms, Problem> {
        let fields: Vec<String> = fields.iter().map(|field| (*field).to_owned()).collect();
        edit(&present(), wanted, &fields)
    }

    fn edit(
        present: &v1::Performance,
        wanted: &v1::Performance,
        fields: &[String],
    ) -> Result<Terms, Problem> {
        let start_move = StartMove {
            cause: MoveCause::Edit { has_buyers: true },
            zone: &TimeZone::UTC,
            now: Timestamp(0),
        };
        change_terms(present, wanted, (fields, &[]), &layout(), &start_move)
    }

    #[test]
    fn changes_what_the_mask_names_and_nothing_else() {
        let prices = vec![v1::Price { category: "A".into(), amount_minor: 150 }];
        let wanted = v1::Performance { display_name: "Aida".into(), prices, ..Default::default() };
        let terms = change(&wanted, &["prices"]).expect("good terms");
        assert_eq!((terms.revision, &*terms.display_name), (3, "Carmen"));
        assert_eq!(terms.settings.price_minor_by_category, [150]);
        let before = change(&present(), &["prices"]).expect("the same terms").settings;
        assert_eq!(before.limits, terms.settings.limits);
        assert_eq!(before.phases, terms.settings.phases);
    }

    #[test]
    fn refunds_that_end_with_the_beginning_follow_it() {
        let later = v1::Performance { start_time: at(10_000), ..Default::default() };
        let terms = change(&later, &["start_time"]).expect("good terms");
        let closes_at = Some(Timestamp(0).plus(Millis(10_000_000)));
        assert_eq!((terms.start_time, terms.settings.refunds.closes_at), (closes_at, closes_at));
        let sent_back = v1::Performance { start_time: later.start_time, ..present() };
        let terms = change(&sent_back, &["start_time", "refund_policy"]).expect("good terms");
        assert_eq!(terms.settings.refunds.closes_at, closes_at);
        let policy = Some(v1::RefundPolicy { close_time: at(5_000), ..Default::default() });
        let wanted = v1::Performance { refund_policy: policy, ..later };
        let terms = change(&wanted, &["start_time", "refund_policy"]).expect("good terms");
        assert_eq!(terms.settings.refunds.closes_at, Some(Timestamp(5_000_000)));
    }

    /// Also for who sends back all that was shown.
    #[test]
    fn refunds_that_end_on_a_day_before_the_beginning_follow_it() {
        let close = v1::CloseBeforeStart { days: 0, time: "10:00".into() };
        // In Seoul, nine hours ahead, on the first day of 1970.
        let policy = v1::RefundPolicy {
            close_time: at(3_600),
            close_before_start: Some(close),
            time_zone: "Asia/Seoul".into(),
            ..Default::default()
        };
        let shown = v1::Performance { refund_policy: Some(policy), ..present() };
        let next_day = v1::Performance { start_time: at(9_000 + 86_400), ..shown.clone() };
        for fields in [&["start_time"][..], &["start_time", "refund_policy"]] {
            let fields: Vec<String> = fields.iter().map(|field| (*field).to_owned()).collect();
            let terms = edit(&shown, &next_day, &fields).expect("good terms");
            assert_eq!(terms.settings.refunds.closes_at, Some(Timestamp(1_000 * (3_600 + 86_400))));
        }
    }

    #[test]
    fn wrong_values_are_refused() {
        let status = change(&v1::Performance::default(), &["phases"]).expect_err("there must be one");
        assert!(status.message.starts_with("performance.phases"), "{}", status.message);
    }
}
