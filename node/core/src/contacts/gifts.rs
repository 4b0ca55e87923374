//! Finds and erases the recipient of a gift, whose details are stored under the payer's buyer id.

use earlybird_persistence::{
    BuyerId, ContactRow, OrderContactFilter, OrderContactKey, OrderContactRow, PAGE_ROWS_MAX, StoreError,
    UnixMillis,
};
use earlybird_text::contacts::email_key;

use super::Contacts;
use super::guests::ERASED_FIELDS;
use super::holder::TicketHolder;

impl Contacts {
    /// Those of the keys whose contact is the recipient of a gift.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_gifts(&self, keys: &[OrderContactKey]) -> Result<Vec<OrderContactRow>, StoreError> {
        let found = self.of_holders(&Vec::from_iter(keys.iter().map(TicketHolder::of_key))).await?;
        Ok(found
            .into_iter()
            .filter(|found| found.is_for_other_person())
            .filter_map(|found| found.own)
            .collect())
    }

    /// The gifts of a buyer id that go to an address.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn list_gifts(&self, buyer: &BuyerId, email: &str) -> Result<Vec<OrderContactRow>, StoreError> {
        let address = email_key(email);
        if address.is_empty() {
            return Ok(Vec::new());
        }
        let filter = OrderContactFilter::Person { ids: &[], email_key: Some(&address) };
        let mut rows = self.store.order_contacts(filter, PAGE_ROWS_MAX).await?;
        rows.retain(|row| row.key.buyer == *buyer && email_key(&row.contact.email) == address);
        self.find_gifts(&Vec::from_iter(rows.into_iter().map(|row| row.key))).await
    }

    /// Deletes the recipient's details, and ends the links with a new, random `secret`. The payer keeps the orders.
    pub(crate) async fn erase_recipient(
        &self,
        gifts: Vec<OrderContactRow>,
        secret: &str,
        now: UnixMillis,
    ) -> Result<(), StoreError> {
        for row in gifts {
            let erased = OrderContactRow {
                contact: ContactRow { updated_at: now, ..ContactRow::blank(row.key.buyer.clone(), "") },
                typed_email: String::new(),
                secret: secret.to_owned(),
                cleared_fields: ERASED_FIELDS.map(String::from).into(),
                ..row
            };
            self.store.put_order_contact(&erased).await?;
        }
        Ok(())
    }
}
