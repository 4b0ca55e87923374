//! Work that nodes do by themselves, and lists that are read in small pages.

use anyhow::{Result, ensure};
use earlybird_proto::v1;

use super::Client;
use crate::methods::message;
use crate::model::to_time;
use crate::world::{DAY_MS, FaultKind};

/// A node follows a step of the store's clock within ten seconds plus ten times the step.
const FOLLOWS_WITHIN_MS: u64 = 10_000;
const CLOCK_ERROR_MS: u64 = 150;

/// Requires that a list has the same items in pages of one or two as in one page.
macro_rules! compare_pages {
    ($client:expr, $name:ident, $items:ident, $key:ident) => {{
        let whole = $client.demand(message!($name { page_size: 1_000 })).await?.$items;
        let (mut request, mut keys) = (message!($name { page_size: $client.dice.pick(&[1, 2]) }), Vec::new());
        while keys.len() <= whole.len() {
            let page = $client
                .demand_such(request.clone(), |page| page.$items.len() <= request.page_size as usize)
                .await?;
            keys.extend(page.$items.into_iter().map(|item| item.$key));
            request.page_token = page.next_page_token;
            if request.page_token.is_empty() {
                break;
            }
        }
        ensure!(
            whole.iter().map(|item| &item.$key).eq(&keys),
            "the pages of {} have {keys:?}",
            stringify!($items)
        );
    }};
}

impl Client {
    pub(super) async fn drill_upkeep(&self) -> Result<()> {
        let performance =
            self.create_spare(self.draft_spare_terms(2, self.now_ms() - DAY_MS).await?).await?.name;
        self.demand(v1::BlockSeatsRequest {
            performance: performance.clone(),
            seats: vec![0],
            request_id: self.dice.uuid(),
        })
        .await?;
        if self.sale.profile.passivates {
            let rests = |told: &v1::Placement| told.performance == performance && !told.active;
            self.demand_soon(message!(ListPlacementsRequest { page_size: 1_000 }), |list| {
                list.placements.iter().any(rests)
            })
            .await?;
        }
        compare_pages!(self, ListVenuesRequest, venues, name);
        compare_pages!(self, ListPerformancesRequest, performances, name);
        compare_pages!(self, ListPlacementsRequest, placements, performance);
        compare_pages!(self, ListWaitingRoomsRequest, waiting_rooms, name);
        compare_pages!(self, ListCampaignsRequest, campaigns, name);
        compare_pages!(self, ListMembersRequest, members, member_id);
        compare_pages!(self, ListBallotsRequest, ballots, name);
        compare_pages!(self, SearchContactsRequest, contacts, buyer_id);
        self.require_true_time().await
    }

    async fn require_true_time(&self) -> Result<()> {
        let faults = self.world().faults();
        let stepped_ms: u64 = faults
            .iter()
            .map(|fault| if let FaultKind::ClockStep { ms } = fault.kind { ms.unsigned_abs() } else { 0 })
            .sum();
        let has_stopped =
            faults.iter().any(|fault| matches!(fault.kind, FaultKind::Freeze { stops_clock: true, .. }));
        if stepped_ms == 0 || has_stopped {
            return Ok(());
        }
        let wait_ms = FOLLOWS_WITHIN_MS + 10 * stepped_ms;
        self.pause(wait_ms..=wait_ms).await;
        let is_true = |told: &v1::DoorStatus| {
            to_time(told.server_time).is_some_and(|time| time.abs_diff(self.now_ms()) <= CLOCK_ERROR_MS)
        };
        self.demand_soon(v1::GetDoorStatusRequest { performance: self.target() }, is_true).await.map(drop)
    }
}
