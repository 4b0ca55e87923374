//! A buyer at the checkout: the coupon, the payment, and the page of the order.

use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use earlybird_proto::Reason;
use earlybird_proto::v1::order::State;
use rand::RngExt as _;
use rand::rngs::SmallRng;
use tokio::time::{Instant, sleep};

use super::browser::Browser;
use super::page::{Fields, ShopPage};
use super::sale::ShopSale;
use super::tally::Step;
use crate::answer::{Cause, HoldAck, OrderAck};
use crate::command::{Action, Command, trailing_number};
use crate::ids::OrderId;
use crate::ledger::{Entry, Unanswered};

/// As the page of a payment does.
const REFRESH_EVERY: Duration = Duration::from_secs(2);
const PAYMENTS_MAX: usize = 3;

pub(super) async fn pay_hold(
    sale: &ShopSale,
    browser: &Browser,
    hold: HoldAck,
    rng: &mut SmallRng,
) -> anyhow::Result<()> {
    let (tally, name, buyer) = (&sale.network.tally, sale.names.hold(hold.hold), browser.buyer);
    let (path, buyer_name) = (format!("/pay/{name}"), format!("Buyer {}", buyer.0));
    let mut page = tally.time_step(Step::Checkout, browser.open_page(&path, None)).await?;
    if rng.random_bool(sale.website.coupon) && page.is_simulated {
        // The checkout of 5f07d615 has a list instead of the button.
        let form = page.fill_in(&[("use", &sale.campaign), ("coupon", &sale.campaign)]);
        page =
            tally.time_step(Step::Coupon, browser.open_page(&format!("/choice/{name}"), Some(form))).await?;
    }
    let mut was_declined = false;
    for _ in 0..PAYMENTS_MAX {
        let Some(amount) = page.find_field("amount") else {
            sale.record_entry(
                sale.clock.now(),
                Entry::HoldMissing(buyer, hold.hold, Cause::Told(Reason::HoldExpired)),
            );
            tally
                .holder_errors
                .lock()
                .push(format!("{name} ended before it was paid; --hold-ttl may be too short"));
            return Ok(());
        };
        ensure!(page.is_simulated || amount == "0", "the shop does not run with --simulate-payments");
        if let Some((_, failure)) = page.url.query_pairs().find(|(key, _)| key == "failure" && !was_declined)
        {
            tally.holder_errors.lock().push(format!("the checkout of {name} shows {failure}"));
        }
        sleep(sale.draw_think_time(rng)).await;
        let (amount_minor, decline) =
            (amount.parse()?, !was_declined && rng.random_bool(sale.options.decline));
        let (sent, serial) = (sale.clock.now(), sale.next_serial());
        let command = Command {
            serial,
            buyer,
            action: Action::Pay { hold: hold.hold, amount_minor, reduced: None, decline },
        };
        let form = page
            .fill_in(&[("buyerName", &buyer_name), ("paymentKey", &sale.names.payment_key(serial, decline))]);
        let outcome = tally.time_step(Step::Payment, send_payment(browser, &path, form)).await;
        page = outcome.inspect_err(|_| sale.ledger.lock().unanswered.push(Unanswered { sent, command }))?;
        if page.url.path().contains("/orders/") && !decline {
            let order =
                OrderId(trailing_number(page.url.path()).context("the page of an order has no number")?);
            sale.record_entry(
                sent,
                Entry::Paid(
                    buyer,
                    hold.hold,
                    OrderAck { order, amount_minor, refunded_minor: 0, state: State::Paid.into() },
                ),
            );
            return Ok(());
        }
        was_declined = decline;
    }
    bail!("{PAYMENTS_MAX} payments have failed")
}

async fn send_payment(browser: &Browser, path: &str, form: Fields) -> anyhow::Result<ShopPage> {
    let mut page = browser.open_page(path, Some(form)).await?;
    let deadline = Instant::now() + browser.network.patience;
    while page.url.path().starts_with("/payment/") {
        ensure!(Instant::now() < deadline, "a payment does not end");
        sleep(REFRESH_EVERY).await;
        page = browser.open_page(page.url.as_str(), None).await?;
    }
    Ok(page)
}
