//! Follows the events of a journal that concern seats, waitlists and the sale. An event that contradicts the model is an error.

use std::sync::Arc;

use earlybird_engine::{Entry, Event};
use earlybird_proto::v1;

use super::terms::SaleTerms;
use super::{Claim, LiveHold, Outside, SaleModel, Turn, to_numbers, to_time, wire_time};
use crate::methods::{Request, message};

/// The violation.
pub(super) type Applied<T = ()> = Result<T, String>;

impl SaleModel {
    /// `request` is the one that has caused the entry.
    pub(crate) fn apply(
        &mut self,
        outside: &Outside<'_>,
        entry: &Entry,
        event: &Event,
        request: Option<&Request>,
    ) -> Applied {
        let at = entry.at.0;
        self.began_at.get_or_insert(at);
        if std::ptr::eq(event, &entry.events[0]) {
            self.forget_old_paces(at);
            self.follow_pace(entry)?;
        }
        match event {
            Event::Held { hold, buyer, seats, deadline, .. } => {
                let (allotment, is_box_office) = match request {
                    Some(Request::HoldSeats(sent)) => (sent.allotment.clone(), sent.box_office),
                    Some(Request::HoldBestAvailable(sent)) => (sent.allotment.clone(), sent.box_office),
                    Some(Request::IssueComplimentary(sent)) => (sent.allotment.clone(), true),
                    Some(Request::CreateLongHold(sent)) => (sent.allotment.clone(), true),
                    _ => (String::new(), false),
                };
                self.add_hold(
                    hold.0,
                    LiveHold {
                        allotment,
                        is_box_office,
                        is_long: matches!(request, Some(Request::CreateLongHold(_))),
                        ..self.draft_hold(&buyer.0, to_numbers(seats), at, deadline.0)
                    },
                )?;
            }
            Event::Offered { hold, buyer, seat, deadline, draw } => {
                self.leave_waitlist(&buyer.0, draw.map_or(seat.0, |draw| draw.waited_for.0))?;
                self.add_hold(
                    hold.0,
                    LiveHold { is_offer: true, ..self.draft_hold(&buyer.0, vec![seat.0], at, deadline.0) },
                )?;
            }
            Event::GroupJoined { buyer, wish } => self.groups.push(message!(WaitlistEntry {
                performance: self.name().to_owned(),
                buyer_id: buyer.0.to_string(),
                category: wish.category_name.clone(),
                count: wish.count,
            })),
            Event::GroupLeft { buyer, wish } => {
                self.leave_group(&buyer.0, &wish.category_name, wish.count)?
            }
            Event::GroupOffered { buyer, offer } => {
                self.leave_group(
                    &buyer.0,
                    &self.hall.seat(offer.seats[0]).category.clone(),
                    offer.seats.len() as u32,
                )?;
                let hold = self.draft_hold(&buyer.0, offer.seats.clone(), at, offer.deadline_ms);
                self.add_hold(offer.hold, LiveHold { is_offer: true, ..hold })?;
            }
            Event::TransferOffered(_)
            | Event::TransferCancelled(_)
            | Event::TransferAccepted { .. }
            | Event::TransferReturned { .. }
            | Event::Listed(_)
            | Event::ListingEnded(_)
            | Event::ListingRecalled(_)
            | Event::Resold(_) => self.apply_handover(at, event)?,
            Event::Rested { hold, seats, deadline } => {
                self.add_hold(hold.0, self.draft_hold("", to_numbers(seats), at, deadline.0))?
            }
            Event::Extended { hold, deadline } => {
                let hold = self.change_hold(hold.0)?;
                (hold.deadline, hold.extensions) = (deadline.0, hold.extensions + 1);
            }
            Event::Released { hold } | Event::Expired { hold } | Event::RestEnded { hold } => {
                self.free_hold(hold.0)?
            }
            Event::WaitlistJoined { seat, buyer } => {
                self.waitlists.entry(seat.0).or_default().push(buyer.0.to_string())
            }
            Event::WaitlistLeft { seat, buyer } => self.leave_waitlist(&buyer.0, seat.0)?,
            Event::Blocked { seats } => self.pass_on(&to_numbers(seats), None, Some(Claim::Blocked))?,
            Event::Unblocked { seats } => self.pass_on(&to_numbers(seats), Some(Claim::Blocked), None)?,
            Event::PerformanceCancelled => self.cancel(at)?,
            Event::SalePaused { reason, holds_wait } => {
                self.pause = Some(v1::SalePause {
                    reason: reason.to_string(),
                    pause_time: wire_time(at),
                    holds_wait: *holds_wait,
                });
            }
            Event::SaleResumed => self.resume(at),
            Event::TermsChanged { terms: decided } => {
                let has_buyers = !self.sellers.is_empty()
                    || self.claims.values().any(|claim| !matches!(claim, Claim::Blocked));
                let postponement = match request {
                    Some(Request::PostponePerformance(sent)) => Some(sent.clone()),
                    Some(Request::UpdatePerformance(sent)) if has_buyers => {
                        self.terms.imply_postponement(sent, at)
                    }
                    _ => None,
                };
                let terms = match (&postponement, request) {
                    (Some(sent), _) => self.terms.postpone(sent, at, decided.settings.allotments()),
                    (None, Some(Request::UpdatePerformance(sent))) => self.terms.update(sent, has_buyers),
                    _ => return Err("I8: the terms change without a request".into()),
                };
                let is_told = entry.events.iter().any(|event| matches!(event, Event::Postponed(_)));
                if is_told != postponement.is_some() {
                    return Err("feed: exactly a postponement must be told as one".into());
                }
                self.update_terms(terms, at, find_true_time(entry));
            }
            Event::Postponed(_) => {}
            Event::AllotmentReleased { id } => _ = self.released.insert(id.to_string()),
            Event::Admitted { buyer, deadline, .. } => {
                Arc::make_mut(&mut self.admissions)
                    .insert(buyer.0.to_string(), Turn { admitted_at: at, deadline: deadline.0 });
            }
            Event::TicketReissued { .. }
            | Event::Scanned { .. }
            | Event::ScanAmended { .. }
            | Event::ScanUndone { .. }
            | Event::ScannerCreated { .. }
            | Event::ScannerRevoked { .. } => self.apply_at_door(entry, event, request)?,
            Event::RequestsForgotten | Event::RequestRecorded | Event::PerformanceDeleted => {}
            _ => self.apply_to_order(outside, at, event, request)?,
        }
        self.has_withheld_offers |=
            entry.extension.as_ref().is_some_and(|extension| extension.withholds_offers);
        Ok(())
    }

