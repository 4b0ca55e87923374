//! The ways in which a client sends a burst of commands: in a session, or as one call for each.

use anyhow::{Context as _, bail, ensure};
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use earlybird_proto::v1::{Hold, SessionError, SessionRequest, SessionResponse, hold};
use futures::{StreamExt as _, TryStreamExt as _};
use rush::connect::{Wire, seating};
use rush::session::SessionClient;
use serde_json::{Value, json};
use tonic_types::StatusExt as _;

use crate::load::{Answered, Method, Script, call_with_json, write_hold_json};
use crate::peers::earlybird::Earlybird;

/// Commands that are sent together. The next burst waits for all their replies, so every run has the same batches.
pub(super) const BURST: u32 = 256;
/// Calls of a burst that are in flight at once. JSON needs a connection for each.
const CALLS_AT_ONCE: usize = 64;

#[derive(Clone, Copy, Debug)]
pub(super) enum Protocol {
    Stream(Method),
    Unary,
    Json,
}

pub(super) enum Client {
    Stream(Box<SessionClient>),
    Unary(Wire),
    Json { http: reqwest::Client, url: String },
}

impl Client {
    pub(super) async fn open(protocol: Protocol, node: &Earlybird) -> anyhow::Result<Self> {
        let wire = node.dialer.channel(0);
        Ok(match protocol {
            Protocol::Stream(method) => Self::Stream(Box::new(method.open(&wire).await?)),
            Protocol::Unary => Self::Unary(wire),
            Protocol::Json => Self::Json { http: reqwest::Client::new(), url: node.url.clone() },
        })
    }

    pub(super) async fn send_burst(
        &mut self,
        script: &mut impl Script,
        expected: Answered,
    ) -> anyhow::Result<()> {
        let requests: Option<Vec<_>> = (0..BURST).map(|_| script.next()).collect();
        let requests = requests.context("the script has too few commands")?;
        let responses = match self {
            Self::Stream(session) => send_in_session(session, requests).await?,
            Self::Unary(wire) => call_each(requests, async |command| call_unary(wire, command).await).await?,
            Self::Json { http, url } => {
                call_each(requests, async |command| call_json(http, url, command).await).await?
            }
        };
        for response in responses {
            ensure!(script.take_answer(response) == expected, "not every command was {expected:?}");
        }
        Ok(())
    }
}

async fn send_in_session(
    session: &mut SessionClient,
    requests: Vec<SessionRequest>,
) -> anyhow::Result<Vec<SessionResponse>> {
    requests.into_iter().for_each(|request| session.push(request));
    session.flush();
    let mut responses = Vec::new();
    while responses.len() < BURST as usize {
        session.receive(BURST as usize, |response| responses.push(response)).await?;
    }
    Ok(responses)
}

async fn call_each(
    requests: Vec<SessionRequest>,
    call: impl AsyncFn(Command) -> anyhow::Result<Reply>,
) -> anyhow::Result<Vec<SessionResponse>> {
    let respond = async |request: SessionRequest| {
        let reply = call(request.command.context("the script gave no command")?).await?;
        Ok(SessionResponse { tag: request.tag, result: Some(reply) })
    };
    futures::stream::iter(requests).map(respond).buffered(CALLS_AT_ONCE).try_collect().await
}

async fn call_unary(wire: &Wire, command: Command) -> anyhow::Result<Reply> {
    let response = match command {
        Command::HoldSeats(hold) => seating(wire).hold_seats(hold).await,
        Command::ReleaseHold(release) => seating(wire).release_hold(release).await,
        other => bail!("{other:?} is not counted"),
    };
    Ok(match response {
        Ok(hold) => Reply::Hold(hold.into_inner()),
        Err(status) => refusal(status.get_details_error_info().map(|info| info.reason).unwrap_or_default()),
    })
}

async fn call_json(http: &reqwest::Client, url: &str, command: Command) -> anyhow::Result<Reply> {
    let (method, body) = match command {
        Command::HoldSeats(hold) => ("HoldSeats", write_hold_json(&hold)),
        Command::ReleaseHold(release) => (
            "ReleaseHold",
            json!({"name": release.name, "buyerId": release.buyer_id, "requestId": release.request_id}),
        ),
        other => bail!("{other:?} is not counted"),
    };
    let reply: Value = call_with_json(http, &format!("{url}/earlybird.v1.Seating/{method}"), &body).await?;
    let text = |field: &str| reply[field].as_str().unwrap_or_default().to_owned();
    Ok(match hold::State::from_str_name(&text("state")) {
        Some(state) => Reply::Hold(Hold {
            name: text("name"),
            buyer_id: text("buyerId"),
            state: state.into(),
            ..Hold::default()
        }),
        None => refusal(text("reason")),
    })
}

fn refusal(reason: String) -> Reply {
    Reply::Error(SessionError { reason, ..SessionError::default() })
}
