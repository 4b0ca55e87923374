//! The terms of a sale as they are in life, and their compressed copy on a node.

use std::fmt::Write as _;
use std::time::{Duration, SystemTime};

use anyhow::{Context, ensure};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::v1::{
    Allotment, CreatePerformanceRequest, CreateWaitingRoomRequest, GetWaitingRoomRequest, ImportVenueRequest,
    Limits, Performance, Price, ReturnPolicy, SalePhase, UpdatePerformanceRequest, WaitingRoom,
};
use prost_types::FieldMask;

use super::people::ZONE_SHARES;
use crate::command::Names;
use crate::connect::{Wire, admin, catalog, waiting_rooms};
use crate::ids::Seats;
use crate::sellout;

const SEATS_PER_ROW: u32 = 25;
const SEATS_MIN: u32 = 250;
const SEATS_MAX: u32 = 100_000;
/// The API's default for holds and for admissions.
const TTL_DEFAULT: Duration = Duration::from_secs(600);
const HOLD_AGAIN_AFTER_DEFAULT: Duration = Duration::from_secs(5);
const DAY: Duration = Duration::from_secs(86_400);

#[derive(Clone, Debug)]
pub struct SaleTerms {
    /// Its venue, prices, limits, return policy and allotments count. Its dates do not.
    pub performance: Performance,
    pub admission_ttl: Duration,
    /// 0 for no cap.
    pub admissions_per_minute_max: u32,
    /// Whether the room's settings are the operator's, and not the defaults.
    pub has_own_room: bool,
}

impl SaleTerms {
    /// Imports a hall of five categories in rows of 25, and returns default terms for it.
    ///
    /// # Errors
    /// `seats` is out of range, or the node refuses the hall.
    pub async fn import_hall(wire: &Wire, seats: u32) -> anyhow::Result<Self> {
        ensure!((SEATS_MIN..=SEATS_MAX).contains(&seats), "--seats: must be from {SEATS_MIN} to {SEATS_MAX}");
        let mut list = String::from("zone,row,seat,category\n");
        for (zone, share) in ('A'..).zip(ZONE_SHARES) {
            let rows = (f64::from(seats) * share / f64::from(SEATS_PER_ROW)).round() as u32;
            for seat in 0..rows * SEATS_PER_ROW {
                writeln!(list, "{zone},{},{},{zone}", seat / SEATS_PER_ROW + 1, seat % SEATS_PER_ROW + 1)?;
            }
        }
        Self::import_plan(wire, list.into()).await
    }

    /// Imports a seating plan, and returns default terms for it. Its first category is the dearest.
    ///
    /// # Errors
    /// The node refuses the plan.
    pub async fn import_plan(wire: &Wire, plan: Vec<u8>) -> anyhow::Result<Self> {
        let venue =
            sellout::import(wire, ImportVenueRequest { seating_plan: plan.into(), ..Default::default() })
                .await?;
        let price = |(rank, category)| Price { category, amount_minor: 30_000 * rank };
        let prices = (1_i64..).zip(venue.categories.into_iter().rev()).map(price).collect();
        Ok(Self::with_default_room(Performance {
            venue: venue.name,
            currency_code: "KRW".into(),
            prices,
            ..Default::default()
        }))
    }

    /// The terms of a stored performance at the opening of its general sale, or of its first phase if it has none.
    ///
    /// # Errors
    /// The performance's room cannot be read.
    pub async fn read(wire: &Wire, mut performance: Performance) -> anyhow::Result<Self> {
        let rank =
            |phase: &&SalePhase| (phase.kind() != Kind::General, phase.open_time.as_ref().map(unix_ms));
        let phase = performance.phases.iter().min_by_key(rank).cloned().unwrap_or_default();
        let opening_ms = phase.open_time.as_ref().map_or(0, unix_ms);
        performance
            .allotments
            .retain(|allotment| allotment.release_time.is_none_or(|time| unix_ms(&time) > opening_ms));
        if phase.waiting_room.is_empty() {
            return Ok(Self::with_default_room(performance));
        }
        let room =
            waiting_rooms(wire).get_waiting_room(GetWaitingRoomRequest { name: phase.waiting_room }).await;
        let room = room.context("cannot read the waiting room")?.into_inner();
        Ok(Self {
            performance,
            admission_ttl: to_duration(room.admission_ttl).unwrap_or(TTL_DEFAULT),
            admissions_per_minute_max: room.admissions_per_minute_max,
            has_own_room: true,
        })
    }

    fn with_default_room(performance: Performance) -> Self {
        Self { performance, admission_ttl: TTL_DEFAULT, admissions_per_minute_max: 0, has_own_room: false }
    }

    pub fn hold_ttl(&self) -> Duration {
        to_duration(self.performance.limits.and_then(|limits| limits.hold_ttl)).unwrap_or(TTL_DEFAULT)
    }

