//! Decodes the commands of a session.

use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::{HoldSeatsRequest, ReleaseHoldRequest, SessionRequest};
use prost::Message as _;
use prost::encoding::decode_varint;

use super::wire::{ROUND, TAG, TIMEOUT_MS};
use crate::api::commands::Mutation as _;
use crate::api::errors::Problem;

pub(super) fn decode_request(message: &[u8]) -> Result<SessionRequest, Problem> {
    if let Some(request) = decode_usual_request(message) {
        return Ok(request);
    }
    SessionRequest::decode(message)
        .map_err(|error| Problem::invalid_field("command", format!("the command cannot be decoded: {error}")))
}

/// Decodes an ordinary hold or a release in half of prost's time. None for anything else, which is left to prost.
fn decode_usual_request(message: &[u8]) -> Option<SessionRequest> {
    let (mut tag, mut timeout_ms, mut command) = (0, 0, None);
    for field in Fields(message) {
        match field.ok()? {
            (TAG, Value::Varint(value)) => tag = value,
            (TIMEOUT_MS, Value::Varint(value)) => timeout_ms = u32::try_from(value).ok()?,
            (ROUND, Value::Varint(_)) => {}
            (number, Value::Bytes(body)) if command.is_none() => command = Some((number, body)),
            _ => return None,
        }
    }
    let (number, body) = command?;
    let command = match Some(number) {
        HoldSeatsRequest::SESSION_FIELD => Command::HoldSeats(decode_hold(body)?),
        ReleaseHoldRequest::SESSION_FIELD => Command::ReleaseHold(decode_release(body)?),
        _ => return None,
    };
    Some(SessionRequest { tag, timeout_ms, command: Some(command) })
}

fn decode_hold(body: &[u8]) -> Option<HoldSeatsRequest> {
    let mut hold = HoldSeatsRequest::default();
    for field in Fields(body) {
        match field.ok()? {
            (1, Value::Bytes(text)) => hold.performance = to_text(text)?,
            (2, Value::Bytes(text)) => hold.buyer_id = to_text(text)?,
            (3, Value::Bytes(text)) => hold.grade = to_text(text)?,
            (4, Value::Bytes(mut packed)) => {
                while !packed.is_empty() {
                    hold.seats.push(u32::try_from(decode_varint(&mut packed).ok()?).ok()?);
                }
            }
            (5, Value::Bytes(text)) => hold.request_id = to_text(text)?,
            _ => return None,
        }
    }
    Some(hold)
}

fn decode_release(body: &[u8]) -> Option<ReleaseHoldRequest> {
    let mut release = ReleaseHoldRequest::default();
    for field in Fields(body) {
        match field.ok()? {
            (1, Value::Bytes(text)) => release.name = to_text(text)?,
            (2, Value::Bytes(text)) => release.buyer_id = to_text(text)?,
            (3, Value::Bytes(text)) => release.request_id = to_text(text)?,
            _ => return None,
        }
    }
    Some(release)
}

#[inline]
fn to_text(bytes: &[u8]) -> Option<String> {
    str::from_utf8(bytes).ok().map(str::to_owned)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usual_commands_are_decoded_as_prost_does_whichever_byte_is_damaged() {
        let [performance, buyer_id, grade, request_id] =
            ["performances/aida", "김", "vip", "r"].map(String::from);
        let name = "performances/aida/holds/7".into();
        let release = ReleaseHoldRequest { name, buyer_id: buyer_id.clone(), request_id: request_id.clone() };
        let seats = vec![0, 70_000];
        let hold = HoldSeatsRequest { performance, buyer_id, grade, seats, request_id, ..Default::default() };
        for command in [Command::HoldSeats(hold), Command::ReleaseHold(release)] {
            let request = SessionRequest { tag: 300, timeout_ms: 1_000, command: Some(command) };
            let message = request.encode_to_vec();
            assert_eq!(decode_usual_request(&message), Some(request));
            for (place, byte) in
                (0..message.len()).flat_map(|place| (0..=u8::MAX).map(move |byte| (place, byte)))
            {
                let mut damaged = message.clone();
                damaged[place] = byte;
                assert_eq!(
                    decode_request(&damaged).ok(),
                    SessionRequest::decode(&damaged[..]).ok(),
                    "{damaged:?}"
                );
            }
        }
    }
}
