//! I17.

use earlybird_engine::{Event, OrderId};

use super::script_for_tests::*;
use crate::audit::rule::Rule;

/// Ann has bought seats 1 and 2 as order 1, and exchanges some.
fn exchange(old_seats: &[u32], new_seats: &[u32], is_box_office: bool) -> Script {
    let [old_seats, new_seats] = [old_seats, new_seats].map(|seats| indices(seats).into_boxed_slice());
    let mut script = Script::new();
    script.buy("ann", &[1, 2], 1);
    script.entry([Event::SeatsExchanged { order: OrderId(1), old_seats, new_seats, is_box_office }]);
    script
}

#[test]
fn exchange_frees_the_old_seat_and_sells_the_new_one() {
    let mut script = exchange(&[1], &[5], true);
    script.hold("ben", &[1]).assert_clean();
    script.hold("cat", &[5]);
    script.assert_violates(Rule::StaysSold, 1, "seat 5 is sold to order 1");
}

#[test]
fn exchange_is_one_for_one_and_of_the_orders_own_seats() {
    exchange(&[1], &[5, 6], true).assert_violates(Rule::Exchanges, 1, "and exchanges");
    exchange(&[3], &[5], true).assert_violates(Rule::Exchanges, 1, "and exchanges");
}

#[test]
fn buyer_does_not_exchange_beyond_the_limit() {
    exchange(&[1], &[5], false).assert_violates(Rule::Exchanges, 1, "may not exchange");
}
