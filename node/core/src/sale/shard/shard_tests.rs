//! What callers are told, and when.

use earlybird_engine::{
    Action, Answer, Decision, LimitsOverTime, Millis, Receipt, RefundBy, Rejection, ReturnPolicy, SeatClaim,
    Seats, decide, evolve,
};
use earlybird_persistence::testing::{TempPostgres, skips_postgres};

use super::*;
use crate::config::{Config, LaneConfig};
use crate::node::Node;
use crate::node::node_tests::{House, command, held, hold, pay, until};
use crate::runtime::clock::Clock;

fn join(number: u8, buyer: &str, seat: u32) -> Command {
    command(number, Action::JoinWaitlist { buyer: BuyerId::from(buyer), grade: None, seat: SeatIndex(seat) })
}

fn preview(shard: &Shard, command: &Command) -> Option<Rejection> {
    shard.preview_holds(command.request.map(|stamp| stamp.id).into_iter()).find_rejection(command)
}

/// A shard on a database of its own, which the test may stop.
async fn start_on_postgres(house: &House, config: &Config) -> (TempPostgres, Arc<Node>, Arc<Shard>) {
    let postgres = TempPostgres::start_new().expect("PostgreSQL; `make setup` installs it");
    let store = earlybird_persistence::open(&postgres.url()).await.expect("the store opens");
    let (node, shard) = house.start_on(store, config).await;
    (postgres, node, shard)
}

/// An outage used up the waitlist: offers were made and lapsed while nobody could hear of them.
#[tokio::test(flavor = "multi_thread")]
async fn nothing_is_offered_while_the_store_takes_nothing() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(3_000);
    house.limits.offer_ttl_ms = Millis(2_500);
    let (postgres, node, shard) = start_on_postgres(&house, &Config::default()).await;
    let ann = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    for (number, waiter) in (2..).zip(["ben", "cleo", "dan"]) {
        shard.submit_and_wait(join(number, waiter, 1), None).await.expect("the seat is taken");
    }
    let mut offers = shard.watch_offers(&BuyerId::from("ben"), std::iter::empty());
    let lapses = shard.read_state(|state| state.hold(ann).map(|hold| hold.deadline)).expect("it lives");

    postgres.stop();
    until("an offer would have lapsed", || shard.now() > lapses.plus(Millis(3_500))).await;
    assert_eq!(shard.read_state(|state| (state.hold(ann).is_some(), state.counts().waiters)), (true, 3));
    postgres.start().expect("it starts again");
    let Some(OfferNews::Offered { deadline, .. }) = offers.next().await else { panic!("ben is the first") };
    assert!(deadline > shard.now(), "ben has time to pay");
    assert_eq!(shard.read_state(|state| state.counts().waiters), 2);
    node.drain().await;
}

/// It was decided before anybody could know that the store is away, and its time ran out in the outage.
#[tokio::test(flavor = "multi_thread")]
async fn an_offer_that_nobody_could_hear_of_begins_anew() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let mut house = House::new();
    house.limits.offer_ttl_ms = Millis(1_500);
    let (postgres, node, shard) = start_on_postgres(&house, &Config::default()).await;
    let ann = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    for (number, waiter) in (2..).zip(["ben", "cleo"]) {
        shard.submit_and_wait(join(number, waiter, 1), None).await.expect("the seat is taken");
    }
    let mut offers = shard.watch_offers(&BuyerId::from("ben"), std::iter::empty());

    postgres.stop();
    let release = command(9, Action::ReleaseHold { buyer: BuyerId::from("ann"), hold: ann });
    let releasing = Arc::clone(&shard);
    let _released = tokio::spawn(async move { releasing.submit_and_wait(release, None).await });
    until("ben is offered the seat", || shard.read_state(|state| state.counts().waiters) == 1).await;
    let offered = shard.now();
    until("two offers would have lapsed", || shard.now() > offered.plus(Millis(3_500))).await;
    postgres.start().expect("it starts again");
    let Some(OfferNews::Offered { deadline, .. }) = offers.next().await else { panic!("ben is the first") };
    assert!(deadline > shard.now(), "ben has time to pay");
    assert_eq!(shard.read_state(|state| state.counts().waiters), 1);
    let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// A scalper has a friend wait for a seat, and gives it back. Before there were draws, the friend had it each time.
