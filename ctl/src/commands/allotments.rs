//! `allotments`: lists and releases allotments.

use earlybird_proto::Reason;
use earlybird_proto::v1::{AllotmentStatus, ListAllotmentsRequest, ReleaseAllotmentRequest};
use uuid::Uuid;

use super::catalog::{VenueZones, read_performance};
use super::retry::call_until_known;
use super::target::Target;
use crate::cli::{AllotmentsCommand, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::{AllotmentRow, ReleasedAllotment};

pub(super) async fn allotments(on: &Node, manner: Manner, command: AllotmentsCommand) -> Result<(), Failure> {
    match command {
        AllotmentsCommand::List { target } => {
            list(on, manner.output, &Target::find(on, &target).await?).await
        }
        AllotmentsCommand::Release { target, allotment } => {
            release(on, manner, &Target::find(on, &target).await?, &allotment).await
        }
    }
}

async fn list(on: &Node, output: Output, target: &Target) -> Result<(), Failure> {
    let (mut zones, mut rows) = (VenueZones::default(), Vec::new());
    for performance in target.performances() {
        let zone = zones.read(on, &read_performance(on, performance).await?.venue).await?;
        let found = read_allotments(on, performance).await?;
        rows.extend(found.into_iter().map(|allotment| AllotmentRow::new(performance, allotment, &zone)));
    }
    output.print(&Listing::new(rows, "no allotments"))
}

async fn release(on: &Node, manner: Manner, target: &Target, id: &str) -> Result<(), Failure> {
    let (mut all, mut holders) = (Vec::new(), Vec::new());
    for performance in target.performances() {
        let found = read_allotments(on, performance).await?;
        if found.iter().any(|allotment| allotment.id == id) {
            holders.push(performance.clone());
        }
        all.extend(found);
    }
    if holders.is_empty() {
        let mut ids: Vec<&str> = all.iter().map(|allotment| allotment.id.as_str()).collect();
        ids.sort_unstable();
        ids.dedup();
        let ids = if ids.is_empty() { "none".to_owned() } else { ids.join(", ") };
        let reason = Reason::AllotmentNotFound;
        let text = format!("there is no allotment {id} ({}); the allotments are {ids}", reason.as_str_name());
        return Err(Failure::NotFound(reason, text));
    }
    // The dates of a show that lack the allotment are left out.
    let target = match target {
        Target::Show { name, .. } => &Target::Show { name: name.clone(), performances: holders },
        performance => performance,
    };
    let free: usize =
        all.iter().filter(|allotment| allotment.id == id).map(|allotment| allotment.free_seats.len()).sum();
    confirm(
        manner,
        &format!("Release {id} of {}, with {free} free seats, to the public for good?", target.describe()),
    )?;
    let release = async |performance: &str| {
        let request = ReleaseAllotmentRequest {
            performance: performance.to_owned(),
            allotment: id.to_owned(),
            request_id: Uuid::new_v4().to_string(),
        };
        call_until_known(on, &request).await?;
        Ok(ReleasedAllotment::new(performance, id))
    };
    target.change_each(manner.output, &[Reason::PerformanceCancelled], release).await.map(drop)
}

async fn read_allotments(on: &Node, performance: &str) -> Result<Vec<AllotmentStatus>, Failure> {
    let request = ListAllotmentsRequest { parent: performance.to_owned(), ..Default::default() };
    Ok(on.call(request).await?.allotments)
}
