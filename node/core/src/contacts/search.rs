//! Finds contacts by a typed text.

use earlybird_persistence::{
    ContactRow, HoldId, OrderContactFilter, OrderContactKey, OrderContactRow, StoreError,
};
use earlybird_proto::names::organiser_of;
use earlybird_text::contacts::email_key;
use earlybird_text::names::{Matching, comparison_key};
use earlybird_text::search::BuyerSearch;

use super::Contacts;

const ROWS_PER_READ: usize = 2_000;
/// A page looks at 50,000 contacts at most.
const READS_MAX: usize = 25;

pub struct ContactFilter {
    pub search: BuyerSearch,
    pub email_key: Option<String>,
    pub organiser: Option<String>,
}

pub struct FoundContact {
    pub contact: ContactRow,
    /// Set for the contact of an order.
    pub key: Option<OrderContactKey>,
}

impl From<ContactRow> for FoundContact {
    fn from(contact: ContactRow) -> Self {
        Self { contact, key: None }
    }
}

impl From<OrderContactRow> for FoundContact {
    fn from(row: OrderContactRow) -> Self {
        let organiser = organiser_of(row.key.performance.as_str()).unwrap_or_default().to_owned();
        Self { contact: ContactRow { organiser, ..row.contact }, key: Some(row.key) }
    }
}

impl FoundContact {
    /// The buyer, and the organiser or the hold. `~` sorts after every organiser, and `!` before the rest of a performance's id.
    fn place(&self) -> (String, String) {
        let of_order = self.key.as_ref().map(|key| format!("~{}!{:020}", key.performance, key.hold.0));
        (self.contact.buyer.to_string(), of_order.unwrap_or_else(|| self.contact.organiser.clone()))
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
    pub next: Option<(String, String)>,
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
            && (self.search.finds_contact(&row.search_text())
                || comparison_key(row.buyer.as_str(), Matching::Search).contains(&self.search.key))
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
        mut after: (String, String),
        size: usize,
    ) -> Result<ContactPage, StoreError> {
        let mut contacts = Vec::new();
        for _ in 0..READS_MAX {
            let rows = self.read_after(filter, &after).await?;
            let last = rows.get(ROWS_PER_READ - 1).map(FoundContact::place);
            for row in rows.into_iter().take(ROWS_PER_READ) {
                if !filter.finds(&row.contact) || row.adds_nothing_to(&contacts) {
                    continue;
                }
                if contacts.len() == size {
                    return Ok(ContactPage { next: contacts.last().map(FoundContact::place), contacts });
                }
                contacts.push(row);
            }
            let Some(last) = last else { return Ok(ContactPage { contacts, next: None }) };
            after = last;
        }
        Ok(ContactPage { contacts, next: Some(after) })
    }

    async fn read_after(
        &self,
        filter: &ContactFilter,
        (buyer, place): &(String, String),
    ) -> Result<Vec<FoundContact>, StoreError> {
        let of_buyers =
            self.store.list_contacts(filter.email_key.as_deref(), (buyer, place), ROWS_PER_READ).await?;
        let mut rows: Vec<FoundContact> = of_buyers.into_iter().map(Into::into).collect();
        // The shop of 5f07d615 opens all orders of each buyer that a search by address returns.
        if filter.email_key.is_none() {
            let (performance, hold) =
                place.strip_prefix('~').and_then(|place| place.split_once('!')).unwrap_or_default();
            let after = OrderContactKey {
                buyer: buyer.as_str().into(),
                performance: performance.into(),
                hold: HoldId(hold.parse().unwrap_or(0)),
            };
            rows.extend(
                self.store
                    .order_contacts(OrderContactFilter::After(&after), ROWS_PER_READ)
                    .await?
                    .into_iter()
                    .map(Into::into),
            );
            rows.sort_by_cached_key(FoundContact::place);
        }
        Ok(rows)
    }
}
