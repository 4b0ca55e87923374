//! The fuzz targets as tests, so that the build of the tests compiles and lints them.

#![cfg(not(feature = "libfuzzer"))]

#[path = "../../targets/ballot_records.rs"]
mod ballot_records;
#[path = "../../targets/contact_fields.rs"]
mod contact_fields;
#[path = "../../targets/cursors.rs"]
mod cursors;
#[path = "../../targets/journal_entries.rs"]
mod journal_entries;
#[path = "../../targets/journal_rows.rs"]
mod journal_rows;
#[path = "../../targets/json_calls.rs"]
mod json_calls;
#[path = "../../targets/pictures.rs"]
mod pictures;
#[path = "../../targets/seating_plans.rs"]
mod seating_plans;
#[path = "../../targets/session_messages.rs"]
mod session_messages;
#[path = "../../targets/shop_requests.rs"]
mod shop_requests;
#[path = "../../targets/stripe_messages.rs"]
mod stripe_messages;
#[path = "../../targets/ticket_codes.rs"]
mod ticket_codes;

#[test]
fn every_target_is_a_module_here_and_a_program() {
    let (modules, manifest) = (include_str!("main.rs"), include_str!("../../Cargo.toml"));
    for entry in std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/targets")).unwrap() {
        let path = format!("targets/{}", entry.unwrap().file_name().display());
        assert!(modules.contains(&path), "add {path} to tests/it/main.rs");
        assert!(manifest.contains(&path), "add {path} to Cargo.toml");
    }
}
