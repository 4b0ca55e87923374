//! Payments through stripe-sim, over real HTTP, with the faults that only a simulator has on demand.

use std::time::SystemTime;

use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::{Reason, v1};
use serde_json::json;
use stripe_sim::{Account, ActionEnd, Behaviour, SECRET_KEY, Simulator, WEBHOOK_SECRET, sign_webhook};
use tonic::Status;

use super::house::*;
use crate::released::calls::{call, try_call};
use crate::support::{paying_through_stripe, start_stripe};

pub(super) struct StripeShop {
    pub(super) house: House,
    pub(super) stripe: Simulator,
}

impl StripeShop {
    /// `plan` may override the usual settings. Stripe sends no webhooks yet.
    pub(super) async fn open(mut plan: Plan) -> Self {
        let stripe = start_stripe(Behaviour { errors_last_ms: 300, ..Behaviour::default() }).await;
        let settings =
            paying_through_stripe(&stripe.url(), SECRET_KEY).map(|(name, value)| (name.to_owned(), value));
        plan.server.environment.splice(0..0, settings);
        Self { house: House::build(plan).await, stripe }
    }

    fn send_webhooks(&self) {
        let mut behaviour = self.stripe.provider().behaviour();
        behaviour.webhooks.url = Some(format!("http://{}/webhooks/stripe", self.house.server.http()));
        (behaviour.webhooks.copies, behaviour.webhooks.delay_ms_max) = (2, 30);
        self.stripe.provider().behave(behaviour).expect("a good URL");
    }

    /// Holds a seat for a buyer of its own, and pays with a token that has these steps.
    pub(super) async fn pay(&self, seat: u32, steps: &str) -> Result<v1::Order, Status> {
        let hold = self.house.hold(&format!("buyer-{seat}"), &[seat]).await.expect("a free seat");
        let request = pay_request(&hold, &format!("ctoken_sim.{steps}.{seat}"));
        self.house.orders.clone().pay_hold(request).await.map(tonic::Response::into_inner)
    }

    /// Captured, and given back.
    pub(super) fn books(&self) -> (i64, i64) {
        let totals = self.stripe.provider().read(Account::list_books).totals;
        (totals.captured_amount, totals.refunded_amount)
    }

    async fn post_webhook(&self, body: &str, signature: &str) -> u16 {
        let client = reqwest::Client::builder().no_proxy().build().expect("a client");
        let request = client.post(format!("http://{}/webhooks/stripe", self.house.server.http()));
        request
            .header("stripe-signature", signature)
            .body(body.to_owned())
            .send()
            .await
            .expect("an answer")
            .status()
            .as_u16()
    }

    async fn wait_for_difference(&self, kind: Kind) -> v1::PaymentDifference {
        let find =
            async || list_differences(&self.house).await.into_iter().find(|listed| listed.kind() == kind);
        eventually("it is listed", find).await
    }
}

/// Reads the list, since `GetOrder` would make the node ask Stripe.
pub(super) async fn wait_for_state(house: &House, name: &str, state: State) -> v1::Order {
    let list = v1::ListOrdersRequest { parent: NAME.into(), ..Default::default() };
    eventually(&format!("{name} is {state:?}"), async || {
        let orders = house.orders.clone().list_orders(list.clone()).await.ok()?.into_inner().orders;
        orders.into_iter().find(|order| order.name == name && order.state() == state)
    })
    .await
}

pub(super) async fn list_differences(house: &House) -> Vec<v1::PaymentDifference> {
    let listed = PaymentsClient::new(house.server.channel())
        .list_differences(v1::ListDifferencesRequest::default())
        .await;
    listed.expect("a list").into_inner().differences
}

#[track_caller]
pub(super) fn read_decline(paid: Result<v1::Order, Status>) -> String {
    let (_, reason, details) = failure(paid);
    assert_eq!(reason, Reason::PaymentDeclined);
    details.error_info().expect("ErrorInfo").metadata["provider_reason"].clone()
}

fn with_short_actions() -> Plan {
    Plan::default().with("EARLYBIRD_PAYMENTS__STRIPE__ACTION_TIMEOUT", "3s")
}

