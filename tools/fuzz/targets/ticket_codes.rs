//! Codes of tickets. The checks are in `node/core/src/tickets/fuzz.rs`.

#![cfg_attr(feature = "libfuzzer", no_main)]

use serde_json::Value;

earlybird_fuzz::target!(seeds(), |input| {
    earlybird_core::tickets::fuzz::check_ticket_code(&String::from_utf8_lossy(input));
});

/// The valid and the invalid codes of the test vector.
fn seeds() -> Vec<String> {
    let vector: Value =
        serde_json::from_str(include_str!("../../../proto/ticket-codes.json")).expect("the vector is JSON");
    let lists = vector.as_object().expect("the vector is an object").values().filter_map(Value::as_array);
    lists.flatten().filter_map(|case| Some(case["code"].as_str()?.to_owned())).collect()
}
