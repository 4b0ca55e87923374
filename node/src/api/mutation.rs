//! The way of a unary call that changes a performance, from its request to its reply.
//!
//! ```text
//!  request ──check_fields──► CheckedRequest ──into_command──► engine::Command
//!                                                                 │ shard
//!  Mutation::Reply ◄──────write_reply─────────── engine::Answer ◄─┘
//!                          └ settles a payment or a refund first
//! ```
//!
//! A session does the same in batches, see `session/commands.rs`.

use std::sync::Arc;

use earlybird_core::payments::{ChosenCoupon, GrantedShare};
use earlybird_core::sale::shard::{Shard, ShareClaim};
use earlybird_engine::Action;
use earlybird_persistence::BuyerId;
use tokio::time::Instant;
use tonic::{Request, Status};

use super::Api;
use super::auth::Caller;
use super::code_reservation::PendingReservation;
use super::commands::{DecidedMutation, Mutation, WriteReply, is_listed};
use super::errors::{Problem, Reason};
use super::grade::{GradeLookup, GradeQuery};
use super::request::CheckedRequest;
use super::response::FOREIGN_ANSWER;
use super::share::ShareLookup;
use super::wire::deadline;
use super::wire::fingerprint::Fingerprinter;

/// The payer of a hold, whose mailbox has passed its check.
#[derive(Default)]
pub(super) struct CheckedPayer {
    pub(super) share: GrantedShare,
    /// As [`ChosenCoupon::owners`].
    pub(super) coupon_owners: Option<Vec<BuyerId>>,
}

impl Api {
    /// Runs a unary call that changes a performance.
    ///
    /// If the client goes away, this future is dropped. A command that is still queued at the shard is then not executed.
    /// Rare steps, such as reserving a coupon, are boxed, so that the future of an ordinary hold stays small.
    pub(super) async fn run_mutation<M: Mutation>(&self, request: Request<M>) -> Result<M::Reply, Status> {
        const { assert!(is_listed(M::KIND), "add the request to MUTATIONS") };
        let arrived = Instant::now();
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        // Invalid and forbidden requests end here, and are not in the metrics of commands.
        let caller = Caller::of_request(&request);
        let mut checked = request.into_inner().check_fields(&mut Fingerprinter::default())?;
        checked.authorise_caller(&caller)?;
        Ok(self.run_checked::<M>(checked, None, arrived, expires_at).await?)
    }

    /// Runs a request that is checked and authorised. A payment without `payer` has its mailbox checked here.
    pub(super) async fn run_checked<M: Mutation>(
        &self,
        mut checked: CheckedRequest,
        payer: Option<Box<CheckedPayer>>,
        arrived: Instant,
        expires_at: Instant,
    ) -> Result<M::Reply, Problem> {
        let claim = payer.as_ref().and_then(|payer| payer.share.claim.clone());
        let mut reservation = None;
        let prepared = self.prepare_mutation(&mut checked, &mut reservation, expires_at).await;
        let shard = prepared.as_ref().ok().cloned();
        let finished = match prepared {
            Ok(shard) => match self.decide_mutation(shard, checked, payer, expires_at).await {
                Ok(decided) => match <M::Reply as WriteReply<M>>::write_reply(self, decided) {
                    Some(reply) => reply.await.map_err(Problem::after_execution),
                    None => Err(Problem::new(Reason::Internal, FOREIGN_ANSWER)),
                },
                Err(problem) => Err(problem),
            },
            Err(problem) => {
                claim.iter().for_each(ShareClaim::end);
                Err(problem)
            }
        };
        // The buyer's next request may go to another node, and must find the code's tickets free.
        if let Some(given_back) = reservation.and_then(|pending| self.settle_reservation(&pending)) {
            let _ = tokio::time::timeout_at(expires_at, given_back).await;
        }
        let (outcome, time) = (finished.as_ref().err().map(|problem| problem.reason), arrived.elapsed());
        self.meters.count_commands(M::KIND, outcome, 1);
        self.meters.record_latency(M::KIND, time);
        if let Some(shard) = shard {
            shard.figures().count_commands(outcome, 1);
            shard.figures().count_answer(time);
        }
        finished
    }

    /// Gives a payment its provider and account. Refuses it on a node without a payment provider.
    #[inline]
    pub(super) fn route_payment(&self, checked: &mut CheckedRequest) -> Result<(), Problem> {
        if checked.is_payment() {
            if self.node.payments.is_off() {
                return Err(Problem::payments_off());
            }
            checked.set_route(self.node.payments.choose_route(checked.performance()));
        }
        Ok(())
    }

