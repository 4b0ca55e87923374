//! An order's own contact, and the life of an offer.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::{ANN, CARMEN, Theatre, column_of, text_of};
use crate::chaos::eventually;
use crate::released::calls::hold;

const BOB: &str = "bob@example.com";

impl Theatre {
    async fn hold_gift(&self, seat: u32) -> Value {
        let held = hold(&self.server, CARMEN, "ann", seat).await;
        let contact = json!({"name": "Bob Müller", "email": BOB});
        let request = json!({"name": held["name"], "visitor": {"account_id": "ann"}, "contact": contact});
        self.call("OrderContacts/SetOrderContact", request).await
    }

    async fn buy_gift(&self, seat: u32) -> Value {
        let held = self.hold_gift(seat).await;
        let request = json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": 50_000, "payment_key": format!("gift-{seat}")});
        self.call("Orders/PayHold", request).await
    }
}

#[tokio::test]
async fn mail_door_list_search_and_export_use_the_contact_of_each_order() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.buy_as(ANN, 0).await;
    theatre.update_contact(json!({"buyer_id": "ann", "name": "Ann", "email": ANN})).await;
    let gift = theatre.buy_gift(1).await;
    theatre.inbox.take(BOB, "Your booking").await.assert_says(&["Bob Müller"]);
    let tickets = theatre.call("Tickets/ListTickets", json!({"parent": CARMEN, "with_names": true})).await;
    assert_eq!(column_of(&tickets["tickets"], "buyer_name"), json!(["Ann", "Bob Müller"]));
    let found = theatre.call("Orders/ListOrders", json!({"parent": CARMEN, "text": "muller"})).await;
    assert_eq!(column_of(&found["orders"], "name"), json!([gift["name"]]));
    let found = theatre.call("Contacts/SearchContacts", json!({"text": "muller"})).await;
    assert_eq!(column_of(&found["contacts"], "order_contact"), json!([gift["hold"]]));
    let export = theatre.call("Contacts/ExportBuyer", json!({"buyer_id": "ann"})).await;
    assert_eq!(
        [&export["contacts"][0]["email"], &export["order_contacts"][0]["details"]["email"]],
        [ANN, BOB]
    );
}

#[tokio::test]
async fn time_ends_the_buyers_correction_and_the_contact_of_an_unpaid_hold() {
    let Some(library) = crate::faketime::library() else { return };
    let Some(mut theatre) = Theatre::open_unreachable(&[]).await else { return };
    let order = theatre.buy_gift(0).await;
    theatre.hold_gift(1).await;
    theatre.server.kill9().await;
    for (name, value) in [("LD_PRELOAD", library), ("FAKETIME", "+8d"), ("FAKETIME_DONT_FAKE_MONOTONIC", "1")]
    {
        theatre.server.set_variable(name, value);
    }
    theatre.server.restart().await;
    let late = json!({"name": order["name"], "visitor": {"account_id": "ann"}, "contact": {"email": ANN}});
    assert_eq!(theatre.refusal_of("OrderContacts/CorrectOrderContact", late).await, "CORRECTION_NOT_ALLOWED");
    eventually("only the paid hold has a contact", async || {
        let export = theatre.call("Contacts/ExportBuyer", json!({"buyer_id": "ann"})).await;
        (column_of(&export["order_contacts"], "name") == json!([order["hold"]])).then_some(())
    })
    .await;
}

#[tokio::test]
async fn offer_lasts_an_hour_for_each_day_until_the_start() {
    let Some(theatre) = Theatre::open_unreachable(&[]).await else { return };
    let in_hours = |hours| (Timestamp::now() + SignedDuration::from_hours(hours)).to_string();
    let phase = json!({"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": in_hours(1), "waitlist_open": true});
    theatre
        .update_performance("offerTtlMax,phases", json!({"offer_ttl_max": "43200s", "phases": [phase]}))
        .await;
    for (seat, start_hours, life_minutes) in [(0, 42 * 24, 720), (1, 3 * 24, 180), (2, 2, 10)] {
        theatre.update_performance("startTime", json!({"start_time": in_hours(start_hours)})).await;
        let (held, waiter) = (hold(&theatre.server, CARMEN, "ann", seat).await, format!("waiter-{seat}"));
        theatre
            .call("Waitlist/JoinWaitlist", json!({"performance": CARMEN, "buyer_id": waiter, "seat": seat}))
            .await;
        theatre.call("Seating/ReleaseHold", json!({"name": held["name"], "buyer_id": "ann"})).await;
        let offers = theatre.call("Seating/ListHolds", json!({"parent": CARMEN, "buyer_id": waiter})).await;
        let end: Timestamp = text_of(&offers["holds"][0]["expire_time"]).parse().expect("a time");
        assert!(
            (life_minutes - 2..=life_minutes).contains(&end.duration_since(Timestamp::now()).as_mins()),
            "{offers}"
        );
    }
    assert_eq!(theatre.call("Admin/AuditPerformance", json!({"name": CARMEN})).await["clean"], true);
}
