//! The report of orders and applications that may be one person's, and staff's verdict that an account is not.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_core::contacts::{ContactReader, HolderContact, TicketHolder};
use earlybird_engine::OrderId;
use earlybird_persistence::{OrderFilter, PerformanceId};
use earlybird_proto::v1;
use earlybird_text::contacts::mailbox_key;
use earlybird_text::phones::phone_key;
use xxhash_rust::xxh3::xxh3_64;

use crate::api::Api;
use crate::api::auth::{Caller, Role};
use crate::api::errors::{Problem, Reason};
use crate::api::services::ballots::see_ballot;
use crate::api::services::contact_fields::{check_buyer, wire_details};
use crate::api::wire::names;

const ROWS_PER_READ: usize = 1_000;
const LISTED_MAX: usize = 5_000;

/// An order, or without one an application.
struct Purchase {
    holder: TicketHolder,
    order: Option<OrderId>,
    seats: u32,
}

impl Api {
    /// Reads the contacts twice, so that it keeps only hashes of those that it does not list.
    pub(in crate::api::services) async fn list_duplicates(
        &self,
        caller: &Caller,
        request: v1::ListDuplicatesRequest,
    ) -> Result<v1::ListDuplicatesResponse, Problem> {
        let parent = &request.parent;
        let purchases = if parent.starts_with("ballots/") {
            self.read_applicants(see_ballot(caller, "parent", parent)?).await?
        } else {
            let id = caller.see_performance("parent", parent)?;
            self.read_purchasers(id.into()).await?
        };
        let (mut first_buyers, mut shared) = (BTreeMap::new(), BTreeSet::new());
        for purchases in purchases.chunks(ROWS_PER_READ) {
            for entry in self.describe_purchases(caller, parent, purchases).await? {
                let buyer = xxh3_64(entry.buyer_id.as_bytes());
                if *first_buyers.entry(xxh3_64(entry.shared.as_bytes())).or_insert(buyer) != buyer {
                    shared.insert(entry.shared);
                }
            }
        }
        let mut report = v1::ListDuplicatesResponse::default();
        for purchases in purchases.chunks(ROWS_PER_READ) {
            let entries = self.describe_purchases(caller, parent, purchases).await?;
            report.duplicates.extend(entries.into_iter().filter(|entry| shared.contains(&entry.shared)));
            report.duplicates.sort_by(|one, other| one.shared.cmp(&other.shared));
            report.left_out += report.duplicates.len().saturating_sub(LISTED_MAX) as u64;
            report.duplicates.truncate(LISTED_MAX);
        }
        Ok(report)
    }

    async fn read_applicants(&self, ballot: &str) -> Result<Vec<Purchase>, Problem> {
        let (mut purchases, mut after) = (Vec::new(), Some(0));
        while let Some(receipt) = after {
            let page = self.node.ballots.list_applications(ballot, receipt, ROWS_PER_READ).await?;
            after = page.last().map(|last| last.receipt);
            purchases.extend(page.iter().filter(|application| application.seats > 0).map(|application| {
                Purchase {
                    holder: TicketHolder::of_applicant(ballot, &application.buyer_id),
                    order: None,
                    seats: application.seats,
                }
            }));
        }
        Ok(purchases)
    }

    async fn read_purchasers(&self, id: PerformanceId) -> Result<Vec<Purchase>, Problem> {
        if self.node.catalog.performance(&id).await?.is_none() {
            return Err(Problem::new(
                Reason::PerformanceNotFound,
                format!("there is no performance named {id}"),
            ));
        }
        let (filter, mut purchases, mut after) =
            (OrderFilter { performance: Some(id), ..OrderFilter::default() }, Vec::new(), None);
        loop {
            let page = self.node.store.list_orders(&filter, after.as_ref(), ROWS_PER_READ).await?;
            purchases.extend(page.orders.iter().flatten().filter(|order| !order.seats_left.is_empty()).map(
                |order| Purchase {
                    holder: TicketHolder::of_row(order, order.buyer.as_str()),
                    order: Some(OrderId(order.order.0)),
                    seats: order.seats_left.len() as u32,
                },
            ));
            after = page.next;
            if after.is_none() {
                return Ok(purchases);
            }
        }
    }

    /// One entry for each mailbox and phone number of each purchase.
    async fn describe_purchases(
        &self,
        caller: &Caller,
        parent: &str,
        purchases: &[Purchase],
    ) -> Result<Vec<v1::Duplicate>, Problem> {
        let (holders, mut entries) =
            (Vec::from_iter(purchases.iter().map(|purchase| purchase.holder.clone())), Vec::new());
        for (purchase, found) in purchases.iter().zip(self.node.contacts.of_holders(&holders).await?) {
            let payer = found.own.as_ref().and_then(|row| row.payer.as_ref());
            entries.extend(list_keys(&found, caller.as_reader()).into_iter().map(|shared| v1::Duplicate {
                shared,
                order: purchase.order.map(|order| names::of_order(parent, order)).unwrap_or_default(),
                buyer_id: payer.map_or(&found.holder.key.buyer, |payer| &payer.id).to_string(),
                seats: purchase.seats,
                contact: Some(wire_details(found.show_to(caller.as_reader()))),
                disowned: found.own.as_ref().is_some_and(|row| row.is_disowned),
            }));
        }
        Ok(entries)
    }

    pub(in crate::api::services) async fn separate_account(
        &self,
        caller: &Caller,
        request: v1::SeparateAccountRequest,
    ) -> Result<v1::SeparateAccountResponse, Problem> {
        caller.require_role(Role::Cashier)?;
        let (contacts, buyer) = (&self.node.contacts, check_buyer(request.buyer_id)?);
        let account = contacts.find_account(&buyer).await?;
        let address = account
            .address()
            .ok_or_else(|| Problem::invalid_field("buyer_id", "no address signs in as this buyer"))?;
        if !address.is_separate && contacts.find_first_address(&account).await?.is_none() {
            return Err(Problem::invalid_field(
                "buyer_id",
                "is a member or the first account of its mailbox, and so no duplicate",
            ));
        }
        contacts
            .account_changes
            .follow_write(self.node.store.set_separate(&address.email_key, !request.undo))
            .await?;
        Ok(v1::SeparateAccountResponse {})
    }
}

/// An organiser does not learn the address with which the payer signs in.
fn list_keys(found: &HolderContact, reader: ContactReader) -> BTreeSet<String> {
    let (contact, account) = (
        found.giver().unwrap_or(found.show_to(reader)),
        found.account.as_ref().filter(|_| reader == ContactReader::House),
    );
    let mailboxes = account.into_iter().chain([contact]).map(|contact| mailbox_key(&contact.email));
    mailboxes.chain([phone_key(&contact.phone)]).filter(|key| !key.is_empty()).collect()
}
