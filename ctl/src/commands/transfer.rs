//! Commands that move buckets: `rebalance` and `drain`.

use earlybird_proto::v1::{
    ApplyRebalanceRequest, DrainNodeRequest, PlanRebalanceRequest, TransferProgress, TransferSummary,
    apply_rebalance_response, drain_node_response,
};
use tonic::Streaming;

use crate::cli::{Manner, MoveLimit, Pace};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::{Output, Shown as _, progress};
use crate::rows::{MoveRow, Plan, Transfer};

/// `rebalance plan`.
pub(crate) async fn plan(on: &Node, output: Output, limit: MoveLimit) -> Result<(), Failure> {
    output.print(&read_plan(on, limit).await?)
}

/// `rebalance apply`.
pub(crate) async fn apply(on: &Node, manner: Manner, limit: MoveLimit, pace: Pace) -> Result<(), Failure> {
    if !manner.yes {
        let plan = read_plan(on, limit).await?;
        if plan.moves.is_empty() {
            return manner.output.print(&plan);
        }
        eprintln!("{}", plan.text());
        confirm(manner, "Move them?")?;
    }
    let request = ApplyRebalanceRequest { max_moves: max_moves(limit), concurrency: pace.concurrency };
    let stream = on.cluster().apply_rebalance(on.patient(request)).await?.into_inner();
    let transfer = follow_moves(stream, |response| {
        Some(match response.event? {
            apply_rebalance_response::Event::Plan(plan) => Step::Begun(plan.moves.len() as u64),
            apply_rebalance_response::Event::Progress(progress) => Step::Moved(progress),
            apply_rebalance_response::Event::Summary(summary) => Step::Ended(summary),
        })
    });
    print_transfer(manner.output, &transfer.await?)
}

pub(crate) async fn drain(on: &Node, manner: Manner, name: String, pace: Pace) -> Result<(), Failure> {
    confirm(manner, &format!("Move everything off {}?", short(&name)))?;
    let request = DrainNodeRequest { name, concurrency: pace.concurrency };
    let stream = on.cluster().drain_node(on.patient(request)).await?.into_inner();
    let transfer = follow_moves(stream, |response| {
        Some(match response.event? {
            drain_node_response::Event::Progress(progress) => Step::Moved(progress),
            drain_node_response::Event::Summary(summary) => Step::Ended(summary),
        })
    });
    print_transfer(manner.output, &transfer.await?)
}

async fn read_plan(on: &Node, limit: MoveLimit) -> Result<Plan, Failure> {
    let request = PlanRebalanceRequest { max_moves: max_moves(limit) };
    Ok(on.call(request).await?.into())
}

/// As many as it takes is 0 for the API.
fn max_moves(limit: MoveLimit) -> u32 {
    limit.max_moves.unwrap_or_default()
}

fn print_transfer(output: Output, transfer: &Transfer) -> Result<(), Failure> {
    output.print(transfer)?;
    match transfer.failed {
        0 => Ok(()),
        count => Err(Failure::failed(format!("{count} moves failed; run the command again to retry them"))),
    }
}

/// What a stream of moves says.
enum Step {
    Begun(u64),
    Moved(TransferProgress),
    Ended(TransferSummary),
}

/// Shows the progress of moves until they end.
async fn follow_moves<T>(
    mut stream: Streaming<T>,
    step: impl Fn(T) -> Option<Step>,
) -> Result<Transfer, Failure> {
    let bar = progress(0, "moving {wide_bar} {pos}/{len}  {msg} {elapsed}");
    let mut failures = Vec::new();
    let outcome = loop {
        match stream.message().await {
            Ok(Some(message)) => match step(message) {
                Some(Step::Begun(moves)) => bar.set_length(moves),
                Some(Step::Moved(progress)) => {
                    bar.set_length(progress.total.into());
                    bar.set_position(progress.done.into());
                    bar.set_message(format!("{} failed", progress.failed));
                    failures.extend(MoveRow::failed(progress));
                }
                Some(Step::Ended(summary)) => break Ok(Transfer::new(summary, failures)),
                // A later release may say more than this one understands.
                None => {}
            },
            Ok(None) => {
                break Err(Failure::Unreachable(
                    "the node closed the stream before the operation finished".to_owned(),
                ));
            }
            Err(status) => break Err(status.into()),
        }
    };
    bar.finish_and_clear();
    outcome
}
