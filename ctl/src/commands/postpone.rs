//! `postpone`.

use earlybird_proto::v1::PostponePerformanceRequest;
use prost_types::Timestamp;
use uuid::Uuid;

use super::catalog::{VenueZones, read_performance};
use super::retry::call_until_known;
use crate::cli::{Manner, PostponeTerms};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::rows::{Postponed, write_local};
use crate::sale_file::read_time;

pub(super) async fn postpone(on: &Node, manner: Manner, terms: PostponeTerms) -> Result<(), Failure> {
    let present = read_performance(on, &terms.performance).await?;
    let zone = VenueZones::default().require(on, &present.venue).await?;
    let read = |flag: &str, text: &str| {
        let time = read_time(text, &zone).map_err(|cause| Failure::usage(format!("--{flag}: {cause}")))?;
        Ok::<_, Failure>(Timestamp { seconds: time.as_second(), nanos: 0 })
    };
    let request = PostponePerformanceRequest {
        name: terms.performance,
        start_time: Some(read("to", &terms.to)?),
        reason: terms.reason,
        full_refund_close_time: terms.refunds_until.map(|text| read("refunds-until", &text)).transpose()?,
        etag: present.etag,
        request_id: Uuid::new_v4().to_string(),
    };
    let [from, to] = [present.start_time, request.start_time].map(|time| write_local(time, &zone));
    confirm(
        manner,
        &format!("Move {} from {from} to {to}, and offer its buyers a full refund?", short(&request.name)),
    )?;
    let moved = call_until_known(on, &request).await?;
    manner.output.print(&Postponed::new(&moved, &zone))
}
