//! `contacts duplicates`, `contacts separate` and `ballots duplicates`.

use earlybird_proto::v1::{ListDuplicatesRequest, SeparateAccountRequest};

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::DuplicateRow;

pub(super) async fn list_duplicates(on: &Node, output: Output, parent: String) -> Result<(), Failure> {
    let report = on.call_patiently(ListDuplicatesRequest { parent }).await?;
    if report.left_out > 0 {
        eprintln!("warning: the list is full, and leaves out {} more rows", report.left_out);
    }
    output.print(&Listing::<DuplicateRow>::of(report.duplicates, "no duplicates"))
}

pub(super) async fn separate_account(on: &Node, buyer_id: String, undo: bool) -> Result<(), Failure> {
    on.call(SeparateAccountRequest { buyer_id, undo }).await?;
    eprintln!("The account now counts {}.", if undo { "with its mailbox" } else { "as a person of its own" });
    Ok(())
}
