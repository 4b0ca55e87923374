//! Expiry and revocation of the access that a key or an account has created.

use jiff::{SignedDuration, Timestamp};
use serde_json::{Value, json};

use super::api_keys::create_key;
use super::office::Office;
use crate::ports::reserve_port;
use crate::support::{Options, workspace_program};

impl Office {
    async fn create_admin(&self, by: &str, id: &str) -> String {
        create_key(&self.server, by, json!({"apiKeyId": id, "roles": ["admin"]})).await
    }

    async fn pair(&self, by: &str, performance: &Value) -> Value {
        let request = json!({"performance": performance, "scanner": {"displayName": "Door"}});
        self.change(by, "CheckIns/CreateScanner", request).await
    }

    /// Whether the command succeeds in a script, and its error stream.
    async fn run_ctl(&self, token: &str, arguments: &str) -> (bool, String) {
        std::fs::write(self.server.file("token"), token).expect("a file");
        let mut command = workspace_program("earlybirdctl");
        command.args(["--endpoint", &format!("http://{}", self.server.grpc()), "--yes", "--token-file"]);
        let output = command.arg(self.server.file("token")).args(arguments.split(' ')).output().await;
        let output = output.expect("it starts");
        (output.status.success(), String::from_utf8_lossy(&output.stderr).into_owned())
    }
}

#[tokio::test]
async fn what_an_expiring_key_creates_expires_no_later() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let performance = office.create_performance("").await;
    let in_hours = |hours| (Timestamp::now() + SignedDuration::from_hours(hours)).to_string();
    let request = json!({"apiKeyId": "hour", "roles": ["admin"], "expireTime": in_hours(1)});
    let key = office.call(&office.first_key, "ApiKeys/CreateApiKey", request).await;
    let (hour, end) = (key["secret"].as_str().expect("a secret"), &key["expireTime"]);

    let longer = json!({"apiKeyId": "day", "roles": ["admin"], "expireTime": in_hours(24)});
    assert_eq!(office.refusal_of(hour, "ApiKeys/CreateApiKey", longer).await, "INVALID_FIELD");
    let receiver = json!({"receiver": {"name": "receivers/tap", "url": "http://127.0.0.1/"}});
    assert_eq!(office.refusal_of(hour, "Webhooks/PutReceiver", receiver).await, "PERMISSION_DENIED");
    let ann = office.hire(hour, json!({"email": "ann@example.com", "role": "admin"})).await;
    assert_eq!(office.call(hour, "Staff/ListStaff", json!({})).await["accounts"][0]["expireTime"], *end);
    for (token, id) in [(hour, "child"), (&*ann, "grandchild")] {
        let key =
            office.call(token, "ApiKeys/CreateApiKey", json!({"apiKeyId": id, "roles": ["admin"]})).await;
        assert_eq!(key["expireTime"], *end);
    }
    let read_time = |time: &Value| time.as_str().expect("a text").parse::<Timestamp>().expect("a time");
    assert!(read_time(&office.pair(hour, &performance).await["expireTime"]) <= read_time(end));
}

#[tokio::test]
async fn revocation_needs_a_choice_about_the_access_that_was_created() {
    let options = Options::default().with("EARLYBIRD_WEBHOOKS__PRIVATE_ADDRESSES", "true");
    let Some(office) = Office::open(options).await else { return };
    let (first, performance) = (&office.first_key, office.create_performance("").await);
    let stolen = office.create_admin(first, "stolen").await;
    let ann = office.hire(&stolen, json!({"email": "ann@example.com", "role": "admin"})).await;
    let spare = office.create_admin(&ann, "spare").await;
    office.pair(&spare, &performance).await;
    office.pair(first, &performance).await;
    let (_port, address) = reserve_port();
    let receiver = json!({"name": "receivers/tap", "url": format!("http://{address}/")});
    office.call(&stolen, "Webhooks/PutReceiver", json!({"receiver": receiver})).await;

    for (method, name) in [("ApiKeys/RevokeApiKey", "apiKeys/stolen"), ("Staff/RemoveStaff", "staff/ann")] {
        assert_eq!(office.refusal_of(first, method, json!({"name": name})).await, "INVALID_FIELD");
    }
    let listed = "the key spare, the account ann, scanners of carmen, the webhook receiver tap";
    let (has_succeeded, said) = office.run_ctl(first, "keys revoke stolen").await;
    assert!(!has_succeeded && said.contains(listed) && said.contains("--end-created"), "{said}");
    let (has_succeeded, said) = office.run_ctl(first, "staff remove ann --keep-created").await;
    assert!(has_succeeded && said.contains("Still working: the key spare, scanners of carmen"), "{said}");
    office.wait_for_refusal(&ann).await;
    office.call(&spare, "Staff/GetCaller", json!({})).await;

    let (has_succeeded, said) = office.run_ctl(first, "keys revoke stolen --end-created").await;
    assert!(has_succeeded && said.contains("Ended with it: the key spare, scanners of carmen"), "{said}");
    assert!(!said.contains("Still working"), "{said}");
    // The node may still accept the key.
    let late = json!({"apiKeyId": "late", "roles": ["admin"]});
    assert_eq!(office.refusal_of(&stolen, "ApiKeys/CreateApiKey", late).await, "UNAUTHENTICATED");
    office.wait_for_refusal(&spare).await;
    let door = office.call(first, "CheckIns/GetDoorStatus", json!({"performance": performance})).await;
    assert_eq!([0, 1].map(|index| door["scanners"][index]["revoked"] == true), [true, false]);
}

#[tokio::test]
async fn revocation_never_ends_the_last_administrator() {
    let Some(office) = Office::open(Options::default()).await else { return };
    let revoke = |key: &str| json!({"name": format!("apiKeys/{key}"), "createdAccess": "END_CREATED_ACCESS"});
    let (first, method) = (&office.first_key, "ApiKeys/RevokeApiKey");
    let second = office.create_admin(first, "second").await;
    create_key(&office.server, &second, json!({"apiKeyId": "shop", "roles": ["bff"]})).await;
    assert_eq!(office.refusal_of(first, method, revoke("first")).await, "INVALID_FIELD");

    // The successor, and what it has created, do not end with the key that made it.
    assert_eq!(office.call(&second, method, revoke("first")).await["endedAccess"], json!({}));
    assert_eq!(office.refusal_of(&second, method, revoke("second")).await, "INVALID_FIELD");

    let expire_time = (Timestamp::now() + SignedDuration::from_hours(1)).to_string();
    let hour = json!({"apiKeyId": "hour", "roles": ["admin"], "expireTime": expire_time});
    let hour = create_key(&office.server, &second, hour).await;
    let keeping = json!({"name": "apiKeys/second", "createdAccess": "KEEP_CREATED_ACCESS"});
    assert_eq!(office.refusal_of(&hour, method, keeping).await, "INVALID_FIELD");
    office.call(&second, "Staff/GetCaller", json!({})).await;
}
