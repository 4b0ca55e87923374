//! Arguments of the commands for the door.

use std::time::Duration;

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand, value_parser};

use super::box_office::RowLimit;
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum DoorCommand {
    /// Shows how many people are inside, and the scanners with their last contact
    Status(AtDoor),
    /// Adds a scanner to a performance or to the next dates of a show, and prints its pairing link
    Pair(AtDoors<PairingTerms>),
    /// Revokes a scanner for good, such as that of a lost phone
    Revoke(AtDoors<ScannerChoice>),
    /// Lets tickets in; fails if one is refused
    CheckIn(AtDoor<TicketChoice>),
    /// Lets tickets out, so that they can enter again; fails if one is refused
    Exit(AtDoor<TicketChoice>),
    /// Undoes the last entry or exit of a ticket
    Undo(AtDoor<ScanChoice>),
    /// Lists scans, latest first
    Scans(AtDoor<ScanFilter>),
    /// Lists the offline scans that the node decided otherwise, latest first
    Conflicts(AtDoor<ScanFilter>),
    /// Prints the door list as CSV: each valid ticket with its buyer, without its code
    List(AtDoor),
}

impl DoorCommand {
    pub(crate) fn performance(&self) -> &str {
        match self {
            Self::Status(door) | Self::List(door) => &door.performance,
            Self::Pair(doors) => &doors.target,
            Self::Revoke(doors) => &doors.target,
            Self::CheckIn(door) | Self::Exit(door) => &door.performance,
            Self::Undo(door) => &door.performance,
            Self::Scans(door) | Self::Conflicts(door) => &door.performance,
        }
    }
}

/// A performance, and the further arguments of a command.
#[derive(Debug, Args)]
pub(crate) struct AtDoor<T: Args = NoTerms> {
    /// Performance, such as swan-lake
    #[arg(value_parser = names::performance)]
    pub(crate) performance: String,
    #[command(flatten)]
    pub(crate) terms: T,
}

/// A performance or a show, and the further arguments of a command.
#[derive(Debug, Args)]
pub(crate) struct AtDoors<T: Args> {
    /// Performance or show, such as swan-lake or shows/swan-lake
    #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
    pub(crate) target: String,
    #[command(flatten)]
    pub(crate) terms: T,
}

#[derive(Debug, Args)]
pub(crate) struct NoTerms {}

#[derive(Debug, Args)]
pub(crate) struct PairingTerms {
    /// Name of the scanner, such as "North door 2"
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    pub(crate) name: String,
    /// Admits only tickets of this zone or standing area; may be repeated [default: all]
    #[arg(long = "zone", value_name = "ZONE")]
    pub(crate) zones: Vec<String>,
    /// Forbids the scanner to decide without the node
    #[arg(long)]
    pub(crate) online_only: bool,
    /// Time until the scanner's token expires, at most 31 days [default: until 24 hours after the start of its date]
    #[arg(long, value_name = "DURATION", value_parser = humantime::parse_duration)]
    pub(crate) ttl: Option<Duration>,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub(crate) struct ScannerChoice {
    /// Number of the scanner, as `door status` shows it
    #[arg(value_parser = value_parser!(u32).range(1..))]
    pub(crate) scanner: Option<u32>,
    /// Revokes every scanner with this name, on all dates of a show
    #[arg(long)]
    pub(crate) name: Option<String>,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub(crate) struct TicketChoice {
    /// Seat, such as Stalls/A/3, a range, such as Stalls/A/3-6, or a standing place, such as Floor/120; may be repeated
    #[arg(long = "seat", value_name = "LABEL")]
    pub(crate) labels: Vec<String>,
    /// Text of a ticket's QR code; may be repeated
    #[arg(long = "code", value_name = "CODE", allow_hyphen_values = true)]
    pub(crate) codes: Vec<String>,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub(crate) struct ScanChoice {
    /// Seat of the ticket, such as Stalls/A/3 or Floor/120
    #[arg(long = "seat", value_name = "LABEL")]
    pub(crate) label: Option<String>,
    /// Text of the ticket's QR code
    #[arg(long)]
    pub(crate) code: Option<String>,
    /// Id of the scan, as `door scans` shows it
    #[arg(long, value_name = "ID")]
    pub(crate) scan: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct ScanFilter {
    /// Only the scans of this seat, such as Stalls/A/3 or Floor/120
    #[arg(long = "seat", value_name = "LABEL")]
    pub(crate) label: Option<String>,
    #[command(flatten)]
    pub(crate) rows: RowLimit,
}
