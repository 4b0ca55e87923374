//! Decides which stated fields are written, so that an old file does not undo newer changes.
//!
//! | file | node | result |
//! |---|---|---|
//! | anything | equals the file | nothing to decide |
//! | equals the base | differs | the node's value stays, with a warning |
//! | changed | equals the base | written |
//! | changed | changed otherwise | refused |

use std::collections::HashMap;

use earlybird_persistence::{AppliedFileRow, ShowPlanStore, StoreError};
use earlybird_proto::Masked;
use earlybird_proto::masked::split_path;
use earlybird_proto::v1::{self, finding::Kind};
use earlybird_text::names::find_name;
use prost::Message;
use prost_types::FieldMask;

use super::plan::{Plan, RequestPlace, Resource};

/// What the node remembers of a resource from the last request that stated it.
#[derive(Clone, PartialEq, Message)]
pub(super) struct Base {
    /// The resource with the file's values. It is not set if no file has stated the resource.
    #[prost(message, optional, tag = "1")]
    pub(super) values: Option<v1::PlannedResource>,
    /// The paths that the file has stated. The other values were the node's.
    #[prost(string, repeated, tag = "2")]
    pub(super) stated: Vec<String>,
    /// Whether a date is a draft only until its show is complete. If its job fails, the next request publishes it.
    #[prost(bool, tag = "3")]
    pub(super) publishes_when_complete: bool,
}

/// Two versions of a resource, both as the node shows it, so that a spelling or an order is no difference.
pub(super) struct Versions<'v, M> {
    pub(super) present: &'v M,
    /// `present` with every stated value.
    pub(super) file: &'v M,
    pub(super) stated: &'v [String],
    /// Without a stored base: the paths that nobody can have changed, such as all of a resource without updates.
    pub(super) untouched: &'v [String],
}

pub(super) struct Merger {
    from_file: bool,
    overwrite: bool,
    bases: HashMap<String, Base>,
}

impl Merger {
    /// Reads the bases of the resources with these names.
    pub(super) async fn read(
        store: &dyn ShowPlanStore,
        request: &v1::ApplyShowRequest,
        names: &[String],
    ) -> Result<Self, StoreError> {
        let decode = |AppliedFileRow { name, body }| match Base::decode(body) {
            Ok(base) => Ok((name.into(), base)),
            Err(error) => Err(StoreError::Corrupt { what: format!("the base of {name}: {error}") }),
        };
        let bases = store.applied_files(names).await?.into_iter().map(decode).collect::<Result<_, _>>()?;
        Ok(Self { from_file: request.from_file, overwrite: request.overwrite, bases })
    }

    pub(super) fn find_base(&self, name: &str) -> Option<&Base> {
        self.bases.get(name)
    }

    /// Returns the stated paths that are to be written, also those that have their values already, and remembers the
    /// file's values.
    pub(super) fn merge<M: Resource>(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        versions: &Versions<M>,
    ) -> Vec<String> {
        let Versions { present, file, stated, untouched } = *versions;
        if !self.from_file {
            return stated.to_vec();
        }
        let stored = self.bases.get(&place.name);
        let base = stored.and_then(|base| Some((M::find_in(base.values.as_ref())?, &base.stated)));
        let mut written = Vec::new();
        for path in stated {
            let is_file_unchanged = base.is_some_and(|(values, stated_before)| {
                stated_before.iter().any(|before| do_overlap(before, path)) && values.has_same(file, path)
            });
            let is_node_unchanged =
                base.map_or_else(|| untouched.contains(path), |(values, _)| values.has_same(present, path));
            if self.overwrite || present.has_same(file, path) || (is_node_unchanged && !is_file_unchanged) {
                written.push(path.clone());
            } else if is_file_unchanged {
                let message =
                    "was changed elsewhere since the file was applied, and keeps that value".to_owned();
                plan.warn_as(Kind::ChangedElsewhere, place, (path, message), []);
            } else {
                let message = match base {
                    Some(_) => "was changed both in the file and elsewhere since the file was applied",
                    None => "differs from the node's value, which may be newer: no file has stated it yet",
                };
                plan.refuse_as(Kind::ChangedElsewhere, place, (path, message.to_owned()), []);
            }
        }
        let is_marked = stored.is_some_and(|base| base.publishes_when_complete);
        self.remember(plan, place, (file, stated), is_marked && stated.iter().all(|path| path != "draft"));
        written
    }

