//! The network between hosts. It carries HTTP requests, responses and the frames of their bodies, as HTTP/2 over TCP would: in order
//! within a call, held up by a partition, and broken off when the other side has been silent for too long.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use earlybird_core::cluster::Peers;
use earlybird_core::runtime::transport::{Transport, TransportError};
use earlybird_persistence::MemoryDatabase;
use http::{Request, Response};
use http_body_util::{BodyExt as _, StreamBody};
use hyper::body::Frame;
use parking_lot::Mutex;
use rand::RngExt as _;
use rand::rngs::StdRng;
use tokio::runtime::Handle;
use tokio::sync::{mpsc, oneshot};
use tokio::time::sleep;
use tonic::body::Body;
use tonic::{ConnectError, Status};
use tower::ServiceExt as _;

use crate::conditions::{OUTSIDE, SharedConditions};
use crate::host::fall_behind;
use crate::process::{Process, name_node};
use crate::situations::Situation;
use crate::world::{FaultKind, NODES_MAX, World};

/// A real connection ends after so long without an answer to its keep-alive ping.
const SILENCE_MAX: Duration = Duration::from_secs(2);
/// How often a waiting call looks at the link.
const WATCH_EVERY: Duration = Duration::from_millis(100);
const CONGESTED_MS_MAX: u64 = 150;

pub(crate) struct Network {
    conditions: SharedConditions,
    rng: Mutex<StdRng>,
    latency_ms_max: u64,
}

/// One side of a connection.
#[derive(Clone)]
struct Endpoint {
    host: usize,
    /// None outside the nodes.
    process: Option<Arc<Process>>,
}

struct Listener {
    endpoint: Endpoint,
    runtime: Handle,
    service: Transport,
}

/// One direction of a connection.
#[derive(Clone)]
struct Wire {
    network: Arc<Network>,
    sender: Endpoint,
    receiver: Endpoint,
    /// False for the provider, whose faults are its own.
    can_be_cut: bool,
}

/// A frame of a body, or its end. A channel that closes without the end is a broken connection.
type BodyPart = Option<Frame<Bytes>>;

pub(crate) fn address_of(node: usize) -> String {
    format!("http://{}:50051", name_node(node))
}

impl Network {
    pub(crate) fn new(world: &World, conditions: SharedConditions) -> Arc<Self> {
        let mut rng = world.rng("network");
        let latency_ms_max = [0, 2, 10][rng.random_range(0..3)];
        Arc::new(Self { conditions, rng: Mutex::new(rng), latency_ms_max })
    }

    /// The way to a node, from another node's process or from outside. Each call goes to the process that runs at that time.
    pub(crate) fn connect_node(self: &Arc<Self>, from: Option<Arc<Process>>, node: usize) -> Transport {
        let conditions = Arc::clone(&self.conditions);
        self.connect(from, true, move || {
            let process =
                conditions.lock().nodes[node].process.clone().filter(|process| !process.has_ended())?;
            let (runtime, service) = (process.runtime.clone(), process.api.get()?.clone());
            Some(Listener { endpoint: Endpoint { host: node, process: Some(process) }, runtime, service })
        })
    }

    /// The way from a node to a service that runs outside.
    pub(crate) fn connect_outside(
        self: &Arc<Self>,
        from: Arc<Process>,
        runtime: Handle,
        service: Transport,
    ) -> Transport {
        self.connect(Some(from), false, move || {
            Some(Listener {
                endpoint: Endpoint { host: OUTSIDE, process: None },
                runtime: runtime.clone(),
                service: service.clone(),
            })
        })
    }

    fn connect(
        self: &Arc<Self>,
        from: Option<Arc<Process>>,
        can_be_cut: bool,
        find_listener: impl Fn() -> Option<Listener> + Clone + Send + Sync + 'static,
    ) -> Transport {
        let sender = Endpoint { host: from.as_ref().map_or(OUTSIDE, |process| process.node), process: from };
        let network = Arc::clone(self);
        Transport::new(tower::service_fn(move |request: Request<Body>| {
            let (network, sender, listener) = (Arc::clone(&network), sender.clone(), find_listener());
            async move {
                let Some(Listener { endpoint: receiver, runtime, service }) = listener else {
                    sleep(Duration::from_millis(1)).await;
                    return Err(TransportError(Box::new(ConnectError("connection refused".into()))));
                };
                Wire { network, sender, receiver, can_be_cut }.call(request, &runtime, service).await
            }
        }))
    }

    /// Waits for one trip of a message.
    async fn travel(&self) {
        let ms_max =
            if self.conditions.lock().congestion > 0 { CONGESTED_MS_MAX } else { self.latency_ms_max };
        let (ms, turns) = {
            let mut rng = self.rng.lock();
            (rng.random_range(0..=ms_max), rng.random_range(0..4))
        };
        if ms > 0 {
            sleep(Duration::from_millis(ms)).await;
        }
        fall_behind(turns).await;
    }
}

impl Wire {
    async fn call(
        self,
        request: Request<Body>,
        runtime: &Handle,
        service: Transport,
    ) -> Result<Response<Body>, TransportError> {
        let broken = || TransportError("the connection is broken".into());
        if !self.can_send() {
            return Err(broken());
        }
        let back = Self { sender: self.receiver.clone(), receiver: self.sender.clone(), ..self.clone() };
        let request = request.map(|body| self.carry_body(body));
        let (respond, response) = oneshot::channel();
        runtime.spawn(self.serve(request, service, back.clone(), respond));
        let response = back.receive(response).await.and_then(Result::ok).ok_or_else(broken)?;
        back.network.travel().await;
        Ok(response)
    }