    fn follow_pace(&mut self, entry: &Entry) -> Applied {
        let (at, first) = (entry.at.0, &entry.events[0]);
        let ended = match first {
            Event::Released { hold } | Event::Expired { hold } => Some(hold.0),
            Event::PaymentDeclined { order, freed: true, .. } => {
                self.orders.get(&order.0).map(|order| order.hold)
            }
            _ => None,
        };
        if let Some(number) = ended {
            let hold = self.change_hold(number)?.clone();
            self.count_unpaid_hold(number, &hold, at, entry.store_away_since.map_or(at, |since| since.0));
        }
        let sender = match first {
            Event::Held { buyer, .. }
            | Event::WaitlistJoined { buyer, .. }
            | Event::GroupJoined { buyer, .. } => buyer.0.to_string(),
            Event::WaitlistLeft { buyer, .. } | Event::GroupLeft { buyer, .. } => {
                self.begin_pace(&buyer.0, at);
                buyer.0.to_string()
            }
            Event::Extended { .. } if entry.store_away_since.is_some() => return Ok(()),
            Event::Released { hold } | Event::Extended { hold, .. } => {
                self.change_hold(hold.0)?.buyer.clone()
            }
            _ => return Ok(()),
        };
        self.count_command(&sender, at);
        Ok(())
    }

    fn draft_hold(&self, buyer: &str, seats: Vec<u32>, created_at: u64, deadline: u64) -> LiveHold {
        LiveHold {
            buyer: buyer.to_owned(),
            seats,
            deadline,
            created_at,
            extensions: 0,
            is_offer: false,
            is_box_office: false,
            is_long: false,
            allotment: String::new(),
            order: None,
            terms: Arc::clone(&self.terms),
            has_met_pause: false,
        }
    }

    fn add_hold(&mut self, number: u64, hold: LiveHold) -> Applied {
        self.pass_on(&hold.seats, None, Some(Claim::Hold(number)))?;
        self.holds
            .insert(number, Arc::new(hold))
            .map_or(Ok(()), |_| Err(format!("I1: two live holds have the number {number}")))
    }

