//! The notice of a sale: prices, phases, limits and refund terms, for one date or for the usual date of a show.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap};
use std::hash::Hash;
use std::sync::Arc;

use earlybird_proto::v1;
use earlybird_templates::to_zoned_datetime;
use jiff::civil::Time;
use minijinja::{Value, context};
use prost::Message as _;
use prost_types::Timestamp;

use crate::catalogue::Event;
use crate::programme::ListedDate;
use crate::values::{has_come, to_ms};

const DAY_MINUTES: i64 = 24 * 60;

/// One way to say a time of a date's terms. Dates have the same terms if one wording is true of them all.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Moment {
    Never,
    Past,
    At {
        unix_ms: u64,
    },
    /// By the clocks of the venue. It is negative after the start.
    BeforeStart {
        minutes: i64,
    },
    DaysBefore {
        days: i32,
        time: Time,
    },
}

/// The terms that most of some dates have.
pub(super) struct Notice {
    event: Event,
    untimed_terms: Vec<u8>,
    /// One for each time of [`list_times`].
    moments: Vec<Moment>,
}

impl Notice {
    /// None if no date is on sale, or will be.
    pub(super) fn of_dates(dates: &[Arc<ListedDate>]) -> Option<Self> {
        let open = dates.iter().filter(|date| date.find_phase().is_some());
        let mut usual =
            Vec::from_iter(open.map(|date| (encode_untimed_terms(&date.event.performance), date)));
        let untimed_terms = find_commonest(usual.iter().map(|(terms, _)| terms))?.clone();
        usual.retain(|(terms, _)| *terms == untimed_terms);
        let wordings = Vec::from_iter(usual.iter().map(|(_, date)| list_wordings(date)));
        let choose =
            |index: usize| find_commonest(wordings.iter().flat_map(|of_date| &of_date[index])).copied();
        let moments = (0..wordings[0].len()).map(choose).collect::<Option<_>>()?;
        Some(Self { event: usual[0].1.event.clone(), untimed_terms, moments })
    }

    /// Whether a date is for sale under other terms.
    pub(super) fn differs_from(&self, date: &ListedDate) -> bool {
        let is_true = |(moment, wordings): (&Moment, Vec<Moment>)| wordings.contains(moment);
        date.find_phase().is_some()
            && (encode_untimed_terms(&date.event.performance) != self.untimed_terms
                || !self.moments.iter().zip(list_wordings(date)).all(is_true))
    }

    /// The value `notice`.
    pub(super) fn describe(&self) -> Value {
        let performance = &self.event.performance;
        let (of_phases, others) = self.moments.split_at(2 * performance.phases.len());
        let phases =
            performance.phases.iter().zip(of_phases.chunks(2)).filter(|(_, times)| times[1] != Moment::Past);
        let describe_phase = |(phase, times): (&v1::SalePhase, &[Moment])| {
            context! {
                is_presale => phase.kind() == v1::sale_phase::Kind::Presale,
                has_room => !phase.waiting_room.is_empty(),
                opening => times[0].describe(),
                closing => times[1].describe(),
            }
        };
        let releases = others[1..].iter().filter(|release| **release != Moment::Past);
        context! {
            event => self.event.show(),
            prices => list_prices(&self.event),
            phases => Vec::from_iter(phases.map(describe_phase)),
            refund_close => others[0].describe(),
            releases => Vec::from_iter(releases.map(Moment::describe)),
        }
    }
}

impl Moment {
    fn describe(&self) -> Value {
        match *self {
            Self::Never => context! { kind => "never" },
            Self::Past => context! { kind => "past" },
            Self::At { unix_ms } => context! { kind => "at", time => unix_ms },
            Self::BeforeStart { minutes } => context! { kind => "before_start", minutes },
            Self::DaysBefore { days, time } => {
                context! { kind => "days_before", days, hour => time.hour(), minute => format!("{:02}", time.minute()) }
            }
        }
    }
}

