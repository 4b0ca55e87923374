//! A read shows a state that the performance had during the call. A durable read shows only committed states.

use earlybird_proto::v1;
use earlybird_proto::v1::refund::State as RefundState;

use super::evidence::{Evidence, describe_window, is_open_during, read_order};
use crate::describe::describe_attempt;
use crate::methods::{Request, message};
use crate::model::prices::Checkout;
use crate::model::{Outside, SaleModel, parse_number, to_ms, to_time, wire_time};
use crate::settings::Profile;
use crate::told::{Attempt, Call};

pub(super) fn check_reads(evidence: &Evidence<'_>) -> Vec<String> {
    let replied = evidence.judged_attempts().filter(|(_, attempt)| attempt.is_replied());
    replied
        .filter_map(|told| check_durable_read(evidence, told).or_else(|| check_recent_read(evidence, told)))
        .collect()
}

/// Removes the fields that depend on more than the journal.
pub(super) fn strip_order(outside: &Outside<'_>, mut order: v1::Order) -> v1::Order {
    outside.hide_erased(&mut order.buyer_id);
    (order.virtual_account, order.deposit_deadline) = (None, order.deposit_deadline.and(wire_time(0)));
    (order.next_action, order.decline_cause) = (None, 0);
    order.refunds.sort_by_key(|refund| refund.number);
    // The model does not divide the tax of a lost fee.
    order.refunds.iter_mut().filter(|refund| refund.fee_minor < 0).for_each(|refund| refund.taxes.clear());
    strip_booking_reference(&mut order.booking_reference, &order.name);
    for refund in order.refunds.iter_mut().filter(|refund| refund.state() == RefundState::AwaitingAccount) {
        refund.set_state(RefundState::Pending);
    }
    order
}

/// Its letters are not in the journal. A reference with another order's number stays, and so fits no state.
fn strip_booking_reference(reference: &mut String, order: &str) {
    if reference.split('-').nth(1) == Some(&parse_number(order).to_string()) {
        reference.clear();
    }
}

pub(super) fn show_order(outside: &Outside<'_>, state: &SaleModel, name: &str) -> Option<v1::Order> {
    let order = state.orders.get(&parse_number(name))?;
    Some(strip_order(outside, v1::Order { owed_minor: order.sum_owed(), ..order.wire.clone() }))
}

pub(super) fn strip_scan(scan: v1::RecordedScan) -> v1::RecordedScan {
    v1::RecordedScan { ticket_type: String::new(), ..scan }
}

fn check_durable_read(evidence: &Evidence<'_>, told @ (call, attempt): (&Call, &Attempt)) -> Option<String> {
    let (outside, window) = (evidence.outside, || evidence.window(attempt));
    if let Some(order) = read_order(call, attempt) {
        if order.state() == v1::order::State::AwaitingDeposit
            && order.virtual_account.is_none()
            && !outside.sale.may_lose_commits
        {
            return Some(format!(
                "reads: an order has no account to pay into: {}",
                describe_attempt(call, attempt)
            ));
        }
        return evidence.find_misfit(told, window(), &strip_order(outside, order.clone()), |state| {
            show_order(outside, state, &order.name)
        });
    }
    match &*call.request {
        Request::GetHold(_) => check_hold(evidence, told, &attempt.reply()?),
        Request::ListHolds(sent) => {
            let holds = attempt.reply::<v1::ListHoldsResponse>()?.holds;
            holds
                .iter()
                .find_map(|hold| check_hold(evidence, told, hold))
                .or_else(|| find_missing_hold(evidence, told, &sent.buyer_id, &holds))
        }
        Request::GetWaitlistEntry(sent) => evidence.find_misfit(told, window(), &attempt.reply()?, |state| {
            state.show_position(&sent.buyer_id, sent.seat)
        }),
        Request::ListWaitlistEntries(sent) => {
            evidence.find_misfit(told, window(), &attempt.reply()?, |state| {
                let entries = state
                    .list_waits(&sent.buyer_id)
                    .into_iter()
                    .filter_map(|seat| state.show_position(&sent.buyer_id, seat))
                    .collect();
                Some(v1::ListWaitlistEntriesResponse {
                    entries,
                    group_entries: state.show_groups(&sent.buyer_id),
                })
            })
        }
        Request::ListTickets(sent) => {
            let strip = |mut ticket: v1::IssuedTicket| {
                outside.hide_erased(&mut ticket.buyer_id);
                strip_booking_reference(&mut ticket.booking_reference, &ticket.order);
                v1::IssuedTicket { code: String::new(), reveal_time: None, ..ticket }
            };
            let tickets = attempt.reply::<v1::ListTicketsResponse>()?.tickets;
            if tickets.iter().any(|ticket| ticket.code.is_empty() != sent.without_codes) {
                return Some(format!(
                    "I18: a ticket's code is missing or unwanted: {}",
                    describe_attempt(call, attempt)
                ));
            }
            evidence.find_misfit(
                told,
                window(),
                &message!(ListTicketsResponse { tickets: tickets.into_iter().map(strip).collect() }),
                |state| {
                    let is_asked_for = |ticket: &v1::IssuedTicket| {
                        (sent.parent == state.name() || sent.parent == ticket.order)
                            && (sent.buyer_id.is_empty() || sent.buyer_id == ticket.buyer_id)
                    };
                    Some(message!(ListTicketsResponse {
                        tickets: state.show_tickets().into_iter().filter(is_asked_for).map(strip).collect()
                    }))
                },
            )
        }
        Request::CheckIn(_) | Request::UndoCheckIn(_) => {
            let scans = if let Request::CheckIn(_) = *call.request {
                attempt.reply::<v1::CheckInResponse>()?.scans
            } else {
                attempt.replies()
            };
            let mut scans = scans.into_iter().map(strip_scan);
            scans.find_map(|scan| {
                evidence
                    .find_misfit(told, window(), &scan, |state| Some(state.find_scan(&scan.id)?.wire.clone()))
            })
        }
        Request::GetScannerTable(_) => check_scanner_table(evidence, told),
        Request::GetPerformance(_) | Request::UpdatePerformance(_) | Request::PostponePerformance(_) => {
            let mut terms = v1::Performance {
                create_time: None,
                payment_order_id_prefix: String::new(),
                shows: Vec::new(),
                ..attempt.reply()?
            };
            terms.cancellation = terms
                .cancellation
                .map(|told| message!(PerformanceCancellation { cancel_time: told.cancel_time }));
            // An update is stamped before its entry, a postponement with it.
            let updates =
                terms.former_starts.iter_mut().filter(|former| former.full_refund_close_time.is_none());
            updates.for_each(|former| former.change_time = None);
            terms.return_policy =
                terms.return_policy.filter(|policy| policy.draw || to_ms(policy.rest_max) > 0);
            // Other nodes may be a moment behind, and a retried update has its first terms with today's pause.
            let window = if attempt.sent == call.first_sent && call.request.id().is_none() {
                evidence.lagging_window(attempt)
            } else {
                0..=*window().end()
            };
            let (pause, cancellation) = (terms.pause.clone(), terms.cancellation.clone());
            evidence.find_misfit(told, window, &terms, |state| {
                let shown = state.show_performance();
                Some(if call.request.id().is_some() {
                    v1::Performance { pause: pause.clone(), cancellation: cancellation.clone(), ..shown }
                } else {
                    shown
                })
            })
        }
        _ => None,
    }
}

