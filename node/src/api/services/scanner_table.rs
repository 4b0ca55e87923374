//! `GetScannerTable`.

use earlybird_engine::{ScannerId, SeatIndex};
use earlybird_plans::Venue;
use earlybird_proto::v1;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::response::wire_scanner;
use crate::api::wire::time::wire_time;

impl Api {
    pub(super) async fn get_scanner_table(
        &self,
        caller: &Caller,
        request: v1::GetScannerTableRequest,
    ) -> Result<v1::ScannerTable, Problem> {
        let id = caller.see_performance("performance", &request.performance)?;
        let shard = self.find_shard(id).await?;
        let info = shard.performance();
        let scanner =
            caller.scanner().map(|claims| ScannerId { number: claims.number, created_at: claims.created_at });
        if let Some(scanner) = scanner {
            shard.record_scanner_contact(scanner);
        }
        let now = shard.now();
        let head = self.read_durably(&shard, |state| {
            let scanner = scanner.map(|scanner| state.require_active_scanner(scanner, now)).transpose()?;
            Ok(v1::ScannerTable {
                scanner: scanner.map(|scanner| wire_scanner(&info.layout, scanner, Some(now))),
                display_name: state
                    .terms()
                    .map_or(&info.spec.display_name, |terms| &terms.display_name)
                    .to_string(),
                start_time: state
                    .terms()
                    .map_or(info.spec.start_time, |terms| terms.start_time)
                    .map(wire_time),
                cancelled: state.cancelled_at().is_some(),
                ..Default::default()
            })
        });
        let mut table = head.await?.map_err(|rejection| Problem::from_rejection(rejection, &info.name))?;
        if request.with_rows {
            table.time_zone = self.node.catalog.find_time_zone(info.id.as_str(), &info.venue).await?;
            let venue = self.find_venue_of(info).await?;
            let rows = self.node.clock.machine().run_blocking(async move { list_rows(&venue.venue) }).await;
            table.rows = rows.map_err(|_| Problem::new(Reason::Internal, "cannot list the rows"))?;
        }
        let read_tickets = || shard.read_scanner_table(request.version.clone(), self.node.ack_timeout);
        let mut update = read_tickets().await?;
        // A cancellation since the head was read may have voided the tickets, and the table must say why.
        if !table.cancelled && shard.read_state(|state| state.cancelled_at().is_some()) {
            (table.cancelled, update) = (true, read_tickets().await?);
        }
        Ok(v1::ScannerTable {
            version: update.version,
            is_complete: update.is_complete,
            table_time: Some(wire_time(update.table_time)),
            seats: update.seats.iter().map(|(seat, _)| seat.0).collect(),
            issue_times_ms: update.seats.iter().map(|(_, ticket)| ticket.issued_at.0).collect(),
            inside: update.seats.iter().map(|(_, ticket)| ticket.is_inside).collect(),
            ticket_type_numbers: update.seats.iter().map(|(_, ticket)| ticket.ticket_type).collect(),
            ticket_types: update.ticket_types,
            keys: self.read_ticket_keys().await?,
            ..table
        })
    }
}

/// The labels of all seats, with one entry for each run of consecutive seats in one row.
fn list_rows(venue: &Venue) -> Vec<v1::ScannerRow> {
    let mut rows = Vec::new();
    let mut first_seat = 0;
    for run in venue.layout.0.seats.chunk_by(|one, next| one.row == next.row) {
        let seats = (first_seat..).take(run.len()).filter_map(|seat| venue.seat(SeatIndex(seat)));
        if let Some(first) = venue.seat(SeatIndex(first_seat)) {
            let row = v1::ScannerRow { zone: first.zone.to_owned(), first_seat, ..Default::default() };
            rows.push(if first.is_standing {
                v1::ScannerRow { standing_places: run.len() as u32, ..row }
            } else {
                v1::ScannerRow {
                    row: first.row.to_owned(),
                    numbers: seats.map(|seat| seat.label.number.to_string()).collect(),
                    ..row
                }
            });
        }
        first_seat += run.len() as u32;
    }
    rows
}
