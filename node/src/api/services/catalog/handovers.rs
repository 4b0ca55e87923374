//! The transfer policy and the resale policy of a performance.

use earlybird_engine::{Millis, RefundFee, ResalePolicy, Settings, Timestamp, TransferPolicy};
use earlybird_proto::v1;

use crate::api::wire::time::{parse_span, wire_span};
use crate::api::wire::violations::Violations;

const CLOSE_BEFORE_START_MAX: Millis = Millis(365 * 86_400_000);

pub(super) fn check_transfer_policy(
    wire: v1::TransferPolicy,
    start: Option<Timestamp>,
    wrong: &mut Violations,
) -> TransferPolicy {
    let (close_before_start_ms, closes_at_ms) =
        check_close("transfer_policy", wire.close_before_start, start, wrong);
    TransferPolicy { close_before_start_ms, closes_at_ms }
}

pub(super) fn check_resale_policy(
    wire: v1::ResalePolicy,
    start: Option<Timestamp>,
    wrong: &mut Violations,
) -> ResalePolicy {
    let v1::ResalePolicy { close_before_start, only_when_sold_out, fee_basis_points, fee_per_seat_minor } =
        wire;
    let (close_before_start_ms, closes_at_ms) =
        check_close("resale_policy", close_before_start, start, wrong);
    if fee_basis_points > RefundFee::BASIS_POINTS_MAX {
        wrong.add("performance.resale_policy.fee_basis_points", "must be 0 to 10000");
    }
    if fee_per_seat_minor < 0 {
        wrong.add("performance.resale_policy.fee_per_seat_minor", "must not be negative");
    }
    ResalePolicy {
        close_before_start_ms,
        closes_at_ms,
        only_when_sold_out,
        fee_basis_points,
        fee_per_seat_minor,
    }
}

/// The span before the start, and the time that it gives. A later change of the start passes here again.
fn check_close(
    policy: &str,
    span: Option<prost_types::Duration>,
    start: Option<Timestamp>,
    wrong: &mut Violations,
) -> (u64, Option<u64>) {
    let parsed =
        match parse_span(&span.unwrap_or_default(), Millis(0), CLOSE_BEFORE_START_MAX, "0 to 365 days") {
            Ok(Millis(1..)) if start.is_none() => Err("needs performance.start_time".to_owned()),
            parsed => parsed,
        };
    let span =
        wrong.check_value(format!("performance.{policy}.close_before_start"), parsed).unwrap_or_default();
    (span.0, start.map(|start| start.0.saturating_sub(span.0)))
}

pub(super) fn show_handover_policies(shown: &mut v1::Performance, settings: &Settings) {
    let show_span = |ms| (ms > 0).then(|| wire_span(Millis(ms)));
    shown.transfer_policy = settings
        .transfer_policy()
        .map(|policy| v1::TransferPolicy { close_before_start: show_span(policy.close_before_start_ms) });
    shown.resale_policy = settings.resale_policy().map(|policy| v1::ResalePolicy {
        close_before_start: show_span(policy.close_before_start_ms),
        only_when_sold_out: policy.only_when_sold_out,
        fee_basis_points: policy.fee_basis_points,
        fee_per_seat_minor: policy.fee_per_seat_minor,
    });
}
