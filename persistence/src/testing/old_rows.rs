//! Writes rows of a journal as older releases did. On SQLite, no store may have the file open.

use sqlx::{Connection as _, PgConnection, SqliteConnection};

use crate::journal::batch::JournalRow;
use crate::journal::rows::{continue_chain, hash_row, write_unpacked_entry};

const INSERT: &str =
    "INSERT INTO journal (performance_id, sequence, epoch, at_ms, kind, body, entries, checksum, chain)
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9)";

/// Adds an entry in a row of its own, as in formats 2 and 3.
///
/// # Panics
/// If the database refuses the row.
pub async fn insert_old_entry(url: &str, entry: &JournalRow, kind: &str) {
    insert_row(url, std::slice::from_ref(entry), kind, &entry.body, None).await;
}

/// Adds the first row of a journal's chain, as in format 4: the names of buyers are among its bytes.
///
/// # Panics
/// If there is no entry, or the database refuses the row.
pub async fn insert_row_of_format_4(url: &str, entries: &[JournalRow]) {
    let (mut body, mut at) = (Vec::new(), 0);
    for entry in entries {
        write_unpacked_entry(&mut body, entry.at.0.wrapping_sub(at), &entry.body);
        at = entry.at.0;
    }
    let first = &entries[0];
    let checksum =
        hash_row(&first.performance, [first.sequence.0, first.epoch.0, at, entries.len() as u64], "", &body);
    let chain = continue_chain(None, &checksum);
    insert_row(url, entries, "", &body, Some((checksum.as_bytes(), chain.as_bytes()))).await;
}

async fn insert_row(
    url: &str,
    entries: &[JournalRow],
    kind: &str,
    body: &[u8],
    hashes: Option<(&[u8], &[u8])>,
) {
    let (first, last) = (&entries[0], &entries[entries.len() - 1]);
    let (checksum, chain) = hashes.unzip();
    macro_rules! insert {
        ($connection:ty) => {{
            let mut database = <$connection>::connect(url).await.expect("the database opens");
            let query = sqlx::query(INSERT)
                .bind(first.performance.as_str())
                .bind(first.sequence.0.cast_signed())
                .bind(first.epoch.0.cast_signed())
                .bind(last.at.0.cast_signed())
                .bind(kind)
                .bind(body)
                .bind(entries.len() as i64)
                .bind(checksum)
                .bind(chain);
            query.execute(&mut database).await.expect("the database takes the row");
            database.close().await.expect("the database closes");
        }};
    }
    if url.starts_with("sqlite") { insert!(SqliteConnection) } else { insert!(PgConnection) }
}
