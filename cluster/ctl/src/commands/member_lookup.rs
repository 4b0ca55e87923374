//! `members list` and `members show`.

use earlybird_proto::v1::{GetMemberRequest, ListMembersRequest};

use super::pages::read_first;
use crate::cli::RowLimit;
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::MemberRow;

pub(super) async fn list(on: &Node, output: Output, grade: String, rows: RowLimit) -> Result<(), Failure> {
    let rows = read_first(rows, async |page_size, page_token| {
        let request = ListMembersRequest { grade: grade.clone(), page_size, page_token };
        let page = on.members().list_members(on.quick(request)).await?.into_inner();
        Ok((page.members.into_iter().map(MemberRow::from).collect(), page.next_page_token))
    });
    output.print(&Listing::new(rows.await?, "no members"))
}

pub(super) async fn show(on: &Node, output: Output, member_id: String) -> Result<(), Failure> {
    let member = on.members().get_member(on.quick(GetMemberRequest { member_id })).await?;
    output.print(&MemberRow::from(member.into_inner()))
}
