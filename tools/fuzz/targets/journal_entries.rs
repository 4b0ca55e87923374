//! Entries and snapshots of every format, and the state that a snapshot restores.
//!
//! The first byte of an input chooses the performance that a snapshot is restored for.

#![cfg_attr(feature = "libfuzzer", no_main)]
#![allow(dead_code, reason = "the seeds need only a part of the engine's test code")]

use std::sync::{Arc, LazyLock};

use earlybird_engine::*;
use rand::rngs::StdRng;
use rand::{RngExt as _, SeedableRng as _};

// The random histories of the engine's tests give the seeds.
#[path = "../../../node/engine/tests/engine/generate.rs"]
mod generate;
#[path = "../../../node/engine/tests/engine/generate_box_office.rs"]
mod generate_box_office;
#[path = "../../../node/engine/tests/engine/model.rs"]
mod model;
#[path = "../../../node/engine/tests/engine/model_act.rs"]
mod model_act;
#[path = "../../../node/engine/tests/engine/model_admissions.rs"]
mod model_admissions;
#[path = "../../../node/engine/tests/engine/model_best.rs"]
mod model_best;
#[path = "../../../node/engine/tests/engine/model_box_office.rs"]
mod model_box_office;
#[path = "../../../node/engine/tests/engine/model_money.rs"]
mod model_money;
#[path = "../../../node/engine/tests/engine/model_over_time.rs"]
mod model_over_time;
#[path = "../../../node/engine/tests/engine/model_pricing.rs"]
mod model_pricing;
#[path = "../../../node/engine/tests/engine/model_refunds.rs"]
mod model_refunds;
#[path = "../../../node/engine/tests/engine/model_returns.rs"]
mod model_returns;
#[path = "../../../node/engine/tests/engine/model_standing.rs"]
mod model_standing;

struct Performance {
    layout: Arc<Layout>,
    settings: Arc<Settings>,
}

static PERFORMANCES: LazyLock<Vec<Performance>> = LazyLock::new(|| {
    let performance = |number: u8| {
        let random = &mut StdRng::seed_from_u64(number.into());
        let seated = generate::layout(random);
        let layout = model_standing::add_areas(random, seated);
        let settings = generate::settings_with_rules(random, &layout);
        Performance { layout: layout.into(), settings: settings.into() }
    };
    (0..16).map(performance).collect()
});

earlybird_fuzz::target!(seeds(), |input| {
    let Some((&number, bytes)) = input.split_first() else { return };
    if let Ok(entry) = decode_entry(bytes) {
        let written = encode_entry(&entry);
        let read = decode_entry(&written).expect("it was just written");
        // Formats 2 and 3 are written with older values in place of newer ones, such as a refund's reason.
        if entry.form >= Form::V4 {
            assert_eq!(read, entry);
        }
        assert_eq!(encode_entry(&read), written);
    }
    if let Ok(snapshot) = decode_snapshot(bytes) {
        check_restore(&PERFORMANCES[usize::from(number) % PERFORMANCES.len()], snapshot);
    }
});

/// A snapshot is refused, or gives a state whose own snapshot restores it.
fn check_restore(performance: &Performance, snapshot: Snapshot) {
    let restore =
        |snapshot| State::restore(performance.layout.clone(), performance.settings.clone(), snapshot);
    let Ok(state) = restore(snapshot) else { return };
    let read = decode_snapshot(&encode_snapshot(&state.snapshot())).expect("it was just written");
    assert_eq!(restore(read).map(|again| again.snapshot()), Ok(state.snapshot()));
}

fn seeds() -> Vec<Vec<u8>> {
    let histories = (0..).zip(PERFORMANCES.iter()).flat_map(|(number, performance)| {
        write_history(number, performance).into_iter().map(move |bytes| [&[number], &bytes[..]].concat())
    });
    histories.chain(list_old_entries().map(|bytes| [&[0], &bytes[..]].concat())).collect()
}

/// Formats 2 to 4 have their own types of entries. The later ones differ from the newest only in what follows the body.
fn list_old_entries() -> impl Iterator<Item = Vec<u8>> {
    let journals: [&[u8]; 3] = [
        include_bytes!("../../../node/engine/tests/engine/forms/2.bin"),
        include_bytes!("../../../node/engine/tests/engine/forms/3.bin"),
        include_bytes!("../../../node/engine/tests/engine/forms/4.bin"),
    ];
    journals.into_iter().flat_map(|journal| {
        let (entries, _snapshot): (Vec<Vec<u8>>, Vec<u8>) = postcard::from_bytes(journal).expect("a journal");
        entries
    })
}

/// The entries of 200 random commands, and a snapshot after every 20.
fn write_history(seed: u8, Performance { layout, settings }: &Performance) -> Vec<Vec<u8>> {
    let random = &mut StdRng::seed_from_u64(seed.into());
    let buyers = generate::buyers(random);
    let mut state = State::new(layout.clone(), settings.clone());
    let mut model = model::Model::new(layout.clone(), settings.clone());
    let mut written = Vec::new();
    for step in 1..=200 {
        let action = generate::action(random, &model, &buyers);
        let stamp = RequestStamp { id: RequestId(random.random()), fingerprint: step };
        let command = Command { request: (step % 8 == 0).then_some(stamp), ..action.into() };
        let now = Timestamp(generate::OPENS + 15 * step);
        if let Ok(Decision::Commit(entry)) = decide(&state, now, &command) {
            model.luck = model_returns::Luck::of(&entry.events);
            let _ = model.handle(now, &command);
            evolve(&mut state, &entry, &mut Vec::new());
            written.push(encode_entry(&entry));
        }
        if step % 20 == 0 {
            written.push(encode_snapshot(&state.snapshot()));
        }
    }
    written
}
