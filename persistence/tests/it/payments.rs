//! Webhooks are taken once, accounts are found, and payments lead to their orders.

use earlybird_persistence::{
    AppendBatch, DepositAccountRow, DifferenceClosure, DifferenceCursor, DifferenceRow, HoldId, OrderId,
    RefundAccount, UnixMillis, WebhookRow,
};

use crate::support::{Fixture, Writer, order};

fn webhook(transmission_id: &str, at: u64) -> WebhookRow {
    WebhookRow {
        transmission_id: transmission_id.into(),
        performance: "carmen".into(),
        order: OrderId(7),
        received_at: UnixMillis(at),
    }
}

fn account(order: u64, number: &str) -> DepositAccountRow {
    DepositAccountRow {
        performance: "carmen".into(),
        order: OrderId(order),
        order_reference: "carmen-1-3".into(),
        bank_code: "11".into(),
        account_number: number.into(),
        secret: "ps_1".into(),
        deadline: UnixMillis(1_700_000_000_000),
    }
}

pub(crate) async fn a_webhook_is_taken_once(fixture: &Fixture) {
    let store = &fixture.store;
    assert!(store.take_webhook(&webhook("t-2", 20)).await.unwrap());
    assert!(store.take_webhook(&webhook("t-1", 10)).await.unwrap());
    assert!(!store.take_webhook(&webhook("t-2", 30)).await.unwrap(), "a repeat");
    assert_eq!(store.open_webhooks(None, 10).await.unwrap(), [webhook("t-1", 10), webhook("t-2", 20)]);
    assert_eq!(store.open_webhooks(None, 1).await.unwrap(), [webhook("t-1", 10)]);
    let after = async |row: &WebhookRow| store.open_webhooks(Some(row), 10).await.unwrap();
    assert_eq!(after(&webhook("t-1", 10)).await, [webhook("t-2", 20)]);
    assert_eq!(after(&webhook("t-1", 20)).await, [webhook("t-2", 20)]);
    assert_eq!(after(&webhook("t-2", 20)).await, []);
    store.settle_webhook("t-1").await.unwrap();
    store.settle_webhook("never-came").await.unwrap();
    assert_eq!(store.open_webhooks(None, 10).await.unwrap(), [webhook("t-2", 20)]);
    assert!(store.take_webhook(&webhook("t-1", 40)).await.unwrap(), "it is looked at once more");
}

pub(crate) async fn organisers_with_accounts_are_listed_by_name(fixture: &Fixture) {
    let store = &fixture.store;
    for organiser in ["red", "blue-square", "bluebird", "blue", "red"] {
        store.put_organiser_account(organiser).await.unwrap();
    }
    assert_eq!(store.organiser_accounts("", 10).await.unwrap(), ["blue", "blue-square", "bluebird", "red"]);
    assert_eq!(store.organiser_accounts("blue-square", 1).await.unwrap(), ["blue-square"]);
    assert_eq!(store.organiser_accounts("white", 1).await.unwrap(), [""; 0]);
}

pub(crate) async fn provider_time_is_reserved_in_turn(fixture: &Fixture) {
    const HOUR_MS: u64 = 3_600_000;
    let reserve = async |queue, wait_ms_max| {
        fixture.store.reserve_provider_time(queue, HOUR_MS, wait_ms_max).await.unwrap()
    };
    assert_eq!(reserve("stripe/create", 9 * HOUR_MS).await, 0);
    for hours in [1, 2] {
        assert_eq!(reserve("stripe/create", 9 * HOUR_MS).await.div_ceil(HOUR_MS), hours);
    }
    assert_eq!(reserve("stripe/read", 9 * HOUR_MS).await, 0, "another queue");
    assert!(reserve("stripe/create", 10).await <= 10, "the clock may have been set back");
}

pub(crate) async fn a_damaged_webhook_hides_no_other(fixture: &Fixture) {
    for (name, at) in [("t-1", 10), ("t-2", 20)] {
        assert!(fixture.store.take_webhook(&webhook(name, at)).await.unwrap());
    }
    fixture.store.close().await;
    fixture.run("UPDATE webhook SET order_id = -1 WHERE transmission_id = 't-1'").await;
    let store = earlybird_persistence::open(&fixture.url).await.unwrap();
    assert_eq!(store.open_webhooks(None, 10).await.unwrap(), [webhook("t-2", 20)]);
    store.close().await;
}

