//! Facts into state. Nothing is judged here: what was decided has happened.

mod admissions;
mod box_office;
mod door;
mod groups;
mod money;
#[cfg(test)]
mod old_forms_tests;
mod resale;
mod track;
mod transfers;

use std::sync::Arc;

use self::track::{Found, track_buyers};
use crate::state::admissions::AdmissionRecord;
use crate::state::holds::Hold;
use crate::state::orders::Refund;
use crate::state::requests::Answered;
use crate::state::seats::Claim;
use crate::state::slots::{BuyerSlot, HoldSlot};
use crate::{
    Answer, BuyerId, Entry, Event, Form, HoldId, Millis, RefundState, RequestStamp, SalePause, SeatIndex,
    Seats, State, Terms, Timestamp,
};

/// Applies one entry of the journal, and returns the answer of the request that caused it.
///
/// Every seat whose status or claim may have changed is pushed to `changed`.
///
/// # Panics
/// If the entry is not the next one, or contradicts the state: a journal that does so is corrupt, and going on would
/// sell seats twice.
pub fn evolve(state: &mut State, entry: &Entry, changed: &mut Vec<SeatIndex>) -> Answer {
    assert_eq!(entry.sequence.0, state.sequence.0 + 1, "I12: entries are evolved in order and once each");
    state.sequence = entry.sequence;
    state.form = entry.form;
    let found = if entry.form >= Form::V4 { track_buyers(state, entry) } else { Found::default() };
    if !state.admissions.is_empty() {
        admissions::follow_entry(state, entry);
    }
    let mut application = Application { state, at: entry.at, request: &entry.request, changed };
    let (asked_for, others) = entry.events.split_first().expect("an entry has the event that was asked for");
    let mut answer = application.apply_event(asked_for, found);
    // Before the other events, which may sell the hold.
    if let (Some(extension), Event::Held { hold, seats, together, .. }) = (&entry.extension, asked_for) {
        if let Some(turn) = extension.hold_origin.as_ref().and_then(|origin| origin.ballot.as_deref()) {
            application.state.record_ballot_turn(turn, seats.len(), *together == Some(true));
        }
        let slot = application.hold_slot(*hold);
        application.state.holds.get_mut(slot).origin = extension.hold_origin.clone().map(Box::new);
        if let Answer::Held { deadline, .. } = &mut answer {
            *deadline = deadline.plus(Millis(extension.holds_waited_ms));
        }
    }
    for other in others {
        application.apply_event(other, Found::default());
    }
    if let Some(extension) = &entry.extension {
        state.has_withheld_offers |= extension.withholds_offers;
        if let Event::PaymentBegun { order, .. } = asked_for {
            state.orders.get_mut(*order).reference = extension.reference.as_deref().map(Into::into);
            if let Some(minimum) = extension.coupon_minimum.as_deref() {
                state.orders.get_mut(*order).extras.get_or_insert_default().coupon_minimum =
                    Some(minimum.clone());
            }
        }
        if let Some(payment) = &extension.payment {
            let order = state.orders.last_id();
            state.orders.get_mut(order).extras.get_or_insert_default().payment = Some(payment.clone());
        }
        if let Some(origin) = &extension.origin {
            answer = box_office::record_origin(state, entry, origin);
        }
    }
    let limits = &state.terms_in_force.settings.limits;
    // From form 4 on requests are forgotten only at a later request, at the end of the sale, and with orders that their answers may name.
    let forgets_requests = matches!(asked_for, Event::RequestsForgotten | Event::OrdersForgotten { .. });
    if entry.request.is_some() || forgets_requests || entry.form < Form::V4 {
        state.requests.forget_outdated(entry.at, limits, entry.form);
    }
    if let Some(stamp) = entry.request {
        let answered = Answered { stamp, at: entry.at, answer: answer.clone() };
        state.requests.remember(answered, limits, entry.form);
    }
    answer
}

/// One event of one entry.
struct Application<'s> {
    state: &'s mut State,
    at: Timestamp,
    request: &'s Option<RequestStamp>,
    changed: &'s mut Vec<SeatIndex>,
}

