//! What was sold, given back and kept.

use earlybird_proto::v1;
use earlybird_tables::{escape_controls, quote_csv_text};
use serde::Serialize;

use super::report_owed::{OwedLine, tabulate_owed};
use super::report_taxes::{TaxLine, has_no_recorded_tax, write_tax_csv};
use super::units::Units;
use crate::cli::ReportKey;
use crate::names::{short, short_channel};
use crate::output::{Row, Shown, table};

const CSV_HEADINGS: &str = "performance,category,currency,seats sold,seats returned,price,booking fees,discounts,refunds,refund fees,kept";

/// A report, and with what it was compared.
#[derive(Debug, Default, Serialize)]
pub(crate) struct Report {
    /// One line for each performance and category, or for each value of `key`.
    lines: Vec<Line>,
    /// The same sales, with a line for each channel and allotment.
    channels: Vec<ChannelLine>,
    #[serde(skip)]
    channel_totals: Vec<ChannelLine>,
    /// The sum of the lines for each currency.
    totals: Vec<Line>,
    /// The same sales, with a line for each performance and tax rate.
    #[serde(skip_serializing_if = "has_no_recorded_tax")]
    taxes: Vec<TaxLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tax_totals: Vec<TaxLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    owed: Vec<OwedLine>,
    /// None if it was not compared with the journals.
    #[serde(skip_serializing_if = "Option::is_none")]
    journals: Option<Journals>,
    /// None if it was not compared with the provider's books.
    #[serde(skip_serializing_if = "Option::is_none")]
    provider: Option<Provider>,
    /// Orders that are missing, since their rows in the store are damaged.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    damaged_orders: Vec<String>,
    /// Of the days; empty if the report has none.
    #[serde(skip_serializing_if = "String::is_empty")]
    time_zone: String,
    #[serde(skip)]
    key: Option<ReportKey>,
    #[serde(skip)]
    units: Units,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
struct Line {
    /// Of a day, a week or a month.
    #[serde(skip_serializing_if = "String::is_empty")]
    first_day: String,
    performance: String,
    category: String,
    currency_code: String,
    seats_sold: u64,
    seats_returned: u64,
    price_minor: i64,
    fee_minor: i64,
    discount_minor: i64,
    refunded_minor: i64,
    refund_fee_minor: i64,
    kept_minor: i64,
    /// Of what is kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    owed_minor: Option<i64>,
    #[serde(skip)]
    units: Units,
}

/// A line of a report that has one key, with the name of its group.
struct GroupLine<'r>(String, &'r Line);

#[derive(Clone, Debug, Serialize)]
struct ChannelLine {
    #[serde(flatten)]
    line: Line,
    /// In the API's words; empty in the total of all channels.
    channel: &'static str,
    /// Empty for the public sale.
    allotment: String,
}

#[derive(Debug, Serialize)]
struct Journals {
    performances: u64,
    /// Performances whose audit found something.
    violated: Vec<String>,
}

#[derive(Debug, Serialize)]
struct Provider {
    payments: u64,
    differing: u64,
    /// The first of them.
    payment_keys: Vec<String>,
    /// Payments that agree, and have another sum within the period.
    other_sums: u64,
    /// What could not be compared.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    gaps: Vec<String>,
    #[serde(skip)]
    outside_orders: u64,
}

impl From<v1::Report> for Report {
    fn from(report: v1::Report) -> Self {
        let line = |line: v1::ReportLine| Line {
            performance: line.performance,
            category: line.category,
            currency_code: line.currency_code,
            seats_sold: line.seats_sold,
            seats_returned: line.seats_returned,
            price_minor: line.price_minor,
            fee_minor: line.fee_minor,
            discount_minor: line.discount_minor,
            refunded_minor: line.refunded_minor,
            refund_fee_minor: line.refund_fee_minor,
            kept_minor: line.kept_minor,
            ..Line::default()
        };
        let split = |part: v1::ReportLine| ChannelLine {
            channel: part.channel().as_str_name(),
            allotment: part.allotment.clone(),
            line: line(part),
        };
        let sum_channel = |group: v1::ReportGroup| ChannelLine {
            channel: group.channel().as_str_name(),
            allotment: group.allotment.clone(),
            line: group.into(),
        };
        let mut channel_totals: Vec<_> = report.channel_totals.into_iter().map(sum_channel).collect();
        channel_totals.sort_by_key(|total| (total.line.currency_code.clone(), total.channel));
        let provider = report.comparison.map(|books| Provider {
            payments: books.payments,
            differing: books.differing,
            payment_keys: books.payment_keys,
            other_sums: books.other_sums,
            gaps: books.gaps,
            outside_orders: books.outside_orders,
        });
        let journals = report
            .journals
            .map(|journals| Journals { performances: journals.performances, violated: journals.differing });
        Self {
            lines: report.groups.into_iter().map(Line::from).collect(),
            channels: report.lines.into_iter().map(split).collect(),
            channel_totals,
            totals: report.totals.into_iter().map(Line::from).collect(),
            taxes: report.taxes.into_iter().map(Into::into).collect(),
            tax_totals: TaxLine::list_totals(report.tax_totals),
            owed: report.owed.into_iter().map(Into::into).collect(),
            journals,
            provider,
            damaged_orders: report.damaged_orders,
            time_zone: report.time_zone,
            key: None,
            units: Units::Major,
        }
    }
}

