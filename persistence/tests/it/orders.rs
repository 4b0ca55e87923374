//! Order rows: what other systems query.

use earlybird_persistence::{
    AppendBatch, ChargeDetails, ExchangeDetails, ExchangedSeat, HoldId, OrderCursor, OrderDetails,
    OrderFilter, OrderId, OrderRow, OrderSummary, RefundDetails, Seat, Sequence, TaxDetails, UnixMillis,
};

use crate::support::{Fixture, assert_invalid, order};

/// Everything that can be said, with texts that want escaping.
fn full_details() -> OrderDetails {
    let taxes = vec![TaxDetails {
        line: 1,
        rate: "부가세 \"10%\"".into(),
        basis_points: 1_000,
        basis_point_tenths: 5,
        gross_minor: 11,
        tax_minor: 1,
    }];
    let refund = RefundDetails {
        taxes: taxes.clone(),
        refund: 3,
        seats: vec![0, 7],
        amount_minor: i64::MAX,
        fee_minor: 1,
        reason: "BUYER".into(),
        note: "환불 \"please\" \\ {}".into(),
        state: "FAILED".into(),
        failure: "NOT_CANCELABLE_PAYMENT".into(),
        began_at_ms: 5,
        settled_at_ms: Some(6),
    };
    let charge = ChargeDetails {
        category: "로얄 \"R\"".into(),
        entry_number: None,
        ticket_type: "".into(),
        price_minor: i64::MAX,
        fee_minor: 0,
        discount_minor: 3,
        exchanged: None,
    };
    OrderDetails {
        order_id_salt: Some(7),
        taxes,
        provider: "stripe".into(),
        provider_account: "blue".into(),
        payment_intent: "pi_1".into(),
        coupon: Some("c-1".into()),
        discount_minor: 100,
        fees_minor: 5,
        deposit_deadline_ms: Some(9),
        settle_by_ms: Some(10),
        captured_late: true,
        transferred_seats: vec![7],
        resales: vec![earlybird_persistence::ResaleDetails { seat: 8, payout_minor: 90, resold: true }],
        paid_at_ms: Some(4),
        merchant_account: "shop".into(),
        receipt_url: "https://receipts.example/1".into(),
        charges: vec![charge.clone(), ChargeDetails { ticket_type: "child".into(), fee_minor: 7, ..charge }],
        refunds: vec![refund.clone(), RefundDetails { settled_at_ms: None, ..refund }],
        channel: Some("COMPLIMENTARY".into()),
        allotment: "house".into(),
        note: "기자 \"press\"".into(),
        exchanges: vec![ExchangeDetails {
            old_seats: vec![4],
            new_seats: vec![7],
            at_ms: 8,
            box_office: true,
        }],
    }
}

async fn stored(fixture: &Fixture, performance: &str, id: u64) -> Option<OrderRow> {
    fixture.store.order(&performance.into(), OrderId(id)).await.unwrap()
}

pub(crate) async fn an_order_comes_back_as_sent(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let plain = OrderRow { seats: vec![], ..order("a", 1, 100) };
    let full = OrderRow {
        buyer: "buyer \"2\"".into(),
        state: "PAID".into(),
        amount_minor: i64::MAX,
        refunded_minor: 5,
        seats: vec![Seat(0), Seat(i32::MAX as u32)],
        payment_key: Some("tviva20240101,{}\"\\".into()),
        reference: Some("주문 \"7\",{}\\".into()),
        updated_at: UnixMillis(222),
        sequence: Sequence(2),
        hold: HoldId(i64::MAX as u64),
        seats_left: vec![Seat(0)],
        decline_reason: Some("REJECT_CARD_PAYMENT: {\"a\",\\}".into()),
        details: full_details(),
        ..order("a", i64::MAX as u64, 100)
    };
    let orders = vec![plain.clone(), full.clone()];
    fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 1, 2) }).await.unwrap();
    assert_eq!(stored(fixture, "a", 1).await, Some(plain));
    assert_eq!(stored(fixture, "a", i64::MAX as u64).await, Some(full));
    assert_eq!(stored(fixture, "a", 2).await, None);
    assert_eq!(stored(fixture, "b", 1).await, None);
    assert_eq!(fixture.head("a").await, 2);
}

