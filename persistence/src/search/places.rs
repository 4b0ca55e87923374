//! The keys of the index: texts that sort as the lists of orders and contacts do.

use crate::base::ids::{HoldId, OrderId, UnixMillis};
use crate::order_contacts::OrderContactKey;
use crate::orders::OrderCursor;

/// It sorts before every character of an id.
const SEPARATOR: char = '\u{1}';

/// The position of a contact in the list of all, which has a buyer's own contacts before those of the buyer's orders.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub struct ContactPlace {
    pub buyer: String,
    /// The organiser, or the hold.
    pub scope: String,
}

impl ContactPlace {
    /// `~` sorts after every organiser, and `!` before the rest of a performance's id.
    #[must_use]
    pub fn of_order(key: &OrderContactKey) -> Self {
        Self { buyer: key.buyer.to_string(), scope: format!("~{}!{:020}", key.performance, key.hold.0) }
    }

    /// For a buyer's own contact, a key before those of all their orders.
    #[must_use]
    pub fn to_order_key(&self) -> OrderContactKey {
        let (performance, hold) =
            self.scope.strip_prefix('~').and_then(|scope| scope.split_once('!')).unwrap_or_default();
        OrderContactKey {
            buyer: self.buyer.as_str().into(),
            performance: performance.into(),
            hold: HoldId(hold.parse().unwrap_or(0)),
        }
    }

    pub(crate) fn encode(&self) -> String {
        format!("{}{SEPARATOR}{}", self.buyer, self.scope)
    }

    pub(crate) fn decode(place: &str) -> Option<Self> {
        place.rsplit_once(SEPARATOR).map(|(buyer, scope)| Self { buyer: buyer.into(), scope: scope.into() })
    }
}

pub(crate) fn encode_order_place(place: &OrderCursor) -> String {
    format!("{:016x}{}{SEPARATOR}{:016x}", place.created_at.0, place.performance, place.order.0)
}

pub(crate) fn decode_order_place(place: &str) -> Option<OrderCursor> {
    let (created_at, rest) = place.split_at_checked(16)?;
    let (performance, order) = rest.split_once(SEPARATOR)?;
    let [created_at, order] = [created_at, order].map(|number| u64::from_str_radix(number, 16).ok());
    Some(OrderCursor {
        created_at: UnixMillis(created_at?),
        performance: performance.into(),
        order: OrderId(order?),
    })
}
