//! The mail server of a run. It keeps the facts of each letter, and now and then refuses one or loses its answer.

use std::time::Duration;

use async_trait::async_trait;
use earlybird_core::mail::{Letter, LetterSeat, Mailer, RenderedMail, SmtpAnswer, SmtpOutcome};
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::v1::{MailPreview, TicketsPdf};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::dice::Dice;
use crate::settings::Profile;
use crate::world::World;

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SentLetter {
    pub to: String,
    kind: String,
    pub performance: String,
    /// Seats have their labels.
    pub tickets: Vec<String>,
    pub promises_tickets: bool,
    pub seats: Vec<String>,
    pub sent_at: u64,
}

impl SentLetter {
    pub(crate) fn kind(&self) -> Kind {
        Kind::from_str_name(&self.kind).unwrap_or_default()
    }
}

pub(crate) struct MailServer {
    world: World,
    dice: Dice,
    fault_share: f64,
    pub letters: Mutex<Vec<SentLetter>>,
}

pub(crate) fn address_of(buyer: &str) -> String {
    format!("{buyer}@example.com")
}

fn label_seat(LetterSeat { zone, row, number, is_standing }: &LetterSeat) -> String {
    if *is_standing { format!("{zone}, entry {number}") } else { format!("{zone}, row {row}, seat {number}") }
}

impl MailServer {
    pub(crate) fn new(world: &World) -> Self {
        let dice = Dice::new(world, "mail server");
        let fault_share = if Profile::of_world(world).has_faults { dice.pick(&[0.0, 0.1, 0.2]) } else { 0.0 };
        Self { world: world.clone(), dice, fault_share, letters: Mutex::default() }
    }
}

#[async_trait]
impl Mailer for MailServer {
    fn print_tickets(&self, _: &Letter) -> Result<TicketsPdf, String> {
        Err("the simulation has no fonts".into())
    }

    fn preview(&self, _: &Letter) -> Result<MailPreview, String> {
        Err("the simulation has no templates".into())
    }

    fn write_calendar(&self, _: &Letter) -> Result<String, String> {
        Err("the simulation has no templates".into())
    }

    fn render(&self, letter: &Letter) -> Result<RenderedMail, String> {
        let facts = SentLetter {
            to: letter.email.clone(),
            kind: letter.kind.as_str_name().into(),
            performance: letter.performance.clone().unwrap_or_default().id,
            tickets: letter.tickets.iter().map(|ticket| label_seat(&ticket.line.seat)).collect(),
            promises_tickets: letter.reveal_time.is_some(),
            seats: letter.seats.iter().map(label_seat).collect(),
            sent_at: self.world.store_unix_ms().cast_unsigned(),
        };
        let bytes = serde_json::to_vec(&facts).map_err(|error| error.to_string())?;
        Ok(RenderedMail { from: String::new(), to: facts.to, bytes })
    }

    async fn send(&self, mail: &RenderedMail) -> SmtpAnswer {
        tokio::time::sleep(Duration::from_millis(self.dice.between(0..=60))).await;
        let outcome =
            if self.dice.roll(self.fault_share) { SmtpOutcome::Unreachable } else { SmtpOutcome::Accepted };
        if outcome == SmtpOutcome::Accepted || self.dice.roll(0.3) {
            let letter: SentLetter = serde_json::from_slice(&mail.bytes).expect("`render` has written it");
            self.world.note("mail", format_args!("{letter:?}"));
            self.letters.lock().push(letter);
        }
        SmtpAnswer { outcome, text: format!("{outcome:?}") }
    }
}
