//! Finds the contact of an order: its own row, or else the buyer's contact.

use std::collections::{BTreeMap, BTreeSet};

use earlybird_engine::{self as engine, OrderView, SalesChannel};
use earlybird_persistence::{
    AddressRow, BuyerId, ContactRow, HoldId, HolderRows, OrderContactFilter, OrderContactKey,
    OrderContactRow, OrderId, OrderRow, PerformanceId, StoreError,
};
use earlybird_proto::names::organiser_of;
use earlybird_text::buyers::{is_guest_id, is_random_id};
use earlybird_text::contacts::email_key;

use super::{BuyerContacts, Contacts, fill_gaps};
use crate::runtime::clock::Clock;
use crate::runtime::time::to_store;

const HOLDERS_PER_READ: usize = 1_000;

/// The buyer of an order or a hold, a recipient of an order's tickets, or a waiter.
#[derive(Clone)]
pub struct TicketHolder {
    pub key: OrderContactKey,
    /// Set for a recipient.
    pub received_order: Option<OrderId>,
    is_at_counter: bool,
    /// As [`OrderRow::is_paid_at_provider`].
    is_paid_at_provider: bool,
}

impl TicketHolder {
    #[must_use]
    pub fn of_hold(performance: &PerformanceId, hold: engine::HoldId, buyer: &str) -> Self {
        let key =
            OrderContactKey { buyer: buyer.into(), performance: performance.clone(), hold: HoldId(hold.0) };
        Self { key, received_order: None, is_at_counter: false, is_paid_at_provider: false }
    }

    /// For a key with a stored row, which says all that the order could add.
    #[must_use]
    pub fn of_key(key: &OrderContactKey) -> Self {
        Self::of_hold(&key.performance, engine::HoldId(key.hold.0), key.buyer.as_str())
    }

    #[must_use]
    pub fn of_waiter(performance: &PerformanceId, buyer: &str) -> Self {
        Self::of_hold(performance, engine::HoldId(OrderContactKey::WAITLIST.0), buyer)
    }

    /// An applicant has no row of its own. A ballot's id names its organiser as that of a performance does.
    #[must_use]
    pub fn of_applicant(ballot: &str, buyer: &str) -> Self {
        Self::of_hold(&ballot.into(), engine::HoldId(u64::MAX), buyer)
    }

    /// Any other buyer than the order's is a recipient.
    #[must_use]
    pub fn of_order(performance: &PerformanceId, order: &OrderView<'_>, buyer: &str) -> Self {
        let holder = Self::of_hold(performance, order.hold, buyer);
        if *order.buyer.0 != *buyer {
            return Self { received_order: Some(OrderId(order.order.0)), ..holder };
        }
        let is_at_counter = order.origin.is_some_and(|origin| origin.channel() != SalesChannel::Online);
        let is_paid = order.amount_minor > 0 && order.paid_at.is_some() && order.settle_by.is_none();
        Self { is_at_counter, is_paid_at_provider: is_paid && !is_at_counter, ..holder }
    }

    #[must_use]
    pub fn draft_blank_row(&self) -> OrderContactRow {
        OrderContactRow {
            key: self.key.clone(),
            received_order: self.received_order,
            contact: ContactRow::blank(self.key.buyer.clone(), ""),
            giver: None,
            typed_email: String::new(),
            payer: None,
            terms_version: String::new(),
            secret: String::new(),
            corrections: String::new(),
            review_at: None,
            is_disowned: false,
            cleared_fields: BTreeSet::new(),
        }
    }

    /// As [`Self::of_order`].
    #[must_use]
    pub fn of_row(order: &OrderRow, buyer: &str) -> Self {
        let holder = Self::of_hold(&order.performance, engine::HoldId(order.hold.0), buyer);
        if order.buyer.as_str() != buyer {
            return Self { received_order: Some(order.order), ..holder };
        }
        Self {
            is_at_counter: order.details.channel.is_some(),
            is_paid_at_provider: order.is_paid_at_provider(),
            ..holder
        }
    }
}

/// The party that reads a contact.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum ContactReader {
    House,
    /// An organiser can reserve a seat under any member's id, which must not reveal the house's contact.
    Organiser,
}

pub struct HolderContact {
    pub holder: TicketHolder,
    pub own: Option<OrderContactRow>,
    /// The values for mail and tickets.
    pub contact: ContactRow,
    for_organiser: ContactRow,
    /// The account that paid, with the address that it signs in with. None for a guest, and for a stranger at the counter.
    pub account: Option<ContactRow>,
    /// Whether the buyer id stands for a browser or a visit to the counter, and not for a person.
    pub is_anonymous: bool,
}

