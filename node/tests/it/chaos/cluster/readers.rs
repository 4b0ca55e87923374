//! Who follows what happens, whatever becomes of the nodes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::State;
use axum::http::HeaderMap;
use bytes::Bytes;
use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::webhooks_client::WebhooksClient;
use earlybird_proto::v1::{Change, PutReceiverRequest, ReadChangesRequest, Receiver};
use parking_lot::Mutex;
use prost::Message as _;
use tokio::net::TcpListener;
use tonic::{Code, Status};

use super::{Cluster, PERFORMANCES, disperse, until_acknowledged};
use crate::chaos::eventually;
use crate::chaos::house::{self, Client};

/// The ids of changes, in the order in which they were told.
type Told = Mutex<Vec<String>>;

/// Reads at one node until the stream ends. The cursor moves with what was told.
async fn read(endpoint: &str, cursor: &mut String, follow: bool, told: &Told) -> Result<(), Status> {
    let request = ReadChangesRequest { cursor: cursor.clone(), follow, ..Default::default() };
    let mut changes = ChangesClient::new(house::connect(endpoint));
    let mut stream = changes.read_changes(request).await?.into_inner();
    while let Some(message) = stream.message().await? {
        let id = |change: Bytes| Change::decode(change).expect("a change").id;
        told.lock().extend(message.changes.into_iter().map(id));
        *cursor = message.cursor;
    }
    Ok(())
}

/// Follows at one node after the other, the second first.
async fn follow(endpoints: Vec<String>, told: Arc<Told>) {
    let mut cursor = String::new();
    for endpoint in endpoints.iter().cycle().skip(1) {
        if let Err(status) = read(endpoint, &mut cursor, true, &told).await {
            assert_ne!(status.code(), Code::InvalidArgument, "every node takes the cursor: {status}");
        }
        // Not a wait for the result: a node that is away refuses at once.
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// The changes of each performance, in the order in which they were told.
fn of_each(ids: &[String]) -> BTreeMap<&str, Vec<&str>> {
    let mut of_each = BTreeMap::<&str, Vec<&str>>::new();
    for id in ids {
        let (performance, change) = id.split_once("/changes/").expect("the id of a change");
        of_each.entry(performance).or_default().push(change);
    }
    of_each
}

/// All nodes are killed one after the other, each while it is read from.
#[tokio::test(flavor = "multi_thread")]
async fn a_cursor_is_good_for_any_node_after_moves_and_kills() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let cluster = Cluster::of(3).await;
    let mut servers = cluster.start().await;
    let endpoints: Vec<String> = cluster.sites.iter().map(|site| site.endpoint()).collect();
    let told = Arc::new(Told::default());
    let reading = tokio::spawn(follow(endpoints.clone(), Arc::clone(&told)));
    for killed in [1, 2, 0] {
        let others: Vec<usize> = (0..3).filter(|number| *number != killed).collect();
        let run = format!("-{killed}");
        cluster.sell(&run).await;
        let crowds = cluster.crowds(&run, &others);
        until_acknowledged(&crowds, 5).await;
        servers.remove(killed).kill().await;
        until_acknowledged(&crowds, 5).await;
        servers.insert(killed, cluster.sites[killed].start().await);
        cluster.shared_out(&servers).await;
        disperse(crowds).await;
    }
    cluster.sell("-after").await;
    let crowds = cluster.crowds("-after", &[0, 1, 2]);
    until_acknowledged(&crowds, 5).await;
    disperse(crowds).await;

    let all = Told::default();
    read(&endpoints[0], &mut String::new(), false, &all).await.expect("all is told");
    let all = all.into_inner();
    eventually("the reader has all", async || (told.lock().len() >= all.len()).then_some(())).await;
    reading.abort();
    let told = told.lock().clone();
    println!("{} changes", all.len());
    assert!(of_each(&told) == of_each(&all), "nothing is missing, comes twice or in another order");
    cluster.judge(servers, Vec::new()).await;
}

/// Whichever node sends to the receiver, it is killed once.
#[tokio::test(flavor = "multi_thread")]
async fn another_node_goes_on_sending_webhooks() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let told = Arc::new(Told::default());
    let hear = async |State(told): State<Arc<Told>>, headers: HeaderMap| {
        let id = headers["webhook-id"].to_str().expect("a text").to_owned();
        let mut told = told.lock();
        if !told.contains(&id) {
            told.push(id);
        }
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
    let url = format!("http://{}/", listener.local_addr().expect("an address"));
    let app = Router::new().fallback(hear).with_state(Arc::clone(&told));
    tokio::spawn(async move { axum::serve(listener, app).await });

    let cluster = Cluster::of(2).await.with("WEBHOOKS__PRIVATE_ADDRESSES", "true").manual();
    let mut servers = cluster.start_dealt().await;
    let receiver = Some(Receiver { name: "receivers/mails".into(), url, ..Default::default() });
    let mut webhooks = WebhooksClient::new(house::connect(&cluster.sites[0].endpoint()));
    webhooks.put_receiver(PutReceiverRequest { receiver, ..Default::default() }).await.expect("a receiver");
    let mut seat = 0;
    let mut hold_in_each = async |client: Client| {
        seat += 1;
        for performance in PERFORMANCES {
            eventually("it is served", async || client.seat_map(performance).await.ok()).await;
            let (buyer, patience) = (format!("buyer-{seat}"), Duration::from_secs(20));
            client.hold(performance, &buyer, &[seat], patience).await.expect("a free seat");
        }
        seat as usize * PERFORMANCES.len()
    };
    for killed in [0, 1] {
        hold_in_each(cluster.client(killed)).await;
        servers.remove(killed).kill().await;
        let holds = hold_in_each(cluster.client(1 - killed)).await;
        eventually("the receiver has all", async || (told.lock().len() >= holds).then_some(())).await;
        servers.insert(killed, cluster.sites[killed].start().await);
    }
    let all = Told::default();
    read(&cluster.sites[0].endpoint(), &mut String::new(), false, &all).await.expect("all is told");
    assert_eq!(of_each(&told.lock()), of_each(&all.lock()));
    cluster.judge(servers, Vec::new()).await;
}
