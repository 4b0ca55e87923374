//! The metrics of the API. Their handles are registered once, so that counting a command looks up no names.

use std::sync::OnceLock;
use std::time::Duration;

use earlybird_engine::Action;
use metrics::{Counter, Gauge, Histogram};

use super::errors::Reason;
use crate::sale::shard::SaleFigures;

/// The method of a command.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum CommandKind {
    HoldSeats,
    HoldBestAvailable,
    ExtendHold,
    ReleaseHold,
    JoinWaitlist,
    LeaveWaitlist,
    PayHold,
    BeginPayment,
    RefundOrder,
    BlockSeats,
    UnblockSeats,
    PauseSale,
    ResumeSale,
    DeletePerformance,
    CancelDeposit,
    /// A message of a session that is no valid command.
    Invalid,
}

impl CommandKind {
    const ALL: [(Self, &str); 16] = [
        (Self::HoldSeats, "hold_seats"),
        (Self::HoldBestAvailable, "hold_best_available"),
        (Self::ExtendHold, "extend_hold"),
        (Self::ReleaseHold, "release_hold"),
        (Self::JoinWaitlist, "join_waitlist"),
        (Self::LeaveWaitlist, "leave_waitlist"),
        (Self::PayHold, "pay_hold"),
        (Self::BeginPayment, "begin_payment"),
        (Self::RefundOrder, "refund_order"),
        (Self::BlockSeats, "block_seats"),
        (Self::UnblockSeats, "unblock_seats"),
        (Self::PauseSale, "pause_sale"),
        (Self::ResumeSale, "resume_sale"),
        (Self::DeletePerformance, "delete_performance"),
        (Self::CancelDeposit, "cancel_deposit"),
        (Self::Invalid, "invalid"),
    ];

    #[must_use]
    pub fn of_action(action: &Action) -> Self {
        match action {
            Action::Hold { .. } => Self::HoldSeats,
            Action::HoldBestAvailable { .. } => Self::HoldBestAvailable,
            Action::ExtendHold { .. } => Self::ExtendHold,
            Action::ReleaseHold { .. } => Self::ReleaseHold,
            Action::JoinWaitlist { .. } => Self::JoinWaitlist,
            Action::LeaveWaitlist { .. } => Self::LeaveWaitlist,
            Action::BeginPayment { .. } => Self::PayHold,
            Action::BeginOutsidePayment { .. } => Self::BeginPayment,
            Action::BeginRefund { .. } => Self::RefundOrder,
            Action::Block { .. } => Self::BlockSeats,
            Action::Unblock { .. } => Self::UnblockSeats,
            Action::PauseSale { .. } => Self::PauseSale,
            Action::ResumeSale => Self::ResumeSale,
            Action::DeletePerformance => Self::DeletePerformance,
            Action::CancelDeposit { .. } => Self::CancelDeposit,
            // Methods that make one of these are not counted as commands; most are the node's own.
            Action::ExpireHold { .. }
            | Action::RenewOffer { .. }
            | Action::ConfirmPayment { .. }
            | Action::DeclinePayment { .. }
            | Action::CompleteRefund { .. }
            | Action::FailRefund { .. }
            | Action::AwaitDeposit { .. }
            | Action::CaptureLate { .. }
            | Action::RevertDeposit { .. }
            | Action::CancelPerformance
            | Action::ForgetRequests
            | Action::ForgetOrders { .. }
            | Action::ChangeTerms { .. } => Self::Invalid,
        }
    }
}

/// The number of outcomes: success, and each reason for an error.
const OUTCOMES: usize = Reason::ALL.len() + 1;

/// The reason for the error of a command; none for success.
pub type CommandOutcome = Option<Reason>;

fn outcome_index(outcome: CommandOutcome) -> usize {
    outcome.map_or(0, |reason| reason as usize + 1)
}

/// The handles for one kind of command.
struct KindMeters {
    /// Registered at the first use, since most pairs of kind and outcome never occur.
    outcomes: [OnceLock<Counter>; OUTCOMES],
    latency: Histogram,
}

pub struct Meters {
    kinds: Vec<KindMeters>,
    sessions: Gauge,
    seat_map_watches: Gauge,
    offer_watches: Gauge,
    change_readers: Gauge,
}

/// A method whose streams last long.
#[derive(Clone, Copy, Debug)]
pub enum StreamKind {
    Session,
    WatchSeatMap,
    WatchOffers,
    ReadChanges,
}

