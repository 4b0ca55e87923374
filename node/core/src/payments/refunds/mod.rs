//! Refunds at the provider: the calls, bank accounts, refusals, and the job that refunds a cancelled performance.

mod failed_bank_refund;
pub mod performance_cancellation;
pub(super) mod refund;
mod refund_accounts;
mod refund_to_account;
mod refused_refund;
mod waiting;
