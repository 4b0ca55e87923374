//! The store traits that PostgreSQL and SQLite implement with the same code.
//!
//! Each method runs a statement from the `queries` module of its subject. It names the PostgreSQL connections to use, such as
//! `self.readers`. SQLite has one connection and ignores that name.
//!
//! Macros and not generics: sqlx's bounds for "any database" would be longer than the functions.

/// Compiles the items once per database. In them, `SqlStore` is the store and `queries` has the statements in its dialect.
macro_rules! for_both_stores {
    (@ $database:ident $store:ident $($item:item)*) => {
        mod $database {
            use super::queries::$database as queries;
            use super::*;
            use crate::$database::{$store as SqlStore, on};

            $($item)*
        }
    };
    ($($item:item)*) => {
        for_both_stores!(@ postgres PostgresStore $($item)*);
        for_both_stores!(@ sqlite SqliteStore $($item)*);
    };
}

mod access_codes;
mod admin_changes;
mod admin_log;
mod catalog;
mod cluster;
mod coupons;
mod differences;
mod jobs;
mod members;
mod orders;
mod payments;
mod receivers;
mod replays;
mod seals;
mod shows;
mod ticket_keys;
mod waiting_rooms;
