//! The sales and refunds of a report by tax rate.

use earlybird_proto::v1;
use earlybird_text::decimals::format_tax_percent;
use serde::Serialize;

use super::units::Units;
use crate::names::short;
use crate::output::Row;

const NOT_RECORDED: &str = "not recorded";

/// The optional fields are none in the line of orders without recorded tax.
#[derive(Clone, Debug, Serialize)]
pub(super) struct TaxLine {
    performance: String,
    rate: String,
    basis_points: Option<u32>,
    #[serde(skip_serializing_if = "Option::is_none")]
    basis_point_tenths: Option<u32>,
    currency_code: String,
    sold_minor: i64,
    sold_tax_minor: Option<i64>,
    refunded_minor: i64,
    refunded_tax_minor: Option<i64>,
    /// The tax that was sold, less the tax that went back.
    kept_tax_minor: Option<i64>,
    #[serde(skip)]
    pub(super) units: Units,
    #[serde(skip)]
    is_total: bool,
}

impl From<v1::ReportTax> for TaxLine {
    fn from(line: v1::ReportTax) -> Self {
        Self {
            kept_tax_minor: line
                .sold_tax_minor
                .zip(line.refunded_tax_minor)
                .map(|(sold, refunded)| sold - refunded),
            performance: line.performance,
            rate: line.rate,
            basis_points: line.basis_points,
            basis_point_tenths: Some(line.basis_point_tenths).filter(|tenths| *tenths > 0),
            currency_code: line.currency_code,
            sold_minor: line.sold_minor,
            sold_tax_minor: line.sold_tax_minor,
            refunded_minor: line.refunded_minor,
            refunded_tax_minor: line.refunded_tax_minor,
            units: Units::Major,
            is_total: false,
        }
    }
}

impl TaxLine {
    /// The node's totals of the currencies in which an order has recorded a tax.
    pub(super) fn list_totals(totals: impl IntoIterator<Item = v1::ReportTax>) -> Vec<Self> {
        let taxed = totals.into_iter().filter(|total| total.sold_tax_minor.is_some());
        taxed.map(|total| Self { is_total: true, ..total.into() }).collect()
    }
}

pub(super) fn has_no_recorded_tax(lines: &[TaxLine]) -> bool {
    lines.iter().all(|line| line.basis_points.is_none())
}

pub(super) fn write_tax_csv(lines: &[TaxLine], units: Units) -> String {
    let headings: Vec<_> = TaxLine::HEADER.iter().map(|heading| heading.trim_start()).collect();
    units.write_csv(&headings.join(","), lines.iter().map(Row::cells))
}

impl Row for TaxLine {
    const HEADER: &'static [&'static str] = &[
        "performance",
        "tax rate",
        " percent",
        "currency",
        " sales",
        " tax in sales",
        " refunds",
        " tax in refunds",
        " tax kept",
    ];

    fn cells(&self) -> Vec<String> {
        let (rate, percent) = match self.basis_points {
            Some(points) => {
                (self.rate.clone(), format_tax_percent(points, self.basis_point_tenths.unwrap_or(0)))
            }
            None if self.is_total => ("all".to_owned(), String::new()),
            None => (NOT_RECORDED.to_owned(), String::new()),
        };
        let amounts = [
            Some(self.sold_minor),
            self.sold_tax_minor,
            Some(self.refunded_minor),
            self.refunded_tax_minor,
            self.kept_tax_minor,
        ];
        let write = |amount: Option<i64>| {
            amount.map(|minor| self.units.write_amount(minor, &self.currency_code)).unwrap_or_default()
        };
        [short(&self.performance), rate, percent, self.currency_code.clone()]
            .into_iter()
            .chain(amounts.map(write))
            .collect()
    }
}
