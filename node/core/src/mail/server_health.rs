//! Decides from the server's answers when mail may leave.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::{Instant, sleep};

use super::mailer::{SmtpAnswer, SmtpOutcome};
use super::pace::SendingPace;
use crate::payments::RateQueue;
use crate::runtime::backoff::Backoff;
use crate::runtime::log_limit::LogLimit;

const BACKOFF: Backoff = Backoff::new(Duration::from_millis(500), Duration::from_secs(15));
/// More refusals in a row are about the account or the sender, and not about single messages.
const SINGLE_REFUSALS_MAX: u32 = 5;
/// A waiting message looks this often whether a refusal has moved its turn.
const TURN_POLL: Duration = Duration::from_millis(20);

#[derive(Default)]
struct FailureRow {
    count: u32,
    paused_until: Option<Instant>,
}

impl FailureRow {
    fn add_failure(&mut self, tolerated: u32) {
        self.count = self.count.saturating_add(1);
        self.paused_until =
            (self.count > tolerated).then(|| Instant::now() + BACKOFF.pause_after(self.count - tolerated));
    }

    fn is_paused(&self) -> bool {
        self.paused_until.is_some_and(|until| Instant::now() < until)
    }
}

#[derive(Default)]
pub(super) struct ServerHealth {
    outage: parking_lot::Mutex<FailureRow>,
    /// By queue, so that the refused sender of one organiser does not hold up the others.
    refusals: parking_lot::Mutex<BTreeMap<u64, FailureRow>>,
    pace: parking_lot::Mutex<SendingPace>,
    /// The rate that the operator has set.
    rate: Option<RateQueue>,
    warnings: LogLimit,
}

impl ServerHealth {
    pub(super) fn new(rate: Option<RateQueue>) -> Self {
        Self { rate, ..Self::default() }
    }

    pub(super) fn is_paused(&self, queue: u64) -> bool {
        self.outage.lock().is_paused() || self.refusals.lock().get(&queue).is_some_and(FailureRow::is_paused)
    }

    pub(super) async fn wait_for_turn(&self, can_wait: bool) {
        if let Some(rate) = &self.rate {
            rate.wait_for_turn(can_wait).await;
        }
        let take_turn = || self.pace.lock().take_turn(Instant::now());
        while let Err(wait) = take_turn() {
            sleep(wait.min(TURN_POLL)).await;
        }
    }

    pub(super) fn record_answer(&self, queue: u64, SmtpAnswer { outcome, text: answer }: &SmtpAnswer) {
        if *outcome != SmtpOutcome::Unreachable {
            *self.outage.lock() = FailureRow::default();
        }
        let warning = match outcome {
            SmtpOutcome::Refused | SmtpOutcome::RecipientDeferred => return,
            SmtpOutcome::Accepted => {
                self.refusals.lock().remove(&queue);
                return self.pace.lock().count_accepted(Instant::now());
            }
            SmtpOutcome::Throttled => {
                self.pace.lock().count_throttled(Instant::now());
                "the mail server throttles; set mail.messages_per_minute_max to its rate"
            }
            SmtpOutcome::Deferred => {
                self.refusals.lock().entry(queue).or_default().add_failure(SINGLE_REFUSALS_MAX);
                "the mail server refuses mail of this account or sender; messages wait"
            }
            SmtpOutcome::Unreachable => {
                self.outage.lock().add_failure(0);
                "the mail server takes no mail; messages wait"
            }
        };
        if self.warnings.is_due() {
            tracing::warn!(answer, "{warning}");
        }
    }
}
