//! The access of cashiers and organisers to a customer's data.

use earlybird_proto::v1::{self, members_client::MembersClient};
use serde_json::{Value, json};

use super::api_keys::create_key;
use super::office::Office;
use super::with_token;
use crate::support::{Options, provider};

#[tokio::test]
async fn address_that_a_cashier_changes_is_recorded_and_announced() {
    let provider = provider(0.0).await;
    let Some(office) = Office::open(Options::default().paying_through(&provider)).await else { return };
    let (first, performance) = (&office.first_key, office.create_performance("").await);
    let till = office.hire(first, json!({"email": "kim@example.com", "role": "cashier"})).await;
    let contact = |email| json!({"contact": {"buyerId": "ann", "email": email}});
    office.call(first, "Contacts/UpdateContact", contact("ann@example.com")).await;
    let wish = json!({"performance": performance, "buyerId": "ann", "seats": [0]});
    let hold = office.change(first, "Seating/HoldSeats", wish).await;
    let payment =
        json!({"hold": hold["name"], "buyerId": "ann", "amountMinor": 1000, "paymentKey": "card-1"});
    let order = office.change(first, "Orders/PayHold", payment).await;

    office.call(&till, "Contacts/UpdateContact", contact("kim@example.com")).await;
    office.inbox.take("ann@example.com", "address has changed").await;
    office.wait_for_record(&["UpdateContact", "staff/kim", "address_changed: true"]).await;
    let visit =
        json!({"name": order["name"], "visitor": {"accountId": "kim", "verifiedEmail": "kim@example.com"}});
    assert_eq!(office.refusal_of(first, "OrderContacts/OpenOrder", visit).await, "ORDER_NOT_FOUND");

    let correction = json!({"name": order["name"], "contact": {"email": "eve@example.com"}});
    office.change(&till, "OrderContacts/CorrectOrderContact", correction).await;
    office.inbox.take("kim@example.com", "address has changed").await;
    assert!(
        !office.wait_for_record(&["CorrectOrderContact", "staff/kim", "orders/1"]).await.contains("eve@")
    );
}

impl Office {
    async fn import_member(&self, member: v1::Member) {
        let messages = futures::stream::iter([v1::ImportMembersRequest { members: vec![member] }]);
        let mut members = MembersClient::new(self.server.channel());
        let replies = members.import_members(with_token(&self.first_key, messages)).await;
        let mut replies = replies.expect("a stream").into_inner();
        while replies.message().await.expect("a reply").is_some() {}
    }

    async fn sign_in_buyer(&self, email: &str) -> Value {
        self.call(&self.first_key, "SignIn/BeginSignIn", json!({"email": email})).await;
        let mail = self.inbox.take(email, "sign-in code").await;
        let code: String = mail.text.chars().filter(char::is_ascii_digit).take(6).collect();
        let completion = json!({"email": email, "code": code});
        self.call(&self.first_key, "SignIn/CompleteSignIn", completion).await["buyerId"].clone()
    }
}

#[tokio::test]
async fn mistyped_address_of_a_member_loses_its_tickets_and_its_sign_in_for_good() {
    const WRONG: &str = "anne@example.com";
    const RIGHT: &str = "ann@example.com";
    let Some(office) = Office::open(Options::default()).await else { return };
    let (first, performance) = (&office.first_key, office.create_performance("").await);
    let till = office.hire(first, json!({"email": "kim@example.com", "role": "cashier"})).await;
    let contact = Some(v1::MemberContact { email: WRONG.into(), ..Default::default() });
    let listed = v1::Member { member_id: "ann".into(), contact, ..Default::default() };
    office.import_member(listed.clone()).await;
    let gift = json!({"performance": performance, "buyerId": "ann", "seats": [0]});
    office.change(first, "BoxOffice/IssueComplimentary", gift).await;
    office.inbox.take(WRONG, "Your booking").await;
    let read_code = async || {
        office.call(first, "Tickets/ListTickets", json!({"parent": performance})).await["tickets"][0]["code"]
            .clone()
    };
    let stray = read_code().await;

    let update = json!({"contact": {"buyerId": "ann", "email": RIGHT}});
    assert_eq!(office.refusal_of(&till, "Contacts/UpdateContact", update.clone()).await, "PERMISSION_DENIED");
    office.call(first, "Contacts/UpdateContact", update).await;
    office.inbox.take(RIGHT, "Your booking").await;
    let code = read_code().await;
    assert_ne!(code, stray);

    office.import_member(listed).await;
    assert_eq!(read_code().await, code);
    assert_eq!(office.sign_in_buyer(RIGHT).await, "ann");
    assert_ne!(office.sign_in_buyer(WRONG).await, "ann");
}

#[tokio::test]
async fn organiser_learns_nothing_of_a_member_by_naming_her_number() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let (first, performance) = (&office.first_key, office.create_performance("blue--").await);
    let contact =
        v1::MemberContact { name: "Hidden".into(), email: "hidden@example.com".into(), ..Default::default() };
    let member = v1::Member {
        member_id: "1001".into(),
        birth_date: "1985-12-25".into(),
        contact: Some(contact),
        ..Default::default()
    };
    office.import_member(member).await;

    let blue =
        create_key(&office.server, first, json!({"apiKeyId": "blue--office", "roles": ["admin"]})).await;
    let gift = json!({"performance": performance, "buyerId": "1001", "seats": [0]});
    let order = office.change(&blue, "BoxOffice/IssueComplimentary", gift).await;
    let tomorrow = (jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24)).to_string();
    let hold = json!({"performance": performance, "buyerId": "1001", "seats": [1], "expireTime": tomorrow});
    office.change(&blue, "BoxOffice/CreateLongHold", hold).await;
    office.inbox.take("hidden@example.com", "Your booking").await;
    let mail = office.call(first, "Mail/ListMail", json!({"buyerId": "1001"})).await;
    for (method, body, secret) in [
        ("Orders/ListOrders", json!({"parent": performance, "withNames": true}), "idden"),
        ("Orders/ListOrders", json!({"parent": performance, "text": "hidden"}), "orders/1"),
        ("Tickets/ListTickets", json!({"parent": performance, "withNames": true}), "idden"),
        ("BoxOffice/ListLongHolds", json!({"parent": performance}), "idden"),
        ("OrderContacts/GetOrderContact", json!({"name": order["name"]}), "idden"),
        ("Mail/PreviewMail", json!({"name": mail["messages"][0]["name"]}), "idden"),
        ("Contacts/ExportBuyer", json!({"buyerId": "1001"}), "idden"),
        ("Contacts/ExportBuyer", json!({"buyerId": "1001"}), "1985-"),
        ("Members/GetMember", json!({"memberId": "1001"}), "1985-"),
    ] {
        for (token, is_shown) in [(first, true), (&blue, false)] {
            let answer = office.call(token, method, body.clone()).await.to_string();
            assert_eq!(answer.contains(secret), is_shown, "{method}: {answer}");
        }
    }
    assert_eq!(
        office.refusal_of(&blue, "Contacts/RequestErasure", json!({"buyerId": "1001"})).await,
        "PERMISSION_DENIED"
    );
}
