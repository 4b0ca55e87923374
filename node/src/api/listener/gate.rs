//! Admits calls before their bodies are read: refuses them while the node drains or has too many, authenticates the
//! caller, and compares its role with the one that the method needs.
//!
//! A call counts among the requests in flight until its response begins, and as open until its response was sent.

use std::net::IpAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::time::Duration;

use earlybird_core::catalog::PLAN_BYTES_MAX;
use earlybird_core::cluster::{ClusterKey, FORWARDED};
use earlybird_core::config::GrpcConfig;
use earlybird_core::runtime::traces::Span;
use earlybird_core::tickets::ScannerTokens;
use earlybird_proto::methods::find_method;
use http::header::HOST;
use http::uri::Authority;
use http::{HeaderMap, HeaderName, HeaderValue, Request, Version};
use metrics::Gauge;
use tokio::sync::{Notify, OwnedSemaphorePermit};
use tokio::time::Instant;
use tonic::Status;
use tonic::body::Body;

use super::buyers::BuyerCalls;
use super::connect::request::ConnectBody;
use super::connection::Connection;
use super::content_type::require_call;
use super::grpc_web::TextResponse;
use super::gzip::{Decompressed, take_gzip_encoding};
use super::memory::{CallMemory, ClientMemory};
use super::open_call::{CallRefusals, OpenCall};
use super::organisers::OrganiserShares;
use super::oversize;
use super::places::{Trust, Visitor};
use super::refusals::{Refusals, out_of_memory, overloaded, refuse_call};
use super::request_body::RequestBody;
use crate::api::auth::{Access, BrowserSessions, Caller, FailedChecks, Role, Verifier};
use crate::api::errors::{Problem, Reason};

/// The longest request with a seating plan. It leaves more room around the plan than a request needs, so that a plan
/// which is a little too long is refused by the check of the field, whose error says more.
pub(crate) const IMPORT_BYTES_MAX: usize = PLAN_BYTES_MAX + 1024 * 1024;

/// The longest message of a health check, which strangers may make, or of a question for the API's description.
pub(crate) const PUBLIC_BYTES_MAX: usize = 4 * 1024;

/// The paths that are always open to everyone: health probes.
const PUBLIC_PATHS: &str = "/grpc.health.v1.Health/";

/// The path of the service for nodes of the cluster, which send its key.
const PEER_PATHS: &str = "/earlybird.cluster.v1.Peer/";

/// The paths of the services that accept messages as long as a seating plan.
const IMPORT_PATHS: [&str; 2] = ["/earlybird.v1.Catalog/", "/earlybird.v1.Productions/"];

static FORWARDED_HEADER: HeaderName = HeaderName::from_static(FORWARDED);

/// How long a seating plan may take to arrive: 32 MiB at 1 Mbit/s.
const IMPORT_TIMEOUT: Duration = Duration::from_secs(300);

/// The longest request of a buyer. It has room for the 1,000 offers that `WatchOffers` may name.
const BUYER_REQUEST_BYTES_MAX: usize = 128 * 1024;

/// What a session or a watch takes of the memory for clients when nothing is under way.
const STREAM_BYTES: usize = 8 * 1024;

pub(crate) struct Gate {
    verifier: Option<Arc<Verifier>>,
    /// Whether callers are trusted because they are on this machine.
    trusts_machine: bool,
    /// The key of the cluster; none for a single node.
    key: Option<ClusterKey>,
    /// By which calls of browsers are known that another node forwards.
    sessions: Option<Arc<BrowserSessions>>,
    scanners: Option<Arc<ScannerTokens>>,
    /// How long a request may take to arrive.
    request_timeout: Duration,
    message_bytes_max: usize,
    in_flight_max: usize,
    in_flight: AtomicUsize,
    /// The metric with the same number.
    in_flight_gauge: Gauge,
    buyers: Arc<BuyerCalls>,
    organisers: OrganiserShares,
    pub(crate) memory: Arc<ClientMemory>,
    pub(super) refusals: Arc<Refusals>,
    draining: AtomicBool,
    emptied: Notify,
}

