//! Taxes as messages of the API have them.

use earlybird_persistence::TaxDetails;
use earlybird_proto::v1::TaxAmount;

/// Adds taxes up by rate, in the order in which the rates first occur.
pub fn sum_taxes<'t>(taxes: impl IntoIterator<Item = &'t TaxDetails>) -> Vec<TaxAmount> {
    let mut sums: Vec<TaxAmount> = Vec::new();
    for &TaxDetails { ref rate, basis_points, basis_point_tenths, gross_minor, tax_minor, .. } in taxes {
        match sums.iter_mut().find(|sum| sum.rate == **rate) {
            Some(sum) => {
                sum.gross_minor = sum.gross_minor.saturating_add(gross_minor);
                sum.tax_minor = sum.tax_minor.saturating_add(tax_minor);
            }
            None => sums.push(TaxAmount {
                rate: rate.to_string(),
                basis_points,
                basis_point_tenths,
                gross_minor,
                tax_minor,
            }),
        }
    }
    sums
}

/// The taxes of the line at this position of an order.
pub fn sum_taxes_of_line(taxes: &[TaxDetails], line: u32) -> Vec<TaxAmount> {
    sum_taxes(taxes.iter().filter(|tax| tax.line == line))
}
