//! The tax of orders and refunds, from `docs/api/tax.md`.

use earlybird_proto::v1;

use super::terms::{SaleTerms, sum_charge};

/// The tax in an amount, rounded half up.
fn find_tax_minor(gross_minor: i64, basis_points: u32, tenths: u32) -> i64 {
    let rate = i64::from(10 * basis_points + tenths);
    let (product, divisor) = (gross_minor * rate, 100_000 + rate);
    product / divisor + i64::from(product % divisor * 2 >= divisor)
}

impl SaleTerms {
    /// The ticket's tax comes first, and then that of a booking fee with another rate.
    pub(super) fn add_taxes(&self, charges: &mut [v1::SeatCharge]) {
        let find_rate = |name: &str| self.wire.tax_rates.iter().find(|rate| rate.name == name);
        let Some(usual) = find_rate(&self.wire.default_tax_rate).or(self.wire.tax_rates.first()) else {
            return;
        };
        for charge in charges {
            let own = self.find_ticket_type(&charge.ticket_type).and_then(|known| find_rate(&known.tax_rate));
            let rate = own.unwrap_or(usual);
            let parts = match find_rate(&self.wire.fee_tax_rate) {
                Some(other) if other != rate && charge.fee_minor > 0 => {
                    vec![(rate, sum_charge(charge) - charge.fee_minor), (other, charge.fee_minor)]
                }
                _ => vec![(rate, sum_charge(charge))],
            };
            let describe = |(rate, gross_minor): (&v1::TaxRate, i64)| v1::TaxAmount {
                rate: rate.name.clone(),
                basis_points: rate.basis_points,
                basis_point_tenths: rate.basis_point_tenths,
                gross_minor,
                tax_minor: find_tax_minor(gross_minor, rate.basis_points, rate.basis_point_tenths),
            };
            charge.taxes = parts.into_iter().map(describe).collect();
        }
    }
}

/// By rate, in the order in which the rates first occur.
pub(super) fn sum_taxes(charges: &[v1::SeatCharge]) -> Vec<v1::TaxAmount> {
    let mut sums: Vec<v1::TaxAmount> = Vec::new();
    for tax in charges.iter().flat_map(|charge| &charge.taxes) {
        match sums.iter_mut().find(|sum| sum.rate == tax.rate) {
            Some(sum) => {
                (sum.gross_minor, sum.tax_minor) =
                    (sum.gross_minor + tax.gross_minor, sum.tax_minor + tax.tax_minor)
            }
            None => sums.push(tax.clone()),
        }
    }
    sums
}

/// The kept fee comes out of booking fees with a rate of their own first, and then out of the tickets by their amounts.
pub(super) fn find_returned_taxes(
    order: &v1::Order,
    seats: &[u32],
    mut fee_minor: i64,
) -> Vec<v1::TaxAmount> {
    let mut charges: Vec<_> =
        order.charges.iter().filter(|charge| seats.contains(&charge.seat)).cloned().collect();
    for part in [1, 0] {
        let total_minor: i64 =
            charges.iter().filter_map(|charge| Some(charge.taxes.get(part)?.gross_minor)).sum();
        let (kept_minor, mut passed_minor, mut taken_minor) = (fee_minor.min(total_minor), 0, 0);
        for tax in charges.iter_mut().filter_map(|charge| charge.taxes.get_mut(part)) {
            passed_minor += tax.gross_minor;
            let share_minor = kept_minor * passed_minor / total_minor.max(1) - taken_minor;
            taken_minor += share_minor;
            tax.gross_minor -= share_minor;
            tax.tax_minor -= find_tax_minor(share_minor, tax.basis_points, tax.basis_point_tenths);
        }
        fee_minor -= kept_minor;
    }
    sum_taxes(&charges)
}
