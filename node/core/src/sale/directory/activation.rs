//! Loads a performance from the store and starts its actor: when somebody asks for it, when its bucket arrives, and again after
//! a failure.

use std::sync::atomic::Ordering;
use std::sync::{Arc, Weak};
use std::time::Duration;

use earlybird_engine::{BuyerId, HoldView, Millis, Sequence, State, Timestamp};
use earlybird_persistence::{Bucket, Epoch, PerformanceId, StoreError};
use ractor::{Actor, ActorId, ActorRef};
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{Instant, timeout};
use tokio_util::task::AbortOnDropHandle;

use super::numbers::derive_hold_number;
use super::recovery::{self, RecoveredState, RecoveryError};
use super::supervisor::{BucketSupervisor, SupervisorMessage};
use super::{Activation, Directory, PerformanceSlot, RETRY_BACKOFF, bucket_of};
use crate::catalog::PerformanceInfo;
use crate::runtime::traces;
use crate::sale::actor::{BATCH_COMMANDS_MAX, ShardActor, ShardActorArguments};
use crate::sale::directory::ActivateError;
use crate::sale::reply::Unavailable;
use crate::sale::shard::offers::open_offers;
use crate::sale::shard::{OfferNews, Shard, ShardClock, SnapshotRequest};

/// How long a caller waits for a performance to be loaded, and before that for a turn.
const ACTIVATION_WAIT_MAX: Duration = Duration::from_secs(5);
/// Performances loaded at a time because somebody asks for them: whoever may look at a seat map can ask for all that were ever sold.
pub(super) const TURNS: usize = 8;
/// After a crash a performance has its next owner within this time (L1). So an offer that lapsed meanwhile had been made long before.
const FAILOVER_MAX: Millis = Millis(10_000);
/// From which lead over the node's clock on a performance is told of.
const LEAD_TOLD_MIN: Millis = Millis(60_000);
/// How many of the lowest bits of a generation are the end of the epoch.
const EPOCH_BITS: u32 = 16;

impl Directory {
    /// The shard of a performance. It is activated if it is not active.
    ///
    /// # Errors
    /// When there is no such performance, or it cannot be loaded now.
    pub async fn get_shard(&self, id: &PerformanceId) -> Result<Arc<Shard>, ActivateError> {
        if let Some(shard) = self.active_shard(id.as_str()) {
            return Ok(shard);
        }
        loop {
            // Waiting for a load that has begun does not count against the limit of loads.
            let shard = if self.is_activating(id) {
                self.activate_performance(id, None).await?
            } else {
                self.activate_in_turn(id).await?
            };
            shard.record_interest();
            // Until now nobody seemed to want it, so it may have gone to rest already. Then it is loaded again.
            if shard.keep_open() || !shard.is_closed() {
                return Ok(shard);
            }
        }
    }

    /// Whether a performance is being loaded, unless that has panicked.
    pub(super) fn is_activating(&self, id: &PerformanceId) -> bool {
        match self.slots.read().get(id) {
            Some(PerformanceSlot::Activating(outcome)) => outcome.has_changed().is_ok(),
            _ => false,
        }
    }

    /// Activates a performance when it is its turn. A caller who gives up leaves the queue.
    async fn activate_in_turn(&self, id: &PerformanceId) -> Activation {
        let Some(directory) = self.itself.upgrade() else {
            return Err(ActivateError::Unavailable(Unavailable::Draining));
        };
        let id = id.clone();
        // In a task of its own: the caller may be a stream whose client does not read. That is not polled, and would keep the turn that it
        // is given.
        let activating = AbortOnDropHandle::new(tokio::spawn(traces::follow(async move {
            let turn = directory.wait_for_turn().await?;
            directory.activate_performance(&id, Some(turn)).await
        })));
        activating.await.unwrap_or(Err(ActivateError::Unavailable(Unavailable::ShardRestarted)))
    }

