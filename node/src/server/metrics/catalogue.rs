//! All metrics with their descriptions.
//!
//! Each is registered at the start, with every value of its label that is known. An alert on the rate of a counter
//! needs its value before the first event, and a missing series does not count as zero. Only the rarer outcomes of
//! commands are registered when they first occur.

use earlybird_core::audit;
use earlybird_core::mail::MAIL_OUTCOMES;
use earlybird_core::node::SEAT_STATES;
use earlybird_core::payments::DifferenceKind;
use earlybird_core::payments::webhooks::WebhookOutcome;
use earlybird_persistence::JobEnd;
use metrics::{Unit, describe_counter, describe_gauge, describe_histogram};

use crate::api::errors::Reason;

static COUNTERS: &[(&str, &str)] = &[
    ("earlybird_members_imported_total", "rows of members that were imported"),
    ("earlybird_access_codes_refused_total", "uses of access codes that were invalid or used up"),
    ("earlybird_connections_refused_total", "gRPC connections that found no place: see grpc.connections_max"),
    ("earlybird_tls_handshakes_failed_total", "connections whose client could not agree on encryption"),
    ("earlybird_token_key_fetches_failed_total", "failed fetches of the token issuer's public keys"),
    ("earlybird_shard_restarts_total", "performances loaded again after a failure"),
    ("earlybird_commit_retries_total", "group commits that were tried again"),
    ("earlybird_conflicts_total", "group commits that the store's journal contradicted"),
    ("earlybird_fenced_total", "group commits under an epoch that is over"),
    (
        "earlybird_cluster_lease_failures_total",
        "renewals of the lease and readings of the view that the store did not answer",
    ),
    ("earlybird_cluster_nodes_lost_total", "nodes that this one found dead and whose buckets are taken over"),
    ("earlybird_calls_forwarded_total", "calls that another node answered, as the owner"),
    (
        "earlybird_spans_lost_total",
        "spans that the receiver of traces has not taken: see traces.otlp_endpoint",
    ),
    ("earlybird_scan_conflicts_total", "scans that an offline scanner decided otherwise than the node"),
    (
        "earlybird_mail_warnings_total",
        "uses of a broken template, tickets that lack a font, and damaged changes that get no mail",
    ),
    ("earlybird_ballot_steps_failed_total", "tries of a ballot's draw or seating that must be repeated"),
    ("earlybird_snapshots_total", "snapshots written"),
    ("earlybird_snapshots_failed_total", "snapshots that could not be made"),
    ("earlybird_audits_total", "audits of performances on sale"),
    ("earlybird_webhook_signatures_refused_total", "webhooks of the payment provider with a wrong signature"),
    (
        "earlybird_payments_misconfigured_total",
        "calls that the payment provider refused because of our keys, account or settings, or for which the node lacks a key",
    ),
    (
        "earlybird_payments_mismatched_total",
        "answers of the payment provider about another payment, amount or currency",
    ),
    ("earlybird_payments_unknown_total", "payments whose outcome had to be asked for"),
    ("earlybird_refunds_unknown_total", "refunds whose outcome had to be asked for"),
    (
        "earlybird_reconcile_unanswered_total",
        "orders that could not be compared because the payment provider gave no definite answer",
    ),
];

