//! The `BoxOffice` service.

use earlybird_proto::v1::{self, box_office_server::BoxOffice};
use tonic::{Request, Response, Status};

use crate::api::Services;

impl BoxOffice for Services {
    async fn sell_hold(&self, request: Request<v1::SellHoldRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await
    }

    async fn issue_complimentary(
        &self,
        request: Request<v1::IssueComplimentaryRequest>,
    ) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await
    }
}
