//! Records what administrators change: who, when, from where, and what came of it.
//!
//! ```text
//!  request ──its message is kept──► forwarding/ ──► services/ ──► response begins ──► a row in the store ──► client
//! ```
//!
//! So no change is acknowledged before it is recorded. One that cannot be recorded is answered with an error, and whoever repeats it
//! with the same request id gets the answer, and the record. The node that the client is connected to does it, whoever owns the
//! performance. A client that hangs up ends no such call: its change would be made and not recorded.

use std::borrow::Cow;
use std::convert::Infallible;
use std::future::ready;
use std::net::IpAddr;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use bytes::Bytes;
use earlybird_core::cluster::FORWARDED;
use earlybird_core::runtime::clock::Clock;
use earlybird_core::runtime::per_organiser::PerOrganiser;
use earlybird_core::runtime::time::to_store;
use earlybird_core::runtime::traces;
use earlybird_persistence::{AdminCallRow, AdminLogStore};
use earlybird_proto::methods::{ApiMethod, METHODS};
use futures::future::{BoxFuture, Either};
use hashbrown::HashMap;
use http::{Request, Response};
use http_body_util::BodyExt as _;
use hyper::body::Frame;
use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::body::Body;
use tonic::{Code, Status};
use tower::Service;

use super::note::LogNote;
use super::request_text::{describe_request, find_message};
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason, find_status, reason_of};
use crate::api::listener::open_call::OpenCall;

/// How the text of a request tells that it is for a buyer.
const FOR_BUYER: &str = ", buyer_id: ";

/// When a client may repeat a change that could not be recorded, or was one too many.
const RECORD_AGAIN_AFTER: Duration = Duration::from_millis(500);

/// Administrative calls of one organiser at a time. Each writes to the store, also a refused one, and on SQLite all sales wait for that.
const CALLS_PER_ORGANISER_MAX: usize = 16;

/// Knows the methods whose calls are recorded.
pub(crate) struct Recorder {
    store: Arc<dyn AdminLogStore>,
    clock: Arc<Clock>,
    methods: HashMap<&'static str, &'static ApiMethod>,
    /// Limits the recorded calls that are under way.
    calls: PerOrganiser<Semaphore>,
}

/// A call that will be recorded.
struct RecordedCall {
    recorder: Arc<Recorder>,
    path: String,
    caller: Caller,
    address: IpAddr,
    /// The body, up to the end of its first message.
    request: Arc<Mutex<Vec<u8>>>,
    note: LogNote,
}

impl Recorder {
    pub(crate) fn new(store: Arc<dyn AdminLogStore>, clock: Arc<Clock>) -> Self {
        Self { store, clock, methods: recorded_methods(), calls: PerOrganiser::default() }
    }

    /// Counts a call of an organiser until the permit is dropped. Those of the house are not counted.
    ///
    /// # Errors
    /// The organiser has too many under way. The call must not wait: it would keep its request after its client has hung up.
    fn count_call(&self, caller: Option<&Caller>) -> Result<Option<OwnedSemaphorePermit>, Problem> {
        let Some(organiser) = caller.and_then(Caller::organiser) else { return Ok(None) };
        let calls = self.calls.find_or_make(organiser, || Semaphore::new(CALLS_PER_ORGANISER_MAX));
        calls.try_acquire_owned().map(Some).map_err(|_| {
            let what =
                format!("{CALLS_PER_ORGANISER_MAX} administrative calls of this organiser are under way");
            Problem::new(Reason::Overloaded, what).retry_after(RECORD_AGAIN_AFTER)
        })
    }

    fn is_recorded(&self, request: &Request<Body>) -> bool {
        let Some(method) = self.methods.get(request.uri().path()) else { return false };
        let caller = request.extensions().get::<Caller>();
        let is_staff = caller.is_none_or(|caller| caller.require_admin().is_ok() || caller.is_staff());
        (is_staff || method.access.role == Role::Public || !method.logs_admin_calls)
            && !request.headers().contains_key(FORWARDED)
    }
}

