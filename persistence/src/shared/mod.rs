//! The store traits that PostgreSQL and SQLite implement with the same code.
//!
//! A method names the PostgreSQL connections to use, such as `self.readers`. SQLite has one connection and ignores that name. A
//! subject keeps a `queries` module for statements that differ between the databases, or that share a transaction with another subject.
//!
//! Macros and not generics: sqlx's bounds for "any database" would be longer than the functions.

/// Compiles the items once per database. In them, `SqlStore` is the store, `dialect!()` is its folder in `sql/`, and `with_rows` fills in
/// its way to read many rows.
macro_rules! with_own_statements {
    (@ $database:ident $store:ident $row:ident [$($queries:ident)?] $($item:item)*) => {
        mod $database {
            $(use super::$queries::$database as $queries;)?
            use super::*;
            #[allow(unused_imports, reason = "not every subject writes many rows at once")]
            use crate::base::json_rows::$database::with_rows;
            use crate::$database::{$store as SqlStore, on};
            #[allow(unused_imports, reason = "most subjects read rows as tuples")]
            use sqlx::$database::$row as SqlRow;

            #[allow(unused_macros, reason = "most statements are the same in both dialects")]
            macro_rules! dialect {
                () => { stringify!($database) };
            }

            $($item)*
        }
    };
    ($($item:item)*) => {
        with_own_statements!(@ postgres PostgresStore PgRow [] $($item)*);
        with_own_statements!(@ sqlite SqliteStore SqliteRow [] $($item)*);
    };
}

/// As `with_own_statements`, and `queries` is the subject's module for that database.
macro_rules! for_both_stores {
    ($($item:item)*) => {
        with_own_statements!(@ postgres PostgresStore PgRow [queries] $($item)*);
        with_own_statements!(@ sqlite SqliteStore SqliteRow [queries] $($item)*);
    };
}

/// Runs one statement, such as with `fetch_all`, on the named connections.
macro_rules! run {
    ($store:ident.$lanes:ident, $query:ident.$fetch:ident) => {
        on!($store.$lanes, |connection| async { $query.$fetch(connection).await.map_err(store_error) })
    };
}

mod access_codes;
mod admin_changes;
mod admin_log;
mod api_keys;
mod ballots;
mod booking_prefixes;
mod catalog;
mod cluster;
mod contacts;
mod coupons;
mod differences;
mod jobs;
mod mail;
mod members;
mod order_contacts;
mod orders;
mod payments;
mod receivers;
mod replays;
mod seals;
mod search;
mod search_index;
mod sellers;
mod shows;
mod sign_ins;
mod staff;
mod ticket_keys;
mod waiting_rooms;
