//! The methods that change a performance, one file each. `mutation.rs` runs them as unary calls, and `session/` in
//! batches. The files share the imports of this module.

/// `Mutation::write_fingerprint` for a request whose encoding is its fingerprint.
macro_rules! fingerprint_whole_message {
    () => {
        fn write_fingerprint(&self, body: &mut Body<'_>) {
            body.add_message(&Self { request_id: String::new(), ..self.clone() });
        }
    };
}

mod begin_payment;
mod block_seats;
mod cancel_deposit;
mod correct_channel;
mod create_long_hold;
mod create_scanner;
mod delete_performance;
mod exchange_seats;
mod extend_hold;
mod hold_best_available;
mod hold_seats;
mod issue_complimentary;
mod join_waitlist;
mod leave_waitlist;
mod pause_sale;
mod pay_hold;
mod refund_order;
mod reissue_ticket;
mod release_allotment;
mod release_hold;
mod resale;
mod resume_sale;
mod sell_hold;
mod transfer;
mod unblock_seats;

use std::future::ready;
use std::sync::Arc;

use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Action, Answer, BuyerId, Millis, RequestStamp, SeatIndex};
use earlybird_proto::v1::{self, session_request::Command};
use tokio::time::Instant;

pub(super) use create_scanner::ScannerPairing;

use super::Api;
use super::errors::Problem;
use super::metrics::CommandKind;
use super::request::CheckedRequest;
use super::response::write_hold;
use super::wire::fingerprint::{Body, Fingerprinter};
use super::wire::{names, validate};

/// The kind, metric label and session field of every mutation. A mutation that is missing here fails the build.
pub(super) const MUTATIONS: &[(CommandKind, &str, Option<u32>)] = &[
    describe::<v1::HoldSeatsRequest>(),
    describe::<v1::HoldBestAvailableRequest>(),
    describe::<v1::ExtendHoldRequest>(),
    describe::<v1::ReleaseHoldRequest>(),
    describe::<v1::JoinWaitlistRequest>(),
    describe::<v1::LeaveWaitlistRequest>(),
    describe::<v1::PayHoldRequest>(),
    describe::<v1::RefundOrderRequest>(),
    describe::<v1::BlockSeatsRequest>(),
    describe::<v1::UnblockSeatsRequest>(),
    describe::<v1::PauseSaleRequest>(),
    describe::<v1::ResumeSaleRequest>(),
    describe::<v1::DeletePerformanceRequest>(),
    describe::<v1::BeginPaymentRequest>(),
    describe::<v1::CancelDepositRequest>(),
    describe::<v1::ReleaseAllotmentRequest>(),
    describe::<v1::SellHoldRequest>(),
    describe::<v1::IssueComplimentaryRequest>(),
    describe::<v1::ExchangeSeatsRequest>(),
    describe::<v1::ReissueTicketRequest>(),
    describe::<ScannerPairing>(),
    describe::<v1::CreateLongHoldRequest>(),
    describe::<v1::TransferTicketRequest>(),
    describe::<v1::AcceptTransferRequest>(),
    describe::<v1::CancelTransferRequest>(),
    describe::<v1::ReturnTicketRequest>(),
    describe::<v1::ListForResaleRequest>(),
    describe::<v1::WithdrawFromResaleRequest>(),
    describe::<v1::CorrectChannelRequest>(),
    (CHECK_IN, "check_in", None),
    (UNDO_CHECK_IN, "undo_check_in", None),
    (REVOKE_SCANNER, "revoke_scanner", None),
];

// The mutations without a `request_id`. `services/check_ins.rs` runs them.
pub(super) const CHECK_IN: CommandKind = CommandKind(23);
pub(super) const UNDO_CHECK_IN: CommandKind = CommandKind(24);
pub(super) const REVOKE_SCANNER: CommandKind = CommandKind(25);

const fn describe<M: Mutation>() -> (CommandKind, &'static str, Option<u32>) {
    (M::KIND, M::LABEL, M::SESSION_FIELD)
}

pub(super) const fn is_listed(kind: CommandKind) -> bool {
    let mut index = 0;
    while index < MUTATIONS.len() && MUTATIONS[index].0.0 != kind.0 {
        index += 1;
    }
    index < MUTATIONS.len()
}

