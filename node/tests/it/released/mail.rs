//! Mail that a release has queued is sent, and an operator's templates of the last release keep working.

use std::process::Command;

use serde_json::json;
use tempfile::TempDir;

use super::calls::try_call;
use super::recorded;
use super::stores::ReleasedStore;
use crate::mail::smtp_server::Inbox;
use crate::support::{Server, program};

#[tokio::test]
async fn waiting_mail_of_a_release_is_sent() {
    for store in ReleasedStore::list_since("5f07d615").await {
        let Some(mut inbox) = Inbox::reserve() else { return };
        inbox.start(&[]).await;
        let options =
            store.options().with("EARLYBIRD_MAIL__ORDER_URL", "https://shop.example/{order}?key={key}");
        let server = Server::start_with(options.mailing_to(&inbox.address)).await;
        let booking = inbox.take("unsent@example.com", "Your booking").await;
        booking.assert_says(&["Unsent Müller"]);
        let link =
            booking.text.split_whitespace().find_map(|word| word.strip_prefix("https://shop.example/"));
        let parts: Vec<&str> = link.expect("a link").split(['?', '=', '&']).collect();
        let [name, "key", key, "secret", secret] = parts[..] else { panic!("{parts:?}") };
        for (proof, opens) in [(key, false), (secret, true)] {
            let visit = json!({"name": name, "visitor": {"link_secrets": [proof]}});
            assert_eq!(try_call(&server, "OrderContacts/OpenOrder", visit).await.is_ok(), opens);
        }
        for (subject, text) in [
            ("Refund", "₩90,000"),
            ("Your new ticket", "Mailed"),
            ("Doors", "They open at six."),
            ("New date", "A storm"),
        ] {
            inbox.take("unsent@example.com", subject).await.assert_says(&[text]);
        }
    }
}

/// The node writes a sample of each kind of message, and fails on an unknown key or variable.
#[tokio::test]
async fn texts_and_layouts_of_the_last_release_are_accepted() {
    let (folder, archive) = (TempDir::new().unwrap(), recorded("templates/mail-texts.tar.gz"));
    assert!(Command::new("tar").arg("-xzf").arg(archive).current_dir(&folder).status().unwrap().success());
    let mut command = program(&["serve", "--check-config"]);
    let check =
        command.env("EARLYBIRD_MAIL__TEMPLATES_DIR", folder.path()).output().await.expect("it starts");
    assert!(check.status.success(), "{}", String::from_utf8_lossy(&check.stderr));
}
