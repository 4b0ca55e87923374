//! What happens is told to others, on both stores, and a seat has a history.

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_proto::Reason;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::changes_client::ChangesClient;
use prost::Message as _;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Code, Streaming};

use super::coupon_orders::{issue, pay, spring};
use super::house::*;
use crate::support::Options;

fn client(house: &House) -> ChangesClient<Channel> {
    ChangesClient::new(house.server.channel())
}

fn follow(cursor: &str) -> v1::ReadChangesRequest {
    v1::ReadChangesRequest { cursor: cursor.into(), follow: true, ..Default::default() }
}

/// Waits for so many changes, and returns them with the cursor behind them.
async fn take(stream: &mut Streaming<v1::ReadChangesResponse>, count: usize) -> (Vec<v1::Change>, String) {
    let (mut changes, mut cursor) = (Vec::new(), String::new());
    while changes.len() < count {
        let message = timeout(PATIENCE, stream.message()).await.expect("more is told");
        let message = message.expect("the stream goes on").expect("it is not over");
        changes
            .extend(message.changes.into_iter().map(|change| v1::Change::decode(change).expect("a change")));
        cursor = message.cursor;
    }
    (changes, cursor)
}

fn types(changes: &[v1::Change]) -> Vec<Type> {
    changes.iter().map(v1::Change::r#type).collect()
}

#[tokio::test]
async fn changes_are_told_once_also_after_a_crash() {
    check_changes(Plan::default()).await;
}

#[tokio::test]
async fn so_they_are_on_postgresql() {
    if let Some(server) = Options::on_postgres().await {
        check_changes(Plan { server, ..Plan::default() }).await;
    }
}

async fn check_changes(plan: Plan) {
    let mut house = House::build(plan).await;
    let hold = house.hold("ann", &[0, 10]).await.expect("free seats");
    let order = house.pay(&hold).await.expect("it is paid");
    let other = house.hold("ben", &[1]).await.expect("a free seat");
    let mut stream = client(&house).read_changes(follow("")).await.expect("a stream").into_inner();
    let (past, _) = take(&mut stream, 4).await;
    assert_eq!(types(&past), [Type::Held, Type::Paying, Type::Paid, Type::Held]);
    assert_eq!((past[0].buyer_id.as_str(), &past[0].seats, &past[0].hold), ("ann", &hold.seats, &hold.name));
    assert_eq!((&past[1].order, past[1].amount_minor), (&order.name, hold.amount_minor));
    let prices: Vec<i64> = past[1].charges.iter().map(|charge| charge.price_minor).collect();
    assert_eq!(prices, [STALLS_MINOR, CIRCLE_MINOR]);
    assert_eq!((&past[2].order, past[2].performance.as_str()), (&order.name, NAME));
    assert_eq!((past[1].caused_by.as_str(), past[2].caused_by.as_str()), ("caller", "server"));

    house.seating.clone().release_hold(release_request(&other)).await.expect("it is ben's");
    let (released, cursor) = take(&mut stream, 1).await;
    assert_eq!((types(&released), &released[0].hold), (vec![Type::Released], &other.name));
    house.hold("cid", &[2]).await.expect("a free seat");
    // The reader has not stored what comes now. Node and connection are lost.
    take(&mut stream, 1).await;
    house.server.kill9().await;
    house.server.restart().await;

    house.hold("dan", &[3]).await.expect("a free seat");
    let mut stream = client(&house).read_changes(follow(&cursor)).await.expect("a stream").into_inner();
    let (rest, _) = take(&mut stream, 2).await;
    let buyers: Vec<&str> = rest.iter().map(|change| change.buyer_id.as_str()).collect();
    assert_eq!((types(&rest), buyers), (vec![Type::Held; 2], vec!["cid", "dan"]));
    let mut ids: Vec<&String> = past.iter().chain(&released).chain(&rest).map(|change| &change.id).collect();
    ids.sort_unstable();
    ids.dedup();
    assert_eq!(ids.len(), 7);
}

#[tokio::test]
async fn paid_and_refunded_have_the_fields_for_an_email() {
    let on_postgres = Options::on_postgres().await.map(|server| Plan { server, ..Plan::default() });
    for plan in [Some(Plan::default()), on_postgres].into_iter().flatten() {
        let mut house = House::build(plan).await;
        let mut live = client(&house).read_changes(follow("")).await.expect("a stream").into_inner();
        let hold = house.hold("ann", &[0, 10]).await.expect("free seats");
        let order = house.pay(&hold).await.expect("it is paid");
        let (mut told, after_payment) = take(&mut live, 3).await;
        for seat in [10, 0] {
            house.orders.clone().refund_order(refund(&order, &[seat])).await.expect("it is paid");
        }
        told.extend(take(&mut live, 4).await.0);

        let fields = |change: &v1::Change| {
            let v1::Change { buyer_id, seats, seat_labels, amount_minor, currency_code, .. } = change;
            format!("{buyer_id} {seats:?} {} {amount_minor} {currency_code}", seat_labels.join("; "))
        };
        assert_eq!(
            [&told[2], &told[4], &told[6]].map(fields),
            [
                "ann [0, 10] Main, row 1, seat 0; Main, row 2, seat 0 19000 KRW",
                "ann [10] Main, row 2, seat 0 7000 KRW",
                "ann [0] Main, row 1, seat 0 12000 KRW",
            ]
        );

        // Later readers get the same changes, although the order has changed and their cursor lies after its first events.
        house.server.kill9().await;
        house.server.restart().await;
        for (cursor, expected) in [("", &told[..]), (after_payment.as_str(), &told[3..])] {
            let mut stream =
                client(&house).read_changes(follow(cursor)).await.expect("a stream").into_inner();
            assert_eq!(take(&mut stream, expected.len()).await.0, expected);
        }
        let request = v1::ListHistoryRequest { parent: order.name, ..Default::default() };
        let history = client(&house).list_history(request).await.expect("a page").into_inner().changes;
        assert_eq!([&history[2], &history[4], &history[6]], [&told[2], &told[4], &told[6]]);
    }
}

/// Reads without following. Returns the types of what was told, and the error that ended it.
async fn read_all(mut stream: Streaming<v1::ReadChangesResponse>) -> (Vec<Type>, Option<Code>) {
    let mut told = Vec::new();
    loop {
        match timeout(PATIENCE, stream.message()).await.expect("it ends") {
            Ok(Some(message)) => {
                let decode = |change| v1::Change::decode(change).expect("a change").r#type();
                told.extend(message.changes.into_iter().map(decode));
            }
            ended => return (told, ended.err().map(|status| status.code())),
        }
    }
}

/// The server is this test's own: the transaction would hold up the readers of all others.
#[tokio::test]
async fn an_open_transaction_elsewhere_hides_nothing_that_was_acknowledged() {
    const WRITES: &str = "SELECT pg_current_xact_id(), pg_sleep(600)";
    const UNTIL_IT_WRITES: &str = "DO $$ BEGIN
        WHILE NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'PgSleep' AND backend_xid IS NOT NULL) LOOP
            PERFORM pg_stat_clear_snapshot();
        END LOOP;
    END $$";
    if skips_postgres().expect("tests are not left out in continuous integration") {
        return;
    }
    let postgres = TempPostgres::start_new().expect("PostgreSQL");
    let store = postgres.new_database().await.expect("a database");
    let elsewhere = postgres.new_database().await.expect("a database");
    let server = Options { store: Some(store.clone()), ..Options::default() };
    let house = House::build(Plan { server, ..Plan::default() }).await;
    let read = async || {
        let request = v1::ReadChangesRequest::default();
        client(&house).read_changes(request).await.expect("a stream").into_inner()
    };
    house.hold("ann", &[0]).await.expect("a free seat");
    let sell_meanwhile = async {
        postgres.execute(&store, UNTIL_IT_WRITES).await.expect("it has begun");
        house.hold("ben", &[1]).await.expect("a free seat");
        assert_eq!(read_all(read().await).await, (vec![Type::Held], Some(Code::Unavailable)));
        let waiting = read().await;
        postgres.cut_connections(&elsewhere).await.expect("the transaction ends");
        assert_eq!(read_all(waiting).await, (vec![Type::Held; 2], None));
    };
    let (ended, ()) = tokio::join!(postgres.execute(&elsewhere, WRITES), sell_meanwhile);
    ended.expect_err("it was cut off");
}

