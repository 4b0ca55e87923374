//! API keys.

use earlybird_persistence::{ApiKeyRow, PairingRow, UnixMillis};

use crate::support::Fixture;

pub(crate) async fn key_is_added_once_and_keeps_its_first_revocation(fixture: &Fixture) {
    let key = |id: &str, hash| ApiKeyRow {
        id: id.into(),
        hash: vec![hash; 32],
        roles: "admin bff".into(),
        created_by: "kim".into(),
        created_at: UnixMillis(1),
        expires_at: Some(UnixMillis(9)),
        revoked_at: None,
    };
    for (key, is_added) in [(key("b", 1), true), (key("a", 2), true), (key("b", 3), false)] {
        assert_eq!(fixture.store.add_api_key(&key).await.unwrap(), is_added);
    }
    for at in [5, 6] {
        fixture.store.revoke_api_key("b", UnixMillis(at)).await.unwrap();
    }
    assert_eq!(fixture.store.api_keys(false).await.unwrap(), [key("a", 2)]);
    let revoked = ApiKeyRow { revoked_at: Some(UnixMillis(5)), ..key("b", 1) };
    assert_eq!(fixture.store.api_keys(true).await.unwrap(), [key("a", 2), revoked]);
}

pub(crate) async fn pairings_are_found_by_their_creator_until_they_end(fixture: &Fixture) {
    let pairing = |scanner, created_by: &str, expires_ms| PairingRow {
        performance: "carmen".into(),
        scanner,
        created_by: created_by.into(),
        expires_at: UnixMillis(expires_ms),
    };
    let rows = [(1, "kim", 9), (1, "kim", 9), (2, "ann", 9), (3, "kim", 5), (4, "kim", 9)];
    for (scanner, created_by, expires_ms) in rows {
        fixture.store.put_pairing(&pairing(scanner, created_by, expires_ms), UnixMillis(1)).await.unwrap();
    }
    fixture.store.delete_pairing(&"carmen".into(), 4).await.unwrap();
    let found = fixture.store.pairings(&["kim".to_owned(), "bob".to_owned()], UnixMillis(5)).await.unwrap();
    assert_eq!(found, [pairing(1, "kim", 9)]);
}
