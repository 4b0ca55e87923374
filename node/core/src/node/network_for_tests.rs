//! Plain connections to the servers that a test starts.

use async_trait::async_trait;
use hyper_util::client::legacy::Client;
use hyper_util::rt::TokioExecutor;
use tonic::transport::Endpoint;
use url::Url;

use crate::cluster::Peers;
use crate::deliveries::ReceiverNetwork;
use crate::payments::ProviderPool;
use crate::runtime::transport::{Transport, TransportError, into_transport};

pub(crate) struct PlainNetwork;

#[async_trait]
impl Peers for PlainNetwork {
    fn connect(&self, address: &str) -> Result<Transport, TransportError> {
        let endpoint =
            Endpoint::from_shared(address.to_owned()).map_err(|error| TransportError(error.into()))?;
        Ok(into_transport(endpoint.connect_lazy()))
    }

    /// The nodes of these tests listen nowhere. A name says whether the node's machine is to refuse connections.
    async fn is_refused(&self, address: &str) -> bool {
        address.contains("refusing")
    }

    fn retain(&self, _: &dyn Fn(&str) -> bool) {}
}

#[async_trait]
impl ReceiverNetwork for PlainNetwork {
    async fn connect(&self, _: &Url, _: bool) -> anyhow::Result<Transport> {
        Ok(connect_plain())
    }
}

pub(crate) fn connect_provider(_: &ProviderPool) -> anyhow::Result<Transport> {
    Ok(connect_plain())
}

fn connect_plain() -> Transport {
    into_transport(Client::builder(TokioExecutor::new()).build_http())
}
