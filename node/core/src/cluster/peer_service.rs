//! The gRPC service for other nodes of the cluster: handoffs, loads, and the calls of waiting rooms.

use std::sync::Arc;

use earlybird_engine::Timestamp;
use earlybird_persistence::{Bucket, Epoch, NodeId, PerformanceId};
use earlybird_proto::cluster::peer_server::Peer;
use earlybird_proto::cluster::{
    AdmissionsResponse, AdmitRequest, ForgetEntrantRequest, ForgetEntrantResponse, HandOverRequest,
    HandOverResponse, LoadsRequest, LoadsResponse, PrepareRequest, PrepareResponse, ReadAdmissionRequest,
    ReadClaimsRequest, ReadClaimsResponse, ReadDateRequest, ReadDateResponse, ReceiveRequest,
    ReceiveResponse,
};
use prost::Message as _;
use tonic::{Request, Response, Status};

use super::Cluster;
use crate::sale::directory::{Directory, SealedBucket};
use crate::sale::entrant_erasure::EntrantMemory;

/// Only nodes with the key of the cluster can call this service: `api/listener/gate.rs` checks it.
pub struct PeerService {
    cluster: Arc<Cluster>,
    directory: Arc<Directory>,
    rooms: Arc<dyn EntrantMemory>,
}

impl PeerService {
    pub fn new(cluster: Arc<Cluster>, directory: Arc<Directory>, rooms: Arc<dyn EntrantMemory>) -> Self {
        Self { cluster, directory, rooms }
    }
}

fn parse_bucket(number: u32) -> Result<Bucket, Status> {
    let bucket = u16::try_from(number).ok().and_then(Bucket::new);
    bucket.ok_or_else(|| Status::invalid_argument(format!("bucket: there is no {number}")))
}

impl Peer for PeerService {
    async fn hand_over(
        &self,
        request: Request<HandOverRequest>,
    ) -> Result<Response<HandOverResponse>, Status> {
        let request = request.into_inner();
        let (bucket, to) = (parse_bucket(request.bucket)?, NodeId::from(request.to));
        let own = self.cluster.node().clone();
        let handed = self.cluster.move_bucket(bucket, &own, &to).await;
        // Without the bucket's number: the caller counts failed moves by their reason.
        let handed = handed.map_err(|error| Status::failed_precondition(error.reason()))?;
        let pause_us = u64::try_from(handed.pause.as_micros()).unwrap_or(u64::MAX);
        Ok(Response::new(HandOverResponse { epoch: handed.epoch.0, pause_us }))
    }

    async fn prepare(&self, request: Request<PrepareRequest>) -> Result<Response<PrepareResponse>, Status> {
        let request = request.into_inner();
        let bucket = parse_bucket(request.bucket)?;
        if self.directory.epoch(bucket).is_some() {
            // The database may have lost that the bucket came here, and will give the same epoch again. What is active must be over
            // before that: the caller has written meanwhile.
            let refreshed = self.cluster.refresh_view().await;
            refreshed.map_err(|error| Status::unavailable(error.to_string()))?;
        }
        let performances: Vec<PerformanceId> = request.performances.into_iter().map(Into::into).collect();
        self.directory.read_bucket_ahead(bucket, &performances).await;
        Ok(Response::new(PrepareResponse {}))
    }

    async fn receive(&self, request: Request<ReceiveRequest>) -> Result<Response<ReceiveResponse>, Status> {
        let ReceiveRequest { bucket: number, epoch, performances, sealed_at_ms, is_unread } =
            request.into_inner();
        let (bucket, epoch) = (parse_bucket(number)?, Epoch(epoch));
        let performances = performances.into_iter().map(Into::into).collect();
        let sealed = SealedBucket { performances, at: Timestamp(sealed_at_ms) };
        // In a task of its own, so that the bucket is taken over completely even if the old owner stops waiting.
        let directory = Arc::clone(&self.directory);
        let received =
            tokio::spawn(async move { directory.take_over_bucket(bucket, epoch, sealed, is_unread).await });
        // Before all performances are loaded: who calls here waits for one of them, instead of asking the old owner again.
        let cluster = &self.cluster;
        cluster.record_owner(bucket, cluster.node(), epoch);
        received.await.map_err(|error| Status::internal(error.to_string()))?;
        Ok(Response::new(ReceiveResponse {}))
    }

    async fn loads(&self, _: Request<LoadsRequest>) -> Result<Response<LoadsResponse>, Status> {
        let loads = self.cluster.own_loads();
        Ok(Response::new(loads.ok_or_else(|| Status::unavailable("the node is shutting down"))?))
    }

    async fn read_date(
        &self,
        request: Request<ReadDateRequest>,
    ) -> Result<Response<ReadDateResponse>, Status> {
        Ok(Response::new(self.directory.read_date(request.into_inner()).await))
    }

    async fn admit(&self, request: Request<AdmitRequest>) -> Result<Response<AdmissionsResponse>, Status> {
        Ok(Response::new(self.directory.admit(request.into_inner()).await))
    }

    async fn read_admission(
        &self,
        request: Request<ReadAdmissionRequest>,
    ) -> Result<Response<AdmissionsResponse>, Status> {
        Ok(Response::new(self.directory.read_admission(request.into_inner()).await))
    }

    async fn read_claims(
        &self,
        request: Request<ReadClaimsRequest>,
    ) -> Result<Response<ReadClaimsResponse>, Status> {
        let claims = self.directory.read_claims(request.get_ref()).await;
        let read = claims.map_err(|cause| Status::unavailable(format!("{cause:?}")))?;
        let unread = Bucket::all().filter(|bucket| !read.buckets.contains(bucket));
        let unread_buckets = unread.map(|bucket| bucket.number().into()).collect();
        Ok(Response::new(ReadClaimsResponse { claims: read.claims.encode_to_vec(), unread_buckets }))
    }

    async fn forget_entrant(
        &self,
        request: Request<ForgetEntrantRequest>,
    ) -> Result<Response<ForgetEntrantResponse>, Status> {
        let buyer = request.into_inner().buyer.into();
        self.rooms.forget_entrant(&buyer).await.map_err(Status::unavailable)?;
        Ok(Response::new(ForgetEntrantResponse {}))
    }
}
