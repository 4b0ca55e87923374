//! Collects all invalid fields of a request, so that the caller sees them in one error.

use std::collections::HashMap;

use earlybird_proto::{ERROR_DOMAIN, Reason};
use tonic::Status;
use tonic_types::{ErrorDetails, FieldViolation, StatusExt};

use crate::api::errors::{Detail, Problem};

/// Most violations that are listed in one error. A request with a large plan may have a hundred thousand.
const LISTED_MAX: usize = 50;

/// The invalid fields of a request, in its order.
#[derive(Debug, Default)]
pub(crate) struct Violations {
    listed: Vec<FieldViolation>,
    unlisted: usize,
}

impl Violations {
    pub(crate) fn add(&mut self, field: impl Into<String>, description: impl Into<String>) {
        if self.listed.len() == LISTED_MAX {
            self.unlisted += 1;
        } else {
            self.listed.push(FieldViolation::new(field, description));
        }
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
    pub(crate) fn into_result(self, reason: Reason) -> Result<(), Status> {
        let Some(first) = self.listed.first() else { return Ok(()) };
        let mut message = format!("{}: {}", first.field, first.description);
        let more = self.listed.len() - 1 + self.unlisted;
        if more > 0 {
            message += &format!(" (and {more} more)");
        }
        let metadata = HashMap::from([("field".to_owned(), first.field.clone())]);
        let mut details = ErrorDetails::with_error_info(reason.as_str_name(), ERROR_DOMAIN, metadata);
        details.set_bad_request(self.listed);
        Err(Status::with_error_details(reason.code(), message, details))
    }
}
