//! A refund that the provider refuses: it is listed for people as a difference, and ends by itself after a day of the same refusal.

use super::refund::Repayment;
use crate::payments::Payments;
use crate::payments::compare::{Difference, DifferenceKind};
use crate::payments::repeated_refusal::{REFUSED_MAX, RepeatedRefusal};
use crate::payments::tasks::TaskGuard;
use crate::runtime::clock::millis;
use crate::runtime::time::{from_store, to_store};

impl Payments {
    /// Whether the provider has refused a refund with the same code for a day. When it began to is kept in the store, as a difference for
    /// people, so that a restart changes nothing. An earlier refund of the payment may have left that difference.
    pub(crate) async fn is_refused_for_good(&self, repayment: &Repayment, refusal: &RepeatedRefusal) -> bool {
        let (now, code) = (self.clock.now(), refusal.code.as_str());
        if !refusal.is_worth_reporting() {
            return false;
        }
        // The record has just shown that nothing went back unbooked, so whatever was known of the payment is outdated.
        let (payment, difference) = (&repayment.cancellation.payment, repayment.describe_refusal(code));
        self.retry_store(|| {
            self.keep_difference(Some(repayment.performance_and_order()), payment, &difference)
        })
        .await;
        self.reopen_earlier_difference(repayment).await;
        let known = self.store.difference(&payment.payment_key).await;
        known.ok().flatten().is_some_and(|known| {
            let refused_since = from_store(known.found_at).max(repayment.began_at);
            known.provider_code.as_ref() == code && now.since(refused_since).0 >= millis(REFUSED_MAX)
        })
    }

    /// Lists a refund that is refused again and again for a payment which the provider does not find. Closing that difference does not end
    /// the refund, so it is opened again.
    pub(crate) async fn report_missing_payment(&self, repayment: &Repayment, refusal: &RepeatedRefusal) {
        if !refusal.is_worth_reporting() {
            return;
        }
        let payment = &repayment.cancellation.payment;
        self.retry_store(|| self.report_another_account(repayment.performance_and_order(), payment)).await;
        let now = to_store(self.clock.now());
        self.retry_store(|| self.store.reopen_difference(&payment.payment_key, now, now)).await;
    }

    /// Lists a refund whose account this node has no key for, and waits. An earlier run may have sent it, so only a person ends it.
    /// Returns their reason; none when the refund is no longer this node's task.
    pub(crate) async fn wait_for_refund_key(
        &self,
        repayment: &Repayment,
        guard: &TaskGuard,
    ) -> Option<String> {
        let payment = &repayment.cancellation.payment;
        self.retry_store(|| self.report_another_account(repayment.performance_and_order(), payment)).await;
        self.reopen_earlier_difference(repayment).await;
        let mut backoff = self.provider_backoff();
        while guard.ended_because().is_none() {
            self.pause_task(guard, &mut backoff).await?;
        }
        guard.ended_because()
    }

    /// Lists a refund that the provider has refused for good. The payment's record may have changed since it was read.
    pub(crate) async fn keep_refusal(&self, repayment: &Repayment, code: &str) {
        let (payment, difference) = (&repayment.cancellation.payment, repayment.describe_refusal(code));
        self.retry_store(|| {
            self.keep_difference_without_record(Some(repayment.performance_and_order()), payment, &difference)
        })
        .await;
        self.reopen_earlier_difference(repayment).await;
    }

    /// If people have closed the difference before the refund began, it was about another one, and is open again.
    async fn reopen_earlier_difference(&self, repayment: &Repayment) {
        let (began_at, now) = (to_store(repayment.began_at), to_store(self.clock.now()));
        let payment_key = &repayment.cancellation.payment.payment_key;
        self.retry_store(|| self.store.reopen_difference(payment_key, began_at, now)).await;
    }
}

impl Repayment {
    fn describe_refusal(&self, code: &str) -> Difference {
        Difference {
            kind: DifferenceKind::RefundRefused,
            ours_minor: self.balance_after_minor,
            theirs_minor: self.balance_before_minor(),
            provider_code: code.into(),
        }
    }
}

#[cfg(test)]
#[path = "refused_refund_tests.rs"]
mod tests;