    /// Waits until one more performance may be loaded.
    async fn wait_for_turn(&self) -> Result<OwnedSemaphorePermit, ActivateError> {
        match timeout(ACTIVATION_WAIT_MAX, Arc::clone(&self.turns).acquire_owned()).await {
            Ok(Ok(turn)) => Ok(turn),
            _ => Err(ActivateError::Unavailable(Unavailable::Store)),
        }
    }

    /// Activates a performance, and waits for that. The `turn` of whoever asks for it ends when it is loaded. What may have something
    /// due needs none.
    async fn activate_performance(
        &self,
        id: &PerformanceId,
        turn: Option<OwnedSemaphorePermit>,
    ) -> Activation {
        let mut outcome = self.join_or_start_activation(id, turn)?;
        // The activation continues after this time-out: without the store it may take as long as the store is away.
        match timeout(ACTIVATION_WAIT_MAX, outcome.wait_for(Option::is_some)).await {
            Ok(Ok(outcome)) => match &*outcome {
                Some(activation) => activation.clone(),
                None => Err(ActivateError::Unavailable(Unavailable::ShardRestarted)),
            },
            // The activating task panicked. The next call starts another.
            Ok(Err(_)) => Err(ActivateError::Unavailable(Unavailable::ShardRestarted)),
            Err(_) => Err(ActivateError::Unavailable(Unavailable::Store)),
        }
    }

    /// Activates a performance, and retries while the store is unavailable. Its holds must expire, its payments be settled and
    /// its waiting buyers be offered seats even if no client calls. Returns it unless this node cannot serve it.
    pub(super) async fn activate_with_retries(&self, id: &PerformanceId) -> Option<Arc<Shard>> {
        let mut backoff = RETRY_BACKOFF;
        loop {
            match self.activate_performance(id, None).await {
                Ok(shard) if shard.is_closed() => backoff.wait().await,
                Ok(shard) => return Some(shard),
                Err(
                    ActivateError::NotFound
                    | ActivateError::Corrupt(_)
                    | ActivateError::Unavailable(Unavailable::NotOwner | Unavailable::Draining),
                ) => return None,
                Err(ActivateError::Unavailable(
                    Unavailable::Store | Unavailable::OutboxFull | Unavailable::ShardRestarted,
                )) => backoff.wait().await,
            }
        }
    }

    /// Activates a performance that was in use until now, and stays active for a while.
    pub(super) async fn activate_again(&self, id: &PerformanceId) {
        if let Some(shard) = self.activate_with_retries(id).await {
            shard.record_interest();
        }
    }

    /// Joins the activation of a performance, or starts one. Its outcome is sent to all who wait for it.
    fn join_or_start_activation(
        &self,
        id: &PerformanceId,
        turn: Option<OwnedSemaphorePermit>,
    ) -> Result<watch::Receiver<Option<Activation>>, ActivateError> {
        // 1. Without a valid lease another node may own the bucket by now.
        if !self.parts.lease.is_valid() {
            return Err(ActivateError::Unavailable(Unavailable::Store));
        }

        // 2. Refuse if the bucket is being handed over. This is checked under the lock of the slots: a handoff waits for the
        //    activations that it finds there, so none may be added once it has looked.
        let mut slots = self.slots.write();
        if bucket_of(id).is_some_and(|bucket| self.is_moving(bucket)) {
            return Err(ActivateError::Unavailable(Unavailable::NotOwner));
        }

        // 3. Join an activation that has not panicked, or take the shard that became active in the meantime.
        match slots.get(id) {
            Some(PerformanceSlot::Activating(outcome)) if outcome.has_changed().is_ok() => {
                return Ok(outcome.clone());
            }
            Some(PerformanceSlot::Active(shard)) if !shard.is_closed() => {
                return Ok(watch::channel(Some(Ok(Arc::clone(shard)))).1);
            }
            _ => {}
        }
        if self.is_suspended(id) {
            // Its actor has failed since. What is read now may be from before a change, and from after it.
            return Err(ActivateError::Unavailable(Unavailable::ShardRestarted));
        }

        // 4. Do not read again yet what could not be decoded a moment ago.
        if let Some(fault) = self.unreadable.find_fault(id, Instant::now()) {
            return Err(ActivateError::Corrupt(fault));
        }

        // 5. Start one, in a task of its own: the caller may disconnect while others wait for the same performance.
        let Some(directory) = self.itself.upgrade().filter(|_| !self.is_draining()) else {
            return Err(ActivateError::Unavailable(Unavailable::Draining));
        };
        let (sender, outcome) = watch::channel(None);
        let ended = slots.insert(id.clone(), PerformanceSlot::Activating(outcome.clone()));
        drop(slots);
        drop(ended);
        let id = id.clone();
        self.runtime.spawn(traces::follow(async move {
            let _turn = turn;
            directory.run_activation(id, sender).await;
        }));
        Ok(outcome)
    }

