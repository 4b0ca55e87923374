//! The arguments of `report`.

use clap::{Args, ValueEnum};

use crate::names;
use crate::period::Period;

#[derive(Debug, Args)]
pub(crate) struct ReportTerms {
    /// Performance or show, such as swan-lake [default: all]
    #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
    pub(crate) target: Option<String>,
    #[command(flatten)]
    pub(crate) period: Period,
    /// Gives a line to each of these, instead of each performance and category
    #[arg(long, value_name = "KEY", conflicts_with_all = ["by_channel", "by_tax_rate"])]
    pub(crate) by: Option<ReportKey>,
    /// Skips the checks against the journals and the payment provider
    #[arg(long)]
    pub(crate) quick: bool,
    /// Prints CSV; the results of the checks go to standard error
    #[arg(long, conflicts_with = "output")]
    pub(crate) csv: bool,
    /// Prints amounts in minor units, such as 2550 for USD 25.50, and CSV without a byte order mark
    #[arg(long)]
    pub(crate) minor_units: bool,
    /// Gives each sales channel and allotment its own line in the CSV
    #[arg(long, requires = "csv")]
    pub(crate) by_channel: bool,
    /// Prints the sales and refunds of each tax rate as the CSV
    #[arg(long, requires = "csv", conflicts_with = "by_channel")]
    pub(crate) by_tax_rate: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportKey {
    /// The performance that the tickets are for
    #[value(alias = "performance")]
    Date,
    /// The day on which the money moved
    Day,
    /// The week from Monday on, in which the money moved
    Week,
    /// The month in which the money moved
    Month,
    /// The category of the seats
    Category,
}
