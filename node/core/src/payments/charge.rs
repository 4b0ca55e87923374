//! Charges an order at the provider, and repeats that until the provider's answer is definite.
//!
//! ```text
//!  ┌─► confirm the charge ──captured, account to pay into, declined at the first attempt──► definite answer
//!  │      │ time-out, an error that says nothing definite, or declined later
//!  │      ▼
//!  │   read the payment's record ──captured, dead, cancelled, account to pay into, declined and not captured──► definite answer
//!  │      │ not found, still open, time-out
//!  └──────┴ pause: ended by a webhook, or after a time that doubles
//! ```

use std::time::Duration;

use earlybird_engine::Receipt;
use tokio::time::Instant;

use super::attempt_number::AttemptNumber;
use super::bill::Bill;
use super::changed_account::NOT_FOUND;
use super::provider::accounts::classify_refusal;
use super::provider::gateway::RefusalKind;
use super::provider_answer::{ChargeAnswer, ProviderAnswer};
use super::reference::confirm_key;
use super::tasks::TaskGuard;
use super::{Confirmation, GatewayError, Payments};

/// When the provider has answered "not found" for so long, the buyer brought a payment key that does not exist, and the order
/// is declined. Longer than any call takes, so that no charge of ours is still on its way to the provider.
const NOT_FOUND_MAX: Duration = Duration::from_secs(60);

impl Payments {
    /// Charges an order until the provider's answer is definite. Returns none when the payment is no longer this node's task.
    /// With `asks_first`, an earlier run may have made the charge, so the provider's record is read before anything is sent.
    pub(super) async fn charge_until_definite(
        &self,
        bill: &mut Bill,
        asks_first: bool,
        guard: &TaskGuard,
    ) -> Option<ChargeAnswer> {
        if bill.charge.amount_minor == 0 {
            // No provider accepts a charge of nothing.
            return Some(ChargeAnswer::Captured(Receipt::default()));
        }
        let mut backoff = self.provider_backoff();
        let mut attempt = AttemptNumber::default();
        let mut not_found_since = Instant::now();
        if asks_first && let Ok(ProviderAnswer::Definite(answer)) = self.ask_about_charge(&bill.charge).await
        {
            tracing::debug!(order = %bill.order, "an earlier attempt has decided a charge");
            return Some(answer);
        }
        loop {
            // 1. Choose the idempotency key.
            bill.charge.idempotency_key = confirm_key(&bill.charge.payment, bill.order, attempt.get());
            // 2. Send the charge. Most payments end here.
            let is_first = !asks_first && attempt.is_first();
            let sent = self
                .call_within_share(
                    &bill.charge.payment,
                    &bill.charge.route,
                    self.accounts.confirm_charge(&bill.charge),
                )
                .await;
            let (is_answered, declined) = match sent {
                Ok(Confirmation::Captured(receipt)) => return Some(ChargeAnswer::Captured(receipt)),
                Ok(Confirmation::AwaitingDeposit(deposit)) => {
                    return Some(ChargeAnswer::AwaitingDeposit(deposit));
                }
                Err(GatewayError::Declined(reason))
                    if is_first && classify_refusal(&bill.charge.route, &reason) != RefusalKind::Vague =>
                {
                    return Some(ChargeAnswer::Declined(reason));
                }
                // An earlier attempt may have captured the money, and the provider has no session of the buyer since then.
                Err(GatewayError::Declined(reason)) => (true, Some(reason)),
                Err(GatewayError::Unknown { is_answered, .. }) => (is_answered, None),
                Err(GatewayError::Misconfigured(_)) => (false, None),
            };
            metrics::counter!("earlybird_payments_unknown_total").increment(1);
            attempt.count_attempt(is_answered);
            // 3. The money may have been captured all the same: the payment's record tells. "Not found" declines the order
            //    only when the provider has answered both questions so for a minute, without a time-out in between.
            let found = self.ask_about_charge(&bill.charge).await;
            let is_definite = matches!(found, Ok(ProviderAnswer::Definite(_)));
            tracing::debug!(order = %bill.order, is_definite, "looked up a charge with an unknown outcome");
            let decline_reason = match (found, declined) {
                (Ok(ProviderAnswer::Definite(answer)), _) => return Some(answer),
                (Ok(ProviderAnswer::Open), Some(reason)) => return Some(ChargeAnswer::Declined(reason)),
                (Ok(ProviderAnswer::NotFound), Some(reason)) => Some(reason),
                (Ok(ProviderAnswer::NotFound), None) if is_answered => {
                    (not_found_since.elapsed() >= NOT_FOUND_MAX).then(|| NOT_FOUND.to_owned())
                }
                _ => {
                    not_found_since = Instant::now();
                    None
                }
            };
            // 4. An earlier run may have charged it with the key of another merchant account, where this one finds nothing.
            if let Some(reason) = decline_reason
                && (!asks_first || self.believes_not_found(guard.task().performance(), bill).await)
            {
                return Some(ChargeAnswer::Declined(reason));
            }
            // 5. Wait, and see whether the order is still being paid, and by this node.
            self.pause_task(guard, &mut backoff).await?;
        }
    }
}
