//! Refuses an xlsx file that would take too much memory or time, before the workbook is opened.

use std::io::{BufReader, Read, Seek, SeekFrom};

use quick_xml::events::Event;

use crate::error::TableError;
use crate::xlsx_sheet::unreadable;

/// Shared strings and styles are the parts that are held in memory.
const SHARED_STRINGS_BYTES_MAX: u64 = 128 << 20;
const STYLES_BYTES_MAX: u64 = 8 << 20;
/// Parts are measured in pieces of this size. Excel's longest cell is much shorter.
const PIECE_BYTES: u64 = 1 << 20;
/// A sheet's rows and cells are numbered, so real workbooks pack far less than this.
const PACKING_RATIO_MAX: u64 = 200;
/// A workbook up to this size is read at any ratio.
const SMALL_WORKBOOK_BYTES: u64 = 8 << 20;
/// The XML parser keeps each open tag. A picture among the parts can look like some thousands.
const OPEN_TAGS_MAX: usize = 100_000;
/// The search for the table opens each sheet, and all sheets can name one part. It reads this many times the limit.
const SEARCH_PASSES_MAX: u64 = 4;

pub(crate) struct CheckedParts {
    pub(crate) has_formulas: bool,
    sheets_max: u64,
}

impl CheckedParts {
    pub(crate) fn check_sheet_count(&self, sheets: usize) -> Result<(), TableError> {
        if sheets as u64 > self.sheets_max {
            return Err(TableError::TooLarge(format!(
                "the workbook has {sheets} sheets, and at its size at most {} are searched; save the table as CSV",
                self.sheets_max
            )));
        }
        Ok(())
    }
}

/// Unpacks the file without keeping it, because the sizes that a zip file declares can be wrong.
pub(crate) fn check_parts(mut file: impl Read + Seek, bytes_max: u64) -> Result<CheckedParts, TableError> {
    let plausible_bytes = (file.seek(SeekFrom::End(0))? * PACKING_RATIO_MAX).max(SMALL_WORKBOOK_BYTES);
    let total_bytes_max = bytes_max.min(plausible_bytes);
    let mut archive = zip::ZipArchive::new(BufReader::new(file)).map_err(unreadable)?;
    if archive.decompressed_size().is_some_and(|bytes| bytes > total_bytes_max.into()) {
        return Err(too_large("the workbook", total_bytes_max));
    }
    let names: Vec<String> =
        archive.file_names_raw().map(|name| String::from_utf8_lossy(name).to_lowercase()).collect();
    let (mut total_bytes, mut largest_bytes, mut piece, mut has_formulas) =
        (0, PIECE_BYTES, Vec::new(), false);
    for (index, name) in names.iter().enumerate() {
        let part_bytes_max = match name.rsplit(['/', '\\']).next() {
            Some("sharedstrings.xml") => SHARED_STRINGS_BYTES_MAX.min(bytes_max / 4),
            Some("styles.xml") => STYLES_BYTES_MAX,
            _ => bytes_max,
        };
        let (mut part, mut part_bytes) = (archive.by_index(index).map_err(unreadable)?, 0);
        loop {
            piece.clear();
            let read = (&mut part).take(PIECE_BYTES).read_to_end(&mut piece).map_err(unreadable)? as u64;
            (part_bytes, total_bytes) = (part_bytes + read, total_bytes + read);
            has_formulas = has_formulas || piece.windows(3).any(|tag| matches!(tag, b"/f>" | b":f>"));
            if total_bytes > total_bytes_max {
                return Err(too_large("the workbook", total_bytes_max));
            } else if part_bytes > part_bytes_max {
                return Err(too_large(&format!("the workbook's part {name:?}"), part_bytes_max));
            } else if read < PIECE_BYTES {
                break;
            } else if name.ends_with(".xml") && !piece.contains(&b'<') {
                return Err(too_large("one value of the workbook", PIECE_BYTES));
            }
        }
        drop(part);
        largest_bytes = largest_bytes.max(part_bytes);
        if part_bytes > PIECE_BYTES && is_nested_too_deeply(archive.by_index(index).map_err(unreadable)?) {
            return Err(unreadable(format!("its part {name:?} has more than {OPEN_TAGS_MAX} unclosed tags")));
        }
    }
    Ok(CheckedParts { has_formulas, sheets_max: SEARCH_PASSES_MAX * bytes_max / largest_bytes })
}

/// Text that is no XML is left to the workbook's reader, which knows whether it needs that part.
fn is_nested_too_deeply(part: impl Read) -> bool {
    let mut reader = quick_xml::Reader::from_reader(BufReader::new(part));
    reader.config_mut().check_end_names = false;
    reader.config_mut().allow_unmatched_ends = true;
    let (mut open_tags, mut buffer) = (0_usize, Vec::new());
    while open_tags <= OPEN_TAGS_MAX {
        match reader.read_event_into(&mut buffer) {
            Ok(Event::Start(_)) => open_tags += 1,
            Ok(Event::End(_)) => open_tags = open_tags.saturating_sub(1),
            Ok(Event::Eof) | Err(_) => return false,
            Ok(_) => {}
        }
        buffer.clear();
    }
    true
}

fn too_large(what: &str, limit: u64) -> TableError {
    TableError::TooLarge(format!("{what} unpacks to more than {} MiB; save the table as CSV", limit >> 20))
}
