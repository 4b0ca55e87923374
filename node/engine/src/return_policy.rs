//! What becomes of seats that come back: released, refunded, left to lapse, or declined when no time was left.
//!
//! Who gives a seat back knows the moment, and can have a friend stand ready. So it may rest until a moment that nobody knows, and then go to
//! one who is drawn: the friend is one of many.

use serde::{Deserialize, Serialize};

use crate::{InvalidSetup, Millis};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReturnPolicy {
    /// The shortest time for which a seat rests before it is offered or free.
    pub rest_ms_min: Millis,
    /// The longest. If it is 0, no seat rests.
    pub rest_ms_max: Millis,
    /// Whether it is offered to one who is drawn among all who wait for a seat of its category, instead of to the first in its own queue.
    pub is_drawn: bool,
}

impl ReturnPolicy {
    pub(crate) fn check(self) -> Result<(), InvalidSetup> {
        if self.rest_ms_min > self.rest_ms_max {
            return Err(InvalidSetup("the shortest rest of a seat is longer than the longest".into()));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {

    use crate::testing::{Stage, hold, join, layout, offers, refund_all, seats, settings};
    use crate::*;

    const RESTS: ReturnPolicy =
        ReturnPolicy { rest_ms_min: Millis(1_000), rest_ms_max: Millis(3_000), is_drawn: false };
    const DRAWN: ReturnPolicy =
        ReturnPolicy { rest_ms_min: Millis(0), rest_ms_max: Millis(0), is_drawn: true };

    fn stage(returns: ReturnPolicy, limits: Limits) -> Stage {
        Stage::with(layout(&[&[30]]), Settings { returns, ..settings(limits) })
    }

    fn release(buyer: &str, hold: HoldId) -> Action {
        Action::ReleaseHold { buyer: buyer.into(), hold }
    }

    /// The hold that nobody has, which these events begin.
    fn rest_of(events: &[Event]) -> HoldId {
        let mut rests = events.iter().rev().filter_map(|event| match event {
            Event::Rested { hold, .. } => Some(*hold),
            _ => None,
        });
        rests.next().expect("the seats rest")
    }

    #[test]
    fn a_seat_rests_before_anybody_can_have_it() {
        let mut stage = stage(RESTS, Limits::default());
        let id = stage.hold("ann", &[1, 2]);
        let rest = rest_of(&stage.must(release("ann", id)));
        let length = stage.state.hold(rest).map_or(Millis(0), |hold| hold.deadline.since(stage.now));
        assert!((RESTS.rest_ms_min..=RESTS.rest_ms_max).contains(&length), "{length:?}");
        assert_eq!(stage.state.counts().held, 2, "it is shown as taken");
        assert_eq!(stage.act(hold("ben", &[1])), Err(Rejection::SeatTaken([SeatIndex(1)].into())));
        stage.wait("ben", 2);
        assert_eq!(stage.act(Action::ExpireHold { hold: rest }), Err(Rejection::NotDue));
        assert_eq!(stage.act(release("", rest)), Err(Rejection::NotHolder));
        stage.pass(RESTS.rest_ms_max);
        assert_eq!(offers(&stage.must(Action::ExpireHold { hold: rest })), [("ben", 2)]);
        stage.hold("cat", &[1]);
    }

    #[test]
    fn whatever_buyers_give_back_rests_and_nothing_else() {
        let mut stage = stage(RESTS, Limits::default());
        let lapsed = stage.hold("ann", &[1]);
        let order = stage.begin_payment("ben", &[2]);
        let bought = stage.buy("cat", &[3]);
        stage.pass(Millis(600_000));
        stage.must(refund_all(RefundBy::Buyer("cat".into()), bought.0));
        rest_of(&stage.must(Action::ExpireHold { hold: lapsed }));
        rest_of(&stage.must(Action::DeclinePayment { order, reason: "no cover".into() }));
        rest_of(&stage.must(Action::CompleteRefund { refund: RefundId(1) }));
        stage.must(Action::Block { seats: seats(&[4]) });
        stage.must(Action::Unblock { seats: seats(&[4]) });
        let counts = stage.state.counts();
        assert_eq!((counts.free, counts.held), (27, 3));
        let paying = stage.begin_payment("dan", &[5]);
        stage.must(Action::CancelPerformance);
        stage.must(Action::DeclinePayment { order: paying, reason: "no cover".into() });
        assert_eq!(stage.state.counts().free, 30, "nobody waits for a cancelled performance");
    }

    /// She could tell a friend when to come.
    #[test]
    fn who_gives_a_seat_back_is_not_told_how_long_it_rests() {
        let mut stage = stage(RESTS, Limits::default());
        let id = stage.hold("ann", &[1]);
        let rest = rest_of(&stage.must(release("ann", id)));
        let given_back = |wait| Rejection::SeatGivenBack { seats: [SeatIndex(1)].into(), wait: Millis(wait) };
        assert_eq!(stage.act(join("ann", 1)), Err(given_back(8_000)));
        stage.pass(RESTS.rest_ms_max);
        stage.must(Action::ExpireHold { hold: rest });
        assert_eq!(stage.act(hold("ann", &[1])), Err(given_back(5_000)));
    }

    /// How often ann's friend gets a seat that comes back a thousand times, while sixteen others wait for another seat.
    fn seats_for_a_friend(returns: ReturnPolicy) -> usize {
        let mut stage = stage(returns, Limits::default());
        let id = stage.hold("ann", &[1]);
        stage.buy("ben", &[2]);
        stage.wait("friend", 1);
        (0..16).for_each(|other| stage.wait(&format!("other-{other}"), 2));
        let offered = (0..1_000).map(Chance).filter(|chance| {
            let command = Command { chance: *chance, ..release("ann", id).into() };
            let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else { return false };
            matches!(offers(&entry.events)[..], [("friend", 1)])
        });
        offered.count()
    }

    #[test]
    fn in_a_draw_a_friend_is_one_of_all_who_wait() {
        assert_eq!(seats_for_a_friend(ReturnPolicy::default()), 1_000);
        let drawn = seats_for_a_friend(DRAWN);
        assert!((35..=85).contains(&drawn), "{drawn} of 1,000, where a seventeenth are 59");
    }

    #[test]
    fn a_draw_counts_everybody_once_and_costs_one_place() {
        let mut stage = stage(DRAWN, Limits::default());
        let id = stage.hold("ann", &[1]);
        stage.buy("ben", &[2, 3, 4]);
        for seat in [4, 3, 2] {
            stage.wait("cat", seat);
        }
        // Who gives a seat back leaves it to others.
        stage.wait("ann", 2);
        let events = stage.must(release("ann", id));
        let draw = Some(Draw { waited_for: SeatIndex(2), waiters: 2 });
        assert!(matches!(&events[1], Event::Offered { draw: found, .. } if *found == draw), "{events:?}");
        assert_eq!(offers(&events), [("cat", 1)]);
        let mut waits: Vec<_> = stage.state.waits_of(&"cat".into()).collect();
        waits.sort_unstable();
        assert_eq!(waits, [SeatIndex(3), SeatIndex(4)]);
    }

    /// Both were searched for each seat, and a hall full of them cost a node its lease.
    #[test]
    fn neither_rests_nor_waiters_without_room_are_looked_through() {
        let mut stage = stage(
            ReturnPolicy { is_drawn: true, ..RESTS },
            Limits { seats_per_buyer_max: 1, ..Limits::default() },
        );
        let holds = [("ann", 1), ("ben", 2)].map(|(buyer, seat)| stage.hold(buyer, &[seat]));
        for (buyer, seat) in [("ann", 2), ("ben", 1), ("cat", 1)] {
            stage.wait(buyer, seat);
        }
        let eligible =
            |stage: &Stage| stage.state.waitlists.lots(stage.state.layout.category_of(SeatIndex(1))).eligible;
        assert_eq!(eligible(&stage), 1);
        rest_of(&stage.must(release("ann", holds[0])));
        assert_eq!(eligible(&stage), 2);
        let nobody = stage.state.buyers.find(&crate::BuyerId::nobody()).expect("a seat rests");
        assert_eq!((nobody.claims, nobody.holds.len()), (1, 0));
    }

    #[test]
    fn many_seats_at_once_go_to_all_who_wait_and_to_each_once() {
        let mut stage = stage(DRAWN, Limits::default());
        stage.buy("ann", &[0]);
        let blocked: Vec<u32> = (1..30).collect();
        stage.must(Action::Block { seats: seats(&blocked) });
        let mut names: Vec<_> = (0..25).map(|number| format!("b{number}")).collect();
        for name in &names {
            stage.wait(name, 0);
        }
        let events = stage.must(Action::Unblock { seats: seats(&blocked) });
        let mut drawn: Vec<_> = offers(&events).into_iter().map(|(name, _)| name.to_owned()).collect();
        drawn.sort_unstable();
        names.sort_unstable();
        assert_eq!(drawn, names);
    }

    /// They keep their places, and however many they are, the seat goes to the one who may have it.
    #[test]
    fn a_draw_passes_over_who_has_all_their_seats() {
        let mut stage = stage(DRAWN, Limits { seats_per_buyer_max: 1, ..Limits::default() });
        stage.buy("ben", &[0]);
        for number in 1..=25 {
            let name = format!("buyer-{number}");
            stage.hold(&name, &[number]);
            stage.wait(&name, 0);
        }
        stage.wait("dan", 0);
        for seat in 26..30 {
            stage.must(Action::Block { seats: seats(&[seat]) });
            let events = stage.must(Action::Unblock { seats: seats(&[seat]) });
            let expected: &[_] = if seat == 26 { &[("dan", 26)] } else { &[] };
            assert_eq!(offers(&events), expected);
        }
        assert_eq!(stage.state.waiter_count(SeatIndex(0)), 25);
    }

    #[test]
    fn the_shortest_rest_is_not_longer_than_the_longest() {
        let returns = ReturnPolicy { rest_ms_max: Millis(999), ..RESTS };
        let settings = Settings { returns, ..settings(Limits::default()) };
        assert!(settings.check(&layout(&[&[10]])).is_err());
    }
}