impl HolderContact {
    #[must_use]
    pub fn show_to(&self, reader: ContactReader) -> &ContactRow {
        if reader == ContactReader::House { &self.contact } else { &self.for_organiser }
    }

    /// The payer of a gift.
    #[must_use]
    pub fn giver(&self) -> Option<&ContactRow> {
        self.own.as_ref()?.giver.as_ref()
    }

    /// The details that the payer has given for themselves.
    #[must_use]
    pub fn payer_contact(&self) -> &ContactRow {
        self.giver().unwrap_or(&self.contact)
    }

    /// Whether it is a gift, or a signed-in visitor has paid it with another address than that of the account.
    #[must_use]
    pub fn is_for_other_person(&self) -> bool {
        let is_typed = self.own.as_ref().is_some_and(|row| row.payer.is_some()) && self.has_own_address();
        self.giver().is_some()
            || is_typed
                && self.account.as_ref().is_some_and(|account| has_other_address(account, &self.contact))
    }

    pub(crate) fn has_own_address(&self) -> bool {
        self.own.as_ref().is_some_and(|row| !row.contact.email.is_empty())
    }

    /// Whether a correction or an erasure has taken the address away. The holder then gets no mail.
    #[must_use]
    pub fn is_address_removed(&self) -> bool {
        self.own.as_ref().is_some_and(has_removed_address)
    }

    /// The payer of a gift, or the account that paid, if the order has another address. A member's contact is the
    /// house's word on where the member's mail goes, but that of any other account may have been overwritten by a gift.
    #[must_use]
    pub fn find_copy_receiver(&self) -> Option<&ContactRow> {
        if let Some(giver) = self.giver() {
            return Some(giver).filter(|giver| !giver.email.is_empty());
        }
        // Nobody has signed in for this order, so the account's address may be the wrong one that was corrected.
        let is_doubtful =
            self.own.as_ref().is_some_and(|row| row.payer.is_none() && !row.corrections.is_empty());
        self.account.as_ref().filter(|account| {
            (is_random_id(account.buyer.as_str()) || self.has_own_address() && !is_doubtful)
                && !self.is_address_removed()
                && self.holder.received_order.is_none()
                && has_other_address(account, &self.contact)
        })
    }

    /// The own row, or a blank one to fill in.
    #[must_use]
    pub fn draft_row(&self) -> OrderContactRow {
        self.own.clone().unwrap_or_else(|| self.holder.draft_blank_row())
    }
}

impl Contacts {
    /// # Errors
    /// The store does not answer.
    pub async fn read_own_row(&self, holder: &TicketHolder) -> Result<Option<OrderContactRow>, StoreError> {
        Ok(self
            .store
            .order_contacts(OrderContactFilter::Keys(std::slice::from_ref(&holder.key)), 1)
            .await?
            .pop())
    }

    /// Stores a row with the present time, and with a secret if it has none. Returns it as it is stored.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn put_own_row(
        &self,
        mut row: OrderContactRow,
        clock: &Clock,
    ) -> Result<OrderContactRow, StoreError> {
        row.stamp(to_store(clock.now()));
        if row.secret.is_empty() {
            row.secret = clock.machine().draw_uuid().simple().to_string();
        }
        self.store.put_order_contact(&row).await?;
        Ok(row)
    }

    pub(crate) async fn disown_checkout(&self, key: &OrderContactKey) -> Result<(), StoreError> {
        self.store.disown_order_contact(key).await
    }

    /// # Errors
    /// The store does not answer.
    pub async fn of_holder(&self, holder: TicketHolder) -> Result<HolderContact, StoreError> {
        Ok(self.of_holders(&[holder]).await?.remove(0))
    }

    /// One contact for each holder, in their order.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn of_holders(&self, holders: &[TicketHolder]) -> Result<Vec<HolderContact>, StoreError> {
        let mut found = Vec::with_capacity(holders.len());
        for holders in holders.chunks(HOLDERS_PER_READ) {
            let HolderRows { own: rows, contacts, addresses } = self.read_holder_rows(holders).await?;
            let contacts = BuyerContacts::from_rows(contacts);
            let (rows, accounts): (BTreeMap<_, _>, _) =
                (rows.iter().map(|row| (&row.key, row)).collect(), index_accounts(&addresses));
            found.extend(
                holders
                    .iter()
                    .map(|holder| resolve(holder, rows.get(&holder.key).copied(), &contacts, &accounts)),
            );
        }
        Ok(found)
    }

    async fn read_holder_rows(&self, holders: &[TicketHolder]) -> Result<HolderRows, StoreError> {
        if let [holder] = holders {
            return self.store.holder_rows(&holder.key).await;
        }
        let keys: Vec<_> = holders.iter().map(|holder| holder.key.clone()).collect();
        let own = self.store.order_contacts(OrderContactFilter::Keys(&keys), keys.len()).await?;
        let payers = own.iter().filter_map(|row| Some(row.payer.as_ref()?.id.clone()));
        let ids =
            Vec::from_iter(keys.into_iter().map(|key| key.buyer).chain(payers).collect::<BTreeSet<_>>());
        let (contacts, addresses) =
            (self.store.contacts_of(&ids).await?, self.store.address_rows(&ids, None).await?);
        Ok(HolderRows { own, contacts, addresses })
    }
}

