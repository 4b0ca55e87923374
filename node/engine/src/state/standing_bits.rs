//! Finds the lowest free places of a standing area without reading the bits of its taken places.

use std::ops::Range;

/// One bit for each word of a free map from `first_word` on, set if that word has a free place. The largest venue needs about 50 words.
#[derive(Clone, Debug)]
pub(super) struct WordIndex {
    first_word: usize,
    bits: Box<[u64]>,
}

impl WordIndex {
    /// An index of these words, in which no place is free.
    pub(super) fn new(words: Range<usize>) -> Self {
        Self { first_word: words.start, bits: vec![0; words.len().div_ceil(64)].into() }
    }

    /// Records the new value of a word. Words before the indexed ones are ignored.
    #[inline]
    pub(super) fn update(&mut self, word: usize, value: u64) {
        let Some(offset) = word.checked_sub(self.first_word) else { return };
        let bits = &mut self.bits[offset / 64];
        *bits = *bits & !(1 << (offset % 64)) | u64::from(value != 0) << (offset % 64);
    }

    pub(super) fn clear(&mut self) {
        self.bits.fill(0);
    }

    /// The set bits of `words[range]`, ascending and counted from the start of the range.
    pub(super) fn set_bits<'a>(
        &'a self,
        words: &'a [u64],
        range: Range<usize>,
    ) -> impl Iterator<Item = u32> + use<'a> {
        let (start, end) = (range.start - self.first_word, range.end - self.first_word);
        let offsets = (start / 64..end.div_ceil(64))
            .flat_map(|index| ones(self.bits[index]).map(move |bit| index * 64 + bit));
        offsets.filter(move |offset| (start..end).contains(offset)).flat_map(move |offset| {
            ones(words[self.first_word + offset]).map(move |bit| ((offset - start) * 64 + bit) as u32)
        })
    }
}

/// The positions of the set bits of a word, ascending.
fn ones(mut word: u64) -> impl Iterator<Item = usize> {
    std::iter::from_fn(move || {
        let bit = (word != 0).then(|| word.trailing_zeros() as usize)?;
        word &= word - 1;
        Some(bit)
    })
}
