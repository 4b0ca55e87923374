//! The tables by which buyers are named and found: contacts, sign-ins and the prefixes of booking references.

use std::collections::BTreeMap;

use async_trait::async_trait;
use earlybird_text::buyers::{is_drawn_id, is_guest_id, is_random_id};
use earlybird_text::contacts::{email_key, mailbox_key};
use earlybird_text::search::BuyerSearch;

use crate::account_changes::AccountSubject;
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, PerformanceId, UnixMillis};
use crate::booking_prefixes::{BookingPrefix, BookingPrefixStore};
use crate::contacts::{ContactRow, ContactStore};
use crate::order_contacts::{OrderContactKey, OrderContactRow};
use crate::orders::OrderRow;
use crate::orders::texts::OrderTexts;
use crate::search::places::ContactPlace;
use crate::search::{IndexWork, SearchStore};
use crate::sign_ins::{AddressRow, SignInRow, SignInStore};

use super::MemoryStore;
use super::pages::{rows_after, take_page};

#[derive(Clone, Default)]
pub(super) struct ContactTables {
    contacts: BTreeMap<(BuyerId, String), ContactRow>,
    erasure_requests: BTreeMap<BuyerId, UnixMillis>,
    prefixes: BTreeMap<PerformanceId, String>,
    pub(super) of_orders: BTreeMap<OrderContactKey, OrderContactRow>,
    addresses: BTreeMap<String, AddressRow>,
    mailboxes: BTreeMap<String, BuyerId>,
    sign_ins: BTreeMap<String, SignInRow>,
    /// The account of each guest id, and since when.
    guests: BTreeMap<BuyerId, (BuyerId, UnixMillis)>,
}

impl ContactTables {
    pub(super) fn list_addresses(&self, ids: &[BuyerId]) -> Vec<AddressRow> {
        let is_wanted = |row: &&AddressRow| row.former.iter().chain([&row.buyer]).any(|id| ids.contains(id));
        self.addresses.values().filter(is_wanted).cloned().collect()
    }

    /// A buyer, and the mailboxes of its addresses.
    pub(super) fn list_subjects(&self, buyer: &BuyerId) -> Vec<AccountSubject> {
        let own = self.addresses.values().filter(|row| row.buyer == *buyer && !row.is_identity());
        let mailboxes = own.map(|row| AccountSubject::of_mailbox(&row.email_key));
        mailboxes.chain([AccountSubject::of_buyer(buyer.as_str())]).collect()
    }

    pub(super) fn of_buyer<'t>(&'t self, buyer: &'t BuyerId) -> impl Iterator<Item = &'t ContactRow> {
        self.contacts
            .range((buyer.clone(), String::new())..)
            .map(|(_, row)| row)
            .take_while(move |row| row.buyer == *buyer)
    }

