//! The door: scans online and offline, scanners with their tables, undoing and reissuing.

use std::collections::BTreeMap;

use earlybird_proto::v1;
use earlybird_proto::v1::scan::{Direction, Ticket, Verdict};

use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::{wire_span, wire_time};

#[derive(Clone, Copy, Debug)]
enum DoorChore {
    Scan,
    FetchCodes,
    Undo,
    Reissue,
    PairScanner,
    RevokeScanner,
    RefreshTable,
    CountPeople,
    RotateKey,
}

impl Client {
    pub(super) async fn keep_door(&self) -> Step {
        use DoorChore::*;
        let chores = [
            (Scan, 50),
            (FetchCodes, 12),
            (Undo, 10),
            (Reissue, 6),
            (PairScanner, 6),
            (RevokeScanner, 2),
            (RefreshTable, 8),
            (CountPeople, 5),
            (RotateKey, 1),
        ];
        let (performance, request_id) = (self.target(), self.dice.uuid());
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            Scan => self.scan().await?,
            FetchCodes => drop(
                self.ask(message!(ListTicketsRequest {
                    parent: performance,
                    without_codes: self.dice.roll(0.1)
                }))
                .await?,
            ),
            Undo => {
                let scan_id = self.recall(|board| &board.scans)?.id;
                self.take_scanner(0.3);
                self.insist(v1::UndoCheckInRequest { performance, scan_id }).await?.ok();
            }
            Reissue => {
                let seat = self.dice.pick(&self.recall(|board| &board.orders)?.seats);
                self.insist(v1::ReissueTicketRequest { performance, seat, request_id }).await?.ok();
            }
            PairScanner => {
                let zones = self.dice.pick_some(&self.sale.hall.venue.zones, 0.4);
                let scanner = Some(message!(Scanner {
                    display_name: "North door".into(),
                    zones,
                    online_only: self.dice.roll(0.2)
                }));
                self.insist(v1::CreateScannerRequest {
                    performance,
                    scanner,
                    ttl: wire_span(self.dice.pick(&[3_000, 3_600_000])),
                    request_id,
                })
                .await?
                .ok();
            }
            RevokeScanner => drop(
                self.insist(v1::RevokeScannerRequest { performance, scanner: 1 + self.dice.below(2) })
                    .await?,
            ),
            RefreshTable => self.refresh_table().await?,
            CountPeople => drop(self.ask(v1::GetDoorStatusRequest { performance }).await?),
            RotateKey => {
                let key = self
                    .obtain(v1::RotateTicketKeyRequest { start_after: wire_span(10_000), request_id })
                    .await?;
                self.expect(key.number > 1 && key.public_key.len() == 32, || {
                    format!("I18: the new key is {}", key.number)
                });
            }
        }
        Ok(())
    }

    /// The next request may carry the token of a scanner. Returns whether it does.
    fn take_scanner(&self, share: f64) -> bool {
        let scanner = self.recall(|board| &board.scanners).ok().filter(|_| self.dice.roll(share));
        self.scanner.lock().clone_from(&scanner);
        scanner.is_some()
    }

    /// A batch may repeat a ticket or a scan, and may bring the offline verdict for an earlier scan.
    async fn scan(&self) -> Step {
        if self.recall(|board| &board.tickets).is_err() {
            self.obtain(message!(ListTicketsRequest { parent: self.target() })).await?;
        }
        let (is_scanner, is_offline, mut scans) =
            (self.take_scanner(0.5), self.dice.has_habit("offline scans", 0.3), Vec::<v1::Scan>::new());
        for _ in 0..self.dice.pick(&[1, 1, 1, 2, 4]) {
            let mut scan = match self.dice.below(10) {
                0 => self
                    .dice
                    .pick_any(&scans)
                    .or_else(|| self.recall(|board| &board.scans).ok())
                    .filter(|scan| !is_scanner || matches!(scan.ticket, Some(Ticket::Code(_)))),
                1 | 2 => scans.last().map(|last| v1::Scan { id: self.dice.uuid(), ..last.clone() }),
                _ => None,
            }
            .unwrap_or_else(|| self.draw_scan(is_scanner));
            if is_offline && scan.offline_verdict() == Verdict::Unspecified {
                scan.set_offline_verdict(self.dice.pick(&[
                    Verdict::Valid,
                    Verdict::Valid,
                    Verdict::Valid,
                    Verdict::Void,
                ]));
            }
            scans.push(scan);
        }
        self.board.lock().scans.extend(scans.iter().map(|scan| (self.performance, scan.clone())));
        let answer = self.insist(v1::CheckInRequest { performance: self.target(), scans }).await;
        self.scanner.lock().take();
        answer.map(drop)
    }

    fn draw_scan(&self, is_scanner: bool) -> v1::Scan {
        let of_any = self
            .dice
            .pick_any(&self.board.lock().tickets)
            .map(|(_, ticket)| ticket)
            .filter(|_| self.dice.roll(0.1));
        let ticket = match of_any.or_else(|| self.recall(|board| &board.tickets).ok()) {
            Some(ticket) if !is_scanner && self.dice.roll(0.15) => Ticket::Seat(ticket.seat),
            Some(ticket) if self.dice.roll(0.95) => {
                Ticket::Code(self.dice.pick(&[format!("]Q1{}", ticket.code.to_lowercase()), ticket.code]))
            }
            _ => Ticket::Code("no ticket".into()),
        };
        let direction = self.dice.pick(&[Direction::Entry, Direction::Entry, Direction::Exit]).into();
        let scan_time =
            wire_time(self.now_ms() + self.dice.between(0..=3_000) - 2_500).filter(|_| self.dice.roll(0.7));
        message!(Scan { id: self.dice.uuid(), ticket: Some(ticket), direction, scan_time })
    }

    /// Merges the changes into the last table, and records the result as if a node had sent it whole.
    pub(super) async fn refresh_table(&self) -> Step {
        let (known, sent) = (
            self.board.lock().tables.get(&self.performance).cloned().unwrap_or_default(),
            self.world().now(),
        );
        let request = v1::GetScannerTableRequest {
            performance: self.target(),
            version: known.version.clone(),
            with_rows: self.dice.roll(0.2),
        };
        let told = self.peek(request).await.map_err(|_| Gone)?;
        let list_rows = |table: &v1::ScannerTable| {
            table
                .seats
                .clone()
                .into_iter()
                .zip(table.issue_times_ms.clone().into_iter().zip(table.inside.clone()))
                .collect::<Vec<_>>()
        };
        let mut rows: BTreeMap<_, _> =
            [if told.is_complete { Vec::new() } else { list_rows(&known) }, list_rows(&told)]
                .concat()
                .into_iter()
                .collect();
        rows.retain(|_, (issued_at, _)| *issued_at > 0);
        let (seats, (issue_times_ms, inside)) = rows.into_iter().unzip();
        let table = message!(ScannerTable {
            version: told.version,
            seats,
            issue_times_ms,
            inside,
            cancelled: told.cancelled
        });
        self.record(
            message!(GetScannerTableRequest { performance: self.target() }),
            sent,
            &v1::ScannerTable { version: String::new(), ..table.clone() },
        );
        self.board.lock().tables.insert(self.performance, table);
        Ok(())
    }
}
