//! The format of a database, and the steps that make its tables.
//!
//! ```text
//! numbered migrations 1 to 9    the tables of format 2
//! version of the schema         9 in format 2, and one more for each later format
//! additions                     all later changes, each made once and noted by name in `earlybird_addition`
//! ```
//!
//! Every release refuses a database whose schema has a higher version than it knows.

use crate::base::error::OpenError;
use crate::base::ids::Form;

/// The schema's version in form 2: the last migration with a number. There will be no other.
const SCHEMA_OF_FORM_2: i64 = 9;

impl Form {
    /// The format of the first release.
    pub const FIRST: Self = Self(2);
    /// The only format that this program writes.
    pub const NEWEST: Self = Self(12);
    /// From this form on, the entries of a performance that are committed together share a row of the journal.
    pub(crate) const SHARED_ROWS: Self = Self(4);
    /// From this form on, the names of buyers stand before everything else in entries and snapshots, and are kept beside the journal.
    pub(crate) const NAMES_APART: Self = Self(5);
    /// From this form on, a row has of each entry what differs from the one before, and one seed for the salts of all its names.
    pub(crate) const PACKED_ROWS: Self = Self(7);
    /// From this form on, a row has the length of an entry only where it differs from that of the one before.
    pub(crate) const LENGTHS_ONCE: Self = Self(8);
    /// From this form on, PostgreSQL has a large snapshot in parts.
    pub(crate) const SNAPSHOT_PARTS: Self = Self(8);

    /// The schema's version in this format.
    pub(crate) fn schema(self) -> i64 {
        SCHEMA_OF_FORM_2 + i64::from(self.0) - i64::from(Self::FIRST.0)
    }

    /// The form that a database with this version of the schema is in.
    pub(crate) fn of_schema(version: i64) -> Self {
        let form = version - SCHEMA_OF_FORM_2 + i64::from(Self::FIRST.0);
        Self(u8::try_from(form.max(i64::from(Self::FIRST.0))).unwrap_or(u8::MAX))
    }
}

/// Accepts an empty database, whose version is 0, and one in the newest format.
pub(crate) fn require_newest(schema: i64) -> Result<(), OpenError> {
    match Form::of_schema(schema) {
        found if found > Form::NEWEST => Err(OpenError::TooNew { found }),
        found if found < Form::NEWEST && schema > 0 => Err(OpenError::TooOld { found }),
        _ => Ok(()),
    }
}

/// The numbered migrations of a database, in order.
macro_rules! migrations {
    ($dialect:literal) => {
        migrations!(
            $dialect: "0001_initial",
            "0002_order_details",
            "0004_people",
            "0005_payments",
            "0006_order_money",
            "0008_cluster",
            "0009_cancellation",
            "0010_refund_accounts",
            "0011_webhooks_by_order"
        )
    };
    ($dialect:literal: $($name:literal),*) => {
        &[$(include_str!(concat!("../../migrations/", $dialect, "/", $name, ".sql"))),*]
    };
}

pub(crate) const POSTGRES_MIGRATIONS: &[&str] = migrations!("postgres");
pub(crate) const SQLITE_MIGRATIONS: &[&str] = migrations!("sqlite");

/// The additions of a database, by name, in the order in which they are made. To add one, put its file into the folder and its
/// name here.
macro_rules! additions {
    ($dialect:literal) => {
        additions!(
            $dialect: "forms",
            "renewals",
            "admin_calls",
            "payment_differences",
            "rest",
            "venue_areas",
            "performance_changes",
            "journal_rows",
            "state_hash",
            "journal_seal",
            "changes",
            "shows",
            "commits",
            "names",
            "receivers",
            "outbox",
            "organiser_accounts",
            "venue_summaries",
            "causes",
            "commit_copies",
            "outbox_copies",
            "snapshot_parts",
            "statistics",
            "outbox_at_once",
            "outbox_order",
            "venue_hints",
            "commit_shift",
            "order_references",
            "promo_codes",
            "access_codes",
            "ticket_keys",
            "waiting_rooms",
            "folded_codes",
            "first_answers",
            "code_reservations",
            "crashes",
            "promotions",
            "provider_rates",
            "api_keys",
            "contacts",
            "mail",
            "staff",
            "ballots",
            "order_contacts",
            "mailboxes",
            "sellers",
            "search",
            "search_orders",
            "performance_ends",
            "old_snapshots",
            "show_plans",
            "halls",
            "code_shows",
            "staff_access",
            "cleared_fields",
            "member_imports",
            "reference_suffixes",
            "checkouts"
        )
    };
    ($dialect:literal: $($name:literal),*) => {
        &[$(($name, include_str!(concat!("../../migrations/", $dialect, "/additions/", $name, ".sql")))),*]
    };
}

pub(crate) const POSTGRES_ADDITIONS: &[(&str, &str)] = additions!("postgres");
pub(crate) const SQLITE_ADDITIONS: &[(&str, &str)] = additions!("sqlite");
