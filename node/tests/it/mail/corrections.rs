//! Staff replace or remove the address of an order.

use serde_json::{Value, json};

use super::{ANN, CARMEN, Theatre};
use crate::released::calls::{buy, hold, try_call};

const STRANGER: &str = "anne@example.com";
const ORDER: &str = "performances/carmen/orders/1";

impl Theatre {
    /// Returns the code that the stranger has got. The counter also keeps the address as the buyer's own.
    async fn sell_to_wrong_address(&self) -> Value {
        self.run_ctl(&format!("sell|carmen|--seat|A/1|--cash|--buyer|ann|--name|Ann|--email|{STRANGER}"))
            .await;
        self.inbox.take(STRANGER, "Your booking").await;
        self.read_codes("ann").await[0].clone()
    }

    async fn read_verdict(&self, code: &Value) -> Value {
        self.scan(json!({"code": code})).await["verdict"].clone()
    }
}

#[tokio::test]
async fn new_address_voids_the_mailed_codes_unless_staff_keep_them() {
    let Some(theatre) = Theatre::open().await else { return };
    let stray = theatre.sell_to_wrong_address().await;
    theatre
        .call("OrderContacts/CorrectOrderContact", json!({"name": ORDER, "contact": {"email": ANN}}))
        .await;
    assert!(theatre.inbox.take(ANN, "Your booking").await.read_file(".pdf").is_some());
    assert_eq!(theatre.read_verdict(&stray).await, "VOID");

    let code = theatre.read_codes("ann").await[0].clone();
    theatre.run_ctl("contacts|correct|carmen/1|--name|Ann Lee|--email|ANN@example.com").await;
    theatre.run_ctl("contacts|correct|carmen/1|--email|lee@example.com|--keep-codes").await;
    assert_eq!(theatre.read_verdict(&code).await, "VALID");
}

#[tokio::test]
async fn staff_correct_a_reservation_and_either_person_of_a_gift() {
    let Some(theatre) = Theatre::open().await else { return };
    let tomorrow = (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24)).to_string();
    let reservation = json!({
        "performance": CARMEN, "buyer_id": "bob", "seats": [5], "expire_time": tomorrow, "contact": {"email": STRANGER},
    });
    theatre.call("BoxOffice/CreateLongHold", reservation).await;
    theatre.run_ctl("contacts|correct|carmen/holds/1|--email|bob@example.com").await;
    theatre.inbox.take("bob@example.com", "Your reservation").await;

    let held = hold(&theatre.server, CARMEN, "ann", 0).await;
    let gift = json!({
        "performance": CARMEN, "parts": [{"hold": held["name"]}], "visitor": {"guest_id": "ann"},
        "contact": {"name": "Ann", "email": STRANGER, "recipient": {"name": "Cy", "email": "cy@example.com"}},
        "amount_minor": 50_000, "provider": {"payment_key": "gift"},
    });
    theatre.call("Checkouts/SubmitCheckout", gift).await;
    let stray = theatre.read_codes("ann").await[0].clone();
    theatre.run_ctl(&format!("contacts|correct|carmen/1|--payer|--email|{ANN}")).await;
    assert_eq!(theatre.read_verdict(&stray).await, "VOID");
    let people = ["Cy (the gift's recipient)", "cy@example.com", "Ann (the gift's payer)", ANN];
    theatre.assert_prints("contacts|show|carmen/1", &people).await;
}

#[tokio::test]
async fn crash_after_a_new_address_is_stored_leaves_no_mailed_code_valid() {
    let Some(mut theatre) = Theatre::open().await else { return };
    let list = |email| json!({"members": [{"member_id": "ann", "contact": {"email": email}}]});
    theatre.call("Members/ImportMembers", list(STRANGER)).await;
    buy(&theatre.server, CARMEN, "ann", 0).await;
    theatre.inbox.take(STRANGER, "Your booking").await;
    let stray = theatre.read_codes("ann").await[0].clone();
    theatre.server.kill9().await;
    theatre.server.set_variable("FAILPOINTS", "address-stored=return");
    theatre.server.restart().await;
    try_call(&theatre.server, "Members/ImportMembers", list(ANN)).await.unwrap_err();
    theatre.server.ended().await;
    theatre.server.restart().await;
    theatre.inbox.take(ANN, "Your booking").await;
    assert_eq!(theatre.read_verdict(&stray).await, "VOID");
}

