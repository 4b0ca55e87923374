//! The behaviour that a shop can rely on with every provider. It uses only test cards, so it also runs against Stripe's sandbox.

use earlybird_core::payments::{ProviderPool, STRIPE_VERSION};
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::{Reason, v1};
use http_body_util::{BodyExt as _, Full};
use tonic::Status;
use tower::ServiceExt as _;

use super::house::*;
use crate::support::{paying_through_stripe, start_stripe};

const GOOD: &str = "pm_card_visa";
const DECLINED: &str = "pm_card_chargeDeclined";

struct ContractShop {
    house: House,
    /// Stripe's address and key; none for toss-sim.
    stripe: Option<(String, String)>,
}

impl ContractShop {
    async fn on_stripe(base_url: String, key: String) -> Self {
        let settings = paying_through_stripe(&base_url, &key);
        let plan = settings.iter().fold(Plan::default(), |plan, (name, value)| plan.with(name, value));
        Self { house: House::build(plan).await, stripe: Some((base_url, key)) }
    }

    /// Does the browser's part, with one of Stripe's test cards.
    async fn enter_card(&self, card: &str) -> String {
        let Some((base_url, key)) = &self.stripe else {
            return format!(
                "{}{}",
                if card == DECLINED { "sim.REJECT_CARD_PAYMENT." } else { "" },
                payment_key()
            );
        };
        let request = http::Request::post(format!("{base_url}/v1/test_helpers/confirmation_tokens"))
            .header("authorization", format!("Bearer {key}"))
            .header("stripe-version", STRIPE_VERSION)
            .header("content-type", "application/x-www-form-urlencoded")
            .body(tonic::body::Body::new(Full::from(format!("payment_method={card}"))));
        let pool = ProviderPool {
            url: base_url.parse().expect("a URL"),
            connect_timeout: PATIENCE,
            idle_connections_max: 1,
        };
        let transport = earlybird::clients::connect_provider(&pool).expect("a client");
        let response = transport.oneshot(request.expect("a request")).await.expect("Stripe answers");
        let body = response.into_body().collect().await.expect("a body").to_bytes();
        let token: serde_json::Value = serde_json::from_slice(&body).expect("JSON");
        token["id"].as_str().unwrap_or_else(|| panic!("no token: {token}")).to_owned()
    }

    async fn pay(&self, hold: &v1::Hold, card: &str) -> Result<v1::Order, Status> {
        let request = pay_request(hold, &self.enter_card(card).await);
        self.house.orders.clone().pay_hold(request).await.map(tonic::Response::into_inner)
    }

    async fn buy(&self, card: &str) -> v1::Order {
        let hold = self.house.hold("alice", &[0, 1]).await.expect("free seats");
        self.pay(&hold, card).await.expect("it is paid")
    }

    /// The provider's list of transactions may lag.
    async fn require_equal_books(&self, kept_minor: i64) {
        let request = v1::GetReportRequest { performance: NAME.into(), compare: true, ..Default::default() };
        let equal = Some(v1::ReportComparison { payments: 1, ..Default::default() });
        let report = eventually("the books are equal", async || {
            let report = PaymentsClient::new(self.house.server.channel())
                .get_report(request.clone())
                .await
                .ok()?
                .into_inner();
            (report.comparison == equal).then_some(report)
        });
        assert_eq!(report.await.lines.iter().map(|line| line.kept_minor).sum::<i64>(), kept_minor);
    }

    async fn reconcile_until(&self, kind: Kind) -> v1::PaymentDifference {
        let window = v1::ReconcileRequest {
            from_time: Some(from_now(-600)),
            to_time: Some(from_now(600)),
            repair: true,
        };
        eventually("a reconciliation finds it", async || {
            let mut stream =
                PaymentsClient::new(self.house.server.channel()).reconcile(window).await.ok()?.into_inner();
            while stream.message().await.ok()?.is_some() {}
            super::stripe::list_differences(&self.house)
                .await
                .into_iter()
                .find(|listed| listed.kind() == kind)
        })
        .await
    }
}

async fn a_repeated_payment_is_charged_once(shop: ContractShop) {
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    let (request, mut orders) = (pay_request(&hold, &shop.enter_card(GOOD).await), shop.house.orders.clone());
    let order = orders.pay_hold(request.clone()).await.expect("it is paid").into_inner();
    assert_eq!(
        (order.state(), &*order.payment_provider),
        (State::Paid, if shop.stripe.is_some() { "stripe" } else { "toss" })
    );
    assert!(order.receipt_url.starts_with("http"), "{order:?}");
    assert_eq!(orders.pay_hold(request).await.expect("the first answer").into_inner(), order);
    shop.require_equal_books(STALLS_MINOR).await;
}

