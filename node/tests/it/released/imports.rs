//! A retry of an `ImportVenue` that an earlier release has answered, and whose plan today's release reads differently.

use data_encoding::BASE64;
use earlybird_persistence::{Fingerprint, NewVenue, RequestId};
use serde_json::json;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use super::calls::call;
use super::stores::{ReleasedStore, open_upgraded};
use crate::support::Server;

#[tokio::test]
async fn retried_import_is_answered_from_the_stored_venue() {
    let plans = [("read", "zone,row,seat,category\nFloor,A,1,Stalls\n"), ("refused", "no plan")];
    let plans = plans.map(|(id, plan)| (id, plan, Uuid::new_v4()));
    let released = ReleasedStore::on_sqlite("7bf3f11").await;
    let store = open_upgraded(&released.url).await;
    let club = store.venue(&"club".into()).await.unwrap().unwrap();
    // Each row says that the release has made the club out of that plan.
    for (id, plan, request_id) in plans {
        let sent = [&(id.len() as u64).to_le_bytes(), id.as_bytes(), plan.as_bytes()].concat();
        let (request_id, fingerprint) = (RequestId(request_id.into_bytes()), Fingerprint(xxh3_64(&sent)));
        store
            .create_venue(&NewVenue { id: id.into(), request_id, fingerprint, ..club.clone() })
            .await
            .unwrap();
    }
    store.close().await;

    let server = Server::start_with(released.options()).await;
    for (id, plan, request_id) in plans {
        let get = async || call(&server, "Catalog/GetVenue", json!({"name": format!("venues/{id}")})).await;
        let stored = get().await;
        let plan = BASE64.encode(plan.as_bytes());
        let retry = json!({"venue_id": id, "seating_plan": plan, "request_id": request_id.to_string()});
        assert_eq!(call(&server, "Catalog/ImportVenue", retry).await, stored, "{id}");
        assert_eq!(get().await, stored, "{id}");
    }
}
