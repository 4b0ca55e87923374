//! API keys on a node that has no identity provider.

use earlybird_proto::v1::WatchSeatMapRequest;
use earlybird_proto::v1::seating_client::SeatingClient;
use serde_json::{Value, json};
use tokio::time::timeout;
use tonic::{Code, Request};
use uuid::Uuid;

use crate::chaos::eventually;
use crate::chaos::house::plan_json;
use crate::support::{Options, PATIENCE, Server, provider, run, workspace_program};

/// Returns the node and the secret of its first administrator.
pub(super) async fn start_with_first_key(options: Options) -> (Server, String) {
    let mut server = Server::start_with(options.with("EARLYBIRD_AUTH__ENABLED", "true")).await;
    server.kill9().await;
    let created = run(&["keys", "create", "first", "--role", "admin", "--store", &server.store()]).await;
    assert!(created.status.success(), "{}", String::from_utf8_lossy(&created.stderr));
    server.restart().await;
    (server, String::from_utf8(created.stdout).expect("text").trim().to_owned())
}

/// The answer, or the reason of the refusal.
pub(super) async fn call_with(
    server: &Server,
    key: &str,
    method: &str,
    body: Value,
) -> Result<Value, String> {
    let response =
        server.post_json(method, body.to_string()).bearer_auth(key).send().await.expect("an answer");
    let answer: Value = serde_json::from_slice(&response.bytes().await.expect("a body")).expect("JSON");
    answer["reason"].as_str().map(String::from).map_or(Ok(answer), Err)
}

pub(super) async fn create_key(server: &Server, admin: &str, request: Value) -> String {
    let key = call_with(server, admin, "ApiKeys/CreateApiKey", request).await.expect("a new key");
    key["secret"].as_str().expect("a secret").to_owned()
}

#[tokio::test]
async fn backend_buys_with_a_key_until_it_is_revoked() {
    let provider = provider(0.0).await;
    let (server, admin) = start_with_first_key(Options::default().paying_through(&provider)).await;
    std::fs::write(server.file("admin.key"), &admin).expect("a file");
    let ctl = async |arguments: &str| {
        let mut command = workspace_program("earlybirdctl");
        command
            .args(["--endpoint", &format!("http://{}", server.grpc()), "--yes", "--token-file"])
            .arg(server.file("admin.key"));
        let output = command.args(arguments.split(' ')).output().await.expect("it starts");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).expect("text").trim().to_owned()
    };
    let shop = ctl("keys create shop --role bff").await;
    assert!(shop.starts_with("ebk_") && shop.len() == 56, "{shop}");

    let send = async |key: &str, method: &str, mut body: Value| {
        body["requestId"] = json!(Uuid::new_v4().to_string());
        call_with(&server, key, method, body).await
    };
    let venue = json!({"venueId": "hall", "seatingPlan": data_encoding::BASE64.encode(&plan_json(2))});
    assert_eq!(send(&shop, "Catalog/ImportVenue", venue.clone()).await, Err("PERMISSION_DENIED".into()));
    send(&admin, "Catalog/ImportVenue", venue).await.expect("a venue");
    let performance = json!({
        "displayName": "Carmen", "venue": "venues/hall", "currencyCode": "KRW",
        "prices": [{"category": "Front", "amountMinor": 1000}, {"category": "Back", "amountMinor": 500}],
        "phases": [{"kind": "GENERAL", "openTime": "2020-01-01T00:00:00Z", "closeTime": "2099-01-01T00:00:00Z"}],
    });
    let created = send(
        &admin,
        "Catalog/CreatePerformance",
        json!({"performanceId": "carmen", "performance": performance}),
    )
    .await;
    let performance = created.expect("a performance")["name"].as_str().expect("a name").to_owned();
    let hold =
        send(&shop, "Seating/HoldSeats", json!({"performance": performance, "buyerId": "ann", "seats": [0]}))
            .await;
    let payment = json!({"hold": hold.expect("a hold")["name"], "buyerId": "ann", "amountMinor": 1000, "paymentKey": "key"});
    assert_eq!(send(&shop, "Orders/PayHold", payment).await.expect("an order")["state"], "PAID");

    let mut watch = Request::new(WatchSeatMapRequest { performance, ..Default::default() });
    watch.metadata_mut().insert("authorization", format!("Bearer {shop}").parse().expect("a header"));
    let mut stream =
        SeatingClient::new(server.channel()).watch_seat_map(watch).await.expect("a stream").into_inner();
    ctl("keys revoke shop").await;
    let end = loop {
        match timeout(PATIENCE, stream.message()).await.expect("the stream ends") {
            Ok(message) => assert!(message.is_some()),
            Err(status) => break status,
        }
    };
    assert_eq!(end.code(), Code::Unauthenticated);
    assert_eq!(
        call_with(&server, &shop, "Catalog/ListVenues", json!({})).await,
        Err("UNAUTHENTICATED".into())
    );

    let (listed, calls) = (ctl("keys list").await, ctl("calls").await);
    assert!(listed.contains("shop") && calls.contains("key/first"), "{listed}\n{calls}");
    let stored = ["earlybird.db", "earlybird.db-wal"]
        .map(|name| std::fs::read(server.file(name)).unwrap_or_default())
        .concat();
    for text in [listed, calls, server.log(), String::from_utf8_lossy(&stored).into_owned()] {
        assert!(!text.contains(&shop) && !text.contains(&admin));
    }
}

