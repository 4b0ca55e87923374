//! Tokens in, callers or refusals out.

use std::io::Write;
use std::sync::{Arc, LazyLock};

use base64::Engine as _;
use base64::engine::general_purpose::{STANDARD, URL_SAFE_NO_PAD};
use earlybird_core::config::AuthConfig;
use earlybird_core::runtime::clock::Clock;
use http::HeaderMap;
use ring::rand::SystemRandom;
use ring::rsa::{KeyPair, PublicKeyComponents};
use ring::{hmac, signature};
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use tonic::Code;
use tonic_types::StatusExt as _;

use super::*;

const SECRET: &[u8] = b"a secret of more than thirty-two bytes";

/// The key that signs RS256 tokens here. It is a file since `ring` makes none.
static RSA_KEY: LazyLock<KeyPair> =
    LazyLock::new(|| KeyPair::from_der(include_bytes!("rsa-key-of-tests.der")).unwrap());

/// A signed token with this header and these claims.
fn sign(header: &Value, claims: &Value, sign: impl FnOnce(&[u8]) -> Vec<u8>) -> String {
    let [header, claims] = [header, claims].map(|part| URL_SAFE_NO_PAD.encode(part.to_string()));
    let signed = format!("{header}.{claims}");
    let signature = URL_SAFE_NO_PAD.encode(sign(signed.as_bytes()));
    format!("{signed}.{signature}")
}

pub(crate) fn sign_hs256(header: &Value, claims: &Value, secret: &[u8]) -> String {
    let key = hmac::Key::new(hmac::HMAC_SHA256, secret);
    sign(header, claims, |message| hmac::sign(&key, message).as_ref().to_vec())
}

fn file(bytes: &[u8]) -> NamedTempFile {
    let mut file = NamedTempFile::new().unwrap();
    file.write_all(bytes).unwrap();
    file
}

fn jwks(ids: &[&str]) -> NamedTempFile {
    let public = PublicKeyComponents::<Vec<u8>>::from(RSA_KEY.public());
    let [n, e] = [public.n, public.e].map(|number| URL_SAFE_NO_PAD.encode(number));
    let keys: Vec<Value> = ids.iter().map(|id| json!({"kty": "RSA", "kid": id, "n": n, "e": e})).collect();
    file(json!({ "keys": keys }).to_string().as_bytes())
}

fn config() -> AuthConfig {
    AuthConfig {
        enabled: true,
        issuer: "https://login".into(),
        audience: "seats".into(),
        ..AuthConfig::default()
    }
}

fn verifier() -> Verifier {
    let (secret, keys) = (file(&[SECRET, b"\n"].concat()), jwks(&["k1", "k2"]));
    verifier_with(&AuthConfig {
        hs256_secret_file: Some(secret.path().into()),
        jwks_file: Some(keys.path().into()),
        ..config()
    })
}

fn verifier_with(config: &AuthConfig) -> Verifier {
    Verifier::new(config, TokenKeys::read(config).unwrap(), Arc::new(Clock::unsynchronised()))
}

fn now_s() -> u64 {
    Clock::unsynchronised().now().0 / 1000
}

fn claims() -> Value {
    json!({"sub": "alice", "iss": "https://login", "aud": "seats", "exp": now_s() + 60, "roles": ["buyer"]})
}

fn with(name: &str, value: Value) -> Value {
    let mut claims = claims();
    claims[name] = value;
    claims
}

fn hs256(claims: &Value) -> String {
    sign_hs256(&json!({"alg": "HS256"}), claims, SECRET)
}

fn rs256(kid: Option<&str>) -> String {
    sign_rs256(kid, &claims())
}

fn sign_rs256(kid: Option<&str>, claims: &Value) -> String {
    sign(&json!({"alg": "RS256", "kid": kid}), claims, |message| {
        let mut signature = vec![0; RSA_KEY.public().modulus_len()];
        RSA_KEY.sign(&signature::RSA_PKCS1_SHA256, &SystemRandom::new(), message, &mut signature).unwrap();
        signature
    })
}