#[tokio::test]
async fn lost_answers_and_stored_errors_end_with_one_charge_and_one_refund() {
    let shop = StripeShop::open(Plan::default()).await;
    let faults = [
        "create-error.refund-error",
        "create-error-done.refund-error-done",
        "create-reset-done.refund-reset-done",
        "confirm-reset.refund-reset-2",
        "confirm-reset-done.read-error-2",
        "confirm-error-done",
        "processing-200",
    ];
    for (seat, steps) in (0..).zip(faults) {
        let order = shop.pay(seat, steps).await.expect(steps);
        let refunded = shop.house.orders.clone().refund_order(refund(&order, &[])).await.expect(steps);
        assert_eq!(refunded.get_ref().state(), State::Refunded, "{steps}");
    }
    assert_eq!(shop.books(), (7 * STALLS_MINOR, 7 * STALLS_MINOR));
}

#[tokio::test]
async fn a_confirmation_whose_error_stays_is_cancelled() {
    let shop = StripeShop::open(Plan::default()).await;
    shop.stripe.provider().behave(Behaviour::default()).expect("errors last a day");
    assert_eq!(read_decline(shop.pay(0, "confirm-error").await), "PROVIDER_UNAVAILABLE");
    let books = shop.stripe.provider().read(Account::list_books);
    assert_eq!((books.totals.payments, &*books.payments[0].status), (1, "canceled"));
}

#[tokio::test]
async fn money_for_a_cancelled_intent_buys_the_seat() {
    let shop = StripeShop::open(Plan::default()).await;
    shop.stripe.provider().behave(Behaviour::default()).expect("errors last a day");
    shop.send_webhooks();
    read_decline(shop.pay(0, "pays-cancelled-500").await);
    assert!(wait_for_state(&shop.house, &format!("{NAME}/orders/1"), State::Paid).await.captured_late);
}

#[tokio::test]
async fn at_the_deadline_an_action_is_cancelled_unless_it_was_completed() {
    let shop = StripeShop::open(with_short_actions().with_short_holds()).await;
    let abandoned = shop.pay(0, "action").await.expect("it waits");
    let completed = shop.pay(1, "completes-at-cancel").await.expect("it waits");
    let declined = wait_for_state(&shop.house, &abandoned.name, State::Declined).await;
    assert_eq!(declined.decline_reason, "ACTION_NOT_COMPLETED");
    assert!(!wait_for_state(&shop.house, &completed.name, State::Paid).await.captured_late);
    assert!(
        !shop
            .stripe
            .provider()
            .change(|account| account.end_action(&abandoned.payment_intent, ActionEnd::Completed))
    );
    shop.house.hold("bob", &[0]).await.expect("the seat is back");
    assert_eq!(shop.books(), (STALLS_MINOR, 0));
}

#[tokio::test]
async fn an_action_outlives_a_restart_and_its_secret_is_never_stored() {
    let StripeShop { house, stripe } =
        StripeShop::open(Plan::default().with("EARLYBIRD_LOG__LEVEL", "debug")).await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    let request = v1::PayHoldRequest {
        return_url: "https://shop.example/back".into(),
        ..pay_request(&hold, "ctoken_sim.redirect.1")
    };
    let order = house.orders.clone().pay_hold(request).await.expect("it waits").into_inner();
    let action = order.next_action.clone().expect("an action");
    assert_eq!(action.redirect_url, format!("{}/sim/actions/{}", stripe.url(), order.payment_intent));

    let house = house.kill_and_restart().await;
    let read = async || {
        house
            .orders
            .clone()
            .get_order(v1::GetOrderRequest { name: order.name.clone(), with_actions: false })
            .await
            .ok()
    };
    assert_eq!(
        eventually("it has its action", async || read().await?.into_inner().next_action).await,
        action
    );
    stripe.provider().change(|account| account.end_action(&order.payment_intent, ActionEnd::Completed));
    eventually("a read finds it paid", async || {
        (read().await?.get_ref().state() == State::Paid).then_some(())
    })
    .await;
    let files = ["earlybird.db", "earlybird.db-wal"]
        .map(|name| std::fs::read(house.server.file(name)).expect("the store"));
    let stored = String::from_utf8_lossy(&files.concat()).into_owned();
    assert!(stored.contains(&order.payment_intent) && !stored.contains(&action.client_secret));
    assert!(!house.server.log().contains(&action.client_secret) && !house.server.log().contains(SECRET_KEY));
}

