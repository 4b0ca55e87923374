//! Decodes text files as editors save them.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16BE, UTF_16LE};

/// The file is neither UTF-8 nor UTF-16.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line} is not valid {encoding}; save the file as UTF-8")]
pub struct EncodingError {
    pub line: usize,
    pub encoding: &'static str,
}

/// The Unicode encoding that the start of a file shows, and the length of its byte order mark. UTF-16 without a mark is
/// recognised by the zero byte of a first character that is ASCII.
#[must_use]
pub fn detect_unicode(start: &[u8]) -> Option<(&'static Encoding, usize)> {
    Encoding::for_bom(start).or(match start {
        [1..=127, 0, ..] => Some((UTF_16LE, 0)),
        [0, 1..=127, ..] => Some((UTF_16BE, 0)),
        _ => None,
    })
}

/// Decodes UTF-8 or UTF-16, with or without a byte order mark. A legacy code page is refused, not guessed.
///
/// # Errors
/// The bytes are not valid in that encoding.
pub fn decode_text(bytes: &[u8]) -> Result<Cow<'_, str>, EncodingError> {
    let (encoding, mark_bytes) = detect_unicode(bytes).unwrap_or((UTF_8, 0));
    let (text, has_errors) = encoding.decode_without_bom_handling(&bytes[mark_bytes..]);
    if has_errors {
        let line =
            text.chars().take_while(|c| *c != char::REPLACEMENT_CHARACTER).filter(|c| *c == '\n').count() + 1;
        return Err(EncodingError { line, encoding: encoding.name() });
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unicode_files_give_the_same_text() {
        let text = "{\n\"R석\"}";
        for saved in [text.to_owned(), format!("\u{feff}{text}")] {
            let utf16 = |bytes: fn(u16) -> [u8; 2]| saved.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
            for bytes in [saved.clone().into_bytes(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
                assert_eq!(decode_text(&bytes).as_deref(), Ok(text));
            }
        }
        let legacy = encoding_rs::EUC_KR.encode(text).0;
        assert_eq!(
            decode_text(&legacy).unwrap_err().to_string(),
            "line 2 is not valid UTF-8; save the file as UTF-8"
        );
    }
}
