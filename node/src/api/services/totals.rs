//! The totals of a cash-up, of a settlement and of tax. Amounts of different currencies are never added.

use std::collections::BTreeMap;

use earlybird_proto::v1;

/// One item for each key, in the order of the keys.
fn merge<T, K: Ord>(
    items: impl IntoIterator<Item = T>,
    key_of: impl Fn(&T) -> K,
    add: impl Fn(&mut T, T),
) -> Vec<T> {
    let mut merged = BTreeMap::new();
    for item in items {
        match merged.get_mut(&key_of(&item)) {
            Some(total) => add(total, item),
            None => drop(merged.insert(key_of(&item), item)),
        }
    }
    merged.into_values().collect()
}

fn add_sums(total: &mut Option<v1::SalesSums>, part: Option<v1::SalesSums>) {
    let (total, part) = (total.get_or_insert_default(), part.unwrap_or_default());
    macro_rules! add {
        ($($field:ident),*) => { $(total.$field = total.$field.saturating_add(part.$field);)* };
    }
    add!(seats_sold, seats_returned, price_minor, fee_minor, discount_minor);
    add!(refunded_minor, refund_fee_minor, kept_minor);
}

fn add_tax(total: &mut v1::ReportTax, tax: &v1::ReportTax) {
    let add =
        |total: Option<i64>, part: Option<i64>| total.into_iter().chain(part).reduce(i64::saturating_add);
    total.sold_minor = total.sold_minor.saturating_add(tax.sold_minor);
    total.refunded_minor = total.refunded_minor.saturating_add(tax.refunded_minor);
    total.sold_tax_minor = add(total.sold_tax_minor, tax.sold_tax_minor);
    total.refunded_tax_minor = add(total.refunded_tax_minor, tax.refunded_tax_minor);
}

pub(super) fn sum_by_channel(lines: &[v1::CashUpLine]) -> Vec<v1::CashUpLine> {
    let unnamed = lines.iter().map(|line| v1::CashUpLine {
        day: String::new(),
        cashier: String::new(),
        cashier_name: String::new(),
        ..line.clone()
    });
    merge(
        unnamed,
        |line| (line.currency_code.clone(), line.channel, line.paid_outside),
        |total, line| add_sums(&mut total.sums, line.sums),
    )
}

pub(super) fn sum_by_currency(lines: &[v1::CashUpLine]) -> Vec<v1::CashUpLine> {
    sum_by_channel(&Vec::from_iter(lines.iter().map(|line| v1::CashUpLine {
        channel: 0,
        paid_outside: false,
        ..line.clone()
    })))
}

pub(super) fn sum_by_rate(taxes: Vec<v1::ReportTax>) -> Vec<v1::ReportTax> {
    let unnamed = taxes.into_iter().map(|tax| v1::ReportTax { performance: String::new(), ..tax });
    merge(
        unnamed,
        |tax| (tax.currency_code.clone(), tax.basis_points, tax.basis_point_tenths, tax.rate.clone()),
        |total, tax| add_tax(total, &tax),
    )
}

/// One total for each currency. Its tax is what orders have recorded, and is not set if none has.
pub(super) fn sum_taxes(taxes: &[v1::ReportTax]) -> Vec<v1::ReportTax> {
    let unnamed = taxes.iter().map(|tax| v1::ReportTax {
        performance: String::new(),
        rate: String::new(),
        basis_points: None,
        basis_point_tenths: 0,
        ..tax.clone()
    });
    merge(unnamed, |tax| tax.currency_code.clone(), |total, tax| add_tax(total, &tax))
}

/// Sets the totals and the numbers of tickets from the lines and the taxes.
pub(super) fn sum_lines(mut settlement: v1::Settlement) -> v1::Settlement {
    (settlement.total, settlement.paid_tickets, settlement.complimentary_tickets) = (None, 0, 0);
    for line in &settlement.lines {
        let tickets = if line.complimentary {
            &mut settlement.complimentary_tickets
        } else {
            &mut settlement.paid_tickets
        };
        *tickets += line.sums.map_or(0, |sums| sums.seats_sold.saturating_sub(sums.seats_returned));
        add_sums(&mut settlement.total, line.sums);
    }
    settlement.owed_minor = settlement.lines.iter().map(|line| line.owed_minor).fold(0, i64::saturating_add);
    settlement.tax_total = sum_taxes(&settlement.taxes).pop();
    settlement
}

pub(super) fn sum_dates(dates: &[v1::Settlement]) -> Vec<v1::Settlement> {
    let joined = merge(
        dates.iter().cloned(),
        |date| date.currency_code.clone(),
        |total, date| {
            total.capacity = total.capacity.saturating_add(date.capacity);
            total.sellable_capacity = total.sellable_capacity.saturating_add(date.sellable_capacity);
            total.blocked_seats = total.blocked_seats.saturating_add(date.blocked_seats);
            total.attendance = total.attendance.saturating_add(date.attendance);
            total.lines.extend(date.lines);
            total.taxes.extend(date.taxes);
            total.damaged_orders.extend(date.damaged_orders);
        },
    );
    let key_of = |line: &v1::SettlementLine| {
        (line.complimentary, line.category.clone(), line.ticket_type.clone(), line.unit_price_minor)
    };
    let sum = |all: v1::Settlement| v1::Settlement {
        performance: String::new(),
        display_name: String::new(),
        start_time: None,
        time_zone: String::new(),
        cancelled: false,
        lines: merge(all.lines, key_of, |total, line| {
            add_sums(&mut total.sums, line.sums);
            total.owed_minor = total.owed_minor.saturating_add(line.owed_minor);
        }),
        taxes: sum_by_rate(all.taxes),
        ..all
    };
    joined.into_iter().map(sum).map(sum_lines).collect()
}
