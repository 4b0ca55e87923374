//! Keeps the database from other users of the machine. It has buyers' data and private keys.

use std::fs::{self, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _};
use std::path::Path;

const OWNER_ONLY: u32 = 0o600;
const OTHERS: u32 = 0o007;

/// Creates a missing file before SQLite does, which would let every user read it. Its log inherits the mode.
///
/// This never opens an existing file: closing a descriptor of it would release the lock of a store in this process.
pub(super) fn create_privately(file: &Path) {
    // Where this fails, SQLite fails too, and reports the cause.
    drop(OpenOptions::new().write(true).create_new(true).mode(OWNER_ONLY).open(file));
}

/// Closes an existing file and its log if every user has access, as after a copy. Access for a group alone is kept,
/// because that is the operator's choice.
pub(super) fn restrict_access(file: &Path) {
    // SQLite puts the log beside the target of a link.
    let file = fs::canonicalize(file).unwrap_or_else(|_| file.to_owned());
    let mut log = file.clone().into_os_string();
    log.push("-wal");
    for path in [&file, Path::new(&log)] {
        if let Err(error) = close_to_others(path)
            && error.kind() != io::ErrorKind::NotFound
        {
            tracing::warn!(%error, file = %path.display(), "cannot keep other users from reading the database");
        }
    }
}

fn close_to_others(path: &Path) -> io::Result<()> {
    if fs::metadata(path)?.mode() & OTHERS == 0 {
        return Ok(());
    }
    fs::set_permissions(path, Permissions::from_mode(OWNER_ONLY))
}
