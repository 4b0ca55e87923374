//! Cursors of the change feed, ids of changes, and page tokens. The checks are in `node/core/src/changes/fuzz.rs` and
//! `node/src/api/wire/fuzz.rs`.

#![cfg_attr(feature = "libfuzzer", no_main)]

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use earlybird::api::wire::fuzz::check_page_token;
use earlybird_core::changes::fuzz::check_cursor;

const SEEDS: [&[u8]; 4] = [
    b"\x01\x05\x01\x00",
    b"\x01\x05\x00\x01\x09\x04aida\x07\xff\x01\x01\x09\x02",
    b"performances/aida/changes/12-0-1800000000000",
    b"AQUBAA",
];

earlybird_fuzz::target!(SEEDS, |input| {
    // The input is also tried as the bytes inside the Base64, where the fuzzer can change one field at a time.
    for text in [&*String::from_utf8_lossy(input), &URL_SAFE_NO_PAD.encode(input)] {
        check_cursor(text);
        check_page_token(text);
    }
});
