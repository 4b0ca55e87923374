//! Access codes that count their tickets, and codes that an administrator frees (I16).

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::AccessCodeVerdict::{OutOfTickets, Redeemable, Redeemed, Used};
use earlybird_persistence::{
    AccessCodeUse, AccessCodeVerdict, AppendBatch, ChangeRequest, CodeReservation, Fingerprint,
    FreeCodeOutcome, ReservationChange, UnixMillis, new_alias,
};
use tokio::task::JoinSet;

use crate::access_codes::{create, key, list, new_codes, redeem};
use crate::support::{Fixture, Writer, request_id};

/// Creates the code `abc`.
async fn create_code(fixture: &Fixture, buyers_max: u32, tickets_max: u32, frees_when_unused: bool) {
    let mut new = new_codes(1, "fans", buyers_max, &["abc"]);
    (new.terms.tickets_max, new.terms.frees_when_unused) = (tickets_max, frees_when_unused);
    create(fixture, &new).await;
}

/// The reservation and its request both have the number `id`.
fn reserve(buyer: &str, id: u8, tickets: u32) -> AccessCodeUse {
    let reservation = CodeReservation {
        id: stored_id(id),
        request: request_id(id),
        tickets,
        pending_for: Duration::from_secs(600),
        covered_by: None,
    };
    AccessCodeUse { reservation: Some(reservation), ..redeem("abc", buyer) }
}

/// Ids use all 64 bits.
fn stored_id(id: u8) -> u64 {
    u64::MAX / 3 * 2 + u64::from(id)
}

fn change(mut wanted: AccessCodeUse, edit: impl FnOnce(&mut CodeReservation)) -> AccessCodeUse {
    edit(wanted.reservation.as_mut().unwrap());
    wanted
}

async fn decide(fixture: &Fixture, wanted: AccessCodeUse) -> AccessCodeVerdict {
    fixture.store.use_access_codes(&[wanted]).await.unwrap().remove(0)
}

async fn append(fixture: &Fixture, writer: Writer, sequence: u64, changes: &[(u8, u32)]) {
    let change = |&(id, tickets): &(u8, u32)| ReservationChange { reservation: stored_id(id), tickets };
    let reservation_changes = changes.iter().map(change).collect();
    let batch = AppendBatch { reservation_changes, ..writer.batch("carmen", sequence, sequence) };
    fixture.store.append(&batch).await.unwrap();
}

async fn buyers_and_tickets(fixture: &Fixture) -> (u32, u32) {
    let row = list(fixture, "fans").await.remove(0);
    (row.buyers, row.tickets)
}

pub(crate) async fn reservations_follow_the_journal(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    create_code(fixture, 1, 4, true).await;
    assert!(matches!(decide(fixture, redeem("abc", "ben")).await, Redeemable(_)), "a check binds nobody");
    assert!(matches!(decide(fixture, reserve("ann", 1, 3)).await, Redeemed(..)));
    assert_eq!(decide(fixture, redeem("abc", "ben")).await, Used);
    assert_eq!(decide(fixture, reserve("ann", 2, 2)).await, OutOfTickets { max: 4, left: 1 });
    let retry = change(reserve("ann", 3, 3), |retry| retry.request = request_id(1));
    let elsewhere = AccessCodeUse { performance: "aida".into(), ..retry.clone() };
    assert_eq!(decide(fixture, elsewhere).await, OutOfTickets { max: 4, left: 1 });
    assert!(matches!(decide(fixture, retry).await, Redeemed(..)), "one attempt does not block another");
    assert_eq!(buyers_and_tickets(fixture).await, (0, 0), "the list leaves pending reservations out");

    append(fixture, writer, 1, &[(1, 3)]).await;
    fixture.store.give_back_reservations(&[stored_id(1), stored_id(3)]).await.unwrap();
    assert_eq!(buyers_and_tickets(fixture).await, (1, 3), "a confirmed reservation is not given back");
    let payment = change(reserve("ann", 4, 3), |payment| payment.covered_by = Some(stored_id(1)));
    assert!(matches!(decide(fixture, payment).await, Redeemed(..)));
    append(fixture, writer, 2, &[(1, 3), (4, 3), (1, 1)]).await;
    assert_eq!(buyers_and_tickets(fixture).await, (1, 1));

    fixture
        .store
        .erase_person(&"ann".into(), &new_alias(uuid::Uuid::new_v4()), &"erasure".into())
        .await
        .unwrap();
    assert_eq!(
        decide(fixture, reserve("ann", 5, 1)).await,
        Used,
        "an erased buyer's ticket still binds the code"
    );
    append(fixture, writer, 3, &[(1, 0)]).await;
    assert!(matches!(decide(fixture, reserve("ben", 6, 4)).await, Redeemed(..)));
}

