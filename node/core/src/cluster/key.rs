//! The secret key that the nodes of a cluster share, and the proof by which they know each other.
//!
//! A call to another node has a signature of its method, its token, the time, its number, and the node that it is for. Who reads
//! that on a link without TLS has neither the key nor another call, and cannot make the same one again.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::Context as _;
use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use http::header::AUTHORIZATION;
use http::{HeaderValue, Request};
use ring::hmac;
use secrecy::{ExposeSecret as _, SecretString};

use super::seen_calls::SeenCalls;
use crate::config::read_exact_secret;
use crate::runtime::clock::Clock;

/// The header with the proof: the run of the calling node, the number of its call, the time in milliseconds since 1970, and the
/// signature, with dots between them.
const PROOF_HEADER: &str = "earlybird-cluster-call";

/// How old a proof may be. After a step of the store's clock, two nodes differ by it until both have read that clock again.
const PROOF_AGE_MS_MAX: u64 = 15 * 60 * 1000;

/// The fewest bytes of a key: shorter ones can be guessed.
const KEY_BYTES_MIN: usize = 16;

/// The key of a cluster, as one of its nodes has it.
#[derive(Clone, derive_more::Debug)]
#[debug("ClusterKey")]
pub struct ClusterKey(Arc<Member>);

struct Member {
    signing: hmac::Key,
    clock: Arc<Clock>,
    /// By which other nodes call this one.
    address: Box<str>,
    /// Tells this run of the node from all others.
    run: u64,
    calls_signed: AtomicU64,
    seen: SeenCalls,
}

/// What a node proves with a call.
struct Call {
    run: u64,
    number: u64,
    made_at_ms: u64,
}

impl ClusterKey {
    /// `address` is the one by which other nodes call this one.
    ///
    /// # Errors
    /// When the key is too short, or is not one line of text. The text says so.
    pub fn new(secret: &SecretString, address: &str, clock: Arc<Clock>) -> Result<Self, String> {
        if secret.expose_secret().len() < KEY_BYTES_MIN {
            return Err(format!("a key of at least {KEY_BYTES_MIN} bytes is needed"));
        }
        if secret.expose_secret().contains(|letter: char| letter.is_ascii_control() && letter != '\t') {
            return Err("the key must be text without control characters".to_owned());
        }
        let signing = hmac::Key::new(hmac::HMAC_SHA256, secret.expose_secret().as_bytes());
        Ok(Self(Arc::new(Member {
            signing,
            run: clock.machine().draw_u64(),
            clock,
            address: address.into(),
            calls_signed: AtomicU64::new(0),
            seen: SeenCalls::new(Duration::from_millis(2 * PROOF_AGE_MS_MAX)),
        })))
    }

    /// Reads the key from the file that `cluster.key_file` names.
    pub fn read(path: &Path, address: &str, clock: &Arc<Clock>) -> anyhow::Result<Self> {
        let read =
            || Self::new(&read_exact_secret(path)?, address, Arc::clone(clock)).map_err(anyhow::Error::msg);
        read().with_context(|| format!("cluster.key_file {}", path.display()))
    }

    /// A secret that all nodes of the cluster have, and that tells nothing of the key. `purpose` begins with a letter, which no
    /// proof does.
    pub fn derive_key(&self, purpose: &str) -> [u8; 32] {
        let mut secret = [0; 32];
        secret.copy_from_slice(hmac::sign(&self.0.signing, purpose.as_bytes()).as_ref());
        secret
    }

    /// Has a request prove to the node at `address` that a node of the cluster sends it.
    pub fn sign_request<B>(&self, request: &mut Request<B>, address: &str) {
        let member = &self.0;
        let number = member.calls_signed.fetch_add(1, Ordering::Relaxed) + 1;
        let call = Call { run: member.run, number, made_at_ms: member.clock.store_time().0 };
        let signature = hmac::sign(&member.signing, &signed_text(request, &call, address));
        let Call { run, number, made_at_ms } = call;
        let proof = format!("{run}.{number}.{made_at_ms}.{}", URL_SAFE_NO_PAD.encode(signature));
        // Digits, letters and dots can always be sent.
        if let Ok(proof) = HeaderValue::from_str(&proof) {
            request.headers_mut().insert(PROOF_HEADER, proof);
        }
    }

    /// Whether a request comes from a node of the cluster. A proof is accepted once.
    pub fn accept_proof<B>(&self, request: &Request<B>) -> bool {
        let member = &self.0;
        let proof = request.headers().get(PROOF_HEADER).and_then(|proof| read_proof(proof.as_bytes()));
        proof.is_some_and(|(call, signature)| {
            let signed = signed_text(request, &call, &member.address);
            self.is_recent(call.made_at_ms)
                && hmac::verify(&member.signing, &signed, &signature).is_ok()
                && member.seen.record_call(call.run, call.number)
        })
    }

