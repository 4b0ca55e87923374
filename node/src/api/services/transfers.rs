//! The methods of transfers that are more than one command: the mailed link, and reads.

use earlybird_engine::State;
use earlybird_proto::v1;
use earlybird_text::contacts::parse_email;
use tonic::{Request, Status};

use super::order::read_durable_order;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::response::wire_transfer;
use crate::api::wire::{names, validate};

impl Api {
    pub(super) async fn transfer_ticket(
        &self,
        _: &Caller,
        request: Request<v1::TransferTicketRequest>,
    ) -> Result<v1::TicketTransfer, Status> {
        let v1::TransferTicketRequest { order, buyer_id, recipient_email, .. } = request.get_ref().clone();
        let email =
            parse_email(&recipient_email).map_err(|what| Problem::invalid_field("recipient_email", what))?;
        let (id, _) = names::order("order", &order)?;
        if !email.is_empty() {
            self.node.mail.require_on().map_err(Problem::from)?;
            if !self.node.mail.has_transfer_url(id) {
                return Err(Problem::invalid_field(
                    "recipient_email",
                    "needs the node's setting mail.transfer_url",
                )
                .into());
            }
        }
        let response = self.run_mutation(request).await?;
        if !email.is_empty()
            && self.is_link_open(id, &response.token).await.map_err(Problem::after_execution)?
        {
            let queued = self.node.mail.send_transfer_link(id, buyer_id, response.token.clone(), email).await;
            queued.map_err(|error| Problem::from(error).after_execution())?;
        }
        Ok(response)
    }

    /// A retry gets the first answer, also after the link has ended and its sender was erased. It must store nothing then.
    async fn is_link_open(&self, performance: &str, token: &str) -> Result<bool, Problem> {
        let ((order, secret), shard) =
            (validate::transfer_token(token)?, self.find_shard(performance).await?);
        Ok(shard.read_state(|state| state.find_open_transfer(shard.now(), order, &secret).is_ok()))
    }

    pub(super) async fn get_transfer(
        &self,
        caller: &Caller,
        request: v1::GetTransferRequest,
    ) -> Result<v1::TicketTransfer, Problem> {
        let id = caller.see_performance("performance", &request.performance)?;
        let (order, secret) = validate::transfer_token(&request.token)?;
        let shard = self.find_shard(id).await?;
        let find = |state: &State| state.find_open_transfer(shard.now(), order, &secret).cloned();
        let found = self.read_durably(&shard, find).await?;
        let transfer = found.map_err(|rejection| Problem::from_rejection(rejection, &request.performance))?;
        Ok(wire_transfer(&request.performance, &transfer))
    }

    pub(super) async fn list_transfers(
        &self,
        caller: &Caller,
        request: v1::ListTransfersRequest,
    ) -> Result<v1::ListTransfersResponse, Problem> {
        let (id, order) = names::order("order", &request.order)?;
        caller.may_see(id)?;
        let shard = self.find_shard(id).await?;
        caller.may_act_for(&read_durable_order(&self.node, &shard, order).await?.buyer_id)?;
        let list = |state: &State| {
            state
                .open_transfers(shard.now(), order)
                .map(|transfer| wire_transfer(&shard.performance().name, transfer))
                .collect()
        };
        let mut transfers: Vec<v1::TicketTransfer> = self.read_durably(&shard, list).await?;
        for transfer in &mut transfers {
            transfer.undeliverable_email =
                self.node.mail.find_refused_link(id, &transfer.token).await?.unwrap_or_default();
        }
        Ok(v1::ListTransfersResponse { transfers })
    }
}
