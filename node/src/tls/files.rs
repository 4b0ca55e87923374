//! Reads the files of certificates and keys.

use std::path::Path;

use anyhow::Context as _;
use earlybird_text::encoding::decode_text;
use hyper_rustls::ConfigBuilderExt as _;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::AsyncReadExt as _;
use tonic::transport::{Certificate, ClientTlsConfig, Identity};

/// The largest file that is read. The file with all authorities that a system trusts has a quarter of this size.
const PEM_BYTES_MAX: u64 = 1024 * 1024;

/// The content of a PEM file.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct PemFile {
    /// The setting and the path, for errors.
    name: String,
    content: Vec<u8>,
}

/// The files of one configuration.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct PemFiles {
    /// The certificate of this side, followed by its chain.
    pub(crate) cert: Option<PemFile>,
    pub(crate) key: Option<PemFile>,
    /// The authorities that must have signed the certificates of the other side.
    pub(crate) ca: Option<PemFile>,
}

impl PemFile {
    /// Reads the file that `setting` names, if it names one.
    ///
    /// # Errors
    /// It cannot be read, or is too large.
    pub(crate) async fn read(setting: &str, path: Option<&Path>) -> anyhow::Result<Option<Self>> {
        let Some(path) = path else { return Ok(None) };
        let name = format!("{setting} {}", path.display());
        let mut content = Vec::new();
        let read = async {
            tokio::fs::File::open(path).await?.take(PEM_BYTES_MAX + 1).read_to_end(&mut content).await
        };
        read.await.with_context(|| name.clone())?;
        anyhow::ensure!(content.len() as u64 <= PEM_BYTES_MAX, "{name}: too large for certificates or a key");
        // A comment in a legacy code page does not hurt: the PEM parser skips it.
        let content = decode_text(&content).map(|text| text.as_bytes().to_vec()).unwrap_or(content);
        Ok(Some(Self { name, content }))
    }

    /// Parses the certificates in the file, of which there must be one at least.
    pub(super) fn certificates(&self) -> anyhow::Result<Vec<CertificateDer<'static>>> {
        let certificates: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&self.content).collect();
        let certificates = certificates.with_context(|| self.name.clone())?;
        anyhow::ensure!(!certificates.is_empty(), "{}: has no certificate in PEM", self.name);
        Ok(certificates)
    }

    pub(super) fn key(&self) -> anyhow::Result<PrivateKeyDer<'static>> {
        PrivateKeyDer::from_pem_slice(&self.content)
            .with_context(|| format!("{}: has no private key in PEM", self.name))
    }

    /// The certificates in the file, as trusted authorities.
    pub(super) fn roots(&self) -> anyhow::Result<RootCertStore> {
        let mut roots = RootCertStore::empty();
        for certificate in self.certificates()? {
            roots.add(certificate).with_context(|| self.name.clone())?;
        }
        Ok(roots)
    }

    pub(super) fn name(&self) -> &str {
        &self.name
    }
}

impl PemFiles {
    /// The configuration of a client. It trusts the authorities in `ca`, or else those of the operating system, and
    /// presents `cert` to servers that ask for a certificate.
    pub(crate) fn client_config(&self) -> ClientTlsConfig {
        let tls = ClientTlsConfig::new();
        let tls = match &self.ca {
            Some(ca) => tls.ca_certificate(Certificate::from_pem(&ca.content)),
            None => tls.with_native_roots(),
        };
        match (&self.cert, &self.key) {
            (Some(cert), Some(key)) => tls.identity(Identity::from_pem(&cert.content, &key.content)),
            _ => tls,
        }
    }

    /// The same configuration as [`Self::client_config`], for an HTTP client.
    ///
    /// # Errors
    /// A file has no usable certificate or key, or the authorities of the operating system cannot be read.
    pub(crate) fn rustls_client_config(&self) -> anyhow::Result<ClientConfig> {
        #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
        let tls = ClientConfig::builder_with_provider(ring::default_provider().into())
            .with_safe_default_protocol_versions()?;
        let tls = match &self.ca {
            Some(ca) => tls.with_root_certificates(ca.roots()?),
            None => {
                tls.with_native_roots().context("cannot read the certificates that this machine trusts")?
            }
        };
        match (&self.cert, &self.key) {
            (Some(cert), Some(key)) => {
                tls.with_client_auth_cert(cert.certificates()?, key.key()?).with_context(|| key.name.clone())
            }
            _ => Ok(tls.with_no_client_auth()),
        }
    }
}
