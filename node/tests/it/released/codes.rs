//! The codes that people got from a release keep working: tickets, access codes, promo codes and API keys.

use serde_json::{Value, json};
use uuid::Uuid;

use super::calls::{call, try_call};
use super::stores::ReleasedStore;
use super::unpack;
use crate::support::Server;

const DOOR: &str = "performances/door";
const HALL: &str = "performances/hall";

#[tokio::test]
async fn codes_of_a_release_are_accepted() {
    for store in ReleasedStore::list_since("03a1bfe4").await {
        let server = Server::start_with(store.options()).await;
        let recorded: Vec<Value> =
            serde_json::from_slice(&unpack(&format!("{}/answers.json.gz", store.recording))).unwrap();
        let listed = recorded
            .iter()
            .find(|call| call["method"] == "Tickets/ListTickets" && call["request"]["parent"] == DOOR);
        let tickets = listed.unwrap()["answer"]["tickets"].as_array().unwrap();
        // Seat 1 has left, seat 3 was reissued, and the entry of seat 6 was undone. The second key signed the last two.
        for (seat, verdict) in [(0, "ALREADY_INSIDE"), (1, "VALID"), (3, "VALID"), (6, "VALID")] {
            let code = &tickets.iter().find(|ticket| ticket["seat"] == seat).unwrap()["code"];
            let request =
                json!({"performance": DOOR, "scans": [{"id": Uuid::new_v4().to_string(), "code": code}]});
            assert_eq!(
                call(&server, "CheckIns/CheckIn", request).await["scans"][0]["verdict"],
                verdict,
                "seat {seat}"
            );
        }

        for (code, is_valid) in [("fan-club-2090", true), ("REVOKED-2090", false)] {
            let request = json!({"performance": HALL, "buyer_id": "newcomer", "code": code});
            assert_eq!(
                try_call(&server, "AccessCodes/RedeemAccessCode", request).await.is_ok(),
                is_valid,
                "{code}"
            );
        }
        let request = json!({"performance": HALL, "member_id": "newcomer", "promo_code": "Spring25"});
        assert_eq!(call(&server, "Coupons/ClaimCoupon", request).await["campaign"], "campaigns/promo");
    }
}

#[tokio::test]
async fn api_keys_of_a_release_are_accepted_unless_revoked() {
    for store in ReleasedStore::list_since("5f07d615").await {
        let server = Server::start_with(store.options().with("EARLYBIRD_AUTH__ENABLED", "true")).await;
        let keys: Value =
            serde_json::from_slice(&unpack(&format!("{}/keys.json.gz", store.recording))).unwrap();
        let ask = async |key: &str| {
            let url = format!("http://{}/earlybird.v1.Staff/GetCaller", server.grpc());
            let request = reqwest::Client::new().post(url).bearer_auth(keys[key].as_str().unwrap());
            request.json(&json!({})).send().await.unwrap()
        };
        let caller: Value = ask("valid").await.json().await.unwrap();
        assert_eq!((&caller["roles"], &caller["organiser"]), (&json!(["bff"]), &json!("blue")));
        assert_eq!(ask("revoked").await.status(), 401);
    }
}
