//! Shows, and what is told of sales: changed once for each request, and followed by the numbers of their changes.

use std::collections::HashMap;

use bytes::Bytes;
use earlybird_persistence::{
    ChangeOutcome, ChangeRequest, CreateOutcome, Fingerprint, LISTED_SALES_MAX, ListedSaleRow, ListingCursor,
    Sequence, ShowChange, ShowRow, Store, StoreError, UnixMillis,
};
use sqlx::Connection as _;

use crate::support::{Fixture, performance, request_id, venue};

const AT: u64 = 1_700_000_000_000;

fn change(id: &str, request: u8, follows: Option<u64>, body: &'static [u8]) -> ShowChange {
    ShowChange {
        id: id.into(),
        request: ChangeRequest {
            id: request_id(request),
            fingerprint: Fingerprint(u64::MAX),
            at: UnixMillis(AT),
        },
        follows,
        body: Bytes::from_static(body),
    }
}

fn sale(performance: &str, sequence: u64, body: &'static [u8]) -> ListedSaleRow {
    let (sequence, body) = (Sequence(sequence), Bytes::from_static(body));
    ListedSaleRow { performance: performance.into(), sequence, body }
}

pub(crate) async fn a_show_changes_once_for_each_request(fixture: &Fixture) {
    let store = &fixture.store;
    let outcome = async |change: &ShowChange| store.change_show(change).await.unwrap();
    let created = change("carmen", 1, None, b"\x00one\xff");
    assert_eq!(outcome(&created).await, ChangeOutcome::Made);
    let row = |revision, body: &'static [u8]| {
        let (body, created_at) = (Bytes::from_static(body), UnixMillis(AT));
        Some(ShowRow { id: "carmen".into(), revision, body, created_at })
    };
    assert_eq!(store.show(&"carmen".into()).await.unwrap(), row(1, b"\x00one\xff"));
    assert_eq!(store.show(&"aida".into()).await.unwrap(), None);
    assert_eq!(outcome(&change("carmen", 2, None, b"other")).await, ChangeOutcome::Outdated);

    let updated = change("carmen", 3, Some(1), b"two");
    assert_eq!(outcome(&updated).await, ChangeOutcome::Made);
    let earlier = async |change: &ShowChange| store.earlier_change(&change.request).await.unwrap();
    for again in [&created, &updated] {
        assert_eq!(outcome(again).await, ChangeOutcome::Repeated);
        assert_eq!(earlier(again).await, Some(ChangeOutcome::Repeated));
    }
    let reused =
        ShowChange { request: ChangeRequest { fingerprint: Fingerprint(0), ..updated.request }, ..updated };
    assert_eq!(outcome(&reused).await, ChangeOutcome::RequestIdReused);
    assert_eq!(earlier(&reused).await, Some(ChangeOutcome::RequestIdReused));
    assert_eq!(outcome(&change("carmen", 4, Some(1), b"late")).await, ChangeOutcome::Outdated);
    assert_eq!(outcome(&change("aida", 4, Some(1), b"missing")).await, ChangeOutcome::Outdated);
    assert_eq!(earlier(&change("aida", 4, Some(1), b"missing")).await, None, "nothing was done for it");
    assert_eq!(store.show(&"carmen".into()).await.unwrap(), row(2, b"two"));

    // A refused request is decided afresh.
    assert_eq!(outcome(&change("carmen", 4, Some(2), b"")).await, ChangeOutcome::Made);
    assert_eq!(store.show(&"carmen".into()).await.unwrap(), None);
    assert_eq!(outcome(&change("carmen", 5, Some(3), b"back")).await, ChangeOutcome::Outdated);
    assert_eq!(outcome(&change("carmen", 5, None, b"new")).await, ChangeOutcome::Outdated);

    // A day later nobody repeats the requests.
    let mut later = change("aida", 6, None, b"aida");
    later.request.at = UnixMillis(AT + 25 * 3_600_000);
    assert_eq!(outcome(&later).await, ChangeOutcome::Made);
    assert_eq!(outcome(&change("tosca", 1, None, b"tosca")).await, ChangeOutcome::Made);
}

pub(crate) async fn a_date_is_created_with_all_its_shows_or_not_at_all(fixture: &Fixture) {
    let store = &fixture.store;
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (id, request) in [("carmen", 2), ("season", 3)] {
        store.change_show(&change(id, request, None, b"before")).await.unwrap();
    }
    let date = performance("sunday", "hall", 4, 1);
    let create = async |request: u8, revisions: [u64; 2]| {
        let carmen = change("carmen", request, Some(revisions[0]), b"after");
        let season = change("season", request + 1, Some(revisions[1]), b"after");
        store.create_date_of_shows(&date, &[carmen, season]).await.unwrap()
    };
    let read_revision = async |id: &str| store.show(&id.into()).await.unwrap().unwrap().revision;

    assert_eq!(create(10, [1, 7]).await, None);
    assert_eq!((store.performance(&date.id).await.unwrap(), read_revision("carmen").await), (None, 1));
    assert_eq!(create(20, [1, 1]).await, Some(CreateOutcome::Created));
    assert_eq!(create(30, [2, 2]).await, Some(CreateOutcome::Replayed(date.clone())));
    assert_eq!([read_revision("carmen").await, read_revision("season").await], [2, 2]);
}

