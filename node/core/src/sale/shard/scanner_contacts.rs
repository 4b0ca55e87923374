//! When each scanner last called. Only this activation knows it: a journal entry for every poll would outnumber the scans.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use earlybird_engine::{ScannerId, Timestamp};

use super::Shard;

impl Shard {
    /// Records a call of a scanner, unless the performance does not know the scanner. The call counts as use, so the performance is not
    /// passivated while its door is open. Do not call it inside [`Shard::read_state`].
    pub fn record_scanner_contact(&self, scanner: ScannerId) {
        if self.read_state(|state| state.find_scanner(scanner).is_some()) {
            let now = self.now();
            self.used_ms.store(now.0, Ordering::Relaxed);
            self.scanner_contacts.lock().insert(scanner.number, now);
        }
    }

    /// The last calls, by the number of the scanner.
    #[must_use]
    pub fn scanner_contacts(&self) -> BTreeMap<u32, Timestamp> {
        self.scanner_contacts.lock().clone()
    }
}
