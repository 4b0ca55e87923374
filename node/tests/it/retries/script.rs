//! Sends the steps of `cases.toml` to a node.

use std::collections::BTreeMap;

use data_encoding::BASE64;
use serde_json::{Value, json};
use tokio::net::TcpSocket;
use tonic_types::StatusExt as _;
use toss_sim::Simulator;
use uuid::Uuid;

use crate::chaos::eventually;
use crate::ports::reserve_port;
use crate::released::calls::{API, try_call};
use crate::support::{Options, Server, provider};

/// The hall has ten seats in one row.
const SEATS: u32 = 10;

pub(super) struct Script<'c> {
    server: Server,
    defaults: &'c BTreeMap<String, String>,
    /// The last answer of each method, by its name without the service.
    answers: Value,
    _provider: Simulator,
    /// No server listens there, so all mail waits.
    _mail_port: TcpSocket,
}

/// A method and its request, with the request id.
pub(super) type Call = (String, Value);

/// A step is a method, such as `Seating/HoldSeats`, and optionally the JSON of its request.
pub(super) fn split_step(step: &str) -> (&str, &str) {
    step.split_once(' ').unwrap_or((step, "{}"))
}

impl<'c> Script<'c> {
    pub(super) async fn start(defaults: &'c BTreeMap<String, String>) -> Self {
        let provider = provider(0.0).await;
        let (mail_port, address) = reserve_port();
        let server =
            Server::start_with(Options::default().paying_through(&provider).mailing_to(&address)).await;
        let seats = (1..=SEATS).map(|seat| format!("Floor,A,{seat},Stalls\n"));
        let plan = format!("zone,row,seat,category\n{}", seats.collect::<String>());
        let answers = json!({"plan": BASE64.encode(plan.as_bytes())});
        Self { server, defaults, answers, _provider: provider, _mail_port: mail_port }
    }

    /// Kills the node and starts it again: with libfaketime, 40 minutes later.
    pub(super) async fn restart(&mut self, faketime: Option<&str>) {
        self.server.kill9().await;
        if let Some(library) = faketime {
            self.server.set_variable("LD_PRELOAD", library);
            self.server.set_variable("FAKETIME", "+40m");
            self.server.set_variable("FAKETIME_DONT_FAKE_MONOTONIC", "1");
        }
        self.server.restart().await;
        if faketime.is_some() {
            // A performance forgets its outdated request ids at its next request.
            let _ = self.send(&self.prepare_step(r#"Admin/BlockSeats {"seats": [9]}"#)).await;
        }
    }

    pub(super) async fn run_steps(&mut self, steps: impl IntoIterator<Item = &String>) {
        for step in steps {
            self.must_send(&self.prepare_step(step)).await;
        }
    }

    /// Adds the defaults and a request id. A text such as `$HoldSeats/name` stands for that field of an earlier answer, `$new` for a
    /// new id, and `$tomorrow` for the time in 24 hours.
    pub(super) fn prepare_step(&self, step: &str) -> Call {
        let (method, fields) = split_step(step);
        let parse = |text: &str| {
            serde_json::from_str::<Value>(text).unwrap_or_else(|error| panic!("{text}: {error}"))
        };
        let (service, name) = method.split_once('/').expect("a service and a method");
        let service = API.get_service_by_name(&format!("earlybird.v1.{service}")).expect(step);
        let input = service.methods().find(|found| found.name() == name).expect(step).input();
        let mut request = parse(&self.defaults["any"]);
        request.as_object_mut().expect("an object").retain(|name, _| input.get_field_by_name(name).is_some());
        for fields in self.defaults.get(method).map(String::as_str).into_iter().chain([fields]) {
            merge_fields(&mut request, parse(fields));
        }
        self.fill_references(&mut request);
        (method.to_owned(), request)
    }

    fn fill_references(&self, value: &mut Value) {
        match value {
            Value::String(text) if text == "$tomorrow" => {
                *text = (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24)).to_string();
            }
            Value::String(text) if text == "$new" => *text = Uuid::new_v4().to_string(),
            Value::String(text) if text.starts_with('$') => {
                *value = self.answers.pointer(&text.replace('$', "/")).expect(text).clone();
            }
            Value::Array(items) => items.iter_mut().for_each(|item| self.fill_references(item)),
            Value::Object(fields) => fields.values_mut().for_each(|field| self.fill_references(field)),
            _ => {}
        }
    }

    /// The answer, or the reason of the refusal.
    pub(super) async fn send(&self, (method, request): &Call) -> Result<Value, String> {
        try_call(&self.server, method, request.clone()).await.map_err(|status| {
            status.get_details_error_info().unwrap_or_else(|| panic!("{method}: {status:?}")).reason
        })
    }

    pub(super) async fn must_send(&mut self, (method, request): &Call) -> Value {
        let answer = try_call(&self.server, method, request.clone()).await;
        let answer = answer.unwrap_or_else(|status| panic!("{method} {request}: {}", status.message()));
        self.answers[method.split_once('/').expect("a service and a method").1] = answer.clone();
        if let Some(job) = answer.pointer("/job/name") {
            self.await_job(job).await;
        }
        answer
    }

    /// The watched reads must not change while a call is repeated.
    async fn await_job(&self, name: &Value) {
        let get_job = ("Jobs/GetJob".to_owned(), json!({"name": name}));
        let has_succeeded = async || (self.send(&get_job).await.ok()?["state"] == "SUCCEEDED").then_some(());
        eventually("the job succeeds", has_succeeded).await;
    }
}

fn merge_fields(into: &mut Value, from: Value) {
    match (into, from) {
        (Value::Object(into), Value::Object(from)) => {
            from.into_iter()
                .for_each(|(name, value)| merge_fields(into.entry(name).or_insert(Value::Null), value));
        }
        (into, from) => *into = from,
    }
}
