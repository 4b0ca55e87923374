//! The tax that prices include. It changes no amount: it is computed once for each line of an order, and stored with the order.

use crate::charges::spread;
use crate::{
    InvalidSetup, LineTax, OrderView, RefundState, RefundView, SeatCharge, SeatIndex, Settings,
    TAX_BASIS_POINTS_MAX, TaxRate, TaxTerms,
};

/// The tax in a gross amount that is not negative, rounded half up.
fn compute_tax_minor(gross_minor: i64, basis_points: u32, tenths: u32) -> i64 {
    let rate = 10 * i128::from(basis_points) + i128::from(tenths);
    let gross_rate = 10 * i128::from(TAX_BASIS_POINTS_MAX) + rate;
    let tax = (2 * i128::from(gross_minor) * rate + gross_rate) / (2 * gross_rate);
    i64::try_from(tax).expect("the tax is less than the amount that includes it")
}

/// The part of these amounts whose rate is 0.
#[must_use]
pub fn sum_tax_free_minor(taxes: &[LineTax]) -> i64 {
    taxes.iter().filter(|tax| tax.basis_points == 0).map(|tax| tax.gross_minor).sum()
}

impl TaxTerms {
    pub(crate) fn check(&self) -> Result<(), InvalidSetup> {
        let mut named =
            [&self.default_rate, &self.fee_rate].into_iter().chain(self.rate_by_ticket_type.values());
        let is_sound = !self.rates.is_empty()
            && self.rates.iter().all(|rate| !rate.name.is_empty() && rate.is_in_range())
            && named.all(|name| name.is_empty() || self.find_rate(name).is_some());
        if is_sound {
            Ok(())
        } else {
            Err(InvalidSetup("a tax rate is missing, unnamed or above 100%".into()))
        }
    }

    fn find_rate(&self, name: &str) -> Option<&TaxRate> {
        self.rates.iter().find(|rate| rate.name == name)
    }

    fn rate_of_ticket(&self, ticket_type: &str) -> &TaxRate {
        let name = self.rate_by_ticket_type.get(ticket_type).unwrap_or(&self.default_rate);
        self.find_rate(name).unwrap_or(&self.rates[0])
    }
}

impl Settings {
    /// None if orders record no tax.
    #[must_use]
    pub fn tax(&self) -> Option<&TaxTerms> {
        self.extension.as_ref()?.tax.as_ref()
    }

    /// The tax of an order with these charges. Empty without tax rates; otherwise every line has an entry.
    #[must_use]
    pub fn compute_taxes(&self, charges: &[SeatCharge]) -> Vec<LineTax> {
        let Some(terms) = self.tax() else { return Vec::new() };
        let mut taxes = Vec::with_capacity(charges.len());
        for (line, charge) in (0..).zip(charges) {
            let mut add = |is_booking_fee, rate: &TaxRate, gross_minor| {
                let TaxRate { name: rate, basis_points, basis_point_tenths } = rate.clone();
                let tax_minor = compute_tax_minor(gross_minor, basis_points, basis_point_tenths);
                taxes.push(LineTax {
                    line,
                    is_booking_fee,
                    rate,
                    basis_points,
                    basis_point_tenths,
                    gross_minor,
                    tax_minor,
                });
            };
            let rate = terms.rate_of_ticket(&charge.ticket_type);
            match terms.find_rate(&terms.fee_rate).filter(|other| *other != rate && charge.fee_minor > 0) {
                None => add(false, rate, charge.paid_minor()),
                Some(fee_rate) => {
                    add(false, rate, charge.price_minor - charge.discount_minor);
                    add(true, fee_rate, charge.fee_minor);
                }
            }
        }
        taxes
    }
}

impl OrderView<'_> {
    /// The tax that a refund of this order returns; none once it has failed.
    #[must_use]
    pub fn taxes_of_refund(&self, refund: &RefundView<'_>) -> Vec<LineTax> {
        match refund.state {
            RefundState::Failed(_) => Vec::new(),
            _ => self.compute_returned_taxes(refund.seats, refund.fee_minor),
        }
    }

    /// The stored tax of the lines with these seats, less the tax in the fee that is kept. The fee is taken from booking fees with a
    /// rate of their own first, and then from the lines in proportion to their amounts.
    #[must_use]
    pub fn compute_returned_taxes(&self, seats: &[SeatIndex], fee_minor: i64) -> Vec<LineTax> {
        let is_returned = |tax: &&LineTax| {
            self.lines.seats().get(tax.line as usize).is_some_and(|seat| seats.contains(seat))
        };
        let mut taxes: Vec<LineTax> = self.taxes.iter().filter(is_returned).cloned().collect();
        let mut fee_left_minor = fee_minor;
        for is_booking_fee in [true, false] {
            let parts: Vec<_> = taxes.iter_mut().filter(|tax| tax.is_booking_fee == is_booking_fee).collect();
            let weights: Vec<i64> = parts.iter().map(|tax| tax.gross_minor).collect();
            let kept_minor = fee_left_minor.min(weights.iter().sum());
            fee_left_minor -= kept_minor;
            for (tax, share_minor) in parts.into_iter().zip(spread(kept_minor, weights.iter().copied())) {
                tax.gross_minor -= share_minor;
                tax.tax_minor -= compute_tax_minor(share_minor, tax.basis_points, tax.basis_point_tenths);
            }
        }
        taxes
    }
}

#[cfg(test)]
#[path = "tax_tests.rs"]
mod tests;
