//! `ClaimShare`: the check of a payment's mailbox, before the payment.

use earlybird_core::payments::ShareQuery;
use earlybird_proto::v1;

use super::find::find_holder_of_hold;
use super::set::find_unpaid_deadline;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

impl Api {
    pub(in crate::api::services) async fn claim_share(
        &self,
        caller: &Caller,
        request: v1::ClaimShareRequest,
    ) -> Result<v1::ClaimShareResponse, Problem> {
        let (id, hold) = names::hold("name", &request.name)?;
        let coupon =
            (!request.coupon.is_empty()).then(|| names::coupon("coupon", &request.coupon)).transpose()?;
        let (shard, visitor) =
            (self.find_visible_shard(caller, id).await?, self.check_visitor(request.visitor).await?);
        find_unpaid_deadline(self, &shard, hold).await?;
        let buyer = find_holder_of_hold(&shard, hold)?.key.buyer;
        let query =
            ShareQuery { coupon, visitor: Some(&visitor), disowns_guest_orders: request.disown_guest_orders };
        self.node.payments.lock_checkout(&shard, hold, buyer.as_str()).await?.check_share(query).await?;
        Ok(v1::ClaimShareResponse {})
    }
}
