//! `PayHold` pays for a hold through the payment provider.

use super::*;

impl Mutation for v1::PayHoldRequest {
    const KIND: CommandKind = CommandKind(7);
    const LABEL: &str = "pay_hold";
    const SESSION_FIELD: Option<u32> = Some(9);
    type Reply = v1::Order;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.hold).add_text(&self.buyer_id).add_number(self.amount_minor.cast_unsigned());
        body.add_text(&self.payment_key).add_later_text(&self.coupon).add_tickets(&self.tickets);
        body.add_reference(&self.reference).add_access_code(&self.access_code).add_later_grade(&self.grade);
        body.add_return_url(&self.return_url);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        check_payment::<Self>(self, stamp, None)
    }
}

impl WriteReply<v1::PayHoldRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::PaymentBegun { order, .. } = decided.answer else { return None };
        Some(async move { api.settle_payment(&decided.shard, order, decided.expires_at).await })
    }
}

/// Checks the fields that `PayHold` and `BeginPayment` share. With `settle_within`, the caller moves the money itself.
pub(super) fn check_payment<M: Mutation>(
    request: v1::PayHoldRequest,
    stamp: RequestStamp,
    settle_within: Option<Millis>,
) -> Result<CheckedRequest, Problem> {
    let (id, hold) = names::hold("hold", &request.hold)?;
    let (id_len, buyer) = (id.len(), validate::buyer(request.buyer_id)?);
    let amount_minor = validate::amount_minor(request.amount_minor)?;
    let payment_key = validate::payment_key(request.payment_key)?;
    let coupon_id = match request.coupon.as_str() {
        "" => None,
        name => Some(names::coupon("coupon", name)?),
    };
    let (tickets, grade) = (validate::tickets(request.tickets)?, validate::grade(request.grade)?);
    let tickets = Box::new(earlybird_engine::TicketChoice { tickets, grade, code_reservation: None });
    let reference = validate::optional_text("reference", &request.reference)?.map(Into::into);
    let with_url =
        |return_url| Box::new(earlybird_engine::ProviderRoute { return_url, ..Default::default() });
    let route = validate::return_url(request.return_url)?.map(with_url);
    // `pay_with_coupon` puts the coupon in, once it is reserved and its discount known.
    let coupon = None;
    let action = match settle_within {
        None => {
            Action::BeginPayment { buyer, hold, tickets, amount_minor, payment_key, coupon, reference, route }
        }
        Some(settle_within) => Action::BeginOutsidePayment {
            buyer,
            hold,
            tickets,
            amount_minor,
            payment_key,
            coupon,
            reference,
            settle_within,
        },
    };
    let mut checked = M::checked(request.hold, id_len, stamp, action);
    checked.coupon = coupon_id;
    checked.set_access_code(&request.access_code)?;
    Ok(checked)
}