    /// Remembers the values of a new resource, as the node will show it.
    pub(super) fn remember_new(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        created: &impl Resource,
        stated: &[String],
    ) {
        self.remember(plan, place, (created, stated), false);
    }

    pub(super) fn remember(
        &self,
        plan: &mut Plan,
        place: &RequestPlace,
        (file, stated): (&impl Resource, &[String]),
        publishes_when_complete: bool,
    ) {
        let mut base = Base { publishes_when_complete, ..Base::default() };
        if self.from_file {
            (base.values, base.stated) = (Some(file.clone().wrap()), stated.to_vec());
        }
        if self.bases.get(&place.name).map_or(base != Base::default(), |stored| *stored != base) {
            plan.bases
                .push(AppliedFileRow { name: place.name.as_str().into(), body: base.encode_to_vec().into() });
        }
    }
}

/// Takes the `present` list if the stated one has the same names, in whatever order and spelling.
pub(super) fn keep_same_names(stated: &mut Vec<String>, present: &[String]) {
    let covers = |all: &[String], some: &[String]| some.iter().all(|name| find_name(all, name).is_some());
    if covers(present, stated) && covers(stated, present) {
        present.clone_into(stated);
    }
}

fn do_overlap(one: &str, other: &str) -> bool {
    one == other || one == split_path(other).0 || other == split_path(one).0
}

/// The stated paths of a resource, sorted. `accepted` has the fields that a request can state. The mask may also name
/// the `ignored` ones. Any other path is a violation.
pub(super) fn read_mask<M: Masked>(
    plan: &mut Plan,
    place: &RequestPlace,
    (message, mask): (&M, Option<&FieldMask>),
    accepted: &[&str],
    ignored: &[&str],
) -> Vec<String> {
    let mut paths = mask.map_or_else(|| message.list_set_paths(), |mask| mask.paths.clone());
    paths.sort_unstable();
    paths.dedup();
    paths.retain(|path| {
        let field = split_path(path).0;
        let is_accepted = accepted.contains(&field) && M::PATHS.contains(&path.as_str());
        if !is_accepted && mask.is_some() && !ignored.contains(&field) {
            plan.refuse(place, path, "is no field that can be stated");
        }
        is_accepted
    });
    paths
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Merges the title of a show. Returns whether it is written, and the numbers of warnings and violations.
    fn merge(base: Option<&str>, file: &str, node: &str, overwrite: bool) -> (bool, usize, usize) {
        let show = |title: &str| v1::Show { title: title.into(), ..Default::default() };
        let (place, stated) =
            (RequestPlace { name: "shows/carmen".into(), ..RequestPlace::default() }, ["title".to_owned()]);
        let base = base.map(|title| Base {
            values: Some(show(title).wrap()),
            stated: stated.to_vec(),
            ..Base::default()
        });
        let bases = base.map(|base| (place.name.clone(), base)).into_iter().collect();
        let versions = Versions { present: &show(node), file: &show(file), stated: &stated, untouched: &[] };
        let mut plan = Plan::default();
        let written = Merger { from_file: true, overwrite, bases }.merge(&mut plan, &place, &versions);
        (written == stated, plan.warnings.len(), plan.violations.len())
    }

    #[test]
    fn file_writes_only_what_it_has_changed() {
        assert_eq!(merge(Some("a"), "a", "b", false), (false, 1, 0));
        assert_eq!(merge(Some("a"), "b", "a", false), (true, 0, 0));
        assert_eq!(merge(Some("a"), "b", "b", false), (true, 0, 0));
        assert_eq!(merge(Some("a"), "b", "c", false), (false, 0, 1));
        assert_eq!(merge(None, "b", "c", false), (false, 0, 1));
    }

    #[test]
    fn overwrite_writes_every_stated_value() {
        for base in [None, Some("a"), Some("b")] {
            assert_eq!(merge(base, "b", "c", true), (true, 0, 0), "{base:?}");
        }
    }
}