impl Gate {
    /// Callers are authenticated if there is a `verifier`, and nodes by the `key`.
    pub(crate) fn new(verifier: Option<Arc<Verifier>>, key: Option<ClusterKey>, config: &GrpcConfig) -> Self {
        Self {
            trusts_machine: verifier.is_none() && config.listen.ip().is_loopback(),
            verifier,
            key,
            sessions: None,
            scanners: None,
            request_timeout: config.request_timeout,
            message_bytes_max: config.max_message_bytes,
            in_flight_max: config.requests_in_flight_max,
            in_flight: AtomicUsize::new(0),
            in_flight_gauge: metrics::gauge!("earlybird_requests_in_flight"),
            buyers: Arc::new(BuyerCalls::new(config.calls_per_buyer_max)),
            organisers: OrganiserShares::new(config.requests_in_flight_max),
            memory: Arc::new(ClientMemory::new(config.client_memory_bytes_max)),
            refusals: Arc::new(Refusals::new()),
            draining: AtomicBool::new(false),
            emptied: Notify::new(),
        }
    }

    /// Also accepts the tokens that nodes sign themselves.
    pub(crate) fn with_own_tokens(
        self,
        sessions: Arc<BrowserSessions>,
        scanners: Arc<ScannerTokens>,
    ) -> Self {
        Self { sessions: Some(sessions), scanners: Some(scanners), ..self }
    }

    /// See [`Caller::find_scanner`].
    pub(crate) fn find_scanner(&self, request: &Request<Body>) -> Result<Option<Caller>, Status> {
        self.scanners.as_ref().map_or(Ok(None), |tokens| Caller::find_scanner(tokens, request))
    }

    pub(crate) fn checks_tokens(&self) -> bool {
        self.verifier.is_some()
    }

    /// The number of calls without a response.
    pub(crate) fn in_flight(&self) -> usize {
        self.in_flight.load(Ordering::Acquire)
    }

    /// Refuses all calls from now on with `DRAINING`.
    pub(crate) fn refuse_new_calls(&self) {
        self.draining.store(true, Ordering::Release);
    }

    /// Waits until every admitted call has its response.
    pub(crate) async fn wait_until_idle(&self) {
        loop {
            // Registered before the number is read, so that the end of the last call is not missed.
            let emptied = self.emptied.notified();
            if self.in_flight() == 0 {
                return;
            }
            emptied.await;
        }
    }

    /// If the token of a call needs a key that the issuer may have added, returns a future to await before the call is admitted.
    pub(crate) fn wait_for_key(
        &self,
        headers: &HeaderMap,
    ) -> Option<impl Future<Output = Result<(), Status>> + Send + use<>> {
        let fetched = self.verifier.as_ref()?.wait_for_key(headers)?;
        Some(async move { fetched.await.map_err(refuse_call) })
    }

