//! Every way to pay counts the seats of the payer's mailbox.

use earlybird_proto::v1::session_request::Command;
use earlybird_proto::v1::session_response::Result as Message;
use earlybird_proto::v1::{self, SessionRequest};
use futures::future::join_all;
use serde_json::json;
use tonic_types::StatusExt as _;

use super::house::*;
use super::session::HouseSession;
use crate::released::calls::{call, try_call};

#[derive(Clone, Copy, Debug)]
enum Way {
    PayHold,
    BeginPayment,
    Session,
    CheckoutWithProvider,
    CheckoutWithOwn,
}

const WAYS: [Way; 5] =
    [Way::PayHold, Way::BeginPayment, Way::Session, Way::CheckoutWithProvider, Way::CheckoutWithOwn];

/// One buyer may have one seat.
async fn open_house() -> House {
    let limits = v1::Limits { seats_per_buyer_max: Some(1), ..Default::default() };
    House::build(Plan { limits, ..Plan::default() }).await
}

async fn store_address(house: &House, hold: &v1::Hold, email: &str) {
    let request = json!({
        "name": hold.name, "visitor": {"guest_id": hold.buyer_id}, "contact": {"email": email},
    });
    call(&house.server, "OrderContacts/SetOrderContact", request).await;
}

async fn hold_with_address(house: &House, seat: u32, email: &str) -> v1::Hold {
    let hold = house.hold(&format!("buyer-{seat}"), &[seat]).await.expect("a hold");
    store_address(house, &hold, email).await;
    hold
}

fn name_outcome(reply: Option<Message>) -> String {
    match reply {
        Some(Message::Error(error)) => error.reason,
        Some(Message::Order(_)) => "ORDER".into(),
        other => panic!("{other:?}"),
    }
}

/// Returns `ORDER`, or the reason of the refusal.
async fn pay(house: &House, way: Way, hold: &v1::Hold) -> String {
    let (amount, key) = (hold.amount_minor, payment_key());
    let direct =
        json!({"hold": hold.name, "buyer_id": hold.buyer_id, "amount_minor": amount, "payment_key": key});
    let checkout = |payment: &str| {
        json!({
            "performance": NAME, "parts": [{"hold": hold.name}], "visitor": {"guest_id": hold.buyer_id},
            "amount_minor": amount, payment: {"payment_key": key},
        })
    };
    let (method, request) = match way {
        Way::PayHold => ("Orders/PayHold", direct),
        Way::BeginPayment => ("Orders/BeginPayment", direct),
        Way::CheckoutWithProvider => ("Checkouts/SubmitCheckout", checkout("provider")),
        Way::CheckoutWithOwn => ("Checkouts/SubmitCheckout", checkout("own")),
        Way::Session => {
            let command = Command::PayHold(pay_request(hold, &key));
            return name_outcome(Some(HouseSession::open(house).await.send(command).await));
        }
    };
    match try_call(&house.server, method, request).await {
        Ok(_) => "ORDER".into(),
        Err(status) => status.get_details_error_info().expect("a reason").reason,
    }
}

#[tokio::test]
async fn of_two_ids_of_one_mailbox_that_pay_at_once_one_gets_the_seat() {
    let house = open_house().await;
    let pairs = WAYS.into_iter().flat_map(|way| [[way, way], [way, Way::Session]]);
    for (number, ways) in (0..).zip(pairs) {
        let holds = [
            hold_with_address(&house, 2 * number, &format!("ann{number}@example.com")).await,
            hold_with_address(&house, 2 * number + 1, &format!("Ann{number}+x@example.com")).await,
        ];
        let mut outcomes = join_all(ways.iter().zip(&holds).map(|(way, hold)| pay(&house, *way, hold))).await;
        outcomes.sort();
        assert_eq!(outcomes, ["LIMIT_REACHED", "ORDER"], "{ways:?}");
    }
}

#[tokio::test]
async fn payments_of_one_mailbox_in_one_session_do_not_wait_for_each_other() {
    let (house, mut commands) = (open_house().await, Vec::new());
    for seat in 0..8 {
        let hold = hold_with_address(&house, seat, "ann@example.com").await;
        let command = Some(Command::PayHold(pay_request(&hold, &payment_key())));
        commands.push(SessionRequest { tag: seat.into(), timeout_ms: 0, command });
    }
    let replies = HouseSession::open(&house).await.send_all(commands).await;
    let mut outcomes = Vec::from_iter(replies.into_values().map(|reply| name_outcome(reply.result)));
    outcomes.sort();
    assert_eq!(outcomes, [["LIMIT_REACHED"; 7].as_slice(), &["ORDER"]].concat());
}

#[tokio::test]
async fn limit_counts_the_address_that_is_paid_with_also_after_a_restart() {
    let house = open_house().await;
    let first = hold_with_address(&house, 0, "ann@example.com").await;
    assert_eq!(pay(&house, Way::PayHold, &first).await, "ORDER");
    let second = hold_with_address(&house, 1, "bob@example.com").await;
    let claim = json!({"name": second.name, "visitor": {"guest_id": second.buyer_id}});
    call(&house.server, "OrderContacts/ClaimShare", claim).await;
    store_address(&house, &second, "ann@example.com").await;
    let house = house.kill_and_restart().await;
    for way in WAYS {
        assert_eq!(pay(&house, way, &second).await, "LIMIT_REACHED", "{way:?}");
    }
    store_address(&house, &second, "bob@example.com").await;
    assert_eq!(pay(&house, Way::PayHold, &second).await, "ORDER");
}
