//! Background tasks of a session: searches for owners, look-ups of grades and mailboxes, and settlements. Other
//! commands go on meanwhile.

use std::panic::resume_unwind;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use earlybird_core::runtime::traces;
use earlybird_core::sale::shard::ShareClaim;
use earlybird_proto::v1;
use futures::StreamExt as _;
use tokio::time::Instant;
use tokio_util::task::AbortOnDropHandle;

use super::RouteIndex;
use super::Session;
use super::awaiting_grade::FoundFacts;
use super::routes::{Route, RouteState, WaitingCommand};
use super::wire::ClientReply;
use crate::api::Api;
use crate::api::errors::{Problem, is_owner_change};
use crate::api::grade::GradeQuery;
use crate::api::owner::PerformanceOwner;
use crate::api::share::ShareLookup;

/// A background task. There are at most as many as commands in flight. They are dropped with the session, but a settlement
/// itself goes on in the node.
pub(super) type BackgroundTask = Pin<Box<dyn Future<Output = Completed> + Send>>;

/// The result of a background task.
pub(super) enum Completed {
    OwnerSearch {
        route: RouteIndex,
        owner: Result<PerformanceOwner, Problem>,
    },
    GradeLookup {
        route: RouteIndex,
        slot: u32,
        found: Result<FoundFacts, Problem>,
    },
    /// Of a payment or a refund.
    Settlement {
        slot: u32,
        order: Box<Result<v1::Order, Problem>>,
    },
    AdminRefund(ClientReply),
}

/// Finds the owner of a performance, and loads its shard if that is this node. `refused_by` is the address of a node
/// that has just refused a command because it is not the owner.
pub(super) fn find_owner(
    api: Arc<Api>,
    route: RouteIndex,
    id: &str,
    may_forward: bool,
    refused_by: Option<Arc<str>>,
) -> BackgroundTask {
    let id = id.to_owned();
    Box::pin(async move {
        Completed::OwnerSearch { route, owner: api.find_owner(&id, may_forward, refused_by).await }
    })
}

/// Looks up what a command needs before its shard decides. The mailbox comes first, so that its refusal leaves no
/// tickets of a code reserved.
pub(super) fn look_up_facts(
    api: Arc<Api>,
    (route, slot): (RouteIndex, u32),
    grade: Option<GradeQuery>,
    share: Option<Box<ShareLookup>>,
    expires_at: Instant,
) -> BackgroundTask {
    let look_up = async move {
        let mut found = FoundFacts::default();
        if let Some(lookup) = share {
            // The check takes locks, which must not depend on a client that reads.
            let api = Arc::clone(&api);
            found.claim = run_beside(async move { api.claim_share_for_payment(&lookup, expires_at).await })
                .await?
                .claim;
        }
        if let Some(query) = grade {
            let grade = api.look_up_grade(query).await;
            found.grade = Some(grade.inspect_err(|_| found.claim.iter().for_each(ShareClaim::end))?);
        }
        Ok(found)
    };
    Box::pin(async move { Completed::GradeLookup { route, slot, found: look_up.await } })
}

/// Waits for the settlement of a payment or a refund.
pub(super) fn settle_order(
    slot: u32,
    settling: impl Future<Output = Result<v1::Order, Problem>> + Send + 'static,
) -> BackgroundTask {
    Box::pin(run_beside(async move { Completed::Settlement { slot, order: Box::new(settling.await) } }))
}

/// Does work that reads the store in a task of its own, which ends when nobody waits for it any more. A session whose client does not read
/// is not polled, and would keep the connection.
pub(super) async fn run_beside<T: Send + 'static>(work: impl Future<Output = T> + Send + 'static) -> T {
    match AbortOnDropHandle::new(tokio::spawn(traces::follow(work))).await {
        Ok(done) => done,
        // It ends the session, as if it had been done there.
        Err(stopped) => match stopped.try_into_panic() {
            Ok(panic) => resume_unwind(panic),
            // The runtime is shut down.
            Err(_) => std::future::pending().await,
        },
    }
}