    /// Admits a call, and puts the authenticated caller into its extensions.
    ///
    /// # Errors
    /// `DRAINING`, `OVERLOADED`, `UNAUTHENTICATED` or `PERMISSION_DENIED`; `INVALID_FIELD` for what is no call, or wants a response in
    /// Base64.
    pub(super) fn admit_call(
        self: &Arc<Self>,
        connection: &Arc<Connection>,
        request: &mut Request<Body>,
    ) -> Result<AdmittedCall, Status> {
        // 1. Refuse requests that are no calls, or that want a response in Base64.
        require_call(request.method(), request.headers())?;
        let is_gzip = take_gzip_encoding(request.headers_mut())?;
        // The port for browsers has identified its callers.
        let known_caller = request.extensions_mut().remove::<Caller>();

        // 2. Admit health checks from everyone, and calls between nodes if they prove the key of the cluster. The key is checked
        //    before the body is read, since the state of a performance may be large.
        let path = request.uri().path();
        if path.starts_with(PUBLIC_PATHS) {
            if is_gzip {
                decompress_body(request, PUBLIC_BYTES_MAX);
            }
            return admit_health_check(connection);
        }
        if known_caller.is_none() && self.trusts_machine {
            require_own_machine(request)?;
        }
        let is_node = self.key.as_ref().is_some_and(|key| key.accept_proof(request));
        if is_node {
            connection.occupant.raise_trust(Trust::House);
        }
        if path.starts_with(PEER_PATHS) {
            return admit_peer_call(connection, is_node);
        }

        // 3. Count the request, unless the node drains or has too many.
        let method = find_method(path);
        let is_forwarded = is_node && request.headers().contains_key(FORWARDED);
        let mut in_flight = self.begin_request(connection, is_forwarded)?;

        // 4. Identify the caller, and compare its role with the one that the method needs. An unknown method is refused later, by
        //    the services.
        let access = method.map_or(Access::ANYBODY, |method| method.access);
        let (caller, address) = self.admit_caller(connection, request, known_caller, access, is_forwarded)?;

        // 5. Reserve a call of the buyer, memory, and a place of the connection until the response was sent. The calls of a buyer or an
        //    organiser are counted by the node that its client is connected to.
        let buyer = if is_forwarded { Ok(None) } else { self.buyers.begin_call(&caller) };
        let buyer = buyer.map_err(|()| overloaded("the buyer has too many calls under way"))?;
        let memory = self.reserve_share(&caller, is_forwarded, &mut in_flight)?;
        if method.is_some_and(|method| method.is_stream) && !memory.try_take(STREAM_BYTES) {
            return Err(out_of_memory());
        }
        if let Some(organiser) = caller.charged_organiser().filter(|_| !is_forwarded) {
            connection.count_for_organiser(organiser);
        }
        connection.occupant.raise_trust(trust_in(&caller));
        let visitor = if is_node { Visitor::Node } else { Visitor::Client };
        let connect = request.extensions_mut().remove::<ConnectBody>();
        let open = Arc::new(OpenCall {
            connection: Some(Arc::clone(connection)),
            _on_connection: Some(open_call(connection, visitor)?),
            _buyer: buyer,
            _public: None,
            refusals: Some(CallRefusals {
                refusals: Arc::clone(&self.refusals),
                address,
                uri: request.uri().clone(),
            }),
            memory: Some(memory),
            is_text: connect
                .as_ref()
                .map_or_else(|| request.extensions().get::<TextResponse>().is_some(), ConnectBody::is_json),
            span: Span::of_call(request.uri().path(), is_forwarded, caller.buyer().is_some()),
        });

        // 6. Limit the length of the body and the time that it may take, and give the services the caller. Streams count their memory
        //    by the call, and an administrator's change keeps it until it has ended, also after a hang-up.
        if method.is_some_and(|method| method.is_stream || method.is_admin_change()) {
            request.extensions_mut().insert(Arc::clone(&open));
        }
        let is_one_message = method.is_none_or(|method| !method.is_client_stream);
        if is_gzip {
            // Both the compressed and the plain message are in memory, so both are counted.
            if is_one_message {
                self.limit_body(request, &caller, Arc::clone(&open));
            }
            decompress_body(request, self.decompressed_bytes_max(request.uri().path(), &caller));
        }
        if is_one_message {
            self.limit_body(request, &caller, Arc::clone(&open));
        }
        if let Some(connect) = connect {
            let bytes_max = self.decompressed_bytes_max(request.uri().path(), &caller);
            *request.body_mut() = connect.translate(std::mem::take(request.body_mut()), bytes_max);
        }
        if caller.subject().is_some() {
            request.extensions_mut().insert(caller);
        }
        let must_be_answered = method.is_some_and(|method| !method.is_read_only);
        Ok(AdmittedCall { _in_flight: Some(in_flight), is_forwarded, must_be_answered, open })
    }

    /// Counts a request among those of its organiser, if it has one. Returns the memory that it may take.
    fn reserve_share(
        &self,
        caller: &Caller,
        is_forwarded: bool,
        request: &mut RequestInFlight,
    ) -> Result<CallMemory, Status> {
        let memory = self.memory.begin_call(caller.buyer().is_some());
        let Some(organiser) = caller.charged_organiser().filter(|_| !is_forwarded) else { return Ok(memory) };
        let share = self.organisers.find_share(organiser);
        let too_many = || overloaded("the organiser has too many calls under way");
        request._of_organiser = Some(share.begin_request(caller.buyer().is_some()).ok_or_else(too_many)?);
        Ok(memory.within_share(share))
    }

    /// Checks that a request of the console comes from an administrator of all sales: by a token, or else by a name of this machine.
    pub(crate) fn require_operator(
        &self,
        connection: &Connection,
        request: &Request<()>,
    ) -> Result<(), Status> {
        if self.verifier.is_none() {
            return require_own_machine(request);
        }
        let access = Access::OPERATORS;
        let caller = self.identify_caller(&connection.failed_checks, request.headers(), false, access);
        caller.map(drop).inspect_err(|refusal| {
            connection.count_refusal();
            self.refusals.count(
                refusal.code(),
                refusal.message(),
                connection.address(),
                request.uri().path(),
            );
        })
    }

