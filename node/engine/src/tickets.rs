//! The price list: what a seat costs as which ticket.

use prost::Message;
use serde::{Deserialize, Serialize};

use crate::{CategoryIndex, Grade, InvalidSetup, SeatIndex};

/// Another kind of ticket than the ordinary one, such as a child's.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct TicketType {
    /// Its name; not empty.
    pub name: Box<str>,
    /// Price of one seat in minor units, by [`crate::CategoryIndex`]; none where the category is not sold so.
    pub price_minor_by_category: Vec<Option<i64>>,
}

/// The rules of one ticket type. By default every buyer may choose it, and pays the booking fee.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct TicketRules {
    #[prost(bool, tag = "1")]
    pub box_office_only: bool,
    /// The grades that may choose it; empty for every buyer.
    #[prost(string, repeated, tag = "2")]
    pub grades: Vec<String>,
    #[prost(bool, tag = "3")]
    pub waives_booking_fee: bool,
}

/// What a single seat costs, such as one behind a pillar. For all else it stays in its category.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum SeatPrice {
    /// What seats of this category cost, as whichever ticket.
    OfCategory(CategoryIndex),
    /// So much as an ordinary ticket, in minor units. Another ticket costs what it does in the seat's category, but no more than this.
    Amount(i64),
}

/// A ticket type that a buyer has chosen for a seat.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ticket {
    pub seat: SeatIndex,
    /// Name of the type; empty for an ordinary ticket.
    pub ticket_type: Box<str>,
}

/// The ticket types that a buyer has chosen for the seats of a hold.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TicketChoice {
    /// A seat that is not named gets an ordinary ticket.
    pub tickets: Box<[Ticket]>,
    /// The buyer's grade, which a restricted type asks for.
    pub grade: Option<Grade>,
    /// Set if the grade is that of an access code which counts its tickets.
    pub code_reservation: Option<u64>,
}

/// The choice of a buyer without a grade.
impl FromIterator<Ticket> for Box<TicketChoice> {
    fn from_iter<I: IntoIterator<Item = Ticket>>(tickets: I) -> Self {
        Self::new(TicketChoice { tickets: tickets.into_iter().collect(), ..TicketChoice::default() })
    }
}

/// The party that chooses the ticket types of a payment. A type can be restricted to some parties.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Chooser<'g> {
    /// The box office, which may sell every type.
    BoxOffice,
    /// A buyer, with the buyer's grade if there is one.
    Buyer(Option<&'g Grade>),
}

impl AsRef<str> for TicketType {
    fn as_ref(&self) -> &str {
        &self.name
    }
}

impl TicketType {
    /// Whether the type makes sense for so many categories, beside those before it.
    pub(crate) fn check(&self, others: &[Self], categories: usize) -> Result<(), InvalidSetup> {
        let Self { name, price_minor_by_category: prices } = self;
        if name.is_empty() || others.iter().any(|other| other.name == *name) {
            return Err(InvalidSetup(format!("{name:?} is no name for another ticket type").into()));
        }
        if prices.len() != categories || prices.iter().flatten().any(|&price| price < 0) {
            let fault = format!("the prices of ticket type {name:?} do not fit the categories");
            return Err(InvalidSetup(fault.into()));
        }
        Ok(())
    }
}

impl SeatPrice {
    /// Whether it makes sense where there are so many categories.
    pub(crate) fn is_for(self, categories: usize) -> bool {
        match self {
            Self::OfCategory(category) => usize::from(category.0) < categories,
            Self::Amount(amount_minor) => amount_minor >= 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{layout, settings};
    use crate::{Limits, Settings};

    fn with(types: &[(&str, &[Option<i64>])], booking_fee_minor: i64) -> Settings {
        let ticket_type = |&(name, prices): &(&str, &[Option<i64>])| TicketType {
            name: name.into(),
            price_minor_by_category: prices.into(),
        };
        let ticket_types = types.iter().map(ticket_type).collect();
        Settings { ticket_types, booking_fee_minor, ..settings(Limits::default()) }
    }

    #[test]
    fn a_price_is_that_of_the_category_and_the_type() {
        let settings = with(&[("child", &[Some(50)]), ("wheelchair", &[None])], 0);
        for (category, ticket_type, expected) in [
            (0, "", Some(100)),
            (0, "child", Some(50)),
            (0, "wheelchair", None),
            (0, "Child", None),
            (1, "", None),
        ] {
            assert_eq!(
                settings.ticket_price(CategoryIndex(category), ticket_type),
                expected,
                "{ticket_type}"
            );
        }
    }

    #[test]
    fn single_seats_have_prices_of_their_own() {
        let seat_prices = vec![
            (SeatIndex(2), SeatPrice::OfCategory(CategoryIndex(1))),
            (SeatIndex(5), SeatPrice::Amount(40)),
            (SeatIndex(7), SeatPrice::Amount(900)),
        ];
        let settings = Settings {
            price_minor_by_category: vec![100, 60],
            seat_prices,
            ..with(&[("child", &[Some(50), Some(30)]), ("wheelchair", &[None, Some(10)])], 0)
        };
        let prices = |seat| {
            ["", "child", "wheelchair"]
                .map(|name| settings.seat_price(SeatIndex(seat), CategoryIndex(0), name))
        };
        assert_eq!(prices(1), [Some(100), Some(50), None]);
        assert_eq!(prices(2), [Some(60), Some(30), Some(10)]);
        assert_eq!(prices(5), [Some(40), Some(40), None]);
        assert_eq!(prices(7), [Some(900), Some(50), None]);
    }

    #[test]
    fn prices_of_single_seats_are_checked() {
        let check = |seat_prices: &[(u32, SeatPrice)]| {
            let seat_prices = seat_prices.iter().map(|(seat, price)| (SeatIndex(*seat), *price)).collect();
            Settings { seat_prices, ..with(&[], 0) }.check(&layout(&[&[2]])).is_ok()
        };
        let (free, first) = (SeatPrice::Amount(0), SeatPrice::OfCategory(CategoryIndex(0)));
        assert!(check(&[(0, free), (1, first)]));
        for wrong in [
            &[(1, free), (0, free)][..],
            &[(0, free), (0, first)],
            &[(2, free)],
            &[(0, SeatPrice::Amount(-1))],
            &[(0, SeatPrice::OfCategory(CategoryIndex(1)))],
        ] {
            assert!(!check(wrong), "{wrong:?}");
        }
    }

    #[test]
    fn price_lists_are_checked() {
        let check = |settings: Settings| settings.check(&layout(&[&[1]])).is_ok();
        assert!(check(with(&[("child", &[Some(0)]), ("wheelchair", &[None])], 2_000)));
        for wrong in [
            with(&[], -1),
            with(&[("", &[Some(1)])], 0),
            with(&[("child", &[Some(1)]), ("child", &[Some(2)])], 0),
            with(&[("child", &[])], 0),
            with(&[("child", &[Some(-1)])], 0),
        ] {
            assert!(!check(wrong.clone()), "{:?}", wrong.ticket_types);
        }
    }
}
