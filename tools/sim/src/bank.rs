//! Banks and the provider's notifications: deposits arrive or are taken back, and each change of a payment becomes a webhook.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use http::{Request, StatusCode};
use http_body_util::Full;
use serde_json::json;
use tokio::time::{sleep, timeout};
use tonic::body::Body;
use toss_sim::ids::PaymentKey;
use toss_sim::ledger::Ledger;
use toss_sim::payment::{Payment, RefundStatus, Status};
use tower::ServiceExt as _;

use crate::dice::Dice;
use crate::node::Surroundings;
use crate::provider::WEBHOOK_PATH;
use crate::situations::Situation;
use crate::world::World;

const LOOK_EVERY: Duration = Duration::from_millis(200);
const SEND_TIMEOUT: Duration = Duration::from_secs(2);
const SENDS_MAX: u32 = 60;

/// Runs until it is dropped.
pub(crate) async fn run_bank(around: Arc<Surroundings>) {
    let dice = Arc::new(Dice::new(&around.world, "bank"));
    if let Some(mut events) = around.provider.stripe().map(|stripe| stripe.subscribe()) {
        while let Some(body) = events.recv().await {
            if !loses_webhooks(&around.world) || dice.roll(0.5) {
                tokio::spawn(notify(Arc::clone(&around), Arc::clone(&dice), body));
            }
        }
    }
    let mut known = BTreeMap::new();
    loop {
        sleep(LOOK_EVERY).await;
        for line in around.provider.read_ledger(Ledger::lines) {
            let now = (line.status, line.refunded_amount);
            let before = known.insert(line.payment_key.to_string(), now);
            if before == Some(now) {
                continue;
            }
            let (around, dice) = (Arc::clone(&around), Arc::clone(&dice));
            let is_waiting = line.status == Status::WaitingForDeposit;
            if is_waiting && before.is_none_or(|(status, _)| status != Status::Done) {
                tokio::spawn(transfer(around, dice, line.payment_key));
            } else if !loses_webhooks(&around.world) || dice.roll(0.5) {
                let Ok(payment) = around.provider.inner().resend(&line.payment_key) else { continue };
                let is_deposit =
                    is_waiting || before.is_some_and(|(status, _)| status == Status::WaitingForDeposit);
                tokio::spawn(notify(around, dice, write_webhook(&payment, is_deposit)));
            }
        }
    }
}

/// In such a run, only a reconciliation finds some changes.
pub(crate) fn loses_webhooks(world: &World) -> bool {
    Dice::new(world, "webhooks").roll(0.3)
}

/// The buyer may pay into the virtual account. The bank may then take the money back, or fail the transfer of a refund.
async fn transfer(around: Arc<Surroundings>, dice: Arc<Dice>, key: PaymentKey) {
    let provider = around.provider.inner();
    sleep(Duration::from_millis(dice.between(0..=1_200))).await;
    if dice.roll(0.3) || provider.deposit(&key).is_err() {
        return;
    }
    around.world.note("bank", format_args!("pays into {key}"));
    sleep(Duration::from_millis(dice.between(300..=2_000))).await;
    if dice.roll(0.55) && provider.revert(&key).is_ok() {
        around.world.note("bank", format_args!("takes the deposit of {key} back"));
        around.world.count(Situation::DepositReverted);
    } else if provider
        .set_refund_status(&key, dice.pick(&[RefundStatus::Failed, RefundStatus::Completed]))
        .is_ok()
    {
        around.world.note("bank", format_args!("ends the transfer of the refund of {key}"));
    }
}

fn write_webhook(payment: &Payment, is_deposit: bool) -> String {
    let created = "2027-01-15T17:00:00.000000";
    let body = if is_deposit {
        json!({ "createdAt": created, "secret": payment.secret, "status": payment.status,
            "transactionKey": payment.last_transaction_key, "orderId": payment.order_id })
    } else {
        json!({ "eventType": "PAYMENT_STATUS_CHANGED", "createdAt": created, "data": payment })
    };
    body.to_string()
}

/// Sends a webhook until a node accepts it, and sometimes once more.
async fn notify(around: Arc<Surroundings>, dice: Arc<Dice>, body: String) {
    let (world, transmission) = (&around.world, dice.uuid());
    for _ in 0..SENDS_MAX {
        sleep(Duration::from_millis(dice.between(0..=1_000))).await;
        let request = match around.provider.stripe() {
            Some(stripe) => Request::post(format!("{WEBHOOK_PATH}stripe"))
                .header("stripe-signature", stripe.sign_now(&body)),
            None => Request::post(format!("{WEBHOOK_PATH}toss"))
                .header("tosspayments-webhook-transmission-id", &transmission),
        };
        let request = request.body(Body::new(Full::from(body.clone()))).expect("the path is valid");
        let Ok(Ok(response)) =
            timeout(SEND_TIMEOUT, world.connect(dice.index(world.nodes())).oneshot(request)).await
        else {
            continue;
        };
        world.note("provider", format_args!("webhook {transmission}: {}", response.status()));
        if response.status() == StatusCode::BAD_REQUEST {
            return world.report(format!("a webhook of the provider is refused as malformed: {body}"));
        }
        if response.status().is_success() && dice.roll(0.85) {
            return;
        }
    }
}