fn check_hold(
    evidence: &Evidence<'_>,
    told @ (call, attempt): (&Call, &Attempt),
    hold: &v1::Hold,
) -> Option<String> {
    let now = to_time(hold.server_time).unwrap_or(0);
    if !evidence.allowances.find_clock_span(attempt).contains(&now) {
        return Some(format!("reads: the server's time is wrong: {}", describe_attempt(call, attempt)));
    }
    if hold.state() == v1::hold::State::Active && to_ms(hold.remaining) == 0 {
        return Some(format!("I5: an expired hold is shown: {}", describe_attempt(call, attempt)));
    }
    // A read waits only until the listed holds are durable, and not for later changes to them.
    let may_be_ahead = evidence.allowances.may_lose_entries(attempt);
    evidence.find_misfit(told, evidence.window(attempt), hold, |state| {
        let shown = state.show_hold(parse_number(&hold.name), now)?;
        Some(if may_be_ahead {
            v1::Hold { buyer_id: shown.buyer_id, seats: shown.seats, ..hold.clone() }
        } else {
            shown
        })
    })
}

fn find_missing_hold(
    evidence: &Evidence<'_>,
    (call, attempt): (&Call, &Attempt),
    buyer: &str,
    told: &[v1::Hold],
) -> Option<String> {
    let window = evidence.window(attempt);
    let states = evidence.states(window.clone());
    let may_end_uncommitted = |number: u64| {
        let ends_hold = |call: &Call| match &*call.request {
            Request::ReleaseHold(sent) => parse_number(&sent.name) == number,
            Request::CancelPerformance(_) => true,
            request => Checkout::of_request(request).is_some_and(|sent| parse_number(sent.hold) == number),
        };
        let is_paying = states.clone().any(|state| state.orders.values().any(|order| order.hold == number));
        evidence.allowances.may_lose_entries(attempt)
            && (is_paying
                || evidence.calls.iter().any(|call| ends_hold(call) && is_open_during(call, attempt)))
    };
    let (missing, _) = states.clone().next()?.holds.iter().find(|(number, hold)| {
        hold.buyer == buyer
            && !told.iter().any(|told| parse_number(&told.name) == **number)
            && states.clone().all(|state| state.holds.contains_key(number))
            && !evidence.allowances.may_have_passed(hold.deadline, attempt)
            && !may_end_uncommitted(**number)
    })?;
    Some(format!(
        "reads: hold {missing} is live {}, but missing: {}",
        describe_window(&window),
        describe_attempt(call, attempt)
    ))
}

