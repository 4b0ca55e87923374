//! The `CheckIns` service.
//!
//! Scans, undos and revocations are idempotent by what they name. So they have no `request_id` and no idempotency record, and do not pass
//! `mutation.rs`.

use std::sync::Arc;

use earlybird_core::changes::{label_scan, wire_scan};
use earlybird_core::sale::shard::Shard;
use earlybird_core::tickets::PerformanceHash;
use earlybird_engine::{Action, Command, RequestId, Scan, ScanBatch, ScanInput, ScannerId, SeatIndex, State};
use earlybird_proto::v1;
use tokio::time::Instant;
use tonic::Request;

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::commands::{CHECK_IN, REVOKE_SCANNER, UNDO_CHECK_IN};
use crate::api::errors::{Problem, Reason};
use crate::api::metrics::CommandKind;
use crate::api::response::{FOREIGN_ANSWER, wire_scanner};
use crate::api::wire::deadline;
use crate::api::wire::page::Listing;
use crate::api::wire::scans::{UnverifiedScan, check_scan_id, check_scans};
use crate::api::wire::time::wire_time;

const CHECK_INS: Listing = Listing { name: "check-ins", size_default: 100, size_max: 5_000 };
/// More codes take longer to verify than an async thread should be busy.
const VERIFIED_HERE_MAX: usize = 4;
/// A search reads so many scans before the actor gets the lock again.
const SCANS_PER_LOCK: u32 = 16_384;

impl Api {
    pub(super) async fn check_in(
        &self,
        _: &Caller,
        request: Request<v1::CheckInRequest>,
    ) -> Result<v1::CheckInResponse, Problem> {
        let call = self.begin_door_call(&request, CHECK_IN, &request.get_ref().performance)?;
        let scans = check_scans(request.into_inner().scans)?;
        if call.scanner.is_some() && scans.iter().any(UnverifiedScan::is_by_hand) {
            return Err(Problem::new(Reason::PermissionDenied, "a scanner cannot check in by seat"));
        }
        let scans = self.count_door_call(&call, self.decide_scans(&call, scans).await)?;
        Ok(v1::CheckInResponse { scans })
    }

    pub(super) async fn undo_check_in(
        &self,
        _: &Caller,
        request: Request<v1::UndoCheckInRequest>,
    ) -> Result<v1::RecordedScan, Problem> {
        let call = self.begin_door_call(&request, UNDO_CHECK_IN, &request.get_ref().performance)?;
        let scan = check_scan_id("scan_id", &request.get_ref().scan_id)?;
        let undone = async {
            let shard =
                self.decide_door_call(&call, Action::UndoCheckIn { scanner: call.scanner, scan }).await?;
            self.write_scans(&shard, &[scan]).await?.pop().ok_or_else(foreign_answer)
        };
        self.count_door_call(&call, undone.await)
    }

    pub(super) async fn list_check_ins(
        &self,
        caller: &Caller,
        request: v1::ListCheckInsRequest,
    ) -> Result<v1::ListCheckInsResponse, Problem> {
        let v1::ListCheckInsRequest { parent, conflicts_only, seat, page_size, page_token } = request;
        let id = caller.see_performance("parent", &parent)?;
        let list = format!("{parent} {conflicts_only} {seat:?}");
        let (size, last) = CHECK_INS.check_page(&list, page_size, &page_token)?;
        let shard = self.find_shard(id).await?;
        let is_wanted = |scan: &Scan| {
            (!conflicts_only || scan.conflict.is_some())
                && seat.is_none_or(|seat| scan.reading.seat() == Some(SeatIndex(seat)))
        };
        let recorded = shard.read_state(State::count_scans);
        let mut end = last.and_then(|last| last.parse().ok()).map_or(recorded, |last| recorded.min(last));
        let mut found = Vec::new();
        while end > 0 && found.len() <= size {
            shard.read_state(|state| {
                let scans =
                    state.scans_before(end).take(SCANS_PER_LOCK as usize).filter(|(_, scan)| is_wanted(scan));
                let scans = scans.take(size + 1 - found.len());
                found.extend(scans.map(|(position, scan)| (position, write_scan(state, scan))));
            });
            end = end.saturating_sub(SCANS_PER_LOCK);
        }
        self.read_durably(&shard, |_| ()).await?;
        let next_page_token =
            CHECK_INS.cut_page(&list, &mut found, size, |(position, _)| position.to_string());
        let scans = self.label_scans(&shard, found.into_iter().map(|(_, scan)| scan).collect()).await?;
        Ok(v1::ListCheckInsResponse { scans, next_page_token })
    }

    pub(super) async fn get_door_status(
        &self,
        caller: &Caller,
        request: v1::GetDoorStatusRequest,
    ) -> Result<v1::DoorStatus, Problem> {
        let id = caller.see_performance("performance", &request.performance)?;
        let shard = self.find_shard(id).await?;
        let contacts = shard.scanner_contacts();
        let (counts, scanners) = shard.read_state(|state| {
            let scanners = state.scanners().iter();
            let scanners = scanners
                .map(|scanner| wire_scanner(state.layout(), scanner, contacts.get(&scanner.number).copied()));
            (state.door_counts(), scanners.collect())
        });
        Ok(v1::DoorStatus {
            tickets: counts.tickets,
            inside: counts.inside,
            exited: counts.exited,
            scans: counts.scans,
            conflicts: counts.conflicts,
            people_inside: counts.people_inside,
            scanners,
            server_time: Some(wire_time(shard.now())),
        })
    }

