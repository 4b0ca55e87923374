//! Takes a waiting room from before its sale to after it, and requires its status and its pace at each stage.

use std::time::Duration;

use anyhow::{Result, ensure};
use earlybird_proto::v1::entrant::State;
use earlybird_proto::v1::waiting_room_status::State as Stage;
use earlybird_proto::{Reason, names, v1};
use tokio::time::{Instant, sleep};

use super::{Client, PRICE_MINOR};
use crate::clients::organiser::write_mask;
use crate::methods::message;
use crate::model::{to_ms, wire_span, wire_time};
use crate::world::DAY_MS;

const TICK_MS: u64 = 100;
const ADMISSION_MS: u64 = 3_000;
const REJOINS_MAX: u32 = 10;

/// A room with one performance.
struct Gate {
    name: String,
    performance: String,
}

impl Gate {
    fn status(&self) -> v1::GetWaitingRoomStatusRequest {
        v1::GetWaitingRoomStatusRequest { name: self.name.clone() }
    }

    fn enter(&self, buyer_ids: &[String], rejoin: bool) -> v1::EnterWaitingRoomRequest {
        message!(EnterWaitingRoomRequest { name: self.name.clone(), buyer_ids: buyer_ids.to_vec(), rejoin })
    }

    fn turn(&self, buyer: &str) -> v1::TakeTurnRequest {
        v1::TakeTurnRequest {
            name: self.name.clone(),
            buyer_id: buyer.into(),
            performance: self.performance.clone(),
        }
    }

    fn update(&self, path: &str, room: v1::WaitingRoom) -> v1::UpdateWaitingRoomRequest {
        v1::UpdateWaitingRoomRequest {
            name: self.name.clone(),
            waiting_room: Some(room),
            update_mask: write_mask(&[path]),
        }
    }
}

impl Client {
    pub(super) async fn drill_room(&self) -> Result<()> {
        let (name, seats, cap) =
            (names::of_waiting_room(self.draw_spare_id()), 2 + self.dice.below(4), self.dice.pick(&[0, 60]));
        let room = message!(WaitingRoom {
            tick: wire_span(TICK_MS),
            admission_ttl: wire_span(ADMISSION_MS),
            admissions_per_minute_max: cap
        });
        self.demand(v1::CreateWaitingRoomRequest { name: name.clone(), waiting_room: Some(room) }).await?;
        let mut terms = self.draft_spare_terms(seats, self.now_ms() + DAY_MS / 2).await?;
        (terms.phases[0].waiting_room, terms.phases[0].waitlist_open, terms.booking_fee_minor) =
            (name.clone(), false, 300);
        let terms = self.create_spare(terms).await?;
        let gate = Gate { name, performance: terms.name.clone() };
        let buyers: Vec<String> = (1..=seats + 3).map(|number| format!("entrant-{number}")).collect();
        let is_in_order = |told: &v1::EnterWaitingRoomResponse| {
            told.entrants
                .iter()
                .map(|entrant| (entrant.number, entrant.state()))
                .eq((1..=seats + 3).map(|number| (number, State::Waiting)))
        };
        self.demand_such(gate.enter(&buyers, self.dice.roll(0.5)), is_in_order).await?;
        let has_stage = |status: &v1::WaitingRoomStatus, stage, free: u32| {
            let left =
                v1::SeatsLeft { category: "Only".into(), amount_minor: PRICE_MINOR + 300, free, held: 0 };
            let is_date = |date: &v1::WaitingRoomDate| {
                (date.state(), date.start_time, &*date.currency, date.waitlist_open)
                    == (stage, terms.start_time, "KRW", false)
                    && (free == 0 || date.categories == [left.clone()])
            };
            status.state() == stage
                && status.entered == seats + 3
                && matches!(&*status.dates, [date] if is_date(date))
        };
        self.demand_soon(gate.status(), |status| {
            has_stage(status, Stage::BeforeSale, seats) && status.admitted == 0
        })
        .await?;
        self.demand_refusal(
            v1::DeleteWaitingRoomRequest { name: gate.name.clone() },
            Reason::WaitingRoomInUse,
        )
        .await?;
        self.change_room_settings(&gate).await?;

        self.demand(gate.update("paused", message!(WaitingRoom { paused: true }))).await?;
        let mut opened = terms.clone();
        opened.phases[0].open_time = wire_time(self.now_ms() - DAY_MS);
        self.demand(message!(UpdatePerformanceRequest {
            performance: Some(opened),
            update_mask: write_mask(&["phases"]),
            request_id: self.dice.uuid(),
        }))
        .await?;
        self.demand_soon(gate.status(), |status| status.state() == Stage::Paused).await?;
        self.demand(gate.update("paused", message!(WaitingRoom {}))).await?;
        self.demand_soon(gate.status(), |status| has_stage(status, Stage::Admitting, seats)).await?;

        let began = Instant::now();
        for (seat, buyer) in (0..seats).zip(&buyers) {
            let is_admitted = |told: &v1::Entrant| {
                told.state() == State::Admitted
                    && (ADMISSION_MS / 3..=ADMISSION_MS).contains(&to_ms(told.remaining))
            };
            self.demand_soon(gate.turn(buyer), is_admitted).await?;
            self.buy_spare(&gate.performance, buyer, vec![seat], "").await?;
        }
        ensure!(
            cap == 0 || began.elapsed().as_secs() + 2 >= u64::from(seats),
            "{seats} admissions take {:?} at one a second",
            began.elapsed()
        );
        let is_summed_up = |status: &v1::WaitingRoomStatus| {
            status.admitted == seats && status.called >= seats && status.unlikely_from == status.called + 1
        };
        self.demand_soon(gate.status(), |status| {
            has_stage(status, Stage::SoldOut, 0) && is_summed_up(status)
        })
        .await?;
        for _ in 0..8 {
            self.demand_such(gate.turn(&buyers[seats as usize]), |told| {
                matches!(told.state(), State::Waiting | State::Ready)
            })
            .await?;
            sleep(Duration::from_millis(TICK_MS)).await;
        }
        self.erase_entrant(&gate, &buyers[seats as usize + 2]).await?;
        self.rejoin_until_refused(&gate, &buyers[..1], seats + 3).await?;

        self.demand(v1::CancelPerformanceRequest { name: gate.performance.clone(), reason: "storm".into() })
            .await?;
        self.demand_soon(gate.status(), |status| status.state() == Stage::Closed).await?;
        self.attempt_until_final(v1::DeleteWaitingRoomRequest { name: gate.name.clone() }).await;
        self.demand_refusal(gate.enter(&buyers, false), Reason::WaitingRoomNotFound).await.map(drop)
    }

