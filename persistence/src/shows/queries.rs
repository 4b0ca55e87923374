//! Writes the listed sales, which each database does in its own way.

use crate::base::columns::saturating;
use crate::base::error::StoreError;
use crate::shows::ListedSaleRow;

pub(crate) mod postgres {
    use super::*;
    pub(crate) use crate::admin_changes::creations::postgres::create_performances;
    pub(crate) use crate::admin_changes::queries::postgres::earlier_change;

    /// In one go: other nodes wait for the end of the transaction, and so do all who follow the journals.
    pub(crate) async fn write_sales(
        connection: &mut sqlx::PgConnection,
        sales: &[ListedSaleRow],
    ) -> Result<(), StoreError> {
        let put = sqlx::query(include_str!("../../sql/postgres/put_listed_sales.sql"))
            .bind(sales.iter().map(|sale| sale.performance.as_str()).collect::<Vec<_>>())
            .bind(sales.iter().map(|sale| saturating(sale.sequence.0)).collect::<Vec<_>>())
            .bind(sales.iter().map(|sale| &sale.body[..]).collect::<Vec<_>>());
        put.execute(connection).await.map(drop).map_err(StoreError::from)
    }
}

pub(crate) mod sqlite {
    use super::*;
    pub(crate) use crate::admin_changes::creations::sqlite::create_performances;
    pub(crate) use crate::admin_changes::queries::sqlite::earlier_change;

    pub(crate) async fn write_sales(
        connection: &mut sqlx::SqliteConnection,
        sales: &[ListedSaleRow],
    ) -> Result<(), StoreError> {
        for sale in sales {
            let put = sqlx::query(include_str!("../../sql/sqlite/put_listed_sale.sql"))
                .bind(sale.performance.as_str())
                .bind(saturating(sale.sequence.0))
                .bind(&sale.body[..]);
            put.execute(&mut *connection).await?;
        }
        Ok(())
    }
}
