//! Daily digests.

use async_trait::async_trait;

use crate::base::columns::{corrupt, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, Sequence, UnixMillis};
use crate::journal::hashes::Hash;
use crate::seals::{JournalHead, JournalHeads, Seal, SealStore, decode_heads, encode_heads};

/// A performance; of its journal the last entry, when that was decided, and the chain.
type HeadColumns = (String, Option<i64>, Option<i64>, Option<Vec<u8>>);

/// Number, time and hash.
type SealColumns = (i64, i64, Vec<u8>);

fn heads_since(since: UnixMillis, page: Vec<HeadColumns>) -> Result<JournalHeads, StoreError> {
    let last = page.last().map(|(performance, ..)| performance.as_str().into());
    let mut heads = Vec::new();
    for (performance, last, at, chain) in page {
        let (Some(last), Some(at), Some(chain)) = (last, at, chain) else { continue };
        if unsigned(at, &performance)? >= since.0 {
            let last = Sequence(unsigned(last, &performance)?);
            let chain = Hash::from_column(chain);
            heads.push(JournalHead { performance: performance.into(), last, chain });
        }
    }
    Ok(JournalHeads { heads, last })
}

fn seal_of((number, sealed_at, hash): SealColumns) -> Result<Seal, StoreError> {
    let [number, sealed_at] = [unsigned(number, "a seal")?, unsigned(sealed_at, "a seal")?];
    Ok(Seal { number, sealed_at: UnixMillis(sealed_at), hash: Hash::from_column(hash) })
}

fn seal_with_heads(
    (number, sealed_at, hash, heads): (i64, i64, Vec<u8>, Vec<u8>),
) -> Result<(Seal, Vec<JournalHead>), StoreError> {
    let heads = decode_heads(&heads);
    let heads = heads.ok_or_else(|| corrupt("seal", format_args!("{number} of the journals is damaged")))?;
    Ok((seal_of((number, sealed_at, hash))?, heads))
}

with_own_statements!(
    #[async_trait]
    impl SealStore for SqlStore {
        async fn journal_heads(
            &self,
            since: UnixMillis,
            after: Option<&PerformanceId>,
            limit: usize,
        ) -> Result<JournalHeads, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/journal_heads.sql"))
                .bind(after.map_or("", PerformanceId::as_str))
                .bind(page_limit(limit));
            heads_since(since, run!(self.workers, query.fetch_all)?)
        }

        async fn journal_hash(
            &self,
            performance: &PerformanceId,
            last: Sequence,
        ) -> Result<Option<Hash>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/journal_hash.sql"))
                .bind(performance.as_str())
                .bind(saturating(last.0));
            let chain: Option<Option<Vec<u8>>> = run!(self.workers, query.fetch_optional)?;
            Ok(chain.flatten().map(Hash::from_column))
        }

        async fn add_seal(&self, seal: &Seal, heads: &[JournalHead]) -> Result<bool, StoreError> {
            let query = sqlx::query(include_str!("../../sql/shared/add_seal.sql"))
                .bind(saturating(seal.number))
                .bind(saturating(seal.sealed_at.0))
                .bind(seal.hash.as_bytes())
                .bind(encode_heads(heads));
            Ok(run!(self.workers, query.execute)?.rows_affected() == 1)
        }

        async fn last_seal(&self) -> Result<Option<Seal>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/last_seal.sql"));
            run!(self.workers, query.fetch_optional)?.map(seal_of).transpose()
        }

        async fn seals(&self, after: u64, limit: usize) -> Result<Vec<(Seal, Vec<JournalHead>)>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/seals.sql"))
                .bind(saturating(after))
                .bind(page_limit(limit));
            run!(self.workers, query.fetch_all)?.into_iter().map(seal_with_heads).collect()
        }
    }
);
