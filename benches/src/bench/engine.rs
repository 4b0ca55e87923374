//! The engine alone: what one core decides and evolves, with nothing around it.
//!
//! `decide` and `evolve` on one thread, in that thread's CPU time. Every pair has a new buyer. The target is for commands without
//! a `request_id`.

use std::hint::black_box;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::bail;
use earlybird_engine::*;

use crate::row::{Figure, Goal, Row as Told};
use crate::world::World;

const SEATS: u32 = 10_000;
const SEATS_PER_ROW: u32 = 50;
const NOW: Timestamp = Timestamp(1_000_000);
/// Work between two looks at the clock.
pub(crate) const BATCH: u32 = SEATS;
/// Turns of a buyer, one in each batch, before another buyer comes: a few dozen pairs are what anybody may have in a day.
const TURNS: u32 = 32;
/// More buyers than a performance keeps track records of: whoever comes again is new to it. Their names are made before the clock runs.
const BUYERS: u32 = 100_000;
/// Until as many requests are remembered as a performance remembers: from there on each new one replaces an old one.
const WARM_UP_BATCHES: u32 = 60;

/// How long a load runs.
#[derive(Clone, Copy)]
pub(crate) enum Length {
    /// After a warm-up.
    Time(Duration),
    /// Without a warm-up, and the same work in every run.
    Batches(u32),
}

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Told>> {
    let span = Length::Time(Duration::from_secs(if world.quick { 1 } else { 3 }));
    let measure = move || {
        anyhow::Ok((measure_pairs(span, false)?, measure_pairs(span, true)?, measure_rejections(span)?))
    };
    let (alone, remembered, rejections) = tokio::task::spawn_blocking(measure).await??;
    Ok(vec![
        Told::new(
            "engine, one core: pairs of hold and release",
            Figure::per_second(alone),
            Goal::AtLeast(2_000_000.0),
        ),
        Told::new(
            "engine, one core: the same pairs, with 1,000,000 idempotency records",
            Figure::per_second(remembered),
            Goal::None,
        ),
        Told::new(
            "engine, one core: SEAT_TAKEN rejections",
            Figure::per_second(rejections),
            Goal::AtLeast(10_000_000.0),
        ),
    ])
}

/// Holds and releases of seats in scattered order, each with a `request_id` or all without.
pub(crate) fn measure_pairs(span: Length, with_ids: bool) -> anyhow::Result<f64> {
    let mut state = state();
    let mut changed = Vec::new();
    let pair = |number: u32| {
        let release = Action::ReleaseHold { buyer: buyer(number), hold: HoldId(0) };
        (hold(number.wrapping_mul(7_919) % SEATS, number), Command::from(release))
    };
    let mut commands: Vec<_> = (0..SEATS).map(pair).collect();
    let buyers: Vec<_> = (0..BUYERS).map(buyer).collect();
    let mut newcomers = buyers.iter().cycle().skip(SEATS as usize);
    let (mut round, mut batch, mut now) = (0, 0, NOW);
    // A buyer may hold a seat again that long after giving it back.
    let pause = state.settings().limits.over_time.hold_again_after_ms;
    per_second(span, WARM_UP_BATCHES, || {
        batch += 1;
        now = now.plus(pause);
        if batch % TURNS == 0 {
            for ((take, give), newcomer) in commands.iter_mut().zip(&mut newcomers) {
                if let (Action::Hold { buyer: taker, .. }, Action::ReleaseHold { buyer: giver, .. }) =
                    (&mut take.action, &mut give.action)
                {
                    (*taker, *giver) = (newcomer.clone(), newcomer.clone());
                }
            }
        }
        for (take, give) in &mut commands {
            round += 1;
            take.request = with_ids.then(|| request(2 * round));
            let Answer::Held { hold: held, .. } = commit(&mut state, now, take, &mut changed)? else {
                bail!("a hold was answered with something else")
            };
            give.request = with_ids.then(|| request(2 * round + 1));
            if let Action::ReleaseHold { hold, .. } = &mut give.action {
                *hold = held;
            }
            commit(&mut state, now, give, &mut changed)?;
        }
        Ok(())
    })
}

/// Holds of seats that are taken, by buyers who have nothing.
pub(crate) fn measure_rejections(span: Length) -> anyhow::Result<f64> {
    let mut state = state();
    for seat in 0..SEATS {
        commit(&mut state, NOW, &hold(seat, seat), &mut Vec::new())?;
    }
    let late: Vec<Command> =
        (0..SEATS).map(|number| hold(number.wrapping_mul(7_919) % SEATS, SEATS + number)).collect();
    per_second(span, 1, || {
        for command in &late {
            if black_box(decide(black_box(&state), NOW, command)).is_ok() {
                bail!("a seat that is taken was given again");
            }
        }
        Ok(())
    })
}