pub(crate) async fn the_last_state_in_a_batch_counts(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let state = |name: &'static str, sequence| OrderRow {
        state: name.into(),
        sequence: Sequence(sequence),
        ..order("a", 1, 100)
    };
    let orders = vec![state("PAYING", 1), order("a", 2, 100), state("DECLINED", 2), state("PAYING", 3)];
    fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 1, 3) }).await.unwrap();
    assert_eq!(stored(fixture, "a", 1).await, Some(state("PAYING", 3)));
    assert_eq!(stored(fixture, "a", 2).await, Some(order("a", 2, 100)));
}

pub(crate) async fn a_later_batch_updates_an_order(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let orders = vec![order("a", 1, 100)];
    fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 1, 1) }).await.unwrap();
    let paid = OrderRow {
        state: "PAID".into(),
        payment_key: Some("key".into()),
        refunded_minor: 10,
        seats_left: vec![Seat(8)],
        updated_at: UnixMillis(300),
        sequence: Sequence(2),
        ..order("a", 1, 999)
    };
    let orders = vec![paid.clone()];
    fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 2, 2) }).await.unwrap();
    // Pages are ordered by the time of creation, so that stays.
    let expected = OrderRow { created_at: UnixMillis(100), ..paid };
    assert_eq!(stored(fixture, "a", 1).await, Some(expected));
}

pub(crate) async fn orders_are_listed_newest_first_in_pages(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut batch = writer.batch("a", 1, 1);
    batch.entries.extend(writer.batch("b", 1, 1).entries);
    for id in 1..=20_u64 {
        // Two orders per millisecond, so that the cursor's later columns decide.
        let performance = if id % 3 == 0 { "b" } else { "a" };
        let buyer = if id.is_multiple_of(2) { "even" } else { "odd" };
        batch.orders.push(OrderRow { buyer: buyer.into(), ..order(performance, id, 1_000 + id / 2) });
    }
    fixture.store.append(&batch).await.unwrap();

    let filters = [(None, None), (Some("a"), None), (None, Some("odd")), (Some("b"), Some("even"))];
    for (performance, buyer) in filters {
        let filter = OrderFilter {
            performance: performance.map(Into::into),
            buyer: buyer.map(Into::into),
            ..OrderFilter::default()
        };
        let mut expected: Vec<&OrderRow> = batch.orders.iter().collect();
        expected.retain(|row| filter.performance.as_ref().is_none_or(|wanted| *wanted == row.performance));
        expected.retain(|row| filter.buyer.as_ref().is_none_or(|wanted| *wanted == row.buyer));
        expected.sort_by_key(|row| std::cmp::Reverse((row.created_at, row.performance.clone(), row.order)));
        let seen = all_pages(fixture, &filter, 3).await;
        assert!(seen.iter().eq(expected), "{filter:?}: {seen:?}");
    }
}

/// Reads a list page by page.
async fn all_pages(fixture: &Fixture, filter: &OrderFilter, limit: usize) -> Vec<OrderRow> {
    let (mut seen, mut after) = (Vec::new(), None);
    loop {
        let page = fixture.store.list_orders(filter, after.as_ref(), limit).await.unwrap();
        assert!(page.orders.len() <= limit);
        seen.extend(page.orders.into_iter().map(|listed| listed.expect("it is as it was written")));
        after = page.next;
        if after.is_none() {
            return seen;
        }
    }
}

