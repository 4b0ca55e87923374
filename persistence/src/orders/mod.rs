//! The table of orders, which other systems query.

pub(crate) mod details;
pub(crate) mod list;
pub(crate) mod rows;
pub(crate) mod texts;

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, HoldId, OrderId, PerformanceId, Seat, Sequence, UnixMillis};
use crate::orders::details::{OrderDetails, RefundDetails, TaxDetails};

/// A change is late if it comes more than this long after the order's creation. The index `orders_changed_late` has the same number.
pub const LATE_CHANGE_MS: u64 = 3_600_000;

/// The latest state of an order.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OrderRow {
    /// The performance it belongs to.
    pub performance: PerformanceId,
    /// Its id within the performance, at most `i64::MAX`.
    pub order: OrderId,
    /// Who pays.
    pub buyer: BuyerId,
    /// Its state, in the API's words.
    pub state: Cow<'static, str>,
    /// What it costs, in minor units of the currency.
    pub amount_minor: i64,
    /// What was paid back, in minor units of the currency.
    pub refunded_minor: i64,
    /// ISO 4217 code.
    pub currency: Cow<'static, str>,
    pub seats: Vec<Seat>,
    /// The payment provider's key, once there is one.
    pub payment_key: Option<Box<str>>,
    /// The shop's own reference, if it gave one.
    pub reference: Option<Box<str>>,
    /// When it was created; a later row of the same order does not change it.
    pub created_at: UnixMillis,
    /// When it last changed.
    pub updated_at: UnixMillis,
    /// The journal entry that changed it last.
    pub sequence: Sequence,
    /// The hold that it pays.
    pub hold: HoldId,
    /// Its seats that are sold to it: none until it is paid, and none that were refunded.
    pub seats_left: Vec<Seat>,
    /// Why the payment was declined, if it was.
    pub decline_reason: Option<Box<str>>,
    /// What else is known of its money.
    pub details: OrderDetails,
}

impl OrderRow {
    /// Whether the payment provider has taken money for it. An organiser cannot make such an order for free.
    #[must_use]
    pub fn is_paid_at_provider(&self) -> bool {
        let OrderDetails { paid_at_ms, settle_by_ms, channel, .. } = &self.details;
        self.amount_minor > 0 && paid_at_ms.is_some() && settle_by_ms.is_none() && channel.is_none()
    }
}

/// The fields of an order that the change feed reports.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OrderSummary {
    pub buyer: BuyerId,
    /// The total, in minor units of the currency.
    pub amount_minor: i64,
    /// ISO 4217 code.
    pub currency: Box<str>,
    /// All of its seats as they were sold, before any exchange or refund.
    pub seats: Vec<Seat>,
    pub refunds: Vec<RefundDetails>,
    pub taxes: Vec<TaxDetails>,
}

/// Which orders to list. Without a field, orders of every value of it.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct OrderFilter {
    /// Orders of this performance alone.
    pub performance: Option<PerformanceId>,
    /// Orders of performances whose ids begin so: with `a-z`, `0-9` and `-` alone. They have to be looked for, as those of a state.
    pub performance_prefix: Option<Box<str>>,
    /// The order of this number alone; needs `performance`.
    pub order: Option<OrderId>,
    /// Orders of this buyer alone.
    pub buyer: Option<BuyerId>,
    /// Orders with exactly this reference.
    pub reference: Option<Box<str>>,
    /// Orders that were created then or later.
    pub from: Option<UnixMillis>,
    /// Orders that were created before that.
    pub before: Option<UnixMillis>,
    /// Orders in one of these states, in the API's words; none of them for all.
    pub states: Vec<&'static str>,
    /// Orders of one of these sales channels, in the API's words; none of them for all.
    pub channels: Vec<&'static str>,
    /// Orders that have this text, ignoring case, accents and width, in their buyer, performance, payment key, reference or booking
    /// reference, in their own contact or one of their buyer: see [`BuyerSearch`](earlybird_text::search::BuyerSearch).
    pub text: Option<Box<str>>,
    /// Whether the text is searched in the house's contact only if the buyer's id is random, or [`OrderRow::is_paid_at_provider`].
    pub is_for_organiser: bool,
    /// Whether the oldest come first, and not the newest.
    pub oldest_first: bool,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OrderPage {
    /// A damaged one does not keep the others from being listed.
    pub orders: Vec<Result<OrderRow, DamagedOrder>>,
    /// Behind which place the next page begins; none after the last. A page of a search for states or a text may have few orders, or none,
    /// before there is a next one.
    pub next: Option<OrderCursor>,
}

/// The last order of a page: the next page starts behind it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OrderCursor {
    /// When that order was created.
    pub created_at: UnixMillis,
    pub performance: PerformanceId,
    pub order: OrderId,
}

/// An order whose row cannot be what this program wrote. Its journal tells what it should be.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DamagedOrder {
    pub place: OrderCursor,
    pub hold: HoldId,
    /// The provider's id of its payment.
    pub payment_key: Option<Box<str>>,
    /// In what way it is damaged.
    pub what: Box<str>,
}

impl From<&OrderRow> for OrderCursor {
    fn from(row: &OrderRow) -> Self {
        Self { created_at: row.created_at, performance: row.performance.clone(), order: row.order }
    }
}

impl From<&Result<OrderRow, DamagedOrder>> for OrderCursor {
    fn from(listed: &Result<OrderRow, DamagedOrder>) -> Self {
        match listed {
            Ok(row) => row.into(),
            Err(damaged) => damaged.place.clone(),
        }
    }
}

/// Reads the orders that appends have written.
#[async_trait]
pub trait OrderStore: Debug + Send + Sync {
    /// The latest state of an order.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn order(
        &self,
        performance: &PerformanceId,
        order: OrderId,
    ) -> Result<Option<OrderRow>, StoreError>;

    /// Reads several orders with one query. Missing and damaged orders are left out.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn order_summaries(
        &self,
        orders: &BTreeSet<(PerformanceId, OrderId)>,
    ) -> Result<BTreeMap<(PerformanceId, OrderId), OrderSummary>, StoreError>;

    /// Up to `limit` orders, those behind the cursor. Where they are in a list never changes: pages have every order once that there was
    /// when the first of them was read.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_orders(
        &self,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<OrderPage, StoreError>;

    /// Up to `limit` orders that changed at `since` or later, and were created more than [`LATE_CHANGE_MS`] before it: the oldest first,
    /// those behind `after`. A damaged one does not keep the others from being listed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn changed_orders(
        &self,
        since: UnixMillis,
        after: Option<&OrderCursor>,
        limit: usize,
    ) -> Result<Vec<Result<OrderRow, DamagedOrder>>, StoreError>;
}
