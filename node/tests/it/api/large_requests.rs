//! A request with very many empty entries is refused before it is decoded.

use earlybird_proto::v1::members_client::MembersClient;
use earlybird_proto::v1::{ImportMembersRequest, Member};
use tonic::Code;

use crate::support::Server;

const REFUSAL: &str = "too many entries";

#[tokio::test]
async fn list_that_would_fill_the_memory_is_refused_in_each_form() {
    let server = Server::start().await;
    let url = format!("http://{}/earlybird.v1.Productions/ApplyShow", server.grpc());
    let json = format!(r#"{{"groups": [{}{{}}], "show": {{"stated": "title"}}}}"#, "{},".repeat(300_000));
    for (content_type, body) in
        [("application/proto", b"\x1a\0".repeat(400_000)), ("application/json", json.into())]
    {
        let request = reqwest::Client::new().post(&url).header("content-type", content_type).body(body);
        let answer = request.send().await.unwrap().text().await.unwrap();
        assert!(answer.contains(REFUSAL), "{content_type}: {answer}");
    }

    let messages = tokio_stream::once(ImportMembersRequest { members: vec![Member::default(); 250_000] });
    let mut answers =
        MembersClient::new(server.channel()).import_members(messages).await.unwrap().into_inner();
    let status = answers.message().await.unwrap_err();
    assert!(status.code() == Code::OutOfRange && status.message().contains(REFUSAL), "{status:?}");
}
