//! From a key to the slot of its value, without a second copy of the key.
//!
//! One table that doubles when it is full would move a million keys at once, while the performance is locked. So there are
//! several, and one more whenever they are full on average: it takes its keys from one of the others (linear hashing,
//! W. Litwin, VLDB 1980).

use std::hash::{BuildHasher, Hash};
use std::hint::select_unpredictable;

use foldhash::fast::FixedState;
use hashbrown::HashTable;

use super::shareable::Shareable;
use crate::{BuyerId, HoldId, RequestId};

/// Keys of a table on average. A table has up to twice as many, and to move those takes a tenth of a millisecond.
const KEYS_PER_TABLE: usize = 16_384;

/// An index of slots by a key that is stored in the slot itself: 9 bytes a place.
///
/// Buyers and request ids are chosen by clients, so an adversary who knew the hash could make all of them collide. The
/// defence is a seed that the caller of [`crate::State::with_seed`] draws at random for each process; the order of the
/// tables is never observed, so the seed is no part of the canonical state.
#[derive(Clone, Debug)]
pub(crate) struct KeyIndex {
    /// At least one.
    tables: Vec<Shareable<HashTable<Indexed>>>,
    /// The bits that the numbers of the tables need.
    mask: usize,
    keys: usize,
    hasher: FixedState,
}

/// A slot with the hash of its key, so that it can be moved without a look at the key, which is rarely in the cache.
#[derive(Clone, Copy, Debug)]
struct Indexed {
    slot: u32,
    hash: u32,
}

impl Indexed {
    /// `hashbrown` uses the lowest and the highest bits.
    fn wide_hash(&self) -> u64 {
        u64::from(self.hash) << 32 | u64::from(self.hash)
    }
}

/// What something is found by.
pub(crate) trait Key: Hash {
    fn hash_by(&self, hasher: &FixedState) -> u32 {
        hasher.hash_one(self) as u32
    }
}

impl Key for RequestId {}

impl Key for BuyerId {
    /// The same hash as that of the id itself, without a call into another crate.
    #[inline]
    fn hash_by(&self, hasher: &FixedState) -> u32 {
        hasher.hash_one(self.0.as_str()) as u32
    }
}

impl Key for HoldId {
    /// Holds are made in the order of their numbers, and mostly end so. So eight that follow each other stand side by side, in one line of the
    /// cache. They differ in the highest bits as well, by which `hashbrown` tells neighbours apart.
    fn hash_by(&self, hasher: &FixedState) -> u32 {
        let (run, place) = (hasher.hash_one(self.0 / 8) as u32, (self.0 % 8) as u32);
        ((run & !7) | place) ^ (place << 29)
    }
}

impl KeyIndex {
    pub(crate) fn new(seed: u64) -> Self {
        Self { tables: vec![Shareable::default()], mask: 0, keys: 0, hasher: FixedState::with_seed(seed) }
    }

    fn indexed<K: Key>(&self, key: &K, slot: u32) -> Indexed {
        Indexed { slot, hash: key.hash_by(&self.hasher) }
    }

    /// The slot of `key`; `has_key` tells whether a slot's value has it.
    #[inline]
    pub(crate) fn find<K: Key>(&self, key: &K, has_key: impl Fn(u32) -> bool) -> Option<u32> {
        // In the burst of an on-sale nobody has paid yet, or given anything back.
        if self.keys == 0 {
            return None;
        }
        let wanted = self.indexed(key, 0);
        let table = &self.tables[table_of(wanted.hash, self.tables.len(), self.mask)];
        let found = table.find(wanted.wide_hash(), |other| other.hash == wanted.hash && has_key(other.slot));
        found.map(|found| found.slot)
    }

    /// Adds a key that is not there.
    #[inline]
    pub(crate) fn insert<K: Key>(&mut self, key: &K, slot: u32) {
        if self.keys == self.tables.len() * KEYS_PER_TABLE {
            self.add_table();
        }
        let added = self.indexed(key, slot);
        let table = table_of(added.hash, self.tables.len(), self.mask);
        self.tables[table].get_mut().insert_unique(added.wide_hash(), added, Indexed::wide_hash);
        self.keys += 1;
    }

    /// Adds a table, and moves the keys into it that belong there now: all of them are in one other table.
    #[cold]
    fn add_table(&mut self) {
        let (added, count) = (self.tables.len(), self.tables.len() + 1);
        self.mask = count.next_power_of_two() - 1;
        let source = self.tables[added - (1 << added.ilog2())].get_mut();
        let mut table = HashTable::with_capacity(source.len() / 2);
        for moved in source.extract_if(|indexed| table_of(indexed.hash, count, self.mask) == added) {
            table.insert_unique(moved.wide_hash(), moved, Indexed::wide_hash);
        }
        self.tables.push(Shareable::Own(table));
    }

    /// Removes a key that is there.
    #[inline]
    pub(crate) fn remove<K: Key>(&mut self, key: &K, slot: u32) {
        let removed = self.indexed(key, slot);
        let table = table_of(removed.hash, self.tables.len(), self.mask);
        let found = self.tables[table].get_mut().find_entry(removed.wide_hash(), |other| other.slot == slot);
        found.expect("a key is indexed as long as its slot lives").remove();
        self.keys -= 1;
    }

    /// Lets the next clone share all tables.
    pub(crate) fn share(&mut self) {
        self.tables.iter_mut().for_each(Shareable::share);
    }

    pub(crate) fn len(&self) -> usize {
        self.keys
    }
}

/// The table of a hash while there are `count` of them: by its bits as if their number were the next power of two, and by one
/// bit less where that table is yet to come. Within a table the bits below count.
fn table_of(hash: u32, count: usize, mask: usize) -> usize {
    let table = (hash >> 16) as usize & mask;
    select_unpredictable(table < count, table, table & (mask >> 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    impl Key for u32 {}
    impl Key for u64 {}

    #[test]
    fn finds_every_key_while_tables_are_added() {
        let keys: Vec<u64> =
            (0..150_000).map(|number: u64| number.wrapping_mul(0x9e37_79b9_7f4a_7c15)).collect();
        let mut index = KeyIndex::new(7);
        for (slot, key) in (0..).zip(&keys) {
            index.insert(key, slot);
        }
        for (slot, key) in (0..).zip(&keys) {
            assert_eq!(index.find(key, |other| keys[other as usize] == *key), Some(slot));
            if slot % 3 == 0 {
                index.remove(key, slot);
                assert_eq!(index.find(key, |other| keys[other as usize] == *key), None);
            }
        }
        assert_eq!(index.len(), 100_000);
    }

    /// The performance is locked while keys are moved, so it must never be all of them.
    #[test]
    fn no_table_grows_beyond_its_share() {
        let mut index = KeyIndex::new(7);
        for number in 0..300_000_u32 {
            index.insert(&number, number);
        }
        let largest = index.tables.iter().map(|table| table.len()).max();
        assert!(largest < Some(5 * KEYS_PER_TABLE / 2), "the largest table has {largest:?} keys");
    }
}
