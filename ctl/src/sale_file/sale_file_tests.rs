//! Files in, messages or sentences with lines out.

use earlybird_proto::v1;
use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::v1::sale_phase::Kind::{General, Presale};
use earlybird_proto::v1::seat_price::Price;

use super::*;

const EXAMPLE: &str = include_str!("../../../venues/carmen.toml");

/// The beginning of a good file, of three lines.
const HALL: &str = "[venue]\nid = \"hall\"\ntime_zone = \"Asia/Seoul\"\n";

fn parse(text: &str) -> Result<SaleFile, String> {
    let file = SaleFile::parse("carmen.toml", text, None).map_err(|failure| failure.to_string())?;
    if file.faults.is_empty() { Ok(file) } else { Err(file.faults.to_string()) }
}

fn list_differences(before: &v1::Performance, after: &v1::Performance) -> Vec<FieldChange> {
    let zone = TimeZone::get("Asia/Seoul").expect("a zone");
    compare("Performance", [before, after], &Notation::Literal(&zone)).expect("both are performances")
}

/// The performances of a good file, by their ids.
fn performances(text: &str) -> Vec<(String, v1::Performance)> {
    let file = parse(text).expect("a good file");
    let read = |section: &Section| {
        let start_time = section.start.and_then(|start| at(&start.to_string()));
        let relative_times = section.list_relative_times(&file.zone);
        (
            section.id.clone(),
            v1::Performance { start_time, relative_times, ..section.to_message().expect("it fits") },
        )
    };
    file.performances.iter().map(read).collect()
}

fn at(time: &str) -> Option<prost_types::Timestamp> {
    let time: jiff::Timestamp = time.parse().expect("a time");
    Some(prost_types::Timestamp { seconds: time.as_second(), nanos: 0 })
}

#[test]
fn the_example_says_what_a_performance_is_to_be() {
    let file = parse(EXAMPLE).expect("a good file");
    let venue = file.venue.to_message::<v1::Venue>().expect("a venue");
    assert_eq!((file.venue.id.as_str(), venue.time_zone.as_str()), ("early-bird-club", "Asia/Seoul"));
    let show = file.show.as_ref().expect("a show");
    let shown = show.to_message::<v1::Show>().expect("a show");
    let running_time = Some(prost_types::Duration { seconds: 9_600, nanos: 0 });
    assert_eq!((show.id.as_str(), shown.age_min, shown.running_time), ("carmen", 8, running_time));
    let [premiere, second] = file.performances.as_slice() else { panic!("{:?}", file.performances) };
    assert_eq!([&premiere.id, &second.id], ["carmen-premiere", "carmen-second-night"]);
    let made = premiere.to_message::<v1::Performance>().expect("a performance");
    assert_eq!(made.start_time, at("2027-05-01T10:30:00Z"), "Seoul is nine hours ahead");
    let last = v1::Price { category: "A".into(), amount_minor: 40_000 };
    assert_eq!((made.prices.len(), made.prices.last()), (4, Some(&last)));
    let phases: Vec<_> = made.phases.iter().map(|phase| (phase.kind(), phase.waitlist_open)).collect();
    assert_eq!(phases, [(Presale, false), (General, true)]);
    assert_eq!(made.phases[0].grades, ["vip"]);
    let hold_ttl = made.limits.and_then(|limits| limits.hold_ttl);
    assert_eq!(hold_ttl, Some(prost_types::Duration { seconds: 420, nanos: 0 }));
    assert_eq!(made.refund_policy.and_then(|policy| policy.fee), Some(Fee::FeeBasisPoints(1_000)));
}

#[test]
fn default_time_zone_applies_only_to_a_file_without_one() {
    for (text, expected) in [("[venue]\nid = 'hall'\n", "Europe/London"), (HALL, "Asia/Seoul")] {
        let file = SaleFile::parse("carmen.toml", text, Some("Europe/London")).expect("a good file");
        assert_eq!(file.faults.list(), "");
        assert_eq!(file.zone.iana_name(), Some(expected));
        assert_eq!(file.venue.to_message::<v1::Venue>().expect("a venue").time_zone, expected);
    }
}

