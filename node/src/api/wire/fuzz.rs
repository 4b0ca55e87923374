//! The checks of the fuzz target `cursors` for page tokens.

use super::page::Listing;

const LISTING: Listing = Listing { name: "seats", size_default: 10, size_max: 100 };

/// The longest key whose token is accepted: 512 characters hold 384 bytes, of which 8 are the checksum.
const KEY_BYTES_MAX: usize = 376;

/// Reads the text as a page token, and writes it into one as a key.
///
/// # Panics
/// If a token has two spellings, or does not return its key.
pub fn check_page_token(text: &str) {
    let read = |parent, token: &str| LISTING.check_page(parent, 0, token).ok().and_then(|(_, key)| key);
    if let Some(key) = read("venues/a", text) {
        assert_eq!(LISTING.page_token("venues/a", &key), text);
    }
    let token = LISTING.page_token("venues/a", text);
    assert_eq!(read("venues/a", &token).as_deref(), (text.len() <= KEY_BYTES_MAX).then_some(text));
    assert_eq!(read("venues/b", &token), None);
}