async fn a_declined_hold_is_paid_with_another_card(shop: ContractShop) {
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    assert_eq!(failure(shop.pay(&hold, DECLINED).await).1, Reason::PaymentDeclined);
    assert_eq!(shop.pay(&hold, GOOD).await.expect("it is paid").state(), State::Paid);
    shop.require_equal_books(STALLS_MINOR).await;
}

async fn equal_partial_refunds_go_back_once_each(shop: ContractShop) {
    let (order, mut orders) = (shop.buy(GOOD).await, shop.house.orders.clone());
    for (seat, kept_minor) in [(0, STALLS_MINOR), (1, 0)] {
        let request = refund(&order, &[seat]);
        for _ in 0..2 {
            orders.refund_order(request.clone()).await.expect("it goes back");
        }
        shop.require_equal_books(kept_minor).await;
    }
}

async fn a_cancelled_performance_is_refunded(shop: ContractShop) {
    let order = shop.buy(GOOD).await;
    let request = v1::CancelPerformanceRequest { name: NAME.into(), reason: "storm".into() };
    shop.house.admin.clone().cancel_performance(request).await.expect("it is cancelled");
    super::stripe::wait_for_state(&shop.house, &order.name, State::Refunded).await;
    shop.require_equal_books(0).await;
}

async fn an_action_is_given_up_for_another_card(shop: ContractShop) {
    let hold = shop.house.hold("alice", &[0]).await.expect("a free seat");
    let order = shop.pay(&hold, "pm_card_authenticationRequired").await.expect("it waits");
    assert!(order.next_action.is_some_and(|action| action.client_secret.starts_with(&order.payment_intent)));
    let order = shop.house.orders.clone().cancel_payment(v1::CancelPaymentRequest { name: order.name }).await;
    assert_eq!(order.expect("it is cancelled").get_ref().decline_reason, "ACTION_NOT_COMPLETED");
    shop.pay(&hold, GOOD).await.expect("it is paid");
    shop.require_equal_books(STALLS_MINOR).await;
}

async fn a_dispute_is_found_and_blocks_refunds(shop: ContractShop) {
    let order = shop.buy("pm_card_createDispute").await;
    assert_eq!(shop.reconcile_until(Kind::Disputed).await.order, order.name);
    let (_, reason, details) = failure(shop.house.orders.clone().refund_order(refund(&order, &[])).await);
    assert_eq!(
        (reason, &*details.error_info().expect("ErrorInfo").metadata["provider_reason"]),
        (Reason::RefundFailed, "DISPUTED")
    );
}

async fn a_refund_that_fails_later_is_found(shop: ContractShop) {
    let order = shop.buy("pm_card_refundFail").await;
    shop.house.orders.clone().refund_order(refund(&order, &[0])).await.expect("it is accepted");
    let debt = shop.reconcile_until(Kind::BankRefundFailed).await;
    assert_eq!(debt.theirs_minor - debt.ours_minor, STALLS_MINOR);
}

macro_rules! run_contract {
    (all: $($shared:ident),*; stripe: $($own:ident),*) => {
        mod toss {
            $(#[tokio::test]
            async fn $shared() {
                super::$shared(super::ContractShop { house: super::House::open().await, stripe: None }).await;
            })*
        }
        run_contract!($($shared,)* $($own),*);
    };
    ($($check:ident),*) => {
        mod stripe {
            $(#[tokio::test]
            async fn $check() {
                let stripe = super::start_stripe(Default::default()).await;
                super::$check(super::ContractShop::on_stripe(stripe.url(), stripe_sim::SECRET_KEY.into()).await).await;
            })*
        }
        mod sandbox {
            $(#[tokio::test]
            #[ignore = "`make test-stripe` runs it with a test key"]
            async fn $check() {
                let key = std::env::var("STRIPE_TEST_KEY").expect("STRIPE_TEST_KEY is set");
                assert!(key.starts_with("sk_test_") || key.starts_with("rk_test_"), "only a test key is accepted");
                super::$check(super::ContractShop::on_stripe("https://api.stripe.com".into(), key).await).await;
            })*
        }
    };
}

run_contract! {
    all: a_repeated_payment_is_charged_once, a_declined_hold_is_paid_with_another_card, equal_partial_refunds_go_back_once_each,
        a_cancelled_performance_is_refunded;
    stripe: an_action_is_given_up_for_another_card, a_dispute_is_found_and_blocks_refunds, a_refund_that_fails_later_is_found
}