fn authorization(value: &str) -> HeaderMap {
    HeaderMap::from_iter([(http::header::AUTHORIZATION, value.parse().unwrap())])
}

pub(crate) fn bearer(token: &str) -> HeaderMap {
    authorization(&format!("Bearer {token}"))
}

fn call(verifier: &Verifier, value: &str) -> Result<Caller, Status> {
    verifier.authenticate(&authorization(value), &FailedChecks::default())
}

#[track_caller]
fn refused(token: &str, code: Code, message: &str) {
    let status = call(&verifier(), &format!("Bearer {token}")).unwrap_err();
    assert_eq!((status.code(), status.message()), (code, message));
    let reason =
        if code == Code::Unauthenticated { Reason::Unauthenticated } else { Reason::PermissionDenied };
    assert_eq!(status.get_details_error_info().unwrap().reason, reason);
}

#[test]
fn good_tokens_are_taken() {
    let verifier = verifier();
    for token in [hs256(&claims()), rs256(Some("k1")), rs256(Some("k2"))] {
        call(&verifier, &format!("Bearer {token}")).unwrap().may_act_for("alice").unwrap();
        call(&verifier, &format!("bearer {token}")).unwrap();
    }
    call(&verifier, &format!("Bearer {}", hs256(&with("roles", json!("bff")))))
        .unwrap()
        .require_bff()
        .unwrap();
    call(&verifier, &format!("Bearer {}", hs256(&with("aud", json!(["x", "seats"]))))).unwrap();
    // Within the leeway of ten seconds.
    call(&verifier, &format!("Bearer {}", hs256(&with("exp", json!(now_s() - 3))))).unwrap();
}

#[test]
fn claims_that_do_not_fit_are_refused() {
    let refused = |claims: Value, message| refused(&hs256(&claims), Code::Unauthenticated, message);
    refused(with("exp", json!(now_s() - 60)), "the token has expired");
    refused(with("nbf", json!(now_s() + 60)), "the token is not valid yet");
    refused(with("iss", json!("https://other")), "the token has another issuer");
    refused(with("aud", json!("other")), "the token is for another audience");
    for claim in ["exp", "iss", "aud"] {
        let mut claims = claims();
        claims.as_object_mut().unwrap().remove(claim);
        refused(claims, "the token lacks one of exp, iss, aud and sub");
    }
    refused(json!({"roles": 1}), "the token is malformed");
}

#[test]
fn what_a_node_sends_on_may_have_expired_but_nothing_else() {
    let forwarded = |claims: &Value| {
        let headers = bearer(&hs256(claims));
        verifier().authenticate_forwarded(&headers).map(drop).map_err(|status| status.message().to_owned())
    };
    assert_eq!(forwarded(&with("exp", json!(now_s() - 60))), Ok(()));
    assert_eq!(forwarded(&with("aud", json!("other"))), Err("the token is for another audience".to_owned()));
    assert_eq!(forwarded(&with("nbf", json!(now_s() + 60))), Err("the token is not valid yet".to_owned()));
}

#[test]
fn a_token_without_a_known_role_is_denied() {
    let message = "the token's roles hold none of buyer, bff, cashier and admin";
    refused(&hs256(&with("roles", json!(["root"]))), Code::PermissionDenied, message);
    refused(&hs256(&with("roles", json!([]))), Code::PermissionDenied, message);
}

#[test]
fn a_token_may_name_an_organiser() {
    let organiser_of = |claims: Value| {
        let caller = call(&verifier(), &format!("Bearer {}", hs256(&claims))).unwrap();
        caller.organiser().map(str::to_owned)
    };
    assert_eq!(organiser_of(claims()), None);
    for claim in ["organiser", "organizer"] {
        assert_eq!(organiser_of(with(claim, json!("blue-square"))).as_deref(), Some("blue-square"));
    }
    // What is wrong must not open what is of all organisers.
    let message = "the token's organiser is not a valid organiser name";
    for wrong in ["", "Blue", "blue--square"] {
        refused(&hs256(&with("organiser", json!(wrong))), Code::PermissionDenied, message);
    }
    for wrong in [json!(null), json!(["blue"]), json!(7)] {
        refused(&hs256(&with("organiser", wrong)), Code::Unauthenticated, "the token is malformed");
    }
}

