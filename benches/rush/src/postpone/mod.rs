//! An opening that is put off at the last moment, while everybody waits for it.
//!
//! ```text
//!  connect ──► put off ──► the first opening: all try ──► seconds before the new one: all try again ──► it opens
//! ```
//!
//! Before the new time nobody may buy, each watch must tell that time at once, and whoever tries must hear that the sale is not open, and
//! nothing else.

mod queue;

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_proto::time;
use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::v1::{Performance, SalePhase, UpdatePerformanceRequest};
use futures::future::{BoxFuture, try_join_all};
use prost_types::FieldMask;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::clock::unix_ms;
use crate::command::Names;
use crate::connect::{Dialer, Wire, admin};
use crate::house;
use crate::limits::BUYERS_MAX;
use crate::options::{House, OnsaleOptions};
use queue::{Answers, Queue};

/// How long before the first opening it is put off.
const NOTICE: Duration = Duration::from_secs(3);
/// How long the sale is open then.
const OPEN_FOR_MS: u64 = 24 * 3_600 * 1_000;
/// The shortest delay: everybody tries twice in it.
const PUT_OFF_BY_MIN: Duration = Duration::from_secs(4);

#[derive(Clone, Debug)]
pub struct PostponeOptions {
    /// URIs of the nodes; connections are spread over them.
    pub endpoints: Vec<String>,
    /// A JWT of an administrator, sent with every call. It must be good for longer than the run.
    pub token: Option<String>,
    /// Where the performance is made. It cannot be one that exists.
    pub house: House,
    pub buyers: u32,
    /// Each has its share of the buyers, and watches the seat map.
    pub connections: usize,
    /// From the beginning until the first opening: everybody connects in this time.
    pub lead: Duration,
    pub put_off_by: Duration,
}

/// What everybody waits for.
#[derive(Clone, Copy, Debug)]
struct Sale {
    /// When it was to open, in milliseconds since 1970.
    first_ms: u64,
    /// When it does.
    new_ms: u64,
    /// In seats.
    capacity: u32,
    hold_ttl_ms: u64,
}

/// What everybody has heard.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PostponeReport {
    /// Watches that told the new time.
    pub told: usize,
    /// How long the slowest of them took, from when the change was acknowledged.
    pub told_within: Duration,
    /// Watches that did not tell it.
    pub untold: usize,
    /// Holds that were refused since the sale was not open.
    pub refused: u64,
    /// Holds that were made before it was.
    pub early: u64,
    /// All other answers before that, by reason.
    pub others: BTreeMap<&'static str, u64>,
    /// Holds that were made once it was open.
    pub held: u64,
}

impl PostponeOptions {
    fn validate(&self) -> anyhow::Result<()> {
        ensure!(!matches!(self.house, House::Performance(_)), "--venue or --plan is needed");
        ensure!((1..=10_000).contains(&self.connections), "--connections: 1 to 10000 are accepted");
        let (fewest, most) = (self.connections as u64, BUYERS_MAX);
        ensure!(
            (fewest..=most).contains(&u64::from(self.buyers)),
            "--buyers: {} is not between --connections ({fewest}) and {most}",
            self.buyers
        );
        ensure!(self.lead > 2 * NOTICE, "--lead: more than {:?} are needed", 2 * NOTICE);
        ensure!(self.put_off_by >= PUT_OFF_BY_MIN, "--by: at least {PUT_OFF_BY_MIN:?} are needed");
        Ok(())
    }
}

/// Runs it to its end, which is when the sale has opened.
///
/// The future is boxed so that it is compiled here, and not once more in each program that awaits it.
///
/// # Errors
/// When the options are wrong, or the server cannot be reached or ends a session.
pub fn run(options: PostponeOptions) -> BoxFuture<'static, anyhow::Result<PostponeReport>> {
    Box::pin(put_off(options))
}

async fn put_off(options: PostponeOptions) -> anyhow::Result<PostponeReport> {
    options.validate()?;
    let dialer = Dialer::new(&options.endpoints, options.token.as_deref())?;
    let wire = dialer.channel(0);
    let (mark, _) = uuid::Uuid::new_v4().as_u64_pair();
    // 1. Have everybody wait for the first opening.
    let made = OnsaleOptions { presale: Duration::ZERO, ..OnsaleOptions::new("", options.house.clone()) };
    let facts = house::prepare(&wire, &made, mark).await?;
    let performance = &facts.performance.name;
    let first_ms = unix_ms() + millis(options.lead);
    let sale = Sale {
        first_ms,
        new_ms: first_ms + millis(options.put_off_by),
        capacity: facts.capacity(),
        hold_ttl_ms: millis(facts.hold_ttl),
    };
    set_opening(&wire, performance, first_ms).await?;
    let names = Names::new(performance.clone(), mark, 0, String::new());
    let buyers_each = options.buyers.div_ceil(options.connections as u32);
    let queues = (0..options.connections).map(|index| {
        let first = (index as u32 * buyers_each).min(options.buyers);
        let buyers = first..(first + buyers_each).min(options.buyers);
        Queue::open(dialer.channel(index), names.clone(), buyers, sale)
    });
    let queues = try_join_all(queues).await.context("not everybody can wait")?;
    let notice_ms = first_ms - millis(NOTICE);
    ensure!(unix_ms() < notice_ms, "--lead: connecting took longer");
    let mut waiting = JoinSet::new();
    for queue in queues {
        waiting.spawn(queue.wait());
    }
    // 2. Put it off at the last moment.
    sleep_until_ms(notice_ms).await;
    set_opening(&wire, performance, sale.new_ms).await?;
    let put_off_at = Instant::now();
    ensure!(unix_ms() < first_ms, "the sale opened before the server had put it off");
    // 3. Add up what everybody has heard.
    let mut report = PostponeReport::default();
    while let Some(heard) = waiting.join_next().await {
        let (told_at, answers) = heard.context("a connection failed")??;
        report.add(told_at.map(|at| at.saturating_duration_since(put_off_at)), answers);
    }
    Ok(report)
}

