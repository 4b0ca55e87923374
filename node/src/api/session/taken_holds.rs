//! Rejects holds of taken seats without decoding them into owned messages, and without a slot or a fingerprint.
//!
//! ```text
//!  defer_hold ──► Route::deferred ──► reject_taken_holds ──┬─ a seat is taken ──► reply
//!  checks borrowed fields                                  └─ anything else ───► the general path, at its old position in the batch
//! ```
//!
//! Invariant: this file gives no reply except `SEAT_TAKEN`, and only where the general path would give the same. Every doubt, such as
//! an unknown field or a known request id, leaves the command to the general path.

use std::mem::take;

use bytes::Bytes;
use earlybird_core::sale::shard::Shard;
use earlybird_engine::{RequestId, SeatIndex, Seats};
use earlybird_proto::fields::{Fields, Value};
use earlybird_proto::v1;
use prost::encoding::decode_varint;
use tokio::time::Instant;

use super::routes::{DeferredHold, RouteState};
use super::wire::{ClientReply, ROUND, TAG, TIMEOUT_MS};
use super::{RouteIndex, Session};
use crate::api::commands::Mutation as _;
use crate::api::errors::Reason;
use crate::api::wire::validate;

/// `SessionRequest.hold_seats`, and the fields of `HoldSeatsRequest`.
const HOLD_SEATS: u32 = 3;
const PERFORMANCE: u32 = 1;
const BUYER_ID: u32 = 2;
const GRADE: u32 = 3;
const SEATS: u32 = 4;
const REQUEST_ID: u32 = 5;

/// The longest command that is deferred. It cannot name more seats than a request may, and a batch of such commands needs no place in
/// the session's memory budget.
const DEFERRED_BYTES_MAX: usize = 512;
const _: () = assert!(DEFERRED_BYTES_MAX <= validate::SEATS_NAMED_MAX);

/// The fields of a command that is exactly one `hold_seats`.
#[derive(Default)]
pub(super) struct HoldFields<'m> {
    pub(super) tag: u64,
    pub(super) round: u32,
    pub(super) performance: &'m [u8],
    pub(super) buyer_id: &'m str,
    pub(super) grade: &'m str,
    pub(super) seats: Seats,
    pub(super) request_id: &'m [u8],
}

impl<'m> HoldFields<'m> {
    /// None for any other command, and for one with a field that is damaged or not listed here.
    #[inline]
    pub(super) fn read(message: &'m [u8]) -> Option<Self> {
        let (mut hold, mut body) = (Self::default(), None);
        for field in Fields(message) {
            match field.ok()? {
                (TAG, Value::Varint(tag)) => hold.tag = tag,
                (TIMEOUT_MS, Value::Varint(_)) => {}
                (ROUND, Value::Varint(round)) => hold.round = u32::try_from(round).ok()?,
                (HOLD_SEATS, Value::Bytes(bytes)) if body.is_none() => body = Some(bytes),
                _ => return None,
            }
        }
        for field in Fields(body?) {
            match field.ok()? {
                // These two are checked when they are used. An earlier value would never be, so neither may come twice.
                (PERFORMANCE, Value::Bytes(text)) if hold.performance.is_empty() => hold.performance = text,
                (REQUEST_ID, Value::Bytes(text)) if hold.request_id.is_empty() => hold.request_id = text,
                (BUYER_ID, Value::Bytes(text)) => hold.buyer_id = str::from_utf8(text).ok()?,
                (GRADE, Value::Bytes(text)) => hold.grade = str::from_utf8(text).ok()?,
                (SEATS, Value::Varint(seat)) => hold.seats.push(SeatIndex(u32::try_from(seat).ok()?)),
                (SEATS, Value::Bytes(mut packed)) => {
                    while !packed.is_empty() {
                        hold.seats.push(SeatIndex(u32::try_from(decode_varint(&mut packed).ok()?).ok()?));
                    }
                }
                _ => return None,
            }
        }
        Some(hold)
    }

    /// The request id, if buyer, grade and request id are valid.
    #[inline]
    fn check(&self) -> Option<RequestId> {
        validate::buyer_form(self.buyer_id).ok()?;
        if !self.grade.is_empty() {
            validate::grade_form(self.grade).ok()?;
        }
        validate::parse_request_id(self.request_id)
    }
}