/// The address of each id that can sign in; empty for an account with only an outside identity.
fn index_accounts(rows: &[AddressRow]) -> BTreeMap<&BuyerId, &str> {
    let mut accounts = BTreeMap::new();
    for row in rows {
        for id in row.former.iter().chain([&row.buyer]) {
            let address = accounts.entry(id).or_default();
            if !row.is_identity() {
                *address = row.email_key.as_str();
            }
        }
    }
    accounts
}

fn resolve(
    holder: &TicketHolder,
    own: Option<&OrderContactRow>,
    contacts: &BuyerContacts,
    accounts: &BTreeMap<&BuyerId, &str>,
) -> HolderContact {
    let (buyer, performance) = (&holder.key.buyer, holder.key.performance.as_str());
    let is_anonymous = is_guest_id(buyer.as_str()) || holder.is_at_counter && !accounts.contains_key(buyer);
    let payer = own.and_then(|row| row.payer.as_ref());
    let account = payer
        .map_or((!is_anonymous).then_some(buyer), |payer| payer.is_account.then_some(&payer.id))
        .map(|id| {
            let email = accounts.get(id).copied().unwrap_or_default().to_owned();
            fill_gaps(
                ContactRow { email, ..ContactRow::blank(id.clone(), "") },
                Some(&contacts.for_performance(id, performance)),
            )
        });
    let mut contact = own.map_or_else(|| ContactRow::blank(buyer.clone(), ""), |row| row.contact.clone());
    let mut for_organiser = contact.clone();
    // A visitor's typed contact is complete if it has an address. The buyer's contact may be another person's.
    let takes_gaps = !own.is_some_and(|row| row.giver.is_some() || has_removed_address(row));
    if payer.is_none() || contact.email.is_empty() && takes_gaps {
        let organiser = organiser_of(performance);
        for_organiser = fill_gaps(for_organiser, contacts.get(buyer, organiser.unwrap_or_default()));
        contact = fill_gaps(
            fill_gaps(contact, payer.and(account.as_ref())),
            Some(&contacts.for_performance(buyer, performance)),
        );
        if organiser.is_none()
            || payer.is_none() && (holder.is_paid_at_provider || is_random_id(buyer.as_str()))
        {
            for_organiser = contact.clone();
        } else if payer.is_none() && !for_organiser.email.is_empty() {
            // The organiser may have chosen this address, so mail to it has nothing of the house's contact.
            contact = for_organiser.clone();
        }
    }
    if let Some(own) = own {
        restore_cleared_fields(&mut contact, own);
        restore_cleared_fields(&mut for_organiser, own);
    }
    HolderContact { holder: holder.clone(), own: own.cloned(), contact, for_organiser, account, is_anonymous }
}

pub(crate) fn has_other_address(account: &ContactRow, person: &ContactRow) -> bool {
    !account.email.is_empty() && email_key(&account.email) != email_key(&person.email)
}

fn has_removed_address(row: &OrderContactRow) -> bool {
    row.contact.email.is_empty() && row.cleared_fields.contains("email")
}

/// Takes back what other contacts have filled into the fields that were emptied on purpose.
fn restore_cleared_fields(filled: &mut ContactRow, own: &OrderContactRow) {
    for (name, field, value) in [
        ("name", &mut filled.name, &own.contact.name),
        ("email", &mut filled.email, &own.contact.email),
        ("phone", &mut filled.phone, &own.contact.phone),
        ("language", &mut filled.language, &own.contact.language),
    ] {
        if own.cleared_fields.contains(name) {
            field.clone_from(value);
        }
    }
}
