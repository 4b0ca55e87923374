//! Changes of venues, campaigns and coupons: once for each request (I8), and only of what was read.

use bytes::Bytes;
use earlybird_persistence::{
    CampaignRow, ChangeOutcome, ChangeRequest, CouponState, CreateOutcome, Fingerprint, HoldId, HoldToken,
    NewCampaign, StoreError, UnixMillis, VenueChangesRow,
};

use crate::coupons::{NOW, coupon};
use crate::support::{Fixture, performance, request_id, venue};

/// When coupons of [`coupon`] end.
const LATER: UnixMillis = UnixMillis(NOW.0 + 1_000);

fn request(number: u8) -> ChangeRequest {
    ChangeRequest { id: request_id(number), fingerprint: Fingerprint(u64::MAX), at: NOW }
}

fn renamed(id: &str, revision: u64, display_name: &str) -> VenueChangesRow {
    VenueChangesRow {
        venue: id.into(),
        revision,
        display_name: display_name.into(),
        time_zone: "Asia/Seoul".into(),
        address: format!("{display_name}\n175 Sejong-daero, Seoul").into(),
        is_deleted: false,
        hints: Some(display_name.into()),
    }
}

fn deleted(id: &str, revision: u64) -> VenueChangesRow {
    VenueChangesRow { is_deleted: true, ..renamed(id, revision, "Hall") }
}

pub(crate) async fn a_venue_changes_once_for_each_request(fixture: &Fixture) {
    let store = &fixture.store;
    for (number, id) in (1..).zip(["attic", "hall"]) {
        store.create_venue(&venue(id, number, 1)).await.unwrap();
    }
    assert_eq!(store.earlier_change(&request(7)).await.unwrap(), None);
    let first = renamed("hall", 1, "Great Hall");
    assert_eq!(store.change_venue(&request(7), &first).await.unwrap(), ChangeOutcome::Made);
    // Whatever the repetition says of the venue: its request was answered.
    let again = store.change_venue(&request(7), &renamed("hall", 2, "Barn")).await.unwrap();
    assert_eq!(again, ChangeOutcome::Repeated);
    assert_eq!(store.earlier_change(&request(7)).await.unwrap(), Some(ChangeOutcome::Repeated));
    assert_eq!(store.change_answer(request(7).id).await.unwrap(), None);
    for answer in [b"first", b"later"] {
        store.keep_change_answer(request(7).id, answer).await.unwrap();
        assert_eq!(store.change_answer(request(7).id).await.unwrap(), Some(b"first".to_vec()));
    }
    let other = ChangeRequest { fingerprint: Fingerprint(1), ..request(7) };
    assert_eq!(store.earlier_change(&other).await.unwrap(), Some(ChangeOutcome::RequestIdReused));
    let reused = store.change_venue(&other, &renamed("hall", 2, "Barn")).await.unwrap();
    assert_eq!(reused, ChangeOutcome::RequestIdReused);

    for revision in [1, 3] {
        let missed = store.change_venue(&request(8), &renamed("hall", revision, "Barn")).await.unwrap();
        assert_eq!(missed, ChangeOutcome::Outdated, "{revision}");
    }
    assert_eq!(store.earlier_change(&request(8)).await.unwrap(), None, "nothing was done for it");
    let between =
        async |first: &str, last: &str| store.venue_changes(&first.into(), &last.into()).await.unwrap();
    assert_eq!(between("a", "z").await, [first]);
    let second = renamed("hall", 2, "Barn");
    assert_eq!(store.change_venue(&request(8), &second).await.unwrap(), ChangeOutcome::Made);
    assert_eq!(between("hall", "hall").await, [second]);
    assert_eq!(between("attic", "attic").await, []);
    let nowhere = store.change_venue(&request(9), &renamed("nowhere", 1, "Barn")).await;
    assert!(matches!(nowhere, Err(StoreError::Invalid { .. })), "{nowhere:?}");
}

pub(crate) async fn a_venue_is_deleted_while_nothing_else_is_at_it(fixture: &Fixture) {
    let store = &fixture.store;
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    for (number, id) in (2..).zip(["b", "a", "c"]) {
        store.create_performance(&performance(id, "hall", number, 1)).await.unwrap();
    }
    let found = store.performances_of_venue(&"hall".into(), None, 2).await.unwrap();
    assert_eq!(found, ["a", "b"].map(Into::into));
    let rest = store.performances_of_venue(&"hall".into(), found.last(), 2).await.unwrap();
    assert_eq!(rest, ["c"].map(Into::into));
    // Somebody has found two of them, and the third came in between.
    let missed = store.delete_venue(&request(7), &deleted("hall", 1), 2).await.unwrap();
    assert_eq!(missed, ChangeOutcome::Outdated);
    assert_eq!(store.delete_venue(&request(7), &deleted("hall", 1), 3).await.unwrap(), ChangeOutcome::Made);
    let late = store.create_performance(&performance("d", "hall", 6, 1)).await;
    assert!(matches!(late, Err(StoreError::Invalid { .. })), "{late:?}");
    assert_eq!(store.performance(&"d".into()).await.unwrap(), None);
    let again = store.create_performance(&performance("a", "hall", 3, 1)).await.unwrap();
    assert!(matches!(again, CreateOutcome::Replayed(_)), "it was created before: {again:?}");
    let revived = store.change_venue(&request(8), &renamed("hall", 2, "Hall")).await.unwrap();
    assert_eq!(revived, ChangeOutcome::Outdated);
}