    pub(super) fn change_hold(&mut self, number: u64) -> Applied<&mut LiveHold> {
        self.holds.get_mut(&number).map(Arc::make_mut).ok_or_else(|| format!("I1: hold {number} is not live"))
    }

    pub(super) fn free_hold(&mut self, number: u64) -> Applied {
        let hold = self.change_hold(number)?.clone();
        if let Some(order) = hold.order {
            return Err(format!("I2: hold {number} ends while order {order} pays for it"));
        }
        self.holds.remove(&number);
        self.pass_on(&hold.seats, Some(Claim::Hold(number)), None)
    }

    /// Replaces the claims of seats. None is a free seat.
    pub(super) fn pass_on(&mut self, seats: &[u32], from: Option<Claim>, to: Option<Claim>) -> Applied {
        for &seat in seats {
            let had = match to {
                Some(claim) => self.claims.insert(seat, claim),
                None => self.claims.remove(&seat),
            };
            if had != from || seat >= self.hall.capacity() {
                let id = if matches!(had, Some(Claim::Order(_))) { "I2" } else { "I1" };
                return Err(format!(
                    "{id}: seat {seat} passes from {from:?} to {to:?}, but its claim is {had:?}"
                ));
            }
        }
        Ok(())
    }

    fn leave_waitlist(&mut self, buyer: &str, seat: u32) -> Applied {
        let position = self
            .find_position(buyer, seat)
            .ok_or_else(|| format!("I6: {buyer} does not wait for seat {seat}"))?;
        self.waitlists.entry(self.hall.waitlist_of(seat)).or_default().remove(position as usize - 1);
        self.waitlists.retain(|_, waiters| !waiters.is_empty());
        Ok(())
    }

    fn cancel(&mut self, at: u64) -> Applied {
        (self.cancelled_at, self.admissions) = (Some(at), Arc::default());
        self.waitlists.clear();
        self.groups.clear();
        let unpaid: Vec<u64> =
            self.holds.iter().filter(|(_, hold)| hold.order.is_none()).map(|(number, _)| *number).collect();
        unpaid.into_iter().try_for_each(|number| self.free_hold(number))
    }

    fn resume(&mut self, at: u64) {
        let (waited_ms, paused_at) = (at - self.hold_time(at), self.admission_time(at));
        for hold in self.holds.values_mut().map(Arc::make_mut) {
            (hold.deadline, hold.created_at, hold.has_met_pause) =
                (hold.deadline + waited_ms, at.min(hold.created_at + waited_ms), true);
        }
        for turn in Arc::make_mut(&mut self.admissions).values_mut().filter(|turn| paused_at < turn.deadline)
        {
            let shift_ms = at.saturating_sub(paused_at.max(turn.admitted_at));
            *turn = Turn { admitted_at: turn.admitted_at + shift_ms, deadline: turn.deadline + shift_ms };
        }
        self.pause = None;
    }

    /// If the update puts off a sale with a waiting room, admissions keep their remaining time for the new opening.
    fn update_terms(&mut self, terms: SaleTerms, at: u64, true_time: u64) {
        let had_room_on_sale =
            self.terms.find_phase(true_time).is_some_and(|phase| !phase.waiting_room.is_empty());
        (self.terms, self.has_withheld_offers) = (Arc::new(terms), false);
        let terms = Arc::clone(&self.terms);
        self.released.retain(|id| terms.wire.allotments.iter().any(|allotment| allotment.id == *id));

        let time = self.admission_time(at);
        let next = terms
            .wire
            .phases
            .iter()
            .find(|phase| !phase.waiting_room.is_empty() && to_time(phase.close_time) > Some(true_time));
        let opens_at =
            next.and_then(|phase| to_time(phase.open_time)).filter(|opens_at| true_time < *opens_at);
        for turn in Arc::make_mut(&mut self.admissions).values_mut().filter(|turn| time < turn.deadline) {
            if time < turn.admitted_at || had_room_on_sale && opens_at.is_some() {
                let start = opens_at.map_or(time, |opens_at| opens_at.max(time));
                *turn =
                    Turn { admitted_at: start, deadline: start + turn.deadline - time.max(turn.admitted_at) };
            }
        }
    }
}

/// The entry's time without the lead of its node's clock, as far as the entry records that.
fn find_true_time(entry: &Entry) -> u64 {
    entry.at.0 - entry.extension.as_ref().map_or(0, |extension| extension.clock_lead_ms)
}
