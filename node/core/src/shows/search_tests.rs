//! Shows that come from the store, and what a search finds of them.

use earlybird_engine::Sequence;
use earlybird_persistence::{ListedSaleRow, ShowRow, UnixMillis};

use super::*;
use crate::catalog::ShowSpec;

const DAY_MS: u64 = 24 * 3_600_000;
const NOW: Timestamp = Timestamp(100 * DAY_MS);

/// A sale that starts so many days after 1970 began, with seats for these prices.
fn sale(day: Option<u64>, prices_minor: [i64; 2]) -> ListedSale {
    let [price_min_minor, price_max_minor] = prices_minor;
    ListedSale {
        sequence: Sequence(5),
        start_time: day.map(|day| Timestamp(day * DAY_MS)),
        price_min_minor,
        price_max_minor,
        free_seats: 10,
        is_cancelled: false,
        is_deleted: false,
        is_draft: false,
        figures: None,
    }
}

fn date(performance: &str, venue_name: &str, sale: ListedSale) -> ShowDate {
    ShowDate {
        performance: performance.into(),
        venue: "hall".into(),
        venue_name: venue_name.into(),
        currency: "KRW".into(),
        capacity: 10,
        sale,
    }
}

fn row(id: &str, created_at: u64, spec: &ShowSpec) -> ShowRow {
    let body = spec.encode().expect("a show encodes").into();
    ShowRow { id: id.into(), revision: 1, body, created_at: UnixMillis(created_at) }
}

fn sale_row(performance: &str, sale: ListedSale) -> ListedSaleRow {
    let body = sale.encode().expect("a sale encodes").into();
    ListedSaleRow {
        performance: performance.into(),
        sequence: earlybird_persistence::Sequence(sale.sequence.0),
        body,
    }
}

/// Three shows: one in two halls, one that has sold out most of its dates, one without any date.
fn index() -> ShowIndex {
    let miserables = ShowSpec {
        title: "레 미제라블".into(),
        artist: "Ensemble Seoul".into(),
        genre: "Musical".into(),
        organiser: "Blue Square".into(),
        dates: vec![
            date("miserables-1", "블루스퀘어 신한카드홀", sale(Some(110), [60_000, 170_000])),
            date("miserables-2", "Busan Dream Theatre", sale(Some(120), [40_000, 90_000])),
        ],
        ..ShowSpec::default()
    };
    let carmen = ShowSpec {
        title: "Carmen".into(),
        genre: "Opera".into(),
        dates: vec![
            date("carmen-1", "Busan Opera", sale(Some(99), [10_000, 20_000])),
            date("carmen-2", "Busan Opera", sale(Some(105), [10_000, 20_000])),
            date("carmen-3", "Busan Opera", sale(Some(101), [30_000, 30_000])),
        ],
        ..ShowSpec::default()
    };
    let aida = ShowSpec { title: "Aida".into(), genre: "opera".into(), ..ShowSpec::default() };
    let mut index = ShowIndex::default();
    let shows = vec![row("miserables", 1, &miserables), row("carmen", 3, &carmen), row("aida", 2, &aida)];
    index.apply_changes(shows, Vec::new());
    index
}

fn query() -> ShowQuery {
    ShowQuery { now: NOW, ..ShowQuery::default() }
}

fn ids(found: &[FoundShow]) -> Vec<&str> {
    found.iter().map(|found| found.show.id.as_str()).collect()
}

/// Expects these shows, and the dates of the first of them.
#[track_caller]
fn check(query: &ShowQuery, expected: &[&str], dates: &[&str]) {
    let found = index().search(query, None, 10);
    assert_eq!(ids(&found), expected, "{query:?}");
    let first = found.first().map(|found| found.show.spec.dates.clone()).unwrap_or_default();
    assert_eq!(first.iter().map(|date| &*date.performance).collect::<Vec<_>>(), dates, "{query:?}");
}

#[test]
fn an_organiser_finds_its_own() {
    let found = |id_prefix: &str| {
        let query = ShowQuery { id_prefix: id_prefix.into(), ..query() };
        ids(&index().search(&query, None, 10)).join(" ")
    };
    assert_eq!([found("mis"), found("miserables-"), found("a")], ["miserables", "", "aida"]);
}

