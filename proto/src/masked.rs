//! Copies and compares the fields of a message by the paths of a field mask.

/// A message that a field mask can address. `make proto` writes the implementations.
///
/// A path is a field, or a key of a field that is a message, such as `limits.hold_ttl`. Each member of a `oneof`
/// stands for the whole `oneof`. An unknown path names nothing.
pub trait Masked: Default + Clone {
    /// Every field, and every key of a field.
    const PATHS: &[&str];

    fn copy_field(&mut self, from: &Self, path: &str);

    fn has_same(&self, other: &Self, path: &str) -> bool;

    /// The paths that are set. A message is listed by its keys, unless none of them is set.
    fn list_set_paths(&self) -> Vec<String> {
        let (empty, mut without_keys) = (Self::default(), self.clone());
        let keys = || Self::PATHS.iter().copied().filter(|path| path.contains('.'));
        keys().for_each(|key| without_keys.copy_field(&empty, key));
        let set_keys: Vec<&str> = keys().filter(|key| !self.has_same(&without_keys, key)).collect();
        let fields = Self::PATHS.iter().copied().filter(|path| {
            !path.contains('.')
                && !self.has_same(&empty, path)
                && set_keys.iter().all(|key| split_path(key).0 != *path)
        });
        fields.chain(set_keys.iter().copied()).map(str::to_owned).collect()
    }
}

/// The field of a path, and its key if it has one.
#[must_use]
pub fn split_path(path: &str) -> (&str, Option<&str>) {
    path.split_once('.').map_or((path, None), |(field, key)| (field, Some(key)))
}

pub(crate) fn copy_key<M: Masked>(to: &mut Option<M>, from: Option<&M>, key: &str) {
    match (from, to.as_mut()) {
        (Some(from), _) => to.get_or_insert_default().copy_field(from, key),
        (None, Some(to)) => to.copy_field(&M::default(), key),
        (None, None) => {}
    }
}

/// A missing message differs from an empty one in every key, because an empty policy can allow something.
pub(crate) fn has_same_key<M: Masked>(one: Option<&M>, other: Option<&M>, key: &str) -> bool {
    match (one, other) {
        (Some(one), Some(other)) => one.has_same(other, key),
        _ => one.is_none() && other.is_none(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::v1::{Limits, Performance, ResalePolicy};

    fn with_limits(per_hold: Option<u32>, per_buyer: Option<u32>) -> Performance {
        let limits =
            Limits { seats_per_hold_max: per_hold, seats_per_buyer_max: per_buyer, ..Limits::default() };
        Performance { limits: Some(limits), ..Performance::default() }
    }

    #[test]
    fn key_is_copied_and_compared_without_its_neighbours() {
        let (mut changed, wanted) = (with_limits(Some(1), Some(2)), with_limits(Some(3), None));
        changed.copy_field(&wanted, "limits.seats_per_hold_max");
        assert_eq!(changed, with_limits(Some(3), Some(2)));
        assert!(changed.has_same(&wanted, "limits.seats_per_hold_max"));
        assert!(!changed.has_same(&wanted, "limits"));
    }

    #[test]
    fn set_paths_are_keys_where_a_message_has_any() {
        let terms = Performance {
            booking_fee_minor: 5,
            resale_policy: Some(ResalePolicy::default()),
            ..with_limits(None, Some(2))
        };
        assert_eq!(
            terms.list_set_paths(),
            ["booking_fee_minor", "resale_policy", "limits.seats_per_buyer_max"]
        );
    }
}
