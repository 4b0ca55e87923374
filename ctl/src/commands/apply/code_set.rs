//! The access codes of a file. Codes are only ever added.

use std::collections::{BTreeSet, HashMap};

use earlybird_proto::Reason;
use earlybird_proto::names::{of_performance, organiser_of};
use earlybird_proto::v1::{AccessCode, CreateAccessCodesRequest, ValidateAccessCodesRequest};
use earlybird_text::names::find_name;

use super::scope::{PERFORMANCES_MAX, find_scope};
use super::steps::{Review, Wanted};
use crate::code_list::check_code;
use crate::code_list::folded_key;
use crate::commands::codes::{BATCH_CODES, add_codes, read_codes};
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::{CODE_SETS, short};
use crate::sale_file::{FieldChange, SaleFile, Section};

/// The request has the codes that the set lacks.
pub(super) type WantedCodes<'f> = Wanted<'f, CreateAccessCodesRequest>;

pub(super) async fn compare_codes<'f>(
    on: &Node,
    file: &SaleFile,
    section: &'f Section,
    earlier: &[WantedCodes<'_>],
    review: &mut Review,
) -> Result<WantedCodes<'f>, Failure> {
    let name = format!("{CODE_SETS}{}", section.id);
    let mut wanted =
        section.change(&CreateAccessCodesRequest { parent: name.clone(), ..Default::default() })?;
    wanted.buyers_max = wanted.buyers_max.max(1);
    wanted.performances = find_scope(on, file, section, &wanted.performances, review).await?;
    check_terms(section, &wanted, review);
    let present = match read_codes(on, &name).await {
        Err(Failure::NotFound(Reason::AccessCodeNotFound, _)) => Vec::new(),
        read => read?,
    };
    let by_key: HashMap<String, &AccessCode> =
        present.iter().map(|code| (folded_key(&code.code), code)).collect();
    if let Some(known) = wanted.codes.iter().find_map(|code| by_key.get(&folded_key(code))) {
        follow_copies(file, known, &mut wanted, review);
    }
    let differing = wanted
        .codes
        .iter()
        .filter_map(|code| by_key.get(&folded_key(code)))
        .filter(|code| !has_terms(code, &wanted));
    let differing: Vec<&&AccessCode> = differing.collect();
    if let Some(first) = differing.first() {
        review.notes.push(format!(
            "warning: {name}: {} of the file's codes, such as {}, are revoked or have other terms; an existing code never changes",
            differing.len(),
            first.code
        ));
    }
    if review.can_validate && review.faults.is_empty() {
        validate_codes(on, section, &wanted, earlier, review).await?;
    }
    let mut new_keys = BTreeSet::new();
    wanted.codes.retain(|code| !by_key.contains_key(&folded_key(code)) && new_keys.insert(folded_key(code)));
    let changes = Vec::from_iter((!wanted.codes.is_empty()).then(|| describe_addition(&wanted)));
    Ok(Wanted { section, name, exists: !present.is_empty(), wanted, changes })
}

/// The node validates codes only in a file without errors, so the likely mistakes are found here.
fn check_terms(section: &Section, wanted: &CreateAccessCodesRequest, review: &mut Review) {
    if wanted.grade.trim().is_empty() {
        section.add_fault(&mut review.faults, "grade", "a grade is needed, such as grade = \"fan\"");
    }
    if wanted.codes.is_empty() {
        section.add_fault(&mut review.faults, "codes", "codes are needed, such as codes = [\"RADIO2027\"]");
    }
    for (index, code) in wanted.codes.iter().enumerate() {
        if let Err(cause) = check_code(code) {
            section.add_fault(&mut review.faults, &format!("codes[{index}]"), format!("the code {cause}"));
        }
    }
}

async fn validate_codes(
    on: &Node,
    section: &Section,
    wanted: &CreateAccessCodesRequest,
    earlier: &[WantedCodes<'_>],
    review: &mut Review,
) -> Result<(), Failure> {
    let rivals = earlier.iter().filter(|set| organiser_of(&set.section.id) == organiser_of(&section.id));
    let planned: BTreeSet<String> =
        rivals.flat_map(|set| &set.wanted.codes).map(|code| folded_key(code)).collect();
    for codes in wanted.codes.chunks(BATCH_CODES as usize) {
        let request = ValidateAccessCodesRequest {
            creation: Some(CreateAccessCodesRequest { codes: codes.to_vec(), ..wanted.clone() }),
            planned_codes: codes.iter().filter(|code| planned.contains(&folded_key(code))).cloned().collect(),
        };
        review.take_verdict(section, on.call_patiently(request).await.map(drop))?;
    }
    Ok(())
}

/// Copies of a date have joined a known code for the whole show, so the new codes of its set get them too.
fn follow_copies(
    file: &SaleFile,
    known: &AccessCode,
    wanted: &mut CreateAccessCodesRequest,
    review: &mut Review,
) {
    let is_for_show = !file.performances.is_empty()
        && file.performances.iter().all(|date| wanted.performances.contains(&of_performance(&date.id)));
    if !is_for_show || !(1..=PERFORMANCES_MAX).contains(&known.performances.len()) {
        return;
    }
    match wanted.performances.iter().find(|date| !known.performances.contains(date)) {
        Some(date) => review.notes.push(format!(
            "warning: {} does not open {date}; only a date from `earlybirdctl copy` joins existing codes",
            known.code
        )),
        None => wanted.performances.clone_from(&known.performances),
    }
}

fn has_terms(code: &AccessCode, wanted: &CreateAccessCodesRequest) -> bool {
    code.revoke_time.is_none()
        && code.buyers_max == wanted.buyers_max
        && (code.tickets_max, code.frees_when_unused) == (wanted.tickets_max, wanted.frees_when_unused)
        && find_name(&[&code.grade], &wanted.grade).is_some()
        && BTreeSet::from_iter(&code.performances) == BTreeSet::from_iter(&wanted.performances)
}

fn describe_addition(wanted: &CreateAccessCodesRequest) -> FieldChange {
    let CreateAccessCodesRequest { codes, grade, buyers_max, performances, .. } = wanted;
    let codes = if codes.len() <= 3 { codes.join(", ") } else { format!("{} codes", codes.len()) };
    let scope = match performances.as_slice() {
        [] => "all performances".to_owned(),
        [one] => short(one),
        several => format!("{} performances", several.len()),
    };
    let tickets_max = (wanted.tickets_max > 0).then(|| format!(", tickets_max {}", wanted.tickets_max));
    let (tickets_max, frees) =
        (tickets_max.unwrap_or_default(), if wanted.frees_when_unused { ", frees_when_unused" } else { "" });
    let after = format!("{codes}: grade {grade}, buyers_max {buyers_max}{tickets_max}{frees}, for {scope}");
    FieldChange { field: "codes".to_owned(), before: String::new(), after }
}

pub(super) async fn put_codes(on: &Node, set: WantedCodes<'_>) -> Result<(), Failure> {
    let mut terms = set.wanted;
    let codes = std::mem::take(&mut terms.codes);
    add_codes(on, &terms, &codes).await.map(drop)
}
