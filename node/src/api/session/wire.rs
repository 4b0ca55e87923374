//! The codecs of sessions. Commands for another node, and its replies, are forwarded as bytes: only the fields that
//! routing needs are read.
//!
//! In protobuf the last occurrence of a field counts. So a forwarded message gets a new tag and time-out by appending
//! these fields to it.

use std::borrow::Cow;
use std::collections::VecDeque;
use std::sync::LazyLock;

use bytes::{BufMut, Bytes};
use earlybird_engine::{Rejection, SeatIndex, SeatList, Seats};
use earlybird_proto::encode::{
    begin_field, push_varint, put_nested, put_number, put_numbers, put_present_number, put_text, put_time,
};
use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::{UnreadDecoder, v1};
use prost::Message as _;
use prost::encoding::{encode_varint, encoded_len_varint, int32, key_len, uint32, uint64};
use tonic::Status;
use tonic::codec::{Codec, EncodeBuf, Encoder};

use crate::api::commands::{MUTATIONS, Mutation as _};
use crate::api::errors::{Problem, Reason, is_owner_change};
use crate::api::metrics::CommandKind;

/// `tag` of `SessionRequest` and of `SessionResponse`.
pub(super) const TAG: u32 = 1;
/// `SessionRequest.timeout_ms`.
pub(super) const TIMEOUT_MS: u32 = 2;
/// `SessionResponse.error`, and the fields of `SessionError`.
const ERROR: u32 = 2;
const CODE: u32 = 1;
const REASON: u32 = 2;
const MESSAGE: u32 = 3;
const SEATS: u32 = 4;
/// `SessionResponse.hold`, and enough bytes for most.
const HOLD: u32 = 3;
const USUAL_HOLD_BYTES: usize = 160;
/// `BatchSessionResponse.replies`.
const REPLIES: u32 = 1;
/// A batch of replies ends when it has this many bytes. gRPC clients accept 4 MiB by default.
const BATCH_BYTES: usize = 32 * 1024;
/// The field of every command whose resource name begins with the performance.
const NAME: u32 = 1;

/// In a forwarded `SessionRequest` alone: the span that the command comes below. No field of the API may have this number.
const SPAN_ABOVE: u32 = 2_047;
/// Likewise: the round in which it is sent, see `routes.rs`.
pub(super) const ROUND: u32 = 2_046;

/// Bytes that forwarding may add to a command: a tag, a time-out, a round and a span.
pub(super) const FORWARDED_BYTES_MAX: usize = (1 + 10) + (1 + 5) + (2 + 5) + (2 + 10);

/// The command that a field number of `SessionRequest` stands for.
fn kind_of(field: u32) -> Option<CommandKind> {
    MUTATIONS.iter().find(|(.., number)| *number == Some(field)).map(|(kind, ..)| *kind)
}

/// Whether a command has the field of a refund.
pub(super) fn may_be_refund(command: &[u8]) -> bool {
    Fields(command)
        .any(|field| field.is_ok_and(|(number, _)| Some(number) == v1::RefundOrderRequest::SESSION_FIELD))
}

/// The client's tag of a command; none if the message is damaged.
pub(super) fn tag_of(command: &[u8]) -> Option<u64> {
    let mut tag = 0;
    for field in Fields(command) {
        if let (TAG, Value::Varint(value)) = field.ok()? {
            tag = value;
        }
    }
    Some(tag)
}

/// The fields of a command that routing needs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct CommandHeader<'m> {
    pub(super) tag: u64,
    pub(super) timeout_ms: u32,
    pub(super) kind: CommandKind,
    /// The resource name that begins with the performance.
    pub(super) name: &'m str,
}

impl<'m> CommandHeader<'m> {
    /// Reads them from an encoded command. None when the message is damaged, or has no command or several: decoding it
    /// gives a better error.
    pub(super) fn read_from(message: &'m [u8]) -> Option<Self> {
        let (mut tag, mut timeout_ms, mut command) = (0, 0, None);
        for field in Fields(message) {
            match field.ok()? {
                (TAG, Value::Varint(value)) => tag = value,
                // A protobuf decoder also keeps the lower 32 bits of a longer number.
                (TIMEOUT_MS, Value::Varint(value)) => timeout_ms = value as u32,
                (number, value) => {
                    let Some(kind) = kind_of(number) else { continue };
                    let (Value::Bytes(body), None) = (value, command) else { return None };
                    command = Some((kind, body));
                }
            }
        }
        let (kind, body) = command?;
        let name = std::str::from_utf8(Fields(body).bytes(NAME)?).ok()?;
        Some(Self { tag, timeout_ms, kind, name })
    }
}