#[tokio::test(flavor = "multi_thread")]
async fn a_friend_is_drawn_no_more_often_than_others() {
    let mut house = House::new();
    house.returns = ReturnPolicy { is_drawn: true, ..ReturnPolicy::default() };
    house.limits.over_time = LimitsOverTime::NONE;
    let (node, shard) = house.start(&Config::default()).await;
    // Both are of one category.
    let (seat, other) = (10, 11);
    held(shard.submit_and_wait(hold(1, "ben", other), None).await);
    let first = held(shard.submit_and_wait(hold(2, "scalper", seat), None).await);
    let queue = async |buyer: &BuyerId, seat: u32| {
        let action = Action::JoinWaitlist { buyer: buyer.clone(), grade: None, seat: SeatIndex(seat) };
        shard.submit_and_wait(action.into(), None).await.expect("the seat is taken");
    };
    queue(&"friend".into(), seat).await;
    for number in 1..17 {
        queue(&BuyerId(format!("buyer-{number}").into()), other).await;
    }

    let (mut holder, mut hold, mut of_friend) = (BuyerId::from("scalper"), first, 0);
    for _ in 0..1_000 {
        let release = Action::ReleaseHold { buyer: holder.clone(), hold };
        shard.submit_and_wait(release.into(), None).await.expect("it lives");
        if &*holder.0 != "scalper" {
            queue(&holder, other).await;
        }
        (holder, hold) = shard.read_state(|state| {
            let Some(SeatClaim::Hold(hold)) = state.seat_claim(SeatIndex(seat)) else { panic!("many wait") };
            (state.hold(hold).expect("it lives").buyer.clone(), hold)
        });
        of_friend += u32::from(&*holder.0 == "friend");
    }
    assert!((25..=95).contains(&of_friend), "{of_friend} of 1,000, where a seventeenth are 59");
    let report = node.audit_performance(&shard.performance().id).await.expect("the journal is read");
    assert!(report.clean, "{report:?}");
    node.drain().await;
}

/// Nobody can pay in an outage, so what lapses then was not kept from others for longer.
#[tokio::test(flavor = "multi_thread")]
async fn an_outage_uses_up_nobodys_time_with_unpaid_seats() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let mut house = House::new();
    house.limits.hold_ttl_ms = Millis(2_000);
    house.limits.over_time.unpaid_seat_time_ms_per_day_max = Millis(1_500);
    let (postgres, node, shard) = start_on_postgres(&house, &Config::default()).await;
    let ann = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);

    postgres.freeze().expect("it runs");
    let asked = Arc::clone(&shard);
    let _answered = tokio::spawn(async move { asked.submit_and_wait(hold(2, "ben", 2), None).await });
    until("ann's hold has lapsed", || shard.read_state(|state| state.hold(ann).is_none())).await;
    postgres.thaw().expect("it is there");
    until("all is durable", || shard.durable_sequence() == shard.read_state(State::sequence)).await;
    held(shard.submit_and_wait(hold(3, "ann", 3), None).await);
    node.drain().await;
}

/// A buyer was told of an order and of a place in line that a crash then took back.
#[tokio::test(flavor = "multi_thread")]
async fn what_buyers_hear_of_their_own_is_durable() {
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let ack_timeout = Duration::from_millis(300);
    let config = Config { lane: LaneConfig { ack_timeout, ..LaneConfig::default() }, ..Config::default() };
    let mut house = House::new();
    house.limits.seats_per_buyer_max = 1;
    let (postgres, node, shard) = start_on_postgres(&house, &config).await;
    // On a busy machine a store that is there may take longer, too.
    let send = async |command: Command| loop {
        match shard.submit_and_wait(command.clone(), None).await {
            Err(Failure::Unavailable(Unavailable::Store)) => {}
            reply => break reply,
        }
    };
    let ann = held(send(hold(1, "ann", 1)).await);
    let ben = held(send(hold(2, "ben", 2)).await);
    send(join(10, "dan", 2)).await.expect("the seat is taken");

    postgres.stop();
    let unknown = Err(Failure::Unavailable(Unavailable::Store));
    let order = earlybird_engine::OrderId(1);
    let by = earlybird_engine::RefundBy::Buyer("ann".into());
    let refund = command(
        12,
        Action::BeginRefund {
            by,
            order,
            seats: Default::default(),
            note: "".into(),
            to_account: false,
            confirmed_minor: None,
        },
    );
    let own = [join(11, "ann", 1), refund.clone()];
    for asked in [pay(3, "ann", ann, "key"), pay(4, "ann", ann, "key"), join(5, "ann", 2), join(6, "ann", 2)]
        .into_iter()
        .chain(own)
    {
        assert_eq!(shard.submit_and_wait(asked.clone(), None).await, unknown, "{asked:?}");
    }
    assert_eq!(preview(&shard, &hold(7, "ann", 3)), None, "ann's limit is one of hers");
    let release = command(9, Action::ReleaseHold { buyer: BuyerId::from("ben"), hold: ben });
    let refused = shard.submit_and_wait(release.clone(), None).await;
    assert_eq!(refused, Err(Failure::Unavailable(Unavailable::OutboxFull)), "dan would be offered the seat");
    let taken = Rejection::SeatTaken([SeatIndex(2)].into_iter().collect());
    assert_eq!(preview(&shard, &hold(8, "cleo", 2)), Some(taken.clone()));
    assert_eq!(shard.submit_and_wait(hold(8, "cleo", 2), None).await, Err(Failure::Rejected(taken)));

    postgres.start().expect("it starts again");
    until("all is durable", || shard.durable_sequence() == shard.read_state(State::sequence)).await;
    for (asked, told) in [
        (join(11, "ann", 1), Rejection::AlreadyHolder),
        (pay(4, "ann", ann, "key"), Rejection::PaymentInProgress(order)),
        (join(6, "ann", 2), Rejection::AlreadyWaiting),
    ] {
        assert_eq!(shard.submit_and_wait(asked, None).await, Err(Failure::Rejected(told)));
    }
    let refused = shard.submit_and_wait(refund, None).await;
    assert!(matches!(refused, Err(Failure::Rejected(Rejection::OrderState(_)))), "{refused:?}");
    assert!(preview(&shard, &hold(7, "ann", 3)).is_some());
    send(release).await.expect("the store is back");
    node.drain().await;
}

