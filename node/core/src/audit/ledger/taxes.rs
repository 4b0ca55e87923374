//! The tax that orders record, and the intents of their payments.

use earlybird_engine::{
    LineTax, OrderStateName, PaymentFacts, PaymentIntent, SeatCharge, Sequence, TaxTerms,
};

use super::Ledger;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

/// Basis points, and their tenths.
type Percentage = (u32, u32);

impl Ledger {
    /// Gives the order that the current entry has begun its route and its tax, and checks the tax against the terms of its hold.
    pub(super) fn record_payment_facts(&mut self, facts: PaymentFacts, findings: &mut Findings) {
        let entry = Sequence(self.sequence);
        let Some(order) = self.orders.last_mut().filter(|order| order.changed_by == entry) else { return };
        let expected =
            order.prices.tax().map(|terms| list_taxable(terms, &order.charges)).unwrap_or_default();
        let recorded = facts.taxes.iter().map(|tax| {
            (
                tax.line,
                tax.is_booking_fee,
                &*tax.rate,
                (tax.basis_points, tax.basis_point_tenths),
                tax.gross_minor,
            )
        });
        let is_rounded = |tax: &LineTax| {
            is_tax_of(
                tax.gross_minor.into(),
                (tax.basis_points, tax.basis_point_tenths),
                tax.tax_minor.into(),
            )
        };
        findings.require(Rule::Money, recorded.eq(expected) && facts.taxes.iter().all(is_rounded), || {
            format!("order {} with {:?} records the tax {:?}", order.id, order.charges, facts.taxes)
        });
        order.payment = facts;
    }

    pub(super) fn record_intent(&mut self, intent: &PaymentIntent, findings: &mut Findings) {
        let (id, paying) = (intent.order_id(), OrderStateName::Paying);
        let Some(order) = self.change_order(id, paying, paying, Rule::PaymentInTime, findings) else {
            return;
        };
        let route = order.payment.route.as_mut().filter(|route| route.intent.is_none());
        findings.require(Rule::PaymentInTime, route.is_some(), || {
            format!("order {id} has no route, or an intent already")
        });
        if let Some(route) = route {
            route.intent = Some(intent.clone());
        }
    }
}

/// Whether `tax_minor` is the tax in a gross amount, rounded half up.
pub(in crate::audit) fn is_tax_of(
    gross_minor: i128,
    (basis_points, tenths): Percentage,
    tax_minor: i128,
) -> bool {
    let points = 10 * i128::from(basis_points) + i128::from(tenths);
    let gross_points = 100_000 + points;
    let error = 2 * (tax_minor * gross_points - gross_minor * points);
    -gross_points < error && error <= gross_points
}

/// The line, whether it is its booking fee, the rate, its basis points and the gross amount of each entry that an order must have.
fn list_taxable<'t>(
    terms: &'t TaxTerms,
    charges: &[SeatCharge],
) -> Vec<(u32, bool, &'t str, Percentage, i64)> {
    let find_rate = |name: &str| terms.rates.iter().find(|rate| rate.name == name);
    let mut taxable = Vec::new();
    for (line, charge) in (0..).zip(charges) {
        let of_type = terms.rate_by_ticket_type.get(&*charge.ticket_type).and_then(|name| find_rate(name));
        let Some(rate) = of_type.or_else(|| find_rate(&terms.default_rate)).or(terms.rates.first()) else {
            break;
        };
        let fee_rate =
            find_rate(&terms.fee_rate).filter(|other| other.name != rate.name && charge.fee_minor != 0);
        let apart_minor = fee_rate.map_or(0, |_| charge.fee_minor);
        taxable.push((
            line,
            false,
            &*rate.name,
            (rate.basis_points, rate.basis_point_tenths),
            charge.paid_minor().saturating_sub(apart_minor),
        ));
        taxable.extend(fee_rate.map(|rate| {
            (line, true, &*rate.name, (rate.basis_points, rate.basis_point_tenths), apart_minor)
        }));
    }
    taxable
}
