use super::*;

fn london() -> TimeZone {
    TimeZone::get("Europe/London").unwrap()
}

/// London's clocks go forward on 28 March 2027.
fn at(local: &str) -> Option<prost_types::Timestamp> {
    let time = london().to_timestamp(format!("2027-{local}").parse().unwrap()).unwrap();
    Some(timestamp(time.as_millisecond().cast_unsigned()))
}

fn relative(field: &str, days: i32, hours: i64) -> v1::RelativeTime {
    v1::RelativeTime { field: field.into(), days, offset: Some(duration(hours * 3_600_000)) }
}

fn apply(
    cause: MoveCause,
    before: &v1::Performance,
    mut terms: v1::Performance,
) -> Result<v1::Performance, String> {
    let (mut wrong, now) = (Violations::default(), Timestamp(unix_ms(&at("03-01 12:00").unwrap())));
    StartMove { cause, zone: &london(), now }.move_times(before, &mut terms, &mut wrong);
    wrong
        .into_result(earlybird_proto::Reason::InvalidPerformance)
        .map(|()| terms)
        .map_err(|status| status.message.into_owned())
}

fn create(relative_times: Vec<v1::RelativeTime>) -> Result<v1::Performance, String> {
    let (phases, allotments) = (vec![v1::SalePhase::default()], vec![v1::Allotment::default()]);
    apply(
        MoveCause::Copy,
        &Default::default(),
        v1::Performance {
            start_time: at("03-20 19:30"),
            phases,
            allotments,
            relative_times,
            ..Default::default()
        },
    )
}

fn evening() -> v1::Performance {
    create(vec![
        relative("phases[0].open_time", -30, 0),
        relative("phases[0].close_time", 0, 0),
        relative(REFUND_CLOSE, -1, 0),
        relative("allotments[0].open_time", 0, -10),
        relative("allotments[0].release_time", 0, -2),
    ])
    .unwrap()
}

fn move_to(cause: MoveCause, before: &v1::Performance, start: &str) -> v1::Performance {
    apply(cause, before, v1::Performance { start_time: at(start), ..before.clone() }).unwrap()
}

#[test]
fn times_keep_their_local_time_across_a_change_of_clocks() {
    let guessed = v1::Performance { relative_times: Vec::new(), ..evening() };
    let edit = MoveCause::Edit { has_buyers: true };
    for (cause, before) in [
        (edit, evening()),
        (MoveCause::Postponement, evening()),
        (MoveCause::Copy, evening()),
        (MoveCause::Postponement, guessed.clone()),
        (MoveCause::Copy, guessed),
    ] {
        for (day, eve) in [("03-28", "03-27"), ("03-10", "03-09")] {
            let moved = move_to(cause, &before, &format!("{day} 19:30"));
            assert_eq!(moved.phases[0].close_time, moved.start_time);
            assert_eq!(moved.refund_policy.unwrap().close_time, at(&format!("{eve} 19:30")));
            assert_eq!(
                [moved.allotments[0].open_time, moved.allotments[0].release_time],
                ["09:30", "17:30"].map(|time| at(&format!("{day} {time}")))
            );
        }
    }
}

#[test]
fn edit_of_terms_without_entries_moves_only_the_close_at_the_start() {
    let before = v1::Performance { relative_times: Vec::new(), ..evening() };
    let moved = move_to(MoveCause::Edit { has_buyers: false }, &before, "03-27 19:30");
    assert_eq!(
        (moved.phases[0].close_time, moved.allotments, moved.refund_policy),
        (at("03-27 19:30"), before.allotments, before.refund_policy)
    );
}

#[test]
fn open_sale_stays_open_and_a_copy_opens_at_its_own_time() {
    let opening = |cause| move_to(cause, &evening(), "05-31 19:30").phases[0].open_time;
    assert_eq!(
        [MoveCause::Postponement, MoveCause::Copy].map(opening),
        [at("02-18 19:30"), at("05-01 19:30")]
    );
}