pub(crate) async fn pending_reservation_lapses_and_can_be_confirmed_late(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    create_code(fixture, 1, 0, true).await;
    decide(fixture, change(reserve("ann", 1, 2), |lost| lost.pending_for = Duration::ZERO)).await;
    assert!(matches!(decide(fixture, redeem("abc", "ben")).await, Redeemable(_)));
    fixture.store.give_back_reservations(&[stored_id(9)]).await.unwrap();
    append(fixture, writer, 1, &[(1, 2)]).await;
    assert_eq!(decide(fixture, redeem("abc", "ben")).await, Used);
}

pub(crate) async fn place_in_a_queue_binds_a_code_beyond_its_reservations(fixture: &Fixture) {
    let writer = fixture.writer(5).await;
    create_code(fixture, 2, 0, true).await;
    let queue = |buyer| AccessCodeUse { is_for_queue: true, ..redeem("abc", buyer) };
    decide(fixture, reserve("ann", 1, 2)).await;
    append(fixture, writer, 1, &[(1, 2)]).await;
    for buyer in ["ann", "ann", "ben"] {
        assert!(matches!(decide(fixture, queue(buyer)).await, Redeemed(..)), "{buyer}");
    }
    assert_eq!(buyers_and_tickets(fixture).await, (2, 2));
    append(fixture, writer, 2, &[(1, 0)]).await;
    assert_eq!(decide(fixture, queue("cid")).await, Used);
    assert_eq!(buyers_and_tickets(fixture).await, (2, 0));
}

pub(crate) async fn racing_reservations_keep_to_tickets_max(fixture: &Fixture) {
    create_code(fixture, 100, 21, false).await;
    let batches: JoinSet<_> = (0..8_u8)
        .map(|batch| {
            let uses: Vec<_> =
                (batch * 5..batch * 5 + 5).map(|id| reserve(&format!("b{}", id % 7), id, 2)).collect();
            let store = Arc::clone(&fixture.store);
            async move { store.use_access_codes(&uses).await.unwrap() }
        })
        .collect();
    let verdicts = batches.join_all().await.concat();
    assert_eq!(verdicts.iter().filter(|verdict| matches!(verdict, Redeemed(..))).count(), 10);
    assert_eq!(verdicts.iter().filter(|verdict| **verdict == OutOfTickets { max: 21, left: 1 }).count(), 30);
}

pub(crate) async fn code_that_binds_for_good_is_freed_once_for_a_request(fixture: &Fixture) {
    check_freeing(fixture, false).await;
}

pub(crate) async fn code_that_orders_bind_is_freed_once_for_a_request(fixture: &Fixture) {
    check_freeing(fixture, true).await;
}

async fn check_freeing(fixture: &Fixture, frees_when_unused: bool) {
    let writer = fixture.writer(5).await;
    create_code(fixture, 1, 4, frees_when_unused).await;
    let free = async |number: u8, fingerprint: u64, set: &str| {
        let request = ChangeRequest {
            id: request_id(number),
            fingerprint: Fingerprint(fingerprint),
            at: UnixMillis(1),
        };
        match fixture.store.free_access_code(&request, &set.into(), &key("abc")).await.unwrap() {
            FreeCodeOutcome::Freed(row) => Ok((row.buyers, row.tickets, row.revoked_at)),
            refusal => Err(refusal),
        }
    };
    assert_eq!(free(7, 7, "press").await, Err(FreeCodeOutcome::NotFound));
    assert_eq!(free(7, 7, "fans").await, Ok((0, 0, None)), "it has no buyer yet");
    decide(fixture, reserve("ann", 1, 3)).await;
    append(fixture, writer, 1, &[(1, 3)]).await;
    assert_eq!(free(8, 8, "fans").await, Ok((0, 3, None)));
    assert_eq!(decide(fixture, reserve("ben", 2, 2)).await, OutOfTickets { max: 4, left: 1 });
    assert!(matches!(decide(fixture, reserve("ben", 3, 1)).await, Redeemed(_, 2)));
    append(fixture, writer, 2, &[(3, 1)]).await;
    assert_eq!(decide(fixture, redeem("abc", "ann")).await, Used);

    fixture.store.revoke_access_code(&"fans".into(), &key("abc"), UnixMillis(9)).await.unwrap();
    assert_eq!([free(7, 7, "fans").await, free(8, 8, "fans").await], [Ok((0, 0, None)), Ok((0, 3, None))]);
    assert_eq!(free(8, 9, "fans").await, Err(FreeCodeOutcome::RequestIdReused));
    assert_eq!(free(9, 9, "fans").await, Err(FreeCodeOutcome::Revoked));
    assert_eq!(buyers_and_tickets(fixture).await, (1, 4));
}
