//! Each occasion has its message.

use serde_json::{Value, json};

use super::pdf::read_tickets;
use super::smtp_server::ReceivedMail;
use super::{ANN, CARMEN, TITLE, Theatre, column_of, text_of};
use crate::released::calls::{buy, hold};

pub(super) const BOB: &str = "bob@example.com";

/// Checks that a message has exactly the valid tickets of an order.
async fn assert_has_tickets(theatre: &Theatre, mail: &ReceivedMail, order: &Value) {
    let Some((_, codes)) = read_tickets(&mail.read_file(".pdf").expect("tickets")) else { return };
    let listed = theatre.call("Tickets/ListTickets", json!({"parent": order["name"]})).await;
    assert_eq!(json!(codes), column_of(&listed["tickets"], "code"));
}

#[tokio::test]
async fn buyer_is_told_of_each_change_of_an_order() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.update_contact(json!({"buyer_id": "ann", "name": "Ann", "email": ANN})).await;
    let held = theatre
        .call("Seating/HoldSeats", json!({"performance": CARMEN, "buyer_id": "ann", "seats": [0, 1]}))
        .await;
    let payment =
        json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": 100_000, "payment_key": "key"});
    let order = theatre.call("Orders/PayHold", payment).await;

    let mail = theatre.inbox.take(ANN, text_of(&order["booking_reference"])).await;
    mail.assert_says(&[
        "Hello Ann,",
        TITLE,
        "Friday 1 January 2100, 19:30 KST",
        "Floor, row A, seat 2: ₩50,000",
        "Total: ₩100,000",
    ]);
    assert_eq!(
        (&*mail.headers["from"], &*mail.headers["to"]),
        ("Box office <tickets@hall.example>", "Ann <ann@example.com>")
    );
    assert!(mail.html.contains("₩100,000"));
    assert!(
        String::from_utf8(mail.read_file(".ics").expect("an entry"))
            .expect("text")
            .contains("DTSTART:21000101T103000Z")
    );
    assert_has_tickets(&theatre, &mail, &order).await;

    theatre
        .call("Orders/ExchangeSeats", json!({"name": order["name"], "old_seats": [0], "new_seats": [8]}))
        .await;
    let mail = theatre.inbox.take(ANN, "Your new seats").await;
    mail.assert_says(&["seat 9", "seat 2"]);

    theatre
        .call("Orders/RefundOrder", json!({"name": order["name"], "seats": [1], "fee_minor": 2_000}))
        .await;
    theatre.inbox.take(ANN, "Refund").await.assert_says(&["refunded ₩48,000", "fee of ₩2,000", "seat 2"]);

    theatre.call("Tickets/ReissueTicket", json!({"performance": CARMEN, "seat": 8})).await;
    assert_has_tickets(&theatre, &theatre.inbox.take(ANN, "Your new ticket").await, &order).await;
    theatre.wait_until_idle().await;
    theatre.inbox.assert_empty();
}

#[tokio::test]
async fn each_order_hears_of_a_new_date_and_each_holder_once_of_an_announcement_and_a_cancellation() {
    let Some(theatre) = Theatre::open().await else { return };
    for (email, seat) in [(ANN, 0), (ANN, 1), (BOB, 2)] {
        theatre.buy_as(email, seat).await;
        theatre.inbox.take(email, "Your booking").await;
    }
    theatre.call("Orders/RefundOrder", json!({"name": "performances/carmen/orders/3"})).await;
    assert_eq!(Vec::from_iter(theatre.inbox.take(BOB, "Refund").await.files.keys()), ["cancelled-3.ics"]);

    theatre.update_performance("displayName", json!({"display_name": "Aida"})).await;
    theatre.update_performance("startTime", json!({"start_time": "2100-02-01T10:30:00Z"})).await;
    for _order in 0..2 {
        let mail = theatre.inbox.take(ANN, "New date: Aida").await;
        mail.assert_says(&["Old date: Friday 1 January 2100", "New date: Monday 1 February 2100"]);
    }

    theatre
        .call(
            "Mail/SendAnnouncement",
            json!({"performance": CARMEN, "subject": "Doors", "text": "At <b>six</b>."}),
        )
        .await;
    let mail = theatre.inbox.take(ANN, "Doors").await;
    assert!(mail.text.contains("At <b>six</b>.") && !mail.html.contains("<b>"), "{mail:?}");

    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    let mail = theatre.inbox.take(ANN, "Cancelled: Aida").await;
    mail.assert_says(&["The tenor is ill."]);
    assert_eq!(Vec::from_iter(mail.files.keys()), ["cancelled-1.ics", "cancelled-2.ics"]);
    for _ in 0..2 {
        theatre.inbox.take(ANN, "Refund").await.assert_says(&["₩50,000"]);
    }
    theatre.wait_until_idle().await;
    theatre.inbox.assert_empty();
}

#[tokio::test]
async fn buyers_from_before_and_after_a_restore_are_told_of_a_cancellation() {
    let Some(mut theatre) = Theatre::open().await else { return };
    theatre.buy_as(ANN, 0).await;
    theatre.inbox.take(ANN, "Your booking").await;
    theatre.wait_until_idle().await;
    theatre.server.kill9().await;
    theatre.server.set_variable("EARLYBIRD_SHARD__FIRST_NUMBER", "4000000000");
    theatre.server.restart().await;
    // With these orders, the next one is the first of the second batch.
    for number in 0..499 {
        let gift = json!({"performance": CARMEN, "buyer_id": format!("guest-{number}"), "seats": [1]});
        let order = theatre.call("BoxOffice/IssueComplimentary", gift).await;
        theatre.call("Orders/RefundOrder", json!({"name": order["name"]})).await;
    }
    assert_eq!(theatre.buy_as(BOB, 2).await["name"], "performances/carmen/orders/4000000499");

    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    for email in [ANN, BOB] {
        theatre.inbox.take(email, "Cancelled").await.assert_says(&["The tenor is ill."]);
    }
}

