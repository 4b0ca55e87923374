//! The `Payments` service: comparisons with the provider, and their differences.

use earlybird_core::payments::reconciliation::{Finding, ReconcileError, Summary, check_window};
use earlybird_core::payments::{DifferenceKind, GatewayError};
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_core::runtime::traces;
use earlybird_engine::OrderId;
use earlybird_persistence::{DifferenceClosure, DifferenceCursor, DifferenceRow, UnixMillis};
use earlybird_proto::v1::{self, reconcile_response::Event};
use futures::stream::BoxStream;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Status;

use super::sheets::name_orders;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::time::{required_time, wire_time};
use crate::api::wire::{names, validate};

/// Most messages that are buffered for a slow client.
const MESSAGES_MAX: usize = 64;
const DIFFERENCES: Listing = Listing { name: "differences", size_default: 50, size_max: 1_000 };

impl Api {
    pub(super) async fn reconcile(
        &self,
        _: &Caller,
        request: v1::ReconcileRequest,
    ) -> Result<BoxStream<'static, Result<v1::ReconcileResponse, Status>>, Problem> {
        let from = required_time("from_time", request.from_time)?;
        let to = required_time("to_time", request.to_time)?;
        let window =
            check_window(from, to).map_err(|message| Problem::invalid_field("from_time", message))?;
        let reconciliation = self.node.reconciliation.clone();
        if self.node.payments.is_off() {
            return Err(Problem::payments_off());
        }
        // Differences that this call finds are not reviewed a second time.
        let began_at = self.node.clock.now();
        let (sender, receiver) = mpsc::channel(MESSAGES_MAX);
        tokio::spawn(traces::follow(async move {
            let teller = sender.clone();
            // A slow client misses messages about progress, but no results.
            let progress = move |orders| {
                drop(teller.try_send(Ok(wire_event(Event::Progress(v1::ReconcileProgress { orders })))));
            };
            let reconcile = async {
                let summary = reconciliation.reconcile_window(window, request.repair, &progress).await?;
                if request.repair {
                    reconciliation.review_differences(began_at).await?;
                }
                Ok::<_, ReconcileError>(summary)
            };
            let outcome = tokio::select! {
                outcome = reconcile => outcome,
                () = sender.closed() => return,
            };
            match outcome {
                Ok(summary) => send_summary(&sender, summary).await,
                Err(error) => drop(sender.send(Err(Problem::from(error).into())).await),
            }
        }));
        Ok(Box::pin(ReceiverStream::new(receiver)))
    }

    pub(super) async fn list_differences(
        &self,
        _: &Caller,
        request: v1::ListDifferencesRequest,
    ) -> Result<v1::ListDifferencesResponse, Problem> {
        let asked_for = request.show_closed.to_string();
        let (size, last) = DIFFERENCES.check_page(&asked_for, request.page_size, &request.page_token)?;
        // `check_page` has verified the token, so its content was written below.
        let after = last.as_deref().and_then(|last| {
            let (found_at, payment_key) = last.split_once(' ')?;
            let found_at = UnixMillis(found_at.parse().ok()?);
            Some(DifferenceCursor { found_at, payment_key: payment_key.into() })
        });
        let mut rows =
            self.node.store.list_differences(request.show_closed, after.as_ref(), size + 1).await?;
        let last = |row: &DifferenceRow| format!("{} {}", row.found_at, row.payment_key);
        let next_page_token = DIFFERENCES.cut_page(&asked_for, &mut rows, size, last);
        let differences = rows.into_iter().map(wire_listed_difference).collect();
        Ok(v1::ListDifferencesResponse { differences, next_page_token })
    }

    pub(super) async fn close_difference(
        &self,
        caller: &Caller,
        request: v1::CloseDifferenceRequest,
    ) -> Result<v1::PaymentDifference, Problem> {
        let by = caller.subject().unwrap_or_default();
        validate::reason(&request.reason)?;
        let closure = DifferenceClosure {
            closed_at: to_store(self.node.clock.now()),
            closed_by: by.into(),
            note: request.reason.as_str().into(),
        };
        let is_closed = self.node.store.close_difference(&request.payment_key, &closure).await?;
        let row = if is_closed { self.node.store.difference(&request.payment_key).await? } else { None };
        let missing = || {
            Problem::new(
                Reason::DifferenceNotFound,
                "there is no open reconciliation difference for this payment key",
            )
        };
        row.map(wire_listed_difference).ok_or_else(missing)
    }
}

