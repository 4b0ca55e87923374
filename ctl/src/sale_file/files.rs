//! Reads a sale file and the files that it names, each within a size limit.

use std::io::Read as _;
use std::path::{Path, PathBuf};

use earlybird_text::encoding::decode_text;

pub(crate) const PICTURE_BYTES_MAX: u64 = 10 << 20;

/// Reads a file. An error names the file and the cause.
pub(crate) fn read_bytes(path: &Path, bytes_max: u64) -> Result<Vec<u8>, String> {
    let mut bytes = Vec::new();
    let read = std::fs::File::open(path).and_then(|file| file.take(bytes_max + 1).read_to_end(&mut bytes));
    read.map_err(|error| format!("{}: {error}", path.display()))?;
    if bytes.len() as u64 > bytes_max {
        return Err(format!(
            "{}: the file is too large: at most {} MiB are accepted",
            path.display(),
            bytes_max >> 20
        ));
    }
    Ok(bytes)
}

/// Reads UTF-8 or UTF-16. Every line of the result ends in a line feed.
pub(crate) fn read_text(path: &Path, bytes_max: u64) -> Result<String, String> {
    let bytes = read_bytes(path, bytes_max)?;
    let text = decode_text(&bytes).map_err(|error| format!("{}: {error}", path.display()))?;
    Ok(text.replace("\r\n", "\n").replace('\r', "\n"))
}

/// The path of a file that a sale file names, relative to the sale file's folder. A backslash separates folders on every system.
pub(super) fn find_beside(sale_file: &str, name: &str) -> Result<PathBuf, String> {
    if name.contains(char::is_control) {
        // `"plans\new.json"` is valid TOML and contains a line feed.
        return Err(format!("{name:?} has a control character: {BACKSLASH_ADVICE}"));
    }
    let folder = Path::new(sale_file).parent().unwrap_or(Path::new(""));
    let exact = folder.join(name);
    Ok(if exact.exists() { exact } else { folder.join(name.replace('\\', "/")) })
}

const BACKSLASH_ADVICE: &str = "a backslash in double quotes starts an escape; write a path with / or in single \
                                quotes, as in 'plans\\hall.json'";
