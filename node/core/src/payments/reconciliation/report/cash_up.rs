//! The takings of a period by day, cashier and channel. The sums come from the orders. Only the journal names the cashier.

use std::borrow::Cow;
use std::collections::{BTreeMap, HashMap};
use std::ops::Range;

use earlybird_engine::{Entry, Event, OrderId, RefundReason, Timestamp, decode_entry};
use earlybird_persistence::{
    DamagedOrder, FeedStore, JournalStore, OrderFilter, OrderRow, PerformanceId, Sequence, StoreError,
};
use jiff::civil::Date;
use jiff::tz::TimeZone;

use super::changed_orders::{PAGE_ORDERS, visit_orders};
use super::failed_refunds::FailedRefunds;
use super::sums::{CategorySums, is_for, visit_seats};
use super::taxes::{TaxLine, TaxSums, add_taxes};
use crate::payments::owed::sum_owed_in_row;
use crate::runtime::time::to_calendar;

/// Few enough to decode on a thread that serves sessions.
const PAGE_ENTRIES: usize = 500;
const REFUNDING: &str = "REFUNDING";

#[derive(Default)]
pub struct CashUp {
    pub lines: BTreeMap<CashUpLine, CategorySums>,
    pub taxes: BTreeMap<TaxLine, TaxSums>,
    /// The money that waits to be paid back now, by currency and channel.
    pub owed: BTreeMap<(Box<str>, Option<Cow<'static, str>>), i128>,
    pub damaged: Vec<(PerformanceId, OrderId)>,
}

/// The key of a line. Lines are sorted by its fields.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct CashUpLine {
    pub day: Date,
    pub currency: Box<str>,
    /// In the API's words; none for `ONLINE`.
    pub channel: Option<Cow<'static, str>>,
    /// Refunds of online orders that staff have paid past the provider.
    pub is_paid_outside: bool,
    /// The subject of a token, without its role.
    pub cashier: Box<str>,
}

/// An order's number, and that of one of its refunds or none for its sale.
type CounterDeal = (u64, Option<u64>);

/// The box office's deals in one performance, before their cashiers are known.
struct CounterDeals {
    sums: BTreeMap<CounterDeal, (CashUpLine, CategorySums)>,
    first_ms: u64,
    /// No deal has a later entry.
    last_sequence: u64,
}

/// Adds up the performances that `is_included` accepts.
///
/// # Errors
/// The store does not answer, or a journal is damaged.
pub async fn cash_up(
    store: &dyn FeedStore,
    period: Range<u64>,
    zone: &TimeZone,
    failed: &FailedRefunds,
    is_included: impl Fn(&PerformanceId) -> bool,
) -> Result<CashUp, StoreError> {
    let (mut sheet, mut counters) = (CashUp::default(), BTreeMap::<PerformanceId, CounterDeals>::new());
    let add = |order: &OrderRow| {
        if !is_included(&order.performance) {
            return;
        }
        // `add_pending_refunds` reads the others.
        if order.state != REFUNDING {
            sheet.add_owed(order, sum_owed_in_row(order));
        }
        add_taxes(&mut sheet.taxes, order, &period);
        visit_seats(order, &period, |moved| {
            let refund = order.details.refunds.iter().find(|refund| Some(refund.refund) == moved.refund);
            let line = CashUpLine {
                is_paid_outside: order.details.channel.is_none()
                    && refund.is_some_and(|refund| is_for(refund, RefundReason::PaidOutside)),
                day: zone.to_datetime(to_calendar(Timestamp(moved.at_ms))).date(),
                currency: order.currency.as_ref().into(),
                channel: order.details.channel.clone(),
                cashier: Box::default(),
            };
            if line.channel.is_none() && !line.is_paid_outside {
                return sheet.lines.entry(line).or_default().add(&moved.sums);
            }
            let none = CounterDeals { sums: BTreeMap::new(), first_ms: u64::MAX, last_sequence: 0 };
            let deals = counters.entry(order.performance.clone()).or_insert(none);
            deals.first_ms = deals.first_ms.min(
                refund.filter(|_| line.is_paid_outside).map_or(moved.at_ms, |refund| refund.began_at_ms),
            );
            deals.last_sequence = deals.last_sequence.max(order.sequence.0);
            let deal = deals.sums.entry((order.order.0, moved.refund));
            deal.or_insert((line, CategorySums::default())).1.add(&moved.sums);
        });
    };
    sheet.damaged = visit_orders(store, None, period.clone(), add).await?;
    sheet.damaged.retain(|(performance, _)| is_included(performance));
    for (performance, order) in failed.list_orders().filter(|(performance, _)| is_included(performance)) {
        if let Some(order) = store.order(performance, *order).await? {
            sheet.add_owed(&order, failed.find_owed(&order).into());
        }
    }
    sheet.add_pending_refunds(store, is_included).await?;
    for (performance, deals) in counters {
        let mut cashiers = find_cashiers(store, &performance, &deals).await?;
        for (deal, (line, sums)) in deals.sums {
            let cashier = cashiers.remove(&deal).unwrap_or_default();
            sheet.lines.entry(CashUpLine { cashier, ..line }).or_default().add(&sums);
        }
    }
    Ok(sheet)
}

