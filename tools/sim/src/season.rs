//! The season: shows in one spare hall, which managers and a script edit while the faults strike.
//!
//! The checks follow three fields of each date. An id tells who has added a date, and to which show.

use std::collections::BTreeMap;

use earlybird_persistence::JobId;
use earlybird_proto::v1::campaign::Discount;
use earlybird_proto::{names, v1};

use crate::methods::{Request, message};
use crate::model::{last_segment, to_time, wire_time};
use crate::world::DAY_MS;

/// Every id of the season begins with this. A show has this id for its code set, campaign and ballot too.
pub(crate) const SEASON_PREFIX: &str = "spare-show-";
/// The parts of a date's id between its show and its number.
pub(crate) const BY_FILE: &str = "-file-";
pub(crate) const BY_CONSOLE: &str = "-console-";
pub(crate) const BY_SCRIPT: &str = "-script-";
pub(crate) const ALLOTMENT: &str = "fans";

#[derive(Clone)]
pub(crate) struct Season {
    /// The terms of every date of a file.
    pub terms: v1::Performance,
    /// No date starts earlier, and no run leaps so far.
    pub first_start_ms: u64,
    /// The jobs of `ApplyShow`, in the order in which the store has taken them.
    pub jobs: Vec<JobId>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Field {
    Title,
    ExchangesMax,
    Start,
}

/// The values that a date has, or that a request states for it.
pub(crate) type Values = BTreeMap<Field, String>;

impl Season {
    /// A sale file with all that belongs to a show.
    pub(crate) fn write_file(&self, show_id: &str, dates: Vec<v1::StatedDate>) -> v1::ApplyShowRequest {
        let show = message!(Show { name: names::of_show(show_id), title: "Season".into() });
        let code_set = message!(CreateAccessCodesRequest {
            parent: format!("accessCodeSets/{show_id}"),
            grade: "fan".into(),
            codes: vec![write_access_code(show_id)],
            buyers_max: 100,
        });
        let campaign = message!(Campaign {
            name: names::of_campaign(show_id),
            display_name: "Season".into(),
            discount: Some(Discount::PercentBasisPoints(5_000)),
            valid_days: 30,
            claimable: true,
            per_member_max: 1,
            promo_code: show_id.replace(SEASON_PREFIX, "PROMO-"),
        });
        let ballot = message!(Ballot {
            name: format!("ballots/{show_id}"),
            display_name: "Season".into(),
            allotment: ALLOTMENT.into(),
            close_time: wire_time(self.first_start_ms - DAY_MS),
        });
        message!(ApplyShowRequest {
            show: Some(message!(StatedShow { show: Some(show) })),
            groups: vec![message!(DateGroup { terms: Some(self.terms.clone()), dates })],
            code_sets: vec![message!(StatedCodeSet { code_set: Some(code_set) })],
            campaigns: vec![message!(StatedCampaign { campaign: Some(campaign) })],
            ballots: vec![message!(StatedBallot { ballot: Some(ballot) })],
            from_file: true,
        })
    }
}

pub(crate) fn write_access_code(show_id: &str) -> String {
    show_id.replace(SEASON_PREFIX, "ACCESS-")
}

/// The id of the show that a date was made for.
pub(crate) fn find_show_id(date_id: &str) -> &str {
    date_id.rsplitn(3, '-').last().unwrap_or_default()
}

/// A value of zero or an empty text counts as unstated.
pub(crate) fn list_values(title: &str, exchanges_max: u32, start_ms: Option<u64>) -> Values {
    let values = [
        (Field::Title, (!title.is_empty()).then(|| title.to_owned())),
        (Field::ExchangesMax, (exchanges_max > 0).then(|| exchanges_max.to_string())),
        (Field::Start, start_ms.map(|ms| ms.to_string())),
    ];
    values.into_iter().filter_map(|(field, value)| Some((field, value?))).collect()
}

/// The values that a request states for a date. None if it does not name the date.
pub(crate) fn find_stated_values(request: &Request, date_id: &str) -> Option<Values> {
    let read = |terms: &v1::Performance, start| {
        list_values(&terms.display_name, terms.exchanges_max, to_time(start))
    };
    match request {
        Request::ApplyShow(sent) => sent.groups.iter().find_map(|group| {
            let date = group.dates.iter().find(|date| date.id == date_id)?;
            Some(read(group.terms.as_ref()?, date.start_time))
        }),
        Request::UpdatePerformance(sent) => {
            let terms = sent.performance.as_ref().filter(|terms| last_segment(&terms.name) == date_id)?;
            Some(read(terms, terms.start_time))
        }
        Request::PostponePerformance(sent) if last_segment(&sent.name) == date_id => {
            Some(list_values("", 0, to_time(sent.start_time)))
        }
        Request::CopyPerformance(sent) if sent.performance_id == date_id => {
            Some(list_values("", 0, to_time(sent.start_time)))
        }
        _ => None,
    }
}
