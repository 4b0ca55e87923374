//! Access codes: created once, unique across sets, and bound to at most `buyers_max` buyers (I16).

use std::sync::Arc;

use earlybird_persistence::{
    AccessCodeKey, AccessCodeRow, AccessCodeTerms, AccessCodeUse, AccessCodeVerdict, AccessCodesOutcome,
    Fingerprint, NewAccessCodes, PerformanceId, ScopeExtension, UnixMillis, new_alias,
};
use earlybird_text::codes::FOLDED_LETTERS;
use tokio::task::JoinSet;

use crate::support::{Fixture, request_id};

pub(crate) fn key(text: &str) -> AccessCodeKey {
    AccessCodeKey(text.into())
}

pub(crate) fn new_codes(request: u8, set: &str, buyers_max: u32, keys: &[&str]) -> NewAccessCodes {
    NewAccessCodes {
        request: (request_id(request), Fingerprint(u64::MAX)),
        set: set.into(),
        terms: AccessCodeTerms {
            grade: "fan".into(),
            performances: vec!["carmen".into(), "aida".into()],
            show: None,
            created_at: UnixMillis(request.into()),
            tickets_max: 0,
            frees_when_unused: false,
        },
        buyers_max,
        codes: keys.iter().map(|text| (key(text), text.to_uppercase().into())).collect(),
        are_generated: false,
    }
}

pub(crate) fn redeem(code: &str, buyer: &str) -> AccessCodeUse {
    AccessCodeUse {
        key: key(code),
        buyer: buyer.into(),
        performance: "carmen".into(),
        redeems: true,
        is_for_queue: false,
        reservation: None,
    }
}

pub(crate) async fn create(fixture: &Fixture, new: &NewAccessCodes) -> Vec<AccessCodeRow> {
    match fixture.store.create_access_codes(new).await.unwrap() {
        AccessCodesOutcome::Stored(rows) => rows,
        other => panic!("{other:?}"),
    }
}

pub(crate) async fn list(fixture: &Fixture, set: &str) -> Vec<AccessCodeRow> {
    let mut seen: Vec<AccessCodeRow> = Vec::new();
    loop {
        let after = seen.last().map(|row| &row.key);
        let page = fixture.store.list_access_codes(&set.into(), after, 2).await.unwrap();
        if page.is_empty() {
            return seen;
        }
        seen.extend(page);
    }
}

fn texts(rows: &[AccessCodeRow]) -> Vec<&str> {
    rows.iter().map(|row| &*row.code).collect()
}

pub(crate) async fn grades_are_those_of_the_valid_codes_of_a_date(fixture: &Fixture) {
    for (request, set, grade, code, dates) in [
        (1, "fans", "fan", "aaa", vec!["carmen".into()]),
        (2, "staff", "crew", "bbb", Vec::new()),
        (3, "press", "press", "ccc", vec!["carmen-2".into()]),
        (4, "blue--fans", "blue", "blue--ddd", Vec::new()),
        (5, "former", "former", "eee", Vec::new()),
    ] {
        let mut new = new_codes(request, set, 1, &[code]);
        (new.terms.grade, new.terms.performances) = (grade.into(), dates);
        create(fixture, &new).await;
    }
    let store = &fixture.store;
    store.revoke_access_code(&"former".into(), &key("eee"), UnixMillis(9)).await.unwrap();
    assert_eq!(store.list_code_grades(&"carmen".into(), "").await.unwrap(), ["crew", "fan"]);
    assert_eq!(store.list_code_grades(&"blue--tour".into(), "blue--").await.unwrap(), ["blue"]);
}

pub(crate) async fn access_codes_are_added_all_or_none(fixture: &Fixture) {
    let first = new_codes(1, "fans", 1, &["팬\"클럽\\", "007", "abc"]);
    let rows = create(fixture, &first).await;
    assert_eq!(texts(&rows), ["팬\"클럽\\", "007", "ABC"]);
    assert_eq!((&*rows[0].terms, rows[0].buyers_max, rows[0].buyers), (&first.terms, 1, 0));
    assert_eq!(create(fixture, &first).await, rows);
    let reused = NewAccessCodes { request: (request_id(1), Fingerprint(2)), ..first };
    assert_eq!(
        fixture.store.create_access_codes(&reused).await.unwrap(),
        AccessCodesOutcome::RequestIdReused
    );

    let more = create(fixture, &new_codes(2, "fans", u32::MAX, &["new", "abc"])).await;
    assert_eq!((more[0].buyers_max, &more[1]), (u32::MAX, &rows[2]), "a known code stays as it is");
    assert_eq!(texts(&list(fixture, "fans").await), ["007", "ABC", "NEW", "팬\"클럽\\"]);

    let clash = fixture.store.create_access_codes(&new_codes(3, "press", 1, &["xyz", "abc"])).await.unwrap();
    assert_eq!(clash, AccessCodesOutcome::InOtherSet(key("abc"), "fans".into()));
    assert_eq!(list(fixture, "press").await, []);
    assert_eq!(texts(&create(fixture, &new_codes(3, "press", 1, &["xyz"])).await), ["XYZ"]);
}

