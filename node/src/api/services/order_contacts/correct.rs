//! Corrects the contact of an order. The row is written first, which ends the links. Each later step can be repeated, so a retry
//! finishes a correction that a crash has interrupted.

use earlybird_core::contacts::fill_gaps;
use earlybird_core::mail::BY_CORRECTION;
use earlybird_core::runtime::time::to_store;
use earlybird_core::sale::reply::Failure;
use earlybird_engine::{
    Action, Command, Seats, State, Timestamp, TransferRequest, TransferStep, caller_name,
};
use earlybird_persistence::{ContactRow, OrderContactRow};
use earlybird_proto::v1::{self, mail_message::Kind};
use prost::Message as _;
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_64;

use super::correct_details::{DetailsChange, add_record, clear_fields};
use super::find::{OrderHolders, order_not_found};
use super::set::changes_address;
use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::services::contact_fields::{CONTACT_FIELDS, check_details, check_optional_buyer};
use crate::api::services::order::read_durable_order;
use crate::api::wire::{names, validate};

/// In the record of a correction, it stands before the time at which that has voided the codes.
const VOIDED_AT: &str = " voided ";

struct Correction {
    /// An empty field keeps its value, unless `cleared` names it.
    typed: ContactRow,
    cleared: Vec<&'static str>,
    /// The request's id and fingerprint.
    record: String,
    voids_codes: bool,
    is_for_giver: bool,
}

