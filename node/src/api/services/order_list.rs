//! `ListOrders`: which orders a request asks for, page by page.

use std::collections::{BTreeSet, HashSet};

use earlybird_core::contacts::{ContactReader, TicketHolder};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence as store;
use earlybird_persistence::{
    BuyerId, OrderCursor, OrderFilter, OrderPage, OrderRow, PerformanceId, ShowId, StoreError, UnixMillis,
};
use earlybird_proto::v1;
use earlybird_proto::v1::order::State;

use super::order;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const ORDERS: Listing = Listing { name: "orders", size_default: 50, size_max: 1_000 };
/// So many orders of each performance of a show are read beyond its part of a page, since they sell differently well.
const ORDERS_MORE: usize = 10;

impl Api {
    pub(super) async fn read_order_page(
        &self,
        caller: &Caller,
        mut request: v1::ListOrdersRequest,
    ) -> Result<v1::ListOrdersResponse, Problem> {
        let page_size = std::mem::take(&mut request.page_size);
        let page_token = std::mem::take(&mut request.page_token);
        let with_names = std::mem::take(&mut request.with_names);
        let mut filter = check_filter(&request)?;
        filter.is_for_organiser = caller.as_reader() == ContactReader::Organiser;
        let own = caller.organiser().map(names::organiser_prefix);
        match &filter.performance {
            Some(performance) => caller.may_see(performance.as_str())?,
            None => filter.performance_prefix = own.map(Into::into),
        }
        if let Some(order) = self.find_referenced_order(caller, &request.text).await?
            && filter.performance.as_ref().is_none_or(|wanted| *wanted == order.performance)
        {
            filter = OrderFilter {
                performance: Some(order.performance),
                performance_prefix: None,
                order: Some(order.order),
                text: None,
                ..filter
            };
        }
        // Ties a page token to its list.
        let list = format!("{request:?}");
        let (size, after) = ORDERS.check_page(&list, page_size, &page_token)?;
        let after = after.as_deref().and_then(read_cursor);
        let page = match request.show.as_str() {
            "" => self.node.store.list_orders(&filter, after.as_ref(), size).await?,
            show => self.list_orders_of_show(caller, show, &filter, after.as_ref(), size).await?,
        };
        let rows: Vec<OrderRow> =
            page.orders.into_iter().collect::<Result<_, _>>().map_err(StoreError::from)?;
        let next = page.next.map(|last| match &filter.performance_prefix {
            Some(prefix) => put_beside(last, prefix),
            None => last,
        });
        let next = next.map(|last| ORDERS.page_token(&list, &write_cursor(&last)));
        let holders =
            rows.iter().filter(|_| with_names).map(|row| TicketHolder::of_row(row, row.buyer.as_str()));
        let mut names = self
            .find_contacts(caller, &holders.collect::<Vec<_>>())
            .await?
            .into_iter()
            .map(|contact| contact.name);
        let mut orders = Vec::with_capacity(rows.len());
        for row in &rows {
            orders.push(v1::Order {
                buyer_name: names.next().unwrap_or_default(),
                ..order::listed_order(&self.node, row).await?
            });
        }
        Ok(v1::ListOrdersResponse { orders, next_page_token: next.unwrap_or_default() })
    }

    /// The order whose whole booking reference the text is, if the caller may see it.
    pub(super) async fn find_referenced_order(
        &self,
        caller: &Caller,
        text: &str,
    ) -> Result<Option<OrderRow>, Problem> {
        Ok(self
            .node
            .contacts
            .resolve_reference(text)
            .await?
            .filter(|row| caller.sees(row.performance.as_str())))
    }