pub(crate) async fn orders_are_found_by_time_state_and_text(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut batch = writer.batch("carmen", 1, 1);
    batch.entries.extend(writer.batch("aida", 1, 1).entries);
    let state = |id: u64| if id.is_multiple_of(2) { "PAID" } else { "DECLINED" };
    for id in 1..=9_u64 {
        let performance = if id == 4 { "aida" } else { "carmen" };
        let payment_key = (id != 5).then(|| format!("Key_{id}%\\").into());
        let buyer = if id == 5 { "ann@Example.com" } else { "구매자" };
        let order = order(performance, id, 1_000 + id);
        batch.orders.push(OrderRow { buyer: buyer.into(), state: state(id).into(), payment_key, ..order });
    }
    fixture.store.append(&batch).await.unwrap();

    let all = OrderFilter::default;
    let text = |text: &str| OrderFilter { text: Some(text.into()), ..all() };
    let begins = |prefix: &str| OrderFilter { performance_prefix: Some(prefix.into()), ..all() };
    let time = |from: u64, before: u64| OrderFilter {
        from: Some(UnixMillis(from)),
        before: Some(UnixMillis(before)),
        ..all()
    };
    for (filter, expected) in [
        (all(), vec![9, 8, 7, 6, 5, 4, 3, 2, 1]),
        (time(1_002, 1_005), vec![4, 3, 2]),
        (time(1_005, 1_002), vec![]),
        (OrderFilter { oldest_first: true, ..time(1_002, 1_005) }, vec![2, 3, 4]),
        (OrderFilter { performance: Some("carmen".into()), ..time(1_002, 1_005) }, vec![3, 2]),
        (begins("ca"), vec![9, 8, 7, 6, 5, 3, 2, 1]),
        (OrderFilter { states: vec!["PAID"], ..begins("ai") }, vec![4]),
        (begins("a-"), vec![]),
        (OrderFilter { states: vec!["PAID"], ..all() }, vec![8, 6, 4, 2]),
        (OrderFilter { states: vec!["PAID", "REFUNDED"], oldest_first: true, ..all() }, vec![2, 4, 6, 8]),
        (OrderFilter { states: vec!["REFUNDED"], ..all() }, vec![]),
        (text("EXAMPLE"), vec![5]),
        (text("매"), vec![9, 8, 7, 6, 4, 3, 2, 1]),
        (text("key_7%\\"), vec![7]),
        (text("key%"), vec![]),
        (text("aid"), vec![4]),
        (
            OrderFilter { buyer: Some("구매자".into()), states: vec!["DECLINED"], ..text("carmen") },
            vec![9, 7, 3, 1],
        ),
    ] {
        let found = all_pages(fixture, &filter, 2).await;
        assert_eq!(found.iter().map(|row| row.order.0).collect::<Vec<_>>(), expected, "{filter:?}");
    }
}

pub(crate) async fn orders_are_found_by_reference(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let mut batch = writer.batch("carmen", 1, 1);
    batch.entries.extend(writer.batch("aida", 1, 1).entries);
    for (id, performance, buyer, reference) in [
        (1, "carmen", "ann", Some("A-1")),
        (2, "carmen", "ben", Some("A-1")),
        (3, "aida", "ann", Some("A-1")),
        (4, "carmen", "ann", Some("A-10")),
        (5, "carmen", "ann", Some("Réservation")),
        (6, "carmen", "ann", Some("1042")),
        (7, "carmen", "ann", None),
    ] {
        let (buyer, reference) = (buyer.into(), reference.map(Into::into));
        batch.orders.push(OrderRow { buyer, reference, ..order(performance, id, 1_000 + id) });
    }
    fixture.store.append(&batch).await.unwrap();

    let exactly = |text: &str| OrderFilter { reference: Some(text.into()), ..OrderFilter::default() };
    let text = |text: &str| OrderFilter { text: Some(text.into()), ..OrderFilter::default() };
    for (filter, expected) in [
        (exactly("A-1"), vec![3, 2, 1]),
        (exactly("a-1"), vec![]),
        (exactly("A-%"), vec![]),
        (exactly("1042"), vec![6]),
        (OrderFilter { performance: Some("carmen".into()), ..exactly("A-1") }, vec![2, 1]),
        (OrderFilter { buyer: Some("ann".into()), oldest_first: true, ..exactly("A-1") }, vec![1, 3]),
        (OrderFilter { performance_prefix: Some("ai".into()), ..exactly("A-1") }, vec![3]),
        (text("a-1"), vec![4, 3, 2, 1]),
        (text("RESERV"), vec![5]),
    ] {
        let found = all_pages(fixture, &filter, 2).await;
        assert_eq!(found.iter().map(|row| row.order.0).collect::<Vec<_>>(), expected, "{filter:?}");
    }
    // Fails if opening the store has not built the index.
    if fixture.memory.is_none() {
        fixture.store.close().await;
        fixture.run("DROP INDEX orders_by_reference").await;
    }
}