/// They are in no journal, and come in the same stream.
/// A server to which the database moves would give the numbers of those transactions to changes, and the reader would miss these.
#[tokio::test]
async fn a_cursor_of_now_does_not_move_with_transactions_of_others() {
    let Some(server) = Options::on_postgres().await else { return };
    let house = House::build(Plan { server, ..Plan::default() }).await;
    house.hold("ann", &[0]).await.expect("a free seat");
    let cursor_of_now = async || {
        let mut stream = client(&house).read_changes(follow("now")).await.expect("a stream").into_inner();
        stream.message().await.expect("the stream goes on").expect("a cursor comes first").cursor
    };
    let postgres = TempPostgres::shared().expect("it runs");
    eventually("it stays behind the last change", async || {
        let before = cursor_of_now().await;
        postgres.execute(&house.server.store(), "SELECT pg_current_xact_id()").await.expect("a number");
        (cursor_of_now().await == before).then_some(())
    })
    .await;
}

#[tokio::test]
async fn coupons_are_told_of_with_what_they_pay() {
    let house = House::open().await;
    let mut stream = client(&house).read_changes(follow("now")).await.expect("a stream").into_inner();
    let mut coupons = spring(&house, Discount::AmountMinor(1_000)).await;
    let coupon = issue(&mut coupons, "ann").await;
    let hold = house.hold("ann", &[0]).await.expect("a free seat");
    let request = pay(&hold, STALLS_MINOR - 1_000, &coupon, &payment_key());
    house.orders.clone().pay_hold(request).await.expect("it is paid");
    let (told, _) = take(&mut stream, 5).await;
    assert_eq!(types(&told), [Type::CouponIssued, Type::Held, Type::Paying, Type::Paid, Type::CouponUsed]);
    for change in [&told[0], &told[4]] {
        assert_eq!((&change.coupon, change.buyer_id.as_str()), (&coupon, "ann"));
        assert!(change.performance.is_empty() && change.expire_time.is_some(), "{change:?}");
    }
}

