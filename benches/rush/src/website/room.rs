//! The crowd in a waiting room. All enter before the draw. Each then closes its connection until it is called, so its polls are not played.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, bail};
use earlybird_draw::Shuffle;
use parking_lot::Mutex;
use serde_json::json;
use tokio::time::sleep;

use super::buyer::buy_seats;
use super::element::Element;
use super::sale::ShopSale;
use super::tally::Step;
use crate::crowd::queue::{check_numbers, read_status, start_draw};
use crate::ids::Buyer;
use crate::limits::TICK;
use crate::onsale::settle::settle_max;

pub(super) async fn queue_crowd(sale: &Arc<ShopSale>) -> anyhow::Result<()> {
    let entered = Arc::new(Mutex::new(Vec::new()));
    for buyer in (0..sale.count_buyers()).map(Buyer) {
        let (own, entered) = (Arc::clone(sale), Arc::clone(&entered));
        sale.network
            .spawn_visit(async move {
                let entrant = own.network.tally.time_step(Step::EnterRoom, enter_room(&own, buyer)).await?;
                entered.lock().push(entrant);
                Ok(())
            })
            .await;
    }
    sale.network.wait_for_visits().await;
    let draw = start_draw(&sale.wire, &sale.room).await?;
    let shuffle = Shuffle::new(&sale.room, draw.count, draw.randomness[..].try_into()?);
    let mut queue: Vec<_> =
        entered.lock().drain(..).map(|(arrival, page)| (shuffle.number_of(arrival), page)).collect();
    queue.sort_by_key(|(number, _)| *number);
    if let Some(fault) = check_numbers(&Vec::from_iter(queue.iter().map(|(number, _)| *number)))
        .filter(|_| queue.len() == draw.count as usize)
    {
        bail!(fault);
    }
    sale.note_change();
    let mut queue = queue.into_iter().peekable();
    while queue.peek().is_some() && !is_over(sale) {
        let called =
            read_status(sale.wire.clone(), sale.room.clone()).await.map_or(0, |status| status.called);
        while let Some((_, page)) = queue.next_if(|(number, _)| *number <= called && !is_over(sale)) {
            sale.network.spawn_visit(take_turn(Arc::clone(sale), page)).await;
        }
        sleep(TICK).await;
    }
    sale.network.wait_for_visits().await;
    Ok(())
}

fn is_over(sale: &ShopSale) -> bool {
    sale.is_sold_out() || sale.changed_ago() > settle_max(&sale.options, &sale.facts)
}

/// Returns the buyer's arrival, and the page.
async fn enter_room(sale: &ShopSale, buyer: Buyer) -> anyhow::Result<(u32, Element)> {
    let browser = sale.open_browser(buyer);
    let page =
        Element::find(&browser, &browser.open_page(&format!("/{}", sale.names.performance()), None).await?)?;
    page.read_resource(&sale.room).await?;
    let reply = page
        .call_with_json(
            "WaitingRooms/EnterWaitingRoom",
            &json!({"name": sale.room, "buyerIds": [page.buyer_id], "rejoin": false}),
        )
        .await?;
    browser.disconnect();
    Ok((reply["entrants"][0]["arrival"].as_u64().context("the room gave no arrival")?.try_into()?, page))
}

async fn take_turn(sale: Arc<ShopSale>, page: Element) -> anyhow::Result<()> {
    let request = json!({"name": sale.room, "buyerId": page.buyer_id, "performance": page.performance});
    for tick in (0_u64..).take_while(|_| !is_over(&sale)) {
        if tick.is_multiple_of(3) {
            page.read_resource(&sale.room).await?;
        }
        let entrant = sale
            .network
            .tally
            .time_step(Step::TakeTurn, page.call_with_json("WaitingRooms/TakeTurn", &request))
            .await?;
        match entrant["state"].as_str() {
            Some("ADMITTED") => return buy_seats(&sale, &page.browser).await,
            Some("WAITING" | "READY") => sleep(sale.options.compressed(Duration::from_secs(1))).await,
            _ => break,
        }
    }
    Ok(())
}
