//! Converts the provider's JSON into records. A value that is not understood is an error, never a guess.

use earlybird_engine::Receipt;
use serde::Deserialize as _;
use serde_json::Value;

use super::amount::to_minor;
use super::wire::{PaymentObject, TransactionObject, parse_time};
use crate::payments::provider::gateway::{
    BankRefund, CancelRecord, CancelState, Deposit, Direction, PaymentName, PaymentRecord, PaymentState,
    RefundWindow, Transaction, TransactionPage, UnreadableTransaction,
};

pub(super) fn read_payment(payment: PaymentObject) -> Result<PaymentRecord, String> {
    let minor = |amount, what| {
        let minor = to_minor(amount, &payment.currency).filter(|minor| *minor >= 0);
        minor.ok_or_else(|| format!("{what} {amount} {} is no amount", payment.currency))
    };
    let amount_minor = minor(&payment.total_amount, "totalAmount")?;
    let balance_minor = minor(&payment.balance_amount, "balanceAmount")?;
    let tax_free_minor =
        payment.tax_free_amount.as_ref().map_or(Ok(0), |amount| minor(amount, "taxFreeAmount"))?;
    let state = read_state(&payment, balance_minor)?;
    let bank_refund = read_bank_refund(&payment);
    let mut cancels = Vec::new();
    for cancel in payment.cancels.iter().flatten() {
        cancels.push(CancelRecord {
            transaction_key: cancel.transaction_key.clone(),
            amount_minor: minor(&cancel.cancel_amount, "cancelAmount")?,
            reason: cancel.cancel_reason.clone().unwrap_or_default(),
            state: read_cancel_state(cancel.cancel_status.as_deref()),
        });
    }
    Ok(PaymentRecord {
        payment: PaymentName { order_reference: payment.order_id, payment_key: payment.payment_key },
        state,
        amount_minor,
        balance_minor,
        tax_free_minor,
        currency: payment.currency,
        receipt: Receipt {
            merchant_account: payment.m_id.into(),
            url: payment.receipt.map(|receipt| receipt.url).unwrap_or_default().into(),
        },
        cancels,
        bank_refund,
        refund_window: match payment.method.as_deref() {
            Some("계좌이체" | "TRANSFER") => RefundWindow::Days(180),
            Some("휴대폰" | "MOBILE_PHONE") => RefundWindow::SameKoreanMonth,
            _ => RefundWindow::Unlimited,
        },
        dispute: None,
    })
}

fn read_state(payment: &PaymentObject, balance_minor: i64) -> Result<PaymentState, String> {
    let is_expired = payment.virtual_account.as_ref().is_some_and(|account| account.expired == Some(true));
    Ok(match payment.status.as_str() {
        "READY" | "IN_PROGRESS" => PaymentState::Open,
        // An expired account takes no money, but the payment may keep its status and refuse a cancel.
        "WAITING_FOR_DEPOSIT" if is_expired => PaymentState::Dead("EXPIRED".to_owned()),
        "WAITING_FOR_DEPOSIT" => PaymentState::AwaitingDeposit(read_deposit(payment)),
        // A payment that was refunded in several steps keeps this status.
        "PARTIAL_CANCELED" if balance_minor == 0 => PaymentState::Cancelled,
        "DONE" | "PARTIAL_CANCELED" => PaymentState::Captured,
        "CANCELED" => PaymentState::Cancelled,
        "ABORTED" | "EXPIRED" => {
            let failure = payment.failure.as_ref().map(|failure| &failure.code);
            PaymentState::Dead(failure.unwrap_or(&payment.status).clone())
        }
        other => return Err(format!("status {other} is not known")),
    })
}

fn read_bank_refund(payment: &PaymentObject) -> BankRefund {
    match payment.virtual_account.as_ref().and_then(|account| account.refund_status.as_deref()) {
        Some(status @ ("FAILED" | "PARTIAL_FAILED")) => BankRefund::Failed(status.to_owned()),
        Some("COMPLETED") => BankRefund::Completed,
        _ => BankRefund::NoResult,
    }
}

/// Refunds without a status are done.
fn read_cancel_state(status: Option<&str>) -> CancelState {
    match status {
        None | Some("DONE") => CancelState::Done,
        Some("ABORTED") => CancelState::Failed,
        Some(_) => CancelState::UnderWay,
    }
}

