//! Transfer and resale through a node, with their messages, money and codes.

use serde_json::{Value, json};

use super::messages::BOB;
use super::{ANN, CARMEN, Theatre, column_of, text_of};
use crate::chaos::eventually;
use crate::released::calls::hold;

impl Theatre {
    /// Ann and Bob have addresses. A seller gets 45,000 of a seat's 50,000.
    pub(super) async fn open_market() -> Option<Self> {
        let link = ("TRANSFER_URL", "https://tickets.example/{performance}/gift/{token}");
        let mut theatre = Self::open_unreachable(&[link]).await?;
        theatre.inbox.start(&[]).await;
        let terms = json!({
            "transfer_policy": {}, "resale_policy": {"fee_basis_points": 1_000}, "return_policy": {},
            "tax_rates": [{"name": "VAT", "basis_points": 1_000}],
        });
        theatre.update_performance("transferPolicy,resalePolicy,returnPolicy,taxRates", terms).await;
        for (buyer, email) in [("ann", ANN), ("bob", BOB)] {
            theatre.update_contact(json!({"buyer_id": buyer, "name": buyer, "email": email})).await;
        }
        Some(theatre)
    }

    pub(super) async fn pay_with(&self, held: &Value, key: &str) -> Value {
        let payment = json!({"hold": held["name"], "buyer_id": held["buyer_id"], "amount_minor": held["amount_minor"], "payment_key": key});
        self.call("Orders/PayHold", payment).await
    }

    pub(super) async fn buy_with(&self, buyer: &str, seat: u32, key: &str) -> Value {
        self.pay_with(&hold(&self.server, CARMEN, buyer, seat).await, key).await["name"].clone()
    }

    pub(super) async fn list(&self, order: &Value, seats: &[u32]) {
        self.call("Orders/ListForResale", json!({"name": order, "buyer_id": "ann", "seats": seats})).await;
    }

    pub(super) async fn give_to_bob(&self, order: &Value, seat: u32) {
        let link = self
            .call("Tickets/TransferTicket", json!({"order": order, "buyer_id": "ann", "seats": [seat]}))
            .await;
        self.call(
            "Tickets/AcceptTransfer",
            json!({"performance": CARMEN, "token": link["token"], "buyer_id": "bob"}),
        )
        .await;
    }

    pub(super) async fn read_codes(&self, buyer: &str) -> Value {
        column_of(
            &self.call("Tickets/ListTickets", json!({"parent": CARMEN, "buyer_id": buyer})).await["tickets"],
            "code",
        )
    }

    pub(super) async fn scan(&self, mut scan: Value) -> Value {
        scan["id"] = json!(uuid::Uuid::new_v4().to_string());
        self.call("CheckIns/CheckIn", json!({"performance": CARMEN, "scans": [scan]})).await["scans"][0]
            .clone()
    }

    pub(super) async fn wait_for_refund(&self, order: &Value, state: &str) -> Value {
        eventually(&format!("the refund is {state}"), async || {
            let order = self.call("Orders/GetOrder", json!({"name": order})).await;
            (order["refunds"].as_array()?.last()?["state"] == state).then_some(order)
        })
        .await
    }

    pub(super) async fn erase(&self, buyer: &str) -> Value {
        let job =
            self.call("Jobs/StartJob", json!({"kind": "buyer-erasure", "arguments": {"buyer": buyer}})).await;
        eventually("the job has ended", async || {
            let state = self.call("Jobs/GetJob", json!({"name": job["name"]})).await["state"].clone();
            (state == "SUCCEEDED" || state == "FAILED").then_some(state)
        })
        .await
    }

    pub(super) async fn assert_clean(&self) {
        let report = self.call("Admin/AuditPerformance", json!({"name": CARMEN})).await;
        assert_eq!(report["clean"], true, "{report}");
    }
}