    /// Identifies the caller, who needs `access`, and returns it with the address of its client. A refusal is counted.
    fn admit_caller(
        &self,
        connection: &Connection,
        request: &mut Request<Body>,
        known_caller: Option<Caller>,
        access: Access,
        is_forwarded: bool,
    ) -> Result<(Caller, IpAddr), Status> {
        let identified = match known_caller.map(Ok).or_else(|| self.find_scanner(request).transpose()) {
            Some(known) => known.and_then(|caller| caller.require_access(access).map(|()| caller)),
            None => self.identify_caller(&connection.failed_checks, request.headers(), is_forwarded, access),
        };
        let address = is_forwarded.then(|| forwarded_address(request.headers())).flatten();
        let address = address.unwrap_or_else(|| connection.address());
        let caller = identified.inspect_err(|refusal| {
            self.refusals.count(refusal.code(), refusal.message(), address, request.uri().path());
        })?;
        if !is_forwarded {
            // A client may say so, too. Its call would be recorded by nobody, and not brought to the owner.
            request.headers_mut().remove(&FORWARDED_HEADER);
        }
        Ok((caller, address))
    }

    fn identify_caller(
        &self,
        checks: &FailedChecks,
        headers: &HeaderMap,
        is_forwarded: bool,
        access: Access,
    ) -> Result<Caller, Status> {
        let session = self.sessions.as_ref().filter(|_| is_forwarded);
        let caller = match &self.verifier {
            _ if let Some(caller) = session.and_then(|sessions| sessions.find_forwarded(headers)) => caller,
            None => Caller::default(),
            // All callers without a token share the limits of one buyer.
            Some(_) if access.role == Role::Public => {
                Caller::with_organiser("anonymous", [Role::Buyer], None)
            }
            Some(verifier) if is_forwarded => verifier.authenticate_forwarded(headers)?,
            Some(verifier) => verifier.authenticate(headers, checks)?,
        };
        caller.require_access(access)?;
        Ok(caller)
    }

    /// Counts a request, unless the node drains, or it or the connection has too many. A link between nodes carries the
    /// calls of many clients, so it has no limit of its own.
    fn begin_request(
        self: &Arc<Self>,
        connection: &Connection,
        is_forwarded: bool,
    ) -> Result<RequestInFlight, Status> {
        // Counted before `draining` is read: when a drain then finds no calls in flight, no other can be admitted.
        let before = self.in_flight.fetch_add(1, Ordering::AcqRel);
        self.in_flight_gauge.increment(1.0);
        let mut request =
            RequestInFlight { gate: Arc::clone(self), _on_connection: None, _of_organiser: None };
        if self.draining.load(Ordering::Acquire) {
            let message = "the node is shutting down; retry on another node";
            return Err(refuse_call(Problem::new(Reason::Draining, message)));
        }
        if before >= self.in_flight_max {
            return Err(overloaded("the node has too many calls under way"));
        }
        if !is_forwarded {
            request._on_connection = Some(connection.begin_request().ok_or_else(too_many_on_connection)?);
        }
        Ok(request)
    }

    /// The length at which decompression or translation of a message stops.
    fn decompressed_bytes_max(&self, path: &str, caller: &Caller) -> usize {
        match caller.buyer() {
            Some(_) => BUYER_REQUEST_BYTES_MAX,
            None if IMPORT_PATHS.iter().any(|service| path.starts_with(service)) => IMPORT_BYTES_MAX,
            None => self.message_bytes_max,
        }
    }

    /// Has the body fail if it does not arrive in time, or if it is longer than a buyer needs.
    fn limit_body(&self, request: &mut Request<Body>, caller: &Caller, call: Arc<OpenCall>) {
        let is_import = oversize::IMPORTS.contains(&request.uri().path());
        let arrives_by = Instant::now() + if is_import { IMPORT_TIMEOUT } else { self.request_timeout };
        // The services limit the requests of other callers.
        let bytes_max = if caller.buyer().is_some() { BUYER_REQUEST_BYTES_MAX } else { usize::MAX };
        let body = std::mem::take(request.body_mut());
        *request.body_mut() = Body::new(RequestBody::new(body, bytes_max, arrives_by, call));
    }
}

fn decompress_body(request: &mut Request<Body>, message_bytes_max: usize) {
    let body = std::mem::take(request.body_mut());
    *request.body_mut() = Body::new(Decompressed::new(body, message_bytes_max));
}

