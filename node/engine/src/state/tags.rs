//! Which allotment each seat is in. A tag is no claim, so a seat that comes back is in its allotment again.

use std::sync::Arc;

use crate::{Allotment, SeatIndex};

/// For each seat, the position of its unreleased allotment in the terms, counted from 1, or 0. Empty if no seat has a tag.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Tags(Arc<[u8]>);

impl Tags {
    /// The allotments must have passed [`crate::Settings::check`].
    pub(crate) fn new(allotments: &[Allotment], capacity: usize, is_released: impl Fn(&str) -> bool) -> Self {
        let mut tags = Vec::new();
        for (tag, allotment) in (1..).zip(allotments).filter(|(_, allotment)| !is_released(&allotment.id)) {
            tags.resize(capacity, 0);
            allotment.seats().for_each(|seat| tags[seat.as_usize()] = tag);
        }
        Self(tags.into())
    }

    /// Makes these seats public.
    pub(crate) fn without(mut self, seats: impl Iterator<Item = SeatIndex>) -> Self {
        let tags = Arc::make_mut(&mut self.0);
        for seat in seats {
            tags.get_mut(seat.as_usize()).into_iter().for_each(|tag| *tag = 0);
        }
        self
    }

    /// The position of the seat's allotment in the terms; none for a public seat.
    #[inline]
    pub(crate) fn of(&self, seat: SeatIndex) -> Option<usize> {
        usize::from(*self.0.get(seat.as_usize())?).checked_sub(1)
    }
}