    pub(super) fn read_order_texts<'t>(
        &'t self,
        is_for_organiser: bool,
        order: &'t OrderRow,
    ) -> OrderTexts<'t> {
        let sees_house =
            !is_for_organiser || is_random_id(order.buyer.as_str()) || order.is_paid_at_provider();
        let own = self
            .of_orders
            .values()
            .filter(|row| {
                row.key.performance == order.performance
                    && row.key.hold == order.hold
                    && row.received_order.is_none_or(|received| received == order.order)
            })
            .flat_map(|row| [&row.contact].into_iter().chain(&row.giver));
        let applies = |row: &&ContactRow| {
            row.organiser.is_empty() && sees_house
                || order.performance.as_str().starts_with(&format!("{}--", row.organiser))
        };
        OrderTexts {
            performance: order.performance.as_str(),
            order: order.order.0,
            ids: [Some(order.buyer.as_str()), order.payment_key.as_deref(), order.reference.as_deref()],
            booking_prefix: self.prefixes.get(&order.performance).map(|prefix| &**prefix),
            contacts: self
                .of_buyer(&order.buyer)
                .filter(applies)
                .chain(own)
                .map(ContactRow::list_search_keys)
                .collect(),
        }
    }

    pub(super) fn forget_buyer(&mut self, buyer: &BuyerId, alias: &BuyerId, now: UnixMillis) {
        let (mut emails, rows): (Vec<_>, Vec<_>) =
            self.addresses.extract_if(.., |_, row| row.buyer == *buyer).unzip();
        for former in rows.into_iter().filter_map(|row| row.former) {
            self.erasure_requests.entry(former).or_insert(now);
        }
        self.addresses.values_mut().for_each(|row| drop(row.former.take_if(|former| former == buyer)));
        self.of_orders.retain(|key, _| key.buyer != *buyer);
        self.guests.retain(|_, (account, _)| account != buyer);
        for OrderContactRow { contact, giver, payer, secret, corrections, typed_email, .. } in
            self.of_orders.values_mut()
        {
            let payer = payer.as_mut().filter(|payer| payer.id == *buyer);
            if let Some(giver) =
                giver.as_mut().filter(|giver| payer.is_some() || emails.contains(&email_key(&giver.email)))
            {
                [&mut giver.name, &mut giver.email, &mut giver.phone].into_iter().for_each(String::clear);
            }
            if payer.is_some() || emails.contains(&email_key(&contact.email)) {
                [&mut contact.name, &mut contact.email, &mut contact.phone, corrections, typed_email]
                    .into_iter()
                    .for_each(String::clear);
                *secret = alias.to_string();
                payer.into_iter().for_each(|payer| payer.id = alias.clone());
            }
        }
        self.contacts
            .retain(|_, row| !(is_guest_id(row.buyer.as_str()) && emails.contains(&email_key(&row.email))));
        emails.extend(
            self.contacts.extract_if(.., |_, row| row.buyer == *buyer).map(|(_, row)| email_key(&row.email)),
        );
        self.sign_ins.retain(|_, row| !emails.contains(&email_key(&row.email)));
        self.mailboxes.retain(|_, first| first != buyer);
        self.erasure_requests.remove(buyer);
    }

    /// The member whose account had this id before an import.
    pub(super) fn find_successor(&self, former: &BuyerId) -> Option<&BuyerId> {
        self.addresses.values().find(|row| row.former.as_ref() == Some(former)).map(|row| &row.buyer)
    }

    fn put_address(&mut self, key: &str, buyer: &BuyerId, generation: u64) {
        let is_drawn = |id: &BuyerId| is_drawn_id(id.as_str());
        let is_replaced =
            |row: &AddressRow| row.buyer == *buyer && row.email_key != key && !row.is_identity();
        let is_lost = |row: &&AddressRow| {
            is_replaced(row) || row.email_key == key && row.buyer != *buyer && !is_drawn(&row.buyer)
        };
        let losers: Vec<BuyerId> =
            self.addresses.values().filter(is_lost).map(|row| row.buyer.clone()).collect();
        for row in self.addresses.values_mut().filter(|row| is_replaced(row)) {
            if let Some(former) = row.former.take() {
                (row.buyer, row.generation) = (former, generation);
            }
        }
        self.addresses
            .retain(|_, row| !(is_replaced(row) || row.is_identity() && losers.contains(&row.buyer)));
        let row = self.addresses.entry(key.to_owned()).or_insert_with(|| new_address(key, buyer, generation));
        let before = std::mem::replace(&mut row.buyer, buyer.clone());
        row.is_chosen &= before == *buyer;
        row.former = Some(before).filter(is_drawn).or(row.former.take()).filter(|former| former != buyer);
    }
}

fn new_address(email_key: &str, buyer: &BuyerId, generation: u64) -> AddressRow {
    AddressRow {
        email_key: email_key.to_owned(),
        buyer: buyer.clone(),
        former: None,
        generation,
        is_separate: false,
        is_chosen: false,
    }
}

#[async_trait]
impl ContactStore for MemoryStore {
    async fn put_contacts(&self, contacts: &[ContactRow]) -> Result<(), StoreError> {
        let rows = contacts.iter().map(|row| ((row.buyer.clone(), row.organiser.clone()), row.clone()));
        self.change("put_contacts", |tables| tables.contacts.contacts.extend(rows)).await
    }

    async fn delete_contact(&self, buyer: &BuyerId, organiser: &str) -> Result<(), StoreError> {
        let key = (buyer.clone(), organiser.to_owned());
        self.change("delete_contact", |tables| drop(tables.contacts.contacts.remove(&key))).await
    }

    async fn contacts_of(&self, buyers: &[BuyerId]) -> Result<Vec<ContactRow>, StoreError> {
        let buyers = std::collections::BTreeSet::from_iter(buyers);
        self.read("contacts_of", |tables, _| {
            Ok(buyers.into_iter().flat_map(|buyer| tables.contacts.of_buyer(buyer)).cloned().collect())
        })
        .await
    }

    async fn list_contacts(
        &self,
        key: Option<&str>,
        (buyer, organiser): (&str, &str),
        limit: usize,
    ) -> Result<Vec<ContactRow>, StoreError> {
        self.read("list_contacts", |tables, _| {
            let after = (buyer.into(), organiser.to_owned());
            let rows = rows_after(&tables.contacts.contacts, Some(&after));
            Ok(take_page(
                rows.filter(|row| key.is_none_or(|key| email_key(&row.email) == key)).cloned(),
                limit,
            ))
        })
        .await
    }

    async fn request_erasure(&self, buyer: &BuyerId, at: UnixMillis) -> Result<UnixMillis, StoreError> {
        self.change("request_erasure", |tables| {
            *tables.contacts.erasure_requests.entry(buyer.clone()).or_insert(at)
        })
        .await
    }

