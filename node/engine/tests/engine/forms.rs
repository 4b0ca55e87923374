//! Older forms of entries are read, written and evolved as by the releases that had no newer one.

use std::sync::Arc;

use earlybird_engine::*;

/// A performance whose history an older release has written: three rows of eight seats, in two categories.
fn layout() -> Layout {
    let seats = (0..24).map(|seat| SeatPlace {
        category: CategoryIndex(u16::from(seat >= 8)),
        row: RowIndex(seat / 8),
        centre_distance: (2 * (seat % 8) + 1).abs_diff(8) * 50,
        is_for_wheelchair: false,
    });
    let block = |row: u32| (0..8).map(|seat| SeatIndex(8 * row + seat)).collect();
    let row = |row: u32| Row { zone: ZoneIndex(0), front_distance: row * 100, blocks: vec![block(row)] };
    Layout {
        categories: vec!["vip".into(), "standard".into()],
        zones: vec!["floor".into()],
        rows: (0..3).map(row).collect(),
        seats: seats.collect(),
        ..Layout::default()
    }
}

fn settings() -> Settings {
    let opens_at = Timestamp(crate::generate::OPENS);
    let phase = SalePhase {
        audience: Audience::General,
        opens_at,
        closes_at: Timestamp(u64::MAX),
        waitlist_open: true,
    };
    Settings {
        phases: vec![phase],
        limits: Limits { hold_ttl_ms: Millis(300), offer_ttl_ms: Millis(200), ..Limits::default() },
        price_minor_by_category: vec![777, 250],
        ticket_types: Vec::new(),
        seat_prices: Vec::new(),
        booking_fee_minor: 0,
        currency: "KRW".into(),
        refunds: RefundPolicy {
            buyers_may_refund: true,
            closes_at: None,
            fee: RefundFee::BasisPoints(1_000),
            schedule: None,
        },
        returns: ReturnPolicy::default(),
        deposit_ttl_ms: Some(Millis(300)),
        extension: None,
    }
}

/// `written` is a journal with every kind of event that its release had, and that release's snapshot of the end.
/// `snapshot` is the same snapshot as release 0.4.0 reads it, in form 5. Neither may be recorded again.
#[track_caller]
fn check_form(form: Form, written: &[u8], snapshot: &[u8]) {
    let (entries, old_snapshot): (Vec<Vec<u8>>, Vec<u8>) =
        postcard::from_bytes(written).expect("it was written once");
    assert_eq!(decode_snapshot(&old_snapshot), Err(CodecError::UnknownForm(form.number())));
    let (layout, settings) = (Arc::new(layout()), Arc::new(settings()));
    let mut state = State::new(layout.clone(), settings.clone());
    for bytes in &entries {
        // I12: a snapshot before any entry, and that entry, give the state of the journal.
        let before = decode_snapshot(&state.copy_for_snapshot().encode(&|| ())).expect("it was just written");
        let mut restored =
            State::restore(layout.clone(), settings.clone(), before).expect("it is consistent");
        let entry = decode_entry(bytes).expect("an entry of an old form");
        assert_eq!(entry.form, form);
        assert_eq!(&encode_entry(&entry), bytes, "{entry:?}");
        evolve(&mut state, &entry, &mut Vec::new());
        evolve(&mut restored, &entry, &mut Vec::new());
        assert!(restored == state, "{entry:?}");
    }
    assert_eq!(encode_snapshot(&state.snapshot()), snapshot);
}

#[test]
fn old_forms_are_what_they_were() {
    check_form(Form::V2, include_bytes!("forms/2.bin"), include_bytes!("forms/2.snapshot"));
    check_form(Form::V3, include_bytes!("forms/3.bin"), include_bytes!("forms/3.snapshot"));
    check_form(Form::V4, include_bytes!("forms/4.bin"), include_bytes!("forms/4.snapshot"));
}

/// Bytes as a release writes them that has no newer form: ann holds a seat, the terms change, and somebody else moves the money of order 1.
#[test]
fn entries_of_form_4_are_what_they_were() {
    let held = [0, 1, 3, b'a', b'n', b'n', 1, 3, 110, 0];
    let phase = [1, 1, 0, 9, 1];
    let limits = [8, 8, 8, 10, 1, 20, 20, 40, 10, 60, 100, 1, 2, 3, 4, 5];
    let prices = [1, 0xe8, 0x07, 0, 14, 3, b'K', b'R', b'W'];
    let refunds_and_returns = [1, 0, 0, 0xe8, 0x07, 0, 0, 0, 0, 0];
    let terms = [&[22, 1, 1, b'A', 0][..], &phase, &limits, &prices, &refunds_and_returns].concat();
    let settled = [26, 1, 110];
    for (sequence, event) in (5..).zip([&held[..], &terms, &settled]) {
        let bytes = [&[4, sequence, 100, 0, 0, 0, 1][..], event].concat();
        let entry = decode_entry(&bytes).expect("it was written once");
        match &entry.events[0] {
            Event::Held { buyer, .. } => assert_eq!(*buyer, BuyerId::from("ann")),
            Event::TermsChanged { terms } => {
                let Settings { limits, seat_prices, booking_fee_minor, .. } = &terms.settings;
                assert_eq!((limits.over_time.requests_per_buyer_max, *booking_fee_minor), (5, 7));
                assert!(seat_prices.is_empty());
            }
            other => {
                assert_eq!(*other, Event::SettlementAwaited { order: OrderId(1), deadline: Timestamp(110) })
            }
        }
        assert_eq!(encode_entry(&entry), bytes);
    }
}

