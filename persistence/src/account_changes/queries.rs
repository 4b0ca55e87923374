//! Adds changes of accounts inside the transactions of other subjects.

use crate::account_changes::AccountSubject;
use crate::base::error::StoreError;

macro_rules! define_queries {
    ($dialect:ident, $connection:ty) => {
        pub(crate) mod $dialect {
            use super::*;

            /// Call it last in a transaction: the counter stays locked until the commit.
            pub(crate) async fn add_account_changes(
                transaction: &mut $connection,
                subjects: &[AccountSubject],
            ) -> Result<(), StoreError> {
                const COUNT: &str =
                    include_str!(concat!("../../sql/", stringify!($dialect), "/count_account_change.sql"));
                const ADD: &str =
                    "INSERT INTO account_change (number, subject) SELECT number, $1 FROM last_account_change";
                for subject in subjects {
                    sqlx::query(COUNT).execute(&mut *transaction).await?;
                    sqlx::query(ADD).bind(subject.0).execute(&mut *transaction).await?;
                }
                Ok(())
            }

            /// A buyer, and the mailboxes of its addresses, in which other accounts may be duplicates of it.
            pub(crate) async fn list_subjects(
                transaction: &mut $connection,
                buyer: &str,
            ) -> Result<Vec<AccountSubject>, StoreError> {
                const ADDRESSES: &str =
                    "SELECT email_key FROM sign_in_address WHERE buyer_id = $1 AND email_key LIKE '%@%'";
                let addresses: Vec<String> =
                    sqlx::query_scalar(ADDRESSES).bind(buyer).fetch_all(transaction).await?;
                let mailboxes = addresses.iter().map(|address| AccountSubject::of_mailbox(address));
                Ok(mailboxes.chain([AccountSubject::of_buyer(buyer)]).collect())
            }
        }
    };
}

define_queries!(postgres, sqlx::PgConnection);
define_queries!(sqlite, sqlx::SqliteConnection);