impl From<v1::ReportGroup> for Line {
    fn from(group: v1::ReportGroup) -> Self {
        let sums = group.sums.unwrap_or_default();
        Self {
            first_day: group.first_day,
            performance: group.performance,
            category: group.category,
            currency_code: group.currency_code,
            seats_sold: sums.seats_sold,
            seats_returned: sums.seats_returned,
            price_minor: sums.price_minor,
            fee_minor: sums.fee_minor,
            discount_minor: sums.discount_minor,
            refunded_minor: sums.refunded_minor,
            refund_fee_minor: sums.refund_fee_minor,
            kept_minor: sums.kept_minor,
            owed_minor: group.owed_minor.filter(|owed| *owed != 0),
            units: Units::Major,
        }
    }
}

impl Report {
    pub(crate) fn in_units(mut self, units: Units) -> Self {
        let channels = self.channels.iter_mut().chain(&mut self.channel_totals).map(|part| &mut part.line);
        self.lines.iter_mut().chain(channels).chain(&mut self.totals).for_each(|line| line.units = units);
        self.taxes.iter_mut().chain(&mut self.tax_totals).for_each(|line| line.units = units);
        Self { units, ..self }
    }

    /// `key` is that of the request; none for performance and category.
    pub(crate) fn grouped_by(self, key: Option<ReportKey>) -> Self {
        Self { key, ..self }
    }

    pub(crate) fn agrees(&self) -> bool {
        self.damaged_orders.is_empty()
            && self.journals.as_ref().is_none_or(|journals| journals.violated.is_empty())
            && self
                .provider
                .as_ref()
                .is_none_or(|provider| provider.differing == 0 && provider.gaps.is_empty())
    }

    /// The lines for a spreadsheet, with the names of their cells in the first.
    pub(crate) fn csv(&self) -> String {
        let Some(key) = self.key else {
            return self.units.write_csv(CSV_HEADINGS, self.lines.iter().map(Row::cells));
        };
        let heading = match key {
            ReportKey::Date => "performance",
            ReportKey::Day => "day",
            ReportKey::Week => "week from",
            ReportKey::Month => "month",
            ReportKey::Category => "category",
        };
        let headings = CSV_HEADINGS.replacen("performance,category", heading, 1);
        self.units.write_csv(&headings, self.list_groups(key).map(|group| group.cells()))
    }

