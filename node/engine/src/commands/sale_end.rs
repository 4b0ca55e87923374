//! No offer is made after the last phase has closed (I7).
//!
//! Every command that frees a seat passes through [`withhold_offers`]. The seat stays free and its waiters keep their positions. New terms
//! that reopen the sale offer every free seat to its first eligible waiter in the same entry, so no other buyer can hold it first.

use crate::event::Events;
use crate::{Event, State, Timestamp};

/// Whether the sale is over after these events, which may change the terms.
pub(super) fn is_over(state: &State, time: Timestamp, events: &[Event]) -> bool {
    match events.first() {
        Some(Event::TermsChanged { terms }) => terms.settings.is_sale_over(time),
        _ => state.has_withheld_offers || state.settings().is_sale_over(time),
    }
}

/// Removes the offers if the sale is over. Returns whether there were any. Offers come last in an entry, so the other events keep their
/// hold numbers.
pub(super) fn withhold_offers(state: &State, true_time: Timestamp, events: &mut Events) -> bool {
    let count = events.len();
    if count > 1 && is_over(state, true_time, events) {
        events.retain(|event| !event.is_offer());
    }
    events.len() < count
}

#[cfg(test)]
mod tests {
    use crate::testing::{OPENS, Stage, hold, layout, offers, refund_all, seats, settings};
    use crate::{Action, Command, Decision, HoldId, Limits, Millis, OrderId, RefundBy, RefundId, Rejection};
    use crate::{ReturnPolicy, SeatIndex, SeatStatus, State, Terms, Timestamp, decide};

    /// The last phase closes one second after it opens.
    const OPEN_FOR: Millis = Millis(1_000);
    const HOLD_TTL: Millis = Millis(600_000);

    /// Ann holds seat 1 as hold 1. Ben and then cat wait for it.
    fn stage(returns: ReturnPolicy) -> Stage {
        let mut settings = settings(Limits::default());
        settings.phases[0].closes_at = OPENS.plus(OPEN_FOR);
        settings.returns = returns;
        let mut stage = Stage::with(layout(&[&[10]]), settings);
        stage.hold("ann", &[1]);
        stage.wait("ben", 1);
        stage.wait("cat", 1);
        stage
    }

    fn release() -> Action {
        Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(1) }
    }

    fn close_at(stage: &Stage, closes_at: Timestamp) -> Action {
        let mut settings = stage.state.settings().clone();
        settings.phases[0].closes_at = closes_at;
        let revision = stage.state.terms_revision() + 1;
        let terms = Terms { revision, display_name: "Carmen".into(), start_time: None, settings };
        Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false }
    }

    /// Each way in which seat 1 comes back after the close. Returns the command that frees it.
    const WAYS: [fn(&mut Stage) -> Action; 4] = [
        |stage| {
            stage.pass(OPEN_FOR);
            release()
        },
        |stage| {
            stage.pass(HOLD_TTL);
            Action::ExpireHold { hold: HoldId(1) }
        },
        |stage| {
            let order = stage.begin_to_pay("ann", HoldId(1), 100);
            stage.pass(HOLD_TTL);
            Action::DeclinePayment { order, reason: "no cover".into() }
        },
        |stage| {
            stage.begin_to_pay("ann", HoldId(1), 100);
            stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: crate::Receipt::default() });
            stage.must(refund_all(RefundBy::Admin { fee_minor: 0 }, 1));
            stage.pass(OPEN_FOR);
            Action::CompleteRefund { refund: RefundId(1) }
        },
    ];

    #[test]
    fn seat_that_comes_back_after_the_close_stays_free() {
        for (way, is_drawn) in WAYS.into_iter().flat_map(|way| [(way, false), (way, true)]) {
            let mut stage = stage(ReturnPolicy { is_drawn, ..ReturnPolicy::default() });
            let free = way(&mut stage);
            assert_eq!(offers(&stage.must(free)), []);
            assert_eq!(stage.state.seat_status(SeatIndex(1)), Some(SeatStatus::Free));
            assert_eq!(stage.state.waitlist_position(&"ben".into(), SeatIndex(1)), Some(1));
        }
    }

    #[test]
    fn resale_delay_and_unblocking_end_without_an_offer() {
        let mut stage = stage(ReturnPolicy { rest_ms_min: OPEN_FOR, rest_ms_max: OPEN_FOR, is_drawn: false });
        stage.must(release());
        stage.pass(OPEN_FOR);
        assert_eq!(offers(&stage.must(Action::ExpireHold { hold: HoldId(2) })), []);
        stage.must(Action::Block { seats: seats(&[1]) });
        assert_eq!(offers(&stage.must(Action::Unblock { seats: seats(&[1]) })), []);
    }

    #[test]
    fn offer_made_before_the_close_can_be_paid_but_is_not_renewed() {
        let mut stage = stage(ReturnPolicy::default());
        stage.pass(Millis(OPEN_FOR.0 - 1));
        assert_eq!(offers(&stage.must(release())), [("ben", 1)]);
        stage.pass(Millis(1));
        assert_eq!(stage.act(Action::RenewOffer { hold: HoldId(2) }), Err(Rejection::NotDue));
        stage.begin_to_pay("ben", HoldId(2), 100);
    }

    #[test]
    fn reopened_sale_offers_to_the_first_waiter_also_after_a_snapshot() {
        let mut stage = stage(ReturnPolicy::default());
        stage.pass(OPEN_FOR);
        stage.must(release());
        assert_eq!(offers(&stage.must(close_at(&stage, stage.now))), [], "these terms leave it closed");
        let (layout, settings) = (stage.state.layout.clone(), stage.state.settings().clone().into());
        stage.state = State::restore(layout, settings, stage.state.snapshot()).expect("a valid snapshot");
        assert_eq!(offers(&stage.must(close_at(&stage, stage.now.plus(OPEN_FOR)))), [("ben", 1)]);
        stage.hold("dan", &[2]);
    }

    #[test]
    fn wrong_clock_neither_ends_offers_early_nor_lets_a_buyer_overtake() {
        let mut stage = stage(ReturnPolicy::default());
        stage.pass(OPEN_FOR);
        let ahead = |action: Action| Command { clock_lead: Millis(1), ..action.into() };
        let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &ahead(release())) else {
            panic!("ann holds it")
        };
        assert_eq!(offers(&entry.events), [("ben", 1)]);
        assert_eq!(entry.extension.map(|extension| extension.clock_lead_ms), Some(1));
        stage.must(release());
        let refusal = decide(&stage.state, stage.now, &ahead(hold("dan", &[1])));
        assert_eq!(refusal, Err(Rejection::SaleNotOpen { opens_at: None }));
    }
}
