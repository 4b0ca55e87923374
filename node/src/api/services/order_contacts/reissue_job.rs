//! Voids the codes that a buyer's former address has got, also after a crash.
//!
//! The job is stored before the new address, and waits for it. Each correction has the request id that the call itself
//! uses, so only one of the two has an effect.

use std::sync::Weak;

use async_trait::async_trait;
use earlybird_core::contacts::HolderContact;
use earlybird_core::jobs::{Arguments, JobKind, Step, StepError};
use earlybird_core::runtime::time::from_store;
use earlybird_engine::Millis;
use earlybird_persistence::{ContactRow, JobProgress, JobRow};
use earlybird_proto::v1;
use earlybird_text::contacts::email_key;
use xxhash_rust::xxh3::xxh3_64;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

const KIND: &str = "ticket-reissue";
/// The argument has a line for each order: its name, the request id and the digest of the new address.
const ORDERS: &str = "orders";
/// After this time, the call has ended without storing the address.
const WAIT_MAX: Millis = Millis(10 * 60_000);

/// A correction that must wait until the buyer's contact has the new address.
pub(super) struct PendingReissue {
    pub(super) request: v1::CorrectOrderContactRequest,
    pub(super) new: ContactRow,
}

/// A job outlasts an erasure, so it has neither the buyer id nor the address.
fn digest_address(request_id: &str, buyer: &str, email: &str) -> String {
    format!("{:x}", xxh3_64(format!("{request_id} {buyer} {}", email_key(email)).as_bytes()))
}

impl Api {
    pub(super) async fn start_reissue_job(&self, pending: &[PendingReissue]) -> Result<(), Problem> {
        let write_line = |PendingReissue { request, new }: &PendingReissue| {
            let digest = digest_address(&request.request_id, new.buyer.as_str(), &new.email);
            format!("{} {} {digest}\n", request.name, request.request_id)
        };
        let arguments = Arguments::from([(ORDERS.to_owned(), pending.iter().map(write_line).collect())]);
        let id = format!("{KIND}-{}", self.node.clock.machine().draw_uuid());
        Ok(self.node.jobs.create_once(id.into(), KIND, &arguments).await?)
    }

    /// Returns false while no holder of the order has the new address.
    async fn reissue_if_readdressed(&self, [name, request_id, digest]: [&str; 3]) -> Result<bool, Problem> {
        let has_new_address = |found: &&HolderContact| {
            let buyer = found.holder.key.buyer.as_str();
            let mut receivers = [&found.contact].into_iter().chain(found.find_copy_receiver());
            receivers.any(|contact| digest_address(request_id, buyer, &contact.email) == digest)
        };
        let holders = self.find_holders(&Caller::default(), name).await?;
        let Some(HolderContact { holder, .. }) = holders.contacts.iter().find(has_new_address) else {
            return Ok(false);
        };
        let request = v1::CorrectOrderContactRequest {
            name: name.to_owned(),
            request_id: request_id.to_owned(),
            recipient_id: holder.received_order.map(|_| holder.key.buyer.to_string()).unwrap_or_default(),
            reissue_tickets: true,
            ..Default::default()
        };
        self.correct_order_contact(&Caller::default(), request).await.map(|_| true)
    }
}

pub(crate) struct TicketReissueJob(pub(crate) Weak<Api>);

#[async_trait]
impl JobKind for TicketReissueJob {
    fn name(&self) -> &'static str {
        KIND
    }

    fn check(&self, _: &Arguments) -> Result<(), String> {
        Err("only a change of a buyer's address starts a job of this kind".to_owned())
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<Step, StepError> {
        let api = self.0.upgrade().ok_or_else(|| StepError::Retry("the node is going down".to_owned()))?;
        let (done, lines) = (job.progress.done, arguments.get(ORDERS).map_or("", String::as_str).lines());
        let line = lines.map(|line| Vec::from_iter(line.split(' '))).nth(done as usize).unwrap_or_default();
        let Ok(order @ [name, ..]) = <[&str; 3]>::try_from(line) else {
            return Ok(Step::Done(job.progress.clone()));
        };
        match api.reissue_if_readdressed(order).await {
            Ok(false) if api.node.clock.now() < from_store(job.job.created_at).plus(WAIT_MAX) => {
                Err(StepError::Retry(format!("{name} does not have its new address yet")))
            }
            Err(problem) if matches!(problem.reason, Reason::NotOwner | Reason::Draining) => {
                Err(StepError::NotOwner(names::order("name", name).map_or("", |(id, _)| id).into()))
            }
            Err(problem) if !problem.is_refusal() => {
                Err(StepError::Retry(format!("{name}: {}", problem.message)))
            }
            _ => Ok(Step::More(JobProgress { done: done + 1, ..job.progress.clone() })),
        }
    }
}
