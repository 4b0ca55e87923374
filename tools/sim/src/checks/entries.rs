//! Each entry obeys the rules: its request had to be accepted, and its events have the values that the terms give.

use earlybird_engine::{Event, RefundReason};
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::Reason as Cause;
use earlybird_proto::{names, v1};

use super::best_seats::check_choice;
use super::decision::{Checked, Decision, require};
use super::evidence::Evidence;
use super::holders::{check_cutoffs, check_handover};
use super::offers::{
    check_group_offer, check_offer, check_returned_seats, find_skipped_group, find_skipped_waiter,
};
use crate::describe::describe_call;
use crate::methods::Request;
use crate::model::door::{name_scan, name_verdict};
use crate::model::orders::name_cause;
use crate::model::prices::{Checkout, sum_charges};
use crate::model::rules::SeatWish;
use crate::model::{
    Outside, SaleModel, drop_staying_seats, is_alias, parse_number, to_ms, to_numbers, to_time,
};
use crate::recovery_paths::find_paths_in_entry;
use crate::situations::Situation;
use crate::told::Call;
use crate::world::World;

/// I5.
const EXPIRES_WITHIN_MS: u64 = 200;
const UNPAID_DEPOSITS_MAX: usize = 3;

pub(super) fn check_entries(evidence: &Evidence<'_>, world: &World) -> Vec<String> {
    let (journal, mut violations) = (evidence.journal, Vec::new());
    for (sequence, entry) in (1..).zip(journal.entries()) {
        let (at, call) = (entry.at.0, journal.find_call(&evidence.records.told, sequence));
        let earliest = at - 2 * evidence.allowances.find_error_at(at);
        let decision = Decision {
            evidence,
            entry,
            call,
            before: journal.state(sequence - 1),
            after: journal.state(sequence),
            at,
            earliest,
        };
        find_paths_in_entry(entry).for_each(|path| world.count_entry(path, entry));
        let count = |situation: Situation| world.count_entry(situation.describe(), entry);
        if let Event::RefundBegun { reason: RefundReason::Resale, amount_minor: 1.., .. } = entry.events[0] {
            count(Situation::PayoutQueued);
        }
        entry.events.iter().filter_map(find_situation).for_each(count);
        if let Err(violation) = decision.check(sequence) {
            let cause = call.map(|call| format!(", by {}", describe_call(call))).unwrap_or_default();
            violations.push(format!(
                "{violation}, in entry {sequence} of {} at {at}: {:?}{cause}",
                journal.name, entry.events
            ));
        }
    }
    violations
}

fn find_situation(event: &Event) -> Option<Situation> {
    Some(match event {
        Event::LateSold { .. } => Situation::SoldLate,
        Event::GroupOffered { .. } => Situation::GroupOffered,
        Event::Resold(_) => Situation::SeatResold,
        Event::ListingRecalled(_) => Situation::ListingRecalled,
        Event::TransferReturned { transfer, .. } if transfer.is_void => Situation::TransferVoided,
        Event::RefundBegun { fee_minor: ..0, .. } => Situation::FeeLost,
        Event::RefundBegun { reason: RefundReason::LateCapture, .. } => Situation::ReturnedLate,
        Event::Offered { draw: Some(_), .. } => Situation::WaiterDrawn,
        Event::PaymentDeclined { reason, .. } if &**reason == "ACTION_NOT_COMPLETED" => {
            Situation::ActionAbandoned
        }
        Event::OrdersForgotten { .. } => Situation::OrdersForgotten,
        Event::Held { buyer, .. } if is_alias(&buyer.0) => Situation::BuyerErased,
        _ => return None,
    })
}

