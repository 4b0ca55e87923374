//! The buyer ids of a room, stored compactly: a million ids of 36 bytes take about 50 MB.

use std::hash::BuildHasher as _;

use hashbrown::{DefaultHashBuilder, HashTable};

/// Arrivals in one chunk. Growing one chunk at a time avoids a second copy of all ids.
const CHUNK_ARRIVALS: usize = 4_096;

#[derive(Debug, Default, PartialEq)]
struct IdChunk {
    /// The ids, one after the other.
    bytes: Vec<u8>,
    /// The end of each id in `bytes`.
    ends: Vec<u32>,
}

/// Maps arrivals, counted from 1, to buyer ids and back. A buyer has one arrival; a blank arrival has no buyer.
#[derive(Debug, Default)]
pub(super) struct BuyerTable {
    chunks: Vec<IdChunk>,
    count: u32,
    /// The arrivals that are not blank, by the hash of their id.
    index: HashTable<u32>,
    hasher: DefaultHashBuilder,
}

/// The chunk of an arrival, and the range of its id in that chunk.
fn locate(chunks: &[IdChunk], arrival: u32) -> (usize, std::ops::Range<usize>) {
    let offset = arrival as usize - 1;
    let (chunk, slot) = (offset / CHUNK_ARRIVALS, offset % CHUNK_ARRIVALS);
    let ends = &chunks[chunk].ends;
    (chunk, slot.checked_sub(1).map_or(0, |before| ends[before] as usize)..ends[slot] as usize)
}

fn id_bytes(chunks: &[IdChunk], arrival: u32) -> &[u8] {
    let (chunk, range) = locate(chunks, arrival);
    &chunks[chunk].bytes[range]
}

impl BuyerTable {
    /// The highest arrival.
    pub(super) fn count(&self) -> u32 {
        self.count
    }

    pub(super) fn find_arrival(&self, buyer: &str) -> Option<u32> {
        let is_buyer = |arrival: &u32| id_bytes(&self.chunks, *arrival) == buyer.as_bytes();
        self.index.find(self.hasher.hash_one(buyer.as_bytes()), is_buyer).copied()
    }

    /// The buyer of an arrival; none if it is blank.
    pub(super) fn buyer_of(&self, arrival: u32) -> Option<&str> {
        let buyer = str::from_utf8(id_bytes(&self.chunks, arrival)).ok()?;
        (self.find_arrival(buyer) == Some(arrival)).then_some(buyer)
    }

    /// Gives a buyer the next arrival, and blanks the buyer's earlier one. An empty id gives a blank arrival.
    pub(super) fn push(&mut self, buyer: &str) {
        self.blank(buyer);
        if (self.count as usize).is_multiple_of(CHUNK_ARRIVALS) {
            if let Some(full) = self.chunks.last_mut() {
                full.bytes.shrink_to_fit();
            }
            self.chunks.push(IdChunk::default());
        }
        let chunk = self.chunks.last_mut().expect("a chunk has space");
        chunk.bytes.extend_from_slice(buyer.as_bytes());
        chunk.ends.push(chunk.bytes.len() as u32);
        self.count += 1;
        if !buyer.is_empty() {
            let rehash = |arrival: &u32| self.hasher.hash_one(id_bytes(&self.chunks, *arrival));
            self.index.insert_unique(self.hasher.hash_one(buyer.as_bytes()), self.count, rehash);
        }
    }

    /// Overwrites a buyer's id, and returns the arrival that it had.
    pub(super) fn blank(&mut self, buyer: &str) -> Option<u32> {
        let is_buyer = |arrival: &u32| id_bytes(&self.chunks, *arrival) == buyer.as_bytes();
        let entry = self.index.find_entry(self.hasher.hash_one(buyer.as_bytes()), is_buyer).ok()?;
        let (arrival, _) = entry.remove();
        let (chunk, range) = locate(&self.chunks, arrival);
        self.chunks[chunk].bytes[range].fill(0);
        Some(arrival)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ids_are_found_across_chunks_in_little_memory() {
        let (mut table, count) = (BuyerTable::default(), 5 * CHUNK_ARRIVALS as u32);
        (1..=count).for_each(|arrival| table.push(&format!("{arrival:036}")));
        for arrival in 1..=count {
            let buyer = format!("{arrival:036}");
            assert_eq!((table.find_arrival(&buyer), table.buyer_of(arrival)), (Some(arrival), Some(&*buyer)));
        }
        let chunks = table.chunks.iter().map(|chunk| chunk.bytes.capacity() + 4 * chunk.ends.capacity());
        assert!(chunks.sum::<usize>() + table.index.allocation_size() < 60 * count as usize);
    }

    #[test]
    fn a_blanked_id_is_gone_from_memory_and_its_arrival_stays_unused() {
        let mut table = BuyerTable::default();
        ["ann", "bob", "", "ann"].into_iter().for_each(|buyer| table.push(buyer));
        assert_eq!(table.blank("ann"), Some(4));
        assert_eq!(table.chunks[0].bytes, b"\0\0\0bob\0\0\0");
        assert_eq!([1, 2, 3, 4].map(|arrival| table.buyer_of(arrival)), [None, Some("bob"), None, None]);
        assert_eq!((table.count(), table.find_arrival("ann"), table.find_arrival("")), (4, None, None));
    }
}
