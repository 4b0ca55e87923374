//! An issuer on loopback that serves a discovery document and a JWK set.

use std::sync::Arc;

use parking_lot::Mutex;
use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use serde_json::json;
use tokio::io::{AsyncBufReadExt as _, AsyncRead, AsyncWrite, AsyncWriteExt as _, BufReader};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;
use tokio_util::task::AbortOnDropHandle;

use super::signing::{SigningKey, key_set};

const KEYS_PATH: &str = "/published/keys";

pub(super) struct Issuer {
    /// The value of `iss`.
    pub(super) url: String,
    pub(super) keys_url: String,
    state: Arc<Mutex<IssuerState>>,
    _task: AbortOnDropHandle<()>,
}

#[derive(Default)]
struct IssuerState {
    discovery_path: String,
    discovery: String,
    /// The status and body of the JWK set.
    keys: (u16, String),
    key_fetches: usize,
}

impl Issuer {
    /// An issuer without TLS whose URL ends with `path`.
    pub(super) async fn start(path: &str, keys: &[&SigningKey]) -> Self {
        Self::listen(path, keys, None).await
    }

    /// An issuer with TLS, and its certificate in PEM.
    pub(super) async fn start_with_tls(keys: &[&SigningKey]) -> (Self, String) {
        let made = rcgen::generate_simple_self_signed(["127.0.0.1".to_owned()]).expect("a certificate");
        let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
        #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
        let config = ServerConfig::builder_with_provider(rustls::crypto::ring::default_provider().into())
            .with_safe_default_protocol_versions()
            .expect("versions")
            .with_no_client_auth()
            .with_single_cert(vec![made.cert.der().clone()], key)
            .expect("a matching key");
        (Self::listen("", keys, Some(Arc::new(config).into())).await, made.cert.pem())
    }

    async fn listen(path: &str, keys: &[&SigningKey], tls: Option<TlsAcceptor>) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let scheme = if tls.is_some() { "https" } else { "http" };
        let origin = format!("{scheme}://{}", listener.local_addr().expect("an address"));
        let (url, keys_url) = (format!("{origin}{path}"), format!("{origin}{KEYS_PATH}"));
        let state = Arc::new(Mutex::new(IssuerState {
            discovery_path: format!("{}/.well-known/openid-configuration", path.trim_end_matches('/')),
            discovery: json!({"issuer": url, "jwks_uri": keys_url}).to_string(),
            keys: (200, key_set(keys)),
            key_fetches: 0,
        }));
        let served = Arc::clone(&state);
        let task = tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                let _ = match &tls {
                    None => respond(stream, &served).await,
                    Some(tls) => async { respond(tls.accept(stream).await?, &served).await }.await,
                };
            }
        });
        Self { url, keys_url, state, _task: AbortOnDropHandle::new(task) }
    }

    pub(super) fn publish(&self, keys: &[&SigningKey]) {
        self.serve_as_keys(200, &key_set(keys));
    }

    pub(super) fn serve_as_keys(&self, status: u16, body: &str) {
        self.state.lock().keys = (status, body.to_owned());
    }

    pub(super) fn serve_as_discovery(&self, body: &str) {
        self.state.lock().discovery = body.to_owned();
    }

    pub(super) fn key_fetches(&self) -> usize {
        self.state.lock().key_fetches
    }
}

async fn respond(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    state: &Mutex<IssuerState>,
) -> std::io::Result<()> {
    let (mut stream, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") && stream.read_line(&mut head).await? > 0 {}
    let (status, body) = {
        let mut state = state.lock();
        match head.split(' ').nth(1).unwrap_or_default() {
            KEYS_PATH => {
                state.key_fetches += 1;
                state.keys.clone()
            }
            path if path == state.discovery_path => (200, state.discovery.clone()),
            _ => (404, String::new()),
        }
    };
    let response =
        format!("HTTP/1.1 {status} \r\ncontent-length: {}\r\nconnection: close\r\n\r\n{body}", body.len());
    stream.write_all(response.as_bytes()).await?;
    stream.shutdown().await
}
