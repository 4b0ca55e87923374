//! Mail about a changed address or link.

use earlybird_engine::OrderId;
use earlybird_persistence::{ContactRow, MailRow, OrderContactKey, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::error::MailError;
use super::row::{Addressee, MailDetails, new_row};
use crate::contacts::HolderContact;

/// The start of `caused_by` for the reissues of a correction. They get no mail of their own, because the correction sends all tickets.
pub const BY_CORRECTION: &str = "correction";
const LINK_EVERY_MS: u64 = 3_600_000;

impl Mail {
    /// Tells the former addresses of buyers' contacts. A row is its buyer's, so that an erasure deletes the address.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn tell_former_addresses(&self, former: Vec<ContactRow>) -> Result<(), StoreError> {
        let write_row = |ContactRow { buyer, organiser, email, language, updated_at, .. }: ContactRow| {
            let (cause, details) = (
                format!("contacts/{organiser}/{updated_at}/{email}/{buyer}"),
                MailDetails::FormerAddress { email, language },
            );
            MailRow {
                buyer: buyer.to_string(),
                organiser,
                ..new_row(&cause, Kind::AddressChanged, "", &details, self.parts.clock.now())
            }
        };
        self.queue_if_wanted(
            former.into_iter().filter(|contact| !contact.email.is_empty()).map(write_row).collect(),
        )
        .await
    }

    /// Tells the present address of an order that it is being replaced. Each `cause` has one message.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn tell_former_holder(
        &self,
        cause: &str,
        former: &ContactRow,
        of_order: (&OrderContactKey, OrderId),
    ) -> Result<(), StoreError> {
        let ContactRow { email, language, .. } = former.clone();
        if email.is_empty() {
            return Ok(());
        }
        self.queue_for(cause, of_order, Kind::AddressChanged, &MailDetails::FormerAddress { email, language })
            .await
    }

    /// Sends the tickets of an order again. Each `cause` has one message.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn send_again(
        &self,
        cause: &str,
        key: &OrderContactKey,
        order: OrderId,
        kind: Kind,
    ) -> Result<(), StoreError> {
        self.queue_for(cause, (key, order), kind, &MailDetails::None).await
    }

    /// Sends the payer of a gift the receipt again. Each `cause` has one message.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn send_receipt_again(
        &self,
        cause: &str,
        key: &OrderContactKey,
        order: OrderId,
    ) -> Result<(), StoreError> {
        let details = MailDetails::For(Addressee { hold: key.hold.0, is_account: true }, Box::default());
        self.queue_for(cause, (key, order), Kind::Confirmation, &details).await
    }

    /// # Errors
    /// Mail is off, there is no address or no link, or the store does not answer.
    pub async fn send_order_link(&self, found: &HolderContact, order: OrderId) -> Result<(), MailError> {
        self.require_mailer()?;
        let key = &found.holder.key;
        if self
            .parts
            .config
            .sender_of(organiser_of(key.performance.as_str()).unwrap_or_default())
            .order_url
            .is_empty()
        {
            return Err(MailError::Outdated("the node has no setting mail.order_url"));
        }
        if found.contact.email.is_empty() {
            return Err(MailError::Outdated("the order has no address"));
        }
        let cause = format!("{}/{}", self.parts.clock.now().0 / LINK_EVERY_MS, found.contact.email);
        Ok(self.send_again(&cause, key, order, Kind::OrderLink).await?)
    }

    async fn queue_for(
        &self,
        cause: &str,
        (key, order): (&OrderContactKey, OrderId),
        kind: Kind,
        details: &MailDetails,
    ) -> Result<(), StoreError> {
        let cause = format!("{}/{order}/{}/{cause}/{}", key.performance, kind.as_str_name(), key.buyer);
        let row = new_row(&cause, kind, key.performance.as_str(), details, self.parts.clock.now());
        self.queue_if_wanted(vec![MailRow { buyer: key.buyer.to_string(), order: order.0, ..row }]).await
    }
}
