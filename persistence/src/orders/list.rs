//! Which rows a list of orders has, as SQL that both databases read the same way.
//!
//! ```text
//!  older ◄─────────── until ◄═══════ page ═══════◄ after ───────────── newer       newest first
//!  older ─────────── after ►═══════ page ═══════► until ─────────────► newer       oldest first
//! ```
//!
//! Orders are found by performance, buyer, reference, time, unsettled state and text with an index. For another state, a channel or the
//! beginning of a performance's id they have to be looked at, so a page of such a search ends after a number of orders, however few of them it has found.

use std::borrow::Cow;

use earlybird_text::search::BuyerSearch;

use crate::base::columns::saturating;
use crate::base::ids::{OrderId, UnixMillis};
use crate::orders::texts::write_text_columns;
use crate::orders::{OrderCursor, OrderFilter};

/// Orders that a page of a search looks at. An SQLite file has one connection, and appends wait for it meanwhile.
pub(crate) const SEARCHED_MAX: usize = 10_000;

/// The states of the index `orders_unsettled`, in its order.
const UNSETTLED_STATES: [&str; 3] = ["PAYING", "AWAITING_DEPOSIT", "REFUNDING"];

/// Parameters that each statement has before those of the filter.
const FIXED_PARAMETERS: usize = 7;

/// A list, from behind one place up to another.
#[derive(Debug)]
pub(crate) struct OrderList<'f> {
    pub(crate) after: OrderCursor,
    pub(crate) until: OrderCursor,
    pub(crate) is_oldest_first: bool,
    indexed: Conditions<'f>,
    searched: Conditions<'f>,
    pub(crate) search: Option<BuyerSearch>,
    is_for_organiser: bool,
}

/// Conditions with the texts that they compare with.
#[derive(Debug, Default)]
struct Conditions<'f> {
    sql: String,
    texts: Vec<Cow<'f, str>>,
}

impl<'f> OrderList<'f> {
    /// The orders of a filter behind a place, or all of them.
    pub(crate) fn new(filter: &'f OrderFilter, after: Option<&OrderCursor>) -> Self {
        // No order has an empty performance, so these are between the orders of two times.
        let start_of = |created_at| OrderCursor { created_at, performance: "".into(), order: OrderId(0) };
        let oldest = start_of(filter.from.unwrap_or(UnixMillis(0)));
        let newest = start_of(filter.before.unwrap_or(UnixMillis(u64::MAX)));
        let (first, until) = if filter.oldest_first { (oldest, newest) } else { (newest, oldest) };

        let mut indexed = Conditions::default();
        // With a reference, the other columns are compared as expressions, which have no index. Otherwise SQLite can choose
        // the index of the performance, and read all of its orders.
        let mut unindexed = "";
        if let Some(reference) = &filter.reference {
            let number = indexed.add_text(FIXED_PARAMETERS, &**reference);
            indexed.sql += &format!(" AND reference = ${number}");
            unindexed = " || ''";
        }
        if let Some(performance) = &filter.performance {
            let number = indexed.add_text(FIXED_PARAMETERS, performance.as_str());
            indexed.sql += &format!(" AND performance_id{unindexed} = ${number}");
        }
        if let Some(order) = filter.order {
            let number = indexed.add_text(FIXED_PARAMETERS, saturating(order.0).to_string());
            indexed.sql += &format!(" AND order_id = CAST(${number} AS BIGINT)");
        }
        if let Some(buyer) = &filter.buyer {
            let number = indexed.add_text(FIXED_PARAMETERS, buyer.as_str());
            indexed.sql += &format!(" AND buyer_id{unindexed} = ${number}");
        }
        if !filter.states.is_empty() && filter.states.iter().all(|state| UNSETTLED_STATES.contains(state)) {
            indexed.sql += &format!(" AND state IN ('{}')", UNSETTLED_STATES.join("', '"));
        }
        let (before, mut searched) = (FIXED_PARAMETERS + indexed.texts.len(), Conditions::default());
        if let Some(prefix) = &filter.performance_prefix {
            let number = searched.add_text(before, format!("{prefix}%"));
            searched.sql += &format!(" AND performance_id LIKE ${number}");
        }
        if !filter.states.is_empty() {
            let numbers = filter.states.iter().map(|state| format!("${}", searched.add_text(before, *state)));
            let numbers: Vec<String> = numbers.collect();
            searched.sql += &format!(" AND state IN ({})", numbers.join(", "));
        }
        if !filter.channels.is_empty() {
            let numbers = filter.channels.iter().map(|name| format!("${}", searched.add_text(before, *name)));
            let numbers: Vec<String> = numbers.collect();
            searched.sql +=
                &format!(" AND COALESCE(details ->> 'channel', 'ONLINE') IN ({})", numbers.join(", "));
        }
        let (search, is_for_organiser) =
            (filter.text.as_deref().map(BuyerSearch::new), filter.is_for_organiser);
        let after = after.cloned().unwrap_or(first);
        Self {
            after,
            until,
            is_oldest_first: filter.oldest_first,
            indexed,
            searched,
            search,
            is_for_organiser,
        }
    }