impl Application<'_> {
    fn apply_event(&mut self, event: &Event, found: Found) -> Answer {
        match event {
            Event::Held { hold, buyer, seats, deadline, together } => {
                let buyer = found.sender.unwrap_or_else(|| self.state.buyers.intern(buyer));
                self.create_hold(*hold, buyer, seats, *deadline, false);
                Answer::Held {
                    hold: *hold,
                    seats: Seats::from(&seats[..]),
                    deadline: *deadline,
                    together: *together,
                }
            }
            Event::Offered { hold, buyer, seat, deadline, draw } => {
                let slot = self.state.buyers.slot_of(buyer).expect("a waiter has a record");
                let waited_for = draw.map_or(self.state.layout.waitlist_of(*seat), |draw| draw.waited_for);
                self.state.leave_waitlist(waited_for, slot);
                self.create_hold(*hold, slot, &[*seat], *deadline, true);
                Answer::Done
            }
            Event::Rested { hold, seats, deadline } => {
                let nobody = self.state.buyers.intern(&BuyerId::nobody());
                self.create_hold(*hold, nobody, seats, *deadline, false);
                Answer::Done
            }
            Event::Extended { hold, deadline } => self.extend_hold(*hold, *deadline),
            Event::Released { hold } => {
                self.free_hold(found.ended.unwrap_or_else(|| self.hold_slot(*hold)));
                Answer::Released { hold: *hold }
            }
            Event::Expired { hold } | Event::RestEnded { hold } => {
                self.free_hold(found.ended.unwrap_or_else(|| self.hold_slot(*hold)));
                Answer::Done
            }
            Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges } => {
                self.payment_begun(*order, *hold, *amount_minor, payment_key, coupon.as_ref(), charges)
            }
            Event::DepositAwaited { order, deadline } => self.deposit_awaited(*order, *deadline),
            Event::IntentCreated(intent) => self.intent_created(intent),
            Event::DepositCancelled { order, .. } => self.deposit_cancelled(*order),
            Event::SettlementAwaited { order, deadline } => self.settlement_awaited(*order, *deadline),
            Event::PaymentConfirmed { order, receipt } => self.payment_confirmed(*order, receipt),
            Event::PaymentDeclined { order, reason, freed } => self.payment_declined(*order, reason, *freed),
            Event::LateSold { order, receipt } => self.late_sold(*order, receipt),
            Event::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note } => {
                let (order, seats, note) = (*order, seats.clone(), note.clone());
                let (amount_minor, fee_minor, reason) = (*amount_minor, *fee_minor, *reason);
                let (state, began_at, settled_at) = (RefundState::Pending, self.at, None);
                let record = Refund {
                    order,
                    seats,
                    amount_minor,
                    fee_minor,
                    reason,
                    note,
                    state,
                    began_at,
                    settled_at,
                };
                self.refund_begun(*refund, record)
            }
            Event::Refunded { refund, order } => self.complete_refund(*refund, *order),
            Event::RefundFailed { refund, order, reason } => self.refund_failed(*refund, *order, reason),
            Event::RefundAccountGiven { refund, order } => self.refund_account_given(*refund, *order),
            Event::SeatsExchanged { order, old_seats, new_seats, is_box_office } => {
                self.exchange_seats(*order, old_seats, new_seats, *is_box_office)
            }
            Event::ChannelCorrected(correction) => self.correct_channel(correction),
            Event::WaitlistJoined { seat, buyer } => {
                Answer::WaitlistJoined { seat: *seat, position: self.state.join_waitlist(*seat, buyer) }
            }
            Event::WaitlistLeft { seat, buyer } => self.waitlist_left(*seat, buyer),
            Event::GroupJoined { buyer, wish } => self.group_joined(buyer, wish),
            Event::GroupLeft { buyer, wish } => self.group_left(buyer, wish),
            Event::GroupOffered { buyer, offer } => self.group_offered(buyer, offer),
            Event::TransferOffered(transfer) => self.offer_transfer(transfer),
            Event::TransferCancelled(transfer) => self.close_transfer(transfer),
            Event::TransferAccepted { buyer, transfer } => self.accept_transfer(buyer, transfer),
            Event::TransferReturned { transfer, .. } => self.return_transfer(transfer),
            Event::Listed(listing) => self.list_seats(listing),
            Event::ListingEnded(listing) => self.end_listing(listing),
            Event::ListingRecalled(listing) => self.recall_listing(listing),
            Event::Resold(listing) => self.resell_seats(listing),
            Event::Blocked { seats } => {
                self.claim_all(seats, Claim::Free, Claim::Blocked);
                Answer::Blocked
            }
            Event::Unblocked { seats } => {
                self.claim_all(seats, Claim::Blocked, Claim::Free);
                Answer::Unblocked
            }
            Event::PerformanceCancelled => {
                self.performance_cancelled();
                Answer::Done
            }
            // The entry's time says which are outdated.
            Event::RequestsForgotten | Event::RequestRecorded => Answer::Done,
            Event::Postponed(_) => Answer::Done,
            Event::OrdersForgotten { orders } => self.forget_orders(orders),
            Event::PerformanceDeleted => {
                self.state.is_deleted = true;
                Answer::Done
            }
            Event::SalePaused { reason, holds_wait } => {
                let (reason, since, holds_wait) = (reason.clone(), self.at, *holds_wait);
                self.state.pause = Some(SalePause { reason, since, holds_wait });
                Answer::Done
            }
            Event::SaleResumed => {
                self.sale_resumed();
                Answer::Done
            }
            Event::TermsChanged { terms } => self.terms_changed(terms),
            Event::TicketReissued { seat, issued_at, .. } => self.reissue_ticket(*seat, *issued_at),
            Event::Scanned { scan } => self.record_scan(scan),
            Event::ScanAmended { scan } => self.amend_scan(scan),
            Event::ScanUndone { scan } => self.undo_scan(scan),
            Event::ScannerCreated { scanner } => self.create_scanner(scanner),
            Event::ScannerRevoked { number } => self.revoke_scanner(*number),
            Event::Admitted { buyer, room, deadline } => self.admit_buyer(buyer, room, *deadline),
            Event::BallotLocked(lock) => {
                self.state.ballot_locks.push(lock.as_ref().clone());
                Answer::Done
            }
            Event::BallotEnded(ended) => {
                self.state.ballot_locks.retain(|lock| lock.allotment != ended.allotment);
                Answer::Done
            }
            Event::AllotmentReleased { id } => {
                self.state.released_allotments.insert(id.to_string(), self.at.0);
                self.state.update_tags(self.changed);
                Answer::Done
            }
        }
    }

    fn admit_buyer(&mut self, buyer: &BuyerId, room: &str, deadline: Timestamp) -> Answer {
        let (buyer, room, admitted_at) = (buyer.clone(), room.into(), self.at);
        self.state.admissions.push(AdmissionRecord { buyer, room, admitted_at, deadline, has_held: false });
        Answer::Done
    }

    fn terms_changed(&mut self, terms: &Terms) -> Answer {
        let last_hold = HoldId(self.state.holds.accepted());
        let last_order = self.state.orders.last_id();
        let limit = self.state.settings().limits.seats_per_buyer_max;
        self.state.terms_in_force.change(terms.settings.clone(), last_hold, last_order);
        if limit != terms.settings.limits.seats_per_buyer_max {
            self.state.sort_all_lots();
        }
        self.state.update_tags(self.changed);
        self.state.terms = Some(Arc::new(terms.clone()));
        // The same entry makes the withheld offers, or withholds them again.
        self.state.has_withheld_offers = false;
        if self.state.form < Form::V10 {
            return Answer::Done;
        }
        Answer::TermsChanged { sequence: self.state.sequence, revision: terms.revision }
    }

    /// FREE → HELD.
    fn create_hold(
        &mut self,
        id: HoldId,
        buyer: BuyerSlot,
        seats: &[SeatIndex],
        deadline: Timestamp,
        is_offer: bool,
    ) {
        let count = seats.len() as u32;
        let (created_at, extensions, paying) = (self.at, 0, None);
        let slot = self.state.holds.accept(Hold {
            id,
            buyer,
            extensions,
            seats: Seats::from(seats),
            deadline,
            created_at,
            paying,
            is_offer,
            origin: None,
        });
        self.claim_all(seats, Claim::Free, Claim::Held(slot));
        self.state.buyers.get_mut(buyer).add_hold(slot, count);
        self.state.sort_lots_of(buyer);
    }

    fn extend_hold(&mut self, id: HoldId, deadline: Timestamp) -> Answer {
        let slot = self.hold_slot(id);
        let hold = self.state.holds.get_mut(slot);
        hold.deadline = deadline;
        hold.extensions += 1;
        let (seats, is_offer) = (hold.seats.clone(), hold.is_offer);
        if self.state.form < Form::V9 {
            return Answer::Extended { hold: id, seats, deadline };
        }
        Answer::ExtendedUntil {
            hold: id,
            seats,
            expires_at: self.state.lapses_at(self.at, deadline),
            is_offer,
        }
    }

    /// HELD → FREE.
    fn free_hold(&mut self, slot: HoldSlot) {
        let hold = self.consume_hold(slot);
        self.claim_all(&hold.seats, Claim::Held(slot), Claim::Free);
        self.give_up_claims(hold.buyer, hold.seats.len() as u32);
    }

    fn waitlist_left(&mut self, seat: SeatIndex, buyer: &BuyerId) -> Answer {
        let slot = self.state.buyers.slot_of(buyer).expect("a waiter has a record");
        self.state.leave_waitlist(seat, slot);
        self.state.buyers.forget_unused(slot);
        Answer::WaitlistLeft { seat }
    }

    /// The performance is cancelled: waitlists are emptied before the holds are, so that nobody is left to offer to.
    fn performance_cancelled(&mut self) {
        self.state.cancelled_at = Some(self.at);
        self.empty_groups();
        let waitlists = self.state.waitlists.iter();
        let waiters: Vec<_> =
            waitlists.flat_map(|(seat, list)| list.iter().map(move |slot| (seat, slot))).collect();
        for (seat, slot) in waiters {
            self.state.leave_waitlist(seat, slot);
            self.state.buyers.forget_unused(slot);
        }
        let holds = self.state.holds.iter().filter(|(_, hold)| hold.paying.is_none());
        let holds: Vec<_> = holds.map(|(slot, _)| slot).collect();
        for hold in holds {
            self.free_hold(hold);
        }
    }

    /// Holds that have waited get the time back. An offer that was made in the pause begins now.
    fn sale_resumed(&mut self) {
        let waited_ms = self.at.since(self.state.hold_time(self.at));
        self.state.pause = None;
        if self.state.form >= Form::V6 {
            self.state.last_paused_hold = HoldId(self.state.holds.accepted());
        }
        if waited_ms == Millis(0) {
            return;
        }
        let holds: Vec<_> = self.state.holds.iter().map(|(slot, _)| slot).collect();
        for slot in holds {
            let hold = self.state.holds.get_mut(slot);
            hold.deadline = hold.deadline.plus(waited_ms);
            // Money that comes late finds its seats by when they began to rest. Entries before form 5 were decided without that.
            let is_rest = self.state.buyers.get(hold.buyer).name.is_nobody();
            if !is_rest || self.state.form < Form::V5 {
                hold.created_at = hold.created_at.plus(waited_ms).min(self.at);
            }
        }
    }

    fn hold_slot(&self, id: HoldId) -> HoldSlot {
        self.state.holds.slot_of(id).expect("events name holds that live")
    }

    /// Takes a hold out of the books of holds and of its buyer.
    #[inline]
    fn consume_hold(&mut self, slot: HoldSlot) -> Hold {
        let hold = self.state.holds.remove(slot);
        self.state.buyers.get_mut(hold.buyer).holds.retain(|other| *other != slot);
        hold
    }

    fn give_up_claims(&mut self, buyer: BuyerSlot, count: u32) {
        self.state.buyers.get_mut(buyer).claims -= count;
        self.state.sort_lots_of(buyer);
        self.state.buyers.forget_unused(buyer);
    }

    #[inline(always)]
    fn claim_all(&mut self, seats: &[SeatIndex], from: Claim, to: Claim) {
        for &seat in seats {
            assert_eq!(self.state.seats.claim(seat), from, "I1: a claim passes on, it is never overwritten");
            self.state.seats.set(seat, to);
            self.changed.push(seat);
        }
    }
}
