//! The bank transfer that returns a deposit. It ends days after the refund was accepted.

use time::OffsetDateTime;

use super::{Ledger, Lives};
use crate::code::ErrorCode;
use crate::ids::PaymentKey;
use crate::payment::{Payment, RefundStatus, Status};

impl Ledger {
    /// Sets the state of the transfer. The status, the balance and the transactions of the payment do not change.
    ///
    /// # Errors
    /// There is no such payment, it has no transfer, or the transfer is completed.
    pub fn set_refund_status(
        &mut self,
        key: &PaymentKey,
        status: RefundStatus,
        now: OffsetDateTime,
        lives: &Lives,
    ) -> Result<&Payment, ErrorCode> {
        let mut payment = self.by_key(key, now, lives).ok_or(ErrorCode::NOT_FOUND_PAYMENT)?.clone();
        let account = payment
            .virtual_account
            .as_mut()
            .filter(|account| !matches!(account.refund_status, RefundStatus::None | RefundStatus::Completed))
            .ok_or(ErrorCode::NOT_AVAILABLE_PAYMENT)?;
        account.refund_status = match status {
            RefundStatus::Failed if payment.status == Status::PartialCanceled => RefundStatus::PartialFailed,
            status => status,
        };
        Ok(self.record_payment(payment, None))
    }
}
