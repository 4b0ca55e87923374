//! A simulator on a port.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::SystemTime;

use provider_sim::{Server, to_milliseconds};

use crate::{Options, Provider, build_router};

/// Dropped, it stops at once.
pub struct Simulator {
    provider: Arc<Provider>,
    server: Server,
}

impl Simulator {
    /// Port 0 is any that is free.
    ///
    /// # Errors
    /// The behaviour is out of range, or the address cannot be listened on.
    pub async fn start(listen: SocketAddr, options: Options) -> anyhow::Result<Self> {
        let read_clock = || to_milliseconds(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default());
        let provider = Provider::start(options, read_clock).map_err(anyhow::Error::msg)?;
        Ok(Self { server: Server::start(listen, build_router(&provider)).await?, provider })
    }

    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.server.address()
    }

    /// The base URL, without `/v1`.
    #[must_use]
    pub fn url(&self) -> String {
        format!("http://{}", self.address())
    }

    #[must_use]
    pub fn provider(&self) -> &Arc<Provider> {
        &self.provider
    }
}
