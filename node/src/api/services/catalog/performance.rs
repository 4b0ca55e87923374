//! Checks the message of a new performance, and writes the messages of stored ones.

use earlybird_core::catalog::{PerformanceChanges, PerformanceSpec};
use earlybird_core::payments::order_reference_prefix;
use earlybird_core::payments::refunds::performance_cancellation;
use earlybird_core::runtime::time::from_store;
use earlybird_engine::{Layout, Millis, Settings, TermsExtension, Timestamp};
use earlybird_persistence::CancellationRow;
use earlybird_proto::v1;

use super::allotments::{check_allotments, wire_allotment};
use super::former_starts::wire_former_starts;
use super::handovers::{check_resale_policy, check_transfer_policy, show_handover_policies};
use super::limits::{check_limits, check_long_offers, wire_limits};
use super::phases::check_phases;
use super::prices::{add_ticket_rules, check_booking_fee, check_prices, check_ticket_types};
use super::refund_steps::read_step_hours;
use super::refunds::{check_deposit_ttl, check_refund_policy, wire_refund_policy};
use super::relative_times::{store_relative_times, wire_relative_times};
use super::returns::{check_return_policy, wire_return_policy};
use super::seat_notes::{check_seat_notes, wire_seat_notes};
use super::seat_prices::{check_seat_prices, wire_seat_prices};
use super::tax::{check_tax, show_tax};
use crate::api::response::{wire_pause, wire_phase, wire_ticket_types};
use crate::api::wire::names;
use crate::api::wire::time::{parse_span, parse_time, wire_span, wire_time};
use crate::api::wire::validate;
use crate::api::wire::violations::Violations;

/// The highest value of `exchanges_max`. An order keeps each of its exchanges.
const EXCHANGES_MAX: u32 = 100;
const REVEAL_BEFORE_START_MAX: Millis = Millis(365 * 86_400_000);

/// Checks every field of a performance at a venue with this layout. The result may be used only if `wrong` stays empty.
pub(super) fn check_spec(
    wire: &v1::Performance,
    layout: &Layout,
    now: Timestamp,
    wrong: &mut Violations,
) -> PerformanceSpec {
    wrong.check_field(validate::display_name("performance.display_name", &wire.display_name));
    let start_time = wire.start_time.as_ref();
    let start_time =
        start_time.and_then(|time| wrong.check_value("performance.start_time", parse_time(time)));
    wrong.check_field(validate::currency_code("performance.currency_code", &wire.currency_code));
    let price_minor_by_category = check_prices(&wire.prices, &layout.categories, wrong);
    let ticket_types = check_ticket_types(&wire.ticket_types, &layout.categories, wrong);
    let seat_prices = check_seat_prices(&wire.seat_prices, layout, wrong);
    let booking_fee_minor = check_booking_fee(wire.booking_fee_minor, wrong);
    let (phases, waiting_rooms) = check_phases(&wire.phases, wrong);
    let limits = check_limits(wire.limits.as_ref(), wrong);
    let refunds = check_refund_policy(wire.refund_policy.as_ref(), start_time, wrong);
    let returns = check_return_policy(wire.return_policy.as_ref(), wrong);
    let deposit_ttl_ms = check_deposit_ttl(wire.deposit_ttl.as_ref(), wrong);
    let hold_ack = v1::HoldAck::try_from(wire.hold_ack);
    if hold_ack.is_err() {
        wrong.add("performance.hold_ack", "must be DURABLE or MEMORY");
    }
    if wire.exchanges_max > EXCHANGES_MAX {
        wrong.add("performance.exchanges_max", format!("must be 0 to {EXCHANGES_MAX}"));
    }
    let companion_release = wire.companion_release_time.as_ref().map(parse_time);
    let extension = TermsExtension {
        allotments: check_allotments(&wire.allotments, layout, wrong),
        companion_release_ms: companion_release
            .and_then(|time| Some(wrong.check_value("performance.companion_release_time", time)?.0)),
        exchanges_max: wire.exchanges_max,
        reveal_before_start_ms: check_reveal_before_start(wire, wrong).map(|span| span.0),
        waiting_rooms,
        remaining_seats_must_qualify: wire
            .refund_policy
            .as_ref()
            .is_some_and(|policy| policy.remaining_seats_must_qualify()),
        tax: check_tax(wire, wrong),
        transfer_policy: wire.transfer_policy.map(|policy| check_transfer_policy(policy, start_time, wrong)),
        resale_policy: wire.resale_policy.map(|policy| check_resale_policy(policy, start_time, wrong)),
        long_offers: check_long_offers(wire, start_time, wrong),
        sign_in_required: wire.sign_in_required,
        is_draft: wire.draft,
        relative_times: store_relative_times(wire),
        refund_step_hours: read_step_hours(wire.refund_policy.as_ref()),
        seat_notes: check_seat_notes(&wire.seat_notes, layout, wrong),
        ..TermsExtension::default()
    };
    let mut spec = PerformanceSpec {
        display_name: wire.display_name.as_str().into(),
        start_time,
        categories: layout.categories.clone(),
        hints: None,
        settings: Settings {
            phases,
            limits,
            price_minor_by_category,
            ticket_types,
            seat_prices,
            booking_fee_minor,
            currency: wire.currency_code.as_str().into(),
            refunds,
            returns,
            deposit_ttl_ms,
            extension: (extension != TermsExtension::default()).then(|| Box::new(extension)),
        },
        hold_ack_memory: hold_ack == Ok(v1::HoldAck::Memory),
        capacity: layout.capacity() as u32,
        created_at: now,
    };
    add_ticket_rules(&wire.ticket_types, &mut spec.settings, wrong);
    spec
}

