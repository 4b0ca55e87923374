//! Carries the sum that a confirmation page shows to the node, which refuses to move another one.
//!
//! The sum is part of the form's request id, so that a venue's own template sends it without a field for it.

use minijinja::Value;

use crate::form::Form;

/// Replaces the function `uuid` of a confirmation page.
pub(super) fn create_id_function(sum_minor: i64) -> Value {
    Value::from_function(move || format!("{}_{sum_minor}", uuid::Uuid::new_v4()))
}

/// None if the form does not come from a confirmation page.
pub(super) fn read_quoted_sum(form: &Form) -> Option<i64> {
    form.text("request").split_once('_')?.1.parse().ok()
}