fn read_deposit(payment: &PaymentObject) -> Deposit {
    let account = payment.virtual_account.as_ref();
    let text = |text: Option<&String>| text.cloned().unwrap_or_default();
    Deposit {
        deadline: account.and_then(|account| parse_time(account.due_date.as_deref()?)),
        bank_code: text(account.map(|account| &account.bank_code)),
        account_number: text(account.map(|account| &account.account_number)),
        secret: text(payment.secret.as_ref()),
    }
}

/// Reads a page of transactions, each by itself. `next_after` is the last of their keys.
pub(super) fn read_transactions(listed: &[Value]) -> TransactionPage {
    let mut page = TransactionPage::default();
    for object in listed {
        let text = |name: &str| object.get(name).and_then(Value::as_str).map(str::to_owned);
        page.next_after = text("transactionKey").or(page.next_after);
        let read = TransactionObject::deserialize(object).map_err(|error| error.to_string());
        match read.and_then(read_transaction) {
            Ok(transaction) => page.transactions.push(transaction),
            Err(why) => page.unreadable.push(UnreadableTransaction {
                transaction_key: text("transactionKey").unwrap_or_default(),
                payment: text("orderId")
                    .zip(text("paymentKey"))
                    .map(|(order_reference, payment_key)| PaymentName { order_reference, payment_key }),
                why,
            }),
        }
    }
    page
}

/// A transaction of money.
fn read_transaction(transaction: TransactionObject) -> Result<Transaction, String> {
    let amount = to_minor(&transaction.amount, &transaction.currency);
    let amount = amount
        .ok_or_else(|| format!("amount {} {} is no amount", transaction.amount, transaction.currency))?;
    let direction = match transaction.status.as_str() {
        _ if amount < 0 => Direction::Cancelled,
        "DONE" => Direction::Captured,
        "CANCELED" | "PARTIAL_CANCELED" => Direction::Cancelled,
        "READY" | "IN_PROGRESS" | "WAITING_FOR_DEPOSIT" | "ABORTED" | "EXPIRED" => Direction::Neither,
        other => return Err(format!("status {other} is not known")),
    };
    Ok(Transaction {
        at: parse_time(&transaction.transaction_at)
            .ok_or_else(|| format!("transactionAt {} is no time", transaction.transaction_at))?,
        transaction_key: transaction.transaction_key,
        payment: PaymentName { order_reference: transaction.order_id, payment_key: transaction.payment_key },
        direction,
        amount_minor: amount.checked_abs().ok_or("an amount beyond all bounds")?,
        currency: transaction.currency,
    })
}

#[cfg(test)]
mod tests {
    use earlybird_engine::Timestamp;

    use super::*;

