//! Commands that only look.

use std::collections::HashSet;

use earlybird_proto::v1::{GetClusterRequest, ListAdminCallsRequest, ListPlacementsRequest, Placement};

use super::catalog::read_performances;
use super::pages::{read_all, read_first};
use crate::cli::RowLimit;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::{CallRow, PlacementRow, Status};

pub(crate) async fn status(on: &Node, output: Output) -> Result<(), Failure> {
    output.print(&read_cluster(on).await?)
}

pub(crate) async fn performances(on: &Node, output: Output, node: Option<String>) -> Result<(), Failure> {
    let placements = read_placements(on, node.unwrap_or_default()).await?;
    output.print(&PlacementRow::list(placements, &read_paused(on).await?))
}

/// The names of the performances whose sale is paused.
async fn read_paused(on: &Node) -> Result<HashSet<String>, Failure> {
    let paused = read_performances(on).await?.into_iter().filter(|performance| performance.pause.is_some());
    Ok(paused.map(|performance| performance.name).collect())
}

pub(crate) async fn calls(on: &Node, output: Output, rows: RowLimit) -> Result<(), Failure> {
    let calls = read_first(on, rows, ListAdminCallsRequest::default()).await?;
    output.print(&Listing::<CallRow>::of(calls, "nothing was changed yet"))
}

pub(super) async fn read_cluster(on: &Node) -> Result<Status, Failure> {
    Ok(on.call(GetClusterRequest {}).await?.into())
}

/// All performances of a node; of all nodes if it is empty.
pub(super) async fn read_placements(on: &Node, node: String) -> Result<Vec<Placement>, Failure> {
    read_all(on, ListPlacementsRequest { node, ..Default::default() }).await
}
