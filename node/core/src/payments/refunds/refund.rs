//! Has the provider pay a refund back, and repeats that until its answer is definite.
//!
//! ```text
//!  the house refunds ─► cancel ──done──► definite answer
//!                        ▲ │ refused; or time-out, or an error that says nothing definite: pause
//!                        │ ▼
//!  somebody asks ─────► read the payment's record ──refund done, deposit taken back, paid back by hand──► definite answer
//!  after a restart        │ ▲ refund on its way, or time-out: pause
//!                         └─┘ not made, and refused for good, or ended by a person ──► refused
//! ```
//!
//! Invariant: no money goes back twice. The record is read before every attempt, since people refund in the provider's console, and the
//! provider may have forgotten the idempotency key of an earlier attempt. Only the first attempt of a refund that the house begins is sent at
//! once, since there may be thousands together, and only if it is for all that the provider should have: that refuses more than it has.
//! The record is also read after a refusal, since the provider refuses a retry when an earlier attempt has taken effect.

use earlybird_engine::{OrderId, RefundId, RefundReason, Sequence, Timestamp};
use earlybird_persistence::{HoldToken, PerformanceId};

use super::waiting::FUNDS_BACKOFF;
use crate::payments::attempt_number::AttemptNumber;
use crate::payments::compare::{Difference, DifferenceKind};
use crate::payments::provider::accounts::classify_refusal;
use crate::payments::provider::gateway::{AWAITING_FUNDS, DISPUTED, LACKED_FUNDS, LACKS_FUNDS, RefusalKind};
use crate::payments::reference::{REVERSION_MARK, cancel_key, old_refund_mark};
use crate::payments::repeated_refusal::RepeatedRefusal;
use crate::payments::tasks::TaskGuard;
use crate::payments::{
    CancelRecord, CancelState, Cancellation, GatewayError, PaymentRecord, PaymentState, Payments,
};

/// Why a refund fails that needs an account when none was named.
const ACCOUNT_REFUSED: &str = "INVALID_REFUND_ACCOUNT_INFO";
/// Why a refund fails whose money went back by hand, at least in part. Whoever asked can book it as paid by the provider.
const PAID_BACK_BY_HAND: &str = "PAID_BACK_BY_HAND";
/// Why a refund fails that was to be booked as paid by the provider, whose record does not show it.
pub const NOT_PAID_BACK: &str = "NOT_PAID_BACK";
/// Why a refund in cash is not booked while this node has no key with which it can see the payment.
const NOT_COMPARED: &str = "NOT_COMPARED";
/// Why a refund fails of a deposit that the bank has taken back.
pub(crate) const DEPOSIT_REVERTED: &str = "DEPOSIT_REVERTED";
/// What the reason of a refund begins with that a person has ended.
pub(crate) const ENDED_BY_HAND: &str = "ENDED_BY_HAND";
/// How often a provider that gives no answer is asked before a refund in cash is booked without it.
const QUESTIONS_MAX: usize = 3;

/// The provider's definite answer about a refund.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum RefundAnswer {
    /// The money went back.
    Done,
    /// There is nothing to refund: the bank has taken the deposit back, and the buyer can pay into the account again.
    Reverted,
    /// It will not go back, with the provider's reason.
    Refused(String),
    /// It cannot go back until somebody names an account.
    AccountNeeded,
}

/// How far a refund is, by the provider's record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Standing {
    Done,
    /// As [`RefundAnswer::Reverted`].
    Reverted,
    /// The money may be on its way: nothing may be sent until the record is definite.
    UnderWay,
    /// The same, for as long as the seller's balance is too low.
    AwaitingFunds,
    /// Some of the money went back by another way, so whether this refund is to be paid is for people.
    PaidByHand,
    /// It was not made, so it may be sent.
    Open,
}

/// The attempts of one run of a refund.
#[derive(Default)]
struct RefundAttempts {
    number: AttemptNumber,
    /// Whether one of them may have had an effect.
    has_tried: bool,
    refusal: RepeatedRefusal,
    /// The provider's final code for the last one, until the payment's record confirms that the refund was not made.
    declined: Option<String>,
    /// Whether the provider has just said that its balance is too low for the refund.
    is_held: bool,
}

