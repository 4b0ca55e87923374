//! Reads the provider's answer about a charge from its record of the payment.

use earlybird_engine::Receipt;

use super::{Charge, Deposit, GatewayError, PaymentRecord, PaymentState};

/// Decline reason of an order whose payment is of another amount.
pub(super) const ANOTHER_AMOUNT: &str = "PAYMENT_OF_ANOTHER_AMOUNT";

/// The provider's definite answer about a charge.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ChargeAnswer {
    Captured(Receipt),
    /// Captured, but not what the order costs: another amount or currency, or a part of it was refunded.
    CapturedOtherwise(Box<PaymentRecord>),
    /// Nothing was captured, for the provider's reason.
    Declined(String),
    /// The buyer is to pay into a virtual account.
    AwaitingDeposit(Deposit),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum ProviderAnswer {
    Definite(ChargeAnswer),
    /// The payment may still be confirmed.
    Open,
    /// The provider has no such payment.
    NotFound,
}

pub(super) fn interpret_record(
    charge: &Charge,
    record: PaymentRecord,
) -> Result<ProviderAnswer, GatewayError> {
    // A payment can be confirmed only for the order and the amount that the buyer's payment window was opened with. So with
    // this key the order can never be charged.
    if record.payment.order_reference != charge.payment.order_reference {
        return Ok(answer_declined("PAYMENT_OF_ANOTHER_ORDER"));
    }
    if record.payment != charge.payment {
        return Err(record.report_mismatch(charge));
    }
    let is_same_sum = record.amount_minor == charge.amount_minor && record.currency == charge.currency;
    Ok(match record.state {
        // None of the money is ours, whatever the amount was.
        PaymentState::Cancelled => answer_declined("CANCELED"),
        PaymentState::Dead(reason) => answer_declined(&reason),
        PaymentState::Open if !is_same_sum => answer_declined(ANOTHER_AMOUNT),
        PaymentState::Open => ProviderAnswer::Open,
        PaymentState::Captured if record.has_whole_sum(charge.amount_minor, &charge.currency) => {
            ProviderAnswer::Definite(ChargeAnswer::Captured(record.receipt))
        }
        PaymentState::Captured => ProviderAnswer::Definite(ChargeAnswer::CapturedOtherwise(Box::new(record))),
        // Not definite yet: the buyer pays into the account, or its deadline passes.
        PaymentState::AwaitingDeposit(_) if !is_same_sum => return Err(record.report_mismatch(charge)),
        PaymentState::AwaitingDeposit(deposit) => {
            ProviderAnswer::Definite(ChargeAnswer::AwaitingDeposit(deposit))
        }
    })
}

fn answer_declined(reason: &str) -> ProviderAnswer {
    ProviderAnswer::Definite(ChargeAnswer::Declined(reason.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::payments::{BankRefund, PaymentName};

    fn charge() -> Charge {
        Charge {
            route: Default::default(),
            payment: PaymentName { order_reference: "order-1".into(), payment_key: "key".into() },
            amount_minor: 1_000,
            currency: "KRW".into(),
            idempotency_key: String::new(),
        }
    }

    fn record(state: PaymentState) -> PaymentRecord {
        PaymentRecord {
            dispute: None,
            payment: charge().payment,
            state,
            amount_minor: 1_000,
            balance_minor: 1_000,
            currency: "KRW".into(),
            receipt: Receipt::default(),
            cancels: Vec::new(),
            tax_free_minor: 0,
            bank_refund: BankRefund::NoResult,
            refund_window: Default::default(),
        }
    }

    #[track_caller]
    fn check(record: PaymentRecord, expected: Option<&ProviderAnswer>) {
        assert_eq!(interpret_record(&charge(), record).ok().as_ref(), expected);
    }

    #[test]
    fn a_record_of_the_charge_decides() {
        let captured = ChargeAnswer::Captured(Receipt::default());
        check(record(PaymentState::Captured), Some(&ProviderAnswer::Definite(captured)));
        check(record(PaymentState::Open), Some(&ProviderAnswer::Open));
        check(record(PaymentState::Cancelled), Some(&answer_declined("CANCELED")));
        check(record(PaymentState::Dead("EXPIRED".into())), Some(&answer_declined("EXPIRED")));
    }

    #[test]
    fn a_record_of_something_else_never_captures() {
        let captured = || record(PaymentState::Captured);
        for otherwise in [
            PaymentRecord { amount_minor: 10, balance_minor: 10, ..captured() },
            PaymentRecord { currency: "USD".into(), ..captured() },
            // Part of it has gone back.
            PaymentRecord { balance_minor: 999, ..captured() },
        ] {
            let answer = ChargeAnswer::CapturedOtherwise(Box::new(otherwise.clone()));
            check(otherwise, Some(&ProviderAnswer::Definite(answer)));
        }
        let mut other_key = captured();
        other_key.payment.payment_key = "another".into();
        check(other_key, None);
        let mut other_order = captured();
        other_order.payment.order_reference = "order-2".into();
        check(other_order, Some(&answer_declined("PAYMENT_OF_ANOTHER_ORDER")));
        let cheap = |state| PaymentRecord { amount_minor: 10, ..record(state) };
        check(cheap(PaymentState::Open), Some(&answer_declined("PAYMENT_OF_ANOTHER_AMOUNT")));
        // Nothing of it is here, whatever it was to cost.
        check(cheap(PaymentState::Cancelled), Some(&answer_declined("CANCELED")));
        check(cheap(PaymentState::Dead("EXPIRED".into())), Some(&answer_declined("EXPIRED")));
    }
}