/// The second attempt was told that the seat is taken, and then the first got it.
#[tokio::test(flavor = "multi_thread")]
async fn a_request_that_waits_is_not_rejected_at_its_second_attempt() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let of_ann = held(shard.submit_and_wait(hold(1, "ann", 1), None).await);
    held(shard.submit_and_wait(hold(5, "dan", 2), None).await);
    // Nobody decides what waits at this one.
    let clock = ShardClock::not_before(Timestamp(0), Arc::new(Clock::unsynchronised()));
    let state = shard.read_state(State::clone);
    let (info, lease) = (Arc::clone(&shard.performance), Arc::clone(&shard.lease));
    let busy = Shard::new(info, shard.epoch, lease, state, 10, 1, clock);
    assert!(preview(&busy, &hold(2, "ben", 1)).is_some());
    let (reply, _first) = oneshot::channel();
    busy.submit_command(QueuedCommand::new(hold(2, "ben", 1), None, ReplyTo::Unary(reply)));
    assert_eq!(preview(&busy, &hold(2, "ben", 1)), None, "I8: one request, one answer");
    assert!(preview(&busy, &hold(3, "cleo", 1)).is_some());

    // Whether holds of the seats of ann and of dan are rejected, in a batch with these.
    let rejects = |batch: &[&Action]| {
        let preview = busy.preview_holds(std::iter::empty()).allow_for_returns(batch.iter().copied())?;
        Some([1, 2].map(|seat| preview.find_rejection(&hold(6, "eve", seat)).is_some()))
    };
    assert_eq!(rejects(&[]), Some([true, true]));
    let (by, seats) = (earlybird_engine::RefundBy::Cancellation, earlybird_engine::Seats::new());
    let order = earlybird_engine::OrderId(1);
    assert_eq!(
        rejects(&[&Action::BeginRefund {
            by,
            order,
            seats,
            note: "".into(),
            to_account: false,
            confirmed_minor: None
        }]),
        None
    );
    let release = command(4, Action::ReleaseHold { buyer: "ann".into(), hold: of_ann });
    assert_eq!(rejects(&[&release.action]), Some([false, true]));
    let (reply, _released) = oneshot::channel();
    busy.submit_command(QueuedCommand::new(release, None, ReplyTo::Unary(reply)));
    assert_eq!(rejects(&[]), Some([false, true]), "it waits in the inbox");
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn sold_out_standing_area_is_rejected_without_the_actor() {
    let mut house = House::new();
    house.plan = b"zone,row,seat,category,capacity\nDeck,A,1,R,\nFloor,,,R,1\n";
    let (node, shard) = house.start(&Config::default()).await;
    let best = |number, buyer: &str| {
        let zone = Some(earlybird_engine::ZoneIndex(1));
        command(
            number,
            Action::HoldBestAvailable { buyer: buyer.into(), grade: None, count: 1, category: None, zone },
        )
    };
    assert_eq!(preview(&shard, &best(1, "ann")), None);
    let place = held(shard.submit_and_wait(best(1, "ann"), None).await);
    let seat = held(shard.submit_and_wait(hold(2, "ben", 0), None).await);
    assert_eq!(preview(&shard, &best(3, "cat")), Some(Rejection::NotEnoughSeats { free: 0 }));
    assert_eq!(preview(&shard, &best(1, "ann")), None, "I8: a retry gets its answer");
    let is_rejected_behind = |buyer: &str, hold| {
        let release = Action::ReleaseHold { buyer: buyer.into(), hold };
        let preview = shard.preview_holds(std::iter::empty()).allow_for_returns([&release].into_iter());
        preview.expect("no refund is undecided").find_rejection(&best(3, "cat")).is_some()
    };
    assert_eq!([is_rejected_behind("ann", place), is_rejected_behind("ben", seat)], [false, true]);
    node.drain().await;
}

