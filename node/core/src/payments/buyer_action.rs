//! Requests about a payment that waits for the buyer's action, such as 3-D Secure.

use std::sync::Arc;

use earlybird_engine::{ACTION_NOT_COMPLETED, OrderId, OrderStateName, Rejection, Timestamp};

use super::intent::find_action_deadline;
use super::provider::accounts::has_intents;
use super::tasks::{Task, TaskStage};
use super::{NextAction, Payments};
use crate::sale::shard::Shard;

impl Payments {
    /// Waits until the payment of an order has ended or is parked. If it waits for an action, the provider is asked first: the caller may
    /// have just completed it. A caller may give up waiting.
    pub async fn wait_for_payment(self: &Arc<Self>, shard: &Shard, order: OrderId) {
        let task = Task::Payment(shard.performance().id.clone(), order);
        let mut stage = self.start_task(task.clone(), true);
        let is_parked = *stage.borrow_and_update() == TaskStage::Parked;
        if is_parked && self.tasks.read_action(&task).is_some() {
            self.tasks.wake_task(&task);
            let _ = stage.changed().await;
        }
        drop(stage.wait_for(|stage| *stage == TaskStage::Parked).await);
    }

    /// The action that the payment of an order waits for, with its deadline.
    pub fn find_action(&self, shard: &Shard, order: OrderId) -> Option<(NextAction, Timestamp)> {
        let action = self.tasks.read_action(&Task::Payment(shard.performance().id.clone(), order))?;
        let deadline = shard.read_state(|state| find_action_deadline(state, order))?;
        Some((action, deadline))
    }

    /// Has the intent of an order cancelled, and waits until the payment has ended. A caller may give up waiting.
    ///
    /// # Errors
    /// There is no such order, or its payment cannot be cancelled.
    pub async fn cancel_payment(self: &Arc<Self>, shard: &Shard, order: OrderId) -> Result<(), Rejection> {
        let is_paying = shard.read_state(|state| match state.order(order) {
            None => Err(Rejection::OrderNotFound),
            Some(view) if view.state != OrderStateName::Paying => Ok(false),
            Some(view) if view.route.provider().is_some_and(has_intents) => Ok(true),
            Some(view) => Err(Rejection::OrderState(view.state)),
        })?;
        if is_paying {
            let task = Task::Payment(shard.performance().id.clone(), order);
            self.tasks.end_task(&task, ACTION_NOT_COMPLETED.to_owned());
            let mut stage = self.start_task(task, true);
            while stage.changed().await.is_ok() {}
        }
        Ok(())
    }
}
