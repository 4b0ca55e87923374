//! `contacts duplicates`, `contacts separate` and `ballots duplicates`.

use earlybird_proto::v1::{ListDuplicatesRequest, SeparateAccountRequest};

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::DuplicateRow;

pub(super) async fn list_duplicates(on: &Node, output: Output, parent: String) -> Result<(), Failure> {
    let report =
        on.order_contacts().list_duplicates(on.patient(ListDuplicatesRequest { parent })).await?.into_inner();
    if report.left_out > 0 {
        eprintln!("warning: the list is full, and leaves out {} more rows", report.left_out);
    }
    output.print(&Listing::new(
        report.duplicates.into_iter().map(DuplicateRow::from).collect(),
        "no duplicates",
    ))
}

pub(super) async fn separate_account(on: &Node, buyer_id: String, undo: bool) -> Result<(), Failure> {
    on.order_contacts().separate_account(on.quick(SeparateAccountRequest { buyer_id, undo })).await?;
    eprintln!("The account now counts {}.", if undo { "with its mailbox" } else { "as a person of its own" });
    Ok(())
}
