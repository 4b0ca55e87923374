//! The rules that every method for dates shares: one date for each hall and start, postponements, and safe terms.

use earlybird_proto::v1::{self, catalog_client::CatalogClient};
use serde_json::{Value, json};
use tonic::{Code, Status};

use super::house::*;
use crate::released::calls::{call, try_call};

const FRIDAY: &str = "2100-01-01T19:30:00Z";
const SATURDAY: &str = "2100-01-02T19:30:00Z";
const SUNDAY: &str = "2100-01-03T19:30:00Z";

/// The terms of a date at the house's hall, with these fields replaced.
fn describe_date(fields: &Value) -> Value {
    let mut terms = json!({
        "display_name": "Aida", "venue": "venues/opera", "currency_code": "KRW",
        "prices": [{"category": "Stalls", "amount_minor": 100}, {"category": "Circle", "amount_minor": 100}],
        "phases": [{"kind": "GENERAL", "open_time": "2020-01-01T00:00:00Z", "close_time": "2099-01-01T00:00:00Z"}],
    });
    for (name, value) in fields.as_object().expect("an object") {
        terms[name] = value.clone();
    }
    terms
}

async fn create(house: &House, id: &str, fields: Value) -> Result<Value, Status> {
    let request = json!({"performance_id": id, "performance": describe_date(&fields)});
    try_call(&house.server, "Catalog/CreatePerformance", request).await
}

fn describe_update(id: &str, mask: &str, mut fields: Value) -> Value {
    fields["name"] = json!(format!("performances/{id}"));
    json!({"performance": fields, "update_mask": mask})
}

async fn update(house: &House, id: &str, mask: &str, fields: Value) -> Result<Value, Status> {
    try_call(&house.server, "Admin/UpdatePerformance", describe_update(id, mask, fields)).await
}

/// Calls `CopyPerformance` or `PostponePerformance`.
async fn send_start(house: &House, method: &str, id: &str, start: &str) -> Result<Value, Status> {
    let request = json!({"name": format!("performances/{id}"), "start_time": start});
    try_call(&house.server, &format!("Admin/{method}"), request).await
}

#[track_caller]
fn assert_refused(outcome: Result<Value, Status>, expected: &str) {
    let status = outcome.expect_err(expected);
    assert!(status.code() == Code::InvalidArgument && status.message().starts_with(expected), "{status:?}");
}

#[tokio::test]
async fn no_date_gets_the_hall_and_start_of_another() {
    let house = House::open().await;
    create(&house, "aida", json!({"start_time": FRIDAY})).await.unwrap();
    create(&house, "tosca", json!({"display_name": "Tosca", "start_time": SATURDAY, "draft": true}))
        .await
        .unwrap();

    let taken = "start_time: performances/tosca has this hall and start";
    for method in ["CopyPerformance", "PostponePerformance"] {
        assert_refused(send_start(&house, method, "aida", SATURDAY).await, taken);
    }
    for method in ["Admin/UpdatePerformance", "Catalog/ValidatePerformance"] {
        let request = describe_update("aida", "startTime", json!({"start_time": SATURDAY}));
        assert_refused(try_call(&house.server, method, request).await, &format!("performance.{taken}"));
    }

    // The start counts that a date has now, and not the one in its id.
    send_start(&house, "PostponePerformance", "tosca", SUNDAY).await.unwrap();
    assert_refused(send_start(&house, "CopyPerformance", "aida", SUNDAY).await, taken);
    send_start(&house, "CopyPerformance", "aida", SATURDAY).await.expect("Tosca has left");
    call(&house.server, "Admin/CancelPerformance", json!({"name": "performances/tosca"})).await;
    send_start(&house, "PostponePerformance", "aida", SUNDAY).await.expect("Tosca is cancelled");

    create(&house, "aida-circle", json!({"start_time": SUNDAY})).await.expect("a backend may split a hall");
    let renamed = json!({"display_name": "Aida, upstairs", "start_time": SUNDAY});
    update(&house, "aida-circle", "displayName,startTime", renamed).await.expect("its start stays");
}

#[tokio::test]
async fn of_dates_that_race_for_a_start_one_gets_it() {
    let house = House::open().await;
    for (id, start) in [("aida", FRIDAY), ("tosca", SATURDAY)] {
        create(&house, id, json!({"start_time": start})).await.unwrap();
    }
    for day in 10..20 {
        let start = format!("2100-01-{day}T19:30:00Z");
        let outcomes = tokio::join!(
            send_start(&house, "PostponePerformance", "aida", &start),
            send_start(&house, "CopyPerformance", "tosca", &start),
            update(&house, "carmen", "startTime", json!({"start_time": start})),
        );
        let refusals: Vec<Status> = <[_; 3]>::from(outcomes).into_iter().filter_map(Result::err).collect();
        let is_expected =
            |status: &Status| matches!(status.code(), Code::InvalidArgument | Code::ResourceExhausted);
        assert!(refusals.len() == 2 && refusals.iter().all(is_expected), "{refusals:?}");
    }
}

