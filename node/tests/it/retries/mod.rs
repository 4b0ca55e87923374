//! One rule for every method that is safe to repeat (I8): a retry gets the first answer or a named refusal, and changes nothing.
//!
//! `cases.toml` has the calls. Each case gets a node of its own, makes its call, changes what the call depended on, and repeats it:
//! before and after a restart.

mod script;

use std::collections::{BTreeMap, BTreeSet};
use std::panic::AssertUnwindSafe;

use futures::{FutureExt as _, StreamExt as _};
use serde::Deserialize;
use serde_json::Value;

use self::script::Script;
use crate::released::calls::API;

/// Nodes that run at once.
const CASES_TOGETHER: usize = 3;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Cases {
    /// The methods that promise nothing about a retry, each with the reason.
    not_repeatable: BTreeMap<String, String>,
    /// Fields that follow the clock, at any depth.
    clock_fields: BTreeSet<String>,
    /// The fields of each method's request that a step need not state, as JSON.
    defaults: BTreeMap<String, String>,
    /// Steps that several cases use, by a short name.
    steps: BTreeMap<String, String>,
    /// The steps before every case.
    set_up: Vec<String>,
    /// The reads that must give the same before and after a retry.
    watched: Vec<String>,
    cases: Vec<Case>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    #[serde(default)]
    given: Vec<String>,
    /// The step that is repeated.
    call: String,
    #[serde(default)]
    then: Vec<String>,
    /// The reason with which the retry is refused after those steps. Without it, the retry gets the first answer.
    refusal: Option<String>,
    /// Fields of the answer that show the same resource in its present state.
    #[serde(default)]
    present: BTreeSet<String>,
    /// Whether the promise outlasts the 30 minutes of a request id.
    #[serde(default)]
    late: bool,
}

fn read_cases() -> Cases {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/it/retries/cases.toml");
    let mut all: Cases =
        toml::from_str(&std::fs::read_to_string(path).expect("the file is there")).expect("valid cases");
    for Case { given, call, then, .. } in &mut all.cases {
        for step in given.iter_mut().chain([call]).chain(then) {
            *step = all.steps.get(step).unwrap_or(step).clone();
        }
    }
    all
}

#[test]
fn every_method_that_changes_something_has_a_case_or_a_reason() {
    let Cases { not_repeatable, cases, .. } = read_cases();
    let covered: BTreeSet<&str> = cases.iter().map(|case| script::split_step(&case.call).0).collect();
    let rules = API.get_extension_by_name("earlybird.v1.rules").expect("the option of methods");
    let mut changing = BTreeSet::new();
    for service in API.services().filter(|service| service.package_name() == "earlybird.v1") {
        for method in service.methods() {
            let options = method.options();
            let rules = options.get_extension(&rules);
            let read_only =
                rules.as_message().and_then(|rules| rules.get_field_by_name("read_only")?.as_bool());
            let name = format!("{}/{}", service.name(), method.name());
            if read_only != Some(true) && method.input().get_field_by_name("request_id").is_some() {
                assert!(
                    covered.contains(&*name),
                    "{name} has a request id, so cases.toml needs a case for it"
                );
            }
            if read_only != Some(true) {
                let is_excused = not_repeatable.contains_key(&name);
                assert!(
                    covered.contains(&*name) != is_excused,
                    "cases.toml needs a case or a reason for {name}"
                );
                changing.insert(name);
            }
        }
    }
    assert!(not_repeatable.keys().all(|name| changing.contains(name)), "a reason names no such method");
}

/// `RETRY_CASE=HoldSeats` selects the cases whose call has that text.
#[tokio::test]
async fn retry_gets_the_first_answer_and_changes_nothing() {
    let Some(faketime) = crate::faketime::library() else { return };
    let (all, wanted) = (read_cases(), std::env::var("RETRY_CASE").unwrap_or_default());
    let runs = all.cases.iter().filter(|case| case.call.contains(&wanted)).map(|case| {
        AssertUnwindSafe(check_case(&all, case, faketime))
            .catch_unwind()
            .map(|run| run.err().map(|_| &case.call))
    });
    let failed: Vec<_> = futures::stream::iter(runs).buffer_unordered(CASES_TOGETHER).collect().await;
    assert_eq!(failed.into_iter().flatten().collect::<Vec<_>>(), Vec::<&String>::new());
}

async fn check_case(all: &Cases, case: &Case, faketime: &str) {
    let mut script = Script::start(&all.defaults).await;
    script.run_steps(all.set_up.iter().chain(&case.given)).await;
    let call = script.prepare_step(&case.call);
    let first = script.must_send(&call).await;
    let timeless = |answer: Value| remove_fields(remove_fields(answer, &all.clock_fields), &case.present);
    let first = Ok(timeless(first));
    assert_eq!(script.send(&call).await.map(timeless), first, "{} at once", case.call);

    script.run_steps(&case.then).await;
    let expected = case.refusal.clone().map_or(first, Err);
    for moment in ["after the changes", "after a restart"] {
        if moment == "after a restart" {
            script.restart(case.late.then_some(faketime)).await;
        }
        let before = watch(all, &script).await;
        assert_eq!(script.send(&call).await.map(timeless), expected, "{} {moment}", case.call);
        for ((step, after), before) in all.watched.iter().zip(watch(all, &script).await).zip(before) {
            assert_eq!(after, before, "{} {moment} has changed {step}", case.call);
        }
    }
}

async fn watch(all: &Cases, script: &Script<'_>) -> Vec<Result<Value, String>> {
    let mut seen = Vec::new();
    for step in &all.watched {
        let answer = script.send(&script.prepare_step(step)).await;
        assert_ne!(answer.as_ref().err().map(String::as_str), Some("INVALID_FIELD"), "{step}");
        assert!(!answer.as_ref().is_ok_and(|answer| answer["clean"] == false), "{answer:?}");
        seen.push(answer.map(|answer| remove_fields(answer, &all.clock_fields)));
    }
    seen
}

fn remove_fields(value: Value, names: &BTreeSet<String>) -> Value {
    match value {
        Value::Object(fields) => {
            let kept = fields.into_iter().filter(|(name, _)| !names.contains(name));
            kept.map(|(name, value)| (name, remove_fields(value, names))).collect()
        }
        Value::Array(items) => items.into_iter().map(|item| remove_fields(item, names)).collect(),
        other => other,
    }
}
