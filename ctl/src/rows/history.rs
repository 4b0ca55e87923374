//! What has happened to an order, a seat or a buyer.

use std::collections::HashMap;

use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::{Change, PerformanceCancellation, SalesChannel, Seat};
use jiff::tz::TimeZone;
use serde::Serialize;

use super::label_seats;
use super::scans::ScanRow;
use super::times::write_utc;
use crate::names::{in_words, short, short_channel};
use crate::output::{Listing, Row};

#[derive(Debug, Serialize)]
pub(crate) struct HistoryRow {
    id: String,
    /// RFC 3339, in UTC.
    change_time: String,
    r#type: &'static str,
    caused_by: String,
    buyer_id: String,
    hold: String,
    order: String,
    /// By their numbers in the API.
    seats: Vec<u32>,
    /// Such as `Stalls, row B: 1, 2`.
    labels: Vec<String>,
    /// In minor units.
    amount_minor: i64,
    reason: String,
    /// Of an exchange: the seats that were given back.
    old_seats: Vec<u32>,
    old_labels: Vec<String>,
    allotment: String,
    /// Of a correction: the right channel, in the API's words.
    #[serde(skip_serializing_if = "Option::is_none")]
    channel: Option<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    scan: Option<ScanRow>,
}

impl HistoryRow {
    /// Changes, the oldest first. `seats` are those of the venue, and `cancellation` is that of the performance.
    pub(crate) fn list(
        changes: Vec<Change>,
        seats: &[Seat],
        cancellation: Option<&PerformanceCancellation>,
    ) -> Listing<Self> {
        let by_number: HashMap<u32, &Seat> = seats.iter().map(|seat| (seat.seat, seat)).collect();
        let label = |seats: &[u32]| {
            let named = seats.iter().filter_map(|number| by_number.get(number));
            label_seats(&named.map(|seat| (*seat).clone()).collect::<Vec<Seat>>())
        };
        let row = |change: Change| {
            let kind = change.r#type();
            let mut row = Self {
                r#type: kind.as_str_name(),
                change_time: write_utc(change.change_time),
                channel: (kind == Type::ChannelCorrected).then(|| change.channel().as_str_name()),
                id: change.id,
                caused_by: change.caused_by,
                buyer_id: change.buyer_id,
                hold: change.hold,
                order: change.order,
                labels: label(&change.seats),
                seats: change.seats,
                old_labels: label(&change.old_seats),
                old_seats: change.old_seats,
                allotment: change.allotment,
                amount_minor: change.amount_minor,
                reason: change.reason,
                scan: change.scan.map(|scan| ScanRow::new(scan, &[], &TimeZone::UTC)),
            };
            if let (Type::Cancelled, Some(cancellation)) = (kind, cancellation) {
                row.reason.clone_from(&cancellation.reason);
                // Without tokens the journal does not know that somebody has asked for it.
                if row.caused_by == "server" {
                    row.caused_by = "caller".to_owned();
                }
            }
            row
        };
        Listing::new(changes.into_iter().map(row).collect(), "nothing has happened yet")
    }
}

impl Row for HistoryRow {
    const HEADER: &'static [&'static str] = &["time", "what", "buyer", "about", "seats", "by", "reason"];

    fn cells(&self) -> Vec<String> {
        let about =
            [&self.order, &self.hold].into_iter().find(|name| !name.is_empty()).unwrap_or(&self.allotment);
        let old =
            if self.old_labels.is_empty() { String::new() } else { self.old_labels.join("; ") + " → " };
        vec![
            self.change_time.clone(),
            match self.channel.and_then(SalesChannel::from_str_name) {
                Some(channel) => format!("{} to {}", in_words(self.r#type), short_channel(channel)),
                None => in_words(self.r#type),
            },
            self.buyer_id.clone(),
            short(about),
            old + &self.labels.join("; "),
            self.caused_by.clone(),
            self.scan.as_ref().map_or_else(|| self.reason.clone(), ScanRow::summarise),
        ]
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::output::Shown;

    #[test]
    fn people_see_who_did_what_and_when() {
        let change_time = Some(prost_types::Timestamp { seconds: 1_800_000_000, nanos: 0 });
        let seat = |seat: u32| Seat {
            seat,
            zone: "Stalls".into(),
            row: "B".into(),
            number: (seat - 9).to_string(),
            ..Default::default()
        };
        let refused = Change {
            change_time,
            r#type: Type::RefundFailed.into(),
            caused_by: "server".into(),
            buyer_id: "ann".into(),
            order: "performances/carmen/orders/7".into(),
            seats: vec![10, 11],
            reason: "NO_SUCH_ACCOUNT".into(),
            ..Default::default()
        };
        let cancelled = Change {
            change_time,
            r#type: Type::Cancelled.into(),
            caused_by: "server".into(),
            ..Default::default()
        };
        let cancellation =
            PerformanceCancellation { reason: "the tenor is ill".into(), ..Default::default() };
        let history = HistoryRow::list(vec![refused, cancelled], &[seat(10), seat(11)], Some(&cancellation));
        assert_eq!(
            history.text(),
            "\
┌──────────────────────┬───────────────┬───────┬─────────────────┬─────────────────────┬────────┬──────────────────┐
│ time                 ┆ what          ┆ buyer ┆ about           ┆ seats               ┆ by     ┆ reason           │
╞══════════════════════╪═══════════════╪═══════╪═════════════════╪═════════════════════╪════════╪══════════════════╡
│ 2027-01-15T08:00:00Z ┆ refund failed ┆ ann   ┆ carmen/orders/7 ┆ Stalls, row B: 1, 2 ┆ server ┆ NO_SUCH_ACCOUNT  │
│ 2027-01-15T08:00:00Z ┆ cancelled     ┆       ┆                 ┆                     ┆ caller ┆ the tenor is ill │
└──────────────────────┴───────────────┴───────┴─────────────────┴─────────────────────┴────────┴──────────────────┘"
        );
        assert_eq!(serde_json::to_value(&history).expect("it serialises")[0]["type"], "REFUND_FAILED");
    }
}