pub(crate) async fn retry_returns_the_access_codes_that_were_generated_first(fixture: &Fixture) {
    let generated = |keys: &[&str]| NewAccessCodes { are_generated: true, ..new_codes(1, "fans", 1, keys) };
    let rows = create(fixture, &generated(&["bbb", "aaa"])).await;
    assert_eq!(create(fixture, &generated(&["ccc", "ddd"])).await, rows);
    assert_eq!(list(fixture, "fans").await, rows);
}

pub(crate) async fn access_code_is_bound_to_its_first_buyers(fixture: &Fixture) {
    use AccessCodeVerdict::{Invalid, Redeemable, Redeemed, Used};
    let store = &fixture.store;
    let terms = Arc::clone(&create(fixture, &new_codes(1, "fans", 2, &["abc", "007"])).await[0].terms);
    let (redeemed, redeemable) = (|| Redeemed(Arc::clone(&terms), 0), || Redeemable(Arc::clone(&terms)));
    let check = |buyer| AccessCodeUse { redeems: false, ..redeem("abc", buyer) };
    let (uses, expected): (Vec<_>, Vec<_>) = [
        (check("cid"), redeemable()),
        (AccessCodeUse { performance: "tosca".into(), ..redeem("abc", "cid") }, Invalid),
        (redeem("unknown", "ann"), Invalid),
        (redeem("abc", "ann"), redeemed()),
        (redeem("abc", "ann"), redeemed()),
        (redeem("007", "1"), redeemed()),
        (redeem("abc", "벤"), redeemed()),
        (redeem("abc", "cid"), Used),
        (check("cid"), Used),
        (check("ann"), redeemed()),
    ]
    .into_iter()
    .unzip();
    assert_eq!(store.use_access_codes(&uses).await.unwrap(), expected);
    assert_eq!(store.use_access_codes(&uses[1..]).await.unwrap(), expected[1..], "a retry changes nothing");
    let buyers = async || list(fixture, "fans").await.iter().map(|row| row.buyers).collect::<Vec<_>>();
    assert_eq!(buyers().await, [1, 2]);

    // An erased buyer is forgotten, and the code stays used.
    store.erase_person(&"ann".into(), &new_alias(uuid::Uuid::new_v4()), &"erasure".into()).await.unwrap();
    let both = [redeem("abc", "ann"), redeem("abc", "벤")];
    assert_eq!(store.use_access_codes(&both).await.unwrap(), [Used, redeemed()]);
    assert_eq!(buyers().await, [1, 2]);

    let revoke = async |set: &str, at| {
        let row = store.revoke_access_code(&set.into(), &key("abc"), UnixMillis(at)).await.unwrap();
        row.map(|row| row.revoked_at)
    };
    assert_eq!(revoke("press", 5).await, None);
    assert_eq!([revoke("fans", 6).await, revoke("fans", 7).await], [Some(Some(UnixMillis(6))); 2]);
    assert_eq!(store.use_access_codes(&both).await.unwrap(), [Invalid, Invalid]);
}

pub(crate) async fn racing_batches_keep_to_buyers_max(fixture: &Fixture) {
    create(fixture, &new_codes(1, "fans", 25, &["abc", "xyz"])).await;
    // Batches overlap in their buyers, and name the codes in both orders.
    let batches: JoinSet<_> = (0..8)
        .map(|batch| {
            let codes = if batch % 2 == 0 { ["abc", "xyz"] } else { ["xyz", "abc"] };
            let buyers = (batch * 5..batch * 5 + 10).map(|number| format!("buyer-{number}"));
            let uses: Vec<_> = buyers.flat_map(|buyer| codes.map(|code| redeem(code, &buyer))).collect();
            let store = Arc::clone(&fixture.store);
            async move { store.use_access_codes(&uses).await.unwrap().into_iter().zip(uses) }
        })
        .collect();
    let verdicts = batches.join_all().await.into_iter().flatten();
    let winners = verdicts.filter(|(verdict, _)| matches!(verdict, AccessCodeVerdict::Redeemed(..)));
    let winners: std::collections::BTreeSet<_> = winners.map(|(_, one)| (one.key, one.buyer)).collect();
    assert_eq!(winners.len(), 50);
    assert_eq!(list(fixture, "fans").await.iter().map(|row| row.buyers).collect::<Vec<_>>(), [25, 25]);
}