/// A refund to be made at the provider; each attempt sets its idempotency key.
pub(crate) struct Repayment {
    pub(crate) refund: RefundId,
    pub(crate) order: OrderId,
    pub(crate) began_at: Timestamp,
    /// The hold that the order has paid.
    pub(crate) hold: HoldToken,
    /// The last journal entry that changed the order; if an account was named, the entry that named it.
    pub(crate) changed_by: Sequence,
    pub(crate) cancellation: Cancellation,
    /// Whether the order was paid by deposit, which goes back to a bank account only.
    pub(crate) needs_account: bool,
    /// Whether a buyer or an operator asked for the refund. They are told that an account is missing or wrong, and the refund
    /// fails; one that the server began by itself waits for an account instead.
    pub(crate) is_asked_for: bool,
    /// The part of the refund whose tax rate is 0; none if the order has no recorded tax.
    pub(crate) exact_tax_free_minor: Option<i64>,
    pub(crate) reason: RefundReason,
    /// What the provider has left of the payment after it, in minor units.
    pub(crate) balance_after_minor: i64,
    /// Whether it has waited for funds, and so is listed as a difference.
    pub(crate) was_held: bool,
}

impl Payments {
    /// Refunds until the provider's answer is definite. Returns none when the refund is no longer this node's task. With
    /// `asks_first`, an earlier run may have made the refund, so the provider's record is read before anything is sent.
    pub(crate) async fn refund_until_definite(
        &self,
        repayment: &mut Repayment,
        asks_first: bool,
        guard: &TaskGuard,
    ) -> Option<RefundAnswer> {
        if repayment.cancellation.amount_minor == Some(0) {
            return Some(RefundAnswer::Done);
        }
        if repayment.reason == RefundReason::PaidOutside {
            return Some(self.check_paid_outside(repayment, guard).await);
        }
        if self.accounts.lacks_account(&repayment.cancellation.route) {
            return self.wait_for_refund_key(repayment, guard).await.map(RefundAnswer::Refused);
        }
        let (mut backoff, mut funds_backoff) = (self.provider_backoff(), FUNDS_BACKOFF);
        let mut attempts = RefundAttempts::default();
        // Without the account that it needs a refund is never sent. Its record is read all the same, since there may be
        // nothing to refund.
        let lacks_account = repayment.needs_account && repayment.cancellation.refund_account.is_none();
        let mut may_cancel =
            !asks_first && !lacks_account && !repayment.is_asked_for && repayment.balance_after_minor == 0;
        loop {
            // 1. Send the refund, if it is certain that none is on its way.
            if may_cancel {
                if self.send_refund(repayment, &mut attempts).await {
                    return Some(RefundAnswer::Done);
                }
                if attempts.declined.is_none() && !attempts.is_held {
                    self.pause_task(guard, &mut backoff).await?;
                }
            }
            if std::mem::take(&mut attempts.is_held) {
                repayment.was_held = true;
                self.wait_for_funds(
                    repayment.order,
                    (&repayment.cancellation, repayment.balance_after_minor),
                    &mut funds_backoff,
                    guard,
                )
                .await?;
            }
            // 2. Read the payment's record: was the refund made, and may it be sent again?
            let found =
                self.find_record(&repayment.cancellation.payment, &repayment.cancellation.route).await;
            let is_disputed = matches!(&found, Ok(Some(record)) if record.has_open_dispute());
            let is_missing = matches!(found, Ok(None));
            if let Ok(Some(record)) = &found {
                let sent_tax_free_minor = repayment.cancellation.tax_free_minor;
                repayment.follow_record(record);
                if repayment.cancellation.tax_free_minor != sent_tax_free_minor && record.balance_minor > 0 {
                    // The provider may have refused only because of the tax-free part.
                    attempts.declined = None;
                }
                if !attempts.has_tried {
                    self.keep_failed_bank_refund(repayment, record).await;
                }
            }
            let standing = found.map(|record| {
                record.map_or(Standing::Open, |record| repayment.read_standing(&record, attempts.has_tried))
            });
            let (refund, has_tried) = (repayment.refund, attempts.has_tried);
            tracing::debug!(%refund, asks_first, has_tried, ?standing, "looked up a refund");
            match standing {
                Ok(Standing::Done) => return Some(RefundAnswer::Done),
                Ok(Standing::Reverted) => return Some(RefundAnswer::Reverted),
                Ok(Standing::Open | Standing::PaidByHand) if is_disputed => {
                    return Some(RefundAnswer::Refused(DISPUTED.to_owned()));
                }
                Ok(Standing::Open | Standing::PaidByHand) if let Some(code) = attempts.declined.take() => {
                    return Some(repayment.read_refusal(code));
                }
                // Without an earlier attempt, the refusal needs no record.
                Err(_)
                    if let Some(code) = attempts.declined.take_if(|_| !asks_first && !attempts.has_tried) =>
                {
                    return Some(repayment.read_refusal(code));
                }
                Ok(Standing::Open | Standing::PaidByHand) if repayment.reason.is_only_booked() => {
                    return Some(RefundAnswer::Refused(NOT_PAID_BACK.to_owned()));
                }
                Ok(Standing::PaidByHand) => return Some(RefundAnswer::Refused(PAID_BACK_BY_HAND.to_owned())),
                Ok(Standing::Open) if let Some(reason) = guard.ended_because() => {
                    return Some(RefundAnswer::Refused(reason));
                }
                Ok(Standing::Open) if lacks_account && repayment.is_asked_for => {
                    return Some(RefundAnswer::Refused(ACCOUNT_REFUSED.to_owned()));
                }
                Ok(Standing::Open) if lacks_account => return Some(RefundAnswer::AccountNeeded),
                // It may have been made with the key of another merchant account, so only people end it.
                Ok(Standing::Open) if is_missing => {
                    self.report_missing_payment(repayment, &attempts.refusal).await;
                    may_cancel = true;
                }
                Ok(Standing::Open) if self.is_refused_for_good(repayment, &attempts.refusal).await => {
                    return Some(RefundAnswer::Refused(attempts.refusal.code));
                }
                Ok(Standing::Open) => may_cancel = true,
                Ok(Standing::AwaitingFunds) => (may_cancel, attempts.is_held) = (false, true),
                // Without a definite answer nothing is sent.
                Ok(Standing::UnderWay) | Err(_) => {
                    may_cancel = false;
                    self.pause_task(guard, &mut backoff).await?;
                }
            }
        }
    }

