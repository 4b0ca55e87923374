//! Arguments of the commands for API keys.

use std::time::Duration;

use clap::{Args, Subcommand};

use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum KeysCommand {
    /// Creates a key, and prints its secret once
    Create {
        /// Name of the key, such as shop
        name: String,
        /// Role of the key; may be repeated
        #[arg(long = "role", value_name = "ROLE", required = true, value_parser = ["bff", "cashier", "admin"])]
        roles: Vec<String>,
        /// The one organiser that the key is for [default: that of your token, or all]
        #[arg(long, value_name = "NAME")]
        organiser: Option<String>,
        /// Time until the key stops working, such as 90d [default: when your own key or account does]
        #[arg(long, value_name = "DURATION", value_parser = humantime::parse_duration)]
        expires: Option<Duration>,
    },
    /// Lists all keys, also expired and revoked ones
    List,
    /// Revokes a key for good; all nodes refuse it within five seconds
    Revoke {
        /// Name of the key, as list prints it
        #[arg(value_parser = names::api_key)]
        name: String,
        #[command(flatten)]
        created: CreatedChoice,
    },
}

/// One of these is needed if there is such access, unless a person at a terminal answers.
#[derive(Clone, Copy, Debug, Args)]
#[group(multiple = false)]
pub(crate) struct CreatedChoice {
    /// Also ends the keys, staff accounts, scanners and webhook receivers that it has created, as after a theft
    #[arg(long)]
    pub(crate) end_created: bool,
    /// Leaves the keys, staff accounts, scanners and webhook receivers that it has created working, as after a rotation
    #[arg(long)]
    pub(crate) keep_created: bool,
}