    /// Whether orders have to be looked at to be found.
    pub(crate) fn is_search(&self) -> bool {
        !self.searched.texts.is_empty() || self.search.is_some()
    }

    /// The statement that finds where a page of a search ends. Its parameters are the two places, a number, and [`Self::indexed_texts`].
    pub(crate) fn end_sql(&self) -> String {
        let (after, until, way) = self.direction();
        let filter = &self.indexed.sql;
        format!(
            include_str!("../../sql/shared/find_search_end.sql"),
            after = after,
            until = until,
            way = way,
            filter = filter
        )
    }

    /// The statement that reads the list. Its parameters are the two places, a number, and [`Self::texts`].
    pub(crate) fn sql(&self) -> String {
        self.write_sql("orders")
    }

    /// As [`Self::sql`], for the orders whose keys are in one more parameter. `rows` is the database's way to read the first.
    pub(crate) fn candidates_sql(&self, rows: &str) -> String {
        let rows = rows.replace("$1", &format!("${}", FIXED_PARAMETERS + self.texts().count() + 1));
        format!(
            "WITH candidates AS MATERIALIZED (SELECT orders.* FROM {rows} CROSS JOIN orders \
             WHERE performance_id = value ->> 0 AND order_id = CAST(value ->> 1 AS BIGINT)) {}",
            self.write_sql("candidates AS orders")
        )
    }

    fn write_sql(&self, source: &str) -> String {
        let texts = self.search.as_ref().map(|_| format!(", {}", write_text_columns(!self.is_for_organiser)));
        let (after, until, way) = self.direction();
        let filter = format!("{}{}", self.indexed.sql, self.searched.sql);
        format!(
            include_str!("../../sql/shared/list_orders.sql"),
            texts = texts.unwrap_or_default(),
            source = source,
            after = after,
            until = until,
            way = way,
            filter = filter
        )
    }

    pub(crate) fn indexed_texts(&self) -> impl Iterator<Item = &str> {
        self.indexed.texts.iter().map(|text| &**text)
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.indexed_texts().chain(self.searched.texts.iter().map(|text| &**text))
    }

    /// How the places compare with an order of the list, and in which order that is.
    fn direction(&self) -> (&'static str, &'static str, &'static str) {
        if self.is_oldest_first { (">", "<=", "ASC") } else { ("<", ">=", "DESC") }
    }
}

impl<'f> Conditions<'f> {
    /// Adds a text to compare with, behind so many parameters of others, and returns the number of its own.
    fn add_text(&mut self, before: usize, text: impl Into<Cow<'f, str>>) -> usize {
        self.texts.push(text.into());
        before + self.texts.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_has_an_index_needs_no_search() {
        let filter = OrderFilter {
            performance: Some("carmen".into()),
            buyer: Some("ann".into()),
            from: Some(UnixMillis(5)),
            before: Some(UnixMillis(9)),
            ..OrderFilter::default()
        };
        let list = OrderList::new(&filter, None);
        assert!(!list.is_search());
        assert_eq!((list.after.created_at, list.until.created_at), (UnixMillis(9), UnixMillis(5)));
        assert!(list.sql().contains("AND performance_id = $8 AND buyer_id = $9\n"), "{}", list.sql());
        assert_eq!(list.texts().collect::<Vec<_>>(), ["carmen", "ann"]);
    }

    #[test]
    fn parameters_follow_one_another() {
        let filter = OrderFilter {
            buyer: Some("ann".into()),
            performance_prefix: Some("blue--".into()),
            states: vec!["PAID", "REFUNDED"],
            text: Some("50%_\\".into()),
            oldest_first: true,
            ..OrderFilter::default()
        };
        let list = OrderList::new(&filter, None);
        assert!(list.is_search());
        let sql = list.sql();
        assert!(sql.contains("buyer_id = $8 AND performance_id LIKE $9 AND state IN ($10, $11)\n"), "{sql}");
        assert!(!list.end_sql().contains("$9"), "{}", list.end_sql());
        assert_eq!(list.indexed_texts().collect::<Vec<_>>(), ["ann"]);
        assert_eq!(list.texts().collect::<Vec<_>>(), ["ann", "blue--%", "PAID", "REFUNDED"]);
    }
}
