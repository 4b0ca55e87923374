//! The program as it is run: its flags and its exit codes.

mod check_plan;
mod init;
mod verify_draw;
mod wrong_port;

use std::net::TcpListener;
use std::process::{Command, Output, Stdio};

/// A good file, from the folder that tests run in.
const SALE: &str = "../venues/carmen.toml";
/// Nobody listens on this port.
const NOBODY: [&str; 4] = ["--endpoint", "http://127.0.0.1:1", "--timeout", "5s"];

const DONE: i32 = 0;
const USAGE: i32 = 2;
const UNREACHABLE: i32 = 3;

/// Runs the program without a terminal.
fn run(arguments: &[&str]) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_earlybirdctl"));
    for name in ["ENDPOINT", "TOKEN_FILE", "CA_FILE", "CERT_FILE", "KEY_FILE"] {
        command.env_remove(format!("EARLYBIRD_{name}"));
    }
    command.args(arguments).stdin(Stdio::null()).output().expect("the program starts")
}

/// Runs the program and compares its exit code, and what it says on the error stream.
fn check(arguments: &[&str], code: i32, says: &str) {
    let output = run(arguments);
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code), "{arguments:?}: {said}");
    assert!(said.contains(says), "{arguments:?}: {said}");
}

/// The same against an endpoint where nobody is: wrong usage is found out before anybody is missed.
fn check_unsent(arguments: &[&str], code: i32, says: &str) {
    check(&[&NOBODY, arguments].concat(), code, says);
}

#[test]
fn wrong_usage_is_told_and_nothing_is_sent() {
    check(&[], USAGE, "Usage:");
    for (arguments, says) in [
        (&["levitate"][..], "levitate"),
        (&["status", "--colour"], "--colour"),
        (&["status", "--output", "xml"], "table, json"),
        (&["status", "--timeout", "soon"], "--timeout"),
        (&["rebalance"], "Usage:"),
        (&["rebalance", "plan", "--max-moves", "0"], "--max-moves"),
        (&["rebalance", "apply", "--concurrency", "65"], "--concurrency"),
        (&["drain"], "<NODE>"),
        (&["drain", "performances/swan-lake"], "nodes/x"),
        (&["move", "swan-lake"], "<NODE>"),
        (&["pause", "swan-lake"], "--reason"),
        (&["apply", "nowhere.toml"], "nowhere.toml"),
        (&["apply", "Cargo.toml"], "Cargo.toml:1: there is no table `package`"),
        (&["block", "swan-lake"], "--row"),
        (&["cancel", "swan-lake"], "--reason"),
        (&["find"], "<WHAT>"),
        (&["list", "venues/club"], "shows/x"),
        (&["orders", "--state", "sold"], "awaiting-deposit"),
        (&["orders", "--reference", ""], "--reference"),
        (&["refund", "swan-lake"], "swan-lake/7"),
        (&["refund", "swan-lake/7", "--fee", "1", "--apply-policy"], "cannot be used with"),
        (&["refund", "swan-lake/7", "--bank", "88"], "--holder"),
        (&["coupons", "issue", "spring"], "--everyone"),
        (&["coupons", "issue", "spring", "ann", "--everyone"], "cannot be used with"),
        (&["coupons", "create", "spring", "--valid-days", "9"], "--percent"),
        (&["coupons", "create", "spring", "--valid-days", "9", "--amount", "5"], "--currency"),
        (&["waiting-rooms", "cap", "swan-lake", "0"], "write none"),
        (&["waiting-rooms", "status", "shows/swan-lake"], "waitingRooms/x"),
        (&["refnud"], "'refund'"),
        (&["history", "swan-lake"], "--seat or --buyer"),
        (&["history", "swan-lake", "--seat", "7"], "--row"),
        (&["history", "swan-lake/7", "--buyer", "ann"], "leave out"),
        (&["changes", "--type", "sold"], "--type"),
        (&["kafka", "--topic", "changes"], "--brokers"),
        (&["kafka", "--topic", "t", "--cursor-file", "cursor", "--brokers", "127.0.0.1:1,"], "--brokers"),
        (&["move", "a/b", "earlybird-1"], "performances/x"),
        (&["watch"], "terminal"),
        (&["completions", "cobol"], "cobol"),
    ] {
        check_unsent(arguments, USAGE, says);
    }
}

