//! The rules of a room, with the test in the place of the actor.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{BuyerId, PerformanceId, RoomLogId};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::v1::waiting_room_status::State as RoomStage;
use earlybird_proto::{time, v1};
use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};

use super::dates::{DateError, DateFigures};
use super::entrant::{Applicant, QueuePlace};
use super::error::WaitingRoomError;
use super::queue::RoomQueue;
use super::record::{LogRecord, RecordBatch};
use super::settings::{RoomSettings, StoredRoom};
use super::state::{DueAdmissions, RoomState};
use super::status::{build_status, is_held_up};

const DATES: [&str; 2] = ["friday", "saturday"];

struct TestRoom {
    state: RoomState,
    log: Vec<RecordBatch>,
    now: Timestamp,
    /// The free seats of each date, of 600. None if they cannot be read.
    free: Option<u32>,
    has_open_waitlist: bool,
}

impl TestRoom {
    fn new(draw_time: Option<u64>) -> Self {
        let wire = v1::WaitingRoom { draw_time: draw_time.map(time::timestamp), ..Default::default() };
        let room = StoredRoom {
            id: "tour".into(),
            log: RoomLogId(1),
            version: 1,
            settings: RoomSettings::from_wire(wire).unwrap(),
            performances: DATES.map(PerformanceId::from).into(),
        };
        let queue = RoomQueue::new(room.name());
        Self {
            state: RoomState::new(room, queue),
            log: Vec::new(),
            now: Timestamp(0),
            free: Some(600),
            has_open_waitlist: false,
        }
    }

    fn change(&mut self, edit: impl FnOnce(&mut RoomSettings)) -> Result<(), WaitingRoomError> {
        let mut room = StoredRoom::clone(self.state.room());
        room.version += 1;
        edit(&mut room.settings);
        self.state.check_settings(&room.settings)?;
        self.state.adopt_room(Ok(room))
    }

    fn apply(&mut self, buyer: &str, rejoins: bool, ended_arrival: Option<u32>) -> QueuePlace {
        let applicant = Applicant { buyer: buyer.into(), is_eligible: true, rejoins, ended_arrival };
        self.state.enter(self.now, &[applicant]).unwrap().remove(0).unwrap()
    }

    fn enter(&mut self, buyer: &str) -> (State, u32) {
        let place = self.apply(buyer, false, None);
        (place.state, place.number.compute())
    }

    fn take_turn(&mut self, buyer: &str) -> State {
        self.state.take_turn(self.now, &buyer.into(), &DATES[0].into()).unwrap().state
    }

    fn tick(&mut self) -> Vec<DueAdmissions> {
        self.now = self.now.plus(Millis(1_000));
        self.state.advance_draw(self.now);
        for date in self.state.begin_readings(self.now) {
            let figures = self.free.map(|free| DateFigures {
                status: v1::WaitingRoomDate {
                    state: if free > 0 { RoomStage::Admitting } else { RoomStage::SoldOut }.into(),
                    waitlist_open: self.has_open_waitlist,
                    ..Default::default()
                },
                organiser: "".into(),
                closes_at: Timestamp(u64::MAX),
                seats: 600,
                free,
                held: 0,
                holds: 0,
                held_seats: 0,
            });
            self.state.finish_reading(&date, figures.map(Some).ok_or(DateError::Unavailable));
        }
        self.state.tick(self.now);
        self.state.take_due_admissions()
    }

    /// Enters a buyer, and returns the admission that the buyer's turn asks for.
    fn reach_turn(&mut self, buyer: &str) -> DueAdmissions {
        self.enter(buyer);
        self.tick();
        assert_eq!(self.take_turn(buyer), State::Ready);
        self.tick().remove(0)
    }

    fn commit(&mut self) -> Vec<LogRecord> {
        let batch = self.state.take_unsaved();
        self.log.push(RecordBatch::decode(batch.buyers.clone(), &batch.encode_body()).unwrap());
        batch.records
    }

