//! `codes`: generates, imports, lists, exports, frees and revokes access codes.

use std::collections::{BTreeSet, HashSet};
use std::io::{Write as _, stdout};

use earlybird_proto::Reason;
use earlybird_proto::v1::{
    AccessCode, CreateAccessCodesRequest, FreeAccessCodeRequest, ListAccessCodesRequest,
    RevokeAccessCodeRequest,
};
use earlybird_tables::{Notes, escape_controls};
use earlybird_text::names::{Matching, comparison_key};
use uuid::Uuid;

use super::pages::{read_all, read_first};
use super::retry::{call_patiently_until_known, call_until_known};
use super::target::find_scope;
use crate::cli::{CodeTerms, CodesCommand, Manner};
use crate::code_list::{CodeList, ListedCodes, folded_key};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::list_flags::print_notes;
use crate::names::id_of;
use crate::output::{Listing, Output, progress};
use crate::rows::{CodeImport, CodeRow, write_codes_csv};

/// Codes of one request, which is one transaction. The API accepts 10,000.
pub(super) const BATCH_CODES: u32 = 5_000;

pub(super) async fn codes(on: &Node, manner: Manner, command: CodesCommand) -> Result<(), Failure> {
    match command {
        CodesCommand::Generate { terms, count } => {
            let terms = write_request(on, terms).await?;
            let counts = (0..count).step_by(BATCH_CODES as usize).map(|done| BATCH_CODES.min(count - done));
            let requests = counts.map(|count| CreateAccessCodesRequest { count, ..terms.clone() });
            print_csv(manner.output, create_codes(on, requests, count as usize).await?)
        }
        CodesCommand::Add { terms, codes } => {
            let terms = write_request(on, terms).await?;
            let added = add_codes(on, &terms, &codes).await?;
            let outcome = require_terms(&terms, &added);
            print_table(manner.output, added).and(outcome)
        }
        CodesCommand::Import { terms, list } => import(on, manner, terms, &list).await,
        CodesCommand::List { set, rows } => {
            let request = ListAccessCodesRequest { parent: set, ..Default::default() };
            print_table(manner.output, read_first(on, rows, request).await?)
        }
        CodesCommand::Export { set } => print_csv(manner.output, read_codes(on, &set).await?),
        CodesCommand::Free { set, codes } => free(on, manner, &set, codes).await,
        CodesCommand::Revoke { set, codes } => revoke(on, manner, &set, codes).await,
    }
}

async fn write_request(on: &Node, terms: CodeTerms) -> Result<CreateAccessCodesRequest, Failure> {
    let CodeTerms { set: parent, grade, buyers: buyers_max, tickets, free_when_unused, targets } = terms;
    let (show, performances) = find_scope(on, &targets).await?;
    Ok(CreateAccessCodesRequest {
        parent,
        grade,
        show,
        performances,
        buyers_max,
        tickets_max: tickets.unwrap_or(0),
        frees_when_unused: free_when_unused,
        ..Default::default()
    })
}

async fn import(on: &Node, manner: Manner, terms: CodeTerms, list: &CodeList) -> Result<(), Failure> {
    let ListedCodes { codes, revoked_keys, repeated, empty, notes, .. } = list.read()?;
    print_notes(&notes);
    let terms = write_request(on, terms).await?;
    let to_revoke = find_valid_codes(on, &terms.parent, &revoked_keys).await?;
    // A title or a total that was read as a code shows at one of the ends.
    let ends = codes.first().zip(codes.last()).map(|(first, last)| format!(", from {first} to {last},"));
    let mut question =
        format!("Add {} codes{} to {}", codes.len(), ends.unwrap_or_default(), id_of(&terms.parent));
    if !to_revoke.is_empty() {
        question += &format!(", and revoke {} of its codes for good", to_revoke.len());
    }
    confirm(manner, &escape_controls(&(question + "?")))?;
    let newly_revoked = revoke_codes(on, &terms.parent, to_revoke).await?.len();
    let outcome = require_terms(&terms, &add_codes(on, &terms, &codes).await?);
    manner.output.print(&CodeImport {
        set: terms.parent,
        codes: codes.len(),
        repeated_rows: repeated,
        empty_rows: empty,
        revoked_codes: revoked_keys.len(),
        newly_revoked,
        notes,
    })?;
    outcome
}

