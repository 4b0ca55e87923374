//! Arguments of the commands for tickets and their signing keys.

use std::path::PathBuf;
use std::time::Duration;

use clap::Subcommand;
use clap::builder::NonEmptyStringValueParser;

use super::box_office::RowLimit;
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum TicketsCommand {
    /// Lists the valid tickets of a performance or an order, by seat
    List {
        /// Performance, such as swan-lake, or an order, such as swan-lake/7
        #[arg(value_name = "PERFORMANCE|ORDER", value_parser = read_parent)]
        parent: String,
        /// Only the tickets of this buyer
        #[arg(long, value_name = "ID", value_parser = NonEmptyStringValueParser::new())]
        buyer: Option<String>,
        /// Also prints the codes, each of which admits its holder
        #[arg(long)]
        codes: bool,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Saves the valid tickets of an order as a PDF file; never overwrites a file
    Pdf {
        /// Order, such as swan-lake/7
        #[arg(value_parser = names::required_order)]
        order: String,
        /// File to write [default: tickets-REFERENCE.pdf in the current folder]
        #[arg(long, value_name = "FILE")]
        file: Option<PathBuf>,
        /// Language of the labels, such as ko [default: the buyer's]
        #[arg(long, value_name = "TAG")]
        language: Option<String>,
    },
    /// Voids the code of a ticket, such as a lost or leaked one, and prints its new code
    Reissue {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Seat of the ticket, such as Stalls/A/3 or Floor/120
        #[arg(long = "seat", value_name = "LABEL")]
        label: String,
    },
    /// Lists the public keys that verify codes
    Keys,
    /// Adds a signing key for later tickets; earlier tickets keep their codes
    RotateKey {
        /// Time until the key starts, in which scanners learn of it: 10 seconds to 30 days
        #[arg(long, value_name = "DURATION", default_value = "1h", value_parser = humantime::parse_duration)]
        start_after: Duration,
    },
}

fn read_parent(text: &str) -> Result<String, String> {
    // A performance's id may be a number.
    names::performance(text)
        .or_else(|_| names::order(text).ok_or(()))
        .map_err(|()| "expected a performance such as swan-lake, or an order such as swan-lake/7".to_owned())
}
