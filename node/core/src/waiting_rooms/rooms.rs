//! The calls to waiting rooms.
//!
//! `room` is always the id, without `waitingRooms/`, and buyers are stored ids. The caller checks the ids and the permissions; the
//! settings, grades and the format are checked here. Every method fails with a [`WaitingRoomError`].

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{
    AccessCodeUse, BuyerId, NewWaitingRoom, PerformanceId, Sequence, WaitingRoomId, WaitingRoomStore,
};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::{names, v1};
use futures::future::try_join_all;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};

use super::actor::draw_randomness;
use super::beacon::Beacon;
use super::dates::Dates;
use super::entrant::{Applicant, QueuePlace};
use super::error::{RoomResult, WaitingRoomError};
use super::expiry::{RoomUse, delete_expired_rooms, find_use, prune_logs};
use super::handle::{RoomHandle, RoomMessage, SettingsChange};
use super::loaded::LoadedRooms;
use super::parts::RoomParts;
use super::settings::{RoomSettings, StoredRoom, invalid_field};
use crate::access_codes::AccessCodes;
use crate::catalog::Catalog;
use crate::cluster::Cluster;
use crate::members::Members;
use crate::runtime::clock::Clock;
use crate::runtime::time::to_store;
use crate::sale::directory::Directory;
use crate::sale::entrant_erasure::EntrantMemory;
use crate::sale::reply::Unavailable;

/// When a node first looks for expired rooms, and how often after that.
const FIRST_EXPIRY_AFTER: Duration = Duration::from_secs(60);
const EXPIRY_EVERY: Duration = Duration::from_secs(3_600);
/// Entrants of one call that are completed at a time. Each may need a number from the draw, or a call to a performance.
const ENTRANTS_AT_A_TIME: usize = 64;

/// The parts of a node that waiting rooms are made from.
pub(crate) struct WaitingRoomsSetup {
    pub store: Arc<dyn WaitingRoomStore>,
    pub clock: Arc<Clock>,
    pub cluster: Arc<Cluster>,
    pub directory: Arc<Directory>,
    pub catalog: Arc<Catalog>,
    pub members: Arc<Members>,
    pub access_codes: Arc<AccessCodes>,
    pub beacon: Option<Beacon>,
    /// How long a call waits for a room.
    pub ack_timeout: Duration,
}

/// The waiting rooms of one node.
pub struct WaitingRooms {
    parts: Arc<RoomParts>,
    loaded: LoadedRooms,
    members: Arc<Members>,
    access_codes: Arc<AccessCodes>,
    ack_timeout: Duration,
    room_deleted: Notify,
    _stop_actors: DropGuard,
}

impl WaitingRooms {
    pub(crate) fn new(setup: WaitingRoomsSetup) -> Arc<Self> {
        let WaitingRoomsSetup {
            store,
            clock,
            cluster,
            directory,
            catalog,
            members,
            access_codes,
            beacon,
            ack_timeout,
        } = setup;
        let (lease, stopping) = (cluster.lease(), CancellationToken::new());
        let dates = Dates::new(cluster, Arc::clone(&directory), catalog);
        let parts = Arc::new(RoomParts { store, clock, directory, lease, dates, beacon, stopping });
        Arc::new(Self {
            loaded: LoadedRooms::new(Arc::clone(&parts)),
            _stop_actors: parts.stopping.clone().drop_guard(),
            parts,
            members,
            access_codes,
            ack_timeout,
            room_deleted: Notify::new(),
        })
    }

    /// Unloads idle rooms, deletes expired ones and removes their logs, until it is dropped.
    pub(crate) async fn keep_tidy(self: Arc<Self>) {
        let expire = async {
            let mut next_expiry = Instant::now() + FIRST_EXPIRY_AFTER;
            loop {
                let done = tokio::select! {
                    biased;
                    () = sleep_until(next_expiry) => {
                        next_expiry = Instant::now() + EXPIRY_EVERY;
                        self.delete_expired_rooms().await
                    }
                    () = self.room_deleted.notified() => prune_logs(&self.parts).await,
                };
                if let Err(error) = done {
                    tracing::debug!(%error, "cannot remove old waiting rooms yet");
                }
            }
        };
        futures::future::join(expire, self.loaded.keep_unloading_idle_rooms()).await;
    }

    /// Deletes this node's rooms whose last phase closed a week ago. The node does this once an hour.
    pub async fn delete_expired_rooms(&self) -> RoomResult<()> {
        delete_expired_rooms(&self.parts).await?;
        prune_logs(&self.parts).await
    }