pub(crate) async fn what_is_told_of_a_sale_is_the_latest(fixture: &Fixture) {
    let store = &fixture.store;
    let put = async |sales: &[ListedSaleRow]| store.put_listed_sales(sales, UnixMillis(AT)).await;
    let told = async || {
        let rows = store.changed_sales(&ListingCursor::default(), 10).await.unwrap();
        rows.into_iter().map(|(_, row)| row).collect::<Vec<_>>()
    };
    put(&[sale("b", 5, b"b5"), sale("a", 1, b"")]).await.unwrap();
    assert_eq!(told().await, [sale("a", 1, b""), sale("b", 5, b"b5")]);
    // A former owner of "b" comes late.
    put(&[sale("a", 2, b"a2"), sale("b", 4, b"b4")]).await.unwrap();
    assert_eq!(told().await, [sale("b", 5, b"b5"), sale("a", 2, b"a2")]);
    // A summary of the same entry replaces one that an older release wrote.
    put(&[sale("a", 2, b"fuller")]).await.unwrap();
    assert_eq!(told().await, [sale("b", 5, b"b5"), sale("a", 2, b"fuller")]);
    let too_many = vec![sale("a", 3, b""); LISTED_SALES_MAX + 1];
    let refused = put(&too_many).await;
    assert!(matches!(refused, Err(StoreError::Invalid { .. })), "{refused:?}");
}

/// One after the other, a thousand took a second, and who follows the journals waits for the end of each transaction.
#[tokio::test]
async fn what_is_told_of_many_sales_is_written_at_once() {
    let Some(fixture) = Fixture::postgres().await else { return };
    let count = "CREATE SEQUENCE statements;
        CREATE FUNCTION count_statement() RETURNS trigger LANGUAGE plpgsql
            AS 'BEGIN PERFORM nextval(''statements''); RETURN NULL; END';
        CREATE TRIGGER counts AFTER INSERT ON listed_sale EXECUTE FUNCTION count_statement()";
    fixture.run(count).await;
    let sales = ["a", "b", "c"].map(|id| sale(id, 1, b"one"));
    fixture.store.put_listed_sales(&sales, UnixMillis(AT)).await.unwrap();
    let found = fixture.store.changed_sales(&ListingCursor::default(), 10).await.unwrap();
    assert!(found.iter().map(|(_, row)| row).eq(&sales));
    let mut database = sqlx::PgConnection::connect(&fixture.url).await.unwrap();
    let statements = sqlx::query_scalar::<_, i64>("SELECT last_value FROM statements");
    assert_eq!(statements.fetch_one(&mut database).await.unwrap(), 1);
}

pub(crate) async fn seats_of_orders_are_counted(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    let count = async |id: &str| fixture.store.count_seats_of_orders(&id.into()).await.unwrap();
    fixture.store.append(&writer.seats("a", 1, &[(7, 1), (7, 2), (8, 3)])).await.unwrap();
    assert_eq!((count("a").await, count("b").await), (3, 0));
    fixture.store.append(&writer.seats("a", 2, &[(-7, 1)])).await.unwrap();
    assert_eq!(count("a").await, 2);
}

/// Reads what has changed since a number, as a node does, and returns the number to go on from.
async fn follow(store: &dyn Store, since: u64, revisions: &mut HashMap<String, u64>) -> u64 {
    let last = store.last_listing_change().await.unwrap();
    let mut after = ListingCursor { change: since + 1, ..ListingCursor::default() };
    loop {
        let page = store.changed_shows(&after, 3).await.unwrap();
        let is_last = page.len() < 3;
        for (place, show) in page {
            let before = revisions.insert(show.id.to_string(), show.revision);
            assert!(before.is_none_or(|before| before <= show.revision), "{show:?} was {before:?}");
            after = place;
        }
        if is_last {
            return last;
        }
    }
}

/// A number that is given early and committed late would be missed by who has seen a later one.
pub(crate) async fn no_change_is_missed_by_who_follows(fixture: &Fixture) {
    let writers = (0..8_u8).map(|number| {
        let store = fixture.store.clone();
        tokio::spawn(async move {
            let id = format!("show-{number}");
            for revision in 0..20_u8 {
                let follows = (revision > 0).then_some(u64::from(revision));
                let change = change(&id, number * 20 + revision + 1, follows, b"body");
                assert_eq!(store.change_show(&change).await.unwrap(), ChangeOutcome::Made);
            }
        })
    });
    let mut writers: Vec<_> = writers.collect();
    let (mut revisions, mut since) = (HashMap::new(), 0);
    while !writers.is_empty() {
        writers.retain(|writer| !writer.is_finished());
        since = follow(&*fixture.store, since, &mut revisions).await;
    }
    assert_eq!((revisions.len(), revisions.values().sum::<u64>()), (8, 8 * 20));
    assert_eq!(since, AT + 8 * 20 - 1, "the first has the number of its time");
}
