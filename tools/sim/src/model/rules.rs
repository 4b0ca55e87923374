//! Every reason for which a request must or may be refused in a state. The product gives one of them, so their order does not matter.

use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::{Reason, v1};

use super::prices::Checkout;
use super::{Claim, LiveHold, Outside, SaleModel, fold_name, parse_number, to_ms, to_time};
use crate::methods::Request;
use crate::told::{Call, Failure};

const BOX_OFFICE_SEATS_MAX: u32 = 100;
const LONG_HOLD_MAX_MS: u64 = 14 * crate::world::DAY_MS;

#[derive(Debug)]
pub(crate) struct Objection {
    pub reason: Reason,
    /// Entries that the error's metadata must have.
    facts: Vec<(&'static str, String)>,
    /// False if the model cannot tell, so that the product may also accept the request.
    pub is_certain: bool,
    /// The invariant that an acceptance would break.
    pub invariant: &'static str,
}

impl Objection {
    pub(crate) fn explains(&self, failure: &Failure) -> bool {
        let has_fact = |(key, value): &(&str, String)| match *key {
            "seats" => list_seats(failure.seats()) == *value,
            _ => failure.metadata.get(*key) == Some(value),
        };
        self.reason == failure.reason && self.facts.iter().all(has_fact)
    }

    pub(super) fn with(&mut self, key: &'static str, value: impl std::fmt::Display) -> &mut Self {
        self.facts.push((key, value.to_string()));
        self
    }

    pub(super) fn breaks(&mut self, invariant: &'static str) -> &mut Self {
        self.invariant = invariant;
        self
    }
}

/// A request for new seats, named or best available.
pub(crate) struct SeatWish<'r> {
    pub buyer: &'r str,
    pub grade: &'r str,
    pub access_code: &'r str,
    pub allotment: &'r str,
    pub is_box_office: bool,
    pub is_gift: bool,
    /// None for best available.
    pub seats: Option<&'r [u32]>,
    pub count: u32,
    pub category: &'r str,
    pub zone: &'r str,
}

impl<'r> SeatWish<'r> {
    pub(crate) fn of_request(request: &'r Request) -> Option<Self> {
        let (named, best) = (
            |seats: &'r [u32]| (Some(seats), seats.len() as u32, "", ""),
            |count, category, zone| (None, count, category, zone),
        );
        let (buyer, allotment, (grade, access_code, is_box_office), (seats, count, category, zone)) =
            match request {
                Request::HoldSeats(sent) => (
                    &sent.buyer_id,
                    &sent.allotment,
                    (&*sent.grade, &*sent.access_code, sent.box_office),
                    named(&sent.seats),
                ),
                Request::HoldBestAvailable(sent) => (
                    &sent.buyer_id,
                    &sent.allotment,
                    (&*sent.grade, &*sent.access_code, sent.box_office),
                    best(sent.count, &*sent.category, &*sent.zone),
                ),
                Request::IssueComplimentary(sent) => {
                    let choice = if sent.count == 0 {
                        named(&sent.seats)
                    } else {
                        best(sent.count, &sent.category, &sent.zone)
                    };
                    (&sent.buyer_id, &sent.allotment, ("", "", true), choice)
                }
                Request::CreateLongHold(sent) => {
                    (&sent.buyer_id, &sent.allotment, ("", "", true), named(&sent.seats))
                }
                _ => return None,
            };
        let is_gift = matches!(request, Request::IssueComplimentary(_));
        Some(Self {
            buyer,
            grade,
            access_code,
            allotment,
            is_box_office,
            is_gift,
            seats,
            count,
            category,
            zone,
        })
    }
}

pub(super) struct Judge<'m> {
    pub model: &'m SaleModel,
    pub outside: &'m Outside<'m>,
    pub now: u64,
    /// Phases go by this time. It is before `now` while the store's clock has stepped back.
    pub true_time: u64,
    objections: Vec<Objection>,
}

