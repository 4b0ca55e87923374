//! `BeginPayment` begins a payment whose outcome the caller reports later.
//!
//! No provider confirms this payment, so the role of the method keeps buyers from beginning it.

use super::*;

impl Mutation for v1::BeginPaymentRequest {
    const KIND: CommandKind = CommandKind(15);
    const LABEL: &str = "begin_payment";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let settle_within = validate::settle_within(self.settle_within.as_ref())?;
        let Self {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            coupon,
            tickets,
            reference,
            grade,
            access_code,
            ..
        } = self;
        let same = v1::PayHoldRequest {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            coupon,
            tickets,
            reference,
            grade,
            access_code,
            return_url: String::new(),
        };
        pay_hold::check_payment::<Self>(same, stamp, Some(settle_within))
    }
}

impl BeginsOrder for v1::BeginPaymentRequest {}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(settle_within_s: Option<i64>) -> Result<Millis, Problem> {
        let request = v1::BeginPaymentRequest {
            hold: "performances/carmen/holds/7".into(),
            buyer_id: "ann".into(),
            payment_key: "till-1".into(),
            request_id: "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55".into(),
            settle_within: settle_within_s.map(|seconds| prost_types::Duration { seconds, nanos: 0 }),
            ..Default::default()
        };
        let checked = request.check_fields(&mut Fingerprinter::default())?;
        assert!(!checked.is_payment(), "a node without a provider takes it");
        let Action::BeginOutsidePayment { settle_within, .. } = checked.action else { panic!("{checked:?}") };
        Ok(settle_within)
    }

    #[test]
    fn its_outcome_may_take_minutes_or_days() {
        assert_eq!(check(None), Ok(Millis(900_000)));
        assert_eq!(check(Some(1)), Ok(Millis(1_000)));
        assert_eq!(check(Some(31 * 86_400)), Ok(Millis(31 * 86_400_000)));
        for wrong in [-1, 0, 31 * 86_400 + 1, i64::MAX] {
            assert!(check(Some(wrong)).is_err(), "{wrong}");
        }
    }
}
