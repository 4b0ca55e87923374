//! `verify-draw`, which needs no node.

use data_encoding::{BASE64, HEXLOWER};
use earlybird_draw::Shuffle;
use earlybird_draw::beacon::{Chain, verify_round};
use earlybird_draw::testing::TestBeacon;
use serde_json::{Value, json};

use super::{DONE, USAGE, check, run};

/// Round 123 as the League of Entropy published it on quicknet.
const QUICKNET_SIGNATURE: &[u8] =
    b"b75c69d0b72a5d906e854e808ba7e2accb1542ac355ae486d591aa9d43765482e26cd02df835d3546d23c4b13e0dfc92";

fn status(key: &[u8], signature: &[u8]) -> Value {
    let randomness = verify_round(key, 123, signature).expect("a genuine round");
    let beacon = json!({ "publicKey": BASE64.encode(key), "round": "123", "roundTime": "2023-08-23T15:15:33Z", "signature": BASE64.encode(signature) });
    let draw = json!({ "count": 500, "announceTime": "2023-08-23T15:15:21Z", "beacon": beacon, "randomness": BASE64.encode(&randomness) });
    json!({ "name": "waitingRooms/tour", "draw": draw, "fieldOfALaterRelease": 1 })
}

fn quicknet_status() -> Value {
    status(&Chain::quicknet().public_key, &HEXLOWER.decode(QUICKNET_SIGNATURE).expect("hexadecimal"))
}

fn with_file(content: impl AsRef<[u8]>, test: impl FnOnce(&str)) {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, content).expect("the file is written");
    test(file.path().to_str().expect("text"));
}

#[test]
fn a_draw_by_quicknet_is_verified_also_as_notepad_saves_it() {
    let text = quicknet_status().to_string();
    let utf16: Vec<u8> = format!("\u{feff}{text}\r\n").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let randomness =
        BASE64.decode(quicknet_status()["draw"]["randomness"].as_str().unwrap().as_bytes()).unwrap();
    let number = Shuffle::new("waitingRooms/tour", 500, &randomness.try_into().unwrap()).number_of(7);
    for content in [text.into_bytes(), utf16] {
        with_file(content, |file| {
            let output =
                run(&["verify-draw", file, "--arrival", "7", "--arrival", "501", "--output", "json"]);
            assert_eq!(output.status.code(), Some(DONE), "{}", String::from_utf8_lossy(&output.stderr));
            let shown: Value = serde_json::from_slice(&output.stdout).unwrap();
            assert_eq!(
                shown["numbers"],
                json!([{ "arrival": 7, "number": number }, { "arrival": 501, "number": 501 }])
            );
            assert_eq!(shown["round_time_checked"], true);
        });
    }
}

#[test]
fn a_changed_or_local_draw_fails() {
    let other = BASE64.encode(&[1; 32]);
    for (field, value, says) in [
        ("/draw/randomness", json!(other), "not the SHA-256"),
        ("/draw/randomness", json!(""), "no complete draw"),
        ("/draw/beacon", Value::Null, "was local"),
        ("/draw/beacon/round", json!("124"), "not the beacon's signature of round 124"),
        ("/draw/beacon/roundTime", json!("2026-01-01T00:00:00Z"), "did not publish round 123"),
        ("/draw/announceTime", json!("2026-01-01T00:00:00Z"), "before the draw was announced"),
    ] {
        let mut status = quicknet_status();
        *status.pointer_mut(field).unwrap() = value;
        with_file(status.to_string(), |file| check(&["verify-draw", file], 1, says));
    }
}

#[test]
fn another_beacon_counts_only_with_its_key() {
    let beacon = TestBeacon::new(1);
    with_file(status(&beacon.public_key(), &beacon.sign(123)).to_string(), |file| {
        check(&["verify-draw", file], 1, "--public-key");
        check(&["verify-draw", file, "--public-key", &HEXLOWER.encode(&beacon.public_key())], DONE, "");
        check(&["verify-draw", file, "--public-key", "xyz"], USAGE, "192 hexadecimal digits");
    });
}

#[test]
fn a_file_that_is_no_status_is_named() {
    check(&["verify-draw", "nowhere.json"], USAGE, "nowhere.json");
    for content in ["", "<html>", "{}", "[1]"] {
        with_file(content, |file| check(&["verify-draw", file], USAGE, "not the status of a waiting room"));
    }
}
