//! The cash-up and the settlement sheet. Both end with a total for each currency.

use earlybird_proto::v1;
use earlybird_text::money::format_amount;
use jiff::tz::TimeZone;
use serde::Serialize;

use super::report_owed::{OwedLine, tabulate_owed};
use super::report_taxes::{TaxLine, has_no_recorded_tax};
use super::times::{write_local, write_utc};
use crate::names::{short, short_channel};
use crate::output::{Row, Shown, table};

/// Stands for the channel of online orders' refunds that went past the provider.
const PAID_OUTSIDE: &str = "PAID_OUTSIDE";

#[derive(Clone, Default, Serialize)]
struct SheetSums {
    currency_code: String,
    seats_sold: u64,
    seats_returned: u64,
    price_minor: i64,
    fee_minor: i64,
    discount_minor: i64,
    refunded_minor: i64,
    refund_fee_minor: i64,
    kept_minor: i64,
}

impl SheetSums {
    fn new(currency: &str, sums: Option<v1::SalesSums>) -> Self {
        let sums = sums.unwrap_or_default();
        Self {
            currency_code: currency.to_owned(),
            seats_sold: sums.seats_sold,
            seats_returned: sums.seats_returned,
            price_minor: sums.price_minor,
            fee_minor: sums.fee_minor,
            discount_minor: sums.discount_minor,
            refunded_minor: sums.refunded_minor,
            refund_fee_minor: sums.refund_fee_minor,
            kept_minor: sums.kept_minor,
        }
    }

    /// The cells of a row that starts with `names` and ends with these amounts.
    fn write_cells(&self, names: &[&str], amounts: &[i64]) -> Vec<String> {
        let names = names.iter().copied().chain([&*self.currency_code]).map(str::to_owned);
        let counts = [self.seats_sold, self.seats_returned].map(|count| count.to_string());
        names
            .chain(counts)
            .chain(amounts.iter().map(|amount| format_amount(*amount, &self.currency_code)))
            .collect()
    }
}

#[derive(Serialize)]
pub(crate) struct CashUpSheet {
    pub(crate) lines: Vec<CashUpRow>,
    /// For each currency: one for each channel, and one for all, whose `channel` is empty.
    totals: Vec<CashUpRow>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    owed: Vec<OwedLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    taxes: Vec<TaxLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tax_totals: Vec<TaxLine>,
}

#[derive(Clone, Default, Serialize)]
pub(crate) struct CashUpRow {
    day: String,
    cashier: String,
    cashier_name: String,
    /// In the API's words.
    channel: &'static str,
    #[serde(flatten)]
    sums: SheetSums,
}

impl CashUpSheet {
    pub(crate) fn new(answer: &v1::CashUp) -> Self {
        let read = |line: &v1::CashUpLine| CashUpRow {
            day: line.day.clone(),
            cashier: line.cashier.clone(),
            cashier_name: line.cashier_name.clone(),
            channel: if line.paid_outside { PAID_OUTSIDE } else { line.channel().as_str_name() },
            sums: SheetSums::new(&line.currency_code, line.sums),
        };
        let of_all = answer.totals.iter().map(|line| CashUpRow { channel: "", ..read(line) });
        let mut totals: Vec<CashUpRow> = answer.channel_totals.iter().map(read).chain(of_all).collect();
        totals.sort_by_key(|row| (row.sums.currency_code.clone(), row.channel.is_empty(), row.channel));
        let taxes: Vec<TaxLine> = answer.taxes.iter().cloned().map(TaxLine::from).collect();
        Self {
            lines: answer.lines.iter().map(read).collect(),
            totals,
            owed: answer.owed.iter().cloned().map(Into::into).collect(),
            taxes: if has_no_recorded_tax(&taxes) { Vec::new() } else { taxes },
            tax_totals: TaxLine::list_totals(answer.tax_totals.clone()),
        }
    }

    pub(crate) fn write_owed(&self) -> String {
        tabulate_owed(&self.owed)
    }
}

impl Row for CashUpRow {
    const HEADER: &'static [&'static str] = &[
        "day",
        "cashier",
        "name",
        "channel",
        "currency",
        " sold",
        " returned",
        " taken",
        " refunds",
        " kept",
    ];

    fn cells(&self) -> Vec<String> {
        let other = if self.channel == PAID_OUTSIDE { "paid outside" } else { "all" };
        let channel = v1::SalesChannel::from_str_name(self.channel).map_or(other, short_channel);
        let day = if self.day.is_empty() { "total" } else { &self.day };
        let SheetSums { refunded_minor, kept_minor, .. } = self.sums;
        self.sums.write_cells(
            &[day, &self.cashier, &self.cashier_name, channel],
            &[kept_minor + refunded_minor, refunded_minor, kept_minor],
        )
    }
}

impl Shown for CashUpSheet {
    fn text(&self) -> String {
        let takings = table(&[&self.lines[..], &self.totals].concat(), "nothing was sold or given back");
        let taxes = [&self.taxes[..], &self.tax_totals].concat();
        let tables = [takings, self.write_owed(), table(&taxes, "")];
        tables.into_iter().filter(|table| !table.is_empty()).collect::<Vec<_>>().join("\n\n")
    }
}

