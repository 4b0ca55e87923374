//! The buyer ids that earlybird's own programs draw at random.

/// The starts of the ids of accounts, of customers at the counter, and of the shop's guests.
const PREFIXES: [&str; 3] = ["buyer-", "counter-", "guest-"];
pub const GUEST_ID_DIGITS: usize = 20;

/// Whether the id stands for a browser of the shop.
#[must_use]
pub fn is_guest_id(id: &str) -> bool {
    id.strip_prefix("guest-").is_some_and(|digits| {
        digits.len() == GUEST_ID_DIGITS && digits.bytes().all(|digit| digit.is_ascii_hexdigit())
    })
}

/// Whether a sign-in has drawn the id. Any other id with an address is an imported member's.
#[must_use]
pub fn is_drawn_id(id: &str) -> bool {
    id.starts_with("buyer-") && id.len() == 38
}

/// Whether the id is too long to be a running number, so that only somebody who has served its buyer knows it. `has_contact_with.sql`
/// has the same rule.
#[must_use]
pub fn is_random_id(id: &str) -> bool {
    id.chars().count() >= 16 && PREFIXES.iter().any(|prefix| id.starts_with(prefix))
}
