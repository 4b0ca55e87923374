//! `members import`.

use std::collections::BTreeSet;
use std::time::Duration;

use earlybird_proto::Reason;
use earlybird_proto::v1::{GetMemberRequest, ImportMembersRequest, ListMembersRequest, Member};
use earlybird_tables::{Notes, RowFault};
use indicatif::ProgressBar;
use tokio::sync::mpsc::{self, Receiver, Sender};
use tokio_stream::wrappers::ReceiverStream;

use super::pages::visit_all;
use crate::cli::{Connection, Manner};
use crate::connect::Node;
use crate::failure::Failure;
use crate::list_flags::print_notes;
use crate::member_list::{ListedIds, MemberList, MemberListReport};
use crate::output::progress;
use crate::rows::MemberImport;

/// Rows of one message, which is one transaction.
const BATCH_ROWS: usize = 2_000;
/// Messages that may be unanswered. This bounds the memory.
const BATCHES_AHEAD: usize = 4;

/// The parts of a sent message that are needed to read its reply.
#[derive(Default)]
struct SentBatch {
    /// The line of each member that was sent.
    lines: Vec<u64>,
    /// Rows that were not sent.
    faults: Vec<RowFault>,
}

/// Reads the file twice: first to refuse an unreadable or ambiguous file before anything is sent, then to send it.
pub(crate) async fn import(
    connection: &Connection,
    manner: Manner,
    list: &MemberList,
) -> Result<(), Failure> {
    let mut list = list.clone();
    let (mut rows, mut ids, mut report) = check_list(&list)?;
    if !report.skipped_ids.is_empty() {
        list.known_ids = find_stored_members(connection, &report.skipped_ids).await?;
    }
    if !list.known_ids.is_empty() {
        (rows, ids, report) = check_list(&list)?;
    }
    list.has_both_name_parts = report.has_both_name_parts;
    print_notes(&report.notes);
    if rows == 0 {
        return Err(Failure::usage("the file has a header, but no members"));
    }
    let on = Node::connect(connection).await?;
    require_leading_zeros(&on, &ids).await?;
    let bar = progress(rows, "importing {wide_bar} {human_pos}/{human_len} rows, {eta} left");
    let (requests, request_stream) = mpsc::channel(BATCHES_AHEAD);
    let (batches, sent) = mpsc::channel(BATCHES_AHEAD);
    let reader = tokio::task::spawn_blocking(move || send_list(&list, &ids, &requests, &batches));
    let outcome = collect_answers(&on, request_stream, sent, &bar).await;
    bar.finish_and_clear();
    if outcome.is_err() && bar.position() > 0 {
        eprintln!("The import stopped after {} of {rows} rows. It is safe to run it again.", bar.position());
    }
    let mut import = outcome?;
    import.skipped = report.skipped_ids.len() as u64;
    let invalid_addresses = report.left_out.get("email").copied().unwrap_or(0);
    import.contact_cells_left_out = report.left_out;
    reader.await.map_err(Failure::failed)??;
    manner.output.print(&import)?;
    match (import.rejected(), invalid_addresses) {
        (0, 0) => Ok(()),
        (0, count) => {
            Err(Failure::failed(format!("{count} of {rows} rows have an address that cannot sign in")))
        }
        (count, _) => Err(Failure::failed(format!("{count} of {rows} rows were left out"))),
    }
}

/// A spreadsheet drops leading zeros, and each such row would give its member a second, empty account.
async fn require_leading_zeros(on: &Node, ids: &ListedIds) -> Result<(), Failure> {
    let mut twins = Notes::default();
    visit_all(on, ListMembersRequest::default(), |Member { member_id, .. }| {
        if ids.has_only_other_zeros(&member_id) {
            twins.add("stored members whose id has other leading zeros in the list", || member_id);
        }
    })
    .await?;
    let Some(line) = twins.into_lines().pop() else { return Ok(()) };
    Err(Failure::usage(format!(
        "{line}. Format the column as text. If the ids belong to different people, list the stored ones too"
    )))
}

/// The file cannot tell a total from a member `sum` who loses their grade, but the node knows its members.
async fn find_stored_members(connection: &Connection, ids: &[String]) -> Result<BTreeSet<String>, Failure> {
    let (on, mut stored) = (Node::connect(connection).await?, BTreeSet::new());
    for id in BTreeSet::from_iter(ids) {
        match on.call(GetMemberRequest { member_id: id.clone() }).await.map_err(Failure::from) {
            Ok(_) => stored.extend([id.clone()]),
            Err(Failure::NotFound(..) | Failure::Refused(Reason::InvalidField, _)) => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(stored)
}

/// Returns the number of rows, their ids, and the report.
fn check_list(list: &MemberList) -> Result<(u64, ListedIds, MemberListReport), Failure> {
    let spinner = progress(0, "{spinner} checking the file: {human_pos} rows");
    spinner.enable_steady_tick(Duration::from_millis(100));
    let mut ids = ListedIds::default();
    let report = list.read(|row| {
        row.iter().for_each(|(line, member)| ids.add(*line, member));
        spinner.inc(1);
        Ok(())
    });
    let rows = spinner.position();
    spinner.finish_and_clear();
    Ok((rows, ids, report?))
}

fn send_list(
    list: &MemberList,
    ids: &ListedIds,
    requests: &Sender<ImportMembersRequest>,
    batches: &Sender<SentBatch>,
) -> Result<(), Failure> {
    let send = |(members, batch): (Vec<Member>, SentBatch)| {
        let is_sent = batches.blocking_send(batch).is_ok()
            && requests.blocking_send(ImportMembersRequest { members }).is_ok();
        if is_sent { Ok(()) } else { Err(Failure::failed("the node closed the import stream early")) }
    };
    let mut pending = (Vec::new(), SentBatch::default());
    list.read(|row| {
        let (members, batch) = &mut pending;
        let row = row.and_then(|(line, member)| match ids.find_conflict(&member) {
            Some(cause) => Err(RowFault { line, cause: cause.to_owned() }),
            None => Ok((line, member)),
        });
        match row {
            Ok((line, member)) => {
                batch.lines.push(line);
                members.push(member);
            }
            Err(fault) => batch.faults.push(fault),
        }
        if members.len() + batch.faults.len() == BATCH_ROWS {
            send(std::mem::take(&mut pending))
        } else {
            Ok(())
        }
    })?;
    send(pending)
}

async fn collect_answers(
    on: &Node,
    requests: Receiver<ImportMembersRequest>,
    mut sent: Receiver<SentBatch>,
    bar: &ProgressBar,
) -> Result<MemberImport, Failure> {
    let mut answers =
        on.members().import_members(on.patient(ReceiverStream::new(requests))).await?.into_inner();
    let mut import = MemberImport::default();
    while let Some(SentBatch { lines, faults }) = sent.recv().await {
        let answer = answers
            .message()
            .await?
            .ok_or_else(|| Failure::failed("the node closed the import stream early"))?;
        bar.inc((lines.len() + faults.len()) as u64);
        import.add_batch(&lines, faults, answer);
    }
    // Waiting for the end lets the node record the call as completed.
    answers.message().await?;
    Ok(import)
}