    fn is_recent(&self, made_at_ms: u64) -> bool {
        self.0.clock.store_time().0.abs_diff(made_at_ms) <= PROOF_AGE_MS_MAX
    }
}

fn read_proof(proof: &[u8]) -> Option<(Call, Vec<u8>)> {
    let mut parts = std::str::from_utf8(proof).ok()?.splitn(4, '.');
    let mut number = || parts.next()?.parse().ok();
    let call = Call { run: number()?, number: number()?, made_at_ms: number()? };
    Some((call, URL_SAFE_NO_PAD.decode(parts.next()?).ok()?))
}

/// What a proof is a signature of. Neither an address, nor a path, nor a header has a line break.
fn signed_text<B>(request: &Request<B>, call: &Call, address: &str) -> Vec<u8> {
    let Call { run, number, made_at_ms } = call;
    let token = request.headers().get(AUTHORIZATION).map_or(&b""[..], HeaderValue::as_bytes);
    let path = request.uri().path();
    [format!("{run}\n{number}\n{made_at_ms}\n{address}\n{path}\n").as_bytes(), token].concat()
}

#[cfg(test)]
mod tests {
    use super::*;

    const HERE: &str = "http://node-1:50051";

    fn key_at(text: &str, address: &str) -> Result<ClusterKey, String> {
        ClusterKey::new(&text.into(), address, Arc::new(Clock::unsynchronised()))
    }

    fn key(text: &str) -> ClusterKey {
        key_at(text, HERE).expect("a key")
    }

    fn call(path: &str, token: &'static str) -> Request<()> {
        Request::builder().uri(path).header(AUTHORIZATION, token).body(()).expect("a request")
    }

    #[test]
    fn key_may_be_text_in_any_script() {
        assert_eq!(key_at("모든 노드가 함께 쓰는 열쇠", HERE).err(), None);
    }

    #[test]
    fn a_node_is_known_by_what_it_has_signed() {
        let (caller, ours) = (key("a key that all nodes share"), key("a key that all nodes share"));
        let mut request = call("/Peer/ReadAhead", "ann's");
        assert!(!ours.accept_proof(&request));
        caller.sign_request(&mut request, HERE);
        assert!(!key("a key of another cluster").accept_proof(&request));
        assert!(!format!("{ours:?}").contains("all nodes"), "the key is not logged");
        assert_eq!(request.headers().len(), 2, "nor sent: {request:?}");

        // The proof is good for this call alone, at this node, once, and not for long.
        let proof = request.headers()[PROOF_HEADER].clone();
        for (mut stolen, is_good) in [
            (call("/Peer/TakeOver", "ann's"), false),
            (call("/Peer/ReadAhead", "bob's"), false),
            (call("/Peer/ReadAhead", "ann's"), true),
            (call("/Peer/ReadAhead", "ann's"), false),
        ] {
            stolen.headers_mut().insert(PROOF_HEADER, proof.clone());
            assert_eq!(ours.accept_proof(&stolen), is_good, "{stolen:?}");
        }
        let elsewhere = key_at("a key that all nodes share", "http://node-2:50051").expect("a key");
        assert!(!elsewhere.accept_proof(&request));
        let late = Call { run: 7, number: 1, made_at_ms: ours.0.clock.now().0 + PROOF_AGE_MS_MAX + 60_000 };
        let signature = hmac::sign(&ours.0.signing, &signed_text(&request, &late, HERE));
        let late = format!("7.1.{}.{}", late.made_at_ms, URL_SAFE_NO_PAD.encode(signature));
        request.headers_mut().insert(PROOF_HEADER, late.parse().expect("a header"));
        assert!(!ours.accept_proof(&request));
    }

    /// One of them was started after a step of the store's clock, whose deadlines the other follows for hours.
    #[test]
    fn nodes_know_each_other_after_a_step_of_the_stores_clock() {
        let (slow, new) = (key("a key that all nodes share"), key("a key that all nodes share"));
        slow.0.clock.advance(Duration::from_secs(3_600));
        for (caller, called) in [(&slow, &new), (&new, &slow)] {
            let mut request = call("/Peer/TakeOver", "ann's");
            caller.sign_request(&mut request, HERE);
            assert!(called.accept_proof(&request));
        }
    }

    #[test]
    fn a_key_that_cannot_serve_is_refused() {
        for bad in ["", "fifteen bytes..", "sixteen bytes\nand a line"] {
            assert!(key_at(bad, HERE).is_err(), "{bad:?}");
        }
    }
}
