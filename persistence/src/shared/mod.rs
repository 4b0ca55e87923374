//! The store traits that PostgreSQL and SQLite implement with the same code.
//!
//! A method names the PostgreSQL connections to use, such as `self.readers`. SQLite has one connection and ignores that name. A
//! subject keeps a `queries` module for statements that differ between the databases, or that share a transaction with another subject.
//!
//! Macros and not generics: sqlx's bounds for "any database" would be longer than the functions.

/// Compiles the items once per database. In them, `SqlStore` is the store, `SqlConnection` its connection, `dialect!()` its
/// folder in `sql/`, and `with_rows` fills in its way to read many rows.
macro_rules! with_own_statements {
    (@ $database:ident $store:ident $connection:ident $row:ident [$($queries:ident)?] $($item:item)*) => {
        pub(super) mod $database {
            $(
                #[allow(unused_imports, reason = "the star is for macros, which cannot be reached through `queries::`")]
                use super::$queries::$database::{self as $queries, *};
            )?
            use super::*;
            #[allow(unused_imports, reason = "not every subject writes many rows at once")]
            use crate::base::json_rows::$database::with_rows;
            #[allow(unused_imports, reason = "some subjects have no method of a single statement")]
            use crate::base::wait::run;
            #[allow(unused_imports, reason = "most subjects change no account")]
            use crate::account_changes::queries::$database as account_changes;
            use crate::$database::{$store as SqlStore, on};
            #[allow(unused_imports, reason = "most subjects read rows as tuples")]
            use sqlx::$database::$row as SqlRow;
            #[allow(unused_imports, reason = "most methods need no function beside them")]
            use sqlx::$connection as SqlConnection;

            #[allow(unused_macros, reason = "most statements are the same in both dialects")]
            macro_rules! dialect {
                () => { stringify!($database) };
            }

            $($item)*
        }
    };
    ($($item:item)*) => {
        with_own_statements!(@ postgres PostgresStore PgConnection PgRow [] $($item)*);
        with_own_statements!(@ sqlite SqliteStore SqliteConnection SqliteRow [] $($item)*);
    };
}

/// As `with_own_statements`, and `queries` is the subject's module for that database.
macro_rules! for_both_stores {
    ($($item:item)*) => {
        with_own_statements!(@ postgres PostgresStore PgConnection PgRow [queries] $($item)*);
        with_own_statements!(@ sqlite SqliteStore SqliteConnection SqliteRow [queries] $($item)*);
    };
}

/// Makes an administrator's change in one transaction, unless its request was noted before. The block gives the number of changed rows.
macro_rules! change_once {
    ($store:ident, $request:ident, |$transaction:ident| $change:block) => {{
        let outcome = on!($store.workers, |connection| async {
            let mut $transaction = match queries::begin_change(connection, $request).await? {
                Ok(transaction) => transaction,
                Err(outcome) => return Ok(outcome),
            };
            let rows_changed = $change;
            queries::end_change($transaction, rows_changed).await
        })?;
        crate::shared::replays::confirm_change($store, outcome).await
    }};
}

mod access_codes;
mod account_changes;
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
mod erasures;
mod hall_claims;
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
mod show_plans;
mod shows;
mod sign_ins;
mod staff;
mod ticket_keys;
mod waiting_rooms;