impl Session {
    /// Handles the results of background tasks that have ended.
    pub(super) fn poll_background(&mut self, context: &mut Context<'_>) {
        while let Poll::Ready(Some(finished)) = self.background.poll_next_unpin(context) {
            match finished {
                Completed::OwnerSearch { route, owner } => self.end_owner_search(route, owner),
                Completed::GradeLookup { route, slot, found } => self.end_grade_lookup(route, slot, found),
                Completed::AdminRefund(reply) => {
                    self.admin_refunds_in_flight -= 1;
                    self.ready.push_back(reply);
                }
                Completed::Settlement { slot, order } => match *order {
                    // The payment was begun here, and its journal goes to the next owner, which settles it. The same
                    // request sent there gets the outcome.
                    Err(problem) if is_owner_change(problem.reason.as_str_name()) => {
                        if let Some(command) = self.in_flight.get_mut(slot) {
                            command.may_be_executed = true;
                        }
                        if !self.requeue_for_new_owner(slot) {
                            self.send_result(slot, Err(Problem::owner_lost()));
                        }
                    }
                    order => self.send_result(
                        slot,
                        order.map(|order| v1::session_response::Result::Order(Box::new(order))),
                    ),
                },
            }
        }
    }

    /// Sends the commands that waited for the owner to it, or replies to each with the error.
    fn end_owner_search(&mut self, index: RouteIndex, owner: Result<PerformanceOwner, Problem>) {
        let Some(route) = self.routes.get_mut(index) else { return };
        match owner {
            Ok(owner) => {
                if let Some((owner, waiting)) = route.take_waiting(owner) {
                    self.send_waiting(index, owner, waiting);
                }
            }
            Err(problem) => {
                for command in route.abandon_search() {
                    self.send_result(command.slot, Err(problem.clone()));
                }
            }
        }
    }

    /// Sends the waiting commands of a route to its new owner, if it is known and no earlier command is undecided.
    pub(super) fn resume_waiting(&mut self, index: RouteIndex) {
        let found = self.routes.get_mut(index).and_then(Route::take_waiting_if_decided);
        if let Some((owner, waiting)) = found {
            self.send_waiting(index, owner, waiting);
        }
    }

    /// Sends the commands that waited to the owner, in the order in which the client sent them.
    fn send_waiting(&mut self, index: RouteIndex, owner: PerformanceOwner, waiting: Vec<WaitingCommand>) {
        let Some(route) = self.routes.get_mut(index) else { return };
        let address = match owner {
            PerformanceOwner::ThisNode(shard) => {
                route.use_shard(shard);
                None
            }
            PerformanceOwner::Peer(peer) => {
                let address = Arc::clone(&peer.address);
                route.state = RouteState::Peer(peer);
                if route.is_all_decided() {
                    self.last_round = self.last_round.wrapping_add(1);
                    route.enter_round(self.last_round);
                }
                Some(address)
            }
        };
        let now = Instant::now();
        for command in waiting {
            // A command whose client has stopped waiting is not executed any more.
            if command.expires_at <= now {
                self.expire_command(command.slot);
                continue;
            }
            match &address {
                None => self.batch_waiting_command(index, command),
                Some(address) => self.forward_command(index, address, command.slot, now),
            }
        }
        if address.is_none() {
            self.submit_batch(index);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::sync::oneshot;
    use tokio::time::timeout;

    use super::*;

    #[tokio::test]
    async fn what_is_done_beside_goes_on_while_nobody_polls_the_session() {
        let (sender, ended) = oneshot::channel();
        let mut work = Box::pin(run_beside(async move {
            tokio::task::yield_now().await;
            sender.send(()).expect("the test waits for it");
        }));
        assert!(futures::poll!(&mut work).is_pending());
        timeout(Duration::from_secs(20), ended).await.expect("it goes on").expect("it comes to its end");
        work.await;
    }
}