/// Checks the fields of a command of a session.
#[inline]
pub(super) fn check_session_command(
    command: Option<Command>,
    by: &mut Fingerprinter,
) -> Result<CheckedRequest, Problem> {
    match command {
        Some(Command::HoldSeats(request)) => request.check_fields(by),
        Some(Command::HoldBestAvailable(request)) => request.check_fields(by),
        Some(Command::ExtendHold(request)) => request.check_fields(by),
        Some(Command::ReleaseHold(request)) => request.check_fields(by),
        Some(Command::JoinWaitlist(request)) => request.check_fields(by),
        Some(Command::LeaveWaitlist(request)) => request.check_fields(by),
        Some(Command::PayHold(request)) => request.check_fields(by),
        Some(Command::RefundOrder(request)) => request.check_fields(by),
        None => Err(Problem::invalid_field(
            "command",
            "required, and must be a command that this server supports",
        )),
    }
}

/// The request of a method that becomes one command of the engine.
pub(super) trait Mutation: Sized {
    /// The number of the method. Stored fingerprints begin with it, so it must never change. `fingerprint.rs` has 13 and 27.
    const KIND: CommandKind;
    /// The value of the label `command` in metrics.
    const LABEL: &str;
    /// The number of its field in `SessionRequest`, if a session accepts it.
    const SESSION_FIELD: Option<u32> = None;
    type Reply: WriteReply<Self>;

    /// Adds every field but `request_id` to the fingerprint. Journals store the result, so it must never change.
    fn write_fingerprint(&self, body: &mut Body<'_>);

    /// Checks every field, and converts the request into the engine's action.
    ///
    /// # Errors
    /// `INVALID_ARGUMENT` with the first field that is wrong.
    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem>;

    fn fingerprint(&self, by: &mut Fingerprinter) -> u64 {
        by.hash_body(Self::KIND.0, |body| self.write_fingerprint(body))
    }

    /// Checks `request_id`, and pairs it with the fingerprint.
    fn stamp(&self, request_id: &str, by: &mut Fingerprinter) -> Result<RequestStamp, Problem> {
        Ok(RequestStamp { id: validate::request_id(request_id)?, fingerprint: self.fingerprint(by) })
    }

    /// The result of `check_fields`. `id_len` is the length of the performance's id in the resource name.
    fn checked(name: String, id_len: usize, stamp: RequestStamp, action: Action) -> CheckedRequest {
        CheckedRequest::new(Self::KIND, name, id_len, stamp, action)
    }
}

/// A command that the shard has accepted.
pub(super) struct DecidedMutation {
    pub(super) shard: Arc<Shard>,
    /// The resource name from the request.
    pub(super) name: String,
    pub(super) buyer: Option<BuyerId>,
    pub(super) answer: Answer,
    pub(super) expires_at: Instant,
}

/// The response of the mutation `M`.
pub(super) trait WriteReply<M>: Sized {
    /// Makes the response, which for a payment or a refund waits for the provider. None if the answer is of another
    /// method: all commands share one type of answer, because the engine stores answers for retries.
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>>;
}

pub(super) trait PendingReply<T>: Future<Output = Result<T, Problem>> + Send {}

impl<T, F: Future<Output = Result<T, Problem>> + Send> PendingReply<T> for F {}

impl<M> WriteReply<M> for v1::Hold {
    fn write_reply(_: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        write_hold(&decided.shard, decided.buyer, decided.answer).map(|hold| ready(Ok(hold)))
    }
}

/// A mutation whose response is its new order, without waiting for a provider.
pub(super) trait BeginsOrder {}

impl<M: BeginsOrder> WriteReply<M> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::PaymentBegun { order, .. } = decided.answer else { return None };
        Some(async move { api.order_now(&decided.shard, order).await })
    }
}

/// The order that the request names, as it is now.
async fn read_named_order(api: &Api, decided: DecidedMutation) -> Result<v1::Order, Problem> {
    let (_, order) = names::order("name", &decided.name)?;
    api.order_now(&decided.shard, order).await
}

/// A response without fields.
pub(super) trait EmptyReply: Default + Send {}

impl<M, T: EmptyReply> WriteReply<M> for T {
    fn write_reply(_: &Api, _: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(ready(Ok(Self::default())))
    }
}
