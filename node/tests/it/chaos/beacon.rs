//! A drand beacon on loopback, with one round per second.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{SystemTime, UNIX_EPOCH};

use axum::extract::{Path, State};
use axum::routing::get;
use data_encoding::HEXLOWER;
use earlybird_draw::testing::TestBeacon;
use http::StatusCode;
use serde_json::json;
use tokio::net::TcpListener;
use tokio_util::task::AbortOnDropHandle;

use super::server::Site;

struct Signer {
    key: TestBeacon,
    /// The time of round 1.
    genesis_s: u64,
    is_down: AtomicBool,
}

pub(crate) struct LoopbackBeacon {
    pub(super) url: String,
    signer: Arc<Signer>,
    _server: AbortOnDropHandle<()>,
}

impl LoopbackBeacon {
    pub(crate) async fn start() -> Self {
        let signer =
            Arc::new(Signer { key: TestBeacon::new(1), genesis_s: now_s() - 100, is_down: false.into() });
        let routes =
            axum::Router::new().route("/info", get(send_info)).route("/public/{round}", get(send_round));
        let routes = routes.with_state(Arc::clone(&signer));
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let url = format!("http://{}", listener.local_addr().expect("an address"));
        let server = tokio::spawn(async move { axum::serve(listener, routes).await.expect("it serves") });
        Self { url, signer, _server: AbortOnDropHandle::new(server) }
    }

    pub(crate) fn public_key(&self) -> String {
        HEXLOWER.encode(&self.signer.key.public_key())
    }

    /// The settings of a node, each without `EARLYBIRD_`.
    pub(crate) fn list_settings(&self) -> [(&'static str, String); 4] {
        [
            ("WAITING_ROOMS__BEACON_URL", self.url.clone()),
            ("WAITING_ROOMS__BEACON_PUBLIC_KEY", self.public_key()),
            ("WAITING_ROOMS__BEACON_GENESIS_TIME", self.signer.genesis_s.to_string()),
            ("WAITING_ROOMS__BEACON_PERIOD", "1s".to_owned()),
        ]
    }

    pub(super) fn configure(&self, site: Site) -> Site {
        self.list_settings().iter().fold(site, |site, (key, value)| site.with(key, value))
    }

    pub(crate) fn come_back(&self) {
        self.signer.is_down.store(false, Ordering::Relaxed);
    }

    /// From now on, every request fails.
    pub(crate) fn go_down(&self) {
        self.signer.is_down.store(true, Ordering::Relaxed);
    }
}

impl Signer {
    fn answer(&self, body: &serde_json::Value) -> Result<String, StatusCode> {
        if self.is_down.load(Ordering::Relaxed) {
            Err(StatusCode::SERVICE_UNAVAILABLE)
        } else {
            Ok(body.to_string())
        }
    }
}

async fn send_info(State(signer): State<Arc<Signer>>) -> Result<String, StatusCode> {
    signer.answer(&json!({
        "public_key": HEXLOWER.encode(&signer.key.public_key()),
        "period": 1,
        "genesis_time": signer.genesis_s,
        "schemeID": "bls-unchained-g1-rfc9380",
    }))
}

async fn send_round(State(signer): State<Arc<Signer>>, Path(round): Path<u64>) -> Result<String, StatusCode> {
    if signer.genesis_s + round - 1 > now_s() {
        return Err(StatusCode::TOO_EARLY);
    }
    signer.answer(&json!({ "round": round, "signature": HEXLOWER.encode(&signer.key.sign(round)) }))
}

fn now_s() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970").as_secs()
}
