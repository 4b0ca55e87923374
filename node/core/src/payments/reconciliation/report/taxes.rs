//! The sales and refunds of a period, by performance and tax rate.

use std::collections::BTreeMap;
use std::ops::Range;

use earlybird_persistence::{OrderRow, PerformanceId, TaxDetails};

use super::sums::{add_order, completed_refunds, paid_at, settled_at};

/// The key of a line. Lines are sorted by its fields.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct TaxLine {
    pub performance: PerformanceId,
    pub currency: Box<str>,
    /// The basis points, their tenths and the name; none for orders without recorded tax.
    pub rate: Option<(u32, u32, Box<str>)>,
}

/// In minor units. The two amounts of tax mean nothing in a line without a rate.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TaxSums {
    pub sold_minor: i128,
    pub sold_tax_minor: i128,
    pub refunded_minor: i128,
    pub refunded_tax_minor: i128,
}

/// Adds an order to the sums of its rates, as far as its money moved within the period.
pub(super) fn add_taxes(lines: &mut BTreeMap<TaxLine, TaxSums>, order: &OrderRow, period: &Range<u64>) {
    let name_line = |tax: Option<&TaxDetails>| TaxLine {
        performance: order.performance.clone(),
        currency: order.currency.as_ref().into(),
        rate: tax.map(|tax| (tax.basis_points, tax.basis_point_tenths, tax.rate.clone())),
    };
    if order.details.taxes.is_empty() {
        let mut categories = BTreeMap::new();
        add_order(&mut categories, order, period);
        for category in categories.into_values() {
            let sums = lines.entry(name_line(None)).or_default();
            sums.sold_minor += category.kept_minor() + category.refunded_minor;
            sums.refunded_minor += category.refunded_minor;
        }
    } else if paid_at(order).is_some_and(|at| period.contains(&at)) {
        for tax in &order.details.taxes {
            let sums = lines.entry(name_line(Some(tax))).or_default();
            sums.sold_minor += i128::from(tax.gross_minor);
            sums.sold_tax_minor += i128::from(tax.tax_minor);
        }
    }
    let refunds = completed_refunds(order).filter(|refund| period.contains(&settled_at(refund)));
    for tax in refunds.flat_map(|refund| &refund.taxes) {
        let sums = lines.entry(name_line(Some(tax))).or_default();
        sums.refunded_minor += i128::from(tax.gross_minor);
        sums.refunded_tax_minor += i128::from(tax.tax_minor);
    }
}
