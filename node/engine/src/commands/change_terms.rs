//! Sell under other terms. What is held or bought stays as it is: a hold keeps its price, and an order the refunds that its buyer was
//! promised, unless the new terms give more.
//!
//! Whoever changes terms has read them before, and made the new ones from what was read. The revision tells whether somebody else was
//! faster: then the caller reads them again.

use crate::event::Events;
use crate::promote::limit_and_offer;
use crate::{Event, Rejection, State, Terms, Timestamp};

pub(super) fn decide(state: &State, now: Timestamp, terms: &Terms) -> Result<Events, Rejection> {
    if state.cancelled_at.is_some() {
        return Err(Rejection::PerformanceCancelled);
    }
    if terms.revision != state.terms_revision() + 1 {
        return Err(Rejection::TermsChanged);
    }
    let settings = &terms.settings;
    assert_eq!(settings.check(&state.layout), Ok(()), "terms are checked where they come in");
    for old in state.settings().allotments() {
        if !settings.allotments().iter().any(|new| new.id == old.id && new.runs == old.runs) {
            state.require_unlocked(&old.id)?;
        }
    }
    let mut terms = Box::new(terms.clone());
    // The provider knows the payments by it.
    if let Some(salt) = state.settings().order_id_salt() {
        terms.settings.set_order_id_salt(salt);
    }
    let postponed = stamp_postponement(state, now, &mut terms);
    // Without buyers, a corrected start is no news.
    if postponed.is_none()
        && !state.has_buyers()
        && let Some(extension) = &mut terms.settings.extension
    {
        extension.former_starts = state.settings().former_starts().to_vec();
    }
    let mut events = limit_and_offer(state, now, Event::TermsChanged { terms }, settings);
    events.extend(postponed);
    Ok(events)
}

impl State {
    /// Whether any seat is held, being paid, sold or listed.
    #[must_use]
    pub fn has_buyers(&self) -> bool {
        let counts = self.counts();
        counts.held + counts.paying + counts.sold > 0 || self.listed_seats().next().is_some()
    }
}