/// Offers of a pair of seats while so many groups wait. Each group gives its offer back and joins again, and that is part of the work.
pub(crate) fn make_offers(groups: u32, is_drawn: bool, batches: u32) -> anyhow::Result<()> {
    let mut settings = settings();
    settings.returns.is_drawn = is_drawn;
    (settings.limits.over_time.unpaid_holds_per_day_max, settings.limits.over_time.commands_per_minute_max) =
        (0, 0);
    // The clock stands still, so a group would never be eligible again for the seats that it gave back.
    settings.limits.over_time.hold_again_after_ms = Millis(0);
    let (mut state, mut changed) = (state_with(settings), Vec::new());
    for seat in 2..SEATS {
        commit(
            &mut state,
            NOW,
            &Action::Block { seats: Seats::from([SeatIndex(seat)]) }.into(),
            &mut changed,
        )?;
    }
    let seats = Seats::from([SeatIndex(0), SeatIndex(1)]);
    commit(&mut state, NOW, &Action::Hold { buyer: buyer(groups), grade: None, seats }.into(), &mut changed)?;
    let join =
        |buyer| Command::from(Action::JoinGroup { buyer, grade: None, category: CategoryIndex(0), count: 2 });
    for number in 0..groups {
        commit(&mut state, NOW, &join(buyer(number)), &mut changed)?;
    }
    let Some(first) = state.holds_of(&buyer(groups)).next() else { bail!("the seats are not held") };
    let (mut holder, mut hold) = (buyer(groups), first.hold);
    for round in 0..batches * BATCH {
        let release = Command {
            chance: Chance(round.into()),
            ..Action::ReleaseHold { buyer: holder.clone(), hold }.into()
        };
        let Ok(Decision::Commit(entry)) = decide(&state, NOW, &release) else {
            bail!("an offer was not given back")
        };
        let Some(Event::GroupOffered { buyer, offer }) = entry.events.last() else {
            bail!("no group was offered the seats")
        };
        evolve(&mut state, &entry, &mut changed);
        commit(&mut state, NOW, &join(holder), &mut changed)?;
        (holder, hold) = (buyer.clone(), offer.hold_id());
    }
    Ok(())
}

/// How often something is done in a second of this thread's own time, when each call does it [`BATCH`] times.
fn per_second(
    span: Length,
    warm_up_batches: u32,
    mut batch: impl FnMut() -> anyhow::Result<()>,
) -> anyhow::Result<f64> {
    for _ in 0..if let Length::Time(_) = span { warm_up_batches } else { 0 } {
        batch()?;
    }
    let (start, began) = (Instant::now(), own_time());
    let mut batches = 0;
    while match span {
        Length::Time(span) => start.elapsed() < span,
        Length::Batches(count) => batches < count,
    } {
        batch()?;
        batches += 1;
    }
    let spent = own_time().zip(began).map_or_else(|| start.elapsed(), |(now, began)| now - began);
    Ok(f64::from(BATCH) * f64::from(batches) / spent.as_secs_f64())
}

/// How long this thread has been on a core: what else runs on the machine does not count. None where the system does not
/// tell.
fn own_time() -> Option<Duration> {
    let told = std::fs::read_to_string("/proc/thread-self/schedstat").ok()?;
    told.split_whitespace().next()?.parse().ok().map(Duration::from_nanos)
}

fn commit(
    state: &mut State,
    now: Timestamp,
    command: &Command,
    changed: &mut Vec<SeatIndex>,
) -> anyhow::Result<Answer> {
    changed.clear();
    match decide(state, now, command) {
        Ok(Decision::Commit(entry)) => Ok(evolve(state, &entry, changed)),
        other => bail!("the engine did not accept {command:?}: {other:?}"),
    }
}

fn hold(seat: u32, number: u32) -> Command {
    let seats = Seats::from([SeatIndex(seat)]);
    let request = Some(request(u64::from(number) << 40));
    Command { request, ..Action::Hold { buyer: buyer(number), grade: None, seats }.into() }
}

fn buyer(number: u32) -> BuyerId {
    BuyerId(format!("buyer-{number:08}").into())
}

/// An id that looks as random as a UUID does.
fn request(number: u64) -> RequestStamp {
    let id = u128::from(number).wrapping_mul(0x9e37_79b9_7f4a_7c15_f39c_c060_5ced_c835);
    RequestStamp { id: RequestId(id.to_le_bytes()), fingerprint: number }
}

/// A house of rows in one category, on sale for ever.
fn state() -> State {
    state_with(settings())
}

fn state_with(settings: Settings) -> State {
    let place = |seat: u32| SeatPlace {
        category: CategoryIndex(0),
        row: RowIndex(seat / SEATS_PER_ROW),
        centre_distance: (2 * (seat % SEATS_PER_ROW) + 1).abs_diff(SEATS_PER_ROW),
        is_for_wheelchair: false,
    };
    let row = |row: u32| Row {
        zone: ZoneIndex(0),
        front_distance: row,
        blocks: vec![(row * SEATS_PER_ROW..(row + 1) * SEATS_PER_ROW).map(SeatIndex).collect()],
    };
    let layout = Layout {
        categories: vec!["R".into()],
        zones: vec!["floor".into()],
        rows: (0..SEATS / SEATS_PER_ROW).map(row).collect(),
        seats: (0..SEATS).map(place).collect(),
        ..Layout::default()
    };
    State::new(Arc::new(layout), Arc::new(settings))
}

fn settings() -> Settings {
    let phase = SalePhase {
        audience: Audience::General,
        opens_at: NOW,
        closes_at: Timestamp(u64::MAX),
        waitlist_open: true,
    };
    Settings {
        phases: vec![phase],
        limits: Limits::default(),
        price_minor_by_category: vec![99_000],
        ticket_types: Vec::new(),
        seat_prices: Vec::new(),
        booking_fee_minor: 0,
        currency: "KRW".into(),
        refunds: RefundPolicy::default(),
        returns: ReturnPolicy::default(),
        deposit_ttl_ms: None,
        extension: None,
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn groups_get_offers_again_after_each_has_had_one() {
        for is_drawn in [false, true] {
            assert_eq!(super::make_offers(10, is_drawn, 1).map_err(|error| error.to_string()), Ok(()));
        }
    }
}
