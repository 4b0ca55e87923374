//! The command line.

use std::path::PathBuf;
use std::time::Duration;

use clap::error::ErrorKind;
use clap::{Args, CommandFactory as _, Parser, Subcommand, ValueHint};
use clap_complete::Shell;
use earlybird_proto::v1::Seat;

use crate::failure::EXIT_CODES;
use crate::member_list::MemberList;
use crate::names;
use crate::output::{Output, escape_lines};
use crate::period::Period;

/// Asks and directs a cluster of earlybird nodes.
#[derive(Debug, Parser)]
#[command(name = "earlybirdctl", version, arg_required_else_help = true, after_help = EXIT_CODES)]
pub(crate) struct Cli {
    #[command(flatten)]
    pub(crate) connection: Connection,
    #[command(flatten)]
    pub(crate) manner: Manner,
    #[command(subcommand)]
    pub(crate) command: Command,
}

impl Cli {
    /// Reads the command line. If it is wrong, says so and ends the program.
    pub(crate) fn read() -> Self {
        Self::try_parse().unwrap_or_else(|error| {
            if [ErrorKind::MissingRequiredArgument, ErrorKind::ArgumentConflict].contains(&error.kind()) {
                // The usage would name options that only the environment has, as if they had to be given.
                let given = Self::command().mut_args(|option| option.env(None::<&str>));
                if let Err(error) = given.try_get_matches() {
                    error.exit();
                }
            }
            if error.use_stderr() {
                // The message quotes arguments, and the content of a file that an argument names.
                eprint!("{}", escape_lines(&error.to_string()));
                std::process::exit(error.exit_code());
            }
            error.exit()
        })
    }
}

/// How to reach the cluster.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Connection")]
pub(crate) struct Connection {
    /// Any node of the cluster
    #[arg(
        long,
        global = true,
        value_name = "URL",
        env = "EARLYBIRD_ENDPOINT",
        default_value = "http://127.0.0.1:50051"
    )]
    pub(crate) endpoint: String,
    /// File with the token of an administrator; commands that go on for long look for a new one there
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_TOKEN_FILE")]
    pub(crate) token_file: Option<PathBuf>,
    /// Certificates that the node's must be signed by, PEM [default: those that this system trusts]
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_CA_FILE")]
    pub(crate) ca_file: Option<PathBuf>,
    /// Certificate of this client, PEM
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_CERT_FILE")]
    pub(crate) cert_file: Option<PathBuf>,
    /// Key of that certificate, PEM
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_KEY_FILE")]
    pub(crate) key_file: Option<PathBuf>,
    /// How long a node may take to be reached and to answer; moves and audits may take longer
    #[arg(long, global = true, value_name = "DURATION", default_value = "10s", value_parser = humantime::parse_duration)]
    pub(crate) timeout: Duration,
}