/// I13.
pub(crate) async fn two_webhooks_of_an_order_wait_at_most(fixture: &Fixture) {
    let store = &fixture.store;
    for (name, is_kept) in [("t-1", true), ("t-2", true), ("t-3", false)] {
        assert_eq!(store.take_webhook(&webhook(name, 10)).await.unwrap(), is_kept, "{name}");
    }
    let other_order = WebhookRow { order: OrderId(8), ..webhook("t-4", 10) };
    assert!(store.take_webhook(&other_order).await.unwrap());
    let elsewhere = WebhookRow { performance: "aida".into(), ..webhook("t-5", 10) };
    assert!(store.take_webhook(&elsewhere).await.unwrap());
    store.settle_webhook("t-1").await.unwrap();
    assert!(store.take_webhook(&webhook("t-3", 20)).await.unwrap(), "there is room again");
}

/// However many come, what was looked at leaves nothing behind.
pub(crate) async fn webhooks_that_were_looked_at_are_forgotten(fixture: &Fixture) {
    let store = &fixture.store;
    for number in 0..10 {
        let name = format!("t-{number}");
        assert!(store.take_webhook(&webhook(&name, number)).await.unwrap());
        store.settle_webhook(&name).await.unwrap();
    }
    assert_eq!(store.forget_webhooks().await.unwrap(), 0);
}

pub(crate) async fn an_account_is_found_by_its_order_and_its_reference(fixture: &Fixture) {
    let store = &fixture.store;
    assert_eq!(store.deposit_account(&"carmen".into(), OrderId(1)).await.unwrap(), None);
    store.put_deposit_account(&account(1, "790")).await.unwrap();
    store.put_deposit_account(&account(1, "791")).await.unwrap();
    store.put_deposit_account(&account(2, "792")).await.unwrap();
    let first = store.deposit_account(&"carmen".into(), OrderId(1)).await.unwrap();
    assert_eq!(first, Some(account(1, "791")));
    let latest = store.latest_deposit_account("carmen-1-3").await.unwrap();
    assert_eq!(latest, Some(account(2, "792")));
    assert_eq!(store.latest_deposit_account("carmen-1-4").await.unwrap(), None);
}

pub(crate) async fn a_refund_account_is_kept_until_it_is_forgotten(fixture: &Fixture) {
    let (store, carmen) = (&fixture.store, "carmen".into());
    let account = |number: &str| RefundAccount {
        bank_code: "20".into(),
        account_number: number.into(),
        holder_name: "김토스".into(),
    };
    let kept = async |order| store.refund_account(&carmen, OrderId(order)).await.unwrap();
    assert_eq!(kept(1).await, None);
    let (before, writer) = (fixture.writer(5).await, fixture.writer(5).await);
    let put = async |order, number, writer: Writer| {
        let owner = (writer.bucket, writer.epoch, writer.run);
        store.put_refund_account(&carmen, OrderId(order), &account(number), owner).await.unwrap()
    };
    for (order, number) in [(1, "790"), (1, "791"), (2, "792")] {
        assert!(put(order, number, writer).await);
    }
    assert!(
        !put(1, "793", before).await && !put(3, "793", before).await,
        "another node owns the performance"
    );
    assert_eq!(kept(3).await, None);
    assert_eq!(kept(1).await, Some(account("791")));
    assert!(!format!("{:?}", account("791")).contains("791"));
    // Another took its place meanwhile.
    store.forget_refund_account(&carmen, OrderId(1), &account("790")).await.unwrap();
    assert_eq!(kept(1).await, Some(account("791")));
    store.forget_refund_account(&carmen, OrderId(1), &account("791")).await.unwrap();
    assert_eq!((kept(1).await, kept(2).await), (None, Some(account("792"))));
}

