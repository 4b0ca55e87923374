//! The rules of a ticket type: the parties that may choose it, and its booking fee.

use earlybird_text::names::find_name;

use crate::{Chooser, Rejection, SeatCharge, SeatIndex, Settings, TicketRules};

impl Settings {
    /// The rules of a ticket type, named as the terms spell it. None if it has the default rules.
    #[must_use]
    pub fn ticket_rules(&self, ticket_type: &str) -> Option<&TicketRules> {
        self.extension.as_ref()?.ticket_rules.get(ticket_type)
    }

    /// Sets the rules of a ticket type that has none yet. Default rules are not stored.
    pub fn add_ticket_rules(&mut self, ticket_type: &str, rules: TicketRules) {
        if rules != TicketRules::default() {
            self.extension.get_or_insert_default().ticket_rules.insert(ticket_type.to_owned(), rules);
        }
    }

    /// The booking fee of one ticket of this type, in minor units.
    pub(crate) fn booking_fee_of(&self, ticket_type: &str) -> i64 {
        let is_waived = self.ticket_rules(ticket_type).is_some_and(|rules| rules.waives_booking_fee);
        if is_waived { 0 } else { self.booking_fee_minor }
    }

    /// Whether a buyer's grade decides if the buyer may choose a type. The name may have any spelling.
    #[must_use]
    pub fn ticket_asks_for_grade(&self, typed_name: &str) -> bool {
        let known = find_name(&self.ticket_types, typed_name);
        let rules = known.and_then(|index| self.ticket_rules(&self.ticket_types[index].name));
        rules.is_some_and(|rules| !rules.box_office_only && !rules.grades.is_empty())
    }

    /// Whether a party may choose a type, named as the terms spell it.
    #[must_use]
    pub fn may_choose(&self, chooser: Chooser<'_>, ticket_type: &str) -> bool {
        let (Chooser::Buyer(grade), Some(rules)) = (chooser, self.ticket_rules(ticket_type)) else {
            return true;
        };
        let has_grade = grade.is_some_and(|grade| find_name(&rules.grades, &grade.0).is_some());
        !rules.box_office_only && (rules.grades.is_empty() || has_grade)
    }

    /// Checks that a party may choose the ticket types in the charges of these seats.
    ///
    /// # Errors
    /// [`Rejection::TicketTypeRestricted`] for the first seat with another type.
    pub fn check_choice(
        &self,
        chooser: Chooser<'_>,
        seats: &[SeatIndex],
        charges: &[SeatCharge],
    ) -> Result<(), Rejection> {
        match seats.iter().zip(charges).find(|(_, charge)| !self.may_choose(chooser, &charge.ticket_type)) {
            None => Ok(()),
            Some((&seat, charge)) => {
                Err(Rejection::TicketTypeRestricted { seat, ticket_type: charge.ticket_type.clone() })
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Stage, layout, settings};
    use crate::{Action, Grade, HoldId, Limits, OrderId, Terms, Ticket, TicketChoice, TicketType};

    /// An ordinary ticket costs 100 and a fee of 7. `guest` is free, and `member` costs 50.
    fn with_rules(guest: TicketRules, member: TicketRules) -> Settings {
        let sold_at = |name: &str, price_minor| TicketType {
            name: name.into(),
            price_minor_by_category: vec![Some(price_minor)],
        };
        let ticket_types = vec![sold_at("guest", 0), sold_at("member", 50)];
        let mut settings = Settings { ticket_types, booking_fee_minor: 7, ..settings(Limits::default()) };
        settings.add_ticket_rules("guest", guest);
        settings.add_ticket_rules("member", member);
        settings
    }

    fn restricted() -> Settings {
        let guest =
            TicketRules { box_office_only: true, grades: vec!["vip".into()], waives_booking_fee: true };
        with_rules(guest, TicketRules { grades: vec!["gold".into(), "vip".into()], ..TicketRules::default() })
    }

    fn pay(hold: HoldId, (seat, name): (u32, &str), grade: Option<&str>, amount_minor: i64) -> Action {
        let tickets = [Ticket { seat: SeatIndex(seat), ticket_type: name.into() }].into();
        Action::BeginPayment {
            buyer: "ann".into(),
            hold,
            tickets: Box::new(TicketChoice {
                tickets,
                grade: grade.map(|grade| Grade(grade.into())),
                code_reservation: None,
            }),
            amount_minor,
            payment_key: "key".into(),
            coupon: None,
            reference: None,
            route: None,
        }
    }

    fn change_terms(settings: Settings) -> Action {
        let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
        Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false }
    }

    #[test]
    fn restricted_type_is_refused_in_every_spelling() {
        let mut stage = Stage::with(layout(&[&[10]]), restricted());
        let hold = stage.hold("ann", &[1]);
        for (typed, grade, known) in [
            ("guest", None, "guest"),
            ("GUEST ", Some("vip"), "guest"),
            ("member", None, "member"),
            ("Member", Some("silver"), "member"),
        ] {
            let refused = Rejection::TicketTypeRestricted { seat: SeatIndex(1), ticket_type: known.into() };
            assert_eq!(stage.act(pay(hold, (1, typed), grade, 0)), Err(refused));
        }
        stage.must(pay(hold, (1, "Member"), Some("vip"), 57));
    }

    #[test]
    fn box_office_may_choose_every_type_and_needs_no_grade() {
        let settings = restricted();
        let names = ["", "guest", "member"];
        assert_eq!(names.map(|name| settings.may_choose(Chooser::BoxOffice, name)), [true; 3]);
        assert_eq!(names.map(|name| settings.may_choose(Chooser::Buyer(None), name)), [true, false, false]);
        assert_eq!(
            ["", "guest", "MEMBER"].map(|name| settings.ticket_asks_for_grade(name)),
            [false, false, true]
        );
    }

    #[test]
    fn hold_keeps_the_rules_that_it_was_made_under() {
        let waives = TicketRules { waives_booking_fee: true, ..TicketRules::default() };
        let mut stage =
            Stage::with(layout(&[&[10]]), with_rules(TicketRules::default(), TicketRules::default()));
        let earlier = stage.hold("ann", &[1]);
        stage.must(change_terms(with_rules(waives, TicketRules::default())));
        let later = stage.hold("ann", &[2, 3]);
        stage.must(pay(earlier, (1, "guest"), None, 7));
        stage.must(pay(later, (2, "guest"), None, 107));
        let order = stage.state.order(OrderId(2)).expect("it was made");
        assert_eq!(order.lines.iter().map(|line| line.charge.fee_minor).collect::<Vec<_>>(), [0, 7]);
    }

    #[test]
    fn default_rules_are_not_stored() {
        assert_eq!(with_rules(TicketRules::default(), TicketRules::default()).extension, None);
    }
}