impl Session {
    /// Puts a valid and authorised hold aside until its route's batch is submitted. Gives any other command back.
    #[inline]
    pub(super) fn defer_hold(
        &mut self,
        message: Bytes,
        timed: bool,
        touched: &mut Vec<RouteIndex>,
    ) -> Option<Bytes> {
        // Reading the fields twice is wasted on a session whose holds succeed or are forwarded.
        if !self.expects_taken_seats || message.len() > DEFERRED_BYTES_MAX {
            return Some(message);
        }
        let Some((index, hold, request)) = self.find_deferrable(&message) else { return Some(message) };
        let HoldFields { tag, seats, .. } = hold;
        let Some(route) = self.routes.get_mut(index) else { return Some(message) };
        if !route.has_batch() {
            touched.push(index);
        }
        self.commands_read += 1;
        let (number, position) = (self.commands_read, route.batch.len());
        route.deferred.push(DeferredHold { tag, request, seats, message, number, position, timed });
        None
    }

    #[inline]
    fn find_deferrable<'m>(&mut self, message: &'m [u8]) -> Option<(RouteIndex, HoldFields<'m>, RequestId)> {
        let hold = HoldFields::read(message)?;
        let index = self.routes.find_encoded(hold.performance.strip_prefix(b"performances/")?)?;
        let route = self.routes.get(index)?;
        let is_next_in_order = matches!(route.state, RouteState::ThisNode)
            && route.awaiting_grade.is_empty()
            && (!self.origin.is_forwarded || route.is_in_open_round(hold.round));
        // The first deferred hold of a batch looks at the shard, which takes a lock. The others rely on that.
        let is_shard_ready =
            || !route.is_stale() && !route.shard.as_deref().is_some_and(Shard::asks_for_grade);
        if !is_next_in_order || (route.deferred.is_empty() && !is_shard_ready()) {
            return None;
        }
        let request = hold.check()?;
        self.origin.caller.may_act_in(route.id(), hold.buyer_id).ok()?;
        Some((index, hold, request))
    }

    /// Answers the deferred holds of a route whose seats are taken, and leaves the others in `Route::deferred`.
    pub(super) fn reject_taken_holds(&mut self, index: RouteIndex, read_at: Instant) {
        let Some(route) = self.routes.get_mut(index) else { return };
        let Some(shard) = route.shard.as_deref().filter(|shard| shard.is_open()) else { return };
        let mut preview = Some(shard.preview_holds(route.deferred.iter().map(|hold| hold.request)));
        if !route.may_look_ahead() {
            let actions = route.batch.iter().map(|ready| &ready.command.action);
            preview = preview.and_then(|preview| preview.allow_for_returns(actions));
        }
        let Some(preview) = preview else { return };
        let (deferred, mut is_timed) = (route.deferred.len(), false);
        route.deferred.retain_mut(|hold| {
            let Some(taken) = preview.find_taken_seats(hold.request, &hold.seats) else { return true };
            shard.figures().count_seats(&hold.seats);
            is_timed |= hold.timed;
            // Usually all seats are taken, and the reply can reuse the request's list.
            let seats =
                if taken.len() == hold.seats.len() { take(&mut hold.seats) } else { taken[..].into() };
            self.ready.push_back(ClientReply::SeatTaken { tag: hold.tag, seats });
            false
        });
        drop(preview);
        let (kind, rejected) = (v1::HoldSeatsRequest::KIND, (deferred - route.deferred.len()) as u64);
        self.expects_taken_seats = rejected > 0;
        self.api.meters.count_commands(kind, Some(Reason::SeatTaken), rejected);
        shard.figures().count_commands(Some(Reason::SeatTaken), rejected);
        if is_timed {
            let time = read_at.elapsed();
            self.api.meters.record_latency(kind, time);
            shard.figures().count_answer(time);
        }
    }
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;

    #[test]
    fn ordinary_hold_is_read_without_decoding() {
        let hold = v1::HoldSeatsRequest {
            performance: "performances/aida".into(),
            buyer_id: "ann".into(),
            grade: "vip".into(),
            seats: vec![1, 70_000],
            request_id: "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55".into(),
            ..Default::default()
        };
        let command = Some(v1::session_request::Command::HoldSeats(hold.clone()));
        let message = v1::SessionRequest { tag: 300, timeout_ms: 1_000, command }.encode_to_vec();
        let read = HoldFields::read(&message).unwrap();
        assert_eq!(
            (read.tag, read.performance, read.buyer_id, read.grade),
            (300, &b"performances/aida"[..], "ann", "vip")
        );
        assert_eq!(read.seats[..], [SeatIndex(1), SeatIndex(70_000)]);
        assert_eq!(read.check(), validate::request_id(&hold.request_id).ok());
    }
}
