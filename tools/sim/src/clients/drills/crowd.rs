//! A crowd that the model would be too slow for. Lists, indexes and journals outgrow their first page, and a waitlist is compacted.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use earlybird_proto::v1::watch_seat_map_response::Update;
use earlybird_proto::{Reason, names, v1};
use prost::Message as _;
use tokio::time::timeout;

use super::Client;
use crate::methods::{Rpc, message};
use crate::process::name_node;
use crate::told::decode;
use crate::wire::{Headers, open_stream};
use crate::world::DAY_MS;

const AT_ONCE: usize = 40;
const WATCHERS: usize = 100;

impl Client {
    pub(super) async fn drill_crowd(&self) -> Result<()> {
        if self.sale.profile.has_tiny_queues {
            return Ok(());
        }
        let (seats, waiters) = (self.dice.pick(&[70, 280]), self.dice.pick(&[200, 600]));
        let performance =
            self.create_spare(self.draft_spare_terms(seats + 1, self.now_ms() - DAY_MS).await?).await?.name;
        let target = || performance.clone();
        let give = |seat| {
            message!(IssueComplimentaryRequest {
                performance: target(),
                buyer_id: format!("guest-{seat}"),
                seats: vec![seat],
                request_id: self.dice.uuid()
            })
        };
        let orders = self.demand_each((0..seats).map(give).collect()).await?;
        let join = |number| {
            message!(JoinWaitlistRequest {
                performance: target(),
                buyer_id: format!("fan-{number}"),
                request_id: self.dice.uuid()
            })
        };
        let joins: Vec<_> = (0..waiters).map(join).collect();
        let mut places = self.demand_each(joins.clone()).await?;
        let first_places = places.clone();
        places.sort_by_key(|place| place.position);
        ensure!(
            places.iter().map(|place| place.position).eq(1..=waiters),
            "positions are given twice or left out"
        );
        let (left, stayed): (Vec<_>, Vec<_>) =
            places.into_iter().map(|place| place.buyer_id).partition(|_| self.dice.roll(0.8));
        let leave = |buyer: &String| {
            message!(LeaveWaitlistRequest {
                performance: target(),
                buyer_id: buyer.clone(),
                request_id: self.dice.uuid()
            })
        };
        self.demand_each(left.iter().map(leave).collect()).await?;
        if !self.sale.profile.rebalances {
            let accepted = u64::from(seats + waiters) + left.len() as u64;
            self.require_figures(&performance, accepted, stayed.len() as u32).await?;
        }

        let node = names::of_node(name_node(self.dice.pick(&self.list_live_nodes())));
        self.attempt_until_final(v1::MovePerformanceRequest { performance: target(), node }).await;
        ensure!(
            self.demand_each(joins[..AT_ONCE].to_vec()).await? == first_places[..AT_ONCE],
            "a repeated join gets another answer"
        );
        let look = |buyer: &String| v1::GetWaitlistEntryRequest {
            performance: target(),
            seat: 0,
            buyer_id: buyer.clone(),
            ..Default::default()
        };
        let positions: Vec<u32> = self
            .demand_each(stayed.iter().map(look).collect())
            .await?
            .into_iter()
            .map(|place| place.position)
            .collect();
        ensure!(
            positions.iter().copied().eq(1..=stayed.len() as u32),
            "after others have left, the positions are {positions:?}"
        );
        self.demand(message!(RefundOrderRequest {
            name: orders[0].name.clone(),
            request_id: self.dice.uuid()
        }))
        .await?;
        self.demand_such(v1::ListHoldsRequest { parent: target(), buyer_id: stayed[0].clone() }, |list| {
            list.holds.len() == 1
        })
        .await?;
        self.require_watchers_hear(&performance, seats).await?;

        let pages = self
            .demand_all(
                None,
                message!(ReadChangesRequest {
                    performances: vec![target()],
                    types: vec![v1::change::Type::Left.into()]
                }),
            )
            .await?;
        let count: usize = pages.iter().map(|page| page.changes.len()).sum();
        ensure!(count == left.len(), "the feed has {count} of {} leaves", left.len());
        let history = message!(ListHistoryRequest { parent: target(), buyer_id: stayed[0].clone() });
        self.demand_such(history, |list| list.changes.len() == 2).await?;
        let list = message!(ListOrdersRequest { parent: target(), page_size: 1_000 });
        self.demand_soon(list, |list| list.orders.len() == orders.len()).await?;
        self.demand_such(v1::AuditPerformanceRequest { name: target() }, |report| report.clean)
            .await
            .map(drop)
    }

    async fn demand_each<R: Rpc + Clone>(&self, requests: Vec<R>) -> Result<Vec<R::Reply>> {
        let mut replies = Vec::new();
        for group in requests.chunks(AT_ONCE) {
            replies.extend(
                futures::future::try_join_all(group.iter().map(|request| self.demand(request.clone())))
                    .await?,
            );
        }
        Ok(replies)
    }

    /// The counts begin anew whenever the performance is loaded.
    async fn require_figures(&self, performance: &str, accepted: u64, waiters: u32) -> Result<()> {
        let (taken, may_rest) = (1 + self.dice.below(3), self.sale.profile.passivates);
        for _ in 0..taken {
            let hold = message!(HoldSeatsRequest {
                performance: performance.into(),
                buyer_id: "ann".into(),
                seats: vec![3],
                request_id: self.dice.uuid()
            });
            self.demand_refusal(hold, Reason::SeatTaken).await?;
        }
        let are_counted = |told: &v1::SaleFigures| {
            let refused = told.refused.get(Reason::SeatTaken.as_str_name()).copied();
            (told.accepted, refused, told.requests.get(3), told.requests.iter().sum())
                == (accepted, Some(taken.into()), Some(&taken), taken)
                && !told.answered.is_empty()
        };
        let figures = v1::GetSaleFiguresRequest { performance: performance.into(), show_requests: true };
        self.demand_such(figures, |told| told.waiters == waiters && (may_rest || are_counted(told)))
            .await
            .map(drop)
    }

    /// Watchers are woken in groups, and each must hear that the free seat is held.
    async fn require_watchers_hear(&self, performance: &str, seat: u32) -> Result<()> {
        let (request, mut streams) =
            (message!(WatchSeatMapRequest { performance: performance.into() }).encode_to_vec(), Vec::new());
        for _ in 0..WATCHERS {
            let to = self.world().connect(self.dice.pick(&self.list_live_nodes()));
            streams.extend(
                open_stream(to, "Seating/WatchSeatMap", request.clone().into(), Headers::default()).await,
            );
        }
        self.pause(1_500..=1_500).await;
        self.hold_spare(performance, "ann", vec![seat]).await?;
        let hear = async |mut stream: tonic::Streaming<bytes::Bytes>| {
            while let Ok(Some(message)) = stream.message().await {
                match decode::<v1::WatchSeatMapResponse>(&message).update {
                    Some(Update::Snapshot(map)) if map.states[seat as usize] == 0 => {}
                    Some(_) => break,
                    None => {}
                }
            }
        };
        let heard =
            timeout(Duration::from_secs(3), futures::future::join_all(streams.into_iter().map(hear))).await;
        heard.map(drop).context("a watcher of the seat map does not hear of a hold")
    }
}