#[tokio::test]
async fn new_start_of_a_sold_date_is_a_postponement_unless_it_is_a_correction() {
    let house = House::open().await;
    let terms = json!({"start_time": SUNDAY, "refund_policy": {"buyers_forbidden": true}});
    update(&house, "carmen", "startTime,refundPolicy", terms).await.unwrap();
    let unsold = update(&house, "carmen", "startTime", json!({"start_time": FRIDAY})).await.unwrap();
    assert_eq!(unsold["former_starts"], json!([]));
    let order = house.pay(&house.hold("ann", &[0]).await.unwrap()).await.unwrap();
    let quote = async || {
        try_call(&house.server, "Orders/QuoteRefund", json!({"name": order.name, "buyer_id": "ann"})).await
    };
    let correct = async |fields| {
        let mut request = describe_update("carmen", "startTime", fields);
        request["correction"] = json!(true);
        call(&house.server, "Admin/UpdatePerformance", request).await
    };

    for impossible in [json!({}), json!({"start_time": "2021-01-01T00:00:00Z"})] {
        let outcome = update(&house, "carmen", "startTime", impossible).await;
        assert_refused(outcome, "performance.start_time: must be in the future, because the date has buyers");
    }
    let corrected = correct(json!({"start_time": SATURDAY})).await;
    assert_eq!(corrected["former_starts"][0]["full_refund_close_time"], Value::Null);
    quote().await.expect_err("a correction opens no refunds");

    let moved = json!({"display_name": "Carmen on Sunday", "start_time": SUNDAY});
    let postponed = update(&house, "carmen", "displayName,startTime", moved).await.unwrap();
    assert_eq!((&postponed["etag"], &postponed["display_name"]), (&json!("4"), &json!("Carmen on Sunday")));
    assert!(postponed["former_starts"][1]["full_refund_close_time"].is_string(), "{postponed}");
    assert_eq!(quote().await.unwrap()["amount_minor"], STALLS_MINOR.to_string());
    assert_eq!(correct(json!({})).await["start_time"], Value::Null);
    let audit = call(&house.server, "Admin/AuditPerformance", json!({"name": NAME})).await;
    assert_eq!(audit["clean"], true, "{audit}");
}

#[tokio::test]
async fn unstated_terms_are_safe_and_stated_or_copied_ones_stay() {
    let house = House::open().await;
    let free = |name: &str| json!({"name": name, "prices": [{"category": "Stalls", "amount_minor": 0}]});
    let read_safety = |date: &Value| {
        let is_qualified = &date["refund_policy"]["remaining_seats_must_qualify"];
        json!([is_qualified, date["ticket_types"][0]["box_office_only"], date["return_policy"]])
    };
    let by_chance = json!({"rest_min": "60s", "rest_max": "600s", "draw": true});
    let unstated = json!({"ticket_types": [free("Carer")], "resale_policy": {}});
    assert_eq!(read_safety(&create(&house, "safe", unstated).await.unwrap()), json!([true, true, by_chance]));

    let mut open = free("Carer");
    open["box_office_only"] = json!(false);
    let stated = json!({
        "start_time": FRIDAY, "ticket_types": [open], "resale_policy": {}, "return_policy": {},
        "refund_policy": {"remaining_seats_must_qualify": false},
    });
    let created = create(&house, "aida", stated).await.unwrap();
    let copy = send_start(&house, "CopyPerformance", "aida", SATURDAY).await.unwrap();
    let added =
        json!({"ticket_types": [free("Carer"), free("Press")], "resale_policy": {"fee_basis_points": 1}});
    let updated = update(&house, "aida", "ticketTypes,resalePolicy", added).await.unwrap();
    for date in [&created, &copy, &updated] {
        assert_eq!(read_safety(date), json!([false, false, null]));
    }
    assert_eq!(updated["ticket_types"][1]["box_office_only"], true);

    let with_resale = update(&house, "carmen", "resalePolicy", json!({"resale_policy": {}})).await.unwrap();
    assert_eq!(with_resale["return_policy"], by_chance);
}

#[tokio::test]
async fn update_turns_off_no_safe_term_that_it_leaves_unset() {
    let house = House::open().await;
    let priced = |name: &str, amount: i64| {
        let price = json!({"category": "Stalls", "amount_minor": amount});
        json!({"name": name, "prices": [price]})
    };
    let terms = json!({"ticket_types": [priced("Carer", 0), priced("Child", 500)]});
    create(&house, "aida", terms).await.unwrap();
    for policy in [json!({"fee_basis_points": 500}), Value::Null] {
        let terms =
            json!({"refund_policy": policy, "ticket_types": [priced("Carer", 0), priced("Child", 0)]});
        let updated = update(&house, "aida", "refundPolicy,ticketTypes", terms).await.unwrap();
        assert_eq!(updated["refund_policy"]["remaining_seats_must_qualify"], true);
        assert_eq!([0, 1].map(|index| &updated["ticket_types"][index]["box_office_only"]), [true, true]);
    }
    let terms = json!({"refund_policy": {"remaining_seats_must_qualify": false}});
    let updated = update(&house, "aida", "refundPolicy", terms).await.unwrap();
    assert_eq!(updated["refund_policy"]["remaining_seats_must_qualify"], false);
}

