//! Decides how long a new scanner lasts, and records who has paired it, so that it can end with that key or account.

use earlybird_core::runtime::clock::millis;
use earlybird_core::runtime::time::to_store;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::PairingRow;
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1;
use earlybird_proto::v1::check_ins_client::CheckInsClient;
use tonic::{Code, Extensions, Request, Status};

use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::commands::ScannerPairing;
use crate::api::errors::{Problem, Reason};
use crate::api::forwarding::Origin;
use crate::api::owner::PerformanceOwner;
use crate::api::wire::names;

/// By default a scanner lasts this long after the start, or after its pairing if that is later.
const DEFAULT_LIFE: Millis = Millis(24 * 3_600_000);

impl Api {
    pub(super) async fn create_scanner(
        &self,
        caller: &Caller,
        request: Request<v1::CreateScannerRequest>,
    ) -> Result<v1::Scanner, Status> {
        let id = caller.see_performance("performance", &request.get_ref().performance)?.to_owned();
        self.require_unrevoked(caller).await?;
        let start = match request.get_ref().ttl {
            Some(_) => None,
            None => self.find_shard_of_any(&id).await?.start_time(),
        };
        let now = self.node.clock.now();
        let default_end = start.map_or(now, |start| start.max(now)).plus(DEFAULT_LIFE);
        // The life counts from the decision, which comes before the request times out.
        let decided_by = now.plus(Millis(millis(self.config.request_timeout)));
        let ttl_max = caller.expires_at().map(|end| end.since(decided_by).max(Millis(1)));
        let ttl_default = default_end.since(now);
        let scanner = self
            .run_mutation(request.map(|request| ScannerPairing { request, ttl_default, ttl_max }))
            .await?;
        // Without this row the caller gets no token.
        if let Some(subject) = caller.subject() {
            let pairing = PairingRow {
                performance: id.into(),
                scanner: scanner.number,
                created_by: subject.to_owned(),
                expires_at: to_store(Timestamp(scanner.expire_time.as_ref().map_or(0, unix_ms))),
            };
            let stored = self.node.store.put_pairing(&pairing, to_store(now)).await;
            stored.map_err(|error| Problem::from(error).after_execution())?;
        }
        Ok(scanner)
    }

    /// Revokes a scanner at the owner of its performance, with the token of `origin`.
    pub(super) async fn end_pairing(&self, origin: &Origin, pairing: &PairingRow) -> Result<(), Problem> {
        let PairingRow { performance, scanner, .. } = pairing;
        let message =
            v1::RevokeScannerRequest { performance: names::of_performance(performance), scanner: *scanner };
        let mut request = Request::from_parts(origin.peer_metadata(), Extensions::new(), message);
        let revoked = match self.look_up_owner(performance.as_str(), origin.may_forward, &mut None).await {
            Ok(PerformanceOwner::ThisNode(_)) => {
                request.extensions_mut().insert(origin.caller.clone());
                self.revoke_scanner(&origin.caller, request).await
            }
            Ok(PerformanceOwner::Peer(peer)) => self.revoke_scanner_at(&peer.address, request).await,
            Err(problem) => Err(problem),
        };
        match revoked {
            // The performance was deleted.
            Err(problem) if problem.reason.code() == Code::NotFound => {
                Ok(self.node.store.delete_pairing(performance, *scanner).await?)
            }
            revoked => revoked.map(drop),
        }
    }

    async fn revoke_scanner_at(
        &self,
        address: &str,
        request: Request<v1::RevokeScannerRequest>,
    ) -> Result<v1::Scanner, Problem> {
        let channel = self.node.cluster.peer_channel(address).map_err(|_| Problem::between_owners())?;
        let mut client = CheckInsClient::new(channel);
        match tokio::time::timeout(self.config.request_timeout, client.revoke_scanner(request)).await {
            Ok(Ok(response)) => Ok(response.into_inner()),
            Ok(Err(status)) if status.code() == Code::NotFound => {
                Err(Problem::new(Reason::ScannerNotFound, "the scanner no longer exists"))
            }
            _ => Err(Problem::owner_lost()),
        }
    }
}
