//! The copy of a file that an upgrade makes first. Restoring it is the only way back to the older release.

use std::error::Error;
use std::fs::{self, File, OpenOptions};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, fchown};
use std::path::Path;

use sqlx::SqliteConnection;

use crate::base::error::OpenError;
use crate::base::ids::Form;

/// Writes `FILE.format-N`. A file of that name is always whole, because the copy gets the name last.
pub(super) async fn copy_beside(
    connection: &mut SqliteConnection,
    file: &Path,
    form: Form,
) -> Result<(), OpenError> {
    let copy = file.with_added_extension(format!("format-{form}"));
    let partial = copy.with_added_extension("partial");
    tracing::info!(step = "copy", to = %copy.display(), "migrating the database");
    if let Err(reason) = write_copy(connection, file, &partial, &copy).await {
        // It would keep a full disk full.
        drop(fs::remove_file(&partial));
        return Err(OpenError::NotCopied { path: copy.display().to_string(), reason });
    }
    tracing::warn!(
        "{} has the database from before the upgrade; delete it once you need no rollback, because erasure does not \
         reach it",
        copy.display()
    );
    Ok(())
}

async fn write_copy(
    connection: &mut SqliteConnection,
    file: &Path,
    partial: &Path,
    copy: &Path,
) -> Result<(), Box<dyn Error + Send + Sync>> {
    // The copy has private keys and personal data, so it is no more readable than the file.
    let original = fs::metadata(file)?;
    let written =
        OpenOptions::new().write(true).create(true).truncate(true).mode(original.mode()).open(partial)?;
    // The node's user needs it for a rollback, also if root migrates. Other users cannot give a file away.
    drop(fchown(&written, Some(original.uid()), Some(original.gid())));
    // SQLite makes the copy, since closing another descriptor of the file would release this process's lock.
    let target = std::path::absolute(partial)?;
    sqlx::query("VACUUM INTO $1").bind(target.to_string_lossy().as_ref()).execute(connection).await?;
    written.sync_all()?;
    fs::rename(partial, copy)?;
    File::open(target.parent().unwrap_or(&target))?.sync_all()?;
    Ok(())
}