fn trust_in(caller: &Caller) -> Trust {
    match caller.subject() {
        None => Trust::Stranger,
        Some(_) if caller.buyer().is_some() || caller.organiser().is_some() || caller.scanner().is_some() => {
            Trust::Customer
        }
        Some(_) => Trust::House,
    }
}

/// Where the client of a session is that another node forwards.
fn forwarded_address(headers: &HeaderMap) -> Option<IpAddr> {
    headers.get(FORWARDED)?.to_str().ok()?.parse().ok()
}

fn require_own_machine<B>(request: &Request<B>) -> Result<(), Status> {
    if names_this_machine(request) {
        return Ok(());
    }
    let message = "without [auth] this node accepts only local calls: call it as localhost or 127.0.0.1";
    Err(refuse_call(Problem::new(Reason::PermissionDenied, message)))
}

/// Whether a request from a browser is for a name of this machine. A page from elsewhere may have its own name lead here (DNS
/// rebinding), and would be trusted as the machine's user is. Browsers speak HTTP/1 to a port without TLS.
fn names_this_machine<B>(request: &Request<B>) -> bool {
    if request.version() >= Version::HTTP_2 {
        return true;
    }
    let Some(host) = request.headers().get(HOST).map(HeaderValue::as_bytes) else { return false };
    // Parsing costs as much as the rest of the gate, so the usual names are compared first.
    let port = host.strip_prefix(b"127.0.0.1:").or_else(|| host.strip_prefix(b"localhost:"));
    if port.is_some_and(|port| port.iter().all(u8::is_ascii_digit)) {
        return true;
    }
    let host = Authority::try_from(host).ok();
    host.is_some_and(|host| {
        let name = host.host().trim_matches(['[', ']']);
        name == "localhost" || name.parse::<IpAddr>().is_ok_and(|address| address.is_loopback())
    })
}

fn admit_health_check(connection: &Arc<Connection>) -> Result<AdmittedCall, Status> {
    let permit = connection.begin_public_call().ok_or_else(too_many_on_connection)?;
    let connection = Some(Arc::clone(connection));
    let open = OpenCall { connection, _public: Some(permit), ..OpenCall::default() };
    Ok(AdmittedCall::uncounted(open))
}

/// Admits a call to the service for nodes. It is not counted: a node that is overloaded must still be able to hand performances over.
fn admit_peer_call(connection: &Arc<Connection>, is_node: bool) -> Result<AdmittedCall, Status> {
    if !is_node {
        let message = "only cluster nodes that authenticate with the cluster key can call this method";
        return Err(refuse_call(Problem::new(Reason::PermissionDenied, message)));
    }
    let open = OpenCall {
        connection: Some(Arc::clone(connection)),
        _on_connection: Some(open_call(connection, Visitor::Node)?),
        ..OpenCall::default()
    };
    Ok(AdmittedCall::uncounted(open))
}

fn open_call(connection: &Arc<Connection>, visitor: Visitor) -> Result<Arc<()>, Status> {
    if !connection.admit(visitor) {
        return Err(overloaded("the node has too many connections"));
    }
    Ok(connection.occupant.open_call())
}

fn too_many_on_connection() -> Status {
    overloaded("the connection has too many calls under way")
}

pub(super) struct AdmittedCall {
    /// None for calls that are not counted.
    _in_flight: Option<RequestInFlight>,
    /// Whether another node has sent it on, which sees its refusal, too.
    pub(super) is_forwarded: bool,
    /// Whether it may have changed something, so that its response must be sent whatever that takes.
    pub(super) must_be_answered: bool,
    pub(super) open: Arc<OpenCall>,
}

impl AdmittedCall {
    fn uncounted(open: OpenCall) -> Self {
        Self { _in_flight: None, is_forwarded: false, must_be_answered: true, open: Arc::new(open) }
    }
}

/// Counts a request until its response begins.
struct RequestInFlight {
    gate: Arc<Gate>,
    _on_connection: Option<OwnedSemaphorePermit>,
    _of_organiser: Option<OwnedSemaphorePermit>,
}

impl Drop for RequestInFlight {
    fn drop(&mut self) {
        self.gate.in_flight_gauge.decrement(1.0);
        let is_last = self.gate.in_flight.fetch_sub(1, Ordering::AcqRel) == 1;
        if is_last && self.gate.draining.load(Ordering::Acquire) {
            self.gate.emptied.notify_waiters();
        }
    }
}

#[cfg(test)]
#[path = "gate_tests.rs"]
mod tests;
