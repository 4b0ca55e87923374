//! Random histories with allotments, companion seats and the box office, beside a model that knows only who may have which seat (I15).

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::best_available::Wish;
use earlybird_engine::*;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

const SEATS: u32 = 24;
const IDS: [&str; 3] = ["club", "house", "press"];
const BUYERS: [&str; 5] = ["ann", "bob", "cat", "dan", "eve"];
const COMPANIONS: [(SeatIndex, SeatIndex); 2] = [(SeatIndex(1), SeatIndex(0)), (SeatIndex(2), SeatIndex(3))];
const BUYER_SEATS_MAX: usize = 4;

/// One row. The wheelchair places are in the second category.
fn layout() -> Layout {
    let place = |seat: u32| {
        let is_for_wheelchair = COMPANIONS.iter().any(|(_, place)| place.0 == seat);
        SeatPlace {
            category: CategoryIndex(is_for_wheelchair.into()),
            row: RowIndex(0),
            centre_distance: seat,
            is_for_wheelchair,
        }
    };
    Layout {
        categories: vec!["standard".into(), "wheelchair".into()],
        zones: vec!["floor".into()],
        rows: vec![Row {
            zone: ZoneIndex(0),
            front_distance: 0,
            blocks: vec![(0..SEATS).map(SeatIndex).collect()],
        }],
        seats: (0..SEATS).map(place).collect(),
        companions: COMPANIONS.into(),
        ..Layout::default()
    }
}

/// Each allotment is for the grade that has its id.
fn settings(random: &mut StdRng, now: Timestamp) -> Settings {
    let tags: Vec<usize> = (0..SEATS).map(|_| random.random_range(0..6)).collect();
    let allotment = |(tag, id): (usize, &str)| {
        let seats = (0..SEATS).map(SeatIndex).filter(|seat| tags[seat.as_usize()] == tag);
        Allotment { grades: vec![id.into()], ..Allotment::new(id, seats) }
    };
    let extension = TermsExtension {
        allotments: IDS.into_iter().enumerate().filter(|_| random.random_bool(0.7)).map(allotment).collect(),
        companion_release_ms: random.random_bool(0.5).then_some(now.0 + 10),
        ..TermsExtension::default()
    };
    let (opens_at, closes_at) = (Timestamp(0), Timestamp(u64::MAX));
    let limits = Limits {
        seats_per_buyer_max: BUYER_SEATS_MAX as u32,
        over_time: LimitsOverTime::NONE,
        ..Limits::default()
    };
    Settings {
        phases: vec![SalePhase { audience: Audience::General, opens_at, closes_at, waitlist_open: true }],
        limits,
        price_minor_by_category: vec![100, 100],
        ticket_types: Vec::new(),
        seat_prices: Vec::new(),
        booking_fee_minor: 0,
        currency: "KRW".into(),
        refunds: RefundPolicy::default(),
        returns: ReturnPolicy { is_drawn: random.random_bool(0.5), ..ReturnPolicy::default() },
        deposit_ttl_ms: None,
        extension: Some(Box::new(extension)),
    }
}

struct AccessModel {
    settings: Settings,
    released: Vec<String>,
    holders: BTreeMap<SeatIndex, (HoldId, BuyerId)>,
    now: Timestamp,
}

impl AccessModel {
    fn allotment_of(&self, seat: SeatIndex) -> &str {
        let mut open = self.settings.allotments().iter().filter(|one| !self.released.contains(&one.id));
        open.find(|one| one.seats().any(|other| other == seat)).map_or("", |one| &one.id)
    }

    fn place_needed_by(&self, seat: SeatIndex) -> Option<SeatIndex> {
        let is_released = self.settings.companion_release_time().is_some_and(|release| release <= self.now);
        COMPANIONS.iter().find(|pair| pair.0 == seat && !is_released).map(|pair| pair.1)
    }

    fn allows(&self, buyer: &BuyerId, grade: &str, origin: &HoldOrigin, seats: &[SeatIndex]) -> bool {
        let is_own = |seat: &SeatIndex| self.holders.get(seat).is_some_and(|holder| holder.1 == *buyer);
        let has_place =
            |seat| self.place_needed_by(seat).is_none_or(|place| seats.contains(&place) || is_own(&place));
        let is_allowed = (origin.allotment.is_empty() || origin.allotment == grade)
            && seats.iter().copied().all(has_place)
            && self.holders.keys().filter(|seat| is_own(seat)).count() + seats.len() <= BUYER_SEATS_MAX;
        seats
            .iter()
            .all(|seat| !self.holders.contains_key(seat) && self.allotment_of(*seat) == origin.allotment)
            && (origin.is_box_office || is_allowed)
    }

    fn apply(&mut self, event: &Event) {
        match event {
            Event::Held { hold, buyer, seats, .. } => {
                self.holders.extend(seats.iter().map(|seat| (*seat, (*hold, buyer.clone()))))
            }
            Event::Offered { hold, buyer, seat, .. } => {
                assert_eq!((self.allotment_of(*seat), self.place_needed_by(*seat)), ("", None), "{event:?}");
                self.holders.insert(*seat, (*hold, buyer.clone()));
            }
            Event::Released { hold } => self.holders.retain(|_, holder| holder.0 != *hold),
            Event::AllotmentReleased { id } => self.released.push(id.to_string()),
            Event::TermsChanged { terms } => {
                self.settings = terms.settings.clone();
                self.released.retain(|id| terms.settings.allotments().iter().any(|one| one.id == *id));
            }
            _ => {}
        }
    }
}

