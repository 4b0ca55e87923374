//! Which form of entries and snapshots the database is in, and which parts of its schema older nodes do not notice.
//!
//! ```text
//! release of form 2    ──────────────────────────► gone
//! release of form 3      ─ writes form 2 ─────────► begins form 3, once, in one transaction ─► writes form 3
//! earlybird_schema      9                                                                  10
//! earlybird_addition        + columns with defaults, new tables, indexes
//! ```
//!
//! Releases from before there were forms compare `earlybird_schema` with the number of migrations that they know, and do not
//! start where it is higher. So the schema's version says which form has begun, and a change that such releases do not notice
//! is an *addition*, which has a name and no number.

use crate::base::ids::Form;

/// The schema's version in form 2: the last migration with a number. There will be no other.
const SCHEMA_OF_FORM_2: i64 = 9;

impl Form {
    /// The form of every release before there were forms.
    pub const FIRST: Self = Self(2);
    /// The newest that this program knows.
    pub const NEWEST: Self = Self(11);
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

    /// The schema's version from the beginning of this form on.
    pub(crate) fn schema(self) -> i64 {
        SCHEMA_OF_FORM_2 + i64::from(self.0) - i64::from(Self::FIRST.0)
    }

    /// The form that a database with this version of the schema is in.
    pub(crate) fn of_schema(version: i64) -> Self {
        let form = version - SCHEMA_OF_FORM_2 + i64::from(Self::FIRST.0);
        Self(u8::try_from(form.max(i64::from(Self::FIRST.0))).unwrap_or(u8::MAX))
    }
}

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
            "performance_ends"
        )
    };
    ($dialect:literal: $($name:literal),*) => {
        &[$(($name, include_str!(concat!("../../migrations/", $dialect, "/additions/", $name, ".sql")))),*]
    };
}

pub(crate) const POSTGRES_ADDITIONS: &[(&str, &str)] = additions!("postgres");
pub(crate) const SQLITE_ADDITIONS: &[(&str, &str)] = additions!("sqlite");
