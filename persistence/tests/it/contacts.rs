//! Contacts, requests for erasure and booking prefixes.

use earlybird_persistence::{ContactRow, OrderFilter, OrderRow, UnixMillis};

use crate::support::{Fixture, order, performance, venue};

fn contact(buyer: &str, organiser: &str, name: &str) -> ContactRow {
    ContactRow {
        name: name.into(),
        email: format!("{buyer}@Example.com"),
        ..ContactRow::blank(buyer.into(), organiser)
    }
}

pub(crate) async fn contacts_are_replaced_listed_and_erased(fixture: &Fixture) {
    let store = &*fixture.store;
    store.put_contacts(&[contact("ann", "", "Old")]).await.unwrap();
    let all = [contact("ann", "", "Ann \"\\ 김"), contact("ann", "blue", "Ann"), contact("ben", "", "Ben")];
    store.put_contacts(&all).await.unwrap();
    assert_eq!(store.contacts_of(&["ann".into(), "cat".into()]).await.unwrap(), all[..2]);
    assert_eq!(store.list_contacts(None, ("ann", ""), 1).await.unwrap(), all[1..2]);
    assert_eq!(store.list_contacts(Some("ben@example.com"), ("", ""), 9).await.unwrap(), all[2..]);

    for (buyer, at, first) in [("ann", 1, 1), ("ann", 2, 1), ("ben", 3, 3)] {
        assert_eq!(store.request_erasure(&buyer.into(), UnixMillis(at)).await.unwrap(), UnixMillis(first));
    }
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.list_contacts(None, ("", ""), 9).await.unwrap(), all[2..]);
    assert_eq!(store.erasure_requests("", 9).await.unwrap(), [("ben".into(), UnixMillis(3))]);
}

pub(crate) async fn orders_are_found_by_their_contact_and_booking_reference(fixture: &Fixture) {
    let store = &*fixture.store;
    store.create_venue(&venue("hall", 1, 1)).await.unwrap();
    store.create_performance(&performance("a", "hall", 2, 1)).await.unwrap();
    let mut batch = fixture.writer(1023).await.batch("a", 1, 1);
    batch.orders.extend(
        [(1, "x"), (12, "y")]
            .map(|(number, buyer)| OrderRow { buyer: buyer.into(), ..order("a", number, number) }),
    );
    store.append(&batch).await.unwrap();
    let jose = ContactRow { phone: "010-1234-5678".into(), ..contact("x", "", "José 100%") };
    store.put_contacts(&[jose, contact("y", "blue", "Josef")]).await.unwrap();
    for (performance, wanted, given) in
        [("a", "CMRT", Some("CMRT")), ("a", "BBBB", Some("CMRT")), ("b", "CMRT", None)]
    {
        let claimed = store.claim_booking_prefix(&performance.into(), wanted).await.unwrap();
        assert_eq!(claimed.map(|claimed| claimed.prefix).as_deref(), given);
    }
    assert_eq!(store.performance_of_booking_prefix("CMRT").await.unwrap(), Some("a".into()));

    // The contact of another organiser finds no order of the house.
    for (text, numbers) in [
        ("JOSE", &[1][..]),
        ("0%", &[1]),
        ("j%", &[]),
        ("1234 56", &[1]),
        ("mrt-12", &[12]),
        ("cmrt", &[12, 1]),
    ] {
        let filter = OrderFilter { text: Some(text.into()), ..OrderFilter::default() };
        let found = store.list_orders(&filter, None, 9).await.unwrap().orders;
        assert_eq!(
            found.iter().map(|row| row.as_ref().unwrap().order.0).collect::<Vec<_>>(),
            numbers,
            "{text}"
        );
    }
}
