//! The model's rules, a function for each command.

use std::sync::Arc;

use earlybird_engine::*;

use super::model::{Hold, Model, Seat};
use super::model_best;
use super::model_standing::seats_of_waitlist;

/// The answer to an extension, when the time of holds has stood still for `waited`.
fn extended(hold: &Hold, waited: Millis) -> Answer {
    let Hold { id: hold, seats, deadline, is_offer, .. } = hold.clone();
    Answer::ExtendedUntil { hold, seats, expires_at: deadline.plus(waited), is_offer }
}

impl Model {
    pub(crate) fn act(&mut self, now: Timestamp, action: &Action) -> Result<Answer, Rejection> {
        if self.deleted {
            return Err(Rejection::PerformanceDeleted);
        }
        match action {
            Action::Hold { buyer, grade, seats } => self.hold_seats(now, buyer, grade.as_ref(), seats),
            Action::HoldBestAvailable { buyer, grade, count, category, zone } => {
                self.phase(now, grade.as_ref())?;
                self.require_admission(now, buyer)?;
                self.hold_best(now, buyer, *count, *category, *zone)
            }
            Action::ExtendHold { buyer, hold } => self.extend(now, buyer, *hold),
            Action::ReleaseHold { buyer, hold } => {
                let at = self.usable(now, buyer, *hold)?;
                self.end_unpaid_hold(now, at);
                Ok(Answer::Released { hold: *hold })
            }
            Action::ExpireHold { hold } => self.expire(now, *hold),
            Action::RenewOffer { .. } if self.is_sale_over(now) => Err(Rejection::NotDue),
            Action::RenewOffer { hold } => self.renew(now, *hold),
            Action::BeginPayment { buyer, hold, tickets, amount_minor, coupon, .. } => self.begin_payment(
                now,
                buyer,
                *hold,
                (&tickets.tickets, Chooser::Buyer(tickets.grade.as_ref())),
                (*amount_minor, coupon.as_deref()),
            ),
            Action::BeginOutsidePayment {
                buyer, hold, tickets, amount_minor, coupon, settle_within, ..
            } => {
                self.usable(now, buyer, *hold)?;
                let held = self.holds.iter().find(|other| other.id == *hold);
                let waited = now.since(self.hold_time(now));
                let lapses_at = held.map_or(now, |hold| hold.deadline.plus(waited));
                let answer = self.begin_payment(
                    now,
                    buyer,
                    *hold,
                    (&tickets.tickets, Chooser::Buyer(tickets.grade.as_ref())),
                    (*amount_minor, coupon.as_deref()),
                )?;
                let order = self.orders.last_mut().expect("it has begun");
                let start = self.begins_at.filter(|start| now < *start);
                order.settle_by =
                    Some(lapses_at.max(now.plus(*settle_within).min(start.unwrap_or(Timestamp(u64::MAX)))));
                Ok(answer)
            }
            Action::SellHold(sale) => self.sell_hold(now, sale),
            Action::IssueComplimentary(gift) => match &gift.seats {
                SeatChoice::Named(seats) => self.give_seats(now, &gift.buyer, seats),
                SeatChoice::Best(_) => unreachable!("the histories name the seats"),
            },
            Action::ExchangeSeats(swap) => self.exchange(now, swap),
            Action::AwaitDeposit { order, deadline } => self.await_deposit(now, *order, *deadline),
            Action::CancelDeposit { buyer, order, .. } => self.cancel_deposit(buyer.as_ref(), *order),
            Action::CaptureLate { order, has_coupon, starts_at, .. } => {
                let has_begun = starts_at.is_some_and(|starts_at| starts_at <= now);
                self.capture_late(now, *order, *has_coupon, has_begun)
            }
            Action::RevertDeposit { order, note } => {
                let seats = self.order_in(*order, OrderStateName::Paid)?.seats_left.clone();
                self.refund(now, *order, seats, (0, 0), RefundReason::DepositReverted, note)
            }
            Action::ConfirmPayment { order, .. } => self.confirm(now, *order),
            Action::DeclinePayment { order, reason } => self.decline(now, *order, reason),
            Action::BeginRefund { by, order, seats, note, to_account, .. } => {
                self.begin_refund(now, by, *order, seats, (note, *to_account))
            }
            Action::CompleteRefund { refund } => self.complete_refund(now, *refund),
            Action::FailRefund { refund, reason } => self.fail_refund(now, *refund, reason),
            Action::Admit(batch) => self.admit(now, batch),
            Action::CancelPerformance => self.cancel(now),
            Action::HoldWithAccess { .. } | Action::ReleaseAllotment { .. } | Action::Ballot(_) => {
                unreachable!("allotments.rs has their model")
            }
            Action::CorrectChannel(_) => unreachable!("the simulation has its model"),
            Action::LoseFees { .. } => unreachable!("the histories have no disputes"),
            Action::ReissueTicket { .. }
            | Action::ReplaceCode { .. }
            | Action::CheckIn(_)
            | Action::UndoCheckIn { .. }
            | Action::CreateScanner(_)
            | Action::RevokeScanner { .. } => unreachable!("door_tests.rs has their model"),
            Action::JoinGroup { .. }
            | Action::LeaveGroup { .. }
            | Action::Transfer(_)
            | Action::ListForResale { .. }
            | Action::WithdrawFromResale { .. }
            | Action::FollowUp => unreachable!("handovers.rs has their model"),
            Action::RecordIntent(_) => unreachable!("the histories have no routes"),
            // The model remembers few. These commands have tests of their own.
            Action::ForgetRequests | Action::ForgetOrders { .. } => Err(Rejection::NotDue),
            Action::DeletePerformance if self.holds_accepted > 0 => Err(Rejection::PerformanceInUse),
            Action::DeletePerformance => {
                self.deleted = true;
                Ok(Answer::Done)
            }
            Action::PauseSale { .. } | Action::ResumeSale | Action::ChangeTerms { .. }
                if self.cancelled_at.is_some() =>
            {
                Err(Rejection::PerformanceCancelled)
            }
            Action::ChangeTerms { terms, .. } if terms.revision != self.revision + 1 => {
                Err(Rejection::TermsChanged)
            }
            Action::ChangeTerms { terms, .. } => {
                self.revision += 1;
                self.begins_at = terms.start_time;
                self.shorten_settlements(now);
                let room_on_sale = self.room_at(now).map(str::to_owned);
                self.settings = Arc::new(terms.settings.clone());
                self.postpone_turns(now, room_on_sale.as_deref());
                let mut waited_for: Vec<_> =
                    self.queue.iter().flat_map(|(seat, _)| seats_of_waitlist(&self.layout, *seat)).collect();
                waited_for.retain(|seat| self.seats[seat.as_usize()] == Seat::Free);
                waited_for.sort();
                waited_for.dedup();
                self.offer(now, waited_for);
                self.dismiss_barred_waiters(now);
                let (sequence, revision) = (earlybird_engine::Sequence(self.sequence + 1), self.revision);
                Ok(Answer::TermsChanged { sequence, revision })
            }
            Action::PauseSale { reason, holds_wait } => match &self.pause {
                Some(SalePause { reason, .. }) => Err(Rejection::SalePaused { reason: reason.clone() }),
                None => {
                    let (reason, holds_wait) = (reason.clone(), *holds_wait);
                    self.pause = Some(SalePause { reason, since: now, holds_wait });
                    Ok(Answer::Done)
                }
            },
            Action::ResumeSale => self.resume(now).inspect(|_| self.shorten_settlements(now)),
            Action::JoinWaitlist { buyer, grade, seat } => self.join(now, buyer, grade.as_ref(), *seat),
            Action::LeaveWaitlist { buyer, seat } => {
                let seat = &self.layout.waitlist_of(*seat);
                let place = self.queue.iter().position(|(other, waiter)| other == seat && waiter == buyer);
                self.queue.remove(place.ok_or(Rejection::NotWaiting)?);
                Ok(Answer::WaitlistLeft { seat: *seat })
            }
            Action::Block { seats } => {
                let others = self.those(seats, |seat| seat != Seat::Free);
                if !others.is_empty() {
                    return Err(Rejection::SeatNotFree(others));
                }
                self.set(seats, Seat::Blocked);
                Ok(Answer::Blocked)
            }
            Action::Unblock { seats } => {
                let others = self.those(seats, |seat| seat != Seat::Blocked);
                if !others.is_empty() {
                    return Err(Rejection::SeatNotBlocked(others));
                }
                self.free(now, seats, None);
                Ok(Answer::Unblocked)
            }
        }
    }

