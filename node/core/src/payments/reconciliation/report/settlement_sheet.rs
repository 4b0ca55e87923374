//! All sales and refunds of one performance, by ticket type and price.

use std::collections::BTreeMap;

use earlybird_engine::{OrderId, SalesChannel};
use earlybird_persistence::{OrderRow, OrderStore, PerformanceId, StoreError};

use super::changed_orders::visit_orders;
use super::sums::{CategorySums, visit_seats};
use super::taxes::{TaxLine, TaxSums, add_taxes};
use crate::sale::shard::stored_channel;

#[derive(Default)]
pub struct SettlementSheet {
    pub lines: BTreeMap<TicketGroup, CategorySums>,
    pub taxes: BTreeMap<TaxLine, TaxSums>,
    pub damaged: Vec<(PerformanceId, OrderId)>,
}

/// The key of a line. Lines are sorted by its fields.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct TicketGroup {
    pub is_complimentary: bool,
    pub category: Box<str>,
    pub ticket_type: Box<str>,
    pub price_minor: i64,
}

/// # Errors
/// The store does not answer.
pub async fn write_settlement_sheet(
    store: &dyn OrderStore,
    performance: &PerformanceId,
) -> Result<SettlementSheet, StoreError> {
    let (mut sheet, always) = (SettlementSheet::default(), 0..u64::MAX);
    let add = |order: &OrderRow| {
        add_taxes(&mut sheet.taxes, order, &always);
        visit_seats(order, &always, |moved| {
            let group = TicketGroup {
                is_complimentary: order.details.channel.as_deref()
                    == stored_channel(SalesChannel::Complimentary),
                category: moved.category(),
                ticket_type: moved.charge.ticket_type.clone(),
                price_minor: moved.charge.price_minor,
            };
            sheet.lines.entry(group).or_default().add(&moved.sums);
        });
    };
    sheet.damaged = visit_orders(store, Some(performance), 0..u64::MAX, add).await?;
    Ok(sheet)
}