#[tokio::test]
async fn mailed_link_gives_a_ticket_once_and_the_recipient_gives_it_back() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    let old = theatre.read_codes("ann").await;
    let link = theatre
        .call(
            "Tickets/TransferTicket",
            json!({"order": order, "buyer_id": "ann", "seats": [0], "recipient_email": BOB}),
        )
        .await;
    let url = format!("https://tickets.example/carmen/gift/{}", text_of(&link["token"]));
    theatre.inbox.take(BOB, "Tickets for you").await.assert_says(&["ann wants to give you", "seat 1", &url]);

    let accept = |buyer| json!({"performance": CARMEN, "token": link["token"], "buyer_id": buyer});
    assert_eq!(theatre.refusal_of("Tickets/AcceptTransfer", accept("ann")).await, "TRANSFER_NOT_ALLOWED");
    theatre.call("Tickets/AcceptTransfer", accept("bob")).await;
    assert_eq!(theatre.refusal_of("Tickets/AcceptTransfer", accept("cat")).await, "TRANSFER_NOT_FOUND");
    let received = theatre.inbox.take(BOB, "Your tickets for").await;
    assert!(received.read_file(".pdf").is_some() && !received.text.contains("50,000"), "{received:?}");
    assert_eq!(theatre.inbox.take(ANN, "Your transfer was accepted").await.read_file(".pdf"), None);
    assert_eq!(theatre.read_codes("ann").await, json!([]));
    assert_eq!(
        theatre.refusal_of("Orders/RefundOrder", json!({"name": order, "buyer_id": "ann"})).await,
        "TICKET_TRANSFERRED"
    );
    assert_eq!(theatre.scan(json!({"code": old[0]})).await["verdict"], "VOID");
    let history = theatre.call("Changes/ListHistory", json!({"parent": CARMEN, "buyer_id": "bob"})).await;
    assert_eq!(history["changes"][0]["type"], "TRANSFERRED");

    let bobs = theatre.read_codes("bob").await;
    theatre.call("Tickets/ReturnTicket", json!({"order": order, "buyer_id": "bob"})).await;
    assert!(theatre.inbox.take(ANN, "Your tickets are back").await.read_file(".pdf").is_some());
    assert_eq!(theatre.scan(json!({"code": bobs[0]})).await["verdict"], "VOID");
    assert_eq!(theatre.scan(json!({"code": theatre.read_codes("ann").await[0]})).await["verdict"], "VALID");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn pair_goes_to_a_waiting_pair_and_the_seller_is_refunded_with_tax() {
    let Some(theatre) = Theatre::open_market().await else { return };
    theatre
        .call("Admin/BlockSeats", json!({"performance": CARMEN, "seats": (2..100).collect::<Vec<_>>()}))
        .await;
    let held = theatre
        .call("Seating/HoldSeats", json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0, 1]}))
        .await;
    let order = theatre.pay_with(&held, "key").await["name"].clone();
    for (buyer, count) in [("cat", 3), ("bob", 2)] {
        theatre
            .call(
                "Waitlist/JoinWaitlist",
                json!({"performance": CARMEN, "buyer_id": buyer, "category": "stalls", "count": count}),
            )
            .await;
    }
    theatre.list(&order, &[0, 1]).await;
    theatre.inbox.take(ANN, "Your seats are on sale").await.assert_says(&["₩90,000"]);
    theatre.inbox.take(BOB, "Seats are free").await.assert_says(&["seat 1", "seat 2", "₩100,000"]);
    assert_eq!(
        theatre.refusal_of("Orders/WithdrawFromResale", json!({"name": order, "buyer_id": "ann"})).await,
        "SEAT_TAKEN"
    );
    let offers = theatre.call("Seating/ListHolds", json!({"parent": CARMEN, "buyer_id": "bob"})).await;
    theatre.pay_with(&offers["holds"][0], "other").await;

    let refund = theatre.wait_for_refund(&order, "COMPLETED").await["refunds"][0].clone();
    assert_eq!((&refund["reason"], &refund["taxes"][0]["gross_minor"]), (&json!("RESALE"), &json!("90000")));
    theatre.inbox.take(ANN, "Refund").await.assert_says(&["resold", "₩90,000"]);
    let report = theatre
        .call("Payments/GetReport", json!({"performance": CARMEN, "compare": true, "compare_journals": true}))
        .await;
    let figures = ["seats_sold", "seats_returned", "refunded_minor", "kept_minor"]
        .map(|field| report["lines"][0][field].clone());
    assert_eq!(
        (json!(figures), &report["taxes"][0]["refunded_minor"]),
        (json!(["4", "2", "90000", "110000"]), &json!("90000")),
        "{report}"
    );
    theatre.assert_clean().await;
}

