//! One reader of changes: where it is, what it wants, and what comes next.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use earlybird_persistence::{CommitPlace, CommittedRow, PerformanceId, Sequence, StoreError};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::{Instant, sleep};

use super::change::{EncodedChange, write_hint};
use super::cursor::{Cursor, LastRow};
use super::recent::READ_EVERY;
use super::{ChangeFilter, Changes, ChangesError, Rows};

/// The cursor of who wants only what is new.
const NOW: &str = "now";
/// About the most bytes of a message. Clients take 4 MiB unless they say otherwise.
const MESSAGE_BYTES_MAX: usize = 256 * 1024;
/// A reader for whom nothing was found hears of its cursor after so long, so that it need not read all of it again.
const CURSOR_EVERY: Duration = Duration::from_secs(1);
/// How long a reader that does not follow waits for a transaction that began before the last rows.
const HELD_UP_MAX: Duration = Duration::from_secs(5);

/// What one message tells.
#[derive(Debug, PartialEq, Eq)]
pub struct ChangeBatch {
    /// Each is an encoded `Change`.
    pub changes: Vec<Bytes>,
    /// Where to go on after them.
    pub cursor: String,
}

/// Reads changes from a cursor on.
pub struct ChangeReader {
    changes: Arc<Changes>,
    filter: ChangeFilter,
    /// Whether much may have happened since its cursor.
    is_behind: bool,
    /// How much longer than other readers it lets the store rest.
    patience: Duration,
    /// Whoever does not follow reads commits below this number: all that was durable when it came. None for who follows.
    until: Option<u64>,
    cursor: Cursor,
    /// What was read of the journals, and which row is next.
    rows: Rows,
    next_row: usize,
    /// Whether the cursor is another than the client knows.
    has_moved: bool,
    /// When the client was last told of the cursor.
    told_at: Option<Instant>,
    /// Its place among the readers of the node; none if that is the reader itself.
    place: Option<OwnedSemaphorePermit>,
}

impl Changes {
    /// The cursor of who wants only what is committed from now on.
    ///
    /// # Errors
    /// The store does not answer.
    pub(crate) async fn cursor_of_now(&self) -> Result<String, StoreError> {
        Ok(self.cursor_before(self.store.next_commit().await?).await?.write())
    }

    /// The cursor behind all commits below a number. It names some row of them, by which another cluster sees that it is not its own. If there is
    /// none, it stands before the first change, wherever it is used.
    async fn cursor_before(&self, next: u64) -> Result<Cursor, StoreError> {
        // Right behind the last row: after a restore on another server, new rows may get the numbers between that row and `next`.
        let since = next.min(self.store.behind_last_commit().await?);
        let rows = self.store.past_rows((&PerformanceId::from(""), Sequence::NONE), since).await?;
        let name =
            |row: CommittedRow| LastRow { place: row.place, mark: row.mark.unwrap_or_default(), part: None };
        let last = rows.into_iter().next().map(name);
        Ok(Cursor { since, reads_past: last.is_none(), last })
    }

    /// Begins to read behind a cursor. An empty one stands before the first change.
    ///
    /// # Errors
    /// The cursor cannot be gone on from, the node has too many readers, or the store does not answer.
    pub async fn read(
        self: &Arc<Self>,
        cursor: &str,
        filter: ChangeFilter,
        follows: bool,
    ) -> Result<ChangeReader, ChangesError> {
        let place = Arc::clone(&self.readers).try_acquire_owned();
        let place = place.map_err(|_| ChangesError::TooManyReaders)?;
        self.begin(cursor, filter, follows, Some(place)).await
    }

    /// Begins to read for the node itself: callers cannot take its place, nor does it take theirs. Of a damaged row it is told
    /// no more than that there is one, so that other performances do not wait for it.
    ///
    /// # Errors
    /// The cursor cannot be gone on from, or the store does not answer.
    pub(crate) async fn follow_for_node(
        self: &Arc<Self>,
        cursor: &str,
        filter: ChangeFilter,
    ) -> Result<ChangeReader, ChangesError> {
        self.begin(cursor, filter, true, None).await
    }

    async fn begin(
        self: &Arc<Self>,
        cursor: &str,
        filter: ChangeFilter,
        follows: bool,
        place: Option<OwnedSemaphorePermit>,
    ) -> Result<ChangeReader, ChangesError> {
        let next = self.store.next_commit().await?;
        let is_behind = cursor != NOW;
        let is_new = cursor.is_empty() || !is_behind;
        let mut rows = Rows::default();
        let cursor = if cursor.is_empty() {
            // As in `cursor_before`: another server may give the numbers between the last row and `next` to new rows.
            let since = next.min(self.store.behind_last_commit().await?);
            Cursor { since, reads_past: true, last: None }
        } else if cursor == NOW {
            self.cursor_before(next).await?
        } else {
            let cursor = Cursor::parse(cursor).map_err(ChangesError::Cursor)?;
            if cursor.since > next {
                return Err(ChangesError::Lost);
            }
            if let Some(last) = &cursor.last {
                let row = self.store.committed_row(&last.place).await?;
                let is_same = |row: &CommittedRow| row.mark.is_none_or(|mark| mark == last.mark);
                let row = row.filter(is_same).ok_or(ChangesError::Lost)?;
                if last.part.is_some() {
                    // The rest of it is next.
                    rows = self.encode_rows(vec![row], &filter).await?;
                }
            }
            cursor
        };
        let until = if follows { None } else { Some(self.store.behind_last_commit().await?) };
        Ok(ChangeReader {
            changes: Arc::clone(self),
            filter,
            is_behind,
            patience: Duration::ZERO,
            until,
            cursor,
            rows,
            next_row: 0,
            has_moved: is_new,
            told_at: None,
            place,
        })
    }
}