/// The span of another node that a forwarded command comes below, if that node records it. It is what comes last: whatever a client
/// has written there has the new tag behind it.
pub(super) fn span_above(command: &[u8]) -> Option<u64> {
    match Fields(command).last()?.ok()? {
        (SPAN_ABOVE, Value::Varint(span)) => Some(span),
        _ => None,
    }
}

/// The round of a forwarded command.
pub(super) fn round_of(command: &[u8]) -> u32 {
    let rounds = Fields(command).map_while(Result::ok).filter_map(|field| match field {
        (ROUND, Value::Varint(round)) => u32::try_from(round).ok(),
        _ => None,
    });
    rounds.last().unwrap_or_default()
}

/// A command that is forwarded to its owner.
#[derive(Debug)]
pub(super) struct ForwardedCommand {
    /// The encoded command of the client.
    pub(super) command: Bytes,
    /// The slot of the command.
    pub(super) tag: u32,
    /// The time that is left until the client's deadline.
    pub(super) timeout_ms: u32,
    pub(super) round: u32,
    /// The id of the span of its way; none if nobody records it.
    pub(super) span: Option<u64>,
}

/// What the reply of a peer says about a forwarded command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum PeerReply {
    /// A result or an error, which the client gets.
    Decided,
    /// The peer refused the command because it is not, or not much longer, the owner. Nothing was done.
    OtherOwner,
    /// Neither a result nor an error.
    Empty,
}

/// Reads the slot of the command from the reply of a peer, and the kind of the reply. None when the slot cannot be read.
pub(super) fn read_peer_reply(reply: &[u8]) -> Option<(u32, PeerReply)> {
    let (mut tag, mut kind) = (0, PeerReply::Empty);
    for field in Fields(reply) {
        match field.ok()? {
            (TAG, Value::Varint(value)) => tag = value,
            (ERROR, Value::Bytes(error)) => {
                let reason = Fields(error).bytes(REASON).and_then(|reason| std::str::from_utf8(reason).ok());
                kind = match reason {
                    Some(reason) if is_owner_change(reason) => PeerReply::OtherOwner,
                    _ => PeerReply::Decided,
                };
            }
            (_, Value::Bytes(_)) => kind = PeerReply::Decided,
            _ => {}
        }
    }
    Some((u32::try_from(tag).ok()?, kind))
}

#[derive(Debug)]
pub(crate) enum ClientReply {
    /// Written by this node.
    Own(Box<v1::SessionResponse>),
    /// `SEAT_TAKEN`, as nearly every reply of an on-sale is.
    SeatTaken { tag: u64, seats: Seats },
    /// Any other error that has nothing but reason, message and seats.
    Refusal { tag: u64, reason: Reason, message: &'static str, seats: SeatList },
    /// The encoded reply of another node, which has the slot of the command as its tag.
    FromPeer {
        /// The client's tag.
        tag: u64,
        reply: Bytes,
    },
    /// An encoded `SessionResponse` with a hold, or an encoded `BatchSessionResponse`.
    Encoded(Vec<u8>),
}

/// The encoded `SessionError` of `SEAT_TAKEN`, without its seats.
static SEAT_TAKEN: LazyLock<Vec<u8>> = LazyLock::new(|| {
    v1::SessionError::from(Problem::from_rejection(Rejection::SeatTaken(SeatList::new()), "")).encode_to_vec()
});

impl ClientReply {
    /// Takes replies from the front of the queue, as one message of a `BatchSession`.
    pub(super) fn take_batch(ready: &mut VecDeque<Self>) -> Self {
        let (mut batch, mut encoded) = (Vec::with_capacity(BATCH_BYTES.min(ready.len() * 64)), Vec::new());
        while batch.len() < BATCH_BYTES
            && let Some(reply) = ready.pop_front()
        {
            encoded.clear();
            reply.write(&mut encoded);
            begin_field(REPLIES, encoded.len(), &mut batch);
            batch.extend_from_slice(&encoded);
        }
        Self::Encoded(batch)
    }

