//! The organiser, who changes a sale while it runs.

use earlybird_proto::v1;
use prost_types::FieldMask;

use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::{to_time, wire_time};
use crate::set_up::terms::{ALLOTMENTS, TermsDraft};
use crate::world::DAY_MS;

const CHANGEABLE_FIELDS: [&str; 17] = [
    "transfer_policy",
    "resale_policy",
    "display_name",
    "start_time",
    "prices",
    "ticket_types",
    "seat_prices",
    "booking_fee_minor",
    "phases",
    "limits",
    "refund_policy",
    "return_policy",
    "deposit_ttl",
    "allotments",
    "companion_release_time",
    "exchanges_max",
    "reveal_before_start",
];

#[derive(Clone, Copy, Debug)]
enum SaleChore {
    Block,
    Unblock,
    Pause,
    Resume,
    UpdateTerms,
    Postpone,
    ReleaseAllotment,
    Cancel,
    TendRoom,
    LookAtSale,
}

pub(super) fn write_mask(paths: &[&str]) -> Option<FieldMask> {
    Some(FieldMask { paths: paths.iter().map(|path| (*path).to_owned()).collect() })
}

impl Client {
    pub(super) async fn manage_sale(&self) -> Step {
        use SaleChore::*;
        let chores = [
            (Block, 12),
            (Unblock, 12),
            (Pause, 14),
            (Resume, 2),
            (UpdateTerms, 32),
            (Postpone, 8),
            (ReleaseAllotment, 8),
            (Cancel, 4),
            (TendRoom, 14),
            (LookAtSale, 8),
        ];
        let (performance, request_id) = (self.target(), self.dice.uuid());
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            Block => drop(
                self.insist(v1::BlockSeatsRequest {
                    performance,
                    seats: self.draw_seats(self.draw_seat(&self.dice)),
                    request_id,
                })
                .await?,
            ),
            Unblock => {
                let mut seats =
                    vec![self.recall(|board| &board.blocked)?, self.recall(|board| &board.blocked)?];
                seats.dedup();
                self.insist(v1::UnblockSeatsRequest { performance, seats, request_id }).await?.ok();
            }
            Pause => {
                let pause = v1::PauseSaleRequest {
                    performance,
                    reason: "a lamp has fallen".into(),
                    request_id,
                    holds_wait: self.dice.roll(0.6),
                };
                self.insist(pause).await?.ok();
                self.pause(100..=1_500).await;
                self.insist(v1::ResumeSaleRequest {
                    performance: self.target(),
                    request_id: self.dice.uuid(),
                })
                .await?
                .ok();
            }
            Resume => drop(self.insist(v1::ResumeSaleRequest { performance, request_id }).await?),
            Postpone => self.postpone().await?,
            UpdateTerms => self.update_terms().await?,
            ReleaseAllotment => drop(
                self.insist(v1::ReleaseAllotmentRequest {
                    performance,
                    allotment: self.dice.text(&ALLOTMENTS),
                    request_id,
                })
                .await?,
            ),
            // An early cancellation would leave nothing to refund, and little to do for the rest of the run.
            Cancel if self.board.lock().orders.len() >= 5 => drop(
                self.insist(v1::CancelPerformanceRequest { name: performance, reason: "illness".into() })
                    .await?,
            ),
            TendRoom => self.tend_room().await?,
            Cancel | LookAtSale => self.look_at_sale().await?,
        }
        Ok(())
    }

    async fn postpone(&self) -> Step {
        let present = self.obtain(v1::GetPerformanceRequest { name: self.target() }).await?;
        let earliest_ms = to_time(present.start_time).ok_or(Gone)?.max(self.now_ms());
        // An update of the start is a postponement too, if the performance has buyers.
        if self.dice.roll(0.3) {
            let start_time = wire_time(earliest_ms + 9 * DAY_MS);
            let update = message!(UpdatePerformanceRequest {
                performance: Some(message!(Performance {
                    name: present.name,
                    etag: present.etag,
                    start_time
                })),
                update_mask: write_mask(&["start_time"]),
                request_id: self.dice.uuid(),
            });
            return self.insist(update).await.map(drop);
        }
        let start_ms = earliest_ms + self.dice.pick(&[DAY_MS, 9 * DAY_MS]);
        self.insist(v1::PostponePerformanceRequest {
            name: present.name,
            start_time: wire_time(start_ms),
            reason: "the roof leaks".into(),
            full_refund_close_time: wire_time(self.now_ms() + self.dice.pick(&[3_000, DAY_MS / 2])),
            etag: present.etag,
            request_id: self.dice.uuid(),
        })
        .await
        .map(drop)
    }

    async fn update_terms(&self) -> Step {
        let first = &self.sale.performances[self.performance];
        let draft = TermsDraft {
            dice: &self.dice,
            hall: &self.sale.hall,
            now_ms: self.now_ms(),
            room: &first.phases[0].waiting_room,
            is_plain: false,
            has_handovers: self.sale.profile.has_handovers,
        };
        let mut terms = v1::Performance { name: self.target(), ..draft.draw() };
        if self.dice.roll(0.3) {
            terms.etag = self.obtain(v1::GetPerformanceRequest { name: self.target() }).await?.etag;
        }
        let mut paths = self.dice.pick_some(&CHANGEABLE_FIELDS, 0.2);
        paths.push(self.dice.pick(&["limits", "limits", "prices", "phases", "allotments", "refund_policy"]));
        // Ticket types name tax rates.
        if paths.contains(&"ticket_types") {
            paths.extend(["tax_rates", "default_tax_rate", "fee_tax_rate"]);
        }
        // A performance that gains resale would get the default delay.
        if paths.contains(&"resale_policy") {
            paths.push("return_policy");
        }
        paths.sort_unstable();
        paths.dedup();
        let update = v1::UpdatePerformanceRequest {
            performance: Some(terms),
            update_mask: write_mask(&paths),
            request_id: self.dice.uuid(),
            correction: true,
        };
        if self.dice.roll(0.15) {
            let (performance, update_mask) = (update.performance.clone(), update.update_mask.clone());
            self.ask(v1::ValidatePerformanceRequest {
                performance,
                update_mask,
                venue: Some(self.sale.hall.venue.clone()),
            })
            .await?
            .ok();
        }
        self.insist(update).await.map(drop)
    }

    async fn tend_room(&self) -> Step {
        let name = self.sale.room.as_ref().ok_or(Gone)?.name.clone();
        match self.dice.below(4) {
            0 => drop(self.insist(v1::DrawLocallyRequest { name }).await?),
            1 => {
                let performance = self.dice.pick(&self.sale.performances[1..]).name;
                self.insist(v1::AdmitBuyerRequest {
                    name,
                    buyer_id: self.dice.pick(&self.sale.buyers),
                    performance,
                })
                .await?
                .ok();
            }
            _ => {
                self.obtain(self.pause_room(true)?).await?;
                self.pause(300..=1_500).await;
                self.obtain(self.pause_room(false)?).await?;
            }
        }
        Ok(())
    }

    pub(super) fn pause_room(&self, paused: bool) -> Step<v1::UpdateWaitingRoomRequest> {
        let name = self.sale.room.as_ref().ok_or(Gone)?.name.clone();
        Ok(v1::UpdateWaitingRoomRequest {
            name,
            waiting_room: Some(message!(WaitingRoom { paused })),
            update_mask: write_mask(&["paused"]),
        })
    }

    pub(super) async fn look_at_sale(&self) -> Step {
        self.ask(v1::GetPerformanceRequest { name: self.target() }).await?.ok();
        if let Ok(map) = self.ask(v1::GetSeatMapRequest { performance: self.target() }).await? {
            self.check_counts(&map);
        }
        let buyer_id = self.dice.pick(&[self.dice.pick(&self.sale.buyers), String::new()]);
        self.ask(message!(ListAllotmentsRequest { parent: self.target(), buyer_id })).await.map(drop)
    }
}
