//! Cancels a performance: its sale ends at once, and a job refunds all orders.
//!
//! ```text
//!  CancelPerformance ──► job, durable ──► shard: CancelPerformance ──► cancellation row, for readers ──► reply
//!                           │
//!                           └─► job: the same command again, then for each order: BeginRefund ──► provider
//! ```
//!
//! The job is created first. So a crash in between leaves a job that will cancel the performance, and never a cancelled
//! performance without refunds. A step may run twice: it looks at the orders' present states, so it refunds nothing twice.
//! Orders that are being paid are skipped, since the entry that confirms their payment also begins their refund. The job waits for them at
//! its end, and so hears of refunds that are refused.
//!
//! Invariant: a job begins no second refund of an order after one was refused, or ended by a person: the house may have paid by
//! another way since. Whoever starts the job again has looked at those orders.

use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use earlybird_engine::{Action, Answer, Command, OrderId, OrderStateName, OrderView, RefundBy, RefundId};
use earlybird_engine::{RefundReason, RefundState, Rejection, Seats, State, Timestamp, caller_name};
use earlybird_persistence::{
    CancellationRow, CatalogStore, JobId, JobProgress, JobRow, PerformanceId, StoreError,
};
use futures::future::join_all;
use tokio::time::Instant;

use super::refund::ENDED_BY_HAND;
use crate::jobs::{Arguments, JobKind, Step, StepError, expect_arguments, required_argument};
use crate::payments::outside::describe_awaited_refunds;
use crate::payments::{Payments, RefundOutcome};
use crate::runtime::time::{from_store, to_store};
use crate::sale::directory::{ActivateError, Directory};
use crate::sale::reply::{Failure, Unavailable};
use crate::sale::shard::Shard;

pub const KIND: &str = "performance-cancellation";
/// The job's argument: the `{performance}`.
const PERFORMANCE: &str = "performance";
/// Arguments that an operator who starts the job by hand does not give. The first is added.
const BY: &str = "by";
const REASON: &str = "reason";
/// Longest wait for the refunds of one step. Slower ones go on without the job.
const ANSWERS_WITHIN: Duration = Duration::from_secs(30);
/// Orders looked at while the performance is locked. Its actor waits meanwhile, and there may be a million of them.
const ORDERS_TOGETHER: usize = 256;

/// There is one job for each performance.
pub fn job_id(performance: &PerformanceId) -> JobId {
    JobId::from(format!("{KIND}-{performance}"))
}