#[test]
fn algorithms_cannot_be_confused() {
    let accepted = "the token's algorithm is not accepted";
    // Unsigned.
    let none = sign(&json!({"alg": "none", "typ": "JWT"}), &claims(), |_| Vec::new());
    refused(&none, Code::Unauthenticated, "the token is malformed");
    // Signed with the public key as if it were a secret.
    let public = RSA_KEY.public().as_ref();
    let base64 = STANDARD.encode(public);
    let lines: Vec<&str> =
        base64.as_bytes().chunks(64).map(|line| std::str::from_utf8(line).unwrap()).collect();
    let pem = format!("-----BEGIN RSA PUBLIC KEY-----\n{}\n-----END RSA PUBLIC KEY-----\n", lines.join("\n"));
    for key in [public.to_vec(), pem.into_bytes(), std::fs::read(jwks(&["k1"]).path()).unwrap()] {
        let token = sign_hs256(&json!({"alg": "HS256", "kid": "k1"}), &claims(), &key);
        refused(&token, Code::Unauthenticated, "the token's signature is wrong");
    }
    // An algorithm of the same family.
    let token = sign_hs256(&json!({"alg": "HS512"}), &claims(), SECRET);
    refused(&token, Code::Unauthenticated, accepted);
    // A signature of another token.
    let (good, other) = (hs256(&claims()), hs256(&with("sub", json!("bob"))));
    let forged = format!("{}.{}", good.rsplit_once('.').unwrap().0, other.rsplit_once('.').unwrap().1);
    refused(&forged, Code::Unauthenticated, "the token's signature is wrong");

    // With one kind of key alone, the other kind of token is refused.
    let keys = jwks(&["k1"]);
    let only_rsa = verifier_with(&AuthConfig { jwks_file: Some(keys.path().into()), ..config() });
    assert_eq!(call(&only_rsa, &format!("Bearer {}", hs256(&claims()))).unwrap_err().message(), accepted);
    call(&only_rsa, &format!("Bearer {}", rs256(None))).unwrap();
}

#[test]
fn a_key_is_chosen_by_its_id() {
    refused(&rs256(Some("k3")), Code::Unauthenticated, "the token's kid is not known");
    refused(&rs256(None), Code::Unauthenticated, "the token's kid is not known");
}

/// It has a key for encryption beside the one for signatures, and gives everybody some roles of its own.
#[test]
fn tokens_of_keycloak_are_taken() {
    let public = PublicKeyComponents::<Vec<u8>>::from(RSA_KEY.public());
    let [n, e] = [public.n, public.e].map(|number| URL_SAFE_NO_PAD.encode(number));
    let key = |kid: &str, algorithm: &str, purpose: &str| {
        json!({
            "kid": kid, "kty": "RSA", "alg": algorithm, "use": purpose, "x5c": ["MIIC"], "x5t": "t", "x5t#S256": "s",
            "n": n, "e": e,
        })
    };
    let keys = json!({"keys": [key("k1", "RSA-OAEP", "enc"), key("k2", "RS256", "sig")]});
    let keys = file(keys.to_string().as_bytes());
    let verifier = verifier_with(&AuthConfig { jwks_file: Some(keys.path().into()), ..config() });
    let claims = with("roles", json!(["default-roles-tickets", "offline_access", "bff"]));
    call(&verifier, &format!("Bearer {}", sign_rs256(Some("k2"), &claims))).unwrap().require_bff().unwrap();
}

