//! Staff accounts on a node that has no identity provider.

use serde_json::{Value, json};
use uuid::Uuid;

use super::api_keys::{call_with, create_key, start_with_first_key};
use crate::chaos::eventually;
use crate::chaos::house::plan_json;
use crate::mail::smtp_server::Inbox;
use crate::support::{Options, Server, provider};

struct Office {
    server: Server,
    inbox: Inbox,
    first_key: String,
}

impl Office {
    async fn open(options: Options) -> Option<Self> {
        let mut inbox = Inbox::reserve()?;
        inbox.start(&[]).await;
        let (server, first_key) = start_with_first_key(options.mailing_to(&inbox.address)).await;
        Some(Self { server, inbox, first_key })
    }

    async fn call(&self, token: &str, method: &str, body: Value) -> Value {
        call_with(&self.server, token, method, body).await.expect(method)
    }

    async fn change(&self, token: &str, method: &str, mut body: Value) -> Value {
        body["requestId"] = json!(Uuid::new_v4().to_string());
        self.call(token, method, body).await
    }

    async fn refusal_of(&self, token: &str, method: &str, body: Value) -> String {
        call_with(&self.server, token, method, body).await.expect_err(method)
    }

    async fn call_without_token(&self, method: &str, body: Value) -> Value {
        let response = self.server.post_json(method, body.to_string()).send().await.expect("an answer");
        serde_json::from_slice(&response.bytes().await.expect("a body")).expect("JSON")
    }

    /// Returns the request that completes the sign-in.
    async fn read_code(&self, email: &str) -> Value {
        self.call_without_token("Staff/BeginStaffSignIn", json!({"email": email})).await;
        let mail = self.inbox.take(email, "sign-in code").await;
        json!({"email": email, "code": mail.text.chars().filter(char::is_ascii_digit).collect::<String>()})
    }

    /// Returns the token of the new account.
    async fn hire(&self, by: &str, invitation: Value) -> String {
        let account = self.call(by, "Staff/InviteStaff", invitation).await;
        let email = account["email"].as_str().expect("an address");
        self.inbox.take(email, "box office account").await;
        let session = self.call_without_token("Staff/CompleteStaffSignIn", self.read_code(email).await).await;
        session["token"].as_str().expect("a token").to_owned()
    }
}

#[tokio::test]
async fn removal_ends_the_tokens_codes_and_keys_of_an_account() {
    let Some(mut office) = Office::open(Options::default()).await else { return };
    let first = office.first_key.clone();
    let ann = office.hire(&first, json!({"email": "Ann.Lee@example.com", "role": "admin"})).await;
    let key = create_key(&office.server, &ann, json!({"apiKeyId": "own", "roles": ["admin"]})).await;
    let grandchild = create_key(&office.server, &key, json!({"apiKeyId": "shop", "roles": ["bff"]})).await;
    office.server.kill9().await;
    office.server.restart().await;
    assert_eq!(office.call(&ann, "Staff/GetCaller", json!({})).await["subject"], "staff/ann-lee");

    let unused_code = office.read_code("ann.lee@example.com").await;
    let removed = office.call(&first, "Staff/RemoveStaff", json!({"name": "staff/ann-lee"})).await;
    assert_eq!(removed["apiKeys"], json!(["apiKeys/own", "apiKeys/shop"]));
    for token in [&ann, &key, &grandchild] {
        let call = async || call_with(&office.server, token, "Staff/GetCaller", json!({})).await.err();
        assert_eq!(eventually("the token is refused", call).await, "UNAUTHENTICATED");
    }
    let late = office.call_without_token("Staff/CompleteStaffSignIn", unused_code).await;
    assert_eq!(late["reason"], "SIGN_IN_CODE_INVALID");

    let again = office.hire(&first, json!({"email": "ann.lee@example.com", "role": "cashier"})).await;
    let caller = office.call(&again, "Staff/GetCaller", json!({})).await;
    assert_eq!((&caller["subject"], &caller["roles"]), (&json!("staff/ann-lee-2"), &json!(["cashier"])));
    assert_eq!(office.refusal_of(&ann, "Staff/GetCaller", json!({})).await, "UNAUTHENTICATED");
}

#[tokio::test]
async fn unknown_address_gets_the_same_answer_and_no_mail() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let answer =
        office.call_without_token("Staff/BeginStaffSignIn", json!({"email": "eve@example.com"})).await;
    assert!(answer["expireTime"].is_string(), "{answer}");
    office.hire(&office.first_key, json!({"email": "ann@example.com", "role": "cashier"})).await;
    office.inbox.assert_empty();
}

