//! Sends each change of the catalogue several times, so that its retries overlap the first attempt. All must get one reply (I8).

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use earlybird_proto::v1;
use futures::future::join_all;
use tokio::time::sleep;

use super::{Client, PATIENCE};
use crate::clients::organiser::write_mask;
use crate::describe::describe_attempt;
use crate::methods::{Rpc, message};

const ATTEMPTS: usize = 6;
/// From less than one call of a fast store to several calls of a slow one.
const SPREADS_MS: [u64; 3] = [10, 40, 150];

impl Client {
    pub(super) async fn drill_overlaps(&self) -> Result<()> {
        let name = self.draft_spare_terms(2, self.now_ms()).await?.venue;
        let venue = self.demand(v1::GetVenueRequest { name: name.clone() }).await?;
        self.demand_overlapping(message!(UpdateVenueRequest {
            venue: Some(v1::Venue { display_name: "Club".into(), ..venue }),
            update_mask: write_mask(&["display_name"]),
            request_id: self.dice.uuid(),
        }))
        .await?;
        self.demand_overlapping(message!(DeleteVenueRequest { name, request_id: self.dice.uuid() })).await?;

        let (show_id, show) = (self.draw_spare_id(), Some(message!(Show { title: "Carmen".into() })));
        let show = self
            .demand_overlapping(v1::CreateShowRequest { show_id, show, request_id: self.dice.uuid() })
            .await?;
        let name = show.name.clone();
        self.demand_overlapping(v1::UpdateShowRequest {
            show: Some(v1::Show { genre: "Opera".into(), ..show }),
            update_mask: write_mask(&["genre"]),
            request_id: self.dice.uuid(),
        })
        .await?;
        let delete = message!(DeleteShowRequest { name, request_id: self.dice.uuid() });
        self.demand_overlapping(delete).await.map(drop)
    }

    async fn demand_overlapping<R: Rpc<Reply: PartialEq>>(&self, request: R) -> Result<R::Reply> {
        let (index, _) = self.add_call(request.into(), self.world().now());
        let spread_ms = self.dice.pick(&SPREADS_MS);
        let attempt_soon = async |_| {
            sleep(Duration::from_millis(self.dice.between(0..=spread_ms))).await;
            self.attempt_within(index, self.world().now(), None, PATIENCE).await
        };
        join_all((0..ATTEMPTS).map(attempt_soon)).await;
        let call = self.told.lock().calls[index].clone();
        let first = call.attempts.iter().find_map(|attempt| attempt.reply::<R::Reply>());
        for attempt in call.attempts.iter().filter(|attempt| !attempt.outcome.needs_retry()) {
            ensure!(
                attempt.is_replied() && attempt.reply() == first,
                "overlapping attempts get different answers: {}",
                describe_attempt(&call, attempt)
            );
        }
        first.context("no attempt has a reply")
    }
}