    fn restart(&mut self) {
        self.commit();
        let mut queue = RoomQueue::new(self.state.room().name());
        self.log.iter().for_each(|batch| queue.replay(batch).unwrap());
        assert_eq!(queue.describe(), self.state.queue().describe(), "the replay equals the live state");
        self.state = RoomState::new(StoredRoom::clone(self.state.room()), queue);
    }

    fn status(&self) -> v1::WaitingRoomStatus {
        build_status(&self.state, self.now)
    }

    fn announce(&mut self) {
        let round =
            v1::BeaconRound { round_time: Some(time::timestamp(self.now.0 + 10_000)), ..Default::default() };
        self.state.announce_draw(self.now, self.now, round);
    }
}

#[test]
fn the_count_is_fixed_at_draw_time_while_the_beacon_is_down() {
    let mut room = TestRoom::new(Some(1_000));
    assert_eq!([room.enter("ann"), room.enter("bob")], [(State::BeforeDraw, 0); 2]);
    assert_eq!(room.state.draw_locally(room.now, [1; 32]), Err(WaitingRoomError::DrawNotDue));
    room.now = Timestamp(7_000);
    room.enter("late");
    room.restart();
    assert_eq!((room.status().state(), room.status().draw), (RoomStage::Drawing, None));
    assert!(is_held_up(&room.state, room.now));
    room.announce();
    assert!(room.status().draw.unwrap().beacon.is_some());

    let draw = room.state.draw_locally(room.now, [1; 32]).unwrap();
    assert_eq!((draw.count, &draw.beacon), (2, &None));
    room.state.complete_draw(room.now, [2; 32], vec![2]);
    assert_eq!(room.state.draw_locally(room.now, [3; 32]), Ok(draw), "a draw is made once");
    assert_eq!(room.enter("ann").1 + room.enter("bob").1, 3);
    assert_eq!(room.enter("late"), (State::Waiting, 3));
}

#[test]
fn a_draw_can_be_postponed_until_it_is_announced() {
    let mut room = TestRoom::new(Some(1_000));
    room.enter("ann");
    room.tick();
    room.change(|settings| settings.draw_time = Some(Timestamp(2_000))).unwrap();
    room.announce();
    assert_eq!((room.status().state(), room.status().draw), (RoomStage::BeforeDraw, None));
    room.enter("bob");
    room.tick();
    room.announce();
    assert_eq!(room.status().draw.unwrap().count, 2);
    assert!(room.change(|settings| settings.draw_time = None).is_err());
    assert!(room.change(|settings| settings.open_time = Some(Timestamp(1))).is_err());
}

#[test]
fn a_draw_cannot_be_added_once_buyers_have_numbers() {
    let mut room = TestRoom::new(None);
    assert_eq!(room.enter("ann"), (State::Waiting, 1));
    assert!(room.change(|settings| settings.draw_time = Some(Timestamp(5_000))).is_err());
}

#[test]
fn an_interrupted_admission_is_completed_once() {
    let mut room = TestRoom::new(None);
    room.reach_turn("ann");
    room.restart();
    assert_eq!([room.take_turn("ann"), room.take_turn("ann")], [State::Ready; 2]);
    let due = room.state.take_due_admissions().remove(0);
    assert_eq!(due.buyers, [BuyerId::from("ann")]);
    room.state.finish_admissions(due, Ok(()));
    room.restart();
    assert_eq!((room.take_turn("ann"), room.status().admitted), (State::Admitted, 1));
    assert!(room.state.take_due_admissions().is_empty());
}

#[test]
fn a_failed_admission_costs_no_turn() {
    for error in [DateError::NotOnSale, DateError::Unavailable, DateError::Unknown] {
        let mut room = TestRoom::new(None);
        let due = room.reach_turn("ann");
        room.state.finish_admissions(due, Err(error));
        room.now = room.now.plus(room.state.settings().admission_ttl);
        assert_eq!(room.take_turn("ann"), State::Ready);
        assert!(room.state.take_due_admissions().is_empty(), "the old turn is not repeated");
        assert_eq!(room.tick()[0].arrivals, [1]);
    }
}