impl Api {
    pub(in crate::api::services) async fn correct_order_contact(
        &self,
        caller: &Caller,
        mut request: v1::CorrectOrderContactRequest,
    ) -> Result<v1::CorrectOrderContactResponse, Problem> {
        caller.require_role(if request.visitor.is_some() { Role::Bff } else { Role::Cashier })?;
        // The performance is loaded before the lock is taken.
        let reservation = names::hold("name", &request.name).ok().filter(|_| request.visitor.is_none());
        let id = match reservation {
            Some((id, _)) => id,
            None => names::order("name", &request.name)?.0,
        };
        let (shard, reservation) =
            (self.find_visible_shard(caller, id).await?, reservation.map(|(_, hold)| hold));
        let request_id =
            Uuid::from_bytes(validate::stored_request_id(&std::mem::take(&mut request.request_id))?.0)
                .to_string();
        let visitor = request.visitor.take();
        let record = format!("{request_id} {:x}", xxh3_64(&request.encode_to_vec()));
        if request.reissue_tickets && request.keep_codes {
            return Err(Problem::invalid_field("keep_codes", "cannot be combined with reissue_tickets"));
        }
        let mask = request.update_mask.filter(|mask| !mask.paths.is_empty());
        let mask = mask.map(|mask| validate::update_mask(Some(mask), &CONTACT_FIELDS)).transpose()?;
        let (mut typed, recipient) = (
            check_details(request.contact.as_ref())?,
            check_optional_buyer("recipient_id", request.recipient_id)?,
        );
        if let Some(paths) = &mask {
            clear_fields(&mut typed, |name| paths.iter().all(|path| path != name));
        }

        let _changing = self.node.contacts.lock_changes().await;
        if let Some(hold) = reservation {
            return self
                .correct_reservation(&shard, hold, DetailsChange { typed, mask, request_id, record })
                .await;
        }
        let holders = self.find_holders(caller, &request.name).await?;
        let (found, order) = (
            holders.choose(recipient.as_ref())?,
            read_durable_order(&self.node, &holders.shard, holders.order).await?,
        );
        // An order that an account has paid for another address has no details of its payer.
        if request.for_payer && found.is_for_other_person() && found.giver().is_none() {
            caller.require_role(Role::Cashier)?;
            return Ok(v1::CorrectOrderContactResponse {});
        }
        let (mut row, giver) = (found.draft_row(), found.giver().filter(|_| request.for_payer));
        let mut is_address_removed = found.is_address_removed();
        match row.corrections.lines().enumerate().find(|(_, line)| line.starts_with(&request_id)) {
            Some((_, line)) if !line.starts_with(&record) => return Err(Problem::request_id_reused()),
            // A later correction has done all steps again.
            Some((1.., _)) => return Ok(v1::CorrectOrderContactResponse {}),
            Some(_) => {}
            None => {
                if visitor.is_some() {
                    let visitor = self.check_visitor(visitor).await?;
                    self.node.contacts.may_open(&visitor, found).then_some(()).ok_or_else(order_not_found)?;
                    if !self.may_correct(&visitor, found, &order)
                        && !self.may_correct_receipt(&visitor, found, &holders)
                    {
                        let message = "only the payer can correct the contact, five times and within 30 minutes; staff can always do it";
                        return Err(Problem::new(Reason::CorrectionNotAllowed, message));
                    }
                }
                let (former, shown) = (giver.unwrap_or(&found.contact), found.show_to(caller.as_reader()));
                let cleared = list_cleared(mask.as_deref(), &typed, giver.unwrap_or(shown));
                let is_replaced = !typed.email.is_empty() && changes_address(former, &typed);
                let loses_address = is_replaced || cleared.contains(&"email");
                if giver.is_none() {
                    is_address_removed = typed.email.is_empty() && (is_address_removed || loses_address);
                }
                // The recipient of an unpaid gift has got no mail.
                let is_unaware = found.giver().is_some() && giver.is_none() && order.pay_time.is_none();
                if is_replaced && !is_unaware {
                    self.node.mail.tell_former_holder(&request_id, former, (&row.key, holders.order)).await?;
                }
                if (loses_address || request.reissue_tickets) && row.received_order.is_none() {
                    submit_all(caller, &holders, |state| list_cancellations(state, &holders)).await?;
                }
                let voids_codes = request.reissue_tickets || loses_address && !request.keep_codes;
                self.correct_counter_contact(found, &typed).await?;
                if loses_address && giver.is_none() {
                    row.typed_email.clear();
                }
                let correction =
                    Correction { typed, cleared, record, voids_codes, is_for_giver: giver.is_some() };
                row = self.apply_correction(row, correction);
                self.node.store.put_order_contact(&row).await?;
            }
        }
        if let Some(voided_at) = find_last_voiding(&row) {
            submit_all(caller, &holders, |state| list_reissues(state, &holders, &row, voided_at))
                .await
                .map_err(Problem::after_execution)?;
        }
        if giver.is_some() && order.state() != v1::order::State::AwaitingDeposit {
            self.node
                .mail
                .send_receipt_again(&format!("{request_id}/payer"), &row.key, holders.order)
                .await?;
            // The recipient needs mail only for new codes.
            if !row.corrections.lines().next().is_some_and(|line| line.contains(VOIDED_AT)) {
                return Ok(v1::CorrectOrderContactResponse {});
            }
        }
        if is_address_removed {
            return Ok(v1::CorrectOrderContactResponse {});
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

    fn apply_correction(&self, mut row: OrderContactRow, correction: Correction) -> OrderContactRow {
        let Correction { typed, cleared, record, voids_codes, is_for_giver } = correction;
        let now = self.node.clock.now();
        let person = row.giver.as_mut().filter(|_| is_for_giver).unwrap_or(&mut row.contact);
        *person = fill_gaps(typed, Some(person));
        clear_fields(person, |name| cleared.contains(&name));
        // The payer's link ends with the payer's address, and the recipient's stays.
        if !is_for_giver {
            row.cleared_fields.extend(cleared.into_iter().map(String::from));
            row.secret = self.node.clock.machine().draw_uuid().simple().to_string();
        }
        row.stamp(to_store(now));
        let record = if voids_codes { format!("{record}{VOIDED_AT}{}", now.0) } else { record };
        OrderContactRow { corrections: add_record(&row.corrections, &record), ..row }
    }
}

/// The fields that the mask names without a value. A caller can remove only what it can see.
fn list_cleared(mask: Option<&[String]>, typed: &ContactRow, shown: &ContactRow) -> Vec<&'static str> {
    let [typed, shown] = [typed, shown].map(|row| [&row.name, &row.email, &row.phone, &row.language]);
    let emptied =
        (0..CONTACT_FIELDS.len()).filter(|&index| typed[index].is_empty() && !shown[index].is_empty());
    let is_named = |name: &&str| mask.unwrap_or_default().iter().any(|path| path == name);
    emptied.map(|index| CONTACT_FIELDS[index]).filter(is_named).collect()
}

/// Every later correction looks for the older codes again, in case this one was interrupted and not retried.
fn find_last_voiding(row: &OrderContactRow) -> Option<Timestamp> {
    row.corrections.lines().find_map(|line| line.split_once(VOIDED_AT)?.1.parse().ok()).map(Timestamp)
}

/// A holder of the stray link may have made these transfers and listings.
fn list_cancellations(state: &State, holders: &OrderHolders) -> Vec<Action> {
    let steps = state
        .open_transfers(holders.shard.now(), holders.order)
        .map(|open| TransferStep::Cancel { secret: open.secret.as_str().into() });
    let order = holders.order;
    steps
        .map(|step| Action::Transfer(Box::new(TransferRequest { buyer: None, order, step })))
        .chain([Action::WithdrawFromResale { buyer: None, order, seats: Seats::new() }])
        .collect()
}

/// Only tickets from before the correction, so that a retry reissues none twice.
fn list_reissues(
    state: &State,
    holders: &OrderHolders,
    row: &OrderContactRow,
    voided_at: Timestamp,
) -> Vec<Action> {
    state
        .list_codes(holders.order)
        .filter(|code| *code.holder.0 == *row.key.buyer.as_str() && code.issued_at < voided_at)
        .map(|code| Action::ReplaceCode { order: holders.order, seat: code.seat })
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
            // The ticket or the transfer has ended meanwhile, or nothing is listed.
            Ok(_) | Err(Failure::Rejected(_)) => {}
            Err(failure) => return Err(Problem::from_failure(failure, &shard.performance().name)),
        }
    }
    Ok(())
}