    /// Runs on the receiver's host.
    async fn serve(
        self,
        request: Request<Body>,
        service: Transport,
        back: Self,
        mut respond: oneshot::Sender<Response<Body>>,
    ) {
        self.network.travel().await;
        if self.receive(std::future::ready(())).await.is_none() {
            return;
        }
        // A server does not always learn that its caller has given up.
        let notices_caller = self.network.rng.lock().random_bool(0.5);
        let response = tokio::select! {
            biased;
            response = service.oneshot(request) => response,
            () = respond.closed(), if notices_caller => return,
        };
        if let (Ok(response), true) = (response, back.can_send()) {
            respond.send(response.map(|body| back.carry_body(body))).ok();
        }
    }

    /// Reads a body on the sender's host, and returns the body that the receiver gets.
    fn carry_body(&self, mut body: Body) -> Body {
        if hyper::body::Body::is_end_stream(&body) {
            return Body::empty();
        }
        let (parts, received) = mpsc::unbounded_channel::<BodyPart>();
        let wire = self.clone();
        tokio::spawn(async move {
            loop {
                let part = tokio::select! {
                    biased;
                    part = body.frame() => part.transpose(),
                    () = parts.closed() => return,
                };
                let Ok(part) = part else { return };
                // As in HTTP/2, trailers end a body.
                let is_last = part.as_ref().is_none_or(Frame::is_trailers);
                if !wire.can_send() || parts.send(part).is_err() || is_last {
                    return;
                }
            }
        });
        let frames = futures::stream::unfold(Some((self.clone(), received)), async |open| {
            let (wire, mut received) = open?;
            match wire.receive(received.recv()).await.flatten() {
                Some(part) => part.map(|frame| {
                    let open = frame.is_data().then_some((wire, received));
                    (Ok(frame), open)
                }),
                None => Some((Err(Status::unavailable("the connection is broken")), None)),
            }
        });
        Body::new(StreamBody::new(futures::StreamExt::fuse(frames)))
    }

    /// Waits for a message, and then until no partition holds it up. None if the connection breaks first.
    async fn receive<T>(&self, message: impl Future<Output = T>) -> Option<T> {
        let arrival = async {
            let message = message.await;
            while self.is_cut(self.sender.host, self.receiver.host) {
                sleep(WATCH_EVERY).await;
            }
            message
        };
        tokio::select! {
            biased;
            message = arrival => Some(message),
            () = self.wait_until_broken() => None,
        }
    }

    async fn wait_until_broken(&self) {
        let (sender, receiver) = (self.sender.host, self.receiver.host);
        let mut silence = Duration::ZERO;
        while silence < SILENCE_MAX {
            sleep(WATCH_EVERY).await;
            let is_frozen = sender < NODES_MAX && self.network.conditions.lock().nodes[sender].frozen > 0;
            let is_silent = is_frozen || self.is_cut(sender, receiver) || self.is_cut(receiver, sender);
            silence = if is_silent { silence + WATCH_EVERY } else { Duration::ZERO };
        }
    }

    fn is_cut(&self, from: usize, to: usize) -> bool {
        self.can_be_cut && self.network.conditions.lock().cuts[from][to] > 0
    }

    fn can_send(&self) -> bool {
        self.sender.process.as_ref().is_none_or(|process| !process.has_ended())
    }
}

/// The other nodes, as one process reaches them.
pub(crate) struct SimulatedPeers {
    pub network: Arc<Network>,
    pub process: Arc<Process>,
    pub world: World,
    pub database: MemoryDatabase,
}

#[async_trait]
impl Peers for SimulatedPeers {
    fn connect(&self, address: &str) -> Result<Transport, TransportError> {
        let node = (0..NODES_MAX).find(|&node| address_of(node) == address);
        let node = node.ok_or_else(|| TransportError(format!("no node has the address {address}").into()))?;
        Ok(self.network.connect_node(Some(Arc::clone(&self.process)), node))
    }

    async fn is_refused(&self, address: &str) -> bool {
        let Some(node) = (0..NODES_MAX).find(|&node| address_of(node) == address) else { return false };
        self.network.travel().await;
        let (is_silent, is_running, is_hidden) = {
            let conditions = self.network.conditions.lock();
            let (dialled, own) = (&conditions.nodes[node], self.process.node);
            let is_silent = dialled.is_lost || conditions.cuts[own][node] + conditions.cuts[node][own] > 0;
            (
                is_silent,
                dialled.process.as_ref().is_some_and(|process| !process.has_ended()),
                dialled.port_hidden > 0,
            )
        };
        if is_silent {
            return std::future::pending().await;
        }
        if is_running && is_hidden {
            let renewals = self.database.connect_directly().renewals().await;
            if renewals.is_ok_and(|renewals| renewals.unlocked.contains(&name_node(node).into())) {
                self.world.count(Situation::BothWitnessesLie);
                self.world.record_fault(FaultKind::FalseCrash { node }, self.world.now());
                self.world.record_fault(FaultKind::StoreOutage, self.world.now());
            }
        }
        !is_running || is_hidden
    }

    fn retain(&self, _: &dyn Fn(&str) -> bool) {}
}
