//! Reviews the orders of stored webhooks, also of those that an earlier run of the node left.
//!
//! ```text
//!  store: open webhooks, oldest first ──page by page──► some reviews at a time ──done──► settled
//!     ▲ at the end: wait for new ones                        └ time-out, or another node's order: stays open
//!     └ after 5 s: read from the beginning, for those that stayed open
//! ```
//!
//! Invariants: an order whose review fails delays no other order. Webhooks of one order are reviewed one after the other, and
//! once a second: anybody can send them. So two that wait are enough: the second is reviewed after any change that the
//! provider reports now, and no third is stored (I13). One that was reviewed is deleted, and leads to another review if it
//! is repeated.

use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::OrderId;
use earlybird_persistence::WebhookRow;
use futures::StreamExt as _;
use futures::stream::{self, Stream};
use tokio::time::{Instant, timeout, timeout_at};

use super::Webhooks;
use crate::payments::DifferenceKind;
use crate::payments::review::{REVIEW_MAX, ReviewError, ReviewOutcome};
use crate::payments::tasks::{Task, WEBHOOK_QUESTIONS_EVERY, WakeOutcome};
use crate::runtime::traces::{self, TraceContext};

const PAGE_ROWS: usize = 100;
/// Reviews at a time.
const AT_ONCE_MAX: usize = 16;
/// Pause before webhooks are read again that stayed open, and those that another node has stored for this one.
const AGAIN_AFTER: Duration = Duration::from_secs(5);
const FORGET_EVERY: Duration = Duration::from_secs(3_600);

#[derive(Default)]
struct ReadPosition {
    page: std::vec::IntoIter<WebhookRow>,
    /// The last row that was returned.
    last: Option<WebhookRow>,
    /// When to read from the beginning again; set once all rows were read.
    again_at: Option<Instant>,
}

impl Webhooks {
    pub(crate) async fn review_until_dropped(self: Arc<Self>) {
        let looks = self.open_webhooks().map(|row| {
            // The same as that of its receipt, which may have been by another node.
            let trace = TraceContext::named(&row.transmission_id);
            traces::within(trace, self.review_webhook(row))
        });
        let looks = looks.buffer_unordered(AT_ONCE_MAX);
        tokio::join!(looks.for_each(std::future::ready), self.forget_old_webhooks());
    }

    /// An endless stream of the open webhooks. Those that stay open come again.
    fn open_webhooks(&self) -> impl Stream<Item = WebhookRow> + '_ {
        stream::unfold(ReadPosition::default(), async |mut position| {
            let row = self.next_open_webhook(&mut position).await;
            Some((row, position))
        })
    }

    async fn next_open_webhook(&self, position: &mut ReadPosition) -> WebhookRow {
        loop {
            if let Some(row) = position.page.next() {
                position.last = Some(row.clone());
                return row;
            }
            match self.store.open_webhooks(position.last.as_ref(), PAGE_ROWS).await {
                Ok(rows) => {
                    if position.last.is_none() {
                        self.report_oldest(rows.first());
                    }
                    if !rows.is_empty() {
                        position.page = rows.into_iter();
                        continue;
                    }
                }
                Err(error) => tracing::debug!(%error, "cannot read what webhooks have told"),
            }
            let again_at = *position.again_at.get_or_insert_with(|| Instant::now() + AGAIN_AFTER);
            if timeout_at(again_at, self.news.notified()).await.is_err() {
                *position = ReadPosition::default();
            }
        }
    }

    /// Sets the metric of how long the oldest open webhook has waited.
    fn report_oldest(&self, oldest: Option<&WebhookRow>) {
        let waited_ms = oldest.map_or(0, |row| self.clock.now().0.saturating_sub(row.received_at.0));
        metrics::gauge!("earlybird_webhooks_oldest_seconds").set(waited_ms as f64 / 1e3);
    }

    async fn review_webhook(&self, row: WebhookRow) {
        // Its order is being reviewed, or was a moment ago. The row stays open, and comes again.
        if !self.begin_review(&row) {
            return;
        }
        let is_done = timeout(REVIEW_MAX, self.has_settled_order(&row)).await.unwrap_or(false);
        // If this fails the order is reviewed once more, which does no harm.
        if is_done && let Err(error) = self.store.settle_webhook(&row.transmission_id).await {
            tracing::debug!(%error, "cannot note that a webhook was looked at");
        }
        self.reviews.lock().insert((row.performance, row.order), Some(Instant::now()));
    }

    /// Returns false while the order of a webhook is under review, and for a second after.
    fn begin_review(&self, row: &WebhookRow) -> bool {
        let mut reviews = self.reviews.lock();
        reviews.retain(|_, end| end.is_none_or(|end| end.elapsed() < WEBHOOK_QUESTIONS_EVERY));
        let order = (row.performance.clone(), row.order);
        !reviews.contains_key(&order) && reviews.insert(order, None).is_none()
    }

    /// Reviews the order of a webhook. Returns whether the webhook is settled by that.
    pub(super) async fn has_settled_order(&self, row: &WebhookRow) -> bool {
        let order = OrderId(row.order.0);
        // A payment under way may write an outcome that is older than the webhook, after the review has found no fault.
        if self.payments.tasks.wake_task(&Task::Payment(row.performance.clone(), order))
            == WakeOutcome::TooLate
        {
            return false;
        }
        match self.payments.review_order(&row.performance, order, true).await {
            // The owner reads the same store, and finds the webhook there. So does whoever can read the performance again.
            Err(ReviewError::OutOfReach(_)) => return false,
            Ok(ReviewOutcome::Differs(order, difference)) => {
                tracing::warn!(
                    performance = %row.performance, %order, ?difference,
                    "an order and the provider's record of it differ"
                );
                // The virtual account may still be open, and no further webhook comes for that.
                if difference.kind == DifferenceKind::DepositReverted {
                    return false;
                }
            }
            Ok(reviewed) => {
                tracing::debug!(performance = %row.performance, %order, ?reviewed, "looked at an order");
            }
            Err(ReviewError::Provider(error)) => {
                tracing::debug!(performance = %row.performance, %order, %error, "cannot look at an order yet");
                return false;
            }
        }
        true
    }

    /// Deletes what older versions have kept of reviewed webhooks, every hour.
    async fn forget_old_webhooks(&self) {
        loop {
            if let Err(error) = self.store.forget_webhooks().await {
                tracing::debug!(%error, "cannot forget old webhooks");
            }
            tokio::time::sleep(FORGET_EVERY).await;
        }
    }
}
