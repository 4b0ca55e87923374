//! The ports of a node. All are bound at its start, but those of the API take connections only once they listen.

use std::net::SocketAddr;

use anyhow::Context as _;
use earlybird_core::config::Config;
use tokio::net::{TcpListener, TcpSocket};

use super::ready_file::Addresses;

/// The same as in `TcpListener::bind`.
const BACKLOG: u32 = 128;

pub(super) struct Ports {
    pub(super) http: TcpListener,
    pub(super) api: ApiPorts<BoundPort>,
}

pub(super) struct ApiPorts<Port = TcpListener> {
    pub(super) grpc: Port,
    pub(super) browsers: Option<Port>,
    pub(super) console: Option<Port>,
}

/// A port that still refuses connections.
pub(super) struct BoundPort {
    socket: TcpSocket,
    address: SocketAddr,
    /// The setting that names it.
    key: &'static str,
}

impl Ports {
    pub(super) fn bind(config: &Config) -> anyhow::Result<Self> {
        let bind_optional =
            |address: Option<_>, key| address.map(|address| BoundPort::bind(address, key)).transpose();
        Ok(Self {
            http: BoundPort::bind(config.http.listen, "http.listen")?.listen()?,
            api: ApiPorts {
                grpc: BoundPort::bind(config.grpc.listen, "grpc.listen")?,
                browsers: bind_optional(config.browsers.listen, "browsers.listen")?,
                console: bind_optional(config.console.listen, "console.listen")?,
            },
        })
    }

    pub(super) fn addresses(&self) -> anyhow::Result<Addresses> {
        Ok(Addresses {
            grpc: self.api.grpc.address,
            http: self.http.local_addr()?,
            browsers: self.api.browsers.as_ref().map(|port| port.address),
            console: self.api.console.as_ref().map(|port| port.address),
        })
    }
}

impl ApiPorts<BoundPort> {
    pub(super) fn listen(self) -> anyhow::Result<ApiPorts> {
        Ok(ApiPorts {
            grpc: self.grpc.listen()?,
            browsers: self.browsers.map(BoundPort::listen).transpose()?,
            console: self.console.map(BoundPort::listen).transpose()?,
        })
    }
}

impl BoundPort {
    /// Fails if another socket listens there.
    fn bind(address: SocketAddr, key: &'static str) -> anyhow::Result<Self> {
        let bind = || -> std::io::Result<Self> {
            let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
            // The connections of the node's last run may still be closing.
            socket.set_reuseaddr(true)?;
            socket.bind(address)?;
            Ok(Self { address: socket.local_addr()?, socket, key })
        };
        bind().with_context(|| format!("{key}: cannot listen on {address}"))
    }

    fn listen(self) -> anyhow::Result<TcpListener> {
        let Self { socket, address, key } = self;
        socket.listen(BACKLOG).with_context(|| format!("{key}: cannot listen on {address}"))
    }
}