#[tokio::test]
async fn offer_has_seat_price_deadline_and_link() {
    let settings = [("PERFORMANCE_URL", "https://tickets.example/events/{performance}")];
    let Some(mut theatre) = Theatre::open_unreachable(&settings).await else { return };
    theatre.inbox.start(&[]).await;
    theatre.update_contact(json!({"buyer_id": "ann", "email": ANN})).await;
    let held = hold(&theatre.server, CARMEN, "bob", 6).await;
    theatre.call("Waitlist/JoinWaitlist", json!({"performance": CARMEN, "buyer_id": "ann", "seat": 6})).await;
    theatre.call("Seating/ReleaseHold", json!({"name": held["name"], "buyer_id": "bob"})).await;
    let mail = theatre.inbox.take(ANN, "A seat is free").await;
    mail.assert_says(&["seat 7", "Price: ₩50,000", "Pay by: ", "https://tickets.example/events/carmen"]);
}

#[tokio::test]
async fn deposit_has_its_account_and_later_its_confirmation_or_its_end() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.update_contact(json!({"buyer_id": "ann", "email": ANN})).await;
    let await_deposit = async |seat, key: &str| {
        let held = hold(&theatre.server, CARMEN, "ann", seat).await;
        let payment =
            json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": 50_000, "payment_key": key});
        let order = theatre.call("Orders/PayHold", payment).await;
        let account = text_of(&order["virtual_account"]["account_number"]);
        theatre.inbox.take(ANN, "Please pay").await.assert_says(&[account, "Amount: ₩50,000", "Pay by: "]);
        order
    };
    let order = await_deposit(0, "sim.virtual-account.1").await;
    theatre.call("Orders/CancelDeposit", json!({"name": order["name"]})).await;
    theatre.inbox.take(ANN, "has ended unpaid").await;

    let order = await_deposit(1, "sim.virtual-account.2").await;
    theatre.provider.provider().deposit(&"sim.virtual-account.2".into()).expect("the account is open");
    let (now, hour) = (jiff::Timestamp::now(), std::time::Duration::from_secs(3_600));
    let window =
        json!({"from_time": (now - hour).to_string(), "to_time": (now + hour).to_string(), "repair": true});
    theatre.call("Payments/Reconcile", window).await;
    assert_has_tickets(&theatre, &theatre.inbox.take(ANN, "Your booking").await, &order).await;
}

#[tokio::test]
async fn withheld_tickets_follow_when_they_are_revealed() {
    let Some(theatre) = Theatre::open().await else { return };
    theatre.update_performance("revealBeforeStart", json!({"reveal_before_start": "10800s"})).await;
    let order = theatre.buy_as(ANN, 0).await;
    let mail = theatre.inbox.take(ANN, "Your booking").await;
    mail.assert_says(&["follow by mail on Friday 1 January 2100, 16:30 KST"]);
    assert_eq!(mail.read_file(".pdf"), None);
    theatre.wait_for_state("ann", "TICKETS", "WAITING").await;

    theatre.update_performance("revealBeforeStart", json!({})).await;
    assert_has_tickets(&theatre, &theatre.inbox.take(ANN, "Your tickets").await, &order).await;
}

#[tokio::test]
async fn turning_mail_on_sends_nothing_for_the_past() {
    let Some(mut theatre) = Theatre::open().await else { return };
    for (is_on, email, seat) in [(false, ANN, 0), (true, BOB, 1)] {
        theatre.server.kill9().await;
        theatre.server.set_variable("EARLYBIRD_MAIL__ENABLED", &is_on.to_string());
        theatre.server.restart().await;
        theatre.buy_as(email, seat).await;
        if !is_on {
            assert_eq!(theatre.refusal_of("SignIn/BeginSignIn", json!({"email": ANN})).await, "MAIL_OFF");
        }
    }
    theatre.inbox.take(BOB, "Your booking").await;
    assert_eq!(
        column_of(&theatre.call("Mail/ListMail", json!({})).await["messages"], "buyer_id"),
        json!(["bob"])
    );
}

#[tokio::test]
async fn organiser_has_its_own_sender_and_contact() {
    let settings =
        [("ORGANISERS__BLUE__FROM", "블루 <blue@blue.example>"), ("REPLY_TO", "help@hall.example")];
    let Some(mut theatre) = Theatre::open_unreachable(&settings).await else { return };
    theatre.inbox.start(&[]).await;
    theatre.create_performance("blue--").await;
    theatre.update_contact(json!({"buyer_id": "ann", "name": "Ann", "email": ANN})).await;
    theatre
        .update_contact(json!({"buyer_id": "ann", "organiser": "blue", "email": "ann@work.example"}))
        .await;
    buy(&theatre.server, "performances/blue--carmen", "ann", 0).await;
    let headers = theatre.inbox.take("ann@work.example", "Your booking").await.headers;
    let expected = ["블루 <blue@blue.example>", "help@hall.example", "Ann <ann@work.example>"];
    assert_eq!(["from", "reply-to", "to"].map(|name| &*headers[name]), expected);
}