pub(crate) async fn a_payment_leads_to_its_orders(fixture: &Fixture) {
    let writer = fixture.writer(3).await;
    let mut batch: AppendBatch = writer.batch("carmen", 1, 1);
    for (number, hold, key) in
        [(1, 7, Some("a")), (2, 7, Some("b")), (3, 7, Some("a")), (4, 7, None), (5, 8, Some("a"))]
    {
        let mut row = order("carmen", number, 1_000 + number);
        row.payment_key = key.map(Into::into);
        row.hold = HoldId(hold);
        batch.orders.push(row);
    }
    fixture.store.append(&batch).await.unwrap();
    let of = async |key: &str, hold, limit| {
        fixture.store.orders_of_payment(key, HoldId(hold), limit).await.unwrap()
    };
    assert_eq!(of("a", 7, 10).await, [("carmen".into(), OrderId(3)), ("carmen".into(), OrderId(1))]);
    assert_eq!(of("a", 7, 1).await, [("carmen".into(), OrderId(3))]);
    assert_eq!(of("a", 8, 10).await, [("carmen".into(), OrderId(5))]);
    assert_eq!(of("c", 7, 10).await, []);
}

fn difference(payment_key: &str, theirs_minor: i64, found_at: u64) -> DifferenceRow {
    DifferenceRow {
        payment_key: payment_key.into(),
        order_reference: "carmen-1-3".into(),
        order: Some(("carmen".into(), OrderId(7))),
        kind: "REFUND_UNKNOWN_TO_US".into(),
        ours_minor: 1_000,
        theirs_minor,
        provider_code: "".into(),
        found_at: UnixMillis(found_at),
        closure: None,
    }
}

pub(crate) async fn a_difference_is_open_until_somebody_closes_it(fixture: &Fixture) {
    let store = &fixture.store;
    let without_order = DifferenceRow { order: None, kind: "AMOUNT".into(), ..difference("b", 5, 20) };
    for row in [&difference("a", 500, 20), &without_order, &difference("c", 1, 10)] {
        store.put_difference(row).await.unwrap();
    }
    assert_eq!(store.orderless_payments("carmen-1-3").await.unwrap(), ["b"]);
    assert!(store.orderless_payments("carmen-1-4").await.unwrap().is_empty());
    // It is found again and again.
    store.put_difference(&difference("a", 500, 99)).await.unwrap();
    let listed = store.list_differences(false, None, 10).await.unwrap();
    assert_eq!(listed, [difference("c", 1, 10), difference("a", 500, 20), without_order.clone()]);
    let cursor = DifferenceCursor { found_at: UnixMillis(10), payment_key: "c".into() };
    assert_eq!(store.list_differences(false, Some(&cursor), 1).await.unwrap(), [difference("a", 500, 20)]);
    let mut counts = store.count_differences().await.unwrap();
    counts.sort_unstable();
    assert_eq!(counts, [("AMOUNT".into(), 1), ("REFUND_UNKNOWN_TO_US".into(), 2)]);

    let closure =
        DifferenceClosure { closed_at: UnixMillis(30), closed_by: "ops".into(), note: "booked".into() };
    assert!(store.close_difference("a", &closure).await.unwrap());
    assert!(!store.close_difference("a", &closure).await.unwrap(), "it is closed");
    assert!(!store.close_difference("d", &closure).await.unwrap(), "there is none");
    store.put_difference(&difference("a", 500, 40)).await.unwrap();
    let closed = DifferenceRow { closure: Some(closure), ..difference("a", 500, 20) };
    assert_eq!(store.difference("a").await.unwrap(), Some(closed.clone()), "nothing has changed since");
    assert_eq!(store.list_differences(false, None, 10).await.unwrap().len(), 2);
    assert_eq!(store.list_differences(true, None, 10).await.unwrap().len(), 3);
    store.reopen_difference("a", UnixMillis(30), UnixMillis(45)).await.unwrap();
    assert_eq!(store.difference("a").await.unwrap(), Some(closed), "it was closed no earlier");
    for payment_key in ["a", "c", "d"] {
        store.reopen_difference(payment_key, UnixMillis(31), UnixMillis(45)).await.unwrap();
    }
    assert_eq!(store.difference("a").await.unwrap(), Some(difference("a", 500, 45)));
    assert_eq!(store.difference("c").await.unwrap(), Some(difference("c", 1, 10)), "it was open");
    store.put_difference(&difference("a", 400, 50)).await.unwrap();
    assert_eq!(store.difference("a").await.unwrap(), Some(difference("a", 400, 50)), "it is another");

    for (payment_key, order_reference) in
        [("a", "carmen-1-3"), ("b", "carmen-1-3"), ("c", "another"), ("d", "carmen-1-3")]
    {
        store.forget_difference(payment_key, order_reference).await.unwrap();
    }
    assert_eq!(store.list_differences(true, None, 10).await.unwrap(), [difference("c", 1, 10)]);
}
