//! A node starts once without its settings for mail.

use serde_json::json;

use super::{ANN, CARMEN, Theatre};

impl Theatre {
    async fn restart_with(&mut self, setting: &str, value: &str) {
        self.server.kill9().await;
        self.server.set_variable(&format!("EARLYBIRD_MAIL__{setting}"), value);
        self.server.restart().await;
    }
}

#[tokio::test]
async fn mail_waits_for_the_settings_unless_it_is_turned_off() {
    let Some(mut theatre) = Theatre::open().await else { return };
    theatre.restart_with("SMTP_URL", "").await;
    let order = theatre.buy_as(ANN, 0).await;
    theatre.wait_for_state("ann", "CONFIRMATION", "WAITING").await;
    // This message does not come from the change feed.
    let correction = json!({"name": order["name"], "contact": {"email": "lee@example.com"}});
    theatre.call("OrderContacts/CorrectOrderContact", correction).await;
    theatre.restart_with("SMTP_URL", &format!("smtp://{}", theatre.inbox.address)).await;
    theatre.inbox.take("lee@example.com", "Your booking").await;
    theatre.wait_for_state("ann", "ADDRESS_CHANGED", "SENT").await;

    theatre.restart_with("ENABLED", "false").await;
    theatre.buy_as("bob@example.com", 1).await;
    theatre.restart_with("ENABLED", "true").await;
    theatre.buy_as("cat@example.com", 2).await;
    theatre.inbox.take("cat@example.com", "Your booking").await;
    let listed = theatre.call("Mail/ListMail", json!({"performance": CARMEN, "buyer_id": "bob"})).await;
    assert_eq!(listed["messages"], json!([]));
}
