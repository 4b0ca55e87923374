//! `RefundOrder` refunds an order or some of its seats.

use super::*;

impl Mutation for v1::RefundOrderRequest {
    const KIND: CommandKind = CommandKind(8);
    const LABEL: &str = "refund_order";
    const SESSION_FIELD: Option<u32> = Some(10);
    type Reply = v1::Order;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.name).add_text(&self.buyer_id).add_seats(&self.seats).add_text(&self.reason);
        body.add_later_number(self.fee_minor).add_account(self.refund_account.as_ref());
        body.add_later_text(if self.paid_outside { "paid outside" } else { "" });
        body.add_later_text(if self.paid_by_provider { "paid by provider" } else { "" });
        body.add_confirmed_sum(self.amount_minor);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?;
        validate::reason(&self.reason)?;
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, order) = names::order("name", &self.name)?;
        let id_len = id.len();
        let by = validate::refund_by(self.buyer_id, self.fee_minor)?;
        let by = validate::refund_way(by, self.paid_outside, self.paid_by_provider)?;
        let note = self.reason.into();
        let refund_account = self.refund_account.map(validate::refund_account).transpose()?;
        let to_account = refund_account.is_some();
        let action =
            Action::BeginRefund { by, order, seats, note, to_account, confirmed_minor: self.amount_minor };
        let mut checked = Self::checked(self.name, id_len, stamp, action);
        checked.set_refund_account(refund_account);
        Ok(checked)
    }
}

impl WriteReply<v1::RefundOrderRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::RefundBegun { refund, order, .. } = decided.answer else { return None };
        Some(async move { api.settle_refund(&decided.shard, refund, order, decided.expires_at).await })
    }
}
