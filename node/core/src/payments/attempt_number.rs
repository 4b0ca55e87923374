//! The number in the idempotency key of each attempt to move money.
//!
//! The provider repeats its answer to a key, so an answer that was not definite calls for a new key. After a timeout the old key is
//! right, because the call may have arrived. The caller must make a second effect impossible without the key: the provider captures a
//! payment once, and refunds only from the balance.

/// Timeouts after which a call gets a new key. The provider may report a key as busy for ever, or repeat an unreadable answer.
const UNANSWERED_PER_KEY: u32 = 2;

#[derive(Default)]
pub(super) struct AttemptNumber {
    answered: u32,
    unanswered: u32,
}

impl AttemptNumber {
    /// The number for the next attempt, from 1.
    pub(super) fn get(&self) -> u32 {
        1 + self.answered + self.unanswered / UNANSWERED_PER_KEY
    }

    pub(super) fn is_first(&self) -> bool {
        self.answered + self.unanswered == 0
    }

    /// Counts an attempt without a definite outcome.
    pub(super) fn count_attempt(&mut self, is_answered: bool) {
        if is_answered { self.answered += 1 } else { self.unanswered += 1 }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_or_two_timeouts_give_a_new_key() {
        let mut number = AttemptNumber::default();
        let numbers = [false, false, true, false, true, false].map(|is_answered| {
            number.count_attempt(is_answered);
            number.get()
        });
        assert_eq!(numbers, [1, 2, 3, 3, 4, 5]);
    }
}
