//! Lists and reports agree with the journal.

use std::collections::BTreeMap;

use earlybird_proto::v1;
use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::refund::State as RefundState;

use super::evidence::Evidence;
use super::feed::strip_change;
use super::reads::{show_order, strip_order, strip_scan};
use crate::describe::{describe_attempt, describe_difference};
use crate::methods::{Request, message};
use crate::model::changes::ExpectedChange;
use crate::model::terms::sum_charge;
use crate::model::{SaleModel, parse_number, to_time};
use crate::told::{Attempt, Call};

pub(super) fn check_lists(evidence: &Evidence<'_>) -> Vec<String> {
    let check = |told @ (call, attempt): (&Call, &Attempt)| match &*call.request {
        Request::ListOrders(sent) => check_orders(evidence, told, sent),
        Request::ListCheckIns(sent) => {
            let scans =
                attempt.reply::<v1::ListCheckInsResponse>()?.scans.into_iter().map(strip_scan).collect();
            evidence.find_misfit(
                told,
                evidence.window(attempt),
                &message!(ListCheckInsResponse { scans }),
                |state| {
                    let scans = state.door.scans.iter().rev().map(|scan| &scan.wire);
                    let wanted = scans.filter(|scan| {
                        (sent.seat.is_none() || scan.seat == sent.seat)
                            && !(sent.conflicts_only && scan.conflict() == Conflict::Unspecified)
                    });
                    Some(message!(ListCheckInsResponse { scans: wanted.cloned().collect() }))
                },
            )
        }
        Request::ListHistory(sent) => check_history(evidence, told, sent),
        Request::GetReport(_) => {
            let report: v1::Report = attempt.reply()?;
            if report.journals.as_ref().is_some_and(|journals| !journals.differing.is_empty())
                && evidence.allowances.is_calm(attempt.sent.ms, attempt.ended.ms)
            {
                return Some(format!(
                    "reports: the orders differ from the journal: {}",
                    describe_attempt(call, attempt)
                ));
            }
            evidence.find_misfit(told, evidence.lagging_window(attempt), &sum_lines(report.lines), |state| {
                Some(sum_lines(show_report(state)))
            })
        }
        _ => None,
    };
    evidence.judged_attempts().filter(|(_, attempt)| attempt.is_replied()).filter_map(check).collect()
}

/// The pages are read one after another, so each order is compared by itself.
fn check_orders(
    evidence: &Evidence<'_>,
    told @ (call, attempt): (&Call, &Attempt),
    sent: &v1::ListOrdersRequest,
) -> Option<String> {
    let (outside, window, orders) = (
        evidence.outside,
        evidence.lagging_window(attempt),
        attempt.reply::<v1::ListOrdersResponse>()?.orders,
    );
    if evidence.allowances.may_lose_entries(attempt) {
        return None;
    }
    let is_wanted = |order: &v1::Order| {
        (sent.buyer_id.is_empty() || sent.buyer_id == order.buyer_id)
            && (sent.states.is_empty() || sent.states.contains(&order.state))
            && (sent.channels.is_empty() || sent.channels.contains(&order.channel))
            && (sent.reference.is_empty() || sent.reference == order.reference)
    };
    let misfit = orders.iter().find_map(|order| {
        evidence.find_misfit(told, window.clone(), &strip_order(outside, order.clone()), |state| {
            show_order(outside, state, &order.name)
        })
    });
    let states = evidence.states(window);
    let is_always_wanted = |number: &&u64| states.clone().all(|state| is_wanted(&state.orders[number].wire));
    let lacks_order = states
        .clone()
        .next()?
        .orders
        .keys()
        .filter(is_always_wanted)
        .any(|number| orders.iter().all(|order| parse_number(&order.name) != *number));
    let key = |order: &v1::Order| (to_time(order.create_time), parse_number(&order.name));
    let is_sorted =
        orders.is_sorted_by(
            |one, next| if sent.oldest_first { key(one) < key(next) } else { key(one) > key(next) },
        );
    let is_wrong = lacks_order || !is_sorted || !orders.iter().all(is_wanted);
    misfit.or_else(|| {
        is_wrong.then(|| {
            format!(
                "lists: orders are missing, unwanted or out of order: {}",
                describe_attempt(call, attempt)
            )
        })
    })
}

