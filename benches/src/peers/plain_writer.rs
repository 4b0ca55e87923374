//! PostgreSQL without a node: the entries that a node has written, written once more by the same statement.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, ensure};
use earlybird_persistence::{
    AppendBatch, Bucket, Epoch, Incarnation, JournalRecord, JournalRow, NewNode, PerformanceId, Sequence,
    Store, open,
};
use hdrhistogram::Histogram;
use tokio::time::{Instant, sleep_until};

use crate::load::{Timing, latencies};

/// Entries of each journal: a second's worth or so.
const ENTRIES_MAX: usize = 150_000;
const PAGE_ENTRIES: usize = 10_000;
const LEASE: Duration = Duration::from_secs(600);

/// What was written of each performance.
type Journals = Vec<(PerformanceId, Vec<JournalRecord>)>;

/// Writes the journals of one database into another, over and over.
pub struct PlainWriter {
    store: Arc<dyn Store>,
    run: Incarnation,
    owned: (Bucket, Epoch),
    journals: Journals,
    /// Entries of each journal that are in a batch so far.
    taken: usize,
}

impl PlainWriter {
    /// Reads the journals of performances, given by their whole names. `to` is an empty database.
    ///
    /// # Errors
    /// When a database does not answer, or there is nothing to write.
    pub async fn open(from: &str, to: &str, performances: &[String]) -> anyhow::Result<Self> {
        let mut journals = read_journals(from, performances).await?;
        journals.retain(|(_, records)| !records.is_empty());
        ensure!(!journals.is_empty(), "there is nothing to write");
        let store = open(to).await?;
        let node = NewNode { id: "plain".into(), address: "http://plain:7000".to_owned(), weight: 100 };
        let run = store.join(&node, LEASE).await?;
        let bucket = Bucket::new(0).context("there is no bucket")?;
        let owned =
            *store.claim_free(&node.id, run, &[bucket]).await?.first().context("somebody else owns it")?;
        Ok(Self { store, run, owned, journals, taken: 0 })
    }

    /// Writes as fast as it can. Returns the entries a second.
    ///
    /// # Errors
    /// When the database does not answer.
    pub async fn measure_rate(&mut self, entries_per_commit: usize) -> anyhow::Result<f64> {
        let read: usize = self.journals.iter().map(|(_, records)| records.len()).sum();
        let commits = read.div_ceil(entries_per_commit);
        let batches: Vec<_> = (0..commits).map(|_| self.take_batch(entries_per_commit)).collect();
        let entries: usize = batches.iter().map(|batch| batch.entries.len()).sum();
        let began = Instant::now();
        for batch in &batches {
            self.store.append(batch).await?;
        }
        Ok(entries as f64 / began.elapsed().as_secs_f64())
    }

    /// Writes at a steady rate: each commit takes what has become due, up to `entries_per_commit`. Returns the microseconds from the
    /// moment at which each entry was due until it was durable.
    ///
    /// # Errors
    /// When the database does not answer.
    pub async fn measure_latency(
        &mut self,
        timing: Timing,
        entries_per_commit: usize,
    ) -> anyhow::Result<Histogram<u64>> {
        let (began, mut written, mut latency) = (Instant::now(), 0, latencies()?);
        let due_after = |entry: usize| Duration::from_secs_f64(entry as f64 / timing.per_second);
        while due_after(written) < timing.warm_up + timing.measured {
            let due = ((began.elapsed().as_secs_f64() * timing.per_second) as usize).saturating_sub(written);
            if due < self.journals.len() {
                sleep_until(began + due_after(written + self.journals.len())).await;
                continue;
            }
            let batch = self.take_batch(due.min(entries_per_commit));
            self.store.append(&batch).await?;
            let (now, entries) = (began.elapsed(), written..written + batch.entries.len());
            written = entries.end;
            for due in entries.map(due_after).filter(|due| *due >= timing.warm_up) {
                latency.saturating_record(now.saturating_sub(due).as_micros() as u64);
            }
        }
        Ok(latency)
    }

    pub async fn close(self) {
        self.store.close().await;
    }

    /// The next commit, with an equal share of each performance, as those of a node have.
    fn take_batch(&mut self, entries: usize) -> AppendBatch {
        let (bucket, epoch) = self.owned;
        let places = self.taken..self.taken + (entries / self.journals.len()).max(1);
        self.taken = places.end;
        let mut batch = AppendBatch { writer: self.run, ..AppendBatch::default() };
        for (performance, records) in &self.journals {
            batch.entries.extend(places.clone().map(|place| {
                let record = &records[place % records.len()];
                JournalRow {
                    performance: performance.clone(),
                    bucket,
                    epoch,
                    sequence: Sequence(place as u64 + 1),
                    at: record.at,
                    body: record.body.clone(),
                }
            }));
        }
        batch
    }
}

async fn read_journals(url: &str, performances: &[String]) -> anyhow::Result<Journals> {
    let store = open(url).await?;
    let mut journals = Journals::new();
    for name in performances {
        let id = PerformanceId::from(name.trim_start_matches("performances/"));
        let mut records: Vec<JournalRecord> = Vec::new();
        while records.len() < ENTRIES_MAX {
            let last = records.last().map_or(Sequence::NONE, |record| record.sequence);
            let page = store.journal(&id, last, PAGE_ENTRIES).await?;
            if page.is_empty() {
                break;
            }
            records.extend(page);
        }
        journals.push((id, records));
    }
    store.close().await;
    Ok(journals)
}
