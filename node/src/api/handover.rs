//! The steps that a transfer or a listing needs before the engine decides it.

use std::time::Duration;

use earlybird_core::sale::shard::Shard;
use earlybird_engine::{Action, Command, Rejection, TransferStep};
use tokio::time::{Instant, timeout_at};

use super::Api;
use super::errors::{Problem, Reason};

const PROVIDER_RETRY_DELAY: Duration = Duration::from_secs(1);

impl Api {
    /// Draws the secret of a transfer, indexes its recipient, or asks the provider about a listing. A command that the engine would refuse or
    /// has answered before is left to the engine.
    pub(super) async fn prepare_handover(
        &self,
        shard: &Shard,
        command: &mut Command,
        expires_at: Instant,
    ) -> Result<(), Problem> {
        let (info, machine, now) = (shard.performance(), self.node.clock.machine(), shard.now());
        let is_retry =
            || command.request.is_some_and(|stamp| shard.read_state(|state| state.has_answered(stamp.id)));
        match (is_retry(), &mut command.action) {
            (false, Action::ListForResale { buyer, order, seats, .. })
                if shard.read_state(|state| state.quote_resale(now, buyer, *order, seats).is_ok()) =>
            {
                match timeout_at(expires_at, self.node.payments.find_resale_refusal(shard, *order)).await {
                    Ok(Ok(None)) => Ok(()),
                    Ok(Ok(Some(refusal))) => {
                        Err(Problem::from_rejection(Rejection::ResaleNotAllowed(refusal), &info.name))
                    }
                    Ok(Err(_)) | Err(_) => {
                        let message =
                            "the payment provider cannot say now whether it will refund this payment";
                        Err(Problem::new(Reason::ProviderUnavailable, message)
                            .retry_after(PROVIDER_RETRY_DELAY))
                    }
                }
            }
            (false, Action::Transfer(request)) => {
                match (&mut request.step, &request.buyer) {
                    (TransferStep::Offer { secret, .. }, _) => {
                        *secret = format!("{:016x}{:016x}", machine.draw_u64(), machine.draw_u64()).into();
                    }
                    (TransferStep::Accept { secret }, Some(buyer))
                        if shard.read_state(|state| {
                            state.find_open_transfer(now, request.order, secret).is_ok()
                        }) =>
                    {
                        let indexed = self.node.mail.remember_recipient((&*buyer.0).into(), info.id.clone());
                        timeout_at(expires_at, indexed).await.map_err(|_| Problem::deadline_exceeded())??;
                    }
                    _ => {}
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }
}
