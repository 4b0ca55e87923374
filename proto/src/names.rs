//! The names of what the API shows, as `catalog.proto` explains them. `performance` is the whole name of one.

use std::fmt::{Display, Write as _};

/// What stands between an organiser and the rest of an id.
const ORGANISER_END: &str = "--";
/// The longest name of an organiser, in bytes. With what stands behind it, it is what payments have of an id: see the node's
/// `payments/reference.rs`.
const ORGANISER_BYTES_MAX: usize = 18;

/// Whose something is, by the `{performance}`, `{venue}`, `{show}` or `{campaign}` of its name: `blue--carmen` is of `blue`. None if it is the
/// house's own.
#[must_use]
pub fn organiser_of(id: &str) -> Option<&str> {
    id.split_once(ORGANISER_END).map(|(organiser, _)| organiser)
}

/// Whether this id is of an organiser, and not of the house.
#[must_use]
pub fn belongs_to_organiser(id: &str) -> bool {
    organiser_of(id).is_some_and(is_organiser)
}

/// How all ids of an organiser begin. No id is just that.
#[must_use]
pub fn organiser_prefix(organiser: &str) -> String {
    format!("{organiser}{ORGANISER_END}")
}

/// Whether an organiser may have this name: 1 to 18 of `a-z`, `0-9` and `-`, starting with a letter, not ending in `-`, and without two
/// hyphens in a row.
#[must_use]
pub fn is_organiser(name: &str) -> bool {
    let is_formed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
    name.len() <= ORGANISER_BYTES_MAX
        && name.starts_with(|first: char| first.is_ascii_lowercase())
        && !name.ends_with('-')
        && !name.contains(ORGANISER_END)
        && name.bytes().all(is_formed)
}

/// `performances/{performance}`.
#[must_use]
pub fn of_performance(id: impl Display) -> String {
    format!("performances/{id}")
}

/// `performances/{performance}/holds/{hold}`.
#[must_use]
pub fn of_hold(performance: &str, hold: impl Display) -> String {
    // Each reply about a hold has one, and `format!` would allocate three times.
    let mut name = String::with_capacity(performance.len() + 32);
    name.extend([performance, "/holds/"]);
    write!(name, "{hold}").expect("a string takes any text");
    name
}

/// `performances/{performance}/orders/{order}`.
#[must_use]
pub fn of_order(performance: &str, order: impl Display) -> String {
    format!("{performance}/orders/{order}")
}

/// `venues/{venue}`.
#[must_use]
pub fn of_venue(id: impl Display) -> String {
    format!("venues/{id}")
}

/// `shows/{show}`.
#[must_use]
pub fn of_show(id: impl Display) -> String {
    format!("shows/{id}")
}

/// `waitingRooms/{room}`.
#[must_use]
pub fn of_waiting_room(id: impl Display) -> String {
    format!("waitingRooms/{id}")
}

/// `ballots/{ballot}`.
#[must_use]
pub fn of_ballot(id: impl Display) -> String {
    format!("ballots/{id}")
}

/// `campaigns/{campaign}`.
#[must_use]
pub fn of_campaign(id: impl Display) -> String {
    format!("campaigns/{id}")
}

/// `coupons/{coupon}`.
#[must_use]
pub fn of_coupon(id: impl Display) -> String {
    format!("coupons/{id}")
}

/// `jobs/{job}`.
#[must_use]
pub fn of_job(id: impl Display) -> String {
    format!("jobs/{id}")
}

/// `nodes/{node}`.
#[must_use]
pub fn of_node(id: impl Display) -> String {
    format!("nodes/{id}")
}

/// `receivers/{receiver}`.
#[must_use]
pub fn of_receiver(id: impl Display) -> String {
    format!("receivers/{id}")
}

/// The token of a transfer: the number of its order, and its secret.
#[must_use]
pub fn of_transfer(order: u64, secret: &str) -> String {
    format!("{order}-{secret}")
}

/// The reverse of [`of_transfer`].
#[must_use]
pub fn parse_transfer_token(token: &str) -> Option<(u64, &str)> {
    let (order, secret) = token.split_once('-')?;
    Some((order.parse().ok()?, secret))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_organiser_stands_before_two_hyphens() {
        for (id, expected) in [
            ("blue--carmen", Some("blue")),
            ("blue-square--carmen--2", Some("blue-square")),
            ("blue---x", Some("blue")),
            ("blue-carmen", None),
            ("carmen", None),
        ] {
            assert_eq!(organiser_of(id), expected, "{id}");
            for organiser in ["blue", "blue-square"] {
                let begins = id.starts_with(&organiser_prefix(organiser));
                assert_eq!(begins, expected == Some(organiser), "{id}");
            }
        }
    }

    #[test]
    fn names_of_organisers_have_a_form() {
        for good in ["a", "blue-square", "k2", &"x".repeat(18)] {
            assert!(is_organiser(good), "{good}");
        }
        for bad in ["", "-a", "a-", "a--b", "2k", "Blue", "a b", "a.b", "블루", &"x".repeat(19)] {
            assert!(!is_organiser(bad), "{bad}");
        }
    }
}
