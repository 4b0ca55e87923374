//! The newest rows of all journals. Those who follow share them: one asks the store for more, and the others wait for it.
//!
//! ```text
//!  start ─┬─ page ─┬─ page ─┬─ page ─┐ end ──► whoever has the turn reads on from here
//!         │        │  ▲ a reader     │  ▲ readers that have all of it wait for the turn
//!  ▲ who is behind reads from the store by itself until it is not
//! ```

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::{CommitPlace, StoreError};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, sleep_until};

use super::{ChangeFilter, Changes, ChangesError, Rows};

/// How often the store is asked for more.
pub(super) const READ_EVERY: Duration = Duration::from_millis(50);
/// After a page with as many rows, the next one is read at once.
const LONG_PAGE_ROWS: usize = 100;
/// After so long without more, whoever waits checks that the journals still have what was read: a failover may have lost it.
const CHECK_AFTER: Duration = Duration::from_secs(5);
/// What was read so long ago is forgotten: it may have the name of somebody who has been erased since.
const FORGET_AFTER: Duration = Duration::from_secs(10);
/// Pages that are kept for those who are a little behind.
const PAGES_MAX: usize = 16;

#[derive(Default)]
pub(super) struct Recent {
    kept: Mutex<Option<KeptRows>>,
    turn: tokio::sync::Mutex<()>,
}

/// All rows between two places, in pages.
struct KeptRows {
    start: CommitPlace,
    /// Each with the moment at which it was read.
    pages: VecDeque<(Rows, Instant)>,
    read_next_at: Instant,
}

impl KeptRows {
    fn end(&self) -> &CommitPlace {
        self.pages.back().and_then(|(rows, _)| rows.last()).map_or(&self.start, |row| &row.place)
    }

    fn is_forgotten(&self) -> bool {
        self.read_next_at.elapsed() >= FORGET_AFTER
    }
}

/// Where a reader is.
enum ReaderPlace {
    /// Some rows of this page come next.
    Within(Rows),
    /// It has all rows that are kept, or even more.
    AtEnd,
    /// It is behind them, or nobody else follows.
    Alone,
}

impl Recent {
    fn locate_reader(&self, place: &CommitPlace) -> ReaderPlace {
        let kept = self.kept.lock();
        let Some(kept) = kept.as_ref().filter(|kept| !kept.is_forgotten() && *place >= kept.start) else {
            return ReaderPlace::Alone;
        };
        let page = kept.pages.iter().find(|(rows, _)| rows.last().is_some_and(|row| row.place > *place));
        page.map_or(ReaderPlace::AtEnd, |(rows, _)| ReaderPlace::Within(Arc::clone(rows)))
    }

    /// Lets a reader join behind which there is no row. Returns false if there are some by now.
    fn join_at_end(&self, place: &CommitPlace) -> bool {
        let mut kept = self.kept.lock();
        match &mut *kept {
            Some(kept) if !kept.is_forgotten() => {
                if kept.pages.is_empty() {
                    kept.start = place.clone().min(kept.start.clone());
                }
                *place >= kept.start
            }
            kept => {
                let (start, pages, read_next_at) = (place.clone(), VecDeque::new(), Instant::now());
                *kept = Some(KeptRows { start, pages, read_next_at });
                true
            }
        }
    }

    /// Behind which place to read on for all, and when.
    fn next_read(&self) -> Option<(CommitPlace, Instant)> {
        self.kept.lock().as_ref().map(|kept| (kept.end().clone(), kept.read_next_at))
    }

    /// Adds the rows that were read behind `end`, unless the end is elsewhere by now.
    fn add_rows(&self, end: &CommitPlace, rows: Rows) {
        let mut kept = self.kept.lock();
        let Some(kept) = kept.as_mut().filter(|kept| kept.end() == end) else { return };
        let pause = if rows.len() < LONG_PAGE_ROWS { READ_EVERY } else { Duration::ZERO };
        kept.read_next_at = Instant::now() + pause;
        if !rows.is_empty() {
            kept.pages.push_back((rows, Instant::now()));
        }
        let is_old = |(_, read_at): &(Rows, Instant)| read_at.elapsed() >= FORGET_AFTER;
        while (kept.pages.len() > PAGES_MAX || kept.pages.front().is_some_and(is_old))
            && let Some((first, _)) = kept.pages.pop_front()
            && let Some(row) = first.last()
        {
            kept.start = row.place.clone();
        }
    }

