//! `staff`: invites, lists and removes staff accounts.

use earlybird_proto::v1::{InviteStaffRequest, ListStaffRequest, RemoveStaffRequest, StaffAccount};

use super::keys::warn_of_remaining;
use crate::cli::{Manner, StaffCommand};
use crate::confirm::confirm;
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
            vec![on.call(request).await?]
        }
        StaffCommand::List => list_accounts(on).await?,
        StaffCommand::Remove { account: name } => {
            let accounts = list_accounts(on).await?;
            let keys =
                accounts.iter().filter(|account| account.name == name).flat_map(|account| &account.api_keys);
            let keys: Vec<String> = keys.map(|key| id_of(key)).collect();
            let loss = if keys.is_empty() {
                String::new()
            } else {
                format!(", and revoke its keys {}", keys.join(", "))
            };
            confirm(manner, &format!("Remove {}{loss}?", id_of(&name)))?;
            let mut account = on.call_patiently(RemoveStaffRequest { name }).await?;
            warn_of_remaining(account.remaining_access.take());
            vec![account]
        }
    };
    manner.output.print(&Listing::<StaffRow>::of(accounts, "no staff accounts"))
}

async fn list_accounts(on: &Node) -> Result<Vec<StaffAccount>, Failure> {
    Ok(on.call(ListStaffRequest {}).await?.accounts)
}