impl Decision<'_> {
    fn request(&self) -> Option<&Request> {
        self.call.map(|call| &*call.request)
    }

    fn check(&self, sequence: usize) -> Checked {
        let Evidence { journal, outside, .. } = self.evidence;
        let is_later = sequence == 1 || journal.epoch(sequence - 1) <= journal.epoch(sequence);
        require!(is_later || outside.sale.may_lose_commits, "I9: a former owner has committed");
        let call = self.call.filter(|call| !self.evidence.is_about_erased(call));
        call.map_or(Ok(()), |call| self.check_acceptance(call))?;
        check_cutoffs(self)?;
        let mut state = self.before.clone();
        for event in &self.entry.events {
            if call.is_some() || self.call.is_none() || matches!(event, Event::Offered { .. }) {
                self.check_event(&state, event)?;
            }
            state.apply(outside, self.entry, event, self.request())?;
        }
        check_returned_seats(self)?;
        find_skipped_group(self)?;
        find_skipped_waiter(self)
    }

    fn check_acceptance(&self, call: &Call) -> Checked {
        // An upload is always accepted, and may have the ids of an earlier request for a verdict.
        if self
            .entry
            .events
            .iter()
            .all(|event| matches!(event, Event::Scanned { scan } if scan.offline_verdict.is_some()))
        {
            return Ok(());
        }
        let changes =
            self.before.terms.list_phase_changes().filter(|time| (self.earliest..self.at).contains(time));
        let mut violation = String::new();
        for true_time in [self.earliest].into_iter().chain(changes).chain([self.at]) {
            let objections =
                self.before.judge(self.evidence.outside, call, self.at, true_time).unwrap_or_default();
            let Some(objection) = objections.iter().find(|objection| objection.is_certain) else {
                return Ok(());
            };
            violation = format!("{}: a request is accepted in spite of {objection:?}", objection.invariant);
        }
        Err(violation)
    }

    /// `state` has the entry's earlier events.
    fn check_event(&self, state: &SaleModel, event: &Event) -> Checked {
        let (at, request) = (self.at, self.request());
        match event {
            Event::Held { buyer, seats, deadline, together, .. } => {
                let wish =
                    request.and_then(SeatWish::of_request).ok_or("I8: a hold appears without a request")?;
                let seats = to_numbers(seats);
                let is_whole = buyer.0 == wish.buyer
                    && seats.len() == wish.count as usize
                    && wish.seats.is_none_or(|asked| asked == seats);
                require!(is_whole, "I10: the hold is not the one that was asked for");
                // A complimentary hold is sold in its own entry.
                let lives_from = if matches!(request, Some(Request::IssueComplimentary(_))) {
                    at
                } else {
                    state.hold_time(at)
                };
                let life_ms = match request {
                    Some(Request::CreateLongHold(sent)) => {
                        to_time(sent.expire_time).unwrap_or(0).saturating_sub(at)
                    }
                    _ => state.terms.find_life_ms(false),
                };
                let long_since = matches!(request, Some(Request::CreateLongHold(_))).then_some(at);
                require!(
                    deadline.0
                        == (lives_from + life_ms).min(state.find_latest_deadline(&seats, long_since, at)),
                    "I5: the hold has another deadline than the terms give"
                );
                require!(
                    together.is_some() == wish.seats.is_none(),
                    "best seats: only they say whether they are together"
                );
                together.map_or(Ok(()), |together| check_choice(state, &wish, at, &seats, together))?;
            }
            Event::Offered { .. } => check_offer(self, state, event)?,
            Event::GroupOffered { buyer, offer } => check_group_offer(self, state, &buyer.0, offer)?,
            Event::GroupLeft { buyer, wish } => {
                let runs = self.after.list_free_runs(&wish.category_name, |_| false);
                let is_barred = runs.iter().any(|run| run.len() >= wish.count as usize)
                    && self.after.has_barred_seats(&buyer.0, at);
                require!(
                    matches!(request, Some(Request::LeaveWaitlist(_)))
                        || is_barred
                        || self.evidence.outside.is_erased(&buyer.0),
                    "I6: a group loses its position"
                );
            }
            Event::Listed(_)
            | Event::TransferOffered(_)
            | Event::TransferAccepted { .. }
            | Event::TransferReturned { .. } => check_handover(self, state, event)?,
            Event::Extended { hold, deadline } if deadline.0 < state.holds[&hold.0].deadline => {
                let live = &state.holds[&hold.0];
                require!(
                    deadline.0
                        == state.find_latest_deadline(
                            &live.seats,
                            live.is_long.then_some(live.created_at),
                            at
                        ),
                    "I5: the hold is cut short"
                );
            }
            Event::Extended { hold, deadline } => {
                let live = &state.holds[&hold.0];
                let is_asked_for =
                    matches!(request, Some(Request::ExtendHold(sent)) if parse_number(&sent.name) == hold.0);
                let is_renewal = request.is_none()
                    && live.is_offer
                    && self.entry.store_away_since.is_some()
                    && deadline.0 > live.deadline;
                require!(
                    is_renewal || is_asked_for && deadline.0 == state.find_extended_deadline(live, at),
                    "I5: the extension is wrong"
                );
            }
            Event::Released { hold } => {
                require!(
                    matches!(request, Some(Request::ReleaseHold(sent)) if parse_number(&sent.name) == hold.0),
                    "I8: nobody has released the hold"
                );
            }
            Event::Expired { hold } | Event::RestEnded { hold }
                if self.entry.events.iter().all(|event| !matches!(event, Event::LateSold { .. })) =>
            {
                let live = &state.holds[&hold.0];
                require!(
                    live.buyer.is_empty() == matches!(event, Event::RestEnded { .. }),
                    "I5: the hold ends in the wrong way"
                );
                require!(
                    state.hold_time(at) >= live.deadline || state.find_cutoff(&live.seats, None) <= at,
                    "I5: the hold ends before its deadline"
                );
                self.check_punctuality(
                    live.deadline.max(self.find_last_decline(hold.0)),
                    state.hold_time(at),
                )?;
            }
            Event::WaitlistJoined { seat, buyer } => {
                let is_own = |sent: &v1::JoinWaitlistRequest| {
                    sent.buyer_id == buyer.0 && state.hall.waitlist_of(sent.seat) == seat.0
                };
                require!(
                    matches!(request, Some(Request::JoinWaitlist(sent)) if is_own(sent)),
                    "I6: nobody has asked for this position"
                );
            }
            Event::WaitlistLeft { seat, buyer } => {
                let is_own = |sent: &v1::LeaveWaitlistRequest| {
                    sent.buyer_id == buyer.0 && state.hall.waitlist_of(sent.seat) == seat.0
                };
                let is_asked_for = matches!(request, Some(Request::LeaveWaitlist(sent)) if is_own(sent))
                    || self.evidence.outside.is_erased(&buyer.0);
                let mut places = state.hall.seats_of_waitlist(seat.0);
                let is_served = places.any(|place| {
                    self.after.owner_of(place) == Some(&buyer.0)
                        || self.after.is_free(place) && self.after.is_passed_over(&buyer.0, place, at)
                });
                require!(is_asked_for || is_served, "I6: a buyer loses a position");
            }
            Event::Blocked { seats } => require!(
                matches!(request, Some(Request::BlockSeats(sent)) if sent.seats == to_numbers(seats)),
                "I8: other seats are blocked"
            ),
            Event::Unblocked { seats } => require!(
                matches!(request, Some(Request::UnblockSeats(sent)) if sent.seats == to_numbers(seats)),
                "I8: other seats are unblocked"
            ),
            Event::SalePaused { reason, holds_wait } => {
                require!(
                    matches!(request, Some(Request::PauseSale(sent)) if (&*sent.reason, sent.holds_wait) == (reason, *holds_wait)),
                    "I8: the pause is another"
                );
            }
            Event::AllotmentReleased { id } => {
                let is_due = |allotment: &v1::Allotment| {
                    *allotment.id == **id && to_time(allotment.release_time).is_some_and(|time| time <= at)
                };
                let is_asked_for =
                    matches!(request, Some(Request::ReleaseAllotment(sent)) if *sent.allotment == **id);
                require!(
                    is_asked_for || state.terms.wire.allotments.iter().any(is_due),
                    "I15: the allotment is released before its time"
                );
                require!(!state.released.contains(&**id), "I15: the allotment is released twice");
            }
            Event::Admitted { buyer, deadline, .. } => {
                let ttl_ms =
                    to_ms(self.evidence.outside.sale.room.as_ref().and_then(|room| room.admission_ttl));
                require!(deadline.0 == at + ttl_ms, "I20: the admission has another length than the room's");
                require!(!state.is_admitted(&buyer.0, at), "I21: a valid admission is renewed");
                let is_on_sale =
                    [self.earliest, at].iter().any(|time| state.terms.find_phase(*time).is_some());
                require!(
                    is_on_sale && state.pause.is_none() && state.cancelled_at.is_none(),
                    "I20: a buyer is admitted while nothing is on sale"
                );
            }
            Event::Scanned { scan } => {
                let decided =
                    self.after.find_scan(&name_scan(scan)).ok_or("I19: the scan is not in the model")?;
                require!(state.find_scan(&decided.wire.id).is_none(), "I19: a scan's id is decided twice");
                let is_same = (name_verdict(scan.verdict), scan.has_passed)
                    == (decided.wire.verdict(), decided.has_passed);
                require!(is_same, "I19: the verdict must be {}", decided.wire.verdict().as_str_name());
            }
            Event::ScanUndone { scan } => require!(
                state.find_scan(&name_scan(scan)).is_some_and(|scan| state.is_undoable(scan)),
                "I19: the scan cannot be undone"
            ),
            Event::TicketReissued { seat, issued_at, .. } => {
                require!(
                    matches!(request, Some(Request::ReissueTicket(sent)) if sent.seat == seat.0)
                        || matches!(request, Some(Request::AcceptTransfer(_) | Request::ReturnTicket(_))),
                    "I18: nobody has asked for this reissue"
                );
                require!(
                    Some(issued_at.0) == self.after.find_last_issue(seat.0),
                    "I18: the new ticket has the wrong issue time"
                );
            }
            _ => self.check_order_event(state, event)?,
        }
        Ok(())
    }

    /// A hold that is being paid cannot expire.
    fn find_last_decline(&self, hold: u64) -> u64 {
        let orders = self.before.orders.values().filter(|order| order.hold == hold);
        orders.filter_map(|order| to_time(order.wire.update_time)).max().unwrap_or(0)
    }

    /// An owner that has just taken over catches up with the deadlines that it finds.
    fn check_punctuality(&self, due_at: u64, time: u64) -> Checked {
        let allowances = self.evidence.allowances;
        let [due_ms, at_ms] = [due_at, self.at].map(|time| time.saturating_sub(allowances.start_unix_ms));
        let is_excused = !allowances.is_calm(due_ms, at_ms)
            || self.evidence.outside.sale.profile.rebalances
            || self.evidence.outside.sale.profile.has_tiny_queues
            || time < self.at;
        require!(
            time <= due_at + EXPIRES_WITHIN_MS || is_excused,
            "I5: the deadline was {} ms ago",
            time - due_at
        );
        Ok(())
    }

    fn check_order_event(&self, state: &SaleModel, event: &Event) -> Checked {
        let (at, request) = (self.at, self.request());
        match event {
            Event::PaymentBegun { order, hold, amount_minor, payment_key, .. } => {
                let wire = &self.after.orders[&order.0].wire;
                let Some(sent) = request.and_then(Checkout::of_request) else {
                    let is_free =
                        wire.charges.iter().all(|charge| charge.price_minor == 0 && charge.fee_minor == 0)
                            && *amount_minor == 0;
                    require!(
                        matches!(request, Some(Request::IssueComplimentary(_))) && is_free,
                        "I3: a payment begins without a request"
                    );
                    return Ok(());
                };
                require!(
                    parse_number(sent.hold) == hold.0 && sent.payment_key == &**payment_key,
                    "I3: another payment begins"
                );
                let mut expected = state.show_quote(self.evidence.outside, &sent).unwrap_or_default().charges;
                expected
                    .iter_mut()
                    .for_each(|charge| charge.allotment.clone_from(&state.holds[&hold.0].allotment));
                require!(
                    wire.charges == expected && *amount_minor == sum_charges(&expected),
                    "I3: the charges must be {expected:?}"
                );
                require!(
                    wire.discount_minor == expected.iter().map(|charge| charge.discount_minor).sum::<i64>(),
                    "I3: the discount is not that of the charges"
                );
                require!(
                    *amount_minor > 0 || wire.state() == State::Paid,
                    "I3: an order of nothing is not paid at once"
                );
            }
            Event::SettlementAwaited { order, deadline } => {
                let Some(Request::BeginPayment(sent)) = request else { return Ok(()) };
                let hold = &state.holds[&state.orders[&order.0].hold];
                let (seats, expires_at) = (&hold.seats, hold.deadline + at - state.hold_time(at));
                let cutoff = state.find_cutoff(seats, hold.is_long.then_some(hold.created_at));
                require!(
                    deadline.0
                        == expires_at
                            .max((at + to_ms(sent.settle_within)).min(state.find_cutoff(seats, Some(at))))
                            .min(cutoff.max(at)),
                    "I3: the deadline of the settlement is wrong"
                );
            }
            Event::DepositAwaited { order, deadline } => {
                let buyer = &state.orders[&order.0].wire.buyer_id;
                let unpaid = state.orders.values().filter(|other| {
                    other.is_deposit() && other.wire.pay_time.is_none() && other.wire.buyer_id == *buyer
                });
                require!(
                    unpaid.count() < UNPAID_DEPOSITS_MAX,
                    "limits: the buyer has too many unpaid deposits"
                );
                require!(
                    state.terms.wire.deposit_ttl.is_some()
                        && deadline.0 <= at + to_ms(state.terms.wire.deposit_ttl),
                    "I3: the deposit has too long"
                );
            }
            Event::PaymentDeclined { order, freed, reason } => {
                let order = &state.orders[&order.0];
                let is_over = state.hold_time(at) >= state.holds[&order.hold].deadline
                    || state.cancelled_at.is_some()
                    || order.is_deposit_cancelled;
                require!(*freed == is_over, "I5: a declined hold ends exactly if it is over");
                let is_true = match &**reason {
                    "DEPOSIT_NOT_PAID" | "ACTION_NOT_COMPLETED"
                        if state.find_cutoff(&order.wire.seats, None) <= at =>
                    {
                        true
                    }
                    "DEPOSIT_CANCELLED" => order.is_deposit_cancelled,
                    "PERFORMANCE_CANCELLED" => state.cancelled_at.is_some(),
                    "DEPOSIT_NOT_PAID" => {
                        to_time(order.wire.deposit_deadline) <= Some(at) || state.terms.starts_at() <= at
                    }
                    "PAYMENT_OF_ANOTHER_AMOUNT" => order.wire.payment_key.starts_with("sim.JPY."),
                    "ACTION_NOT_COMPLETED" => {
                        let gives_up = |call: &&Call| matches!(&*call.request, Request::CancelPayment(sent) if sent.name == order.wire.name);
                        order.action_deadline.is_some_and(|deadline| deadline <= at)
                            || self.evidence.calls.iter().any(gives_up)
                    }
                    _ => !reason.is_empty(),
                };
                require!(
                    is_true || self.evidence.outside.sale.may_lose_commits,
                    "I3: the reason of the decline is untrue"
                );
                if let Some(due_at) =
                    to_time(order.wire.settle_deadline).filter(|_| &**reason == "NOT_SETTLED")
                {
                    require!(at >= due_at, "I3: the order is declined before its deadline");
                    self.check_punctuality(due_at, at)?;
                }
            }
            Event::LateSold { order, .. } => self.check_late_sale(order.0)?,
            Event::RefundBegun { .. } => self.check_refund(state, event)?,
            Event::SeatsExchanged { order, old_seats, new_seats, is_box_office } => {
                let done = (
                    names::of_order(state.name(), order),
                    to_numbers(old_seats),
                    to_numbers(new_seats),
                    *is_box_office,
                );
                let is_same = |sent: &v1::ExchangeSeatsRequest| {
                    let sent = drop_staying_seats(sent);
                    (sent.name, sent.old_seats, sent.new_seats, sent.buyer_id.is_empty()) == done
                };
                require!(
                    matches!(request, Some(Request::ExchangeSeats(sent)) if is_same(sent)),
                    "I17: the exchange is not the one that was asked for"
                );
            }
            Event::ChannelCorrected(correction) => {
                let done =
                    (names::of_order(state.name(), correction.order), correction.channel, &correction.note);
                let is_same = |sent: &v1::CorrectChannelRequest| {
                    (sent.name.clone(), sent.channel, &sent.reason) == done
                };
                require!(
                    matches!(request, Some(Request::CorrectChannel(sent)) if is_same(sent)),
                    "I3: the correction of a channel is not the one that was asked for"
                );
            }
            Event::OrdersForgotten { orders } => {
                let is_final = |order: &crate::model::orders::Purchase| {
                    order.wire.state() == State::Declined
                        && !order.is_outside()
                        && !order.is_deposit()
                        && to_time(order.wire.update_time) <= Some(at - crate::world::DAY_MS)
                };
                require!(
                    orders
                        .iter()
                        .all(|order| state.orders.get(&order.0).is_some_and(|order| is_final(order))),
                    "I3: an order is forgotten too early"
                );
            }
            _ => {}
        }
        Ok(())
    }

    fn check_late_sale(&self, number: u64) -> Checked {
        let (state, order) = (self.before, &self.before.orders[&number]);
        require!(state.cancelled_at.is_none(), "I3: late money buys seats of a cancelled performance");
        if let Some(hold) = state.holds.get(&order.hold) {
            require!(
                hold.order.is_none() && state.hold_time(self.at) < hold.deadline,
                "I4: late money buys an expired hold"
            );
            return Ok(());
        }
        let buyer = &order.wire.buyer_id;
        require!(
            self.after.count_seats_of(buyer) <= state.terms.limits.seats_per_buyer_max(),
            "limits: late money buys more seats than the buyer may have"
        );
        require!(
            self.earliest < state.terms.starts_at() && !state.terms.is_over(self.earliest),
            "I3: late money buys seats after the sale"
        );
        let mut others = state.orders.values().filter(|other| other.wire.buyer_id == *buyer);
        let has_bought = others.any(|other| {
            other.is_paying() || to_time(other.wire.pay_time) >= to_time(order.wire.create_time)
        });
        require!(!has_bought, "I3: late money buys seats although the buyer has bought others");
        Ok(())
    }

    /// Whether nothing at all speaks against a late sale of an order whose hold is over.
    fn are_seats_still_open(&self, order: &crate::model::orders::Purchase) -> bool {
        let (state, buyer) = (self.before, &order.wire.buyer_id);
        let is_public = |seat: &u32| {
            state.is_free(*seat)
                && state.allotment_of(*seat).is_empty()
                && state.hall.seat(*seat).companion_of.is_none()
        };
        let is_open = |time: &u64| {
            state.terms.find_phase(*time).is_some_and(|phase| phase.waiting_room.is_empty())
                && *time < state.terms.starts_at()
        };
        let is_first = state.count_seats_of(buyer) == 0
            && state.orders.values().filter(|other| other.wire.buyer_id == *buyer).count() == 1;
        let is_running = state.pause.is_none() && state.cancelled_at.is_none() && state.terms.revision == 0;
        let is_recent = to_time(order.wire.update_time) > Some(self.at - 60_000);
        let Outside { sale, erased, .. } = self.evidence.outside;
        is_first
            && sale.codes.is_empty()
            && erased.is_empty()
            && is_running
            && is_recent
            && !order.wire.captured_late
            && !order.is_outside()
            && [self.earliest, self.at].iter().all(is_open)
            && order.wire.seats.iter().all(is_public)
    }

    fn check_refund(&self, state: &SaleModel, event: &Event) -> Checked {
        let Event::RefundBegun { order, seats, amount_minor, fee_minor, reason, note, .. } = event else {
            return Ok(());
        };
        let (order, cause) = (&state.orders[&order.0], name_cause(*reason));
        let begun = (to_numbers(seats), *amount_minor, *fee_minor);
        let quote = |seats: &[u32], fee_minor| {
            state
                .quote_refund(order, seats, fee_minor, self.at)
                .map(|quote| (quote.seats, quote.amount_minor, quote.fee_minor))
        };
        let Some(Request::RefundOrder(sent)) = self.request() else {
            return match cause {
                Cause::LateCapture => {
                    require!(
                        begun == (Vec::new(), order.wire.amount_minor, 0),
                        "I3: late money does not go back in full"
                    );
                    let is_live = state
                        .holds
                        .get(&order.hold)
                        .is_some_and(|hold| hold.order.is_none() && state.hold_time(self.at) < hold.deadline);
                    let is_plain = order.wire.coupon.is_empty()
                        && order.wire.charges.iter().all(|charge| charge.ticket_type.is_empty());
                    require!(
                        !(is_live && is_plain && state.cancelled_at.is_none()),
                        "I3: late money goes back although its hold is live"
                    );
                    require!(
                        !(is_plain && self.are_seats_still_open(order)),
                        "I3: late money goes back although its seats are free"
                    );
                    Ok(())
                }
                Cause::PerformanceCancelled
                    if state.cancelled_at.is_some() && Ok(&begun) == quote(&[], Some(0)).as_ref() =>
                {
                    Ok(())
                }
                Cause::Resale
                    if begun.0.iter().all(|seat| {
                        order.find_resale(*seat).is_some_and(|line| line.resold) && !order.is_refunding(*seat)
                    }) && Ok(&begun) == quote(&begun.0, Some(0)).as_ref() =>
                {
                    Ok(())
                }
                // `money.rs` checks that the provider has paid the fee back.
                Cause::PaidByProvider
                    if begun == (Vec::new(), *amount_minor, -amount_minor)
                        && *amount_minor <= order.wire.fees_minor =>
                {
                    Ok(())
                }
                Cause::DepositReverted if order.has_virtual_account() => Ok(()),
                // The shop has paid after all what it had reported as refused.
                _ if order.is_outside()
                    && order.wire.refunds.iter().any(|refund| {
                        (refund.seats.clone(), refund.amount_minor, refund.fee_minor) == begun
                    }) =>
                {
                    Ok(())
                }
                _ => Err("I2: a refund begins that nobody is owed".into()),
            };
        };
        let expected_cause = match (sent.buyer_id.is_empty(), sent.paid_by_provider) {
            (false, _) if state.cancelled_at.is_some() => Cause::PerformanceCancelled,
            (false, _) => Cause::Buyer,
            (true, true) if !order.is_outside() => Cause::PaidByProvider,
            (true, is_booked) if is_booked || sent.paid_outside => Cause::PaidOutside,
            (true, _) => Cause::Admin,
        };
        require!(
            sent.amount_minor.is_none_or(|confirmed| confirmed == *amount_minor),
            "I3: the refund is not the sum that was confirmed"
        );
        let expected = quote(&sent.seats, sent.buyer_id.is_empty().then(|| sent.fee_minor()));
        require!(
            Ok(begun) == expected && cause == expected_cause && *sent.reason == **note,
            "I3: the refund must be {expected:?} for {expected_cause:?}"
        );
        Ok(())
    }
}
