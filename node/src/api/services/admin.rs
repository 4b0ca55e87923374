//! The `Admin` service.

use std::time::Duration;

use earlybird_core::audit::{AuditError, LiveAuditError};
use earlybird_core::payments::refunds::performance_cancellation;
use earlybird_core::runtime::time::from_store;
use earlybird_core::sale::directory::ActivateError;
use earlybird_core::sale::reply::Unavailable;
use earlybird_persistence::AdminCallRow;
use earlybird_proto::v1;
use tonic::Request;

use super::order;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::{deadline, names, validate};

/// When a caller may ask for an audit again while another one of the same organiser is under way.
const AUDIT_AGAIN_AFTER: Duration = Duration::from_secs(1);

const CALLS: Listing = Listing { name: "admin-calls", size_default: 50, size_max: 1_000 };

impl Api {
    pub(super) async fn audit_performance(
        &self,
        caller: &Caller,
        request: v1::AuditPerformanceRequest,
    ) -> Result<v1::AuditReport, Problem> {
        let id = caller.see_performance("name", &request.name)?;
        let _turn = self.audits.turn_of(caller).try_lock_owned().map_err(|_| {
            Problem::new(Reason::Overloaded, "another audit is under way").retry_after(AUDIT_AGAIN_AFTER)
        })?;
        let id = id.into();
        let report = self.audits.run_audit(self.node.audit_performance(&id)).await?;
        Ok(report.into())
    }

    /// Starts the job that cancels the performance and refunds its orders, and then ends the sale at once. If the node
    /// dies in between, the job ends the sale as well.
    pub(super) async fn cancel_performance(
        &self,
        caller: &Caller,
        request: v1::CancelPerformanceRequest,
    ) -> Result<v1::CancelPerformanceResponse, Problem> {
        let id = caller.see_performance("name", &request.name)?;
        validate::reason(&request.reason)?;
        let by = caller.subject().unwrap_or_default();
        let reason = &request.reason;
        let shard = self.find_shard(id).await?;
        let info = shard.performance();
        let job = performance_cancellation::job_id(&info.id);
        let arguments = performance_cancellation::job_arguments(&info.id, by, reason);
        self.node.jobs.create_once(job.clone(), performance_cancellation::KIND, &arguments).await?;
        performance_cancellation::end_sale(&shard, &arguments)
            .await
            .map_err(|failure| Problem::from_failure(failure, &info.name))?;
        performance_cancellation::record_cancellation(&*self.node.store, &shard, &arguments).await?;
        let cancelled_at = shard.read_state(|state| state.cancelled_at());
        let cancel_time = cancelled_at.map(wire_time);
        Ok(v1::CancelPerformanceResponse { cancel_time, job: names::of_job(&job) })
    }

    pub(super) async fn end_refund(
        &self,
        caller: &Caller,
        request: Request<v1::EndRefundRequest>,
    ) -> Result<v1::Order, Problem> {
        let expires_at = deadline::of_call(request.metadata(), self.config.request_timeout);
        let request = request.into_inner();
        validate::reason(&request.reason)?;
        let (id, order) = names::order("name", &request.name)?;
        caller.may_see(id)?;
        let shard = self.find_shard(id).await?;
        let ending = self.node.payments.end_refund(&shard, order, &request.reason);
        if let Ok(Err(rejection)) = tokio::time::timeout_at(expires_at, ending).await {
            let failure = shard.refuse_durably(rejection, expires_at).await;
            return Err(Problem::from_failure(failure, &shard.performance().name));
        }
        let shard = self.find_shard(id).await?;
        order::read_durable_order(&self.node, &shard, order).await
    }

    pub(super) async fn get_sale_figures(
        &self,
        caller: &Caller,
        request: v1::GetSaleFiguresRequest,
    ) -> Result<v1::SaleFigures, Problem> {
        let v1::GetSaleFiguresRequest { performance, show_requests } = request;
        let id = caller.see_performance("performance", &performance)?;
        let shard = self.find_shard(id).await?;
        let figures = shard.figures();
        let answered = figures.count_answered_by_time().map(|(below, count)| v1::AnswerTimes {
            below: prost_types::Duration::try_from(below).ok(),
            count,
        });
        Ok(v1::SaleFigures {
            performance,
            generation: shard.seat_map().generation,
            accepted: figures.count_accepted(),
            refused: figures
                .count_refused_by_reason()
                .map(|(reason, count)| (reason.as_str_name().to_owned(), count))
                .collect(),
            answered: answered.collect(),
            waiters: shard.read_state(|state| state.counts().waiters),
            requests: if show_requests { figures.requests() } else { Vec::new() },
        })
    }

    pub(super) async fn list_admin_calls(
        &self,
        _: &Caller,
        request: v1::ListAdminCallsRequest,
    ) -> Result<v1::ListAdminCallsResponse, Problem> {
        let (size, last) = CALLS.check_page("", request.page_size, &request.page_token)?;
        let before = last.and_then(|number| number.parse().ok());
        let mut calls = self.node.store.list_admin_calls(before, size + 1).await?;
        let next_page_token = CALLS.cut_page("", &mut calls, size, |(number, _)| number.to_string());
        let calls = calls.into_iter().map(|(_, call)| wire_call(call)).collect();
        Ok(v1::ListAdminCallsResponse { calls, next_page_token })
    }
}

fn wire_call(call: AdminCallRow) -> v1::AdminCall {
    v1::AdminCall {
        call_time: Some(wire_time(from_store(call.called_at))),
        caller: call.caller.into(),
        address: call.address.into(),
        method: call.method.into(),
        request: call.request.into(),
        outcome: call.outcome.into(),
    }
}

impl From<LiveAuditError> for Problem {
    fn from(error: LiveAuditError) -> Self {
        match error {
            LiveAuditError::NotFound => Self::from_activation(ActivateError::NotFound),
            LiveAuditError::Unavailable(unavailable) => unavailable.into(),
            LiveAuditError::Audit(AuditError::Store(error)) => error.into(),
            LiveAuditError::Audit(AuditError::Erased) => Unavailable::ShardRestarted.into(),
            LiveAuditError::Audit(AuditError::Stopped(error)) => {
                Self::new(Reason::Internal, error.to_string())
            }
        }
    }
}