static GAUGES: &[(&str, &str)] = &[
    ("earlybird_ready", "1 while calls may be sent to the node"),
    ("earlybird_connections", "gRPC connections that are open"),
    (
        "earlybird_tls_certificate_not_after_seconds",
        "when the certificate of the gRPC port ends, since 1970; 0 without one",
    ),
    ("earlybird_requests_in_flight", "calls that have no answer yet"),
    (
        "earlybird_client_memory_bytes",
        "memory for what clients send and do not read: see grpc.client_memory_bytes_max",
    ),
    ("earlybird_jobs_running", "jobs that this node is at"),
    ("earlybird_performances_active", "performances in memory"),
    (
        "earlybird_performances_unreadable",
        "performances of this node whose journal or snapshot cannot be decoded",
    ),
    ("earlybird_mail_waiting", "messages that are ready and not sent; one node reports those of the cluster"),
    ("earlybird_mail_oldest_seconds", "the wait of the oldest of those messages"),
    ("earlybird_waiters", "waitlist places of the performances in memory"),
    ("earlybird_inbox_depth", "commands that wait for their performance"),
    (
        "earlybird_inbox_fullness_ratio",
        "of the performance with the fullest inbox, how full it is, from 0 to 1",
    ),
    ("earlybird_outbox_depth", "journal entries that wait to be durable"),
    ("earlybird_outbox_fullness_ratio", "of the fullest write-behind lane, how full it is, from 0 to 1"),
    ("earlybird_lanes_failing", "write-behind lanes that wait for the store"),
    ("earlybird_buckets_owned", "buckets that this node owns"),
    ("earlybird_clock_offset_seconds", "the store's clock less the node's"),
    (
        "earlybird_ticker_late_seconds",
        "how late the machine has woken the thread that expires holds, at most since the node's start",
    ),
    ("earlybird_store_silence_seconds", "time since the store last answered"),
    (
        "earlybird_changes_stalled_seconds",
        "how long committed changes have been unreadable in the change feed",
    ),
    ("earlybird_payments_under_way", "payments and refunds that the node is settling"),
    ("earlybird_payments_oldest_seconds", "how long the oldest of them has been under way"),
    ("earlybird_payments_outage", "1 while the payment provider gives no definite answers"),
    ("earlybird_webhooks_oldest_seconds", "how long the oldest webhook has waited to be looked at"),
];

static HISTOGRAMS: &[(&str, &str)] = &[
    ("earlybird_coupon_claims_entries", "claims of coupons decided together"),
    ("earlybird_activation_seconds", "time to load a performance from the store"),
    ("earlybird_expiry_late_seconds", "time from a hold's deadline to its expiry"),
    ("earlybird_commit_seconds", "time of one group commit"),
    ("earlybird_commit_entries", "journal entries of one group commit"),
    ("earlybird_cluster_handoff_seconds", "pause of a performance while it changes its owner"),
    ("earlybird_provider_seconds", "time of one call to the payment provider"),
];

/// Describes all metrics, and registers each with the known values of its label.
pub(super) fn register_metrics() {
    for &(name, help) in COUNTERS {
        describe_counter!(name, Unit::Count, help);
        metrics::counter!(name).increment(0);
    }
    for &(name, help) in GAUGES {
        describe_gauge!(name, unit_of(name), help);
        metrics::gauge!(name).set(0.0);
    }
    for &(name, help) in HISTOGRAMS {
        describe_histogram!(name, unit_of(name), help);
        drop(metrics::histogram!(name));
    }
    describe_gauge!("earlybird_build_info", "the version that runs");
    metrics::gauge!("earlybird_build_info", "version" => env!("CARGO_PKG_VERSION")).set(1.0);
    register_labelled();
    describe_api_metrics();
    describe_room_metrics();
}

