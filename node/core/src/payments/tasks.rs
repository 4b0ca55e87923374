//! The settlements under way in this node: one task for each payment or refund, which all callers wait for together.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use earlybird_engine::{OrderId, RefundId, State, Timestamp};
use earlybird_persistence::PerformanceId;
use futures::FutureExt as _;
use parking_lot::Mutex;
use tokio::sync::{Notify, watch};
use tokio::time::{Instant, sleep_until, timeout_at};
use tokio_util::sync::CancellationToken;

use super::NextAction;
use crate::sale::{CountedDue, DueBacklog, DueSettlement};

/// The least time between two questions to the provider about one order that webhooks lead to. Anybody can send them.
pub(super) const WEBHOOK_QUESTIONS_EVERY: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Task {
    Payment(PerformanceId, OrderId),
    Refund(PerformanceId, RefundId),
    /// The bank took back the deposit of a paid order: its seats are to be freed.
    Reversion(PerformanceId, OrderId),
    /// Another amount was captured than a declined order costs: the money is to go back.
    WrongAmount(PerformanceId, OrderId),
    /// Just what a declined order costs was captured: it gets its seats, or the money goes back.
    LateCapture(PerformanceId, OrderId),
}

impl Task {
    pub(super) fn performance(&self) -> &PerformanceId {
        let (Self::Payment(performance, _)
        | Self::Refund(performance, _)
        | Self::Reversion(performance, _)
        | Self::WrongAmount(performance, _)
        | Self::LateCapture(performance, _)) = self;
        performance
    }

    /// When the task's order or refund began. A database failover can lose it, and a later one then gets the same number.
    pub(super) fn find_start(&self, state: &State) -> Option<Timestamp> {
        match self {
            Self::Refund(_, refund) => state.refund(*refund).map(|refund| refund.began_at),
            Self::Payment(_, order)
            | Self::Reversion(_, order)
            | Self::WrongAmount(_, order)
            | Self::LateCapture(_, order) => state.order(*order).map(|order| order.began_at),
        }
    }