#[tokio::test]
async fn import_that_replaces_an_address_voids_the_codes_that_it_has_got() {
    let Some(theatre) = Theatre::open().await else { return };
    let import = async |email: &str| {
        std::fs::write(theatre.server.file("members.csv"), format!("member_id,email\nann,{email}\n"))
            .unwrap();
        theatre.run_ctl("members|import|members.csv").await;
    };
    import(STRANGER).await;
    theatre.run_ctl("sell|carmen|--seat|A/1|--cash|--buyer|ann").await;
    theatre.create_performance("blue--").await;
    theatre.run_ctl("comp|blue--carmen|--seat|A/1|--buyer|ann|--note|press").await;
    let of_blue = json!({"parent": "performances/blue--carmen", "buyer_id": "ann"});
    let read_blue = async || theatre.call("Tickets/ListTickets", of_blue.clone()).await["tickets"][0].clone();
    // The second address is mistyped too.
    for (former, email) in [(STRANGER, "an@example.com"), ("an@example.com", ANN)] {
        for _ in ["sold", "complimentary"] {
            assert!(theatre.inbox.take(former, "Carmen").await.read_file(".pdf").is_some());
        }
        let (stray, blue) = (theatre.read_codes("ann").await[0].clone(), read_blue().await);
        import(email).await;
        assert_eq!(theatre.read_verdict(&stray).await, "VOID");
        assert_ne!(read_blue().await["code"], blue["code"]);
    }
    theatre.inbox.take(ANN, "Your booking").await;
    let order = json!({"name": "performances/blue--carmen/orders/1"});
    assert_eq!(theatre.call("OrderContacts/GetOrderContact", order).await["details"]["email"], ANN);
    let code = theatre.read_codes("ann").await[0].clone();
    import(ANN).await;
    assert_eq!(theatre.read_verdict(&code).await, "VALID");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn corrected_order_sends_no_copy_to_the_listed_address_of_its_member() {
    let Some(theatre) = Theatre::open().await else { return };
    std::fs::write(theatre.server.file("members.csv"), format!("member_id,email\nann,{STRANGER}\n")).unwrap();
    theatre.run_ctl("members|import|members.csv").await;
    theatre.sell_to_wrong_address().await;
    theatre.run_ctl(&format!("contacts|correct|carmen/1|--email|{ANN}")).await;
    theatre.inbox.take(ANN, "Your booking").await;
    theatre.inbox.take(STRANGER, "address has changed").await;
    theatre.wait_until_idle().await;
    theatre.inbox.assert_empty();
}

#[tokio::test]
async fn new_address_ends_a_listing_for_resale() {
    let Some(theatre) = Theatre::open_market().await else { return };
    theatre.sell_to_wrong_address().await;
    theatre.list(&json!(ORDER), &[0]).await;
    theatre.run_ctl(&format!("contacts|correct|carmen/1|--email|{ANN}")).await;
    assert_eq!(theatre.call("Orders/GetOrder", json!({"name": ORDER})).await["resales"], json!([]));
    assert_eq!(theatre.read_verdict(&theatre.read_codes("ann").await[0]).await, "VALID");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn code_of_the_wrong_address_stays_void_when_a_pending_refund_fails() {
    let Some(theatre) = Theatre::open().await else { return };
    let stray = theatre.sell_to_wrong_address().await;
    let refund =
        theatre.call("Orders/RefundOrder", json!({"name": ORDER})).await["refunds"][0]["number"].clone();
    theatre.run_ctl(&format!("contacts|correct|carmen/1|--email|{ANN}")).await;
    theatre.call("Orders/SettleRefund", json!({"name": ORDER, "refund": refund, "outcome": "REFUSED"})).await;
    assert_eq!(theatre.read_verdict(&stray).await, "VOID");
    assert_eq!(theatre.read_verdict(&theatre.read_codes("ann").await[0]).await, "VALID");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn removed_address_loses_its_codes_and_gets_no_mail() {
    let Some(theatre) = Theatre::open().await else { return };
    let stray = theatre.sell_to_wrong_address().await;
    theatre.run_ctl("contacts|correct|carmen/1|--email=").await;
    let contact = theatre.call("OrderContacts/GetOrderContact", json!({"name": ORDER})).await;
    assert_eq!([&contact["details"]["name"], &contact["details"]["email"]], ["Ann", ""]);
    assert_eq!(theatre.read_verdict(&stray).await, "VOID");

    theatre.call("Tickets/ReissueTicket", json!({"performance": CARMEN, "seat": 0})).await;
    theatre.wait_for_state("ann", "REISSUE", "DROPPED").await;
    theatre.wait_until_idle().await;
    theatre.inbox.assert_empty();

    theatre.run_ctl(&format!("contacts|correct|carmen/1|--email|{ANN}")).await;
    theatre.inbox.take(ANN, "Your booking").await;
}
