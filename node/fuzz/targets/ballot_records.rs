//! The published record of a ballot.

#![no_main]

use earlybird_draw::verify::verify_record;

const PAGE: &str = include_str!("../../../docs/api/ballot-record.md");

fn find_test_vector() -> Option<&'static str> {
    PAGE.split("```").find_map(|block| block.strip_prefix("text\n"))
}

libfuzzer_sys::fuzz_target!(init: earlybird_fuzz::seed_corpus(find_test_vector()), |input: &[u8]| {
    let text = String::from_utf8_lossy(input);
    for round in verify_record(&text).into_iter().flat_map(|record| record.rounds) {
        for (option, supply) in (0..).zip(round.supply) {
            assert!(round.wins.iter().filter(|win| win.option == option).map(|win| win.seats).sum::<u32>() <= supply);
        }
    }
});