    fn forget_rows(&self) {
        *self.kept.lock() = None;
    }
}

impl Changes {
    /// Waits for rows behind a place, and returns a page that has some. Whoever `is_behind` waits for others who are, until it has caught up.
    ///
    /// # Errors
    /// The store does not answer, or has lost the row at the place.
    pub(super) async fn follow_rows(
        &self,
        place: &CommitPlace,
        filter: &ChangeFilter,
        is_behind: &mut bool,
        patience: Duration,
    ) -> Result<Rows, ChangesError> {
        let mut checked_at = Instant::now();
        loop {
            // 1. Take what others have read, or catch up with them.
            match self.recent.locate_reader(place) {
                ReaderPlace::Within(rows) => {
                    *is_behind = false;
                    return Ok(rows);
                }
                ReaderPlace::Alone => {
                    let rows = self.catch_up(place, filter, *is_behind).await?;
                    if !rows.is_empty() {
                        *is_behind |= rows.len() >= LONG_PAGE_ROWS;
                        return Ok(rows);
                    }
                    *is_behind = false;
                    if !self.recent.join_at_end(place) {
                        // Others have rows behind this place: it is gone, or they came a moment ago.
                        self.require_known(place).await?;
                        sleep(READ_EVERY).await;
                    }
                    continue;
                }
                ReaderPlace::AtEnd => *is_behind = false,
            }
            // 2. Wait for the turn. Somebody may have read on meanwhile, which a patient reader leaves time for.
            if !patience.is_zero()
                && let Some((_, read_at)) =
                    self.recent.next_read().filter(|(_, read_at)| *read_at > Instant::now())
            {
                sleep_until(read_at + patience).await;
            }
            let _turn = self.recent.turn.lock().await;
            if !matches!(self.recent.locate_reader(place), ReaderPlace::AtEnd) {
                continue;
            }
            // 3. Read for all.
            let Some((end, read_at)) = self.recent.next_read() else { continue };
            sleep_until(read_at).await;
            let rows =
                self.read_commits(&end, self.store.next_commit().await?, &ChangeFilter::default()).await?;
            let is_nothing_new = rows.is_empty();
            self.recent.add_rows(&end, rows);
            if is_nothing_new && checked_at.elapsed() >= CHECK_AFTER {
                checked_at = Instant::now();
                if self.is_lost(&end).await? {
                    self.recent.forget_rows();
                    self.require_known(place).await?;
                }
            }
        }
    }

    /// Reads a page for somebody who is not with the others.
    async fn catch_up(
        &self,
        place: &CommitPlace,
        filter: &ChangeFilter,
        is_behind: bool,
    ) -> Result<Rows, StoreError> {
        let permits = if is_behind { &self.catching_up } else { &self.joining };
        let _permit = permits.acquire().await;
        self.read_commits(place, self.store.next_commit().await?, filter).await
    }

    /// Whether the journals had a row at this place and have it no more.
    async fn is_lost(&self, place: &CommitPlace) -> Result<bool, StoreError> {
        let is_row = !place.performance.as_str().is_empty();
        Ok(is_row && self.store.committed_row(place).await?.is_none())
    }

    async fn require_known(&self, place: &CommitPlace) -> Result<(), ChangesError> {
        if self.is_lost(place).await? { Err(ChangesError::Lost) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::Sequence;

    use super::*;
    use crate::changes::change::ChangeRow;

    #[test]
    fn a_page_is_forgotten_while_others_follow() {
        let (recent, start) = (Recent::default(), CommitPlace::before(1));
        let place = CommitPlace { commit: 1, performance: "a".into(), first: Sequence(1) };
        assert!(recent.join_at_end(&start));
        recent.add_rows(
            &start,
            vec![ChangeRow { place: place.clone(), mark: 0, changes: Ok(Vec::new()) }].into(),
        );
        for is_kept in [true, false] {
            recent.kept.lock().as_mut().expect("somebody follows").pages[0].1 -= FORGET_AFTER / 2;
            recent.add_rows(&place, Rows::default());
            assert_eq!(matches!(recent.locate_reader(&start), ReaderPlace::Within(_)), is_kept);
            assert!(matches!(recent.locate_reader(&place), ReaderPlace::AtEnd));
        }
    }
}
