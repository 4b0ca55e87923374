//! Converts the columns of access codes to rows.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::access_codes::spellings::Spellings;
use crate::access_codes::{
    AccessCodeKey, AccessCodeRow, AccessCodeTerms, AccessCodesOutcome, NewAccessCodes,
};
use crate::base::columns::{corrupt, unsigned};
use crate::base::error::StoreError;
use crate::base::ids::{PerformanceId, ShowId, UnixMillis};
use crate::base::requests::RequestId;

/// Key, set, batch, code, `buyers_max`, `buyers`, the time of revocation and `times_freed`.
pub(crate) type AccessCodeColumns = (String, String, String, String, i64, i64, Option<i64>, i64);
/// Batch, grade, performances, the time of creation, `tickets_max`, `frees_when_unused` and show.
pub(crate) type AccessTermsColumns = (String, String, String, i64, i64, bool, String);

/// The fields of a code that change, as an answer had them. The default is a new code.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
struct CodeFigures {
    buyers: u32,
    #[serde(default)]
    tickets: u32,
    revoked_at_ms: Option<u64>,
}

impl CodeFigures {
    fn of_row(row: &AccessCodeRow) -> Self {
        Self { buyers: row.buyers, tickets: row.tickets, revoked_at_ms: row.revoked_at.map(|at| at.0) }
    }

    fn restore_row(self, row: &mut AccessCodeRow) {
        (row.buyers, row.tickets) = (self.buyers, self.tickets);
        row.revoked_at = self.revoked_at_ms.map(UnixMillis);
    }
}

/// The column `known_codes` for an answer with these rows.
pub(crate) fn write_known_codes(rows: &[AccessCodeRow]) -> String {
    let figures = rows.iter().map(|row| (&*row.key.0, CodeFigures::of_row(row)));
    to_json(&figures.filter(|(_, figures)| *figures != CodeFigures::default()).collect::<HashMap<_, _>>())
}

pub(crate) fn restore_known_codes(known: &str, rows: &mut [AccessCodeRow]) -> Result<(), StoreError> {
    let known: HashMap<String, CodeFigures> = serde_json::from_str(known)
        .map_err(|_| corrupt("access_code_batch", format_args!("has damaged known codes")))?;
    for row in rows {
        known.get(&*row.key.0).copied().unwrap_or_default().restore_row(row);
    }
    Ok(())
}

/// The codes under their stored keys, each once.
pub(crate) fn resolve_codes(new: &NewAccessCodes, mut spellings: Spellings) -> Vec<(AccessCodeKey, &str)> {
    let (mut seen, mut codes) = (HashSet::new(), Vec::new());
    for (key, code) in &new.codes {
        let key = spellings.resolve_key(key);
        if seen.insert(key.clone()) {
            spellings.add_key(key.clone());
            codes.push((key, &**code));
        }
    }
    codes
}

pub(crate) fn name_batch(request: RequestId) -> String {
    uuid::Uuid::from_bytes(request.0).to_string()
}

pub(crate) fn to_json(list: &impl Serialize) -> String {
    serde_json::to_string(list).expect("JSON has lists of texts")
}

pub(crate) fn write_performances(ids: &[PerformanceId]) -> String {
    to_json(&Vec::from_iter(ids.iter().map(PerformanceId::as_str)))
}

pub(crate) fn read_performances(batch: &str, column: &str) -> Result<Vec<PerformanceId>, StoreError> {
    let ids: Vec<String> = serde_json::from_str(column)
        .map_err(|_| corrupt("access_code_batch", format_args!("{batch} has damaged performances")))?;
    Ok(ids.into_iter().map(Into::into).collect())
}

pub(crate) fn read_show(column: String) -> Option<ShowId> {
    (!column.is_empty()).then(|| column.into())
}

pub(crate) fn read_terms(columns: AccessTermsColumns) -> Result<(String, Arc<AccessCodeTerms>), StoreError> {
    let (batch, grade, performances, created_at, tickets_max, frees_when_unused, show) = columns;
    let terms = AccessCodeTerms {
        grade: grade.into(),
        performances: read_performances(&batch, &performances)?,
        show: read_show(show),
        created_at: UnixMillis(unsigned(created_at, "access_code_batch")?),
        tickets_max: tickets_max
            .try_into()
            .map_err(|_| corrupt("access_code_batch", format_args!("{batch} has a damaged limit")))?,
        frees_when_unused,
    };
    Ok((batch, Arc::new(terms)))
}

pub(crate) fn read_code(
    (key, set, batch, code, buyers_max, buyers, revoked_at, times_freed): AccessCodeColumns,
    terms: &HashMap<String, Arc<AccessCodeTerms>>,
) -> Result<AccessCodeRow, StoreError> {
    // The message names the set, because a code must stay out of logs.
    let damaged = || corrupt(&set, format_args!("has a damaged access code"));
    Ok(AccessCodeRow {
        key: AccessCodeKey(key.into()),
        code: code.into(),
        terms: terms.get(&batch).cloned().ok_or_else(damaged)?,
        buyers_max: buyers_max.try_into().map_err(|_| damaged())?,
        buyers: buyers.try_into().map_err(|_| damaged())?,
        tickets: 0,
        times_freed: times_freed.try_into().map_err(|_| damaged())?,
        revoked_at: revoked_at.map(|at| unsigned(at, &set)).transpose()?.map(UnixMillis),
        set: set.into(),
    })
}

/// Orders the rows that were read back after an insert, and looks for a code of another set.
pub(crate) fn judge_creation(
    new: &NewAccessCodes,
    codes: &[(AccessCodeKey, &str)],
    mut rows: Vec<AccessCodeRow>,
) -> AccessCodesOutcome {
    if new.are_generated {
        rows.sort_unstable_by(|left, right| left.key.cmp(&right.key));
    } else {
        let places: HashMap<_, _> = codes.iter().enumerate().map(|(at, (key, _))| (key, at)).collect();
        rows.sort_by_cached_key(|row| places.get(&row.key).copied());
    }
    match rows.iter().find(|row| row.set != new.set) {
        Some(row) => AccessCodesOutcome::InOtherSet(row.key.clone(), row.set.clone()),
        None => AccessCodesOutcome::Stored(rows),
    }
}