impl ChangeReader {
    /// Reads the store only this often, unless other readers do it anyway.
    pub(crate) fn poll_every(&mut self, period: Duration) {
        self.patience = period.saturating_sub(READ_EVERY);
    }

    /// Waits for the next message. None once all is told to who does not follow.
    ///
    /// # Errors
    /// The store does not answer, or has lost what was read; a damaged row is next; an open transaction holds up the rest.
    pub async fn next(&mut self) -> Result<Option<ChangeBatch>, ChangesError> {
        loop {
            let changes = self.take_changes()?;
            let is_due = self.told_at.is_none_or(|told_at| told_at.elapsed() >= CURSOR_EVERY);
            if !changes.is_empty() || (self.has_moved && is_due) {
                return Ok(Some(self.write_message(changes)));
            }
            if !self.read_on().await? {
                return Ok(self.has_moved.then(|| self.write_message(Vec::new())));
            }
        }
    }

    /// About the memory of the rows that are not told yet, with those that were read together with them.
    pub fn kept_bytes(&self) -> usize {
        let changes = self.rows.iter().filter_map(|row| row.changes.as_ref().ok()).flatten();
        changes.map(|change| size_of::<EncodedChange>() + change.message.len()).sum()
    }

    fn write_message(&mut self, changes: Vec<Bytes>) -> ChangeBatch {
        (self.has_moved, self.told_at) = (false, Some(Instant::now()));
        ChangeBatch { changes, cursor: self.cursor.write() }
    }

    /// Takes from the rows what one message has room for, and moves the cursor behind it.
    fn take_changes(&mut self) -> Result<Vec<Bytes>, ChangesError> {
        let (mut taken, mut bytes) = (Vec::new(), 0);
        while let Some(row) = self.rows.get(self.next_row) {
            let last = |part| Some(LastRow { place: row.place.clone(), mark: row.mark, part });
            if self.filter.wants_performance(&row.place.performance) {
                let sent = self.cursor.sent_part(row);
                let mut looked_at = None;
                let changes = match &row.changes {
                    Ok(changes) => changes.as_slice(),
                    Err(_) if self.place.is_none() => {
                        taken.push(write_hint(&row.place));
                        &[]
                    }
                    // What comes before it is told first.
                    Err(_) if !taken.is_empty() => return Ok(taken),
                    Err(what) => return Err(ChangesError::Damaged(what.clone())),
                };
                for change in changes.iter().filter(|change| sent < Some(change.place)) {
                    if self.filter.wants_type(change.kind) {
                        if bytes > 0 && bytes + change.message.len() > MESSAGE_BYTES_MAX {
                            if looked_at.is_some() {
                                self.cursor.last = last(looked_at);
                            }
                            return Ok(taken);
                        }
                        bytes += change.message.len();
                        taken.push(change.message.clone());
                    }
                    looked_at = Some(change.place);
                }
            }
            self.cursor.last = last(None);
            self.has_moved = true;
            self.next_row += 1;
        }
        // The client may take its time to read them.
        (self.rows, self.next_row) = (Rows::default(), 0);
        Ok(taken)
    }

    /// Reads further rows. Returns false if there are none, and the reader does not follow.
    async fn read_on(&mut self) -> Result<bool, ChangesError> {
        self.next_row = 0;
        if self.cursor.reads_past {
            self.rows = self.read_past().await?;
            self.cursor.reads_past = !self.rows.is_empty();
            return Ok(true);
        }
        let place = self.cursor.place();
        let Some(until) = self.until else {
            self.rows =
                self.changes.follow_rows(&place, &self.filter, &mut self.is_behind, self.patience).await?;
            // Others may have been behind this reader.
            self.next_row = self.rows.partition_point(|row| row.place <= place);
            return Ok(true);
        };
        self.rows = self.read_until(&place, until).await?;
        Ok(!self.rows.is_empty())
    }

    /// Reads further rows of commits below a number, and waits for the transactions among them that are not over.
    async fn read_until(&self, place: &CommitPlace, until: u64) -> Result<Rows, ChangesError> {
        let began = Instant::now();
        loop {
            let permit = self.changes.catching_up.acquire().await;
            let next = self.changes.store.next_commit().await?;
            let rows = self.changes.read_commits(place, next.min(until), &self.filter).await?;
            drop(permit);
            if !rows.is_empty() || next >= until {
                return Ok(rows);
            }
            if began.elapsed() >= HELD_UP_MAX {
                return Err(ChangesError::HeldUp);
            }
            sleep(READ_EVERY).await;
        }
    }

    /// Reads further rows of the past, from the next performance that is wanted.
    async fn read_past(&self) -> Result<Rows, ChangesError> {
        let start = PerformanceId::from("");
        let last = self.cursor.last.as_ref().map(|last| &last.place);
        let (performance, first) = last.map_or((&start, Sequence::NONE), |at| (&at.performance, at.first));
        let Some(next) = self.filter.next_performance(performance) else { return Ok(Rows::default()) };
        let after = if next == performance { (performance, first) } else { (next, Sequence::NONE) };
        let _permit = self.changes.catching_up.acquire().await;
        let rows = self.changes.store.past_rows(after, self.cursor.since).await?;
        Ok(self.changes.encode_rows(rows, &self.filter).await?)
    }
}
