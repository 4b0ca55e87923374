//! Two guests buy at one computer, and so under one buyer id.

use serde_json::{Value, json};

use super::{ANN, CARMEN, Theatre, column_of, text_of};
use crate::chaos::eventually;
use crate::released::calls::hold;

const GUEST: &str = "guest-0123456789abcdef0123";
const BOB: &str = "bob@example.com";

impl Theatre {
    async fn buy_as_guest(&self, name: &str, email: &str, seat: u32) -> Value {
        let held = hold(&self.server, CARMEN, GUEST, seat).await;
        let contact = json!({"name": name, "email": email});
        let request = json!({"name": held["name"], "visitor": {"guest_id": GUEST}, "contact": contact});
        self.call("OrderContacts/SetOrderContact", request).await;
        let key = format!("guest-{seat}");
        let payment =
            json!({"hold": held["name"], "buyer_id": GUEST, "amount_minor": 50_000, "payment_key": key});
        self.call("Orders/PayHold", payment).await["name"].clone()
    }

    /// The error of the job; empty if it has succeeded.
    async fn erase_with(&self, arguments: Value) -> String {
        let job = self.call("Jobs/StartJob", json!({"kind": "buyer-erasure", "arguments": arguments})).await;
        eventually("the job has ended", async || {
            let job = self.call("Jobs/GetJob", json!({"name": job["name"]})).await;
            (job["state"] == "SUCCEEDED" || job["state"] == "FAILED")
                .then(|| text_of(&job["error"]).to_owned())
        })
        .await
    }
}

#[tokio::test]
async fn export_and_erasure_cover_one_person_of_a_browser() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    let (of_ann, of_bob) =
        (theatre.buy_as_guest("Ann", ANN, 0).await, theatre.buy_as_guest("Bob", BOB, 1).await);
    for request in [json!({"buyer_id": GUEST}), json!({"buyer_id": GUEST, "email": "eve@example.com"})] {
        assert_eq!(theatre.refusal_of("Contacts/ExportBuyer", request).await, "INVALID_FIELD");
    }
    let export =
        theatre.call("Contacts/ExportBuyer", json!({"buyer_id": GUEST, "email": "Ann@example.com"})).await;
    assert_eq!(column_of(&export["orders"], "name"), json!([of_ann]));
    let text = export.to_string();
    assert!(text.contains(ANN) && export["history"].to_string().contains("PAID"), "{text}");
    assert!(["Bob", BOB, "orders/2", "holds/2"].iter().all(|other| !text.contains(other)), "{text}");

    let only_ann = json!({"buyer": GUEST, "email": ANN});
    assert!(theatre.erase_with(only_ann.clone()).await.contains("has a ticket"));
    theatre.call("Orders/RefundOrder", json!({"name": of_ann})).await;
    theatre.wait_for_refund(&of_ann, "COMPLETED").await;
    assert!(theatre.erase_with(json!({"buyer": GUEST})).await.starts_with("email: required"));
    assert_eq!(theatre.erase_with(only_ann).await, "");

    let export = theatre.call("Contacts/ExportBuyer", json!({"buyer_id": GUEST})).await;
    assert_eq!(column_of(&export["orders"], "name"), json!([of_bob]));
    assert_eq!(export["order_contacts"][0]["details"]["email"], BOB);
    for (method, request) in [
        ("OrderContacts/GetOrderContact", json!({"name": of_ann})),
        ("Contacts/SearchContacts", json!({"text": "example"})),
        ("Jobs/ListJobs", json!({})),
        ("Admin/ListAdminCalls", json!({})),
    ] {
        let answer = theatre.call(method, request).await.to_string();
        assert!(!answer.contains(ANN) && !answer.contains("Ann"), "{method}: {answer}");
    }
}
