//! The connections of the browsers, and the limit on those that are open at one time.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use bytes::Bytes;
use futures::future::BoxFuture;
use http_body_util::Full;
use hyper_rustls::HttpsConnector;
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::client::legacy::connect::dns::Name;
use hyper_util::rt::TokioExecutor;
use parking_lot::Mutex;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use rustls::client::Resumption;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject as _;
use rustls::{ClientConfig, RootCertStore};
use tokio::sync::Semaphore;
use tower::util::ServiceFn;
use url::Url;

use super::options::WebsiteOptions;
use super::page::PageScript;
use super::tally::{Tally, count};
use crate::ids::Buyer;

const FIRST_SOURCE: Ipv4Addr = Ipv4Addr::new(127, 1, 0, 1);
const FILES_PER_BUYER: u64 = 4;

type Lookup = BoxFuture<'static, std::io::Result<std::vec::IntoIter<SocketAddr>>>;
pub(super) type HttpClient =
    Client<HttpsConnector<HttpConnector<ServiceFn<fn(Name) -> Lookup>>>, Full<Bytes>>;

pub(super) struct Network {
    pub(super) shop: Url,
    pub(super) patience: Duration,
    pub(super) tally: Tally,
    /// By path. Each browser downloads a script, but only the first reads it.
    pub(super) scripts: Mutex<HashMap<String, Arc<PageScript>>>,
    tls: Arc<ClientConfig>,
    has_own_sources: bool,
    connected_max: u32,
    places: Arc<Semaphore>,
}

impl Network {
    pub(super) async fn new(options: &WebsiteOptions, patience: Duration) -> anyhow::Result<Self> {
        let shop = options.shop.clone().context("--shop is needed")?;
        let host = shop.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let mut addresses =
            resolve_host(host.parse()?).await.with_context(|| format!("--shop: cannot find {host}"))?;
        let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
        // If this fails, the present limit is checked.
        let _ = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
        let most = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX) / FILES_PER_BUYER;
        ensure!(
            u64::from(options.connected) <= most,
            "--connected: the limit of open files (ulimit -n) allows {most}"
        );
        Ok(Self {
            // Only Linux has all of 127.0.0.0/8 without a set-up.
            has_own_sources: cfg!(target_os = "linux")
                && addresses.all(|address| address.is_ipv4() && address.ip().is_loopback()),
            tls: Arc::new(configure_tls(options)?),
            connected_max: options.connected,
            places: Arc::new(Semaphore::new(options.connected as usize)),
            tally: Tally::default(),
            scripts: Mutex::default(),
            shop,
            patience,
        })
    }

    /// As a browser, it speaks HTTP/2 with TLS, and HTTP/1.1 without.
    pub(super) fn open_connections(&self, buyer: Buyer) -> HttpClient {
        let mut tcp = HttpConnector::new_with_resolver(tower::service_fn(resolve_host as fn(Name) -> Lookup));
        tcp.enforce_http(false);
        tcp.set_nodelay(true);
        tcp.set_local_address(
            self.has_own_sources.then(|| Ipv4Addr::from_bits(FIRST_SOURCE.to_bits() + buyer.0).into()),
        );
        Client::builder(TokioExecutor::new())
            .http2_only(self.shop.scheme() == "https")
            .build((tcp, Arc::clone(&self.tls)).into())
    }

    /// Waits for a place among the connected buyers, and begins the visit.
    pub(super) async fn spawn_visit(
        self: &Arc<Self>,
        visit: impl Future<Output = anyhow::Result<()>> + Send + 'static,
    ) {
        let (place, network) = (Arc::clone(&self.places).acquire_owned().await, Arc::clone(self));
        self.tally.connected_max.fetch_max(self.count_connected(), Ordering::Relaxed);
        let visit = Box::pin(visit);
        tokio::spawn(async move {
            if let Err(error) = visit.await {
                count(&network.tally.gave_up);
                network.tally.count_error(format!("gave up: {error:#}"));
            }
            drop(place);
        });
    }

    pub(super) fn count_connected(&self) -> u64 {
        u64::from(self.connected_max) - self.places.available_permits() as u64
    }

    pub(super) async fn wait_for_visits(&self) {
        drop(self.places.acquire_many(self.connected_max).await);
    }
}

/// Browsers take any name under `localhost` for this machine.
fn resolve_host(name: Name) -> Lookup {
    Box::pin(async move {
        let host =
            if name.as_str().rsplit('.').next() == Some("localhost") { "127.0.0.1" } else { name.as_str() };
        Ok(Vec::from_iter(tokio::net::lookup_host((host, 0)).await?).into_iter())
    })
}

fn configure_tls(options: &WebsiteOptions) -> anyhow::Result<ClientConfig> {
    let mut roots = RootCertStore::empty();
    if let Some(path) = &options.ca_file {
        let certificates = CertificateDer::pem_file_iter(path)
            .with_context(|| format!("--ca-file: cannot read {}", path.display()))?;
        roots.add_parsable_certificates(certificates.flatten());
        ensure!(!roots.is_empty(), "--ca-file: {} has no certificate in PEM", path.display());
    } else {
        roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
    }
    #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
    let mut config = ClientConfig::builder_with_provider(Arc::new(rustls::crypto::ring::default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    (config.alpn_protocols, config.resumption) = (vec![b"h2".to_vec()], Resumption::disabled());
    Ok(config)
}
