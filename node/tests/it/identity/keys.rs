//! Algorithms, key sets, and keys that are fetched from the issuer.

use std::time::{Duration, Instant};

use earlybird_proto::v1;
use earlybird_proto::v1::catalog_client::CatalogClient;
use futures::future::join_all;
use serde_json::json;
use tonic::Code;
use tonic::transport::Endpoint;
use tonic_types::StatusExt as _;

use super::issuer::Issuer;
use super::signing::{SigningKey, key_set};
use super::{auth_section, buyer_claims, call, find_role, start_node, with_token, write_file};
use crate::chaos::eventually;
use crate::support::{Options, Server, run};

const DISCOVERY: &str = "discovery = true\nkey_refresh_pause = \"100ms\"";

async fn start_with_key_set(key_set: &str) -> (Server, tempfile::NamedTempFile) {
    let file = write_file(key_set);
    (
        start_node(&auth_section("login", &format!("jwks_file = {:?}", file.path())), Options::default())
            .await,
        file,
    )
}

async fn start_for(issuer: &Issuer, more: &str) -> Server {
    start_node(&auth_section(&issuer.url, more), Options::default()).await
}

async fn wait_for_log(server: &Server, text: &str) {
    eventually(text, async || server.log().contains(text).then_some(())).await;
}

#[tokio::test]
async fn each_algorithm_is_verified_with_its_own_key() {
    let keys = ["RS256", "PS256", "ES256", "EdDSA"].map(|algorithm| SigningKey::new(algorithm, algorithm));
    let (server, _file) = start_with_key_set(&key_set(&keys.each_ref())).await;
    let (claims, mut as_admin) = (buyer_claims("login"), buyer_claims("login"));
    as_admin["roles"] = json!("admin");
    for key in &keys {
        let (token, other) = (key.sign(&claims), key.sign(&as_admin));
        assert_eq!(find_role(&server, &token).await, "buyer", "{}", key.jwk());
        let mixed = format!("{}.{}", other.rsplit_once('.').unwrap().0, token.rsplit_once('.').unwrap().1);
        assert_eq!(find_role(&server, &mixed).await, "the token's signature is wrong");
    }
    // Both RSA keys have the same numbers, but each is published for one algorithm.
    let token = keys[1].sign_with_header(&json!({"alg": "PS256", "kid": "RS256"}), &claims);
    assert_eq!(find_role(&server, &token).await, "the token's kid is not known");
}

#[tokio::test]
async fn unfamiliar_keys_are_ignored() {
    let key = SigningKey::new("RS256", "good");
    let keys = json!({"keys": [
        {"kty": "AKP", "alg": "ML-DSA-44", "kid": "new-type", "pub": "AAAA"},
        {"kty": "EC", "crv": "secp256k1", "kid": "other-curve", "x": "AAAA", "y": "AAAA"},
        {"kty": "OKP", "crv": "X25519", "kid": "good", "x": "AAAA"},
        {"kty": "RSA", "kid": "short", "n": "AQAB", "e": "AQAB"},
        {"kty": "RSA", "kid": "incomplete"},
        key.jwk(),
    ]});
    let (server, _file) = start_with_key_set(&keys.to_string()).await;
    call(&server, &key.sign(&buyer_claims("login"))).await.unwrap();
}

#[tokio::test]
async fn header_fields_may_have_any_type() {
    let key = SigningKey::new("RS256", "one");
    let (server, _file) = start_with_key_set(&key_set(&[&key])).await;
    let header = json!({"alg": "RS256", "kid": "one", "ver": 2, "b": true, "tenant": {"ids": [1]}});
    call(&server, &key.sign_with_header(&header, &buyer_claims("login"))).await.unwrap();
}

