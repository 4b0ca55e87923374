//! Tells a customer until when the box office keeps seats.

use earlybird_engine::HoldId;
use earlybird_persistence::{MailRow, StoreError};
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::row::{Addressee, MailDetails, new_row};

impl Mail {
    /// Queues the one message of a long hold.
    ///
    /// A `correction` is the id of the request that sends it again.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn confirm_reservation(
        &self,
        (performance, HoldId(hold)): (&str, HoldId),
        buyer: &str,
        correction: Option<&str>,
    ) -> Result<(), StoreError> {
        let details =
            MailDetails::For(Addressee { hold, is_account: false }, Box::new(MailDetails::Hold(hold)));
        let row = new_row(
            &format!("{performance}/holds/{hold}{}", correction.unwrap_or_default()),
            Kind::Reservation,
            performance,
            &details,
            self.parts.clock.now(),
        );
        self.queue_if_wanted(vec![MailRow { buyer: buyer.to_owned(), ..row }]).await
    }
}