    /// Takes an operator's word that a refund was paid past the provider, unless the provider has made one that nobody has booked, nor closed as a
    /// difference: that may be this one. Where the provider does not tell, the last comparison counts, since that is when people pay in cash.
    async fn check_paid_outside(&self, repayment: &Repayment, guard: &TaskGuard) -> RefundAnswer {
        let payment = &repayment.cancellation.payment;
        let (mut backoff, mut found, mut unseen_as) = (self.provider_backoff(), None, None);
        for _ in 0..QUESTIONS_MAX {
            match self.find_record(payment, &repayment.cancellation.route).await {
                Err(GatewayError::Unknown { .. }) if guard.ended_because().is_none() => {
                    guard.wait_for_news(backoff.next_pause()).await
                }
                answer => {
                    unseen_as = match answer {
                        Err(GatewayError::Misconfigured(_)) => Some(DifferenceKind::NotCompared),
                        Ok(None) => Some(DifferenceKind::OrderWithoutCapture),
                        _ => None,
                    };
                    found = answer.ok().flatten();
                    break;
                }
            }
        }
        if let Some(reason) = guard.ended_because() {
            return RefundAnswer::Refused(reason);
        }
        if found.as_ref().is_some_and(PaymentRecord::has_open_dispute) {
            return RefundAnswer::Refused(DISPUTED.to_owned());
        }
        let known = self.retry_store(|| self.store.difference(&payment.payment_key)).await;
        // With a missing or wrong key the node cannot see a refund that was made in the provider's console. If the key is gone for good,
        // people say so by closing the difference that tells of it. One of another kind that they have closed says nothing of the key,
        // nor does one with a code, which is about a payment or refund that was under way.
        if let Some(kind) = unseen_as {
            let closed = known.as_ref().filter(|known| known.closure.is_some());
            if closed.is_none_or(|closed| &*closed.kind != kind.as_str() || !closed.provider_code.is_empty())
            {
                if closed.is_some() {
                    let order = Some(repayment.performance_and_order());
                    let reopened = Difference::not_compared();
                    self.retry_store(|| self.keep_difference(order.clone(), payment, &reopened)).await;
                }
                return RefundAnswer::Refused(NOT_COMPARED.to_owned());
            }
        }
        let known = known.filter(|known| &*known.kind == DifferenceKind::RefundUnknownToUs.as_str());
        let is_unbooked = match found {
            Some(PaymentRecord {
                state: PaymentState::Captured | PaymentState::Cancelled,
                balance_minor,
                ..
            }) => {
                let is_closed =
                    known.is_some_and(|known| known.closure.is_some() && known.theirs_minor == balance_minor);
                balance_minor < repayment.balance_before_minor() && !is_closed
            }
            Some(record) if repayment.is_deposit_gone(&record) => return RefundAnswer::Reverted,
            _ => known.is_some_and(|known| known.closure.is_none()),
        };
        if is_unbooked { RefundAnswer::Refused(PAID_BACK_BY_HAND.to_owned()) } else { RefundAnswer::Done }
    }

