//! Requests for sign-in codes, and verified addresses.

use earlybird_persistence::{BuyerId, SignInRow, UnixMillis};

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
    let guessed = SignInRow { issued_at: UnixMillis(5), wrong_codes: 1, ..SignInRow::default() };
    store.put_sign_in("guessed", &guessed).await.unwrap();
    for (before, wrong_before, kept) in [(5, 5, [true, true]), (6, 5, [false, true]), (6, 6, [false, false])]
    {
        store.prune_sign_ins(UnixMillis(before), UnixMillis(wrong_before)).await.unwrap();
        assert_eq!(
            [store.sign_in("id").await, store.sign_in("guessed").await].map(|row| row.unwrap().is_some()),
            kept
        );
    }
}

pub(crate) async fn address_has_one_buyer_until_an_import_or_an_erasure(fixture: &Fixture) {
    let store = &*fixture.store;
    let claim =
        async |address, new: &str| store.claim_address(address, &new.into()).await.unwrap().to_string();
    assert_eq!([claim("a@x.example", "1").await, claim("a@x.example", "2").await], ["1", "1"]);
    assert_eq!(claim("old@x.example", "ann").await, "ann");
    store.put_addresses(&[("a@x.example".into(), "ann".into())], 1).await.unwrap();
    assert_eq!(store.addresses_of(&"ann".into()).await.unwrap(), ["a@x.example"]);

    store
        .put_sign_in("id", &SignInRow { email: "A@x.example".into(), ..SignInRow::default() })
        .await
        .unwrap();
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.sign_in("id").await.unwrap(), None);
    assert_eq!(claim("a@x.example", "3").await, "3");
}

pub(crate) async fn address_remembers_its_account_while_it_is_a_members(fixture: &Fixture) {
    let store = &*fixture.store;
    let [account, member] = [&*format!("buyer-{}", "0".repeat(32)), "1001"].map(BuyerId::from);
    let read = async |address| {
        let row = store.address_rows(&[], Some(address)).await.unwrap().remove(0);
        (row.buyer, row.former, row.generation)
    };
    store.claim_address("a@x.example", &account).await.unwrap();
    for generation in [1, 2] {
        store.put_addresses(&[("a@x.example".into(), member.clone())], generation).await.unwrap();
        assert_eq!(read("a@x.example").await, (member.clone(), Some(account.clone()), 0));
    }
    store.put_addresses(&[("b@x.example".into(), member.clone())], 3).await.unwrap();
    assert!(!store.update_account(&member, Some("a@x.example"), 4).await.unwrap());
    assert_eq!(read("a@x.example").await, (account, None, 3));
    assert_eq!(read("b@x.example").await, (member.clone(), None, 3));
    assert!(store.update_account(&member, Some("c@x.example"), 5).await.unwrap());
    assert_eq!(read("c@x.example").await, (member, None, 5));
    let keys = ["a@x.example", "b@x.example", "c@x.example"].map(String::from);
    let rows = store.rows_of_addresses(&keys).await.unwrap();
    assert_eq!(Vec::from_iter(rows.iter().map(|row| row.is_chosen)), [false, true]);
}