/// Hundreds of other buyers with names outside ASCII lie between the matches.
pub(crate) async fn order_search_ignores_case_accents_and_width(fixture: &Fixture) {
    let mut batch = fixture.writer(5).await.batch("carmen", 1, 1);
    for id in 1..=1_200_u64 {
        let buyer = match id {
            1 => "Özlem",
            2 => "Ann  Lee",
            3 => "\u{1100}\u{1175}\u{11b7}",
            700 => "O\u{308}ZLEM",
            701 => "ozlem",
            1_200 => "ＯＺＬＥＭ",
            _ => "구매자",
        };
        batch.orders.push(OrderRow { buyer: buyer.into(), ..order("carmen", id, 1_000 + id) });
    }
    fixture.store.append(&batch).await.unwrap();
    for (text, expected) in [
        ("özlem", vec![1_200, 701, 700, 1]),
        (" OZLEM ", vec![1_200, 701, 700, 1]),
        ("ann lee", vec![2]),
        ("김", vec![3]),
        ("기", vec![]),
    ] {
        let found =
            all_pages(fixture, &OrderFilter { text: Some(text.into()), ..OrderFilter::default() }, 2).await;
        assert_eq!(found.iter().map(|row| row.order.0).collect::<Vec<_>>(), expected, "{text}");
    }
}

/// Orders come while somebody leafs through them, and one of them late: it was created before others that are listed already.
pub(crate) async fn pages_stay_right_while_orders_come(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let append = async |sequence: u64, orders: Vec<OrderRow>| {
        let batch = AppendBatch { orders, ..writer.batch("a", sequence, sequence) };
        fixture.store.append(&batch).await.unwrap();
    };
    append(1, [1, 2, 3, 4].map(|id| order("a", id, 100 * id)).into()).await;
    for (sequence, oldest_first, expected) in [(2, false, [4, 3, 2, 1]), (3, true, [1, 2, 3, 4])] {
        let filter = OrderFilter { oldest_first, ..OrderFilter::default() };
        let first = fixture.store.list_orders(&filter, None, 2).await.unwrap();
        let changed = OrderRow { state: "REFUNDED".into(), ..order("a", 1, 900) };
        let [new, late] =
            [(10 * sequence, 1_000), (10 * sequence + 1, 50)].map(|(id, at)| order("a", id, at));
        append(sequence, vec![new, late, changed]).await;
        let second = fixture.store.list_orders(&filter, first.next.as_ref(), 100).await.unwrap();
        let mut seen: Vec<u64> = [first, second]
            .iter()
            .flat_map(|page| page.orders.iter().map(|listed| OrderCursor::from(listed).order.0))
            .collect();
        seen.retain(|order| *order < 10);
        assert_eq!(seen, expected, "what was there is listed once");
    }
}

/// A search looks at a number of orders for each page, and says where it has come to.
pub(crate) async fn a_search_goes_on_where_a_page_found_nothing(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let wanted = |id: u64| OrderRow { state: "PAID".into(), ..order("a", id, id) };
    for (sequence, ids) in [(1, 1..=6_000_u64), (2, 6_001..=12_000)] {
        let orders = ids.map(|id| if id <= 2 { wanted(id) } else { order("a", id, id) }).collect();
        fixture.store.append(&AppendBatch { orders, ..writer.batch("a", sequence, sequence) }).await.unwrap();
    }
    let filter = OrderFilter { states: vec!["PAID"], ..OrderFilter::default() };
    let first = fixture.store.list_orders(&filter, None, 10).await.unwrap();
    assert_eq!((first.orders.len(), first.next.clone().map(|end| end.order)), (0, Some(OrderId(2_001))));
    let second = fixture.store.list_orders(&filter, first.next.as_ref(), 10).await.unwrap();
    assert_eq!((second.orders.len(), second.next), (2, None));
}

pub(crate) async fn summaries_are_read_by_performance_and_order(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    for performance in ["a", "b"] {
        let seats = vec![Seat(7), Seat(0)];
        let full = OrderRow { seats, details: full_details(), ..order(performance, 2, 200) };
        let orders = vec![order(performance, 1, 100), full];
        fixture.store.append(&AppendBatch { orders, ..writer.batch(performance, 1, 1) }).await.unwrap();
    }
    let asked = [("a", 1), ("a", 3), ("b", 2), ("c", 1)].map(|(of, id)| (of.into(), OrderId(id)));
    let mut expected = Vec::new();
    for (performance, id) in [("a", 1), ("b", 2)] {
        let OrderRow { buyer, amount_minor, currency, seats, details, .. } =
            stored(fixture, performance, id).await.unwrap();
        let (currency, refunds) = (currency.into(), details.refunds);
        let summary = OrderSummary { buyer, amount_minor, currency, seats, refunds, taxes: details.taxes };
        expected.push(((performance.into(), OrderId(id)), summary));
    }
    assert_eq!(Vec::from_iter(fixture.store.order_summaries(&asked.into()).await.unwrap()), expected);
}

