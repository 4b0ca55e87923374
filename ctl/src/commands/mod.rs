//! What each subcommand does.

mod allotments;
mod apply;
mod audit;
mod ballots;
mod catalog;
mod changes;
mod check_plan;
mod codes;
mod comp;
mod contacts;
mod correct_channel;
mod counter;
mod coupons;
mod dates;
mod differences;
mod door;
mod duplicates;
mod exchange;
mod find;
mod history;
mod init;
mod jobs;
mod kafka;
mod keys;
mod list;
mod look;
mod mail;
mod member_lookup;
mod members;
mod order_contact;
mod orders;
mod pages;
mod place;
mod postpone;
mod refund;
mod report;
mod retry;
mod sale;
mod scans;
mod seats;
mod sell;
mod seller;
mod sheets;
mod staff;
mod suggestions;
mod target;
mod tickets;
mod transfer;
mod verify_ballot;
mod verify_draw;
mod waiting_rooms;
mod watch;

use std::io::{IsTerminal as _, stdout};

use clap::CommandFactory as _;
use earlybird_proto::v1::ReadChangesRequest;

use crate::cli::{
    AllotmentsCommand, BallotsCommand, Cli, CodesCommand, Command, ContactsCommand, CounterCommand,
    CouponsCommand, DifferencesCommand, DoorCommand, JobsCommand, KeysCommand, MailCommand, Manner,
    MembersCommand, Rebalance, RefundTerms, StaffCommand, TicketsCommand,
};
use crate::confirm::can_ask;
use crate::connect::Node;
use crate::failure::Failure;

/// Does what the command line says.
pub(crate) async fn run(cli: Cli) -> Result<(), Failure> {
    let Cli { connection, manner, command } = cli;
    if let Command::Completions { shell } = command {
        clap_complete::generate(shell, &mut Cli::command(), "earlybirdctl", &mut stdout());
        return Ok(());
    }
    if let Command::Init { folder, live, domain, provider } = &command {
        let site = live.then(|| init::LiveSite {
            domain: domain.as_deref().unwrap_or("example.com"),
            provider: provider.as_deref().unwrap_or("stripe"),
        });
        return init::init(manner.output, folder.as_deref(), site);
    }
    if let Command::CheckPlan { file, svg } = &command {
        return check_plan::check_plan(manner.output, file, svg.as_deref());
    }
    if let Command::VerifyBallot(check) = &command {
        return verify_ballot::verify_ballot(manner.output, check);
    }
    if let Command::VerifyDraw(check) = &command {
        return verify_draw::verify_draw(manner.output, check);
    }
    // It lists the errors of its file even if no node answers.
    if let Command::Apply(terms) = &command {
        return apply::apply(&connection, manner, terms).await;
    }
    // Wrong usage is told before anything is sent.
    if disrupts(&command) {
        can_ask(manner)?;
    }
    if let Command::History { what, subject } = &command {
        history::read_parent(what, subject)?;
    }
    if matches!(command, Command::Watch { .. }) && !stdout().is_terminal() {
        return Err(Failure::usage("watch needs a terminal; status prints once"));
    }
    if let Command::Members(MembersCommand::Import(list)) = &command {
        return members::import(&connection, manner, list).await;
    }
    let on = Node::connect(&connection).await?;
    let typed = command.typed_names();
    match run_on_node(&on, manner, command).await {
        Ok(()) => Ok(()),
        Err(failure) => Err(suggestions::add_suggestion(&on, &typed, failure).await),
    }
}