    async fn erasure_requests(
        &self,
        first: &str,
        limit: usize,
    ) -> Result<Vec<(BuyerId, UnixMillis)>, StoreError> {
        self.read("erasure_requests", |tables, _| {
            let rows = tables.contacts.erasure_requests.range(BuyerId::from(first)..);
            Ok(take_page(rows.map(|(buyer, at)| (buyer.clone(), *at)), limit))
        })
        .await
    }

    async fn dismiss_erasure_request(&self, buyer: &BuyerId) -> Result<(), StoreError> {
        self.change("dismiss_erasure_request", |tables| {
            tables.contacts.erasure_requests.retain(|other, _| other != buyer)
        })
        .await
    }
}

#[async_trait]
impl SignInStore for MemoryStore {
    async fn sign_in(&self, id: &str) -> Result<Option<SignInRow>, StoreError> {
        self.read("sign_in", |tables, _| Ok(tables.contacts.sign_ins.get(id).cloned())).await
    }

    async fn put_sign_in(&self, id: &str, row: &SignInRow) -> Result<bool, StoreError> {
        self.change("put_sign_in", |tables| {
            let rows = &mut tables.contacts.sign_ins;
            let is_current = rows.get(id).is_none_or(|stored| stored.revision == row.revision);
            if is_current {
                rows.insert(id.to_owned(), SignInRow { revision: row.revision + 1, ..row.clone() });
            }
            is_current
        })
        .await
    }

    async fn prune_sign_ins(&self, before: UnixMillis, wrong_before: UnixMillis) -> Result<(), StoreError> {
        self.change("prune_sign_ins", |tables| {
            tables.contacts.sign_ins.retain(|_, row| {
                row.issued_at >= before || row.wrong_codes > 0 && row.issued_at >= wrong_before
            })
        })
        .await
    }

    async fn claim_address(&self, email_key: &str, new: &BuyerId) -> Result<BuyerId, StoreError> {
        self.change("claim_address", |tables| {
            tables
                .contacts
                .addresses
                .entry(email_key.to_owned())
                .or_insert_with(|| new_address(email_key, new, 0))
                .buyer
                .clone()
        })
        .await
    }

    async fn put_addresses(
        &self,
        addresses: &[(String, BuyerId)],
        generation: u64,
    ) -> Result<(), StoreError> {
        self.write("put_addresses", |tables, now| {
            addresses.iter().for_each(|(key, buyer)| tables.contacts.put_address(key, buyer, generation));
            tables.account_changes.add(&[AccountSubject::EVERYBODY], now);
            Ok(())
        })
        .await
    }

    async fn address_rows(
        &self,
        ids: &[BuyerId],
        email_key: Option<&str>,
    ) -> Result<Vec<AddressRow>, StoreError> {
        let is_wanted = |row: &&AddressRow| {
            email_key == Some(&row.email_key)
                || row.former.iter().chain([&row.buyer]).any(|id| ids.contains(id))
        };
        self.read("address_rows", |tables, _| {
            Ok(tables.contacts.addresses.values().filter(is_wanted).cloned().collect())
        })
        .await
    }

    async fn rows_of_addresses(&self, email_keys: &[String]) -> Result<Vec<AddressRow>, StoreError> {
        self.read("rows_of_addresses", |tables, _| {
            let keys = std::collections::BTreeSet::from_iter(email_keys);
            Ok(keys.into_iter().filter_map(|key| tables.contacts.addresses.get(key)).cloned().collect())
        })
        .await
    }

    async fn update_account(
        &self,
        buyer: &BuyerId,
        email_key: Option<&str>,
        generation: u64,
    ) -> Result<bool, StoreError> {
        self.write("update_account", |tables, now| {
            let subjects = match email_key {
                Some(_) => tables.contacts.list_subjects(buyer),
                None => vec![AccountSubject::of_buyer(buyer.as_str())],
            };
            let rows = &mut tables.contacts.addresses;
            if let Some(key) = email_key {
                if rows.contains_key(key) {
                    return Ok(false);
                }
                let old: BTreeMap<_, _> =
                    rows.extract_if(.., |_, row| row.buyer == *buyer && !row.is_identity()).collect();
                tables
                    .contacts
                    .sign_ins
                    .retain(|_, row| !old.contains_key(&earlybird_text::contacts::email_key(&row.email)));
                let former = old.into_values().filter_map(|row| row.former).max();
                rows.insert(
                    key.to_owned(),
                    AddressRow { former, is_chosen: true, ..new_address(key, buyer, 0) },
                );
            }
            rows.values_mut().filter(|row| row.buyer == *buyer).for_each(|row| row.generation = generation);
            tables.account_changes.add(&subjects, now);
            Ok(true)
        })
        .await
    }

