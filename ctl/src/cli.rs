//! The command line.

mod apply;
mod ballots;
mod box_office;
mod codes;
mod contacts;
mod copy;
mod counter;
mod door;
mod keys;
mod mail;
mod postpone;
mod report;
mod seller;
mod staff;
mod tickets;
mod verify_draw;
mod waiting_rooms;

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::NonEmptyStringValueParser;
use clap::error::ErrorKind;
use clap::{ArgGroup, Args, CommandFactory as _, FromArgMatches as _, Parser, Subcommand, ValueHint};
use clap_complete::Shell;
use earlybird_proto::v1::Seat;

pub(crate) use self::apply::ApplyTerms;
pub(crate) use self::ballots::{BallotCheck, BallotsCommand};
pub(crate) use self::box_office::{
    CampaignTerms, CouponsCommand, JobsCommand, OrderFilter, Recipients, RefundTerms, RowLimit, Waiting,
};
pub(crate) use self::codes::{CodeTerms, CodesCommand};
pub(crate) use self::contacts::{ContactFields, ContactsCommand, OrderHolder};
pub(crate) use self::copy::CopyTerms;
pub(crate) use self::counter::{
    AllotmentsCommand, ChannelTerms, CounterCommand, CounterSeats, ExchangeTerms, GiftTerms, SaleTerms,
};
pub(crate) use self::door::{AtDoor, DoorCommand, PairingTerms, ScanChoice, ScanFilter, TicketChoice};
pub(crate) use self::keys::{CreatedChoice, KeysCommand};
pub(crate) use self::mail::MailCommand;
pub(crate) use self::postpone::PostponeTerms;
pub(crate) use self::report::{ReportKey, ReportTerms};
pub(crate) use self::seller::SellerFields;
pub(crate) use self::staff::StaffCommand;
pub(crate) use self::tickets::TicketsCommand;
pub(crate) use self::waiting_rooms::{RoomChoice, WaitingRoomsCommand};
use crate::failure::EXIT_CODES;
use crate::help::group_commands;
use crate::kafka::{AccessFlags, Partitioner};
use crate::list_flags::TableFlags;
use crate::member_list::MemberList;
use crate::names;
use crate::output::{Output, escape_lines};
use crate::period::Period;
pub(crate) use verify_draw::DrawCheck;

/// Manages the sales and nodes of an earlybird cluster.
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
        let matches = group_commands(Self::command()).try_get_matches();
        matches.and_then(|matches| Self::from_arg_matches(&matches)).unwrap_or_else(|error| {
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

fn parse_domain(text: &str) -> Result<String, &'static str> {
    let is_label = |label: &str| {
        (1..=63).contains(&label.len())
            && label.trim_matches('-') == label
            && label.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-')
    };
    let is_domain = text.len() <= 245 && text.contains('.') && text.split('.').all(is_label);
    is_domain.then(|| text.to_ascii_lowercase()).ok_or(
        "expected a name such as example.com, without https:// or a port; write other letters in the xn-- form",
    )
}

/// How to reach the cluster.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Connection")]
pub(crate) struct Connection {
    /// Address of any node in the cluster
    #[arg(
        long,
        global = true,
        value_name = "URL",
        env = "EARLYBIRD_ENDPOINT",
        default_value = "http://127.0.0.1:50051"
    )]
    pub(crate) endpoint: String,
    /// File with an administrator's API key or token; long-running commands reload it
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_TOKEN_FILE")]
    pub(crate) token_file: Option<PathBuf>,
    /// CA certificates that verify the node, PEM [default: the system's trust store]
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_CA_FILE")]
    pub(crate) ca_file: Option<PathBuf>,
    /// Client certificate, PEM
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_CERT_FILE")]
    pub(crate) cert_file: Option<PathBuf>,
    /// Private key of the client certificate, PEM
    #[arg(long, global = true, value_name = "FILE", env = "EARLYBIRD_KEY_FILE")]
    pub(crate) key_file: Option<PathBuf>,
    /// Timeout for connecting and for each reply; moves and audits may take longer
    #[arg(long, global = true, value_name = "DURATION", default_value = "10s", value_parser = humantime::parse_duration)]
    pub(crate) timeout: Duration,
}

