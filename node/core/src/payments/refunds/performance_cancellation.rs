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
//! its end, and so hears of refunds that are refused. An order with a pending refund is skipped too. If it is paid again afterwards,
//! the job makes another pass at once: no order waits for another order.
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
use futures::StreamExt as _;
use futures::future::join_all;
use futures::stream::FuturesUnordered;
use tokio::time::{Instant, timeout_at};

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
/// Longest wait for the first answer of a full step. It keeps refunds from piling up before a provider that answers none.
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
        let cursor = self.refund_next_orders(&shard, cursor, created_at, second).await?;
        let count_after = |state: &State, order: u64| state.count_orders_from(OrderId(order + 1)) as u64;
        let (total, left) =
            shard.read_state(|state| (count_after(state, 0), count_after(state, cursor.order)));
        let progress = JobProgress { cursor: cursor.encode(), done: total - left, total: Some(total) };
        // 4. While there are more orders, go on with them when the second is over.
        if left > 0 {
            tokio::time::sleep_until(second).await;
            return Ok(Step::More(progress));
        }
        // 5. After the last order, count the payments that may still lead to a refund, and the pending refunds. A refund that lacks
        //    an account does not keep the job running, unless its order has further seats.
        let (paying, pending, waiting, awaited) = shard.read_state(|state| {
            let (waiting, pending): (Vec<_>, Vec<_>) = state.pending_refunds().partition(|refund| {
                self.payments.awaits_account(&shard.performance().id, refund.order)
                    && state.order(refund.order).is_some_and(|order| {
                        order.lines.sold_seats().len() + order.resales.len() == refund.seats.len()
                    })
            });
            (state.paying_orders().count(), pending.len(), waiting.len(), describe_awaited_refunds(state))
        });
        // 6. Begin again if an order is owed a refund: its pending refund has failed, or was for some of its seats only.
        let (paid, owed) = count_paid_orders(&shard, created_at).await;
        if owed > 0 {
            tokio::time::sleep_until(second).await;
            return Ok(Step::More(JobProgress {
                cursor: CancellationCursor::default().encode(),
                done: 0,
                ..progress
            }));
        }
        if paying > 0 || pending > 0 {
            if job.progress.done < progress.done {
                // Store the progress first: a step that is to be retried stores none.
                return Ok(Step::More(progress));
            }
            return Err(StepError::Retry(format!(
                "{paying} payments and {pending} refunds are not definite yet{awaited}"
            )));
        }
        // 7. End the job: as failed, with what an operator has to do, if some money did not go back. The cursor's count lacks
        //    refunds that were refused after the job had gone on to the next orders.
        let cursor = CancellationCursor { refused: paid, waiting: waiting as u64, ..cursor };
        match cursor.describe_left_over() {
            None => Ok(Step::Done(progress)),
            // Store the progress first: a job that fails stores none.
            Some(_) if job.progress.done < progress.done => Ok(Step::More(progress)),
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
    ) -> (Vec<OrderId>, u64) {
        let mut owed = Vec::new();
        let last = look_at_orders(shard, cursor.order, |state, order| {
            if is_owed(state, order, created_at) {
                owed.push(order.order);
            }
            owed.len() < self.refunds_per_step_max()
        });
        let last = last.await;
        (owed, last)
    }

    fn refunds_per_step_max(&self) -> usize {
        self.payments.config.cancellation_refunds_per_second_max.max(1)
    }

    /// Begins the refunds of the next orders behind the cursor, and waits for them until `step_ends_at`. Slower ones go on without
    /// the job. Returns the cursor behind them, with the refunds that are not done.
    async fn refund_next_orders(
        &self,
        shard: &Arc<Shard>,
        cursor: CancellationCursor,
        created_at: Timestamp,
        step_ends_at: Instant,
    ) -> Result<CancellationCursor, StepError> {
        let (owed, last) = self.find_owed(shard, cursor, created_at).await;
        let mut refunds = FuturesUnordered::new();
        for begun in join_all(owed.iter().map(|order| begin_refund(shard, *order))).await {
            refunds.extend(begun?.map(|refund| self.payments.settle_refund(shard, refund)));
        }
        let is_full = owed.len() == self.refunds_per_step_max();
        let mut wait_until = if is_full { Instant::now() + ANSWERS_WITHIN } else { step_ends_at };
        let mut cursor = CancellationCursor { order: last, ..cursor };
        while let Ok(Some(outcome)) = timeout_at(wait_until, refunds.next()).await {
            wait_until = step_ends_at;
            match outcome {
                RefundOutcome::Refunded => {}
                RefundOutcome::Failed { .. } => cursor.refused += 1,
                RefundOutcome::AccountNeeded => cursor.waiting += 1,
                RefundOutcome::Unknown => cursor.unsettled += 1,
            }
        }
        cursor.unsettled += refunds.len() as u64;
        Ok(cursor)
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

/// How many orders are still paid, and how many of them the job has to refund.
async fn count_paid_orders(shard: &Shard, created_at: Timestamp) -> (u64, u64) {
    let (mut paid, mut owed) = (0, 0);
    let counting = look_at_orders(shard, 0, |state, order| {
        if order.state == OrderStateName::Paid {
            paid += 1;
        }
        owed += u64::from(is_owed(state, order, created_at));
        true
    });
    counting.await;
    (paid, owed)
}

/// Whether the job has to begin a refund of an order. The engine must accept it, or the job would try for ever.
fn is_owed(state: &State, order: &OrderView<'_>, created_at: Timestamp) -> bool {
    !was_refused(state, order.order, created_at)
        && state.quote_refund(created_at, &RefundBy::Cancellation, order.order, &[]).is_ok()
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
        confirmed_minor: None,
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
                route: None,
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