impl Default for Meters {
    fn default() -> Self {
        let kinds = CommandKind::ALL.iter().map(|&(_, command)| KindMeters {
            outcomes: [const { OnceLock::new() }; OUTCOMES],
            latency: metrics::histogram!("earlybird_command_seconds", "command" => command),
        });
        let meters = Self {
            kinds: kinds.collect(),
            sessions: metrics::gauge!("earlybird_streams", "method" => "session"),
            seat_map_watches: metrics::gauge!("earlybird_streams", "method" => "watch_seat_map"),
            offer_watches: metrics::gauge!("earlybird_streams", "method" => "watch_offers"),
            change_readers: metrics::gauge!("earlybird_streams", "method" => "read_changes"),
        };
        // Counters that alerts use must exist before the first event: a rate needs a value to start from.
        for (kind, _) in CommandKind::ALL {
            for outcome in [None, Some(Reason::Overloaded), Some(Reason::StoreUnavailable)] {
                meters.count_commands(kind, outcome, 0);
            }
        }
        meters
    }
}

impl Meters {
    /// Counts commands of one kind with the same outcome.
    pub fn count_commands(&self, kind: CommandKind, outcome: CommandOutcome, times: u64) {
        let counter = self.kinds[kind as usize].outcomes[outcome_index(outcome)].get_or_init(|| {
            let outcome = outcome.as_ref().map_or("OK", Reason::as_str_name);
            let (_, command) = CommandKind::ALL[kind as usize];
            metrics::counter!("earlybird_commands_total", "command" => command, "outcome" => outcome)
        });
        counter.increment(times);
    }

    /// Records the time between a command and its reply.
    pub fn record_latency(&self, kind: CommandKind, time: Duration) {
        self.kinds[kind as usize].latency.record(time.as_secs_f64());
    }

    /// Counts a stream as open until the guard is dropped.
    #[must_use]
    pub fn count_stream(&self, kind: StreamKind) -> LiveStream {
        let gauge = match kind {
            StreamKind::Session => &self.sessions,
            StreamKind::WatchSeatMap => &self.seat_map_watches,
            StreamKind::WatchOffers => &self.offer_watches,
            StreamKind::ReadChanges => &self.change_readers,
        };
        gauge.increment(1.0);
        LiveStream(gauge.clone())
    }
}

/// Counts a stream as open until it is dropped.
pub struct LiveStream(Gauge);

impl Drop for LiveStream {
    fn drop(&mut self) {
        self.0.decrement(1.0);
    }
}

/// The counts of one batch of a session, for one performance. The counters are shared between cores, so they are updated once for each
/// batch.
#[derive(Default)]
pub struct CommandTally(Vec<(CommandKind, CommandOutcome, u64)>);

impl CommandTally {
    pub fn count_command(&mut self, kind: CommandKind, outcome: CommandOutcome) {
        // A batch has few distinct pairs, and most commands have the first one.
        match self.0.iter_mut().find(|(known, what, _)| (*known, *what) == (kind, outcome)) {
            Some((_, _, times)) => *times += 1,
            None => self.0.push((kind, outcome, 1)),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Adds the counts to the shared counters, those of the performance among them if this node has it, and starts again from zero.
    pub fn flush(&mut self, meters: &Meters, figures: Option<&SaleFigures>) {
        for (kind, outcome, times) in self.0.drain(..) {
            meters.count_commands(kind, outcome, times);
            if let Some(figures) = figures {
                figures.count_commands(outcome, times);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn places_are_distinct() {
        assert!(CommandKind::ALL.iter().enumerate().all(|(place, &(kind, _))| kind as usize == place));
        assert!(Reason::ALL.iter().all(|&reason| outcome_index(Some(reason)) != outcome_index(None)));
        assert!(Reason::ALL.iter().all(|&reason| outcome_index(Some(reason)) < OUTCOMES));
    }

    #[test]
    fn a_tally_is_empty_after_it_was_flushed() {
        let mut tally = CommandTally::default();
        for _ in 0..3 {
            tally.count_command(CommandKind::HoldSeats, Some(Reason::SeatTaken));
        }
        tally.count_command(CommandKind::HoldSeats, None);
        assert_eq!(
            tally.0,
            [(CommandKind::HoldSeats, Some(Reason::SeatTaken), 3), (CommandKind::HoldSeats, None, 1)]
        );
        tally.flush(&Meters::default(), None);
        assert!(tally.is_empty());
    }
}