fn at(day: u64) -> Option<Timestamp> {
    Some(Timestamp(day * DAY_MS))
}

#[test]
fn without_a_wish_it_is_what_is_to_come() {
    check(&query(), &["carmen", "miserables", "aida"], &["carmen-3", "carmen-2"]);
}

#[test]
fn texts_are_found_in_any_spelling() {
    check(
        &ShowQuery { text: "미제라블 musical".into(), ..query() },
        &["miserables"],
        &["miserables-1", "miserables-2"],
    );
    check(&ShowQuery { text: "ensemble carmen".into(), ..query() }, &[], &[]);
    check(&ShowQuery { genre: "OPERA".into(), ..query() }, &["carmen", "aida"], &["carmen-3", "carmen-2"]);
    check(&ShowQuery { genre: "oper".into(), ..query() }, &[], &[]);
    check(
        &ShowQuery { organiser: "blue square".into(), text: "레".into(), ..query() },
        &["miserables"],
        &["miserables-1", "miserables-2"],
    );
}

#[test]
fn a_date_has_to_fit_in_all() {
    check(
        &ShowQuery { place: "busan".into(), ..query() },
        &["carmen", "miserables"],
        &["carmen-3", "carmen-2"],
    );
    check(&ShowQuery { place: "블루 스퀘어".into(), ..query() }, &["miserables"], &["miserables-1"]);
    check(&ShowQuery { from: at(99), before: at(101), ..query() }, &["carmen"], &["carmen-1"]);
    check(&ShowQuery { before: at(110), ..query() }, &["carmen"], &["carmen-3", "carmen-2"]);
    let prices = |currency: &str, min_minor, max_minor| {
        Some(PriceRange { currency: currency.into(), min_minor, max_minor })
    };
    check(&ShowQuery { prices: prices("KRW", 0, 10_000), ..query() }, &["carmen"], &["carmen-2"]);
    check(
        &ShowQuery { prices: prices("KRW", 100_000, i64::MAX), ..query() },
        &["miserables"],
        &["miserables-1"],
    );
    check(&ShowQuery { prices: prices("USD", 0, i64::MAX), ..query() }, &[], &[]);
    let cheap_in_may = ShowQuery { prices: prices("KRW", 0, 50_000), from: at(106), ..query() };
    check(&cheap_in_may, &["miserables"], &["miserables-2"]);
}

#[test]
fn a_place_is_looked_at_once_however_many_dates_it_has() {
    assert_eq!(index().places().len(), 3, "of five dates");
}

#[test]
fn pages_follow_the_order_that_was_asked_for() {
    let index = index();
    for (order, expected) in [
        (ShowOrder::StartTime, ["carmen", "miserables", "aida"]),
        (ShowOrder::Title, ["aida", "carmen", "miserables"]),
        (ShowOrder::Price, ["carmen", "miserables", "aida"]),
        (ShowOrder::Newest, ["carmen", "aida", "miserables"]),
    ] {
        let query = ShowQuery { order, ..query() };
        let (mut seen, mut after) = (Vec::new(), None);
        loop {
            let page = index.search(&query, after.as_ref(), 1);
            let Some(found) = page.first() else { break };
            seen.push(found.show.id.to_string());
            after = ShowPlace::parse(&found.place.to_string());
            assert_eq!(after.as_ref(), Some(&found.place));
        }
        assert_eq!(seen, expected, "{order:?}");
    }
    for nonsense in ["", "1", "1/carmen", "x/carmen/"] {
        assert_eq!(ShowPlace::parse(nonsense), None, "{nonsense}");
    }
}

