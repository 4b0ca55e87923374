//! Collects all invalid fields of a request, so that the caller sees them in one error.

use earlybird_proto::Reason;

use crate::api::errors::{Detail, Problem};

/// Most violations that are listed in one error. A request with a large plan may have a hundred thousand.
const LISTED_MAX: usize = 50;

/// The invalid fields of a request, in its order.
#[derive(Debug, Default)]
pub(crate) struct Violations {
    listed: Vec<(String, String)>,
    unlisted: usize,
}

impl Violations {
    pub(crate) fn add(&mut self, field: impl Into<String>, description: impl Into<String>) {
        if self.listed.len() == LISTED_MAX {
            self.unlisted += 1;
        } else {
            self.listed.push((field.into(), description.into()));
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }

    /// Returns the value of `field`, or adds its error.
    pub(crate) fn check_value<T>(
        &mut self,
        field: impl Into<String>,
        result: Result<T, String>,
    ) -> Option<T> {
        result.map_err(|description| self.add(field, description)).ok()
    }

    /// Returns the value of a check, or adds its problem, which names its field.
    pub(crate) fn check_field<T>(&mut self, checked: Result<T, Problem>) -> Option<T> {
        let problem = match checked {
            Ok(value) => return Some(value),
            Err(problem) => problem,
        };
        match problem.detail.as_deref() {
            Some(Detail::Field { field, description }) => self.add(field.clone(), description.clone()),
            _ => self.add("request", problem.message),
        }
        None
    }

    /// Fails with `reason` and all violations, if there are any.
    pub(crate) fn into_result(self, reason: Reason) -> Result<(), Problem> {
        let Some((field, description)) = self.listed.first() else { return Ok(()) };
        let mut message = format!("{field}: {description}");
        let more = self.listed.len() - 1 + self.unlisted;
        if more > 0 {
            message += &format!(" (and {more} more)");
        }
        let problem = Problem::new(reason, message).with_fact("field", field);
        Err(Problem { detail: Some(Box::new(Detail::Fields(self.listed))), ..problem })
    }
}
