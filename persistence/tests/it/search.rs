//! Searches find the same with and without their index.

use earlybird_persistence::{
    AppendBatch, ContactPlace, ContactRow, HoldId, IndexWork, LATE_CHANGE_MS, OrderContactRow, OrderCursor,
    OrderFilter, OrderId, OrderRow, PerformanceChangesRow, PerformanceEnd, Store, UnixMillis,
};
use earlybird_text::search::BuyerSearch;

use crate::order_contacts::build_row;
use crate::support::{Fixture, order, performance, venue};

async fn fill_index(store: &dyn Store) {
    while store.update_search_index().await.unwrap() != IndexWork::Idle {}
}

fn contact(buyer: &str, name: &str, phone: &str) -> ContactRow {
    ContactRow { name: name.into(), phone: phone.into(), ..ContactRow::blank(buyer.into(), "") }
}

fn by_text(text: &str) -> OrderFilter {
    OrderFilter { text: Some(text.into()), ..OrderFilter::default() }
}

/// The numbers of the orders on each page.
async fn find(store: &dyn Store, filter: &OrderFilter, size: usize) -> Vec<Vec<u64>> {
    let (mut pages, mut after) = (Vec::new(), None);
    while pages.is_empty() || after.is_some() {
        let page = store.list_orders(filter, after.as_ref(), size).await.unwrap();
        pages.push(page.orders.iter().map(|row| row.as_ref().unwrap().order.0).collect());
        after = page.next;
    }
    pages
}

async fn find_buyers(store: &dyn Store, text: &str) -> Vec<String> {
    let places = store.find_contact_candidates(&BuyerSearch::new(text), &ContactPlace::default(), 9).await;
    places.unwrap().expect("the index is filled").into_iter().map(|place| place.buyer).collect()
}

pub(crate) async fn index_finds_what_a_scan_finds_for_any_part_of_a_text(fixture: &Fixture) {
    let store = &*fixture.store;
    let people = [
        ("Zoë Ω", "Mara Elise Quill", "+82 2 555 0123"),
        ("b_1", "Jörg O’Brien 100%", "32 12 34 56"),
        ("c-2", "김민지 \"OR\" Ёлкин*", "010-1234-5678"),
        ("회원7", "山田 太郎 (a|b) محمد", ""),
    ];
    let mut batch = fixture.writer(5).await.batch("carmen", 1, 1);
    batch.orders.extend((1..).zip(people.iter().cycle().take(12)).map(|(id, (buyer, ..))| OrderRow {
        buyer: (*buyer).into(),
        payment_key: Some(format!("pi_3Xy{id}Kq").into()),
        reference: Some(format!("Écol  {id}").into()),
        ..order("carmen", id, id / 2)
    }));
    store.append(&batch).await.unwrap();
    store.put_contacts(&people.map(|(buyer, name, phone)| contact(buyer, name, phone))).await.unwrap();
    store.claim_booking_prefix(&"carmen".into(), "CMRT").await.unwrap();
    let others = [
        "Quill, Mara",
        "02-555-0123",
        "+45 32123456",
        "joerg obrien",
        "pi_3Xy11Kq",
        "ecol 12",
        "CMRT-11",
        "carmen",
    ];
    let mut filters = Vec::new();
    for text in people.into_iter().flat_map(<[&str; 3]>::from).chain(others) {
        assert!(!find(store, &by_text(text), 20).await[0].is_empty(), "{text}");
        let signs = Vec::from_iter(text.chars());
        let parts = (0..signs.len()).map(|at| String::from_iter(signs[at..].iter().take(1 + at * 5 % 7)));
        filters.extend(parts.chain([text.to_owned()]).enumerate().map(|(index, part)| OrderFilter {
            oldest_first: index % 2 == 0,
            performance: (index % 3 == 0).then(|| "carmen".into()),
            before: (index % 5 == 0).then_some(UnixMillis(4)),
            ..by_text(&part)
        }));
    }
    let mut scanned = Vec::new();
    for filter in &filters {
        scanned.push(find(store, filter, 5).await);
    }
    fill_index(store).await;
    for (filter, expected) in filters.iter().zip(scanned) {
        assert_eq!(find(store, filter, 5).await, expected, "{filter:?}");
    }
}

