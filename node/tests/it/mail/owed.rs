//! Money that is owed is not called paid.

use serde_json::{Value, json};
use stripe_sim::{Account, Behaviour, SECRET_KEY, Simulator};

use super::{ANN, CARMEN, Theatre, column_of};
use crate::chaos::eventually;
use crate::support::{paying_through_stripe, start_stripe};

impl Theatre {
    async fn switch_to_stripe(&mut self, behaviour: Behaviour) -> Simulator {
        let stripe = start_stripe(behaviour).await;
        for (name, value) in paying_through_stripe(&stripe.url(), SECRET_KEY) {
            self.server.set_variable(name, &value);
        }
        self.server.kill9().await;
        self.server.restart().await;
        let mut behaviour = stripe.provider().behaviour();
        behaviour.webhooks.url = Some(format!("http://{}/webhooks/stripe", self.server.http()));
        stripe.provider().behave(behaviour).expect("a good URL");
        stripe
    }

    async fn hold_for_ann(&self, seats: &[u32]) -> Value {
        self.call("Seating/HoldSeats", json!({"performance": CARMEN, "buyer_id": "ann", "seats": seats}))
            .await
    }

    async fn wait_for_money(&self, order: &Value, owed: &str, refunded: &str) {
        eventually(&format!("{owed} is owed and {refunded} refunded"), async || {
            let order = self.call("Orders/GetOrder", json!({"name": order})).await;
            (order["owed_minor"] == owed && order["refunded_minor"] == refunded).then_some(())
        })
        .await;
    }

    async fn wait_for_differences(&self, kinds: &[&str]) {
        eventually(&format!("the differences are {kinds:?}"), async || {
            (column_of(&self.call("Payments/ListDifferences", json!({})).await["differences"], "kind")
                == json!(kinds))
            .then_some(())
        })
        .await;
    }
}

#[tokio::test]
async fn refund_that_stripe_holds_is_owed_until_the_top_up() {
    let Some(mut theatre) = Theatre::open_market().await else { return };
    let stripe = theatre.switch_to_stripe(Behaviour { lacks_funds: true, ..Behaviour::default() }).await;
    let order = theatre.pay_with(&theatre.hold_for_ann(&[0, 1]).await, "ctoken_1").await["name"].clone();
    assert_eq!(
        theatre.call("Orders/RefundOrder", json!({"name": order, "seats": [0]})).await["state"],
        "REFUNDING"
    );
    theatre.inbox.take(ANN, "Tickets cancelled").await.assert_says(&["We owe you ₩50,000"]);
    theatre.assert_prints("differences", &["Top up", "000 KRW"]).await;

    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    theatre.wait_for_money(&order, "100000", "0").await;
    let report = theatre.call("Payments/GetReport", json!({"performance": CARMEN})).await;
    assert_eq!([&report["owed"][0]["owed_minor"], &report["lines"][0]["refunded_minor"]], ["100000", "0"]);
    assert_eq!(report["totals"][0]["owed_minor"], "100000");
    theatre.assert_prints("report|carmen|--quick", &["owed to buyers"]).await;
    theatre.inbox.take(ANN, "Cancelled").await.assert_says(&["you get that money back"]);
    assert!(theatre.inbox.unread.lock().iter().all(|mail| !mail.text.contains("have refunded")));

    stripe.provider().behave(Behaviour { lacks_funds: false, ..stripe.provider().behaviour() }).unwrap();
    stripe.provider().change(Account::top_up);
    theatre.wait_for_money(&order, "0", "100000").await;
    theatre.inbox.take(ANN, "Refund for").await.assert_says(&["have refunded ₩50,000"]);
    theatre.wait_for_differences(&[]).await;
    assert_eq!(stripe.provider().read(Account::list_books).totals.refunded_amount, 100_000);
    theatre.assert_clean().await;
}

#[tokio::test]
async fn refund_that_stripe_refuses_for_lack_of_funds_goes_on_after_the_top_up() {
    let Some(mut theatre) = Theatre::open_market().await else { return };
    let stripe = theatre.switch_to_stripe(Behaviour { lacks_funds: true, ..Behaviour::default() }).await;
    let order =
        theatre.pay_with(&theatre.hold_for_ann(&[0]).await, "ctoken_sim.method-klarna.1").await["name"]
            .clone();
    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    theatre.wait_for_differences(&["REFUND_AWAITS_FUNDS"]).await;
    theatre.assert_prints("differences", &["Top up", "000 KRW"]).await;

    // The next run of the node starts with the key that Stripe has refused.
    stripe.provider().behave(Behaviour { lacks_funds: false, ..stripe.provider().behaviour() }).unwrap();
    theatre.server.kill9().await;
    theatre.server.restart().await;
    theatre.wait_for_money(&order, "0", "50000").await;
    let refunds = &theatre.call("Orders/GetOrder", json!({"name": order})).await["refunds"];
    assert_eq!(column_of(refunds, "state"), json!(["COMPLETED"]));
    theatre.wait_for_differences(&[]).await;
    assert_eq!(stripe.provider().read(Account::list_books).totals.refunded_amount, 50_000);
    theatre.assert_clean().await;
}