/// A state with so many orders more, each of a buyer of its own.
fn sell(mut state: State, orders: u32, now: Timestamp) -> State {
    let mut act = |action: Action| match decide(&state, now, &action.into()) {
        Ok(Decision::Commit(entry)) => evolve(&mut state, &entry, &mut Vec::new()),
        other => panic!("it is allowed: {other:?}"),
    };
    for number in 0..orders {
        let buyer = BuyerId::from(format!("buyer-{number}").as_str());
        let seats = [SeatIndex(0)].into_iter().collect();
        let Answer::Held { hold, .. } = act(Action::Hold { buyer: buyer.clone(), grade: None, seats }) else {
            panic!("the seat is free")
        };
        let pay = pay(0, &buyer.0, hold, "key").action;
        let Answer::PaymentBegun { order, .. } = act(pay) else { panic!("it is held") };
        act(Action::ConfirmPayment { order, receipt: Receipt::default() });
        let by = RefundBy::Admin { fee_minor: 0 };
        let refund = Action::BeginRefund {
            by,
            order,
            seats: Seats::new(),
            note: "".into(),
            to_account: false,
            confirmed_minor: None,
        };
        let Answer::RefundBegun { refund, .. } = act(refund) else { panic!("it is paid") };
        act(Action::CompleteRefund { refund });
    }
    state
}

/// A watch may name a thousand offers that never were. They are looked up under the lock of the state, while nobody can buy.
#[tokio::test(flavor = "multi_thread")]
async fn invented_offers_cost_no_more_where_much_was_sold() {
    let (node, shard) = House::new().start(&Config::default()).await;
    let fastest = || {
        let times = (0..20).map(|_| {
            let invented = (1_000_000..1_001_000).map(|number| (HoldId(number), SeatIndex(0)));
            let began = std::time::Instant::now();
            drop(shard.watch_offers(&BuyerId::from("eve"), invented));
            began.elapsed()
        });
        times.min().expect("some")
    };
    let before = fastest();
    let sold = sell(shard.copy_state(), 3_000, shard.now());
    *shard.state.write() = sold;
    let after = fastest();
    assert!(after < before * 20, "{before:?} without orders, {after:?} with 3,000");
    node.drain().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_buyer_who_is_not_admitted_is_rejected_before_the_inbox() {
    let (node, shard) = House::new().start(&Config::default()).await;
    held(shard.submit_and_wait(hold(1, "ben", 0), None).await);
    let mut settings = shard.terms().settings().clone();
    settings.extension.get_or_insert_default().waiting_rooms.insert(0, "fans".into());
    let terms = Box::new(earlybird_engine::Terms {
        revision: 1,
        display_name: "Carmen".into(),
        start_time: None,
        settings,
    });
    shard
        .submit_and_wait(Action::ChangeTerms { terms, assumes_no_buyers: false }.into(), None)
        .await
        .expect("they are good");
    let best =
        Action::HoldBestAvailable { buyer: "ann".into(), grade: None, count: 1, category: None, zone: None };
    let commands = [hold(2, "ann", 1), command(3, best), join(4, "ann", 0)];
    for command in &commands {
        assert_eq!(preview(&shard, command), Some(Rejection::NotAdmitted { room: "fans".into() }));
    }
    let ttl = Millis(3_600_000);
    let batch = earlybird_engine::AdmissionBatch { room: "fans".into(), buyers: vec!["ann".into()], ttl };
    let remaining = shard.admit_buyers(batch, None).await.expect("the phase is open");
    assert!(Millis(0) < remaining[0] && remaining[0] <= ttl, "{remaining:?}");
    assert_eq!(shard.durable_sequence(), shard.read_state(State::sequence));
    assert!(commands.iter().all(|command| preview(&shard, command).is_none()));
    node.drain().await;
}
