//! A node with keys, staff accounts and mail.

use serde_json::{Value, json};
use uuid::Uuid;

use super::api_keys::{call_with, start_with_first_key};
use crate::chaos::eventually;
use crate::chaos::house::plan_json;
use crate::mail::smtp_server::Inbox;
use crate::support::{Options, Server};

pub(super) struct Office {
    pub(super) server: Server,
    pub(super) inbox: Inbox,
    pub(super) first_key: String,
}

impl Office {
    pub(super) async fn open(options: Options) -> Option<Self> {
        let mut inbox = Inbox::reserve()?;
        inbox.start(&[]).await;
        let (server, first_key) = start_with_first_key(options.mailing_to(&inbox.address)).await;
        Some(Self { server, inbox, first_key })
    }

    pub(super) async fn call(&self, token: &str, method: &str, body: Value) -> Value {
        call_with(&self.server, token, method, body).await.expect(method)
    }

    pub(super) async fn change(&self, token: &str, method: &str, mut body: Value) -> Value {
        body["requestId"] = json!(Uuid::new_v4().to_string());
        self.call(token, method, body).await
    }

    pub(super) async fn refusal_of(&self, token: &str, method: &str, body: Value) -> String {
        call_with(&self.server, token, method, body).await.expect_err(method)
    }

    pub(super) async fn wait_for_refusal(&self, token: &str) {
        let call = async || call_with(&self.server, token, "Staff/GetCaller", json!({})).await.err();
        assert_eq!(eventually("the token is refused", call).await, "UNAUTHENTICATED");
    }

    pub(super) async fn call_without_token(&self, method: &str, body: Value) -> Value {
        let response = self.server.post_json(method, body.to_string()).send().await.expect("an answer");
        serde_json::from_slice(&response.bytes().await.expect("a body")).expect("JSON")
    }

    /// Returns the request that completes the sign-in.
    pub(super) async fn read_code(&self, email: &str) -> Value {
        self.call_without_token("Staff/BeginStaffSignIn", json!({"email": email})).await;
        let mail = self.inbox.take(email, "sign-in code").await;
        json!({"email": email, "code": mail.text.chars().filter(char::is_ascii_digit).collect::<String>()})
    }

    /// Returns the token of the new account.
    pub(super) async fn hire(&self, by: &str, invitation: Value) -> String {
        let account = self.call(by, "Staff/InviteStaff", invitation).await;
        let email = account["email"].as_str().expect("an address");
        self.inbox.take(email, "box office account").await;
        let session = self.call_without_token("Staff/CompleteStaffSignIn", self.read_code(email).await).await;
        session["token"].as_str().expect("a token").to_owned()
    }

    /// Returns the call in the admin log that has all these texts.
    pub(super) async fn wait_for_record(&self, parts: &[&str]) -> String {
        eventually(&format!("the admin log has {parts:?}"), async || {
            let listed = self.call(&self.first_key, "Admin/ListAdminCalls", json!({})).await;
            listed["calls"]
                .as_array()?
                .iter()
                .map(Value::to_string)
                .find(|call| parts.iter().all(|part| call.contains(part)))
        })
        .await
    }

    /// Returns the name of `carmen`, with the prefix of an organiser or none.
    pub(super) async fn create_performance(&self, prefix: &str) -> Value {
        let plan = data_encoding::BASE64.encode(&plan_json(2));
        self.change(
            &self.first_key,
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
        self.change(&self.first_key, "Catalog/CreatePerformance", request).await["name"].clone()
    }
}
