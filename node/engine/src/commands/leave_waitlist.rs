//! Stop queueing for a seat. Possible at any time, also when the sale is over.

use crate::event::Events;
use crate::{BuyerId, Event, Rejection, SeatIndex, State};

pub(super) fn decide(state: &State, name: &BuyerId, seat: SeatIndex) -> Result<Events, Rejection> {
    let wait = state.buyers.find(name).and_then(|buyer| buyer.wait_of(seat));
    wait.ok_or(Rejection::NotWaiting)?;
    Ok([Event::WaitlistLeft { seat, buyer: name.clone() }].into())
}

/// The events by which a buyer who is given seats leaves their waitlists (I6). A buyer keeps waiting for a standing area.
pub(super) fn leave_for_seats(state: &State, name: &BuyerId, seats: &[SeatIndex]) -> Events {
    let is_given = |seat: &SeatIndex| seats.contains(seat) && state.layout.standing_area_of(*seat).is_none();
    let mut left: Vec<_> = state.waits_of(name).filter(is_given).collect();
    left.sort_unstable();
    left.into_iter().map(|seat| Event::WaitlistLeft { seat, buyer: name.clone() }).collect()
}

/// Adds the events by which a group that is offered seats, and a seller who gets seats back, leave the waitlists of those seats (I6).
#[cold]
pub(super) fn leave_for_handovers(state: &State, events: &mut Events) {
    let gains = events.iter().filter_map(|event| match event {
        Event::GroupOffered { buyer, offer } => Some((buyer, offer.seat_indexes())),
        Event::ListingEnded(listing) => {
            Some((state.order(listing.order_id())?.buyer, listing.seat_indexes()))
        }
        _ => None,
    });
    let mut left: Vec<_> = gains.flat_map(|(buyer, seats)| leave_for_seats(state, buyer, &seats)).collect();
    for event in events.iter() {
        if let Event::Offered { buyer, draw: Some(draw), .. } = event {
            let given_up = Event::WaitlistLeft { seat: draw.waited_for, buyer: buyer.clone() };
            left.retain(|event| *event != given_up);
        }
    }
    events.extend(left);
}

#[cfg(test)]
mod tests {
    use crate::testing::Stage;
    use crate::{Action, Limits, Rejection, SeatIndex};

    #[test]
    fn moves_everybody_behind_up() {
        let mut stage = Stage::new(Limits::default());
        stage.hold("ann", &[1]);
        for buyer in ["ben", "cat", "dan"] {
            stage.wait(buyer, 1);
        }
        let leave = Action::LeaveWaitlist { buyer: "ben".into(), seat: SeatIndex(1) };
        stage.must(leave.clone());
        let position = |buyer: &str| stage.state.waitlist_position(&buyer.into(), SeatIndex(1));
        assert_eq!(["ben", "cat", "dan"].map(position), [None, Some(1), Some(2)]);
        assert_eq!(stage.act(leave), Err(Rejection::NotWaiting));
    }
}
