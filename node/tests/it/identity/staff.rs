//! Staff accounts on a node that has no identity provider.

use serde_json::json;
use uuid::Uuid;

use super::api_keys::create_key;
use super::office::Office;
use crate::support::{Options, provider};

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
    let removal = json!({"name": "staff/ann-lee", "createdAccess": "END_CREATED_ACCESS"});
    let removed = office.call(&first, "Staff/RemoveStaff", removal).await;
    assert_eq!(removed["apiKeys"], json!(["apiKeys/own", "apiKeys/shop"]));
    for token in [&ann, &key, &grandchild] {
        office.wait_for_refusal(token).await;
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
        let name = office.create_performance(prefix).await;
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

#[tokio::test]
async fn sign_out_ends_one_token_of_an_account() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let email = "ann@example.com";
    let at_till = office.hire(&office.first_key, json!({"email": email, "role": "cashier"})).await;
    let session = office.call_without_token("Staff/CompleteStaffSignIn", office.read_code(email).await).await;
    office.call(&at_till, "Staff/EndStaffSession", json!({})).await;
    office.wait_for_refusal(&at_till).await;
    office.call(session["token"].as_str().expect("a token"), "Staff/GetCaller", json!({})).await;
}

#[tokio::test]
async fn sign_ins_are_recorded_and_wrong_codes_delay_the_next_code() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let email = "ann@example.com";
    office.hire(&office.first_key, json!({"email": email, "role": "admin"})).await;
    for _ in 0..2 {
        office.read_code(email).await;
        for _ in 0..5 {
            office
                .call_without_token("Staff/CompleteStaffSignIn", json!({"email": email, "code": "1"}))
                .await;
        }
    }
    let refusal = office.call_without_token("Staff/BeginStaffSignIn", json!({"email": email})).await;
    assert!(refusal.to_string().contains("wrong_codes"), "{refusal}");
    for (method, outcome) in [
        ("InviteStaff", "OK"),
        ("CompleteStaffSignIn", "OK"),
        ("CompleteStaffSignIn", "SIGN_IN_CODE_INVALID"),
    ] {
        assert!(!office.wait_for_record(&[method, "staff/ann", outcome]).await.contains(email));
    }
}

#[tokio::test]
async fn two_organisers_invite_one_cashier() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let email = "kim@example.com";
    for organiser in ["blue", "red"] {
        office
            .hire(&office.first_key, json!({"email": email, "role": "cashier", "organiser": organiser}))
            .await;
    }
    let session = office.call_without_token("Staff/CompleteStaffSignIn", office.read_code(email).await).await;
    for organiser in ["blue", "red"] {
        let token = session["accountTokens"][format!("staff/{organiser}--kim")].as_str().expect("a token");
        assert_eq!(office.call(token, "Staff/GetCaller", json!({})).await["organiser"], organiser);
    }
}
