//! The tax rates of a performance.

use earlybird_engine::{Settings, TAX_BASIS_POINTS_MAX, TaxRate, TaxTerms};
use earlybird_proto::v1;
use earlybird_text::names::find_name;

use crate::api::wire::validate;
use crate::api::wire::violations::Violations;

const RATES_MAX: usize = 20;

/// Checks the rates and every field that names one. None for a performance without rates.
pub(super) fn check_tax(wire: &v1::Performance, wrong: &mut Violations) -> Option<TaxTerms> {
    let count = wire.tax_rates.len();
    if count > RATES_MAX {
        wrong.add("performance.tax_rates", format!("has {count} entries; at most {RATES_MAX} are possible"));
        return None;
    }
    let names: Vec<&str> = wire.tax_rates.iter().map(|rate| rate.name.as_str()).collect();
    for (index, rate) in wire.tax_rates.iter().enumerate() {
        let path = format!("performance.tax_rates[{index}]");
        if validate::display_name("name", &rate.name).is_err() {
            wrong.add(format!("{path}.name"), "must have 1 to 200 characters and no control characters");
        } else if find_name(&names[..index], &rate.name).is_some() {
            wrong.add(format!("{path}.name"), format!("{:?} is named twice", rate.name));
        }
        check_percentage(&path, rate, wrong);
    }
    if count > 1 && wire.default_tax_rate.is_empty() {
        wrong.add("performance.default_tax_rate", "is required with more than one tax rate");
    }
    let mut resolve = |field: String, name: &str| {
        let found = find_name(&names, name).map(|index| names[index].to_owned());
        if found.is_none() && !name.is_empty() {
            wrong.add(field, format!("unknown tax rate {name:?}; tax_rates has {names:?}"));
        }
        found
    };
    let default_rate =
        resolve("performance.default_tax_rate".to_owned(), &wire.default_tax_rate).unwrap_or_default();
    let fee_rate = resolve("performance.fee_tax_rate".to_owned(), &wire.fee_tax_rate).unwrap_or_default();
    let typed = wire.ticket_types.iter().enumerate().filter(|(_, given)| !given.tax_rate.is_empty());
    let rate_by_ticket_type = typed
        .filter_map(|(index, given)| {
            Some((
                given.name.clone(),
                resolve(format!("performance.ticket_types[{index}].tax_rate"), &given.tax_rate)?,
            ))
        })
        .collect();
    let rates = wire.tax_rates.iter().map(read_rate);
    (count > 0).then(|| TaxTerms { rates: rates.collect(), default_rate, fee_rate, rate_by_ticket_type })
}

pub(super) fn check_percentage(path: &str, rate: &v1::TaxRate, wrong: &mut Violations) {
    if rate.basis_points > TAX_BASIS_POINTS_MAX {
        wrong.add(
            format!("{path}.basis_points"),
            format!("must be at most {TAX_BASIS_POINTS_MAX}; 1900 is 19%"),
        );
    } else if !read_rate(rate).is_in_range() {
        wrong.add(format!("{path}.basis_point_tenths"), "must be 0 to 9, in a rate from 0.01% to 100%");
    }
}

fn read_rate(rate: &v1::TaxRate) -> TaxRate {
    let v1::TaxRate { name, basis_points, basis_point_tenths } = rate.clone();
    TaxRate { name, basis_points, basis_point_tenths }
}

/// Shows the rates of these settings. Ticket types show their own.
pub(super) fn show_tax(shown: &mut v1::Performance, settings: &Settings) {
    let TaxTerms { rates, default_rate, fee_rate, .. } = settings.tax().cloned().unwrap_or_default();
    shown.tax_rates = rates
        .into_iter()
        .map(|TaxRate { name, basis_points, basis_point_tenths }| v1::TaxRate {
            name,
            basis_points,
            basis_point_tenths,
        })
        .collect();
    (shown.default_tax_rate, shown.fee_tax_rate) = (default_rate, fee_rate);
}
