//! The part of mail that a node is given: templates, fonts and the connection to the SMTP server.

use async_trait::async_trait;
use earlybird_proto::v1::{MailPreview, TicketsPdf};

use super::letter::Letter;

/// A message as it is sent, with the addresses of its envelope.
pub struct RenderedMail {
    pub from: String,
    pub to: String,
    pub bytes: Vec<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SmtpOutcome {
    Accepted,
    /// The server will never take this message.
    Refused,
    /// The recipient is refused for now, as by greylisting or a full mailbox.
    RecipientDeferred,
    /// The message is refused for now, or for a cause that the operator can remove.
    Deferred,
    /// The server takes fewer messages in this time.
    Throttled,
    /// No message can be sent at present. The server may have accepted this one.
    Unreachable,
}

pub struct SmtpAnswer {
    pub outcome: SmtpOutcome,
    /// The server's words without addresses, or the cause of its silence.
    pub text: String,
}

/// The methods that render are pure functions, and take milliseconds. Their errors are texts for the operator.
#[async_trait]
pub trait Mailer: Send + Sync {
    fn print_tickets(&self, letter: &Letter) -> Result<TicketsPdf, String>;

    fn preview(&self, letter: &Letter) -> Result<MailPreview, String>;

    /// # Errors
    /// A built-in template fails.
    fn write_calendar(&self, letter: &Letter) -> Result<String, String>;

    fn render(&self, letter: &Letter) -> Result<RenderedMail, String>;

    /// Returns within `mail.timeout`.
    async fn send(&self, mail: &RenderedMail) -> SmtpAnswer;
}