#[test]
fn what_is_wrong_is_told_with_its_line() {
    for (text, expected) in [
        ("[venue\n", "carmen.toml:1: "),
        ("[venue]\nid = \"hall\"\n", "carmen.toml:1: a time zone such as \"Asia/Seoul\" is needed"),
        (
            "[venue]\nid = \"hall\"\ntime_zone = \"Asia/Nowhere\"\n",
            "carmen.toml:3: a time zone such as \"Asia/Seoul\" is needed",
        ),
        (&format!("{HALL}[shop]\n"), "carmen.toml:4: there is no table `shop`: venue, show, performances"),
        (&format!("{HALL}[[performances]]\n"), "carmen.toml:4: an id is needed"),
    ] {
        let wrong = parse(text).expect_err(expected);
        assert!(wrong.starts_with(expected), "{wrong}");
    }
    for (line, expected) in [
        ("nmae = \"Carmen\"", "there is no field `nmae` here: display_name, venue, start_time"),
        ("name = \"Carmen\"", "there is no field `name` here: display_name, venue, start_time"),
        ("display_name = 7", "a text such as \"Carmen\" is needed"),
        ("start_time = 2027-05-01", "a day with its time, such as 2027-05-01 19:30, is needed"),
        ("deposit_ttl = \"soon\"", "a time such as \"10m\" or \"3days\" is needed"),
        ("limits = { seats_per_buyer_max = -1 }", "a whole number of 0 or more is needed"),
        ("phases = { kind = \"GENERAL\" }", "a list is needed"),
        ("phases = [{ kind = \"FRIENDS\" }]", "one of \"PRESALE\", \"GENERAL\" is needed"),
        ("refund_policy = 10", "a table such as { … } is needed"),
    ] {
        let wrong = parse(&format!("{HALL}[[performances]]\nid = \"carmen\"\n{line}\n")).expect_err(line);
        assert!(wrong.starts_with(&format!("carmen.toml:6: {expected}")), "{wrong}");
    }
}

/// The first step that fits counts, and a fee of 0 for each seat is not the same as none: the lower of two fees is kept.
#[test]
fn every_difference_between_steps_of_refunds_is_told() {
    let step = |fee_basis_points, fee_per_seat_minor| v1::RefundStep {
        fee_basis_points: Some(fee_basis_points),
        fee_per_seat_minor,
        ..Default::default()
    };
    let with = |steps: &[v1::RefundStep]| v1::Performance {
        refund_policy: Some(v1::RefundPolicy { steps: steps.into(), ..Default::default() }),
        ..Default::default()
    };
    let (tenth, fifth) = (step(1_000, None), step(2_000, None));
    let before = with(&[tenth, fifth]);
    let changed = |steps: &[v1::RefundStep]| -> Vec<(String, String)> {
        let changes = list_differences(&before, &with(steps));
        changes.into_iter().map(|change| (change.field, change.after)).collect()
    };
    assert!(changed(&[tenth, fifth]).is_empty());
    let told = |number: u32, after: &str| (format!("refund_policy.steps {number}"), after.to_owned());
    assert_eq!(
        changed(&[fifth, tenth]),
        [told(1, "fee_basis_points 2000"), told(2, "fee_basis_points 1000")]
    );
    let nothing = told(1, "fee_basis_points 1000, fee_per_seat_minor 0");
    assert_eq!(changed(&[step(1_000, Some(0)), fifth]), [nothing]);
}

/// One category is called as a part without a name is counted.
#[test]
fn prices_of_single_seats_are_told_beside_a_category_that_is_a_number() {
    let with = |amount_minor| {
        let price = |seat, price| v1::SeatPrice { seats: vec![seat], price: Some(price) };
        let seat_prices =
            vec![price(3, Price::AmountMinor(amount_minor)), price(4, Price::Category("1".to_owned()))];
        v1::Performance { seat_prices, ..Default::default() }
    };
    let changes = list_differences(&with(60_000), &with(50_000));
    let change = FieldChange {
        field: "seat_prices 1".to_owned(),
        before: "seats 3, amount_minor 60000".to_owned(),
        after: "seats 3, amount_minor 50000".to_owned(),
    };
    assert_eq!(changes, [change]);
}

