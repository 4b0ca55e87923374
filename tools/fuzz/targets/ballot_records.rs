//! The published record of a ballot.

#![cfg_attr(feature = "libfuzzer", no_main)]

use earlybird_draw::verify::verify_record;

const PAGE: &str = include_str!("../../../docs/api/ballot-record.md");

fn find_test_vector() -> Option<&'static str> {
    PAGE.split("```").find_map(|block| block.strip_prefix("text\n"))
}

earlybird_fuzz::target!(find_test_vector(), |input| {
    let text = String::from_utf8_lossy(input);
    for round in verify_record(&text).into_iter().flat_map(|record| record.rounds) {
        for (option, supply) in (0..).zip(round.supply) {
            assert!(
                round.wins.iter().filter(|win| win.option == option).map(|win| win.seats).sum::<u32>()
                    <= supply
            );
        }
    }
});
