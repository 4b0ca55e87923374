//! The money that buyers are owed, as a report shows it.

use earlybird_proto::v1::{OwedSum, SalesChannel};
use earlybird_text::money::format_amount;
use serde::Serialize;

use crate::names::{short, short_channel};
use crate::output::Row;

#[derive(Debug, Serialize)]
pub(super) struct OwedLine {
    performance: String,
    /// In the API's words.
    channel: &'static str,
    currency_code: String,
    owed_minor: i64,
}

impl From<OwedSum> for OwedLine {
    fn from(sum: OwedSum) -> Self {
        Self {
            channel: sum.channel().as_str_name(),
            performance: sum.performance,
            currency_code: sum.currency_code,
            owed_minor: sum.owed_minor,
        }
    }
}

impl Row for OwedLine {
    const HEADER: &'static [&'static str] =
        &["performance", "channel", "currency", " kept, but owed to buyers"];

    fn cells(&self) -> Vec<String> {
        let channel = SalesChannel::from_str_name(self.channel).map_or("", short_channel);
        vec![
            short(&self.performance),
            channel.to_owned(),
            self.currency_code.clone(),
            format_amount(self.owed_minor, &self.currency_code),
        ]
    }
}
