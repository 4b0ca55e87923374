//! `CancelDeposit`: the virtual account is closed before the seats are released.

use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use earlybird_proto::v1::order::State;
use tonic::Status;
use toss_sim::Behaviour;

use super::depositing::{WITH_DEPOSITS, open, open_untold};
use super::house::*;
use super::paying::Shop;
use super::reconciling::reconcile;
use super::sale_course::assert_clean_audit;

const KEY: &str = "sim.virtual-account.1";

fn cancel_request(order: &v1::Order, buyer: &str) -> v1::CancelDepositRequest {
    let (name, buyer_id) = (order.name.clone(), buyer.into());
    v1::CancelDepositRequest { name, buyer_id, reason: "wrong date".into(), request_id: request_id() }
}

async fn cancel(shop: &Shop, request: v1::CancelDepositRequest) -> Result<v1::Order, Status> {
    shop.house.orders.clone().cancel_deposit(request).await.map(tonic::Response::into_inner)
}

/// Waits until the order's history has the cancellation, and returns the types of its changes.
async fn until_cancelling(shop: &Shop, order: &v1::Order) -> Vec<Type> {
    let request = v1::ListHistoryRequest { parent: order.name.clone(), ..Default::default() };
    eventually("the cancellation is durable", async || {
        let history =
            ChangesClient::new(shop.house.server.channel()).list_history(request.clone()).await.ok()?;
        let types: Vec<_> = history.into_inner().changes.iter().map(v1::Change::r#type).collect();
        types.contains(&Type::CancellingDeposit).then_some(types)
    })
    .await
}

#[tokio::test]
async fn cancelling_closes_the_account_and_offers_the_seat() {
    let mut shop = open(Behaviour::default()).await;
    let order = shop.await_deposit(&[0], KEY).await;
    shop.bob_waits_for(0).await;
    let (status, reason, _) = failure(shop.house.orders.clone().refund_order(refund(&order, &[])).await);
    assert_eq!(reason, Reason::OrderState);
    assert!(status.message().contains("call CancelDeposit"), "{status:?}");
    assert_eq!(failure(cancel(&shop, cancel_request(&order, "bob")).await).1, Reason::NotHolder);

    let request = cancel_request(&order, "ann");
    let cancelled = cancel(&shop, request.clone()).await.unwrap();
    assert_eq!((cancelled.state(), &*cancelled.decline_reason), (State::Declined, "DEPOSIT_CANCELLED"));
    shop.assert_closed(KEY);
    shop.until_bob_has(0).await;
    for again in [request, cancel_request(&order, "ann"), cancel_request(&order, "")] {
        assert_eq!(cancel(&shop, again).await.unwrap(), cancelled);
    }
    let history = until_cancelling(&shop, &order).await;
    assert!(
        history.ends_with(&[Type::AwaitingDeposit, Type::CancellingDeposit, Type::Declined]),
        "{history:?}"
    );

    let calls =
        shop.house.admin.clone().list_admin_calls(v1::ListAdminCallsRequest::default()).await.unwrap();
    let calls = calls.into_inner().calls.into_iter().filter(|call| call.method == "Orders/CancelDeposit");
    let recorded: Vec<_> = calls.map(|call| call.request).collect();
    assert_eq!(recorded, [format!("name: {}, reason: wrong date", order.name)]);
    assert_eq!((shop.books(), reconcile(&shop, false).await.0), ((0, 0), vec![]));
    assert_clean_audit(&mut shop.house).await;
}

#[tokio::test]
async fn deposit_that_arrived_unnoticed_pays_the_order() {
    let shop = open_untold(Behaviour::default(), None).await;
    let order = shop.await_deposit(&[0], KEY).await;
    shop.simulator.provider().deposit(&KEY.into()).unwrap();
    let paid = cancel(&shop, cancel_request(&order, "ann")).await.unwrap();
    assert_eq!((paid.state(), paid.seats_left, shop.books()), (State::Paid, vec![0], (STALLS_MINOR, 0)));
    assert_eq!(failure(cancel(&shop, cancel_request(&order, "ann")).await).1, Reason::OrderState);
}

#[tokio::test]
async fn deposit_that_arrives_while_the_account_is_being_closed_pays_the_order() {
    let mut shop = open(Behaviour::default()).await;
    let key = "sim.virtual-account.cancel-COMMON_ERROR-always.1";
    let order = shop.await_deposit(&[0], key).await;
    let deposit = async {
        until_cancelling(&shop, &order).await;
        let request = v1::HoldSeatsRequest { performance: WITH_DEPOSITS.into(), ..hold_request("bob", &[0]) };
        assert_eq!(failure(shop.house.seating.clone().hold_seats(request).await).1, Reason::SeatTaken);
        shop.simulator.provider().deposit(&key.into()).unwrap();
    };
    let (paid, ()) = tokio::join!(cancel(&shop, cancel_request(&order, "ann")), deposit);
    assert_eq!((paid.unwrap().state(), shop.books()), (State::Paid, (STALLS_MINOR, 0)));
    assert_clean_audit(&mut shop.house).await;
}

#[tokio::test]
async fn cancellation_survives_a_crash_while_the_provider_is_down() {
    let mut shop = open(Behaviour::default()).await;
    let order = shop.await_deposit(&[0], KEY).await;
    shop.simulator.provider().set_down(Some(std::time::Instant::now() + 10 * PATIENCE));
    tokio::select! {
        answer = cancel(&shop, cancel_request(&order, "ann")) => panic!("the account is open: {answer:?}"),
        _ = until_cancelling(&shop, &order) => {}
    }
    shop.house.server.kill9().await;
    shop.simulator.provider().set_down(None);
    shop.house.server.restart().await;
    assert_eq!(shop.until_it_is(&order, State::Declined).await.decline_reason, "DEPOSIT_CANCELLED");
    shop.assert_closed(KEY);
}