pub(crate) async fn a_performance_is_created_or_its_venue_deleted(fixture: &Fixture) {
    for round in 0..20_u8 {
        let hall = format!("hall-{round}");
        fixture.store.create_venue(&venue(&hall, 1 + 3 * round, 1)).await.unwrap();
        let (creating, deleting) = (fixture.store.clone(), fixture.store.clone());
        let (there, here) = (hall.clone(), hall.clone());
        let created = tokio::spawn(async move {
            let id = format!("night-{round}");
            creating.create_performance(&performance(&id, &there, 2 + 3 * round, 1)).await
        });
        let gone = tokio::spawn(async move {
            deleting.delete_venue(&request(3 + 3 * round), &deleted(&here, 1), 0).await.unwrap()
        });
        let is_created = matches!(created.await.unwrap(), Ok(CreateOutcome::Created));
        let is_deleted = gone.await.unwrap() == ChangeOutcome::Made;
        assert_ne!(is_created, is_deleted, "{hall}");
    }
}

pub(crate) async fn a_campaign_changes_unless_somebody_was_faster(fixture: &Fixture) {
    let store = &fixture.store;
    let issued = coupon(fixture, "ann", false).await;
    let read = store.campaign(&issued.campaign).await.unwrap().unwrap();
    let wanted = CampaignRow {
        campaign: NewCampaign {
            display_name: "Autumn".into(),
            terms: Bytes::from_static(b"\x00other\xff"),
            stock: Some(1),
            per_member_max: None,
            opens_at: LATER,
            ends_at: Some(UnixMillis(LATER.0 + 1)),
            ..read.campaign.clone()
        },
        issued: 1,
        updated_at: UnixMillis(read.updated_at.0 + 1),
    };
    // One coupon was issued, so there cannot be none.
    let none =
        CampaignRow { campaign: NewCampaign { stock: Some(0), ..wanted.campaign.clone() }, ..wanted.clone() };
    assert_eq!(
        store.update_campaign(&request(7), &none, read.updated_at, b"answer").await.unwrap(),
        ChangeOutcome::Outdated
    );
    let update =
        async || store.update_campaign(&request(7), &wanted, read.updated_at, b"answer").await.unwrap();
    assert_eq!(update().await, ChangeOutcome::Made);
    assert_eq!(update().await, ChangeOutcome::Repeated);
    assert_eq!(store.campaign(&issued.campaign).await.unwrap(), Some(wanted.clone()));
    let late = store.update_campaign(&request(8), &wanted, read.updated_at, b"answer").await.unwrap();
    assert_eq!(late, ChangeOutcome::Outdated);
    assert_eq!(store.change_answer(request(7).id).await.unwrap().as_deref(), Some(&b"answer"[..]));
    assert_eq!(store.change_answer(request(8).id).await.unwrap(), None);
}

pub(crate) async fn a_coupon_is_revoked_unless_a_payment_has_it(fixture: &Fixture) {
    let store = &fixture.store;
    let id = coupon(fixture, "ann", false).await.id;
    let hold = HoldToken { performance: "p".into(), hold: HoldId(1) };
    store.reserve_coupon(id, &"ann".into(), &hold, NOW).await.unwrap().unwrap();
    assert_eq!(store.revoke_coupon(&request(7), id, "admin:kim").await.unwrap(), ChangeOutcome::Outdated);
    assert!(store.give_back_coupon(id, &hold).await.unwrap());
    assert_eq!(store.revoke_coupon(&request(7), id, "admin:kim").await.unwrap(), ChangeOutcome::Made);
    assert_eq!(store.revoke_coupon(&request(7), id, "admin:kim").await.unwrap(), ChangeOutcome::Repeated);
    let revoked = store.coupon(id).await.unwrap().unwrap();
    assert_eq!((revoked.state, revoked.expires_at), (CouponState::Expired, NOW));
    assert_eq!(store.reserve_coupon(id, &"ann".into(), &hold, NOW).await.unwrap(), None);
    for outcome in [ChangeOutcome::Made, ChangeOutcome::Repeated] {
        let later = ChangeRequest { at: LATER, ..request(8) };
        assert_eq!(store.revoke_coupon(&later, id, "admin:kim").await.unwrap(), outcome);
        assert_eq!(store.coupon(id).await.unwrap().as_ref(), Some(&revoked), "only the request is recorded");
    }
}