    /// Sends a refund once, and returns whether the provider has made it.
    async fn send_refund(&self, repayment: &mut Repayment, attempts: &mut RefundAttempts) -> bool {
        let cancellation = &mut repayment.cancellation;
        let named_by = cancellation.refund_account.as_ref().map(|_| repayment.changed_by);
        let reference = &cancellation.payment.order_reference;
        cancellation.idempotency_key =
            cancel_key(reference, (repayment.refund, repayment.began_at), named_by, attempts.number.get());
        match self.send_cancellation(cancellation).await {
            Ok(()) => return true,
            Err(GatewayError::Declined(code)) if code == LACKS_FUNDS || code == LACKED_FUNDS => {
                cancellation.unfunded_attempts += 1;
                attempts.is_held = code == LACKS_FUNDS;
                return false;
            }
            Err(GatewayError::Declined(code)) => {
                attempts.declined = Some(code);
                return false;
            }
            Err(GatewayError::Unknown { code, .. }) if code == AWAITING_FUNDS => {
                (attempts.has_tried, attempts.is_held) = (true, true);
                return false;
            }
            Err(GatewayError::Unknown { is_answered, code, .. }) => {
                attempts.has_tried |=
                    classify_refusal(&cancellation.route, &code) != RefusalKind::BalanceChanged;
                attempts.number.count_attempt(is_answered);
                attempts.refusal.count_refusal(code, self.clock.now());
            }
            Err(GatewayError::Misconfigured(_)) => attempts.has_tried = true,
        }
        metrics::counter!("earlybird_refunds_unknown_total").increment(1);
        false
    }
}

impl RefundAnswer {
    /// Whether it is a refusal because the provider may have less of the payment than the order says.
    pub(crate) fn doubts_balance(&self) -> bool {
        matches!(self, Self::Refused(why) if [PAID_BACK_BY_HAND, NOT_COMPARED, DISPUTED].contains(&why.as_str()))
    }
}

impl Repayment {
    pub(crate) fn performance_and_order(&self) -> (PerformanceId, OrderId) {
        (self.hold.performance.clone(), self.order)
    }

    /// What the provider should have of the payment until this refund, in minor units.
    pub(crate) fn balance_before_minor(&self) -> i64 {
        self.balance_after_minor.saturating_add(self.cancellation.amount_minor.unwrap_or(0))
    }

    /// Whether it would book money that is not there if the bank has taken the deposit back: a fee, the rest of the order, or what
    /// the provider is said to have paid.
    pub(crate) fn rests_on_deposit(&self) -> bool {
        self.is_asked_for && (self.balance_after_minor > 0 || self.reason.is_only_booked())
    }

    /// Sets the parts of the next attempt that depend on the provider's record.
    fn follow_record(&mut self, record: &PaymentRecord) {
        let cancellation = &mut self.cancellation;
        let refund_minor = cancellation.amount_minor.unwrap_or(0);
        cancellation.tax_free_minor = match self.exact_tax_free_minor {
            Some(exact_minor) => record.fit_tax_free_minor(refund_minor, exact_minor),
            None => record.tax_free_share_minor(refund_minor),
        };
        // An earlier attempt under another key, or another owner's, may still take effect. Without the condition, the provider
        // could pay a partial refund twice. The whole balance can go back only once.
        let is_partial = cancellation.amount_minor.is_some_and(|minor| minor < record.balance_minor);
        cancellation.if_balance_minor = is_partial.then_some(record.balance_minor);
    }

