//! Reads a token, password, key or certificate from a file.

use std::fmt::Display;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use crate::failure::Failure;

/// Many times a system's bundle of CA certificates.
const BYTES_MAX: u64 = 4 << 20;

/// `option` is the flag that named the file.
pub(crate) fn read_file(option: &str, path: &Path) -> Result<Vec<u8>, Failure> {
    let mut bytes = Vec::new();
    let refuse = |cause: &dyn Display| Failure::usage(format!("{option} {}: {cause}", path.display()));
    let read = File::open(path).and_then(|file| file.take(BYTES_MAX + 1).read_to_end(&mut bytes));
    if read.map_err(|error| refuse(&error))? as u64 > BYTES_MAX {
        return Err(refuse(&"the file has more than 4 MiB"));
    }
    // Windows saves text with a byte order mark or as UTF-16. Other bytes are left to the parser of the token or of the PEM.
    Ok(earlybird_text::encoding::decode_text(&bytes).map(|text| text.as_bytes().to_vec()).unwrap_or(bytes))
}