    pub(super) async fn revoke_scanner(
        &self,
        _: &Caller,
        request: Request<v1::RevokeScannerRequest>,
    ) -> Result<v1::Scanner, Problem> {
        let call = self.begin_door_call(&request, REVOKE_SCANNER, &request.get_ref().performance)?;
        let number = request.get_ref().scanner;
        let shard = self
            .count_door_call(&call, self.decide_door_call(&call, Action::RevokeScanner { number }).await)?;
        if call.caller.subject().is_some() {
            let deleted = self.node.store.delete_pairing(&shard.performance().id, number).await;
            deleted.map_err(|error| Problem::from(error).after_execution())?;
        }
        let contact = shard.scanner_contacts().get(&number).copied();
        let scanner =
            shard.read_state(|state| Some(wire_scanner(state.layout(), state.scanner(number)?, contact)));
        scanner.ok_or_else(foreign_answer)
    }
}

/// An authorised call that becomes one command.
struct DoorCall {
    kind: CommandKind,
    /// The id, without `performances/`.
    performance: String,
    caller: Caller,
    scanner: Option<ScannerId>,
    arrived: Instant,
    expires_at: Instant,
}

impl Api {
    /// The listener has checked the caller's role.
    fn begin_door_call<T>(
        &self,
        request: &Request<T>,
        kind: CommandKind,
        performance: &str,
    ) -> Result<DoorCall, Problem> {
        let caller = Caller::of_request(request);
        let id = caller.see_performance("performance", performance)?;
        Ok(DoorCall {
            kind,
            performance: id.to_owned(),
            scanner: caller
                .scanner()
                .map(|claims| ScannerId { number: claims.number, created_at: claims.created_at }),
            caller,
            arrived: Instant::now(),
            expires_at: deadline::of_call(request.metadata(), self.config.request_timeout),
        })
    }

    /// Returns once the command's entry is durable, or for a repeated command the earlier entry.
    async fn decide_door_call(&self, call: &DoorCall, action: Action) -> Result<Arc<Shard>, Problem> {
        let shard = call.before_deadline(self.find_shard(&call.performance)).await?;
        if let Some(scanner) = call.scanner {
            shard.record_scanner_contact(scanner);
        }
        let command = Command { by: call.caller.name_as_cause(None).into(), ..action.into() };
        let outcome = shard.submit_and_wait(command, Some(call.expires_at)).await;
        outcome.map_err(|failure| Problem::from_failure(failure, &shard.performance().name))?;
        Ok(shard)
    }

    fn count_door_call<T>(&self, call: &DoorCall, outcome: Result<T, Problem>) -> Result<T, Problem> {
        self.meters.count_commands(call.kind, outcome.as_ref().err().map(|problem| problem.reason), 1);
        self.meters.record_latency(call.kind, call.arrived.elapsed());
        outcome
    }

    async fn decide_scans(
        &self,
        call: &DoorCall,
        scans: Vec<UnverifiedScan>,
    ) -> Result<Vec<v1::RecordedScan>, Problem> {
        let ids: Vec<_> = scans.iter().map(UnverifiedScan::id).collect();
        let scans = call.before_deadline(self.verify_scans(&call.performance, scans)).await?;
        let batch = Box::new(ScanBatch { scanner: call.scanner, scans });
        let shard = self.decide_door_call(call, Action::CheckIn(batch)).await?;
        self.write_scans(&shard, &ids).await
    }

    async fn verify_scans(
        &self,
        performance: &str,
        scans: Vec<UnverifiedScan>,
    ) -> Result<Vec<ScanInput>, Problem> {
        let (keys, performance) =
            (self.node.ticket_keys.current_ring().await?, PerformanceHash::of(performance));
        let is_long = scans.len() > VERIFIED_HERE_MAX;
        let verify_all = move || scans.iter().map(|scan| scan.verify(&keys, performance)).collect();
        if !is_long {
            return Ok(verify_all());
        }
        self.node
            .clock
            .machine()
            .run_blocking(async move { verify_all() })
            .await
            .map_err(|_| Problem::new(Reason::Internal, "cannot verify the codes"))
    }

    /// The messages of scans that are durable.
    async fn write_scans(&self, shard: &Shard, ids: &[RequestId]) -> Result<Vec<v1::RecordedScan>, Problem> {
        let scans = shard.read_state(|state| {
            ids.iter().map(|&id| Some(write_scan(state, state.scan(id)?))).collect::<Option<Vec<_>>>()
        });
        self.label_scans(shard, scans.ok_or_else(foreign_answer)?).await
    }

    async fn label_scans(
        &self,
        shard: &Shard,
        mut scans: Vec<v1::RecordedScan>,
    ) -> Result<Vec<v1::RecordedScan>, Problem> {
        if let Some(venue) = self.node.catalog.venue(&shard.performance().venue).await? {
            scans.iter_mut().for_each(|scan| label_scan(scan, &venue.venue));
        }
        Ok(scans)
    }
}

impl DoorCall {
    /// For the steps before the command is queued, whose time-out changes nothing.
    async fn before_deadline<T>(&self, step: impl Future<Output = Result<T, Problem>>) -> Result<T, Problem> {
        tokio::time::timeout_at(self.expires_at, step)
            .await
            .unwrap_or_else(|_| Err(Problem::deadline_exceeded()))
    }
}

/// Has the ticket type if the ticket was valid at the scan.
fn write_scan(state: &State, scan: &Scan) -> v1::RecordedScan {
    v1::RecordedScan {
        ticket_type: state.scanned_line(scan).map(|line| line.ticket_type().to_owned()).unwrap_or_default(),
        ..wire_scan(scan)
    }
}

fn foreign_answer() -> Problem {
    Problem::new(Reason::Internal, FOREIGN_ANSWER)
}