#[tokio::test]
async fn date_that_nobody_could_pay_needs_the_own_payment_service() {
    let mut house = House::open().await;
    let refusal = "performance.currency_code: the payment provider charges only KRW, USD, JPY";
    assert_refused(create(&house, "paid", json!({"currency_code": "EUR"})).await, refusal);
    let prices = json!([{"category": "Stalls"}, {"category": "Circle"}]);
    create(&house, "free", json!({"currency_code": "EUR", "prices": prices})).await.expect("nobody pays");
    assert_refused(update(&house, "free", "bookingFeeMinor", json!({"booking_fee_minor": 1})).await, refusal);

    house.server.set_variable("EARLYBIRD_PAYMENTS__OWN_SERVICE", "true");
    let house = house.kill_and_restart().await;
    create(&house, "paid", json!({"currency_code": "EUR"})).await.expect("the own service takes euros");
}

#[tokio::test]
async fn time_zone_that_shifts_a_coming_start_needs_a_decision() {
    let house = House::open().await;
    let set_zone = async |zone: &str, decision: &str| {
        let venue = json!({"name": "venues/opera", "time_zone": zone});
        let request = json!({"venue": venue, "update_mask": "timeZone", "zone_change": decision});
        try_call(&house.server, "Catalog/UpdateVenue", request).await
    };
    let (undecided, question) = ("ZONE_CHANGE_UNSPECIFIED", "zone_change: must be set");
    update(&house, "carmen", "startTime", json!({"start_time": FRIDAY})).await.unwrap();
    set_zone("Europe/Berlin", undecided).await.expect("it is the first, and nothing is sold");
    set_zone("Europe/Paris", undecided).await.expect("its clocks are the same");
    assert_refused(set_zone("Asia/Seoul", undecided).await, question);
    assert_refused(set_zone("Asia/Seoul", "KEEP_LOCAL_TIMES").await, "zone_change: must be KEEP_INSTANTS");
    set_zone("", "KEEP_INSTANTS").await.unwrap();

    house.pay(&house.hold("ann", &[0]).await.unwrap()).await.unwrap();
    assert_refused(set_zone("Asia/Seoul", undecided).await, question);
}

#[tokio::test]
async fn hall_without_a_time_zone_has_the_sellers() {
    let house = House::open().await;
    let seller = json!({"seller": {"time_zone": "Europe/London"}, "update_mask": "timeZone"});
    call(&house.server, "Catalog/UpdateSeller", seller).await;
    let policy = json!({"close_before_start": {"days": 1, "time": "17:00"}});
    let date =
        create(&house, "aida", json!({"start_time": "2100-07-02T18:30:00Z", "refund_policy": policy})).await;
    assert_eq!(date.unwrap()["refund_policy"]["close_time"], "2100-07-01T16:00:00Z");
    let request = json!({"performance": "performances/aida", "with_rows": true});
    assert_eq!(call(&house.server, "CheckIns/GetScannerTable", request).await["time_zone"], "Europe/London");
}

#[tokio::test]
async fn seat_notes_are_checked_stored_and_copied() {
    let house = House::open().await;
    let set_notes = async |notes: Value| {
        update(&house, "carmen", "startTime,seatNotes", json!({"start_time": FRIDAY, "seat_notes": notes}))
            .await
    };
    let note = |seats: &[u32], text: &str| json!({"seats": seats, "text": text});
    for (wrong, expected) in [
        (json!([note(&[SEATS], "Pillar")]), "[0].seats: there is no seat 20"),
        (json!([note(&[], "Pillar")]), "[0].seats: must name a seat"),
        (json!([note(&[1], "Pillar"), note(&[1], "Rail")]), "[1].seats: seat 1 has a note already"),
        (json!([note(&[1], "Two\nlines")]), "[0].text: must have 1 to 200 characters"),
        (json!(vec![note(&[1], "Pillar"); 51]), ": must have at most 50 notes"),
    ] {
        assert_refused(set_notes(wrong).await, &format!("performance.seat_notes{expected}"));
    }
    set_notes(json!([note(&[3, 1], "Restricted view")])).await.unwrap();

    let house = house.kill_and_restart().await;
    let stored = call(&house.server, "Catalog/GetPerformance", json!({"name": NAME})).await;
    let copy = send_start(&house, "CopyPerformance", "carmen", SATURDAY).await.unwrap();
    for date in [stored, copy] {
        assert_eq!(date["seat_notes"], json!([note(&[1, 3], "Restricted view")]));
    }
}

#[tokio::test]
async fn plan_with_equal_labels_is_refused() {
    let house = House::open().await;
    let row = json!({"row_number": "A", "seats": [{"seat_number": "1", "position": {"x": 0, "y": 0}}]});
    let request = v1::ImportVenueRequest {
        venue_id: "twins".into(),
        seating_plan: json!({"zones": [{"name": "Stalls", "rows": [row, row]}]}).to_string().into(),
        request_id: request_id(),
        ..Default::default()
    };
    let outcome = CatalogClient::new(house.server.channel()).import_venue(request).await;
    assert_refused(outcome.map(|_| Value::Null), "seating_plan: several seats have zone");
}
