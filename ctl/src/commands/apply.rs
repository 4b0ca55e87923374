//! `apply`. It describes what each file wants, and the node's `ApplyShow` checks it, plans it and makes the changes.
//!
//! ```text
//! files ──► request.rs ──► the node's plan ──► errors with their lines (findings.rs): nothing changes
//!                                 └──► differences.rs ──► ask ──► import, upload, start the job (submit.rs)
//! ```

mod call;
mod check;
mod collisions;
mod date_differences;
mod differences;
mod findings;
mod moves;
mod request;
mod review;
mod seat_lists;
mod seating_plan;
mod standing_areas;
mod submit;
mod summary;
mod venue;

use std::path::Path;

use earlybird_proto::Reason;

use self::call::lacks_admin_role;
use self::check::{CheckedFile, Checker};
use self::collisions::refuse_collisions;
use self::differences::{Form, list_changes};
use self::review::Review;
use self::submit::submit;
use self::summary::summarise;
use self::venue::find_default_zone;
use crate::cli::{ApplyTerms, Connection, Manner};
use crate::confirm::{can_ask, confirm};
use crate::connect::Node;
use crate::failure::Failure;
use crate::output::{Output, Shown as _, escape_lines};
use crate::sale_file::{SaleFile, write_line};

/// How often a file is planned again because other callers have changed its resources.
const REPLANS_MAX: usize = 5;

pub(crate) async fn apply(
    connection: &Connection,
    manner: Manner,
    terms: &ApplyTerms,
) -> Result<(), Failure> {
    let mut files =
        terms.files.iter().map(|path| SaleFile::read(path, None)).collect::<Result<Vec<_>, _>>()?;
    if !terms.dry_run && files.iter().all(|file| file.faults.is_empty()) {
        can_ask(manner)?;
    }
    let on = match connect(connection, terms, &mut files).await {
        Ok(on) => on,
        Err(failure) => return Err(explain_failure(&files, Review::begin(&files), failure)),
    };
    let checker = Checker { on: &on, terms, is_interactive: !manner.yes && can_ask(manner).is_ok() };
    let Some(mut checked) = check_files(&checker, &files).await? else { return Ok(()) };
    if !terms.dry_run {
        confirm_changes(manner, &checked)?;
        for (index, file) in checked.iter_mut().enumerate() {
            let applied = apply_file(&checker, manner, file, index > 0).await;
            if applied.is_err() && index > 0 {
                let done: Vec<String> = terms.files[..index].iter().map(|path| name_file(path)).collect();
                eprintln!("Applied so far: {}.", done.join(", "));
            }
            applied?;
        }
    }
    let form = if manner.output == Output::Json { Form::Literal } else { Form::Readable };
    manner.output.print(&list_changes(&checked, form)?)?;
    for (file, path) in checked.iter().zip(&terms.files) {
        let prefix = if checked.len() > 1 { name_file(path) + ": " } else { String::new() };
        // On the error stream: programs read the other one.
        eprintln!("{prefix}{}", summarise(file, terms.dry_run));
    }
    Ok(())
}

/// Connects, and reads each file that names no time zone again with the node's default.
async fn connect(
    connection: &Connection,
    terms: &ApplyTerms,
    files: &mut [SaleFile],
) -> Result<Node, Failure> {
    let on = Node::connect(connection).await?;
    for (file, path) in files.iter_mut().zip(&terms.files).filter(|(file, _)| file.lacks_zone) {
        *file = SaleFile::read(path, find_default_zone(&on, file).await?.as_deref())?;
    }
    Ok(on)
}

/// Fails with all errors of all files. The node also checks a file that has errors already, so that one run lists both
/// kinds. None if this is a dry run, and the token may not ask for a plan.
async fn check_files<'f>(
    checker: &Checker<'_>,
    files: &'f [SaleFile],
) -> Result<Option<Vec<CheckedFile<'f>>>, Failure> {
    let (mut review, mut checked) = (Review::begin(files), Vec::new());
    for file in files {
        match checker.check_file(file, &checked, &mut review).await {
            Ok(file) => checked.push(file),
            Err(Failure::Refused(Reason::PermissionDenied, _))
                if checker.terms.dry_run
                    && review.faults.is_empty()
                    && lacks_admin_role(checker.on).await =>
            {
                eprintln!(
                    "warning: the node has neither checked nor compared the file: the token lacks the role admin"
                );
                return Ok(None);
            }
            Err(failure) => return Err(explain_failure(files, review, failure)),
        }
    }
    refuse_collisions(&checked, &mut review);
    review.print_notes();
    if review.faults.is_empty() { Ok(Some(checked)) } else { Err(refuse(files, review)) }
}

/// The errors that are known already matter more than a failure to find further ones.
fn explain_failure(files: &[SaleFile], review: Review, failure: Failure) -> Failure {
    review.print_notes();
    if review.faults.is_empty() {
        return failure;
    }
    eprintln!("warning: the file may have more errors, which only a node can find: {failure}");
    refuse(files, review)
}

fn refuse(files: &[SaleFile], review: Review) -> Failure {
    let is_text_valid = files.iter().all(|file| file.faults.is_empty());
    if is_text_valid { Failure::failed(review.faults) } else { Failure::usage(review.faults) }
}

fn confirm_changes(manner: Manner, checked: &[CheckedFile<'_>]) -> Result<(), Failure> {
    if manner.yes || checked.iter().all(|file| file.plan.changes.is_empty()) {
        return Ok(());
    }
    eprintln!("{}", escape_lines(&list_changes(checked, Form::Readable)?.text()));
    confirm(manner, "Make these changes?")
}

/// Makes the confirmed changes. If the plan is no longer the same, the new one is shown and confirmed first.
async fn apply_file(
    checker: &Checker<'_>,
    manner: Manner,
    file: &mut CheckedFile<'_>,
    follows_another_file: bool,
) -> Result<(), Failure> {
    let mut replans = 0;
    loop {
        if follows_another_file || replans > 0 {
            let (confirmed, mut review) = (file.plan.plan_etag.clone(), Review::default());
            *file = checker.check_again(file, &mut review).await?;
            if !review.faults.is_empty() {
                return Err(Failure::failed(review.faults));
            }
            if file.plan.plan_etag != confirmed {
                eprintln!("The node's data has changed since the file was checked, so it was planned again.");
                review.print_notes();
                confirm_changes(manner, std::slice::from_ref(file))?;
            }
        }
        match submit(checker.on, file).await {
            Err(Failure::Refused(Reason::EtagMismatch | Reason::InvalidField, _))
                if replans < REPLANS_MAX =>
            {
                replans += 1
            }
            submitted => return submitted,
        }
    }
}

fn name_file(path: &Path) -> String {
    write_line(&path.display().to_string())
}
