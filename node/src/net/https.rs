//! Connections to other services, with or without TLS.

use anyhow::Context as _;
use hyper_rustls::{HttpsConnector, HttpsConnectorBuilder};
use rustls::crypto::ring;
use rustls::{ClientConfig, RootCertStore};

/// Puts TLS on top of a connector. HTTPS trusts the machine's certificate authorities, which are not looked for without it.
///
/// # Errors
/// They cannot be read.
pub(crate) fn build_connector<T>(is_https: bool, tcp: T) -> anyhow::Result<HttpsConnector<T>> {
    #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
    let provider = ring::default_provider();
    if is_https {
        let https = HttpsConnectorBuilder::new()
            .with_provider_and_native_roots(provider)
            .context("cannot read the certificates that this machine trusts")?;
        return Ok(https.https_only().enable_http1().wrap_connector(tcp));
    }
    let trusts_nobody = ClientConfig::builder_with_provider(provider.into())
        .with_safe_default_protocol_versions()
        .context("cannot set up TLS")?
        .with_root_certificates(RootCertStore::empty())
        .with_no_client_auth();
    let http = HttpsConnectorBuilder::new().with_tls_config(trusts_nobody);
    Ok(http.https_or_http().enable_http1().wrap_connector(tcp))
}
