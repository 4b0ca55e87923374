//! Calls and commands that one node takes and another answers.

use earlybird_persistence::testing::skips_postgres;
use earlybird_proto::v1::seating_client::SeatingClient;
use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::{HoldSeatsRequest, SessionRequest};
use tonic::Request;
use uuid::Uuid;

use super::cluster::Cluster;
use super::house::{connect, request_id};
use crate::edge::trace_receiver::{Receiver, named};
use crate::edge::traces::{CALLER, STATE, TRACE, in_trace};

fn hold(seat: u32) -> HoldSeatsRequest {
    HoldSeatsRequest {
        performance: "performances/aida".into(),
        buyer_id: "ann".into(),
        seats: vec![seat],
        request_id: request_id(),
        ..Default::default()
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn what_is_passed_on_is_one_trace() {
    if skips_postgres().expect("PostgreSQL may be left out") {
        return;
    }
    let receiver = Receiver::start().await;
    let cluster = Cluster::of(2).await.manual();
    let cluster = cluster.with("TRACES__OTLP_ENDPOINT", &receiver.address).with("TRACES__ONE_CALL_IN", "1");
    let _servers = cluster.start_uneven().await;
    // The first node owns everything.
    let mut seating = SeatingClient::new(connect(&cluster.sites[1].endpoint()));
    let held = seating.hold_seats(in_trace(Request::new(hold(0)), TRACE, "01")).await;
    held.expect("any node takes it");

    let name = "earlybird.v1.Seating/HoldSeats";
    let spans = receiver.wait_for(TRACE, &[(name, 2), ("forward", 1), ("decision", 1), ("commit", 1)]).await;
    let below = |parent: &[u8], name: &str| {
        let found = named(&spans, name).into_iter().find(|span| span.parent_span_id == parent);
        found.unwrap_or_else(|| panic!("no {name} below {parent:?}: {spans:?}")).span_id.clone()
    };
    let taken = below(&CALLER.to_be_bytes(), name);
    let answered = below(&below(&taken, "forward"), name);
    below(&answered, "decision");
    below(&answered, "commit");
    assert!(spans.iter().all(|span| span.trace_state == STATE), "{spans:?}");

    // A command of a session has the trace of its request, on both nodes.
    let hold = hold(1);
    let trace = hold.request_id.parse::<Uuid>().expect("a UUID").as_u128();
    let command = Some(Command::HoldSeats(hold));
    let commands = tokio_stream::iter([SessionRequest { tag: 1, command, ..Default::default() }]);
    let mut replies = seating.session(commands).await.expect("a session").into_inner();
    replies.message().await.expect("a reply").expect("a reply");

    let spans = receiver.wait_for(trace, &[("forward", 1), ("decision", 1), ("commit", 1)]).await;
    let forward = named(&spans, "forward")[0];
    assert!(forward.parent_span_id.is_empty(), "it has no caller");
    for part in ["decision", "commit"] {
        assert_eq!(named(&spans, part)[0].parent_span_id, forward.span_id, "{spans:?}");
    }
}