/// The stream of who does not read is not polled, whatever it is waiting for.
#[tokio::test]
async fn who_does_not_read_stops_neither_the_sale_nor_other_readers() {
    let house = House::open().await;
    let mut slow = ChangesClient::new(house.connect(100).await);
    let _unread = slow.read_changes(follow("")).await.expect("a stream");
    let mut others = client(&house).read_changes(follow("")).await.expect("a stream").into_inner();
    for seat in 0..SEATS {
        house.hold(&format!("buyer-{seat}"), &[seat]).await.expect("a free seat");
        take(&mut others, 1).await;
    }
}

#[tokio::test]
async fn what_waits_for_who_does_not_read_is_memory_of_clients() {
    /// What a stream takes for which nothing waits.
    const STREAM_BYTES: f64 = 8_192.0;
    let house = House::open().await;
    let mut slow = ChangesClient::new(house.connect(100).await);
    let unread = slow.read_changes(follow("")).await.expect("a stream");
    let mut others = client(&house).read_changes(follow("now")).await.expect("a stream").into_inner();
    for seat in 0..SEATS {
        house.hold(&format!("buyer-{seat}"), &[seat]).await.expect("a free seat");
        take(&mut others, 1).await;
    }
    drop(others);
    let taken = async || house.metric("earlybird_client_memory_bytes").await;
    eventually("one stream is left, with what waits", async || {
        (STREAM_BYTES + 1.0..2.0 * STREAM_BYTES).contains(&taken().await).then_some(())
    })
    .await;
    drop(unread);
    eventually("nothing waits", async || (taken().await < 1.0).then_some(())).await;
}

