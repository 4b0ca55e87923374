//! A growable array with reusable slots.

use std::mem::replace;

use super::paged_list::PagedList;

/// Values by a small stable number. Slots are reused, so a slot number means nothing once its value is removed.
#[derive(Clone, Debug)]
pub(crate) struct Slab<T> {
    slots: PagedList<Slot<T>>,
    /// The slot that became vacant last. It names the one before it, and so on.
    vacant: Option<u32>,
    values: usize,
}

#[derive(Clone, Debug)]
enum Slot<T> {
    Taken(T),
    Vacant { next: Option<u32> },
}

impl<T> Slot<T> {
    fn value(&self) -> Option<&T> {
        match self {
            Self::Taken(value) => Some(value),
            Self::Vacant { .. } => None,
        }
    }
}

impl<T: Clone> Slab<T> {
    pub(crate) fn new() -> Self {
        Self { slots: PagedList::new(), vacant: None, values: 0 }
    }

    #[inline]
    pub(crate) fn insert(&mut self, value: T) -> u32 {
        let slot = self.vacant.unwrap_or_else(|| self.add_slot());
        let Some(place @ &mut Slot::Vacant { next }) = self.slots.get_mut(slot as usize) else {
            unreachable!("vacant slots name only vacant slots")
        };
        *place = Slot::Taken(value);
        self.vacant = next;
        self.values += 1;
        slot
    }

    fn add_slot(&mut self) -> u32 {
        let slot = u32::try_from(self.slots.len());
        self.slots.push(Slot::Vacant { next: None });
        slot.expect("slots are bounded by seats and waiters, which are u32")
    }

    #[inline]
    pub(crate) fn remove(&mut self, slot: u32) -> T {
        let vacant = Slot::Vacant { next: self.vacant.replace(slot) };
        let Some(Slot::Taken(value)) = self.slots.get_mut(slot as usize).map(|place| replace(place, vacant))
        else {
            unreachable!("a slot lives as long as something refers to it")
        };
        self.values -= 1;
        value
    }

    #[inline]
    pub(crate) fn get(&self, slot: u32) -> &T {
        self.find(slot).expect("a slot lives as long as something refers to it")
    }

    #[inline]
    pub(crate) fn get_mut(&mut self, slot: u32) -> &mut T {
        self.find_mut(slot).expect("a slot lives as long as something refers to it")
    }

    /// The value of a slot that may be vacant.
    #[inline]
    pub(crate) fn find(&self, slot: u32) -> Option<&T> {
        self.slots.get(slot as usize)?.value()
    }

    #[inline]
    pub(crate) fn find_mut(&mut self, slot: u32) -> Option<&mut T> {
        match self.slots.get_mut(slot as usize)? {
            Slot::Taken(value) => Some(value),
            Slot::Vacant { .. } => None,
        }
    }

    /// Lets the next clone share all pages.
    pub(crate) fn share(&mut self) {
        self.slots.share();
    }

    pub(crate) fn len(&self) -> usize {
        self.values
    }

    /// All values with their slots, by slot.
    pub(crate) fn iter(&self) -> impl Iterator<Item = (u32, &T)> {
        (0..).zip(self.slots.iter()).filter_map(|(slot, place)| Some((slot, place.value()?)))
    }
}
