//! `CreateAccessCodes`. Its errors name a code by its position, because messages can reach logs and traces.

use std::collections::BTreeSet;

use earlybird_core::access_codes::{generate_code, stored_code_key};
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    AccessCodeKey, AccessCodeSetId, AccessCodeTerms, AccessCodesOutcome, Fingerprint, NewAccessCodes,
    PerformanceId,
};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use earlybird_text::codes::{code_key, fold_code_key, folded_key};
use earlybird_text::names::is_invisible;
use prost::Message as _;
use xxhash_rust::xxh3::xxh3_64;

use super::reply::{count_fitting, wire_access_code};
use super::see_set;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::{names, validate};

const CODES_MAX: usize = 10_000;
/// As many as a show has.
const PERFORMANCES_MAX: usize = 1_000;
const CODE_CHARS_MIN: usize = 3;
const CODE_CHARS_MAX: usize = 64;

impl Api {
    pub(in crate::api::services) async fn create_access_codes(
        &self,
        caller: &Caller,
        mut request: v1::CreateAccessCodesRequest,
    ) -> Result<v1::CreateAccessCodesResponse, Problem> {
        let set = see_set(caller, &request.parent)?;
        let request_id = validate::stored_request_id(&std::mem::take(&mut request.request_id))?;
        let fingerprint = Fingerprint(xxh3_64(&request.encode_to_vec()));
        let (terms, codes) = (self.check_code_terms(&set, &request)?, check_codes(&set, &request)?);
        if !self.node.store.has_access_code_request(request_id).await? {
            self.check_new_codes(&terms).await?;
        }
        let new = NewAccessCodes {
            request: (request_id, fingerprint),
            set,
            terms,
            buyers_max: request.buyers_max.max(1),
            codes,
            are_generated: request.codes.is_empty(),
        };
        match self.node.store.create_access_codes(&new).await? {
            AccessCodesOutcome::Stored(rows) => {
                let all_fit = count_fitting(&rows) == rows.len();
                let access_codes = rows.iter().map(|row| wire_access_code(row, all_fit)).collect();
                Ok(v1::CreateAccessCodesResponse { access_codes })
            }
            AccessCodesOutcome::InOtherSet(key, other) => {
                Err(refuse_taken(&new.codes, &key, format!("accessCodeSets/{other}")))
            }
            AccessCodesOutcome::RequestIdReused => Err(Problem::request_id_reused()),
        }
    }

    fn check_code_terms(
        &self,
        set: &AccessCodeSetId,
        request: &v1::CreateAccessCodesRequest,
    ) -> Result<AccessCodeTerms, Problem> {
        let grade = validate::grade(request.grade.trim().to_owned())?;
        Ok(AccessCodeTerms {
            grade: grade.ok_or_else(|| Problem::invalid_field("grade", "required"))?.0,
            performances: check_performances(set, &request.performances)?,
            created_at: to_store(self.node.clock.now()),
            tickets_max: request.tickets_max,
            frees_when_unused: request.frees_when_unused,
        })
    }

    pub(super) async fn dry_run_codes(
        &self,
        set: &AccessCodeSetId,
        request: v1::ValidateAccessCodesRequest,
    ) -> Result<(), Problem> {
        let creation = request.creation.unwrap_or_default();
        let (terms, codes) = (self.check_code_terms(set, &creation)?, check_codes(set, &creation)?);
        self.check_new_codes(&AccessCodeTerms { performances: Vec::new(), ..terms }).await?;
        let planned: BTreeSet<String> = request.planned_codes.iter().map(|code| folded_key(code)).collect();
        if let Some((key, _)) = codes.iter().find(|(_, code)| planned.contains(&folded_key(code))) {
            return Err(refuse_taken(&codes, key, "another new set".to_owned()));
        }
        let keys: Vec<AccessCodeKey> = codes.iter().map(|(key, _)| key.clone()).collect();
        match self.node.store.find_access_codes(&keys).await?.iter().find(|row| row.set != *set) {
            Some(row) => Err(refuse_taken(&codes, &row.key, format!("accessCodeSets/{}", row.set))),
            None => Ok(()),
        }
    }

