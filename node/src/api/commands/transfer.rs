//! `TransferTicket`, `AcceptTransfer`, `CancelTransfer` and `ReturnTicket` change the holder of tickets.

use earlybird_engine::{OrderId, TransferRequest, TransferStep};

use super::*;
use crate::api::response::wire_transfer;

impl Mutation for v1::TransferTicketRequest {
    const KIND: CommandKind = CommandKind(28);
    const LABEL: &str = "transfer_ticket";
    type Reply = v1::TicketTransfer;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("order", &self.order)?;
        // The secret is drawn when the command is submitted.
        let step = TransferStep::Offer {
            seats: validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?,
            secret: Box::default(),
        };
        let (id_len, buyer) = (id.len(), Some(validate::buyer(self.buyer_id)?));
        Ok(Self::checked(self.order, id_len, stamp, to_action(buyer, order, step)))
    }
}

impl Mutation for v1::AcceptTransferRequest {
    const KIND: CommandKind = CommandKind(29);
    const LABEL: &str = "accept_transfer";
    type Reply = v1::TicketTransfer;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let ((order, secret), buyer) =
            (validate::transfer_token(&self.token)?, Some(validate::buyer(self.buyer_id)?));
        Ok(Self::checked(
            self.performance,
            id_len,
            stamp,
            to_action(buyer, order, TransferStep::Accept { secret }),
        ))
    }
}

impl Mutation for v1::CancelTransferRequest {
    const KIND: CommandKind = CommandKind(30);
    const LABEL: &str = "cancel_transfer";
    type Reply = v1::TicketTransfer;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let ((order, secret), buyer) =
            (validate::transfer_token(&self.token)?, validate::buyer_if_named(self.buyer_id)?);
        Ok(Self::checked(
            self.performance,
            id_len,
            stamp,
            to_action(buyer, order, TransferStep::Cancel { secret }),
        ))
    }
}

impl Mutation for v1::ReturnTicketRequest {
    const KIND: CommandKind = CommandKind(31);
    const LABEL: &str = "return_ticket";
    type Reply = v1::TicketTransfer;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("order", &self.order)?;
        let step = TransferStep::GiveBack { seats: validate::seats(&self.seats, validate::SEATS_NAMED_MAX)? };
        let (id_len, buyer) = (id.len(), Some(validate::buyer(self.buyer_id)?));
        Ok(Self::checked(self.order, id_len, stamp, to_action(buyer, order, step)))
    }
}

fn to_action(buyer: Option<BuyerId>, order: OrderId, step: TransferStep) -> Action {
    Action::Transfer(Box::new(TransferRequest { buyer, order, step }))
}

impl<M> WriteReply<M> for v1::TicketTransfer {
    fn write_reply(_: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::Transferred(transfer) = decided.answer else { return None };
        Some(ready(Ok(wire_transfer(&decided.shard.performance().name, &transfer))))
    }
}
