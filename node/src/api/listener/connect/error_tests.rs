//! Errors are written by hand for speed. These tests compare them with what `tonic-types` and `serde_json` write.

use std::collections::{BTreeMap, HashMap};
use std::time::Duration;

use earlybird_engine::SeatIndex;
use earlybird_proto::ERROR_DOMAIN;
use earlybird_proto::v1::SessionError;
use prost::Message as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};
use serde_json::{Value, json};
use tonic_types::{ErrorDetails, StatusExt as _, pb};

use super::*;
use crate::api::errors::{Detail, Problem, Reason};

fn draw_problem(random: &mut StdRng) -> Problem {
    let texts = ["", "taken", "\"김\" 100%\\\n", &"long ".repeat(60)].map(str::to_owned);
    let text = |random: &mut StdRng| texts.choose(random).unwrap().clone();
    let mut problem = match random.random_range(0..4) {
        0 => Problem::limit_reached("seats_per_buyer_max", text(random)),
        1 => Problem::new(Reason::InvalidField, "").with_field(text(random), text(random)),
        _ => Problem::new(*Reason::ALL.choose(random).unwrap(), text(random)),
    };
    for _ in 0..random.random_range(0..3) {
        problem =
            problem.with_fact(["order", "cause", "field", "seats"].choose(random).unwrap(), text(random));
    }
    let seats = *[0, 1, 2, 100].choose(random).unwrap();
    let delays = [Duration::ZERO, Duration::from_micros(1_500), Duration::from_secs(90), Duration::MAX];
    problem.retry_delay = delays.choose(random).copied().filter(|_| random.random());
    problem.with_seats((0..seats).map(|_| SeatIndex(random.random_range(0..100_000))).collect())
}

fn build_status(problem: &Problem) -> Status {
    let mut metadata: HashMap<String, String> = SessionError::from(problem.clone()).metadata;
    if !problem.seats.is_empty() {
        let seats: Vec<String> = problem.seats.iter().map(ToString::to_string).collect();
        metadata.insert("seats".to_owned(), seats.join(","));
    }
    let mut details = ErrorDetails::with_error_info(problem.reason.as_str_name(), ERROR_DOMAIN, metadata);
    if problem.retry_delay.is_some() {
        details.set_retry_info(problem.retry_delay);
    }
    match problem.detail.as_deref().cloned() {
        Some(Detail::Field { field, description }) => details.add_bad_request_violation(field, description),
        Some(Detail::Quota { subject, description }) => {
            details.add_quota_failure_violation(subject, description)
        }
        Some(Detail::Fields(fields)) => fields
            .into_iter()
            .fold(&mut details, |all, (field, what)| all.add_bad_request_violation(field, what)),
        None => &mut details,
    };
    Status::with_error_details(problem.reason.code(), problem.message.clone(), details)
}

/// The keys are in the order of the reply, so the texts can be compared.
fn build_json(status: &Status) -> String {
    let known = status.get_error_details();
    let metadata: BTreeMap<_, _> = known.error_info().iter().flat_map(|info| &info.metadata).collect();
    let delay = known.retry_info().and_then(|info| info.retry_delay);
    let write = |any: prost_types::Any| json!({"type": any.type_url.rsplit('/').next(), "value": STANDARD_NO_PAD.encode(&any.value)});
    let details: Vec<Value> =
        pb::Status::decode(status.details()).unwrap().details.into_iter().map(write).collect();
    let fields = [
        ("code", Some(json!(describe_code(status.code()).0))),
        ("reason", known.error_info().map(|info| json!(info.reason))),
        ("message", Some(json!(status.message()))),
        ("metadata", (!metadata.is_empty()).then(|| json!(metadata))),
        ("retryDelayMs", delay.map(|delay| json!(delay.as_nanos().div_ceil(1_000_000) as u64))),
        ("details", (!details.is_empty()).then(|| json!(details))),
    ];
    let fields: Vec<_> =
        fields.into_iter().filter_map(|(name, value)| Some(format!("\"{name}\":{}", value?))).collect();
    format!("{{{}}}\n", fields.join(","))
}

#[test]
fn status_has_the_details_that_the_library_writes() {
    let mut random = StdRng::seed_from_u64(1);
    for _ in 0..2_000 {
        let problem = draw_problem(&mut random);
        let [ours, expected] = [problem.clone().into(), build_status(&problem)].map(|status: Status| {
            let mut decoded = pb::Status::decode(status.details()).unwrap();
            // The library writes the entries of a map in any order.
            let info = decoded.details.iter_mut().find(|any| any.type_url.ends_with("ErrorInfo")).unwrap();
            let info = pb::ErrorInfo::decode(&std::mem::take(&mut info.value)[..]).unwrap();
            (status.code(), status.message().to_owned(), decoded, info)
        });
        assert_eq!(ours, expected, "{problem:?}");
    }
}

#[test]
fn json_error_has_the_bytes_that_the_libraries_write() {
    let mut random = StdRng::seed_from_u64(2);
    for _ in 0..2_000 {
        let problem = draw_problem(&mut random);
        // The library encodes the details of the second, and the transport writes the third.
        for status in [problem.clone().into(), build_status(&problem), Status::out_of_range(problem.message)]
        {
            assert_eq!(write_error(&status).body(), &build_json(&status));
        }
    }
}