#[tokio::test]
async fn refused_payout_is_a_debt_and_a_difference() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "sim.cancel-NOT_CANCELABLE_PAYMENT.key").await;
    theatre.list(&order, &[0]).await;
    theatre.buy_with("bob", 0, "other").await;
    assert_eq!(theatre.wait_for_refund(&order, "FAILED").await["seats_left"], json!([]));
    let list =
        async || theatre.call("Payments/ListDifferences", json!({})).await["differences"].get(0).cloned();
    assert_eq!(eventually("it is listed", list).await["kind"], "REFUND_REFUSED");
    assert_eq!(theatre.erase("ann").await, "FAILED");

    theatre.call("Orders/RefundOrder", json!({"name": order, "paid_outside": true})).await;
    assert_eq!(theatre.wait_for_refund(&order, "COMPLETED").await["refunded_minor"], "45000");
    assert_eq!(theatre.scan(json!({"code": theatre.read_codes("bob").await[0]})).await["verdict"], "VALID");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn seller_who_paid_by_deposit_names_an_account_once_for_two_payouts() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let held = theatre
        .call("Seating/HoldSeats", json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0, 1]}))
        .await;
    let order = theatre.pay_with(&held, "sim.virtual-account.1").await["name"].clone();
    theatre.provider.provider().deposit(&"sim.virtual-account.1".into()).expect("the account is open");
    let (now, hour) = (jiff::Timestamp::now(), std::time::Duration::from_secs(3_600));
    theatre.call("Payments/Reconcile", json!({"from_time": (now - hour).to_string(), "to_time": (now + hour).to_string(), "repair": true})).await;
    theatre.inbox.take(ANN, "Your booking").await;

    let mut listing = json!({"name": order, "buyer_id": "ann", "seats": [0, 1]});
    assert_eq!(theatre.refusal_of("Orders/ListForResale", listing.clone()).await, "REFUND_ACCOUNT_REQUIRED");
    listing["refund_account"] =
        json!({"bank_code": "20", "account_number": "12345678901", "holder_name": "Ann"});
    theatre.call("Orders/ListForResale", listing).await;
    for (seat, refunded) in [(0, "45000"), (1, "90000")] {
        theatre.buy_with("bob", seat, &format!("key-{seat}")).await;
        assert_eq!(theatre.wait_for_refund(&order, "COMPLETED").await["refunded_minor"], refunded);
    }
    theatre.assert_clean().await;
}

#[tokio::test]
async fn cancellation_pays_each_payer_once_and_tells_the_recipient() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let mut orders = Vec::new();
    for seat in 0..3 {
        orders.push(theatre.buy_with("ann", seat, &format!("key-{seat}")).await);
    }
    theatre.give_to_bob(&orders[0], 0).await;
    theatre.list(&orders[1], &[1]).await;
    theatre.list(&orders[2], &[2]).await;
    orders.push(theatre.buy_with("cat", 2, "other").await);
    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    for (order, refunded) in orders.iter().zip(["50000", "50000", "45000", "50000"]) {
        assert_eq!(theatre.wait_for_refund(order, "COMPLETED").await["refunded_minor"], refunded);
    }
    theatre.inbox.take(BOB, "Cancelled").await.assert_says(&["The tenor is ill.", "person who paid"]);
    theatre.inbox.take(ANN, "Cancelled").await;
    theatre
        .call(
            "Mail/SendAnnouncement",
            json!({"performance": CARMEN, "subject": "Next year", "text": "We try again."}),
        )
        .await;
    theatre.inbox.take(BOB, "Next year").await;
    theatre.assert_clean().await;
}