#[test]
fn buyer_whose_admission_meets_a_pause_stays_in_the_line() {
    let mut room = TestRoom::new(None);
    let due = room.reach_turn("ann");
    room.state.finish_admissions(due, Err(DateError::NotOnSale));
    assert_eq!(room.tick()[0].arrivals, [1]);
}

#[test]
fn a_pause_old_counts_and_a_takeover_hold_admissions_back() {
    let mut room = TestRoom::new(None);
    room.enter("ann");
    room.tick();
    let wait = |room: &mut TestRoom, ticks: usize| {
        for _ in 0..ticks {
            assert_eq!(room.take_turn("ann"), State::Ready);
            assert!(room.tick().is_empty());
        }
        (room.status().state(), is_held_up(&room.state, room.now))
    };
    room.change(|settings| settings.is_paused = true).unwrap();
    room.free = None;
    assert_eq!(wait(&mut room, 3), (RoomStage::Paused, false));
    room.change(|settings| settings.is_paused = false).unwrap();
    assert_eq!(wait(&mut room, 1), (RoomStage::Paused, true));
    room.free = Some(600);
    room.restart();
    assert_eq!(wait(&mut room, 3), (RoomStage::Admitting, false));
    assert_eq!(room.tick().len(), 1);
}

#[test]
fn an_admission_under_way_takes_a_place() {
    let mut room = TestRoom::new(None);
    room.free = Some(1);
    room.reach_turn("ann");
    room.enter("bob");
    room.tick();
    assert_eq!(room.take_turn("bob"), State::Ready);
    assert!(room.tick().is_empty());
}

#[test]
fn the_forecast_ignores_seats_that_were_sold_before() {
    let mut room = TestRoom::new(None);
    room.free = Some(100);
    room.enter("ann");
    room.tick();
    assert_eq!(room.status().unlikely_from, 0);
    room.restart();
    room.free = Some(50);
    room.tick();
    assert_eq!(room.status().unlikely_from, 1 + 3 + 1);
}

fn sold_out_room() -> TestRoom {
    TestRoom { free: Some(0), has_open_waitlist: true, ..TestRoom::new(None) }
}

#[test]
fn a_sold_out_date_admits_for_its_waitlists_by_number() {
    let mut room = sold_out_room();
    assert_eq!(["ann", "absent", "bob"].map(|buyer| room.enter(buyer).1), [1, 2, 3]);
    room.tick();
    assert_eq!([room.take_turn("bob"), room.take_turn("ann")], [State::Ready; 2]);
    room.change(|settings| settings.is_paused = true).unwrap();
    assert!(room.tick().is_empty());
    room.change(|settings| settings.is_paused = false).unwrap();
    room.has_open_waitlist = false;
    assert!(room.tick().is_empty());
    room.has_open_waitlist = true;
    assert_eq!([room.tick()[0].arrivals[0], room.tick()[0].arrivals[0]], [1, 3]);
    assert_eq!(room.status().state(), RoomStage::SoldOut);
}

fn admit_ann_for_the_waitlist() -> TestRoom {
    let mut room = sold_out_room();
    let due = room.reach_turn("ann");
    room.state.finish_admissions(due, Ok(()));
    room.restart();
    room.free = Some(600);
    (0..4).for_each(|_| drop(room.tick()));
    assert_eq!(room.take_turn("ann"), State::Admitted);
    room
}

#[test]
fn a_turn_for_a_waitlist_leaves_one_turn_for_another_date() {
    let mut room = admit_ann_for_the_waitlist();
    let place = room.state.take_turn(room.now, &"ann".into(), &DATES[1].into()).unwrap();
    assert_eq!((place.state, place.number.compute()), (State::Ready, 1));
    let due = room.tick().remove(0);
    room.state.finish_admissions(due, Ok(()));
    let place = room.state.take_turn(room.now, &"ann".into(), &DATES[0].into()).unwrap();
    assert_eq!(place.admitted_to(), Some(&DATES[1].into()));
}

