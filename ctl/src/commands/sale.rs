//! `pause`, `resume` and `cancel`.

use earlybird_proto::Reason;
use earlybird_proto::v1::{CancelPerformanceRequest, PauseSaleRequest, ResumeSaleRequest};
use jiff::Timestamp;
use uuid::Uuid;

use super::catalog::read_performance;
use super::jobs::{follow, require_success, should_wait};
use super::target::Target;
use crate::cli::{Manner, Waiting};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{id_of, short};
use crate::output::Output;
use crate::rows::{Cancellation, Sale};

pub(crate) async fn pause(
    on: &Node,
    manner: Manner,
    typed: &str,
    reason: String,
    holds_wait: bool,
) -> Result<(), Failure> {
    let target = Target::find(on, typed).await?;
    confirm(manner, &format!("Stop selling {}?", target.describe()))?;
    let pause = async |name: &str| {
        let (performance, request_id) = (name.to_owned(), Uuid::new_v4().to_string());
        let request = PauseSaleRequest { performance, reason: reason.clone(), request_id, holds_wait };
        on.call(request).await?;
        Ok(Sale::paused(name, reason.clone()))
    };
    target
        .change_each(manner.output, &[Reason::SalePaused, Reason::PerformanceCancelled], pause)
        .await
        .map(drop)
}

pub(crate) async fn resume(on: &Node, output: Output, typed: &str) -> Result<(), Failure> {
    let resume = async |name: &str| {
        let request =
            ResumeSaleRequest { performance: name.to_owned(), request_id: Uuid::new_v4().to_string() };
        on.call(request).await?;
        Ok(Sale::resumed(name))
    };
    let harmless = [Reason::SaleNotPaused, Reason::PerformanceCancelled];
    Target::find(on, typed).await?.change_each(output, &harmless, resume).await.map(drop)
}

pub(crate) async fn cancel(
    on: &Node,
    manner: Manner,
    typed: &str,
    reason: String,
    waiting: Waiting,
) -> Result<(), Failure> {
    let target = without_started(on, Target::find(on, typed).await?).await?;
    confirm(manner, &format!("End the sale of {} permanently and refund the buyers?", target.describe()))?;
    let cancel = async |name: &str| {
        let request = CancelPerformanceRequest { name: name.to_owned(), reason: reason.clone() };
        Ok(Cancellation::new(name, on.call(request).await?))
    };
    let mut outcome = Ok(());
    for cancelled in target.change_each(manner.output, &[], cancel).await? {
        if should_wait(manner, waiting) {
            outcome = outcome.and(require_success(&follow(on, cancelled.job()).await?));
        } else if manner.output == Output::Table {
            eprintln!("To follow the refunds: earlybirdctl jobs wait {}", id_of(cancelled.job()));
        }
    }
    outcome
}

/// Cancelling a show must not refund the evenings that were played.
async fn without_started(on: &Node, target: Target) -> Result<Target, Failure> {
    let Target::Show { name, performances: all } = target else { return Ok(target) };
    let mut performances = Vec::new();
    for performance in all {
        let start_time = read_performance(on, &performance).await?.start_time;
        if start_time.is_some_and(|start| start.seconds <= Timestamp::now().as_second()) {
            eprintln!("skipped {}: it has started; to cancel it, name it alone", short(&performance));
        } else {
            performances.push(performance);
        }
    }
    if performances.is_empty() {
        return Err(Failure::failed(format!("all performances of {name} have started")));
    }
    Ok(Target::Show { name, performances })
}