#[tokio::test]
async fn unsold_seat_returns_at_the_closing_time() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    let old = theatre.read_codes("ann").await;
    theatre.list(&order, &[0]).await;
    let start = jiff::Timestamp::now() + std::time::Duration::from_secs(7_202);
    let terms = json!({"start_time": start.to_string(), "resale_policy": {"close_before_start": "7200s"}});
    theatre.update_performance("startTime,resalePolicy", terms).await;
    assert!(theatre.inbox.take(ANN, "Your seats are back").await.read_file(".pdf").is_some());
    let new = theatre.read_codes("ann").await;
    assert!(new[0].is_string() && new != old);
    theatre.assert_clean().await;
}

#[tokio::test]
async fn erasure_waits_for_both_sides_of_a_transfer_and_for_a_listing() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    theatre.give_to_bob(&order, 0).await;
    assert_eq!([theatre.erase("ann").await, theatre.erase("bob").await], ["FAILED", "FAILED"]);
    theatre.call("Tickets/ReturnTicket", json!({"order": order, "buyer_id": "bob"})).await;
    theatre
        .call("Admin/BlockSeats", json!({"performance": CARMEN, "seats": (1..100).collect::<Vec<_>>()}))
        .await;
    theatre
        .call(
            "Waitlist/JoinWaitlist",
            json!({"performance": CARMEN, "buyer_id": "bob", "category": "Stalls", "count": 2}),
        )
        .await;
    theatre.list(&order, &[0]).await;
    assert_eq!([theatre.erase("ann").await, theatre.erase("bob").await], ["FAILED", "SUCCEEDED"]);
    let history = theatre.call("Changes/ListHistory", json!({"parent": CARMEN, "seat": 0})).await;
    assert!(
        history.to_string().contains("TRANSFERRED") && !history.to_string().contains("\"bob\""),
        "{history}"
    );
    theatre.assert_clean().await;
}

#[tokio::test]
async fn late_recipient_finds_the_ticket_of_a_performance_that_is_not_in_memory() {
    let Some(mut theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    theatre.give_to_bob(&order, 0).await;
    let start = jiff::Timestamp::now() - std::time::Duration::from_secs(600);
    theatre.update_performance("startTime", json!({"start_time": start.to_string()})).await;
    theatre.server.kill9().await;
    // Waiting mail would load the performance.
    theatre.server.set_variable("EARLYBIRD_MAIL__SMTP_URL", "");
    theatre.server.set_variable("EARLYBIRD_SHARD__PASSIVATE_AFTER", "2s");
    theatre.server.restart().await;
    let count_active = async || theatre.server.metric("earlybird_performances_active").await;
    eventually("the gauge shows the performance", async || {
        theatre.read_codes("bob").await;
        (count_active().await > 0.5).then_some(())
    })
    .await;
    eventually("it is passivated", async || (count_active().await < 0.5).then_some(())).await;
    let claims = theatre.call("Contacts/ListBuyerClaims", json!({"buyer_id": "bob"})).await;
    assert_eq!(claims["received_tickets"], json!([{"order": order, "seats": [0]}]));
}

#[tokio::test]
async fn offline_entry_of_the_seller_withdraws_the_listing() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    let old = theatre.read_codes("ann").await;
    theatre.list(&order, &[0]).await;
    let scan = theatre.scan(json!({"code": old[0], "offline_verdict": "VALID", "scan_time": jiff::Timestamp::now().to_string()})).await;
    assert!(scan["verdict"] == "VOID" && scan["conflict"] != "CONFLICT_UNSPECIFIED", "{scan}");
    let wish = json!({"performance": CARMEN, "buyer_id": "bob", "seats": [0]});
    assert_eq!(theatre.refusal_of("Seating/HoldSeats", wish).await, "SEAT_TAKEN");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn reservation_ends_by_the_close_of_resale_or_by_the_start() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let now_s = jiff::Timestamp::now().as_second();
    let in_hours =
        |hours: i64| json!(jiff::Timestamp::from_second(now_s + hours * 3_600).unwrap().to_string());
    let terms = json!({"start_time": in_hours(24), "resale_policy": {"close_before_start": "7200s"}});
    theatre.update_performance("startTime,resalePolicy", terms).await;
    theatre.list(&theatre.buy_with("ann", 0, "key").await, &[0]).await;
    for (seat, hours) in [(0, 22), (1, 24)] {
        let wish =
            json!({"performance": CARMEN, "buyer_id": "bob", "seats": [seat], "expire_time": in_hours(48)});
        assert_eq!(theatre.call("BoxOffice/CreateLongHold", wish).await["expire_time"], in_hours(hours));
    }
    theatre.update_performance("startTime", json!({"start_time": in_hours(1)})).await;
    theatre.inbox.take(ANN, "Your seats are back").await;
    let left = theatre.call("Seating/ListHolds", json!({"parent": CARMEN, "buyer_id": "bob"})).await;
    assert_eq!(column_of(&left["holds"], "expire_time"), json!([in_hours(1)]));
    theatre.assert_clean().await;
}