    fn resume(&mut self, now: Timestamp) -> Result<Answer, Rejection> {
        let pause = self.pause.take().ok_or(Rejection::SaleNotPaused)?;
        for hold in &mut self.holds {
            hold.was_paused = true;
        }
        for turn in &mut self.turns {
            let lost = now.since(pause.since.max(turn.runs_from));
            (turn.runs_from, turn.deadline) = (turn.runs_from.plus(lost), turn.deadline.plus(lost));
        }
        if pause.holds_wait {
            let length = now.0 - pause.since.0;
            for hold in &mut self.holds {
                hold.deadline.0 += length;
                // It stays known since when seats rest.
                if !hold.buyer.is_nobody() {
                    hold.created_at = Timestamp((hold.created_at.0 + length).min(now.0));
                }
            }
        }
        Ok(Answer::Done)
    }

    fn hold_seats(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        grade: Option<&Grade>,
        seats: &Seats,
    ) -> Result<Answer, Rejection> {
        self.phase(now, grade)?;
        self.require_free(seats)?;
        self.require_admission(now, buyer)?;
        self.room(buyer, seats.len())?;
        self.require_moderation(now, buyer)?;
        self.require_none_barred(now, buyer, |seat| seats.contains(&seat), |_| true)?;
        Ok(self.hold(now, buyer, seats, None))
    }

