//! The steps that are the same for a venue, a performance and a show: look it up, have it validated, and change it.

use std::error::Error as _;

use prost_types::FieldMask;
use tonic::{Code, Status};
use uuid::Uuid;

use crate::failure::Failure;
use crate::sale_file::{Faults, FieldChange, Section};

/// A resource as the file wants it.
pub(super) struct Wanted<'f, T> {
    pub(super) section: &'f Section,
    /// Such as `performances/carmen`.
    pub(super) name: String,
    pub(super) exists: bool,
    pub(super) wanted: T,
    pub(super) changes: Vec<FieldChange>,
}

/// The findings so far of comparing a file with a node.
pub(super) struct Review {
    pub(super) faults: Faults,
    /// Warnings, and the front of a new venue.
    pub(super) notes: Vec<String>,
    /// False once the node has refused to validate for this token.
    pub(super) can_validate: bool,
}

impl Review {
    /// The resource that a node has returned; none if there is none. An id that the token may not use is an error of the file.
    pub(super) fn take_found<T>(
        &mut self,
        section: &Section,
        answer: Result<T, Status>,
    ) -> Result<Option<T>, Failure> {
        match answer {
            // A stand-in for a wrong id may be the id of another resource.
            Ok(found) => Ok((!section.is_wrong("id")).then_some(found)),
            Err(status) if status.code() == Code::NotFound => Ok(None),
            Err(status) if status.code() == Code::PermissionDenied => {
                section.add_refusal(&mut self.faults, status);
                Ok(None)
            }
            Err(status) => Err(status.into()),
        }
    }

    /// Notes the answer to a validation. Fails only if the node could not decide.
    pub(super) fn take_verdict(
        &mut self,
        section: &Section,
        answer: Result<(), Status>,
    ) -> Result<(), Failure> {
        let Err(status) = answer else { return Ok(()) };
        match status.code() {
            _ if status.source().is_some() => return Err(status.into()),
            // A token without the role `admin` can still make a dry run.
            Code::PermissionDenied => {
                self.can_validate = false;
                self.notes.push(
                    "warning: the node has not validated the values, because the token lacks the permission"
                        .to_owned(),
                );
            }
            Code::InvalidArgument
            | Code::AlreadyExists
            | Code::FailedPrecondition
            | Code::NotFound
            | Code::OutOfRange => {
                section.add_refusal(&mut self.faults, status);
            }
            _ => return Err(status.into()),
        }
        Ok(())
    }
}

/// The failure of a change that a node has refused although the file was valid a moment ago.
pub(super) fn late_refusal(section: &Section, status: Status) -> Failure {
    if status.code() != Code::InvalidArgument || status.source().is_some() {
        return status.into();
    }
    let mut faults = Faults::default();
    section.add_refusal(&mut faults, status);
    Failure::failed(faults.list().trim_end())
}

pub(super) fn request_id() -> String {
    Uuid::new_v4().to_string()
}

/// The fields of a message that these changes are about.
pub(super) fn mask(changes: &[FieldChange]) -> FieldMask {
    let mut paths: Vec<String> = changes.iter().map(|change| change.outer_field().to_owned()).collect();
    paths.sort_unstable();
    paths.dedup();
    FieldMask { paths }
}
