//! The access codes of a request. Codes are only added, and a finding names a code by its position.

use std::collections::{HashMap, HashSet};

use earlybird_core::access_codes::stored_code_key;
use earlybird_persistence::{AccessCodeKey, AccessCodeRow};
use earlybird_proto::v1::{self, CreateAccessCodesRequest as CodeSet, finding::Kind};
use earlybird_text::codes::{code_key, fold_code_key};
use earlybird_text::names::find_name;

use super::final_dates::{FinalDate, FinalState};
use super::merge::read_mask;
use super::plan::{Plan, RequestPlace, pick};
use super::request::find_id;
use super::scope::{
    Scope, StoredScopes, is_scope_stated, review_kept_scope, review_new_scope, sort_names,
    warn_of_missing_dates,
};
use super::writer::{Writer, read_versions};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::services::access_codes::{
    check_grade, check_imported, check_performances, describe_promo_clash, fill_in_defaults,
};
use crate::api::services::coupons::list_promo_codes;
use crate::api::wire::names;

const FIELDS: [&str; 7] =
    ["grade", "performances", "show", "buyers_max", "tickets_max", "frees_when_unused", "codes"];
const CODES_MAX: usize = 100_000;
/// Codes of one call of the store.
const BATCH_CODES: usize = 5_000;

pub(super) struct StoredCodeSets {
    scopes: StoredScopes,
    /// The names of the request's sets that exist.
    sets: HashSet<String>,
    /// The request's codes that exist in any set, by their folded keys.
    codes: HashMap<String, AccessCodeRow>,
    promo_codes: HashMap<String, String>,
}

fn find_key(set: &CodeSet, code: &str) -> AccessCodeKey {
    stored_code_key(find_id(&set.parent), &code_key(code))
}

/// The folded key of each code of a request, with the id of its set.
pub(super) fn list_stated_codes(request: &v1::ApplyShowRequest) -> impl Iterator<Item = (String, &str)> {
    let sets = request.code_sets.iter().filter_map(|stated| stated.code_set.as_ref());
    sets.flat_map(|set| {
        set.codes.iter().map(|code| (fold_code_key(&find_key(set, code).0), find_id(&set.parent)))
    })
}

pub(super) async fn read_code_sets(
    api: &Api,
    caller: &Caller,
    request: &v1::ApplyShowRequest,
    dates: &[FinalDate],
) -> Result<StoredCodeSets, Problem> {
    let stated: Vec<&CodeSet> =
        request.code_sets.iter().filter_map(|stated| stated.code_set.as_ref()).collect();
    let scopes = stated.iter().map(|set| (&set.show, &set.performances)).collect();
    let scopes = StoredScopes::read(api, caller, scopes, dates).await?;
    let promo_codes = if stated.is_empty() { HashMap::new() } else { list_promo_codes(&api.node).await? };
    let (mut sets, mut codes) = (HashSet::new(), HashMap::new());
    for set in stated {
        let Ok(id) = names::access_code_set("parent", &set.parent) else { continue };
        if !api.node.store.list_access_codes(&id.into(), None, 1).await?.is_empty() {
            sets.insert(set.parent.clone());
        }
        for batch in set.codes.chunks(BATCH_CODES).take(CODES_MAX / BATCH_CODES) {
            let valid = batch.iter().filter_map(|code| check_imported(0, code).ok());
            let keys: Vec<AccessCodeKey> = valid.map(|code| find_key(set, &code)).collect();
            let rows = api.node.store.find_access_codes(&keys).await?;
            codes.extend(rows.into_iter().map(|row| (fold_code_key(&row.key.0), row)));
        }
    }
    Ok(StoredCodeSets { scopes, sets, codes, promo_codes })
}