#[test]
fn a_turn_for_a_waitlist_leaves_the_number_for_seats_that_come_back() {
    let mut room = admit_ann_for_the_waitlist();
    room.now = room.now.plus(room.state.settings().admission_ttl);
    assert_eq!(room.enter("ann"), (State::Waiting, 1));
}

#[test]
fn dead_numbers_cost_no_time() {
    let ends: [fn(&mut TestRoom, BuyerId); 3] = [
        |room, buyer| drop(room.state.leave(&buyer)),
        |room, buyer| room.state.erase_buyer(&buyer),
        |room, buyer| drop(room.state.record_ordered_admission(room.now, buyer, &DATES[0].into())),
    ];
    for (end, has_draw, restarts) in ends.into_iter().flat_map(|end| [(end, false, false), (end, true, true)])
    {
        let mut room = TestRoom::new(has_draw.then_some(1));
        for buyer in (0..600).map(|number| format!("gone-{number}")) {
            room.enter(&buyer);
            end(&mut room, buyer.as_str().into());
        }
        room.enter("ann");
        if restarts {
            room.restart();
        }
        room.state.draw_locally(Timestamp(1), [7; 32]).ok();
        assert!(room.enter("ann").1 > 40, "one tick calls fewer live numbers");
        room.tick();
        assert_eq!(room.take_turn("ann"), State::Ready);
    }
}

#[test]
fn live_numbers_between_dead_ones_are_called_at_the_usual_pace() {
    let mut room = TestRoom::new(None);
    for buyer in 1..=100 {
        room.enter(&buyer.to_string());
    }
    for buyer in (1..=100).step_by(2) {
        room.state.leave(&buyer.to_string().into()).unwrap();
    }
    room.tick();
    assert_eq!(room.status().called, 40, "two dates call ten live numbers each");
}

#[test]
fn leaving_and_rejoining_has_a_rate_limit() {
    let mut room = TestRoom::new(None);
    let rejoin = |buyer: &str| Applicant {
        buyer: buyer.into(),
        is_eligible: true,
        rejoins: true,
        ended_arrival: None,
    };
    for arrival in 1..=11 {
        assert_eq!(
            [(); 2].map(|()| room.apply("bob", true, None).arrival),
            [arrival; 2],
            "a retry is harmless"
        );
        room.state.leave(&"bob".into()).unwrap();
    }
    let refusal = WaitingRoomError::TooManyRejoins { limit: 10, wait: Duration::from_secs(600) };
    assert_eq!(room.state.enter(room.now, &[rejoin("bob")]).err(), Some(refusal));
    let places = room.state.enter(room.now, &[rejoin("bob"), rejoin("ann")]).unwrap().into_iter().flatten();
    assert!(places.map(|place| (place.arrival, place.state)).eq([(11, State::Over), (12, State::Waiting)]));
    room.now = Timestamp(600_000);
    assert_eq!(room.apply("bob", true, None).arrival, 13);
}

