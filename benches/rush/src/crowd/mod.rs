//! Plays a crowd through an on-sale in compressed time, once with a waiting room and once without.
//!
//! The buyers of [`crate::onsale`] send requests at a given rate, to load the node. These buyers behave as people do: they look at the
//! seat map, think, click and pay. So the result describes the sale, and not the node's speed.

mod hall;
mod outcome;
mod people;
mod play;
pub mod queue;
pub mod terms;
mod text;

use std::time::Duration;

use anyhow::{Context, ensure};
use futures::future::BoxFuture;

use crate::connect::Dialer;
use crate::limits::BUYERS_MAX;
use crate::sellout::find_violations;
use hall::SeatView;
pub use outcome::{Comparison, CrowdOutcome};
use play::{Play, Script};
use terms::{Production, SaleTerms};

/// The fastest that a room can tick is every 10 ms.
const COMPRESS_MAX: f64 = 100.0;
/// The audit's invariant that holds expire in time. A busy machine breaks it.
const EXPIRY_IN_TIME: &str = "I5";

#[derive(Clone, Copy, Debug)]
pub struct CrowdOptions {
    /// The number of buyers, including the no-shows.
    pub buyers: u32,
    /// How many times faster than in life the sale runs. If not set, it is chosen from the size of the sale.
    pub compress: Option<f64>,
    /// The sale time after which a run ends at the latest.
    pub until: Duration,
    /// The payments per second that the provider accepts; none for no limit.
    pub payment_rate: Option<u32>,
    /// The messages per second that the mail server accepts; none for no limit.
    pub mail_rate: Option<f64>,
    pub seed: u64,
}

impl CrowdOptions {
    pub fn new(buyers: u32) -> Self {
        Self {
            buyers,
            compress: None,
            until: Duration::from_secs(90 * 60),
            payment_rate: None,
            mail_rate: None,
            seed: 1,
        }
    }

    /// # Errors
    /// An option is out of its range.
    pub fn validate(&self) -> anyhow::Result<()> {
        ensure!((1..=BUYERS_MAX).contains(&self.buyers.into()), "--buyers: must be from 1 to {BUYERS_MAX}");
        let is_in_range = |compress| (1.0..=COMPRESS_MAX).contains(&compress);
        ensure!(self.compress.is_none_or(is_in_range), "--compress: must be from 1 to {COMPRESS_MAX}");
        ensure!(
            self.mail_rate.is_none_or(|rate| (0.01..=1e6).contains(&rate)),
            "--mail-rate: must be from 0.01 to 1000000"
        );
        ensure!(self.payment_rate != Some(0), "--payment-rate: must be at least 1");
        ensure!((60..=86_400).contains(&self.until.as_secs()), "--until: must be from 1m to 24h");
        Ok(())
    }

    /// The ready line's polls grow with the seats, and the burst without a room with the buyers. The default suits two cores.
    fn choose_compression(&self, terms: &SaleTerms, seats: u32) -> anyhow::Result<f64> {
        let most = terms.hold_ttl().min(terms.admission_ttl).as_secs_f64().floor();
        let Some(compress) = self.compress else {
            let bearable = (200_000 / seats).min(4_000_000 / self.buyers).clamp(4, 50);
            return Ok(f64::from(bearable).min(most));
        };
        ensure!(
            compress <= most,
            "--compress: at most {most}, or a hold or an admission would last less than a second"
        );
        Ok(compress)
    }
}

/// Sells two new performances with `terms` to the same crowd. `say` receives lines of progress.
///
/// # Errors
/// An option is wrong, or the node refuses the set-up or goes away. Violations are in the result.
pub fn compare<'a>(
    dialer: &'a Dialer,
    terms: &'a SaleTerms,
    options: CrowdOptions,
    say: &'a (dyn Fn(&str) + Sync),
) -> BoxFuture<'a, anyhow::Result<Comparison>> {
    Box::pin(async move {
        options.validate()?;
        let view = SeatView::read(&dialer.channel(0), &terms.performance).await?;
        let seats = view.capacity();
        let compress = options.choose_compression(terms, seats)?;
        let people = people::generate(options.buyers, &view, terms.party_max(), options.seed);
        let CrowdOptions { until, payment_rate, seed, .. } = options;
        let script = Script { people: &people, terms, compress, until, payment_rate, seed, say };
        say(&format!("With a waiting room, {compress} times faster than in life:"));
        let with_room =
            sell(dialer, script, view.clone(), true).await.context("the sale with a room failed")?;
        say("Without a waiting room:");
        let without_room =
            sell(dialer, script, view, false).await.context("the sale without a room failed")?;
        Ok(Comparison {
            seats,
            buyers: options.buyers,
            compress,
            payment_rate,
            mail_rate: options.mail_rate,
            seed,
            with_room,
            without_room,
        })
    })
}

async fn sell(
    dialer: &Dialer,
    script: Script<'_>,
    view: SeatView,
    has_room: bool,
) -> anyhow::Result<CrowdOutcome> {
    let wire = dialer.channel(0);
    let production = Production::create(&wire, script.terms, script.compress, has_room).await?;
    let numbers = match &production.room {
        Some(room) => queue::draw_numbers(&wire, room, &production.names, script.people.len() as u32).await?,
        None => Vec::new(),
    };
    let mut outcome = Play::open(dialer, script, &production, view, &numbers).await?.run().await?;
    outcome.faults.extend(queue::check_numbers(&numbers));
    for id in find_violations(&wire, &production.names).await? {
        if id == EXPIRY_IN_TIME {
            outcome.is_saturated = true;
        } else {
            outcome.faults.push(format!("the audit finds {id} violated"));
        }
    }
    Ok(outcome)
}
