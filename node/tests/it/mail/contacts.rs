//! Contacts, booking references, and the data of an account page.

use std::collections::BTreeSet;

use serde_json::json;

use super::{ANN, CARMEN, Theatre, column_of, text_of};
use crate::released::calls::{buy, hold};

const BLUE: &str = "performances/blue--carmen";

#[tokio::test]
async fn orders_and_contacts_are_found_by_one_rule() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.create_performance("blue--").await;
    theatre.update_contact(json!({"buyer_id": "b1", "name": "José 김민지", "email": "J.Kim@예시.한국", "phone": "010-1234-5678"})).await;
    theatre.update_contact(json!({"buyer_id": "b2", "name": "Bob 100%"})).await;
    let mut references = Vec::new();
    for (performance, buyer, seat) in [(CARMEN, "b1", 0), (BLUE, "b2", 0), (CARMEN, "b2", 1)] {
        references.push(
            text_of(&buy(&theatre.server, performance, buyer, seat).await["booking_reference"]).to_owned(),
        );
    }
    assert_eq!(references.iter().collect::<BTreeSet<_>>().len(), 3);

    let said = references[0].to_lowercase().replace('-', " ");
    for text in ["JOSE", "민지", "kim@예시", "+82 10 1234 5678", "1234-5678", &references[0], &said] {
        let orders = theatre
            .call("Orders/ListOrders", json!({"parent": "performances/-", "text": text, "with_names": true}))
            .await;
        assert_eq!(column_of(&orders["orders"], "buyer_name"), json!(["José 김민지"]), "{text}");
        let found = theatre.call("Contacts/SearchContacts", json!({"text": text})).await;
        assert_eq!(column_of(&found["contacts"], "buyer_id"), json!(["b1"]), "{text}");
    }
    let found = theatre.call("Orders/ListOrders", json!({"parent": BLUE, "text": references[0]})).await;
    assert_eq!(found["orders"], json!([]));
    let tickets = theatre.call("Tickets/ListTickets", json!({"parent": CARMEN, "with_names": true})).await;
    assert_eq!(column_of(&tickets["tickets"], "buyer_name"), json!(["José 김민지", "Bob 100%"]));
    assert_eq!(column_of(&tickets["tickets"], "booking_reference"), json!([references[0], references[2]]));
}

#[tokio::test]
async fn mask_keeps_other_fields_and_a_wrong_field_changes_nothing() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.update_contact(json!({"buyer_id": "ann", "name": "Ann", "email": ANN})).await;
    theatre
        .call(
            "Contacts/UpdateContact",
            json!({"contact": {"buyer_id": "ann", "language": "KO"}, "update_mask": "language"}),
        )
        .await;
    let wrong = json!({"contact": {"buyer_id": "ann", "name": "Eve", "email": "eve"}});
    assert_eq!(theatre.refusal_of("Contacts/UpdateContact", wrong).await, "INVALID_FIELD");
    let contact = theatre.call("Contacts/GetContact", json!({"buyer_id": "ann"})).await;
    assert_eq!(["name", "email", "language"].map(|field| text_of(&contact[field])), ["Ann", ANN, "ko"]);
    theatre.update_contact(json!({"buyer_id": "ann"})).await;
    assert_eq!(
        theatre.refusal_of("Contacts/GetContact", json!({"buyer_id": "ann"})).await,
        "CONTACT_NOT_FOUND"
    );
}

#[tokio::test]
async fn export_has_the_data_of_one_buyer_in_all_performances() {
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    theatre.create_performance("blue--").await;
    let order = theatre.buy_as(ANN, 0).await;
    theatre.buy_as("bob@example.com", 1).await;
    let held = hold(&theatre.server, BLUE, "ann", 2).await;
    theatre.call("Waitlist/JoinWaitlist", json!({"performance": CARMEN, "buyer_id": "ann", "seat": 1})).await;
    let request = theatre.call("Contacts/RequestErasure", json!({"buyer_id": "ann"})).await;
    theatre.buy_as("cat@example.com", 2).await;
    theatre.wait_for_state("cat", "CONFIRMATION", "WAITING").await;
    theatre.server.sigterm();
    theatre.server.ended().await;
    theatre.server.restart().await;

    let export = theatre.call("Contacts/ExportBuyer", json!({"buyer_id": "ann"})).await;
    assert_eq!(column_of(&export["contacts"], "email"), json!([ANN]));
    assert_eq!(column_of(&export["orders"], "name"), json!([order["name"]]));
    assert_eq!(column_of(&export["claims"]["holds"], "name"), json!([held["name"]]));
    assert_eq!(column_of(&export["claims"]["waitlist_entries"], "seat"), json!([1]));
    assert_eq!(column_of(&export["mail"], "kind"), json!(["CONFIRMATION"]));
    assert_eq!(export["erasure_request"]["create_time"], request["create_time"]);
    assert!(
        export["history"].to_string().contains("PAID") && !export.to_string().contains("bob"),
        "{export}"
    );
}