    async fn erase_entrant(&self, gate: &Gate, buyer: &str) -> Result<()> {
        let arguments = [("buyer".into(), buyer.into())].into();
        let name = self
            .demand(v1::StartJobRequest {
                kind: "buyer-erasure".into(),
                arguments,
                request_id: self.dice.uuid(),
            })
            .await?
            .name;
        self.demand_soon(v1::GetJobRequest { name }, |job| job.state() == v1::job::State::Succeeded).await?;
        self.demand_refusal(gate.turn(buyer), Reason::EntrantNotFound).await.map(drop)
    }

    /// Each limit is tried at its last valid value and at the next.
    async fn change_room_settings(&self, gate: &Gate) -> Result<()> {
        let before = self.demand(v1::GetWaitingRoomRequest { name: gate.name.clone() }).await?;
        let grades = |count, bytes| (0..count).map(|number| format!("{number:0bytes$}")).collect();
        let limits = [
            (
                "display_name",
                [200, 201].map(|count| message!(WaitingRoom { display_name: "é".repeat(count) })),
            ),
            ("display_name", ["a b", "a\nb"].map(|text| message!(WaitingRoom { display_name: text.into() }))),
            ("grades", [32, 33].map(|count| message!(WaitingRoom { grades: grades(count, 2) }))),
            ("grades", [32, 33].map(|bytes| message!(WaitingRoom { grades: grades(1, bytes) }))),
            ("admission_ttl", [1_000, 999].map(|ms| message!(WaitingRoom { admission_ttl: wire_span(ms) }))),
            (
                "admission_ttl",
                [DAY_MS, DAY_MS + 1].map(|ms| message!(WaitingRoom { admission_ttl: wire_span(ms) })),
            ),
            ("tick", [10, 9].map(|ms| message!(WaitingRoom { tick: wire_span(ms) }))),
            ("tick", [10_000, 10_001].map(|ms| message!(WaitingRoom { tick: wire_span(ms) }))),
            (
                "draw_time",
                [None, wire_time(self.now_ms() + DAY_MS)]
                    .map(|draw_time| message!(WaitingRoom { draw_time })),
            ),
        ];
        for (path, [valid, invalid]) in self.dice.pick_some(&limits, 0.5) {
            self.demand_refusal(gate.update(path, invalid), Reason::InvalidField).await?;
            let is_same = valid == v1::WaitingRoom::default();
            let changed = self
                .demand_such(gate.update(path, valid), |told| {
                    is_same || v1::WaitingRoom { etag: before.etag.clone(), ..told.clone() } != before
                })
                .await?;
            self.demand(gate.update(path, v1::WaitingRoom { etag: String::new(), ..before.clone() })).await?;
            self.demand_refusal(gate.update(path, changed), Reason::EtagMismatch).await?;
        }
        let is_restored =
            |told: &v1::WaitingRoom| v1::WaitingRoom { etag: before.etag.clone(), ..told.clone() } == before;
        self.demand_such(v1::GetWaitingRoomRequest { name: gate.name.clone() }, is_restored).await.map(drop)
    }

    /// The buyer has had a turn. `last` is the highest number so far.
    async fn rejoin_until_refused(&self, gate: &Gate, buyer: &[String], last: u32) -> Result<()> {
        let is = |state, number| {
            move |told: &v1::EnterWaitingRoomResponse| {
                (told.entrants[0].state(), told.entrants[0].number) == (state, number)
            }
        };
        self.demand_soon(gate.turn(&buyer[0]), |told| told.state() == State::Over).await?;
        self.demand_such(gate.enter(buyer, false), is(State::Over, 1)).await?;
        let leave = v1::LeaveWaitingRoomRequest { name: gate.name.clone(), buyer_id: buyer[0].clone() };
        for number in (last + 1..).take(REJOINS_MAX as usize + 1) {
            self.demand_such(gate.enter(buyer, true), is(State::Waiting, number)).await?;
            self.demand_such(leave.clone(), |told| told.state() == State::Over).await?;
        }
        // The count is not logged, so it begins anew when the room moves.
        if !self.sale.profile.rebalances {
            self.demand_refusal(gate.enter(buyer, true), Reason::LimitReached).await?;
        }
        Ok(())
    }
}
