//! The on-sale through the website. Each buyer is a browser with its own cookies, cache, address and TLS handshake.
//!
//! ```text
//! sign_in ──► sale ──► buyer ──┬─► room ─────┬─► browser ──► proxy ──► shop, node
//!    ▲          │              ├─► seat_map ─┤
//! mailbox ◄─────┴─► report     └─► checkout ─┘
//! ```
//!
//! Only the set-up and the check use the gRPC API. `web/tests/rush-browser.test.mjs` compares the requests
//! with Chromium's.

mod browser;
mod buyer;
mod checkout;
mod element;
mod mailbox;
mod network;
mod options;
mod page;
mod report;
mod room;
mod sale;
mod seat_map;
mod sign_in;
mod tally;
mod viewers;

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::ensure;
use futures::future::BoxFuture;
use tokio::time::{Instant, sleep, sleep_until};

use crate::connect::Dialer;
use crate::ids::Buyer;
use crate::limits::TICK;
use crate::onsale::settle::settle_max;
use crate::options::OnsaleOptions;
use crate::pacing::Curve;
use mailbox::Mailbox;
use network::Network;
pub use options::WebsiteOptions;
pub use report::WebsiteReport;
use sale::ShopSale;

/// Buyers who come back at one time for the seats that are left.
const RETURNING_MAX: u32 = 256;

/// `say` gets a line when a stage begins, such as `Selling`.
///
/// # Errors
/// Wrong options, or a shop, node or mail that does not work at all. Faults during the sale are in the report.
pub fn run<'a>(
    options: OnsaleOptions,
    website: WebsiteOptions,
    say: &'a (dyn Fn(&str) + Sync),
) -> BoxFuture<'a, anyhow::Result<WebsiteReport>> {
    Box::pin(async move {
        let mut options = OnsaleOptions { sessions: 1, ..options };
        ensure!(options.buyers != Some(0), "--buyers: at least 1 is needed");
        options.validate()?;
        website.validate()?;
        let wire = Dialer::new(&options.endpoints, options.token.as_deref())?.channel(0);
        let capacity = sale::prepare_venue(&wire, &mut options).await?;
        let seats = *options.seats.get_or_insert(capacity);
        ensure!(seats <= capacity, "--seats: the venue has only {capacity}");
        let buyers = options.buyers.unwrap_or(10 * seats);
        let network = Arc::new(Network::new(&website, options.patience).await?);
        let mailbox = Mailbox::open(website.smtp_listen).await?;

        say("Signing in");
        let accounts =
            sign_in::sign_in_crowd(&network, &mailbox, &wire, &website, buyers, options.vip_share).await?;
        say("Preparing");
        let sale = ShopSale::open(options, website, network, wire, accounts).await?;
        let sell = async {
            if sale.website.watch {
                return viewers::watch_changes(&sale, say).await;
            }
            say("Selling");
            mailbox.stop_for(sale.website.mail_outage);
            if sale.website.room { room::queue_crowd(&sale).await } else { send_crowd(&sale).await }
        };
        let (began, requests_before) = (Instant::now(), sale.network.tally.count_requests());
        tokio::select! {
            sold = sell => sold?,
            () = sale.follow_seats() => {}
        }
        let sold_after = began.elapsed();
        let paid: Vec<Buyer> = sale.ledger.lock().paid().map(|(_, buyer, ..)| buyer).collect();
        let unmailed =
            mailbox.wait_for_tickets(&paid, sale.options.patience + sale.website.mail_outage).await;
        say("Checking");
        report::check_sale(&sale, &unmailed, requests_before, [sold_after, began.elapsed()]).await
    })
}

/// The members come during the presale, and the others along the curve. A buyer is late if all connections are in use.
async fn send_crowd(sale: &Arc<ShopSale>) -> anyhow::Result<()> {
    let (options, buyers, members) =
        (&sale.options, sale.count_buyers(), sale.accounts.members.min(sale.count_buyers()));
    let curve = Curve::new(
        (buyers - members).into(),
        options.compressed(options.duration),
        options.compressed(options.burst),
        options.burst_share,
    );
    let presale = if members > 0 { options.compressed(options.presale) } else { Duration::ZERO };
    for number in 0..buyers {
        let due = number
            .checked_sub(members)
            .map_or_else(|| presale * number / members, |turn| presale + curve.due(turn.into()));
        sleep_until(sale.opening + due).await;
        sale.network.spawn_visit(buyer::visit_shop(Arc::clone(sale), Buyer(number))).await;
    }
    sale.network.wait_for_visits().await;
    sale.is_settling.store(true, Ordering::Relaxed);
    let mut returning = (0..buyers).rev().cycle();
    while options.settle && !sale.is_sold_out() && sale.changed_ago() < settle_max(options, &sale.facts) {
        for number in returning.by_ref().take(sale.view.counts().free.min(RETURNING_MAX).min(buyers) as usize)
        {
            sale.network.spawn_visit(buyer::visit_shop(Arc::clone(sale), Buyer(number))).await;
        }
        sale.network.wait_for_visits().await;
        sleep(TICK).await;
    }
    Ok(())
}
