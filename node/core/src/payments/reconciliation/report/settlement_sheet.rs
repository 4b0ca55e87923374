//! All sales and refunds of one performance, by ticket type and price.

use std::collections::BTreeMap;

use earlybird_engine::{OrderId, SalesChannel};
use earlybird_persistence::{ChargeDetails, OrderRow, OrderStore, PerformanceId, StoreError};

use super::changed_orders::visit_orders;
use super::failed_refunds::FailedRefunds;
use super::sums::{CategorySums, SeatMovement, charges_of, paid_for, sold_category, visit_seats};
use super::taxes::{TaxLine, TaxSums, add_taxes};
use crate::payments::owed::{split_owed, sum_owed_in_row};
use crate::sale::shard::stored_channel;

#[derive(Default)]
pub struct SettlementSheet {
    pub lines: BTreeMap<TicketGroup, TicketSums>,
    pub taxes: BTreeMap<TaxLine, TaxSums>,
    pub damaged: Vec<(PerformanceId, OrderId)>,
}

#[derive(Default)]
pub struct TicketSums {
    pub sums: CategorySums,
    /// The money that their buyers are owed now.
    pub owed_minor: i128,
}

/// The key of a line. Lines are sorted by its fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct TicketGroup {
    pub is_complimentary: bool,
    pub category: Box<str>,
    pub ticket_type: Box<str>,
    pub price_minor: i64,
}

impl TicketGroup {
    fn of(order: &OrderRow, charge: &ChargeDetails) -> Self {
        Self {
            is_complimentary: order.details.channel.as_deref() == stored_channel(SalesChannel::Complimentary),
            category: sold_category(charge),
            ticket_type: charge.ticket_type.clone(),
            price_minor: charge.price_minor,
        }
    }
}

/// # Errors
/// The store does not answer.
pub async fn write_settlement_sheet(
    store: &dyn OrderStore,
    performance: &PerformanceId,
    failed: &FailedRefunds,
) -> Result<SettlementSheet, StoreError> {
    let (mut sheet, always) = (SettlementSheet::default(), 0..u64::MAX);
    let add = |order: &OrderRow| {
        add_taxes(&mut sheet.taxes, order, &always);
        let add_seat = |moved: SeatMovement<'_>| {
            sheet.lines.entry(TicketGroup::of(order, moved.charge)).or_default().sums.add(&moved.sums);
        };
        visit_seats(order, &always, add_seat);
        let failed_minor = failed.find_owed(order);
        if sum_owed_in_row(order) > 0 || failed_minor > 0 {
            let charges = charges_of(order);
            let owed = split_owed(order, &Vec::from_iter(charges.iter().map(paid_for)), failed_minor);
            for (charge, owed_minor) in charges.iter().zip(owed) {
                sheet.lines.entry(TicketGroup::of(order, charge)).or_default().owed_minor += owed_minor;
            }
        }
    };
    sheet.damaged = visit_orders(store, Some(performance), 0..u64::MAX, add).await?;
    Ok(sheet)
}
