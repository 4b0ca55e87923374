//! `SellHold` sells a hold for money that the box office has taken.

use earlybird_engine::{CounterSale, SalesChannel};

use super::*;

impl Mutation for v1::SellHoldRequest {
    const KIND: CommandKind = CommandKind(18);
    const LABEL: &str = "sell_hold";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let (id, hold) = names::hold("hold", &self.hold)?;
        let id_len = id.len();
        let channel = check_counter_channel(self.channel())?;
        let coupon = (!self.coupon.is_empty()).then(|| names::coupon("coupon", &self.coupon)).transpose()?;
        let sale = CounterSale {
            buyer: validate::buyer(self.buyer_id)?,
            hold,
            tickets: validate::tickets(self.tickets)?,
            amount_minor: validate::amount_minor(self.amount_minor)?,
            // `pay_with_coupon` puts the coupon in, once it is reserved.
            coupon: None,
            reference: validate::optional_text("reference", &self.reference)?.map(Into::into),
            channel,
        };
        let mut checked = Self::checked(self.hold, id_len, stamp, Action::SellHold(Box::new(sale)));
        checked.coupon = coupon;
        Ok(checked)
    }
}

impl BeginsOrder for v1::SellHoldRequest {}

pub(super) fn check_counter_channel(channel: v1::SalesChannel) -> Result<SalesChannel, Problem> {
    match channel {
        v1::SalesChannel::BoxOfficeCash => Ok(SalesChannel::BoxOfficeCash),
        v1::SalesChannel::BoxOfficeCard => Ok(SalesChannel::BoxOfficeCard),
        v1::SalesChannel::Online | v1::SalesChannel::Complimentary => {
            Err(Problem::invalid_field("channel", "must be BOX_OFFICE_CASH or BOX_OFFICE_CARD"))
        }
    }
}
