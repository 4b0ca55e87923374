//! A crowd that only watches the seat map, while an administrator blocks one seat after the other.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, ensure};
use tokio::sync::Semaphore;
use tokio::time::interval;
use tokio_util::sync::CancellationToken;

use super::sale::ShopSale;
use super::seat_map::SeatMap;
use crate::ids::Buyer;

const CHANGES_PER_SECOND: u32 = 7;
const LOADING_MAX: u32 = 32;

pub(super) async fn watch_changes(sale: &Arc<ShopSale>, say: &(dyn Fn(&str) + Sync)) -> anyhow::Result<()> {
    ensure!(
        sale.count_buyers() <= sale.website.connected,
        "--watch: --buyers must not be more than --connected"
    );
    let (end, loading) = (CancellationToken::new(), Arc::new(Semaphore::new(LOADING_MAX as usize)));
    for buyer in (0..sale.count_buyers()).map(Buyer) {
        let (own, end, place) = (Arc::clone(sale), end.clone(), Arc::clone(&loading).acquire_owned().await);
        sale.network
            .spawn_visit(async move {
                let map = SeatMap::open(&own, &own.open_browser(buyer))
                    .await?
                    .context("the sale has a waiting room")?;
                drop(place);
                map.show_during(async {
                    end.cancelled().await;
                    Ok(())
                })
                .await
            })
            .await;
    }
    drop(loading.acquire_many(LOADING_MAX).await);
    say("Watching");
    let changes = (sale.options.compressed(sale.options.duration) * CHANGES_PER_SECOND).as_secs() as usize;
    let mut ticks = interval(Duration::from_secs(1) / CHANGES_PER_SECOND);
    for seat in (0..sale.seats).take(changes) {
        ticks.tick().await;
        sale.block_seats(vec![seat]).await?;
    }
    say("Leaving");
    end.cancel();
    sale.network.wait_for_visits().await;
    Ok(())
}