pub(crate) async fn summary_has_the_seats_before_an_exchange(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let sold = OrderRow { seats: vec![Seat(4), Seat(0)], details: full_details(), ..order("a", 1, 100) };
    let mut moved = OrderRow { seats: vec![Seat(7), Seat(0)], sequence: Sequence(2), ..sold.clone() };
    moved.details.charges[0].exchanged =
        Some(ExchangedSeat { sold_seat: 4, sold_category: "stalls".into(), at_ms: 8 });
    for (sequence, row) in [(1, sold), (2, moved)] {
        let batch = AppendBatch { orders: vec![row.clone()], ..writer.batch("a", sequence, sequence) };
        fixture.store.append(&batch).await.unwrap();
        assert_eq!(stored(fixture, "a", 1).await, Some(row));
        let summaries = fixture.store.order_summaries(&[("a".into(), OrderId(1))].into()).await.unwrap();
        assert_eq!(summaries.into_values().next().unwrap().seats, [Seat(4), Seat(0)]);
    }
}

pub(crate) async fn orders_are_listed_by_channel(fixture: &Fixture) {
    let mut batch = fixture.writer(5).await.batch("carmen", 1, 1);
    for (id, channel) in [(1, None), (2, Some("BOX_OFFICE_CASH")), (3, Some("COMPLIMENTARY")), (4, None)] {
        let details = OrderDetails { channel: channel.map(Into::into), ..OrderDetails::default() };
        batch.orders.push(OrderRow { details, ..order("carmen", id, 1_000 + id) });
    }
    fixture.store.append(&batch).await.unwrap();
    for (channels, expected) in [
        (vec![], vec![4, 3, 2, 1]),
        (vec!["ONLINE"], vec![4, 1]),
        (vec!["BOX_OFFICE_CASH", "COMPLIMENTARY"], vec![3, 2]),
        (vec!["BOX_OFFICE_CARD"], vec![]),
    ] {
        let filter = OrderFilter { channels, ..OrderFilter::default() };
        let found = all_pages(fixture, &filter, 1).await;
        assert_eq!(found.iter().map(|row| row.order.0).collect::<Vec<_>>(), expected, "{filter:?}");
    }
}

pub(crate) async fn a_damaged_order_hides_no_other(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let orders = Vec::from(
        [1, 2, 3].map(|id| OrderRow { updated_at: UnixMillis(9_000_000), ..order("a", id, id * 100) }),
    );
    fixture.store.append(&AppendBatch { orders: orders.clone(), ..writer.batch("a", 1, 1) }).await.unwrap();
    fixture.store.close().await;
    fixture.run("UPDATE orders SET details = '{\"refunds\": 7}' WHERE order_id = 2").await;
    let store = earlybird_persistence::open(&fixture.url).await.unwrap();
    let mut pages = [
        store.list_orders(&OrderFilter::default(), None, 10).await.unwrap().orders,
        store.changed_orders(UnixMillis(9_000_000), None, 10).await.unwrap(),
    ];
    pages[0].reverse();
    for page in pages {
        let [Ok(first), Err(damaged), Ok(last)] = &page[..] else { panic!("{page:?}") };
        assert_eq!([first, last], [&orders[0], &orders[2]]);
        assert_eq!(damaged.place, OrderCursor::from(&orders[1]));
        assert_eq!((damaged.hold, &damaged.payment_key), (orders[1].hold, &orders[1].payment_key));
    }
    assert!(store.order(&"a".into(), OrderId(2)).await.is_err());
    let summaries =
        store.order_summaries(&[1, 2, 3].map(|id| ("a".into(), OrderId(id))).into()).await.unwrap();
    assert_eq!(summaries.keys().map(|(_, id)| id.0).collect::<Vec<_>>(), [1, 3]);
    store.close().await;
}

pub(crate) async fn orders_need_an_entry_of_their_performance(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let orders = vec![order("b", 1, 1)];
    assert_invalid(fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 1, 1) }).await);
    let orders = vec![order("a", u64::MAX, 1)];
    assert_invalid(fixture.store.append(&AppendBatch { orders, ..writer.batch("a", 1, 1) }).await);
    assert_eq!(fixture.head("a").await, 0);
}