impl CashUp {
    fn add_owed(&mut self, order: &OrderRow, owed_minor: i128) {
        if owed_minor > 0 {
            let key = (order.currency.as_ref().into(), order.details.channel.clone());
            *self.owed.entry(key).or_default() += owed_minor;
        }
    }

    /// A customer can come for the money weeks after the sale, so this reads the orders of all times, with an index.
    async fn add_pending_refunds(
        &mut self,
        store: &dyn FeedStore,
        is_included: impl Fn(&PerformanceId) -> bool,
    ) -> Result<(), StoreError> {
        let (filter, mut after) = (OrderFilter { states: vec![REFUNDING], ..OrderFilter::default() }, None);
        loop {
            let page = store.list_orders(&filter, after.as_ref(), PAGE_ORDERS).await?;
            for listed in page.orders {
                match listed {
                    Ok(order) if is_included(&order.performance) => {
                        self.add_owed(&order, sum_owed_in_row(&order))
                    }
                    Err(DamagedOrder { place, .. }) if is_included(&place.performance) => {
                        self.damaged.push((place.performance, OrderId(place.order.0)));
                    }
                    _ => {}
                }
            }
            after = page.next;
            if after.is_none() {
                self.damaged.sort();
                self.damaged.dedup();
                return Ok(());
            }
        }
    }
}

/// Reads the journal from the first deal to the last.
async fn find_cashiers(
    store: &dyn JournalStore,
    performance: &PerformanceId,
    deals: &CounterDeals,
) -> Result<HashMap<CounterDeal, Box<str>>, StoreError> {
    // A binary search for the last entry before the first deal: the times of a journal never decrease.
    let (mut before, mut not_before) = (0, deals.last_sequence);
    while before + 1 < not_before {
        let middle = before.midpoint(not_before);
        match read_entries(store, performance, middle - 1, 1).await?.first() {
            Some(entry) if entry.at.0 < deals.first_ms => before = middle,
            _ => not_before = middle,
        }
    }
    let mut cashiers = HashMap::new();
    while before < deals.last_sequence && cashiers.len() < deals.sums.len() {
        let entries = read_entries(store, performance, before, PAGE_ENTRIES).await?;
        before = entries.last().map_or(deals.last_sequence, |last| last.sequence.0);
        for entry in &entries {
            let subject = entry.by.split_once(':').map_or("", |(_, subject)| subject);
            let found =
                entry.events.iter().filter_map(read_deal).filter(|deal| deals.sums.contains_key(deal));
            for deal in found {
                cashiers.entry(deal).or_insert_with(|| subject.into());
            }
        }
    }
    Ok(cashiers)
}

fn read_deal(event: &Event) -> Option<CounterDeal> {
    match event {
        Event::PaymentConfirmed { order, .. } => Some((order.0, None)),
        // The node itself completes a booking, once it has asked the provider.
        Event::RefundBegun { refund, order, reason: RefundReason::PaidOutside, .. }
        | Event::Refunded { refund, order } => Some((order.0, Some(refund.0))),
        _ => None,
    }
}

async fn read_entries(
    store: &dyn JournalStore,
    performance: &PerformanceId,
    after: u64,
    count: usize,
) -> Result<Vec<Entry>, StoreError> {
    let records = store.journal(performance, Sequence(after), count).await?;
    let damaged =
        |sequence, error| StoreError::Corrupt { what: format!("entry {sequence} of {performance}: {error}") };
    records
        .iter()
        .map(|record| decode_entry(&record.body).map_err(|error| damaged(record.sequence, error)))
        .collect()
}