    async fn addresses_of(&self, buyer: &BuyerId) -> Result<Vec<String>, StoreError> {
        self.read("addresses_of", |tables, _| {
            Ok(tables
                .contacts
                .addresses
                .iter()
                .filter(|(_, row)| row.buyer == *buyer && !row.is_identity())
                .map(|(email, _)| email.clone())
                .collect())
        })
        .await
    }

    async fn mailbox_addresses(&self, wanted: &str, limit: usize) -> Result<Vec<AddressRow>, StoreError> {
        self.read("mailbox_addresses", |tables, _| {
            let mut rows = Vec::from_iter(
                tables.contacts.addresses.values().filter(|row| mailbox_key(&row.email_key) == wanted),
            );
            rows.sort_by_key(|row| row.email_key.chars().count());
            Ok(take_page(rows.into_iter().cloned(), limit))
        })
        .await
    }

    async fn set_separate(&self, email_key: &str, is_separate: bool) -> Result<(), StoreError> {
        self.write("set_separate", |tables, now| {
            tables
                .contacts
                .addresses
                .entry(email_key.to_owned())
                .and_modify(|row| row.is_separate = is_separate);
            tables.account_changes.add(&[AccountSubject::of_mailbox(email_key)], now);
            Ok(())
        })
        .await
    }

    async fn set_chosen(&self, email_key: &str) -> Result<(), StoreError> {
        self.change("set_chosen", |tables| {
            tables.contacts.addresses.entry(email_key.to_owned()).and_modify(|row| row.is_chosen = true);
        })
        .await
    }

    async fn claim_mailbox(&self, mailbox_hash: &str, buyer: &BuyerId) -> Result<(), StoreError> {
        self.change("claim_mailbox", |tables| {
            tables.contacts.mailboxes.entry(mailbox_hash.to_owned()).or_insert_with(|| buyer.clone());
        })
        .await
    }

    async fn first_of_mailbox(&self, mailbox_hash: &str) -> Result<Option<BuyerId>, StoreError> {
        self.read("first_of_mailbox", |tables, _| Ok(tables.contacts.mailboxes.get(mailbox_hash).cloned()))
            .await
    }

    async fn add_guest(&self, buyer: &BuyerId, guest: &BuyerId, at: UnixMillis) -> Result<(), StoreError> {
        self.write("add_guest", |tables, now| {
            tables.contacts.guests.entry(guest.clone()).or_insert_with(|| (buyer.clone(), at));
            tables.account_changes.add(&[AccountSubject::of_buyer(buyer.as_str())], now);
            Ok(())
        })
        .await
    }

    async fn guests_of(&self, buyers: &[BuyerId], limit: usize) -> Result<Vec<BuyerId>, StoreError> {
        self.read("guests_of", |tables, _| {
            let mut guests = Vec::from_iter(
                tables.contacts.guests.iter().filter(|(_, (buyer, _))| buyers.contains(buyer)),
            );
            guests.sort_by_key(|(_, (_, at))| std::cmp::Reverse(*at));
            Ok(take_page(guests.into_iter().map(|(guest, _)| guest.clone()), limit))
        })
        .await
    }
}

#[async_trait]
impl BookingPrefixStore for MemoryStore {
    async fn claim_booking_prefix(
        &self,
        performance: &PerformanceId,
        wanted: &str,
    ) -> Result<Option<BookingPrefix>, StoreError> {
        self.change("claim_booking_prefix", |tables| {
            let prefixes = &mut tables.contacts.prefixes;
            if prefixes.values().all(|prefix| prefix != wanted) {
                prefixes.entry(performance.clone()).or_insert_with(|| wanted.to_owned());
            }
            prefixes
                .get(performance)
                .map(|prefix| BookingPrefix { prefix: prefix.clone(), last_plain_order: 0 })
        })
        .await
    }

    async fn performance_of_booking_prefix(&self, wanted: &str) -> Result<Option<PerformanceId>, StoreError> {
        self.read("performance_of_booking_prefix", |tables, _| {
            Ok(tables
                .contacts
                .prefixes
                .iter()
                .find(|(_, prefix)| *prefix == wanted)
                .map(|(id, _)| id.clone()))
        })
        .await
    }
}

/// Without an index, searches read the rows themselves.
#[async_trait]
impl SearchStore for MemoryStore {
    async fn update_search_index(&self) -> Result<IndexWork, StoreError> {
        Ok(IndexWork::Idle)
    }

    async fn find_contact_candidates(
        &self,
        _: &BuyerSearch,
        _: &ContactPlace,
        _: usize,
    ) -> Result<Option<Vec<ContactPlace>>, StoreError> {
        Ok(None)
    }
}