async fn send_summary(sender: &mpsc::Sender<Result<v1::ReconcileResponse, Status>>, summary: Summary) {
    let outcome = wire_summary(&summary);
    for finding in summary.findings {
        let difference = Event::Difference(wire_difference(finding));
        if sender.send(Ok(wire_event(difference))).await.is_err() {
            return;
        }
    }
    drop(sender.send(Ok(wire_event(Event::Summary(outcome)))).await);
}

fn wire_event(event: Event) -> v1::ReconcileResponse {
    v1::ReconcileResponse { event: Some(event) }
}

fn wire_listed_difference(row: DifferenceRow) -> v1::PaymentDifference {
    let name = |(performance, order): (_, earlybird_persistence::OrderId)| {
        names::of_order(&names::of_performance(&performance), OrderId(order.0))
    };
    let (close_time, closed_by, close_reason) = row.closure.map_or_else(Default::default, |closure| {
        (Some(wire_time(from_store(closure.closed_at))), closure.closed_by.into(), closure.note.into())
    });
    v1::PaymentDifference {
        kind: v1::payment_difference::Kind::from_str_name(&row.kind).unwrap_or_default().into(),
        order: row.order.map(name).unwrap_or_default(),
        payment_key: row.payment_key.into(),
        ours_minor: row.ours_minor,
        theirs_minor: row.theirs_minor,
        repaired: false,
        provider_code: row.provider_code.into(),
        find_time: Some(wire_time(from_store(row.found_at))),
        close_time,
        closed_by,
        close_reason,
        payment_order_id: row.order_reference.into(),
    }
}

fn wire_difference(finding: Finding) -> v1::PaymentDifference {
    let Finding { order, payment, difference, is_repaired } = finding;
    let name = |(performance, order)| names::of_order(&names::of_performance(performance), order);
    v1::PaymentDifference {
        kind: wire_kind(difference.kind).into(),
        order: order.map(name).unwrap_or_default(),
        payment_key: payment.payment_key,
        ours_minor: difference.ours_minor,
        theirs_minor: difference.theirs_minor,
        repaired: is_repaired,
        provider_code: difference.provider_code.into(),
        payment_order_id: payment.order_reference,
        ..Default::default()
    }
}

fn wire_kind(kind: DifferenceKind) -> v1::payment_difference::Kind {
    v1::payment_difference::Kind::from_str_name(kind.as_str()).unwrap_or_default()
}

fn wire_summary(summary: &Summary) -> v1::ReconcileSummary {
    let minor = |sum: i128| i64::try_from(sum).unwrap_or(i64::MAX);
    v1::ReconcileSummary {
        orders: summary.orders,
        payments: summary.payments,
        asked: summary.asked,
        repaired: summary.repaired,
        left: summary.left,
        captured_minor: minor(summary.captured_minor),
        cancelled_minor: minor(summary.cancelled_minor),
        unanswered: summary.unanswered,
        elsewhere: summary.elsewhere,
        unreadable: summary.unreadable,
        damaged_orders: name_orders(&summary.damaged),
        refused_accounts: summary.refused_accounts.clone(),
    }
}

impl From<ReconcileError> for Problem {
    fn from(error: ReconcileError) -> Self {
        match error {
            ReconcileError::Store(error) => error.into(),
            ReconcileError::Provider(GatewayError::Declined(why)) => Self::new(Reason::PaymentUnknown, why),
            ReconcileError::Provider(error) => Self::new(Reason::PaymentUnknown, error.to_string()),
            ReconcileError::TooMany(_) => Self::invalid_field("from_time", error.to_string()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_kind_has_its_number() {
        for &kind in DifferenceKind::ALL {
            assert_ne!(super::wire_kind(kind), v1::payment_difference::Kind::Unspecified, "{kind}");
        }
    }
}
