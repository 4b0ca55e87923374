//! What an organiser may change of a performance while it is sold.

pub(crate) mod v4;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::{HoldId, OrderId, Settings, TicketType, Timestamp};

/// The terms of a performance after they were changed. Until then those of its creation hold.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Terms {
    /// How often they were changed, this time included.
    pub revision: u64,
    /// Name for people.
    pub display_name: Box<str>,
    /// When the performance starts, if it has a time.
    pub start_time: Option<Timestamp>,
    /// For the venue and the currency that the performance has: see [`Settings::check`].
    pub settings: Settings,
}

/// What is kept of terms that were changed: a hold has the prices that it was given, and an order the refunds that its buyer was promised.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct PastTerms {
    /// The last hold that was accepted under them.
    pub(crate) last_hold: HoldId,
    /// The last order that was begun under them.
    pub(crate) last_order: OrderId,
    pub(crate) settings: Settings,
}

/// The settings that hold now, and what somebody keeps of those before. Cheap to clone.
#[derive(Clone, Debug)]
pub struct TermsInForce {
    pub(crate) settings: Arc<Settings>,
    /// The oldest first. Each is shared by all copies: prices may change every few minutes for months.
    pub(crate) past: Arc<Vec<Arc<PastTerms>>>,
}

impl TermsInForce {
    #[must_use]
    pub fn settings(&self) -> &Settings {
        &self.settings
    }

    /// The settings whose prices a hold has: those that it was made under.
    #[must_use]
    pub fn settings_of(&self, hold: HoldId) -> &Settings {
        let earlier = self.past.get(self.past.partition_point(|past| past.last_hold < hold));
        earlier.map_or(&self.settings, |past| &past.settings)
    }

    /// The settings whose refunds the buyer of an order was promised: those under which its payment began.
    pub(crate) fn promised_to(&self, order: OrderId) -> &Settings {
        let earlier = self.past.get(self.past.partition_point(|past| past.last_order < order));
        earlier.map_or(&self.settings, |past| &past.settings)
    }

    /// Puts other settings into force. What somebody has of those before is kept: the holds up to this one, and the orders.
    pub(crate) fn change(&mut self, settings: Settings, last_hold: HoldId, last_order: OrderId) {
        let known =
            self.past.last().map_or((HoldId(0), OrderId(0)), |past| (past.last_hold, past.last_order));
        let old = std::mem::replace(&mut self.settings, Arc::new(settings));
        let has_same_rules =
            |known: &TicketType| old.ticket_rules(&known.name) == self.settings.ticket_rules(&known.name);
        let is_same = old.price_minor_by_category == self.settings.price_minor_by_category
            && old.ticket_types == self.settings.ticket_types
            && old.ticket_types.iter().all(has_same_rules)
            && old.seat_prices == self.settings.seat_prices
            && old.booking_fee_minor == self.settings.booking_fee_minor
            && old.tax() == self.settings.tax()
            && old.refunds == self.settings.refunds
            && old.refund_step_hours() == self.settings.refund_step_hours()
            && old.remaining_seats_must_qualify() == self.settings.remaining_seats_must_qualify();
        if known != (last_hold, last_order) && !is_same {
            let mut settings = Arc::unwrap_or_clone(old);
            // Past terms are read only for prices and refunds, and lists of seats can be long.
            settings.extension.iter_mut().for_each(|extension| extension.allotments = Vec::new());
            let past = PastTerms { last_hold, last_order, settings };
            Arc::make_mut(&mut self.past).push(Arc::new(past));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::Limits;
    use crate::testing::settings;

    /// The actor changes them under the lock of its state, while others have copies.
    #[test]
    fn a_change_copies_no_earlier_terms() {
        let priced = |price_minor| {
            let price_minor_by_category = vec![price_minor];
            Settings { price_minor_by_category, ..settings(Limits::default()) }
        };
        let mut terms = TermsInForce { settings: Arc::new(priced(100)), past: Arc::default() };
        terms.change(priced(150), HoldId(1), OrderId(0));
        let copy = terms.clone();
        terms.change(priced(200), HoldId(2), OrderId(0));
        assert_eq!((copy.past.len(), terms.past.len()), (1, 2));
        assert!(Arc::ptr_eq(&copy.past[0], &terms.past[0]));
        let price = |hold| terms.settings_of(HoldId(hold)).price_minor_by_category[0];
        assert_eq!([1, 2, 3].map(price), [100, 150, 200]);
    }
}
