//! Groups, across the commands that free seats.

use std::sync::Arc;

use crate::testing::*;
use crate::*;

fn join_group(buyer: &str, count: u32) -> Action {
    Action::JoinGroup { buyer: buyer.into(), grade: None, category: CategoryIndex(0), count }
}

/// Rows of these blocks, with every seat blocked.
fn closed_hall(rows: &[&[u32]], limits: Limits, returns: ReturnPolicy) -> Stage {
    let mut stage = Stage::with(layout(rows), Settings { returns, ..settings(limits) });
    stage.must(Action::Block { seats: (0..stage.state.capacity()).map(SeatIndex).collect() });
    stage
}

fn closed_row() -> Stage {
    closed_hall(&[&[10]], Limits::default(), ReturnPolicy::default())
}

fn list_offers(events: &[Event]) -> Vec<String> {
    let describe = |event: &Event| match event {
        Event::GroupOffered { buyer, offer } => Some(format!("{} {:?}", buyer.0, offer.seats)),
        Event::Offered { buyer, seat, .. } => Some(format!("{} {seat}", buyer.0)),
        _ => None,
    };
    events.iter().filter_map(describe).collect()
}

fn unblock(stage: &mut Stage, named: &[u32]) -> Vec<String> {
    list_offers(&stage.must(Action::Unblock { seats: seats(named) }))
}

fn restore(state: &State) -> State {
    let snapshot = decode_snapshot(&encode_snapshot(&state.snapshot())).expect("a snapshot");
    State::restore(Arc::clone(&state.layout), Arc::new(state.settings().clone()), snapshot).expect("a state")
}

#[test]
fn earliest_fitting_group_gets_the_seats_and_the_rest_is_offered_on() {
    let mut stage = closed_row();
    for (buyer, count) in [("four", 4), ("pair", 2), ("three", 3), ("one", 1)] {
        stage.must(join_group(buyer, count));
    }
    assert_eq!(unblock(&mut stage, &[0, 1, 2]), ["pair [0, 1]", "one [2]"]);
    assert_eq!(unblock(&mut stage, &[5, 6, 7, 8]), ["four [5, 6, 7, 8]"]);
}

#[test]
fn free_neighbours_count_but_no_aisle_and_no_other_row() {
    let mut stage = closed_hall(&[&[2, 2], &[2]], Limits::default(), ReturnPolicy::default());
    stage.must(join_group("pair", 2));
    assert!(unblock(&mut stage, &[1, 2]).is_empty() && unblock(&mut stage, &[4]).is_empty());
    assert_eq!(unblock(&mut stage, &[5]), ["pair [4, 5]"]);
    assert_eq!(stage.act(join_group("three", 3)), Err(Rejection::NotEnoughSeats { free: 2 }));
    assert_eq!(stage.act(join_group("one", 1)), Err(Rejection::SeatFree));
}

#[test]
fn waiters_of_seats_and_groups_share_one_order_also_after_a_snapshot() {
    for (is_single_first, expected) in [(true, "single 1"), (false, "pair [0, 1]")] {
        let mut stage = Stage::with(layout(&[&[2]]), settings(Limits::default()));
        let hold = stage.hold("ann", &[0, 1]);
        let mut joins = [join("single", 1), join_group("pair", 2)];
        joins.rotate_left(usize::from(!is_single_first));
        for join in joins {
            stage.must(join);
        }
        stage.state = restore(&stage.state);
        assert_eq!(list_offers(&stage.must(Action::ReleaseHold { buyer: "ann".into(), hold })), [expected]);
        assert_eq!(stage.state.counts().waiters, 1);
    }
}

#[test]
fn seats_stay_together_through_their_rest() {
    let returns = ReturnPolicy { rest_ms_min: Millis(5), rest_ms_max: Millis(5), is_drawn: true };
    let mut stage = Stage::with(layout(&[&[2]]), Settings { returns, ..settings(Limits::default()) });
    let hold = stage.hold("ann", &[0, 1]);
    stage.must(join_group("pair", 2));
    assert!(list_offers(&stage.must(Action::ReleaseHold { buyer: "ann".into(), hold })).is_empty());
    stage.pass(Millis(5));
    assert_eq!(list_offers(&stage.must(Action::ExpireHold { hold: HoldId(2) })), ["pair [0, 1]"]);
}