/// Gives a new postponement the time of its entry, so that it covers exactly the orders before that entry. Returns its event.
fn stamp_postponement(state: &State, now: Timestamp, terms: &mut Terms) -> Option<Event> {
    let former = terms.settings.extension.as_mut()?.former_starts.last_mut()?;
    if former.postponement.is_none() || state.settings().former_starts().last() == Some(former) {
        return None;
    }
    former.changed_at_ms = now.0;
    Some(Event::Postponed(Box::new(former.clone())))
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, hold, offers};
    use crate::{Action, Limits, Millis, RefundBy, RefundFee, RefundPolicy, Rejection, SeatIndex};
    use crate::{SeatPrice, Settings, Terms};

    /// The terms of the stage after a change of its settings.
    fn changed(stage: &Stage, change: impl FnOnce(&mut Settings)) -> Action {
        let mut settings = stage.state.settings().clone();
        change(&mut settings);
        let revision = stage.state.terms_revision() + 1;
        let terms = Terms { revision, display_name: "Carmen".into(), start_time: None, settings };
        Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false }
    }

    #[test]
    fn puts_an_opening_off_and_leaves_what_is_held() {
        let mut stage = Stage::new(Limits::default());
        let held = stage.hold("ann", &[1]);
        let deadline = stage.state.hold(held).map(|hold| hold.deadline);
        let opens_at = OPENS.plus(Millis(60_000));
        let later = changed(&stage, |settings| {
            settings.phases[0].opens_at = opens_at;
            settings.limits.hold_ttl_ms = Millis(1_000);
        });
        stage.must(later);
        let closed = Rejection::SaleNotOpen { opens_at: Some(opens_at) };
        assert_eq!(stage.act(hold("ben", &[2])), Err(closed));
        assert_eq!(stage.state.hold(held).map(|hold| hold.deadline), deadline);
        stage.pass(Millis(60_000));
        let short = stage.hold("ben", &[2]);
        assert_eq!(stage.state.hold(short).map(|hold| hold.deadline), Some(stage.now.plus(Millis(1_000))));
    }

    /// I7: who had all the seats that they might have, and waits for a free one, may have more now.
    #[test]
    fn offers_what_a_higher_limit_allows() {
        let mut stage = Stage::new(Limits { seats_per_buyer_max: 1, ..Limits::default() });
        stage.hold("ann", &[1]);
        for seat in [5, 7, 6] {
            stage.wait("ann", seat);
        }
        let more = changed(&stage, |settings| settings.limits.seats_per_buyer_max = 3);
        assert_eq!(offers(&stage.must(more)), [("ann", 5), ("ann", 6)]);
        assert_eq!(stage.state.waitlist_position(&"ann".into(), SeatIndex(7)), Some(1));
        let fewer = changed(&stage, |settings| settings.limits.seats_per_buyer_max = 1);
        assert_eq!(offers(&stage.must(fewer)), []);
        assert_eq!(stage.state.claims_of(&"ann".into()), 3, "nobody loses a seat by it");
    }

    #[test]
    fn a_hold_keeps_its_price() {
        let mut stage = Stage::new(Limits::default());
        let cheap = stage.hold("ann", &[1, 2]);
        for price_minor in [150, 300] {
            let dearer = changed(&stage, |settings| settings.price_minor_by_category = vec![price_minor]);
            stage.must(dearer);
        }
        let dear = stage.hold("ben", &[3]);
        for (hold, buyer, amount_minor) in [(cheap, "ann", 200), (dear, "ben", 300)] {
            stage.must(Action::BeginPayment {
                buyer: buyer.into(),
                hold,
                tickets: Box::default(),
                amount_minor,
                payment_key: "key".into(),
                coupon: None,
                reference: None,
                route: None,
            });
        }
    }

    #[test]
    fn single_seats_get_a_price_of_their_own() {
        let mut stage = Stage::new(Limits::default());
        let dear = stage.hold("ann", &[1]);
        let seat_prices = [1, 2].map(|seat| (SeatIndex(seat), SeatPrice::Amount(40)));
        stage.must(changed(&stage, |settings| settings.seat_prices = seat_prices.into()));
        let cheap = stage.hold("ben", &[2, 3]);
        assert_eq!(stage.state.price_of(dear, &[SeatIndex(1)]), Ok(100));
        assert_eq!(stage.state.price_of(cheap, &[SeatIndex(2), SeatIndex(3)]), Ok(140));
    }

    /// Ann bought when a tenth was kept, and ben when nothing went back.
    #[test]
    fn an_order_keeps_its_refunds_unless_the_new_ones_give_more() {
        let policy = |buyers_may_refund, points| {
            let fee = RefundFee::BasisPoints(points);
            move |settings: &mut Settings| {
                settings.refunds = RefundPolicy { buyers_may_refund, fee, ..RefundPolicy::default() };
            }
        };
        let mut stage = Stage::new(Limits::default());
        stage.must(changed(&stage, policy(true, 1_000)));
        let ann = stage.buy("ann", &[1]);
        stage.must(changed(&stage, policy(false, 0)));
        let ben = stage.buy("ben", &[2]);
        let fee = |stage: &Stage, name: &str, order| {
            let quote = stage.state.quote_refund(stage.now, &RefundBy::Buyer(name.into()), order, &[]);
            quote.map(|quote| quote.fee_minor)
        };
        assert_eq!(fee(&stage, "ann", ann), Ok(10));
        assert_eq!(fee(&stage, "ben", ben), Err(Rejection::RefundNotAllowed));
        stage.must(changed(&stage, policy(true, 500)));
        assert_eq!((fee(&stage, "ann", ann), fee(&stage, "ben", ben)), (Ok(5), Ok(5)));
        stage.must(changed(&stage, policy(true, 5_000)));
        assert_eq!((fee(&stage, "ann", ann), fee(&stage, "ben", ben)), (Ok(10), Ok(50)));
    }

    /// Ann bought while it was to begin later. She may not see it and have her money back.
    #[test]
    fn a_promise_ends_when_the_performance_begins() {
        let mut stage = Stage::new(Limits::default());
        let order = stage.buy("ann", &[1]);
        let begins_at = OPENS.plus(Millis(60_000));
        let mut settings = stage.state.settings().clone();
        settings.refunds.closes_at = Some(begins_at);
        let start_time = Some(begins_at);
        let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time, settings };
        stage.must(Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false });
        for (passed, expected) in
            [(59_999, Ok(100)), (1, Err(Rejection::RefundDeadlinePassed { closed_at: begins_at }))]
        {
            stage.pass(Millis(passed));
            let quote = stage.state.quote_refund(stage.now, &RefundBy::Buyer("ann".into()), order, &[]);
            assert_eq!(quote.map(|quote| quote.amount_minor), expected);
        }
    }

    #[test]
    fn a_phase_that_is_over_ends_the_sale() {
        let mut stage = Stage::new(Limits::default());
        let held = stage.hold("ann", &[1]);
        stage.pass(Millis(1_000));
        let over = changed(&stage, |settings| settings.phases[0].closes_at = OPENS.plus(Millis(1)));
        stage.must(over);
        assert_eq!(stage.act(hold("ben", &[2])), Err(Rejection::SaleNotOpen { opens_at: None }));
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: held });
    }

    #[test]
    fn of_two_changes_of_the_same_terms_one_wins() {
        let mut stage = Stage::new(Limits::default());
        let [first, second] =
            [1, 2].map(|seats| changed(&stage, |all| all.limits.seats_per_hold_max = seats));
        stage.must(first);
        assert_eq!(stage.act(second), Err(Rejection::TermsChanged));
        assert_eq!((stage.state.terms_revision(), stage.state.settings().limits.seats_per_hold_max), (1, 1));
    }

    #[test]
    fn terms_that_assume_no_buyers_are_outdated_by_the_first_buyer() {
        let assuming = |stage: &Stage| match changed(stage, |_| {}) {
            Action::ChangeTerms { terms, .. } => Action::ChangeTerms { terms, assumes_no_buyers: true },
            other => other,
        };
        let mut stage = Stage::new(Limits::default());
        stage.must(assuming(&stage));
        let change = assuming(&stage);
        stage.hold("ann", &[1]);
        assert_eq!(stage.act(change), Err(Rejection::TermsChanged));
    }

    #[test]
    fn cancelled_performance_keeps_its_terms() {
        let mut stage = Stage::new(Limits::default());
        let change = changed(&stage, |_| {});
        stage.must(Action::CancelPerformance);
        assert_eq!(stage.act(change), Err(Rejection::PerformanceCancelled));
    }
}
