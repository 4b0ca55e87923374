//! Members: buyers whose grade, birth date and so on the organiser has imported. (Nodes of a cluster are in `cluster/`.)

mod birth;
mod grades;
mod import;
mod long_ids;

use std::sync::Arc;

use earlybird_persistence::{BuyerId, MemberStore, StoreError};
use tokio::sync::Mutex;

pub use birth::{parse_birth_date, show_birth_date};
use grades::Grades;
pub use grades::GradesBusy;
pub use import::{FieldChange, MemberChange};
pub use long_ids::{LONG_BUYER_BYTES_MAX, stored_buyer_id};

use crate::account_changes::AccountChanges;

pub struct Members {
    store: Arc<dyn MemberStore>,
    changes: Arc<AccountChanges>,
    grades: Grades,
    /// An import reads members before it writes them, so this node's imports take turns.
    importing: Mutex<()>,
}

impl Members {
    /// Grades are looked up once [`Members::run_grades`] runs.
    #[must_use]
    pub fn new(store: Arc<dyn MemberStore>, changes: Arc<AccountChanges>) -> Arc<Self> {
        Arc::new(Self { grades: Grades::new(), importing: Mutex::default(), store, changes })
    }

    /// Deletes a member, if there is one of that id.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn delete_member(&self, id: &BuyerId, by: &str) -> Result<(), StoreError> {
        self.changes.follow_write(self.store.delete_member(id, by)).await.map(drop)
    }
}
