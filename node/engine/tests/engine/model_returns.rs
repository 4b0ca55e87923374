//! The model's rules of seats that come back. What is left to chance it is told, and judges only whether it may have come so.

use earlybird_engine::*;

use super::model::Model;

#[derive(Default)]
pub(crate) struct Luck {
    /// Until when the seats rest.
    rest_until: Option<Timestamp>,
    /// Who was drawn for which seat.
    drawn: Vec<(SeatIndex, BuyerId, Draw)>,
}

impl Luck {
    pub(crate) fn of(events: &[Event]) -> Self {
        let mut luck = Self::default();
        for event in events {
            match event {
                Event::Rested { deadline, .. } => luck.rest_until = Some(*deadline),
                Event::Offered { seat, buyer, draw: Some(draw), .. } => {
                    luck.drawn.push((*seat, buyer.clone(), *draw));
                }
                _ => {}
            }
        }
        luck
    }
}

impl Model {
    /// Nobody has the seats for a while.
    pub(crate) fn let_rest(&mut self, now: Timestamp, seats: &[SeatIndex]) {
        let until = self.luck.rest_until.take().expect("seats that come back rest");
        let (policy, rest) = (self.settings.returns, until.since(self.hold_time(now)));
        assert!((policy.rest_ms_min..=policy.rest_ms_max).contains(&rest), "{rest:?} by {policy:?}");
        self.push_hold(now, &BuyerId::nobody(), &Seats::from(seats), until, false);
    }

    /// Each of these free seats goes to one who waits for any seat of its category, if one of them may have it.
    pub(crate) fn draw(&mut self, now: Timestamp, seats: Vec<SeatIndex>, former: Option<&BuyerId>) {
        if self.is_sale_over(now) {
            return;
        }
        let layout = self.layout.clone();
        let category = |seat: SeatIndex| layout.seats[seat.as_usize()].category;
        let before = self.queue.clone();
        for seat in seats {
            let own = layout.waitlist_of(seat);
            let is_near = |other: &SeatIndex| category(*other) == category(seat);
            let may_have = |other: SeatIndex, buyer: &BuyerId| {
                let gave_back = || self.barred(now, buyer).iter().any(|(barred, _)| *barred == seat);
                self.claims(buyer) < self.settings.limits.seats_per_buyer_max as usize
                    && !self.is_barred_from_place(now, buyer, seat)
                    && (other == own || (former != Some(buyer) && !gave_back()))
            };
            let mut places: Vec<_> = self.queue.iter().filter(|(other, _)| is_near(other)).collect();
            // Who waits for the seat itself gives up that place.
            places.sort_by_key(|(other, _)| (*other != own, *other));
            let drawn = self.luck.drawn.first().filter(|(drawn_for, ..)| *drawn_for == seat).cloned();
            let Some((_, winner, draw)) = drawn else {
                let passed_over = places.iter().find(|(other, buyer)| may_have(*other, buyer));
                assert_eq!(passed_over, None, "I7: nobody is drawn for seat {seat}");
                continue;
            };
            let place = places.iter().find(|(_, buyer)| *buyer == winner).expect("I6: who is drawn waits");
            assert!(may_have(place.0, &winner), "I7: {winner:?} may not have seat {seat}");
            let mut waiters: Vec<_> =
                before.iter().filter(|(other, _)| is_near(other)).map(|(_, buyer)| buyer).collect();
            waiters.sort();
            waiters.dedup();
            assert_eq!((draw.waited_for, draw.waiters as usize), (place.0, waiters.len()), "I6, I7");
            let given_up = (place.0, winner.clone());
            self.luck.drawn.remove(0);
            self.queue.retain(|place| *place != given_up);
            self.add_offer(now, &winner, seat);
        }
    }
}
