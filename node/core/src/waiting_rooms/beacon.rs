//! The client of a drand relay. The relay is not trusted: the public key comes from the configuration, and every signature is checked.

use std::time::Duration;

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use earlybird_draw::Randomness;
use earlybird_draw::beacon::{Chain, SCHEME, verify_round};
use earlybird_engine::Timestamp;
use earlybird_proto::v1;
use http::{Request, StatusCode};
use http_body_util::{BodyExt as _, Limited};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use tokio::time::{Instant, timeout};
use tonic::body::Body;
use tower::ServiceExt as _;
use url::Url;

use crate::runtime::transport::{Transport, describe_error};

/// The least time between an announcement and its round, in which buyers can see the announcement.
const NOTICE: Duration = Duration::from_secs(10);
const CALL_TIMEOUT: Duration = Duration::from_secs(3);
const RESPONSE_BYTES_MAX: usize = 16 * 1024;

#[derive(Clone)]
pub struct Beacon {
    /// The chain's URL, without a final slash.
    url: String,
    public_key: Vec<u8>,
    transport: Transport,
}

/// The beacon gave no usable response. The text names the URL and the cause.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct BeaconFault(String);

#[derive(Deserialize)]
struct ChainInfo {
    public_key: String,
    period: u64,
    genesis_time: u64,
    #[serde(rename = "schemeID", default)]
    scheme: String,
}

#[derive(Deserialize)]
struct PublishedRound {
    signature: String,
}

impl Beacon {
    pub fn new(url: &Url, public_key: Vec<u8>, transport: Transport) -> Self {
        Self { url: url.as_str().trim_end_matches('/').to_owned(), public_key, transport }
    }

    /// Chooses the first round that is published at least ten seconds after this call returns. `now` is the time of the call.
    ///
    /// # Errors
    /// The relay does not answer, or serves another chain.
    pub async fn announce(&self, now: Timestamp) -> Result<v1::BeaconRound, BeaconFault> {
        let began = Instant::now();
        let info: ChainInfo = self.fetch_json("info").await?;
        if info.scheme != SCHEME {
            return Err(self
                .fault("info", format!("the scheme is {:?}, but only {SCHEME} is supported", info.scheme)));
        }
        if HEX.decode(info.public_key.as_bytes()).ok().as_ref() != Some(&self.public_key) {
            return Err(self.fault("info", "the chain's public key is not waiting_rooms.beacon_public_key"));
        }
        let chain = Chain {
            public_key: self.public_key.clone(),
            genesis_s: info.genesis_time,
            period_s: info.period,
        };
        let earliest_ms = now.0 + (began.elapsed() + NOTICE).as_millis() as u64;
        let round = chain.first_round_from(earliest_ms.div_ceil(1_000));
        let seconds = i64::try_from(chain.time_of(round)).unwrap_or(i64::MAX);
        Ok(v1::BeaconRound {
            public_key: chain.public_key,
            round,
            round_time: Some(prost_types::Timestamp { seconds, nanos: 0 }),
            signature: Vec::new(),
        })
    }

    /// Fetches the signature of an announced round, and returns it with the round's randomness.
    ///
    /// # Errors
    /// The relay does not answer, has not published the round yet, or sends a signature that does not fit the announced key.
    pub async fn fetch(&self, round: &v1::BeaconRound) -> Result<(Vec<u8>, Randomness), BeaconFault> {
        let path = format!("public/{}", round.round);
        let published: PublishedRound = self.fetch_json(&path).await?;
        let signature = HEX.decode(published.signature.as_bytes());
        let signature = signature.map_err(|_| self.fault(&path, "the signature is not hexadecimal"))?;
        let randomness = verify_round(&round.public_key, round.round, &signature);
        Ok((signature, randomness.map_err(|error| self.fault(&path, error))?))
    }

    async fn fetch_json<T: DeserializeOwned>(&self, path: &str) -> Result<T, BeaconFault> {
        let call = async {
            let request = Request::get(format!("{}/{path}", self.url)).body(Body::empty());
            let request = request.map_err(|error| error.to_string())?;
            let response =
                self.transport.clone().oneshot(request).await.map_err(|error| describe_error(&error))?;
            if response.status() != StatusCode::OK {
                return Err(format!("the response is {}", response.status()));
            }
            let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await;
            let body = body.map_err(|error| format!("cannot read the response: {error}"))?.to_bytes();
            serde_json::from_slice(&body).map_err(|error| format!("not a response of a drand relay: {error}"))
        };
        let result = timeout(CALL_TIMEOUT, call).await;
        let result = result.unwrap_or_else(|_| Err(format!("no response within {CALL_TIMEOUT:?}")));
        result.map_err(|cause| self.fault(path, cause))
    }

    fn fault(&self, path: &str, cause: impl std::fmt::Display) -> BeaconFault {
        BeaconFault(format!("{}/{path}: {cause}", self.url))
    }
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use earlybird_draw::testing::TestBeacon;
    use serde_json::json;

    use super::*;
    use crate::runtime::transport::into_transport;

    /// A client with the key of beacon 1, whose relay sends `body` for every path.
    fn relay_that_sends(body: &dyn ToString) -> Beacon {
        let body = body.to_string();
        let relay = tower::service_fn(move |_| {
            std::future::ready(Ok::<_, Infallible>(http::Response::new(http_body_util::Full::new(
                bytes::Bytes::from(body.clone()),
            ))))
        });
        Beacon::new(
            &"http://127.0.0.1/chain/".parse().unwrap(),
            TestBeacon::new(1).public_key(),
            into_transport(relay),
        )
    }

    fn info(beacon: u8, scheme: &str) -> serde_json::Value {
        let key = HEX.encode(&TestBeacon::new(beacon).public_key());
        json!({ "public_key": key, "period": 3, "genesis_time": 1_000, "schemeID": scheme })
    }

    #[tokio::test]
    async fn the_announced_round_is_at_least_ten_seconds_ahead() {
        for (now, round, time) in [(999_001, 5, 1_012), (1_002_001, 6, 1_015)] {
            let announced = relay_that_sends(&info(1, SCHEME)).announce(Timestamp(now)).await.unwrap();
            assert_eq!((announced.round, announced.round_time.unwrap().seconds), (round, time));
        }
    }

    #[tokio::test]
    async fn another_chain_or_server_is_named() {
        for (body, cause) in [
            (info(2, SCHEME).to_string(), "is not waiting_rooms.beacon_public_key"),
            (info(1, "pedersen-bls-chained").to_string(), "only bls-unchained-g1-rfc9380"),
            ("<html>".to_owned(), "http://127.0.0.1/chain/info: not a response of a drand relay"),
        ] {
            let fault = relay_that_sends(&body).announce(Timestamp(0)).await.unwrap_err().to_string();
            assert!(fault.contains(cause), "{fault}");
        }
    }

    #[tokio::test]
    async fn only_the_signature_of_the_announced_round_is_accepted() {
        let signer = TestBeacon::new(1);
        let announced = v1::BeaconRound { public_key: signer.public_key(), round: 5, ..Default::default() };
        let relay = |round| relay_that_sends(&json!({ "signature": HEX.encode(&signer.sign(round)) }));
        assert_eq!(relay(5).fetch(&announced).await.unwrap().0, signer.sign(5));
        let fault = relay(4).fetch(&announced).await.unwrap_err().to_string();
        assert!(fault.contains("not the beacon's signature of round 5"), "{fault}");
    }
}