/// How to speak with the person, or program.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Manner {
    /// Output format
    #[arg(long, global = true, value_enum, default_value_t = Output::Table)]
    pub(crate) output: Output,
    /// Skips confirmation prompts; required when standard input is not a terminal
    #[arg(long, short, global = true)]
    pub(crate) yes: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Lists performances by date, with their name and the seats sold and left
    List {
        /// Performances or shows, such as swan-lake [default: all upcoming]
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        targets: Vec<String>,
        /// Includes performances that started more than a day ago
        #[arg(long)]
        all: bool,
    },
    #[command(flatten)]
    Counter(CounterCommand),
    /// Lists allotments, and releases them to the public
    #[command(subcommand)]
    Allotments(AllotmentsCommand),
    /// Shows the queues of waiting rooms, and pauses or caps their admissions
    #[command(subcommand)]
    WaitingRooms(WaitingRoomsCommand),
    /// Generates, imports, exports and revokes access codes
    #[command(subcommand)]
    Codes(CodesCommand),
    /// Pairs scanners, checks tickets in, and shows attendance and conflicts
    #[command(subcommand)]
    Door(DoorCommand),
    /// Finds and changes the names and addresses of buyers, and exports or erases their data
    #[command(subcommand)]
    Contacts(ContactsCommand),
    /// Lists, previews and resends mail to buyers, and sends announcements and tests
    #[command(subcommand)]
    Mail(MailCommand),
    /// Creates, lists and revokes API keys
    #[command(subcommand)]
    Keys(KeysCommand),
    /// Invites, lists and removes the staff who use the console
    #[command(subcommand)]
    Staff(StaffCommand),
    /// Lists, prints and reissues tickets, and rotates their signing key
    #[command(subcommand)]
    Tickets(TicketsCommand),
    /// Lists and searches orders, newest first
    Orders(OrderFilter),
    /// Refunds an order or some of its seats; shows the amount first
    Refund(RefundTerms),
    /// Creates coupon campaigns, and issues and lists coupons
    #[command(subcommand)]
    Coupons(CouponsCommand),
    /// Lists, follows, starts and stops background jobs, such as the refunds of a cancellation
    #[command(args_conflicts_with_subcommands = true)]
    Jobs {
        #[command(subcommand)]
        action: Option<JobsCommand>,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Writes a sample hall and a sale file to start from; never overwrites a file
    Init {
        /// Folder for hall.csv and sale.toml; it is created if needed [default: the current folder]
        #[arg(value_hint = ValueHint::DirPath)]
        folder: Option<PathBuf>,
        /// Also writes the settings of the node, the shop, the proxy and the backup, for one machine with PostgreSQL
        #[arg(long)]
        live: bool,
        /// Your domain; the shop is then at tickets.DOMAIN [default: example.com]
        #[arg(long, requires = "live", value_parser = parse_domain)]
        domain: Option<String>,
        /// The payment provider [default: stripe]
        #[arg(long, requires = "live", value_parser = ["stripe", "toss"])]
        provider: Option<String>,
    },
    /// Creates or updates a venue, its performances and their show from sale files; shows the changes first
    Apply(ApplyTerms),
    /// Checks a seating plan or seat list without a node: prints its counts, its front and warnings
    CheckPlan {
        #[command(flatten)]
        file: PlanFile,
        /// Also draws the plan into this file, with its seats shaded from best to worst
        #[arg(long, value_name = "FILE")]
        svg: Option<PathBuf>,
    },
    /// Pauses a sale: buyers cannot hold seats or join a waitlist, but can pay for existing holds
    Pause {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
        /// Reason shown to buyers
        #[arg(long)]
        reason: String,
        /// Extends all holds by the length of the pause
        #[arg(long)]
        holds_wait: bool,
    },
    /// Resumes a paused sale
    Resume {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
    },
    /// Takes free seats off sale
    Block {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
        #[command(flatten)]
        seats: SeatChoice,
    },
    /// Puts blocked seats back on sale
    Unblock {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
        #[command(flatten)]
        seats: SeatChoice,
    },
    /// Moves a performance to another date, tells the buyers, and opens a period of full refunds
    Postpone(PostponeTerms),
    /// Adds a date with the terms, the show and the codes of a performance
    Copy(CopyTerms),
    /// Puts a draft on sale, or all drafts of a show
    Publish {
        /// Performance or show, such as swan-lake
        target: String,
    },
    /// Shows or changes the seller's profile on pages, mail and tickets; an empty value clears a field
    Seller(Box<SellerFields>),
    /// Cancels a performance, or the future dates of a show: ends the sale and refunds the buyers
    Cancel {
        /// Performance or show, such as swan-lake
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        target: String,
        /// Reason shown with the performance
        #[arg(long)]
        reason: String,
        #[command(flatten)]
        waiting: Waiting,
    },
    /// Finds an order, or the orders of a buyer
    Find {
        /// Order, such as swan-lake/7, a buyer id, or a part of a name, an address, a phone number or a booking reference
        #[arg(value_parser = NonEmptyStringValueParser::new())]
        what: String,
        /// With --output json, searches for the text if no buyer with this id has an order. A table always does
        #[arg(long)]
        search: bool,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Shows the history of an order, a seat or a buyer, oldest event first
    History {
        /// Order, such as swan-lake/7, or a performance, such as swan-lake
        what: String,
        #[command(flatten)]
        subject: HistorySubject,
    },
    /// Reports sales, refunds and net revenue, and checks them against the journals and the payment provider
    Report(ReportTerms),
    /// Adds up the takings of today, a day or a month by cashier and channel, over all performances
    CashUp {
        #[command(flatten)]
        period: Period,
        /// Prints CSV
        #[arg(long, conflicts_with = "output")]
        csv: bool,
    },
    /// Prints the settlement sheet of a performance, show or month: tickets, refunds, fees, tax and attendance
    Settlement {
        /// Performance or show, such as swan-lake [default with --month: all]
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        #[arg(required_unless_present = "month")]
        target: Option<String>,
        /// Only performances that start in this month at their venue, such as 2026-12
        #[arg(long)]
        month: Option<String>,
        /// Prints the tickets as CSV; `report --csv --by-tax-rate` has the tax
        #[arg(long, conflicts_with = "output")]
        csv: bool,
    },
    /// Lists payments that differ between the orders and the provider's records, oldest first
    #[command(args_conflicts_with_subcommands = true)]
    Differences {
        #[command(subcommand)]
        action: Option<DifferencesCommand>,
        /// Includes closed differences
        #[arg(long)]
        all: bool,
    },
    /// Lists, shows and imports members
    #[command(subcommand)]
    Members(MembersCommand),
    /// Prints the change feed, one JSON line per change
    Changes {
        /// Performances or shows, such as swan-lake [default: all]
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        targets: Vec<String>,
        /// Includes only changes of this type, such as paid; may be repeated
        #[arg(long = "type", value_name = "TYPE", value_parser = names::change_type)]
        types: Vec<i32>,
        /// Starts after this cursor from an earlier output line; "now" prints only new changes [default: the first change]
        #[arg(long, default_value = "", hide_default_value = true)]
        cursor: String,
        /// Keeps printing new changes, and reconnects if the node is unavailable
        #[arg(long)]
        follow: bool,
    },
    /// Publishes the change feed to a Kafka topic, keyed by performance; resumes from its saved cursor
    Kafka {
        #[command(flatten)]
        choice: ChangeChoice,
        #[command(flatten)]
        target: KafkaTarget,
    },
    /// Lists the changes made by administrators, with caller, time and address, newest first
    Calls {
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Replays the journals of performances and checks their invariants, without interrupting sales
    Audit {
        /// Performances or shows, such as swan-lake [default: all]
        #[arg(value_name = "PERFORMANCE|SHOW", value_parser = names::performance_or_show)]
        targets: Vec<String>,
    },
    /// Lists the nodes with their state, lease and load
    Status,
    /// Lists the performances with their owner node and state
    Performances {
        /// Lists only the performances that this node owns
        #[arg(long, value_name = "NODE", value_parser = names::node)]
        node: Option<String>,
    },
    /// Shows a live view of the nodes in the terminal
    Watch {
        /// Refresh interval
        #[arg(long, value_name = "DURATION", default_value = "1s", value_parser = humantime::parse_duration)]
        interval: Duration,
    },
    /// Balances the load across the nodes
    #[command(subcommand)]
    Rebalance(Rebalance),
    /// Moves all performances off a node, so that it can stop without interrupting sales
    Drain {
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
        #[command(flatten)]
        pace: Pace,
    },
    /// Returns a drained node to service; the next rebalance moves performances to it
    Undrain {
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
    },
    /// Moves a performance to a node and keeps it there
    Pin {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Node, such as earlybird-2 [default: the current owner]
        #[arg(value_parser = names::node)]
        node: Option<String>,
    },
    /// Removes a pin, so that the next rebalance can move the performance
    Unpin {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
    },
    /// Moves a performance to a node without pinning it
    Move {
        /// Performance, such as swan-lake
        #[arg(value_parser = names::performance)]
        performance: String,
        /// Node, such as earlybird-2
        #[arg(value_parser = names::node)]
        node: String,
    },
    /// Checks the draw of a waiting room against its beacon, offline
    VerifyDraw(DrawCheck),
    /// Lists, shows and cancels ballots, and saves their records
    #[command(subcommand)]
    Ballots(BallotsCommand),
    /// Repeats the draw of a ballot from its published record, offline
    VerifyBallot(BallotCheck),
    /// Prints a shell completion script
    Completions {
        /// Shell to print the script for
        shell: Shell,
    },
}

impl Command {
    /// The performances, shows, orders, campaigns and nodes that the arguments name.
    pub(crate) fn typed_names(&self) -> Vec<String> {
        match self {
            Self::List { targets: names, .. }
            | Self::Audit { targets: names }
            | Self::Changes { targets: names, .. }
            | Self::Kafka { choice: ChangeChoice { performances: names, .. }, .. }
            | Self::Coupons(CouponsCommand::Create(CampaignTerms { targets: names, .. })) => names.clone(),
            Self::Counter(command) => vec![command.subject().to_owned()],
            Self::WaitingRooms(command) => command.typed_names(),
            Self::Door(command) => vec![command.performance().to_owned()],
            Self::Allotments(
                AllotmentsCommand::List { target: name } | AllotmentsCommand::Release { target: name, .. },
            )
            | Self::Tickets(
                TicketsCommand::List { parent: name, .. }
                | TicketsCommand::Reissue { performance: name, .. }
                | TicketsCommand::Pdf { order: name, .. },
            )
            | Self::Mail(MailCommand::Announce { performance: name, .. })
            | Self::Pause { target: name, .. }
            | Self::Resume { target: name }
            | Self::Block { target: name, .. }
            | Self::Unblock { target: name, .. }
            | Self::Cancel { target: name, .. }
            | Self::Report(ReportTerms { target: Some(name), .. })
            | Self::Orders(OrderFilter { target: Some(name), .. })
            | Self::Refund(RefundTerms { order: name, .. })
            | Self::Coupons(CouponsCommand::Issue(Recipients { campaign: name, .. }))
            | Self::Performances { node: Some(name) }
            | Self::Drain { node: name, .. }
            | Self::Undrain { node: name }
            | Self::Pin { performance: name, node: None }
            | Self::Unpin { performance: name } => vec![name.clone()],
            Self::Pin { performance, node: Some(node) } | Self::Move { performance, node } => {
                vec![performance.clone(), node.clone()]
            }
            Self::Find { what, .. } | Self::History { what, .. } => {
                Vec::from_iter(names::order(what).or_else(|| names::performance(what).ok()))
            }
            _ => Vec::new(),
        }
    }
}

#[derive(Debug, Subcommand)]
pub(crate) enum MembersCommand {
    /// Lists members by id
    List {
        /// Only members of this grade, such as vip
        #[arg(long)]
        grade: Option<String>,
        #[command(flatten)]
        rows: RowLimit,
    },
    /// Shows a member's grade and birth date
    Show {
        /// Member id, which is the buyer id
        member: String,
    },
    /// Adds members from a CSV or xlsx file, or replaces their grade, birth date and contact; reports and skips invalid rows
    Import(MemberList),
}

#[derive(Debug, Subcommand)]
pub(crate) enum DifferencesCommand {
    /// Closes a difference that needs no further action; it reopens if it changes
    Close {
        /// The provider's payment key
        payment_key: String,
        /// Why the difference is acceptable, or how it was resolved
        #[arg(long)]
        reason: String,
    },
}

#[derive(Debug, Subcommand)]
pub(crate) enum Rebalance {
    /// Shows the planned moves
    Plan {
        #[command(flatten)]
        limit: MoveLimit,
    },
    /// Plans the moves and makes them
    Apply {
        #[command(flatten)]
        limit: MoveLimit,
        #[command(flatten)]
        pace: Pace,
        /// Shows the planned moves without making them
        #[arg(long)]
        dry_run: bool,
    },
}

/// A seating plan, and what the content of a seat list may not tell.
#[derive(Debug, Args)]
pub(crate) struct PlanFile {
    /// A JSON plan from pretix's editor, or a seat list as CSV or xlsx with the fields zone, row, seat, category, x, y, capacity, companion and wheelchair
    #[arg(value_name = "FILE")]
    pub(crate) path: PathBuf,
    #[command(flatten)]
    pub(crate) table: TableFlags,
}

/// Seats by what is written on them. They fit everything that is given.
#[derive(Clone, Debug, Args)]
#[group(required = true, multiple = true)]
pub(crate) struct SeatChoice {
    /// Zone, such as Stalls
    #[arg(long)]
    pub(crate) zone: Option<String>,
    /// Row, such as B; may be repeated
    #[arg(long = "row", value_name = "ROW")]
    rows: Vec<String>,
    /// Seat number, such as 7, or a range, such as 1-10; may be repeated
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
#[command(group = ArgGroup::new("place").multiple(true))]
pub(crate) struct HistorySubject {
    /// Buyer id
    #[arg(long, value_name = "ID", conflicts_with = "seat", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) buyer: Option<String>,
    /// Seat number, such as 7, with --row, or entry number, with --zone; needs both if several zones have that row and number
    #[arg(long, requires = "place")]
    pub(crate) seat: Option<String>,
    /// Row of the seat, such as B
    #[arg(long, requires = "seat", group = "place")]
    row: Option<String>,
    /// Zone of the seat, such as Stalls
    #[arg(long, requires = "seat", group = "place")]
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
    /// Includes only changes of this type, such as paid; may be repeated
    #[arg(long = "type", value_name = "TYPE", value_parser = names::change_type)]
    pub(crate) types: Vec<i32>,
}

/// Where in Kafka changes go.
#[derive(Clone, Debug, Args)]
pub(crate) struct KafkaTarget {
    /// Bootstrap brokers, such as kafka-1:9092,kafka-2:9092
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', required = true, value_parser = NonEmptyStringValueParser::new())]
    pub(crate) brokers: Vec<String>,
    /// Topic to publish to
    #[arg(long)]
    pub(crate) topic: String,
    /// File that stores the cursor of the published changes; if it does not exist, publishing starts at the first change
    #[arg(long, value_name = "FILE")]
    pub(crate) cursor_file: PathBuf,
    /// Hash that maps a key to a partition; changing it for an existing topic moves keys to other partitions
    #[arg(long, value_name = "HASH", value_enum, default_value_t = Partitioner::Crc32)]
    pub(crate) partitioner: Partitioner,
    #[command(flatten)]
    pub(crate) access: AccessFlags,
}

/// How much to move.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct MoveLimit {
    /// Maximum number of buckets (groups of performances) to move [default: no limit]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u32).range(1..))]
    pub(crate) max_moves: Option<u32>,
}

/// How fast to move.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Pace {
    /// Number of buckets (groups of performances) to move concurrently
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
    fn empty_buyer_id_does_not_stand_for_every_buyer() {
        for line in [
            "find",
            "orders --buyer",
            "history aida --buyer",
            "mail list --buyer",
            "tickets list aida --buyer",
        ] {
            let parse = |buyer| {
                Cli::try_parse_from(["earlybirdctl"].into_iter().chain(line.split(' ')).chain([buyer]))
            };
            assert!(parse("ann").is_ok() && parse("").is_err(), "{line}");
        }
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