#[tokio::test]
async fn sheets_show_the_cash_of_a_cancelled_date_as_owed_in_its_corrected_channel() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let held = theatre.hold_for_ann(&[0, 1]).await;
    let sale = json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": "100000", "channel": "BOX_OFFICE_CASH"});
    let order = theatre.call("BoxOffice/SellHold", sale).await["name"].clone();
    theatre.assert_prints("correct-channel|carmen/1|--card|--reason|wrong button|--yes", &["card"]).await;
    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    theatre.wait_for_money(&order, "100000", "0").await;

    let settlement = theatre.call("Payments/GetSettlement", json!({"performance": CARMEN})).await;
    assert_eq!([&settlement["owed_minor"], &settlement["lines"][0]["owed_minor"]], ["100000", "100000"]);
    theatre.assert_prints("settlement|carmen|--csv", &["kept,owed", ",100000,100000\n"]).await;
    // The money waits also on a day without sales.
    let day = json!({"first_day": "2020-01-01", "last_day": "2020-01-01", "time_zone": "UTC"});
    let owed = &theatre.call("BoxOffice/GetCashUp", day).await["owed"][0];
    assert_eq!([&owed["channel"], &owed["owed_minor"]], ["BOX_OFFICE_CARD", "100000"]);
    let table = ["owed to buyers", "│ all         ┆ card    ┆ KRW", "│ all         ┆ all     ┆ KRW"];
    theatre.assert_prints("cash-up|--time-zone|UTC", &table).await;
    theatre.assert_prints("history|carmen/1", &["channel corrected to card", "wrong button"]).await;
    theatre.assert_clean().await;
}

#[tokio::test]
async fn only_one_till_can_confirm_a_refund() {
    let Some(theatre) = Theatre::open_market().await else { return };
    theatre.run_ctl("sell|carmen|--seat|A/1|--cash").await;
    let order = json!("performances/carmen/orders/1");
    theatre.call("Admin/CancelPerformance", json!({"name": CARMEN, "reason": "The tenor is ill."})).await;
    theatre.wait_for_money(&order, "50000", "0").await;
    let confirm = |id: &str| json!({"name": order, "refund": 1, "outcome": "MOVED", "confirmation_id": id});
    let [first, second] = [1, 2].map(|till| uuid::Uuid::from_u128(till).to_string());
    for retry in [&*first, &*first, ""] {
        assert_eq!(theatre.call("Orders/SettleRefund", confirm(retry)).await["state"], "REFUNDED");
    }
    assert_eq!(theatre.refusal_of("Orders/SettleRefund", confirm(&second)).await, "ORDER_STATE");
    theatre.assert_clean().await;
}

#[tokio::test]
async fn cash_seller_hears_of_the_sale_and_can_use_the_other_tickets() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let held = theatre.hold_for_ann(&[0, 1, 2, 3]).await;
    let sale = json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": held["amount_minor"], "channel": "BOX_OFFICE_CASH"});
    let order = theatre.call("BoxOffice/SellHold", sale).await["name"].clone();
    theatre.list(&order, &[0]).await;
    theatre.buy_with("bob", 0, "key").await;
    theatre.inbox.take(ANN, "Your seats are resold").await.assert_says(&["₩45,000", "box office"]);

    theatre.give_to_bob(&order, 1).await;
    theatre.list(&order, &[2]).await;
    theatre
        .call(
            "Orders/ExchangeSeats",
            json!({"name": order, "buyer_id": "ann", "old_seats": [3], "new_seats": [9]}),
        )
        .await;
    let refunds =
        theatre.call("Orders/RefundOrder", json!({"name": order, "seats": [9]})).await["refunds"].clone();
    theatre.wait_for_money(&order, "95000", "0").await;
    let settled = theatre
        .call(
            "Orders/SettleRefund",
            json!({"name": order, "refund": refunds[1]["number"], "outcome": "MOVED"}),
        )
        .await;
    assert_eq!(column_of(&settled["refunds"], "state"), json!(["COMPLETED", "PENDING"]));
    theatre.wait_for_money(&order, "45000", "50000").await;
    theatre.assert_clean().await;
}