/// The client has merged the changes into its complete table.
fn check_scanner_table(evidence: &Evidence<'_>, told @ (_, attempt): (&Call, &Attempt)) -> Option<String> {
    let v1::ScannerTable { seats, issue_times_ms, inside, cancelled, .. } = attempt.reply()?;
    evidence.find_misfit(
        told,
        evidence.window(attempt),
        &message!(ScannerTable { seats, issue_times_ms, inside, cancelled }),
        |state| {
            let tickets = state.show_tickets();
            Some(message!(ScannerTable {
                seats: tickets.iter().map(|ticket| ticket.seat).collect(),
                issue_times_ms: tickets.iter().filter_map(|ticket| to_time(ticket.issue_time)).collect(),
                inside: tickets
                    .iter()
                    .map(|ticket| ticket.presence() == v1::issued_ticket::Presence::Inside)
                    .collect(),
                cancelled: state.cancelled_at.is_some(),
            }))
        },
    )
}

/// Only an owner that has kept the performance in memory knows the calls of a scanner.
fn lacks_contact(evidence: &Evidence<'_>, attempt: &Attempt, scanner: &v1::Scanner) -> bool {
    let Profile { passivates, rebalances, .. } = evidence.outside.sale.profile;
    let has_called = |(call, earlier): (&Call, &Attempt)| {
        earlier.is_replied()
            && earlier.ended < attempt.sent
            && call.scanner.as_ref().is_some_and(|own| own.number == scanner.number)
    };
    let is_same_owner = !passivates
        && !rebalances
        && evidence.allowances.faults.is_empty()
        && evidence.outside.erased.is_empty();
    is_same_owner && scanner.contact_time.is_none() && evidence.attempts().any(has_called)
}

/// These reads may show entries that are not committed yet.
fn check_recent_read(evidence: &Evidence<'_>, told @ (call, attempt): (&Call, &Attempt)) -> Option<String> {
    let (outside, window) = (evidence.outside, || evidence.lagging_window(attempt));
    if evidence.allowances.may_lose_entries(attempt)
        || !evidence.allowances.is_calm(attempt.sent.ms, attempt.ended.ms)
            && matches!(*call.request, Request::GetSeatMap(_))
    {
        return None;
    }
    match &*call.request {
        Request::GetSeatMap(_) => {
            let map = v1::SeatMap {
                version: 0,
                generation: 0,
                counts: None,
                free_seats: Vec::new(),
                ..attempt.reply()?
            };
            evidence
                .find_misfit(told, window(), &map, |state| Some(state.show_seat_map()))
                .map(|misfit| misfit.replacen("reads", "I11", 1))
        }
        Request::ListAllotments(sent) => {
            let mut list: v1::ListAllotmentsResponse = attempt.reply()?;
            list.allotments
                .iter_mut()
                .filter(|allotment| allotment.released)
                .for_each(|allotment| allotment.release_time = None);
            let grade = (!sent.buyer_id.is_empty())
                .then(|| outside.find_grade(&sent.buyer_id, &sent.grade, &sent.access_code));
            evidence.find_misfit(told, window(), &list, |state| {
                Some(v1::ListAllotmentsResponse { allotments: state.show_allotments(grade.as_ref()) })
            })
        }
        Request::GetDoorStatus(_) => {
            let mut door = v1::DoorStatus { server_time: None, ..attempt.reply()? };
            if let Some(scanner) =
                door.scanners.iter().find(|scanner| lacks_contact(evidence, attempt, scanner))
            {
                return Some(format!(
                    "reads: scanner {} has no contact: {}",
                    scanner.number,
                    describe_attempt(call, attempt)
                ));
            }
            door.scanners.iter_mut().for_each(|scanner| scanner.contact_time = None);
            let people = std::mem::take(&mut door.people_inside);
            evidence.find_misfit(told, window(), &door, |state| {
                state.count_people_inside().contains(&people).then(|| state.show_door())
            })
        }
        Request::QuotePrice(_) => {
            let (quote, sent) = (
                v1::PriceQuote {
                    ticket_types: Vec::new(),
                    payment_provider: String::new(),
                    ..attempt.reply()?
                },
                Checkout::of_request(&call.request)?,
            );
            evidence.find_misfit(told, window(), &quote, |state| state.show_quote(outside, &sent))
        }
        Request::QuoteRefund(sent) => {
            let (quote, span) = (attempt.reply()?, evidence.allowances.find_clock_span(attempt));
            evidence.find_misfit(told, window(), &quote, |state| {
                let (order, fee_minor) = (
                    state.orders.get(&parse_number(&sent.name))?,
                    sent.buyer_id.is_empty().then(|| sent.fee_minor()),
                );
                let quotes = [*span.start(), *span.end()]
                    .into_iter()
                    .filter_map(|now| state.quote_refund(order, &sent.seats, fee_minor, now).ok());
                quotes.max_by_key(|expected| *expected == quote)
            })
        }
        _ => None,
    }
}
