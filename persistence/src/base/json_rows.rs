//! Passes many rows to a statement as one JSON array of arrays. The statement has `{rows}` in its `FROM`, gets the array as `$1`, and
//! reads a column as `value ->> 0`. `{for_share}` and `{skip_locked}` lock the rows of a subquery where the database has such locks.
//!
//! `column {is_listed}` compares with a short list of keys. PostgreSQL expects a hundred `{rows}`, and would read a
//! table of some thousand rows whole for them.

use serde::Serialize;

pub(crate) fn encode_rows(rows: impl IntoIterator<Item = impl Serialize>) -> String {
    serde_json::to_string(&Vec::from_iter(rows)).expect("JSON has texts and numbers")
}

pub(crate) mod postgres {
    pub(crate) fn with_rows(sql: &str) -> String {
        sql.replace("{is_listed}", "= ANY (ARRAY(SELECT value ->> 0 FROM {rows}))")
            .replace("{rows}", "jsonb_array_elements(CAST($1 AS jsonb))")
            .replace("{for_share}", "FOR SHARE")
            .replace("{skip_locked}", "FOR UPDATE SKIP LOCKED")
    }
}

pub(crate) mod sqlite {
    pub(crate) fn with_rows(sql: &str) -> String {
        sql.replace("{is_listed}", "IN (SELECT value ->> 0 FROM {rows})")
            .replace("{rows}", "json_each($1)")
            .replace("{for_share}", "")
            .replace("{skip_locked}", "")
    }
}
