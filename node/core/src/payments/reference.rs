//! The ids that this server gives to payments, refunds and attempts at the provider.

use earlybird_engine::{
    HoldId, OrderId, OrderView, PaymentIntent, ProviderRoute, RefundId, Sequence, State, Timestamp,
};
use earlybird_persistence::{OrderRow, PerformanceId};

use super::PaymentName;

/// Characters of the performance's id in a reference. The name of an organiser and the hyphens behind it fit into them: see
/// `merchant_accounts.rs`.
const ID_CHARS: usize = 20;
const HASH_CHARS: usize = 16;
const SALT_CHARS: usize = 8;

/// The beginning of all order references of a performance; the number of the hold follows. It has the start of the
/// performance's id, for people, a hash of the whole id, and the performance's random salt. The salt separates
/// performances of one id that share a merchant account, such as those of a trial and of the live system. With a hold's
/// number, which is below 2^53, it has at most 62 of the 64 characters that a provider accepts.
#[must_use]
pub fn order_reference_prefix(performance: &PerformanceId, salt: Option<u32>) -> String {
    let name = performance.as_str();
    let hash = xxhash_rust::xxh3::xxh3_64(name.as_bytes());
    let start: String = name.chars().take(ID_CHARS).collect();
    let salt = salt.map(|salt| format!("{salt:08x}")).unwrap_or_default();
    format!("{start}-{hash:016x}{salt}-")
}

/// The order reference of a hold, which the provider calls `orderId`. A frontend opens the provider's payment window with it,
/// before there is an order.
#[must_use]
pub fn order_reference(performance: &PerformanceId, salt: Option<u32>, hold: HoldId) -> String {
    format!("{}{hold}", order_reference_prefix(performance, salt))
}

/// The provider's name for the payment of an order in memory.
pub(super) fn payment_name_of(
    performance: &PerformanceId,
    state: &State,
    order: &OrderView<'_>,
) -> PaymentName {
    name_payment(performance, state.settings().order_id_salt(), order.hold, Some(order.payment_key))
}

/// The provider's name for the payment of an order's row.
pub(super) fn payment_name(row: &OrderRow) -> PaymentName {
    name_payment(&row.performance, row.details.order_id_salt, HoldId(row.hold.0), row.payment_key.as_deref())
}

/// The route in an order's row, as far as reading and refunding its payment need it.
pub(super) fn read_route(row: &OrderRow) -> ProviderRoute {
    let details = &row.details;
    let intent = PaymentIntent { order: row.order.0, id: details.payment_intent.to_string(), deadline_ms: 0 };
    ProviderRoute {
        provider: details.provider.to_string(),
        account: details.provider_account.to_string(),
        return_url: String::new(),
        intent: Some(intent).filter(|intent| !intent.id.is_empty()),
    }
}

pub(super) fn name_payment(
    performance: &PerformanceId,
    salt: Option<u32>,
    hold: HoldId,
    key: Option<&str>,
) -> PaymentName {
    PaymentName {
        order_reference: order_reference(performance, salt, hold),
        payment_key: key.unwrap_or_default().to_owned(),
    }
}

