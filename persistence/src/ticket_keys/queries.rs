//! Statements about the keys that sign tickets.

use crate::base::columns::{corrupt, request_id, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;
use crate::ticket_keys::{KeySeed, NewTicketKey, TicketKeyRow};

const SUBJECT: &str = "a row of ticket_key";
const TICKET_KEYS: &str = include_str!("../../sql/shared/ticket_keys.sql");

type TicketKeyColumns = (i64, Vec<u8>, i64, i64, Vec<u8>);

fn key_of(columns: TicketKeyColumns) -> Result<TicketKeyRow, StoreError> {
    let (number, seed, start_ms, start_after_ms, request) = columns;
    let seed = <[u8; 32]>::try_from(&seed[..])
        .map_err(|_| corrupt(SUBJECT, format_args!("has a seed of {} bytes", seed.len())))?;
    let key = NewTicketKey {
        number: u8::try_from(number)
            .map_err(|_| corrupt(SUBJECT, format_args!("has the number {number}")))?,
        seed: KeySeed(seed),
        start_after_ms: unsigned(start_after_ms, SUBJECT)?,
        request_id: request_id(&request, SUBJECT)?,
    };
    Ok(TicketKeyRow { key, start: UnixMillis(unsigned(start_ms, SUBJECT)?) })
}

pub(crate) mod postgres {
    use sqlx::Connection as _;

    use super::*;

    pub(crate) async fn ticket_keys(
        connection: &mut sqlx::PgConnection,
    ) -> Result<Vec<TicketKeyRow>, StoreError> {
        let mut transaction = connection.begin().await?;
        let lock = sqlx::query(include_str!("../../sql/postgres/lock_ticket_keys.sql"));
        lock.execute(&mut *transaction).await?;
        let rows = sqlx::query_as(TICKET_KEYS).fetch_all(&mut *transaction).await?;
        transaction.commit().await?;
        rows.into_iter().map(key_of).collect()
    }
}

pub(crate) mod sqlite {
    use super::*;

    pub(crate) async fn ticket_keys(
        connection: &mut sqlx::SqliteConnection,
    ) -> Result<Vec<TicketKeyRow>, StoreError> {
        let rows = sqlx::query_as(TICKET_KEYS).fetch_all(connection).await?;
        rows.into_iter().map(key_of).collect()
    }
}
