//! `members list` and `members show`.

use earlybird_proto::v1::{GetMemberRequest, ListMembersRequest};

use super::pages::read_first;
use crate::cli::RowLimit;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::MemberRow;

pub(super) async fn list(on: &Node, output: Output, grade: String, rows: RowLimit) -> Result<(), Failure> {
    let members = read_first(on, rows, ListMembersRequest { grade, ..Default::default() }).await?;
    output.print(&Listing::<MemberRow>::of(members, "no members"))
}

pub(super) async fn show(on: &Node, output: Output, member_id: String) -> Result<(), Failure> {
    let member = on.call(GetMemberRequest { member_id }).await?;
    output.print(&MemberRow::from(member))
}
