//! The TLS configurations for accepting and opening connections, made from the files.

use std::sync::Arc;
use std::time::{Duration, UNIX_EPOCH};

use anyhow::Context as _;
use earlybird_core::config::ClientAuth;
use rustls::ServerConfig;
use rustls::crypto::ring;
use rustls::pki_types::CertificateDer;
use rustls::server::WebPkiClientVerifier;
use tokio_rustls::TlsAcceptor;
use tonic::transport::ClientTlsConfig;
use x509_cert::Certificate;
use x509_cert::der::Decode as _;

use super::Visitors;
use super::files::{PemFile, PemFiles};

/// The protocols that a client can choose in the handshake (ALPN): HTTP/2 for gRPC, and HTTP/1.1 for gRPC-Web.
const PROTOCOLS: [&[u8]; 2] = [b"h2", b"http/1.1"];

/// The configurations that one version of the files gives.
pub(crate) struct Material {
    files: PemFiles,
    client: ClientTlsConfig,
    server: Option<Server>,
}

struct Server {
    acceptor: TlsAcceptor,
    acceptor_for_browsers: TlsAcceptor,
    /// The end of the certificate's validity, since 1970.
    not_after: Duration,
}

impl Material {
    /// Checks all files, also those that are needed only for connections to other nodes, so that errors show at once.
    pub(super) fn new(files: PemFiles, client_auth: ClientAuth) -> anyhow::Result<Self> {
        let server = match (&files.cert, &files.key) {
            (Some(cert), Some(key)) => Some(Server::new(cert, key, files.ca.as_ref(), client_auth)?),
            _ => None,
        };
        files.ca.as_ref().map(PemFile::roots).transpose()?;
        Ok(Self { client: files.client_config(), server, files })
    }

    /// The configuration for connections to other nodes.
    pub(crate) fn client_config(&self) -> ClientTlsConfig {
        self.client.clone()
    }

    pub(super) fn acceptor(&self, visitors: Visitors) -> Option<TlsAcceptor> {
        let server = self.server.as_ref()?;
        Some(match visitors {
            Visitors::Programs => server.acceptor.clone(),
            Visitors::Browsers => server.acceptor_for_browsers.clone(),
        })
    }

    pub(super) fn is_made_of(&self, files: &PemFiles) -> bool {
        self.files == *files
    }

    /// Logs until when the certificate is valid, and sets the metric.
    pub(super) fn log_expiry(&self) {
        let Some(server) = &self.server else { return };
        let until = humantime::format_rfc3339_seconds(UNIX_EPOCH + server.not_after);
        tracing::info!(%until, "read the certificate");
        metrics::gauge!("earlybird_tls_certificate_not_after_seconds").set(server.not_after.as_secs_f64());
    }
}

impl Server {
    fn new(
        cert: &PemFile,
        key: &PemFile,
        ca: Option<&PemFile>,
        client_auth: ClientAuth,
    ) -> anyhow::Result<Self> {
        let chain = cert.certificates()?;
        let not_after = chain.first().context("no certificate").and_then(not_after);
        let not_after = not_after.with_context(|| cert.name().to_owned())?;
        Ok(Self {
            acceptor: build_acceptor(cert, key, ca, client_auth)?,
            acceptor_for_browsers: build_acceptor(cert, key, None, ClientAuth::Off)?,
            not_after,
        })
    }
}

fn build_acceptor(
    cert: &PemFile,
    key: &PemFile,
    ca: Option<&PemFile>,
    client_auth: ClientAuth,
) -> anyhow::Result<TlsAcceptor> {
    #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
    let provider = Arc::new(ring::default_provider());
    let builder = ServerConfig::builder_with_provider(Arc::clone(&provider));
    let builder = builder.with_safe_default_protocol_versions()?;
    let builder = match ca.filter(|_| client_auth != ClientAuth::Off) {
        None => builder.with_no_client_auth(),
        Some(ca) => {
            let verifier = WebPkiClientVerifier::builder_with_provider(Arc::new(ca.roots()?), provider);
            let verifier = match client_auth {
                ClientAuth::Optional => verifier.allow_unauthenticated(),
                ClientAuth::Off | ClientAuth::Required => verifier,
            };
            builder.with_client_cert_verifier(verifier.build().with_context(|| ca.name().to_owned())?)
        }
    };
    let mut config = builder
        .with_single_cert(cert.certificates()?, key.key()?)
        .with_context(|| format!("{} is not the key of {}", key.name(), cert.name()))?;
    config.alpn_protocols = PROTOCOLS.map(<[u8]>::to_vec).into();
    Ok(TlsAcceptor::from(Arc::new(config)))
}

fn not_after(certificate: &CertificateDer<'_>) -> anyhow::Result<Duration> {
    let certificate = Certificate::from_der(certificate)?;
    Ok(certificate.tbs_certificate().validity().not_after.to_unix_duration())
}