/// However few of them are asked for.
#[test]
fn a_page_has_the_first_of_all_that_are_found() {
    let spec = ShowSpec { title: "Carmen".into(), ..ShowSpec::default() };
    let shows = (0..100).map(|number| row(&format!("show-{number}"), number * 37 % 100, &spec)).collect();
    let mut index = ShowIndex::default();
    index.apply_changes(shows, Vec::new());
    for order in [ShowOrder::StartTime, ShowOrder::Newest] {
        let query = ShowQuery { order, ..query() };
        let all = index.search(&query, None, 1_000);
        let all = ids(&all);
        assert_eq!(all.len(), 100);
        for limit in [1, 20, 99, 100] {
            assert_eq!(ids(&index.search(&query, None, limit)), all[..limit], "{order:?}");
        }
    }
}

#[test]
fn what_is_told_of_a_sale_counts() {
    let mut index = index();
    let told = |sequence, day| ListedSale { sequence: Sequence(sequence), ..sale(Some(day), [5, 6]) };
    let gone = |is_cancelled, is_deleted| ListedSale { is_cancelled, is_deleted, ..told(6, 110) };
    let later = ListedSale { free_seats: 3, ..told(6, 130) };
    let sales = vec![
        sale_row("carmen-2", later),
        sale_row("carmen-3", gone(true, false)),
        sale_row("miserables-1", gone(false, true)),
        ListedSaleRow { body: bytes::Bytes::from_static(b"\xffnonsense"), ..sale_row("miserables-2", later) },
    ];
    index.apply_changes(Vec::new(), sales);
    let found = index.search(&query(), None, 10);
    assert_eq!(ids(&found), ["miserables", "carmen", "aida"]);
    assert_eq!(found[1].show.spec.dates, [date("carmen-2", "Busan Opera", later)]);
    assert_eq!(found[0].show.spec.dates.len(), 1, "what cannot be read leaves the date as it was");

    // It counts also for a show that comes after it, and a deleted one is gone.
    let spec = ShowSpec { dates: vec![date("carmen-2", "", sale(Some(101), [1, 1]))], ..ShowSpec::default() };
    let deleted = ShowRow { body: bytes::Bytes::new(), ..row("miserables", 1, &spec) };
    index.apply_changes(vec![row("gala", 9, &spec), deleted], Vec::new());
    let found = index.search(&ShowQuery { from: at(130), ..query() }, None, 10);
    assert_eq!(ids(&found), ["carmen", "gala"]);
    index.apply_changes(Vec::new(), vec![sale_row("carmen-2", told(5, 101))]);
    let found = index.search(&ShowQuery { from: at(130), ..query() }, None, 10);
    assert_eq!(ids(&found), ["carmen", "gala"], "an earlier entry changes nothing");
    let shows_of = |id| Vec::from_iter(index.list_shows_of(id).map(|show| show.id.as_str()));
    assert_eq!(shows_of("carmen-2"), ["carmen", "gala"]);
    assert_eq!(shows_of("miserables-1"), [""; 0]);
}

#[test]
fn list_has_shows_by_period_and_drafts_only_for_staff() {
    let mut index = index();
    let draft = ListedSale { is_draft: true, ..sale(Some(130), [1, 1]) };
    let norma = ShowSpec { dates: vec![date("norma-1", "Hall", draft)], ..ShowSpec::default() };
    let tour = vec![date("tour-1", "Hall", sale(None, [1, 1])), date("tour-2", "Hall", draft)];
    let tour = ShowSpec { dates: tour, ..ShowSpec::default() };
    index.apply_changes(vec![row("norma", 9, &norma), row("tour", 9, &tour)], Vec::new());
    let list = |from: Option<u64>, before: Option<u64>, with_drafts| {
        let [from, before] = [from, before].map(|day| day.map(|day| Timestamp(day * DAY_MS)));
        let filter = crate::shows::ShowFilter { from, before, with_drafts, ..Default::default() };
        let shows = index.list(&filter, None, 10).shows;
        Vec::from_iter(shows.iter().map(|show| format!("{} {}", show.id, show.spec.dates.len()))).join(", ")
    };
    assert_eq!(list(None, None, false), "aida 0, carmen 3, miserables 2, tour 1");
    assert_eq!(list(Some(120), None, true), "aida 0, miserables 2, norma 1, tour 2");
    assert_eq!(list(Some(105), Some(110), true), "carmen 3");
}
