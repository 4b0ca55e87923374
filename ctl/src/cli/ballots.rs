//! Arguments of the commands for ballots.

use std::path::PathBuf;

use clap::{Args, Subcommand, ValueHint};

use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum BallotsCommand {
    /// Lists all ballots; apply creates and changes them
    List,
    /// Shows applications against supply, and after the draw winners, payments and leftover seats
    Show {
        /// Id of the ballot
        #[arg(value_parser = names::ballot)]
        ballot: String,
    },
    /// Lists the applications that share a mailbox or a phone number
    Duplicates {
        /// Id of the ballot
        #[arg(value_parser = names::ballot)]
        ballot: String,
    },
    /// Withdraws a buyer's application before the close, without mail
    Withdraw {
        /// Id of the ballot
        #[arg(value_parser = names::ballot)]
        ballot: String,
        /// Buyer id
        buyer: String,
    },
    /// Calls a ballot off before its close, and mails its applicants
    Cancel {
        /// Id of the ballot
        #[arg(value_parser = names::ballot)]
        ballot: String,
    },
    /// Saves the published record, which verify-ballot checks
    Record {
        /// Id of the ballot
        #[arg(value_parser = names::ballot)]
        ballot: String,
        /// File to write
        #[arg(value_hint = ValueHint::FilePath)]
        file: PathBuf,
    },
}

#[derive(Args, Debug)]
pub(crate) struct BallotCheck {
    /// The published record of a ballot
    #[arg(value_hint = ValueHint::FilePath)]
    pub(crate) file: PathBuf,
    /// Also prints the place and the result of the application with this receipt
    #[arg(long, value_name = "N")]
    pub(crate) receipt: Option<u64>,
    /// The beacon's public key, from a source that you trust [default: the key of drand's quicknet]
    #[arg(long, value_name = "HEX")]
    pub(crate) public_key: Option<String>,
}