    fn list_groups(&self, key: ReportKey) -> impl Iterator<Item = GroupLine<'_>> {
        let name = move |line: &Line| match key {
            ReportKey::Date => short(&line.performance),
            ReportKey::Day | ReportKey::Week => line.first_day.clone(),
            ReportKey::Month => line.first_day.chars().take("2027-05".len()).collect(),
            ReportKey::Category => line.category.clone(),
        };
        self.lines.iter().map(move |line| GroupLine(name(line), line))
    }

    /// As [`Self::csv`], with two more columns at the end.
    pub(crate) fn csv_by_channel(&self) -> String {
        let list_cells = |part: &ChannelLine| {
            [part.line.cells(), vec![part.channel.to_owned(), quote_csv_text(&part.allotment)]].concat()
        };
        self.units
            .write_csv(&format!("{CSV_HEADINGS},channel,allotment"), self.channels.iter().map(list_cells))
    }

    pub(crate) fn csv_by_tax_rate(&self) -> String {
        write_tax_csv(&self.taxes, self.units)
    }

    /// Whether anything was sold otherwise than online in the public sale.
    pub(crate) fn has_several_channels(&self) -> bool {
        self.channels
            .iter()
            .any(|part| part.channel != v1::SalesChannel::Online.as_str_name() || !part.allotment.is_empty())
    }

    /// The lines by channel, their totals by channel and allotment, and the totals of all.
    fn list_channels(&self) -> Vec<ChannelLine> {
        let of_all = |line: &Line| ChannelLine { line: line.clone(), channel: "", allotment: String::new() };
        let mut totals: Vec<_> =
            self.channel_totals.iter().cloned().chain(self.totals.iter().map(of_all)).collect();
        totals.iter_mut().for_each(|total| total.line.performance = "all".to_owned());
        self.channels.iter().cloned().chain(totals).collect()
    }

    pub(crate) fn write_owed(&self) -> String {
        tabulate_owed(&self.owed)
    }

    /// With what it was compared, and whether that agrees: a line for each.
    pub(crate) fn verdict(&self) -> Vec<String> {
        let journals = self.journals.as_ref().map(|journals| match journals.violated.as_slice() {
            [] => format!("agrees with the journals of {} performances", journals.performances),
            found => format!("DIFFERS from the journals of {}", found.join(", ")),
        });
        let provider = self.provider.as_ref().and_then(|provider| {
            let Provider { payments, differing, payment_keys, other_sums, gaps, .. } = provider;
            Some(match (differing, other_sums) {
                (0, _) if !gaps.is_empty() => return None,
                (0, _) if *payments == 0 => "no payment went through the payment provider".to_owned(),
                (0, 0) => format!("agrees with the payment provider's books: {payments} payments"),
                (0, _) => format!(
                    "agrees with the payment provider's books: {payments} payments, {other_sums} of them with another sum in this period"
                ),
                _ => format!(
                    "DIFFERS from the payment provider's books in {differing} of {payments} payments, see `differences`: {}",
                    payment_keys.join(", ")
                ),
            })
        });
        let gaps = self.provider.iter().flat_map(|provider| &provider.gaps);
        let gaps = gaps.map(|gap| format!("NOT COMPARED with the payment provider's books: {gap}"));
        let outside =
            self.provider.iter().map(|provider| provider.outside_orders).filter(|orders| *orders > 0);
        let outside = outside.map(|orders| {
            format!(
                "not checked against any provider: {orders} orders of the box office or of your own payments"
            )
        });
        let damaged = (!self.damaged_orders.is_empty())
            .then(|| format!("LACKS orders whose rows are damaged: {}", self.damaged_orders.join(", ")));
        journals
            .into_iter()
            .chain(provider)
            .chain(gaps)
            .chain(outside)
            .chain(damaged)
            .map(|line| escape_controls(&line))
            .collect()
    }
}

impl Row for Line {
    const HEADER: &'static [&'static str] = &[
        "performance",
        "category",
        "currency",
        " sold",
        " returned",
        " price",
        " fees",
        " discounts",
        " refunds",
        " refund fees",
        " kept",
    ];

    fn cells(&self) -> Vec<String> {
        let mut cells = vec![short(&self.performance), self.category.clone(), self.currency_code.clone()];
        cells.extend([self.seats_sold, self.seats_returned].map(|count| count.to_string()));
        let received = [self.price_minor, self.fee_minor, self.discount_minor];
        let returned = [self.refunded_minor, self.refund_fee_minor, self.kept_minor];
        cells.extend(
            received
                .into_iter()
                .chain(returned)
                .map(|amount| self.units.write_amount(amount, &self.currency_code)),
        );
        cells
    }
}

impl Row for GroupLine<'_> {
    const HEADER: &'static [&'static str] = &[
        "group",
        "currency",
        " sold",
        " returned",
        " price",
        " fees",
        " discounts",
        " refunds",
        " refund fees",
        " kept",
    ];

    fn cells(&self) -> Vec<String> {
        let Self(name, line) = self;
        let mut cells = line.cells();
        cells.splice(..2, [name.clone()]);
        cells
    }
}

impl Row for ChannelLine {
    const HEADER: &'static [&'static str] = &[
        "performance",
        "category",
        "channel",
        "allotment",
        "currency",
        " sold",
        " returned",
        " price",
        " fees",
        " discounts",
        " refunds",
        " refund fees",
        " kept",
    ];

    fn cells(&self) -> Vec<String> {
        let channel = v1::SalesChannel::from_str_name(self.channel).map_or("all", short_channel);
        let mut cells = self.line.cells();
        cells.splice(2..2, [channel.to_owned(), self.allotment.clone()]);
        cells
    }
}