/// Has a performance sold to everybody from then on.
async fn set_opening(wire: &Wire, performance: &str, open_ms: u64) -> anyhow::Result<()> {
    let phase = SalePhase {
        kind: Kind::General.into(),
        open_time: Some(time::timestamp(open_ms)),
        close_time: Some(time::timestamp(open_ms + OPEN_FOR_MS)),
        ..SalePhase::default()
    };
    let performance =
        Performance { name: performance.to_owned(), phases: vec![phase], ..Performance::default() };
    let request = UpdatePerformanceRequest {
        performance: Some(performance),
        update_mask: Some(FieldMask { paths: vec!["phases".to_owned()] }),
        request_id: uuid::Uuid::new_v4().to_string(),
        correction: false,
    };
    admin(wire).update_performance(request).await.context("the opening cannot be changed")?;
    Ok(())
}

async fn sleep_until_ms(at_ms: u64) {
    tokio::time::sleep(Duration::from_millis(at_ms.saturating_sub(unix_ms()))).await;
}

fn millis(span: Duration) -> u64 {
    u64::try_from(span.as_millis()).unwrap_or(u64::MAX)
}

impl PostponeReport {
    fn add(&mut self, told_after: Option<Duration>, answers: Answers) {
        match told_after {
            Some(after) => {
                self.told += 1;
                self.told_within = self.told_within.max(after);
            }
            None => self.untold += 1,
        }
        self.refused += answers.refused;
        self.early += answers.early;
        self.held += answers.held;
        for (reason, count) in answers.others {
            *self.others.entry(reason).or_default() += count;
        }
    }

    /// What must hold and did not.
    pub fn faults(&self, told_within_max: Duration) -> Vec<String> {
        let mut faults = Vec::new();
        if self.early > 0 {
            faults.push(format!("{} holds were made before the new time", self.early));
        }
        if self.untold > 0 {
            faults.push(format!("{} watches did not tell the new time", self.untold));
        }
        if self.told_within > told_within_max {
            faults.push(format!("a watch told it after {:?}", self.told_within));
        }
        let others = self.others.iter();
        faults.extend(others.map(|(reason, count)| format!("{count} holds heard {reason} before it")));
        if self.held == 0 {
            faults.push("nobody could buy once it had come".to_owned());
        }
        faults
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_value_names_its_flag() {
        let check = |change: fn(&mut PostponeOptions), flag: &str| {
            let mut options = PostponeOptions {
                endpoints: vec!["http://127.0.0.1:1".into()],
                token: None,
                house: House::Venue("v".into()),
                buyers: 100_000,
                connections: 300,
                lead: Duration::from_secs(30),
                put_off_by: Duration::from_secs(600),
            };
            assert!(options.validate().is_ok());
            change(&mut options);
            assert!(options.validate().is_err_and(|error| error.to_string().contains(flag)), "{flag}");
        };
        check(|o| o.house = House::Performance("gala".into()), "--venue");
        check(|o| o.connections = 0, "--connections");
        check(|o| o.buyers = 299, "--buyers");
        check(|o| o.lead = Duration::from_secs(6), "--lead");
        check(|o| o.put_off_by = Duration::from_secs(3), "--by");
    }

    #[test]
    fn what_must_not_be_is_named() {
        let mut report = PostponeReport::default();
        let answers = Answers { refused: 9, held: 1, ..Answers::default() };
        report.add(Some(Duration::from_millis(80)), answers);
        assert_eq!(report.faults(Duration::from_secs(1)), Vec::<String>::new());
        assert_eq!(report.faults(Duration::from_millis(79)), ["a watch told it after 80ms"]);
        report.add(None, Answers { early: 2, others: [("SEAT_TAKEN", 3)].into(), ..Answers::default() });
        assert_eq!(
            report.faults(Duration::from_secs(1)),
            [
                "2 holds were made before the new time",
                "1 watches did not tell the new time",
                "3 holds heard SEAT_TAKEN before it"
            ]
        );
    }
}
