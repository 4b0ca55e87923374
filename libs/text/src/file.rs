//! Reads a text file that an operator has saved: UTF-8, or UTF-16 with a byte order mark.

use std::io::{self, Read as _};
use std::path::Path;

use crate::encoding::decode_text;

/// Reads at most `bytes_max` bytes, and refuses a larger file.
pub fn read_text_file(path: &Path, bytes_max: u64) -> io::Result<String> {
    let mut bytes = Vec::new();
    std::fs::File::open(path)?.take(bytes_max + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > bytes_max {
        return Err(io::Error::other(format!("too large: at most {bytes_max} bytes are accepted")));
    }
    Ok(decode_text(&bytes).map_err(io::Error::other)?.into_owned())
}