    /// Finds the shard of a request, which may have to be loaded, and the buyer's grade if it matters. Nothing has been done
    /// yet, so a time-out here is a plain `DEADLINE_EXCEEDED`.
    async fn prepare_mutation(
        &self,
        checked: &mut CheckedRequest,
        reservation: &mut Option<Box<PendingReservation>>,
        expires_at: Instant,
    ) -> Result<Arc<Shard>, Problem> {
        self.route_payment(checked)?;
        // Most requests wait for nothing here, and need no timer.
        if let Some(shard) = self.node.directory.active_shard(checked.performance())
            && let GradeLookup::NotNeeded = self.fill_grade(checked, &shard)
        {
            return Ok(shard);
        }
        let prepared = async {
            let shard = self.find_shard_of_any(checked.performance()).await?;
            if let GradeLookup::Needed = self.fill_grade(checked, &shard)
                && let Some(query) = GradeQuery::new(checked, &shard)
            {
                *reservation = Box::pin(self.look_up_grade(query)).await?.complete_request(checked);
            }
            Ok(shard)
        };
        Box::pin(tokio::time::timeout_at(expires_at, prepared))
            .await
            .unwrap_or_else(|_| Err(Problem::deadline_exceeded()))
    }

    /// Has the shard of the performance decide a request.
    async fn decide_mutation(
        &self,
        shard: Arc<Shard>,
        checked: CheckedRequest,
        mut payer: Option<Box<CheckedPayer>>,
        expires_at: Instant,
    ) -> Result<DecidedMutation, Problem> {
        if payer.is_none()
            && let Some(lookup) = ShareLookup::of_request(&checked, &shard)
        {
            let share = Box::pin(self.claim_share_for_payment(&lookup, expires_at)).await?;
            payer = Some(Box::new(CheckedPayer { share, coupon_owners: None }));
        }
        let claim = payer.as_ref().and_then(|payer| payer.share.claim.clone());
        let decided = self.submit_mutation(shard, checked, payer, expires_at).await;
        // Without an answer the actor may still decide, so the claim is left to lapse.
        if let Some(claim) = claim.filter(|_| decided.as_ref().err().is_none_or(Problem::is_refusal)) {
            claim.end();
        }
        decided
    }

    async fn submit_mutation(
        &self,
        shard: Arc<Shard>,
        mut checked: CheckedRequest,
        payer: Option<Box<CheckedPayer>>,
        expires_at: Instant,
    ) -> Result<DecidedMutation, Problem> {
        // 1. Resolve the names of category and zone, which makes the engine's command.
        let info = shard.performance();
        let (buyer, coupon) = (checked.buyer().cloned(), checked.coupon);
        let (name, account) =
            (std::mem::take(&mut checked.name), checked.refund_account().cloned().map(Box::new));
        let mut command = checked
            .into_command(&info.layout)
            .map_err(|rejection| Problem::from_rejection(rejection, &info.name))?;
        shard.figures().count_requests(&command.action);
        // 2. Reject what the current state rejects, without a turn in the shard's queue. In a rush that ends most holds.
        let request = command.request.map(|stamp| stamp.id);
        if shard.is_open()
            && let Some(rejection) = shard.preview_holds(request.into_iter()).find_rejection(&command)
        {
            return Err(Problem::from_rejection(rejection, &info.name));
        }
        // 3. Submit the command and wait for the answer. It is held back until the journal has the change, except for
        //    holds of a performance that acknowledges them from memory. A coupon is reserved first, and the account for
        //    a refund stored.
        let payments = &self.node.payments;
        if let Action::Transfer(_) | Action::ListForResale { .. } = command.action {
            Box::pin(self.prepare_handover(&shard, &mut command, expires_at)).await?;
        }
        let outcome = match (coupon, account) {
            (Some(id), _) => {
                let (owners, mailbox) =
                    payer.map(|payer| (payer.coupon_owners, payer.share.coupon_limit)).unwrap_or_default();
                let coupon = ChosenCoupon { id, owners, mailbox };
                Box::pin(payments.pay_with_coupon(&shard, command, coupon, expires_at)).await?
            }
            (None, Some(account)) => {
                Box::pin(payments.refund_to_account(&shard, command, *account, expires_at)).await?
            }
            (None, None) => shard.submit_and_wait(command, Some(expires_at)).await,
        };
        let answer = outcome.map_err(|failure| Problem::from_failure(failure, &info.name))?;
        Ok(DecidedMutation { shard, name, buyer, answer, expires_at })
    }
}