    async fn run_activation(&self, id: PerformanceId, sender: watch::Sender<Option<Activation>>) {
        let promotions = self.parts.store.promotions();
        let mut activation = self.load_shard(&id, promotions).await;

        // The drain has closed the shards that it found, and this one was not among them.
        if let (Ok(shard), true) = (&activation, self.is_draining()) {
            shard.close_shard(Unavailable::Draining);
            activation = Err(ActivateError::Unavailable(Unavailable::Draining));
        }

        let is_owned = |bucket| self.epoch(bucket).is_some();
        self.unreadable.record_activation(&id, &activation, is_owned, Instant::now());
        let mut slots = self.slots.write();
        // The state may be from before a promotion, and `reload_after_promotion` may have missed it.
        if let (Ok(shard), true) = (&activation, promotions != self.parts.store.promotions()) {
            shard.close_shard(Unavailable::ShardRestarted);
            activation = Err(ActivateError::Unavailable(Unavailable::ShardRestarted));
        }
        match &activation {
            Ok(shard) => {
                self.end_rest(&id, shard);
                slots.insert(id, PerformanceSlot::Active(Arc::clone(shard)));
            }
            Err(error) => {
                let is_usual = [
                    ActivateError::NotFound,
                    ActivateError::Unavailable(Unavailable::NotOwner),
                    ActivateError::Unavailable(Unavailable::Draining),
                ];
                if !is_usual.contains(error) && !matches!(error, ActivateError::Corrupt(_)) {
                    tracing::warn!(performance = %id, ?error, "cannot load a performance");
                }
                slots.remove(&id);
            }
        }
        drop(slots);

        // The bucket may have been lost during the activation, when `drop_buckets` could not find this shard yet.
        if let Ok(shard) = &activation
            && self.epoch(shard.performance().bucket) != Some(shard.epoch())
        {
            shard.invalidate_state(Unavailable::NotOwner);
        }
        sender.send_replace(Some(activation));
    }

