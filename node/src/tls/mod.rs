//! The certificates and keys for connections with clients and other nodes. Their files can be replaced while the node
//! serves.
//!
//! ```text
//!  files ──every few seconds, SIGHUP──► changed? ──► valid? ──► new connections use them
//!                                                       └ no: logged once, and the old ones stay in use
//! ```
//!
//! Open connections keep the certificates that they began with.

mod files;
mod material;

use std::sync::Arc;

use arc_swap::ArcSwap;
use earlybird_core::config::TlsConfig;
use tokio::signal::unix::Signal;
use tokio_rustls::TlsAcceptor;

pub(crate) use files::{PemFile, PemFiles};
pub(crate) use material::Material;

use crate::net::reload::follow_files;

/// Who connects to a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Visitors {
    /// They show a certificate if `tls.client_auth` wants one.
    Programs,
    /// They are not asked for one: people would be shown a question that they cannot answer.
    Browsers,
}

/// The certificates in use, and the paths of their files.
#[derive(derive_more::Debug)]
#[debug("Tls {{ paths: {paths:?}, .. }}")]
pub(crate) struct Tls {
    paths: TlsConfig,
    current: ArcSwap<Material>,
}

impl Tls {
    /// Reads the files; none when the configuration names none.
    ///
    /// # Errors
    /// A file cannot be read, or does not hold what it should.
    pub(crate) async fn load(config: &TlsConfig) -> anyhow::Result<Option<Arc<Self>>> {
        if config.cert_file.is_none() && config.ca_file.is_none() {
            return Ok(None);
        }
        let material = Material::new(read_files(config).await?, config.client_auth)?;
        material.log_expiry();
        Ok(Some(Arc::new(Self { paths: config.clone(), current: ArcSwap::from_pointee(material) })))
    }

    pub(crate) fn current(&self) -> Arc<Material> {
        self.current.load_full()
    }

    /// The acceptor for new connections; none when the node has no certificate and serves plain text.
    pub(crate) fn acceptor(&self, visitors: Visitors) -> Option<TlsAcceptor> {
        self.current.load().acceptor(visitors)
    }

    /// Reloads changed files until the process ends.
    pub(crate) async fn watch_files(self: Arc<Self>, hangups: Signal) {
        follow_files("certificates", hangups, || self.reload_files()).await;
    }

    async fn reload_files(&self) -> anyhow::Result<()> {
        let files = read_files(&self.paths).await?;
        if !self.current.load().is_made_of(&files) {
            let material = Material::new(files, self.paths.client_auth)?;
            material.log_expiry();
            self.current.store(Arc::new(material));
        }
        Ok(())
    }
}

async fn read_files(config: &TlsConfig) -> anyhow::Result<PemFiles> {
    Ok(PemFiles {
        cert: PemFile::read("tls.cert_file", config.cert_file.as_deref()).await?,
        key: PemFile::read("tls.key_file", config.key_file.as_deref()).await?,
        ca: PemFile::read("tls.ca_file", config.ca_file.as_deref()).await?,
    })
}