    fn read_refusal(&self, code: String) -> RefundAnswer {
        if classify_refusal(&self.cancellation.route, &code) == RefusalKind::BadRefundAccount
            && !self.is_asked_for
        {
            RefundAnswer::AccountNeeded
        } else {
            RefundAnswer::Refused(code)
        }
    }

    /// Whether the bank has taken the deposit back: the virtual account waits for money again, or has expired or was closed since.
    fn is_deposit_gone(&self, record: &PaymentRecord) -> bool {
        match record.state {
            PaymentState::AwaitingDeposit(_) => true,
            PaymentState::Dead(_) => self.needs_account,
            PaymentState::Cancelled => record.cancels.iter().any(|cancel| cancel.reason == REVERSION_MARK),
            _ => false,
        }
    }

    /// Reads from the provider's record how far this refund is. Each of our refunds has a reason of its own in the record; what is left of
    /// the payment tells of refunds by hand.
    fn read_standing(&self, record: &PaymentRecord, has_tried: bool) -> Standing {
        if self.is_deposit_gone(record) {
            return Standing::Reverted;
        }
        let cancellation = &self.cancellation;
        // Releases before format 4 sent refunds without the time in their reason.
        let is_ours = |cancel: &&CancelRecord| {
            cancel.reason == cancellation.reason
                || (cancel.reason == old_refund_mark(self.refund)
                    && Some(cancel.amount_minor) == cancellation.amount_minor)
        };
        let ours = || record.cancels.iter().filter(is_ours);
        let has = |state| ours().any(|cancel| cancel.state == state);
        let is_whole_gone = record.balance_minor <= self.balance_after_minor;
        // If the provider tells no reasons, any refund may be this one.
        let may_be_ours = || {
            has_tried
                || self.reason == RefundReason::PaidByProvider
                || ours().next().is_some()
                || record.cancels.iter().any(|cancel| cancel.reason.is_empty())
        };
        match &record.state {
            PaymentState::Cancelled | PaymentState::Captured if has(CancelState::UnderWay) => {
                Standing::UnderWay
            }
            PaymentState::Cancelled | PaymentState::Captured if has(CancelState::Done) => Standing::Done,
            _ if record.sum_unfunded() > 0 => Standing::AwaitingFunds,
            // One that somebody makes by hand counts in the balance already, and may still fail.
            _ if record.cancels.iter().any(|cancel| cancel.state == CancelState::UnderWay) => {
                Standing::UnderWay
            }
            // All of the money was to go back, and has, if by another refund than this one.
            PaymentState::Cancelled if self.balance_after_minor == 0 => Standing::Done,
            // Somebody finished by hand what the provider had refused.
            PaymentState::Cancelled | PaymentState::Captured if is_whole_gone && may_be_ours() => {
                Standing::Done
            }
            PaymentState::Cancelled | PaymentState::Captured
                if record.balance_minor < self.balance_before_minor() =>
            {
                Standing::PaidByHand
            }
            _ => Standing::Open,
        }
    }
}

#[cfg(test)]
mod tests {
    use CancelState::{Done, Failed, UnderWay};
    use earlybird_engine::Receipt;

    use super::*;
    use crate::payments::{Deposit, PaymentName};

    /// What the provider's record calls our refund.
    const OURS: &str = "refund 2 of 5";

    /// 300 of 1,000 are to go back, after another refund of 300.
    fn repayment() -> Repayment {
        let cancellation = Cancellation {
            can_wait: false,
            route: Default::default(),
            payment: PaymentName { order_reference: "order-1".into(), payment_key: "key".into() },
            amount_minor: Some(300),
            tax_free_minor: 0,
            if_balance_minor: None,
            unfunded_attempts: 0,
            currency: "KRW".into(),
            reason: OURS.into(),
            idempotency_key: String::new(),
            refund_account: None,
        };
        Repayment {
            refund: RefundId(2),
            order: OrderId(1),
            began_at: Timestamp(5),
            hold: HoldToken { performance: "carmen".into(), hold: earlybird_persistence::HoldId(1) },
            changed_by: Sequence(1),
            cancellation,
            needs_account: false,
            is_asked_for: true,
            was_held: false,
            exact_tax_free_minor: None,
            reason: RefundReason::Buyer,
            balance_after_minor: 400,
        }
    }

