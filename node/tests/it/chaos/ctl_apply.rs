//! `earlybirdctl apply` validates a whole sale file, with a real node, before it changes anything.

use earlybird_proto::v1;
use earlybird_proto::v1::admin_client::AdminClient;
use earlybird_proto::v1::shows_client::ShowsClient;
use uuid::Uuid;

use super::ctl_office::{CLUB, CREATED, Office, UNCHANGED};

#[tokio::test]
async fn example_of_the_manual_is_applied_once() {
    let office = Office::open().await;
    let typed = [
        ("\"VIP\"", "\" vip\""),
        ("\"club.json\"\n", "\"club.json\"\nfront = { x = 0, y = 0 }\nwheelchair_categories = [\"a\"]\n"),
    ];
    let said =
        office.succeed(&typed, "--dry-run", "Dry run; would create 1 venue, 3 performances, 1 show.").await;
    assert!(said.contains("The front of venues/early-bird-club is the point (0, 0)"), "{said}");
    office.succeed(&typed, "--yes", CREATED).await;
    office.succeed(&typed, "--yes", UNCHANGED).await;
    let matinee = office.performance("carmen-20270502-1400").await;
    assert_eq!(matinee.phases[0].close_time, matinee.start_time);
    assert_eq!(matinee.refund_policy.expect("a policy").steps.len(), 6);
    assert_eq!(office.performance("carmen-gala").await.booking_fee_minor, 2_000);

    // Another refund table replaces the steps of the first, and a moved date takes the end of its sale along.
    office.write("flat.toml", "fee_basis_points = 500\n");
    let edits = [("refunds-korea.json", "flat.toml"), ("2027-05-02 19:30", "2027-04-20 19:30")];
    office.succeed(&edits, "--yes", "Applied; updated 3 performances; unchanged: 1 venue, 1 show.").await;
    office.succeed(&edits, "--yes", UNCHANGED).await;
    let gala = office.performance("carmen-gala").await;
    let policy = gala.refund_policy.expect("a policy");
    assert_eq!(
        (policy.steps.len(), policy.close_time, gala.phases[0].close_time),
        (0, gala.start_time, gala.start_time)
    );
}

#[tokio::test]
async fn all_errors_are_listed_and_nothing_is_changed() {
    let office = Office::open().await;
    let edits = [
        ("\"KRW\"", "\"won\""),
        ("\"R\"", "\"Q\""),
        ("title = \"Carmen\"", "title = \"\""),
        ("\"club.json\"\n\n", "\"club.json\"\nfront = \"Moon\"\n"),
        ("2027-05-02 14:00", "2027-03-02 14:00"),
        ("2_000", "20.00"),
    ];
    let causes = [
        ("KRW", "ISO 4217"),
        ("\"R\"", "unknown category \"Q\""),
        ("prices = [", "no price for category \"R\""),
        ("title", "title: "),
        ("phases", "must be after open_time (in carmen-20270302-1400)"),
        ("2_000", "a whole number of minor units"),
    ];
    office.refuse(&[&edits[..3], &edits[4..]].concat(), 2, &causes).await;
    office.refuse(&edits[..2], 1, &causes[..3]).await;
    let (_, said) = office.apply(&edits[3..4], "--dry-run").await;
    assert!(said.contains("sale.toml:5: front: no area has the text \"Moon\""), "{said}");
    office
        .refuse(&[("time_zone", "display_name = \"\"\ntime_zone")], 1, &[("time_zone", "display_name: ")])
        .await;
    // A plan that cannot be imported does not hide the other errors.
    office.write("club.json", "{");
    office.refuse(&edits[..1], 1, &[causes[0], ("seating_plan", "not JSON")]).await;
    assert_eq!(office.list_venues().await, []);
}

#[tokio::test]
async fn changes_that_a_node_would_refuse_are_refused_first() {
    let office = Office::open().await;
    office.succeed(&[], "--yes", CREATED).await;
    let channel = office.server.channel();
    let request_id = || Uuid::new_v4().to_string();
    let delete =
        v1::DeleteShowRequest { name: "shows/carmen".into(), request_id: request_id(), ..Default::default() };
    ShowsClient::new(channel.clone()).delete_show(delete).await.expect("it is deleted");
    let delete =
        v1::DeletePerformanceRequest { name: "performances/carmen-gala".into(), request_id: request_id() };
    AdminClient::new(channel).delete_performance(delete).await.expect("it is deleted");

    let causes = [("id = \"carmen\"", "a deleted show"), ("seating_plan", "no area has the text")];
    let edits = [
        ("90_000", "95_000"),
        (
            "time_zone = \"Asia/Seoul\"\nseating_plan = \"club.json\"",
            "time_zone = \"Asia/Seoul\"\nfront = \"Moon\"",
        ),
    ];
    office.refuse(&edits, 1, &causes).await;
    assert_eq!(office.performance("carmen-20270502-1400").await.prices[0].amount_minor, 90_000);
}