    /// Appends the encoded message.
    #[inline(always)]
    fn write(&self, buffer: &mut Vec<u8>) {
        match self {
            Self::Own(response) => response.encode_raw(buffer),
            Self::SeatTaken { tag, seats } => write_seat_taken(*tag, seats, buffer),
            Self::Refusal { tag, reason, message, seats } => {
                write_refusal(*tag, *reason, message, seats, buffer)
            }
            Self::FromPeer { tag, reply } => write_reply(*tag, reply, buffer),
            Self::Encoded(message) => buffer.extend_from_slice(message),
        }
    }

    pub(super) fn of_result(tag: u64, result: v1::session_response::Result) -> Self {
        let v1::session_response::Result::Hold(hold) = &result else {
            return Self::Own(Box::new(v1::SessionResponse { tag, result: Some(result) }));
        };
        let mut encoded = Vec::with_capacity(USUAL_HOLD_BYTES);
        put_number(TAG, tag, &mut encoded);
        put_nested(HOLD, &mut encoded, |buffer| write_hold(hold, buffer));
        Self::Encoded(encoded)
    }

    pub(super) fn of_problem(tag: u64, problem: Problem) -> Self {
        match problem {
            Problem {
                reason,
                message: Cow::Borrowed(message),
                seats,
                retry_delay: None,
                metadata,
                detail: None,
            } if metadata.is_empty() => Self::Refusal { tag, reason, message, seats },
            problem => Self::of_result(tag, v1::session_response::Result::Error(problem.into())),
        }
    }
}

/// The codec of a session with a client.
#[derive(Clone, Debug, Default)]
pub(crate) struct SessionCodec {
    /// The current reply. Writing small pieces into a `Vec` is cheaper than writing them into the transport's buffer.
    encoded: Vec<u8>,
}

impl Codec for SessionCodec {
    type Encode = ClientReply;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = UnreadDecoder;

    fn encoder(&mut self) -> Self {
        Self::default()
    }

    fn decoder(&mut self) -> UnreadDecoder {
        UnreadDecoder
    }
}

impl Encoder for SessionCodec {
    type Item = ClientReply;
    type Error = Status;

    fn encode(&mut self, message: ClientReply, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        match &message {
            ClientReply::FromPeer { tag, reply } => write_reply(*tag, reply, buffer),
            ClientReply::Encoded(message) => buffer.put_slice(message),
            ClientReply::Own(_) | ClientReply::SeatTaken { .. } | ClientReply::Refusal { .. } => {
                self.encoded.clear();
                message.write(&mut self.encoded);
                buffer.put_slice(&self.encoded);
            }
        }
        Ok(())
    }
}

/// The codec of a session with another node.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LinkCodec;

impl Codec for LinkCodec {
    type Encode = ForwardedCommand;
    type Decode = Bytes;
    type Encoder = Self;
    type Decoder = UnreadDecoder;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> UnreadDecoder {
        UnreadDecoder
    }
}

impl Encoder for LinkCodec {
    type Item = ForwardedCommand;
    type Error = Status;

