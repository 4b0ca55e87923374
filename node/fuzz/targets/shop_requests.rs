//! Forms, cookies, signed values and ID tokens that reach the shop.

#![no_main]

const SEEDS: [&str; 4] = [
    "next=%2Forders&seat=1+2&ticket=10:child",
    "language=ko; guest=abc-_",
    "WzEsImEiXQ.AAAA",
    "e30.eyJpc3MiOiJpc3N1ZXIifQ.x",
];

libfuzzer_sys::fuzz_target!(init: earlybird_fuzz::seed_corpus(SEEDS), |input: &[u8]| earlybird_shop::fuzz::check_request(input));
