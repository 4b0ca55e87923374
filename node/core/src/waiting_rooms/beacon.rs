//! The client of a drand relay. The relay is not trusted: the public key and the schedule come from the configuration, and every
//! signature is checked.

use std::time::Duration;

use data_encoding::HEXLOWER_PERMISSIVE as HEX;
use earlybird_draw::Randomness;
use earlybird_draw::beacon::{Chain, SCHEME, verify_round};
use earlybird_engine::Timestamp;
use earlybird_proto::v1;
use http::{Request, StatusCode};
use http_body_util::{BodyExt as _, LengthLimitError, Limited};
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
    /// The known or configured key and schedule.
    chain: Chain,
    transport: Transport,
}

/// The beacon gave no usable response. The text names the URL and the cause.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{url}: {cause}")]
pub struct BeaconFault {
    url: String,
    /// For callers of the API, who must not see the URL: it may contain a key.
    pub(crate) cause: String,
    /// Whether the relay is down or busy. Otherwise it answers, and the configuration does not fit the answer.
    pub(super) is_outage: bool,
}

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
    pub fn new(url: &Url, chain: Chain, transport: Transport) -> Self {
        Self { url: url.as_str().trim_end_matches('/').to_owned(), chain, transport }
    }

    /// Checks that the relay serves the configured chain, with its schedule.
    ///
    /// # Errors
    /// The relay does not answer, or serves another chain.
    pub async fn check_relay(&self) -> Result<(), BeaconFault> {
        if ["/v2/chains/", "/v2/beacons/"].iter().any(|path| self.url.contains(path)) {
            let cause = "version 2 of drand's API is not supported; use the relay's address followed by the chain hash";
            return Err(self.fault("info", cause));
        }
        let (chain, served) = (&self.chain, self.fetch_chain().await?);
        if *chain == served {
            return Ok(());
        }
        let cause = format!(
            "the relay gives genesis_time {} and period {}, but the chain has {} and {}",
            served.genesis_s, served.period_s, chain.genesis_s, chain.period_s
        );
        Err(self.fault("info", cause))
    }

    /// The chain as the relay describes it, if it has the configured key.
    async fn fetch_chain(&self) -> Result<Chain, BeaconFault> {
        let info: ChainInfo = self.fetch_json("info").await?;
        if info.scheme != SCHEME {
            return Err(self
                .fault("info", format!("the scheme is {:?}, but only {SCHEME} is supported", info.scheme)));
        }
        if HEX.decode(info.public_key.as_bytes()).ok().as_ref() != Some(&self.chain.public_key) {
            return Err(self.fault("info", "the chain's public key is not waiting_rooms.beacon_public_key"));
        }
        Ok(Chain { genesis_s: info.genesis_time, period_s: info.period, ..self.chain.clone() })
    }

    /// Chooses the first round that is published at least ten seconds after this call returns. `now` is the time of the call.
    ///
    /// # Errors
    /// The relay does not answer, or serves another chain.
    pub async fn announce(&self, now: Timestamp) -> Result<v1::BeaconRound, BeaconFault> {
        let began = Instant::now();
        // An announcement cannot be taken back, so the relay must serve this chain first.
        self.fetch_chain().await?;
        let chain = self.chain.clone();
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
        let outage = |cause: String| BeaconFault { is_outage: true, ..self.fault(path, cause) };
        let call = async {
            let request = Request::get(format!("{}/{path}", self.url)).body(Body::empty());
            let request = request.map_err(|error| self.fault(path, error))?;
            let response = self
                .transport
                .clone()
                .oneshot(request)
                .await
                .map_err(|error| outage(describe_error(&error)))?;
            let status = response.status();
            if status != StatusCode::OK {
                let is_outage = status.is_server_error() || status == StatusCode::TOO_MANY_REQUESTS;
                return Err(BeaconFault {
                    is_outage,
                    ..self.fault(path, format!("the response is {status}"))
                });
            }
            let body = Limited::new(response.into_body(), RESPONSE_BYTES_MAX).collect().await;
            let body = body.map_err(|error| BeaconFault {
                is_outage: !error.is::<LengthLimitError>(),
                ..self.fault(path, format!("cannot read the response: {error}"))
            })?;
            serde_json::from_slice(&body.to_bytes())
                .map_err(|error| self.fault(path, format!("not a response of a drand relay: {error}")))
        };
        let result = timeout(CALL_TIMEOUT, call).await;
        result.unwrap_or_else(|_| Err(outage(format!("no response within {CALL_TIMEOUT:?}"))))
    }

    fn fault(&self, path: &str, cause: impl std::fmt::Display) -> BeaconFault {
        BeaconFault { url: format!("{}/{path}", self.url), cause: cause.to_string(), is_outage: false }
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
            Chain { public_key: TestBeacon::new(1).public_key(), genesis_s: 1_000, period_s: 3 },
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
    async fn a_relay_cannot_move_the_schedule() {
        let chain = Chain { public_key: TestBeacon::new(1).public_key(), genesis_s: 100, period_s: 3 };
        let beacon = Beacon { chain, ..relay_that_sends(&info(1, SCHEME)) };
        assert_eq!(beacon.announce(Timestamp(999_001)).await.unwrap().round, 305);
        let fault = beacon.check_relay().await.unwrap_err();
        assert!(!fault.is_outage && fault.cause.contains("genesis_time 1000"), "{fault}");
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