/// Each price of an ordinary ticket with its booking fee and its category, the highest first.
pub(super) fn list_prices(event: &Event) -> Vec<Value> {
    let fee = event.performance.booking_fee_minor;
    let seats = event.list_seat_prices().into_iter().zip(&event.places.0);
    let prices =
        BTreeSet::from_iter(seats.map(|(price, seat)| (price.saturating_add(fee), seat.category.as_str())));
    prices.into_iter().rev().map(|(amount_minor, category)| context! { category, amount_minor }).collect()
}

/// The opening and closing of each phase, the end of refunds, and the releases of allotted seats.
fn list_times(performance: &v1::Performance) -> Vec<Option<Timestamp>> {
    let of_phases = performance.phases.iter().flat_map(|phase| [phase.open_time, phase.close_time]);
    let policy = performance.refund_policy.as_ref();
    let refund_close = policy.and_then(|policy| policy.close_time).or(performance.start_time);
    let releases =
        performance.allotments.iter().map(|allotment| allotment.release_time).filter(Option::is_some);
    of_phases.chain([refund_close]).chain(releases).collect()
}

/// All that a notice says, but for its times, in a form that can be compared.
fn encode_untimed_terms(performance: &v1::Performance) -> Vec<u8> {
    let strip_phase =
        |phase: &v1::SalePhase| v1::SalePhase { open_time: None, close_time: None, ..phase.clone() };
    let released = performance.allotments.iter().filter(|allotment| allotment.release_time.is_some());
    let limits = performance.limits.unwrap_or_default();
    let terms = v1::Performance {
        venue: performance.venue.clone(),
        currency_code: performance.currency_code.clone(),
        prices: performance.prices.clone(),
        seat_prices: performance.seat_prices.clone(),
        ticket_types: performance.ticket_types.clone(),
        booking_fee_minor: performance.booking_fee_minor,
        phases: performance.phases.iter().map(strip_phase).collect(),
        allotments: released.map(|_| v1::Allotment::default()).collect(),
        limits: Some(v1::Limits {
            seats_per_hold_max: limits.seats_per_hold_max,
            seats_per_buyer_max: limits.seats_per_buyer_max,
            ..Default::default()
        }),
        refund_policy: performance
            .refund_policy
            .clone()
            .map(|policy| v1::RefundPolicy { close_time: None, ..policy }),
        sign_in_required: performance.sign_in_required,
        ..Default::default()
    };
    terms.encode_to_vec()
}

/// For each time of a date, the wordings that are true of it, the plainest first.
fn list_wordings(date: &ListedDate) -> Vec<Vec<Moment>> {
    let word_time = |time: Option<Timestamp>| {
        let Some(unix_ms) = to_ms(time) else { return vec![Moment::Never] };
        let mut wordings = Vec::from_iter(has_come(time).then_some(Moment::Past));
        wordings.push(Moment::At { unix_ms });
        if let Some(start) = date.start {
            let local = to_zoned_datetime(unix_ms, &date.event.time_zone).datetime();
            let (minutes, days) =
                (start.duration_since(local).as_mins(), (start.date() - local.date()).get_days());
            let relative = [Moment::BeforeStart { minutes }, Moment::DaysBefore { days, time: local.time() }];
            if days == 0 || minutes % DAY_MINUTES == 0 {
                wordings.extend(relative);
            } else {
                wordings.extend(relative.into_iter().rev());
            }
        }
        wordings
    };
    list_times(&date.event.performance).into_iter().map(word_time).collect()
}

/// Of equally common items, the earliest wins.
fn find_commonest<T: Hash + Eq>(items: impl Iterator<Item = T>) -> Option<T> {
    let mut counts = HashMap::new();
    for (position, item) in items.enumerate() {
        counts.entry(item).or_insert((0_usize, Reverse(position))).0 += 1;
    }
    counts.into_iter().max_by_key(|(_, rank)| *rank).map(|(item, _)| item)
}
