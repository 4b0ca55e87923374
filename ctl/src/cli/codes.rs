//! Arguments of the commands for access codes.

use clap::builder::NonEmptyStringValueParser;
use clap::{Args, Subcommand, value_parser};

use super::box_office::RowLimit;
use crate::code_list::{CODES_MAX, CodeList, check_code};
use crate::names;

#[derive(Debug, Subcommand)]
pub(crate) enum CodesCommand {
    /// Generates random codes, and prints them as CSV
    Generate {
        #[command(flatten)]
        terms: CodeTerms,
        /// Number of codes
        #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..=i64::from(CODES_MAX)))]
        count: u32,
    },
    /// Adds codes of your own choice, such as a shared code for a radio station
    Add {
        #[command(flatten)]
        terms: CodeTerms,
        /// Codes, each of 3 to 64 characters
        #[arg(value_name = "CODE", required = true, value_parser = read_code)]
        codes: Vec<String>,
    },
    /// Adds the codes of a CSV, xlsx or text file; adds none if a row is wrong, and revokes those that the file marks as revoked
    Import {
        #[command(flatten)]
        terms: CodeTerms,
        #[command(flatten)]
        list: CodeList,
    },
    /// Lists the codes of a set with their use
    List {
        /// Set of codes, such as fan-club
        #[arg(value_parser = names::code_set)]
        set: String,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Prints all codes of a set with their use as CSV
    Export {
        /// Set of codes, such as fan-club
        #[arg(value_parser = names::code_set)]
        set: String,
    },
    /// Frees codes from their buyers, so that others can use them; the holds and orders of those buyers stay
    Free {
        /// Set of codes, such as fan-club
        #[arg(value_parser = names::code_set)]
        set: String,
        /// Codes to free
        #[arg(value_name = "CODE", required = true)]
        codes: Vec<String>,
    },
    /// Revokes codes for good; the holds and orders of their buyers stay
    Revoke {
        /// Set of codes, such as fan-club
        #[arg(value_parser = names::code_set)]
        set: String,
        /// Codes to revoke
        #[arg(value_name = "CODE", required = true)]
        codes: Vec<String>,
    },
}

/// The terms of new codes.
#[derive(Debug, Args)]
pub(crate) struct CodeTerms {
    /// Set of codes, such as fan-club; its first codes create it
    #[arg(value_parser = names::code_set)]
    pub(crate) set: String,
    /// Grade whose presales, allotments and ticket types the codes open
    #[arg(long, value_parser = NonEmptyStringValueParser::new())]
    pub(crate) grade: String,
    /// Maximum number of buyers for each code
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    pub(crate) buyers: u32,
    /// Maximum number of tickets for each code, over all its buyers and dates [default: no limit]
    #[arg(long, value_name = "N", value_parser = value_parser!(u32).range(1..))]
    pub(crate) tickets: Option<u32>,
    /// Binds a code to a buyer only by a hold, an order or a place in a queue [default: true with --buyers 1]
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    pub(crate) free_when_unused: Option<bool>,
    /// Limits the codes to a performance, or to a show with its later dates; may be repeated [default: all]
    #[arg(long = "for", value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
    pub(crate) targets: Vec<String>,
}

fn read_code(text: &str) -> Result<String, String> {
    check_code(text).map(|()| text.to_owned())
}
