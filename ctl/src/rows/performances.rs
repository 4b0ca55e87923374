//! Performances with their dates and seat counts.

use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::v1::{Performance, SalePhase, SaleSummary};
use jiff::tz::TimeZone;
use serde::Serialize;

use super::times::{write_local, write_utc};
use crate::names::short;
use crate::output::{Row, Shown};

#[derive(Debug, Serialize)]
pub(crate) struct PerformanceRow {
    performance: String,
    display_name: String,
    start_time: String,
    time_zone: String,
    sale: &'static str,
    capacity: u32,
    /// The counts are unknown for a damaged performance, and for a buyer's token all but `free`.
    sold: Option<u32>,
    /// Includes the seats that are being paid.
    held: Option<u32>,
    /// Includes the free seats of allotments.
    blocked: Option<u32>,
    free: Option<u32>,
    #[serde(skip)]
    local_start: String,
}

#[derive(Serialize)]
pub(crate) struct Publication {
    pub(crate) name: String,
    pub(crate) draft: bool,
}

impl Shown for Publication {
    fn text(&self) -> String {
        format!("{} is {}", short(&self.name), if self.draft { "a draft" } else { "published" })
    }
}

impl PerformanceRow {
    /// `now` is in Unix seconds.
    pub(crate) fn new(performance: Performance, zone: &TimeZone, now: i64) -> Self {
        let free = performance.summary.map(|summary| summary.free_seats);
        let SaleSummary { sold_seats: sold, held_seats: held, .. } = performance.summary.unwrap_or_default();
        let blocked = [free, sold, held]
            .into_iter()
            .try_fold(performance.capacity, |rest, seats| rest.checked_sub(seats?));
        Self {
            sale: find_sale_state(&performance, now),
            performance: short(&performance.name),
            display_name: performance.display_name,
            start_time: write_utc(performance.start_time),
            time_zone: zone.iana_name().unwrap_or_default().to_owned(),
            capacity: performance.capacity,
            sold,
            held,
            blocked,
            free,
            local_start: write_local(performance.start_time, zone),
        }
    }
}

fn find_sale_state(performance: &Performance, now: i64) -> &'static str {
    let has_opened = |phase: &SalePhase| phase.open_time.is_none_or(|time| time.seconds <= now);
    let has_closed = |phase: &SalePhase| phase.close_time.is_some_and(|time| time.seconds <= now);
    let open = performance.phases.iter().find(|phase| has_opened(phase) && !has_closed(phase));
    match open {
        _ if performance.cancellation.is_some() => "CANCELLED",
        _ if performance.draft => "DRAFT",
        _ if performance.phases.iter().all(has_closed) => "CLOSED",
        _ if performance.pause.is_some() => "PAUSED",
        None => "NOT_OPEN",
        Some(_)
            if performance.summary.is_some_and(|summary| summary.free_seats + summary.held_seats() == 0) =>
        {
            "SOLD_OUT"
        }
        Some(phase) if phase.kind() == Kind::Presale => "PRESALE",
        Some(_) => "ON_SALE",
    }
}

impl Row for PerformanceRow {
    const HEADER: &'static [&'static str] =
        &["performance", "name", "date", "sale", " sold", " held", " blocked", " left"];

    fn cells(&self) -> Vec<String> {
        let texts = [&self.performance, &self.display_name, &self.local_start, self.sale].map(str::to_owned);
        let counts = [self.sold, self.held, self.blocked, self.free]
            .map(|count| count.map_or("?".to_owned(), |count| count.to_string()));
        [texts, counts].concat()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_sale_state_follows_the_phases() {
        let time = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        let phases =
            [(Kind::Presale, 10, 20), (Kind::General, 30, 40)].map(|(kind, open, close)| SalePhase {
                kind: kind.into(),
                open_time: time(open),
                close_time: time(close),
                ..Default::default()
            });
        let performance = Performance { phases: phases.into(), ..Default::default() };
        let state = |now, free_seats| {
            let summary = Some(SaleSummary { free_seats, ..Default::default() });
            find_sale_state(&Performance { summary, ..performance.clone() }, now)
        };
        let states = [9, 10, 20, 30, 40].map(|now| state(now, 1));
        assert_eq!(states, ["NOT_OPEN", "PRESALE", "NOT_OPEN", "ON_SALE", "CLOSED"]);
        assert_eq!(state(30, 0), "SOLD_OUT");
    }
}