    /// Rebuilds the state of a performance from the store, and starts its actor.
    async fn load_shard(&self, id: &PerformanceId, promotions: u64) -> Activation {
        let started = Instant::now();

        // 1. Find the performance, and the epoch under which this node may write its journal.
        let info = match self.parts.catalog.performance(id).await {
            Ok(Some(info)) => info,
            Ok(None) => return Err(ActivateError::NotFound),
            Err(error) => return Err(interpret_store_error(error)),
        };
        let Some(epoch) = self.wait_for_epoch(info.bucket).await else {
            return Err(ActivateError::Unavailable(Unavailable::NotOwner));
        };
        if info.hold_ack_memory && self.is_leased_by_crash(info.bucket) {
            tracing::debug!(performance = %id, "a performance waits for the lease of a crashed node");
            return Err(ActivateError::Unavailable(Unavailable::NotOwner));
        }

        // 2. Wait until the entries of the previous activation are written, then read the whole journal. An entry that is
        //    written after the journal was read would be missing in the state.
        let lane = self.lane(info.bucket);
        lane.wait_until_bucket_settled(info.bucket).await;
        let recovered = self.recover_state(&info).await?;
        let RecoveredState { mut state, last_at, snapshot, snapshot_records, rest, erasures } = recovered;
        let entries = state.sequence();

        // 3. Skip the numbers that the store may have lost, so that a buyer's lost hold never has the number of
        //    somebody else's. Each previous owner can also have lost the holds that it acknowledged from memory.
        let hold_ack_memory = info.hold_ack_memory;
        let lost_max = if hold_ack_memory { lane.config.outbox_entries_max + BATCH_COMMANDS_MAX } else { 0 };
        if promotions > 0 || !self.is_first_owner(&info, epoch) {
            state.number_holds_from(derive_hold_number(last_at.max(self.parts.clock.now())));
        }
        self.skip_used_numbers(id, &mut state, promotions, (lost_max as u64).saturating_mul(epoch.0));

        // 4. New entries must not be older than the last one, even if the clock of the store was set back; nor may a deadline
        //    that another owner has called passed be to come.
        let handed_over_at = self.handed_over_at.lock().get(&info.bucket).copied();
        let clock = ShardClock::not_before(
            last_at.max(handed_over_at.unwrap_or(last_at)),
            Arc::clone(&self.parts.clock),
        );

        let lead = clock.lead();
        if lead >= LEAD_TOLD_MIN {
            tracing::warn!(
                performance = %id,
                lead_s = lead.0 / 1_000,
                "the journal has entries from the future, so the deadlines of holds and refunds are ahead by the lead, and lose it in \
                 ten times its length; sales open and close in time. Was the database's clock wrong? Keep it synchronised"
            );
        }

        // 5. Find offers that nobody may have heard of. The actor gives them their time anew.
        let unheard = find_unheard_offers(&state, clock.now());

        // 6. Start the actor, then continue the payments and refunds that the journal has as begun.
        let generation = self.next_generation(clock.now(), epoch);
        let lease = Arc::clone(&self.parts.lease);
        let shard =
            Shard::new(info, epoch, lease, state, self.parts.config.inbox_capacity, generation, clock);
        shard.set_last_entry_time(last_at);
        shard.set_erasures(erasures);
        shard.set_live_records(shard.read_state(State::records));
        shard.set_newest_snapshot(snapshot, snapshot_records);
        shard.add_late_offers(unheard.into_iter());
        let shard = Arc::new(shard);
        self.start_actor(&shard, hold_ack_memory, rest).await.map_err(|error| {
            tracing::error!(%error, "cannot start an actor");
            ActivateError::Unavailable(Unavailable::ShardRestarted)
        })?;
        (self.parts.on_activation)(&shard);
        if shard.take_due_snapshot(entries, self.parts.config.snapshot_every_entries) {
            drop(self.parts.snapshots.try_send(SnapshotRequest::from(&shard)));
        }
        metrics::histogram!("earlybird_activation_seconds").record(started.elapsed());
        tracing::info!(performance = %id, %entries, took_ms = started.elapsed().as_millis(), "performance active");
        Ok(shard)
    }

    /// Completes the state that was read ahead of a handoff, or else rebuilds it from the newest snapshot.
    async fn recover_state(&self, info: &Arc<PerformanceInfo>) -> Result<RecoveredState, ActivateError> {
        let store = &*self.parts.store;
        let recovered = match self.ahead.take_state(&info.id) {
            Some(ahead) => recovery::complete_state(store, self.machine(), info, ahead).await,
            None => recovery::recover_beside_sales(store, self.machine(), info).await,
        };
        recovered.map_err(|error| match error {
            RecoveryError::Store(error) => interpret_store_error(error),
            RecoveryError::Corrupt(what) => ActivateError::Corrupt(what),
        })
    }

