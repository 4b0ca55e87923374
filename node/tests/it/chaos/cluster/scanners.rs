//! Ticket keys and scanner tokens on several nodes.

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1;
use earlybird_proto::v1::api_keys_client::ApiKeysClient;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::tickets_client::TicketsClient;
use tonic::Request;

use super::{Cluster, PERFORMANCES};
use crate::chaos::eventually;
use crate::chaos::house::{self, request_id};
use crate::edge::tokens::token;

#[tokio::test(flavor = "multi_thread")]
async fn every_node_knows_the_scanner_and_the_keys() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let cluster = Cluster::of(2).await.manual();
    let servers = cluster.start_uneven().await;
    let channel = |node: usize| house::connect(&cluster.sites[node].endpoint());
    let performance = format!("performances/{}", PERFORMANCES[0]);
    let request = v1::CreateScannerRequest {
        performance: performance.clone(),
        scanner: Some(v1::Scanner { display_name: "North".into(), ..Default::default() }),
        ttl: None,
        request_id: request_id(),
    };
    let scanner = CheckInsClient::new(channel(0)).create_scanner(request).await.unwrap().into_inner();
    let poll = async |node, version: &str| {
        let (performance, version) = (performance.clone(), version.to_owned());
        let request =
            with_token(&scanner.token, v1::GetScannerTableRequest { performance, version, with_rows: false });
        let table = CheckInsClient::new(channel(node)).get_scanner_table(request).await.unwrap().into_inner();
        assert_eq!(table.scanner.as_ref().map(|own| own.number), Some(scanner.number), "node {node}");
        table
    };
    let first = poll(0, "").await;
    assert_eq!(poll(1, "").await.keys, first.keys);

    let other = 1 - cluster.owner(PERFORMANCES[0]).await;
    cluster.move_to(0, PERFORMANCES[0], other).await.unwrap();
    assert!(poll(1 - other, &first.version).await.is_complete, "the version is of the former owner");

    let rotation = v1::RotateTicketKeyRequest { start_after: None, request_id: request_id() };
    let added =
        TicketsClient::new(channel(1 - other)).rotate_ticket_key(rotation).await.unwrap().into_inner();
    let has_key = async || poll(other, "").await.keys.contains(&added).then_some(());
    eventually("the other node has the new key", has_key).await;
    cluster.judge(servers, Vec::new()).await;
}

fn with_token<T>(token: &str, message: T) -> Request<T> {
    let mut request = Request::new(message);
    request.metadata_mut().insert("authorization", format!("Bearer {token}").parse().expect("a header"));
    request
}

/// For nodes that check tokens, and share the performances out.
pub(super) async fn assert_scanners_end_with_their_key(cluster: &Cluster) {
    let (channel, admin) = (house::connect(&cluster.sites[0].endpoint()), token("ops", "admin"));
    let (mut keys, mut door) = (ApiKeysClient::new(channel.clone()), CheckInsClient::new(channel));
    let request = v1::CreateApiKeyRequest {
        api_key_id: "lost".into(),
        roles: vec!["admin".into()],
        ..Default::default()
    };
    let key = keys.create_api_key(with_token(&admin, request)).await.expect("a key").into_inner();
    let performances = PERFORMANCES.map(|id| format!("performances/{id}"));
    for performance in performances.clone() {
        let scanner = Some(v1::Scanner { display_name: "North".into(), ..Default::default() });
        let request = v1::CreateScannerRequest { performance, scanner, ttl: None, request_id: request_id() };
        door.create_scanner(with_token(&key.secret, request)).await.expect("a scanner");
    }
    let created_access = v1::CreatedAccessChoice::EndCreatedAccess.into();
    let request = v1::RevokeApiKeyRequest { name: key.name, created_access, validate_only: false };
    keys.revoke_api_key(with_token(&admin, request)).await.expect("it is revoked");
    for performance in performances {
        let status = door.get_door_status(with_token(&admin, v1::GetDoorStatusRequest { performance })).await;
        assert!(status.expect("a status").into_inner().scanners[0].revoked);
    }
}