#[tokio::test]
async fn organiser_manages_only_its_own_keys_and_contacts() {
    let (server, admin) = start_with_first_key(Options::default()).await;
    let blue =
        create_key(&server, &admin, json!({"apiKeyId": "boss", "roles": ["admin"], "organiser": "blue"}))
            .await;
    let shop = create_key(&server, &blue, json!({"apiKeyId": "shop", "roles": ["bff"]})).await;
    let listed = call_with(&server, &blue, "ApiKeys/ListApiKeys", json!({})).await.expect("a list");
    let names: Vec<_> = listed["apiKeys"].as_array().expect("keys").iter().map(|key| &key["name"]).collect();
    assert_eq!(names, ["apiKeys/blue--boss", "apiKeys/blue--shop"]);
    for (method, request, reason) in [
        ("ApiKeys/CreateApiKey", json!({"apiKeyId": "shop", "roles": ["bff"]}), "API_KEY_EXISTS"),
        ("ApiKeys/CreateApiKey", json!({"apiKeyId": "x", "roles": ["buyer"]}), "INVALID_FIELD"),
        ("ApiKeys/CreateApiKey", json!({"apiKeyId": "red--x", "roles": ["bff"]}), "INVALID_FIELD"),
        (
            "ApiKeys/CreateApiKey",
            json!({"apiKeyId": "x", "roles": ["bff"], "organiser": "red"}),
            "PERMISSION_DENIED",
        ),
        ("ApiKeys/RevokeApiKey", json!({"name": "apiKeys/first"}), "PERMISSION_DENIED"),
        ("ApiKeys/RevokeApiKey", json!({"name": "apiKeys/blue--none"}), "API_KEY_NOT_FOUND"),
    ] {
        assert_eq!(call_with(&server, &blue, method, request.clone()).await, Err(reason.into()), "{request}");
    }

    for (key, name) in [(&admin, "Ann at home"), (&shop, "Ann at Blue")] {
        let contact = json!({"contact": {"buyerId": "ann", "name": name}});
        call_with(&server, key, "Contacts/UpdateContact", contact).await.expect("a contact");
    }
    for (method, request) in [
        ("Contacts/SearchContacts", json!({"text": "ann"})),
        ("Contacts/GetContact", json!({"buyerId": "ann"})),
        ("Contacts/ExportBuyer", json!({"buyerId": "ann"})),
    ] {
        let answer = call_with(&server, &shop, method, request).await.expect(method).to_string();
        assert!(answer.contains("Ann at Blue") && !answer.contains("at home"), "{answer}");
    }
}

#[tokio::test]
async fn key_expires() {
    let (server, admin) = start_with_first_key(Options::default()).await;
    let soon = jiff::Timestamp::now() + std::time::Duration::from_secs(5);
    let key = create_key(
        &server,
        &admin,
        json!({"apiKeyId": "temp", "roles": ["cashier"], "expireTime": soon.to_string()}),
    )
    .await;
    let refusal = eventually("the key expires", async || {
        call_with(&server, &key, "Catalog/ListVenues", json!({})).await.err()
    })
    .await;
    assert_eq!(refusal, "UNAUTHENTICATED");
    assert!(jiff::Timestamp::now() + std::time::Duration::from_millis(100) >= soon);
}