#[tokio::test]
async fn webhooks_end_actions_and_report_disputes_and_failed_refunds() {
    let shop = StripeShop::open(Plan::default()).await;
    shop.send_webhooks();
    for (seat, end, state) in
        [(0, ActionEnd::Completed, State::Paid), (1, ActionEnd::Failed, State::Declined)]
    {
        let order = shop.pay(seat, "action").await.expect("it waits");
        shop.stripe.provider().change(|account| account.end_action(&order.payment_intent, end));
        wait_for_state(&shop.house, &order.name, state).await;
    }
    let disputed = shop.pay(2, "dispute").await.expect("it is paid");
    assert_eq!(shop.wait_for_difference(Kind::Disputed).await.provider_code, "needs_response");
    shop.stripe.provider().change(|account| account.set_dispute(&disputed.payment_intent, "won"));
    eventually("it is gone", async || list_differences(&shop.house).await.is_empty().then_some(())).await;

    let order = shop.pay(3, "refund-fails-300").await.expect("it is paid");
    shop.house.orders.clone().refund_order(refund(&order, &[])).await.expect("it is accepted");
    assert_eq!(shop.wait_for_difference(Kind::BankRefundFailed).await.order, order.name);
    wait_for_state(&shop.house, &order.name, State::Refunded).await;
}

#[tokio::test]
async fn dispute_withdraws_a_listing_and_forbids_a_new_one() {
    let shop = StripeShop::open(Plan::default()).await;
    shop.send_webhooks();
    let server = &shop.house.server;
    let resale = json!({"name": NAME, "resale_policy": {}, "return_policy": {}});
    let terms = json!({"performance": resale, "update_mask": "resalePolicy,returnPolicy"});
    call(server, "Admin/UpdatePerformance", terms).await;
    let order = shop.pay(0, "delay-1").await.expect("it is paid");
    let listing = json!({"name": order.name, "buyer_id": order.buyer_id, "seats": [0]});
    assert_eq!(call(server, "Orders/ListForResale", listing.clone()).await["seats_left"], json!([]));
    shop.stripe.provider().change(|account| account.set_dispute(&order.payment_intent, "needs_response"));
    let is_back = async || {
        (call(server, "Orders/GetOrder", json!({"name": order.name})).await["seats_left"] == json!([0]))
            .then_some(())
    };
    eventually("the seat is back", is_back).await;
    let refusal = try_call(server, "Orders/ListForResale", listing).await.expect_err("it is disputed");
    assert!(refusal.message().contains("disputed"), "{refusal:?}");
}

#[tokio::test]
async fn no_webhook_is_believed_without_stripe() {
    let shop = StripeShop::open(Plan::default()).await;
    let order = shop.pay(0, "action").await.expect("it waits");
    let books = shop.stripe.provider().read(Account::list_books);
    let write_event = |order_id: &str, livemode: bool| {
        let metadata = json!({ "earlybird_order": order_id, "earlybird_payment_key": order.payment_key });
        let intent = json!({ "object": "payment_intent", "amount": STALLS_MINOR, "currency": "krw", "metadata": metadata });
        json!({ "id": "evt_1", "type": "payment_intent.succeeded", "livemode": livemode, "data": { "object": intent } }).to_string()
    };
    let now_s = SystemTime::UNIX_EPOCH.elapsed().expect("after 1970").as_secs();
    let early = write_event(&books.payments[0].order_id, false);
    for (body, secret, signed_s, status) in [
        (early.clone(), "whsec_another", now_s, 403),
        (early.clone(), WEBHOOK_SECRET, now_s - 3_600, 403),
        ("{}".to_owned(), WEBHOOK_SECRET, now_s, 400),
        (write_event(&books.payments[0].order_id, true), WEBHOOK_SECRET, now_s, 200),
        (write_event("another-shop-1", false), WEBHOOK_SECRET, now_s, 200),
        (early.clone(), WEBHOOK_SECRET, now_s, 200),
        (early, WEBHOOK_SECRET, now_s, 200),
    ] {
        assert_eq!(shop.post_webhook(&body, &sign_webhook(secret, &body, signed_s)).await, status, "{body}");
    }
    assert!(shop.house.server.log().contains("signature"), "{}", shop.house.server.log());
    let read = shop
        .house
        .orders
        .clone()
        .get_order(v1::GetOrderRequest { name: order.name, with_actions: false })
        .await;
    assert_eq!(read.expect("an order").get_ref().state(), State::Paying);
}