pub(crate) async fn oldest_order_is_on_the_first_page(fixture: &Fixture) {
    let store = &*fixture.store;
    let mut orders =
        Vec::from_iter((1..=10_100).map(|id| OrderRow { state: "PAID".into(), ..order("a", id, id) }));
    (orders[0].buyer, orders[0].state) = ("old".into(), "REFUNDING".into());
    let writer = fixture.writer(5).await;
    for (sequence, part) in (1..).zip(orders.chunks(2_000)) {
        store
            .append(&AppendBatch { orders: part.to_vec(), ..writer.batch("a", sequence, sequence) })
            .await
            .unwrap();
    }
    store.put_contacts(&[contact("old", "Olaf Berg", "")]).await.unwrap();
    assert_eq!(find(store, &by_text("Berg Olaf"), 9).await, [vec![], vec![1]]);
    fill_index(store).await;
    assert_eq!(find(store, &by_text("Berg Olaf"), 9).await, [[1]]);
    assert_eq!(
        find(store, &OrderFilter { states: vec!["REFUNDING"], ..OrderFilter::default() }, 9).await,
        [[1]]
    );
}

pub(crate) async fn index_follows_each_change_at_once(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(5).await);
    fill_index(store).await;
    let mut row = OrderRow { buyer: "ann".into(), hold: HoldId(1), ..order("carmen", 7, 1) };
    for (sequence, key) in [(1, "first-key"), (2, "second-key")] {
        row.payment_key = Some(key.into());
        store
            .append(&AppendBatch { orders: vec![row.clone()], ..writer.batch("carmen", sequence, sequence) })
            .await
            .unwrap();
        assert_eq!(find(store, &by_text(key), 9).await, [[7]]);
    }
    for name in ["Ann Lee", "Ann Zwirbel"] {
        store.put_contacts(&[contact("ann", name, "")]).await.unwrap();
        assert_eq!(find(store, &by_text(name), 9).await, [[7]]);
    }
    for (buyer, email, received_order) in
        [("ann", "own@x.example", None), ("ben", "gift@x.example", Some(OrderId(7)))]
    {
        store
            .put_order_contact(&OrderContactRow { received_order, ..build_row(buyer, buyer, email) })
            .await
            .unwrap();
        assert_eq!(find(store, &by_text(email), 9).await, [[7]]);
        assert_eq!(find_buyers(store, email).await, [buyer]);
    }
    assert!(find_buyers(store, "Ann Lee").await.is_empty());

    let has_gram = |file: &str| {
        [file.to_owned(), format!("{file}-wal")]
            .iter()
            .any(|file| std::fs::read(file).unwrap().windows(3).any(|part| part == b"wir"))
    };
    let file = fixture.url.strip_prefix("sqlite://");
    assert!(file.is_none_or(has_gram));
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert!(!file.is_some_and(has_gram));
    assert_eq!(find_buyers(store, "민지").await, ["ben"]);
}

pub(crate) async fn late_changes_are_listed_by_creation(fixture: &Fixture) {
    let since = LATE_CHANGE_MS + 10;
    let orders = Vec::from([(1, 9, since), (2, 5, since + 1), (3, 10, since), (4, 1, since - 1)].map(
        |(id, created, updated)| OrderRow { updated_at: UnixMillis(updated), ..order("a", id, created) },
    ));
    fixture
        .store
        .append(&AppendBatch { orders: orders.clone(), ..fixture.writer(5).await.batch("a", 1, 1) })
        .await
        .unwrap();
    assert_eq!(
        fixture.store.changed_orders(UnixMillis(since), None, 1).await.unwrap(),
        [Ok(orders[1].clone())]
    );
    let rest = fixture.store.changed_orders(UnixMillis(since), Some(&OrderCursor::from(&orders[1])), 9).await;
    assert_eq!(rest.unwrap(), [Ok(orders[0].clone())]);
}

pub(crate) async fn past_performance_is_listed_again_after_a_change(fixture: &Fixture) {
    let (store, writer) = (&*fixture.store, fixture.writer(1023).await);
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    store.create_performance(&performance("a", "hall", 2, 1)).await.unwrap();
    let list = async |from| store.list_current_performances(UnixMillis(from), None, 9).await.unwrap();
    for sequence in 1..=2 {
        let end = [("a".into(), PerformanceEnd { at: UnixMillis(5), ..list(6).await[0].end })];
        store.note_performance_ends(&end).await.unwrap();
        assert_eq!((list(5).await.len(), list(6).await.len()), (1, 0));
        let mut batch = writer.batch("a", sequence, sequence);
        batch
            .performance_changes
            .push(PerformanceChangesRow { performance: "a".into(), body: "later".into() });
        store.append(&batch).await.unwrap();
        store.note_performance_ends(&end).await.unwrap();
        assert_eq!(list(6).await[0].changes, Some("later".into()), "an outdated note is ignored");
    }
}