#[test]
fn what_the_environment_says_need_not_be_given() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_earlybirdctl"));
    let command = command.env("EARLYBIRD_ENDPOINT", "http://127.0.0.1:1").args(["pause", "swan-lake"]);
    let output = command.stdin(Stdio::null()).output().expect("the program starts");
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(said.contains("--reason") && !said.contains("--endpoint"), "{said}");
}

#[test]
fn what_disrupts_is_not_done_when_nobody_can_be_asked() {
    for arguments in [
        &["rebalance", "apply"][..],
        &["drain", "earlybird-1"],
        &["waiting-rooms", "pause", "swan-lake"],
        &["waiting-rooms", "admit", "swan-lake", "ann"],
        &["waiting-rooms", "draw-locally", "swan-lake"],
        &["waiting-rooms", "delete", "swan-lake"],
        &["pin", "swan-lake", "earlybird-1"],
        &["move", "swan-lake", "earlybird-1"],
        &["pause", "swan-lake", "--reason", "a lamp has fallen"],
        &["apply", SALE],
        &["block", "swan-lake", "--row", "B"],
        &["cancel", "swan-lake", "--reason", "the prince is ill"],
        &["refund", "swan-lake/7"],
        &["jobs", "start", "buyer-erasure", "buyer=ann"],
        &["jobs", "cancel", "birthday"],
        &["coupons", "issue", "spring", "--everyone"],
        &["coupons", "issue", "spring", "ann", "bob"],
    ] {
        check_unsent(arguments, USAGE, "--yes");
        check_unsent(&[arguments, &["--yes"]].concat(), UNREACHABLE, "cannot reach");
    }
    for arguments in [
        &["rebalance", "apply", "--dry-run"][..],
        &["pin", "swan-lake"],
        &["unpin", "swan-lake"],
        &["undrain", "earlybird-1"],
        &["resume", "swan-lake"],
        &["apply", SALE, "--dry-run"],
        &["unblock", "swan-lake", "--row", "B"],
        &["find", "ann"],
        &["refund", "swan-lake/7", "--dry-run"],
        &["coupons", "issue", "spring", "ann"],
        &["history", "swan-lake/7"],
        &["changes", "--type", "paid"],
        &["kafka", "--brokers", "a:1,b:1", "--topic", "changes", "--cursor-file", "cursor"],
    ] {
        check_unsent(arguments, UNREACHABLE, "cannot reach");
    }
}

#[test]
fn files_and_addresses_that_do_not_fit_are_named() {
    let folder = tempfile::tempdir().expect("a folder");
    let token = folder.path().join("token");
    std::fs::write(&token, "two\nlines\n").expect("a file");
    let token = token.to_str().expect("text");
    for (arguments, says) in [
        (&["--endpoint", "http://nowhere at all", "status"][..], "--endpoint http://nowhere at all"),
        (&["--endpoint", "localhost:50051", "status"], "--endpoint localhost:50051"),
        (&["--token-file", "/nowhere/token", "status"], "--token-file /nowhere/token"),
        (&["--token-file", token, "status"], "not a token"),
        (&["--ca-file", "/nowhere/ca.pem", "status"], "https://"),
        (
            &["--endpoint", "https://127.0.0.1:1", "--ca-file", "/nowhere/ca.pem", "status"],
            "--ca-file /nowhere/ca.pem",
        ),
        (&["--endpoint", "https://127.0.0.1:1", "--cert-file", token, "status"], "belong together"),
    ] {
        check(arguments, USAGE, says);
    }
}

