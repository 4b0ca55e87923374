//! Reads a token, password, key or certificate from a file.

use std::path::Path;

use crate::failure::Failure;

/// `option` is the flag that named the file.
pub(crate) fn read_file(option: &str, path: &Path) -> Result<Vec<u8>, Failure> {
    let bytes = std::fs::read(path)
        .map_err(|error| Failure::usage(format!("{option} {}: {error}", path.display())))?;
    // Windows saves text with a byte order mark or as UTF-16. Other bytes are left to the parser of the token or of the PEM.
    Ok(earlybird_text::encoding::decode_text(&bytes).map(|text| text.as_bytes().to_vec()).unwrap_or(bytes))
}
