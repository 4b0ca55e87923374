//! Keeps one value for each organiser, such as the semaphore that limits its calls.

use std::sync::Arc;

use hashbrown::HashMap;
use parking_lot::Mutex;

/// Values are never removed. So names must come from signed tokens or from stored performances, and not from requests.
pub struct PerOrganiser<T>(Mutex<HashMap<String, Arc<T>>>);

impl<T> Default for PerOrganiser<T> {
    fn default() -> Self {
        Self(Mutex::default())
    }
}

impl<T> PerOrganiser<T> {
    /// The value of an organiser, which `make` makes at the first call.
    pub fn find_or_make(&self, organiser: &str, make: impl FnOnce() -> T) -> Arc<T> {
        Arc::clone(self.0.lock().entry_ref(organiser).or_insert_with(|| Arc::new(make())))
    }
}
