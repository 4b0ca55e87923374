//! Corrects the orders that have a buyer's address, when staff or an import replace it. The former address may be a
//! stranger's, who then has the codes.
//!
//! An order with that address in its own contact is corrected before the buyer's contact is stored, so a retry finds
//! those that are left. Any other order keeps using the buyer's contact, and is reissued afterwards. To give it the
//! address would show that to its organiser, and open the order to a sign-in with it.

use std::collections::BTreeSet;

use earlybird_core::catalog::list_current_among;
use earlybird_core::contacts::{AddressChange, HolderContact, TicketHolder};
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{ContactRow, OrderFilter, OrderId, OrderRow, PAGE_ROWS_MAX, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::{self, order_contacts_client::OrderContactsClient};
use earlybird_text::contacts::email_key;
use tonic::{Extensions, Request};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::reissue_job::PendingReissue;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::forwarding::Origin;
use crate::api::owner::PerformanceOwner;
use crate::api::wire::names;

const STATES_WITH_SEATS: [&str; 3] = ["AWAITING_DEPOSIT", "PAID", "REFUNDING"];
/// A date that has started so long ago no longer counts as coming.
const ENTRY_AFTER_START: Millis = Millis(24 * 3_600_000);

/// The corrections that must wait until the buyer's contact has the new address.
#[derive(Default)]
pub(in crate::api::services) struct PendingReissues(Vec<PendingReissue>);

impl Api {
    pub(in crate::api::services) async fn correct_orders_of_buyer(
        &self,
        origin: &Origin,
        AddressChange { former, new }: &AddressChange,
        pending: &mut PendingReissues,
    ) -> Result<(), Problem> {
        // Without mail, no code has gone to the former address, and nothing would deliver the new ones.
        if self.node.mail.require_on().is_err() {
            return Ok(());
        }
        let orders = self.list_coming_orders(&origin.caller, new).await?;
        let holders = Vec::from_iter(orders.iter().map(|row| TicketHolder::of_row(row, new.buyer.as_str())));
        let is_former = |contact: &ContactRow| email_key(&contact.email) == email_key(&former.email);
        for (order, found) in orders.iter().zip(self.node.contacts.of_holders(&holders).await?) {
            let name = format!("{}/orders/{}", names::of_performance(&order.performance), order.order.0);
            let cause = format!("{name} {} {} {}", former.updated_at, former.email, new.email);
            let request_id = Uuid::from_u128(xxh3_128(cause.as_bytes())).to_string();
            let is_retry = found.own.as_ref().is_some_and(|row| row.corrections.starts_with(&request_id));
            let has_own_former = found.own.as_ref().is_some_and(|row| is_former(&row.contact));
            let has_got_codes =
                is_former(&found.contact) || found.find_copy_receiver().is_some_and(is_former);
            let recipient_id = found.holder.received_order.map(|_| new.buyer.to_string()).unwrap_or_default();
            let request =
                v1::CorrectOrderContactRequest { name, request_id, recipient_id, ..Default::default() };
            if has_chosen_address(&found) {
                continue;
            }
            if has_own_former || is_retry {
                let contact = Some(v1::ContactDetails { email: new.email.clone(), ..Default::default() });
                self.correct_at_owner(origin, v1::CorrectOrderContactRequest { contact, ..request }).await?;
            } else if has_got_codes {
                let request = v1::CorrectOrderContactRequest { reissue_tickets: true, ..request };
                pending.0.push(PendingReissue { request, new: new.clone() });
            }
        }
        Ok(())
    }

    /// Runs the write that stores the new addresses, and then the reissues. A retry of the call would find no change
    /// of address, so a job does those that fail or are cut off.
    pub(in crate::api::services) async fn store_and_reissue<T>(
        &self,
        origin: &Origin,
        PendingReissues(pending): PendingReissues,
        write: impl Future<Output = Result<T, StoreError>>,
    ) -> Result<T, Problem> {
        if !pending.is_empty() {
            self.start_reissue_job(&pending).await?;
        }
        let written = write.await?;
        for PendingReissue { request, .. } in pending {
            self.node.clock.machine().pass_failpoint("address-stored");
            if let Err(problem) = self.correct_at_owner(origin, request).await {
                tracing::warn!(why = %problem.message, "a job will void the codes of a former address");
            }
        }
        Ok(written)
    }

    /// The buyer's own orders, and those with tickets that the buyer has received. An organiser's contact applies only
    /// to that organiser's performances.
    async fn list_coming_orders(&self, caller: &Caller, of: &ContactRow) -> Result<Vec<OrderRow>, Problem> {
        let store = &*self.node.store;
        let filter = OrderFilter {
            buyer: Some(of.buyer.clone()),
            states: STATES_WITH_SEATS.to_vec(),
            ..OrderFilter::default()
        };
        let mut orders = Vec::new();
        for order in store.list_orders(&filter, None, PAGE_ROWS_MAX).await?.orders {
            orders.push(order.map_err(StoreError::from)?);
        }
        for tickets in self.list_claims(caller, &of.buyer).await?.received_tickets {
            let (id, order) = names::order("order", &tickets.order)?;
            orders.extend(store.order(&id.into(), OrderId(order.0)).await?);
        }
        let mut dates = BTreeSet::from_iter(orders.iter().map(|order| order.performance.clone()));
        dates.retain(|date| of.organiser.is_empty() || organiser_of(date.as_str()) == Some(&of.organiser));
        let since = Timestamp(self.node.clock.now().0.saturating_sub(ENTRY_AFTER_START.0));
        let coming = list_current_among(store, Some(&dates), since, None, dates.len()).await?;
        orders.retain(|order| coming.iter().any(|(date, _)| date.id == order.performance));
        Ok(orders)
    }

    async fn correct_at_owner(
        &self,
        origin: &Origin,
        message: v1::CorrectOrderContactRequest,
    ) -> Result<(), Problem> {
        let owner = self.find_owner(names::order("name", &message.name)?.0, origin.may_forward, None).await?;
        let PerformanceOwner::Peer(peer) = owner else {
            return self.correct_order_contact(&origin.caller, message).await.map(drop);
        };
        let channel = self.node.cluster.peer_channel(&peer.address).map_err(|_| Problem::between_owners())?;
        let mut client = OrderContactsClient::new(channel);
        let request = Request::from_parts(origin.peer_metadata(), Extensions::new(), message);
        match tokio::time::timeout(self.config.request_timeout, client.correct_order_contact(request)).await {
            Ok(Ok(_)) => Ok(()),
            _ => Err(Problem::owner_lost()),
        }
    }
}

/// Whether a payer in the shop, or the recipient of a transfer, has chosen where the tickets go.
fn has_chosen_address(found: &HolderContact) -> bool {
    let Some(row) = &found.own else { return false };
    row.payer.is_some() || row.received_order.is_some() && !row.contact.email.is_empty()
}
