//! The price list of a performance: ordinary tickets, other ticket types, and the booking fee.

use std::collections::HashMap;

use earlybird_engine::{Settings, TicketRules, TicketType};
use earlybird_proto::v1;
use earlybird_text::names::{Matching, comparison_key};

use crate::api::wire::validate::{self, AMOUNT_MINOR_MAX};
use crate::api::wire::violations::Violations;

const TICKET_TYPES_MAX: usize = 50;
const TICKET_GRADES_MAX: usize = 100;

/// Checks the prices of ordinary tickets. Each category needs one.
pub(super) fn check_prices(wire: &[v1::Price], categories: &[Box<str>], wrong: &mut Violations) -> Vec<i64> {
    let found = find_prices("performance.prices", wire, categories, wrong);
    for (name, _) in categories.iter().zip(&found).filter(|(_, price)| price.is_none()) {
        wrong.add("performance.prices", format!("no price for category {name:?}"));
    }
    found.into_iter().map(Option::unwrap_or_default).collect()
}

/// Checks the other ticket types. A category without a price is not sold so.
pub(super) fn check_ticket_types(
    wire: &[v1::TicketType],
    categories: &[Box<str>],
    wrong: &mut Violations,
) -> Vec<TicketType> {
    if wire.len() > TICKET_TYPES_MAX {
        let what = format!("has {} entries; at most {TICKET_TYPES_MAX} are possible", wire.len());
        wrong.add("performance.ticket_types", what);
        return Vec::new();
    }
    let check = |(index, ticket_type): (usize, &v1::TicketType)| {
        let (path, name) = (format!("performance.ticket_types[{index}]"), &ticket_type.name);
        if validate::display_name("name", name).is_err() {
            wrong.add(format!("{path}.name"), "must have 1 to 200 characters and no control characters");
        } else if wire[..index].iter().any(|other| other.name == *name) {
            wrong.add(format!("{path}.name"), format!("{name:?} is named twice"));
        }
        let prices = format!("{path}.prices");
        let price_minor_by_category = find_prices(&prices, &ticket_type.prices, categories, wrong);
        if ticket_type.prices.is_empty() {
            wrong.add(prices, "must name a category");
        }
        TicketType { name: name.as_str().into(), price_minor_by_category }
    };
    wire.iter().enumerate().map(check).collect()
}

/// Checks the rules of the ticket types, and adds them to the settings.
pub(super) fn add_ticket_rules(wire: &[v1::TicketType], settings: &mut Settings, wrong: &mut Violations) {
    for (index, given) in wire.iter().enumerate().take(TICKET_TYPES_MAX) {
        let field = format!("performance.ticket_types[{index}].grades");
        if given.grades.len() > TICKET_GRADES_MAX {
            wrong.add(
                field,
                format!("has {} entries; at most {TICKET_GRADES_MAX} are possible", given.grades.len()),
            );
            continue;
        }
        if given.box_office_only() && !given.grades.is_empty() {
            wrong.add(
                field.clone(),
                "must be empty with box_office_only, because the box office sells to any buyer",
            );
        }
        for (index, grade) in given.grades.iter().enumerate() {
            let form = if grade.trim().is_empty() {
                Err("required".to_owned())
            } else {
                validate::grade_form(grade)
            };
            wrong.check_value(format!("{field}[{index}]"), form);
        }
        let rules = TicketRules {
            box_office_only: given.box_office_only(),
            grades: given.grades.iter().map(|grade| grade.to_ascii_lowercase()).collect(),
            waives_booking_fee: given.waives_booking_fee,
        };
        settings.add_ticket_rules(&given.name, rules);
    }
}

pub(super) fn check_booking_fee(fee_minor: i64, wrong: &mut Violations) -> i64 {
    if !(0..=AMOUNT_MINOR_MAX).contains(&fee_minor) {
        wrong.add("performance.booking_fee_minor", format!("must be 0 to {AMOUNT_MINOR_MAX}"));
    }
    fee_minor
}

/// The prices by category; none for a category that is not named.
fn find_prices(
    list: &str,
    wire: &[v1::Price],
    categories: &[Box<str>],
    wrong: &mut Violations,
) -> Vec<Option<i64>> {
    let index_of: HashMap<&str, usize> =
        categories.iter().enumerate().map(|(index, name)| (&**name, index)).collect();
    // As `find_name` does, but with tables: a request can have very many prices.
    let keys = categories.iter().map(|name| comparison_key(name, Matching::Name));
    let index_of_key: HashMap<String, usize> =
        keys.enumerate().rev().map(|(index, key)| (key, index)).collect();
    let find_category = |name: &str| {
        index_of.get(name).or_else(|| index_of_key.get(&comparison_key(name, Matching::Name))).copied()
    };
    let mut found: Vec<Option<i64>> = vec![None; categories.len()];
    for (index, price) in wire.iter().enumerate() {
        let path = format!("{list}[{index}]");
        if !(0..=AMOUNT_MINOR_MAX).contains(&price.amount_minor) {
            let accepted = if price.amount_minor < 0 {
                "0 or more".into()
            } else {
                format!("at most {AMOUNT_MINOR_MAX}")
            };
            wrong.add(format!("{path}.amount_minor"), format!("must be {accepted}"));
        }
        match find_category(&price.category) {
            None => {
                let known: Vec<String> = categories.iter().take(20).map(|name| format!("{name:?}")).collect();
                let known = known.join(", ");
                let message = format!("unknown category {:?}; the venue has {known}", price.category);
                wrong.add(format!("{path}.category"), message);
            }
            Some(category) if found[category].is_some() => {
                wrong.add(format!("{path}.category"), format!("{:?} has a price already", price.category));
            }
            Some(category) => found[category] = Some(price.amount_minor),
        }
    }
    found
}
