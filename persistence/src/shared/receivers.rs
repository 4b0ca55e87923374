//! Receivers of webhooks.

use async_trait::async_trait;
use sqlx::AssertSqlSafe;
use sqlx::Connection as _;

use crate::base::columns::{self, PAGE_ROWS_MAX, corrupt, page_limit, saturating, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{ReceiverId, Sequence, UnixMillis};
use crate::base::json_rows::encode_rows;
use crate::receivers::{DELIVERIES_MAX, DeliveryRow, DeliveryState, ReceiverRow, ReceiverStore};

type ReceiverColumns = (String, i64, Vec<u8>);
type DeliveryColumns = (String, i64, i64, String, i64, String, i64);

fn receiver_of((id, revision, body): ReceiverColumns) -> Result<ReceiverRow, StoreError> {
    let revision = unsigned(revision, &id)?;
    Ok(ReceiverRow { id: id.into(), revision, body: body.into() })
}

fn delivery_of(columns: DeliveryColumns) -> Result<DeliveryRow, StoreError> {
    let (performance, sequence, part, state, tries, answer, tried_at) = columns;
    let small = |number: i64| {
        u32::try_from(number)
            .map_err(|_| corrupt(&performance, format_args!("has a delivery with the number {number}")))
    };
    let (part, tries) = (small(part)?, small(tries)?);
    let state = columns::state(&state, &performance)?;
    let (sequence, tried_at) = (unsigned(sequence, &performance)?, unsigned(tried_at, &performance)?);
    Ok(DeliveryRow {
        performance: performance.into(),
        sequence: Sequence(sequence),
        part,
        state,
        tries,
        answer: answer.into(),
        tried_at: UnixMillis(tried_at),
    })
}

fn encode_deliveries(rows: &[DeliveryRow]) -> String {
    encode_rows(rows.iter().map(|row| {
        let (sequence, tried_at) = (saturating(row.sequence.0), saturating(row.tried_at.0));
        (
            row.performance.as_str(),
            sequence,
            row.part,
            <&str>::from(row.state),
            row.tries,
            &row.answer,
            tried_at,
        )
    }))
}

/// How long it is known what became of a change, in milliseconds.
const DELIVERY_KNOWN_MS: u64 = 30 * 24 * 3_600_000;

with_own_statements!(
    #[async_trait]
    impl ReceiverStore for SqlStore {
        async fn receivers(&self) -> Result<Vec<ReceiverRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/receivers.sql"))
                .bind(page_limit(PAGE_ROWS_MAX));
            run!(self.readers, query.fetch_all)?.into_iter().map(receiver_of).collect()
        }

        async fn put_receiver(
            &self,
            receiver: &ReceiverRow,
            progress: &str,
        ) -> Result<Option<Box<str>>, StoreError> {
            let query = sqlx::query_scalar(include_str!("../../sql/shared/put_receiver.sql"))
                .bind(receiver.id.as_str())
                .bind(saturating(receiver.revision))
                .bind(&receiver.body[..])
                .bind(progress);
            let found: Option<String> = run!(self.workers, query.fetch_optional)?;
            Ok(found.map(Into::into))
        }

        async fn save_progress(
            &self,
            (id, revision): (&ReceiverId, u64),
            progress: &str,
            deliveries: &[DeliveryRow],
        ) -> Result<bool, StoreError> {
            on!(self.workers, |connection| async {
                if deliveries.len() > DELIVERIES_MAX {
                    let what = format!(
                        "{} deliveries; at most {DELIVERIES_MAX} are taken at once",
                        deliveries.len()
                    );
                    return Err(StoreError::Invalid { what });
                }
                let mut transaction = connection.begin().await?;
                let save = sqlx::query(include_str!("../../sql/shared/save_progress.sql"))
                    .bind(id.as_str())
                    .bind(saturating(revision))
                    .bind(progress);
                if save.execute(&mut *transaction).await?.rows_affected() == 0 {
                    transaction.rollback().await?;
                    return Ok(false);
                }
                if let Some(last) = deliveries.last() {
                    // In one statement: all who follow the journals wait for the end of the transaction.
                    let sql = with_rows(include_str!("../../sql/shared/put_deliveries.sql"));
                    let put =
                        sqlx::query(AssertSqlSafe(sql)).bind(encode_deliveries(deliveries)).bind(id.as_str());
                    put.execute(&mut *transaction).await?;
                    // Two for each that is new, so that they become fewer whatever is sent.
                    let forget = sqlx::query(include_str!("../../sql/shared/forget_deliveries.sql"))
                        .bind(id.as_str())
                        .bind(saturating(last.tried_at.0.saturating_sub(DELIVERY_KNOWN_MS)))
                        .bind(page_limit(2 * deliveries.len()));
                    forget.execute(&mut *transaction).await?;
                }
                transaction.commit().await?;
                Ok(true)
            })
        }

        async fn list_deliveries(
            &self,
            id: &ReceiverId,
            state: DeliveryState,
            after: Option<&DeliveryRow>,
            limit: usize,
        ) -> Result<Vec<DeliveryRow>, StoreError> {
            let query = sqlx::query_as(include_str!("../../sql/shared/list_deliveries.sql"))
                .bind(id.as_str())
                .bind(<&str>::from(state))
                .bind(after.map_or(i64::MAX, |row| saturating(row.tried_at.0)))
                .bind(after.map_or("", |row| row.performance.as_str()))
                .bind(after.map_or(0, |row| saturating(row.sequence.0)))
                .bind(after.map_or(0, |row| i64::from(row.part)))
                .bind(page_limit(limit));
            run!(self.readers, query.fetch_all)?.into_iter().map(delivery_of).collect()
        }
    }
);
