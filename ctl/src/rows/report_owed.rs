//! The money that buyers are owed, as a report shows it.

use earlybird_proto::v1::OwedSum;
use earlybird_text::money::format_amount;
use serde_json::{Value, json};

use crate::names::{short, short_channel};
use crate::output::{JsonFields, MessageRow, Row};

/// Stands for the performance and the channel of a total.
pub(super) const ALL: &str = "all";

pub(super) type OwedLine = MessageRow<OwedSum>;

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
    const HEADER: &'static [&'static str] =
        &["performance", "channel", "currency", " kept, but owed to buyers"];

    fn cells(&self) -> Vec<String> {
        vec![
            short(&self.performance),
            if self.performance == ALL { ALL } else { short_channel(self.channel()) }.to_owned(),
            self.currency_code.clone(),
            format_amount(self.owed_minor, &self.currency_code),
        ]
    }
}