pub(super) fn plan_code_sets(plan: &mut Plan, state: &FinalState<'_>, stored: &StoredCodeSets) {
    // The set of each code so far, by its folded key.
    let mut planned = HashMap::new();
    for (index, stated) in state.request.code_sets.iter().enumerate() {
        let given = stated.code_set.clone().unwrap_or_default();
        let place = RequestPlace { origin: format!("code_sets[{index}]"), name: given.parent.clone() };
        let Some(id) = plan.take_checked(&place, names::access_code_set("parent", &given.parent)) else {
            continue;
        };
        let ignored = ["parent", "count", "request_id"];
        let paths = read_mask(plan, &place, (&given, stated.stated.as_ref()), &FIELDS, &ignored);
        let mut wanted = CodeSet { parent: given.parent.clone(), ..pick(&given, &paths) };
        fill_in_defaults(&mut wanted);
        wanted.grade = plan.take_checked(&place, check_grade(&wanted.grade)).unwrap_or_default().into();
        let (added, known) = sort_out_codes(plan, &place, &wanted, (stored, &mut planned));

        // A set without new codes needs no default scope, which a request without dates would lack.
        if !added.is_empty() || is_scope_stated(&paths) {
            let scope = Scope { show: wanted.show, performances: wanted.performances };
            let scope = stored.scopes.choose_scope(plan, &place, state, (scope, &paths));
            if !added.is_empty() {
                review_new_scope(plan, &place, (&scope, &paths));
            }
            plan.take_checked(&place, check_performances(&id.into(), &scope.performances));
            (wanted.show, wanted.performances) = (scope.show, scope.performances);
            follow_copies(state, &mut wanted, &known);
        }
        review_known_codes(plan, &place, state, (&wanted, &paths), &known);
        if !added.is_empty() {
            add_step(plan, &place, CodeSet { codes: added, ..wanted }, stored.sets.contains(&place.name));
        }
    }
}