    async fn start_actor(
        &self,
        shard: &Arc<Shard>,
        hold_ack_memory: bool,
        rest: Sequence,
    ) -> Result<(), ractor::SpawnErr> {
        let bucket = shard.performance().bucket;
        let arguments = ShardActorArguments {
            shard: Arc::clone(shard),
            lane: Arc::clone(self.lane(bucket)),
            hold_ack_memory,
            backlog: Arc::clone(&self.parts.backlog),
            snapshots: self.parts.snapshots.clone(),
            rest,
        };
        let supervisor = self.find_or_start_supervisor(bucket).await?;
        let (actor, _) = Actor::spawn_linked(None, ShardActor, arguments, supervisor.get_cell()).await?;
        shard.set_actor(actor);
        Ok(())
    }

    /// A number for the seat maps of one activation, by which a watcher notices that versions start over. No other activation
    /// of the performance has it: the high bits are the time in milliseconds, or one more than the last if that was used, and
    /// the low bits are the end of the epoch, since the clocks of two owners may differ.
    fn next_generation(&self, now: Timestamp, epoch: Epoch) -> u64 {
        let next = |last: u64| now.0.max(last + 1);
        let last = self
            .generation
            .try_update(Ordering::Relaxed, Ordering::Relaxed, |last| Some(next(last)))
            .unwrap_or_else(|last| last);
        (next(last) << EPOCH_BITS) | (epoch.0 & ((1 << EPOCH_BITS) - 1))
    }

    async fn find_or_start_supervisor(
        &self,
        bucket: Bucket,
    ) -> Result<ActorRef<SupervisorMessage>, ractor::SpawnErr> {
        if let Some(supervisor) = self.supervisors.lock().get(&bucket) {
            return Ok(supervisor.clone());
        }
        let (supervisor, _) = Actor::spawn(None, BucketSupervisor, Weak::clone(&self.itself)).await?;
        // Two performances of a bucket may start one at the same time. The first that is stored supervises both.
        Ok(self.supervisors.lock().entry(bucket).or_insert(supervisor).clone())
    }

    /// Closes the shard of an actor that panicked, and loads the performance again.
    pub(super) fn restart_failed_shard(&self, actor: ActorId) {
        let shard = self
            .active_shards()
            .into_iter()
            .find(|shard| shard.actor().is_some_and(|reference| reference.get_id() == actor));
        if let Some(shard) = shard {
            metrics::counter!("earlybird_shard_restarts_total").increment(1);
            shard.close_shard(Unavailable::ShardRestarted);
            self.reload_shard(&shard);
        }
    }

    /// Loads the performance of a closed shard again, without waiting for a client to ask for it.
    pub(crate) fn reload_shard(&self, shard: &Arc<Shard>) {
        let (id, bucket) = (shard.performance().id.clone(), shard.performance().bucket);
        self.remember_next_hold(shard);
        if let Some(directory) = self.itself.upgrade() {
            self.failed.lock().push(bucket);
            self.runtime.spawn(async move {
                directory.activate_again(&id).await;
                let mut failed = directory.failed.lock();
                if let Some(index) = failed.iter().position(|failed| *failed == bucket) {
                    failed.swap_remove(index);
                }
            });
        }
    }
}

/// Offers that have lapsed for longer than a failover takes. The last owner may have been lost while the store took nothing: then the
/// store has the offer, but its buyer was never told.
fn find_unheard_offers(state: &State, now: Timestamp) -> Vec<(BuyerId, OfferNews)> {
    let is_unheard = |hold: &HoldView<'_>| state.lapses_at(now, hold.deadline).plus(FAILOVER_MAX) < now;
    open_offers(state, now, state.holds().filter(is_unheard)).collect()
}

fn interpret_store_error(error: StoreError) -> ActivateError {
    match error {
        StoreError::Corrupt { what } => ActivateError::Corrupt(what),
        StoreError::Unavailable { .. } | StoreError::Invalid { .. } => {
            tracing::debug!(%error, "cannot read a performance yet");
            ActivateError::Unavailable(Unavailable::Store)
        }
    }
}