#[test]
fn headers_that_hold_no_token_are_refused() {
    let verifier = verifier();
    assert_eq!(
        verifier.authenticate(&HeaderMap::new(), &FailedChecks::default()).unwrap_err().message(),
        "no authorization header"
    );
    for header in ["", "Bearer", "Bearer ", "Basic x", &format!("Bearer {}", "x".repeat(9000))] {
        let status = call(&verifier, header).unwrap_err();
        assert_eq!(status.message(), "the authorization header must be: Bearer <token>");
    }
    assert_eq!(call(&verifier, "Bearer a.b").unwrap_err().message(), "the token is malformed");
}

#[test]
fn roles_decide() {
    let buyer = Caller::new("alice", [Role::Buyer]);
    buyer.may_act_for("alice").unwrap();
    for refused in [buyer.may_act_for("bob"), buyer.require_bff(), buyer.require_admin()] {
        assert_eq!(refused.unwrap_err().reason.code(), Code::PermissionDenied);
    }
    let bff = Caller::new("web", [Role::Bff]);
    bff.may_act_for("anyone").unwrap();
    bff.require_bff().unwrap();
    assert_eq!(bff.require_admin().unwrap_err().reason.code(), Code::PermissionDenied);
    let cashier = Caller::new("till", [Role::Cashier]);
    cashier.require_role(Role::Cashier).unwrap();
    for refused in [cashier.may_act_for("till"), cashier.require_bff(), bff.require_role(Role::Cashier)] {
        assert_eq!(refused.unwrap_err().reason.code(), Code::PermissionDenied);
    }
    assert_eq!((cashier.buyer(), cashier.name_in_journal(None)), (None, "cashier:till"));
    for reader in [&cashier, &bff] {
        reader.may_read_orders("").and(reader.may_read_orders("alice")).unwrap();
    }
    buyer.may_read_orders("alice").unwrap();
    for refused in [buyer.may_read_orders("bob"), buyer.may_read_orders("")] {
        assert_eq!(refused.unwrap_err().reason.code(), Code::PermissionDenied);
    }
    let admin = Caller::new("ops", [Role::Admin]);
    admin.may_act_for("anyone").and(admin.require_bff()).and(admin.require_admin()).unwrap();
    admin.require_role(Role::Cashier).unwrap();
    Caller::default().require_admin().unwrap();
}

#[test]
fn keys_that_cannot_be_used_are_named() {
    let (short, garbage) = (file(b"short\n"), file(b"{}"));
    let check = |config: AuthConfig, expected: &str| {
        let error = TokenKeys::read(&config).unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    };
    check(
        AuthConfig { hs256_secret_file: Some("no/such".into()), ..config() },
        "auth.hs256_secret_file: cannot read",
    );
    check(
        AuthConfig { hs256_secret_file: Some(short.path().into()), ..config() },
        "the secret has 5 bytes; at least 32 are needed",
    );
    check(
        AuthConfig { jwks_file: Some(garbage.path().into()), ..config() },
        "not a JWK set: missing field `keys`",
    );
    let short =
        json!({"keys": [{"kty": "RSA", "n": URL_SAFE_NO_PAD.encode([1; 129]), "e": "AQAB"}]}).to_string();
    check(
        AuthConfig { jwks_file: Some(file(short.as_bytes()).path().into()), ..config() },
        "key None: has 1025 bits; 2048 to 8192 are accepted",
    );
}

#[test]
fn a_key_may_be_written_with_a_zero_in_front() {
    let public = PublicKeyComponents::<Vec<u8>>::from(RSA_KEY.public());
    let n = URL_SAFE_NO_PAD.encode([&[0], &public.n[..]].concat());
    let keys = file(json!({"keys": [{"kty": "RSA", "n": n, "e": "AQAB"}]}).to_string().as_bytes());
    let verifier = verifier_with(&AuthConfig { jwks_file: Some(keys.path().into()), ..config() });
    call(&verifier, &format!("Bearer {}", rs256(None))).unwrap();
}