/// Returns the codes that the set gains, and those that it has, each of the latter with its position.
fn sort_out_codes<'s>(
    plan: &mut Plan,
    place: &RequestPlace,
    wanted: &CodeSet,
    (stored, planned): (&'s StoredCodeSets, &mut HashMap<String, String>),
) -> (Vec<String>, Vec<(usize, &'s AccessCodeRow)>) {
    let (mut added, mut known) = (Vec::new(), Vec::new());
    if !(1..=CODES_MAX).contains(&wanted.codes.len()) {
        plan.refuse(place, "codes", format!("must have 1 to {CODES_MAX} codes"));
        return (added, known);
    }
    for (index, code) in wanted.codes.iter().enumerate() {
        let Some(code) = plan.take_checked(place, check_imported(index, code)) else { continue };
        let key = fold_code_key(&find_key(wanted, &code).0);
        let row = stored.codes.get(&key);
        let set = row.map(|row| format!("accessCodeSets/{}", row.set)).or_else(|| planned.get(&key).cloned());
        match (set, stored.promo_codes.get(&key)) {
            (Some(set), _) if set == place.name => known.extend(row.map(|row| (index, row))),
            (Some(set), _) => {
                let finding = (&*format!("codes[{index}]"), format!("is already in {set}"));
                plan.refuse_as(Kind::Unspecified, place, finding, [set]);
            }
            (None, Some(campaign)) => {
                let finding = (&*format!("codes[{index}]"), describe_promo_clash(campaign));
                plan.refuse_as(Kind::CodeTaken, place, finding, [campaign.clone()]);
            }
            (None, None) => {
                planned.insert(key, place.name.clone());
                added.push(code);
            }
        }
    }
    (added, known)
}

/// A code that names all dates of the request has gained their copies, so the new codes of its set get them too.
fn follow_copies(state: &FinalState<'_>, wanted: &mut CodeSet, known: &[(usize, &AccessCodeRow)]) {
    let Some((_, row)) = known.first().filter(|_| wanted.show.is_empty() && !state.dates.is_empty()) else {
        return;
    };
    let scope = sort_names(row.terms.performances.iter().map(names::of_performance).collect());
    if state.dates.iter().all(|date| wanted.performances.binary_search(&date.place.name).is_ok())
        && wanted.performances.iter().all(|name| scope.binary_search(name).is_ok())
    {
        wanted.performances = scope;
    }
}

/// Refuses other terms for an existing code, which would have no effect. Warns of a revoked code, and of another scope.
fn review_known_codes(
    plan: &mut Plan,
    place: &RequestPlace,
    state: &FinalState<'_>,
    (wanted, paths): (&CodeSet, &[String]),
    known: &[(usize, &AccessCodeRow)],
) {
    let states = |field| paths.iter().any(|path| path == field);
    let has_terms = |AccessCodeRow { terms, buyers_max, .. }: &AccessCodeRow| {
        find_name(&[&terms.grade], &wanted.grade).is_some()
            && (!states("buyers_max") || *buyers_max == wanted.buyers_max)
            && (!states("tickets_max") || terms.tickets_max == wanted.tickets_max)
            && (!states("frees_when_unused") || terms.frees_when_unused == wanted.frees_when_unused())
    };
    let (revoked, valid): (Vec<_>, Vec<_>) =
        known.iter().copied().partition(|(_, row)| row.revoked_at.is_some());
    if let Some((first, _)) = revoked.first() {
        plan.warn(
            place,
            &format!("codes[{first}]"),
            format!("is revoked for good ({} in all)", revoked.len()),
        );
    }
    let differing = Vec::from_iter(valid.iter().filter(|(_, row)| !has_terms(row)).map(|(index, _)| index));
    if let Some(first) = differing.first() {
        let message = format!(
            "has other terms ({} in all), and an existing code never changes; state its terms, or revoke it",
            differing.len()
        );
        plan.refuse(place, &format!("codes[{first}]"), message);
    }

    // The widest scope is the one that matters.
    let valid = valid.iter().map(|(_, row)| &row.terms);
    let Some(terms) = valid.min_by_key(|terms| (!terms.performances.is_empty(), terms.created_at)) else {
        return;
    };
    let kept = Scope {
        show: terms.show.as_ref().map(names::of_show).unwrap_or_default(),
        performances: terms.performances.iter().map(names::of_performance).collect(),
    };
    if !is_scope_stated(paths) || (kept.performances.is_empty() && !wanted.performances.is_empty()) {
        review_kept_scope(plan, place, state, &kept);
    } else if kept.show.is_empty() || kept.show != wanted.show {
        let [stated, stored] = [&wanted.performances, &kept.performances].map(HashSet::<&String>::from_iter);
        let missing: Vec<String> =
            wanted.performances.iter().filter(|name| !stored.contains(name)).cloned().collect();
        if missing.is_empty() && stated != stored && wanted.show.is_empty() {
            plan.warn(place, "performances", "differs from the scope of existing codes, which never changes");
        }
        warn_of_missing_dates(plan, place, missing);
    }
}

fn add_step(plan: &mut Plan, place: &RequestPlace, after: CodeSet, exists: bool) {
    if !exists {
        return plan.add_creation(place, after);
    }
    let (before, fields) =
        (CodeSet { parent: place.name.clone(), ..Default::default() }, vec!["codes".to_owned()]);
    plan.hash_change(place, &fields, &[&after]);
    plan.push_step(place, Some(before), after, fields);
}

pub(super) async fn write_code_set(writer: &Writer<'_>, change: &v1::PlannedChange) -> Result<(), Problem> {
    let (_, after) = read_versions::<CodeSet>(change)?;
    let terms = CodeSet { codes: Vec::new(), ..after.clone() };
    for codes in after.codes.chunks(BATCH_CODES) {
        let mut request = CodeSet { codes: codes.to_vec(), ..terms.clone() };
        request.request_id = writer.name_request(&request).to_string();
        writer.api.create_access_codes(&writer.caller, request).await?;
    }
    Ok(())
}
