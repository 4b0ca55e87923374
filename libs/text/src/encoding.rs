//! Decodes text files as editors save them.

use std::borrow::Cow;

use encoding_rs::UTF_8;

/// The file is neither UTF-8 nor UTF-16.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("line {line} is not valid {encoding}; save the file as UTF-8")]
pub struct EncodingError {
    pub line: usize,
    pub encoding: &'static str,
}

/// Decodes UTF-8, or UTF-16 with a byte order mark. A legacy code page is refused, not guessed.
///
/// # Errors
/// The bytes are not valid in that encoding.
pub fn decode_text(bytes: &[u8]) -> Result<Cow<'_, str>, EncodingError> {
    let (text, encoding, has_errors) = UTF_8.decode(bytes);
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
        let marked = format!("\u{feff}{text}");
        let utf16 = |bytes: fn(u16) -> [u8; 2]| marked.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
        for bytes in [text.into(), marked.clone().into(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
            assert_eq!(decode_text(&bytes).as_deref(), Ok(text));
        }
        let legacy = encoding_rs::EUC_KR.encode(text).0;
        assert_eq!(
            decode_text(&legacy).unwrap_err().to_string(),
            "line 2 is not valid UTF-8; save the file as UTF-8"
        );
    }
}
