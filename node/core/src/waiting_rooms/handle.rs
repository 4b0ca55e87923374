//! The way from callers to the actor of a room: its inbox, and the view that it publishes.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use earlybird_engine::Timestamp;
use earlybird_persistence::Epoch;
use earlybird_proto::v1;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};

use super::error::{RoomResult, WaitingRoomError};
use super::settings::StoredRoom;
use super::state::RoomState;
use crate::sale::reply::Unavailable;

/// Calls that wait for one room, and buyers in the calls to enter it. Further calls are refused.
const INBOX_MAX: usize = 32_768;
const ENTERING_MAX: usize = 131_072;

/// Sends an answer. The actor runs it after the commit.
pub(super) type DeferredAnswer = Box<dyn FnOnce() + Send>;
/// Decides a call, or refuses it with the given error. Returns nothing if the caller has stopped waiting.
pub(super) type RoomCall =
    Box<dyn FnOnce(RoomResult<&mut RoomState>, Timestamp) -> Option<DeferredAnswer> + Send>;

pub(super) struct SettingsChange {
    pub values: v1::WaitingRoom,
    pub paths: Vec<String>,
}

pub(super) enum RoomMessage {
    Call(RoomCall),
    Update(Box<SettingsChange>, oneshot::Sender<RoomResult<v1::WaitingRoom>>),
    /// Ends the actor. Calls without an answer get this error.
    End(WaitingRoomError),
}

/// The durable facts that callers read without the actor.
#[derive(Clone, Debug)]
pub(super) enum RoomView {
    Loading,
    /// `status` is none until the first tick.
    Loaded {
        room: Arc<StoredRoom>,
        status: Option<Arc<v1::WaitingRoomStatus>>,
    },
    Ended(WaitingRoomError),
}

pub(super) struct RoomHandle {
    pub epoch: Epoch,
    inbox: mpsc::Sender<RoomMessage>,
    entering: Arc<Semaphore>,
    view: watch::Receiver<RoomView>,
    is_wanted: AtomicBool,
}

pub(super) fn defer_answer<T: Send + 'static>(reply: oneshot::Sender<T>, answer: T) -> DeferredAnswer {
    // The caller may have stopped waiting.
    Box::new(move || drop(reply.send(answer)))
}

impl RoomHandle {
    pub(super) fn new(epoch: Epoch) -> (Self, mpsc::Receiver<RoomMessage>, watch::Sender<RoomView>) {
        let ((inbox, messages), (publisher, view)) =
            (mpsc::channel(INBOX_MAX), watch::channel(RoomView::Loading));
        let entering = Arc::new(Semaphore::new(ENTERING_MAX));
        (Self { epoch, inbox, entering, view, is_wanted: AtomicBool::new(true) }, messages, publisher)
    }

    pub(super) fn record_interest(&self) {
        self.is_wanted.store(true, Ordering::Relaxed);
    }

    /// Whether the room was called since the last time that this was asked.
    pub(super) fn take_interest(&self) -> bool {
        self.is_wanted.swap(false, Ordering::Relaxed)
    }

    pub(super) fn has_ended(&self) -> bool {
        self.inbox.is_closed() || matches!(*self.view.borrow(), RoomView::Ended(_))
    }

    pub(super) async fn wait_until_ended(&self) {
        self.inbox.closed().await;
    }

    /// The reason why the actor has ended. An actor that has panicked gives none.
    fn end_reason(&self) -> WaitingRoomError {
        match &*self.view.borrow() {
            RoomView::Ended(reason) => reason.clone(),
            _ => WaitingRoomError::Unavailable(Unavailable::ShardRestarted),
        }
    }

    async fn wait_for_view<T>(&self, select: impl Fn(&RoomView) -> Option<T>) -> RoomResult<T> {
        let mut view = self.view.clone();
        loop {
            if let Some(selected) = select(&view.borrow_and_update()) {
                return Ok(selected);
            }
            view.changed().await.map_err(|_| self.end_reason())?;
        }
    }

    pub(super) async fn read_room(&self) -> RoomResult<Arc<StoredRoom>> {
        self.wait_for_view(|view| match view {
            RoomView::Loaded { room, .. } => Some(Arc::clone(room)),
            _ => None,
        })
        .await
    }

    pub(super) async fn read_status(&self) -> RoomResult<Arc<v1::WaitingRoomStatus>> {
        self.wait_for_view(|view| match view {
            RoomView::Loaded { status, .. } => status.clone(),
            _ => None,
        })
        .await
    }

    /// Reserves space in the inbox for buyers who enter.
    pub(super) fn reserve_entering(&self, buyers: usize) -> RoomResult<OwnedSemaphorePermit> {
        let buyers = u32::try_from(buyers).unwrap_or(u32::MAX);
        Arc::clone(&self.entering).try_acquire_many_owned(buyers).map_err(|_| WaitingRoomError::Overloaded)
    }

    pub(super) fn send(&self, message: RoomMessage) -> RoomResult<()> {
        self.inbox.try_send(message).map_err(|error| match error {
            TrySendError::Full(_) => WaitingRoomError::Overloaded,
            TrySendError::Closed(_) => self.end_reason(),
        })
    }

    /// Runs `decide` in the actor, and returns its result once all changes up to it are durable.
    pub(super) async fn call<T: Send + 'static>(
        &self,
        decide: impl FnOnce(&mut RoomState, Timestamp) -> RoomResult<T> + Send + 'static,
    ) -> RoomResult<T> {
        let (reply, answer) = oneshot::channel();
        let call: RoomCall = Box::new(move |state, now| {
            (!reply.is_closed()).then(|| defer_answer(reply, state.and_then(|state| decide(state, now))))
        });
        self.send(RoomMessage::Call(call))?;
        answer.await.unwrap_or_else(|_| Err(self.end_reason()))
    }

    pub(super) async fn update_settings(&self, change: SettingsChange) -> RoomResult<v1::WaitingRoom> {
        let (reply, answer) = oneshot::channel();
        self.send(RoomMessage::Update(Box::new(change), reply))?;
        answer.await.unwrap_or_else(|_| Err(self.end_reason()))
    }
}
