//! Ports that no other test is given.

use std::net::{Ipv4Addr, SocketAddr};

use tokio::net::TcpSocket;

/// A port on which nobody listens yet, and its address. It is kept as long as the socket is, also while a server that listens there is down.
pub(crate) fn reserve_port() -> (TcpSocket, String) {
    let socket = TcpSocket::new_v4().expect("a socket");
    socket.set_reuseaddr(true).expect("a server may bind beside it");
    socket.bind(SocketAddr::from((Ipv4Addr::LOCALHOST, 0))).expect("a free port");
    let address = socket.local_addr().expect("an address").to_string();
    (socket, address)
}
