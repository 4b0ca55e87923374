//! `ListForResale` puts seats of an order on sale again, and `WithdrawFromResale` takes them back.

use super::*;

impl Mutation for v1::ListForResaleRequest {
    const KIND: CommandKind = CommandKind(32);
    const LABEL: &str = "list_for_resale";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("name", &self.name)?;
        let (id_len, seats) = (id.len(), validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?);
        let account = self.refund_account.map(validate::refund_account).transpose()?;
        let action = Action::ListForResale {
            buyer: validate::buyer(self.buyer_id)?,
            order,
            seats,
            to_account: account.is_some(),
            confirmed_minor: self.payout_minor,
        };
        let mut checked = Self::checked(self.name, id_len, stamp, action);
        checked.set_refund_account(account);
        Ok(checked)
    }
}

impl Mutation for v1::WithdrawFromResaleRequest {
    const KIND: CommandKind = CommandKind(33);
    const LABEL: &str = "withdraw_from_resale";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("name", &self.name)?;
        let (id_len, seats) = (id.len(), validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?);
        let action =
            Action::WithdrawFromResale { buyer: validate::buyer_if_named(self.buyer_id)?, order, seats };
        Ok(Self::checked(self.name, id_len, stamp, action))
    }
}

impl WriteReply<v1::ListForResaleRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(read_named_order(api, decided))
    }
}

impl WriteReply<v1::WithdrawFromResaleRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(read_named_order(api, decided))
    }
}
