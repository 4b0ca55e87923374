//! Queues mail from the change feed. One node reads it, and writes the rows in the transaction that moves its cursor.

use std::time::Duration;

use earlybird_cluster::bucket_of;
use earlybird_engine::{Terms, Timestamp};
use earlybird_persistence::{Bucket, MailBatch, MailRow, OrderId, PerformanceId, StoreError};
use earlybird_proto::time::unix_ms;
use earlybird_proto::v1::Change;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::mail_message::Kind;
use prost::Message as _;
use tokio::time::{Instant, sleep};

use super::Mail;
use super::correction::BY_CORRECTION;
use super::row::{MailDetails, Urgency, new_row, queue_of};
use crate::changes::{BY_TRANSFER, ChangeBatch, ChangeFilter, ChangesError, parse_change_id};
use crate::runtime::time::to_store;

const TYPES: [Type; 17] = [
    Type::AwaitingDeposit,
    Type::Cancelled,
    Type::Declined,
    Type::Exchanged,
    Type::Listed,
    Type::ListingEnded,
    Type::Offered,
    Type::Paid,
    Type::RefundFailed,
    Type::Refunded,
    Type::Refunding,
    Type::Resold,
    Type::TicketReissued,
    Type::TransferReturned,
    Type::Transferred,
    Type::Updated,
    Type::Waiting,
];
/// Each poll costs three statements, whatever the crowd.
const POLL_EVERY: Duration = Duration::from_millis(250);
const RETRY_AFTER: Duration = Duration::from_secs(1);
/// The cursor is saved this often while no change needs mail.
const SAVE_EVERY: Duration = Duration::from_secs(30);

impl Mail {
    /// Whether this node reads the feed and tidies the queue.
    pub(super) fn is_postmaster(&self) -> bool {
        Bucket::new(bucket_of("mail")).is_some_and(|bucket| self.parts.directory.serves_bucket(bucket))
    }

    /// Fixes the position in the change feed, so that every sale after the node's start gets its mail. Only
    /// `mail.enabled = false` deletes that position, so that turning mail on again sends nothing for the past.
    pub(crate) async fn fix_cursor(&self) -> Result<(), StoreError> {
        if self.parts.config.is_on() {
            self.read_cursor().await?;
        } else if self.parts.store.mail_cursor().await?.is_some() {
            if self.parts.config.enabled {
                tracing::warn!(
                    "mail.smtp_url is not set, so this node's mail waits; set it, or set mail.enabled = false"
                );
            } else {
                self.parts.store.delete_mail_cursor().await?;
            }
        }
        Ok(())
    }

    /// Whether messages are queued. A node without its settings queues them too, if the database has had mail.
    pub(crate) async fn is_wanted(&self) -> Result<bool, StoreError> {
        Ok(self.require_mailer().is_ok()
            || self.parts.config.enabled && self.parts.store.mail_cursor().await?.is_some())
    }

    /// The stored cursor. A node with mail stores the first one, which stands at the present.
    async fn read_cursor(&self) -> Result<Option<String>, StoreError> {
        loop {
            let cursor = self.parts.store.mail_cursor().await?;
            if cursor.is_some() || !self.parts.config.is_on() {
                return Ok(cursor);
            }
            self.move_cursor_to_now(String::new()).await?;
        }
    }

    async fn move_cursor_to_now(&self, old: String) -> Result<(), StoreError> {
        let cursor = Some((old, self.parts.changes.cursor_of_now().await?));
        self.parts.store.queue_mail(&MailBatch { cursor, ..MailBatch::default() }).await.map(drop)
    }

    pub(super) async fn follow_feed(&self) {
        loop {
            if self.is_postmaster()
                && let Err(error) = self.read_feed().await
            {
                tracing::warn!(%error, "mail is not queued for the moment");
            }
            sleep(RETRY_AFTER).await;
        }
    }

    /// Returns when another node reads the feed.
    async fn read_feed(&self) -> Result<(), ChangesError> {
        let Some(mut saved) = self.read_cursor().await? else { return Ok(()) };
        let filter = ChangeFilter { types: TYPES.to_vec(), ..ChangeFilter::default() };
        let mut reader = match self.parts.changes.follow_for_node(&saved, filter).await {
            Err(error @ (ChangesError::Lost | ChangesError::Cursor(_))) => {
                tracing::error!(%error, "the cursor of mail is invalid; mail is queued from now on");
                return Ok(self.move_cursor_to_now(saved).await?);
            }
            reader => reader?,
        };
        reader.poll_every(POLL_EVERY);
        let mut saved_at = Instant::now();
        while let Some(ChangeBatch { changes, cursor }) =
            reader.next().await?.filter(|_| self.is_postmaster())
        {
            let mut batch =
                MailBatch { cursor: Some((saved.clone(), cursor.clone())), ..MailBatch::default() };
            for change in changes.into_iter().filter_map(|change| Change::decode(change).ok()) {
                match self.add_change(&change, &mut batch).await {
                    Err(error @ ChangesError::Store(StoreError::Unavailable { .. })) => return Err(error),
                    Err(error) => {
                        metrics::counter!("earlybird_mail_warnings_total").increment(1);
                        tracing::error!(%error, change = change.id, "a change gets no mail");
                    }
                    Ok(()) => {}
                }
            }
            if batch.rows.is_empty() && batch.waiters.is_empty() && saved_at.elapsed() < SAVE_EVERY {
                continue;
            }
            if !self.parts.store.queue_mail(&batch).await? {
                break;
            }
            (saved, saved_at) = (cursor, Instant::now());
        }
        Ok(())
    }

