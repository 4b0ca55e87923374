//! Mail about transfers: the link, and copies for the holders of an order's tickets.

use std::collections::BTreeMap;

use earlybird_engine::OrderId;
use earlybird_persistence::{BuyerId, MailBatch, MailRow, MailState, PerformanceId, StoreError};
use earlybird_proto::names::{organiser_of, parse_transfer_token};
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::error::MailError;
use super::row::{MailDetails, id_of, kind_of, new_row};

impl Mail {
    /// Whether a link can be mailed for this performance.
    #[must_use]
    pub fn has_transfer_url(&self, performance: &str) -> bool {
        !self.parts.config.sender_of(organiser_of(performance).unwrap_or_default()).transfer_url.is_empty()
    }

    /// Queues the one message with a transfer's link. The row is its sender's, so that the sender's erasure deletes the address.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn send_transfer_link(
        &self,
        performance: &str,
        sender: String,
        token: String,
        email: String,
    ) -> Result<(), StoreError> {
        let (cause, order) = (
            format!("{performance}/transfers/{token}"),
            parse_transfer_token(&token).map_or(0, |(order, _)| order),
        );
        let details = MailDetails::TransferLink { token, email };
        let row = new_row(&cause, Kind::TransferOffered, performance, &details, self.parts.clock.now());
        self.queue(vec![MailRow { buyer: sender, order, ..row }]).await
    }

    /// The address to which a transfer's link was mailed, if the mail server has refused it.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_refused_link(
        &self,
        performance: &str,
        token: &str,
    ) -> Result<Option<String>, StoreError> {
        let row = self.parts.store.mail(&id_of(&format!("{performance}/transfers/{token}"))).await?;
        let Some(row) = row.filter(|row| row.progress.state == MailState::Failed) else { return Ok(None) };
        Ok(match MailDetails::read(&row)? {
            MailDetails::TransferLink { email, .. } => Some(email),
            _ => None,
        })
    }

    /// Lets a recipient's account find a performance in which they have no order, also while it is not in memory.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn remember_recipient(
        &self,
        buyer: BuyerId,
        performance: PerformanceId,
    ) -> Result<(), StoreError> {
        self.parts
            .store
            .queue_mail(&MailBatch { waiters: vec![(buyer, performance)], ..MailBatch::default() })
            .await
            .map(drop)
    }

    /// Copies a message about seats for their recipients. A recipient hears of a refund only that the tickets have ended.
    pub(super) async fn copy_for_recipients(&self, row: &MailRow) -> Result<(), MailError> {
        let (kind, seats) = match (kind_of(row), MailDetails::read(row)?) {
            (kind @ (Kind::Exchange | Kind::Reissue | Kind::RefundFailed), MailDetails::Seats(seats)) => {
                (kind, seats)
            }
            (Kind::RefundOwed, MailDetails::Seats(seats)) => (Kind::TransferVoid, seats),
            _ => return Ok(()),
        };
        let mut holders = BTreeMap::<String, Vec<u32>>::new();
        self.find_shard(row).await?.read_state(|state| {
            let is_payers = state.order(OrderId(row.order)).is_some_and(|order| *order.buyer.0 == *row.buyer);
            for (seat, holder) in state.recipients_of(OrderId(row.order)).filter(|_| is_payers) {
                if seats.contains(&seat.0) && (kind != Kind::TransferVoid || state.ticket(seat).is_none()) {
                    holders.entry(holder.0.to_string()).or_default().push(seat.0);
                }
            }
        });
        let copy = |(buyer, seats): (String, Vec<u32>)| {
            let copy = new_row(
                &format!("{}/{buyer}", row.id),
                kind,
                &row.performance,
                &MailDetails::Seats(seats),
                self.parts.clock.now(),
            );
            MailRow { buyer, order: row.order, ..copy }
        };
        if !holders.is_empty() {
            self.queue(holders.into_iter().map(copy).collect()).await?;
        }
        Ok(())
    }
}