    fn payment(status: &str, more: &str) -> Result<PaymentRecord, String> {
        let json = format!(
            r#"{{"paymentKey":"key","orderId":"order-1","status":"{status}","currency":"KRW","totalAmount":1000,
            "balanceAmount":400,"secret":"ps_1","unknownField":[1]{more}}}"#
        );
        read_payment(serde_json::from_str(&json).expect("a payment object"))
    }

    #[track_caller]
    fn check(status: &str, more: &str, expected: &PaymentState) {
        assert_eq!(&payment(status, more).expect("a record").state, expected, "{status}");
    }

    #[test]
    fn every_status_has_its_state() {
        check("READY", "", &PaymentState::Open);
        check("IN_PROGRESS", r#","cancels":null"#, &PaymentState::Open);
        check("DONE", "", &PaymentState::Captured);
        check("PARTIAL_CANCELED", "", &PaymentState::Captured);
        check("CANCELED", "", &PaymentState::Cancelled);
        check("EXPIRED", r#","failure":null"#, &PaymentState::Dead("EXPIRED".into()));
        let failure = r#","failure":{"code":"REJECT_CARD_COMPANY","message":"no"}"#;
        check("ABORTED", failure, &PaymentState::Dead("REJECT_CARD_COMPANY".into()));
        assert!(payment("MISSING", "").is_err());
    }

    #[test]
    fn payment_refunded_in_steps_is_cancelled() {
        let json = r#"{"paymentKey":"key","orderId":"order-1","status":"PARTIAL_CANCELED","currency":"KRW",
            "totalAmount":1000,"balanceAmount":0}"#;
        let record = read_payment(serde_json::from_str(json).expect("a payment object")).expect("a record");
        assert_eq!(record.state, PaymentState::Cancelled);
    }

    #[test]
    fn an_account_has_its_deadline_and_secret() {
        let account = r#","virtualAccount":{"bankCode":"11","accountNumber":"790","dueDate":"2022-01-03T12:00:00+09:00"}"#;
        let deposit = Deposit {
            deadline: Some(Timestamp(1_641_178_800_000)),
            bank_code: "11".into(),
            account_number: "790".into(),
            secret: "ps_1".into(),
        };
        assert!(!format!("{deposit:?}").contains("ps_1"));
        check("WAITING_FOR_DEPOSIT", account, &PaymentState::AwaitingDeposit(deposit));
    }

    #[test]
    fn refunds_come_with_their_reason() {
        let cancels = r#","cancels":[{"transactionKey":"t","cancelAmount":600,"cancelReason":"refund 1","canceledAt":"x"}]"#;
        let record = payment("PARTIAL_CANCELED", cancels).expect("a record");
        assert_eq!((record.amount_minor, record.balance_minor), (1_000, 400));
        assert_eq!(record.cancels[0].amount_minor, 600);
        assert_eq!(record.cancels[0].reason, "refund 1");
    }

    #[test]
    fn a_refund_is_done_when_the_provider_says_so() {
        for (status, expected) in [
            ("", CancelState::Done),
            (r#","cancelStatus":"DONE""#, CancelState::Done),
            (r#","cancelStatus":"IN_PROGRESS""#, CancelState::UnderWay),
            (r#","cancelStatus":"SOMETHING_NEW""#, CancelState::UnderWay),
            (r#","cancelStatus":"ABORTED""#, CancelState::Failed),
        ] {
            let cancels = format!(r#","cancels":[{{"transactionKey":"t","cancelAmount":600{status}}}]"#);
            let record = payment("PARTIAL_CANCELED", &cancels).expect("a record");
            assert_eq!(record.cancels[0].state, expected, "{status}");
        }
    }

    #[test]
    fn movements_have_a_direction_and_no_sign() {
        for (status, amount, direction) in [
            ("DONE", "1000", Direction::Captured),
            ("CANCELED", "-1000", Direction::Cancelled),
            ("PARTIAL_CANCELED", "1000", Direction::Cancelled),
            ("WAITING_FOR_DEPOSIT", "-1000", Direction::Cancelled),
            ("WAITING_FOR_DEPOSIT", "1000", Direction::Neither),
            ("EXPIRED", "1000", Direction::Neither),
        ] {
            let json = format!(
                r#"{{"transactionKey":"t","paymentKey":"key","orderId":"order-1","status":"{status}","currency":"KRW",
                "amount":{amount},"transactionAt":"2022-01-03T12:00:00+09:00"}}"#
            );
            let transaction =
                read_transaction(serde_json::from_str(&json).expect("JSON")).expect("a transaction");
            assert_eq!((transaction.direction, transaction.amount_minor), (direction, 1_000), "{status}");
        }
    }

    /// Another shop with the same merchant account sells in a currency that nobody knows here.
    #[test]
    fn a_transaction_that_cannot_be_read_hides_no_other() {
        let transaction = |key: &str, currency: &str| {
            serde_json::json!({
                "transactionKey": key, "paymentKey": "key", "orderId": "order-1", "status": "DONE", "currency": currency,
                "amount": 1000, "transactionAt": "2022-01-03T12:00:00+09:00",
            })
        };
        let without_amount = serde_json::json!({ "transactionKey": "c", "orderId": null });
        let page = read_transactions(&[transaction("a", "XYZ"), transaction("b", "KRW"), without_amount]);
        assert_eq!(page.transactions.iter().map(|it| it.transaction_key.as_str()).collect::<Vec<_>>(), ["b"]);
        let payment = PaymentName { order_reference: "order-1".into(), payment_key: "key".into() };
        let unreadable = page.unreadable.iter().map(|it| (it.transaction_key.as_str(), it.payment.as_ref()));
        assert_eq!(unreadable.collect::<Vec<_>>(), [("a", Some(&payment)), ("c", None)]);
        assert_eq!(page.next_after.as_deref(), Some("c"));
    }
}
