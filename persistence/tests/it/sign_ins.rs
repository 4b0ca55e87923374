//! Requests for sign-in codes, and verified addresses.

use earlybird_persistence::{SignInRow, UnixMillis};

use crate::support::Fixture;

pub(crate) async fn of_racing_attempts_one_is_stored(fixture: &Fixture) {
    let store = &*fixture.store;
    for revision in 0..2 {
        let row = SignInRow {
            revision,
            email: "ann@example.com".into(),
            issued_at: UnixMillis(5),
            ..SignInRow::default()
        };
        let (one, other) = tokio::join!(store.put_sign_in("id", &row), store.put_sign_in("id", &row));
        assert_ne!(one.unwrap(), other.unwrap());
        assert_eq!(store.sign_in("id").await.unwrap(), Some(SignInRow { revision: revision + 1, ..row }));
    }
    for (before, is_kept) in [(5, true), (6, false)] {
        store.prune_sign_ins(UnixMillis(before)).await.unwrap();
        assert_eq!(store.sign_in("id").await.unwrap().is_some(), is_kept);
    }
}

pub(crate) async fn address_has_one_buyer_until_an_import_or_an_erasure(fixture: &Fixture) {
    let store = &*fixture.store;
    let claim =
        async |address, new: &str| store.claim_address(address, &new.into()).await.unwrap().to_string();
    assert_eq!([claim("a@x.example", "1").await, claim("a@x.example", "2").await], ["1", "1"]);
    assert_eq!(claim("old@x.example", "ann").await, "ann");
    store.put_addresses(&[("a@x.example".into(), "ann".into())]).await.unwrap();
    assert_eq!(store.addresses_of(&"ann".into()).await.unwrap(), ["a@x.example"]);

    store
        .put_sign_in("id", &SignInRow { email: "A@x.example".into(), ..SignInRow::default() })
        .await
        .unwrap();
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.sign_in("id").await.unwrap(), None);
    assert_eq!(claim("a@x.example", "3").await, "3");
}
