//! Writes the deliveries of webhooks, which each database does in its own way.

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::base::ids::ReceiverId;
use crate::receivers::DeliveryRow;

pub(crate) mod postgres {
    use super::*;

    /// In one go: all who follow the journals wait for the end of the transaction.
    pub(crate) async fn write_deliveries(
        connection: &mut sqlx::PgConnection,
        id: &ReceiverId,
        rows: &[DeliveryRow],
    ) -> Result<(), StoreError> {
        let put = sqlx::query(include_str!("../../sql/postgres/put_deliveries.sql"))
            .bind(id.as_str())
            .bind(rows.iter().map(|row| row.performance.as_str()).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| saturating(row.sequence.0)).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| i64::from(row.part)).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| row.state.as_str()).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| i64::from(row.tries)).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| &*row.answer).collect::<Vec<_>>())
            .bind(rows.iter().map(|row| saturating(row.tried_at.0)).collect::<Vec<_>>());
        put.execute(connection).await.map(drop).map_err(StoreError::from)
    }
}

pub(crate) mod sqlite {
    use super::*;

    pub(crate) async fn write_deliveries(
        connection: &mut sqlx::SqliteConnection,
        id: &ReceiverId,
        rows: &[DeliveryRow],
    ) -> Result<(), StoreError> {
        for row in rows {
            let put = sqlx::query(include_str!("../../sql/sqlite/put_delivery.sql"))
                .bind(id.as_str())
                .bind(row.performance.as_str())
                .bind(saturating(row.sequence.0))
                .bind(i64::from(row.part))
                .bind(row.state.as_str())
                .bind(i64::from(row.tries))
                .bind(&*row.answer)
                .bind(saturating(row.tried_at.0));
            put.execute(&mut *connection).await?;
        }
        Ok(())
    }
}
