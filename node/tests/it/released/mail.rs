//! Mail that a release has queued is sent, and an operator's templates for a release keep working.

use std::path::Path;
use std::process::Command;

use earlybird_core::mail::Letter;
use earlybird_proto::v1::mail_message::Kind;
use serde_json::{Value, json};
use tempfile::TempDir;

use super::calls::try_call;
use super::stores::ReleasedStore;
use super::{list_releases_since, recorded};
use crate::mail::smtp_server::Inbox;
use crate::support::{Server, program};

const FIRST_WITH_MAIL: &str = "5f07d615";

#[tokio::test]
async fn waiting_mail_of_a_release_is_sent() {
    for store in ReleasedStore::list_since(FIRST_WITH_MAIL).await {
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
async fn check_templates(folder: &Path) -> Result<(), String> {
    let mut command = program(&["serve", "--check-config"]);
    let output = command.env("EARLYBIRD_MAIL__TEMPLATES_DIR", folder).output().await.expect("it starts");
    if output.status.success() { Ok(()) } else { Err(String::from_utf8_lossy(&output.stderr).into_owned()) }
}

#[tokio::test]
async fn texts_and_layouts_of_a_release_are_accepted() {
    for release in list_releases_since(FIRST_WITH_MAIL) {
        let (folder, archive) = (TempDir::new().unwrap(), recorded(&format!("{release}/mail-texts.tar.gz")));
        assert!(
            Command::new("tar").arg("-xzf").arg(archive).current_dir(&folder).status().unwrap().success()
        );
        assert_eq!(check_templates(folder.path()).await, Ok(()), "{release}");
    }
}

/// Expressions such as `order.lines[0].seat.row`.
fn list_variables(path: &str, value: &Value) -> Vec<String> {
    match value {
        Value::Object(fields) => {
            fields.iter().flat_map(|(name, field)| list_variables(&format!("{path}.{name}"), field)).collect()
        }
        Value::Array(items) if !items.is_empty() => list_variables(&format!("{path}[0]"), &items[0]),
        _ => vec![path.trim_start_matches('.').to_owned()],
    }
}

/// With `RECORD_RELEASE=<commit>`, the test first writes that release's list, unless it has one.
#[tokio::test]
async fn variables_of_a_release_are_defined() {
    let folder = TempDir::new().unwrap();
    let check = async |variables: &str| {
        let body: String = variables.lines().map(|name| format!("{{{{ {name} }}}}\n")).collect();
        std::fs::write(folder.path().join("en.toml"), format!("[confirmation]\nbody = '''{body}'''"))
            .unwrap();
        check_templates(folder.path()).await
    };
    assert!(check("order.made_up").await.is_err());
    for release in list_releases_since(FIRST_WITH_MAIL) {
        let file = recorded(&format!("{release}/mail-variables.txt"));
        if !file.exists() && std::env::var("RECORD_RELEASE").is_ok_and(|commit| commit == *release) {
            let names = list_variables("", &json!(Letter::sample(Kind::Confirmation, 0)));
            std::fs::write(&file, format!("kind\n{}\n", names.join("\n"))).unwrap();
        }
        assert_eq!(check(&std::fs::read_to_string(file).unwrap()).await, Ok(()), "{release}");
    }
}