#[tokio::test]
async fn ticket_comes_back_by_mail_if_a_slow_refund_and_then_a_quick_one_fail() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let held = theatre.hold_for_ann(&[0]).await;
    let sale = json!({"hold": held["name"], "buyer_id": "ann", "amount_minor": held["amount_minor"], "channel": "BOX_OFFICE_CASH"});
    let order = theatre.call("BoxOffice/SellHold", sale).await["name"].clone();
    let refund = async || theatre.call("Orders/RefundOrder", json!({"name": order})).await["refunds"].clone();
    let refuse = async |refund: &Value| {
        let refusal =
            json!({"name": order, "refund": refund["number"], "outcome": "REFUSED", "reason": "no cash"});
        theatre.call("Orders/SettleRefund", refusal).await
    };
    let slow = refund().await;
    theatre.inbox.take(ANN, "Tickets cancelled").await;
    refuse(&slow[0]).await;
    let quick = refund().await;
    eventually("the node has tried the message about the first failure", async || {
        let listed = theatre.call("Mail/ListMail", json!({"buyer_id": "ann"})).await;
        let message = listed["messages"].as_array()?.iter().find(|one| one["kind"] == "REFUND_FAILED")?;
        message["answer"].as_str().is_some_and(|answer| !answer.is_empty()).then_some(())
    })
    .await;
    refuse(&quick[1]).await;
    theatre.inbox.take(ANN, "Your tickets are valid again").await;
}

#[tokio::test]
async fn lost_dispute_takes_the_fee_of_a_resale_too() {
    let Some(mut theatre) = Theatre::open_market().await else { return };
    let stripe = theatre.switch_to_stripe(Behaviour::default()).await;
    let paid = theatre.pay_with(&theatre.hold_for_ann(&[0, 1]).await, "ctoken_1").await;
    let order = &paid["name"];
    theatre.list(order, &[0]).await;
    theatre.buy_with("bob", 0, "ctoken_2").await;
    theatre.wait_for_refund(order, "COMPLETED").await;
    for status in ["needs_response", "lost"] {
        stripe
            .provider()
            .change(|account| account.set_dispute(super::text_of(&paid["payment_intent"]), status));
    }
    theatre.wait_for_differences(&["DISPUTED"]).await;
    theatre.call("Orders/RefundOrder", json!({"name": order, "paid_by_provider": true})).await;
    theatre.wait_for_money(order, "0", "100000").await;
    theatre.wait_for_differences(&[]).await;
    assert!(!theatre.inbox.take(ANN, "Tickets cancelled in").await.text.contains("We have refunded"));
    let report = theatre.call("Payments/GetReport", json!({"performance": CARMEN})).await;
    assert_eq!(
        [&report["lines"][0]["kept_minor"], &report["taxes"][0]["refunded_minor"]],
        ["50000", "100000"]
    );
    theatre.assert_clean().await;
}

#[tokio::test]
async fn refund_by_hand_has_its_own_line_in_the_cash_up() {
    let Some(theatre) = Theatre::open_market().await else { return };
    let order = theatre.buy_with("ann", 0, "key").await;
    theatre.call("Orders/RefundOrder", json!({"name": order, "paid_outside": true})).await;
    let (now, hour) = (jiff::Timestamp::now(), std::time::Duration::from_secs(3_600));
    let day = json!({"from_time": (now - hour).to_string(), "to_time": (now + hour).to_string(), "time_zone": "UTC"});
    let lines = theatre.call("BoxOffice/GetCashUp", day).await["lines"].clone();
    assert_eq!(column_of(&lines, "paid_outside"), json!([false, true]));
    assert_eq!(column_of(&column_of(&lines, "sums"), "kept_minor"), json!(["50000", "-50000"]));
}

#[tokio::test]
async fn held_refund_hides_no_lost_dispute() {
    let Some(mut theatre) = Theatre::open_market().await else { return };
    let stripe = theatre.switch_to_stripe(Behaviour { lacks_funds: true, ..Behaviour::default() }).await;
    let paid = theatre.pay_with(&theatre.hold_for_ann(&[0, 1]).await, "ctoken_1").await;
    theatre.call("Orders/RefundOrder", json!({"name": paid["name"], "seats": [0]})).await;
    for status in ["needs_response", "lost"] {
        stripe
            .provider()
            .change(|account| account.set_dispute(super::text_of(&paid["payment_intent"]), status));
        eventually(status, async || {
            (theatre.call("Payments/ListDifferences", json!({})).await["differences"][0]["provider_code"]
                == status)
                .then_some(())
        })
        .await;
    }
}
