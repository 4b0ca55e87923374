//! The calls and streams that each buyer has open. A frontend, which calls for all its buyers, is not limited.

use std::sync::Arc;

use hashbrown::HashMap;
use parking_lot::Mutex;

use crate::api::auth::Caller;

pub(super) struct BuyerCalls {
    max: usize,
    /// By the subject of the token. Who has no call open has no entry.
    open: Mutex<HashMap<String, usize>>,
}

impl BuyerCalls {
    /// At most `max` for each buyer.
    pub(super) fn new(max: usize) -> Self {
        Self { max, open: Mutex::default() }
    }

    /// Counts a call until the guard is dropped. Fails when its buyer has as many as they may.
    pub(super) fn begin_call(self: &Arc<Self>, caller: &Caller) -> Result<Option<BuyerCall>, ()> {
        let Some(buyer) = caller.buyer() else { return Ok(None) };
        let mut open = self.open.lock();
        let count = open.entry_ref(buyer).or_insert(0);
        if *count >= self.max {
            return Err(());
        }
        *count += 1;
        Ok(Some(BuyerCall { calls: Arc::clone(self), caller: caller.clone() }))
    }
}

/// An open call of a buyer.
pub(super) struct BuyerCall {
    calls: Arc<BuyerCalls>,
    caller: Caller,
}

impl Drop for BuyerCall {
    fn drop(&mut self) {
        let Some(buyer) = self.caller.buyer() else { return };
        let mut open = self.calls.open.lock();
        match open.get_mut(buyer) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(open.remove(buyer)),
        }
    }
}
