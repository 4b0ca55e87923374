//! The valid ticket of each seat, as scanners poll it.
//!
//! The actor does nothing for the table. A poll that finds new entries compares all seats with the last copy, on a blocking thread, and
//! takes the state's lock for [`SEATS_PER_LOCK`] seats at a time. Polls that wait meanwhile share the next comparison.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use earlybird_engine::{Presence, SeatIndex, Sequence, State, Timestamp};

use super::Shard;
use crate::sale::reply::Unavailable;

/// The most seats that a reader of tickets looks at before it lets the actor have the lock.
pub const SEATS_PER_LOCK: usize = 512;

/// The valid ticket of a seat. The default stands for none.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct TableTicket {
    pub issued_at: Timestamp,
    pub is_inside: bool,
    /// 0 for an ordinary ticket, or else 1 plus an index into `ticket_types`.
    pub ticket_type: u32,
}

/// The table, or its changes since a version. All of it is durable.
#[derive(Debug)]
pub struct TableUpdate {
    pub version: String,
    pub is_complete: bool,
    /// The table has every ticket that was issued before this time.
    pub table_time: Timestamp,
    /// Ascending by seat.
    pub seats: Vec<(SeatIndex, TableTicket)>,
    pub ticket_types: Vec<String>,
}

/// The last copy of the tickets. It takes no memory before the first poll.
#[derive(Default)]
pub(super) struct ScannerTable {
    /// Random, so that the version of another owner or activation does not fit.
    generation: u64,
    /// The number of comparisons so far.
    revision: u64,
    /// By seat, each with the revision of its last change; 0 if it never had a ticket.
    tickets: Vec<(TableTicket, u64)>,
    ticket_types: Vec<String>,
    /// The copy has the effects of all entries up to this one.
    complete_to: Sequence,
    /// The last entry whose effects it may have.
    read_to: Sequence,
}

impl Shard {
    /// Reads the changes of the table since `version`, or all of it if that is no version of this activation.
    ///
    /// # Errors
    /// When the tickets are not durable within `patience`, or the activation ends.
    pub async fn read_scanner_table(
        self: &Arc<Self>,
        version: String,
        patience: Duration,
    ) -> Result<TableUpdate, Unavailable> {
        // The actor reads its clock under the lock, so every entry after `sequence` is at `table_time` or later. The entries up to it are
        // awaited below. This holds only while no other node can own the performance.
        let (sequence, table_time) = self.read_state(|state| (state.sequence(), self.now()));
        if !self.is_open() {
            return Err(Unavailable::NotOwner);
        }
        // Polls count as use: after a passivation each scanner would need a complete table.
        self.used_ms.store(table_time.0, Ordering::Relaxed);
        let (shard, mut table) = (Arc::clone(self), Arc::clone(&self.scanner_table).lock_owned().await);
        let read = self.machine().run_blocking(async move {
            if table.revision == 0 || table.complete_to < sequence {
                table.compare_seats(&shard);
            }
            (table.list_changes(&version, table_time), table.read_to)
        });
        let (update, read_to) = read.await.map_err(|_| Unavailable::ShardRestarted)?;
        self.wait_until_durable(read_to, patience).await?;
        Ok(update)
    }
}

impl ScannerTable {
    fn compare_seats(&mut self, shard: &Shard) {
        let (complete_to, capacity) = shard.read_state(|state| (state.sequence(), state.capacity()));
        if self.revision == 0 {
            self.generation = shard.machine().draw_u64();
            self.tickets = vec![Default::default(); capacity as usize];
        }
        self.revision += 1;
        for first in (0..capacity).step_by(SEATS_PER_LOCK) {
            shard.read_state(|state| {
                (first..capacity)
                    .take(SEATS_PER_LOCK)
                    .for_each(|seat| self.compare_seat(state, SeatIndex(seat)));
                self.read_to = state.sequence();
            });
        }
        self.complete_to = complete_to;
    }

    fn compare_seat(&mut self, state: &State, seat: SeatIndex) {
        let ticket = state.ticket(seat).map_or_else(TableTicket::default, |ticket| TableTicket {
            issued_at: ticket.issued_at,
            is_inside: ticket.presence == Presence::Inside,
            ticket_type: self.number_ticket_type(ticket.ticket_type),
        });
        let known = &mut self.tickets[seat.as_usize()];
        if known.0 != ticket {
            *known = (ticket, self.revision);
        }
    }

    fn number_ticket_type(&mut self, name: &str) -> u32 {
        if name.is_empty() {
            return 0;
        }
        let index = self.ticket_types.iter().position(|known| known == name).unwrap_or_else(|| {
            self.ticket_types.push(name.to_owned());
            self.ticket_types.len() - 1
        });
        index as u32 + 1
    }

    fn list_changes(&self, version: &str, table_time: Timestamp) -> TableUpdate {
        let prefix = format!("{:x}-", self.generation);
        let since = version.strip_prefix(&prefix).and_then(|revision| revision.parse().ok());
        let since = since.filter(|since: &u64| *since <= self.revision);
        let is_listed = |(ticket, changed_in): &(TableTicket, u64)| {
            since.map_or(*ticket != TableTicket::default(), |since| *changed_in > since)
        };
        let seats = (0..).map(SeatIndex).zip(&self.tickets).filter(|(_, known)| is_listed(known));
        TableUpdate {
            version: format!("{prefix}{}", self.revision),
            is_complete: since.is_none(),
            table_time,
            seats: seats.map(|(seat, (ticket, _))| (seat, *ticket)).collect(),
            ticket_types: self.ticket_types.clone(),
        }
    }
}