/// Metrics with a label whose values are all known.
fn register_labelled() {
    let refusals = [Reason::Draining, Reason::Overloaded, Reason::PermissionDenied, Reason::Unauthenticated];
    register_counters(
        "earlybird_requests_refused_total",
        "calls refused before they were read, and those of callers who may not make them, by reason",
        "reason",
        refusals.map(|reason| reason.as_str_name()),
    );
    let ends = [JobEnd::Succeeded, JobEnd::Failed("".into()), JobEnd::Cancelled];
    register_counters(
        "earlybird_jobs_ended_total",
        "jobs that this node has ended, by outcome",
        "outcome",
        ends.iter().map(<&str>::from),
    );
    register_counters(
        "earlybird_webhooks_total",
        "webhooks by what became of them",
        "outcome",
        WebhookOutcome::NAMES.iter().copied(),
    );
    register_counters(
        "earlybird_mail_total",
        "tries to send a message to a buyer, by outcome",
        "outcome",
        MAIL_OUTCOMES,
    );
    register_counters(
        "earlybird_deliveries_total",
        "tries to send a change to a receiver of webhooks, by what became of them",
        "outcome",
        ["delivered", "failed", "stuck", "skipped"],
    );
    let kinds = DifferenceKind::ALL.iter().map(|kind| kind.as_str());
    register_counters(
        "earlybird_payments_repaired_total",
        "orders that differed from the provider's record and were set right, by kind",
        "kind",
        kinds.clone(),
    );
    register_counters(
        "earlybird_reconcile_differences_total",
        "differences that reconciliations found and did not repair, by kind",
        "kind",
        kinds.clone(),
    );
    describe_gauge!(
        "earlybird_payment_differences",
        Unit::Count,
        "differences with the provider's books that nobody has closed, by kind; each node counts those of all"
    );
    for kind in kinds {
        metrics::gauge!("earlybird_payment_differences", "kind" => kind).set(0.0);
    }
    register_counters(
        "earlybird_audit_violations_total",
        "violations that audits of performances on sale found, by invariant",
        "invariant",
        audit::invariants(),
    );
    register_counters(
        "earlybird_scans_total",
        "recorded scans, by the node's verdict",
        "verdict",
        ["valid", "refused"],
    );
    describe_gauge!("earlybird_seats", Unit::Count, "seats of the performances in memory, by state");
    for state in SEAT_STATES {
        metrics::gauge!("earlybird_seats", "state" => state).set(0.0);
    }
}

/// Describes the metrics that the API registers itself, since it keeps their handles.
fn describe_api_metrics() {
    describe_counter!(
        "earlybird_commands_total",
        Unit::Count,
        "commands by name and outcome, OK or the reason"
    );
    describe_histogram!(
        "earlybird_command_seconds",
        Unit::Seconds,
        "time from a command's arrival to its reply"
    );
    describe_gauge!("earlybird_streams", Unit::Count, "sessions and watches that are open, by method");
}

/// Describes the metrics of waiting rooms. The owner node registers them for a room when it loads the room; until then they exist
/// for the empty name.
fn describe_room_metrics() {
    describe_gauge!(
        "earlybird_waiting_room_waiting",
        Unit::Count,
        "queue numbers that are not called yet, by room"
    );
    describe_gauge!("earlybird_waiting_room_ready", Unit::Count, "buyers in the ready lines, by room");
    describe_gauge!(
        "earlybird_waiting_room_stalled",
        Unit::Count,
        "1 while buyers wait and a fault of the beacon, the store or the seat counts stops the room, by room"
    );
    describe_counter!("earlybird_waiting_room_entered_total", Unit::Count, "arrivals of buyers, by room");
    describe_counter!("earlybird_waiting_room_admitted_total", Unit::Count, "admitted buyers, by room");
    metrics::gauge!("earlybird_waiting_room_waiting", "room" => "").set(0);
    metrics::gauge!("earlybird_waiting_room_ready", "room" => "").set(0);
    metrics::gauge!("earlybird_waiting_room_stalled", "room" => "").set(0);
    metrics::counter!("earlybird_waiting_room_entered_total", "room" => "").increment(0);
    metrics::counter!("earlybird_waiting_room_admitted_total", "room" => "").increment(0);
}

fn register_counters(
    name: &'static str,
    help: &'static str,
    label: &'static str,
    values: impl IntoIterator<Item = &'static str>,
) {
    describe_counter!(name, Unit::Count, help);
    for value in values {
        metrics::counter!(name, label => value).increment(0);
    }
}

fn unit_of(name: &str) -> Unit {
    match name {
        _ if name.ends_with("_seconds") => Unit::Seconds,
        _ if name.ends_with("_bytes") => Unit::Bytes,
        _ => Unit::Count,
    }
}
