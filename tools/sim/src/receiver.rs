//! The receiver of the nodes' webhooks. It verifies signatures, fails now and then, and records each request.

use std::sync::Arc;

use data_encoding::BASE64;
use earlybird_core::runtime::transport::{Transport, TransportError};
use http::{HeaderMap, Request, Response};
use http_body_util::BodyExt as _;
use parking_lot::Mutex;
use ring::hmac;
use tonic::body::Body;

use crate::conditions::SharedConditions;
use crate::dice::Dice;
use crate::world::{Moment, World};

/// The receiver knows both keys, so that a rotation never locks it out.
pub(crate) const SIGNING_KEYS: [&[u8]; 2] =
    [b"the first key of the receiver", b"the second key of the receiver"];
/// Each failure costs a pause of at least a second, so their number in a run is limited.
const FAILURES_MAX: usize = 5;
/// A URL with this path and a status always gets that status. Drills use it.
pub(crate) const STATUS_PATH: &str = "/status/";

#[derive(Clone)]
pub(crate) struct Arrival {
    pub at: Moment,
    pub change_id: String,
    pub body: serde_json::Value,
    pub is_accepted: bool,
}

#[derive(Clone)]
pub(crate) struct Receiver {
    world: World,
    conditions: SharedConditions,
    dice: Arc<Dice>,
    arrivals: Arc<Mutex<Vec<Arrival>>>,
    /// The id and the time of each request to [`STATUS_PATH`].
    drilled: Arc<Mutex<Vec<(String, u64)>>>,
}

pub(crate) fn write_secret(key: &[u8]) -> String {
    format!("whsec_{}", BASE64.encode(key))
}

impl Receiver {
    pub(crate) fn new(world: &World, conditions: SharedConditions) -> Self {
        Self {
            world: world.clone(),
            conditions,
            dice: Arc::new(Dice::new(world, "receiver")),
            arrivals: Arc::default(),
            drilled: Arc::default(),
        }
    }

    pub(crate) fn transport(&self) -> Transport {
        let receiver = self.clone();
        Transport::new(tower::service_fn(move |request| receiver.clone().answer(request)))
    }

    pub(crate) fn arrivals(&self) -> Vec<Arrival> {
        self.arrivals.lock().clone()
    }

    /// `change` is an id without its time.
    pub(crate) fn list_drilled_times(&self, change: &str) -> Vec<u64> {
        self.drilled.lock().iter().filter(|(id, _)| id.starts_with(change)).map(|(_, ms)| *ms).collect()
    }

    async fn answer(self, request: Request<Body>) -> Result<Response<Body>, TransportError> {
        let (head, body) = request.into_parts();
        let body = body.collect().await.map_err(|status| TransportError(status.into()))?.to_bytes();
        if self.conditions.lock().receiver_down > 0 {
            return Err(TransportError("the receiver is down".into()));
        }
        let change_id = read_header(&head.headers, "webhook-id").to_owned();
        if !is_signed(&head.headers, &body) {
            self.world.report(format!("webhooks: {change_id} has no valid signature"));
        }
        if let Some(status) = head.uri.path().strip_prefix(STATUS_PATH) {
            self.drilled.lock().push((change_id, self.world.elapsed_ms()));
            return Response::builder()
                .status(status)
                .body(Body::empty())
                .map_err(|error| TransportError(error.into()));
        }
        let mut arrivals = self.arrivals.lock();
        let may_fail = arrivals.iter().filter(|arrival| !arrival.is_accepted).count() < FAILURES_MAX;
        let is_accepted = !(may_fail && self.dice.has_habit("failing receiver", 0.03));
        let status = if is_accepted { 204 } else { self.dice.pick(&[500, 500, 400, 429, 503]) };
        self.world.note("receiver", format_args!("{change_id}: {status}"));
        let body = serde_json::from_slice(&body).unwrap_or_default();
        arrivals.push(Arrival { at: self.world.now(), change_id, body, is_accepted });
        let response = Response::builder().status(status);
        let response = if status == 429 { response.header("retry-after", "1") } else { response };
        response.body(Body::empty()).map_err(|error| TransportError(error.into()))
    }
}

fn read_header<'h>(headers: &'h HeaderMap, name: &str) -> &'h str {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

/// As Standard Webhooks defines it.
fn is_signed(headers: &HeaderMap, body: &[u8]) -> bool {
    let start =
        format!("{}.{}.", read_header(headers, "webhook-id"), read_header(headers, "webhook-timestamp"));
    SIGNING_KEYS.iter().any(|key| {
        let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), &[start.as_bytes(), body].concat());
        let expected = format!("v1,{}", BASE64.encode(tag.as_ref()));
        read_header(headers, "webhook-signature").split(' ').any(|signature| signature == expected)
    })
}
