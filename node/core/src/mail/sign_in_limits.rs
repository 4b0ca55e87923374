//! The rate limits of sign-in codes: for one address, and for this node.

use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::SignInRow;
use parking_lot::Mutex;

use super::error::MailError;
use crate::runtime::clock::time_left;
use crate::runtime::time::from_store;

pub(super) const ATTEMPTS_MAX: u64 = 5;
/// After [`MESSAGES_MAX`] in this time, an address gets one message in each [`SLOW_PACE`].
pub(super) const COUNTED_FOR: Millis = Millis(60 * 60_000);
const MESSAGES_MAX: u64 = 5;
/// Half the life of a code, so a person who gets no message has five minutes to use the last one.
const SLOW_PACE: Millis = Millis(5 * 60_000);
const MINUTE: Millis = Millis(60_000);
/// At this delay, a year of guessing has a chance of 0.7%.
const DELAY_MAX: Millis = Millis(6 * 3_600_000);

/// Each has `mail.sign_ins_per_minute_max` for itself, so a flood of one kind delays no other.
#[derive(Clone, Copy)]
pub(super) enum CodeBudget {
    NewBrowsers,
    KnownBrowsers,
    Staff,
    /// Requests for staff that name no account. Anybody can send them.
    Unmailed,
}

pub(super) struct CodeBudgets {
    per_minute_max: usize,
    /// For each budget: the start of the present minute, and the codes since then.
    recent: Mutex<[(Timestamp, usize); 4]>,
}

impl CodeBudgets {
    pub(super) fn new(per_minute_max: usize) -> Self {
        Self { per_minute_max, recent: Mutex::new([(Timestamp(0), 0); 4]) }
    }

    pub(super) fn spend(&self, budget: CodeBudget, now: Timestamp) -> Result<(), MailError> {
        let (since, codes) = &mut self.recent.lock()[budget as usize];
        if now >= since.plus(MINUTE) {
            (*since, *codes) = (now, 0);
        }
        *codes += 1;
        refuse_until(
            "sign_ins_per_minute_max",
            now,
            (*codes > self.per_minute_max).then(|| since.plus(MINUTE)),
        )
    }
}

/// Checks that the address may get another message.
pub(super) fn check_pace(row: &SignInRow, now: Timestamp) -> Result<(), MailError> {
    refuse_until(
        "sign_ins_per_address",
        now,
        (row.codes_counted >= MESSAGES_MAX).then(|| from_store(row.issued_at).plus(SLOW_PACE)),
    )
}

/// Checks that the address may get a new code, with new attempts.
pub(super) fn check_delay(row: &SignInRow, now: Timestamp) -> Result<(), MailError> {
    refuse_until(
        "wrong_codes",
        now,
        (row.wrong_codes >= 2 * ATTEMPTS_MAX)
            .then(|| from_store(row.issued_at).plus(find_delay(row.wrong_codes))),
    )
}

fn refuse_until(limit: &'static str, now: Timestamp, end: Option<Timestamp>) -> Result<(), MailError> {
    end.filter(|end| now < *end)
        .map_or(Ok(()), |end| Err(MailError::TooManySignIns { limit, retry_after: time_left(now, end) }))
}

/// The least time between two codes. It is a minute after ten wrong codes in a row, and doubles with each further five.
fn find_delay(wrong_codes: u64) -> Millis {
    let doublings = (wrong_codes / ATTEMPTS_MAX).checked_sub(2);
    doublings.map_or(Millis(0), |doublings| Millis(MINUTE.0 << doublings.min(16)).min(DELAY_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_that_lags_causes_no_delay() {
        let row = |wrong_codes| SignInRow {
            wrong_codes,
            issued_at: earlybird_persistence::UnixMillis(1_000),
            ..SignInRow::default()
        };
        assert!(check_delay(&row(9), Timestamp(999)).is_ok());
        assert!(check_delay(&row(10), Timestamp(999)).is_err());
    }

    #[test]
    fn delay_doubles_up_to_six_hours() {
        assert_eq!(
            [9, 10, 15, 20, 55, u64::MAX].map(|wrong| find_delay(wrong).0 / MINUTE.0),
            [0, 1, 2, 4, 360, 360]
        );
    }
}