impl Shown for Report {
    fn text(&self) -> String {
        let nothing = "nothing was sold or given back";
        let mut text = vec![if let Some(key) = self.key {
            let totals = self.totals.iter().map(|total| GroupLine("all".to_owned(), total));
            table(&Vec::from_iter(self.list_groups(key).chain(totals)), nothing)
        } else if self.has_several_channels() {
            table(&self.list_channels(), "")
        } else {
            let totals =
                self.totals.iter().map(|total| Line { performance: "all".to_owned(), ..total.clone() });
            table(&Vec::from_iter(self.lines.iter().cloned().chain(totals)), nothing)
        }];
        if self.key.is_some() && !self.time_zone.is_empty() {
            text.push(format!("days begin in {}", escape_controls(&self.time_zone)));
        }
        let taxes = [&self.taxes[..], &self.tax_totals].concat();
        text.extend((!has_no_recorded_tax(&taxes)).then(|| format!("\n{}", table(&taxes, ""))));
        text.extend((!self.owed.is_empty()).then(|| format!("\n{}", self.write_owed())));
        text.extend(self.verdict());
        text.join("\n")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(category: &str, sold: u64) -> v1::ReportLine {
        v1::ReportLine {
            performance: "performances/carmen".into(),
            category: category.into(),
            currency_code: "KRW".into(),
            seats_sold: sold,
            seats_returned: 1,
            price_minor: 1_000,
            fee_minor: 10,
            discount_minor: 100,
            refunded_minor: 200,
            kept_minor: 710,
            refund_fee_minor: 20,
            ..Default::default()
        }
    }

    /// What the node answers for so many lines of [`line`], which have `sold` seats together.
    fn group(first: &v1::ReportLine, lines: i64, sold: u64) -> v1::ReportGroup {
        let sums = v1::SalesSums {
            seats_sold: sold,
            seats_returned: lines.cast_unsigned(),
            price_minor: first.price_minor * lines,
            fee_minor: first.fee_minor * lines,
            discount_minor: first.discount_minor * lines,
            refunded_minor: first.refunded_minor * lines,
            kept_minor: first.kept_minor * lines,
            refund_fee_minor: first.refund_fee_minor * lines,
        };
        let v1::ReportLine { performance, category, currency_code, channel, allotment, .. } = first.clone();
        v1::ReportGroup {
            performance,
            category,
            currency_code,
            channel,
            allotment,
            sums: Some(sums),
            ..Default::default()
        }
    }

    /// The node's answer for lines of different categories.
    fn answer(lines: Vec<v1::ReportLine>) -> v1::Report {
        let total = group(&lines[0], lines.len() as i64, lines.iter().map(|line| line.seats_sold).sum());
        v1::Report {
            groups: lines.iter().map(|line| group(line, 1, line.seats_sold)).collect(),
            totals: vec![v1::ReportGroup { performance: String::new(), category: String::new(), ..total }],
            lines,
            ..Default::default()
        }
    }

    #[test]
    fn months_have_a_line_each_and_only_people_get_the_total() {
        let mut answer = answer(vec![line("stalls", 2)]);
        (answer.groups[0].first_day, answer.time_zone) = ("2027-05-01".into(), "Europe/Berlin".into());
        let report = Report::from(answer).in_units(Units::Minor).grouped_by(Some(ReportKey::Month));
        assert!(report.csv().starts_with("month,currency,seats sold,"));
        assert!(report.csv().ends_with("kept\n\"2027-05\",\"KRW\",2,1,1000,10,100,200,20,710\n"));
        let text = report.text();
        assert!(text.contains("│ 2027-05 ┆ KRW") && text.contains("│ all     ┆ KRW"), "{text}");
        assert!(text.ends_with("days begin in Europe/Berlin"));
    }

    #[test]
    fn report_claims_no_agreement_for_sales_that_no_provider_has_seen() {
        let comparison = Some(v1::ReportComparison { outside_orders: 3, ..Default::default() });
        let verdict =
            Report::from(v1::Report { lines: vec![line("stalls", 3)], comparison, ..Default::default() })
                .verdict();
        let unchecked =
            "not checked against any provider: 3 orders of the box office or of your own payments";
        assert_eq!(verdict, ["no payment went through the payment provider", unchecked]);
    }

    #[test]
    fn people_see_sums_and_whether_they_agree() {
        let comparison = v1::ReportComparison { payments: 7, other_sums: 2, ..Default::default() };
        let report =
            v1::Report { comparison: Some(comparison), ..answer(vec![line("stalls", 2), line("vip", 3)]) };
        let damaged_orders = vec!["performances/carmen/orders/7".to_owned()];
        let damaged = Report::from(v1::Report { damaged_orders, ..report.clone() });
        assert!(!damaged.agrees() && damaged.text().ends_with("are damaged: performances/carmen/orders/7"));
        let books = v1::ReportComparison { gaps: vec!["blue".into()], ..Default::default() };
        let unread = Report::from(v1::Report { comparison: Some(books), ..report.clone() });
        assert!(
            !unread.agrees() && unread.verdict() == ["NOT COMPARED with the payment provider's books: blue"]
        );
        let compared = |differing| {
            let journals = Some(v1::JournalComparison { performances: 1, differing });
            Report::from(v1::Report { journals, ..report.clone() })
        };
        let report = compared(Vec::new());
        assert!(report.agrees());
        assert_eq!(
            report.text(),
            "\
┌─────────────┬──────────┬──────────┬──────┬──────────┬───────┬──────┬───────────┬─────────┬─────────────┬──────┐
│ performance ┆ category ┆ currency ┆ sold ┆ returned ┆ price ┆ fees ┆ discounts ┆ refunds ┆ refund fees ┆ kept │
╞═════════════╪══════════╪══════════╪══════╪══════════╪═══════╪══════╪═══════════╪═════════╪═════════════╪══════╡
│ carmen      ┆ stalls   ┆ KRW      ┆    2 ┆        1 ┆  1000 ┆   10 ┆       100 ┆     200 ┆          20 ┆  710 │
│ carmen      ┆ vip      ┆ KRW      ┆    3 ┆        1 ┆  1000 ┆   10 ┆       100 ┆     200 ┆          20 ┆  710 │
│ all         ┆          ┆ KRW      ┆    5 ┆        2 ┆  2000 ┆   20 ┆       200 ┆     400 ┆          40 ┆ 1420 │
└─────────────┴──────────┴──────────┴──────┴──────────┴───────┴──────┴───────────┴─────────┴─────────────┴──────┘
agrees with the journals of 1 performances
agrees with the payment provider's books: 7 payments, 2 of them with another sum in this period"
        );
        let report = compared(vec!["performances/tosca".into()]);
        assert!(
            !report.agrees() && report.text().contains("DIFFERS from the journals of performances/tosca")
        );
    }

    #[test]
    fn spreadsheets_get_major_units_and_text_that_is_no_formula() {
        let line = v1::ReportLine { currency_code: "USD".into(), kept_minor: -5, ..line("=1+1", 2) };
        let report = Report::from(answer(vec![line]));
        assert!(report.csv().starts_with("\u{feff}performance,"));
        assert!(report.csv().ends_with("\n\"carmen\",\"'=1+1\",USD,2,1,10.00,0.10,1.00,2.00,0.20,-0.05\n"));
        assert_eq!(report.text().matches("┆ 10.00 ┆").count(), 2);
        assert_eq!(serde_json::to_value(&report).unwrap()["totals"][0]["price_minor"], 1_000);
        let minor = report.in_units(Units::Minor);
        assert!(minor.csv().ends_with("\n\"carmen\",\"'=1+1\",USD,2,1,1000,10,100,200,20,-5\n"));
        assert_eq!(minor.text().matches(" 1000 ┆").count(), 2);
    }

    #[test]
    fn channels_are_separate_for_people_and_merged_in_the_released_formats() {
        let channel = v1::SalesChannel::Complimentary.into();
        let gift = v1::ReportLine { channel, allotment: "house".into(), ..line("vip", 3) };
        let (groups, channel_totals) = (vec![group(&gift, 2, 5)], vec![group(&gift, 1, 3)]);
        let answer =
            v1::Report { groups, channel_totals, ..answer(vec![line("vip", 2), line("stalls", 1), gift]) };
        let report = Report::from(answer).in_units(Units::Minor);
        let json = serde_json::to_value(&report).unwrap();
        assert_eq!([&json["lines"][0]["seats_sold"], &json["channels"][2]["seats_sold"]], [5, 3]);
        assert_eq!(report.csv().lines().nth(1), Some(r#""carmen","vip",KRW,5,2,2000,20,200,400,40,1420"#));
        assert!(report.csv_by_channel().ends_with(",3,1,1000,10,100,200,20,710,COMPLIMENTARY,\"house\"\n"));
        assert_eq!(report.text().matches("┆ complimentary ┆ house ").count(), 2, "{}", report.text());
    }

    #[test]
    fn spreadsheets_get_a_line_for_each_category() {
        let report = Report::from(answer(vec![line("\"best\", front", 2)]));
        assert_eq!(
            report.in_units(Units::Minor).csv(),
            "\
performance,category,currency,seats sold,seats returned,price,booking fees,discounts,refunds,refund fees,kept
\"carmen\",\"\"\"best\"\", front\",KRW,2,1,1000,10,100,200,20,710
"
        );
    }
}
