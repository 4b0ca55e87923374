//! The money that buyers are owed, as a report shows it.

use std::collections::BTreeMap;

use earlybird_proto::v1::OwedSum;
use earlybird_text::money::format_amount;
use serde_json::{Value, json};

use crate::names::{short, short_channel};
use crate::output::{JsonFields, MessageRow, Row, table};

/// Stands for the performance and the channel of a total.
const ALL: &str = "all";

pub(super) type OwedLine = MessageRow<OwedSum>;

/// A table with a total for each currency; empty if nothing is owed.
pub(super) fn tabulate_owed(lines: &[OwedLine]) -> String {
    let mut totals = BTreeMap::<&str, i64>::new();
    for line in lines {
        *totals.entry(&line.currency_code).or_default() += line.owed_minor;
    }
    let totals = totals.into_iter().map(|(currency, owed_minor)| OwedSum {
        performance: ALL.to_owned(),
        channel: 0,
        currency_code: currency.to_owned(),
        owed_minor,
    });
    let parts = lines.iter().map(|line| OwedSum::clone(line));
    table(&Vec::from_iter(parts.chain(totals).map(OwedLine::from)), "")
}

impl JsonFields for OwedSum {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("performance", json!(self.performance)),
            ("channel", json!(self.channel().as_str_name())),
            ("currency_code", json!(self.currency_code)),
            ("owed_minor", json!(self.owed_minor)),
        ]
    }
}

impl Row for OwedLine {
    const HEADER: &'static [&'static str] = &["performance", "channel", "currency", " owed to buyers"];

    fn cells(&self) -> Vec<String> {
        vec![
            if self.performance.is_empty() { ALL.to_owned() } else { short(&self.performance) },
            if self.performance == ALL { ALL } else { short_channel(self.channel()) }.to_owned(),
            self.currency_code.clone(),
            format_amount(self.owed_minor, &self.currency_code),
        ]
    }
}
