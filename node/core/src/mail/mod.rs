//! Mail to buyers. No sale waits for it: a message is a row in the store, which names its cause and has neither text nor address.
//!
//! ```text
//!  change feed ──feed.rs──► rows ──sender.rs, on the owner of the performance──► compose.rs ──► Letter ──Mailer──► SMTP server
//!  sign_in.rs ────────────►  ▲ └── a row for all ticket holders ──fan_out.rs──┐
//!                            └────────────────────────────────────────────────┘
//! ```
//!
//! The id of a row follows from its cause, so each cause has one row. A sender that dies after the server has accepted a message leaves
//! a lease that ends, and the message is sent again with the same `Message-ID`.

mod addressee;
mod ballot;
mod birthday;
mod code_queue;
mod compose;
mod correction;
mod erasure;
mod error;
mod fan_out;
mod feed;
mod invitation;
mod letter;
mod mailer;
mod order_letter;
mod pace;
mod postponement;
mod refund;
mod requests;
mod reservation;
mod row;
mod sender;
mod server_health;
mod sign_in;
mod sign_in_limits;
mod transfer;
mod upkeep;

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{MailBatch, MailRow, MailingStore, StoreError};
use ring::hmac;
use tokio::sync::Semaphore;

pub use correction::BY_CORRECTION;
pub use error::MailError;
pub use letter::{
    BallotNews, Letter, LetterAccount, LetterLine, LetterLink, LetterListing, LetterOrder, LetterPerformance,
    LetterRefund, LetterSeat, LetterSeller, LetterTicket,
};
pub use mailer::{Mailer, RenderedMail, SmtpAnswer, SmtpOutcome};
pub use row::{is_for_giver_address, is_for_order_address};
pub use sender::MAIL_OUTCOMES;
pub use sign_in::{RequestedCode, SignInScope};

use crate::catalog::Catalog;
use crate::changes::Changes;
use crate::config::MailConfig;
use crate::contacts::Contacts;
use crate::payments::RateQueue;
use crate::runtime::clock::Clock;
use crate::sale::directory::Directory;
use crate::shows::Shows;
use crate::tickets::TicketKeys;

/// How often a node without mail settings looks whether another node has turned mail on.
const LOOK_FOR_MAIL_EVERY: Duration = Duration::from_secs(30);

pub(crate) struct MailParts {
    pub config: MailConfig,
    pub mailer: Option<Arc<dyn Mailer>>,
    pub store: Arc<dyn MailingStore>,
    pub clock: Arc<Clock>,
    pub catalog: Arc<Catalog>,
    pub shows: Arc<Shows>,
    pub changes: Arc<Changes>,
    pub contacts: Arc<Contacts>,
    pub directory: Arc<Directory>,
    pub ticket_keys: Arc<TicketKeys>,
}

pub struct Mail {
    parts: MailParts,
    /// One permit for each batch that is being sent. A drain closes it.
    connections: Arc<Semaphore>,
    server_health: server_health::ServerHealth,
    sign_in_key: hmac::Key,
    code_budgets: sign_in_limits::CodeBudgets,
    code_queue: code_queue::CodeQueue,
}

impl Mail {
    pub(crate) fn new(parts: MailParts) -> Arc<Self> {
        let interval = Duration::from_secs(60).checked_div(parts.config.messages_per_minute_max as u32);
        Arc::new(Self {
            connections: Arc::new(Semaphore::new(parts.config.connections)),
            server_health: server_health::ServerHealth::new(
                interval.map(|interval| {
                    RateQueue::with_interval("mail".to_owned(), interval, parts.store.clone())
                }),
            ),
            code_queue: code_queue::CodeQueue::new(parts.config.messages_per_minute_max),
            sign_in_key: parts.ticket_keys.derive_key("sign-in codes"),
            code_budgets: sign_in_limits::CodeBudgets::new(parts.config.sign_ins_per_minute_max),
            parts,
        })
    }

    /// The page of a ballot in its organiser's shop; empty without `mail.ballot_url`.
    pub fn write_ballot_url(&self, id: &str) -> String {
        let organiser = earlybird_proto::names::organiser_of(id).unwrap_or_default();
        self.parts.config.sender_of(organiser).ballot_url.replace("{ballot}", id)
    }

    /// Queues and sends mail until it is dropped.
    pub(crate) async fn run(self: Arc<Self>) {
        if let Ok(mailer) = self.require_mailer() {
            futures::join!(self.follow_feed(), self.keep_sending(mailer), self.keep_tidy());
        } else if self.parts.config.enabled {
            // This node may be the one that has to read the feed and report the backlog for the cluster.
            while !self.is_wanted().await.is_ok_and(|is_wanted| is_wanted) {
                tokio::time::sleep(LOOK_FOR_MAIL_EVERY).await;
            }
            futures::join!(self.follow_feed(), self.keep_tidy());
        }
    }

    fn require_mailer(&self) -> Result<&Arc<dyn Mailer>, MailError> {
        self.parts.mailer.as_ref().filter(|_| self.parts.config.is_on()).ok_or(MailError::Off)
    }

    async fn queue(&self, rows: Vec<MailRow>) -> Result<(), StoreError> {
        self.parts.store.queue_mail(&MailBatch { rows, ..MailBatch::default() }).await.map(drop)
    }

    async fn queue_if_wanted(&self, rows: Vec<MailRow>) -> Result<(), StoreError> {
        if rows.is_empty() || !self.is_wanted().await? { Ok(()) } else { self.queue(rows).await }
    }

    /// Runs the work of the mailer at low priority, since a PDF takes milliseconds.
    async fn render<T: Send + 'static>(
        &self,
        letter: Letter,
        work: fn(&dyn Mailer, &Letter) -> Result<T, String>,
    ) -> Result<T, MailError> {
        let mailer = Arc::clone(self.parts.mailer.as_ref().ok_or(MailError::NotBuilt)?);
        let rendered = self
            .parts
            .clock
            .machine()
            .run_low_priority("earlybird-mail", async move { work(&*mailer, &letter) })
            .await;
        rendered.unwrap_or_else(|error| Err(error.to_string())).map_err(MailError::Unrenderable)
    }
}