#[test]
fn differences_are_told_by_their_fields() {
    let file = parse(EXAMPLE).expect("a good file");
    let section = &file.performances[0];
    let before = section.to_message::<v1::Performance>().expect("a performance");
    let mut after = before.clone();
    // Another order is no difference.
    after.prices.reverse();
    assert_eq!(list_differences(&before, &after), []);
    after.prices[0].amount_minor = 0;
    after.phases[1].open_time = at("2027-04-02T02:00:00Z");
    after.start_time = None;
    after.refund_policy = Some(v1::RefundPolicy {
        buyers_forbidden: true,
        remaining_seats_must_qualify: Some(true),
        ..Default::default()
    });
    let changes = list_differences(&before, &after);
    let told: Vec<[&str; 3]> =
        changes.iter().map(|change| [&*change.field, &*change.before, &*change.after]).collect();
    assert_eq!(
        told,
        [
            [
                "phases GENERAL",
                "open_time 2027-04-02T10:00:00, close_time 2027-05-01T19:30:00, waitlist_open true",
                "open_time 2027-04-02T11:00:00, close_time 2027-05-01T19:30:00, waitlist_open true",
            ],
            ["prices A", "amount_minor 40000", "amount_minor 0"],
            ["refund_policy.buyers_forbidden", "", "true"],
            ["refund_policy.close_time", "2027-04-30T17:00:00", ""],
            ["refund_policy.fee_basis_points", "1000", ""],
            ["start_time", "2027-05-01T19:30:00", ""],
        ]
    );
}

#[test]
fn all_errors_are_listed_once_with_their_lines_and_causes() {
    let lines = [
        ("id = \"Carmen 2\"", "write an id such as \"carmen-2\""),
        ("booking_fee_minor = 2.50", "a whole number of minor units"),
        ("ticket_types = [{ name = \"child\", prices = [{ category = \"R\" }] }]", "amount_minor is missing"),
        ("start_time = '2027-02-30 19:30'", "2027-02-30 19:30 is not a valid time: the day does not exist"),
        ("refund_policy = { fee_basis_points = 1, fee_per_seat_minor = 4 }", "exclude each other"),
        ("seat_prices = [{ seats = [1], category = \"R\", amount_minor = 4 }]", "exclude each other"),
        ("seating_plan = \"hall.json\"", "there is no field `seating_plan`"),
        ("\"\\u001b[2J\" = 1", "there is no field `\\u{1b}[2J`"),
    ];
    let text = lines.map(|(line, _)| line).join("\n");
    let wrong = parse(&format!("{HALL}[[performances]]\n{text}\n")).expect_err("every line is wrong");
    for (index, (told, (_, cause))) in wrong.lines().zip(lines).enumerate() {
        assert!(told.starts_with(&format!("carmen.toml:{}: ", index + 5)) && told.contains(cause), "{wrong}");
    }
    assert!(wrong.ends_with("\n8 errors; nothing was changed"), "{wrong}");
}

