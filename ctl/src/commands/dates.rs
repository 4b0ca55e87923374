//! `copy` and `publish`.

use earlybird_proto::Reason;
use earlybird_proto::v1::{CopyPerformanceRequest, Performance, UpdatePerformanceRequest};
use prost_types::{FieldMask, Timestamp};
use uuid::Uuid;

use super::catalog::{VenueZones, read_performance};
use super::retry::{call_patiently_until_known, call_until_known};
use super::target::Target;
use crate::cli::{CopyTerms, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::rows::{Publication, write_local};
use crate::sale_file::read_time;

pub(super) async fn copy(on: &Node, manner: Manner, terms: CopyTerms) -> Result<(), Failure> {
    let venue = read_performance(on, &terms.performance).await?.venue;
    let zone = VenueZones::default().require(on, &venue).await?;
    let start = read_time(&terms.to, &zone).map_err(|cause| Failure::usage(format!("--to: {cause}")))?;
    let request = CopyPerformanceRequest {
        name: terms.performance,
        start_time: Some(Timestamp { seconds: start.as_second(), nanos: 0 }),
        performance_id: terms.id.unwrap_or_default(),
        draft: terms.draft,
        request_id: Uuid::new_v4().to_string(),
    };
    confirm(
        manner,
        &format!("Copy {} to {}?", short(&request.name), write_local(request.start_time, &zone)),
    )?;
    let copy = call_patiently_until_known(on, &request).await?;
    for allotment in copy.allotments.iter().filter(|it| it.grades.is_empty() && it.release_time.is_none()) {
        eprintln!(
            "warning: the allotment {} keeps {} seats of the copy from buyers, and the copy is in no ballot",
            allotment.id,
            allotment.seats.len()
        );
    }
    manner.output.print(&Publication { name: copy.name, draft: copy.draft })
}

pub(super) async fn publish(on: &Node, manner: Manner, typed: &str) -> Result<(), Failure> {
    let target = Target::find(on, typed).await?;
    confirm(manner, &format!("Publish {}?", target.describe()))?;
    let publish_date = async |name: &str| {
        if read_performance(on, name).await?.draft {
            let request = UpdatePerformanceRequest {
                performance: Some(Performance { name: name.to_owned(), ..Default::default() }),
                update_mask: Some(FieldMask { paths: vec!["draft".to_owned()] }),
                request_id: Uuid::new_v4().to_string(),
                correction: false,
            };
            call_until_known(on, &request).await?;
        }
        Ok(Publication { name: name.to_owned(), draft: false })
    };
    target.change_each(manner.output, &[Reason::PerformanceCancelled], publish_date).await.map(drop)
}