/// A history has every change that names its subject, in order. It may add changes of the subject's holds, orders and performance.
fn check_history(
    evidence: &Evidence<'_>,
    (call, attempt): (&Call, &Attempt),
    sent: &v1::ListHistoryRequest,
) -> Option<String> {
    let (listed, window) =
        (attempt.reply::<v1::ListHistoryResponse>()?.changes, evidence.lagging_window(attempt));
    let is_named = |change: &ExpectedChange| match sent.seat {
        Some(seat) => change.seats.contains(&seat),
        None if !sent.buyer_id.is_empty() => change.buyer == sent.buyer_id,
        None => change.wire.order == sent.parent,
    };
    let last = evidence.journal.last_state();
    let is_related = |change: &ExpectedChange| {
        let order = last.orders.get(&parse_number(&change.wire.order));
        match sent.seat {
            _ if change.seats.is_empty() && change.buyer.is_empty() => true,
            Some(seat) => {
                order.is_some() || last.hall.area_of(seat).is_some() || change.wire.waited_for == Some(seat)
            }
            None if order.is_some_and(|order| order.wire.buyer_id == sent.buyer_id) => true,
            None => {
                sent.buyer_id.is_empty()
                    && last
                        .orders
                        .get(&parse_number(&sent.parent))
                        .is_some_and(|order| order.wire.buyer_id == change.buyer)
            }
        }
    };
    let (mut listed, describe) = (listed.into_iter().peekable(), |fault: String| {
        Some(format!("history: {fault}: {}", describe_attempt(call, attempt)))
    });
    for change in &evidence.journal.changes {
        let Some(told) = listed.next_if(|told| told.id == change.wire.id) else {
            if is_named(change) && change.sequence <= *window.start() {
                return describe(format!(
                    "{} {} is missing",
                    change.wire.r#type().as_str_name(),
                    change.wire.id
                ));
            }
            continue;
        };
        if !is_named(change) && !is_related(change) {
            return describe(format!(
                "{} {} is of another subject",
                change.wire.r#type().as_str_name(),
                change.wire.id
            ));
        }
        let expected =
            v1::Change { buyer_id: change.buyer.clone(), seats: told.seats.clone(), ..change.wire.clone() };
        let [expected, told] = [expected, told].map(|change| strip_change(evidence.outside, change));
        if expected != told {
            return describe(describe_difference(&expected, &told));
        }
    }
    listed.next().and_then(|told| describe(format!("{} is unknown or out of order", told.id)))
}

/// A line for each seat that was sold, and for each refund.
fn show_report(state: &SaleModel) -> Vec<v1::ReportLine> {
    let mut lines = Vec::new();
    for order in state.orders.values().filter(|order| order.wire.pay_time.is_some()) {
        for (charge, sold) in order.wire.charges.iter().zip(&order.sold_seats) {
            let v1::SeatCharge { price_minor, fee_minor, discount_minor, allotment, .. } = charge.clone();
            let (category, channel) = (state.hall.seat(*sold).category.clone(), order.wire.channel);
            let seats_returned = u64::from(!order.is_open(charge.seat));
            lines.push(message!(ReportLine {
                category,
                channel,
                allotment,
                seats_sold: 1,
                seats_returned,
                price_minor,
                fee_minor,
                discount_minor,
                kept_minor: sum_charge(charge)
            }));
        }
        for refund in order.wire.refunds.iter().filter(|refund| {
            refund.state() == RefundState::Completed && (!refund.seats.is_empty() || refund.fee_minor < 0)
        }) {
            let paid_minor: i64 = order
                .wire
                .charges
                .iter()
                .filter(|charge| refund.seats.contains(&charge.seat))
                .map(sum_charge)
                .sum();
            let refunded_minor = paid_minor - refund.fee_minor;
            lines.push(message!(ReportLine {
                channel: order.wire.channel,
                refunded_minor,
                refund_fee_minor: refund.fee_minor,
                kept_minor: -refunded_minor
            }));
        }
    }
    lines
}

/// Sums sales by channel, category and allotment, and refunds by channel. The documentation does not say how a refund is split.
fn sum_lines(lines: Vec<v1::ReportLine>) -> v1::Report {
    let mut sums: BTreeMap<(i32, String, String), v1::ReportLine> = BTreeMap::new();
    for line in lines {
        let v1::ReportLine { channel, category, allotment, .. } = line;
        if line.seats_sold > 0 {
            let key = (channel, category.clone(), allotment.clone());
            let sum =
                sums.entry(key).or_insert_with(|| message!(ReportLine { channel, category, allotment }));
            (sum.seats_sold, sum.seats_returned) =
                (sum.seats_sold + line.seats_sold, sum.seats_returned + line.seats_returned);
            (sum.price_minor, sum.fee_minor) =
                (sum.price_minor + line.price_minor, sum.fee_minor + line.fee_minor);
            sum.discount_minor += line.discount_minor;
        }
        let sum = sums
            .entry((channel, String::new(), String::new()))
            .or_insert_with(|| message!(ReportLine { channel }));
        (sum.refunded_minor, sum.kept_minor) =
            (sum.refunded_minor + line.refunded_minor, sum.kept_minor + line.kept_minor);
        sum.refund_fee_minor += line.refund_fee_minor;
    }
    message!(Report { lines: sums.into_values().collect() })
}
