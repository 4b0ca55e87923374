//! The tickets of an order as readers see them. The state stores them as parallel lists.

use std::borrow::Cow;
use std::fmt;

use crate::state::orders::Order;
use crate::{SeatCharge, SeatIndex, State};

/// One ticket of an order. The line keeps its position when an exchange changes its seat, or a reissue its code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OrderLine<'s> {
    /// Its present seat, or the last one if it was refunded.
    pub seat: SeatIndex,
    pub charge: Cow<'s, SeatCharge>,
    /// Whether the seat is sold to the order: from the payment until a refund is completed.
    pub is_sold: bool,
    /// Whether it is sold, and one of its codes has let a person in. An exit does not change this.
    pub has_entered: bool,
}

impl OrderLine<'_> {
    /// Empty for an ordinary ticket.
    #[must_use]
    pub fn ticket_type(&self) -> &str {
        &self.charge.ticket_type
    }
}

/// All lines of an order, including refunded ones.
#[derive(Clone, Copy)]
pub struct OrderLines<'s> {
    state: &'s State,
    order: &'s Order,
}

impl<'s> OrderLines<'s> {
    pub(crate) fn new(state: &'s State, order: &'s Order) -> Self {
        Self { state, order }
    }

    /// The lines, in the order of the hold's seats.
    pub fn iter(self) -> impl Iterator<Item = OrderLine<'s>> {
        let Self { state, order } = self;
        let derived = if self.has_recorded_charges() { Vec::new() } else { state.derive_charges(order) };
        let charges = order.charges.iter().map(Cow::Borrowed).chain(derived.into_iter().map(Cow::Owned));
        // The sold seats are in the same order as all seats.
        let mut sold = order.seats_left.iter().peekable();
        order.seats.iter().zip(charges).map(move |(&seat, charge)| {
            let is_sold = sold.next_if_eq(&&seat).is_some();
            OrderLine { seat, charge, is_sold, has_entered: is_sold && state.has_entered(order, seat) }
        })
    }

    /// The seat of each line.
    #[must_use]
    pub fn seats(self) -> &'s [SeatIndex] {
        &self.order.seats
    }

    /// The seat of each line that is sold.
    #[must_use]
    pub fn sold_seats(self) -> &'s [SeatIndex] {
        &self.order.seats_left
    }

    /// False for an order of format 2, which recorded only its total. Its charges are derived from the prices of its hold.
    #[must_use]
    pub fn has_recorded_charges(self) -> bool {
        !self.order.charges.is_empty()
    }
}

impl PartialEq for OrderLines<'_> {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl Eq for OrderLines<'_> {}

impl fmt::Debug for OrderLines<'_> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_list().entries(self.iter()).finish()
    }
}
