//! Commands that only look.

use std::collections::HashSet;

use earlybird_proto::v1::{GetClusterRequest, ListAdminCallsRequest, ListPlacementsRequest, Placement};

use super::catalog::read_performances;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Output;
use crate::rows::{Calls, Placements, Status};

/// The most that a page may have.
const PAGE_SIZE: i32 = 1_000;

pub(crate) async fn status(on: &Node, output: Output) -> Result<(), Failure> {
    output.print(&read_cluster(on).await?)
}

pub(crate) async fn performances(on: &Node, output: Output, node: Option<String>) -> Result<(), Failure> {
    let placements = read_placements(on, node.unwrap_or_default()).await?;
    output.print(&Placements::new(placements, &read_paused(on).await?))
}

/// The names of the performances whose sale is paused.
async fn read_paused(on: &Node) -> Result<HashSet<String>, Failure> {
    let paused = read_performances(on).await?.into_iter().filter(|performance| performance.pause.is_some());
    Ok(paused.map(|performance| performance.name).collect())
}

pub(crate) async fn calls(on: &Node, output: Output, limit: u32) -> Result<(), Failure> {
    let limit = usize::try_from(limit).unwrap_or(usize::MAX);
    let (mut calls, mut page_token) = (Vec::new(), String::new());
    while calls.len() < limit {
        let page_size = PAGE_SIZE.min(i32::try_from(limit - calls.len()).unwrap_or(PAGE_SIZE));
        let request = ListAdminCallsRequest { page_size, page_token };
        let page = on.admin().list_admin_calls(on.quick(request)).await?.into_inner();
        calls.extend(page.calls);
        page_token = page.next_page_token;
        if page_token.is_empty() {
            break;
        }
    }
    output.print(&calls.into_iter().collect::<Calls>())
}

pub(super) async fn read_cluster(on: &Node) -> Result<Status, Failure> {
    Ok(on.cluster().get_cluster(on.quick(GetClusterRequest {})).await?.into_inner().into())
}

/// All performances of a node; of all nodes if it is empty.
pub(super) async fn read_placements(on: &Node, node: String) -> Result<Vec<Placement>, Failure> {
    let mut request = ListPlacementsRequest { node, page_size: PAGE_SIZE, page_token: String::new() };
    let mut placements = Vec::new();
    loop {
        let page = on.cluster().list_placements(on.quick(request.clone())).await?.into_inner();
        placements.extend(page.placements);
        if page.next_page_token.is_empty() {
            return Ok(placements);
        }
        request.page_token = page.next_page_token;
    }
}
