//! Finds contacts by a typed text.

use earlybird_persistence::{ContactRow, StoreError};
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

pub struct ContactPage {
    pub contacts: Vec<ContactRow>,
    /// The buyer and the organiser after which the next page begins.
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
    /// Up to `size` contacts that follow a buyer and an organiser.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn search(
        &self,
        filter: &ContactFilter,
        mut after: (String, String),
        size: usize,
    ) -> Result<ContactPage, StoreError> {
        let key_of = |row: &ContactRow| (row.buyer.to_string(), row.organiser.clone());
        let mut contacts = Vec::new();
        for _ in 0..READS_MAX {
            let rows = self
                .store
                .list_contacts(filter.email_key.as_deref(), (&after.0, &after.1), ROWS_PER_READ)
                .await?;
            let last = rows.get(ROWS_PER_READ - 1).map(key_of);
            for row in rows.into_iter().filter(|row| filter.finds(row)) {
                if contacts.len() == size {
                    return Ok(ContactPage { next: contacts.last().map(key_of), contacts });
                }
                contacts.push(row);
            }
            let Some(last) = last else { return Ok(ContactPage { contacts, next: None }) };
            after = last;
        }
        Ok(ContactPage { contacts, next: Some(after) })
    }
}