    /// Refuses new calls, and waits until each room has finished the commit that it is in.
    pub(crate) async fn drain(&self) {
        self.parts.stopping.cancel();
        for handle in self.loaded.list() {
            handle.wait_until_ended().await;
        }
    }

    /// Creates a room. The output-only fields of `settings` are ignored.
    pub async fn create_room(&self, room: &str, settings: v1::WaitingRoom) -> RoomResult<v1::WaitingRoom> {
        let settings = RoomSettings::from_wire(settings)?;
        // A retry is answered from the store, whatever the relay does by then.
        if settings.draw_time.is_some() && self.parts.store.waiting_room(&room.into()).await?.is_none() {
            self.check_relay(room).await?;
        }
        let new = NewWaitingRoom {
            id: room.into(),
            organiser: names::organiser_of(room).unwrap_or_default().into(),
            settings: settings.encode().into(),
            created_at: to_store(self.parts.clock.now()),
        };
        let stored = StoredRoom::from_row(self.parts.store.create_waiting_room(&new).await?)?;
        if stored.settings != settings {
            return Err(WaitingRoomError::Exists);
        }
        Ok(stored.to_wire())
    }

    /// Refuses a draw that the configured relay could never decide. An outage may be over by the draw, so it is only logged.
    pub async fn check_relay(&self, room: &str) -> RoomResult<()> {
        let Some(beacon) = &self.parts.beacon else { return Ok(()) };
        let Err(fault) = beacon.check_relay().await else { return Ok(()) };
        tracing::warn!(room, %fault, "the beacon's relay could not decide a draw now");
        if fault.is_outage {
            return Ok(());
        }
        let what = format!("needs the beacon at the node's waiting_rooms.beacon_url: {}", fault.cause);
        Err(invalid_field("waiting_room.draw_time", what))
    }

    /// Reads the settings of a room from the store, on any node.
    pub async fn get_room(&self, room: &str) -> RoomResult<v1::WaitingRoom> {
        Ok(self.parts.read_room(&room.into()).await?.to_wire())
    }

    /// Whether a buyer has ever entered a room. It reads the room's log, so it works on any node.
    pub async fn has_entrants(&self, room: &str) -> RoomResult<bool> {
        let (log, mut after) = (self.parts.read_room(&room.into()).await?.log, Sequence(0));
        loop {
            let page = self.parts.store.room_batches(log, after).await?;
            let Some(last) = page.last() else { return Ok(false) };
            if page.iter().any(|batch| !batch.buyers.is_empty()) {
                return Ok(true);
            }
            after = last.sequence;
        }
    }

    /// Lists up to `limit` rooms after the id `after`, of one organiser or of all, on any node.
    pub async fn list_rooms(
        &self,
        organiser: Option<&str>,
        after: Option<&str>,
        limit: usize,
    ) -> RoomResult<Vec<v1::WaitingRoom>> {
        let after = after.map(WaitingRoomId::from);
        let rows = self.parts.store.list_waiting_rooms(organiser, after.as_ref(), limit).await?;
        rows.into_iter().map(|row| Ok(StoredRoom::from_row(row)?.to_wire())).collect()
    }

    /// Changes the fields that `paths` names, the paths of the update mask. A non-empty `etag` in `values` must be current.
    pub async fn update_room(
        &self,
        room: &str,
        values: v1::WaitingRoom,
        paths: Vec<String>,
    ) -> RoomResult<v1::WaitingRoom> {
        if values.draw_time.is_some()
            && paths.iter().any(|path| path == "draw_time")
            && self.parts.read_room(&room.into()).await?.settings.draw_time.is_none()
        {
            self.check_relay(room).await?;
        }
        self.in_time(self.loaded.open(room)?.update_settings(SettingsChange { values, paths })).await
    }

    /// Deletes a room with its queue. It does not load the room, so it works for a damaged one too.
    pub async fn delete_room(&self, room: &str) -> RoomResult<()> {
        let row = self.parts.store.waiting_room(&room.into()).await?.ok_or(WaitingRoomError::NotFound)?;
        if let RoomUse::InUse(performance) = find_use(&self.parts, &row).await? {
            return Err(WaitingRoomError::InUse { performance: names::of_performance(performance) });
        }
        self.parts.store.delete_waiting_room(row.log).await?;
        self.room_deleted.notify_one();
        // An actor that does not get this ends at its next reading of the row, or at its next commit.
        if let Some(handle) = self.loaded.find(room)
            && handle.send(RoomMessage::End(WaitingRoomError::NotFound)).is_ok()
        {
            timeout(self.ack_timeout, handle.wait_until_ended()).await.ok();
        }
        Ok(())
    }