#[tokio::test]
async fn retry_after_an_erasure_stores_nothing() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    let new_id = || uuid::Uuid::new_v4().to_string();
    let offer = json!({"order": order, "buyer_id": "ann", "seats": [0], "recipient_email": BOB, "request_id": new_id()});
    let tomorrow = (jiff::Timestamp::now() + std::time::Duration::from_secs(86_400)).to_string();
    let wish = json!({"performance": CARMEN, "buyer_id": "ann", "seats": [1], "expire_time": tomorrow, "contact": {"name": "Zelda"}, "request_id": new_id()});
    let link = theatre.call("Tickets/TransferTicket", offer.clone()).await;
    let held = theatre.call("BoxOffice/CreateLongHold", wish.clone()).await;
    theatre.call("Seating/ReleaseHold", json!({"name": held["name"], "buyer_id": "ann"})).await;
    theatre
        .call(
            "Tickets/CancelTransfer",
            json!({"performance": CARMEN, "token": link["token"], "buyer_id": "ann"}),
        )
        .await;
    theatre.call("Orders/RefundOrder", json!({"name": order})).await;
    theatre.wait_for_state("ann", "REFUND", "SENT").await;
    assert_eq!(theatre.erase("ann").await, "SUCCEEDED");
    theatre.call("Tickets/TransferTicket", offer).await;
    theatre.call("BoxOffice/CreateLongHold", wish).await;
    assert_eq!(theatre.call("Mail/ListMail", json!({"buyer_id": "ann"})).await["messages"], json!([]));
    assert!(
        !theatre.call("Contacts/ExportBuyer", json!({"buyer_id": "ann"})).await.to_string().contains("Zelda")
    );
}

#[tokio::test]
async fn listed_seat_is_no_free_seat_of_its_allotment() {
    let Some(theatre) = Theatre::open_market().await else { return };
    theatre.update_performance("allotments", json!({"allotments": [{"id": "fans", "seats": [0, 1]}]})).await;
    let wish = json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0], "allotment": "fans", "box_office": true});
    let order = theatre.pay_with(&theatre.call("Seating/HoldSeats", wish).await, "key").await;
    theatre.list(&order["name"], &[0]).await;
    assert_eq!(
        theatre.call("Allotments/ListAllotments", json!({"parent": CARMEN})).await["allotments"][0]["free_seats"],
        json!([1])
    );
}