    async fn add_change(&self, change: &Change, batch: &mut MailBatch) -> Result<(), ChangesError> {
        let Some((performance, (entry, _))) = parse_change_id(&change.id) else { return Ok(()) };
        let number_in =
            |name: &str| name.rsplit('/').next().and_then(|number| number.parse().ok()).unwrap_or(0);
        let (mut buyer, order) = (change.buyer_id.clone(), number_in(&change.order));
        let changed_at = Timestamp(change.change_time.as_ref().map_or(0, unix_ms));
        let seats = || MailDetails::Seats(change.seats.clone());
        let (kind, details) = match change.r#type() {
            Type::Paid => (Kind::Confirmation, MailDetails::None),
            Type::Exchanged => (Kind::Exchange, seats()),
            Type::TicketReissued
                if change.reason == BY_TRANSFER || change.caused_by.starts_with(BY_CORRECTION) =>
            {
                return Ok(());
            }
            Type::TicketReissued => (Kind::Reissue, seats()),
            Type::Listed => (Kind::Listed, seats()),
            Type::ListingEnded => (Kind::ListingEnded, MailDetails::None),
            Type::TransferReturned if !change.reason.is_empty() => (Kind::TransferVoid, seats()),
            Type::Transferred | Type::TransferReturned => {
                let Some(row) = self.parts.store.order(&performance, OrderId(order)).await? else {
                    return Ok(());
                };
                let holder = std::mem::replace(&mut buyer, row.buyer.to_string());
                let ((kind, details), for_payer) = if change.r#type() == Type::TransferReturned {
                    ((Kind::TransferVoid, seats()), (Kind::TransferReturned, MailDetails::None))
                } else {
                    ((Kind::TransferReceived, MailDetails::None), (Kind::TransferAccepted, seats()))
                };
                let for_holder = new_row(
                    &format!("{}/holder", change.id),
                    kind,
                    performance.as_str(),
                    &details,
                    changed_at,
                );
                batch.rows.push(MailRow { buyer: holder, order, ..for_holder });
                for_payer
            }
            Type::Resold | Type::Refunding | Type::RefundFailed => {
                batch.rows.extend(self.write_refund_row((&performance, order), change, changed_at).await?);
                return Ok(());
            }
            Type::Refunded => (Kind::Refund, MailDetails::Refund(change.refund)),
            Type::Offered => (Kind::Offer, MailDetails::Hold(number_in(&change.hold))),
            Type::Cancelled => (Kind::Cancelled, MailDetails::None),
            Type::AwaitingDeposit | Type::Declined => {
                let row = self.parts.store.order(&performance, OrderId(order)).await?;
                let Some(row) = row.filter(|row| row.details.deposit_deadline_ms.is_some()) else {
                    return Ok(());
                };
                buyer = row.buyer.to_string();
                (
                    if change.r#type() == Type::Declined { Kind::DepositExpired } else { Kind::Deposit },
                    MailDetails::None,
                )
            }
            Type::Updated => match self.handle_update(&performance, entry).await? {
                Some(details) => (Kind::Postponed, details),
                None => return Ok(()),
            },
            Type::Waiting => {
                batch.waiters.push((buyer.into(), performance));
                return Ok(());
            }
            _ => return Err(ChangesError::Damaged("its row of the journal is damaged".into())),
        };
        batch.rows.push(MailRow {
            buyer,
            order,
            ..new_row(&change.id, kind, performance.as_str(), &details, changed_at)
        });
        Ok(())
    }

    /// Lets waiting tickets find their new time. Returns the details of a message if there is a new start.
    async fn handle_update(
        &self,
        performance: &PerformanceId,
        entry: u64,
    ) -> Result<Option<MailDetails>, ChangesError> {
        let Some([old, new]) = self.parts.changes.read_update(performance, entry).await? else {
            return Ok(None);
        };
        let reveal_of = |terms: &Terms| (terms.start_time, terms.settings.reveal_before_start());
        if reveal_of(&old) != reveal_of(&new) {
            let (id, now) = (performance.as_str(), to_store(self.parts.clock.now()));
            self.parts
                .store
                .wake_mail(queue_of(Urgency::Bulk, id), id, Kind::Tickets.as_str_name(), now)
                .await?;
        }
        let (old, new) = (old.start_time, new.start_time);
        Ok((new.is_some() && old != new).then_some(MailDetails::NewStart { old, new }))
    }
}