/// How to speak with the person, or program.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Manner {
    /// How the outcome is printed
    #[arg(long, global = true, value_enum, default_value_t = Output::Table)]
    pub(crate) output: Output,
    /// Does not ask before it disrupts; needed when nobody can be asked
    #[arg(long, short, global = true)]
    pub(crate) yes: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Shows the nodes: their runs, leases and loads
    Status,
    /// Shows the performances: who owns them and what they are doing
    Performances {
        /// Only those of this node
        #[arg(long, value_name = "NODE", value_parser = names::node)]
        node: Option<String>,
    },
    /// Evens out the load among the nodes
    #[command(subcommand)]
    Rebalance(Rebalance),
    /// Takes everything from a node, so that it can be stopped without anybody noticing
    Drain {
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
        #[command(flatten)]
        pace: Pace,
    },
    /// Lets a drained node own again; the next rebalance gives it its share
    Undrain {
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
    },
    /// Brings a performance to a node and keeps it there
    Pin {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Node, such as earlybird-2 [default: the one that owns it]
        #[arg(value_parser = names::node)]
        node: Option<String>,
    },
    /// Lets a performance go where the placement would have it, with the next rebalance
    Unpin {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
    },
    /// Brings a performance to a node once
    Move {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
    },
    /// Creates and changes a venue, its performances and their show as a file says, after it has shown the difference
    Apply {
        /// File, such as venues/carmen.toml
        #[arg(value_hint = ValueHint::FilePath)]
        file: PathBuf,
        /// Validates the file and shows the difference, and changes nothing
        #[arg(long)]
        dry_run: bool,
    },
    /// Interrupts a sale: nobody can hold seats or join a waitlist, and what is held can be paid
    Pause {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Why, in words for buyers
        #[arg(long)]
        reason: String,
        /// Lets all holds live longer by the length of the pause
        #[arg(long)]
        holds_wait: bool,
    },
    /// Lets a paused sale go on
    Resume {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
    },
    /// Takes free seats out of a sale
    Block {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        #[command(flatten)]
        seats: SeatChoice,
    },
    /// Puts blocked seats back into a sale
    Unblock {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        #[command(flatten)]
        seats: SeatChoice,
    },
    /// Ends the sale of a performance that will not take place, and gives its buyers their money back
    Cancel {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Why; it is shown with the performance
        #[arg(long)]
        reason: String,
    },
    /// Finds an order, or the orders of a buyer
    Find {
        /// Order, such as swan-lake/7, or the id of a buyer
        what: String,
        /// Shows at most so many, the latest first
        #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
        limit: u32,
    },
    /// Shows what has happened to an order, a seat or a buyer: who, what and when, the oldest first
    History {
        /// Order, such as swan-lake/7, or a performance, such as swan-lake
        what: String,
        #[command(flatten)]
        subject: HistorySubject,
    },
    /// Prints what has happened in all sales, a line of JSON for each change
    Changes {
        #[command(flatten)]
        choice: ChangeChoice,
        /// Begins behind this cursor, which some of the lines have; now is for what happens from now on [default: the first change]
        #[arg(long, default_value = "", hide_default_value = true)]
        cursor: String,
        /// Goes on with what happens from now on, also when the node is away for a while
        #[arg(long)]
        follow: bool,
    },
    /// Writes what happens in all sales to a topic of Kafka, with the performance as key, and goes on where it has stopped
    Kafka {
        #[command(flatten)]
        choice: ChangeChoice,
        #[command(flatten)]
        target: KafkaTarget,
    },
    /// Shows the nodes on the terminal, live
    Watch {
        /// Time between two looks
        #[arg(long, value_name = "DURATION", default_value = "1s", value_parser = humantime::parse_duration)]
        interval: Duration,
    },
    /// Replays the journals of performances and checks what must always hold, without disturbing their sales
    Audit {
        /// Performances, such as swan-lake [default: all]
        #[arg(value_parser = names::performance)]
        performances: Vec<String>,
    },
    /// Shows what administrators have changed: who, when and from where, the latest first
    Calls {
        /// Shows at most so many
        #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..))]
        limit: u32,
    },
    /// Adds up what was sold, given back and kept, and says whether journals, orders and the provider's books agree
    Report {
        /// Performance, such as swan-lake [default: all]
        #[arg(value_parser = names::performance)]
        performance: Option<String>,
        #[command(flatten)]
        period: Period,
        /// Does not replay journals, nor ask the payment provider
        #[arg(long)]
        quick: bool,
        /// Prints lines for a spreadsheet; whether the books agree is told on the error stream
        #[arg(long, conflicts_with = "output")]
        csv: bool,
        /// Prints amounts in minor units, such as 2550 for USD 25.50, and CSV without a byte order mark
        #[arg(long)]
        minor_units: bool,
    },
    /// Shows payments about which the orders and the provider's books differ, the oldest first
    #[command(args_conflicts_with_subcommands = true)]
    Differences {
        #[command(subcommand)]
        action: Option<DifferencesCommand>,
        /// Shows those that were closed as well
        #[arg(long)]
        all: bool,
    },
    /// Imports members
    #[command(subcommand)]
    Members(MembersCommand),
    /// Checks a seating plan or seat list without a node: prints its counts, its front and warnings
    CheckPlan {
        /// A JSON plan from pretix's editor, or a seat list as CSV or xlsx
        file: PathBuf,
        /// Also draws the plan into this file, with its seats shaded from best to worst
        #[arg(long, value_name = "FILE")]
        svg: Option<PathBuf>,
    },
    /// Prints a script by which a shell completes this command
    Completions {
        /// The one that you type in
        shell: Shell,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum MembersCommand {
    /// Adds the members of a CSV or xlsx file, or replaces their grade and birth date; wrong rows are named and left out
    Import(MemberList),
}

#[derive(Debug, Subcommand)]
pub(crate) enum DifferencesCommand {
    /// Closes a difference that may stay as it is; if it changes, it is open again
    Close {
        /// The provider's key of the payment
        payment_key: String,
        /// Why it may stay, or what was done about it
        #[arg(long)]
        reason: String,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum Rebalance {
    /// Shows what would be moved
    Plan {
        #[command(flatten)]
        limit: MoveLimit,
    },
    /// Moves it
    Apply {
        #[command(flatten)]
        limit: MoveLimit,
        #[command(flatten)]
        pace: Pace,
        /// Shows what would be moved, and moves nothing
        #[arg(long)]
        dry_run: bool,
    },
}

/// Seats by what is written on them. They fit everything that is given.
#[derive(Clone, Debug, Args)]
#[group(required = true, multiple = true)]
pub(crate) struct SeatChoice {
    /// Zone, such as Stalls
    #[arg(long)]
    zone: Option<String>,
    /// Row, such as B; once for each row
    #[arg(long = "row", value_name = "ROW")]
    rows: Vec<String>,
    /// Seat, such as 7, or several, such as 1-10; once for each
    #[arg(long = "seat", value_name = "SEAT")]
    numbers: Vec<String>,
}

impl SeatChoice {
    pub(crate) fn includes(&self, seat: &Seat) -> bool {
        self.zone.as_ref().is_none_or(|zone| *zone == seat.zone)
            && (self.rows.is_empty() || self.rows.contains(&seat.row))
            && (self.numbers.is_empty() || self.numbers.iter().any(|given| fits(given, &seat.number)))
    }
}

/// Whose history is told, if not that of an order.
#[derive(Clone, Debug, Args)]
pub(crate) struct HistorySubject {
    /// Buyer, by id
    #[arg(long, value_name = "ID", conflicts_with = "seat")]
    pub(crate) buyer: Option<String>,
    /// Seat, such as 7; with its row, and its zone if several have that
    #[arg(long, requires = "row")]
    pub(crate) seat: Option<String>,
    /// Row of the seat, such as B
    #[arg(long, requires = "seat")]
    row: Option<String>,
    /// Zone of the seat, such as Stalls
    #[arg(long, requires = "seat")]
    zone: Option<String>,
}

impl HistorySubject {
    /// The seat, as `block` takes it.
    pub(crate) fn seats(&self) -> SeatChoice {
        let Self { zone, row, seat, .. } = self.clone();
        SeatChoice { zone, rows: row.into_iter().collect(), numbers: seat.into_iter().collect() }
    }
}

/// Whether a seat's number is the given one, or within a span such as `1-10`.
fn fits(given: &str, number: &str) -> bool {
    let number_in = |span: (&str, &str)| {
        let [first, last, number] = [span.0, span.1, number].map(|text| text.parse::<u32>().ok());
        Some((first?..=last?).contains(&number?))
    };
    given == number || given.split_once('-').and_then(number_in).unwrap_or(false)
}

/// Which changes are told.
#[derive(Clone, Debug, Args)]
pub(crate) struct ChangeChoice {
    /// Performances, such as swan-lake [default: all]
    #[arg(value_parser = names::performance)]
    pub(crate) performances: Vec<String>,
    /// Only changes of this type, such as paid; once for each
    #[arg(long = "type", value_name = "TYPE", value_parser = names::change_type)]
    pub(crate) types: Vec<i32>,
}

/// Where in Kafka changes go.
#[derive(Clone, Debug, Args)]
pub(crate) struct KafkaTarget {
    /// Brokers to ask first, such as kafka-1:9092,kafka-2:9092. They speak plain text
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', required = true)]
    pub(crate) brokers: Vec<String>,
    /// The topic that the changes are written to
    #[arg(long)]
    pub(crate) topic: String,
    /// File that has the place in the stream up to which all is written. While it is not there, it begins with the first change
    #[arg(long, value_name = "FILE")]
    pub(crate) cursor_file: PathBuf,
}

/// How much to move.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct MoveLimit {
    /// Moves at most so many buckets [default: as many as it takes]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) max_moves: Option<u32>,
}

/// How fast to move.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Pace {
    /// Buckets moved at a time
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = clap::value_parser!(u32).range(1..=64))]
    pub(crate) concurrency: u32,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_command_line_is_consistent() {
        Cli::command().debug_assert();
    }

    #[test]
    fn seats_are_chosen_by_what_is_written_on_them() {
        let seat = |row: &str, number: &str| Seat {
            zone: "Stalls".into(),
            row: row.into(),
            number: number.into(),
            ..Default::default()
        };
        let choice = |zone: Option<&str>, rows: &[&str], numbers: &[&str]| {
            let owned = |texts: &[&str]| texts.iter().map(|text| (*text).to_owned()).collect();
            SeatChoice { zone: zone.map(str::to_owned), rows: owned(rows), numbers: owned(numbers) }
        };
        assert!(choice(Some("Stalls"), &[], &[]).includes(&seat("A", "1")));
        assert!(!choice(Some("Circle"), &["A"], &[]).includes(&seat("A", "1")));
        let some = choice(None, &["A", "B"], &["2-10", "12", "W-1"]);
        for (row, number, is_included) in [
            ("A", "2", true),
            ("B", "10", true),
            ("B", "12", true),
            ("A", "W-1", true),
            ("A", "1", false),
            ("A", "11", false),
            ("A", "W-2", false),
            ("C", "2", false),
        ] {
            assert_eq!(some.includes(&seat(row, number)), is_included, "{row} {number}");
        }
    }
}
