//! The calls of administrators: preview, resend, announce and test.

use earlybird_persistence::{MailRow, PerformanceId, RequestId};
use earlybird_proto::v1::MailPreview;
use earlybird_proto::v1::mail_message::Kind;
use uuid::Uuid;

use super::Mail;
use super::error::MailError;
use super::letter::{Letter, MASK};
use super::mailer::SmtpAnswer;
use super::row::{MailDetails, kind_of, new_row};
use crate::contacts::ContactReader;

impl Mail {
    /// # Errors
    /// Mail is off, or the message cannot be sent now.
    pub async fn preview(&self, row: &MailRow, reader: ContactReader) -> Result<MailPreview, MailError> {
        self.require_mailer()?;
        let mut letter = self.compose(row, reader).await?;
        let of_link = letter.link.iter_mut().flat_map(|link| [&mut link.key, &mut link.secret]);
        for secret in of_link
            .chain([&mut letter.sign_in_code, &mut letter.transfer_token])
            .filter(|secret| !secret.is_empty())
        {
            MASK.clone_into(secret);
        }
        self.render(letter, |mailer, letter| mailer.preview(letter)).await
    }

    /// Queues a copy of a message, and returns it as it was queued.
    ///
    /// # Errors
    /// Mail is off, the message has a sign-in code, or the request id was used for another message.
    pub async fn resend(&self, original: MailRow, request: RequestId) -> Result<MailRow, MailError> {
        if kind_of(&original) == Kind::SignIn {
            return Err(MailError::Outdated("a sign-in code is not sent again; request a new one"));
        }
        let copy = self.row_of_request(
            request,
            kind_of(&original),
            &original.performance,
            &MailDetails::read(&original)?,
        );
        self.queue_once(MailRow { buyer: original.buyer, order: original.order, ..copy }).await
    }

    /// Queues a text for all ticket holders, and returns it as it was queued.
    ///
    /// # Errors
    /// Mail is off, or the request id was used for another message.
    pub async fn announce(
        &self,
        performance: &PerformanceId,
        subject: String,
        text: String,
        request: RequestId,
    ) -> Result<MailRow, MailError> {
        let details = MailDetails::Announcement { subject, text };
        self.queue_once(self.row_of_request(request, Kind::Announcement, performance.as_str(), &details))
            .await
    }

    /// # Errors
    /// Mail is off, or the message cannot be written.
    pub async fn send_test(
        &self,
        email: String,
        language: String,
        organiser: String,
    ) -> Result<SmtpAnswer, MailError> {
        let (mailer, clock) = (self.require_mailer()?, &self.parts.clock);
        let id = clock.machine().draw_uuid().simple().to_string();
        let letter = Letter {
            seller: self.describe_seller(&organiser).await?,
            id,
            organiser,
            email,
            language,
            ..Letter::sample(Kind::Test, clock.now().0)
        };
        Ok(mailer.send(&self.render(letter, |mailer, letter| mailer.render(letter)).await?).await)
    }

    fn row_of_request(
        &self,
        request: RequestId,
        kind: Kind,
        performance: &str,
        details: &MailDetails,
    ) -> MailRow {
        new_row(&Uuid::from_bytes(request.0).to_string(), kind, performance, details, self.parts.clock.now())
    }

    async fn queue_once(&self, row: MailRow) -> Result<MailRow, MailError> {
        self.require_mailer()?;
        self.queue(vec![row.clone()]).await?;
        let stored = self.parts.store.mail(&row.id).await?.ok_or(MailError::NotFound)?;
        let mut first = MailRow { created_at: stored.created_at, ..row };
        (first.progress.ready_at, first.progress.due_at) = (stored.created_at, stored.created_at);
        let is_same = first == MailRow { progress: first.progress.clone(), ..stored };
        if is_same { Ok(first) } else { Err(MailError::RequestIdReused) }
    }
}