impl SaleModel {
    /// None for a method without rules in the model. The refusals of coupons and access codes have checks of their own.
    pub(crate) fn judge(
        &self,
        outside: &Outside<'_>,
        call: &Call,
        now: u64,
        true_time: u64,
    ) -> Option<Vec<Objection>> {
        let mut judge = Judge { model: self, outside, now, true_time, objections: Vec::new() };
        if let Some(wish) = SeatWish::of_request(&call.request) {
            judge.judge_hold(&wish);
            if let Request::CreateLongHold(sent) = &*call.request {
                let until = to_time(sent.expire_time).unwrap_or(0);
                judge.object_if(until <= now, Reason::HoldExpired);
                judge
                    .object_if(until > now + LONG_HOLD_MAX_MS, Reason::LimitReached)
                    .map(|objection| objection.breaks("limits"));
            }
        } else if let Some(checkout) = Checkout::of_request(&call.request) {
            judge.judge_payment(&checkout);
        } else if !judge.judge_sale(&call.request)
            && !judge.judge_order(&call.request)
            && !judge.judge_door(call)
            && !judge.judge_handover(&call.request)
        {
            return None;
        }
        Some(judge.objections)
    }

    /// The seats that best available may choose. Wheelchair places and standing places count only if the filter has no other seats.
    pub(crate) fn list_candidates(&self, wish: &SeatWish<'_>, now: u64) -> Vec<u32> {
        let fits = |wanted: &str, name: &str| wanted.is_empty() || wanted.trim().eq_ignore_ascii_case(name);
        let matching: Vec<&v1::Seat> = self
            .hall
            .seats
            .iter()
            .filter(|seat| fits(wish.category, &seat.category) && fits(wish.zone, &seat.zone))
            .filter(|seat| wish.allotment.is_empty() || self.allotment_of(seat.seat) == wish.allotment)
            .collect();
        let rank = |seat: &v1::Seat| if seat.wheelchair { 2 } else { u8::from(seat.standing) };
        let first = matching
            .iter()
            .filter(|seat| seat.companion_of.is_none())
            .map(|seat| rank(seat))
            .min()
            .or(Some(0));
        let is_open = |seat: u32| {
            self.is_free(seat)
                && self.allotment_of(seat) == wish.allotment
                && !(wish.is_gift && self.find_seller(seat).is_some())
        };
        let alone = matching
            .iter()
            .filter(|seat| Some(rank(seat)) == first && self.find_needed_place(seat.seat, now).is_none());
        let mut seats: Vec<u32> = alone.map(|seat| seat.seat).filter(|seat| is_open(*seat)).collect();
        let is_paired = |seat: &u32| {
            is_open(*seat) && self.find_needed_place(*seat, now).is_some_and(|place| seats.contains(&place))
        };
        let companions: Vec<u32> =
            (0..self.hall.capacity()).filter(|seat| first == Some(2) && is_paired(seat)).collect();
        seats.extend(companions);
        seats
    }
}

impl<'m> Judge<'m> {
    pub(super) fn object(&mut self, reason: Reason) -> &mut Objection {
        self.objections.push_mut(Objection {
            reason,
            facts: Vec::new(),
            is_certain: true,
            invariant: "rules",
        })
    }

    pub(super) fn object_if(&mut self, applies: bool, reason: Reason) -> Option<&mut Objection> {
        applies.then(|| self.object(reason))
    }

    pub(super) fn allow(&mut self, reason: Reason) {
        self.object(reason).is_certain = false;
    }

    /// Objects if there is any such seat. The error must name them all.
    pub(super) fn object_to_seats(
        &mut self,
        reason: Reason,
        seats: &[u32],
        is_such: impl Fn(u32) -> bool,
    ) -> Option<&mut Objection> {
        let such: Vec<u32> = seats.iter().copied().filter(|seat| is_such(*seat)).collect();
        Some(self.object_if(!such.is_empty(), reason)?.with("seats", list_seats(such)))
    }

    /// Objects if `count` would exceed the limit.
    pub(super) fn limit(&mut self, name: &'static str, count: usize, max: u32) -> Option<&mut Objection> {
        Some(
            self.object_if(count > max as usize, Reason::LimitReached)?
                .with("limit", name)
                .with("max", max)
                .breaks("limits"),
        )
    }

