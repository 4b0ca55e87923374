//! The plan of a request: its steps, and what is wrong or worth a warning.

use earlybird_persistence::AppliedFileRow;
use earlybird_proto::Masked;
use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::{self, planned_resource};
use prost::Message;
use xxhash_rust::xxh3::Xxh3;

use crate::api::errors::{Detail, Problem, Reason};
use crate::api::wire::violations::Violations;

/// The most violations, and the most warnings, that a plan keeps.
const FINDINGS_MAX: usize = 10_000;
const RELATED_MAX: usize = 20;
/// The other methods put one of these before the path of a field.
const MESSAGE_PREFIXES: [&str; 6] =
    ["performance.", "venue.", "show.", "campaign.", "waiting_room.", "ballot."];

/// A message that a request can create or change.
pub(super) trait Resource: Masked + Message + PartialEq {
    fn wrap(self) -> v1::PlannedResource;

    /// The message of a step's `before` or `after`; none if it is missing or of another type.
    fn find_in(resource: Option<&v1::PlannedResource>) -> Option<&Self>;
}

macro_rules! implement_resource {
    ($($message:ident as $variant:ident),*) => {$(
        impl Resource for v1::$message {
            fn wrap(self) -> v1::PlannedResource {
                v1::PlannedResource { resource: Some(planned_resource::Resource::$variant(self)) }
            }

            fn find_in(resource: Option<&v1::PlannedResource>) -> Option<&Self> {
                match resource?.resource.as_ref()? {
                    planned_resource::Resource::$variant(message) => Some(message),
                    _ => None,
                }
            }
        }
    )*};
}

implement_resource!(
    Venue as Venue,
    WaitingRoom as WaitingRoom,
    Performance as Performance,
    Show as Show,
    CreateAccessCodesRequest as CodeSet,
    Campaign as Campaign,
    Ballot as Ballot
);

/// A resource of the request.
#[derive(Clone, Debug, Default)]
pub(super) struct RequestPlace {
    /// Such as `rooms[0]`.
    pub(super) origin: String,
    /// Such as `waitingRooms/carmen`.
    pub(super) name: String,
}

/// The creation or change of one resource, as the job reads it.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Step {
    #[prost(message, required, tag = "1")]
    pub(super) change: v1::PlannedChange,
    /// For a change of a date: the stated values. The owner node applies them to the terms that it then has.
    #[prost(message, optional, tag = "2")]
    pub(super) stated: Option<v1::Performance>,
    /// The paths of `stated` that are written. They include those that have their values already.
    #[prost(string, repeated, tag = "3")]
    pub(super) written: Vec<String>,
    #[prost(bool, tag = "4")]
    pub(super) is_correction: bool,
    /// For a show: whether each date that it gains has an `original`, and so joins codes as a copy does.
    #[prost(bool, tag = "15")]
    pub(super) adds_copies: bool,
}

#[derive(Default)]
pub(super) struct Plan {
    pub(super) steps: Vec<Step>,
    pub(super) violations: Vec<v1::Finding>,
    pub(super) warnings: Vec<v1::Finding>,
    /// The bases that differ from the stored ones.
    pub(super) bases: Vec<AppliedFileRow>,
    /// The first resource whose `etag` in the request is not the present one.
    pub(super) outdated: Option<String>,
    /// Covers what a caller reviews, and nothing that buyers change meanwhile.
    digest: Xxh3,
}

impl Plan {
    pub(super) fn add_creation(&mut self, place: &RequestPlace, after: impl Resource) {
        self.hash_change(place, &[], &[&after]);
        self.push_step(place, None, after, Vec::new());
    }

    /// Adds a step for those of `paths` in which `after` differs, and returns it. Without any, there is no step.
    pub(super) fn add_update<M: Resource>(
        &mut self,
        place: &RequestPlace,
        before: M,
        after: M,
        paths: &[String],
    ) -> Option<&mut Step> {
        let fields: Vec<String> =
            paths.iter().filter(|path| !before.has_same(&after, path)).cloned().collect();
        if fields.is_empty() {
            return None;
        }
        self.hash_change(place, &fields, &[&pick(&before, &fields), &pick(&after, &fields)]);
        Some(self.push_step(place, Some(before), after, fields))
    }