    /// The status document. It is built once per tick, and shared until the next one.
    pub async fn get_status(&self, room: &str) -> RoomResult<Arc<v1::WaitingRoomStatus>> {
        self.in_time(self.loaded.open(room)?.read_status()).await
    }

    /// Puts buyers into the queue, and returns one entrant for each. `access_code`, from `describe_use`, is that of the only buyer.
    pub async fn enter(
        &self,
        room: &str,
        buyers: Vec<BuyerId>,
        rejoin: bool,
        access_code: Option<AccessCodeUse>,
    ) -> RoomResult<Vec<v1::Entrant>> {
        let handle = self.loaded.open(room)?;
        self.in_time(async {
            let only_buyer = buyers.first().filter(|_| buyers.len() == 1).cloned();
            let mut applicants = match self.check_grades(&handle, buyers, rejoin, access_code).await {
                Ok(applicants) => applicants,
                Err(refusal) => {
                    return Box::pin(self.find_kept_place(room, &handle, only_buyer, rejoin))
                        .await
                        .map(|kept| vec![kept])
                        .ok_or(refusal);
                }
            };
            let entrants = self.enter_applicants(room, &handle, &applicants).await?;
            // Only the performances know which admissions have ended, so those buyers rejoin in a second call.
            let mut has_ended = false;
            for (applicant, entrant) in applicants.iter_mut().zip(&entrants) {
                if rejoin && applicant.is_eligible && entrant.state() == State::Over {
                    (applicant.ended_arrival, has_ended) = (Some(entrant.arrival), true);
                }
            }
            if has_ended { self.enter_applicants(room, &handle, &applicants).await } else { Ok(entrants) }
        })
        .await
    }

    /// Says that a buyer is present and wants seats of a performance.
    pub async fn take_turn(
        &self,
        room: &str,
        buyer: BuyerId,
        performance: PerformanceId,
    ) -> RoomResult<v1::Entrant> {
        let handle = self.loaded.open(room)?;
        self.in_time(async {
            self.require_joined(&handle, &performance).await?;
            let asking = buyer.clone();
            let place = handle.call(move |state, now| state.take_turn(now, &asking, &performance)).await?;
            self.describe_entrant(room, &buyer, Some(&place)).await
        })
        .await
    }

    /// Gives up a buyer's number.
    pub async fn leave(&self, room: &str, buyer: BuyerId) -> RoomResult<v1::Entrant> {
        let (handle, leaving) = (self.loaded.open(room)?, buyer.clone());
        let place = self.in_time(handle.call(move |state, _| state.leave(&leaving))).await?;
        Ok(place.to_wire(&buyer, None))
    }

    /// Admits a buyer at once, with or without a number.
    pub async fn admit_buyer(
        &self,
        room: &str,
        buyer: BuyerId,
        performance: PerformanceId,
    ) -> RoomResult<v1::Entrant> {
        let handle = self.loaded.open(room)?;
        self.in_time(async {
            let ttl = self.require_joined(&handle, &performance).await?.settings.admission_ttl();
            // The performance goes first, so that its refusal costs the buyer no turn.
            let remaining =
                self.parts.dates.admit_buyers(room, &performance, std::slice::from_ref(&buyer), ttl).await?;
            let admitted = buyer.clone();
            let place = handle
                .call(move |state, now| state.record_ordered_admission(now, admitted, &performance))
                .await?;
            Ok(place.to_wire(&buyer, remaining.first().copied()))
        })
        .await
    }

    /// Completes a due draw without the beacon.
    pub async fn draw_locally(&self, room: &str) -> RoomResult<v1::QueueDraw> {
        let randomness = draw_randomness(&**self.parts.clock.machine());
        self.in_time(self.loaded.open(room)?.call(move |state, now| state.draw_locally(now, randomness)))
            .await
    }

    async fn in_time<T>(&self, call: impl Future<Output = RoomResult<T>>) -> RoomResult<T> {
        timeout(self.ack_timeout, call)
            .await
            .unwrap_or(Err(WaitingRoomError::Unavailable(Unavailable::Store)))
    }

    /// The room, if the performance has joined it. The store decides about one that the actor does not know yet.
    async fn require_joined(
        &self,
        handle: &RoomHandle,
        performance: &PerformanceId,
    ) -> RoomResult<Arc<StoredRoom>> {
        let room = handle.read_room().await?;
        if !room.performances.contains(performance) {
            let stored = self.parts.read_room(&room.id).await?;
            if !stored.performances.contains(performance) {
                return Err(invalid_field("performance", "has not joined the waiting room"));
            }
            handle.call(|state, _| state.adopt_room(Ok(stored))).await?;
        }
        Ok(room)
    }