    pub(crate) fn require_free(&self, seats: &Seats) -> Result<(), Rejection> {
        let taken = self.those(seats, |seat| matches!(seat, Seat::Hold(_) | Seat::Order(_)));
        if !taken.is_empty() {
            return Err(Rejection::SeatTaken(taken));
        }
        let blocked = self.those(seats, |seat| seat == Seat::Blocked);
        if !blocked.is_empty() {
            return Err(Rejection::SeatBlocked(blocked));
        }
        Ok(())
    }

    fn hold_best(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        count: u32,
        category: Option<CategoryIndex>,
        zone: Option<ZoneIndex>,
    ) -> Result<Answer, Rejection> {
        let is_free = |seat: SeatIndex| self.seats[seat.as_usize()] == Seat::Free;
        let fits =
            |seat: SeatIndex| is_free(seat) && model_best::is_wished(&self.layout, category, zone, seat);
        let free = (0..self.seats.len() as u32).filter(|seat| fits(SeatIndex(*seat))).count() as u32;
        if free < count {
            return Err(Rejection::NotEnoughSeats { free });
        }
        self.room(buyer, count as usize)?;
        self.require_moderation(now, buyer)?;
        self.require_none_barred(now, buyer, fits, |barred| free - (barred as u32) < count)?;
        let is_barred = |seat| self.barred(now, buyer).iter().any(|(other, _)| *other == seat);
        let may_have = |seat| fits(seat) && !is_barred(seat);
        let (seats, together) = model_best::choose(&self.layout, count as usize, is_free, may_have);
        Ok(self.hold(now, buyer, &seats, Some(together)))
    }

    fn extend(&mut self, now: Timestamp, buyer: &BuyerId, hold: HoldId) -> Result<Answer, Rejection> {
        let limits = self.settings.limits;
        let at = self.usable(now, buyer, hold)?;
        let (waited, now) = (now.since(self.hold_time(now)), self.hold_time(now));
        let hold = &mut self.holds[at];
        let max = u64::from(limits.hold_extensions_max);
        if u64::from(hold.extensions) >= max {
            return Err(Rejection::LimitReached { limit: LimitKind::HoldExtensions, max });
        }
        let life = if hold.is_offer { limits.offer_ttl_ms } else { limits.hold_ttl_ms };
        let latest = hold.created_at.0 + limits.hold_total_ms_max.0;
        let deadline = Timestamp((now.0 + life.0).min(latest));
        if deadline <= hold.deadline {
            let max = limits.hold_total_ms_max.0;
            return Err(Rejection::LimitReached { limit: LimitKind::HoldTotal, max });
        }
        hold.deadline = deadline;
        hold.extensions += 1;
        Ok(extended(hold, waited))
    }

