//! Commands, batches and replies of sessions. The checks are in `node/src/api/session/fuzz.rs`.

#![cfg_attr(feature = "libfuzzer", no_main)]

use earlybird_proto::v1;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Reply;
use prost::Message as _;

earlybird_fuzz::target!(seeds(), |message| {
    earlybird::api::check_session_message(message);
});

fn seeds() -> Vec<Vec<u8>> {
    let (performance, hold) = (|| "performances/aida".to_owned(), || "performances/aida/holds/7".to_owned());
    let commands = [
        Command::HoldSeats(v1::HoldSeatsRequest {
            performance: performance(),
            buyer_id: "ann".into(),
            grade: "vip".into(),
            seats: vec![1, 70_000],
            request_id: "6f1c2a34-58d7-4b0e-9a3c-2f6d1e0b7c55".into(),
            ..Default::default()
        }),
        Command::JoinWaitlist(v1::JoinWaitlistRequest { performance: performance(), ..Default::default() }),
        Command::ReleaseHold(v1::ReleaseHoldRequest { name: hold(), ..Default::default() }),
        Command::PayHold(v1::PayHoldRequest { hold: hold(), ..Default::default() }),
    ];
    let commands =
        commands.map(|command| v1::SessionRequest { tag: 300, timeout_ms: 1_000, command: Some(command) });
    let error = |reason: &str| {
        Reply::Error(v1::SessionError { code: 9, reason: reason.into(), ..Default::default() })
    };
    let held = Reply::Hold(v1::Hold { name: hold(), ..Default::default() });
    let replies = [error("NOT_OWNER"), error("DRAINING"), error("SEAT_TAKEN"), held];

    let mut seeds: Vec<_> = commands.iter().map(v1::SessionRequest::encode_to_vec).collect();
    seeds.push(v1::BatchSessionRequest { commands: commands.into() }.encode_to_vec());
    seeds.extend(replies.map(|reply| v1::SessionResponse { tag: 3, result: Some(reply) }.encode_to_vec()));
    seeds
}
