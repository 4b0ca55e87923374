//! `CreateAccessCodes`. Its errors name a code by its position, because messages can reach logs and traces.

use std::collections::BTreeSet;

use earlybird_core::access_codes::{generate_code, stored_code_key};
use earlybird_core::catalog::find_performances;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{
    AccessCodeKey, AccessCodeSetId, AccessCodeTerms, AccessCodesOutcome, Fingerprint, NewAccessCodes,
    PerformanceId, SCOPE_PERFORMANCES_MAX,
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
use crate::api::services::coupons::list_promo_codes;
use crate::api::services::show_scope::{add_stored_dates, catch_up};
use crate::api::wire::{names, validate};

const CODES_MAX: usize = 10_000;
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
        fill_in_defaults(&mut request);
        // A retry skips the checks whose result can change (I8).
        let is_new = !self.node.store.has_access_code_request(request_id).await?;
        if is_new {
            add_stored_dates(&self.node, caller, ("show", &request.show), &mut request.performances).await?;
        }
        let (terms, codes) = (self.check_code_terms(&set, &request)?, check_codes(&set, &request)?);
        if is_new {
            self.require_performances(&terms.performances).await?;
        }
        if is_new && !request.codes.is_empty() {
            self.refuse_promo_codes(&codes).await?;
        }
        let new = NewAccessCodes {
            request: (request_id, fingerprint),
            set,
            terms,
            buyers_max: request.buyers_max,
            codes,
            are_generated: request.codes.is_empty(),
        };
        match self.node.store.create_access_codes(&new).await? {
            AccessCodesOutcome::Stored(rows) => {
                catch_up(&self.node, &request.show, &request.performances).await?;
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
        let show = (!request.show.is_empty()).then(|| names::show("show", &request.show));
        Ok(AccessCodeTerms {
            grade: check_grade(&request.grade)?,
            performances: check_performances(set, &request.performances)?,
            show: show.transpose()?.map(Into::into),
            created_at: to_store(self.node.clock.now()),
            tickets_max: request.tickets_max,
            frees_when_unused: request.frees_when_unused(),
        })
    }

    pub(super) async fn dry_run_codes(
        &self,
        set: &AccessCodeSetId,
        request: v1::ValidateAccessCodesRequest,
    ) -> Result<(), Problem> {
        let creation = request.creation.unwrap_or_default();
        self.check_code_terms(set, &creation)?;
        let codes = check_codes(set, &creation)?;
        self.refuse_promo_codes(&codes).await?;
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

    /// Codes for a mistyped performance would be sent to buyers before anyone noticed.
    async fn require_performances(&self, ids: &[PerformanceId]) -> Result<(), Problem> {
        let found = find_performances(&*self.node.store, ids).await?;
        let Some(missing) = ids.iter().find(|id| !found.contains_key(*id)) else { return Ok(()) };
        let message = format!("no such performance: {}", names::of_performance(missing));
        Err(Problem::new(Reason::PerformanceNotFound, message))
    }

    /// Refuses a code that a campaign of the organiser has as its promo code, unless the access code exists already.
    async fn refuse_promo_codes(&self, codes: &[(AccessCodeKey, Box<str>)]) -> Result<(), Problem> {
        let promo_codes = list_promo_codes(&self.node).await?;
        for (index, (key, _)) in codes.iter().enumerate() {
            if let Some(campaign) = promo_codes.get(&fold_code_key(&key.0))
                && self.node.store.find_access_codes(std::slice::from_ref(key)).await?.is_empty()
            {
                let problem = Problem::new(Reason::CodeExists, "");
                return Err(problem.with_field(format!("codes[{index}]"), describe_promo_clash(campaign)));
            }
        }
        Ok(())
    }
}

/// Gives the unset terms of new codes their defaults. A guest who types her personal code and then buys nothing must
/// be able to use it on another device.
pub(in crate::api::services) fn fill_in_defaults(request: &mut v1::CreateAccessCodesRequest) {
    request.buyers_max = request.buyers_max.max(1);
    request.frees_when_unused.get_or_insert(request.buyers_max == 1);
}

/// The violation of an access code that the campaign of this name has as its promo code.
pub(in crate::api::services) fn describe_promo_clash(campaign: &str) -> String {
    format!("is also the promo code of {campaign}, whose discount it would hide")
}

pub(in crate::api::services) fn check_grade(typed: &str) -> Result<Box<str>, Problem> {
    let grade = validate::grade(typed.trim().to_owned())?;
    Ok(grade.ok_or_else(|| Problem::invalid_field("grade", "required"))?.0)
}

fn refuse_taken(codes: &[(AccessCodeKey, Box<str>)], taken: &AccessCodeKey, set: String) -> Problem {
    let folded = fold_code_key(&taken.0);
    let index = codes.iter().position(|(given, _)| fold_code_key(&given.0) == folded).unwrap_or_default();
    Problem::new(Reason::CodeExists, "")
        .with_field(format!("codes[{index}]"), format!("is already in {set}"))
        .with_fact("set", set)
}

pub(in crate::api::services) fn check_performances(
    set: &AccessCodeSetId,
    given: &[String],
) -> Result<Vec<PerformanceId>, Problem> {
    if given.len() > SCOPE_PERFORMANCES_MAX {
        return Err(Problem::invalid_field(
            "performances",
            format!("must be at most {SCOPE_PERFORMANCES_MAX}"),
        ));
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
pub(in crate::api::services) fn check_imported(index: usize, given: &str) -> Result<String, Problem> {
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