#[tokio::test]
async fn organisers_and_cashiers_see_only_their_own_staff_and_money() {
    let provider = provider(0.0).await;
    let Some(office) = Office::open(Options::default().paying_through(&provider)).await else { return };
    let first = &office.first_key;
    let blue =
        office.hire(first, json!({"email": "bo@example.com", "role": "admin", "organiser": "blue"})).await;
    let till = office
        .hire(&blue, json!({"email": "kim@example.com", "role": "cashier", "displayName": "Kim"}))
        .await;
    office.hire(first, json!({"email": "ann@example.com", "role": "admin"})).await;
    let listed = office.call(&blue, "Staff/ListStaff", json!({})).await;
    assert_eq!(
        listed["accounts"].as_array().expect("a list").iter().map(|each| &each["name"]).collect::<Vec<_>>(),
        ["staff/blue--bo", "staff/blue--kim"]
    );
    for (token, method, body, reason) in [
        (&blue, "Staff/RemoveStaff", json!({"name": "staff/ann"}), "PERMISSION_DENIED"),
        (
            &blue,
            "Staff/InviteStaff",
            json!({"email": "x@example.com", "role": "admin", "organiser": "red"}),
            "PERMISSION_DENIED",
        ),
        (&blue, "Staff/InviteStaff", json!({"email": "KIM@example.com", "role": "admin"}), "STAFF_EXISTS"),
        (&blue, "Staff/InviteStaff", json!({"email": "x@example.com", "role": "bff"}), "INVALID_FIELD"),
        (&till, "Staff/ListStaff", json!({}), "PERMISSION_DENIED"),
    ] {
        assert_eq!(office.refusal_of(token, method, body.clone()).await, reason, "{body}");
    }

    for (prefix, seller) in [("", first), ("blue--", &till)] {
        let plan = data_encoding::BASE64.encode(&plan_json(2));
        office
            .change(
                first,
                "Catalog/ImportVenue",
                json!({"venueId": format!("{prefix}hall"), "seatingPlan": plan}),
            )
            .await;
        let terms = json!({
            "displayName": "Carmen", "venue": format!("venues/{prefix}hall"), "currencyCode": "KRW",
            "prices": [{"category": "Front", "amountMinor": 1000}, {"category": "Back", "amountMinor": 1000}],
            "phases": [{"kind": "GENERAL", "openTime": "2020-01-01T00:00:00Z", "closeTime": "2099-01-01T00:00:00Z"}],
        });
        let request = json!({"performanceId": format!("{prefix}carmen"), "performance": terms});
        let name = office.change(first, "Catalog/CreatePerformance", request).await["name"].clone();
        for (seat, token, method, field, value) in [
            (0, seller, "BoxOffice/SellHold", "channel", "BOX_OFFICE_CASH".to_owned()),
            (1, first, "Orders/PayHold", "paymentKey", Uuid::new_v4().to_string()),
        ] {
            let hold = office
                .change(
                    first,
                    "Seating/HoldSeats",
                    json!({"performance": name, "buyerId": "cat", "seats": [seat]}),
                )
                .await;
            office
                .change(
                    token,
                    method,
                    json!({"hold": hold["name"], "buyerId": "cat", "amountMinor": 1000, field: value}),
                )
                .await;
        }
    }
    let (now, day) = (jiff::Timestamp::now(), jiff::SignedDuration::from_hours(24));
    let period = json!({"fromTime": (now - day).to_string(), "toTime": (now + day).to_string(), "timeZone": "Asia/Seoul"});
    for (token, expected) in [
        (first, vec![("", 2000), ("key/first", 1000), ("staff/blue--kim", 1000)]),
        (&blue, vec![("", 1000), ("staff/blue--kim", 1000)]),
        (&till, vec![("staff/blue--kim", 1000)]),
    ] {
        let sheet = office.call(token, "BoxOffice/GetCashUp", period.clone()).await;
        let mut kept = std::collections::BTreeMap::<&str, i64>::new();
        for line in sheet["lines"].as_array().expect("lines") {
            let amount: i64 = line["sums"]["keptMinor"].as_str().expect("a sum").parse().expect("a number");
            *kept.entry(line["cashier"].as_str().unwrap_or_default()).or_default() += amount;
        }
        assert_eq!(Vec::from_iter(kept), expected);
    }
}