    /// Whether the state lacks the task's order or refund that began at this time. An evicted order is not lost.
    pub(super) fn is_lost(&self, began_at: Option<Timestamp>, state: &State) -> bool {
        let is_evicted = match self {
            Self::Payment(_, order) | Self::WrongAmount(_, order) | Self::LateCapture(_, order) => {
                state.has_forgotten(*order)
            }
            Self::Refund(..) | Self::Reversion(..) => false,
        };
        began_at.is_some() && began_at != self.find_start(state) && !is_evicted
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum TaskStage {
    /// The provider is being called.
    Working,
    /// The buyer is to pay into an account, or to complete an action. Callers do not wait for that.
    Parked,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WakeOutcome {
    Woken,
    /// The task is writing an outcome that the provider told it earlier.
    TooLate,
    NoTask,
}

struct RunningTask {
    stage: watch::Receiver<TaskStage>,
    /// When the stage began.
    since: Instant,
    wake: Arc<Notify>,
    counted: Option<CountedDue>,
    /// See [`Task::find_start`]. None until the task has read its order or refund.
    began_at: Option<Timestamp>,
    lost: CancellationToken,
    /// Whether the task is to run once more after its end.
    runs_again: bool,
    /// Whether the task has its last answer from the provider. A wake-up would then make it ask nothing.
    has_last_answer: bool,
    /// The action that the payment waited for when the provider was last asked.
    action: Option<NextAction>,
}

pub(super) struct RunningTasks {
    pub(super) backlog: Arc<DueBacklog>,
    running: Mutex<BTreeMap<Task, RunningTask>>,
    /// Refunds and payments that a person has ended, and why.
    ended: Mutex<BTreeMap<Task, String>>,
}

/// Keeps a task from being started twice. Dropped, also by a panic, it takes the task off the list, and waiting callers go
/// on.
pub(crate) struct TaskGuard {
    tasks: Arc<RunningTasks>,
    task: Task,
    stage: watch::Sender<TaskStage>,
    wake: Arc<Notify>,
    /// When a webhook last ended a pause.
    last_news: Mutex<Option<Instant>>,
    /// Cancelled when the task must stop, because a failover has lost its order or refund.
    pub(super) lost: CancellationToken,
}

impl RunningTasks {
    pub(super) fn new(backlog: DueBacklog) -> Self {
        Self { backlog: Arc::new(backlog), running: Mutex::default(), ended: Mutex::default() }
    }

    /// Returns the stage of a task to wait for, and a guard if the caller is to run it because nobody does yet.
    pub(super) fn join_or_begin(
        self: &Arc<Self>,
        task: Task,
    ) -> (watch::Receiver<TaskStage>, Option<TaskGuard>) {
        let mut running = self.running.lock();
        if let Some(running) = running.get(&task) {
            return (running.stage.clone(), None);
        }
        let (sender, stage) = watch::channel(TaskStage::Working);
        let wake = Arc::new(Notify::new());
        let counted = match &task {
            Task::Payment(of, order) => self.backlog.count_due(of, DueSettlement::Payment(*order)),
            Task::Refund(of, refund) => self.backlog.count_due(of, DueSettlement::Refund(*refund)),
            Task::Reversion(..) | Task::WrongAmount(..) | Task::LateCapture(..) => None,
        };
        let lost = CancellationToken::new();
        let entered = RunningTask {
            stage: stage.clone(),
            since: Instant::now(),
            wake: Arc::clone(&wake),
            counted,
            began_at: None,
            lost: lost.clone(),
            runs_again: false,
            has_last_answer: false,
            action: None,
        };
        running.insert(task.clone(), entered);
        let tasks = Arc::clone(self);
        (stage, Some(TaskGuard { tasks, task, stage: sender, wake, last_news: Mutex::default(), lost }))
    }

    /// Stops the tasks of a performance whose order or refund is not in its newly loaded state. Such a task would write its
    /// outcome to the next order or refund with that number, and keep that one's own task from starting.
    pub(super) fn stop_lost_tasks(&self, performance: &PerformanceId, state: &State) {
        self.running.lock().retain(|task, running| {
            let is_lost = task.performance() == performance && task.is_lost(running.began_at, state);
            if is_lost {
                tracing::warn!(
                    ?task,
                    "the database has lost an order or refund whose money may have moved; reconcile"
                );
                running.lost.cancel();
                self.ended.lock().remove(task);
            }
            !is_lost
        });
    }

    /// Returns true if the task is under way, and was not marked to run again before.
    pub(super) fn mark_to_run_again(&self, task: &Task) -> bool {
        self.running
            .lock()
            .get_mut(task)
            .is_some_and(|running| !std::mem::replace(&mut running.runs_again, true))
    }

    /// Ends the pause of a task, so that it calls the provider now.
    pub(super) fn wake_task(&self, task: &Task) -> WakeOutcome {
        match self.running.lock().get(task) {
            None => WakeOutcome::NoTask,
            Some(running) if running.has_last_answer => WakeOutcome::TooLate,
            Some(running) => {
                running.wake.notify_one();
                WakeOutcome::Woken
            }
        }
    }

    pub(super) fn read_action(&self, task: &Task) -> Option<NextAction> {
        self.running.lock().get(task)?.action.clone()
    }

    /// Has a refund or a payment end as refused as soon as it is certain that no money is on its way.
    pub(super) fn end_task(&self, task: &Task, reason: String) {
        self.ended.lock().insert(task.clone(), reason);
        self.wake_task(task);
    }

    /// Ends the pause of every payment of a performance that waits for a deposit or an action.
    pub(super) fn wake_parked_payments(&self, performance: &PerformanceId) {
        for (task, running) in self.running.lock().iter() {
            let is_of = matches!(task, Task::Payment(of, _) if of == performance);
            if is_of && *running.stage.borrow() == TaskStage::Parked {
                running.wake.notify_one();
            }
        }
    }

    /// Number of tasks without those that wait for a deposit.
    pub(super) fn count_working(&self) -> usize {
        self.running.lock().values().filter(|running| running.is_worked_on()).count()
    }

    /// Age of the oldest task that does not wait for a deposit; zero when there is none.
    pub(super) fn oldest_age(&self) -> Duration {
        let running = self.running.lock();
        let since = running.values().filter(|running| running.is_worked_on()).map(|running| running.since);
        since.min().map_or(Duration::ZERO, |since| since.elapsed())
    }
}

impl RunningTask {
    fn is_worked_on(&self) -> bool {
        *self.stage.borrow() == TaskStage::Working
    }
}

impl TaskGuard {
    pub(super) fn task(&self) -> &Task {
        &self.task
    }

    /// Ties the task to the order or refund that has its number in this state.
    pub(super) fn remember_start(&self, state: &State) {
        if let Some(running) = self.tasks.running.lock().get_mut(&self.task) {
            running.began_at = self.task.find_start(state);
        }
    }

    /// Why a person has ended the task, if one has.
    pub(super) fn ended_because(&self) -> Option<String> {
        self.tasks.ended.lock().get(&self.task).cloned()
    }

    pub(super) fn set_stage(&self, stage: TaskStage) {
        let before = self.stage.send_replace(stage);
        if before != stage
            && let Some(running) = self.tasks.running.lock().get_mut(&self.task)
        {
            running.since = Instant::now();
        }
    }

    pub(super) fn show_action(&self, action: Option<NextAction>) {
        if let Some(running) = self.tasks.running.lock().get_mut(&self.task) {
            running.action = action;
        }
    }

    /// From now on the task does not count for its organiser.
    pub(super) fn leave_backlog(&self) {
        if let Some(running) = self.tasks.running.lock().get_mut(&self.task) {
            running.counted = None;
        }
    }

    /// Refuses further wake-ups, and returns whether one arrived since the last pause.
    pub(super) fn stop_taking_news(&self) -> bool {
        if let Some(running) = self.tasks.running.lock().get_mut(&self.task) {
            running.has_last_answer = true;
        }
        self.wake.notified().now_or_never().is_some()
    }

    /// Waits until a webhook arrives, or for `span` at most. After the first, webhooks end a pause once a second.
    pub(super) async fn wait_for_news(&self, span: Duration) {
        let ends_at = Instant::now() + span;
        if timeout_at(ends_at, self.wake.notified()).await.is_ok() {
            let last = *self.last_news.lock();
            if let Some(last) = last {
                sleep_until(ends_at.min(last + WEBHOOK_QUESTIONS_EVERY)).await;
            }
            *self.last_news.lock() = Some(Instant::now());
        }
    }
}

impl Drop for TaskGuard {
    fn drop(&mut self) {
        let mut running = self.tasks.running.lock();
        // A lost task is off the list already, and another task may have its number.
        if !self.lost.is_cancelled() {
            running.remove(&self.task);
            self.tasks.ended.lock().remove(&self.task);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_task_is_worked_on_once_and_ends_with_its_ticket() {
        let under_way = Arc::new(RunningTasks::new(DueBacklog::new(1)));
        let task = Task::Payment(PerformanceId::from("carmen"), OrderId(1));
        let (_, guard) = under_way.join_or_begin(task.clone());
        let guard = guard.expect("the first works on it");
        let (stage, second) = under_way.join_or_begin(task.clone());
        assert!(
            second.is_none() && under_way.count_working() == 1 && under_way.oldest_age() > Duration::ZERO
        );
        guard.set_stage(TaskStage::Parked);
        assert!(
            under_way.wake_task(&task) == WakeOutcome::Woken
                && under_way.count_working() == 0
                && under_way.oldest_age() == Duration::ZERO
        );
        assert_eq!(*stage.borrow(), TaskStage::Parked);
        drop(guard);
        assert!(stage.has_changed().is_err() && under_way.wake_task(&task) == WakeOutcome::NoTask);
        assert!(under_way.join_or_begin(task).1.is_some());
    }
}