fn list_forms() -> impl Iterator<Item = Form> {
    (Form::OLDEST.number()..).map_while(Form::new)
}

/// So a replay comes to the bytes that an older release has hashed.
#[test]
fn snapshot_has_the_form_of_its_last_entry_and_at_least_form_5() {
    for form in list_forms() {
        let written = write_sale(form, ["ann", "ben", "cat"]);
        assert_eq!((written[4][0], written[5][0]), (form.number(), form.number().max(5)));
    }
}

/// What each command of a short sale is written as, and the snapshot after them: ann holds a seat that ben and cat wait for.
fn write_sale(form: Form, [ann, ben, cat]: [&str; 3]) -> Vec<Vec<u8>> {
    let mut state = State::new(Arc::new(layout()), Arc::new(settings()));
    let seat = SeatIndex(3);
    let join = |buyer: &str| Action::JoinWaitlist { buyer: buyer.into(), grade: None, seat };
    let actions = [
        Action::Hold { buyer: ann.into(), grade: None, seats: [seat].into_iter().collect() },
        join(ben),
        join(cat),
        Action::LeaveWaitlist { buyer: cat.into(), seat },
        Action::ReleaseHold { buyer: ann.into(), hold: HoldId(1) },
    ];
    let mut written = Vec::new();
    for (at, action) in (crate::generate::OPENS..).zip(actions) {
        let Ok(Decision::Commit(entry)) = decide(&state, Timestamp(at), &Command::from(action)) else {
            panic!("it is allowed")
        };
        let entry = Entry { form, ..entry };
        evolve(&mut state, &entry, &mut Vec::new());
        written.push(encode_entry(&entry));
    }
    written.push(encode_snapshot(&state.snapshot()));
    written
}

/// Whoever keeps them can so erase a name, and the rest stays what it was.
#[test]
fn names_of_buyers_stand_before_everything_else() {
    let split = |names: [&str; 3]| -> (Vec<Vec<String>>, Vec<Vec<u8>>) {
        let split = |bytes: Vec<u8>| {
            let parts: ((u8, Vec<String>), &[u8]) = postcard::take_from_bytes(&bytes).expect("names");
            (parts.0.1, parts.1.to_vec())
        };
        write_sale(Form::V5, names).into_iter().map(split).unzip()
    };
    let (names, rest) = split(["ann", "ben", "cat"]);
    let names: Vec<String> = names.iter().map(|names| names.join(" ")).collect();
    assert_eq!(names, ["ann", "ben", "cat", "cat", "ben", "ben cat ann"]);
    let (_, same) = split(["somebody", "z", "a"]);
    assert!(rest == same);
}

#[test]
fn a_buyer_gets_another_name_in_an_entry_of_any_form() {
    for form in list_forms() {
        let (written, renamed) =
            (write_sale(form, ["ann", "ben", "cat"]), write_sale(form, ["ann", "somebody", "cat"]));
        for (before, after) in written.iter().zip(&renamed).take(5) {
            let found = rename_buyer(before, "ben", "somebody").expect("it is an entry");
            assert_eq!(found.as_ref(), Some(after).filter(|after| *after != before));
        }
    }
    assert_eq!(rename_buyer(&[], "ben", "somebody"), Err(CodecError::Empty));
}

#[test]
fn format_9_without_an_extension_has_the_bytes_of_format_8() {
    let buyers = ["ann", "ben", "cat"];
    for (old, new) in write_sale(Form::V8, buyers).iter().zip(write_sale(Form::V9, buyers)) {
        assert_eq!((old[0], new[0]), (8, 9));
        assert_eq!(old[1..], new[1..]);
    }
}

#[test]
fn extensions_survive_entries_and_snapshots() {
    let (layout, created) = (Arc::new(layout()), Arc::new(settings()));
    let settings = Settings { extension: Some(Box::default()), ..settings() };
    let terms = Box::new(Terms { revision: 1, display_name: "A".into(), start_time: None, settings });
    let entry = Entry {
        form: Form::V9,
        sequence: Sequence(1),
        at: Timestamp(5),
        request: None,
        by: "".into(),
        store_away_since: None,
        events: [Event::TermsChanged { terms }].into(),
        extension: Some(Box::default()),
    };
    assert_eq!(decode_entry(&encode_entry(&entry)).as_ref(), Ok(&entry));

    let mut state = State::new(layout.clone(), created.clone());
    evolve(&mut state, &entry, &mut Vec::new());
    let snapshot = decode_snapshot(&state.copy_for_snapshot().encode(&|| ())).expect("a snapshot");
    let restored = State::restore(layout, created, snapshot).expect("it is consistent");
    assert!(restored.settings().extension.is_some());
}

#[test]
fn unknown_extension_is_refused() {
    // Field 15, with the number 1.
    let unknown = [15 << 3, 1];
    let written = write_sale(Form::V9, ["ann", "ben", "cat"]);
    let (entry, snapshot) = ([&written[0][..], &unknown].concat(), [&written[5][..], &unknown].concat());
    assert_eq!(decode_entry(&entry), Err(ExtensionError::Unknown(15).into()));
    assert_eq!(decode_snapshot(&snapshot), Err(ExtensionError::Unknown(15).into()));
    assert_eq!(decode_entry(&[&[8], &entry[1..]].concat()), Err(CodecError::TrailingBytes(2)));
}