impl RecordedCall {
    /// Copies the first message while it is read. The service reads no further in one that is too long.
    fn begin(recorder: &Arc<Recorder>, address: IpAddr, mut request: Request<Body>) -> (Self, Request<Body>) {
        let call = Self {
            recorder: Arc::clone(recorder),
            path: request.uri().path().to_owned(),
            caller: request.extensions().get().cloned().unwrap_or_default(),
            address,
            request: Arc::default(),
            note: LogNote::default(),
        };
        request.extensions_mut().insert(call.note.clone());
        let copy = Arc::clone(&call.request);
        let keep_start = move |frame: Frame<Bytes>| {
            let mut copy = copy.lock();
            if let Some(data) = frame.data_ref().filter(|_| find_message(&copy).is_none()) {
                copy.extend_from_slice(data);
            }
            frame
        };
        (call, request.map(|body| Body::new(body.map_frame(keep_start))))
    }

    /// Records the call.
    ///
    /// # Errors
    /// It has changed something, and cannot be recorded.
    async fn end(self, status: Option<Status>) -> Result<(), Problem> {
        let Some(method) = self.recorder.methods.get(self.path.as_str()) else { return Ok(()) };
        // A call that succeeds has its status behind the response.
        let refusal = status.filter(|status| status.code() != Code::Ok);
        let body = std::mem::take(&mut *self.request.lock());
        let request = match find_message(&body) {
            Some(message) => describe_request(method, message),
            // Nothing was asked for.
            None if refusal.is_some() => return Ok(()),
            None => String::new(),
        };
        drop(body);
        let request = match self.note.0.get() {
            Some(note) if request.is_empty() || method.access.role == Role::Public => note.clone(),
            Some(note) => format!("{request}, {note}"),
            // Anybody can make such calls, and could fill the log with them.
            None if method.access.role == Role::Public => return Ok(()),
            None => request,
        };
        // While tokens are not checked everybody is an administrator, also a shop that asks for its buyers.
        if method.logs_admin_calls && self.caller.subject().is_none() && request.contains(FOR_BUYER) {
            return Ok(());
        }
        let outcome =
            refusal.map(|status| reason_of(&status).unwrap_or_else(|| format!("{:?}", status.code())));
        let row = AdminCallRow {
            called_at: to_store(self.recorder.clock.now()),
            caller: self.caller.subject().unwrap_or_default().into(),
            address: self.address.to_canonical().to_string().into(),
            method: method.name.into(),
            request: request.into(),
            outcome: outcome.as_deref().unwrap_or("OK").into(),
        };
        if let Err(error) = self.recorder.store.add_admin_call(&row).await {
            tracing::error!(%error, ?row, "cannot record what an administrator has changed");
            if outcome.is_none() {
                let message = "the call succeeded, but its audit record could not be written; retry with the same request_id";
                return Err(Problem::new(Reason::StoreUnavailable, message).retry_after(RECORD_AGAIN_AFTER));
            }
        }
        Ok(())
    }
}

fn recorded_methods() -> HashMap<&'static str, &'static ApiMethod> {
    let recorded = METHODS.iter().filter(|method| method.logs_admin_calls || method.is_admin_change());
    recorded.map(|method| (method.path, method)).collect()
}

/// The services of a connection from `address`, behind a [`Recorder`].
#[derive(Clone)]
pub(crate) struct Recorded<S> {
    pub(crate) recorder: Arc<Recorder>,
    pub(crate) address: IpAddr,
    pub(crate) inner: S,
}

