//! `contacts duplicates`, `contacts separate` and `ballots duplicates`.

use earlybird_proto::v1::{ListDuplicatesRequest, SeparateAccountRequest};

use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Listing, Output};
use crate::rows::DuplicateRow;

pub(super) async fn list_duplicates(on: &Node, output: Output, parent: String) -> Result<(), Failure> {
    let report = on.call_patiently(ListDuplicatesRequest { parent }).await?;
    output.print(&Listing::<DuplicateRow>::of(report.duplicates, "no duplicates"))?;
    match report.left_out {
        0 => Ok(()),
        count => Err(Failure::failed(format!("the list is full, and leaves out {count} more rows"))),
    }
}

pub(super) async fn separate_account(on: &Node, buyer_id: String, undo: bool) -> Result<(), Failure> {
    on.call(SeparateAccountRequest { buyer_id, undo }).await?;
    eprintln!("The account now counts {}.", if undo { "with its mailbox" } else { "as a person of its own" });
    Ok(())
}
