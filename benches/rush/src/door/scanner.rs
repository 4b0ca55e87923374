//! One scanner with its queue of people. It scans one code at a time, and keeps the table as the scanner page does.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use anyhow::{Context, ensure};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use earlybird_proto::v1::scan::{Ticket, Verdict};
use earlybird_proto::v1::{CheckInRequest, GetScannerTableRequest, IssuedTicket, Scan};

use crate::connect::Wire;
use crate::house::until_reachable;

const POLL_EVERY: Duration = Duration::from_secs(2);
/// Long enough for a restart of the node.
const PATIENCE: Duration = Duration::from_secs(60);
const SCANS_PER_UPLOAD: usize = 200;
/// The share of requests that are sent again, as after a lost reply.
const REPEATED_EVERY: usize = 50;
const TABLE_BYTES_MAX: usize = 16 << 20;

/// A verdict as the person at the door saw it.
#[derive(Clone, Debug)]
pub(super) struct ShownVerdict {
    pub(super) scan_id: String,
    pub(super) seat: u32,
    pub(super) is_admitted: bool,
    pub(super) is_offline: bool,
}

struct KnownTicket {
    issue_time_ms: u64,
    is_inside: bool,
}

pub(super) struct DoorScanner {
    client: CheckInsClient<Wire>,
    performance: String,
    table: HashMap<u32, KnownTicket>,
    version: String,
    polled_at: Option<Instant>,
    shown: Vec<ShownVerdict>,
}

impl DoorScanner {
    pub(super) fn new(wire: Wire, performance: &str) -> Self {
        Self {
            client: CheckInsClient::new(wire).max_decoding_message_size(TABLE_BYTES_MAX),
            performance: performance.to_owned(),
            table: HashMap::new(),
            version: String::new(),
            polled_at: None,
            shown: Vec::new(),
        }
    }

    /// Scans every ticket of the queue. A scanner that goes offline uploads its scans only after the rest of its queue.
    pub(super) async fn admit_queue(
        mut self,
        queue: Vec<IssuedTicket>,
        goes_offline: bool,
    ) -> anyhow::Result<Vec<ShownVerdict>> {
        let offline = if goes_offline { queue.len() / 3..queue.len() * 2 / 3 } else { 0..0 };
        let mut pending = Vec::new();
        self.poll_table().await?;
        for (index, ticket) in queue.iter().enumerate() {
            let code = Some(Ticket::Code(ticket.code.clone()));
            let scan = Scan { id: uuid::Uuid::new_v4().to_string(), ticket: code, ..Scan::default() };
            let (scan_id, is_offline) = (scan.id.clone(), offline.contains(&index));
            let verdict = if is_offline {
                let verdict = self.decide_offline(ticket);
                pending.push(Scan { offline_verdict: verdict.into(), ..scan });
                verdict
            } else {
                self.poll_table().await?;
                self.send_scans(&[scan], index % REPEATED_EVERY == 0).await?[0]
            };
            let is_admitted = verdict == Verdict::Valid;
            if let Some(known) = self.table.get_mut(&ticket.seat) {
                known.is_inside |= is_admitted;
            }
            self.shown.push(ShownVerdict { scan_id, seat: ticket.seat, is_admitted, is_offline });
        }
        for scans in pending.chunks(SCANS_PER_UPLOAD) {
            self.send_scans(scans, true).await?;
        }
        Ok(self.shown)
    }

    fn decide_offline(&self, ticket: &IssuedTicket) -> Verdict {
        let issue_time_ms = ticket.issue_time.as_ref().map(unix_ms);
        match self.table.get(&ticket.seat).filter(|known| Some(known.issue_time_ms) == issue_time_ms) {
            None => Verdict::Void,
            Some(known) if known.is_inside => Verdict::AlreadyInside,
            Some(_) => Verdict::Valid,
        }
    }

    async fn poll_table(&mut self) -> anyhow::Result<()> {
        if self.polled_at.is_some_and(|at| at.elapsed() < POLL_EVERY) {
            return Ok(());
        }
        let (performance, version) = (self.performance.clone(), self.version.clone());
        let request = GetScannerTableRequest { performance, version, with_rows: false };
        let call = || async { self.client.clone().get_scanner_table(request.clone()).await };
        let table = until_reachable(PATIENCE, call).await.context("the table cannot be read")?.into_inner();
        if table.is_complete {
            self.table.clear();
        }
        for ((seat, issue_time_ms), is_inside) in
            table.seats.into_iter().zip(table.issue_times_ms).zip(table.inside)
        {
            self.table.insert(seat, KnownTicket { issue_time_ms, is_inside });
        }
        (self.version, self.polled_at) = (table.version, Some(Instant::now()));
        Ok(())
    }

    /// Returns the node's verdict for each scan.
    async fn send_scans(&self, scans: &[Scan], is_repeated: bool) -> anyhow::Result<Vec<Verdict>> {
        let request = CheckInRequest { performance: self.performance.clone(), scans: scans.to_vec() };
        let call = || async {
            let answer = self.client.clone().check_in(request.clone()).await?.into_inner();
            Ok(answer.scans.iter().map(|scan| scan.verdict()).collect::<Vec<Verdict>>())
        };
        let verdicts = until_reachable(PATIENCE, call).await.context("a scan was not recorded")?;
        ensure!(verdicts.len() == scans.len(), "{} scans got {} verdicts", scans.len(), verdicts.len());
        if is_repeated {
            ensure!(
                until_reachable(PATIENCE, call).await? == verdicts,
                "a repeated scan got another verdict"
            );
        }
        Ok(verdicts)
    }
}
