//! Payments about which the orders and the provider's books differ.

use earlybird_proto::v1::PaymentDifference;
use earlybird_text::money::{describe_top_up, format_amount};
use serde::Serialize;

use super::times::write_utc;
use crate::output::{Row, Shown, table};

/// Differences, the oldest first.
#[derive(Debug, Serialize)]
#[serde(transparent)]
pub(crate) struct Differences(Vec<DifferenceRow>);

#[derive(Debug, Serialize)]
struct DifferenceRow {
    /// RFC 3339, in UTC.
    find_time: String,
    kind: &'static str,
    /// Empty when there is no order.
    order: String,
    payment_order_id: String,
    payment_key: String,
    ours_minor: i64,
    theirs_minor: i64,
    /// That of the order; none if it is not known.
    #[serde(skip)]
    currency_code: Option<String>,
    /// Empty while it is open.
    close_time: String,
    closed_by: String,
    close_reason: String,
}

/// Collects differences, each with the currency of its order.
impl FromIterator<(PaymentDifference, Option<String>)> for Differences {
    fn from_iter<I: IntoIterator<Item = (PaymentDifference, Option<String>)>>(differences: I) -> Self {
        let row = |(difference, currency_code): (PaymentDifference, Option<String>)| DifferenceRow {
            currency_code,
            kind: difference.kind().as_str_name(),
            find_time: write_utc(difference.find_time),
            order: difference.order,
            payment_order_id: difference.payment_order_id,
            payment_key: difference.payment_key,
            ours_minor: difference.ours_minor,
            theirs_minor: difference.theirs_minor,
            close_time: write_utc(difference.close_time),
            closed_by: difference.closed_by,
            close_reason: difference.close_reason,
        };
        Self(differences.into_iter().map(row).collect())
    }
}

impl Row for DifferenceRow {
    const HEADER: &'static [&'static str] =
        &["found", "difference", "order", "payment", "ours", "theirs", ""];

    fn cells(&self) -> Vec<String> {
        let names = [&self.order, &self.payment_order_id];
        let order = names.into_iter().find(|name| !name.is_empty()).map_or("-", String::as_str);
        let state = match self.close_time.as_str() {
            "" => String::new(),
            at => format!("closed {at}: {}", self.close_reason),
        };
        let [ours, theirs] = [self.ours_minor, self.theirs_minor].map(|amount| match &self.currency_code {
            Some(currency) => format!("{} {currency}", format_amount(amount, currency)),
            None => format!("{amount} minor units"),
        });
        vec![
            self.find_time.clone(),
            self.kind.to_owned(),
            order.to_owned(),
            self.payment_key.clone(),
            ours,
            theirs,
            state,
        ]
    }
}

impl Shown for Differences {
    fn text(&self) -> String {
        let unfunded =
            self.0.iter().filter(|row| row.kind == "REFUND_AWAITS_FUNDS" && row.close_time.is_empty());
        let top_up = describe_top_up(
            unfunded
                .filter_map(|row| Some((row.theirs_minor - row.ours_minor, row.currency_code.as_deref()?))),
        );
        table(&self.0, "the orders and the provider's books agree")
            + &top_up.map(|top_up| format!("\n{top_up}")).unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::payment_difference::Kind;

    use super::*;

    #[test]
    fn people_see_what_differs_and_what_was_closed() {
        let time = |seconds| Some(prost_types::Timestamp { seconds, nanos: 0 });
        let refunded = PaymentDifference {
            kind: Kind::RefundUnknownToUs.into(),
            order: "performances/carmen/orders/7".to_owned(),
            payment_key: "key-1".to_owned(),
            theirs_minor: 1_000,
            find_time: time(1_800_000_000),
            ..Default::default()
        };
        let closed = PaymentDifference {
            kind: Kind::CapturedWithoutOrder.into(),
            order: String::new(),
            payment_order_id: "carmen-00000000000000aa-9".to_owned(),
            payment_key: "key-2".to_owned(),
            close_time: time(1_800_000_060),
            close_reason: "a test".to_owned(),
            ..refunded.clone()
        };
        let differences: Differences =
            [(refunded, Some("USD".to_owned())), (closed, None)].into_iter().collect();
        assert_eq!(
            differences.text(),
            "\
┌──────────────────────┬────────────────────────┬──────────────────────────────┬─────────┬───────────────┬──────────────────┬─────────────────────────────────────┐
│ found                ┆ difference             ┆ order                        ┆ payment ┆ ours          ┆ theirs           ┆                                     │
╞══════════════════════╪════════════════════════╪══════════════════════════════╪═════════╪═══════════════╪══════════════════╪═════════════════════════════════════╡
│ 2027-01-15T08:00:00Z ┆ REFUND_UNKNOWN_TO_US   ┆ performances/carmen/orders/7 ┆ key-1   ┆ 0.00 USD      ┆ 10.00 USD        ┆                                     │
│ 2027-01-15T08:00:00Z ┆ CAPTURED_WITHOUT_ORDER ┆ carmen-00000000000000aa-9    ┆ key-2   ┆ 0 minor units ┆ 1000 minor units ┆ closed 2027-01-15T08:01:00Z: a test │
└──────────────────────┴────────────────────────┴──────────────────────────────┴─────────┴───────────────┴──────────────────┴─────────────────────────────────────┘"
        );
        assert_eq!(serde_json::to_value(&differences).expect("it serialises")[1]["closed_by"], "");
    }
}
