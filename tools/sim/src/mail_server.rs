//! The mail server of a run. It keeps each letter, and now and then turns one away or loses its answer.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use earlybird_core::mail::{Letter, Mailer, RenderedMail, SmtpAnswer, SmtpOutcome};
use earlybird_proto::v1::{MailPreview, TicketsPdf};
use parking_lot::Mutex;

use crate::dice::Dice;
use crate::letter::SentLetter;
use crate::settings::Profile;
use crate::world::World;

/// The first letter to an address with this start is refused for good. Drills use it.
pub(crate) const REFUSED_ONCE: &str = "refused-";
/// Each deferral costs five seconds, and each throttling slows all mail down, so a run has few.
const DELAYS_MAX: usize = 2;

pub(crate) struct MailServer {
    world: World,
    dice: Dice,
    fault_share: f64,
    is_calm: AtomicBool,
    /// The ids of the letters that were deferred or throttled.
    delayed: Mutex<BTreeSet<String>>,
    refused_addresses: Mutex<BTreeSet<String>>,
    pub letters: Mutex<Vec<SentLetter>>,
}

pub(crate) fn address_of(buyer: &str) -> String {
    format!("{buyer}@example.com")
}

impl MailServer {
    pub(crate) fn new(world: &World) -> Self {
        let dice = Dice::new(world, "mail server");
        let fault_share = if Profile::of_world(world).has_faults { dice.pick(&[0.0, 0.1, 0.2]) } else { 0.0 };
        Self {
            world: world.clone(),
            dice,
            fault_share,
            is_calm: AtomicBool::new(false),
            delayed: Mutex::default(),
            refused_addresses: Mutex::default(),
            letters: Mutex::default(),
        }
    }

    /// Ends the random faults.
    pub(crate) fn calm_down(&self) {
        self.is_calm.store(true, Ordering::Relaxed);
    }

    fn draw_outcome(&self, letter: &SentLetter) -> SmtpOutcome {
        let mut delayed = self.delayed.lock();
        if letter.to.starts_with(REFUSED_ONCE) && self.refused_addresses.lock().insert(letter.to.clone()) {
            SmtpOutcome::Refused
        } else if self.is_calm.load(Ordering::Relaxed) || !self.dice.roll(self.fault_share) {
            SmtpOutcome::Accepted
        } else if self.dice.roll(0.2) && delayed.len() < DELAYS_MAX && delayed.insert(letter.id.clone()) {
            self.dice.pick(&[SmtpOutcome::Deferred, SmtpOutcome::RecipientDeferred, SmtpOutcome::Throttled])
        } else {
            SmtpOutcome::Unreachable
        }
    }
}

#[async_trait]
impl Mailer for MailServer {
    fn print_tickets(&self, _: &Letter) -> Result<TicketsPdf, String> {
        Err("the simulation has no fonts".into())
    }

    /// Its text is the secret of the link, which must be masked.
    fn preview(&self, letter: &Letter) -> Result<MailPreview, String> {
        let text = letter.link.clone().unwrap_or_default().secret;
        Ok(MailPreview { email: letter.email.clone(), text, ..MailPreview::default() })
    }

    fn write_calendar(&self, _: &Letter) -> Result<String, String> {
        Err("the simulation has no templates".into())
    }

    fn render(&self, letter: &Letter) -> Result<RenderedMail, String> {
        let facts = SentLetter::new(letter, self.world.store_unix_ms().cast_unsigned());
        let bytes = serde_json::to_vec(&facts).map_err(|error| error.to_string())?;
        Ok(RenderedMail { from: String::new(), to: facts.to, bytes })
    }

    async fn send(&self, mail: &RenderedMail) -> SmtpAnswer {
        tokio::time::sleep(Duration::from_millis(self.dice.between(0..=60))).await;
        let letter: SentLetter = serde_json::from_slice(&mail.bytes).expect("`render` has written it");
        let outcome = self.draw_outcome(&letter);
        if outcome == SmtpOutcome::Accepted || outcome == SmtpOutcome::Unreachable && self.dice.roll(0.3) {
            self.world.note("mail", format_args!("{letter:?}"));
            self.letters.lock().push(letter);
        }
        SmtpAnswer { outcome, text: format!("{outcome:?}") }
    }
}
