//! `staff`: invites, lists and removes staff accounts.

use earlybird_proto::v1::{InviteStaffRequest, ListStaffRequest, RemoveStaffRequest};

use super::keys::{confirm_revocation, print_outcome};
use crate::cli::{Manner, StaffCommand};
use crate::confirm::can_ask;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::id_of;
use crate::output::Listing;
use crate::rows::StaffRow;

pub(super) async fn staff(on: &Node, manner: Manner, command: StaffCommand) -> Result<(), Failure> {
    let accounts = match command {
        StaffCommand::Invite { email, role, name, organiser, console_url } => {
            let (organiser, console_url) = (organiser.unwrap_or_default(), console_url.unwrap_or_default());
            let request = InviteStaffRequest {
                email,
                display_name: name,
                role,
                organiser,
                console_url,
                language: String::new(),
            };
            let account = on.call(request).await?;
            if let Some(end) = account.expire_time {
                eprintln!("It ends with the key or account that has created it, at {end}.");
            }
            vec![account]
        }
        StaffCommand::List => on.call(ListStaffRequest {}).await?.accounts,
        StaffCommand::Remove { account: name, created } => {
            can_ask(manner)?;
            let question = format!("Remove {}?", id_of(&name));
            let mut request = RemoveStaffRequest { name, validate_only: true, ..Default::default() };
            let access = on.call(request.clone()).await?.remaining_access;
            request.set_created_access(confirm_revocation(&question, access, manner, &created)?);
            let mut account =
                on.call_patiently(RemoveStaffRequest { validate_only: false, ..request }).await?;
            print_outcome(account.ended_access.take(), account.remaining_access.take());
            vec![account]
        }
    };
    manner.output.print(&Listing::<StaffRow>::of(accounts, "no staff accounts"))
}
