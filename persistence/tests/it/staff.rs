//! Staff accounts.

use earlybird_persistence::{StaffRow, UnixMillis};

use crate::support::Fixture;

pub(crate) async fn address_has_one_account_and_is_free_after_its_removal(fixture: &Fixture) {
    let account = |id: &str, email: &str| StaffRow {
        id: id.into(),
        email: email.into(),
        display_name: "김민지".into(),
        role: "cashier".into(),
        created_by: "key/first".into(),
        created_at: UnixMillis(1),
        expires_at: Some(UnixMillis(9)),
        removed_at: None,
    };
    let (kim, again) = (account("kim", "kim@example.com"), account("kim-2", "kim@example.com"));
    for (account, is_added) in [(&kim, true), (&again, false), (&account("kim", "ann@example.com"), false)] {
        assert_eq!(fixture.store.add_staff(account).await.unwrap(), is_added);
    }
    for at in [5, 6] {
        fixture.store.remove_staff("kim", UnixMillis(at)).await.unwrap();
    }
    assert!(fixture.store.add_staff(&again).await.unwrap());
    assert_eq!(fixture.store.staff(false).await.unwrap(), std::slice::from_ref(&again));
    let removed = StaffRow { removed_at: Some(UnixMillis(5)), ..account("kim", "") };
    assert_eq!(fixture.store.staff(true).await.unwrap(), [removed, again]);
    for (id, is_added) in [("blue--kim", true), ("blue--kim-2", false), ("red--kim", true)] {
        assert_eq!(fixture.store.add_staff(&account(id, "kim@example.com")).await.unwrap(), is_added);
    }
    assert!(fixture.store.staff(false).await.unwrap().iter().all(|row| row.email == "kim@example.com"));
}

pub(crate) async fn sign_out_is_kept_until_its_token_expires(fixture: &Fixture) {
    for (expires_ms, now_ms) in [(5, 1), (9, 1), (9, 5)] {
        fixture.store.end_staff_token("kim", UnixMillis(expires_ms), UnixMillis(now_ms)).await.unwrap();
    }
    let ended = fixture.store.ended_staff_tokens(UnixMillis(0)).await.unwrap();
    assert_eq!(ended, [("kim".to_owned(), UnixMillis(9))]);
    assert_eq!(fixture.store.ended_staff_tokens(UnixMillis(9)).await.unwrap(), []);
}