#[test]
fn unreadable_member_list_is_refused_before_anything_is_sent() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("members.csv");
    let import = ["members", "import", file.to_str().expect("text")];
    for (content, says, remedy) in [
        (
            &b"id,dob\nann,1990-01-02\nbob,03/04/1990\n"[..],
            "line 3: birth_date \"03/04/1990\" is ambiguous",
            "--date-format=dmy",
        ),
        (b"id,name\nann,\xc1lvaro Ruiz\n", "--encoding cp949 or --encoding cp1252", "--encoding=cp1252"),
        (b"Kunde\x1b,grade\nann,vip\n", r#"line 1 has ["Kunde\u{1b}", "grade"]"#, "--id-column=kunde"),
        (b"Member,\nName,Card\nAnn,m1\n", "the header is in doubt", "--column=member_id=card"),
    ] {
        std::fs::write(&file, content).expect("a file");
        check_unsent(&import, USAGE, says);
        check_unsent(&[&import[..], &[remedy]].concat(), UNREACHABLE, "cannot reach");
    }
}

#[test]
fn guessed_encoding_is_shown_with_a_sample_and_its_flag() {
    let folder = tempfile::tempdir().expect("a folder");
    let file = folder.path().join("members.csv");
    std::fs::write(&file, b"id,name\nann,Anna M\xfcller\n").expect("a file");
    for says in [r#"the text is read as windows-1252, as in ["Anna Müller"]"#, "--encoding cp949"] {
        check_unsent(&["members", "import", file.to_str().expect("text")], UNREACHABLE, says);
    }
}

#[test]
fn a_node_that_is_not_there_or_says_nothing_is_unreachable() {
    check_unsent(&["status"], UNREACHABLE, "cannot reach http://127.0.0.1:1");
    check_unsent(&["status", "--output", "json"], UNREACHABLE, "cannot reach");
    // It takes connections and never answers.
    let silent = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let endpoint = format!("http://{}", silent.local_addr().expect("its address"));
    check(&["--endpoint", &endpoint, "--timeout", "300ms", "status"], UNREACHABLE, "earlybirdctl:");
}

#[test]
fn shells_can_complete_it() {
    for shell in ["bash", "zsh", "fish", "elvish", "powershell"] {
        let output = run(&["completions", shell]);
        assert_eq!(output.status.code(), Some(DONE));
        let script = String::from_utf8(output.stdout).expect("text");
        for word in ["earlybirdctl", "rebalance", "undrain", "concurrency"] {
            assert!(script.contains(word), "{shell}: {word}");
        }
    }
}

#[test]
fn help_begins_with_selling_and_lists_each_command_once() {
    let help = String::from_utf8(run(&["--help"]).stdout).expect("text");
    let headings: Vec<&str> =
        help.lines().filter(|line| !line.starts_with(' ') && line.ends_with(':')).collect();
    assert_eq!(headings[..4], ["Selling:", "Box office:", "Door:", "Orders and buyers:"], "{help}");
    let script = String::from_utf8(run(&["completions", "fish"]).stdout).expect("text");
    let commands =
        script.lines().filter_map(|line| line.split_once("needs_command\" -f -a \"")?.1.split_once('"'));
    let commands: Vec<&str> = commands.map(|(name, _)| name).filter(|name| *name != "help").collect();
    assert!(commands.contains(&"refund") && commands.contains(&"drain"), "{commands:?}");
    for command in commands {
        assert_eq!(help.matches(&format!("\n  {command} ")).count(), 1, "{command}: {help}");
    }
}

#[test]
fn help_says_what_exit_codes_mean() {
    let output = run(&["--help"]);
    assert_eq!(output.status.code(), Some(DONE));
    let help = String::from_utf8(output.stdout).expect("text");
    for part in
        ["Exit codes:", "0  done", "1  failed", "2  wrong usage", "3  unreachable", "EARLYBIRD_TOKEN_FILE"]
    {
        assert!(help.contains(part), "{part}: {help}");
    }
}
