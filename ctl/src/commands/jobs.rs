//! `jobs`, and the progress of a job that another command has started.

use std::time::Duration;

use earlybird_proto::v1::job::State;
use earlybird_proto::v1::{CancelJobRequest, GetJobRequest, Job, ListJobsRequest, StartJobRequest};
use earlybird_tables::escape_controls;
use uuid::Uuid;

use super::pages::read_first;
use crate::cli::{JobsCommand, Manner, Waiting};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output, progress};
use crate::rows::{JobRow, describe_progress};

/// Most jobs are short, so the pause between two polls starts small, and grows by half each time.
const POLL_INTERVAL_MIN: Duration = Duration::from_millis(10);
const POLL_INTERVAL_MAX: Duration = Duration::from_millis(250);

pub(super) async fn jobs(on: &Node, manner: Manner, command: JobsCommand) -> Result<(), Failure> {
    match command {
        JobsCommand::List(rows) => {
            let jobs = read_first(on, rows, ListJobsRequest::default()).await?;
            manner.output.print(&Listing::<JobRow>::of(jobs, "no jobs"))
        }
        JobsCommand::Show { job } => manner.output.print(&JobRow::from(read_job(on, &job).await?)),
        JobsCommand::Wait { job } => print_when_ended(on, manner.output, &job).await,
        JobsCommand::Start { kind, arguments, waiting } => {
            let given: String = arguments.iter().map(|(name, value)| format!(" {name}={value}")).collect();
            confirm(manner, &format!("Start the job {kind}{given}? It cannot be undone."))?;
            let (arguments, request_id) = (arguments.into_iter().collect(), Uuid::new_v4().to_string());
            let job = on.call(StartJobRequest { kind, arguments, request_id }).await?;
            print_started(on, manner, waiting, job).await
        }
        JobsCommand::Cancel { job } => {
            let found = read_job(on, &job).await?;
            confirm(manner, &format!("Stop {job} ({})?", describe_progress(&found)))?;
            let stopped = on.call(CancelJobRequest { name: job }).await?;
            manner.output.print(&JobRow::from(stopped))
        }
    }
}

/// A person at the prompt sees the progress. A script passes `--yes`, and waits only if it asks to.
pub(super) fn should_wait(manner: Manner, waiting: Waiting) -> bool {
    waiting.wait || !manner.yes
}

pub(super) async fn print_started(
    on: &Node,
    manner: Manner,
    waiting: Waiting,
    job: Job,
) -> Result<(), Failure> {
    if should_wait(manner, waiting) {
        return print_when_ended(on, manner.output, &job.name).await;
    }
    manner.output.print(&JobRow::from(job))
}

async fn print_when_ended(on: &Node, output: Output, name: &str) -> Result<(), Failure> {
    let job = follow(on, name).await?;
    output.print(&JobRow::from(job.clone()))?;
    require_success(&job)
}

/// Shows a job's progress on the error stream until it ends: as a bar in a terminal, and otherwise as lines.
pub(super) async fn follow(on: &Node, name: &str) -> Result<Job, Failure> {
    watch_job(on, name, |line| eprintln!("{name}: {line}")).await
}

/// Waits until a job ends. A terminal shows a bar. `report` gets the last state, and without a terminal each new one.
pub(super) async fn watch_job(on: &Node, name: &str, report: impl Fn(&str)) -> Result<Job, Failure> {
    let bar = progress(0, "{spinner} {msg} {wide_bar} {elapsed}  (Ctrl-C leaves the job running)");
    let (mut shown, mut interval) = (String::new(), POLL_INTERVAL_MIN);
    loop {
        let job = read_job(on, name).await.inspect_err(|_| bar.finish_and_clear())?;
        let line = escape_controls(&describe_progress(&job));
        let has_ended = !matches!(job.state(), State::Pending | State::Running);
        if has_ended {
            bar.finish_and_clear();
        }
        if (has_ended || bar.is_hidden()) && line != shown {
            report(&line);
        }
        if has_ended {
            return Ok(job);
        }
        bar.set_length(job.total.unwrap_or(u64::MAX));
        bar.set_position(job.done);
        bar.set_message(line.clone());
        shown = line;
        tokio::time::sleep(interval).await;
        interval = (interval * 3 / 2).min(POLL_INTERVAL_MAX);
    }
}

pub(super) fn require_success(job: &Job) -> Result<(), Failure> {
    match job.state() {
        State::Succeeded => Ok(()),
        State::Cancelled => Err(Failure::failed(format!("{} was stopped", job.name))),
        _ => Err(Failure::failed(format!("{} failed: {}", job.name, job.error))),
    }
}

async fn read_job(on: &Node, name: &str) -> Result<Job, Failure> {
    Ok(on.call(GetJobRequest { name: name.to_owned() }).await?)
}
