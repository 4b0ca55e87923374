//! The checks of the fuzz target `session_messages`: the readers that skip decoding must agree with prost.

use bytes::Bytes;
use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::v1;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use prost::Message as _;

use super::decode::decode_request;
use super::taken_holds::HoldFields;
use super::wire::{self, CommandHeader, ForwardedCommand, PeerReply};
use crate::api::commands::Mutation;
use crate::api::errors::is_owner_change;
use crate::api::metrics::CommandKind;

/// Reads the bytes as a batch, as a command and as a reply.
///
/// # Panics
/// If a reader disagrees with prost.
pub fn check_session_message(message: &[u8]) {
    // The empty message skips every field.
    let is_whole = <()>::decode(message).is_ok();
    assert_eq!(Fields(message).all(|field| field.is_ok()), is_whole);
    assert_eq!(wire::tag_of(message).is_some(), is_whole);
    let request = v1::SessionRequest::decode(message).ok();
    assert_eq!(decode_request(message).ok(), request);
    check_batch(message);
    check_header(message, request.as_ref());
    check_hold(message, request.as_ref());
    check_reply(message);
    let _ = (wire::round_of(message), wire::span_above(message));
    if is_whole {
        check_forwarding(message, request);
    }
}

fn check_batch(message: &[u8]) {
    let Ok(batch) = v1::BatchSessionRequest::decode(message) else { return };
    let commands = Fields(message).filter_map(|field| match field {
        Ok((1, Value::Bytes(command))) => v1::SessionRequest::decode(command).ok(),
        _ => None,
    });
    assert_eq!(commands.collect::<Vec<_>>(), batch.commands);
}

fn check_header(message: &[u8], request: Option<&v1::SessionRequest>) {
    let header = CommandHeader::read_from(message);
    // A command with a header may still be damaged further in. Its owner refuses it.
    let Some(request) = request else { return };
    let (tag, timeout_ms) = (request.tag, request.timeout_ms);
    assert_eq!(wire::tag_of(message), Some(tag));
    let expected = request.command.as_ref().map(kind_and_name);
    let expected = expected.map(|(kind, name)| CommandHeader { tag, timeout_ms, kind, name });
    if header.is_some() {
        assert_eq!(header, expected);
    }
    let usual = request.encode_to_vec();
    assert_eq!(CommandHeader::read_from(&usual), expected.filter(|header| !header.name.is_empty()));
}

fn kind_and_name(command: &Command) -> (CommandKind, &str) {
    fn kind_of<M: Mutation>(_: &M) -> CommandKind {
        M::KIND
    }
    match command {
        Command::HoldSeats(request) => (kind_of(request), &request.performance),
        Command::HoldBestAvailable(request) => (kind_of(request), &request.performance),
        Command::ExtendHold(request) => (kind_of(request), &request.name),
        Command::ReleaseHold(request) => (kind_of(request), &request.name),
        Command::JoinWaitlist(request) => (kind_of(request), &request.performance),
        Command::LeaveWaitlist(request) => (kind_of(request), &request.performance),
        Command::PayHold(request) => (kind_of(request), &request.hold),
        Command::RefundOrder(request) => (kind_of(request), &request.name),
    }
}

fn check_hold(message: &[u8], request: Option<&v1::SessionRequest>) {
    let Some(hold) = HoldFields::read(message) else { return };
    let [Ok(performance), Ok(request_id)] = [hold.performance, hold.request_id].map(str::from_utf8) else {
        return assert_eq!(request, None);
    };
    let command = Command::HoldSeats(v1::HoldSeatsRequest {
        performance: performance.into(),
        buyer_id: hold.buyer_id.into(),
        grade: hold.grade.into(),
        seats: hold.seats.iter().map(|seat| seat.0).collect(),
        request_id: request_id.into(),
        ..Default::default()
    });
    let decoded = request.map(|request| (request.tag, request.command.as_ref()));
    assert_eq!(decoded, Some((hold.tag, Some(&command))));
    assert_eq!(hold.round, wire::round_of(message));
}

/// The owner reads the client's command, with the forwarding node's tag, time-out, round and span.
fn check_forwarding(message: &[u8], request: Option<v1::SessionRequest>) {
    let (tag, timeout_ms, round) = (7, 300, 9);
    let expected = request.map(|request| v1::SessionRequest { tag: tag.into(), timeout_ms, ..request });
    for span in [None, Some(u64::MAX)] {
        let (command, mut sent) = (Bytes::copy_from_slice(message), Vec::new());
        wire::write_command(&ForwardedCommand { command, tag, timeout_ms, round, span }, &mut sent);
        assert_eq!(v1::SessionRequest::decode(&*sent).ok(), expected);
        assert_eq!((wire::round_of(&sent), wire::span_above(&sent)), (round, span));
    }
}

fn check_reply(message: &[u8]) {
    let read = wire::read_peer_reply(message);
    let Ok(response) = v1::SessionResponse::decode(message) else { return };
    let slot = u32::try_from(response.tag).ok();
    assert_eq!(read.map(|(slot, _)| slot), slot);
    // The kind is compared in the encoding that nodes write. In others it differs on purpose: an unknown field is a newer result.
    let kind = match &response.result {
        None => PeerReply::Empty,
        Some(Reply::Error(error)) if is_owner_change(&error.reason) => PeerReply::OtherOwner,
        Some(_) => PeerReply::Decided,
    };
    assert_eq!(wire::read_peer_reply(&response.encode_to_vec()), slot.map(|slot| (slot, kind)));
    let mut sent = Vec::new();
    wire::write_reply(7, message, &mut sent);
    assert_eq!(v1::SessionResponse::decode(&*sent), Ok(v1::SessionResponse { tag: 7, ..response }));
}