#[tokio::test]
async fn edited_seating_plan_is_refused() {
    let office = Office::open().await;
    office.succeed(&[], "--yes", CREATED).await;
    let plan: serde_json::Value = serde_json::from_str(CLUB).expect("JSON");
    office.write("club.json", &format!("\u{feff}{plan:#}"));
    office.succeed(&[], "--yes", UNCHANGED).await;
    for (field, value, cause) in [
        ("category", serde_json::json!("A"), "has the category \"A\" instead of"),
        ("position", serde_json::json!({"x": -7, "y": 3}), "has another position"),
    ] {
        let mut edited = plan.clone();
        edited["zones"][0]["rows"][0]["seats"][0][field] = value;
        office.write("club.json", &edited.to_string());
        office.refuse(&[], 1, &[("seating_plan", cause)]).await;
    }
    let mut with_front = plan.clone();
    with_front["front"] = serde_json::json!({"x": 0, "y": 900});
    office.write("club.json", &with_front.to_string());
    assert!(office.succeed(&[], "--yes", UNCHANGED).await.contains("names another front than the venue has"));
    office
        .refuse(&[("\"club.json\"", "\"plans\\new.json\"")], 2, &[("seating_plan", "in single quotes")])
        .await;
    std::fs::remove_file(office.folder.path().join("club.json")).expect("it is removed");
    assert!(office.succeed(&[], "--yes", UNCHANGED).await.contains("was not compared"));
}

#[tokio::test]
async fn cancelled_date_is_skipped() {
    let office = Office::open().await;
    office.succeed(&[], "--yes", CREATED).await;
    office.command("cancel carmen-gala --reason illness --yes").await;
    assert!(!office.succeed(&[], "--yes", UNCHANGED).await.contains("skipped"));
    let dearer = [("90_000", "95_000")];
    let updated = "Applied; updated 2 performances; unchanged: 1 venue, 1 performance, 1 show.";
    for summary in [updated, UNCHANGED] {
        let said = office.succeed(&dearer, "--yes", summary).await;
        assert!(
            said.contains("performances/carmen-gala: is cancelled and cannot change, so it is skipped"),
            "{said}"
        );
    }
    assert_eq!(office.performance("carmen-gala").await.prices[0].amount_minor, 90_000);
    assert_eq!(office.performance("carmen-20270502-1400").await.prices[0].amount_minor, 95_000);
}

#[tokio::test]
async fn closing_times_that_the_file_states_stay_when_a_date_moves() {
    let office = Office::open().await;
    let fixed = [
        ("\"start\"", "2027-05-02 19:30"),
        ("\"refunds-korea.json\"", "{ close_time = '1day before start' }"),
    ];
    office.succeed(&fixed, "--yes", CREATED).await;
    let former_start = office.performance("carmen-gala").await.start_time;
    let moved = [&fixed[..], &[("start_time = 2027-05-02", "start_time = 2027-05-03")]].concat();
    let (_, said) = office.apply(&moved, "--yes").await;
    assert!(said.contains("its sale or its refunds still close at the same time"), "{said}");
    let gala = office.performance("carmen-gala").await;
    assert_eq!(
        [gala.phases[0].close_time, gala.refund_policy.expect("a policy").close_time],
        [former_start; 2]
    );
    office.succeed(&moved, "--yes", UNCHANGED).await;
}

#[tokio::test]
async fn shared_changes_are_shown_once_in_major_units() {
    let office = Office::open().await;
    let campaign =
        "[[campaigns]]\nid = 'spring'\namount_minor = 250\ncurrency_code = 'GBP'\nvalid_days = 9\n[show]";
    let pounds = [("KRW", "GBP"), ("[show]", campaign)];
    let rows = office.read_table(&pounds).await;
    for row in [
        "3 performances|prices VIP||900.00 GBP",
        "3 performances|phases GENERAL||open_time 2027-04-01 10:00, close_time start",
        "shows/carmen|dates||3 performances",
        "campaigns/spring|amount||2.50 GBP",
        "3 performances: carmen-20270501-1930, carmen-20270502-1400, carmen-gala",
    ] {
        assert!(rows.iter().any(|shown| shown == row), "{row}: {rows:#?}");
    }
    let own: Vec<&str> = rows.iter().filter_map(|row| row.strip_prefix("performances/")).collect();
    assert_eq!(
        own,
        [
            "carmen-20270501-1930|start_time||2027-05-01 19:30",
            "carmen-20270502-1400|start_time||2027-05-02 14:00",
            "carmen-gala|booking_fee||20.00 GBP",
            "carmen-gala|start_time||2027-05-02 19:30",
        ]
    );
    assert!(!rows.concat().contains("_minor"), "{rows:#?}");
}
