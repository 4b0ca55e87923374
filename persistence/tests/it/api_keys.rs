//! API keys.

use earlybird_persistence::{ApiKeyRow, UnixMillis};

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
