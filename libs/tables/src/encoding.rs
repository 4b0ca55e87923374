//! Detects the encoding of a CSV file.

use std::io::{self, BufRead as _, BufReader, Read, Seek};
use std::str::FromStr;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use encoding_rs::{
    BIG5, EUC_KR, Encoding, GBK, ISO_8859_2, SHIFT_JIS, WINDOWS_1250, WINDOWS_1251, WINDOWS_1252,
    WINDOWS_1254,
};

use crate::error::TableError;

/// The detector is slow, so it reads only this much after the first byte outside ASCII.
const EXAMINED_BYTES_MAX: usize = 64 << 10;

/// With fewer bytes outside ASCII, the detector takes some Western names for Central European ones.
const TELLING_BYTES_MIN: usize = 32;

/// Code pages in which a short text is often valid Korean too.
const RIVALS_OF_KOREAN: [&Encoding; 7] =
    [WINDOWS_1250, ISO_8859_2, WINDOWS_1251, WINDOWS_1254, GBK, BIG5, SHIFT_JIS];

/// An encoding that a user has named, such as `cp949` or `windows-1250`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TextEncoding(&'static Encoding);

impl FromStr for TextEncoding {
    type Err = &'static str;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        // The Encoding Standard knows this code page only by its other names.
        let label = if name.eq_ignore_ascii_case("cp949") { "windows-949" } else { name };
        let encoding = Encoding::for_label_no_replacement(label.as_bytes());
        encoding.map(Self).ok_or("expected an encoding such as utf-8, cp949 or cp1252")
    }
}

/// The encoding that a byte order mark shows, or else the one that the user has named.
pub(crate) fn find_stated_encoding(
    file: &mut (impl Read + Seek),
    named: Option<TextEncoding>,
) -> io::Result<Option<&'static Encoding>> {
    let mut start = Vec::new();
    file.take(3).read_to_end(&mut start)?;
    file.rewind()?;
    Ok(Encoding::for_bom(&start).map(|(encoding, _)| encoding).or(named.map(|named| named.0)))
}

/// Guesses the encoding from the content.
///
/// Without a hint, the detector takes `1층` for Cyrillic and `Ibáñez` for Central European text. With the hint of a
/// Korean website, it takes `Größe` for Korean. So the guess without a hint chooses the hint.
pub(crate) fn guess_encoding(file: impl Read) -> Result<&'static Encoding, TableError> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    let mut file = BufReader::new(file);
    let (mut examined_bytes, mut telling_bytes) = (0, 0);
    while examined_bytes < EXAMINED_BYTES_MAX {
        let chunk = file.fill_buf()?;
        let length = chunk.len();
        let has_left_ascii = detector.feed(chunk, length == 0);
        if length == 0 {
            break;
        }
        examined_bytes += if has_left_ascii { length } else { 0 };
        telling_bytes += chunk.iter().filter(|byte| !byte.is_ascii()).count();
        file.consume(length);
    }
    let guess = |domain: Option<&str>| detector.guess(domain.map(str::as_bytes), Utf8Detection::Allow);
    let [unhinted, in_korea, in_france] = [None, Some("kr"), Some("fr")].map(guess);
    if unhinted == WINDOWS_1252 || in_korea != EUC_KR {
        if unhinted != in_france && telling_bytes >= TELLING_BYTES_MIN {
            return Err(TableError::Encoding(format!(
                "the text can be {} or {}",
                in_france.name(),
                unhinted.name()
            )));
        }
        Ok(in_france)
    } else if RIVALS_OF_KOREAN.contains(&unhinted) && in_france != EUC_KR {
        Err(TableError::Encoding(format!("the text can be Korean (CP949) or {}", in_france.name())))
    } else {
        Ok(EUC_KR)
    }
}

/// Refuses a file with a line of UTF-8, which the guessed code page would garble without an error.
pub(crate) fn require_one_encoding(file: impl Read, guessed: &'static Encoding) -> Result<(), TableError> {
    // Two bytes of CP949 can be valid UTF-8 by chance, but Korean in UTF-8 has three for each syllable.
    let sure_bytes_min = if guessed.is_single_byte() { 2 } else { 3 };
    let (mut file, mut line) = (BufReader::new(file), Vec::new());
    for number in 1_u64.. {
        line.clear();
        if file.by_ref().take(EXAMINED_BYTES_MAX as u64).read_until(b'\n', &mut line)? == 0 {
            break;
        }
        if str::from_utf8(&line)
            .is_ok_and(|text| text.chars().any(|letter| letter.len_utf8() >= sure_bytes_min))
        {
            return Err(TableError::Encoding(format!("line {number} is UTF-8, but other lines are not")));
        }
    }
    Ok(())
}