async fn run_on_node(on: &Node, manner: Manner, command: Command) -> Result<(), Failure> {
    match command {
        Command::List { targets, all } => list::list(on, manner.output, &targets, all).await,
        Command::Counter(CounterCommand::Sell(terms)) => sell::sell(on, manner, terms).await,
        Command::Counter(CounterCommand::Comp(terms)) => comp::comp(on, manner, terms).await,
        Command::Counter(CounterCommand::Exchange(terms)) => exchange::exchange(on, manner, terms).await,
        Command::Counter(CounterCommand::CorrectChannel(terms)) => {
            correct_channel::correct_channel(on, manner, terms).await
        }
        Command::Allotments(command) => allotments::allotments(on, manner, command).await,
        Command::WaitingRooms(command) => waiting_rooms::waiting_rooms(on, manner, command).await,
        Command::Codes(command) => codes::codes(on, manner, command).await,
        Command::Contacts(command) => contacts::contacts(on, manner, command).await,
        Command::Mail(command) => mail::mail(on, manner, command).await,
        Command::Keys(command) => keys::keys(on, manner, command).await,
        Command::Ballots(command) => ballots::ballots(on, manner, command).await,
        Command::Staff(command) => staff::staff(on, manner, command).await,
        Command::Postpone(terms) => postpone::postpone(on, manner, terms).await,
        Command::Copy(terms) => dates::copy(on, manner, terms).await,
        Command::Publish { target } => dates::publish(on, manner, &target).await,
        Command::Seller(fields) => seller::seller(on, manner.output, *fields).await,
        Command::CashUp { period, csv } => sheets::cash_up(on, manner.output, period, csv).await,
        Command::Settlement { target, month, csv } => {
            sheets::settlement(on, manner.output, target, month, csv).await
        }
        Command::Door(command) => door::door(on, manner, command).await,
        Command::Tickets(command) => tickets::tickets(on, manner, command).await,
        Command::Orders(filter) => orders::orders(on, manner.output, filter).await,
        Command::Refund(terms) => refund::refund(on, manner, terms).await,
        Command::Coupons(command) => coupons::coupons(on, manner, command).await,
        Command::Jobs { action, rows } => {
            jobs::jobs(on, manner, action.unwrap_or(JobsCommand::List(rows))).await
        }
        Command::Members(MembersCommand::List { grade, rows }) => {
            member_lookup::list(on, manner.output, grade.unwrap_or_default(), rows).await
        }
        Command::Members(MembersCommand::Show { member }) => {
            member_lookup::show(on, manner.output, member).await
        }
        Command::Status => look::status(on, manner.output).await,
        Command::Performances { node } => look::performances(on, manner.output, node).await,
        Command::Rebalance(Rebalance::Plan { limit }) => transfer::plan(on, manner.output, limit).await,
        Command::Rebalance(Rebalance::Apply { limit, dry_run: true, .. }) => {
            transfer::plan(on, manner.output, limit).await
        }
        Command::Rebalance(Rebalance::Apply { limit, pace, .. }) => {
            transfer::apply(on, manner, limit, pace).await
        }
        Command::Drain { node, pace } => transfer::drain(on, manner, node, pace).await,
        Command::Undrain { node } => place::undrain(on, manner.output, node).await,
        Command::Pin { performance, node } => place::pin(on, manner, performance, node).await,
        Command::Unpin { performance } => place::unpin(on, manner.output, performance).await,
        Command::Move { performance, node } => place::relocate(on, manner, performance, node).await,
        Command::Pause { target, reason, holds_wait } => {
            sale::pause(on, manner, &target, reason, holds_wait).await
        }
        Command::Resume { target } => sale::resume(on, manner.output, &target).await,
        Command::Block { target, seats } => seats::block(on, manner, &target, &seats).await,
        Command::Unblock { target, seats } => seats::unblock(on, manner.output, &target, &seats).await,
        Command::Cancel { target, reason, waiting } => {
            sale::cancel(on, manner, &target, reason, waiting).await
        }
        Command::Find { what, search, rows } => find::find(on, manner.output, &what, search, rows).await,
        Command::History { what, subject } => history::history(on, manner.output, &what, &subject).await,
        Command::Changes { targets, types, cursor, follow } => {
            let performances = target::expand(on, &targets).await?;
            changes::changes(on, ReadChangesRequest { cursor, types, performances, follow }).await
        }
        Command::Kafka { choice, target } => kafka::kafka(on, choice, target).await,
        Command::Watch { interval } => watch::watch(on, interval).await,
        Command::Audit { targets } => {
            audit::audit(on, manner.output, target::expand(on, &targets).await?).await
        }
        Command::Calls { rows } => look::calls(on, manner.output, rows).await,
        Command::Report(terms) => report::report(on, manner.output, terms).await,
        Command::Differences { action: None, all } => differences::list(on, manner.output, all).await,
        Command::Differences { action: Some(DifferencesCommand::Close { payment_key, reason }), .. } => {
            differences::close(on, manner.output, payment_key, reason).await
        }
        // Done above: it checks its file before it connects.
        Command::Apply(_) | Command::Members(MembersCommand::Import(_)) => Ok(()),
        // Done above, without a node.
        Command::Completions { .. }
        | Command::CheckPlan { .. }
        | Command::Init { .. }
        | Command::VerifyBallot(_)
        | Command::VerifyDraw(_) => Ok(()),
    }
}

/// Whether sales change, or are interrupted, if only for a moment.
fn disrupts(command: &Command) -> bool {
    matches!(
        command,
        Command::Rebalance(Rebalance::Apply { dry_run: false, .. })
            | Command::Counter(_)
            | Command::Allotments(AllotmentsCommand::Release { .. })
            | Command::Codes(CodesCommand::Import { .. } | CodesCommand::Revoke { .. })
            | Command::Door(DoorCommand::Revoke(_) | DoorCommand::Undo(_))
            | Command::Tickets(TicketsCommand::Reissue { .. } | TicketsCommand::RotateKey { .. })
            | Command::Contacts(ContactsCommand::Erase { .. })
            | Command::Keys(KeysCommand::Revoke { .. })
            | Command::Ballots(BallotsCommand::Cancel { .. })
            | Command::Staff(StaffCommand::Remove { .. })
            | Command::Postpone(_)
            | Command::Copy(_)
            | Command::Publish { .. }
            | Command::Mail(MailCommand::Announce { .. })
            | Command::Drain { .. }
            | Command::Pin { node: Some(_), .. }
            | Command::Move { .. }
            | Command::Pause { .. }
            | Command::Block { .. }
            | Command::Cancel { .. }
            | Command::Refund(RefundTerms { dry_run: false, .. })
            | Command::Jobs { action: Some(JobsCommand::Start { .. } | JobsCommand::Cancel { .. }), .. }
    ) || matches!(command, Command::Coupons(CouponsCommand::Issue(to)) if to.members.len() != 1)
        || matches!(command, Command::WaitingRooms(command) if command.disrupts())
}
