//! Contacts, mail, PDF tickets and sign-in, with a real SMTP server.

mod account_faults;
mod ballots;
mod commands;
mod contacts;
mod corrections;
mod faults;
mod handovers;
mod management;
mod merged;
mod messages;
mod order_contacts;
mod owed;
mod pdf;
mod shared_browser;
mod sign_in;
pub(crate) mod smtp_server;
mod without_settings;

use data_encoding::BASE64;
use serde_json::{Value, json};
use tonic_types::StatusExt as _;
use toss_sim::Simulator;

use self::smtp_server::Inbox;
use crate::chaos::eventually;
use crate::released::calls::{buy, call, try_call};
use crate::support::{Options, Server, provider};

const CARMEN: &str = "performances/carmen";
const TITLE: &str = "Carmen à Séville 카르멘";
const ANN: &str = "ann@example.com";

/// A node with mail, and a hall of 100 seats in Seoul.
struct Theatre {
    server: Server,
    inbox: Inbox,
    provider: Simulator,
}

impl Theatre {
    async fn open() -> Option<Self> {
        let mut theatre = Self::open_unreachable(&[]).await?;
        theatre.inbox.start(&[]).await;
        Some(theatre)
    }

    /// The SMTP server is still down. The settings are those of `[mail]`.
    async fn open_unreachable(settings: &[(&str, &str)]) -> Option<Self> {
        Self::open_from(Options::default(), settings).await
    }

    async fn open_from(options: Options, settings: &[(&str, &str)]) -> Option<Self> {
        let (inbox, provider) = (Inbox::reserve()?, provider(0.0).await);
        let mut options = options.paying_through(&provider).mailing_to(&inbox.address);
        for (key, value) in settings {
            options =
                options.with(&format!("EARLYBIRD_MAIL__{key}"), &value.replace("ADDRESS", &inbox.address));
        }
        let theatre = Self { server: Server::start_with(options).await, inbox, provider };
        theatre.create_performance("").await;
        Some(theatre)
    }

    /// Creates `carmen` and its hall, with the prefix of an organiser or none.
    async fn create_performance(&self, prefix: &str) {
        let seats: String = (1..=100).map(|seat| format!("Floor,A,{seat},Stalls\n")).collect();
        let plan = BASE64.encode(format!("zone,row,seat,category\n{seats}").as_bytes());
        let venue = self
            .call("Catalog/ImportVenue", json!({"venue_id": format!("{prefix}hall"), "seating_plan": plan}))
            .await;
        let changed = json!({"name": venue["name"], "display_name": "Théâtre", "time_zone": "Asia/Seoul"});
        self.call("Catalog/UpdateVenue", json!({"venue": changed, "update_mask": "displayName,timeZone"}))
            .await;
        let performance = json!({
            "display_name": TITLE, "venue": venue["name"], "currency_code": "KRW", "start_time": "2100-01-01T10:30:00Z",
            "prices": [{"category": "Stalls", "amount_minor": 50_000}], "deposit_ttl": "7200s", "exchanges_max": 3,
            "phases": [{"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": "2099-01-01T00:00:00Z", "waitlist_open": true}],
        });
        self.call(
            "Catalog/CreatePerformance",
            json!({"performance_id": format!("{prefix}carmen"), "performance": performance}),
        )
        .await;
    }

    async fn call(&self, method: &str, fields: Value) -> Value {
        call(&self.server, method, fields).await
    }

    /// The reason of a call that must fail.
    async fn refusal_of(&self, method: &str, fields: Value) -> String {
        let status = try_call(&self.server, method, fields).await.expect_err(method);
        status.get_details_error_info().expect("a reason").reason
    }

    async fn update_contact(&self, contact: Value) {
        self.call("Contacts/UpdateContact", json!({"contact": contact})).await;
    }

    /// A new start is a correction.
    async fn update_performance(&self, mask: &str, mut fields: Value) {
        fields["name"] = json!(CARMEN);
        let request = json!({"performance": fields, "update_mask": mask, "correction": true});
        self.call("Admin/UpdatePerformance", request).await;
    }

    /// The buyer's id is the local part of the address.
    async fn buy_as(&self, email: &str, seat: u32) -> Value {
        let buyer = email.split('@').next().expect("an address");
        self.update_contact(json!({"buyer_id": buyer, "email": email})).await;
        buy(&self.server, CARMEN, buyer, seat).await
    }

    /// Waits until a buyer's message of a kind has a state.
    async fn wait_for_state(&self, buyer: &str, kind: &str, state: &str) -> Value {
        eventually(&format!("{kind} to {buyer} is {state}"), async || {
            let listed = self.call("Mail/ListMail", json!({"buyer_id": buyer, "state": state})).await;
            listed["messages"].as_array()?.iter().find(|message| message["kind"] == kind).cloned()
        })
        .await
    }

    async fn wait_until_idle(&self) {
        eventually("no mail waits", async || {
            (self.call("Mail/ListMail", json!({"state": "WAITING"})).await["messages"] == json!([]))
                .then_some(())
        })
        .await;
    }
}

fn text_of(value: &Value) -> &str {
    value.as_str().expect("a text")
}

/// One field of each item of a list.
fn column_of(list: &Value, field: &str) -> Value {
    list.as_array().expect("a list").iter().map(|item| item[field].clone()).collect()
}