fn check_reveal_before_start(wire: &v1::Performance, wrong: &mut Violations) -> Option<Millis> {
    let span = wire.reveal_before_start.as_ref()?;
    let parsed = match wire.start_time {
        Some(_) => parse_span(span, Millis(0), REVEAL_BEFORE_START_MAX, "0 to 365 days"),
        None => Err("needs performance.start_time".to_owned()),
    };
    wrong.check_value("performance.reveal_before_start", parsed)
}

/// A performance as it was created.
pub(super) fn wire_performance(id: &str, venue: &str, spec: &PerformanceSpec) -> v1::Performance {
    let mut shown = v1::Performance {
        name: names::of_performance(id),
        venue: names::of_venue(venue),
        currency_code: spec.settings.currency.to_string(),
        hold_ack: if spec.hold_ack_memory { v1::HoldAck::Memory } else { v1::HoldAck::Durable }.into(),
        capacity: spec.capacity,
        create_time: Some(wire_time(spec.created_at)),
        payment_order_id_prefix: order_reference_prefix(&id.into(), spec.settings.order_id_salt()),
        etag: "0".to_owned(),
        ..Default::default()
    };
    show_terms(&mut shown, &spec.categories, &spec.display_name, spec.start_time, &spec.settings);
    shown
}

/// Shows a performance, written as it was created, as it is after these changes.
pub(super) fn show_changes(shown: &mut v1::Performance, changes: &PerformanceChanges) {
    shown.pause = changes.pause.as_ref().map(wire_pause);
    let Some(terms) = &changes.terms else { return };
    let prices = std::mem::take(&mut shown.prices);
    let categories: Vec<String> = prices.into_iter().map(|price| price.category).collect();
    show_terms(shown, &categories, &terms.display_name, terms.start_time, &terms.settings);
    shown.etag = terms.revision.to_string();
}

/// Shows all that can change of a performance. `categories` are the names that its prices belong to.
fn show_terms(
    shown: &mut v1::Performance,
    categories: &[impl AsRef<str>],
    display_name: &str,
    start_time: Option<Timestamp>,
    settings: &Settings,
) {
    let prices = categories.iter().zip(&settings.price_minor_by_category).map(|(category, amount_minor)| {
        v1::Price { category: category.as_ref().to_owned(), amount_minor: *amount_minor }
    });
    shown.prices = prices.collect();
    shown.display_name = display_name.to_owned();
    shown.start_time = start_time.map(wire_time);
    shown.ticket_types = wire_ticket_types(settings, categories);
    shown.seat_prices = wire_seat_prices(&settings.seat_prices, categories);
    shown.seat_notes = wire_seat_notes(settings);
    shown.booking_fee_minor = settings.booking_fee_minor;
    shown.phases = settings.phases_with_rooms().map(|(phase, room)| wire_phase(phase, room)).collect();
    shown.limits = Some(wire_limits(&settings.limits));
    shown.refund_policy = Some(wire_refund_policy(
        &settings.refunds,
        settings.remaining_seats_must_qualify(),
        settings.refund_step_hours(),
    ));
    shown.return_policy = wire_return_policy(settings.returns);
    shown.deposit_ttl = settings.deposit_ttl_ms.map(wire_span);
    shown.allotments = settings.allotments().iter().map(wire_allotment).collect();
    shown.companion_release_time = settings.companion_release_time().map(wire_time);
    shown.exchanges_max = settings.exchanges_max();
    shown.reveal_before_start = settings.reveal_before_start().map(wire_span);
    shown.offer_ttl_max = settings.long_offers().map(|long| wire_span(Millis(long.ttl_ms_max)));
    shown.sign_in_required = settings.requires_sign_in();
    shown.draft = settings.is_draft();
    shown.relative_times = wire_relative_times(settings);
    shown.former_starts = wire_former_starts(settings);
    show_tax(shown, settings);
    show_handover_policies(shown, settings);
}

/// How a performance was cancelled, on the wire.
pub(super) fn wire_cancellation(row: CancellationRow) -> v1::PerformanceCancellation {
    v1::PerformanceCancellation {
        cancel_time: Some(wire_time(from_store(row.cancelled_at))),
        job: names::of_job(performance_cancellation::job_id(&row.performance)),
        cancelled_by: row.cancelled_by.into(),
        reason: row.reason.into(),
    }
}