/// The job's arguments. `by` and `reason` may be empty.
pub fn job_arguments(performance: &PerformanceId, by: &str, reason: &str) -> Arguments {
    let all = [(PERFORMANCE, performance.as_str()), (BY, by), (REASON, reason)];
    let known = all.into_iter().filter(|(_, value)| !value.is_empty());
    known.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// Stores that a performance is cancelled, so that reading it needs no shard. Call it once the sale has ended.
///
/// # Errors
/// The store does not answer.
pub async fn record_cancellation(
    store: &dyn CatalogStore,
    shard: &Shard,
    arguments: &Arguments,
) -> Result<(), StoreError> {
    let Some(cancelled_at) = shard.read_state(|state| state.cancelled_at()) else { return Ok(()) };
    let text = |name| arguments.get(name).map(String::as_str).unwrap_or_default().into();
    let row = CancellationRow {
        performance: shard.performance().id.clone(),
        cancelled_at: to_store(cancelled_at),
        cancelled_by: text(BY),
        reason: text(REASON),
    };
    store.note_cancellation(&row).await
}

/// Ends the sale of a performance, unless it was cancelled or deleted before. `arguments` name the administrator. Returns once that
/// is durable.
///
/// # Errors
/// The shard did not decide it.
pub async fn end_sale(shard: &Shard, arguments: &Arguments) -> Result<(), Failure> {
    let by = arguments.get(BY).map_or_else(Box::default, |name| caller_name("admin", name));
    match shard.submit_and_wait(Command { by, ..Action::CancelPerformance.into() }, None).await {
        Ok(_) | Err(Failure::Rejected(Rejection::PerformanceCancelled | Rejection::PerformanceDeleted)) => {
            Ok(())
        }
        Err(failure) => Err(failure),
    }
}

pub(crate) struct PerformanceCancellationJob {
    /// Weak, since the node's jobs must not keep its directory alive.
    pub directory: Weak<Directory>,
    pub store: Arc<dyn CatalogStore>,
    pub payments: Arc<Payments>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct CancellationCursor {
    /// The last order that was handled.
    order: u64,
    /// Refunds that the provider refused.
    refused: u64,
    /// Refunds that wait for somebody to name a bank account.
    waiting: u64,
    /// Refunds without a definite answer when the job went on to the next orders.
    unsettled: u64,
}

impl CancellationCursor {
    fn parse(text: &str) -> Result<Self, StepError> {
        if text.is_empty() {
            return Ok(Self::default());
        }
        let numbers: Result<Vec<u64>, _> = text.split(' ').map(str::parse).collect();
        match numbers.as_deref() {
            Ok(&[order, refused, waiting, unsettled]) => Ok(Self { order, refused, waiting, unsettled }),
            _ => Err(StepError::Fatal(format!("the cursor {text:?} is not one of this job"))),
        }
    }

    fn encode(self) -> Box<str> {
        format!("{} {} {} {}", self.order, self.refused, self.waiting, self.unsettled).into()
    }

    /// What an operator has to do before all money is back; none when nothing is left.
    fn describe_left_over(self) -> Option<String> {
        let refused = (self.refused > 0).then(|| {
            let what =
                "book what went back by another way, and start the job again for orders that are still paid";
            format!("refunds that the provider refused: {} ({what})", self.refused)
        });
        let waiting = (self.waiting > 0)
            .then(|| format!("refunds that wait for accounts: {} (name them by RefundOrder)", self.waiting));
        let left: Vec<String> = refused.into_iter().chain(waiting).collect();
        (!left.is_empty()).then(|| left.join("; "))
    }
}

enum OwedRefund {
    /// A paid order, whose refund is to be begun.
    Order(OrderId),
    /// A refund that was pending when the job came to its order.
    Refund(RefundId),
}

#[async_trait]
impl JobKind for PerformanceCancellationJob {
    fn name(&self) -> &'static str {
        KIND
    }

    fn check(&self, arguments: &Arguments) -> Result<(), String> {
        expect_arguments(arguments, &[PERFORMANCE])
    }

    fn add_starter(&self, arguments: &mut Arguments, by: &str) {
        if !by.is_empty() {
            arguments.insert(BY.to_owned(), by.to_owned());
        }
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<Step, StepError> {
        // 1. End the sale, in case a crash came before it, and store the cancellation for readers.
        let second = Instant::now() + Duration::from_secs(1);
        let cursor = CancellationCursor::parse(&job.progress.cursor)?;
        let shard = self.find_shard(&PerformanceId::from(required_argument(arguments, PERFORMANCE)?)).await?;
        end_sale(&shard, arguments).await.map_err(|failure| retry_later(&failure))?;
        if cursor == CancellationCursor::default() {
            record_cancellation(&*self.store, &shard, arguments).await?;
        }
        // 2. Have virtual accounts closed that buyers could still pay into.
        self.payments.wake_deposits(&shard.performance().id);
        // 3. Refund the next orders, as many as may be begun in a second, and count the refunds that are not done.
        let created_at = from_store(job.job.created_at);
        let cursor = self.refund_next_orders(&shard, cursor, created_at).await?;
        let (last, total) = (cursor.order, shard.read_state(State::last_order).0);
        let progress = JobProgress { cursor: cursor.encode(), done: last, total: Some(total) };
        // 4. While there are more orders, go on with them when the second is over.
        if last < total {
            tokio::time::sleep_until(second).await;
            return Ok(Step::More(progress));
        }
        // 5. After the last order, wait for payments that may still lead to a refund, and for the refunds that are still pending, but not for
        //    those that lack an account. The cursor's count lacks deposits that came after the job had passed their orders.
        let (paying, refunding, awaited) = shard.read_state(|state| {
            let refunding: Vec<OrderId> = state.pending_refunds().map(|refund| refund.order).collect();
            (state.paying_orders().count(), refunding, describe_awaited_refunds(state))
        });
        let awaits_account =
            |order: &&OrderId| self.payments.awaits_account(&shard.performance().id, **order);
        let waiting = refunding.iter().filter(awaits_account).count();
        let pending = refunding.len() - waiting;
        if paying > 0 || pending > 0 {
            if job.progress.done < last {
                // Store the progress first: a step that is to be retried stores none.
                return Ok(Step::More(progress));
            }
            return Err(StepError::Retry(format!(
                "{paying} payments and {pending} refunds are not definite yet{awaited}"
            )));
        }
        // 6. Begin again if orders are still paid that no refund was refused for. A pending refund may have been for some of
        //    an order's seats only, and the rest is to be refunded now.
        let (paid, refused) = count_paid_orders(&shard, created_at).await;
        if cursor.unsettled > 0 && paid > refused {
            tokio::time::sleep_until(second).await;
            return Ok(Step::More(JobProgress {
                cursor: CancellationCursor::default().encode(),
                done: 0,
                ..progress
            }));
        }
        // 7. End the job: as failed, with what an operator has to do, if some money did not go back. The cursor's count lacks
        //    refunds that were refused after the job had gone on to the next orders.
        let cursor = CancellationCursor { refused: paid, waiting: waiting as u64, ..cursor };
        match cursor.describe_left_over() {
            None => Ok(Step::Done(progress)),
            // Store the progress first: a job that fails stores none.
            Some(_) if job.progress.done < last => Ok(Step::More(progress)),
            Some(left) => Err(StepError::Fatal(left)),
        }
    }
}

impl PerformanceCancellationJob {
    async fn find_shard(&self, performance: &PerformanceId) -> Result<Arc<Shard>, StepError> {
        let directory = self.directory.upgrade();
        let directory = directory.ok_or_else(|| StepError::Retry("the node is going down".to_owned()))?;
        directory.get_shard(performance).await.map_err(|error| match error {
            ActivateError::NotFound => StepError::Fatal(format!("there is no performance {performance}")),
            ActivateError::Unavailable(Unavailable::NotOwner) => StepError::NotOwner(performance.clone()),
            ActivateError::Corrupt(what) => StepError::Fatal(format!(
                "{performance} cannot be read: {what}; mend it, and start the job again"
            )),
            other => StepError::Retry(format!("{other:?}")),
        })
    }

    /// Finds the next refunds to make behind the cursor, at most as many as may begin in a second. Also returns the last
    /// order that was looked at.
    async fn find_owed(
        &self,
        shard: &Shard,
        cursor: CancellationCursor,
        created_at: Timestamp,
    ) -> (Vec<OwedRefund>, u64) {
        let owed_max = self.payments.config.cancellation_refunds_per_second_max.max(1);
        let mut owed = Vec::new();
        let last = look_at_orders(shard, cursor.order, |state, order| {
            match order.state {
                OrderStateName::Paid if was_refused(state, order.order, created_at) => {}
                OrderStateName::Paid => owed.push(OwedRefund::Order(order.order)),
                OrderStateName::Refunding => {
                    owed.extend(state.pending_refund_of(order.order).map(OwedRefund::Refund));
                }
                OrderStateName::Paying | OrderStateName::Declined | OrderStateName::Refunded => {}
            }
            owed.len() < owed_max
        });
        let last = last.await;
        (owed, last)
    }

    /// Refunds the next orders behind the cursor side by side, and waits for each for 30 seconds at most. Returns the cursor behind
    /// them, with the refunds that are not done.
    async fn refund_next_orders(
        &self,
        shard: &Arc<Shard>,
        cursor: CancellationCursor,
        created_at: Timestamp,
    ) -> Result<CancellationCursor, StepError> {
        let (owed, last) = self.find_owed(shard, cursor, created_at).await;
        let refunds =
            owed.iter().map(|owed| tokio::time::timeout(ANSWERS_WITHIN, self.refund_order(shard, owed)));
        let mut cursor = CancellationCursor { order: last, ..cursor };
        for outcome in join_all(refunds).await {
            // A refund that waits for an account or for the provider goes on without the job.
            match outcome.unwrap_or(Ok(RefundOutcome::Unknown))? {
                RefundOutcome::Refunded => {}
                RefundOutcome::Failed { .. } => cursor.refused += 1,
                RefundOutcome::AccountNeeded => cursor.waiting += 1,
                RefundOutcome::Unknown => cursor.unsettled += 1,
            }
        }
        Ok(cursor)
    }

    /// Refunds all that is left of an order. A refund that was pending may have been for some of the seats only, so the loop
    /// begins further ones until nothing is left.
    async fn refund_order(&self, shard: &Arc<Shard>, owed: &OwedRefund) -> Result<RefundOutcome, StepError> {
        let mut pending = match owed {
            OwedRefund::Refund(refund) => Some(*refund),
            OwedRefund::Order(order) => begin_refund(shard, *order).await?,
        };
        while let Some(refund) = pending {
            let outcome = self.payments.settle_refund(shard, refund).await;
            // Only after a refund that was paid is the order looked at again.
            if outcome != RefundOutcome::Refunded {
                return Ok(outcome);
            }
            let Some(order) = shard.read_state(|state| Some(state.refund(refund)?.order)) else { break };
            pending = begin_refund(shard, order).await?;
        }
        Ok(RefundOutcome::Refunded)
    }
}

/// Looks at the orders behind this one, by number, until there are no more or `look` returns false. Returns the last one that was
/// looked at. The performance is locked for a few orders at a time.
async fn look_at_orders(
    shard: &Shard,
    after: u64,
    mut look: impl FnMut(&State, &OrderView<'_>) -> bool,
) -> u64 {
    let mut last = after;
    loop {
        let goes_on = shard.read_state(|state| {
            let next = state.orders_from(OrderId(last + 1)).take(ORDERS_TOGETHER);
            let mut goes_on = false;
            for order in next {
                last = order.order.0;
                goes_on = look(state, &order);
                if !goes_on {
                    break;
                }
            }
            goes_on
        });
        if !goes_on {
            return last;
        }
        tokio::task::yield_now().await;
    }
}

/// How many orders are still paid, and for how many of them a refund was refused since the job was created.
async fn count_paid_orders(shard: &Shard, created_at: Timestamp) -> (u64, u64) {
    let (mut paid, mut refused) = (0, 0);
    let counting = look_at_orders(shard, 0, |state, order| {
        if order.state == OrderStateName::Paid {
            paid += 1;
            refused += u64::from(was_refused(state, order.order, created_at));
        }
        true
    });
    counting.await;
    (paid, refused)
}

/// Whether the house's refund of an order was refused since the job was created, or a person has ended any refund of it.
fn was_refused(state: &State, order: OrderId, created_at: Timestamp) -> bool {
    state.refunds_of(order).filter(|refund| refund.settled_at >= Some(created_at)).any(|refund| {
        let RefundState::Failed(why) = refund.state else { return false };
        refund.reason == RefundReason::PerformanceCancelled || why.starts_with(ENDED_BY_HAND)
    })
}

/// Begins a refund of all that is left of an order, or finds the one that is pending. None when nothing is left.
async fn begin_refund(shard: &Shard, order: OrderId) -> Result<Option<RefundId>, StepError> {
    let action = Action::BeginRefund {
        by: RefundBy::Cancellation,
        order,
        seats: Seats::new(),
        note: "".into(),
        to_account: false,
    };
    match shard.submit_and_wait(Command::from(action), None).await {
        Ok(Answer::RefundBegun { refund, .. }) => Ok(Some(refund)),
        Ok(_) => Ok(None),
        Err(Failure::Rejected(Rejection::OrderState(OrderStateName::Refunding))) => {
            Ok(shard.read_state(|state| state.pending_refund_of(order)))
        }
        Err(Failure::Rejected(_)) => Ok(None),
        Err(failure) => Err(retry_later(&failure)),
    }
}

fn retry_later(failure: &Failure) -> StepError {
    StepError::Retry(format!("{failure:?}"))
}

#[cfg(test)]
#[path = "refused_cancellation_tests.rs"]
mod refused_cancellation_tests;

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use earlybird_engine::{BuyerId, SeatIndex};

    use super::*;
    use crate::config::Config;
    use crate::node::node_tests::{ARENA, House, held};

    /// Whoever wants a seat waits while the performance is locked.
    #[tokio::test]
    async fn orders_are_looked_at_a_few_at_a_time() {
        let mut house = House::new();
        house.plan = ARENA;
        let (_node, shard) = house.start(&Config::default()).await;
        let orders = 2 * ORDERS_TOGETHER as u64 + 1;
        let buy = async |seat: u32| {
            let buyer = BuyerId(format!("buyer-{seat}").into());
            let seats = [SeatIndex(seat)].into_iter().collect();
            let hold = Action::Hold { buyer: buyer.clone(), grade: None, seats };
            let hold = held(shard.submit_and_wait(Command::from(hold), None).await);
            let (amount_minor, payment_key) = (1_000, "key".into());
            let pay = Action::BeginPayment {
                buyer,
                hold,
                tickets: Box::default(),
                amount_minor,
                payment_key,
                coupon: None,
                reference: None,
            };
            shard.submit_and_wait(Command::from(pay), None).await.expect("the payment begins");
        };
        join_all((0..orders as u32).map(&buy)).await;

        // Others get their turn whenever the lock is released.
        let (turns, looked_at) = (Cell::new(0), Cell::new((0, 0)));
        let looking = look_at_orders(&shard, 0, |_, _| {
            let (turn, count) = looked_at.get();
            let together = if turn == turns.get() { count + 1 } else { 1 };
            assert!(together <= ORDERS_TOGETHER);
            looked_at.set((turns.get(), together));
            true
        });
        let others = async {
            loop {
                turns.set(turns.get() + 1);
                tokio::task::yield_now().await;
            }
        };
        tokio::select! {
            // In this order, so that the others have their turn between any two looks.
            biased;
            last = looking => assert_eq!(last, orders),
            _ = others => unreachable!("they go on for ever"),
        }
        assert_eq!(shard.read_state(State::last_order).0, orders);
    }

    #[test]
    fn a_cursor_is_read_as_it_was_written() {
        assert_eq!(CancellationCursor::parse(""), Ok(CancellationCursor::default()));
        let cursor = CancellationCursor { order: u64::MAX, refused: 3, waiting: 2, unsettled: 1 };
        assert_eq!(CancellationCursor::parse(&cursor.encode()), Ok(cursor));
        for bad in ["1", "1 2 3 ", " 1 2 3", "a 1 2 3", "1 2 3", "1 2 3 4 5", "-1 2 3 4"] {
            assert!(CancellationCursor::parse(bad).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn a_job_that_leaves_money_says_so() {
        let left = |refused, waiting| {
            CancellationCursor { order: 9, refused, waiting, unsettled: 0 }
                .describe_left_over()
                .unwrap_or_default()
        };
        assert_eq!(left(0, 0), "");
        for (refused, waiting) in [(3, 0), (0, 2), (3, 2)] {
            let told = left(refused, waiting);
            assert_eq!(told.contains("the provider refused: 3"), refused > 0, "{told}");
            assert_eq!(told.contains("wait for accounts: 2"), waiting > 0, "{told}");
        }
    }
}
