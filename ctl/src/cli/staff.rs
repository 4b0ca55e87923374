//! Arguments of the commands for staff accounts.

use clap::Subcommand;

use super::keys::CreatedChoice;
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum StaffCommand {
    /// Creates an account for the console, and mails an invitation
    Invite {
        /// Address with which the person signs in
        email: String,
        /// Role of the account
        #[arg(long, value_parser = ["admin", "cashier"])]
        role: String,
        /// Name of the person
        #[arg(long, default_value = "", hide_default_value = true)]
        name: String,
        /// The one organiser that the account is for [default: that of your token, or all]
        #[arg(long, value_name = "NAME")]
        organiser: Option<String>,
        /// Address of the console, for the link in the invitation
        #[arg(long, value_name = "URL")]
        console_url: Option<String>,
    },
    /// Lists all accounts, also removed ones
    List,
    /// Removes an account; all nodes refuse it within five seconds
    Remove {
        /// Name of the account, as list prints it
        #[arg(value_parser = names::staff)]
        account: String,
        #[command(flatten)]
        created: CreatedChoice,
    },
}