impl<S> Service<Request<Body>> for Recorded<S>
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible>,
    S::Future: Send + 'static,
{
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = Either<S::Future, BoxFuture<'static, Result<Response<Body>, Infallible>>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.inner.poll_ready(context)
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        if !self.recorder.is_recorded(&request) {
            return Either::Left(self.inner.call(request));
        }
        let counted = match self.recorder.count_call(request.extensions().get()) {
            Ok(counted) => counted,
            Err(problem) => return Either::Right(Box::pin(ready(Ok(Status::from(problem).into_http())))),
        };
        // The request counts as memory of its client for as long as it is worked on.
        let open = request.extensions().get::<Arc<OpenCall>>().cloned();
        let (call, request) = RecordedCall::begin(&self.recorder, self.address, request);
        let answered = self.inner.call(request);
        let recorded = tokio::spawn(traces::follow(async move {
            let _counted = (counted, open);
            let response = answered.await?;
            let recorded = call.end(find_status(&response).map(Cow::into_owned)).await;
            Ok(recorded.map_or_else(|problem| Status::from(problem).into_http(), |()| response))
        }));
        Either::Right(Box::pin(async move {
            recorded.await.unwrap_or_else(|error| Ok(Status::internal(error.to_string()).into_http()))
        }))
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::Store;
    use std::net::Ipv4Addr;

    use tokio::sync::Notify;
    use tokio::time::timeout;

    use super::*;

    async fn open_store() -> (tempfile::TempDir, Arc<dyn Store>) {
        let folder = tempfile::tempdir().expect("a folder");
        let url = format!("sqlite://{}", folder.path().join("test.db").display());
        let store = earlybird_persistence::open(&url).await.expect("the store opens");
        (folder, store)
    }

    fn record<S>(store: &Arc<dyn Store>, service: S) -> Recorded<S> {
        let recorder = Arc::new(Recorder::new(store.clone(), Arc::new(Clock::unsynchronised())));
        Recorded { recorder, address: Ipv4Addr::LOCALHOST.into(), inner: service }
    }

    fn block_seats() -> Request<Body> {
        Request::post("/earlybird.v1.Admin/BlockSeats").body(Body::empty()).expect("a request")
    }

    #[tokio::test]
    async fn who_hangs_up_is_recorded_all_the_same() {
        let (_folder, store) = open_store().await;
        let decided = Arc::new(Notify::new());
        let mut recorded = record(
            &store,
            tower::service_fn(|request: Request<Body>| {
                drop(request);
                let decided = Arc::clone(&decided);
                async move {
                    decided.notified().await;
                    Ok(Response::new(Body::empty()))
                }
            }),
        );
        let (mut request, open) = (block_seats(), Arc::new(OpenCall::default()));
        request.extensions_mut().insert(Arc::clone(&open));
        drop(recorded.call(request));
        tokio::task::yield_now().await;
        assert_eq!(Arc::strong_count(&open), 2, "its memory still counts");
        decided.notify_one();
        let record = async {
            while store.list_admin_calls(None, 1).await.expect("a page").is_empty() {
                tokio::task::yield_now().await;
            }
        };
        timeout(Duration::from_secs(10), record).await.expect("the call is recorded");
    }

    #[tokio::test]
    async fn what_cannot_be_recorded_is_not_acknowledged() {
        let (_folder, store) = open_store().await;
        store.close().await;
        let refusal = || Status::not_found("no such seat").into_http();
        for (answer, expected) in [
            (Response::new(Body::empty()), Code::Unavailable),
            // It has changed nothing.
            (refusal(), Code::NotFound),
        ] {
            let answer = Mutex::new(Some(answer));
            let service = tower::service_fn(|_: Request<Body>| {
                std::future::ready(Ok(answer.lock().take().expect("one call")))
            });
            let response = record(&store, service).call(block_seats()).await.expect("an answer");
            let status = Status::from_header_map(response.headers()).expect("a refusal");
            assert_eq!(status.code(), expected);
        }
    }

    #[test]
    fn only_what_administrators_change_is_recorded() {
        let methods = recorded_methods();
        let is_recorded = |name: &str| methods.contains_key(format!("/earlybird.v1.{name}").as_str());
        for name in
            ["Admin/BlockSeats", "Coupons/IssueCoupon", "Cluster/MovePerformance", "Orders/RefundOrder"]
        {
            assert!(is_recorded(name), "{name}");
        }
        for name in ["Admin/AuditPerformance", "Cluster/PlanRebalance", "Jobs/ListJobs", "Seating/HoldSeats"]
        {
            assert!(!is_recorded(name), "{name}");
        }
    }
}