    /// Adds a step that `plan_etag` does not cover, unless the caller passes it to [`Self::hash_change`].
    pub(super) fn push_step<M: Resource>(
        &mut self,
        place: &RequestPlace,
        before: Option<M>,
        after: M,
        fields: Vec<String>,
    ) -> &mut Step {
        let change = v1::PlannedChange {
            name: place.name.clone(),
            origin: place.origin.clone(),
            fields,
            before: before.map(Resource::wrap),
            after: Some(after.wrap()),
            ..Default::default()
        };
        self.steps.push_mut(Step { change, ..Default::default() })
    }

    pub(super) fn hash_change(&mut self, place: &RequestPlace, fields: &[String], values: &[&impl Message]) {
        self.digest.update(format!("{} {}\n", place.name, fields.join(" ")).as_bytes());
        for value in values {
            self.digest.update(&value.encode_length_delimited_to_vec());
        }
    }

    pub(super) fn etag(&self) -> String {
        format!("{:032x}", self.digest.digest128())
    }

    /// Notes if the request names an `etag` that the resource does not have.
    pub(super) fn check_etag(&mut self, place: &RequestPlace, given: &str, present: &str) {
        if !given.is_empty() && given != present {
            self.outdated.get_or_insert_with(|| place.name.clone());
        }
    }

    /// Adds a violation. `field` is a path within the resource.
    pub(super) fn refuse(&mut self, place: &RequestPlace, field: &str, message: impl Into<String>) {
        self.refuse_as(Kind::Unspecified, place, (field, message.into()), []);
    }

    pub(super) fn refuse_as(
        &mut self,
        kind: Kind,
        place: &RequestPlace,
        (field, message): (&str, String),
        related: impl IntoIterator<Item = String>,
    ) {
        add_finding(&mut self.violations, kind, place, (field, message), related);
    }

    pub(super) fn warn(&mut self, place: &RequestPlace, field: &str, message: impl Into<String>) {
        self.warn_as(Kind::Unspecified, place, (field, message.into()), []);
    }

    pub(super) fn warn_as(
        &mut self,
        kind: Kind,
        place: &RequestPlace,
        (field, message): (&str, String),
        related: impl IntoIterator<Item = String>,
    ) {
        add_finding(&mut self.warnings, kind, place, (field, message), related);
    }

    /// Returns the value of a check that another method shares, or adds its violations. The check must not do IO.
    pub(super) fn take_checked<T>(&mut self, place: &RequestPlace, checked: Result<T, Problem>) -> Option<T> {
        let problem = match checked {
            Ok(value) => return Some(value),
            Err(problem) => problem,
        };
        match problem.detail.map(|detail| *detail) {
            Some(Detail::Field { field, description }) => {
                self.refuse(place, strip_message(&field), description);
            }
            Some(Detail::Fields(fields)) => {
                for (field, description) in fields {
                    self.refuse(place, strip_message(&field), description);
                }
            }
            Some(Detail::Quota { .. }) | None => self.refuse(place, "", problem.message),
        }
        None
    }

    /// Adds the violations of a check that another method shares. Returns whether there were none.
    pub(super) fn take_violations(&mut self, place: &RequestPlace, wrong: Violations) -> bool {
        self.take_checked(place, wrong.into_result(Reason::InvalidField)).is_some()
    }
}

/// A message with only the named fields of `from`.
pub(super) fn pick<M: Masked>(from: &M, paths: &[String]) -> M {
    let mut picked = M::default();
    paths.iter().for_each(|path| picked.copy_field(from, path));
    picked
}

fn strip_message(path: &str) -> &str {
    MESSAGE_PREFIXES.iter().find_map(|prefix| path.strip_prefix(prefix)).unwrap_or(path)
}

fn add_finding(
    findings: &mut Vec<v1::Finding>,
    kind: Kind,
    place: &RequestPlace,
    (field, message): (&str, String),
    related: impl IntoIterator<Item = String>,
) {
    if findings.len() < FINDINGS_MAX {
        findings.push(v1::Finding {
            kind: kind.into(),
            origin: place.origin.clone(),
            name: place.name.clone(),
            field: field.to_owned(),
            message,
            related: related.into_iter().take(RELATED_MAX).collect(),
        });
    }
}
