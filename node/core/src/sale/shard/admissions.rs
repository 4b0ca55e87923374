//! The calls of a waiting room to a performance that this node owns.

use earlybird_engine::{Action, AdmissionBatch, BuyerId, Millis, RoomFigures, Timestamp};
use tokio::time::Instant;

use super::Shard;
use crate::sale::reply::Failure;

impl Shard {
    /// Admits buyers. When the admissions are durable, it returns how long each buyer's admission is still valid, in the order of the
    /// batch. A buyer whose admission is valid keeps its deadline, so the call is safe to repeat.
    ///
    /// # Errors
    /// A rejection, which admits none of the buyers, if the sale is paused or cancelled or no open phase names the room. After other
    /// failures the outcome may be unknown.
    pub async fn admit_buyers(
        &self,
        batch: AdmissionBatch,
        expires_at: Option<Instant>,
    ) -> Result<Vec<Millis>, Failure> {
        self.submit_and_wait(Action::Admit(Box::new(batch.clone())).into(), expires_at).await?;
        let now = self.now();
        Ok(self.read_state(|state| {
            let remaining = |buyer| state.admission_remaining(now, &batch.room, buyer).unwrap_or_default();
            batch.buyers.iter().map(remaining).collect()
        }))
    }

    /// How long a buyer's admission by a room is still valid; none if there is no valid one. The admission may not be durable yet.
    #[must_use]
    pub fn admission_remaining(&self, room: &str, buyer: &BuyerId) -> Option<Millis> {
        self.read_state(|state| state.admission_remaining(self.now(), room, buyer))
    }

    /// The figures that a room decides by. `choosing_span` is how long an admitted buyer without a hold counts as choosing.
    #[must_use]
    pub fn room_figures(&self, room: &str, grades: &[String], choosing_span: Millis) -> RoomFigures {
        let now = self.now();
        let true_time = Timestamp(now.0.saturating_sub(self.clock_lead().0));
        self.read_state(|state| state.room_figures(now, true_time, room, grades, choosing_span))
    }
}
