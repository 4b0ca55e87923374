//! The `OrderContacts` service. The rule for access is in the core's `contacts/access.rs`.

mod correct;
pub(super) mod counter;
mod duplicates;
mod find;
mod list;
mod open;
mod set;
mod share;

use earlybird_proto::v1::{self, order_contacts_server::OrderContacts};
use tonic::{Request, Response, Status};

use crate::api::Services;
use crate::api::auth::{Caller, Role};

impl OrderContacts for Services {
    async fn set_order_contact(
        &self,
        request: Request<v1::SetOrderContactRequest>,
    ) -> Result<Response<v1::OrderContact>, Status> {
        Ok(Response::new(self.0.set_order_contact(&admit_shop(&request)?, request.into_inner()).await?))
    }

    async fn get_order_contact(
        &self,
        request: Request<v1::GetOrderContactRequest>,
    ) -> Result<Response<v1::OrderContact>, Status> {
        let caller = Caller::of_request(&request);
        caller.may_read_orders("")?;
        Ok(Response::new(self.0.get_order_contact(&caller, request.into_inner()).await?))
    }

    async fn correct_order_contact(
        &self,
        request: Request<v1::CorrectOrderContactRequest>,
    ) -> Result<Response<v1::CorrectOrderContactResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_role(if request.get_ref().visitor.is_some() { Role::Bff } else { Role::Cashier })?;
        self.0.correct_order_contact(&caller, request.into_inner()).await?;
        Ok(Response::new(v1::CorrectOrderContactResponse {}))
    }

    async fn open_hold(
        &self,
        request: Request<v1::OpenHoldRequest>,
    ) -> Result<Response<v1::OrderContact>, Status> {
        Ok(Response::new(self.0.open_hold(&admit_shop(&request)?, request.into_inner()).await?))
    }

    async fn open_order(
        &self,
        request: Request<v1::OpenOrderRequest>,
    ) -> Result<Response<v1::OrderAccess>, Status> {
        Ok(Response::new(self.0.open_order(&admit_shop(&request)?, request.into_inner()).await?))
    }

    async fn list_visitor_orders(
        &self,
        request: Request<v1::ListVisitorOrdersRequest>,
    ) -> Result<Response<v1::ListVisitorOrdersResponse>, Status> {
        Ok(Response::new(self.0.list_visitor_orders(&admit_shop(&request)?, request.into_inner()).await?))
    }

    async fn send_order_link(
        &self,
        request: Request<v1::SendOrderLinkRequest>,
    ) -> Result<Response<v1::SendOrderLinkResponse>, Status> {
        self.0.send_order_link(&admit_shop(&request)?, request.into_inner()).await?;
        Ok(Response::new(v1::SendOrderLinkResponse {}))
    }

    async fn claim_share(
        &self,
        request: Request<v1::ClaimShareRequest>,
    ) -> Result<Response<v1::ClaimShareResponse>, Status> {
        self.0.claim_share(&admit_shop(&request)?, request.into_inner()).await?;
        Ok(Response::new(v1::ClaimShareResponse {}))
    }

    async fn list_duplicates(
        &self,
        request: Request<v1::ListDuplicatesRequest>,
    ) -> Result<Response<v1::ListDuplicatesResponse>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_admin()?;
        Ok(Response::new(self.0.list_duplicates(&caller, &request.get_ref().parent).await?))
    }

    async fn separate_account(
        &self,
        request: Request<v1::SeparateAccountRequest>,
    ) -> Result<Response<v1::SeparateAccountResponse>, Status> {
        Caller::of_request(&request).require_role(Role::Cashier)?;
        self.0.separate_account(request.into_inner()).await?;
        Ok(Response::new(v1::SeparateAccountResponse {}))
    }
}

fn admit_shop<T>(request: &Request<T>) -> Result<Caller, Status> {
    let caller = Caller::of_request(request);
    caller.require_bff().map(|()| caller)
}
