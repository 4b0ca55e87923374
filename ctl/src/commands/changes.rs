//! `changes`: a line of JSON for each, so that any pipe can take them.

use std::error::Error as _;
use std::io::Write as _;
use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::reflection::write_change_json;
use earlybird_proto::v1::{ReadChangesRequest, ReadChangesResponse};
use serde_json::Value;
use tonic::{Code, Status};
use tonic_types::StatusExt as _;

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::escape_json;

/// The shortest wait before a stream is opened again.
const PAUSE: Duration = Duration::from_secs(1);

/// Prints what has happened, and with `follow` what happens from then on.
pub(crate) async fn changes(on: &Node, request: ReadChangesRequest) -> Result<(), Failure> {
    let print = async |message: &ReadChangesResponse| {
        let lines = escape_json(&String::from_utf8_lossy(&write_lines(message)?));
        // Not print!, which panics when a pipe is closed.
        let mut out = std::io::stdout().lock();
        out.write_all(lines.as_bytes()).and_then(|()| out.flush()).map_err(Failure::failed)
    };
    read_changes(on, request, print).await
}

/// Hands on each message of changes, and with `follow` goes on when the node was away or busy for a while, or the token has expired.
pub(super) async fn read_changes(
    on: &Node,
    mut request: ReadChangesRequest,
    mut take: impl AsyncFnMut(&ReadChangesResponse) -> Result<(), Failure>,
) -> Result<(), Failure> {
    loop {
        let Some(status) = read_until_end(on, &mut request, &mut take).await? else { return Ok(()) };
        let pause = pause_before_retry(&status).filter(|_| request.follow);
        let Some(pause) = pause else { return Err(status.into()) };
        eprintln!("earlybirdctl: {}; trying again", Failure::from(status));
        tokio::time::sleep(pause).await;
    }
}

/// Reads a stream until it ends, and moves the cursor of the request behind what was taken. Returns why it has ended, if all was not told.
async fn read_until_end(
    on: &Node,
    request: &mut ReadChangesRequest,
    take: &mut impl AsyncFnMut(&ReadChangesResponse) -> Result<(), Failure>,
) -> Result<Option<Status>, Failure> {
    let mut stream = match on.changes().read_changes(on.patient(request.clone())).await {
        Ok(stream) => stream.into_inner(),
        Err(status) => return Ok(Some(status)),
    };
    loop {
        match stream.message().await {
            Ok(Some(message)) => {
                (*take)(&message).await?;
                request.cursor = message.cursor;
            }
            Ok(None) => return Ok(None),
            Err(status) => return Ok(Some(status)),
        }
    }
}

/// How long to wait until the same call may succeed, with the token that is in its file by then. None if it never will.
fn pause_before_retry(status: &Status) -> Option<Duration> {
    let delay = status.get_details_retry_info().and_then(|info| info.retry_delay);
    let info = status.get_details_error_info();
    let has_expired = info.is_some_and(|info| info.reason == Reason::TokenExpired.as_str_name());
    // What was made on this side has a source: then the connection was lost.
    let is_away = status.code() == Code::Unavailable || status.source().is_some();
    (delay.is_some() || has_expired || is_away).then(|| delay.unwrap_or_default().max(PAUSE))
}

/// The lines of a message. The last one has its cursor.
fn write_lines(message: &ReadChangesResponse) -> Result<Vec<u8>, Failure> {
    let mut lines = Vec::new();
    for (place, bytes) in (1..).zip(&message.changes) {
        let mut value = write_change_json(bytes).map_err(Failure::failed)?;
        if place == message.changes.len() {
            value["cursor"] = Value::from(message.cursor.as_str());
        }
        serde_json::to_writer(&mut lines, &value).map_err(Failure::failed)?;
        lines.push(b'\n');
    }
    Ok(lines)
}

#[cfg(test)]
mod tests {
    use std::collections::HashMap;

    use earlybird_proto::ERROR_DOMAIN;
    use earlybird_proto::v1::Change;
    use earlybird_proto::v1::change::Type;
    use prost_reflect::prost::Message as _;
    use tonic_types::ErrorDetails;

    use super::*;

    #[test]
    fn what_passes_is_waited_for() {
        const LONG: Duration = Duration::from_secs(5);
        for (reason, delay, pause) in [
            (Reason::Overloaded, Some(LONG), Some(LONG)),
            (Reason::Overloaded, Some(Duration::ZERO), Some(PAUSE)),
            (Reason::TokenExpired, None, Some(PAUSE)),
            (Reason::Draining, None, Some(PAUSE)),
            (Reason::Unauthenticated, None, None),
            (Reason::InvalidField, None, None),
        ] {
            let mut details =
                ErrorDetails::with_error_info(reason.as_str_name(), ERROR_DOMAIN, HashMap::new());
            if delay.is_some() {
                details.set_retry_info(delay);
            }
            let status = Status::with_error_details(reason.code(), "", details);
            assert_eq!(pause_before_retry(&status), pause, "{reason:?}");
        }
    }

    #[test]
    fn a_change_is_a_line_and_the_last_has_the_cursor() {
        let paid = Change {
            id: "performances/a/changes/7-0".into(),
            r#type: Type::Paid.into(),
            change_time: Some(prost_types::Timestamp { seconds: 1_800_000_000, nanos: 0 }),
            amount_minor: 70_000,
            seats: vec![0, 1],
            ..Default::default()
        };
        let changes = vec![paid.encode_to_vec().into(), paid.encode_to_vec().into()];
        let message = ReadChangesResponse { changes, cursor: "here".into() };
        let lines = String::from_utf8(write_lines(&message).expect("JSON")).expect("text");
        let lines: Vec<Value> = lines.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
        let expected = serde_json::json!({
            "id": "performances/a/changes/7-0", "type": "PAID", "change_time": "2027-01-15T08:00:00Z",
            "amount_minor": 70_000, "seats": [0, 1],
        });
        assert_eq!(lines[0], expected);
        assert_eq!((&lines[1]["id"], &lines[1]["cursor"]), (&expected["id"], &Value::from("here")));
    }
}
