//! Codes against the shared test vector, keys on a real store, and scanner tokens.

use std::sync::Arc;
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use earlybird_engine::{SeatIndex, Timestamp};
use earlybird_persistence::{KeySeed, NewTicketKey, RequestId, Store, TicketKeyRow, UnixMillis};
use serde_json::Value;

use super::*;
use crate::node::house_for_tests::House;
use crate::runtime::clock::Clock;
use crate::runtime::real_machine::RealMachine;

const HOUR: Duration = Duration::from_secs(3_600);

fn vector(list: &str) -> Vec<Value> {
    let vector: Value = serde_json::from_str(include_str!("../../../../proto/ticket-codes.json")).unwrap();
    vector[list].as_array().unwrap().clone()
}

fn decode(text: &Value) -> Vec<u8> {
    STANDARD.decode(text.as_str().unwrap()).unwrap()
}

fn ring_of_vector() -> KeyRing {
    let row = |key: &Value| TicketKeyRow {
        key: NewTicketKey {
            number: key["number"].as_u64().unwrap().try_into().unwrap(),
            seed: KeySeed(decode(&key["seed"]).try_into().unwrap()),
            start_after_ms: 0,
            request_id: RequestId([0; 16]),
        },
        start: UnixMillis(key["start_time_ms"].as_u64().unwrap()),
    };
    KeyRing::new(&vector("keys").iter().map(row).collect::<Vec<_>>()).unwrap()
}

fn claims(seat: u32, issued_at: Timestamp) -> TicketClaims {
    TicketClaims { performance: PerformanceHash::of("carmen"), seat: SeatIndex(seat), issued_at }
}

async fn start_keys(store: &Arc<dyn Store>) -> TicketKeys {
    let clock = Clock::start(&**store, RealMachine::shared()).await.unwrap();
    TicketKeys::start(store.clone(), Arc::new(clock)).await.unwrap()
}

#[test]
fn codes_match_the_test_vector() {
    let ring = ring_of_vector();
    let public: Vec<_> = vector("keys").iter().map(|key| decode(&key["public_key"])).collect();
    assert_eq!(ring.public_keys().map(|key| key.bytes.clone()).collect::<Vec<_>>(), public);
    for case in vector("valid") {
        let seat = case["seat"].as_u64().unwrap().try_into().unwrap();
        let (code, claims) = (
            case["code"].as_str().unwrap(),
            claims(seat, Timestamp(case["issue_time_ms"].as_u64().unwrap())),
        );
        assert_eq!(ring.verify(code), Some(claims), "{case}");
        assert_eq!(ring.sign(claims), code.trim().to_uppercase(), "{case}");
    }
    for case in vector("invalid") {
        assert_eq!(ring.verify(case["code"].as_str().unwrap()), None, "{case}");
    }
    let other = ring.verify(vector("other_performance")[0]["code"].as_str().unwrap());
    assert_eq!(other.unwrap().performance, PerformanceHash::of("aida"));
}

#[test]
fn every_single_changed_character_is_refused() {
    let ring = ring_of_vector();
    let code = ring.sign(claims(7, Timestamp(1_790_000_000_123)));
    assert!(ring.verify(&code).is_some());
    for (position, original) in code.char_indices() {
        for other in
            ('A'..='Z').chain('0'..='9').chain([' ', '=', '\0', 'é']).filter(|other| *other != original)
        {
            let changed = format!("{}{other}{}", &code[..position], &code[position + 1..]);
            assert_eq!(ring.verify(&changed), None, "{other:?} at {position}");
        }
    }
}

#[tokio::test]
async fn nodes_that_start_together_share_the_first_key() {
    let house = House::new();
    let store = house.open().await;
    let (one, other) = tokio::join!(start_keys(&store), start_keys(&store));
    let code = one.current_ring().await.unwrap().sign(claims(1, Timestamp(5)));
    assert_eq!(other.current_ring().await.unwrap().sign(claims(1, Timestamp(5))), code);
    assert_eq!(store.ticket_keys().await.unwrap().len(), 1);
}

#[tokio::test]
async fn a_rotation_keeps_old_codes_and_has_one_effect() {
    let house = House::new();
    let keys = start_keys(&house.open().await).await;
    let old_ring = keys.current_ring().await.unwrap();
    let added = keys.rotate(2 * HOUR, RequestId([1; 16])).await.unwrap();
    assert_eq!(keys.rotate(2 * HOUR, RequestId([1; 16])).await.unwrap(), added);
    assert!(matches!(keys.rotate(3 * HOUR, RequestId([1; 16])).await, Err(RotationError::RequestIdReused)));
    assert!(matches!(
        keys.rotate(HOUR, RequestId([2; 16])).await,
        Err(RotationError::StartsTooEarly { number: 2, .. })
    ));

    let ring = keys.current_ring().await.unwrap();
    let (before, after) = (claims(1, Timestamp(added.start.0 - 1)), claims(1, added.start));
    assert_eq!(ring.sign(before), old_ring.sign(before));
    assert_eq!(ring.verify(&ring.sign(after)), Some(after));
    assert_eq!(ring.verify(&old_ring.sign(after)), None, "a retired key signs no new ticket");
}

#[tokio::test]
async fn no_key_starts_before_existing_tickets_after_the_stores_clock_was_set_back() {
    let house = House::new();
    let store = house.open().await;
    let clock = Arc::new(Clock::start(&*store, RealMachine::shared()).await.unwrap());
    let keys = TicketKeys::start(store.clone(), Arc::clone(&clock)).await.unwrap();
    clock.advance(2 * HOUR);
    assert!(matches!(keys.rotate(HOUR, RequestId([1; 16])).await, Err(RotationError::ClockBehind { .. })));
    assert!(keys.rotate(3 * HOUR, RequestId([1; 16])).await.unwrap().start > clock.now());
}

#[tokio::test]
async fn a_scanner_token_outlives_its_node_and_fits_no_other_database() {
    let (house, other_house) = (House::new(), House::new());
    let store = house.open().await;
    let scanner = ScannerClaims { performance: "blue--carmen".into(), number: 3, created_at: Timestamp(99) };
    let (token, link) =
        ScannerTokens::new(&start_keys(&store).await, Some("https://seats.example".into())).issue(&scanner);
    assert_eq!(link, format!("https://seats.example/scanner/#performance=blue--carmen&token={token}"));

    let restarted = ScannerTokens::new(&start_keys(&store).await, None);
    assert_eq!(restarted.issue(&scanner), (token.clone(), String::new()));
    assert_eq!(restarted.verify(&token), Some(scanner));
    for wrong in [
        &token.replacen(".3.", ".4.", 1),
        &token.replacen("carmen", "aida", 1),
        &token[..token.len() - 1],
        "scanner.",
    ] {
        assert_eq!(restarted.verify(wrong), None, "{wrong}");
    }
    assert_eq!(ScannerTokens::new(&start_keys(&other_house.open().await).await, None).verify(&token), None);
}
