//! The connection to a node.

use std::path::{Path, PathBuf};
use std::time::Duration;

use earlybird_proto::call_unary;
use earlybird_proto::methods::Rpc;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::cluster_client::ClusterClient;
use earlybird_proto::v1::members_client::MembersClient;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint, Identity};
use tonic::{Request, Status};

use crate::cli::Connection;
use crate::credential_file::read_file;
use crate::failure::{Failure, with_causes};

/// A node that has not answered a ping for so long is gone, also while a long call is under way.
const PING_INTERVAL: Duration = Duration::from_secs(10);

/// A connection to one node.
pub(crate) struct Node {
    channel: Channel,
    /// As it was at first.
    token: Option<MetadataValue<Ascii>>,
    token_file: Option<PathBuf>,
    timeout: Duration,
}

impl Node {
    pub(crate) async fn connect(connection: &Connection) -> Result<Self, Failure> {
        let Connection { endpoint: url, timeout, .. } = connection;
        let token_file = connection.token_file.clone();
        let token = token_file.as_deref().map(read_token).transpose()?;
        let mut endpoint = endpoint(url)?
            .connect_timeout(*timeout)
            .http2_keep_alive_interval(PING_INTERVAL)
            .keep_alive_timeout(*timeout);
        if let Some(tls) = read_tls(connection)? {
            endpoint = endpoint.tls_config(tls).map_err(|error| Failure::usage(with_causes(&error)))?;
        }
        // The time-out of the connection does not include that of TLS.
        match tokio::time::timeout(*timeout, endpoint.connect()).await {
            Ok(Ok(channel)) => Ok(Self { channel, token, token_file, timeout: *timeout }),
            Ok(Err(error)) => {
                Err(Failure::Unreachable(format!("cannot reach {url}: {}", with_causes(&error))))
            }
            Err(_) => Err(Failure::Unreachable(format!("cannot reach {url}: no answer"))),
        }
    }

    /// Calls a unary method that is answered soon or never.
    pub(crate) async fn call<R: Rpc>(&self, message: R) -> Result<R::Response, Status> {
        let mut request = self.patient(message);
        request.set_timeout(self.timeout);
        call_unary(self.channel.clone(), request).await
    }

    /// Calls a unary method whose answer takes as long as it takes.
    pub(crate) async fn call_patiently<R: Rpc>(&self, message: R) -> Result<R::Response, Status> {
        call_unary(self.channel.clone(), self.patient(message)).await
    }

    /// The service of the cluster.
    pub(crate) fn cluster(&self) -> ClusterClient<Channel> {
        ClusterClient::new(self.channel.clone())
    }

    /// The service of venues and performances.
    pub(crate) fn catalog(&self) -> CatalogClient<Channel> {
        CatalogClient::new(self.channel.clone())
    }

    /// The service of what has happened.
    pub(crate) fn changes(&self) -> ChangesClient<Channel> {
        ChangesClient::new(self.channel.clone())
    }

    /// The service of members.
    pub(crate) fn members(&self) -> MembersClient<Channel> {
        MembersClient::new(self.channel.clone())
    }

    /// A request whose answer takes as long as it takes.
    pub(crate) fn patient<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        if let Some(token) = self.newest_token() {
            request.metadata_mut().insert("authorization", token);
        }
        request
    }

    /// The token that is in the file by now, since some commands go on for longer than one is good. A pipe can be read only once.
    fn newest_token(&self) -> Option<MetadataValue<Ascii>> {
        let file = self.token_file.as_deref().filter(|path| path.is_file());
        file.and_then(|path| read_token(path).ok()).or_else(|| self.token.clone())
    }
}

fn endpoint(url: &str) -> Result<Endpoint, Failure> {
    if !url.starts_with("http://") && !url.starts_with("https://") {
        return Err(Failure::usage(format!(
            "--endpoint {url}: an address such as http://host:50051 is needed"
        )));
    }
    Endpoint::from_shared(url.to_owned())
        .map_err(|error| Failure::usage(format!("--endpoint {url}: {error}")))
}

fn read_token(path: &Path) -> Result<MetadataValue<Ascii>, Failure> {
    let token = read_file("--token-file", path)?;
    let token = String::from_utf8_lossy(&token);
    let token = Some(token.trim()).filter(|token| !token.is_empty());
    let bearer = token.and_then(|token| format!("Bearer {token}").parse::<MetadataValue<Ascii>>().ok());
    let mut bearer =
        bearer.ok_or_else(|| Failure::usage(format!("--token-file {}: not a token", path.display())))?;
    bearer.set_sensitive(true);
    Ok(bearer)
}

/// What TLS is to be like; none for an endpoint without it.
fn read_tls(connection: &Connection) -> Result<Option<ClientTlsConfig>, Failure> {
    let files = [&connection.ca_file, &connection.cert_file, &connection.key_file];
    if !connection.endpoint.starts_with("https://") {
        if files.iter().any(|file| file.is_some()) {
            return Err(Failure::usage("certificates need an --endpoint that begins with https://"));
        }
        return Ok(None);
    }
    let mut tls = ClientTlsConfig::new();
    tls = match &connection.ca_file {
        Some(path) => tls.ca_certificate(Certificate::from_pem(read_file("--ca-file", path)?)),
        None => tls.with_native_roots(),
    };
    match (&connection.cert_file, &connection.key_file) {
        (Some(certificate), Some(key)) => {
            let identity =
                Identity::from_pem(read_file("--cert-file", certificate)?, read_file("--key-file", key)?);
            Ok(Some(tls.identity(identity)))
        }
        (None, None) => Ok(Some(tls)),
        _ => Err(Failure::usage("--cert-file and --key-file belong together")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_request_has_the_token_that_is_in_the_file_by_then() {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("token");
        std::fs::write(&file, "first\n").expect("a file");
        let node = Node {
            channel: Endpoint::from_static("http://127.0.0.1:1").connect_lazy(),
            token: Some(read_token(&file).expect("a token")),
            token_file: Some(file.clone()),
            timeout: PING_INTERVAL,
        };
        for (written, sent) in [
            ("first", "Bearer first"),
            ("second", "Bearer second"),
            ("", "Bearer first"),
            ("\u{feff}marked\r\n", "Bearer marked"),
        ] {
            std::fs::write(&file, written).expect("a file");
            let request = node.patient(());
            assert_eq!(request.metadata().get("authorization").expect("a token"), sent);
        }
    }
}
