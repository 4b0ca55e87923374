//! Entries as a row has them from form 7 on: of each, the bytes that differ from the entry before it.
//!
//! ```text
//! before   07 01 2a 9c 03 00 11 40 05
//! entry    07 01 2b 9c 03 00 12 40 05 6e
//! packed   44 2b 12   00   6e             for each eight bytes one that says which of them follow; then what is beyond the entry before
//! ```
//!
//! What is committed together has the same time, and numbers that follow each other, so little more than its request is left of an entry.
//! Compression libraries look for runs of four equal bytes and more, and pay three for each: the runs here are shorter.

/// All but the highest bit of each byte.
const LOW_BITS: u64 = 0x7f7f_7f7f_7f7f_7f7f;

/// Adds an entry to a body.
pub(crate) fn pack_entry(body: &mut Vec<u8>, before: &[u8], entry: &[u8]) {
    let (common, beyond) = entry.split_at(entry.len().min(before.len()));
    let (words, last) = common.as_chunks();
    let (words_before, last_before) = before[..common.len()].as_chunks();
    for (word, before) in words.iter().zip(words_before) {
        pack_word(body, *word, *before);
    }
    if !last.is_empty() {
        let pad = |bytes: &[u8]| std::array::from_fn(|place| bytes.get(place).copied().unwrap_or(0));
        pack_word(body, pad(last), pad(last_before));
    }
    body.extend_from_slice(beyond);
}

#[inline(always)]
fn pack_word(body: &mut Vec<u8>, word: [u8; 8], before: [u8; 8]) {
    let difference = u64::from_le_bytes(word) ^ u64::from_le_bytes(before);
    if difference == 0 {
        return body.push(0);
    }
    // The lowest bit of each byte that differs. The multiplication gathers these eight bits in the highest byte.
    let marks = ((((difference & LOW_BITS) + LOW_BITS) | difference) & !LOW_BITS) >> 7;
    let mut packed = [0; 16];
    packed[0] = (marks.wrapping_mul(0x0102_0408_1020_4080) >> 56) as u8;
    let mut length = 1;
    // Without a branch, because the CPU cannot predict which bytes differ. A byte that does not is overwritten by the next.
    for (byte, mark) in word.into_iter().zip(marks.to_le_bytes()) {
        packed[length] = byte;
        length += usize::from(mark & 1);
    }
    // A copy of constant length needs no call.
    let end = body.len() + length;
    body.extend_from_slice(&packed);
    body.truncate(end);
}

/// Turns the entry before into the one of this length that `body` begins with. Returns what comes behind it; none if it is damaged.
pub(crate) fn unpack_entry<'b>(mut body: &'b [u8], entry: &mut Vec<u8>, length: usize) -> Option<&'b [u8]> {
    entry.truncate(length);
    for bytes in entry.chunks_mut(8) {
        let mut places = *body.split_off_first()?;
        while places != 0 {
            *bytes.get_mut(places.trailing_zeros() as usize)? = *body.split_off_first()?;
            places &= places - 1;
        }
    }
    entry.extend_from_slice(body.split_off(..length - entry.len())?);
    Some(body)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pack(before: &[u8], entry: &[u8]) -> Vec<u8> {
        let mut body = Vec::new();
        pack_entry(&mut body, before, entry);
        body
    }

    /// Journals have these bytes.
    #[test]
    fn what_differs_is_written() {
        let before = [0x07, 0x01, 0x2a, 0x9c, 0x03, 0x00, 0x11, 0x40, 0x05];
        let entry = [0x07, 0x01, 0x2b, 0x9c, 0x03, 0x00, 0x12, 0x40, 0x05, 0x6e];
        assert_eq!(pack(&before, &entry), [0x44, 0x2b, 0x12, 0x00, 0x6e]);
        assert_eq!(pack(&[], &entry), entry);
    }

    #[test]
    fn every_entry_comes_back_behind_every_other() {
        let entries =
            (0..20_u8).flat_map(|length| [1, 2, 7].map(|step| (0..length).map(|n| n / step).collect()));
        let entries: Vec<Vec<u8>> = entries.collect();
        for (before, entry) in entries.iter().flat_map(|one| entries.iter().map(move |other| (one, other))) {
            let body = [&pack(before, entry)[..], b"next"].concat();
            let mut read = before.clone();
            assert_eq!(unpack_entry(&body, &mut read, entry.len()), Some(&b"next"[..]));
            assert_eq!(read, *entry);
        }
    }

    #[test]
    fn what_is_cut_off_or_points_beyond_the_entry_is_damaged() {
        for (body, length) in
            [(&[][..], 2), (&[0b11, 9], 2), (&[0b100, 9], 2), (&[0, 9], 4), (&[0], usize::MAX)]
        {
            assert_eq!(unpack_entry(body, &mut vec![1, 2], length), None, "{body:?}");
        }
    }
}
