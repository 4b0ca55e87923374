//! The `Admin` service.

use std::time::Duration;

use earlybird_core::audit::{AuditError, LiveAuditError};
use earlybird_core::payments::refunds::performance_cancellation;
use earlybird_core::runtime::time::from_store;
use earlybird_core::sale::directory::ActivateError;
use earlybird_core::sale::reply::Unavailable;
use earlybird_persistence::AdminCallRow;
use earlybird_proto::v1::{self, admin_server::Admin};
use tonic::{Request, Response, Status};

use super::order;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::wire_time;
use crate::api::wire::{deadline, names, validate};
use crate::api::{Api, Services};

/// When a caller may ask for an audit again while another one of the same organiser is under way.
const AUDIT_AGAIN_AFTER: Duration = Duration::from_secs(1);

const CALLS: Listing = Listing { name: "admin-calls", size_default: 50, size_max: 1_000 };

impl Admin for Services {
    async fn audit_performance(
        &self,
        request: Request<v1::AuditPerformanceRequest>,
    ) -> Result<Response<v1::AuditReport>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let request = request.into_inner();
        let id = names::performance("name", &request.name)?;
        caller.may_see(id)?;
        let _turn = self.0.audits.turn_of(&caller).try_lock_owned().map_err(|_| {
            Problem::new(Reason::Overloaded, "another audit is under way").retry_after(AUDIT_AGAIN_AFTER)
        })?;
        let id = id.into();
        let report =
            self.0.audits.run_audit(self.0.node.audit_performance(&id)).await.map_err(Problem::from)?;
        Ok(Response::new(report.into()))
    }

    async fn block_seats(
        &self,
        request: Request<v1::BlockSeatsRequest>,
    ) -> Result<Response<v1::BlockSeatsResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn cancel_performance(
        &self,
        request: Request<v1::CancelPerformanceRequest>,
    ) -> Result<Response<v1::CancelPerformanceResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let request = request.into_inner();
        let id = names::performance("name", &request.name)?;
        caller.may_see(id)?;
        validate::reason(&request.reason)?;
        let by = caller.subject().unwrap_or_default();
        Ok(Response::new(self.0.cancel_performance(id, by, &request.reason).await?))
    }

    async fn delete_performance(
        &self,
        request: Request<v1::DeletePerformanceRequest>,
    ) -> Result<Response<v1::DeletePerformanceResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn end_refund(
        &self,
        request: Request<v1::EndRefundRequest>,
    ) -> Result<Response<v1::Order>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let expires_at = deadline::of_call(request.metadata(), self.0.config.request_timeout);
        let request = request.into_inner();
        validate::reason(&request.reason)?;
        let (id, order) = names::order("name", &request.name)?;
        caller.may_see(id)?;
        let shard = self.0.find_shard(id).await?;
        let ending = self.0.node.payments.end_refund(&shard, order, &request.reason);
        if let Ok(Err(rejection)) = tokio::time::timeout_at(expires_at, ending).await {
            return Err(Problem::from_rejection(rejection, &shard.performance().name).into());
        }
        let shard = self.0.find_shard(id).await?;
        Ok(Response::new(order::read_durable_order(&self.0.node, &shard, order).await?))
    }

    async fn get_sale_figures(
        &self,
        request: Request<v1::GetSaleFiguresRequest>,
    ) -> Result<Response<v1::SaleFigures>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let v1::GetSaleFiguresRequest { performance, show_requests } = request.into_inner();
        let id = names::performance("performance", &performance)?;
        caller.may_see(id)?;
        let shard = self.0.find_shard(id).await?;
        let figures = shard.figures();
        let answered = figures.count_answered_by_time().map(|(below, count)| v1::AnswerTimes {
            below: prost_types::Duration::try_from(below).ok(),
            count,
        });
        Ok(Response::new(v1::SaleFigures {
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
        }))
    }

    async fn list_admin_calls(
        &self,
        request: Request<v1::ListAdminCallsRequest>,
    ) -> Result<Response<v1::ListAdminCallsResponse>, Status> {
        Caller::of_request(&request).require_admin()?;
        let request = request.into_inner();
        let (size, last) = CALLS.check_page("", request.page_size, &request.page_token)?;
        let before = last.and_then(|number| number.parse().ok());
        let calls = self.0.node.store.list_admin_calls(before, size + 1).await;
        let mut calls = calls.map_err(Problem::from)?;
        let next_page_token = CALLS.cut_page("", &mut calls, size, |(number, _)| number.to_string());
        let calls = calls.into_iter().map(|(_, call)| wire_call(call)).collect();
        Ok(Response::new(v1::ListAdminCallsResponse { calls, next_page_token }))
    }

    async fn pause_sale(
        &self,
        request: Request<v1::PauseSaleRequest>,
    ) -> Result<Response<v1::PauseSaleResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn copy_performance(
        &self,
        request: Request<v1::CopyPerformanceRequest>,
    ) -> Result<Response<v1::Performance>, Status> {
        self.0.copy_performance(&Caller::of_request(&request), request.into_inner()).await.map(Response::new)
    }

    async fn postpone_performance(
        &self,
        request: Request<v1::PostponePerformanceRequest>,
    ) -> Result<Response<v1::Performance>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let expires_at = deadline::of_call(request.metadata(), self.0.config.request_timeout);
        self.0.postpone_performance(&caller, request.get_ref(), expires_at).await.map(Response::new)
    }

    async fn resume_sale(
        &self,
        request: Request<v1::ResumeSaleRequest>,
    ) -> Result<Response<v1::ResumeSaleResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn unblock_seats(
        &self,
        request: Request<v1::UnblockSeatsRequest>,
    ) -> Result<Response<v1::UnblockSeatsResponse>, Status> {
        self.0.run_mutation(request).await
    }

    async fn update_performance(
        &self,
        request: Request<v1::UpdatePerformanceRequest>,
    ) -> Result<Response<v1::Performance>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        let expires_at = deadline::of_call(request.metadata(), self.0.config.request_timeout);
        self.0.update_performance(&caller, request.into_inner(), expires_at).await.map(Response::new)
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

impl Api {
    /// Starts the job that cancels the performance and refunds its orders, and then ends the sale at once. If the node
    /// dies in between, the job ends the sale as well.
    async fn cancel_performance(
        &self,
        id: &str,
        by: &str,
        reason: &str,
    ) -> Result<v1::CancelPerformanceResponse, Problem> {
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
