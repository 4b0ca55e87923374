//! Makes the changes of a checked file.

use earlybird_proto::v1::ApplyShowRequest;
use earlybird_proto::v1::planned_resource::Resource;
use uuid::Uuid;

use super::call::call_apply_show;
use super::check::CheckedFile;
use super::request::POSTER;
use crate::commands::jobs::{require_success, watch_job};
use crate::commands::retry::call_patiently_until_known;
use crate::connect::Node;
use crate::failure::Failure;

/// A file without changes is sent too, because the node then remembers its values.
pub(super) async fn submit(on: &Node, checked: &CheckedFile<'_>) -> Result<(), Failure> {
    if let Some(import) = &checked.hall.import {
        call_patiently_until_known(on, import).await?;
    }
    if let Some(poster) = checked.poster.as_ref().filter(|_| is_poster_new(checked)) {
        call_patiently_until_known(on, poster).await?;
    }
    let request = ApplyShowRequest {
        validate_only: false,
        list_violations: false,
        plan_etag: checked.plan.plan_etag.clone(),
        request_id: Uuid::new_v4().to_string(),
        ..checked.request.clone()
    };
    let Some(job) = call_apply_show(on, &request).await?.job else { return Ok(()) };
    let ended = watch_job(on, &job.name, |_| ()).await.inspect_err(|_| {
        eprintln!(
            "The node continues without this program. To follow it: earlybirdctl jobs wait {}",
            job.name
        );
    })?;
    require_success(&ended).map_err(|failure| {
        Failure::failed(format!("{failure}\nIts earlier changes stay. Apply the file again for the rest."))
    })
}

fn is_poster_new(checked: &CheckedFile<'_>) -> bool {
    checked.plan.changes.iter().any(|change| {
        matches!(change.after.as_ref().and_then(|after| after.resource.as_ref()), Some(Resource::Show(_)))
            && (change.before.is_none() || change.fields.iter().any(|field| field == POSTER))
    })
}
