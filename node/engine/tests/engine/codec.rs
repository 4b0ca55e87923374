//! Bytes that are not what they should be are refused, never trusted, and never a panic.

use std::sync::Arc;

use earlybird_engine::*;
use proptest::prelude::*;
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::generate;

/// A state with some of everything.
fn busy_state() -> State {
    let mut states = (0..).map(random_state);
    states.find(|state| encode_snapshot(&state.snapshot()).len() > 1_000).expect("there are many")
}

fn random_state(seed: u64) -> State {
    let mut random = StdRng::seed_from_u64(seed);
    let layout = Arc::new(generate::layout(&mut random));
    let mut settings = generate::settings(&mut random, &layout);
    settings.limits = Limits::default();
    // The model beside it is not told what chance decides.
    settings.returns = ReturnPolicy::default();
    let settings = Arc::new(settings);
    let buyers = generate::buyers(&mut random);
    let mut state = State::new(layout.clone(), settings.clone());
    let mut model = crate::model::Model::new(layout, settings);
    for step in 0..300_u64 {
        let request = Some(RequestStamp { id: RequestId((step as u128).to_le_bytes()), fingerprint: step });
        let command = Command { request, ..generate::action(&mut random, &model, &buyers).into() };
        let now = Timestamp(generate::OPENS + 5_000 + step);
        let _ = model.handle(now, &command);
        if let Ok(Decision::Commit(entry)) = decide(&state, now, &command) {
            evolve(&mut state, &entry, &mut Vec::new());
        }
    }
    state
}

#[test]
fn refuses_other_forms_and_more_or_fewer_bytes() {
    // Without an extension, because the body before an extension is a whole snapshot, too.
    let has_only_body = |bytes: &Vec<u8>| decode_snapshot(&[&[8], &bytes[1..]].concat()).is_ok();
    let mut snapshots = (0..).map(|seed| encode_snapshot(&random_state(seed).snapshot()));
    let bytes = snapshots.find(|bytes| bytes.len() > 1_000 && has_only_body(bytes)).unwrap();
    assert_eq!(decode_snapshot(&[]), Err(CodecError::Empty));
    assert_eq!(decode_snapshot(&[99, 0]), Err(CodecError::UnknownForm(99)));
    assert_eq!(decode_entry(&[0]), Err(CodecError::UnknownForm(0)));
    let mut longer: Vec<u8> = bytes.iter().copied().chain([0]).collect();
    assert_eq!(decode_snapshot(&longer), Err(earlybird_engine::ExtensionError::Malformed.into()));
    longer[0] = 8;
    assert_eq!(decode_snapshot(&longer), Err(CodecError::TrailingBytes(1)));
    for length in 0..bytes.len() {
        assert!(decode_snapshot(&bytes[..length]).is_err(), "{length} bytes are not a snapshot");
    }
}

/// Every byte of a snapshot, damaged in turn: refused when read, refused when restored, or another valid state.
#[test]
fn a_damaged_snapshot_never_panics() {
    let state = busy_state();
    let bytes = encode_snapshot(&state.snapshot());
    let (layout, settings) = (Arc::new(state.layout().clone()), Arc::new(state.settings().clone()));
    let (mut unread, mut corrupt) = (0, 0);
    for (at, flip) in (0..bytes.len()).flat_map(|at| [1, 2, 0x10, 0x80].map(|flip| (at, flip))) {
        let mut damaged = bytes.clone();
        damaged[at] ^= flip;
        let Ok(snapshot) = decode_snapshot(&damaged) else {
            unread += 1;
            continue;
        };
        match State::restore(layout.clone(), settings.clone(), snapshot.clone()) {
            Err(_) => corrupt += 1,
            Ok(restored) => assert!(restored.snapshot() == snapshot, "a snapshot is canonical"),
        }
    }
    assert!(unread > 100 && corrupt > 100, "{unread} could not be read, {corrupt} were corrupt");
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: prop::test_runner::RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn garbage_never_panics(body in prop::collection::vec(any::<u8>(), 0..300)) {
        for form in 0..=Form::NEWEST.number() + 1 {
            let bytes = [&[form], &body[..]].concat();
            let errors = [decode_entry(&bytes).err(), decode_snapshot(&bytes).err()];
            for (error, oldest) in errors.into_iter().zip([Form::OLDEST, Form::OLDEST_SNAPSHOT]) {
                let is_unknown = !(oldest.number()..=Form::NEWEST.number()).contains(&form);
                prop_assert_eq!(error == Some(CodecError::UnknownForm(form)), is_unknown);
            }
        }
    }
}
