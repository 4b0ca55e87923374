//! A session answers holds of taken seats before it decodes them. The replies must be those of the general path.

use earlybird_proto::fields::Fields;
use earlybird_proto::v1;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use prost::Message as _;
use prost::encoding::{bytes, uint64};
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;
use rand::{RngExt as _, SeedableRng as _};

use super::batch_session::{RawBatch, reason_of, send_batches};
use super::house::*;
use super::session::{HouseSession, hold_command};

/// A field that no message has. It changes no meaning, and sends a command down the general path.
const UNKNOWN_FIELD: [u8; 3] = [0xa0, 0x06, 0x01];

/// A hold that is valid, or has wrong values, repeated fields, another encoding or changed bytes. None if it has no readable tag.
fn draw_command(random: &mut StdRng, known: &v1::HoldSeatsRequest) -> Option<Vec<u8>> {
    let seats: Vec<u32> =
        (0..*[1, 1, 1, 2, 3, 0, 9].choose(random)?).map(|_| random.random_range(0..=SEATS)).collect();
    let mut hold = hold_request("ben", &seats);
    hold.request_id = uuid::Uuid::from_u128(random.random()).to_string();
    let odd =
        (*["", " ", "\n", "VIP", "열", "performances/other", &"x".repeat(300)].choose(random)?).to_owned();
    match random.random_range(0..14) {
        0 => hold.performance = odd,
        1 => hold.buyer_id = odd,
        2 => hold.grade = odd,
        3 => hold.request_id = odd,
        4 => hold.request_id.clone_from(&known.request_id),
        5 => hold = known.clone(),
        _ => {}
    }
    let mut body = hold.encode_to_vec();
    match random.random_range(0..12) {
        0 => uint64::encode(
            random.random_range(1..7),
            &(random.random::<u64>() >> random.random_range(0..64)),
            &mut body,
        ),
        1 => bytes::encode(
            random.random_range(1..7),
            &vec![random.random(); random.random_range(0..3)],
            &mut body,
        ),
        2 => body.truncate(random.random_range(0..=body.len())),
        _ => {}
    }
    let mut command = Vec::new();
    for _ in 0..*[1, 1, 1, 1, 1, 1, 1, 2].choose(random)? {
        bytes::encode(3, &body, &mut command);
    }
    if random.random_bool(0.3) {
        let at = random.random_range(0..command.len());
        command[at] = random.random();
    }
    Fields(&command).all(|field| field.is_ok()).then_some(command)
}

#[tokio::test]
async fn early_and_general_path_reply_alike_to_any_bytes() {
    let house = House::open().await;
    let known = hold_request("ann", &[0]);
    house.seating.clone().hold_seats(known.clone()).await.unwrap();
    for seat in 1..SEATS {
        house.hold(&format!("holder-{seat}"), &[seat]).await.unwrap();
    }
    let mut random = StdRng::seed_from_u64(40);
    let drawn: Vec<Vec<u8>> =
        std::iter::repeat_with(|| draw_command(&mut random, &known)).flatten().take(10_000).collect();
    let without_clock = |reply: Reply| match reply {
        Reply::Hold(hold) => Reply::Hold(v1::Hold { server_time: None, remaining: None, ..hold }),
        other => other,
    };
    let send = async |prefix: &[u8]| {
        let add_tag = |(tag, command): (u64, &Vec<u8>)| {
            let mut tagged = [prefix, command].concat();
            uint64::encode(1, &tag, &mut tagged);
            tagged
        };
        let commands: Vec<Vec<u8>> = (0..).zip(&drawn).map(add_tag).collect();
        let batches = commands.chunks(64).map(|chunk| RawBatch { commands: chunk.to_vec() }).collect();
        let (replies, ended) = send_batches(&house, batches).await;
        assert!(ended.is_none() && replies.len() == drawn.len(), "{ended:?}");
        replies.into_values().map(without_clock).collect::<Vec<Reply>>()
    };
    let (early, general) = (send(&[]).await, send(&UNKNOWN_FIELD).await);
    for ((early, general), command) in early.iter().zip(&general).zip(&drawn) {
        assert_eq!(early, general, "{command:?}");
    }
    let count =
        |reason: &str| early.iter().chain(&general).filter(|reply| reason_of(reply) == reason).count();
    for reason in ["OK", "SEAT_TAKEN", "INVALID_FIELD", "INVALID_SEATS", "REQUEST_ID_REUSED"] {
        assert!(count(reason) > 100, "{reason}: {}", count(reason));
    }
    let counted =
        house.metric(r#"earlybird_commands_total{command="hold_seats",outcome="SEAT_TAKEN"}"#).await;
    assert_eq!(counted, count("SEAT_TAKEN") as f64);
}

#[tokio::test]
async fn deferred_holds_keep_their_order_and_see_releases() {
    let house = House::open().await;
    let first = house.hold("ann", &[0]).await.unwrap();
    house.hold("ann", &[1]).await.unwrap();
    let mut session = HouseSession::open(&house).await;
    let other = |tag, command| v1::SessionRequest { tag, timeout_ms: 0, command: Some(command) };
    for _ in 0..2 {
        let rejected = session.send(Command::HoldSeats(hold_request("ben", &[1]))).await;
        assert_eq!(reason_of(&rejected), "SEAT_TAKEN");
    }
    let commands = vec![
        hold_command(1, "ben", &[1]),
        other(2, Command::JoinWaitlist(join_request("cid", 2))),
        hold_command(3, "dan", &[2]),
        other(4, Command::JoinWaitlist(join_request("eve", 2))),
        other(5, Command::ReleaseHold(release_request(&first))),
        hold_command(6, "fay", &[0]),
        hold_command(7, "gus", &[0]),
    ];
    let mut replies = session.send_all(commands).await;
    let replies: Vec<Reply> = (1..=7).map(|tag| replies.remove(&tag).unwrap().result.unwrap()).collect();
    let reasons: Vec<&str> = replies.iter().map(reason_of).collect();
    assert_eq!(reasons, ["SEAT_TAKEN", "SEAT_FREE", "OK", "OK", "OK", "OK", "SEAT_TAKEN"]);
}
