//! Asking before something is disrupted.

use std::io::{IsTerminal as _, Write as _, stderr, stdin};

use crate::cli::Manner;
use crate::failure::Failure;
use crate::output::escape_lines;

/// Whether somebody could be asked, or nobody has to be. Known before anything is sent.
pub(crate) fn can_ask(manner: Manner) -> Result<(), Failure> {
    if manner.yes || stdin().is_terminal() {
        return Ok(());
    }
    Err(Failure::usage("cannot ask for confirmation because standard input is not a terminal: pass --yes"))
}

/// Asks whether to do this, unless the person has said so already.
pub(crate) fn confirm(manner: Manner, what: &str) -> Result<(), Failure> {
    can_ask(manner)?;
    if manner.yes || ask(what)? { Ok(()) } else { Err(Failure::failed("nothing was done")) }
}

/// Asks a question that `--yes` does not answer. The caller has checked that a person is there.
pub(crate) fn ask(what: &str) -> Result<bool, Failure> {
    // On the error stream: what is printed on the other one may be a program's to read.
    let mut prompt = stderr();
    write!(prompt, "{} [y/N] ", escape_lines(what)).and_then(|()| prompt.flush()).map_err(Failure::failed)?;
    let mut answer = String::new();
    stdin().read_line(&mut answer).map_err(Failure::failed)?;
    Ok(matches!(answer.trim().to_ascii_lowercase().as_str(), "y" | "yes"))
}

/// As [`confirm`], but Ctrl-C declines, so that the caller can give back what it holds.
pub(crate) async fn confirm_unless_interrupted(manner: Manner, what: String) -> Result<(), Failure> {
    if manner.yes {
        return Ok(());
    }
    // The runtime would wait for a blocking task at exit, but not for a thread.
    let (sender, answer) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || sender.send(confirm(manner, &what)));
    tokio::select! {
        answer = answer => answer.map_err(Failure::failed)?,
        Ok(()) = tokio::signal::ctrl_c() => Err(Failure::failed("nothing was done")),
    }
}
