//! Checks a sale through the website, and reports it.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::fmt::{self, Display, Formatter};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use serde::Serialize;

use super::sale::ShopSale;
use super::tally::Step;
use crate::check::{CheckLine, Evidence, Ledgers, Reader, Rules, Violation, check};
use crate::ids::Buyer;
use crate::limits::VIOLATIONS_LISTED_MAX;
use crate::report::table::{milliseconds, right, table};
use crate::report::{checks_table, grouped, ledgers_table};

#[derive(Serialize)]
pub struct WebsiteReport {
    performance: String,
    currency_code: String,
    pub buyers: u32,
    /// Buyers who were connected at one time.
    connected_max: u64,
    has_tls: bool,
    /// All HTTP requests after the sign-in.
    requests: u64,
    seats: u32,
    seats_sold: u32,
    orders: usize,
    /// From the opening until the last buyer had left, and until the last ticket had come.
    sale_s: f64,
    mailed_s: f64,
    /// Responses with `X-Cache: HIT`.
    cache_hits: u64,
    retry_pages: u64,
    streams_ended: u64,
    pub gave_up: u64,
    errors: BTreeMap<String, u64>,
    steps: BTreeMap<Step, StepTimes>,
    ledgers: Option<Ledgers>,
    checks: Vec<CheckLine>,
    pub violations: Vec<Violation>,
}

#[derive(Serialize)]
struct StepTimes {
    count: u64,
    p50_ms: f64,
    p99_ms: f64,
    max_ms: f64,
}

pub(super) async fn check_sale(
    sale: &ShopSale,
    unmailed: &[Buyer],
    requests_before: u64,
    [sold_after, mailed_after]: [Duration; 2],
) -> anyhow::Result<WebsiteReport> {
    let (names, tally) =
        (sale.names.clone().with_buyer_ids(sale.buyer_ids.lock()[..].into()), &sale.network.tally);
    let mut ledger = std::mem::take(&mut *sale.ledger.lock());
    ledger.end = sale.clock.now();
    let simulator = sale.options.find_simulator().map(|(_, url)| url);
    let reader = Reader {
        wire: &sale.wire,
        names: &names,
        clock: sale.clock,
        patience: sale.options.patience,
        simulator,
        before: &HashSet::new(),
    };
    let state = reader.read(&ledger).await?;
    let mut findings = check(&Evidence {
        ledger: &ledger,
        state: &state,
        rules: &Rules::of(&sale.facts),
        name_of: &|buyer| names.buyer(buyer),
    });

    let (orders, charged) = (
        ledger.paid().count(),
        HashMap::<_, _>::from_iter(state.orders.iter().map(|order| (order.order, order.amount_minor))),
    );
    let wrong = ledger
        .paid()
        .map(|(.., shown)| shown)
        .filter(|shown| charged.get(&shown.order) != Some(&shown.amount_minor));
    findings.add(
        "I3",
        "orders cost what their checkout showed",
        orders as u64,
        wrong.map(|shown| format!("order {} does not cost {}", shown.order.0, shown.amount_minor)).collect(),
    );
    findings.add(
        "shop",
        "each order is mailed with its tickets",
        orders as u64,
        unmailed.iter().map(|&buyer| format!("{} has got no tickets", names.buyer(buyer))).collect(),
    );
    let steps: BTreeMap<_, _> = tally
        .steps
        .lock()
        .iter()
        .map(|(&step, times)| {
            (
                step,
                StepTimes {
                    count: times.count(),
                    p50_ms: times.quantile_ms(0.5),
                    p99_ms: times.quantile_ms(0.99),
                    max_ms: times.max_ms(),
                },
            )
        })
        .collect();
    findings.add(
        "shop",
        "no buyer with a hold gets an error page",
        steps.get(&Step::Checkout).map_or(0, |times| times.count),
        tally.holder_errors.lock().clone(),
    );
    findings.violations.truncate(VIOLATIONS_LISTED_MAX);

    let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    Ok(WebsiteReport {
        performance: names.performance().into(),
        currency_code: sale.facts.performance.currency_code.clone(),
        buyers: sale.count_buyers(),
        connected_max: read(&tally.connected_max),
        has_tls: sale.network.shop.scheme() == "https",
        requests: tally.count_requests() - requests_before,
        seats: sale.seats,
        seats_sold: state.counts.sold,
        orders,
        sale_s: sold_after.as_secs_f64(),
        mailed_s: mailed_after.as_secs_f64(),
        cache_hits: read(&tally.cache_hits),
        retry_pages: read(&tally.retry_pages),
        streams_ended: read(&tally.streams_ended),
        gave_up: read(&tally.gave_up),
        errors: tally.errors.lock().clone(),
        steps,
        ledgers: Ledgers::of(&state.orders, state.others.as_ref()),
        checks: findings.lines,
        violations: findings.violations,
    })
}

impl Display for WebsiteReport {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let [buyers, requests, connected, sold, seats, orders] = [
            self.buyers.into(),
            self.requests,
            self.connected_max,
            self.seats_sold.into(),
            self.seats.into(),
            self.orders as u64,
        ]
        .map(grouped);
        writeln!(f, "{buyers} buyers sent {requests} requests in {:.0} s.", self.sale_s)?;
        writeln!(
            f,
            "At most {connected} were connected at once, {}.",
            if self.has_tls { "each with a TLS handshake of their own" } else { "without TLS" }
        )?;
        writeln!(
            f,
            "{sold} of {seats} seats are sold in {orders} orders. The wait for the last tickets took another {:.0} s.",
            self.mailed_s - self.sale_s
        )?;
        writeln!(
            f,
            "Cache hits: {}. Pages that retried: {}. Streams that ended early: {}. Buyers who gave up: {}.",
            self.cache_hits, self.retry_pages, self.streams_ended, self.gave_up
        )?;
        for (error, count) in &self.errors {
            writeln!(f, "{count} times {error}")?;
        }
        let mut steps = table(&["step", "count", "p50 ms", "p99 ms", "max ms"]);
        for (step, times) in &self.steps {
            let label = serde_json::json!(step).as_str().unwrap_or_default().replace('_', " ");
            steps.add_row(
                [label.into(), right(grouped(times.count))]
                    .into_iter()
                    .chain([times.p50_ms, times.p99_ms, times.max_ms].map(milliseconds).map(right)),
            );
        }
        writeln!(f, "{steps}")?;
        if let Some(ledgers) = &self.ledgers {
            writeln!(f, "{}", ledgers_table(&self.currency_code, ledgers))?;
        }
        writeln!(
            f,
            "{}",
            checks_table(self.checks.iter().map(|line| (
                line.id,
                line.description,
                line.checked,
                line.violations
            )))
        )?;
        self.violations
            .iter()
            .try_for_each(|Violation { id, detail }| writeln!(f, "VIOLATION {id}: {detail}"))
    }
}
