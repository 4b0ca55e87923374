//! A TCP relay on loopback that can be cut. While it is cut, connections stay open and carry nothing.

use std::net::SocketAddr;

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

/// It ends with the value.
#[derive(Debug)]
pub struct Cable {
    pub address: SocketAddr,
    is_cut: watch::Sender<bool>,
}

impl Cable {
    /// # Errors
    /// When no port is free.
    pub async fn to(port: u16) -> anyhow::Result<Self> {
        let listener = TcpListener::bind("127.0.0.1:0").await?;
        let (address, (is_cut, mut state)) = (listener.local_addr()?, watch::channel(false));
        let shared = state.clone();
        tokio::spawn(async move {
            let accept = async {
                while let Ok((client, _)) = listener.accept().await {
                    tokio::spawn(relay(client, port, shared.clone()));
                }
            };
            tokio::select! {
                () = accept => {}
                _ = state.wait_for(|_| false) => {}
            }
        });
        Ok(Self { address, is_cut })
    }

    /// Mending the cable closes the connections that it has held up.
    pub fn set_cut(&self, is_cut: bool) {
        self.is_cut.send_replace(is_cut);
    }
}

async fn relay(mut client: TcpStream, port: u16, mut is_cut: watch::Receiver<bool>) -> std::io::Result<()> {
    let mut server = TcpStream::connect(("127.0.0.1", port)).await?;
    client.set_nodelay(true)?;
    server.set_nodelay(true)?;
    tokio::select! {
        biased;
        _ = is_cut.wait_for(|is_cut| *is_cut) => {}
        copied = tokio::io::copy_bidirectional(&mut client, &mut server) => return copied.map(drop),
    }
    drop(is_cut.wait_for(|is_cut| !is_cut).await);
    Ok(())
}
