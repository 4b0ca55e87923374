//! Corrects the contact of an order. The row is written first, which ends the links. Each later step can be repeated, so a retry
//! finishes a correction that a crash has interrupted.

use earlybird_core::contacts::fill_gaps;
use earlybird_core::mail::BY_CORRECTION;
use earlybird_core::runtime::time::{from_store, to_store};
use earlybird_core::sale::reply::Failure;
use earlybird_engine::{Action, Command, State, TransferRequest, TransferStep, caller_name};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1::{self, mail_message::Kind};
use prost::Message as _;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use super::find::{OrderHolders, order_not_found};
use super::set::changes_address;
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::services::contact_fields::{check_details, check_optional_buyer};
use crate::api::services::order::read_durable_order;
use crate::api::wire::{names, validate};

const REQUESTS_KEPT_MAX: usize = 20;

impl Api {
    pub(in crate::api::services) async fn correct_order_contact(
        &self,
        caller: &Caller,
        mut request: v1::CorrectOrderContactRequest,
    ) -> Result<v1::CorrectOrderContactResponse, Problem> {
        caller.require_role(if request.visitor.is_some() { Role::Bff } else { Role::Cashier })?;
        // The performance is loaded before the lock is taken.
        self.find_visible_shard(caller, names::order("name", &request.name)?.0).await?;
        let request_id =
            Uuid::from_bytes(validate::stored_request_id(&std::mem::take(&mut request.request_id))?.0)
                .to_string();
        let visitor = request.visitor.take();
        let record = format!("{request_id} {:x}", xxh3_64(&request.encode_to_vec()));
        let (typed, recipient) = (
            check_details(request.contact.as_ref())?,
            check_optional_buyer("recipient_id", request.recipient_id)?,
        );

        let _changing = self.node.contacts.lock_changes().await;
        let holders = self.find_holders(caller, &request.name).await?;
        let (found, order) = (
            holders.choose(recipient.as_ref())?,
            read_durable_order(&self.node, &holders.shard, holders.order).await?,
        );
        let mut row = found.draft_row();
        match row.corrections.lines().enumerate().find(|(_, line)| line.starts_with(&request_id)) {
            Some((_, line)) if line != record => return Err(Problem::request_id_reused()),
            // A later correction has done all steps again.
            Some((1.., _)) => return Ok(v1::CorrectOrderContactResponse {}),
            Some(_) => {}
            None => {
                if visitor.is_some() {
                    let visitor = self.check_visitor(visitor).await?;
                    self.node.contacts.may_open(&visitor, found).then_some(()).ok_or_else(order_not_found)?;
                    if !self.may_correct(&visitor, found, &order) {
                        let message = "only the payer can correct the contact, five times and within 30 minutes; staff can always do it";
                        return Err(Problem::new(Reason::CorrectionNotAllowed, message));
                    }
                }
                let is_readdressed = !typed.email.is_empty() && changes_address(found, &typed);
                if is_readdressed {
                    self.node.mail.tell_former_holder(&request_id, found, holders.order).await?;
                }
                if (is_readdressed || request.reissue_tickets) && row.received_order.is_none() {
                    submit_all(caller, &holders, |state| list_cancellations(state, &holders)).await?;
                }
                row = self.apply_correction(row, typed, &record);
                self.node.store.put_order_contact(&row).await?;
            }
        }
        if request.reissue_tickets {
            submit_all(caller, &holders, |state| list_reissues(state, &holders, &row))
                .await
                .map_err(Problem::after_execution)?;
        }
        let kind = match order.state() {
            _ if row.received_order.is_some() => Kind::TransferReceived,
            v1::order::State::AwaitingDeposit => Kind::Deposit,
            _ if order.seats_left.len() > order.transferred_seats.len() => Kind::Confirmation,
            _ => Kind::OrderLink,
        };
        self.node.mail.send_again(&request_id, &row.key, holders.order, kind).await?;
        Ok(v1::CorrectOrderContactResponse {})
    }

    fn apply_correction(&self, row: OrderContactRow, typed: ContactRow, record: &str) -> OrderContactRow {
        let typed =
            ContactRow { buyer: row.key.buyer.clone(), updated_at: to_store(self.node.clock.now()), ..typed };
        let records: Vec<&str> =
            [record].into_iter().chain(row.corrections.lines()).take(REQUESTS_KEPT_MAX).collect();
        OrderContactRow {
            contact: fill_gaps(typed, Some(&row.contact)),
            secret: self.node.clock.machine().draw_uuid().simple().to_string(),
            corrections: records.join("\n"),
            ..row
        }
    }
}

/// A holder of the stray link may have made these transfers.
fn list_cancellations(state: &State, holders: &OrderHolders) -> Vec<Action> {
    let steps = state
        .open_transfers(holders.shard.now(), holders.order)
        .map(|open| TransferStep::Cancel { secret: open.secret.as_str().into() });
    steps
        .map(|step| Action::Transfer(Box::new(TransferRequest { buyer: None, order: holders.order, step })))
        .collect()
}

/// Only tickets from before the correction, so that a retry reissues none twice.
fn list_reissues(state: &State, holders: &OrderHolders, row: &OrderContactRow) -> Vec<Action> {
    let seats = state.order(holders.order).into_iter().flat_map(|order| order.lines.sold_seats());
    let tickets = seats.filter_map(|&seat| state.ticket(seat));
    tickets
        .filter(|ticket| {
            *ticket.buyer.0 == *row.key.buyer.as_str()
                && ticket.issued_at < from_store(row.contact.updated_at)
        })
        .map(|ticket| Action::ReissueTicket { seat: ticket.seat })
        .collect()
}

async fn submit_all(
    caller: &Caller,
    holders: &OrderHolders,
    list: impl FnOnce(&State) -> Vec<Action>,
) -> Result<(), Problem> {
    let (shard, by) = (&holders.shard, caller_name(BY_CORRECTION, caller.subject().unwrap_or("caller")));
    for action in shard.read_state(list) {
        match shard.submit_and_wait(Command { by: by.clone(), ..action.into() }, None).await {
            // The ticket or the transfer has ended meanwhile.
            Ok(_) | Err(Failure::Rejected(_)) => {}
            Err(failure) => return Err(Problem::from_failure(failure, &shard.performance().name)),
        }
    }
    Ok(())
}
