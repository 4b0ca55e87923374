//! The export of traces to an `https://` receiver.

use std::sync::Arc;

use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use super::authority::{Authority, Files};
use crate::edge::trace_export::{LIST, call, exporting_to, wait_for_log};
use crate::edge::trace_receiver::{PROTOCOLS, Receiver};
use crate::edge::traces::TRACE;
use crate::support::{Options, Server};

/// Puts TLS with required client certificates in front of a receiver, and returns the new URL.
async fn terminate_tls(files: &Files, receiver_url: &str) -> String {
    let certificate = |name| CertificateDer::from_pem_file(files.path(name)).expect("a certificate");
    let key = PrivateKeyDer::from_pem_file(files.path("tls.key")).expect("a key");
    #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
    let (provider, mut roots) = (Arc::new(ring::default_provider()), RootCertStore::empty());
    roots.add(certificate("ca.crt")).expect("an authority");
    let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), Arc::clone(&provider));
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .expect("TLS versions")
        .with_client_cert_verifier(clients.build().expect("a verifier"))
        .with_single_cert(vec![certificate("tls.crt")], key)
        .expect("a matching key");
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    let acceptor = TlsAcceptor::from(Arc::new(config));
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("https://{}", listener.local_addr().expect("an address"));
    let receiver = receiver_url.trim_start_matches("http://").to_owned();
    tokio::spawn(async move {
        while let Ok((client, _)) = listener.accept().await {
            let (acceptor, receiver) = (acceptor.clone(), receiver.clone());
            tokio::spawn(async move {
                let mut client = acceptor.accept(client).await?;
                tokio::io::copy_bidirectional(&mut client, &mut TcpStream::connect(receiver).await?).await
            });
        }
    });
    url
}

fn with_client_certificate(options: Options, files: &Files) -> Options {
    options
        .with("OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE", &files.path("tls.crt"))
        .with("OTEL_EXPORTER_OTLP_CLIENT_KEY", &files.path("tls.key"))
}

#[tokio::test]
async fn traces_reach_a_receiver_with_a_trusted_certificate() {
    let files = Authority::new().issue();
    for protocol in PROTOCOLS {
        // `SSL_CERT_FILE` replaces the authorities of the operating system.
        for authorities in ["OTEL_EXPORTER_OTLP_CERTIFICATE", "SSL_CERT_FILE"] {
            let receiver = Receiver::start().await;
            let options = exporting_to(&terminate_tls(&files, receiver.url(protocol)).await, protocol)
                .with(authorities, &files.path("ca.crt"));
            let server = Server::start_with(with_client_certificate(options, &files)).await;
            call(&server, TRACE, "01").await;
            assert_eq!(receiver.wait_for(TRACE, &[(LIST, 1)]).await.len(), 1);
        }
    }
}

#[tokio::test]
async fn certificate_problems_are_logged_with_their_cause() {
    let (files, foreign) = (Authority::new().issue(), Authority::new().issue());
    for protocol in PROTOCOLS {
        let receiver = Receiver::start().await;
        let url = terminate_tls(&files, receiver.url(protocol)).await;
        for (authorities, cause) in [
            (foreign.path("ca.crt"), "invalid peer certificate"),
            (files.path("tls.key"), "tls.key: has no certificate in PEM"),
            (files.path("missing.crt"), "cannot export traces: OTEL_EXPORTER_OTLP_CERTIFICATE"),
        ] {
            let options = exporting_to(&url, protocol)
                .with("OTEL_EXPORTER_OTLP_CERTIFICATE", &authorities)
                .with("OTEL_EXPORTER_OTLP_TIMEOUT", "1000");
            let server = Server::start_with(with_client_certificate(options, &files)).await;
            call(&server, TRACE, "01").await;
            wait_for_log(&server, cause).await;
        }
        assert!(receiver.exports().is_empty());
    }
}
