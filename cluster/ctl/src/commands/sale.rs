//! `pause`, `resume` and `cancel`.

use earlybird_proto::v1::{CancelPerformanceRequest, PauseSaleRequest, ResumeSaleRequest};
use uuid::Uuid;

use crate::cli::Manner;
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::output::Output;
use crate::rows::{Cancellation, Sale};

pub(crate) async fn pause(on: &Node, manner: Manner, request: PauseSaleRequest) -> Result<(), Failure> {
    confirm(manner, &format!("Stop selling {}?", short(&request.performance)))?;
    on.admin().pause_sale(on.quick(request.clone())).await?;
    manner.output.print(&Sale::paused(&request.performance, request.reason))
}

pub(crate) async fn resume(on: &Node, output: Output, performance: String) -> Result<(), Failure> {
    let request = ResumeSaleRequest { performance, request_id: Uuid::new_v4().to_string() };
    on.admin().resume_sale(on.quick(request.clone())).await?;
    output.print(&Sale::resumed(&request.performance))
}

pub(crate) async fn cancel(
    on: &Node,
    manner: Manner,
    performance: &str,
    reason: String,
) -> Result<(), Failure> {
    let question = format!("End the sale of {} permanently and refund its buyers?", short(performance));
    confirm(manner, &question)?;
    let request = CancelPerformanceRequest { name: performance.to_owned(), reason };
    let cancelled = on.admin().cancel_performance(on.quick(request)).await?.into_inner();
    manner.output.print(&Cancellation::new(performance, cancelled))
}
