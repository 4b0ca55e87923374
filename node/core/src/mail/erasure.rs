//! Confirms a request for erasure.

use std::collections::BTreeSet;

use earlybird_persistence::{BuyerId, MailRow, PerformanceId, StoreError, UnixMillis};
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::row::{MailDetails, new_row};

/// The message names so many of the performances that delay the erasure.
const TITLES_MAX: usize = 10;

impl Mail {
    /// Each request has one message. Only an account gets it, because a guest id may be several people's.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn confirm_erasure_request(
        &self,
        (buyer, requested_at): (&BuyerId, UnixMillis),
        waits_for: &BTreeSet<PerformanceId>,
    ) -> Result<(), StoreError> {
        let account = self.parts.contacts.find_account(buyer).await?;
        if account.ids[0] != *buyer || account.address().is_none() {
            return Ok(());
        }
        let mut titles = Vec::new();
        for id in waits_for.iter().take(TITLES_MAX) {
            let changes = self.parts.catalog.changes(id, id).await?.pop();
            let changed =
                changes.and_then(|(_, changes)| Some(changes.terms.as_ref()?.display_name.to_string()));
            let created =
                self.parts.catalog.performance(id).await?.map(|info| info.spec.display_name.to_string());
            titles.extend(changed.or(created).filter(|title| !titles.contains(title)));
        }
        let (cause, details) = (format!("erasures/{requested_at}/{buyer}"), MailDetails::WaitsFor(titles));
        let row = new_row(&cause, Kind::ErasureRequested, "", &details, self.parts.clock.now());
        self.queue_if_wanted(vec![MailRow { buyer: buyer.to_string(), ..row }]).await
    }
}
