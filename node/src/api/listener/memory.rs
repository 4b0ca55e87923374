//! One budget of memory for long requests and for unread responses, which sessions, lists and watches have most of.
//!
//! Short calls are not counted: there is a limit for their number. When the budget is used up, new calls and reads are refused.
//! Responses to accepted changes are sent in any case, and sessions go on. Buyers may take half of the budget, so that they cannot
//! keep out the frontends, and what strangers read a quarter, so that it leaves as much to the buyers.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use bytes::Bytes;
use metrics::Gauge;

use super::organisers::{ORGANISER_PARTS, OrganiserShare};

/// An organiser's share has room for the largest seating plan, however small the budget is.
const SHARE_BYTES_MIN: usize = 40 << 20;

pub(crate) struct ClientMemory {
    bytes_max: usize,
    taken: AtomicUsize,
    /// The metric with the same number.
    gauge: Gauge,
}

impl ClientMemory {
    pub(crate) fn new(bytes_max: usize) -> Self {
        Self {
            bytes_max,
            taken: AtomicUsize::new(0),
            gauge: metrics::gauge!("earlybird_client_memory_bytes"),
        }
    }

    /// The memory of a call, which has taken nothing yet.
    pub(super) fn begin_call(self: &Arc<Self>, is_of_buyer: bool) -> CallMemory {
        let bytes_max = if is_of_buyer { self.bytes_max / 2 } else { self.bytes_max };
        CallMemory { memory: Arc::clone(self), bytes_max, taken: AtomicUsize::new(0), share: None }
    }
}

/// The share of one call in the budget. It is given back when this is dropped, however the call ends.
pub(super) struct CallMemory {
    memory: Arc<ClientMemory>,
    /// This call may take more memory while all calls together have taken less than this.
    bytes_max: usize,
    taken: AtomicUsize,
    /// Of its organiser, if it has one.
    share: Option<Arc<OrganiserShare>>,
}

impl CallMemory {
    /// Has a call that has taken nothing yet count for an organiser, too.
    pub(super) fn within_share(mut self, share: Arc<OrganiserShare>) -> Self {
        self.share = Some(share);
        self
    }

    /// How many more bytes it may take.
    fn count_room(&self) -> usize {
        let room = self.bytes_max.saturating_sub(self.memory.taken.load(Ordering::Relaxed));
        self.share.as_ref().map_or(room, |share| {
            let share_max = (self.memory.bytes_max / ORGANISER_PARTS).max(SHARE_BYTES_MIN);
            room.min(share_max.saturating_sub(share.taken_bytes.load(Ordering::Relaxed)))
        })
    }

    /// Takes more memory, unless that is too much for the budget.
    pub(super) fn try_take(&self, bytes: usize) -> bool {
        let is_too_much = bytes > self.count_room();
        if !is_too_much {
            self.take(bytes);
        }
        !is_too_much
    }

    /// Takes more memory even beyond the budget, because it is in use already.
    pub(super) fn take(&self, bytes: usize) {
        if bytes > 0 {
            self.taken.fetch_add(bytes, Ordering::Relaxed);
            self.memory.taken.fetch_add(bytes, Ordering::Relaxed);
            self.memory.gauge.increment(bytes as f64);
            if let Some(share) = &self.share {
                share.taken_bytes.fetch_add(bytes, Ordering::Relaxed);
            }
        }
    }

    pub(super) fn give_back(&self, bytes: usize) {
        if bytes > 0 {
            self.taken.fetch_sub(bytes, Ordering::Relaxed);
            self.memory.taken.fetch_sub(bytes, Ordering::Relaxed);
            self.memory.gauge.decrement(bytes as f64);
            if let Some(share) = &self.share {
                share.taken_bytes.fetch_sub(bytes, Ordering::Relaxed);
            }
        }
    }

    pub(super) fn is_used_up(&self) -> bool {
        self.count_room() == 0
    }
}

impl Drop for CallMemory {
    fn drop(&mut self) {
        self.give_back(self.taken.load(Ordering::Relaxed));
    }
}

/// The share of all resources that anybody may read.
pub(crate) struct ResourceMemory {
    memory: CallMemory,
    bytes_max: usize,
}

impl ResourceMemory {
    pub(crate) fn new(memory: &Arc<ClientMemory>) -> Arc<Self> {
        Arc::new(Self { memory: memory.begin_call(false), bytes_max: memory.bytes_max / 4 })
    }

    /// Counts a resource once, however many read it, until the last of its clones is dropped.
    ///
    /// # Errors
    /// The resource, if that would be too much.
    pub(crate) fn count_resource(self: &Arc<Self>, content: Box<[u8]>) -> Result<Bytes, Box<[u8]>> {
        let taken = self.memory.taken.load(Ordering::Relaxed).saturating_add(content.len());
        if taken > self.bytes_max || !self.memory.try_take(content.len()) {
            return Err(content);
        }
        Ok(Bytes::from_owner(CountedResource { content, memory: Arc::clone(self) }))
    }
}

#[derive(derive_more::AsRef)]
struct CountedResource {
    #[as_ref([u8])]
    content: Box<[u8]>,
    memory: Arc<ResourceMemory>,
}

impl Drop for CountedResource {
    fn drop(&mut self) {
        self.memory.memory.give_back(self.content.len());
    }
}

#[cfg(test)]
mod tests {
    use super::super::organisers::OrganiserShares;
    use super::*;

    #[test]
    fn an_organiser_has_a_quarter() {
        let (memory, shares) = (Arc::new(ClientMemory::new(400 << 20)), OrganiserShares::new(1));
        let [blue, more_blue, red] = ["blue", "blue", "red"]
            .map(|name| memory.begin_call(false).within_share(shares.find_share(name)));
        assert!(blue.try_take(100 << 20) && !more_blue.try_take(1) && red.try_take(100 << 20));
        drop(blue);
        assert!(more_blue.try_take(100 << 20));
    }

    #[test]
    fn buyers_have_half_and_everything_is_given_back() {
        let memory = Arc::new(ClientMemory::new(100));
        let [ann, web] = [true, false].map(|is_of_buyer| memory.begin_call(is_of_buyer));
        assert!(ann.try_take(30) && !ann.try_take(21) && ann.try_take(20) && ann.is_used_up());
        assert!(!web.is_used_up() && web.try_take(50) && !web.try_take(1));
        web.take(30);
        web.give_back(25);
        assert_eq!(memory.taken.load(Ordering::Relaxed), 105);
        drop((ann, web));
        assert_eq!(memory.taken.load(Ordering::Relaxed), 0);
    }

    #[test]
    fn a_resource_counts_once_and_until_nobody_has_it() {
        let clients = Arc::new(ClientMemory::new(100));
        let resources = ResourceMemory::new(&clients);
        let count = |bytes| resources.count_resource(vec![0_u8; bytes].into_boxed_slice());
        let map = count(20).unwrap();
        let mut reader = map.clone();
        assert!(count(6).is_err() && count(5).is_ok());
        drop((map, reader.split_to(10)));
        assert_eq!(clients.taken.load(Ordering::Relaxed), 20);
        drop(reader);
        assert_eq!(clients.taken.load(Ordering::Relaxed), 0);
        let others = clients.begin_call(false);
        assert!(others.try_take(90) && count(11).is_err() && count(10).is_ok(), "all have one budget");
    }
}
