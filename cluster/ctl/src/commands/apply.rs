//! `apply`.
//!
//! ```text
//! file ──► compare with what there is ──► ask ──► the venue ──► its performances ──► their show
//! ```
//!
//! Whatever was made is not made again. So if the command is cut off, or a node refuses a performance, it goes on from there next time.

mod show;
mod terms;

use earlybird_proto::v1::{
    CreatePerformanceRequest, GetPerformanceRequest, GetVenueRequest, ImportVenueRequest, Performance,
    UpdatePerformanceRequest, UpdateVenueRequest, Venue,
};
use prost_types::FieldMask;
use tonic::{Code, Response, Status};
use uuid::Uuid;

use self::show::{compare_show, put_show};
use self::terms::change_performance;
use crate::cli::Manner;
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::Shown as _;
use crate::rows::Changes;
use crate::sale_file::{FieldChange, SaleFile, Section};

/// What a performance has for good.
const FIXED_FIELDS: [&str; 3] = ["currency_code", "hold_ack", "venue"];

/// A performance as the file wants it.
struct WantedPerformance<'f> {
    section: &'f Section,
    /// As there is one, it is changed.
    exists: bool,
    wanted: Performance,
    changes: Vec<FieldChange>,
}

pub(crate) async fn apply(
    on: &Node,
    manner: Manner,
    file: &SaleFile,
    is_dry_run: bool,
) -> Result<(), Failure> {
    // 1. Compare everything before anything is changed.
    let (venue, venue_changes) = compare_venue(on, file).await?;
    let mut performances = Vec::new();
    for section in &file.performances {
        performances.push(compare_performance(on, file, section).await?);
    }
    let show = compare_show(on, file).await?;
    let mut changes = Changes::default();
    changes.add(&name_of_venue(file), venue_changes);
    for WantedPerformance { section, changes: more, .. } in &performances {
        changes.add(&name_of_performance(section), more.clone());
    }
    if let Some(show) = &show {
        changes.add(&show.name(), show.changes.clone());
    }
    if is_dry_run || changes.is_empty() {
        return manner.output.print(&changes);
    }
    // 2. Ask.
    if !manner.yes {
        eprintln!("{}", changes.text());
    }
    confirm(manner, "Make these changes?")?;
    // 3. Make them.
    let mut done = Vec::new();
    let made = async {
        let venue = match venue {
            Some(venue) => venue,
            None => import_venue(on, file).await?,
        };
        update_venue(on, file, &venue).await?;
        done.push(name_of_venue(file));
        for performance in performances {
            let name = name_of_performance(performance.section);
            put_performance(on, file, performance).await?;
            done.push(name);
        }
        match show {
            Some(show) => put_show(on, file, show).await,
            None => Ok(()),
        }
    };
    if let Err(failure) = made.await {
        if !done.is_empty() {
            eprintln!("As the file says by now: {}. Apply it again for the rest.", done.join(", "));
        }
        return Err(failure);
    }
    manner.output.print(&changes)
}

fn name_of_venue(file: &SaleFile) -> String {
    earlybird_proto::names::of_venue(&file.venue.id)
}

fn name_of_performance(section: &Section) -> String {
    earlybird_proto::names::of_performance(&section.id)
}

/// What was found, if there is such a thing.
fn found<T>(answer: Result<Response<T>, Status>) -> Result<Option<T>, Failure> {
    match answer {
        Ok(found) => Ok(Some(found.into_inner())),
        Err(status) if status.code() == Code::NotFound => Ok(None),
        Err(status) => Err(status.into()),
    }
}

fn request_id() -> String {
    Uuid::new_v4().to_string()
}

/// The fields of a message that these changes are about.
fn mask(changes: &[FieldChange]) -> Option<FieldMask> {
    let mut paths: Vec<String> = changes.iter().map(|change| change.outer_field().to_owned()).collect();
    paths.dedup();
    Some(FieldMask { paths })
}

/// The venue that there is, and what the file changes of it.
async fn compare_venue(on: &Node, file: &SaleFile) -> Result<(Option<Venue>, Vec<FieldChange>), Failure> {
    let request = GetVenueRequest { name: name_of_venue(file) };
    let present = found(on.catalog().get_venue(on.quick(request)).await)?;
    let before = present.clone().unwrap_or_default();
    let after = file.change(&file.venue, &before)?;
    let mut changes = file.compare(&file.venue, &before, &after)?;
    if present.is_none() {
        let bytes = file.seating_plan()?.len();
        let after = format!("{bytes} bytes");
        changes.push(FieldChange { field: "seating_plan".to_owned(), before: String::new(), after });
    }
    Ok((present, changes))
}

async fn import_venue(on: &Node, file: &SaleFile) -> Result<Venue, Failure> {
    let request = ImportVenueRequest {
        venue_id: file.venue.id.clone(),
        seating_plan: file.seating_plan()?.into(),
        request_id: request_id(),
    };
    let imported = on.catalog().import_venue(on.patient(request)).await;
    Ok(imported.map_err(|status| file.refusal(&file.venue, status))?.into_inner())
}

async fn update_venue(on: &Node, file: &SaleFile, present: &Venue) -> Result<(), Failure> {
    let wanted = file.change(&file.venue, present)?;
    let changes = file.compare(&file.venue, present, &wanted)?;
    if changes.is_empty() {
        return Ok(());
    }
    let request =
        UpdateVenueRequest { venue: Some(wanted), update_mask: mask(&changes), request_id: request_id() };
    let updated = on.catalog().update_venue(on.quick(request)).await;
    updated.map(drop).map_err(|status| file.refusal(&file.venue, status))
}

async fn compare_performance<'f>(
    on: &Node,
    file: &SaleFile,
    section: &'f Section,
) -> Result<WantedPerformance<'f>, Failure> {
    let request = GetPerformanceRequest { name: name_of_performance(section) };
    let present = found(on.catalog().get_performance(on.quick(request)).await)?;
    let exists = present.is_some();
    let (before, wanted) = change_performance(file, section, present.unwrap_or_default())?;
    let changes = file.compare(section, &before, &wanted)?;
    let fixed = changes.iter().find(|change| exists && FIXED_FIELDS.contains(&change.outer_field()));
    if let Some(FieldChange { field, before, .. }) = fixed {
        return Err(file.fault(section, field, format!("{field} is {before} and cannot change")));
    }
    Ok(WantedPerformance { section, exists, wanted, changes })
}

async fn put_performance(
    on: &Node,
    file: &SaleFile,
    performance: WantedPerformance<'_>,
) -> Result<(), Failure> {
    let WantedPerformance { section, exists, wanted, changes } = performance;
    if changes.is_empty() {
        return Ok(());
    }
    let put = if exists {
        // It has the etag that was read: what somebody else has changed since then was not shown, and is not overwritten.
        let request = UpdatePerformanceRequest {
            performance: Some(wanted),
            update_mask: mask(&changes),
            request_id: request_id(),
        };
        on.admin().update_performance(on.quick(request)).await
    } else {
        let request = CreatePerformanceRequest {
            performance_id: section.id.clone(),
            performance: Some(wanted),
            request_id: request_id(),
        };
        on.catalog().create_performance(on.quick(request)).await
    };
    put.map(drop).map_err(|status| file.refusal(section, status))
}
