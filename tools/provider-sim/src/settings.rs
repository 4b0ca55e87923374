//! Checks and changes the behaviour of a simulator.

use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

/// # Errors
/// Names the setting if it is not from 0 to `max`.
pub fn check_range(name: &str, value: f64, max: f64) -> Result<(), String> {
    if (0.0..=max).contains(&value) {
        Ok(())
    } else {
        Err(format!("{name}: must be from 0 to {max}, not {value}"))
    }
}

/// A time that is too long becomes the largest number, which the check of the settings then names.
#[must_use]
pub fn to_milliseconds(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// The settings with those changed that a JSON object names.
///
/// # Errors
/// A name or a value is not accepted.
pub fn merge_settings<T: Serialize + DeserializeOwned>(present: &T, changes: Value) -> Result<T, String> {
    let mut settings = serde_json::to_value(present).map_err(|error| error.to_string())?;
    merge_values(&mut settings, changes);
    serde_json::from_value(settings).map_err(|error| error.to_string())
}

fn merge_values(settings: &mut Value, changes: Value) {
    match (settings, changes) {
        (Value::Object(settings), Value::Object(changes)) => {
            for (name, change) in changes {
                merge_values(settings.entry(name).or_insert(Value::Null), change);
            }
        }
        (settings, changes) => *settings = changes,
    }
}
