//! Today's programs against the data and names that earlier releases recorded in `node/tests/released`.
//! `docs/internals/released-data.md` describes the files.

mod answers;
pub(crate) mod calls;
mod codes;
mod formats;
mod imports;
mod mail;
mod migrations;
mod names;
mod publications;
mod stores;

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

/// The commits of all releases, the oldest first.
const RELEASES: [&str; 5] = ["557500f", "7bf3f11", "03a1bfe4", "5f07d615", "4b5b7f38"];

fn list_releases_since(first: &str) -> &'static [&'static str] {
    &RELEASES[RELEASES.iter().position(|release| *release == first).expect("a release")..]
}

fn recorded(file: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/released").join(file)
}

/// The content of a compressed file of the recorded data.
fn unpack(file: &str) -> Vec<u8> {
    let output = Command::new("gzip").arg("-dc").arg(recorded(file)).output().expect("gzip is installed");
    assert!(output.status.success(), "{file}: {}", String::from_utf8_lossy(&output.stderr));
    output.stdout
}

/// The places where `today` lacks or changes something of `released`, each as its path and a description. Objects may have
/// additional fields. A path leaves out the positions in lists, as in `orders.state`.
fn find_differences(released: &Value, today: &Value, path: &str) -> Vec<(String, String)> {
    match (released, today) {
        (Value::Object(released), Value::Object(today)) => released
            .iter()
            .flat_map(|(field, value)| {
                let path = if path.is_empty() { field.clone() } else { format!("{path}.{field}") };
                match today.get(field) {
                    Some(today) => find_differences(value, today, &path),
                    None => vec![(path, format!("was {value}, is missing"))],
                }
            })
            .collect(),
        (Value::Array(released), Value::Array(today)) if released.len() == today.len() => released
            .iter()
            .zip(today)
            .flat_map(|(released, today)| find_differences(released, today, path))
            .collect(),
        _ if released == today => Vec::new(),
        _ => vec![(path.to_owned(), format!("was {released}, is {today}"))],
    }
}

#[test]
fn comparison_accepts_new_fields_and_nothing_else() {
    use serde_json::json;

    let released = json!({"orders": [{"fee": 1, "note": null}]});
    let paths =
        |today| find_differences(&released, &today, "").into_iter().map(|(path, _)| path).collect::<Vec<_>>();
    assert!(paths(json!({"orders": [{"fee": 1, "note": null, "new": 2}]})).is_empty());
    assert_eq!(paths(json!({"orders": [{"fee": 2}]})), ["orders.fee", "orders.note"]);
    assert_eq!(paths(json!({"orders": []})), ["orders"]);
}