/// Checks I21 and I22 against what the buyers were told, with restarts, erasures and failing admissions.
#[test]
fn random_crowds_keep_their_numbers_and_their_order() {
    let mut turns_used = 0;
    for seed in 0..24 {
        let mut rng = SmallRng::seed_from_u64(seed);
        let mut room = TestRoom::new(rng.random_bool(0.5).then_some(5_000));
        let (mut arrivals, mut owners) = (BTreeMap::<String, u32>::new(), BTreeMap::<u32, u32>::new());
        // By arrival: the date and number that a ready buyer was told, and the tick of that call.
        let (mut ready, mut ticks) = (BTreeMap::<u32, (PerformanceId, u32, u32)>::new(), 0);
        let (mut under_way, mut used) = (Vec::<DueAdmissions>::new(), BTreeSet::<u32>::new());
        for _ in 0..1_000 {
            let buyer = format!("buyer-{}", rng.random_range(0..30));
            let (id, known) = (BuyerId::from(buyer.as_str()), arrivals.get(&buyer).copied());
            let mut told = None;
            match (rng.random_range(0..100), known) {
                (0..15, _) => {
                    let (rejoins, entered) = (rng.random_bool(0.5), room.state.queue().entered());
                    let ended = known.filter(|arrival| used.contains(arrival));
                    let is_over =
                        ended.is_some() || known.is_some_and(|arrival| room.state.queue().has_left(arrival));
                    let place = room.apply(&buyer, rejoins, ended);
                    assert_eq!(place.arrival, known.filter(|_| !(rejoins && is_over)).unwrap_or(entered + 1));
                    arrivals.insert(buyer, place.arrival);
                    told = Some(place);
                }
                (15..70, Some(arrival)) => {
                    let date = PerformanceId::from(DATES[rng.random_range(0..2)]);
                    let place = room.state.take_turn(room.now, &id, &date).unwrap();
                    assert_eq!(place.arrival, arrival);
                    assert!(place.state != State::Admitted || used.contains(&arrival));
                    if place.state == State::Ready && room.state.queue().turn_of(arrival).is_none() {
                        ready.insert(arrival, (date, place.number.compute(), ticks));
                    }
                    under_way.extend(room.state.take_due_admissions());
                    told = Some(place);
                }
                (70, Some(arrival)) => {
                    assert_eq!(room.state.leave(&id).unwrap().state, State::Over);
                    ready.remove(&arrival);
                }
                (71, Some(arrival)) => {
                    room.commit();
                    for logged in room.log.iter_mut().flat_map(|batch| &mut batch.buyers) {
                        logged.take_if(|logged| *logged == id);
                    }
                    room.state.erase_buyer(&id);
                    assert_eq!(room.state.leave(&id).err(), Some(WaitingRoomError::EntrantNotFound));
                    arrivals.remove(&buyer);
                    ready.remove(&arrival);
                }
                (72, _) => {
                    room.restart();
                    ready.clear();
                    under_way.clear();
                }
                (73..76, _) => room.state.complete_draw(room.now, rng.random(), Vec::new()),
                (76..88, _) if !under_way.is_empty() => {
                    let due = under_way.swap_remove(rng.random_range(0..under_way.len()));
                    let outcome = [Ok(()), Ok(()), Err(DateError::NotOnSale), Err(DateError::Unknown)]
                        [rng.random_range(0..4)];
                    if outcome.is_ok() {
                        assert!(due.arrivals.iter().all(|arrival| used.insert(*arrival)), "one turn (I21)");
                    }
                    for arrival in
                        due.arrivals.iter().filter(|_| matches!(outcome, Err(DateError::NotOnSale)))
                    {
                        let queue = room.state.queue();
                        if !queue.has_left(*arrival) {
                            ready.insert(
                                *arrival,
                                (due.performance.clone(), queue.number_of(*arrival).compute(), ticks),
                            );
                        }
                    }
                    room.state.finish_admissions(due, outcome);
                }
                (88.., _) => {
                    ticks += 1;
                    ready.retain(|_, (_, _, seen)| ticks - *seen <= 5);
                    for due in room.tick() {
                        for arrival in &due.arrivals {
                            let (date, number, _) =
                                ready.remove(arrival).expect("only a ready buyer gets a turn");
                            assert_eq!(date, due.performance);
                            let is_lower = |(other, lower, _): &(PerformanceId, u32, u32)| {
                                *other == date && *lower < number
                            };
                            assert!(
                                !ready.values().any(is_lower),
                                "the lowest ready number goes first (I22)"
                            );
                        }
                        under_way.push(due);
                    }
                }
                _ => {}
            }
            if let Some((arrival, number @ 1..)) = told.map(|place| (place.arrival, place.number.compute())) {
                assert_eq!(*owners.entry(number).or_insert(arrival), arrival, "a number is given once (I21)");
            }
        }
        room.restart();
        assert_eq!(owners.values().collect::<BTreeSet<_>>().len(), owners.len(), "an arrival has one number");
        assert_eq!(room.status().admitted as usize, used.len());
        turns_used += used.len();
    }
    assert!(turns_used > 100, "the crowds get as far as admissions: {turns_used}");
}
