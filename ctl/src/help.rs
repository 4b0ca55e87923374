//! The main help, with the commands grouped by task. clap itself has one heading for all commands.

use clap::Command;

/// Headings and their commands. A command that is missing here is listed under the last heading.
const GROUPS: [(&str, &[&str]); 9] = [
    (
        "Selling",
        &["list", "pause", "resume", "block", "unblock", "allotments", "waiting-rooms", "postpone", "cancel"],
    ),
    ("Box office", &["sell", "comp", "exchange", "refund", "cash-up"]),
    ("Door", &["door", "tickets"]),
    ("Orders and buyers", &["orders", "find", "history", "contacts", "mail", "members", "coupons", "codes"]),
    (
        "Setting up a sale",
        &[
            "init",
            "check-plan",
            "apply",
            "copy",
            "publish",
            "seller",
            "staff",
            "keys",
            "ballots",
            "verify-ballot",
            "verify-draw",
        ],
    ),
    ("Reports and checks", &["report", "settlement", "differences", "audit", "calls", "jobs"]),
    ("Change feed", &["changes", "kafka"]),
    (
        "Cluster",
        &["status", "performances", "watch", "rebalance", "drain", "undrain", "pin", "unpin", "move"],
    ),
    ("Other", &["completions"]),
];

/// Replaces the list of commands in the help of `program` by one list for each group.
pub(crate) fn group_commands(program: Command) -> Command {
    let style = *program.get_styles().get_header();
    let is_grouped = |name: &&str| GROUPS.iter().any(|(_, names)| names.contains(name));
    let mut groups = GROUPS.map(|(heading, names)| (heading, names.to_vec()));
    let [.., (_, others)] = &mut groups;
    others.extend(program.get_subcommands().map(Command::get_name).filter(|name| !is_grouped(name)));

    let mut lists = String::new();
    for (heading, names) in groups {
        let commands = names.into_iter().filter_map(|name| program.find_subcommand(name).cloned());
        let list = Command::new("group")
            .subcommands(commands.enumerate().map(|(order, command)| command.display_order(order)))
            .disable_help_subcommand(true)
            .help_template(format!("{style}{heading}:{style:#}\n{{subcommands}}"))
            .render_help();
        lists += &format!("{}\n", list.ansi());
    }
    program
        .help_template(format!(
            "{{about}}\n\n{{usage-heading}} {{usage}}\n\n{lists}{{all-args}}{{after-help}}"
        ))
        .override_usage("earlybirdctl [OPTIONS] <COMMAND>")
        .mut_subcommands(|command| command.hide(true))
}
