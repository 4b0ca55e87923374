//! Which rows a list of orders has, as SQL that both databases read the same way.
//!
//! ```text
//!  older ◄─────────── until ◄═══════ page ═══════◄ after ───────────── newer       newest first
//!  older ─────────── after ►═══════ page ═══════► until ─────────────► newer       oldest first
//! ```
//!
//! Orders are found by performance, buyer, reference and time with an index. For a state, a channel, a text or the beginning of a performance's id they have to be
//! looked at, so a page of such a search ends after a number of orders, however few of them it has found.

use std::borrow::Cow;

use earlybird_text::names::{Matching, comparison_key};
use earlybird_text::search::BuyerSearch;

use crate::base::columns::saturating;
use crate::base::ids::{OrderId, UnixMillis};
use crate::orders::{OrderCursor, OrderFilter};

/// Orders that a page of a search looks at. An SQLite file has one connection, and appends wait for it meanwhile.
pub(crate) const SEARCHED_MAX: usize = 10_000;

/// The fewest candidates that one statement of a text search reads.
const CANDIDATES_MIN: usize = 500;

/// The columns in which a text is searched.
pub(crate) const TEXT_COLUMNS: [&str; 4] = ["buyer_id", "performance_id", "payment_key", "reference"];

/// Parameters that each statement has before those of the filter.
const FIXED_PARAMETERS: usize = 7;

/// A list, from behind one place up to another.
#[derive(Debug)]
pub(crate) struct OrderList<'f> {
    pub(crate) after: OrderCursor,
    pub(crate) until: OrderCursor,
    is_oldest_first: bool,
    indexed: Conditions<'f>,
    searched: Conditions<'f>,
    pub(crate) search: Option<BuyerSearch>,
    /// The condition under which the text is in an order's contact or booking reference.
    linked_sql: String,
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
        let (search, mut linked_sql) = (filter.text.as_deref().map(BuyerSearch::new), "false".to_owned());
        if let Some(search) = &search {
            let number = searched.add_text(before, pattern(&search.key));
            let phone = searched.add_text(before, pattern(&search.phone_key));
            linked_sql = format!(
                include_str!("../../sql/shared/has_contact_with.sql"),
                text = number,
                phone = phone,
                is_for_house = !filter.is_for_organiser
            );
            if search.reference_part().is_some() {
                linked_sql +=
                    &format!(include_str!("../../sql/shared/or_booking_reference_with.sql"), text = number);
            }
            // Each column is written out: an order without a payment has no key, and no text would be in a sum with it.
            let is_in =
                TEXT_COLUMNS.map(|column| format!("lower({column}) LIKE lower(${number}) ESCAPE '\\'"));
            // The databases cannot compute a comparison key. For ASCII text it is the lower case, but for repeated
            // spaces; any other buyer or reference is a candidate, which `matches_text` decides.
            let is_candidate = ["buyer_id", "reference"]
                .map(|column| format!("octet_length({column}) > length({column}) OR {column} LIKE '%  %'"));
            searched.sql +=
                &format!(" AND ({} OR {} OR {linked_sql})", is_in.join(" OR "), is_candidate.join(" OR "));
        }
        let after = after.cloned().unwrap_or(first);
        Self { after, until, is_oldest_first: filter.oldest_first, indexed, searched, search, linked_sql }
    }

    /// How many rows to read with one [`Self::sql`], for a page that needs `wanted` orders.
    pub(crate) fn rows_per_read(&self, wanted: usize) -> usize {
        if self.search.is_some() { wanted.max(CANDIDATES_MIN) } else { wanted }
    }

    /// Whether a row of [`Self::sql`] belongs to the list by the values of its [`TEXT_COLUMNS`].
    pub(crate) fn matches_text<'r>(&self, mut values: impl Iterator<Item = &'r str>) -> bool {
        let Some(BuyerSearch { key, .. }) = &self.search else { return true };
        values.any(|value| comparison_key(value, Matching::Search).contains(key.as_str()))
    }

    /// Whether orders have to be looked at to be found.
    pub(crate) fn is_search(&self) -> bool {
        !self.searched.texts.is_empty()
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
        let (after, until, way) = self.direction();
        let filter = format!("{}{}", self.indexed.sql, self.searched.sql);
        format!(
            include_str!("../../sql/shared/list_orders.sql"),
            linked = self.linked_sql,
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

/// The pattern of all texts that contain this one.
fn pattern(text: &str) -> String {
    let mut pattern = String::from("%");
    for sign in text.chars() {
        if ['%', '_', '\\'].contains(&sign) {
            pattern.push('\\');
        }
        pattern.push(sign);
    }
    pattern + "%"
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
        assert!(
            sql.contains(
                "buyer_id = $8 AND performance_id LIKE $9 AND state IN ($10, $11) AND (lower(buyer_id)"
            ),
            "{sql}"
        );
        assert!(!list.end_sql().contains("$9"), "{}", list.end_sql());
        assert_eq!(list.indexed_texts().collect::<Vec<_>>(), ["ann"]);
        // The text is bound twice: as it is typed, and as a phone number.
        let text = "%50\\%\\_\\\\%";
        assert_eq!(list.texts().collect::<Vec<_>>(), ["ann", "blue--%", "PAID", "REFUNDED", text, text]);
    }
}
