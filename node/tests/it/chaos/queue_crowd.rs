//! Buyers who pass through a waiting room during faults, and the check of all that they were told.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::{self, entrant::State};
use futures::future::{join, join_all};
use parking_lot::Mutex;

use super::house::{Client, reason};
use super::queue::{Queue, TICK, quick_room};
use super::{PATIENCE, eventually};

/// Buyers in one wave. The cap of [`capped_room`] spreads their admissions over about a second.
const WAVE: u32 = 20;
const HOLD_TIMEOUT: Duration = Duration::from_secs(5);
/// No buyer wants this seat, so only a missing admission can refuse it.
const SPARE_SEAT: u32 = 999;

pub(super) fn capped_room() -> v1::WaitingRoom {
    v1::WaitingRoom { admissions_per_minute_max: 1_200, ..quick_room() }
}

/// The buyer with the index `n` is `buyer-{n}`, and wants seat `n`.
pub(super) struct QueueCrowd {
    pub(super) queue: Queue,
    client: Client,
    performance: &'static str,
    size: AtomicU32,
    admitted: AtomicU32,
    /// The arrival and number that each buyer was told.
    places: Mutex<BTreeMap<String, (u32, u32)>>,
}

impl QueueCrowd {
    pub(super) fn new(endpoint: &str, performance: &'static str) -> Self {
        let queue = Queue::new(super::house::connect(endpoint), performance);
        let (size, admitted, places) = Default::default();
        Self { client: Client::over(queue.channel.clone()), queue, performance, size, admitted, places }
    }

    /// The indexes of buyers who have not entered yet.
    fn next_wave(&self) -> Vec<u32> {
        let first = self.size.fetch_add(WAVE, Ordering::Relaxed);
        (first..first + WAVE).collect()
    }

    /// Lets a wave of new buyers enter, each with a call of its own.
    pub(super) async fn enter_wave(&self) -> Vec<u32> {
        let wave = self.next_wave();
        join_all(wave.iter().map(|index| self.enter(*index))).await;
        wave
    }

    /// Lets a wave buy, and runs `fault` once its first buyer is admitted. Meanwhile a buyer without a number tries to hold.
    pub(super) async fn buy_during(&self, wave: &[u32], fault: impl Future<Output = ()>) {
        let before = self.admitted.load(Ordering::Relaxed);
        let fault = async {
            let has_begun = async || (self.admitted.load(Ordering::Relaxed) > before).then_some(());
            eventually("the first buyer is admitted", has_begun).await;
            fault.await;
        };
        let sale = join(join_all(wave.iter().map(|index| self.buy(*index))), fault);
        tokio::select! {
            bought = tokio::time::timeout(2 * PATIENCE, sale) => drop(bought.expect("every buyer holds a seat")),
            () = self.hold_without_number() => {}
        }
    }

    async fn enter(&self, index: u32) {
        let buyer = [format!("buyer-{index}")];
        let entrants = eventually("the buyer enters", async || self.queue.enter(&buyer).await.ok()).await;
        self.note_place(&entrants[0]);
    }

    async fn buy(&self, index: u32) {
        let buyer = format!("buyer-{index}");
        loop {
            match self.queue.take_turn(&buyer).await {
                Ok(entrant) => {
                    self.note_place(&entrant);
                    assert_ne!(entrant.state(), State::Over, "{buyer} lost the turn");
                    if entrant.state() == State::Admitted {
                        break;
                    }
                }
                Err(status) => assert!(reason(&status) != Reason::EntrantNotFound, "{buyer} lost the number"),
            }
            tokio::time::sleep(TICK).await;
        }
        self.admitted.fetch_add(1, Ordering::Relaxed);
        // The reply to a hold may be lost, so the list of holds decides.
        while self.client.list_holds(self.performance, &buyer).await.unwrap_or_default().is_empty() {
            if let Err(status) = self.client.hold(self.performance, &buyer, &[index], HOLD_TIMEOUT).await {
                assert!(reason(&status) != Reason::NotAdmitted, "{buyer} lost the admission");
                tokio::time::sleep(TICK).await;
            }
        }
    }

    async fn hold_without_number(&self) {
        loop {
            let held = self.client.hold(self.performance, "outsider", &[SPARE_SEAT], HOLD_TIMEOUT).await;
            assert!(held.is_err(), "a buyer without an admission holds a seat");
            tokio::time::sleep(TICK).await;
        }
    }

    /// An arrival never changes, and a number only from 0.
    fn note_place(&self, entrant: &v1::Entrant) {
        let place = (entrant.arrival, entrant.number);
        if let Some(known) = self.places.lock().insert(entrant.buyer_id.clone(), place) {
            assert!(known == place || known == (place.0, 0), "{entrant:?} had {known:?}");
        }
    }

    /// Checks that each buyer has the place that they were told, and one turn, and that no number is lost or given twice (I21).
    /// Returns the buyers.
    pub(super) async fn judge(&self) -> Vec<v1::Entrant> {
        let buyers: Vec<String> = self.places.lock().keys().cloned().collect();
        let entrants = eventually("the room answers", async || self.queue.enter(&buyers).await.ok()).await;
        entrants.iter().for_each(|entrant| self.note_place(entrant));
        let size = self.size.load(Ordering::Relaxed);
        let places: (Vec<u32>, Vec<u32>) = self.places.lock().values().copied().unzip();
        for mut given in <[_; 2]>::from(places) {
            given.sort_unstable();
            assert_eq!(given, (1..=size).collect::<Vec<_>>());
        }
        let admitted = self.admitted.load(Ordering::Relaxed);
        let status =
            self.queue.until_status("every turn is counted", |status| status.admitted >= admitted).await;
        assert_eq!((status.entered, status.admitted), (size, admitted));
        let refused = self.client.hold(self.performance, "outsider", &[SPARE_SEAT], PATIENCE).await;
        assert_eq!(reason(&refused.expect_err("no admission")), Reason::NotAdmitted);
        entrants
    }
}