/// A hold of any kind. Checks the decision against the model.
fn hold(random: &mut StdRng, state: &State, model: &AccessModel, buyer: &BuyerId) -> Action {
    let [id, other] = [(); 2].map(|()| *IDS.choose(random).expect("there are ids"));
    let grade = if random.random_bool(0.8) { id } else { other };
    let allotment = if random.random_bool(0.5) { id } else { "" };
    let origin = HoldOrigin {
        long_until_ms: None,
        ballot: None,
        allotment: allotment.into(),
        is_box_office: random.random_bool(0.15),
        code_reservation: None,
    };
    let (first, count) = (random.random_range(0..SEATS - 1), random.random_range(1..=2));
    let category = random.random_bool(0.3).then_some(CategoryIndex(1));
    let named: Option<Seats> =
        random.random_bool(0.6).then(|| (first..first + count).map(SeatIndex).collect());
    let action = match (named.clone(), origin == HoldOrigin::default(), buyer.clone()) {
        (Some(seats), true, buyer) => Action::Hold { buyer, grade: None, seats },
        (None, true, buyer) => Action::HoldBestAvailable { buyer, grade: None, count, category, zone: None },
        (named, false, buyer) => {
            let seats =
                named.map_or(SeatChoice::Best(Wish { count, category, zone: None }), SeatChoice::Named);
            let request = Box::new(AccessHold { seats, origin: origin.clone(), has_claim: false });
            Action::HoldWithAccess { buyer, grade: Some(Grade(grade.into())), request }
        }
    };
    match decide(state, model.now, &action.clone().into()) {
        Ok(Decision::Commit(entry)) => {
            let Event::Held { seats, .. } = &entry.events[0] else { panic!("{entry:?}") };
            assert!(
                seats.len() == count as usize && model.allows(buyer, grade, &origin, seats),
                "{action:?}: {seats:?}"
            );
        }
        refused => assert!(
            named.is_none_or(|seats| !model.allows(buyer, grade, &origin, &seats)),
            "{action:?}: {refused:?}"
        ),
    }
    action
}

fn next_action(random: &mut StdRng, state: &State, model: &AccessModel) -> Action {
    let buyer = BuyerId::from(*BUYERS.choose(random).expect("there are buyers"));
    let seat = SeatIndex(random.random_range(0..SEATS));
    match (random.random_range(0..100), model.holders.get(&seat).cloned()) {
        (0..3, _) => {
            let (revision, settings) = (state.terms_revision() + 1, settings(random, model.now));
            Action::ChangeTerms {
                terms: Box::new(Terms { revision, display_name: "".into(), start_time: None, settings }),
                assumes_no_buyers: false,
            }
        }
        (3..6, _) => Action::ReleaseAllotment { id: (*IDS.choose(random).expect("there are ids")).into() },
        (6..40, Some((hold, buyer))) => Action::ReleaseHold { buyer, hold },
        (40..55, _) => Action::JoinWaitlist { buyer, grade: None, seat },
        _ => hold(random, state, model, &buyer),
    }
}

#[test]
fn engine_and_access_model_agree() {
    let (layout, mut offers_at_releases) = (Arc::new(layout()), 0);
    for seed in 0..40 {
        let (mut random, now) = (StdRng::seed_from_u64(seed), Timestamp(0));
        let created = Arc::new(settings(&mut random, now));
        let mut state = State::new(layout.clone(), created.clone());
        let mut model =
            AccessModel { settings: (*created).clone(), released: Vec::new(), holders: BTreeMap::new(), now };
        let mut map: Vec<_> = (0..SEATS).map(|seat| state.public_status(SeatIndex(seat))).collect();
        for _ in 0..500 {
            model.now.0 += 1;
            let command = Command {
                chance: Chance(random.random()),
                ..next_action(&mut random, &state, &model).into()
            };
            let Ok(Decision::Commit(entry)) = decide(&state, model.now, &command) else { continue };
            let mut changed = Vec::new();
            evolve(&mut state, &decode_entry(&encode_entry(&entry)).unwrap(), &mut changed);
            entry.events.iter().for_each(|event| model.apply(event));
            offers_at_releases +=
                usize::from(matches!(entry.events[..], [Event::AllotmentReleased { .. }, _, ..]));
            assert_eq!(check_invariants(&state), Ok(()), "seed {seed}: {command:?}");
            // A seat map that follows only the changed seats stays right.
            changed.iter().for_each(|seat| map[seat.as_usize()] = state.public_status(*seat));
            let expected = (0..SEATS).map(SeatIndex).map(|seat| match model.allotment_of(seat) {
                _ if model.holders.contains_key(&seat) => Some(SeatStatus::Held),
                "" => Some(SeatStatus::Free),
                _ => Some(SeatStatus::Blocked),
            });
            assert_eq!(map, expected.collect::<Vec<_>>(), "seed {seed}: {command:?}");
        }
        let snapshot = decode_snapshot(&encode_snapshot(&state.snapshot())).unwrap();
        assert_eq!(State::restore(layout.clone(), created, snapshot), Ok(state), "seed {seed}");
    }
    assert!(offers_at_releases >= 10, "only {offers_at_releases} releases made offers");
}
