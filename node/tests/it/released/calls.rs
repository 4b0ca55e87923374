//! Calls to a node in the JSON form of protobuf, as the recorded answers have them.

use std::sync::LazyLock;

use bytes::Bytes;
use earlybird_proto::{BytesCodec, FILE_DESCRIPTOR_SET};
use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, SerializeOptions};
use serde_json::{Value, json};
use tokio::time::timeout;
use tonic::{Request, Status};
use uuid::Uuid;

use crate::support::{PATIENCE, Server};

pub(crate) static API: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(FILE_DESCRIPTOR_SET).expect("the API's description"));

/// Sends one message to a method such as `earlybird.v1.Seating/HoldSeats`, and returns the first message of the answer.
async fn send(server: &Server, method: &str, message: Vec<u8>) -> Result<Option<Bytes>, Status> {
    let mut client = tonic::client::Grpc::new(server.channel());
    client.ready().await.expect("the server is there");
    let path = format!("/{method}").parse().expect("a path");
    let call = async {
        client
            .server_streaming(Request::new(message.into()), path, BytesCodec)
            .await?
            .into_inner()
            .message()
            .await
    };
    timeout(PATIENCE, call).await.unwrap_or_else(|_| panic!("{method} does not answer"))
}

/// Calls a method such as `Seating/HoldSeats`, with a new request id where it takes one and has none.
pub(crate) async fn try_call(server: &Server, method: &str, mut fields: Value) -> Result<Value, Status> {
    let (service, name) = method.split_once('/').expect("a service and a method");
    let service = API.get_service_by_name(&format!("earlybird.v1.{service}")).expect("a service of the API");
    let described = service.methods().find(|found| found.name() == name).expect("a method of the service");
    if described.input().get_field_by_name("request_id").is_some() && fields.get("request_id").is_none() {
        fields["request_id"] = json!(Uuid::new_v4().to_string());
    }
    let request = DynamicMessage::deserialize(described.input(), fields).expect("fields of the request");
    let answer = send(server, &format!("earlybird.v1.{method}"), request.encode_to_vec()).await?;
    let answer = DynamicMessage::decode(described.output(), answer.expect("a message")).expect("an answer");
    let options = SerializeOptions::new().skip_default_fields(false).use_proto_field_name(true);
    Ok(answer.serialize_with_options(serde_json::value::Serializer, &options).expect("JSON"))
}

pub(crate) async fn call(server: &Server, method: &str, fields: Value) -> Value {
    let answer = try_call(server, method, fields.clone()).await;
    answer.unwrap_or_else(|status| panic!("{method} {fields}: {:?} {}", status.code(), status.message()))
}

/// Holds a seat for a buyer.
pub(crate) async fn hold(server: &Server, performance: &str, buyer: &str, seat: u32) -> Value {
    call(server, "Seating/HoldSeats", json!({"performance": performance, "buyer_id": buyer, "seats": [seat]}))
        .await
}

/// Holds a seat and pays for it. Returns the order.
pub(crate) async fn buy(server: &Server, performance: &str, buyer: &str, seat: u32) -> Value {
    let hold = hold(server, performance, buyer, seat).await;
    let key = Uuid::new_v4().to_string();
    let payment = json!({"hold": hold["name"], "buyer_id": buyer, "amount_minor": hold["amount_minor"], "payment_key": key});
    let order = call(server, "Orders/PayHold", payment).await;
    assert_eq!(order["state"], "PAID");
    order
}