#[derive(Default, Serialize)]
pub(crate) struct SettlementSheet {
    performances: Vec<HouseRow>,
    pub(crate) lines: Vec<SettlementRow>,
    totals: Vec<SettlementRow>,
    taxes: Vec<TaxLine>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    tax_totals: Vec<TaxLine>,
}

/// The seats of one performance. Tickets that came back do not count.
#[derive(Serialize)]
struct HouseRow {
    performance: String,
    start_time: String,
    capacity: u32,
    blocked_seats: u32,
    sellable_capacity: u32,
    paid_tickets: u64,
    complimentary_tickets: u64,
    attendance: u32,
    #[serde(skip)]
    local_start: String,
}

#[derive(Clone, Default, Serialize)]
pub(crate) struct SettlementRow {
    performance: String,
    category: String,
    ticket_type: String,
    complimentary: bool,
    /// None in a total.
    unit_price_minor: Option<i64>,
    #[serde(flatten)]
    sums: SheetSums,
    /// The money that buyers are owed now.
    owed_minor: i64,
}

impl SettlementSheet {
    pub(crate) fn new(v1::SettlementSheet { dates, totals }: v1::SettlementSheet) -> Self {
        let mut sheet = Self::default();
        for date in dates {
            sheet.performances.push(HouseRow::new(&date));
            let v1::Settlement { performance, currency_code, lines, taxes, .. } = date;
            for v1::SettlementLine {
                category,
                ticket_type,
                unit_price_minor,
                complimentary,
                sums,
                owed_minor,
            } in lines
            {
                let (unit_price_minor, sums) = (Some(unit_price_minor), SheetSums::new(&currency_code, sums));
                let performance = performance.clone();
                sheet.lines.push(SettlementRow {
                    performance,
                    category,
                    ticket_type,
                    complimentary,
                    unit_price_minor,
                    sums,
                    owed_minor,
                });
            }
            sheet.taxes.extend(taxes.into_iter().map(TaxLine::from));
        }
        sheet.tax_totals = TaxLine::list_totals(totals.iter().filter_map(|all| all.tax_total.clone()));
        let totals = totals.iter().filter(|all| all.total.is_some()).map(|all| SettlementRow {
            sums: SheetSums::new(&all.currency_code, all.total),
            owed_minor: all.owed_minor,
            ..SettlementRow::default()
        });
        Self { totals: totals.collect(), ..sheet }
    }
}

impl HouseRow {
    fn new(date: &v1::Settlement) -> Self {
        Self {
            performance: date.performance.clone(),
            start_time: write_utc(date.start_time),
            capacity: date.capacity,
            blocked_seats: date.blocked_seats,
            sellable_capacity: date.sellable_capacity,
            paid_tickets: date.paid_tickets,
            complimentary_tickets: date.complimentary_tickets,
            attendance: date.attendance,
            local_start: write_local(
                date.start_time,
                &TimeZone::get(&date.time_zone).unwrap_or(TimeZone::UTC),
            ),
        }
    }
}

impl Row for HouseRow {
    const HEADER: &'static [&'static str] = &[
        "performance",
        "date",
        " capacity",
        " blocked",
        " sellable",
        " paid tickets",
        " complimentary",
        " attendance",
    ];

    fn cells(&self) -> Vec<String> {
        let seats = [self.capacity, self.blocked_seats, self.sellable_capacity].map(u64::from);
        let counts =
            seats.into_iter().chain([self.paid_tickets, self.complimentary_tickets, self.attendance.into()]);
        let names = [short(&self.performance), self.local_start.clone()];
        names.into_iter().chain(counts.map(|count| count.to_string())).collect()
    }
}

impl Row for SettlementRow {
    const HEADER: &'static [&'static str] = &[
        "performance",
        "category",
        "ticket type",
        " each",
        "currency",
        " sold",
        " returned",
        " price",
        " fees",
        " discounts",
        " refunds",
        " refund fees",
        " kept",
        " owed",
    ];

    fn cells(&self) -> Vec<String> {
        let SheetSums {
            price_minor,
            fee_minor,
            discount_minor,
            refunded_minor,
            refund_fee_minor,
            kept_minor,
            ..
        } = self.sums;
        let performance =
            if self.performance.is_empty() { "total".to_owned() } else { short(&self.performance) };
        let ticket_type = if self.complimentary { "complimentary" } else { &self.ticket_type };
        let each = self
            .unit_price_minor
            .map(|price| format_amount(price, &self.sums.currency_code))
            .unwrap_or_default();
        let amounts = [
            price_minor,
            fee_minor,
            discount_minor,
            refunded_minor,
            refund_fee_minor,
            kept_minor,
            self.owed_minor,
        ];
        self.sums.write_cells(&[&performance, &self.category, ticket_type, &each], &amounts)
    }
}

impl Shown for SettlementSheet {
    fn text(&self) -> String {
        let tickets = table(&[&self.lines[..], &self.totals].concat(), "nothing was sold");
        let taxes = (!has_no_recorded_tax(&self.taxes))
            .then(|| table(&[&self.taxes[..], &self.tax_totals].concat(), ""));
        [table(&self.performances, "no performances"), tickets]
            .into_iter()
            .chain(taxes)
            .collect::<Vec<_>>()
            .join("\n\n")
    }
}