#[tokio::test]
async fn open_orders_keep_their_provider_when_the_default_changes() {
    let StripeShop { mut house, stripe } = StripeShop::open(Plan::default()).await;
    let hold = house.hold("alice", &[0]).await.expect("a free seat");
    let paid = house.orders.clone().pay_hold(pay_request(&hold, "ctoken_sim.action.1")).await;
    let by_stripe = paid.expect("it waits").into_inner();
    house.server.set_variable("EARLYBIRD_PAYMENTS__GATEWAY", "toss");
    stripe.provider().change(|account| account.end_action(&by_stripe.payment_intent, ActionEnd::Completed));
    let mut house = house.kill_and_restart().await;
    wait_for_state(&house, &by_stripe.name, State::Paid).await;
    let by_toss = house.pay(&house.hold("bob", &[1]).await.expect("a free seat")).await.expect("it is paid");
    assert_eq!(by_toss.payment_provider, "toss");
    house.orders.clone().refund_order(refund(&by_stripe, &[])).await.expect("Stripe refunds it");

    house.server.set_variable("EARLYBIRD_PAYMENTS__GATEWAY", "stripe");
    let house = house.kill_and_restart().await;
    house.orders.clone().refund_order(refund(&by_toss, &[])).await.expect("Toss refunds it");
    let totals = stripe.provider().read(Account::list_books).totals;
    assert_eq!((totals.captured_amount, totals.refunded_amount), (STALLS_MINOR, STALLS_MINOR));
}

#[tokio::test]
async fn an_organiser_is_paid_through_stripe_beside_toss() {
    let (stripe, key_file) =
        (start_stripe(Behaviour::default()).await, tempfile::NamedTempFile::new().expect("a file"));
    std::fs::write(&key_file, format!("{SECRET_KEY}\r\n")).expect("it is written");
    let plan = Plan::default().with("EARLYBIRD_PAYMENTS__STRIPE__BASE_URL", &stripe.url()).with(
        "EARLYBIRD_PAYMENTS__STRIPE__ORGANISER_KEY_FILES",
        &format!("{{ blue = {:?} }}", key_file.path()),
    );
    let house = House::build(plan).await;
    let mut catalog = v1::catalog_client::CatalogClient::new(house.server.channel());
    let carmen =
        catalog.get_performance(v1::GetPerformanceRequest { name: NAME.into() }).await.expect("it is there");
    let performance = Some(v1::Performance { currency_code: "ISK".into(), ..carmen.into_inner() });
    let create = v1::CreatePerformanceRequest {
        performance_id: "blue--aida".into(),
        performance,
        request_id: request_id(),
    };
    let performance = catalog.create_performance(create).await.expect("it is created").into_inner().name;
    let hold = house
        .seating
        .clone()
        .hold_seats(v1::HoldSeatsRequest { performance, ..hold_request("alice", &[0]) })
        .await;
    let paid =
        house.orders.clone().pay_hold(pay_request(hold.expect("a free seat").get_ref(), "ctoken_1")).await;
    assert_eq!(paid.expect("it is paid").get_ref().merchant_account, "stripe:blue");
    let own = house.pay(&house.hold("bob", &[0]).await.expect("a free seat")).await.expect("it is paid");
    assert_eq!(own.payment_provider, "toss");
    // Stripe counts krónur in hundredths.
    assert_eq!(stripe.provider().read(Account::list_books).totals.captured_amount, 100 * STALLS_MINOR);
}

#[tokio::test]
async fn wrong_input_is_named_and_keeps_the_hold() {
    let shop = StripeShop::open(Plan::default()).await;
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    let pay = async |token: &str, return_url: &str| {
        let request = v1::PayHoldRequest { return_url: return_url.into(), ..pay_request(&hold, token) };
        shop.house.orders.clone().pay_hold(request).await.map(tonic::Response::into_inner)
    };
    assert_eq!(failure(pay("ctoken_1", "/back").await).1, Reason::InvalidField);
    assert_eq!(read_decline(pay("pm_card_visa", "").await), "NOT_A_CONFIRMATION_TOKEN");
    assert_eq!(read_decline(pay("ctoken_sim.decline.1", "").await), "generic_decline");
    assert_eq!(
        read_decline(pay("ctoken_sim.redirect.1", "").await),
        "payment_intent_redirect_confirmation_without_return_url"
    );
    assert_eq!(pay("ctoken_1", "").await.expect("it is paid").state(), State::Paid);

    let other = shop.house.hold("bob", &[1]).await.expect("a free seat");
    read_decline(
        shop.house
            .orders
            .clone()
            .pay_hold(pay_request(&other, "ctoken_1"))
            .await
            .map(tonic::Response::into_inner),
    );
    assert_eq!(shop.books(), (STALLS_MINOR, 0), "a token pays once");
}
