//! Members: buyers whose grade, birth date and so on the organiser has imported. (Nodes of a cluster are in `cluster/`.)

mod birth;
mod grades;
mod long_ids;

use std::sync::Arc;

use earlybird_persistence::{BuyerId, MemberRow, MemberStore, StoreError};

pub use birth::{parse_birth_date, show_birth_date};
use grades::Grades;
pub use grades::GradesBusy;
pub use long_ids::{LONG_BUYER_BYTES_MAX, stored_buyer_id};

pub struct Members {
    store: Arc<dyn MemberStore>,
    grades: Grades,
}

impl Members {
    /// Grades are looked up once [`Members::run_grades`] runs.
    #[must_use]
    pub fn new(store: Arc<dyn MemberStore>) -> Arc<Self> {
        Arc::new(Self { grades: Grades::new(), store })
    }

    /// Adds members, or replaces their data. Returns the number of rows written.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn put_members(&self, members: &[MemberRow], by: &str) -> Result<u64, StoreError> {
        let written = self.store.put_members(members, by).await;
        // Also after an error, since the rows may have been written.
        self.grades.forget_buyers(members.iter().map(|member| &member.id));
        written
    }

    /// Deletes a member, if there is one of that id.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn delete_member(&self, id: &BuyerId, by: &str) -> Result<(), StoreError> {
        let deleted = self.store.delete_member(id, by).await;
        self.grades.forget_buyers(std::iter::once(id));
        deleted.map(drop)
    }
}