#[test]
fn broken_toml_is_refused_with_its_line_and_cause() {
    for (line, cause) in [
        ("currency_code = KRW", "must be quoted"),
        ("display_name = “Carmen”", "must be quoted"),
        ("prices = [{ amount_minor = 90,000 }]", "90000"),
        ("start_time = 2027-02-30 19:30", "invalid date"),
        ("draft = True", "expected `true`"),
        (r#"seating_plan = "plans\hall.json""#, r"'plans\hall.json'"),
        ("front = { x = 1 y = 2 }", "expected `,`"),
        ("id = 'barn'", "duplicate key"),
        ("capacity =\u{a0}1", r"capacity =\u{a0}1"),
    ] {
        let wrong = parse(&format!("{HALL}{line}\n")).expect_err(line);
        assert!(wrong.starts_with("carmen.toml:4: not valid TOML: ") && wrong.contains(cause), "{wrong}");
        assert!(wrong.ends_with("\n1 error; nothing was changed"), "{wrong}");
    }
}

#[test]
fn broken_structure_is_refused_with_advice() {
    for (text, expected) in [
        ("[[show]]\nid = \"a\"\n", "4: a file has one show"),
        ("[[defaults]]\n", "4: a table is needed"),
        ("[defaults]\nid = \"a\"\n", "5: id cannot have a default"),
        ("[[performances]]\nid = \"a\"\ndates = []\n", "6: a list of times is needed"),
        ("[show]\nid = \"a\"\nage_min = \"8\"\n", "remove the quotes"),
        ("[[performances]]\nid = \"a\"\n[[performances]]\nid = \"a\"\n", "7: the id \"a\" is used on line 5"),
        (
            "[[performances]]\nid = \"a\"\ndates = [\n2027-05-01 19:30,\n2027-05-01 19:30]\n",
            "8: the id \"a-20270501-1930\" is used on line 7",
        ),
        ("front = { x = 1 }\n", "4: y is missing"),
    ] {
        let wrong = parse(&format!("{HALL}{text}")).expect_err(text);
        assert!(wrong.contains(expected) && wrong.ends_with("\n1 error; nothing was changed"), "{wrong}");
    }
    assert_eq!(performances(&format!("{HALL}[performances]\nid = \"a\"\n"))[0].0, "a");
}

#[test]
fn times_are_read_on_the_venues_clocks() {
    let file = |time: &str| {
        format!(
            "{}[[performances]]\nid = \"a\"\nstart_time = {time} # x\n",
            HALL.replace("Asia/Seoul", "Europe/Berlin")
        )
    };
    for (typed, expected) in [
        ("2027-05-01 19:30", "2027-05-01T17:30:00Z"),
        ("2027-05-01T19:30", "2027-05-01T17:30:00Z"),
        ("\"2027-05-01 19:30:00\"", "2027-05-01T17:30:00Z"),
        ("'2027-5-1 9:30'", "2027-05-01T07:30:00Z"),
        ("2027-05-01 19:30+09:00", "2027-05-01T10:30:00Z"),
        // The clocks show it twice.
        ("2027-10-31T02:30:00", "2027-10-31T00:30:00Z"),
    ] {
        assert_eq!(performances(&file(typed))[0].1.start_time, at(expected), "{typed}");
    }
    let wrong = parse(&file("2027-03-28T02:30:00")).expect_err("the clocks skip it");
    assert!(
        wrong.starts_with("carmen.toml:6: 2027-03-28T02:30:00 does not exist in Europe/Berlin"),
        "{wrong}"
    );
    assert!(parse(&file("'01/05/2027 19:30'")).expect_err("ambiguous").contains("such as 2027-05-01 19:30"));
}

#[test]
fn unreachable_refund_step_is_refused() {
    for (first, second, is_refused) in [
        ("days_before_start_min = 1", "days_before_start_min = 10", true),
        ("days_before_start_min = 10", "days_before_start_min = 1", false),
        ("days_after_payment_max = 7", "days_after_payment_max = 0", true),
        ("days_after_payment_max = 7", "days_before_start_min = 10", false),
        ("fee_basis_points = 1", "days_after_payment_max = 7", true),
    ] {
        let text = format!(
            "{HALL}[[performances]]\nid = \"a\"\nrefund_policy.steps = [\n{{ {first} }},\n{{ {second} }}]\n"
        );
        let wrong = parse(&text).err().unwrap_or_default();
        assert_eq!(
            wrong.starts_with("carmen.toml:8: refund step 2 can never apply: step 1 on line 7"),
            is_refused,
            "{wrong}"
        );
    }
}

#[test]
fn dates_and_defaults_expand_to_what_the_long_form_says() {
    let short = r#"
        [defaults]
        limits = { hold_ttl = "7m", seats_per_buyer_max = 4 }
        refund_policy = { fee_basis_points = 1000 }
        phases = [{ kind = "general", open_time = "14days before start", close_time = "start" }]
        [[performances]]
        id = "a"
        limits.seats_per_buyer_max = 2
        dates = [
            2027-05-01 19:30,
            { start_time = 2027-05-02 14:00, id = "gala", refund_policy = { fee_per_seat_minor = 5 } },
        ]"#;
    let long = r#"
        [[performances]]
        id = "a-20270501-1930"
        start_time = 2027-05-01T19:30:00
        limits = { hold_ttl = "7m", seats_per_buyer_max = 2 }
        refund_policy = { fee_basis_points = 1000 }
        phases = [{ kind = "GENERAL", open_time = "2weeks before start", close_time = "start" }]
        [[performances]]
        id = "gala"
        start_time = 2027-05-02T14:00:00
        limits = { hold_ttl = "7m", seats_per_buyer_max = 2 }
        refund_policy = { fee_per_seat_minor = 5 }
        phases = [{ kind = "GENERAL", open_time = "2weeks before start", close_time = "start" }]"#;
    assert_eq!(performances(&format!("{HALL}{short}")), performances(&format!("{HALL}{long}")));
    let wrong = parse(&format!("{HALL}{}", short.replace("7m", "soon"))).expect_err("a default is wrong");
    assert!(wrong.starts_with("carmen.toml:6: ") && wrong.contains("\n1 error;"), "{wrong}");
}

#[test]
fn files_are_read_as_windows_editors_save_them() {
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::create_dir(folder.path().join("tables")).expect("a folder");
    let (path, table) = (folder.path().join("sale.toml"), folder.path().join("tables/fees"));
    let sale = format!(
        "{HALL}[[performances]]\nid = \"a\"\ndisplay_name = \"카르멘\"\nrefund_policy = 'tables\\fees'\n"
    );
    let encodings: [fn(&str) -> Vec<u8>; 3] = [
        |text| text.into(),
        |text| format!("\u{feff}{}", text.replace('\n', "\r\n")).into(),
        |text| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
    ];
    let step =
        v1::RefundStep { days_before_start_min: 3, fee_per_seat_minor: Some(40), ..Default::default() };
    for (encode, fees) in encodings.into_iter().zip([
        "{\"steps\": [{\"days_before_start_min\": 3, \"fee_per_seat_minor\": 40}]}",
        "{\"steps\": [{\"daysBeforeStartMin\": 3,\n\"feePerSeatMinor\": \"40\"}]}",
        "[[steps]]\ndays_before_start_min = 3\nfee_per_seat_minor = 40\n",
    ]) {
        std::fs::write(&path, encode(&sale)).expect("a file");
        std::fs::write(&table, encode(fees)).expect("a file");
        let file = SaleFile::read(&path, None).expect("a good file");
        assert_eq!(file.faults.list(), "");
        let read = file.performances[0].to_message::<v1::Performance>().expect("it fits");
        assert_eq!(
            (&*read.display_name, read.refund_policy.expect("a policy").steps),
            ("카르멘", vec![step])
        );
    }
    std::fs::write(&table, "{\n\"steps\": [\n{\"days\": 3}]}").expect("a file");
    let wrong = SaleFile::read(&path, None).expect("it can be read").faults.list();
    assert!(wrong.contains("tables/fees:3: there is no field `days`"), "{wrong}");
    std::fs::write(&path, b"# a\n# R\xbc\xae\n").expect("a file");
    let wrong = SaleFile::read(&path, None).expect_err("a legacy code page").to_string();
    assert!(wrong.ends_with("line 2 is not valid UTF-8; save the file as UTF-8"), "{wrong}");
}

#[test]
fn file_beyond_a_limit_is_refused() {
    let large = tempfile::NamedTempFile::new().expect("a file");
    large.as_file().set_len(FILE_BYTES_MAX + 1).expect("it grows");
    assert!(
        SaleFile::read(large.path(), None).expect_err("too large").to_string().contains("at most 16 MiB")
    );
    let run =
        |dates: usize| format!("{HALL}[[performances]]\nid = \"a\"\ndates = [{}]\n", "1,".repeat(dates));
    for (text, limit) in [
        (run(500_001), "more than 500000 values"),
        (
            (0..1_001).fold(HALL.to_owned(), |text, key| format!("{text}k{key} = 1\n")),
            "stopped after 1000 errors",
        ),
        ("k = 1\n".repeat(10_001), "more than 10000 keys"),
        (run(20_001), "more than 20000 performances"),
        (
            format!("{}[defaults]\nphases = [{}]\n", run(1_000), "1,".repeat(2_000)),
            "more than 2000000 values",
        ),
    ] {
        assert!(parse(&text).expect_err(limit).contains(limit));
    }
}
