//! Secrets that are in files, as container platforms hand them out.

use std::path::Path;

use anyhow::Context as _;
use secrecy::SecretString;

use super::read_text_file;

/// Longest file that is taken for a secret.
const SECRET_BYTES_MAX: u64 = 4_096;

/// Reads a secret from a file; the end of its line does not belong to it.
pub fn read_secret(path: &Path) -> anyhow::Result<SecretString> {
    anyhow::ensure!(std::fs::metadata(path)?.len() <= SECRET_BYTES_MAX, "too large for a key");
    Ok(read_text_file(path, SECRET_BYTES_MAX)?.trim_end_matches(['\r', '\n']).into())
}

/// As [`read_secret`], but a byte order mark is part of the secret. Nodes of every release must read the same key from one file.
pub(crate) fn read_exact_secret(path: &Path) -> anyhow::Result<SecretString> {
    anyhow::ensure!(std::fs::metadata(path)?.len() <= SECRET_BYTES_MAX, "too large for a key");
    let text = String::from_utf8(std::fs::read(path)?).context("not UTF-8; save the file as UTF-8")?;
    Ok(text.trim_end_matches(['\r', '\n']).into())
}