    /// The record of a payment with these refunds of 300 each.
    fn record(state: PaymentState, balance_minor: i64, cancels: &[(&str, CancelState)]) -> PaymentRecord {
        let cancel = |(reason, state): &(&str, CancelState)| CancelRecord {
            transaction_key: "t".into(),
            amount_minor: 300,
            reason: (*reason).to_owned(),
            state: *state,
        };
        PaymentRecord {
            dispute: None,
            payment: repayment().cancellation.payment,
            state,
            amount_minor: 1_000,
            balance_minor,
            currency: "KRW".into(),
            receipt: Receipt::default(),
            cancels: cancels.iter().map(cancel).collect(),
            tax_free_minor: 0,
            bank_refund: crate::payments::BankRefund::NoResult,
            refund_window: Default::default(),
        }
    }

    #[track_caller]
    fn check(record: &PaymentRecord, has_tried: bool, expected: Standing) {
        assert_eq!(repayment().read_standing(record, has_tried), expected, "{record:?}");
    }

    #[track_caller]
    fn check_captured(balance_minor: i64, cancels: &[(&str, CancelState)], expected: Standing) {
        check(&record(PaymentState::Captured, balance_minor, cancels), false, expected);
    }

    #[test]
    fn a_refund_is_told_by_its_reason() {
        check_captured(700, &[("refund 1 of 3", Done)], Standing::Open);
        check_captured(400, &[("refund 1 of 3", Done), (OURS, Done)], Standing::Done);
        // A release before format 4 sent it.
        check_captured(400, &[("refund 1", Done), ("refund 2", Done)], Standing::Done);
        // A backup was restored since, and the number was given out again.
        let mut other = record(PaymentState::Captured, 500, &[("refund 2 of 4", Done), ("refund 2", Done)]);
        other.cancels[1].amount_minor = 200;
        check(&other, false, Standing::PaidByHand);
    }

    /// Money that is on its way must not be sent a second time; an attempt that is over may be followed by another.
    #[test]
    fn a_refund_that_has_not_arrived_is_waited_for() {
        for state in [PaymentState::Captured, PaymentState::Cancelled] {
            let check =
                |cancels: &[_], expected| check(&record(state.clone(), 400, cancels), false, expected);
            check(&[(OURS, UnderWay)], Standing::UnderWay);
            check(&[(OURS, Failed), (OURS, UnderWay)], Standing::UnderWay);
            check(&[(OURS, Failed), (OURS, Done)], Standing::Done);
            check(&[("refund 1 of 3", UnderWay), (OURS, Done)], Standing::Done);
        }
        check_captured(700, &[(OURS, Failed)], Standing::Open);
    }

    #[test]
    fn what_was_finished_by_hand_is_done() {
        let by_hand = [("refund 1 of 3", Done), (OURS, Failed), ("by hand", Done)];
        check_captured(400, &by_hand, Standing::Done);
        check(&record(PaymentState::Cancelled, 0, &by_hand), false, Standing::Done);
        // The provider has refused it without a trace.
        check(&record(PaymentState::Captured, 400, &by_hand[2..]), true, Standing::Done);
    }

    #[test]
    fn what_was_paid_back_by_hand_before_is_for_people() {
        check_captured(400, &[("refund 1 of 3", Done), ("by hand", Done)], Standing::PaidByHand);
        check_captured(600, &[("refund 1 of 3", Done), ("by hand", Done)], Standing::PaidByHand);
        check(&record(PaymentState::Cancelled, 0, &[("by hand", Done)]), false, Standing::PaidByHand);
    }

    #[test]
    fn a_deposit_that_the_bank_took_back_leaves_its_account_open() {
        let (bank_code, account_number, secret) = Default::default();
        let deposit = Deposit { deadline: None, bank_code, account_number, secret };
        check(&record(PaymentState::AwaitingDeposit(deposit), 1_000, &[]), false, Standing::Reverted);
    }

    #[test]
    fn account_closed_after_a_reversal_is_not_a_refund() {
        let closed = record(PaymentState::Cancelled, 0, &[(REVERSION_MARK, Done)]);
        check(&closed, false, Standing::Reverted);
        let booked = Repayment { reason: RefundReason::PaidByProvider, ..repayment() };
        assert_eq!(booked.read_standing(&closed, false), Standing::Reverted);
    }

    #[test]
    fn without_reasons_the_balance_decides() {
        check_captured(700, &[("", Done)], Standing::Open);
        check_captured(400, &[("", Done), ("", Done)], Standing::Done);
    }
}
