//! An on-sale whose opening burst saturates the machine, and what that does to the buyers who pay.
//!
//! `rush onsale` on 100,000 seats: four million tries in 7 seconds, then a million in 12. Every 50 ms, a probe begins a payment
//! on another performance of the same node. Its time runs from the order's `create_time` to the reply. `PayHold` counts from the
//! buyer's first attempt, and includes the provider.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use rush::command::Kind;
use rush::onsale::{self, House, OnsaleOptions};
use rush::progress::Quiet;
use toss_sim::SECRET_KEY;

use super::quantile_ms;
use super::{OLDER_RELEASE, WAIT_TIMES_OLD};
use crate::house;
use crate::load::PaymentProbe;
use crate::peers::earlybird::Earlybird;
use crate::row::{Figure, Goal, Row};
use crate::world::World;

const BUYERS_PER_SEAT: u32 = 10;
const PROVIDER_MEDIAN: Duration = Duration::from_millis(50);
/// The probe pays for seats of another performance, which shares the commit queue. They last 100 seconds.
const PROBED_SEATS: u32 = 2_000;

struct Outcome {
    /// From the decision of a payment to its commit.
    payment_p99_ms: f64,
    /// As the buyer sees it, with retries.
    pay_hold_p50_ms: f64,
    store_unavailable: f64,
}

pub(super) async fn run(world: &World) -> anyhow::Result<Vec<Row>> {
    let seats = if world.quick { 10_000 } else { 100_000 };
    let mut rows = Vec::new();
    for store in ["PostgreSQL", "SQLite"] {
        let ours = sell(world, &world.program().await?, store, seats).await?;
        let what = format!("overload, {} buyers, {store}", seats * BUYERS_PER_SEAT);
        let payment = |goal| {
            let what = format!("{what}: a payment from its decision to its commit, p99");
            Row::new(what, Figure::milliseconds(ours.payment_p99_ms), goal)
        };
        let refusals = Figure::count(ours.store_unavailable);
        let refusals = Row::new(format!("{what}: STORE_UNAVAILABLE"), refusals, Goal::AtMost(0.0));
        let reply =
            Row::new(format!("{what}: PayHold, p50"), Figure::milliseconds(ours.pay_hold_p50_ms), Goal::None);
        let Some(old) = &world.old else {
            rows.extend([payment(Goal::None), reply, refusals]);
            continue;
        };
        let old = sell(world, old, store, seats).await.context(OLDER_RELEASE)?;
        rows.extend([
            payment(WAIT_TIMES_OLD).against(OLDER_RELEASE, Figure::milliseconds(old.payment_p99_ms)),
            reply.against(OLDER_RELEASE, Figure::milliseconds(old.pay_hold_p50_ms)),
            refusals.against(OLDER_RELEASE, Figure::count(old.store_unavailable)),
        ]);
    }
    Ok(rows)
}

async fn sell(world: &World, program: &Path, store: &str, seats: u32) -> anyhow::Result<Outcome> {
    let (folder, provider) = (world.make_folder()?, world.payment_provider(PROVIDER_MEDIAN).await?);
    let store_url = match store {
        "SQLite" => format!("sqlite://{}", folder.join("sale.db").display()),
        _ => world.make_database().await?,
    };
    let settings = [
        ("EARLYBIRD_PAYMENTS__GATEWAY", "toss"),
        ("EARLYBIRD_PAYMENTS__TOSS__BASE_URL", &provider.url),
        ("EARLYBIRD_PAYMENTS__TOSS__SECRET_KEY", SECRET_KEY),
    ];
    let node = Earlybird::start(program, &folder, &store_url, &settings).await?;
    let venue = house::import(&node.dialer, "hall", seats).await?;
    // The burst of `rush onsale --compress 1.5`, four tries for each buyer, with a shorter tail at the same rate.
    let options = OnsaleOptions {
        buyers: Some(seats * BUYERS_PER_SEAT),
        tries: 5.0,
        burst_share: 0.8,
        duration: Duration::from_secs(28),
        compress: 1.5,
        hold_ttl: Duration::from_secs(60),
        settle: false,
        check: false,
        ..OnsaleOptions::new(&node.url, House::Venue(venue))
    };
    let quiet = house::import(&node.dialer, "studio", PROBED_SEATS).await?;
    let quiet = house::perform(&node.dialer, &quiet, "quiet", Duration::from_secs(3_600)).await?;
    let probe = PaymentProbe::start(&node.url, &quiet, PROBED_SEATS).await?;
    let report = onsale::run(options, &Quiet).await?.report;
    ensure!(!report.gave_up, "the node stopped answering");
    let payments = probe.finish().await?;
    let metrics = node.read_metrics().await?;
    let pay_hold = report.kinds.iter().find(|kind| kind.kind == Kind::Pay.label());
    let outcome = Outcome {
        payment_p99_ms: quantile_ms(&payments, 0.99),
        pay_hold_p50_ms: pay_hold.context("rush reports no payments")?.latency.p50_ms,
        store_unavailable: count_outcome(&metrics, "STORE_UNAVAILABLE"),
    };
    eprintln!(
        "  {store}: {} requests in {:.0} s, {} OVERLOADED, {} probes, p50 {:.0} ms, p99 {:.0} ms",
        report.requests.sent,
        report.duration_s,
        count_outcome(&metrics, "OVERLOADED"),
        payments.len(),
        quantile_ms(&payments, 0.5),
        outcome.payment_p99_ms,
    );
    Ok(outcome)
}

/// The commands of all kinds that ended with this reason.
fn count_outcome(metrics: &str, reason: &str) -> f64 {
    let label = format!("outcome=\"{reason}\"");
    let lines =
        metrics.lines().filter(|line| line.starts_with("earlybird_commands_total") && line.contains(&label));
    lines.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok()).fold(0.0, |sum, count| sum + count)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn outcomes_are_summed_over_commands() {
        let metrics = "earlybird_commands_total{command=\"hold_seats\",outcome=\"OVERLOADED\"} 3\n\
            earlybird_commands_total{command=\"hold_seats\",outcome=\"OK\"} 50\n\
            earlybird_commands_total{command=\"pay_hold\",outcome=\"OVERLOADED\"} 4\n";
        assert_eq!((count_outcome(metrics, "OVERLOADED"), count_outcome(metrics, "DRAINING")), (7.0, 0.0));
    }
}
