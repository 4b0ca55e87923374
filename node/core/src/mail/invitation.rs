//! The invitation to a staff account.

use earlybird_persistence::MailRow;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::error::MailError;
use super::letter::Letter;
use super::row::{MailDetails, new_row};

impl Mail {
    /// # Errors
    /// Mail is off.
    pub fn require_on(&self) -> Result<(), MailError> {
        self.require_mailer().map(drop)
    }

    /// Queues the one invitation of an account.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn invite(&self, staff: &str, console_url: String, language: String) -> Result<(), MailError> {
        let details = MailDetails::Invitation { staff: staff.to_owned(), console_url, language };
        let row = new_row(&format!("staff/{staff}"), Kind::Invitation, "", &details, self.parts.clock.now());
        Ok(self
            .queue(vec![MailRow { organiser: organiser_of(staff).unwrap_or_default().to_owned(), ..row }])
            .await?)
    }

    pub(super) async fn address_invitation(&self, staff: &str, letter: Letter) -> Result<Letter, MailError> {
        let account = self.parts.store.staff(false).await?.into_iter().find(|account| account.id == staff);
        let account = account.ok_or(MailError::Outdated("the account is removed"))?;
        Ok(Letter { name: account.display_name, email: account.email, role: account.role, ..letter })
    }
}