#[tokio::test]
async fn first_calls_with_a_new_key_succeed_and_share_one_fetch() {
    let (old, new) = (SigningKey::new("RS256", "old"), SigningKey::new("ES256", "new"));
    let issuer = Issuer::start("", &[&old]).await;
    let server = start_for(&issuer, &format!("jwks_url = {:?}", issuer.keys_url)).await;
    let [old_token, new_token] = [&old, &new].map(|key| key.sign(&buyer_claims(&issuer.url)));
    for _ in 0..5 {
        call(&server, &old_token).await.unwrap();
    }
    assert_eq!(issuer.key_fetches(), 1);

    issuer.publish(&[&new]);
    for result in join_all((0..20).map(|_| call(&server, &new_token))).await {
        result.unwrap();
    }
    assert_eq!(issuer.key_fetches(), 2);

    // This call waits for the default pause, on a connection that has not shown a valid token yet.
    let next = SigningKey::new("EdDSA", "next");
    issuer.publish(&[&new, &next]);
    let channel = Endpoint::from_shared(format!("http://{}", server.grpc())).unwrap().connect_lazy();
    let request = with_token(&next.sign(&buyer_claims(&issuer.url)), v1::ListVenuesRequest::default());
    CatalogClient::new(channel).list_venues(request).await.unwrap();
}

#[tokio::test]
async fn unknown_key_ids_cause_one_fetch_per_pause() {
    let issuer = Issuer::start("", &[&SigningKey::new("ES256", "known")]).await;
    let server = start_for(&issuer, DISCOVERY).await;
    let began = Instant::now();
    for number in 0..8 {
        let token = SigningKey::new("ES256", &number.to_string()).sign(&buyer_claims(&issuer.url));
        for result in join_all((0..3).map(|_| call(&server, &token))).await {
            let status = result.unwrap_err();
            assert_eq!(
                (status.code(), status.message()),
                (Code::Unauthenticated, "the token's kid is not known")
            );
        }
    }
    let refreshes = issuer.key_fetches() as u32 - 1;
    assert!(refreshes >= 8 && Duration::from_millis(100) * (refreshes - 1) <= began.elapsed(), "{refreshes}");
}

#[tokio::test]
async fn key_that_the_issuer_removes_stops_working() {
    let (old, new) = (SigningKey::new("ES256", "old"), SigningKey::new("ES256", "new"));
    let issuer = Issuer::start("", &[&old, &new]).await;
    let server = start_for(&issuer, &format!("{DISCOVERY}\nkey_refresh_every = \"1s\"")).await;
    let token = old.sign(&buyer_claims(&issuer.url));
    call(&server, &token).await.unwrap();
    issuer.publish(&[&new]);
    let refusal = eventually("the cached token is refused", async || call(&server, &token).await.err()).await;
    assert_eq!(refusal.code(), Code::Unauthenticated);
}