#[test]
fn group_at_its_limit_keeps_its_position_until_it_has_fewer_seats() {
    let mut stage = closed_hall(
        &[&[10]],
        Limits { seats_per_buyer_max: 2, ..Limits::default() },
        ReturnPolicy::default(),
    );
    unblock(&mut stage, &[9]);
    let hold = stage.hold("ann", &[9]);
    stage.must(join_group("ann", 2));
    stage.must(join_group("bob", 2));
    assert_eq!(unblock(&mut stage, &[0, 1, 2, 3]), ["bob [0, 1]"]);
    assert_eq!(list_offers(&stage.must(Action::ReleaseHold { buyer: "ann".into(), hold })), ["ann [2, 3]"]);
    assert!(matches!(
        stage.act(join_group("cat", 3)),
        Err(Rejection::LimitReached { limit: LimitKind::SeatsPerBuyer, .. })
    ));
}

#[test]
fn buyer_has_one_place_in_a_category_until_leaving_or_a_cancellation() {
    let mut stage = closed_row();
    let leave = || Action::LeaveGroup { buyer: "ann".into(), category: CategoryIndex(0) };
    stage.must(join_group("ann", 2));
    stage.must(join_group("bob", 2));
    assert_eq!(stage.act(join_group("ann", 3)), Err(Rejection::AlreadyWaiting));
    stage.must(leave());
    assert_eq!(stage.act(leave()), Err(Rejection::NotWaiting));
    assert_eq!(stage.state.groups_of(&"bob".into()).map(|group| group.position).collect::<Vec<_>>(), [1]);
    stage.must(Action::CancelPerformance);
    assert_eq!(stage.state.counts().waiters, 0);
}

/// A seller's partner joins first, and in both ways.
#[test]
fn draw_gives_each_fitting_waiter_one_chance() {
    const DRAWS: u64 = 6_000;
    let returns = ReturnPolicy { is_drawn: true, ..ReturnPolicy::default() };
    let mut stage = Stage::with(layout(&[&[4]]), Settings { returns, ..settings(Limits::default()) });
    let hold = stage.hold("seller", &[0, 1]);
    stage.hold("other", &[2, 3]);
    let leave = Action::LeaveGroup { buyer: "gone".into(), category: CategoryIndex(0) };
    let groups = [("partner", 2), ("gone", 2), ("pair", 2), ("one", 1), ("three", 3)]
        .map(|(buyer, count)| join_group(buyer, count));
    for action in groups.into_iter().chain([join("partner", 0), join("partner", 1), join("single", 3), leave])
    {
        stage.must(action);
    }
    let mut wins = std::collections::BTreeMap::<String, u64>::new();
    for seed in 0..DRAWS {
        let release =
            Command { chance: Chance(seed), ..Action::ReleaseHold { buyer: "seller".into(), hold }.into() };
        let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &release) else {
            panic!("it is released")
        };
        *wins.entry(entry.events[1].buyer().expect("an offer").0.to_string()).or_default() += 1;
    }
    assert_eq!(wins.keys().collect::<Vec<_>>(), ["one", "pair", "partner", "single"]);
    assert!(wins.values().all(|&won| won.abs_diff(DRAWS / 4) < DRAWS / 40), "{wins:?}");
}

#[test]
fn group_leaves_the_waitlist_of_a_seat_that_it_is_offered() {
    let mut stage = Stage::with(layout(&[&[2]]), settings(Limits::default()));
    let hold = stage.hold("ann", &[0, 1]);
    stage.must(join_group("ben", 2));
    stage.wait("ben", 1);
    let events = stage.must(Action::ReleaseHold { buyer: "ann".into(), hold });
    assert_eq!(
        (list_offers(&events), stage.state.is_waiting(&"ben".into())),
        (vec!["ben [0, 1]".into()], false)
    );
}

#[test]
fn former_holder_does_not_get_the_seats_again_as_a_group() {
    let mut limits = Limits::default();
    limits.over_time.hold_again_after_ms = Millis(600_000);
    let mut stage = Stage::with(layout(&[&[2]]), settings(limits));
    let hold = stage.hold("ann", &[0, 1]);
    stage.must(join_group("ann", 2));
    stage.must(join_group("ben", 2));
    assert_eq!(list_offers(&stage.must(Action::ReleaseHold { buyer: "ann".into(), hold })), ["ben [0, 1]"]);
}
