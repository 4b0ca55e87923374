//! The texts by which a search finds an order.

use earlybird_text::search::{BuyerSearch, list_contact_keys, search_key};

/// No field of a contact has a control character.
const SEPARATOR: char = '\u{1f}';

pub(crate) struct OrderTexts<'r> {
    pub(crate) performance: &'r str,
    pub(crate) order: u64,
    /// The buyer, the payment key and the reference.
    pub(crate) ids: [Option<&'r str>; 3],
    pub(crate) booking_prefix: Option<&'r str>,
    /// The search keys of each contact.
    pub(crate) contacts: Vec<Vec<String>>,
}

impl OrderTexts<'_> {
    pub(crate) fn is_found_by(&self, search: &BuyerSearch) -> bool {
        let is_in_reference =
            |(prefix, part): (&str, &str)| format!("{prefix}-{}", self.order).to_lowercase().contains(part);
        self.contacts.iter().any(|keys| search.finds_contact(keys))
            || self.ids.into_iter().flatten().chain([self.performance]).any(|id| search.finds_id(id))
            || self.booking_prefix.zip(search.reference_part()).is_some_and(is_in_reference)
    }

    /// The performance stands in for the booking prefix, which it may get later.
    pub(crate) fn into_search_keys(self) -> impl Iterator<Item = String> {
        let ids = self.ids.into_iter().flatten().map(search_key);
        ids.chain([format!("{}-{}", self.performance, self.order)]).chain(self.contacts.into_iter().flatten())
    }
}

/// The columns `contacts` and `prefix`, for a statement that reads `orders`.
pub(crate) fn write_text_columns(is_for_house: bool) -> String {
    format!(
        include_str!("../../sql/shared/contacts_of_order.sql"),
        separator = SEPARATOR,
        is_for_house = is_for_house
    )
}

pub(crate) fn read_contacts_column(column: &str) -> Vec<Vec<String>> {
    let fields: Vec<&str> = column.split(SEPARATOR).collect();
    fields.as_chunks().0.iter().map(|[name, email, phone]| list_contact_keys(name, email, phone)).collect()
}
