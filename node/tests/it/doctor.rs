//! `earlybird doctor`. The test of the page "Going live" has mail, Stripe and a proxy.

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use toss_sim::{Options, Simulator};

use crate::support::program;

/// Nothing listens on port 1 of this machine.
const CLOSED: &str = "127.0.0.1:1";

async fn diagnose(settings: &str) -> (i32, String) {
    let folder = tempfile::tempdir().expect("a folder");
    // As Notepad saves it.
    let text = format!("\u{feff}http.listen = \"{CLOSED}\"\n{settings}").replace('\n', "\r\n");
    std::fs::write(folder.path().join("node.toml"), text).expect("a file");
    let output =
        program(&["doctor", "--config", "node.toml"]).current_dir(&folder).output().await.expect("it starts");
    assert_eq!(std::fs::read_dir(&folder).expect("the folder").count(), 1, "no file is created");
    let text = String::from_utf8_lossy(&output.stdout).split_whitespace().collect::<Vec<_>>().join(" ");
    (output.status.code().expect("an exit code"), text)
}

pub(crate) async fn check(settings: &str, code: i32, lines: &[&str]) {
    let (found, text) = diagnose(settings).await;
    assert_eq!(found, code, "{text}");
    assert!(!text.contains("hidden"), "{text}");
    for line in lines {
        assert!(text.contains(line), "{line}: {text}");
    }
}

#[tokio::test]
async fn features_that_are_off_are_warnings() {
    check(
        "",
        0,
        &[
            "ok database a new SQLite file",
            "warning access",
            "warning mail",
            "warning payments",
            "warning node",
        ],
    )
    .await;
}

#[tokio::test]
async fn wrong_settings_are_named() {
    check("mail.smtp = 1\nlane.count = 0", 1, &["PROBLEM settings mail.smtp"]).await;
    check("store.url = \"sqlite://no/folder/e.db\"", 1, &["PROBLEM database", "no/folder/e.db"]).await;
    check("store.url = \"mysql://user:hidden@127.0.0.1:1/db\"", 1, &["PROBLEM"]).await;
}

#[tokio::test]
async fn each_service_that_is_down_is_a_problem() {
    let settings = format!(
        r#"
        store.url = "postgres://user:hidden@{CLOSED}/db"
        auth = {{ enabled = true, issuer = "http://{CLOSED}", audience = "a", discovery = true, role_names.bff = "b" }}
        mail = {{ smtp_url = "smtp://user:hidden@{CLOSED}", from = "tickets@example.com" }}
        payments = {{ gateway = "toss", toss = {{ base_url = "http://{CLOSED}", secret_key = "test_hidden" }} }}
        waiting_rooms.beacon_url = "http://{CLOSED}/chain"
        traces.otlp_endpoint = "http://{CLOSED}"
        browsers = {{ listen = "127.0.0.1:0", public_url = "http://{CLOSED}", origins = ["http://{CLOSED}"] }}
        "#
    );
    let subjects = ["database", "access", "mail", "payments", "beacon", "traces", "browsers", "shop"];
    let lines = subjects.map(|subject| format!("PROBLEM {subject}"));
    check(&settings, 1, &lines.each_ref().map(String::as_str)).await;
}

#[tokio::test]
async fn toss_is_asked_whether_it_accepts_the_key() {
    let simulator = Simulator::start(Options::default()).await.unwrap();
    let with_key = |key: &str| {
        format!(
            "[payments]\ngateway = \"toss\"\ntoss = {{ base_url = \"{}\", secret_key = \"{key}\" }}",
            simulator.url()
        )
    };
    check(&with_key("test_sk_simulator"), 0, &["is a test key"]).await;
    check(&with_key("test_hidden"), 1, &["the provider refuses payments.toss.secret_key_file"]).await;
}

#[tokio::test]
async fn postgres_is_inspected_and_not_migrated() {
    if skips_postgres().unwrap() {
        return;
    }
    let server = TempPostgres::shared().unwrap();
    let url = server.new_database().await.unwrap();
    let settings = format!("store.url = \"{url}\"");
    check(&settings, 0, &["ok database PostgreSQL"]).await;
    // This fails if the table is there.
    let newer = "CREATE TABLE earlybird_schema (version bigint); INSERT INTO earlybird_schema VALUES (99)";
    server.execute(&url, newer).await.unwrap();
    check(&settings, 1, &["PROBLEM database", "start a newer release"]).await;
}

#[tokio::test]
async fn missing_permission_of_a_stripe_key_is_named() {
    let behaviour = stripe_sim::Behaviour { forbidden: vec!["refund".into()], ..Default::default() };
    let stripe = crate::support::start_stripe(behaviour).await;
    let settings = format!(
        "[payments]\ngateway = 'stripe'\nstripe = {{ base_url = '{}', secret_key = '{}' }}",
        stripe.url(),
        stripe_sim::SECRET_KEY
    );
    check(&settings, 1, &["may not write charges and refunds", "rak_refund"]).await;
}