    pub(super) fn party_max(&self) -> u8 {
        let limits = self.performance.limits.unwrap_or_default();
        let limits = [limits.seats_per_hold_max, limits.seats_per_buyer_max];
        limits.into_iter().flatten().fold(Seats::MAX as u32, u32::min).max(1) as u8
    }

    fn compress_performance(&self, compress: f64, phase: SalePhase) -> Performance {
        let own = self.performance.clone();
        let limits = own.limits.unwrap_or_default();
        let hold_again_after = to_duration(limits.hold_again_after).unwrap_or(HOLD_AGAIN_AFTER_DEFAULT);
        let shorten_rest = |rest| shorten(to_duration(rest)?, compress);
        let keep_back = |allotment| Allotment { open_time: None, release_time: None, ..allotment };
        Performance {
            display_name: "Rush crowd".into(),
            venue: own.venue,
            start_time: phase.close_time,
            currency_code: own.currency_code,
            prices: own.prices,
            seat_prices: own.seat_prices,
            booking_fee_minor: own.booking_fee_minor,
            hold_ack: own.hold_ack,
            phases: vec![phase],
            limits: Some(Limits {
                hold_ttl: shorten(self.hold_ttl(), compress),
                hold_again_after: shorten(hold_again_after, compress),
                offer_ttl: None,
                hold_total_max: None,
                ..limits
            }),
            return_policy: own.return_policy.map(|policy| ReturnPolicy {
                rest_min: shorten_rest(policy.rest_min),
                rest_max: shorten_rest(policy.rest_max),
                ..policy
            }),
            allotments: own.allotments.into_iter().map(keep_back).collect(),
            ..Default::default()
        }
    }

    fn compress_room(&self, compress: f64) -> WaitingRoom {
        WaitingRoom {
            display_name: "Rush crowd".into(),
            draw_time: Some((SystemTime::now() + DAY).into()),
            admissions_per_minute_max: (f64::from(self.admissions_per_minute_max) * compress) as u32,
            admission_ttl: shorten(self.admission_ttl, compress),
            tick: shorten(Duration::from_secs(1), compress),
            ..Default::default()
        }
    }
}

/// A new performance, and its room if it has one. The draw and the opening are a day away until they are moved.
pub struct Production {
    pub names: Names,
    /// `waitingRooms/{room}`.
    pub room: Option<String>,
    phase: SalePhase,
}

impl Production {
    /// # Errors
    /// The node refuses the room or the performance.
    pub async fn create(
        wire: &Wire,
        terms: &SaleTerms,
        compress: f64,
        has_room: bool,
    ) -> anyhow::Result<Self> {
        let (mark, _) = uuid::Uuid::new_v4().as_u64_pair();
        let id = format!("rush-{:08x}", mark >> 32);
        let room = has_room.then(|| format!("waitingRooms/{id}"));
        if let Some(name) = room.clone() {
            let request =
                CreateWaitingRoomRequest { name, waiting_room: Some(terms.compress_room(compress)) };
            waiting_rooms(wire)
                .create_waiting_room(request)
                .await
                .context("the waiting room was not created")?;
        }
        let phase = SalePhase {
            kind: Kind::General.into(),
            open_time: Some((SystemTime::now() + DAY).into()),
            close_time: Some((SystemTime::now() + 2 * DAY).into()),
            waiting_room: room.clone().unwrap_or_default(),
            ..Default::default()
        };
        let request = CreatePerformanceRequest {
            performance_id: id,
            performance: Some(terms.compress_performance(compress, phase.clone())),
            request_id: uuid::Uuid::new_v4().to_string(),
        };
        let created =
            catalog(wire).create_performance(request).await.context("the performance was not created")?;
        Ok(Self { names: Names::new(created.into_inner().name, mark, 0, String::new()), room, phase })
    }

    pub(super) async fn move_opening(&self, wire: &Wire, opening: SystemTime) -> anyhow::Result<()> {
        let phases = vec![SalePhase { open_time: Some(opening.into()), ..self.phase.clone() }];
        let request = UpdatePerformanceRequest {
            performance: Some(Performance {
                name: self.names.performance().into(),
                phases,
                ..Default::default()
            }),
            update_mask: Some(FieldMask { paths: vec!["phases".into()] }),
            request_id: uuid::Uuid::new_v4().to_string(),
            correction: false,
        };
        admin(wire).update_performance(request).await.context("the sale was not opened")?;
        Ok(())
    }
}

fn to_duration(span: Option<prost_types::Duration>) -> Option<Duration> {
    span?.try_into().ok()
}

/// The node counts whole milliseconds.
fn shorten(span: Duration, compress: f64) -> Option<prost_types::Duration> {
    Duration::from_millis((span.as_secs_f64() * 1e3 / compress).round() as u64).try_into().ok()
}
