//! What administrators have changed through the API.

use std::fmt::Debug;

use async_trait::async_trait;

use crate::base::error::StoreError;
use crate::base::ids::UnixMillis;

/// A call by which something was changed, or would have been.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct AdminCallRow {
    /// When it was answered.
    pub called_at: UnixMillis,
    /// Whose token it had; empty if tokens are not checked.
    pub caller: Box<str>,
    /// The network address that it came from.
    pub address: Box<str>,
    /// The method, such as `Admin/BlockSeats`.
    pub method: Box<str>,
    /// What was asked for, as text.
    pub request: Box<str>,
    /// `OK`, or why it was refused.
    pub outcome: Box<str>,
}

/// The admin log.
#[async_trait]
pub trait AdminLogStore: Debug + Send + Sync {
    /// Records what an administrator has changed.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`]: it may be there.
    async fn add_admin_call(&self, call: &AdminCallRow) -> Result<(), StoreError>;

    /// Up to `limit` of these records with their numbers, the latest first, those before the given number.
    ///
    /// # Errors
    /// [`StoreError::Unavailable`], [`StoreError::Corrupt`].
    async fn list_admin_calls(
        &self,
        before: Option<u64>,
        limit: usize,
    ) -> Result<Vec<(u64, AdminCallRow)>, StoreError>;
}

/// The fields of a request that name a person.
const PERSON: [&str; 5] = ["buyer_id: ", "recipient_id: ", "member_id: ", "arguments.buyer: ", PEOPLE];
/// The one that may name several, with a line for each.
const PEOPLE: &str = "arguments.members: ";

/// The text of a request with another name for a buyer, wherever a person is named. Whatever else has the same name keeps it.
pub(crate) fn rename_in_request(request: &str, buyer: &str, name: &str) -> String {
    let (mut renamed, mut copied) = (String::new(), 0);
    for (start, found) in request.match_indices(buyer) {
        let end = start + found.len();
        let (before, after) = (&request[..start], &request[end..]);
        let begins = PERSON.iter().any(|field| before.ends_with(field))
            || before.ends_with('\n') && before.contains(PEOPLE);
        let ends = after.is_empty() || after.starts_with(", ") || after.starts_with('\n');
        if begins && ends {
            renamed.push_str(&request[copied..start]);
            renamed.push_str(name);
            copied = end;
        }
    }
    renamed + &request[copied..]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_buyer_gets_another_name_and_nobody_else() {
        for (request, renamed) in [
            (
                "name: performances/ann/orders/7, buyer_id: ann",
                "name: performances/ann/orders/7, buyer_id: X",
            ),
            ("campaign: campaigns/ann, member_id: ann", "campaign: campaigns/ann, member_id: X"),
            ("member_id: ann/boleyn", "member_id: ann/boleyn"),
            (
                "arguments.members: joann\nann\nanna, kind: ann",
                "arguments.members: joann\nX\nanna, kind: ann",
            ),
            ("performance: performances/ann, reason: ann", "performance: performances/ann, reason: ann"),
            ("performance_id: ann", "performance_id: ann"),
            ("reason: it rains\nann", "reason: it rains\nann"),
        ] {
            assert_eq!(rename_in_request(request, "ann", "X"), renamed);
        }
    }
}