/// Fails if the set had one of the codes already, and with other terms than the command states.
fn require_terms(terms: &CreateAccessCodesRequest, stored: &[AccessCode]) -> Result<(), Failure> {
    let grade = comparison_key(&terms.grade, Matching::Name);
    let dates = BTreeSet::from_iter(&terms.performances);
    let differs = |code: &&AccessCode| {
        comparison_key(&code.grade, Matching::Name) != grade
            || (code.buyers_max, code.tickets_max, &code.show) != (terms.buyers_max, terms.tickets_max, &terms.show)
            // A show brings its own dates.
            || terms.show.is_empty() && BTreeSet::from_iter(&code.performances) != dates
    };
    let mut others = Notes::default();
    for code in stored.iter().filter(|code| code.revoke_time.is_none()).filter(differs) {
        others.add("codes that the set has with other terms, which never change", || code.code.clone());
    }
    others.into_lines().pop().map_or(Ok(()), |line| Err(Failure::failed(line)))
}

/// The codes of a set that have one of these keys, and are not revoked.
async fn find_valid_codes(on: &Node, set: &str, keys: &HashSet<String>) -> Result<Vec<String>, Failure> {
    if keys.is_empty() {
        return Ok(Vec::new());
    }
    let present = match read_codes(on, set).await {
        Err(Failure::NotFound(Reason::AccessCodeNotFound, _)) => Vec::new(),
        read => read?,
    };
    let valid = present.into_iter().filter(|code| code.revoke_time.is_none()).map(|code| code.code);
    Ok(valid.filter(|code| keys.contains(&folded_key(code))).collect())
}

/// Adds `codes` with the other fields of `terms`. A code that the set has already stays as it is.
async fn add_codes(
    on: &Node,
    terms: &CreateAccessCodesRequest,
    codes: &[String],
) -> Result<Vec<AccessCode>, Failure> {
    let batches = codes.chunks(BATCH_CODES as usize);
    let requests = batches.map(|codes| CreateAccessCodesRequest { codes: codes.to_vec(), ..terms.clone() });
    create_codes(on, requests, codes.len()).await
}

async fn create_codes(
    on: &Node,
    requests: impl Iterator<Item = CreateAccessCodesRequest>,
    total: usize,
) -> Result<Vec<AccessCode>, Failure> {
    let (bar, mut created) = (progress(total as u64, "{wide_bar} {human_pos}/{human_len} codes"), Vec::new());
    for request in requests {
        let request = CreateAccessCodesRequest { request_id: Uuid::new_v4().to_string(), ..request };
        match call_patiently_until_known(on, &request).await {
            Ok(response) => created.extend(response.access_codes),
            Err(status) => {
                bar.finish_and_clear();
                if !created.is_empty() {
                    eprintln!(
                        "The first {} of {total} codes were added, and `codes export` prints them.",
                        created.len()
                    );
                }
                return Err(status.into());
            }
        }
        bar.set_position(created.len() as u64);
    }
    bar.finish_and_clear();
    Ok(created)
}

async fn free(on: &Node, manner: Manner, set: &str, codes: Vec<String>) -> Result<(), Failure> {
    confirm(
        manner,
        &escape_controls(&format!("Free {} of {} for new buyers?", codes.join(", "), id_of(set))),
    )?;
    let mut freed = Vec::new();
    for code in codes {
        let request =
            FreeAccessCodeRequest { parent: set.to_owned(), code, request_id: Uuid::new_v4().to_string() };
        let call = call_until_known(on, &request);
        freed.push(call.await.inspect_err(|_| {
            eprintln!("Stopped at {}, after freeing {} codes.", escape_controls(&request.code), freed.len());
        })?);
    }
    print_table(manner.output, freed)
}

async fn revoke(on: &Node, manner: Manner, set: &str, codes: Vec<String>) -> Result<(), Failure> {
    confirm(manner, &format!("Revoke {} of {} for good?", codes.join(", "), id_of(set)))?;
    print_table(manner.output, revoke_codes(on, set, codes).await?)
}

async fn revoke_codes(on: &Node, set: &str, codes: Vec<String>) -> Result<Vec<AccessCode>, Failure> {
    let mut revoked = Vec::new();
    for code in codes {
        let request = RevokeAccessCodeRequest { parent: set.to_owned(), code };
        match call_until_known(on, &request).await {
            Ok(code) => revoked.push(code),
            Err(status) => {
                eprintln!(
                    "Stopped at {}, after revoking {} codes.",
                    escape_controls(&request.code),
                    revoked.len()
                );
                return Err(status.into());
            }
        }
    }
    Ok(revoked)
}

pub(super) async fn read_codes(on: &Node, set: &str) -> Result<Vec<AccessCode>, Failure> {
    read_all(on, ListAccessCodesRequest { parent: set.to_owned(), ..Default::default() }).await
}

fn print_table(output: Output, codes: Vec<AccessCode>) -> Result<(), Failure> {
    output.print(&Listing::<CodeRow>::of(codes, "no codes"))
}

fn print_csv(output: Output, codes: Vec<AccessCode>) -> Result<(), Failure> {
    if output == Output::Json {
        return print_table(output, codes);
    }
    stdout().write_all(write_codes_csv(codes).as_bytes()).map_err(Failure::failed)
}