pub(crate) async fn retry_returns_access_codes_as_they_were(fixture: &Fixture) {
    let store = &fixture.store;
    let requests = [new_codes(1, "fans", 5, &["abc"]), new_codes(2, "fans", 5, &["abc", "xyz"])];
    let first = create(fixture, &requests[0]).await;
    store.use_access_codes(&[redeem("abc", "ann")]).await.unwrap();
    let second = create(fixture, &requests[1]).await;
    assert_eq!((second[0].buyers, second[1].buyers), (1, 0));
    store.use_access_codes(&[redeem("abc", "ben"), redeem("xyz", "ben")]).await.unwrap();
    store.revoke_access_code(&"fans".into(), &key("abc"), UnixMillis(9)).await.unwrap();
    assert_eq!([create(fixture, &requests[0]).await, create(fixture, &requests[1]).await], [first, second]);
    for (request, is_known) in [(2, true), (3, false)] {
        assert_eq!(store.has_access_code_request(request_id(request)).await.unwrap(), is_known);
    }
}

pub(crate) async fn spellings_with_one_folded_form_are_one_access_code(fixture: &Fixture) {
    let store = &fixture.store;
    let (letters, plain): (String, String) = FOLDED_LETTERS.into_iter().unzip();
    let rows = create(fixture, &new_codes(1, "fans", 1, &[&letters, &plain, "kirmizi"])).await;
    assert_eq!(rows.len(), 2);
    assert_eq!(create(fixture, &new_codes(2, "fans", 1, &[&plain, "kırmızı"])).await, rows);
    let clash = store.create_access_codes(&new_codes(3, "press", 1, &["kırmızı"])).await.unwrap();
    assert_eq!(clash, AccessCodesOutcome::InOtherSet(key("kirmizi"), "fans".into()));

    let uses = [redeem(&plain, "ann"), redeem(&letters, "ben"), redeem("kırmızı", "ann")];
    let verdicts = store.use_access_codes(&uses).await.unwrap();
    assert_eq!(verdicts[1], AccessCodeVerdict::Used);
    assert!(list(fixture, "fans").await.iter().all(|row| row.buyers == 1));
    let revoked = store.revoke_access_code(&"fans".into(), &key(&plain), UnixMillis(9)).await.unwrap();
    assert_eq!(revoked.map(|row| row.key), Some(key(&letters)));
}

fn list_ids(ids: &[&str]) -> Vec<PerformanceId> {
    ids.iter().map(|id| (*id).into()).collect()
}

async fn read_scope(fixture: &Fixture, code: &str) -> Vec<PerformanceId> {
    let found = fixture.store.find_access_codes(&[key(code)]).await.expect("the store answers");
    found[0].terms.performances.clone()
}

pub(crate) async fn only_codes_for_all_covered_dates_get_the_added_date(fixture: &Fixture) {
    create(fixture, &new_codes(1, "fans", 1, &["one"])).await;
    for (covered, added) in
        [(&["aida", "carmen"][..], "car"), (&["aida"], "car"), (&["aida", "carm"], "tosca"), (&[], "norma")]
    {
        let (originals, copies) = (list_ids(covered), list_ids(&[added]));
        let extension = ScopeExtension { show: "operas".into(), dates: copies.clone(), originals, copies };
        fixture.store.extend_access_codes(&extension).await.unwrap();
    }
    assert_eq!(read_scope(fixture, "one").await, list_ids(&["carmen", "aida", "car"]));
}

pub(crate) async fn codes_of_a_show_get_the_dates_that_callers_add_at_once(fixture: &Fixture) {
    for (request, show) in [(1, "operas"), (2, "plays")] {
        let mut new = new_codes(request, "fans", 1, &[show]);
        new.terms.show = Some(show.into());
        create(fixture, &new).await;
    }
    let add = async |date: &str| {
        let dates = list_ids(&["aida", date]);
        let extension = ScopeExtension { show: "operas".into(), dates, originals: vec![], copies: vec![] };
        fixture.store.extend_access_codes(&extension).await.unwrap();
    };
    tokio::join!(add("norma"), add("tosca"), add("norma"));
    let mut named = read_scope(fixture, "operas").await;
    named.sort();
    assert_eq!(named, list_ids(&["aida", "carmen", "norma", "tosca"]));
    assert_eq!(read_scope(fixture, "plays").await, list_ids(&["carmen", "aida"]));
}
