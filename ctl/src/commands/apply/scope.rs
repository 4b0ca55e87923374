//! The `performances` that access codes or a campaign of a file are valid for.

use std::collections::BTreeSet;

use earlybird_proto::names::of_performance;
use earlybird_proto::v1::GetPerformanceRequest;
use tonic::Code;

use super::steps::Review;
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{SaleFile, Section};

pub(super) const PERFORMANCES_MAX: usize = 1_000;

/// Turns ids into names of the API, each once. A performance wins over a show with the same id, as on the command line.
pub(super) async fn find_scope(
    on: &Node,
    file: &SaleFile,
    section: &Section,
    typed: &[String],
    review: &mut Review,
) -> Result<Vec<String>, Failure> {
    let mut names = BTreeSet::new();
    for (index, typed) in typed.iter().enumerate().take(PERFORMANCES_MAX + 1) {
        let id = typed.strip_prefix("performances/").unwrap_or(typed);
        let is_show = |show: &Section| show.id == typed.strip_prefix("shows/").unwrap_or(typed);
        // An id that ends in `--` stands for all performances of an organiser.
        let is_known = id.ends_with("--") || file.performances.iter().any(|performance| performance.id == id);
        if !is_known && !file.performances.is_empty() && file.show.as_ref().is_some_and(is_show) {
            names.extend(file.performances.iter().map(|performance| of_performance(&performance.id)));
            continue;
        }
        let name = of_performance(id);
        if !is_known && !exists(on, &name).await? {
            let cause = format!(
                "there is no performance {typed:?}, and it is not the show of this file's performances"
            );
            section.add_fault(&mut review.faults, &format!("performances[{index}]"), cause);
        }
        names.insert(name);
    }
    if names.len().max(typed.len()) > PERFORMANCES_MAX {
        let cause =
            format!("at most {PERFORMANCES_MAX} performances can be named; leave out performances for all");
        section.add_fault(&mut review.faults, "performances", cause);
    }
    Ok(names.into_iter().collect())
}

async fn exists(on: &Node, name: &str) -> Result<bool, Failure> {
    match on.call(GetPerformanceRequest { name: name.to_owned() }).await {
        Ok(_) => Ok(true),
        Err(status)
            if matches!(status.code(), Code::NotFound | Code::InvalidArgument | Code::PermissionDenied) =>
        {
            Ok(false)
        }
        Err(status) => Err(status.into()),
    }
}