    /// The checks whose result can change. A retry skips them (I8).
    async fn check_new_codes(&self, terms: &AccessCodeTerms) -> Result<(), Problem> {
        // Codes for a mistyped performance would be sent to buyers before anyone noticed.
        for id in &terms.performances {
            if self.node.store.performance(id).await?.is_none() {
                let message = format!("no such performance: {}", names::of_performance(id));
                return Err(Problem::new(Reason::PerformanceNotFound, message));
            }
        }
        Ok(())
    }
}

fn refuse_taken(codes: &[(AccessCodeKey, Box<str>)], taken: &AccessCodeKey, set: String) -> Problem {
    let folded = fold_code_key(&taken.0);
    let index = codes.iter().position(|(given, _)| fold_code_key(&given.0) == folded).unwrap_or_default();
    Problem::new(Reason::CodeExists, "")
        .with_field(format!("codes[{index}]"), format!("is already in {set}"))
        .with_fact("set", set)
}

fn check_performances(set: &AccessCodeSetId, given: &[String]) -> Result<Vec<PerformanceId>, Problem> {
    if given.len() > PERFORMANCES_MAX {
        return Err(Problem::invalid_field("performances", format!("must be at most {PERFORMANCES_MAX}")));
    }
    let mut ids: Vec<PerformanceId> = Vec::new();
    for name in given {
        let id = PerformanceId::from(names::performance("performances", name)?);
        if organiser_of(id.as_str()) != organiser_of(set.as_str()) {
            let what = format!("{name} and the set must belong to the same organiser");
            return Err(Problem::invalid_field("performances", what));
        }
        if !ids.contains(&id) {
            ids.push(id);
        }
    }
    Ok(ids)
}

/// Checks the codes to import, or generates `count` codes. Returns each with its key.
fn check_codes(
    set: &AccessCodeSetId,
    request: &v1::CreateAccessCodesRequest,
) -> Result<Vec<(AccessCodeKey, Box<str>)>, Problem> {
    let too_many = |field| Problem::invalid_field(field, format!("must be at most {CODES_MAX} in one call"));
    let codes: Result<Vec<String>, Problem> = match (request.count as usize, request.codes.len()) {
        (0, 0) | (1.., 1..) => {
            Err(Problem::invalid_field("count", "exactly one of count and codes is required"))
        }
        (count, _) if count > CODES_MAX => Err(too_many("count")),
        (_, given) if given > CODES_MAX => Err(too_many("codes")),
        (0, _) => request.codes.iter().enumerate().map(|(index, code)| check_imported(index, code)).collect(),
        (count, _) => {
            let generated: Option<_> = (0..count).map(|_| generate_code()).collect();
            generated
                .ok_or_else(|| Problem::new(Reason::Internal, "the operating system gives no random bytes"))
        }
    };
    Ok(codes?
        .into_iter()
        .map(|code| (stored_code_key(set.as_str(), &code_key(&code)), code.into()))
        .collect())
}

/// Returns the code without surrounding spaces and invisible characters.
fn check_imported(index: usize, given: &str) -> Result<String, Problem> {
    let visible: String = given.chars().filter(|character| !is_invisible(*character)).collect();
    let code = visible.trim();
    let is_long_enough = |key: Box<str>| key.chars().count() >= CODE_CHARS_MIN;
    if code.chars().count() <= CODE_CHARS_MAX
        && !validate::has_control_characters(code)
        && validate::access_code("codes", code).ok().flatten().is_some_and(is_long_enough)
    {
        return Ok(code.to_owned());
    }
    let what = format!(
        "must have at least {CODE_CHARS_MIN} characters besides spaces and hyphens, at most {CODE_CHARS_MAX} in all, and no control characters"
    );
    Err(Problem::new(Reason::InvalidField, "").with_field(format!("codes[{index}]"), what))
}