    async fn check_grades(
        &self,
        handle: &RoomHandle,
        buyers: Vec<BuyerId>,
        rejoins: bool,
        access_code: Option<AccessCodeUse>,
    ) -> RoomResult<Vec<Applicant>> {
        let room = handle.read_room().await?;
        let settings = &room.settings;
        if !settings.is_open(self.parts.clock.now()) {
            return Err(WaitingRoomError::NotOpen);
        }
        if let Some(code) = &access_code {
            self.require_joined(handle, &code.performance).await?;
        }
        let apply = |buyer| Applicant { buyer, is_eligible: true, rejoins, ended_arrival: None };
        let mut applicants: Vec<Applicant> = buyers.into_iter().map(apply).collect();
        if settings.grades.is_empty() {
            return Ok(applicants);
        }
        let look_ups =
            applicants.iter().map(|applicant| self.members.look_up_grade(applicant.buyer.as_str()));
        let grades = try_join_all(look_ups.collect::<Vec<_>>()).await?;
        for (applicant, grade) in applicants.iter_mut().zip(grades) {
            applicant.is_eligible = grade.is_some_and(|grade| settings.lists_grade(&grade));
        }
        // A member does not use up a code.
        if let (Some(code), [applicant @ Applicant { is_eligible: false, .. }]) =
            (access_code, &mut applicants[..])
        {
            // The code is checked first, so that one for another grade is not bound to the buyer.
            let check = AccessCodeUse { redeems: false, ..code.clone() };
            if settings.lists_grade(&self.access_codes.use_code(check).await?) {
                self.access_codes.use_code(AccessCodeUse { is_for_queue: true, ..code }).await?;
                applicant.is_eligible = true;
            }
        }
        Ok(applicants)
    }

    /// A buyer with a number needs neither a valid code nor an open room to be told of it, unless the call asks for a new number.
    async fn find_kept_place(
        &self,
        room: &str,
        handle: &RoomHandle,
        buyer: Option<BuyerId>,
        rejoins: bool,
    ) -> Option<v1::Entrant> {
        let (asking, buyer) = (buyer.clone()?, buyer?);
        let place = handle.call(move |state, now| Ok(state.enter_again(now, &asking))).await.ok()??;
        let entrant = self.describe_entrant(room, &buyer, Some(&place)).await.ok()?;
        (!rejoins || entrant.state() != State::Over).then_some(entrant)
    }

    async fn enter_applicants(
        &self,
        room: &str,
        handle: &RoomHandle,
        applicants: &[Applicant],
    ) -> RoomResult<Vec<v1::Entrant>> {
        let (space, entering) = (handle.reserve_entering(applicants.len())?, applicants.to_vec());
        let places = handle.call(move |state, now| {
            drop(space);
            state.enter(now, &entering)
        });
        let places = places.await?;
        let mut entrants = Vec::with_capacity(places.len());
        for (applicants, places) in
            applicants.chunks(ENTRANTS_AT_A_TIME).zip(places.chunks(ENTRANTS_AT_A_TIME))
        {
            let mut describing = Vec::with_capacity(places.len());
            for (applicant, place) in applicants.iter().zip(places) {
                describing.push(self.describe_entrant(room, &applicant.buyer, place.as_ref()));
            }
            entrants.extend(try_join_all(describing).await?);
            tokio::task::consume_budget().await;
        }
        Ok(entrants)
    }

    async fn describe_entrant(
        &self,
        room: &str,
        buyer: &BuyerId,
        place: Option<&QueuePlace>,
    ) -> RoomResult<v1::Entrant> {
        let Some(place) = place else {
            return Ok(v1::Entrant {
                buyer_id: buyer.to_string(),
                state: State::NotEligible.into(),
                ..Default::default()
            });
        };
        let remaining = match place.admitted_to() {
            // Boxed, since few entrants need this large future.
            Some(performance) => Box::pin(self.parts.dates.read_admission(room, performance, buyer)).await?,
            None => None,
        };
        Ok(place.to_wire(buyer, remaining))
    }
}

/// The job that erases a buyer calls this on every node, after it has blanked the id in all logs.
#[async_trait::async_trait]
impl EntrantMemory for WaitingRooms {
    async fn forget_entrant(&self, buyer: &BuyerId) -> Result<(), String> {
        for handle in self.loaded.list() {
            let buyer = buyer.clone();
            let erased = handle.call(move |state, _| {
                state.erase_buyer(&buyer);
                Ok(())
            });
            match self.in_time(erased).await {
                Err(error) if !handle.has_ended() => return Err(error.to_string()),
                _ => {}
            }
        }
        Ok(())
    }
}
