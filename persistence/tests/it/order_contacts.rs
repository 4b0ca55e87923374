//! The contacts of single orders.

use earlybird_persistence::{
    ContactRow, HoldId, OrderContactFilter, OrderContactKey, OrderContactRow, Payer, UnixMillis,
};
use earlybird_text::contacts::mailbox_key;

use crate::support::Fixture;

pub(crate) fn build_row(buyer: &str, payer: &str, email: &str) -> OrderContactRow {
    OrderContactRow {
        key: OrderContactKey { buyer: buyer.into(), performance: "carmen".into(), hold: HoldId(1) },
        received_order: None,
        contact: ContactRow {
            name: "김민지".into(),
            email: email.into(),
            ..ContactRow::blank(buyer.into(), "")
        },
        payer: Some(Payer { id: payer.into(), is_account: true }),
        giver: None,
        typed_email: String::new(),
        terms_version: "1".into(),
        secret: "secret".into(),
        corrections: String::new(),
        review_at: Some(UnixMillis(5)),
        is_disowned: false,
        cleared_fields: ["language".to_owned(), "phone".to_owned()].into(),
    }
}

pub(crate) async fn order_contacts_are_found_by_person_and_erased(fixture: &Fixture) {
    let store = &*fixture.store;
    let rows = [
        ("ann", "x", "x@x.example"),
        ("b", "ann", "x@x.example"),
        ("c", "c", "ANN@x.example"),
        ("d", "d", "x@x.example"),
    ]
    .map(|(buyer, payer, email)| build_row(buyer, payer, email));
    for row in &rows {
        store.put_order_contact(row).await.unwrap();
    }
    let ann = OrderContactFilter::Person { ids: &["ann".into()], email_key: Some("ann@x.example") };
    assert_eq!(store.order_contacts(ann, 9).await.unwrap(), rows[..3]);
    assert_eq!(store.order_contacts(OrderContactFilter::After(&rows[0].key), 2).await.unwrap(), rows[1..3]);

    store.claim_address("ann@x.example", &"ann".into()).await.unwrap();
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.order_contacts(ann, 9).await.unwrap(), []);
    let keys = rows.clone().map(|row| row.key);
    let mut left = store.order_contacts(OrderContactFilter::Keys(&keys), 9).await.unwrap();
    left.retain(|row| !row.contact.is_blank() || row.secret == "secret");
    assert_eq!(left, rows[3..]);
}

pub(crate) async fn gift_is_found_by_both_people_and_loses_only_the_erased_one(fixture: &Fixture) {
    let (store, mut gift) = (&*fixture.store, build_row("guest", "other", "son@x.example"));
    gift.giver = Some(ContactRow { email: "ann@x.example".into(), ..gift.contact.clone() });
    store.put_order_contact(&gift).await.unwrap();
    store.claim_address("other@x.example", &"other".into()).await.unwrap();
    for email in ["son@x.example", "ann@x.example"] {
        let person = OrderContactFilter::Person { ids: &[], email_key: Some(email) };
        assert_eq!(store.order_contacts(person, 9).await.unwrap(), [gift.clone()], "{email}");
    }
    let found = store.holder_rows(&gift.key).await.unwrap();
    assert_eq!((found.own, found.addresses.len()), (vec![gift.clone()], 1));
    let details = store.details_of_account(&"other".into(), "", "").await.unwrap();
    assert_eq!(details.latest_checkout.unwrap().email, "ann@x.example");

    store.claim_address("ann@x.example", &"ann".into()).await.unwrap();
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    let left = store.holder_rows(&gift.key).await.unwrap().own.remove(0);
    assert_eq!([left.contact.email, left.giver.unwrap().email], ["son@x.example", ""]);
}

pub(crate) async fn review_leaves_a_contact_that_has_changed(fixture: &Fixture) {
    let (store, old) = (&*fixture.store, build_row("ann", "ann", "ann@x.example"));
    let count_due =
        async |at| store.order_contacts(OrderContactFilter::Due(UnixMillis(at)), 9).await.unwrap().len();
    let mut new = old.clone();
    (new.contact.updated_at, new.secret) = (UnixMillis(1), "renewed".into());
    store.put_order_contact(&new).await.unwrap();
    store.keep_order_contact(&old, None).await.unwrap();
    store.delete_order_contact(&old).await.unwrap();
    assert_eq!([count_due(4).await, count_due(6).await], [0, 1]);
    store.keep_order_contact(&new, Some(UnixMillis(8))).await.unwrap();
    assert_eq!([count_due(6).await, count_due(9).await], [0, 1]);
    store.delete_order_contact(&new).await.unwrap();
    assert_eq!(count_due(9).await, 0);
}

pub(crate) async fn store_and_program_agree_on_the_mailbox_of_an_address(fixture: &Fixture) {
    let store = &*fixture.store;
    for (email, mailbox) in [
        ("a.b@x.example", "a.b@x.example"),
        ("a.c+1+2@x.example", "a.c@x.example"),
        ("+1+2@x.example", "+1+2@x.example"),
        ("a.d@gmail.com", "ad@gmail.com"),
        ("a.e+f.g@googlemail.com", "ae@gmail.com"),
        ("a.f@notgmail.com", "a.f@notgmail.com"),
        ("김+민@예시.한국", "김@예시.한국"),
    ] {
        assert_eq!(mailbox_key(&email.to_uppercase()), mailbox);
        let row = build_row(email, email, &email.to_uppercase());
        store.put_order_contact(&row).await.unwrap();
        store.disown_order_contact(&row.key).await.unwrap();
        let filter = OrderContactFilter::Mailbox { payers: &[], mailbox_key: Some(mailbox) };
        assert_eq!(
            store.order_contacts(filter, 9).await.unwrap(),
            [OrderContactRow { is_disowned: true, ..row }]
        );
        store.claim_address(email, &email.into()).await.unwrap();
        store.set_separate(email, true).await.unwrap();
        let found = store.mailbox_addresses(mailbox, 9).await.unwrap();
        assert_eq!(
            Vec::from_iter(found.iter().map(|row| (&*row.email_key, row.is_separate))),
            [(email, true)]
        );
    }
}

pub(crate) async fn mailbox_keeps_its_first_account_until_that_is_erased(fixture: &Fixture) {
    let store = &*fixture.store;
    for buyer in ["ann", "bob"] {
        store.claim_mailbox("hash", &buyer.into()).await.unwrap();
    }
    assert_eq!(store.first_of_mailbox("hash").await.unwrap(), Some("ann".into()));
    store.erase_person(&"ann".into(), &"erased-1".into(), &"job".into()).await.unwrap();
    assert_eq!(store.first_of_mailbox("hash").await.unwrap(), None);
}