#[tokio::test]
async fn a_wrong_question_about_changes_names_the_field() {
    let (house, another) = (House::open().await, House::open().await);
    let (mut changes, mut others) = (client(&house), client(&another));
    for (house, buyer) in [(&house, "ann"), (&another, "ben")] {
        house.hold(buyer, &[0]).await.expect("a free seat");
    }
    let mut stream = changes.read_changes(follow("")).await.expect("a stream").into_inner();
    let (_, cursor) = take(&mut stream, 1).await;
    let unknown = v1::ReadChangesRequest { types: vec![99], ..Default::default() };
    let unnamed = v1::ReadChangesRequest { performances: vec!["carmen".into()], ..Default::default() };
    for (request, field) in [(follow("yesterday"), "cursor"), (unknown, "types"), (unnamed, "performances")] {
        let (status, reason, details) = failure(changes.read_changes(request).await);
        assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidField));
        assert_eq!(details.bad_request().expect("a field").field_violations[0].field, field);
    }
    let (status, reason, _) = failure(others.read_changes(follow(&cursor)).await);
    assert_eq!((status.code(), reason), (Code::InvalidArgument, Reason::InvalidField));
    assert!(status.message().contains("belongs to another database"), "{status}");
}

#[tokio::test]
async fn a_seat_an_order_and_a_buyer_have_a_history() {
    let house = House::open().await;
    let hold = house.hold("ann", &[0, 1]).await.expect("free seats");
    let order = house.pay(&hold).await.expect("it is paid");
    house.orders.clone().refund_order(refund(&order, &[0])).await.expect("it is paid");
    house.hold("ben", &[0]).await.expect("it is free again");

    let ask = |parent: &str, seat, buyer: &str| v1::ListHistoryRequest {
        parent: parent.into(),
        seat,
        buyer_id: buyer.into(),
        ..Default::default()
    };
    let mut changes = client(&house);
    let mut of_seat = ask(NAME, Some(0), "");
    let all = changes.list_history(of_seat.clone()).await.expect("a page").into_inner();
    let expected = [Type::Held, Type::Paying, Type::Paid, Type::Refunding, Type::Refunded, Type::Held];
    assert_eq!((types(&all.changes), all.next_page_token.as_str()), (expected.to_vec(), ""));
    let buyers: Vec<&str> = all.changes.iter().map(|change| change.buyer_id.as_str()).collect();
    assert_eq!(buyers, ["ann", "ann", "ann", "ann", "ann", "ben"]);
    let mut paged = Vec::new();
    of_seat.page_size = 4;
    loop {
        let page = changes.list_history(of_seat.clone()).await.expect("a page").into_inner();
        paged.extend(page.changes);
        of_seat.page_token = page.next_page_token;
        if of_seat.page_token.is_empty() {
            break;
        }
    }
    assert_eq!(paged, all.changes);

    for (request, count) in
        [(ask(&order.name, None, ""), 5), (ask(NAME, None, "ben"), 1), (ask(NAME, Some(9), ""), 0)]
    {
        let page = changes.list_history(request).await.expect("a page").into_inner();
        assert_eq!(page.changes.len(), count, "{page:?}");
    }
    for (request, expected) in [
        (ask(NAME, None, ""), Reason::InvalidField),
        (ask(NAME, Some(0), "ann"), Reason::InvalidField),
        (ask(NAME, Some(SEATS), ""), Reason::InvalidField),
        (ask(&order.name, Some(0), ""), Reason::InvalidField),
        (ask("performances/faust", Some(0), ""), Reason::PerformanceNotFound),
        (ask("performances/carmen/orders/9", None, ""), Reason::OrderNotFound),
    ] {
        let (status, reason, _) = failure(changes.list_history(request).await);
        assert_eq!(reason, expected, "{status}");
    }
}
