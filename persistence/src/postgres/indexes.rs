//! Builds the indexes of large tables concurrently. A migration would block appends while it reads the table.

use sqlx::AssertSqlSafe;
use sqlx::PgConnection;

/// One node at a time builds indexes; the number is this project's choice ("earlybri" in ASCII).
const INDEX_LOCK: i64 = 0x6561_726c_7962_7269;

/// The name of each index, and the statement that builds it.
pub(super) const INDEXES: [(&str, &str); 6] = [
    ("journal_by_commit", include_str!("../../sql/postgres/index_commits.sql")),
    ("orders_by_reference", include_str!("../../sql/postgres/index_references.sql")),
    ("access_code_by_folded_key", include_str!("../../sql/postgres/index_folded_codes.sql")),
    ("coupon_in_order", include_str!("../../sql/postgres/index_coupon_orders.sql")),
    ("orders_unsettled", include_str!("../../sql/postgres/index_unsettled.sql")),
    ("orders_changed_late", include_str!("../../sql/postgres/index_late_changes.sql")),
];

/// Built when their tables have the history, which is much faster than row by row. Each search reads the pending list, so it is short.
pub(super) const SEARCH_INDEXES: [(&str, &str); 2] = [
    (
        "order_search_grams",
        "CREATE INDEX CONCURRENTLY order_search_grams ON order_search USING gin (search_grams(words)) \
         WITH (gin_pending_list_limit = 256)",
    ),
    (
        "contact_search_grams",
        "CREATE INDEX CONCURRENTLY contact_search_grams ON contact_search USING gin (search_grams(words)) \
         WITH (gin_pending_list_limit = 256)",
    ),
];

async fn has_index(connection: &mut PgConnection, name: &str) -> Result<bool, sqlx::Error> {
    let sql = "SELECT indisvalid FROM pg_index WHERE indexrelid = to_regclass($1)";
    let is_valid: Option<bool> = sqlx::query_scalar(sql).bind(name).fetch_optional(connection).await?;
    Ok(is_valid == Some(true))
}

/// Builds the missing indexes, unless another node builds them. If the caller stops waiting, the server finishes the current
/// index, and the next node that starts builds the rest.
pub(super) async fn build_indexes(
    connection: &mut PgConnection,
    indexes: &[(&str, &str)],
) -> Result<(), sqlx::Error> {
    // Nobody waits for this lock: the build waits for all statements that began before its end. The connection's end releases it.
    let lock = sqlx::query_scalar("SELECT pg_try_advisory_lock($1)").bind(INDEX_LOCK);
    let has_lock: bool = lock.fetch_one(&mut *connection).await?;
    if !has_lock {
        return Ok(());
    }
    for &(name, create) in indexes {
        if has_index(connection, name).await? {
            continue;
        }
        // An interrupted build leaves an invalid index, which no query uses and every append updates.
        let drop_invalid = format!("DROP INDEX CONCURRENTLY IF EXISTS {name}");
        for statement in ["SET statement_timeout = 0", &drop_invalid, create] {
            sqlx::query(AssertSqlSafe(statement)).execute(&mut *connection).await?;
        }
    }
    Ok(())
}