    /// Returns whether the seats can be looked at.
    pub(super) fn check_shape(&mut self, seats: &[u32]) -> bool {
        let is_wrong = |(index, seat): (usize, &u32)| {
            *seat >= self.model.hall.capacity() || seats[..index].contains(seat)
        };
        self.object_if(seats.iter().enumerate().any(is_wrong), Reason::InvalidSeats).is_none()
    }

    pub(super) fn check_not_cancelled(&mut self) {
        self.object_if(self.model.cancelled_at.is_some(), Reason::PerformanceCancelled);
    }

    fn check_running(&mut self) {
        self.check_not_cancelled();
        if let Some(pause) = &self.model.pause {
            self.object(Reason::SalePaused).with("pause_reason", &pause.reason);
        }
        self.object_if(self.model.has_withheld_offers, Reason::SaleNotOpen);
    }

    pub(super) fn check_phase(&mut self, grade: &str) {
        self.check_running();
        match self.model.terms.find_phase(self.true_time) {
            None => _ = self.object(Reason::SaleNotOpen),
            Some(phase) => {
                _ = self.object_if(
                    phase.kind() == Kind::Presale && !phase.grades.iter().any(|own| own == grade),
                    Reason::PresaleOnly,
                )
            }
        }
    }

    /// The allotment, unless it is unknown or released.
    fn find_allotment(&mut self, id: &str) -> Option<&'m v1::Allotment> {
        let found = self.model.terms.wire.allotments.iter().find(|allotment| allotment.id == id);
        self.object_if(found.is_none(), Reason::AllotmentNotFound);
        let released = self.object_if(self.model.released.contains(id), Reason::AllotmentClosed);
        released.map(|objection| objection.with("cause", "RELEASED")).map_or(found, |_| None)
    }

    /// Returns the allotment.
    pub(super) fn check_allotment_times(&mut self, id: &str) -> Option<&'m v1::Allotment> {
        self.check_running();
        let (allotment, terms) = (self.find_allotment(id)?, &self.model.terms);
        self.object_if(terms.is_over(self.true_time), Reason::SaleNotOpen);
        if to_time(terms.find_opening(allotment)) > Some(self.true_time) {
            self.object(Reason::AllotmentClosed).with("cause", "NOT_OPEN");
        }
        Some(allotment)
    }

    fn check_admission(&mut self, buyer: &str) {
        let room = self.model.terms.find_phase(self.true_time).map_or("", |phase| &phase.waiting_room);
        if !room.is_empty() && !self.model.is_admitted(buyer, self.now) {
            self.object(Reason::NotAdmitted).with("waiting_room", room).breaks("I20");
        }
    }

    pub(super) fn check_available(&mut self, seats: &[u32], is_in_pool: impl Fn(u32) -> bool) {
        let claims = &self.model.claims;
        self.object_to_seats(Reason::SeatTaken, seats, |seat| {
            claims.get(&seat).is_some_and(|claim| *claim != Claim::Blocked)
        });
        let is_blocked = |seat| claims.get(&seat).map_or(!is_in_pool(seat), |claim| *claim == Claim::Blocked);
        self.object_to_seats(Reason::SeatBlocked, seats, is_blocked).map(|objection| objection.breaks("I15"));
    }

    /// Objects to companion seats whose wheelchair place is neither among `seats` nor one that the buyer `keeps`.
    pub(super) fn check_companions(&mut self, seats: &[u32], keeps: impl Fn(u32) -> bool) {
        let (model, now) = (self.model, self.now);
        let is_alone = |seat| {
            model.find_needed_place(seat, now).is_some_and(|place| !seats.contains(&place) && !keeps(place))
        };
        self.object_to_seats(Reason::SeatBlocked, seats, is_alone).map(|objection| objection.breaks("I15"));
    }

    pub(super) fn check_pace(&mut self, buyer: &str, seats: &[u32]) {
        let (model, now) = (self.model, self.now);
        for (name, is_certain) in model.list_pace_limits(buyer, now) {
            self.object(Reason::LimitReached).with("limit", name).breaks("limits").is_certain = is_certain;
        }
        if seats.iter().any(|seat| model.is_barred(buyer, *seat, now)) {
            self.object(Reason::SeatGivenBack).breaks("limits").is_certain = model.knows_paces(now);
        }
    }

    fn judge_hold(&mut self, wish: &SeatWish<'_>) {
        let (model, limits) = (self.model, &self.model.terms.limits);
        let max = if wish.is_box_office { BOX_OFFICE_SEATS_MAX } else { limits.seats_per_hold_max() };
        self.limit("seats_per_hold_max", wish.count as usize, max);
        if !self.check_shape(wish.seats.unwrap_or_default()) {
            return;
        }
        let candidates =
            if wish.seats.is_none() { model.list_candidates(wish, self.now) } else { Vec::new() };
        // In an allotment, a companion seat is one of the other seats, also if it cannot be had alone.
        let has_companions = || {
            let is_companion = |seat: &v1::Seat| {
                seat.companion_of.is_some() && model.allotment_of(seat.seat) == wish.allotment
            };
            !wish.allotment.is_empty() && model.hall.seats.iter().any(is_companion)
        };
        match wish.seats {
            Some(seats) => self.check_available(seats, |seat| model.allotment_of(seat) == wish.allotment),
            None if candidates.len() < wish.count as usize => {
                let has_places = candidates.iter().any(|seat| model.hall.seat(*seat).wheelchair);
                let objection = self.object(Reason::NotEnoughSeats);
                if wish.allotment.is_empty() || !has_places && !has_companions() {
                    objection.with("free", candidates.len());
                }
            }
            None if has_companions() => self.allow(Reason::NotEnoughSeats),
            None => {}
        }
        if wish.is_gift {
            self.check_unlisted(wish.seats.unwrap_or_default());
        }
        if wish.is_box_office {
            self.check_not_cancelled();
            if !wish.allotment.is_empty() {
                self.find_allotment(wish.allotment);
            }
            return;
        }
        let grade = self.outside.find_grade(wish.buyer, wish.grade, wish.access_code);
        if wish.allotment.is_empty() {
            self.check_phase(&grade);
        } else if self
            .check_allotment_times(wish.allotment)
            .is_some_and(|allotment| !allotment.grades.contains(&grade))
        {
            self.object(Reason::AllotmentClosed).with("cause", "NOT_FOR_BUYER").breaks("I15");
        }
        self.check_admission(wish.buyer);
        self.limit(
            "seats_per_buyer_max",
            (model.count_seats_of(wish.buyer) + wish.count) as usize,
            limits.seats_per_buyer_max(),
        );
        let seats = wish.seats.unwrap_or_default();
        self.check_companions(seats, |place| model.owner_of(place) == Some(wish.buyer));
        self.check_pace(wish.buyer, seats);
        let barred = candidates.iter().filter(|seat| model.is_barred(wish.buyer, **seat, self.now)).count();
        let is_for_wheelchair = fold_name(wish.category) == "wheelchair";
        if barred > 0 && (is_for_wheelchair || candidates.len() - barred < wish.count as usize) {
            self.allow(Reason::SeatGivenBack);
        }
    }

    /// The hold, if the buyer may use it now.
    pub(super) fn find_usable_hold(&mut self, name: &str, buyer: &str) -> Option<&'m LiveHold> {
        let hold = self.model.holds.get(&parse_number(name));
        self.object_if(hold.is_none(), Reason::HoldNotFound);
        let hold = hold?;
        self.object_if(hold.buyer != buyer, Reason::NotHolder);
        self.object_if(hold.order.is_some(), Reason::PaymentInProgress);
        self.object_if(self.model.hold_time(self.now) >= hold.deadline, Reason::HoldExpired)
            .map(|objection| objection.breaks("I4"));
        Some(hold)
    }

    /// Returns whether it knows the method.
    fn judge_sale(&mut self, request: &Request) -> bool {
        let model = self.model;
        match request {
            Request::ExtendHold(sent) => {
                let Some(hold) = self.find_usable_hold(&sent.name, &sent.buyer_id) else { return true };
                self.limit(
                    "hold_extensions_max",
                    hold.extensions as usize + 1,
                    if hold.is_long { 0 } else { model.terms.limits.hold_extensions_max() },
                );
                if model.find_extended_deadline(hold, self.now) <= hold.deadline {
                    self.object(Reason::LimitReached).with("limit", "hold_total_max").breaks("limits");
                }
            }
            Request::ReleaseHold(sent) => _ = self.find_usable_hold(&sent.name, &sent.buyer_id),
            Request::GetHold(sent) => {
                let hold = model.holds.get(&parse_number(&sent.name));
                self.object_if(
                    hold.is_none_or(|hold| {
                        hold.order.is_none() && model.hold_time(self.now) >= hold.deadline
                    }),
                    Reason::HoldNotFound,
                );
                self.object_if(hold.is_some_and(|hold| hold.buyer != sent.buyer_id), Reason::NotHolder);
            }
            Request::JoinWaitlist(sent) => self.judge_join(sent),
            Request::LeaveWaitlist(sent) if !sent.category.is_empty() => {
                self.object_if(
                    model.find_group(&sent.buyer_id, &sent.category).is_none(),
                    Reason::NotWaiting,
                );
            }
            Request::LeaveWaitlist(sent) => {
                _ = self
                    .object_if(model.find_position(&sent.buyer_id, sent.seat).is_none(), Reason::NotWaiting)
            }
            Request::GetWaitlistEntry(sent) => {
                _ = self
                    .object_if(model.find_position(&sent.buyer_id, sent.seat).is_none(), Reason::NotWaiting)
            }
            Request::BlockSeats(sent) if self.check_shape(&sent.seats) => {
                self.check_unlisted(&sent.seats);
                self.object_to_seats(Reason::SeatNotFree, &sent.seats, |seat| !model.is_free(seat));
            }
            Request::UnblockSeats(sent) if self.check_shape(&sent.seats) => {
                self.object_to_seats(Reason::SeatNotBlocked, &sent.seats, |seat| {
                    model.claims.get(&seat) != Some(&Claim::Blocked)
                });
            }
            Request::BlockSeats(_) | Request::UnblockSeats(_) | Request::CancelPerformance(_) => {}
            Request::PauseSale(_) => {
                self.check_not_cancelled();
                self.object_if(model.pause.is_some(), Reason::SalePaused);
            }
            Request::ResumeSale(_) => {
                self.check_not_cancelled();
                self.object_if(model.pause.is_none(), Reason::SaleNotPaused);
            }
            Request::ReleaseAllotment(sent) => {
                self.check_not_cancelled();
                self.object_if(
                    model.terms.wire.allotments.iter().all(|allotment| allotment.id != sent.allotment),
                    Reason::AllotmentNotFound,
                );
            }
            Request::PostponePerformance(sent) => {
                self.check_not_cancelled();
                self.object_if(sent.etag != model.terms.revision.to_string(), Reason::EtagMismatch);
                // The node compares the end of the refunds with its clock before the entry gets its time.
                if to_time(sent.full_refund_close_time) <= Some(self.now) {
                    self.allow(Reason::InvalidField);
                }
            }
            Request::UpdatePerformance(sent) => {
                self.check_not_cancelled();
                let etag = sent.performance.as_ref().map_or("", |sent| &sent.etag);
                self.object_if(
                    !etag.is_empty() && etag != model.terms.revision.to_string(),
                    Reason::EtagMismatch,
                );
            }
            _ => return false,
        }
        true
    }

    fn judge_join(&mut self, sent: &v1::JoinWaitlistRequest) {
        let (model, limits, buyer, seat) = (self.model, &self.model.terms.limits, &*sent.buyer_id, sent.seat);
        self.check_phase(&self.outside.find_grade(buyer, &sent.grade, &sent.access_code));
        self.check_admission(buyer);
        self.object_if(
            model.terms.find_phase(self.true_time).is_some_and(|phase| !phase.waitlist_open),
            Reason::WaitlistNotOpen,
        );
        self.limit(
            "waitlist_entries_per_buyer_max",
            model.list_waits(buyer).len() + model.show_groups(buyer).len() + 1,
            limits.waitlist_entries_per_buyer_max(),
        );
        if sent.count > 0 {
            return self.judge_group(sent);
        }
        let mut places = model.hall.seats_of_waitlist(model.hall.waitlist_of(seat));
        self.object_if(
            places.any(|place| model.is_free(place) && model.allotment_of(place).is_empty())
                && model.has_room(buyer),
            Reason::SeatFree,
        );
        self.object_if(model.find_position(buyer, seat).is_some(), Reason::AlreadyWaiting);

        let full = self.limit(
            "waiters_per_seat_max",
            model.list_waiters(seat).len() + 1,
            limits.waiters_per_seat_max(),
        );
        full.map(|objection| objection.breaks("I13"));
        if model.hall.area_of(seat).is_some() {
            return self.check_pace(buyer, &[]);
        }
        let is_apart =
            !model.allotment_of(seat).is_empty() || model.find_needed_place(seat, self.now).is_some();
        self.object_if(is_apart || model.claims.get(&seat) == Some(&Claim::Blocked), Reason::SeatBlocked);
        self.object_if(model.owner_of(seat) == Some(buyer), Reason::AlreadyHolder);
        self.check_pace(buyer, &[seat]);
    }

    /// Returns whether it knows the method.
    fn judge_door(&mut self, call: &Call) -> bool {
        let (model, now) = (self.model, self.now);
        let is_active = |own: &v1::Scanner| {
            let known = model.find_scanner(own.number).filter(|known| known.expire_time == own.expire_time);
            known.is_some_and(|known| !known.revoked && Some(now) < to_time(known.expire_time))
        };
        let is_locked_out = call.scanner.as_deref().is_some_and(|own| !is_active(own));
        match &*call.request {
            Request::CheckIn(sent) => {
                let is_online =
                    sent.scans.iter().any(|scan| scan.offline_verdict() == v1::scan::Verdict::Unspecified);
                self.object_if(is_locked_out && is_online, Reason::ScannerRevoked);
            }
            Request::UndoCheckIn(sent) => {
                self.object_if(is_locked_out, Reason::ScannerRevoked);
                let scan = model
                    .find_scan(&sent.scan_id)
                    .filter(|scan| call.scanner.as_ref().is_none_or(|own| own.number == scan.wire.scanner));
                self.object_if(scan.is_none(), Reason::ScanNotFound);
                self.object_if(
                    scan.is_some_and(|scan| !scan.wire.undone && !model.is_undoable(scan)),
                    Reason::ScanNotUndoable,
                );
                if scan.is_some_and(|scan| !model.has_valid_ticket(scan)) {
                    self.allow(Reason::ScanNotUndoable);
                }
            }
            Request::GetScannerTable(_) => _ = self.object_if(is_locked_out, Reason::ScannerRevoked),
            Request::RevokeScanner(sent) => {
                _ = self.object_if(model.find_scanner(sent.scanner).is_none(), Reason::ScannerNotFound)
            }
            Request::ReissueTicket(sent) => {
                self.object_if(model.find_ticket(sent.seat).is_none(), Reason::TicketNotFound)
                    .map(|objection| objection.breaks("I18"));
            }
            Request::CreateScanner(_) => {}
            _ => return false,
        }
        true
    }
}

impl SaleModel {
    pub(crate) fn find_extended_deadline(&self, hold: &LiveHold, now: u64) -> u64 {
        (self.hold_time(now) + self.terms.find_life_ms(hold.is_offer))
            .min(hold.created_at + to_ms(self.terms.limits.hold_total_max))
            .min(self.find_latest_deadline(&hold.seats, None, now))
    }
}

fn list_seats(mut seats: Vec<u32>) -> String {
    seats.sort_unstable();
    format!("{seats:?}")
}