    /// A page of the orders of a show: those of its performances, merged. There is an index for each performance, and none for a show. A
    /// buyer or a reference has few orders, so one read finds them, and a show with a thousand dates costs no thousand reads.
    async fn list_orders_of_show(
        &self,
        caller: &Caller,
        show: &str,
        filter: &OrderFilter,
        after: Option<&OrderCursor>,
        size: usize,
    ) -> Result<OrderPage, Problem> {
        let id = ShowId::from(names::show("show", show)?);
        caller.may_see(id.as_str())?;
        let found = self.node.shows.find_show(&id).await?;
        let found = found
            .ok_or_else(|| Problem::new(Reason::ShowNotFound, format!("there is no show named {show}")))?;
        let dates = found.spec.dates.iter();
        let mut performances: HashSet<_> =
            dates.map(|date| PerformanceId::from(&*date.performance)).collect();
        if filter.buyer.is_some() || filter.reference.is_some() {
            let page = self.node.store.list_orders(filter, after, size).await?;
            return Ok(keep_orders_of(page, &performances));
        }
        performances.retain(|id| filter.performance.as_ref().is_none_or(|wanted| wanted == id));
        performances.retain(|id| caller.sees(id.as_str()));
        let orders_each = size / performances.len().max(1) + ORDERS_MORE;
        let mut pages = Vec::with_capacity(performances.len());
        for performance in performances {
            let performance = Some(performance);
            let filter = OrderFilter { performance, performance_prefix: None, ..filter.clone() };
            pages.push(self.node.store.list_orders(&filter, after, orders_each).await?);
        }
        Ok(merge_pages(pages, filter.oldest_first, size))
    }
}

/// Where a page ends for whoever sees only performances whose ids begin so: an order of another one would tell what others sell. As many of
/// the list come behind it.
fn put_beside(place: OrderCursor, prefix: &str) -> OrderCursor {
    if place.performance.as_str().starts_with(prefix) {
        return place;
    }
    let is_before = place.performance.as_str() < prefix;
    // A tilde is behind all that an id may have.
    let performance: PerformanceId = if is_before { prefix.into() } else { format!("{prefix}~").into() };
    OrderCursor { performance, order: store::OrderId(0), ..place }
}

/// The page without orders of other performances. It goes on where it did.
fn keep_orders_of(mut page: OrderPage, performances: &HashSet<PerformanceId>) -> OrderPage {
    page.orders.retain(|order| performances.contains(&OrderCursor::from(order).performance));
    page
}

/// Merges pages that begin behind the same place into one of up to `size` orders.
fn merge_pages(pages: Vec<OrderPage>, oldest_first: bool, size: usize) -> OrderPage {
    let is_before = |one: &OrderCursor, other: &OrderCursor| {
        let [one, other] = [one, other].map(|place| (place.created_at, &place.performance, place.order));
        if oldest_first { one < other } else { one > other }
    };
    // 1. Where the first of them ends, it may go on with orders that come before those of the others.
    let ends = pages.iter().filter_map(|page| page.next.as_ref());
    let end = ends.reduce(|first, end| if is_before(end, first) { end } else { first }).cloned();
    let mut orders: Vec<_> = pages.into_iter().flat_map(|page| page.orders).collect();
    orders.retain(|order| end.as_ref().is_none_or(|end| !is_before(end, &OrderCursor::from(order))));

    // 2. Put them in order, and cut them to one page.
    orders.sort_by_cached_key(|order| {
        let OrderCursor { created_at, performance, order } = order.into();
        (created_at, performance, order)
    });
    if !oldest_first {
        orders.reverse();
    }
    let is_full = orders.len() > size;
    orders.truncate(size);
    let next = if is_full { orders.last().map(OrderCursor::from) } else { end };
    OrderPage { orders, next }
}

/// The orders that a request asks for.
fn check_filter(request: &v1::ListOrdersRequest) -> Result<OrderFilter, Problem> {
    let performance = match request.parent.strip_prefix("performances/") {
        Some(names::ANY) => None,
        _ => Some(PerformanceId::from(names::performance("parent", &request.parent)?)),
    };
    let buyer = match request.buyer_id.as_str() {
        "" => None,
        _ => Some(BuyerId::from(&*validate::buyer(request.buyer_id.clone())?.0)),
    };
    let (from, before) = validate::period(request.from_time.as_ref(), request.to_time.as_ref())?;
    let text = validate::optional_text("text", &request.text)?;
    Ok(OrderFilter {
        performance,
        performance_prefix: None,
        order: None,
        buyer,
        reference: validate::optional_text("reference", &request.reference)?.map(Into::into),
        from: from.map(to_store),
        before: before.map(to_store),
        states: check_states(&request.states)?,
        channels: check_channels(&request.channels)?,
        text: text.map(Into::into),
        is_for_organiser: false,
        oldest_first: request.oldest_first,
    })
}

