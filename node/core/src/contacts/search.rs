//! Finds contacts by a typed text.

use earlybird_persistence::{
    ContactPlace, ContactRow, OrderContactFilter, OrderContactKey, OrderContactRow, PAGE_ROWS_MAX, StoreError,
};
use earlybird_proto::names::organiser_of;
use earlybird_text::contacts::email_key;
use earlybird_text::search::BuyerSearch;

use super::Contacts;

const ROWS_PER_READ: usize = 2_000;
/// The contacts that one page looks at.
const SEARCHED_MAX: usize = 50_000;

pub struct ContactFilter {
    pub search: BuyerSearch,
    pub email_key: Option<String>,
    pub organiser: Option<String>,
}

pub struct FoundContact {
    pub contact: ContactRow,
    /// Set for the contact of an order.
    pub key: Option<OrderContactKey>,
    /// Whether it is the payer of a gift, whose recipient has the same key.
    pub is_giver: bool,
}

impl From<ContactRow> for FoundContact {
    fn from(contact: ContactRow) -> Self {
        Self { contact, key: None, is_giver: false }
    }
}

impl FoundContact {
    /// The payer of a gift, and then the holder.
    pub fn list_people(row: OrderContactRow) -> impl Iterator<Item = Self> {
        let organiser = organiser_of(row.key.performance.as_str()).unwrap_or_default().to_owned();
        let people = row.giver.map(|giver| (giver, true)).into_iter().chain([(row.contact, false)]);
        people.map(move |(contact, is_giver)| Self {
            contact: ContactRow { organiser: organiser.clone(), ..contact },
            key: Some(row.key.clone()),
            is_giver,
        })
    }

    fn place(&self) -> ContactPlace {
        let of_buyer =
            || ContactPlace { buyer: self.contact.buyer.to_string(), scope: self.contact.organiser.clone() };
        self.key.as_ref().map_or_else(of_buyer, ContactPlace::of_order)
    }

    /// Whether it is the contact of an order, and says nothing that the earlier ones do not.
    #[must_use]
    pub fn adds_nothing_to(&self, earlier: &[Self]) -> bool {
        let ContactRow { buyer, name, email, phone, .. } = &self.contact;
        let covers = |other: &ContactRow| {
            [(name, &other.name), (email, &other.email), (phone, &other.phone)]
                .iter()
                .all(|(own, other)| own.is_empty() || own == other)
        };
        let mut of_buyer =
            earlier.iter().rev().map(|other| &other.contact).take_while(|other| other.buyer == *buyer);
        self.key.is_some() && (covers(&ContactRow::blank(buyer.clone(), "")) || of_buyer.any(covers))
    }
}

pub struct ContactPage {
    pub contacts: Vec<FoundContact>,
    /// The place after which the next page begins.
    pub next: Option<ContactPlace>,
}

impl ContactFilter {
    /// Whether a contact has the organiser and the address, whatever the text.
    #[must_use]
    pub fn allows(&self, row: &ContactRow) -> bool {
        self.organiser.as_ref().is_none_or(|organiser| *organiser == row.organiser)
            && self.email_key.as_ref().is_none_or(|key| *key == email_key(&row.email))
    }

    fn finds(&self, row: &ContactRow) -> bool {
        self.allows(row)
            && (self.search.finds_contact(&row.list_search_keys())
                || self.search.finds_id(row.buyer.as_str()))
    }
}

impl Contacts {
    /// Up to `size` contacts that follow a place.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn search(
        &self,
        filter: &ContactFilter,
        mut after: ContactPlace,
        size: usize,
    ) -> Result<ContactPage, StoreError> {
        let (mut contacts, mut searched, mut last_match) = (Vec::new(), 0, None);
        while searched < SEARCHED_MAX {
            // Most rows repeat the contact of their buyer for an order.
            let count = (3 * searched.max(size)).clamp(1, ROWS_PER_READ);
            let (rows, last) = self.read_after(filter, &after, count).await?;
            for row in rows.into_iter().filter(|row| filter.finds(&row.contact)) {
                let is_new = !row.adds_nothing_to(&contacts);
                // A page does not end between the two people of a gift.
                if is_new && contacts.len() >= size && last_match != Some(row.place()) {
                    return Ok(ContactPage { contacts, next: last_match });
                }
                last_match = Some(row.place());
                contacts.extend(is_new.then_some(row));
            }
            let Some(last) = last else { return Ok(ContactPage { contacts, next: None }) };
            (after, searched) = (last, searched + count);
        }
        Ok(ContactPage { contacts, next: Some(after) })
    }

    /// The next contacts that may match, and their last place unless the list ends with them.
    async fn read_after(
        &self,
        filter: &ContactFilter,
        after: &ContactPlace,
        count: usize,
    ) -> Result<(Vec<FoundContact>, Option<ContactPlace>), StoreError> {
        let email_key = filter.email_key.as_deref();
        if email_key.is_none()
            && let Some(places) = self.store.find_contact_candidates(&filter.search, after, count).await?
        {
            return Ok((self.read_places(&places).await?, places.get(count - 1).cloned()));
        }
        let of_buyers = self.store.list_contacts(email_key, (&after.buyer, &after.scope), count).await?;
        let mut rows: Vec<FoundContact> = of_buyers.into_iter().map(Into::into).collect();
        // The shop of 5f07d615 opens all orders of each buyer that a search by address returns.
        if email_key.is_none() {
            let of_orders =
                self.store.order_contacts(OrderContactFilter::After(&after.to_order_key()), count).await?;
            rows.extend(of_orders.into_iter().flat_map(FoundContact::list_people));
            rows.sort_by_cached_key(FoundContact::place);
        }
        let last = rows.iter().filter(|row| !row.is_giver).nth(count - 1).map(FoundContact::place);
        rows.retain(|row| last.as_ref().is_none_or(|last| row.place() <= *last));
        Ok((rows, last))
    }

    /// `places` must be sorted.
    async fn read_places(&self, places: &[ContactPlace]) -> Result<Vec<FoundContact>, StoreError> {
        let (own, keys): (Vec<_>, Vec<_>) = places
            .iter()
            .map(ContactPlace::to_order_key)
            .partition(|key| key.performance.as_str().is_empty());
        let of_buyers = self.store.contacts_of(&Vec::from_iter(own.into_iter().map(|key| key.buyer))).await?;
        let of_orders = self.store.order_contacts(OrderContactFilter::Keys(&keys), PAGE_ROWS_MAX).await?;
        let of_orders = of_orders.into_iter().flat_map(FoundContact::list_people);
        let mut rows: Vec<FoundContact> = of_buyers.into_iter().map(Into::into).chain(of_orders).collect();
        rows.retain(|row| places.binary_search(&row.place()).is_ok());
        rows.sort_by_cached_key(FoundContact::place);
        Ok(rows)
    }
}
