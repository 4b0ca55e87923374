//! Finds the stored key for another spelling of a code, such as `kırmızı` for `KIRMIZI`.

use std::collections::{BTreeSet, HashMap};

use earlybird_text::codes::fold_code_key;

use crate::access_codes::AccessCodeKey;

/// Stored keys by their folded form. Older releases may have stored several with the same form.
#[derive(Default)]
pub(crate) struct Spellings(HashMap<String, BTreeSet<AccessCodeKey>>);

impl Spellings {
    pub(crate) fn add_key(&mut self, key: AccessCodeKey) {
        self.0.entry(fold_code_key(&key.0)).or_default().insert(key);
    }

    /// The key under which a code is stored. A key that is stored, or that has no stored spelling, stays as it is.
    pub(crate) fn resolve_key(&self, key: &AccessCodeKey) -> AccessCodeKey {
        let others = self.0.get(&fold_code_key(&key.0)).filter(|stored| !stored.contains(key));
        others.and_then(BTreeSet::first).unwrap_or(key).clone()
    }
}
