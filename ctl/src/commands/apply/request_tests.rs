//! Files in, requests out.

use super::*;

fn parse(text: &str) -> SaleFile {
    let text = format!("venue = {{ id = 'hall', time_zone = 'Europe/Berlin' }}\n{text}");
    let file = SaleFile::parse("sale.toml", &text, None).expect("a file");
    assert_eq!(file.faults.list(), "");
    file
}

fn write(text: &str) -> ApplyShowRequest {
    write_request(&parse(text)).expect("a request")
}

fn list_paths(mask: Option<&FieldMask>) -> String {
    let mut paths = mask.expect("a mask").paths.clone();
    paths.sort_unstable();
    paths.join(" ")
}

#[test]
fn dates_with_the_same_terms_are_one_group() {
    let file = parse(
        "defaults = { display_name = 'Carmen', companion_release_time = '1day 2h before start' }
        [[performances]]
        id = 'a'
        dates = [
            2027-03-28 19:30,
            { start_time = 2027-05-02 19:30, id = 'own' },
            { start_time = 2027-05-03 19:30, booking_fee_minor = 5 },
        ]",
    );
    let groups = write_request(&file).unwrap().groups;
    let ids =
        |group: &DateGroup| Vec::from_iter(group.dates.iter().map(|it| (it.id.clone(), it.is_id_derived)));
    assert_eq!(ids(&groups[0]), [("a-20270328-1930".to_owned(), true), ("own".to_owned(), false)]);
    assert_eq!(ids(&groups[1]), [("a-20270503-1930".to_owned(), true)]);
    assert_eq!(list_paths(groups[0].stated.as_ref()), "companion_release_time display_name");
    let terms = groups[0].terms.as_ref().unwrap();
    let rule = &terms.relative_times[0];
    assert_eq!((terms.companion_release_time, rule.days, rule.offset.unwrap().seconds), (None, -1, -7_200));

    let origins = Origins::new(&file);
    assert_eq!(origins.find("groups[0].dates[1]")[0].id, "own");
    assert_eq!(
        ["groups[0]", "groups[2].dates[0]", "show", ""].map(|it| origins.find(it).len()),
        [2, 0, 0, 0]
    );
}

#[test]
fn month_before_the_start_is_counted_for_each_date() {
    let request = write(
        "[[performances]]
        id = 'a'
        companion_release_time = '1month before start'
        dates = [2027-03-10 19:30, 2027-04-10 19:30]",
    );
    let days = request.groups.iter().map(|group| group.terms.as_ref().unwrap().relative_times[0].days);
    assert_eq!(Vec::from_iter(days), [-28, -31]);
}

#[test]
fn tables_are_stated_key_by_key_unless_they_have_a_file() {
    let refunds = concat!(env!("CARGO_MANIFEST_DIR"), "/../venues/refunds-korea.json");
    for (line, expected) in [
        (
            "limits = { hold_ttl = '7m', seats_per_buyer_max = 4 }",
            "limits.hold_ttl limits.seats_per_buyer_max",
        ),
        ("refund_policy.close_before_start.days = 1", "refund_policy.close_before_start"),
        (&format!("refund_policy = '{refunds}'"), "refund_policy"),
        ("limits = {}\ntransfer_policy = {}\nallotments = []", "allotments transfer_policy"),
    ] {
        let request = write(&format!("[[performances]]\nid = 'a'\n{line}"));
        assert_eq!(list_paths(request.groups[0].stated.as_ref()), expected);
    }
}

#[test]
fn room_of_a_phase_overrides_that_of_its_performance() {
    let phases = "phases = [{ waiting_room = 'waitingRooms/fans' }, { waiting_room = '' }, {}]";
    for (lines, of_group, of_phases) in [
        ("", None, &[][..]),
        ("waiting_room = ''", Some(""), &[]),
        ("waiting_room = ' all '", Some("waitingRooms/all"), &[]),
        (phases, None, &["waitingRooms/fans", "", ""]),
        (&format!("{phases}\nwaiting_room = 'all'"), None, &["waitingRooms/fans", "", "waitingRooms/all"]),
    ] {
        let group = write(&format!("[[performances]]\nid = 'a'\n{lines}")).groups.remove(0);
        let rooms: Vec<String> = group.terms.unwrap().phases.into_iter().map(|it| it.waiting_room).collect();
        assert_eq!(group.waiting_room.as_deref(), of_group, "{lines}");
        assert_eq!(rooms, of_phases, "{lines}");
    }
}

#[test]
fn id_of_the_show_never_becomes_an_empty_list() {
    for (line, paths, show, performances) in [
        ("", "", "", &[][..]),
        ("performances = []", "performances", "", &[]),
        ("performances = ['carmen']", "show", "shows/carmen", &[]),
        ("show = 'tosca'", "show", "shows/tosca", &[]),
        (
            "performances = ['shows/carmen', 'b', 'performances/b']",
            "performances show",
            "shows/carmen",
            &["performances/b"],
        ),
    ] {
        let stated =
            write(&format!("show.id = 'carmen'\n[[campaigns]]\nid = 'c'\n{line}")).campaigns.remove(0);
        let campaign = stated.campaign.unwrap();
        assert_eq!(
            (list_paths(stated.stated.as_ref()).as_str(), campaign.show.as_str()),
            (paths, show),
            "{line}"
        );
        assert_eq!(campaign.performances, performances, "{line}");
    }
    let request = write("show.id = 'carmen'\n[[ballots]]\nid = 'b'\nperformances = ['carmen']");
    assert_eq!(list_paths(request.ballots[0].stated.as_ref()), "");
}