/// The states by the names that the store has, each once.
fn check_states(wire: &[i32]) -> Result<Vec<&'static str>, Problem> {
    let mut names = Vec::new();
    for state in wire {
        match State::try_from(*state) {
            Ok(State::Unspecified) | Err(_) => {
                return Err(Problem::invalid_field("states", "must be states of an order, such as PAID"));
            }
            Ok(state) if names.contains(&state.as_str_name()) => {}
            Ok(state) => names.push(state.as_str_name()),
        }
    }
    Ok(names)
}

/// The sales channels by the names that the store has, each once.
fn check_channels(wire: &[i32]) -> Result<Vec<&'static str>, Problem> {
    let name = |channel: &i32| v1::SalesChannel::try_from(*channel).map(|channel| channel.as_str_name());
    let names: Result<BTreeSet<_>, _> = wire.iter().map(name).collect();
    names
        .map(Vec::from_iter)
        .map_err(|_| Problem::invalid_field("channels", "must be sales channels, such as ONLINE"))
}

/// Writes the place of an order in a list for the token of a page.
fn write_cursor(OrderCursor { created_at, performance, order }: &OrderCursor) -> String {
    format!("{}/{performance}/{}", created_at.0, order.0)
}

fn read_cursor(key: &str) -> Option<OrderCursor> {
    let (created_at, rest) = key.split_once('/')?;
    let (performance, order) = rest.split_once('/')?;
    Some(OrderCursor {
        created_at: UnixMillis(created_at.parse().ok()?),
        performance: performance.into(),
        order: store::OrderId(order.parse().ok()?),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request() -> v1::ListOrdersRequest {
        v1::ListOrdersRequest { parent: "performances/-".into(), ..Default::default() }
    }

    fn at(seconds: i64) -> Option<prost_types::Timestamp> {
        Some(prost_types::Timestamp { seconds, nanos: 0 })
    }

    #[test]
    fn a_page_goes_on_behind_the_last_order() {
        let created_at = UnixMillis(u64::MAX);
        let cursor = OrderCursor { created_at, performance: "p-1".into(), order: store::OrderId(u64::MAX) };
        assert_eq!(read_cursor(&write_cursor(&cursor)), Some(cursor));
    }

    #[test]
    fn a_page_does_not_tell_what_others_sell() {
        let place = |performance: &str, order| OrderCursor {
            created_at: UnixMillis(7),
            performance: performance.into(),
            order: store::OrderId(order),
        };
        assert_eq!(put_beside(place("blue--carmen", 9), "blue--"), place("blue--carmen", 9));
        assert_eq!(put_beside(place("aida", 9), "blue--"), place("blue--", 0));
        assert_eq!(put_beside(place("red--carmen", 9), "blue--"), place("blue--~", 0));
        assert_eq!(read_cursor(&write_cursor(&place("blue--~", 0))), Some(place("blue--~", 0)));
    }

    /// A page with orders that were created at these times, and another page behind it from `next` on.
    fn page(performance: &str, times: &[u64], next: Option<u64>) -> OrderPage {
        let place = |at: u64| OrderCursor {
            created_at: UnixMillis(at),
            performance: performance.into(),
            order: store::OrderId(at),
        };
        let order = |at: &u64| {
            Err(store::DamagedOrder {
                place: place(*at),
                hold: store::HoldId(1),
                payment_key: None,
                what: "shorter than a whole one".into(),
            })
        };
        OrderPage { orders: times.iter().map(order).collect(), next: next.map(place) }
    }

    #[test]
    fn lists_of_performances_are_merged_to_where_the_first_of_them_ends() {
        let times = |page: &OrderPage| -> (Vec<u64>, Option<u64>) {
            let times = page.orders.iter().map(|order| OrderCursor::from(order).created_at.0);
            (times.collect(), page.next.as_ref().map(|next| next.created_at.0))
        };
        let oldest_first = || vec![page("a", &[1, 4], Some(4)), page("b", &[2, 3, 9], None)];
        assert_eq!(times(&merge_pages(oldest_first(), true, 10)), (vec![1, 2, 3, 4], Some(4)));
        assert_eq!(times(&merge_pages(oldest_first(), true, 3)), (vec![1, 2, 3], Some(3)));
        let newest_first =
            vec![page("a", &[9, 3], Some(3)), page("b", &[], Some(5)), page("c", &[8, 2], None)];
        assert_eq!(times(&merge_pages(newest_first, false, 10)), (vec![9, 8], Some(5)));
        let last = vec![page("a", &[2], None), page("b", &[2], None)];
        assert_eq!(times(&merge_pages(last, false, 2)), (vec![2, 2], None));
        assert_eq!(times(&merge_pages(Vec::new(), false, 2)), (Vec::new(), None));
    }

    #[test]
    fn of_a_buyers_orders_those_of_the_show_are_kept() {
        let mut orders = page("a", &[1, 4], Some(4));
        orders.orders.extend(page("b", &[2], None).orders);
        let next = orders.next.clone();
        let kept = keep_orders_of(orders, &HashSet::from(["b".into(), "c".into()]));
        assert_eq!(kept, OrderPage { next, ..page("b", &[2], None) });
    }

    #[test]
    fn what_is_not_asked_for_filters_nothing() {
        assert_eq!(check_filter(&request()).ok(), Some(OrderFilter::default()));
    }

    #[test]
    fn every_field_filters() {
        let [paid, refunded] = [State::Paid, State::Refunded].map(i32::from);
        let asked = v1::ListOrdersRequest {
            parent: "performances/carmen".into(),
            buyer_id: "ann".into(),
            reference: "A-1".into(),
            from_time: at(1),
            to_time: at(2),
            states: vec![refunded, paid, refunded],
            channels: vec![3, 0, 3],
            text: "Key".into(),
            oldest_first: true,
            ..Default::default()
        };
        let expected = OrderFilter {
            performance: Some("carmen".into()),
            performance_prefix: None,
            buyer: Some("ann".into()),
            reference: Some("A-1".into()),
            from: Some(UnixMillis(1_000)),
            before: Some(UnixMillis(2_000)),
            states: vec!["REFUNDED", "PAID"],
            channels: vec!["COMPLIMENTARY", "ONLINE"],
            text: Some("Key".into()),
            order: None,
            is_for_organiser: false,
            oldest_first: true,
        };
        assert_eq!(check_filter(&asked).ok(), Some(expected));
    }

    #[test]
    fn wrong_values_are_named() {
        let with = |change: fn(&mut v1::ListOrdersRequest)| {
            let mut request = request();
            change(&mut request);
            check_filter(&request).expect_err("a wrong value").message
        };
        assert!(with(|request| request.parent = "carmen".into()).starts_with("parent: "));
        assert!(with(|request| request.buyer_id = "b".repeat(256)).starts_with("buyer_id: "));
        assert!(with(|request| request.from_time = at(-1)).starts_with("from_time: "));
        for (from, to) in [(2, 2), (3, 2)] {
            let request = v1::ListOrdersRequest { from_time: at(from), to_time: at(to), ..request() };
            let refused = check_filter(&request).expect_err("a period without a moment");
            assert_eq!(refused.message, "to_time: must be after from_time");
        }
        for state in [0, 99, -1] {
            let refused = check_states(&[State::Paid.into(), state]).expect_err("not a state");
            assert!(refused.message.starts_with("states: "), "{state}: {}", refused.message);
        }
        assert!(with(|request| request.text = "t".repeat(201)).starts_with("text: "));
        assert!(with(|request| request.text = "a\nb".into()).starts_with("text: "));
        assert!(with(|request| request.channels = vec![4]).starts_with("channels: "));
        assert!(with(|request| request.reference = "r".repeat(201)).starts_with("reference: "));
    }
}