    fn encode(&mut self, sent: ForwardedCommand, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        write_command(&sent, buffer);
        Ok(())
    }
}

pub(super) fn write_command(sent: &ForwardedCommand, buffer: &mut impl BufMut) {
    buffer.put_slice(&sent.command);
    uint64::encode(TAG, &sent.tag.into(), buffer);
    uint32::encode(TIMEOUT_MS, &sent.timeout_ms, buffer);
    uint32::encode(ROUND, &sent.round, buffer);
    if let Some(span) = &sent.span {
        uint64::encode(SPAN_ABOVE, span, buffer);
    }
}

/// Writes a `SessionResponse` with an error, without the three allocations of building one.
fn write_refusal(tag: u64, reason: Reason, message: &str, seats: &[SeatIndex], buffer: &mut Vec<u8>) {
    let (code, texts) = (reason.code() as i32, [(REASON, reason.as_str_name()), (MESSAGE, message)]);
    let field_bytes = |field, length| key_len(field) + encoded_len_varint(length as u64) + length;
    let seats_bytes = seats.iter().map(|seat| encoded_len_varint(seat.0.into())).sum();
    let error_bytes = int32::encoded_len(CODE, &code)
        + texts.iter().map(|(field, text)| field_bytes(*field, text.len())).sum::<usize>()
        + if seats.is_empty() { 0 } else { field_bytes(SEATS, seats_bytes) };
    uint64::encode(TAG, &tag, buffer);
    begin_field(ERROR, error_bytes, buffer);
    int32::encode(CODE, &code, buffer);
    for (field, text) in texts {
        begin_field(field, text.len(), buffer);
        buffer.put_slice(text.as_bytes());
    }
    if !seats.is_empty() {
        begin_field(SEATS, seats_bytes, buffer);
        seats.iter().for_each(|seat| encode_varint(seat.0.into(), buffer));
    }
}

/// Writes the same bytes as [`write_refusal`], from a template.
#[inline(always)]
fn write_seat_taken(tag: u64, seats: &[SeatIndex], buffer: &mut Vec<u8>) {
    let seats_bytes: usize = seats.iter().map(|seat| encoded_len_varint(seat.0.into())).sum();
    let template = SEAT_TAKEN.as_slice();
    push_varint(u64::from(TAG << 3), buffer);
    push_varint(tag, buffer);
    begin_field(
        ERROR,
        template.len() + key_len(SEATS) + encoded_len_varint(seats_bytes as u64) + seats_bytes,
        buffer,
    );
    buffer.extend_from_slice(template);
    begin_field(SEATS, seats_bytes, buffer);
    seats.iter().for_each(|seat| push_varint(seat.0.into(), buffer));
}

/// Writes the same bytes as prost, in a third of the time.
fn write_hold(hold: &v1::Hold, buffer: &mut Vec<u8>) {
    let v1::Hold {
        name,
        buyer_id,
        seats,
        state,
        expire_time,
        server_time,
        remaining,
        amount_minor,
        offer,
        together,
        entry_numbers,
    } = hold;
    put_text(1, name, buffer);
    put_text(2, buyer_id, buffer);
    put_numbers(3, seats, buffer);
    put_number(4, i64::from(*state).cast_unsigned(), buffer);
    for (field, time) in [(5, expire_time), (6, server_time)] {
        if let Some(time) = time {
            put_time(field, time.seconds, time.nanos, buffer);
        }
    }
    if let Some(span) = remaining {
        put_time(7, span.seconds, span.nanos, buffer);
    }
    put_number(8, amount_minor.cast_unsigned(), buffer);
    put_number(9, (*offer).into(), buffer);
    if let Some(together) = *together {
        put_present_number(10, together.into(), buffer);
    }
    put_numbers(11, entry_numbers, buffer);
}

pub(super) fn write_reply(tag: u64, reply: &[u8], buffer: &mut impl BufMut) {
    buffer.put_slice(reply);
    uint64::encode(TAG, &tag, buffer);
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::session_request::Command;
    use earlybird_proto::v1::session_response::Result as Reply;
    use rand::SeedableRng as _;
    use rand::rngs::StdRng;
    use rand::seq::IndexedRandom as _;

    use super::*;

    #[test]
    fn a_refusal_is_written_as_its_message_would_be() {
        let many: Vec<u32> = (0..1_000).map(|seat| seat * 77).collect();
        for (tag, seats) in [(1, &[][..]), (300, &[0]), (u64::MAX, &[u32::MAX, 5]), (7, &many)] {
            for reason in Reason::ALL {
                let problem = Problem::new(*reason, "it says why")
                    .with_seats(seats.iter().copied().map(SeatIndex).collect());
                let mut written = Vec::new();
                write_refusal(tag, *reason, "it says why", &problem.seats, &mut written);
                let built = v1::SessionResponse { tag, result: Some(Reply::Error(problem.into())) };
                assert_eq!(written, built.encode_to_vec(), "{built:?}");
            }
        }
    }

    #[test]
    fn hold_is_written_as_its_message_would_be() {
        let mut random = StdRng::seed_from_u64(1);
        for _ in 0..2_000 {
            let mut number = || *[0, 1, 2, 200, 1_800_000_000, -1].choose(&mut random).unwrap();
            let mut time = || {
                (number() > 0).then(|| prost_types::Timestamp { seconds: number().into(), nanos: number() })
            };
            let (expire_time, server_time, span) = (time(), time(), time());
            let mut length = || number().clamp(0, 200) as usize;
            let [name, buyer, seats, entries] = [(); 4].map(|()| length());
            let hold = v1::Hold {
                name: "n".repeat(name),
                buyer_id: "김".repeat(buyer),
                seats: vec![number() as u32; seats],
                state: number(),
                expire_time,
                server_time,
                remaining: span
                    .map(|span| prost_types::Duration { seconds: span.seconds, nanos: span.nanos }),
                amount_minor: number().into(),
                offer: number() > 1,
                together: (number() > 1).then(|| number() > 1),
                entry_numbers: vec![number() as u32; entries],
            };
            let (tag, mut written) = (number() as u64, Vec::new());
            ClientReply::of_result(tag, Reply::Hold(hold.clone())).write(&mut written);
            assert_eq!(written, reply(tag, Some(Reply::Hold(hold))));
        }
    }

    /// One of each, and what it is about.
    fn commands() -> [(Command, CommandKind, &'static str); 8] {
        let (performance, hold, order) =
            ("performances/aida", "performances/aida/holds/7", "performances/aida/orders/9");
        let hold_seats = v1::HoldSeatsRequest {
            performance: performance.into(),
            buyer_id: "ann".into(),
            seats: vec![1, 2],
            request_id: "performances/decoy".into(),
            ..Default::default()
        };
        let best = v1::HoldBestAvailableRequest { performance: performance.into(), ..Default::default() };
        let extend = v1::ExtendHoldRequest { name: hold.into(), ..Default::default() };
        let release = v1::ReleaseHoldRequest { name: hold.into(), ..Default::default() };
        let join = v1::JoinWaitlistRequest { performance: performance.into(), ..Default::default() };
        let leave = v1::LeaveWaitlistRequest { performance: performance.into(), ..Default::default() };
        let pay = v1::PayHoldRequest { hold: hold.into(), ..Default::default() };
        let refund = v1::RefundOrderRequest { name: order.into(), ..Default::default() };
        [
            (Command::HoldSeats(hold_seats), v1::HoldSeatsRequest::KIND, performance),
            (Command::HoldBestAvailable(best), v1::HoldBestAvailableRequest::KIND, performance),
            (Command::ExtendHold(extend), v1::ExtendHoldRequest::KIND, hold),
            (Command::ReleaseHold(release), v1::ReleaseHoldRequest::KIND, hold),
            (Command::JoinWaitlist(join), v1::JoinWaitlistRequest::KIND, performance),
            (Command::LeaveWaitlist(leave), v1::LeaveWaitlistRequest::KIND, performance),
            (Command::PayHold(pay), v1::PayHoldRequest::KIND, hold),
            (Command::RefundOrder(refund), v1::RefundOrderRequest::KIND, order),
        ]
    }

    #[test]
    fn a_command_is_sent_on_as_it_came_but_for_its_tag_and_its_time() {
        for (command, kind, name) in commands() {
            for tag in [0, u64::MAX] {
                let request = v1::SessionRequest { tag, timeout_ms: 1_000, command: Some(command.clone()) };
                let came = Bytes::from(request.encode_to_vec());
                assert_eq!(
                    CommandHeader::read_from(&came),
                    Some(CommandHeader { tag, timeout_ms: 1_000, kind, name })
                );
                assert_eq!(tag_of(&came), Some(tag));
                let mut sent = Vec::new();
                let span = Some(u64::MAX);
                write_command(
                    &ForwardedCommand {
                        command: came.clone(),
                        tag: u32::MAX,
                        timeout_ms: u32::MAX,
                        round: u32::MAX,
                        span,
                    },
                    &mut sent,
                );
                assert!(sent.len() <= came.len() + FORWARDED_BYTES_MAX);
                assert_eq!((round_of(&came), round_of(&sent)), (0, u32::MAX));
                assert_eq!(span_above(&sent), span);
                let read = v1::SessionRequest::decode(&*sent).expect("it can be read");
                let expected = v1::SessionRequest { tag: u32::MAX.into(), timeout_ms: u32::MAX, ..request };
                assert_eq!(read, expected);
                let again = CommandHeader { tag: u32::MAX.into(), timeout_ms: u32::MAX, kind, name };
                assert_eq!(CommandHeader::read_from(&sent), Some(again));
            }
        }
    }

    #[test]
    fn a_client_has_no_say_in_what_is_recorded() {
        let [(command, ..), ..] = commands();
        let mut came = v1::SessionRequest { tag: 7, timeout_ms: 0, command: Some(command) }.encode_to_vec();
        uint64::encode(SPAN_ABOVE, &3, &mut came);
        let mut sent = Vec::new();
        write_command(
            &ForwardedCommand { command: came.into(), tag: 0, timeout_ms: 1, round: 1, span: None },
            &mut sent,
        );
        assert_eq!(span_above(&sent), None);
        assert_eq!(span_above(&sent[..sent.len() - 1]), None, "nor is it read of what is damaged");
        assert_eq!(span_above(&[]), None);
    }

    #[test]
    fn what_is_no_single_command_is_left_to_be_decoded() {
        let [(command, ..), (other, ..), ..] = commands();
        let whole = v1::SessionRequest { tag: 7, timeout_ms: 0, command: Some(command) }.encode_to_vec();
        let second = v1::SessionRequest { tag: 8, timeout_ms: 0, command: Some(other) }.encode_to_vec();
        let both = [whole.clone(), second].concat();
        let none = v1::SessionRequest { tag: 7, timeout_ms: 5, command: None }.encode_to_vec();
        let nameless = Command::ExtendHold(v1::ExtendHoldRequest::default());
        let nameless = v1::SessionRequest { tag: 7, timeout_ms: 0, command: Some(nameless) }.encode_to_vec();
        for left in [&both[..], &none, &nameless, &whole[..whole.len() - 1], b"\x08\x07\x18\x01"] {
            assert_eq!(CommandHeader::read_from(left), None, "{left:?}");
        }
        assert_eq!(tag_of(&both), Some(8));
        assert_eq!(tag_of(&whole[..whole.len() - 1]), None);
    }

    fn reply(tag: u64, result: Option<Reply>) -> Vec<u8> {
        v1::SessionResponse { tag, result }.encode_to_vec()
    }

    #[test]
    fn a_reply_gets_the_tag_of_the_client() {
        let hold = Reply::Hold(v1::Hold { name: "performances/aida/holds/7".into(), ..Default::default() });
        for (slot, tag) in [(0, 5), (3, 0), (4_095, u64::MAX)] {
            let came = reply(slot, Some(hold.clone()));
            assert_eq!(read_peer_reply(&came), Some((slot as u32, PeerReply::Decided)));
            let mut told = Vec::new();
            write_reply(tag, &came, &mut told);
            let read = v1::SessionResponse::decode(&*told).expect("it can be read");
            assert_eq!(read, v1::SessionResponse { tag, result: Some(hold.clone()) });
        }
    }

    #[test]
    fn a_refusal_by_who_is_not_the_owner_is_known() {
        use PeerReply::{Empty, OtherOwner};
        for (reason, expected) in [
            (Reason::NotOwner, OtherOwner),
            (Reason::Draining, OtherOwner),
            (Reason::SeatTaken, PeerReply::Decided),
        ] {
            let error =
                v1::SessionError { code: 9, reason: reason.as_str_name().into(), ..Default::default() };
            assert_eq!(
                read_peer_reply(&reply(3, Some(Reply::Error(error)))),
                Some((3, expected)),
                "{reason:?}"
            );
        }
        assert_eq!(read_peer_reply(&reply(3, None)), Some((3, Empty)));
        assert_eq!(read_peer_reply(&reply(u64::MAX, Some(Reply::Left(v1::LeaveWaitlistResponse {})))), None);
        assert_eq!(read_peer_reply(b"\x12\x05"), None);
    }
}
