//! Detects the encoding of a CSV file.

use std::io::{self, BufReader, Read, Seek};

use earlybird_text::encoding::detect_unicode;
use encoding_rs::{EUC_KR, Encoding, UTF_8, WINDOWS_1252};

use crate::decode::{DecodedText, StreamEnd};
use crate::error::TableError;

/// Only this much of a line is examined.
const LINE_BYTES_MAX: usize = 64 << 10;

/// An encoding that the start of a file does not show.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextEncoding {
    Utf8,
    /// Korean Windows; includes EUC-KR.
    Cp949,
    /// Western European Windows; includes Latin-1.
    Cp1252,
}

/// A byte order mark decides, then the given encoding, then the content of the whole file.
pub(crate) fn detect_encoding(
    file: &mut (impl Read + Seek),
    given: Option<TextEncoding>,
) -> Result<&'static Encoding, TableError> {
    let mut start = Vec::new();
    file.take(3).read_to_end(&mut start)?;
    file.rewind()?;
    match (detect_unicode(&start), given) {
        (Some((encoding, _)), _) => return Ok(encoding),
        (None, Some(TextEncoding::Utf8)) => return Ok(UTF_8),
        (None, Some(TextEncoding::Cp949)) => return Ok(EUC_KR),
        (None, Some(TextEncoding::Cp1252)) => return Ok(WINDOWS_1252),
        (None, None) => {}
    }
    let mut text = DecodedText::new(&mut *file, UTF_8);
    io::copy(&mut text, &mut io::sink())?;
    let Some(StreamEnd::Malformed { line }) = text.end else { return Ok(UTF_8) };
    file.rewind()?;
    let (mut evidence, mut current) = (Evidence::default(), Vec::new());
    for byte in BufReader::new(file).bytes() {
        match byte? {
            b'\n' | b'\r' => {
                evidence.add_line(&current);
                current.clear();
            }
            byte if current.len() < LINE_BYTES_MAX => current.push(byte),
            _ => {}
        }
    }
    evidence.add_line(&current);
    evidence.conclude().map_err(|cause| TableError::Encoding { line, cause: cause.to_owned() })
}

/// Evidence from the lines with bytes outside ASCII.
#[derive(Default)]
struct Evidence {
    utf8_lines: u64,
    other_lines: u64,
    /// Read as CP949: the 2,350 syllables of everyday Korean.
    common_syllables: u64,
    /// Read as CP949: other syllables and hanja. Text in other code pages mostly turns into these.
    rare_characters: u64,
    contradicts_korean: bool,
    contradicts_western: bool,
}

impl Evidence {
    fn add_line(&mut self, line: &[u8]) {
        if line.is_ascii() {
            return;
        }
        if str::from_utf8(line).is_ok() {
            self.utf8_lines += 1;
        } else {
            self.other_lines += 1;
        }
        self.contradicts_korean |= EUC_KR.decode_without_bom_handling_and_without_replacement(line).is_none();
        // Western words have no four accented letters in a row, and CP1252 leaves five bytes undefined.
        self.contradicts_western |= line.split(u8::is_ascii).any(|run| run.len() >= 4)
            || line.iter().any(|byte| matches!(byte, 0x81 | 0x8d | 0x8f | 0x90 | 0x9d));
        let mut bytes = line.iter().copied();
        while let Some(lead) = bytes.find(|byte| !byte.is_ascii()) {
            match (lead, bytes.next().unwrap_or(0)) {
                (0xb0..=0xc8, trail @ 0xa1..) => {
                    self.common_syllables += 1;
                    // CP1252 has symbols below 0xc0: "R석" would be "R¼®".
                    self.contradicts_western |= lead < 0xbf || trail < 0xc0;
                }
                // Punctuation, Roman numerals and other symbols.
                (0xa1..=0xaf, 0xa1..) => {}
                _ => self.rare_characters += 1,
            }
        }
    }

    fn conclude(&self) -> Result<&'static Encoding, &'static str> {
        let is_korean =
            !self.contradicts_korean && self.common_syllables >= (3 * self.rare_characters).max(1);
        // A short Korean line can be valid UTF-8 by chance; a Western one cannot.
        if self.utf8_lines >= self.other_lines || (self.utf8_lines > 0 && !is_korean) {
            return Err("is not UTF-8, although other lines are");
        }
        match (is_korean, !self.contradicts_western) {
            (true, false) => Ok(EUC_KR),
            (false, true) => Ok(WINDOWS_1252),
            (true, true) => Err("can be Korean (CP949) or Western (CP1252) text"),
            (false, false) => Err("is not UTF-8, and the file does not look like CP949 or CP1252"),
        }
    }
}
