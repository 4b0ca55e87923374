//! What changes of a performance while it is sold, for those who show it.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;

use arc_swap::{ArcSwap, Guard};
use earlybird_engine::{Sequence, State, TermsInForce, Timestamp};

use super::Shard;
use crate::catalog::PerformanceChanges;
use crate::sale::reply::Unavailable;

/// What the state has of it, for those who cannot wait for its lock.
pub(super) struct SaleChanges {
    terms: ArcSwap<TermsInForce>,
    /// When the last presale ends; 0 if there is none.
    presales_end_ms: AtomicU64,
    /// The last entry that changed the terms, or paused or resumed the sale.
    sequence: AtomicU64,
    is_deleted: AtomicBool,
}

impl SaleChanges {
    pub(super) fn new(state: &State) -> Self {
        Self {
            terms: ArcSwap::from_pointee(state.terms_in_force().clone()),
            presales_end_ms: AtomicU64::new(presales_end_ms(state)),
            sequence: AtomicU64::new(0),
            is_deleted: AtomicBool::new(state.is_deleted()),
        }
    }
}

fn presales_end_ms(state: &State) -> u64 {
    state.settings().presales_end().map_or(0, |end| end.0)
}

impl Shard {
    /// The terms that hold now.
    #[must_use]
    pub fn terms(&self) -> Guard<Arc<TermsInForce>> {
        self.sale_changes.terms.load()
    }

    /// Whether who may buy now depends on the buyer's grade. Each command of a session asks: without a presale ahead, it looks at neither
    /// clock nor terms.
    pub fn asks_for_grade(&self) -> bool {
        let presales_end = Timestamp(self.sale_changes.presales_end_ms.load(Ordering::Relaxed));
        if presales_end == Timestamp(0) {
            return false;
        }
        let now = self.true_time();
        now < presales_end && self.terms().settings().asks_for_grade(now)
    }

    /// When the performance starts, if it has a time.
    #[must_use]
    pub fn start_time(&self) -> Option<Timestamp> {
        self.read_state(earlybird_engine::State::start_time)
    }

    /// The time from which buyers get the codes of their tickets, unless it has passed.
    #[must_use]
    pub fn future_reveal_time(&self) -> Option<Timestamp> {
        let before_start = self.read_state(|state| state.settings().reveal_before_start())?;
        Some(Timestamp(self.start_time()?.0.saturating_sub(before_start.0))).filter(|at| self.now() < *at)
    }

    /// Whether the performance is to be shown to nobody.
    #[must_use]
    pub fn is_deleted(&self) -> bool {
        self.sale_changes.is_deleted.load(Ordering::Relaxed)
    }

    /// What has changed since the performance was created, once that is durable. In a busy sale it does not wait for other entries.
    pub async fn durable_changes(&self, patience: Duration) -> Result<PerformanceChanges, Unavailable> {
        let look = |state: &State| {
            let last = self.sale_changes.sequence.load(Ordering::Relaxed);
            (PerformanceChanges::of_state(state), Sequence(last))
        };
        let (changes, last) = self.read_state(look);
        self.wait_until_durable(last, patience).await?;
        Ok(changes)
    }

    /// The last entry has changed the sale. Called under the lock of the state.
    pub(in crate::sale) fn record_sale_change(&self, state: &State) {
        let changes = &self.sale_changes;
        changes.terms.store(Arc::new(state.terms_in_force().clone()));
        changes.presales_end_ms.store(presales_end_ms(state), Ordering::Relaxed);
        changes.is_deleted.store(state.is_deleted(), Ordering::Relaxed);
        changes.sequence.store(state.sequence().0, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use earlybird_engine::{Action, Audience, Grade, Millis, SalePhase, Terms};

    use crate::config::Config;
    use crate::node::node_tests::House;

    /// Only then is a grade looked up, and whoever may buy in the presale would be refused without one.
    #[tokio::test(flavor = "multi_thread")]
    async fn grades_are_asked_for_in_presales_that_the_terms_have_by_now() {
        let (node, carmen) = House::new().start(&Config::default()).await;
        assert!(!carmen.asks_for_grade(), "the sale is for everybody");
        let hour = Millis(3_600_000);
        let (now, mut settings) = (carmen.now(), carmen.terms().settings().clone());
        let general = settings.phases[0].clone();
        for (revision, ends_at, expected) in [(1, now.plus(hour), true), (2, now, false)] {
            let audience = Audience::Presale(vec![Grade("vip".into())]);
            let presale = SalePhase { audience, closes_at: ends_at, ..general.clone() };
            settings.phases = vec![presale, SalePhase { opens_at: ends_at, ..general.clone() }];
            let (display_name, start_time, settings) = ("Carmen".into(), None, settings.clone());
            let terms = Box::new(Terms { revision, display_name, start_time, settings });
            carmen
                .submit_and_wait(Action::ChangeTerms { terms, assumes_no_buyers: false }.into(), None)
                .await
                .expect("they are good");
            assert_eq!(carmen.asks_for_grade(), expected);
        }
        node.drain().await;
    }
}