#[tokio::test]
async fn last_good_keys_stay_while_the_issuer_fails() {
    let (old, new) = (SigningKey::new("ES256", "old"), SigningKey::new("ES256", "new"));
    let issuer = Issuer::start("", &[&old]).await;
    let server = start_for(&issuer, DISCOVERY).await;
    let claims = buyer_claims(&issuer.url);
    let assert_outage = async |cause: &str| {
        let refusal = call(&server, &new.sign(&claims)).await.expect_err("an unknown key");
        assert_eq!(refusal.code(), Code::ResourceExhausted, "{cause}");
        assert!(refusal.get_details_retry_info().is_some());
        // Each ES256 signature differs, so this token is not cached.
        call(&server, &old.sign(&claims)).await.expect("a known key");
        wait_for_log(&server, cause).await;
    };
    for (status, body, cause) in [
        (503, "", "503 Service Unavailable"),
        (302, "", "redirects are not followed"),
        (200, "<html>", "not a JWK set"),
        (200, r#"{"keys": []}"#, "holds no key"),
        (200, &" ".repeat(2 << 20), "at most 1048576 bytes"),
    ] {
        issuer.serve_as_keys(status, body);
        assert_outage(cause).await;
    }
    issuer.publish(&[&old, &new]);
    for (document, cause) in [
        (json!({"issuer": "another", "jwks_uri": issuer.keys_url}), "but auth.issuer is"),
        (json!({"issuer": issuer.url, "jwks_uri": "file:///keys"}), "jwks_uri must begin with https://"),
        (json!({}), "not an OpenID Connect discovery document"),
    ] {
        issuer.serve_as_discovery(&document.to_string());
        assert_outage(cause).await;
    }
    let metrics = server.get("/metrics").await.1;
    let failed =
        metrics.lines().find_map(|line| line.strip_prefix("earlybird_token_key_fetches_failed_total "));
    assert!(failed.unwrap().parse::<u32>().unwrap() >= 8);

    issuer.serve_as_discovery(&format!(
        "\u{feff}{}",
        json!({"issuer": issuer.url, "jwks_uri": issuer.keys_url})
    ));
    call(&server, &new.sign(&claims)).await.unwrap();
}

#[tokio::test]
async fn node_without_keys_starts_when_the_issuer_is_back() {
    let key = SigningKey::new("ES256", "one");
    let issuer = Issuer::start("", &[]).await;
    issuer.serve_as_keys(503, "");
    let start = async {
        let server = start_for(&issuer, DISCOVERY).await;
        assert!(issuer.key_fetches() > 2, "it was ready without keys");
        server
    };
    let recover = async {
        eventually("the node retries", async || (issuer.key_fetches() >= 2).then_some(())).await;
        issuer.publish(&[&key]);
    };
    let (server, ()) = tokio::join!(start, recover);
    call(&server, &key.sign(&buyer_claims(&issuer.url))).await.unwrap();
    assert!(server.log().contains("waiting for the issuer"), "{}", server.log());
}

#[tokio::test]
async fn node_with_a_key_file_starts_while_the_issuer_is_down() {
    let (local, remote) = (SigningKey::new("ES256", "local"), SigningKey::new("ES256", "remote"));
    let (issuer, file) = (Issuer::start("", &[]).await, write_file(&key_set(&[&local])));
    issuer.serve_as_keys(503, "");
    let server = start_for(&issuer, &format!("{DISCOVERY}\njwks_file = {:?}", file.path())).await;
    let claims = buyer_claims(&issuer.url);
    call(&server, &local.sign(&claims)).await.unwrap();
    issuer.publish(&[&remote]);
    for key in [&remote, &local] {
        call(&server, &key.sign(&claims)).await.unwrap();
    }
}

#[tokio::test]
async fn keys_are_fetched_only_from_a_trusted_certificate() {
    let key = SigningKey::new("ES256", "one");
    let (issuer, certificate) = Issuer::start_with_tls(&[&key]).await;
    let (_, other_certificate) = Issuer::start_with_tls(&[]).await;
    let local = write_file(&key_set(&[&SigningKey::new("ES256", "local")]));
    let config = auth_section(&issuer.url, &format!("{DISCOVERY}\njwks_file = {:?}", local.path()));
    for (trusted, is_accepted) in [(certificate, true), (other_certificate, false)] {
        let trusted = write_file(&trusted);
        let options = Options::default().with("SSL_CERT_FILE", trusted.path().to_str().unwrap());
        let server = start_node(&config, options).await;
        let result = call(&server, &key.sign(&buyer_claims(&issuer.url))).await;
        assert_eq!(result.is_ok(), is_accepted, "{}", server.log());
        assert_eq!(server.log().contains("invalid peer certificate"), !is_accepted, "{}", server.log());
    }
}

/// `--check-config` opens no connection.
#[tokio::test]
async fn wrong_settings_are_named() {
    for (settings, expected) in [
        ("jwks_url = \"http://login.invalid/keys\"", "auth.jwks_url: must begin with https://"),
        ("jwks_url = \"keys.json\"", "auth.jwks_url: is not a URL"),
        ("discovery = true", "auth.issuer: with auth.discovery, it is not a URL"),
        ("discovery = true\njwks_url = \"http://127.0.0.1/\"", "auth.discovery: cannot be combined"),
        ("role_claims = []", "auth.role_claims: must name a claim"),
        ("role_claims = {a = 1}", "auth.role_claims: text or a list of texts is accepted"),
        ("organiser_claims = \"org,organiser\"", "auth.organiser_claims: a claim has no comma"),
        ("jwks_file = \"keys.json\"\nrole_names = {}", "auth.role_names: is needed"),
        (
            "hs256_secret_file = \"s\"\norganiser_claims = \"org\"\nrole_names = {}",
            "auth.role_names: is needed",
        ),
        ("role_names.boss = \"x\"", "auth.role_names.boss: is not a role"),
    ] {
        let file = write_file(&auth_section("login", settings));
        let output = run(&["serve", "--check-config", "--config", file.path().to_str().unwrap()]).await;
        let message = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(2) && message.contains(expected), "{message}");
    }
}