/// An order reference's prefix without the salt, and its hold. None when no node made the reference: other shops may
/// share the merchant account.
pub(super) fn split_order_reference(order_reference: &str) -> Option<(String, HoldId)> {
    let (prefix, hold) = order_reference.rsplit_once('-')?;
    let (start, digits) = prefix.rsplit_once('-')?;
    let is_hex = digits.bytes().all(|byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f'));
    let hash = digits
        .get(..HASH_CHARS)
        .filter(|_| is_hex && [HASH_CHARS, HASH_CHARS + SALT_CHARS].contains(&digits.len()))?;
    let unsalted = format!("{start}-{hash}-");
    // A start that is not full is the whole id, so its hash is known.
    let is_whole = start.chars().count() < ID_CHARS;
    let is_ours = !is_whole || order_reference_prefix(&start.into(), None) == unsalted;
    Some((unsalted, HoldId(hold.parse().ok().filter(|_| is_ours)?)))
}

/// Idempotency key of an attempt to charge an order. The provider repeats its answer to a key even if the body is another. So the
/// key contains the order, since a hold that is paid again after a decline has the same order reference; and a hash of the payment
/// key, since a database that was restored from a backup gives the numbers of orders out again.
pub(super) fn confirm_key(payment: &PaymentName, order: OrderId, attempt: u32) -> String {
    let payment_hash = xxhash_rust::xxh3::xxh3_64(payment.payment_key.as_bytes());
    format!("confirm:{}:{order}.{attempt}:{payment_hash:016x}", payment.order_reference)
}

/// Idempotency key of an attempt to refund, with the time at which the refund began, for the same reason as in its mark. For a refund to a bank account it contains the journal entry that named the
/// account. Otherwise the provider would repeat its refusal of the first account when another was named.
pub(super) fn cancel_key(
    order_reference: &str,
    (refund, began_at): (RefundId, Timestamp),
    account_named_by: Option<Sequence>,
    attempt: u32,
) -> String {
    let account = account_named_by.map_or_else(String::new, |sequence| format!("{}.", sequence.0));
    format!("cancel:{order_reference}:{refund}.{account}{attempt}:{}", began_at.0)
}

/// Idempotency key of an attempt to close an order's virtual account.
pub(super) fn deposit_close_key(order_reference: &str, order: OrderId, attempt: u32) -> String {
    format!("close:{order_reference}:{order}.{attempt}")
}

/// Idempotency key of an attempt to give back a wrong amount. It has the time at which the task began: otherwise a later task would
/// only hear the refusals again that an earlier one got.
pub(super) fn return_key(order_reference: &str, order: OrderId, began_at: Timestamp, attempt: u32) -> String {
    format!("return:{order_reference}:{order}.{attempt}:{}", began_at.0)
}

/// The reason in the provider's record of a virtual account that this server closed after the bank had taken the deposit
/// back.
pub(super) const REVERSION_MARK: &str = "deposit reverted";

/// The reason in the provider's record by which a refund of this server is recognised. It has the time of its beginning, since a database
/// that was restored from a backup gives the numbers of refunds out again.
pub(super) fn refund_mark(refund: RefundId, began_at: Timestamp) -> String {
    format!("{} of {}", old_refund_mark(refund), began_at.0)
}

/// The mark of a refund as releases before form 4 sent it.
pub(super) fn old_refund_mark(refund: RefundId) -> String {
    format!("refund {refund}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn references_are_what_the_provider_takes() {
        let last = HoldId((1 << 53) - 1);
        for (name, salt) in [("a", None), ("swan-lake", Some(0)), (&"x".repeat(63), Some(u32::MAX))] {
            let reference = order_reference(&name.into(), salt, last);
            let is_fit = |char: char| char.is_ascii_alphanumeric() || char == '-' || char == '_';
            assert!((6..=64).contains(&reference.len()) && reference.chars().all(is_fit), "{reference}");
            assert_eq!(
                split_order_reference(&reference),
                Some((order_reference_prefix(&name.into(), None), last))
            );
        }
    }

    #[test]
    fn what_is_no_reference_of_ours_has_no_hold() {
        let carmen = order_reference_prefix(&"carmen".into(), Some(7));
        let too_large = format!("{carmen}18446744073709551616");
        let another_hash = format!("carmen-{:016x}-7", 7);
        for text in ["", "-", &carmen, &format!("{carmen}x"), &too_large, &another_hash] {
            assert_eq!(split_order_reference(text), None, "{text}");
        }
        // What other shops call their orders.
        for text in ["order-7", "2026-12-17-0001", "shop-20261217-7", &format!("carmen-{}-7", "G".repeat(16))]
        {
            assert_eq!(split_order_reference(text), None, "{text}");
        }
    }

    #[test]
    fn performances_that_begin_alike_have_references_of_their_own() {
        let reference = |name: &str| {
            order_reference(
                &PerformanceId::from(format!("{}{name}", "x".repeat(20)).as_str()),
                None,
                HoldId(1),
            )
        };
        assert_ne!(reference("a"), reference("b"));
    }

    #[test]
    fn two_orders_of_a_hold_have_keys_of_their_own() {
        let payment = |key: &str| PaymentName { order_reference: "r-1".into(), payment_key: key.into() };
        let first = confirm_key(&payment("a"), OrderId(1), 1);
        assert_ne!(first, confirm_key(&payment("a"), OrderId(2), 1));
        assert_ne!(first, confirm_key(&payment("a"), OrderId(1), 2));
        assert_ne!(first, confirm_key(&payment("b"), OrderId(1), 1), "after a restored backup");
    }

    #[test]
    fn a_refund_to_another_account_has_a_key_of_its_own() {
        let key =
            |named_by: Option<u64>| cancel_key("r-1", (RefundId(1), Timestamp(5)), named_by.map(Sequence), 1);
        assert_ne!(key(Some(7)), key(Some(9)));
        assert_eq!((key(Some(7)).as_str(), key(None).as_str()), ("cancel:r-1:1.7.1:5", "cancel:r-1:1.1:5"));
    }
}

#[cfg(test)]
#[path = "restored_backup_tests.rs"]
mod restored_backup_tests;