#[test]
fn close_on_the_eve_keeps_its_time_of_day_when_the_clocks_change() {
    for ([start, close], [new_start, new_close]) in [
        (["03-20 19:30", "03-19 23:59"], ["03-28 19:30", "03-27 23:59"]),
        (["03-28 19:30", "03-27 23:59"], ["04-02 19:30", "04-01 23:59"]),
        (["03-20 19:30", "03-19 23:59"], ["10-31 19:30", "10-30 23:59"]),
        // Two hours before the start stay two hours, although one of them is missing on the clocks.
        (["03-20 03:30", "03-20 01:30"], ["03-28 03:30", "03-28 00:30"]),
    ] {
        let phase =
            v1::SalePhase { open_time: at("03-01 10:00"), close_time: at(close), ..Default::default() };
        let before = v1::Performance { start_time: at(start), phases: vec![phase], ..Default::default() };
        for cause in [MoveCause::Copy, MoveCause::Postponement] {
            assert_eq!(move_to(cause, &before, new_start).phases[0].close_time, at(new_close), "{new_start}");
        }
    }
}

#[test]
fn entry_follows_its_time_to_another_position_and_ends_with_another_value() {
    let mut terms = evening();
    terms.allotments.insert(0, v1::Allotment::default());
    terms.allotments[1].open_time = at("03-05 10:00");
    let fields: Vec<String> = carry_over(&evening(), &terms).into_iter().map(|entry| entry.field).collect();
    assert_eq!(
        fields,
        [REFUND_CLOSE, "phases[0].open_time", "phases[0].close_time", "allotments[1].release_time"]
    );
}

#[test]
fn wrong_entries_are_named() {
    for (entries, cause) in [
        (vec![relative("phases[1].open_time", 0, 0)], "must be a time of"),
        (vec![relative(REFUND_CLOSE, i32::MIN, 0)], "out of range"),
        (vec![relative(REFUND_CLOSE, 0, 0); 2], "named twice"),
    ] {
        assert!(create(entries).unwrap_err().contains(cause), "{cause}");
    }
}

type Phases<'a> = &'a [(Kind, u64, u64)];

const HOUR_MS: u64 = 3_600_000;

fn at_hour(hour: u64) -> Option<prost_types::Timestamp> {
    Some(timestamp(hour * HOUR_MS))
}

/// Moves a start at hour 1,000 to hour 2,000, at hour 500.
fn postpone(mut terms: v1::Performance) -> v1::Performance {
    let before = v1::Performance { start_time: at_hour(1_000), ..terms.clone() };
    terms.start_time = at_hour(2_000);
    StartMove { cause: MoveCause::Postponement, zone: &TimeZone::UTC, now: Timestamp(500 * HOUR_MS) }
        .move_times(&before, &mut terms, &mut Violations::default());
    terms
}

#[test]
fn end_of_the_sale_and_a_sale_at_the_door_move_and_openings_stay() {
    use Kind::{General, Presale};
    let phase = |&(kind, opens, closes): &(Kind, u64, u64)| v1::SalePhase {
        kind: kind.into(),
        open_time: at_hour(opens),
        close_time: at_hour(closes),
        ..Default::default()
    };
    let cases: [[Phases<'_>; 2]; 5] = [
        [&[(General, 990, 999)], &[(General, 990, 1_999)]],
        [&[(Presale, 980, 990), (General, 990, 1_000)], &[(Presale, 980, 990), (General, 990, 2_000)]],
        [&[(General, 1, 998), (General, 999, 1_001)], &[(General, 1, 1_998), (General, 1_999, 2_001)]],
        [&[(General, 1, 600), (General, 600, 900)], &[(General, 1, 600), (General, 600, 1_900)]],
        [
            &[(Presale, 1, 9), (General, 9, 999), (General, 999, 1_000)],
            &[(Presale, 1, 9), (General, 9, 1_999), (General, 1_999, 2_000)],
        ],
    ];
    for [before, after] in cases {
        let moved =
            postpone(v1::Performance { phases: before.iter().map(phase).collect(), ..Default::default() });
        assert_eq!(moved.phases, after.iter().map(phase).collect::<Vec<_>>(), "{before:?}");
    }
}

#[test]
fn releases_to_come_and_the_close_of_refunds_move() {
    let allotment =
        |release_time| v1::Allotment { open_time: at_hour(100), release_time, ..Default::default() };
    let terms = |hour: u64| v1::Performance {
        allotments: vec![allotment(at_hour(400)), allotment(at_hour(hour - 1)), allotment(None)],
        companion_release_time: at_hour(hour - 48),
        refund_policy: Some(v1::RefundPolicy { close_time: at_hour(hour - 24), ..Default::default() }),
        start_time: at_hour(hour),
        ..Default::default()
    };
    assert_eq!(postpone(terms(1_000)), terms(2_000));
}