    fn expire(&mut self, now: Timestamp, hold: HoldId) -> Result<Answer, Rejection> {
        let at = self.holds.iter().position(|other| other.id == hold).ok_or(Rejection::HoldNotFound)?;
        if let Some(order) = self.holds[at].order {
            let settle_by = self.order_of(order)?.settle_by;
            return match settle_by {
                None => Err(Rejection::PaymentInProgress(order)),
                Some(settle_by) if now < settle_by => Err(Rejection::NotDue),
                Some(_) => self.decline(now, order, "NOT_SETTLED"),
            };
        }
        if self.hold_time(now) < self.holds[at].deadline {
            return Err(Rejection::NotDue);
        }
        self.end_unpaid_hold(now, at);
        Ok(Answer::Done)
    }

    fn renew(&mut self, now: Timestamp, hold: HoldId) -> Result<Answer, Rejection> {
        let waited = now.since(self.hold_time(now));
        let (limits, now) = (self.settings.limits, self.hold_time(now));
        let hold = self.holds.iter_mut().find(|other| other.id == hold).ok_or(Rejection::HoldNotFound)?;
        if let Some(order) = hold.order {
            return Err(Rejection::PaymentInProgress(order));
        }
        let deadline = Timestamp(now.0 + limits.offer_ttl_ms.0.min(limits.hold_total_ms_max.0));
        if !hold.is_offer || deadline <= hold.deadline {
            return Err(Rejection::NotDue);
        }
        hold.deadline = deadline;
        hold.extensions += 1;
        Ok(extended(hold, waited))
    }

    fn join(
        &mut self,
        now: Timestamp,
        buyer: &BuyerId,
        grade: Option<&Grade>,
        seat: SeatIndex,
    ) -> Result<Answer, Rejection> {
        let limits = self.settings.limits;
        let phase = self.phase(now, grade)?;
        self.require_admission(now, buyer)?;
        if !phase.waitlist_open {
            return Err(Rejection::WaitlistNotOpen);
        }
        let (seat, is_standing) = (self.layout.waitlist_of(seat), self.layout.entry_number(seat).is_some());
        let claim = self.seats[seat.as_usize()];
        let is_free = |seat: &SeatIndex| self.seats[seat.as_usize()] == Seat::Free;
        if seats_of_waitlist(&self.layout, seat).iter().any(is_free)
            && self.claims(buyer) < limits.seats_per_buyer_max as usize
        {
            return Err(Rejection::SeatFree);
        }
        if claim == Seat::Blocked && !is_standing {
            return Err(Rejection::SeatBlocked(SeatList::from([seat])));
        }
        if self.owner(claim) == Some(buyer) && !is_standing {
            return Err(Rejection::AlreadyHolder);
        }
        if self.queue.contains(&(seat, buyer.clone())) {
            return Err(Rejection::AlreadyWaiting);
        }
        let places = self.queue.iter().filter(|(_, waiter)| waiter == buyer).count();
        if places >= limits.waitlist_entries_per_buyer_max as usize {
            let max = u64::from(limits.waitlist_entries_per_buyer_max);
            return Err(Rejection::LimitReached { limit: LimitKind::WaitlistEntriesPerBuyer, max });
        }
        let waiters = self.queue.iter().filter(|(other, _)| *other == seat).count() as u32;
        if waiters >= limits.waiters_per_seat_max {
            let max = u64::from(limits.waiters_per_seat_max);
            return Err(Rejection::LimitReached { limit: LimitKind::WaitersPerSeat, max });
        }
        self.require_moderation(now, buyer)?;
        self.require_none_barred(now, buyer, |other| other == seat && !is_standing, |_| true)?;
        self.queue.push((seat, buyer.clone()));
        Ok(Answer::WaitlistJoined { seat, position: waiters + 1 })
    }
}
