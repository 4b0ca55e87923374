//! Turns a sale file into a request of `ApplyShow`, and finds the section that a place in the request stands for.

use std::collections::HashSet;

use earlybird_proto::names::{of_ballot, of_campaign, of_performance, of_show, of_waiting_room};
use earlybird_proto::v1::{self, ApplyShowRequest, DateGroup, Performance, StatedDate};
use prost_types::{FieldMask, Timestamp};

use crate::failure::Failure;
use crate::names::{CODE_SETS, SHOWS, WAITING_ROOMS};
use crate::sale_file::{SaleFile, Section, WAITING_ROOM};

/// In a file, this field of a show names a picture beside it.
pub(super) const POSTER: &str = "poster";
pub(super) const PERFORMANCES: &str = "performances";
const SHOW: &str = "show";

/// The request lacks what needs a node or another file: the venue, the poster and the selected seats.
pub(super) fn write_request(file: &SaleFile) -> Result<ApplyShowRequest, Failure> {
    let mut request = ApplyShowRequest { from_file: true, ..Default::default() };
    if let Some(section) = &file.show {
        let show = v1::Show { name: of_show(&section.id), ..section.to_message()? };
        request.show = Some(v1::StatedShow { show: Some(show), stated: Some(section.list_stated()) });
    }
    for dates in list_groups(file) {
        request.groups.push(write_group(file, dates)?);
    }
    for section in &file.waiting_rooms {
        let room = v1::WaitingRoom { name: of_waiting_room(&section.id), ..section.to_message()? };
        request.rooms.push(v1::StatedRoom { waiting_room: Some(room), stated: Some(section.list_stated()) });
    }
    for section in &file.code_sets {
        let parent = format!("{CODE_SETS}{}", section.id);
        let mut set = v1::CreateAccessCodesRequest { parent, ..section.to_message()? };
        let stated = write_scope(file, section, &mut set.performances, &mut set.show);
        request.code_sets.push(v1::StatedCodeSet { code_set: Some(set), stated: Some(stated) });
    }
    for section in &file.campaigns {
        let mut campaign = v1::Campaign { name: of_campaign(&section.id), ..section.to_message()? };
        let stated = write_scope(file, section, &mut campaign.performances, &mut campaign.show);
        request.campaigns.push(v1::StatedCampaign { campaign: Some(campaign), stated: Some(stated) });
    }
    for section in &file.ballots {
        request.ballots.push(write_ballot(file, section)?);
    }
    Ok(request)
}

/// The dates of each group of the request.
pub(super) fn list_groups(file: &SaleFile) -> impl Iterator<Item = &[Section]> {
    file.performances.chunk_by(Section::shares_terms_with)
}

fn write_group(file: &SaleFile, dates: &[Section]) -> Result<DateGroup, Failure> {
    let section = &dates[0];
    let relative_times = section.list_relative_times(&file.zone);
    let mut terms = Performance { start_time: None, relative_times, ..section.to_message()? };
    for (index, phase) in terms.phases.iter_mut().enumerate() {
        phase.waiting_room =
            section.read_text(&find_room_key(section, index)).map(name_room).unwrap_or_default();
    }
    let mut stated = section.list_stated();
    stated.paths.retain(|path| path != "start_time");
    let write_date = |date: &Section| StatedDate {
        id: date.id.clone(),
        is_id_derived: date.is_id_derived,
        start_time: date.start.map(|start| Timestamp {
            seconds: start.as_second(),
            nanos: start.subsec_millisecond() * 1_000_000,
        }),
        etag: String::new(),
    };
    Ok(DateGroup {
        terms: Some(terms),
        stated: Some(stated),
        dates: dates.iter().map(write_date).collect(),
        waiting_room: section.read_text(WAITING_ROOM).filter(|_| !section.has_field("phases")).map(name_room),
        original: String::new(),
    })
}

/// The path of the key that decides the room of a phase. A phase's own key overrides that of its performance.
pub(super) fn find_room_key(section: &Section, phase: usize) -> String {
    let own = format!("phases[{phase}].{WAITING_ROOM}");
    if section.has_field(&own) { own } else { WAITING_ROOM.to_owned() }
}

fn name_room(typed: &str) -> String {
    match typed.trim() {
        "" => String::new(),
        id => of_waiting_room(id.strip_prefix(WAITING_ROOMS).unwrap_or(id)),
    }
}

/// Turns typed ids into names, and returns the section's mask. The id of the file's show moves to `show`.
fn write_scope(
    file: &SaleFile,
    section: &Section,
    performances: &mut Vec<String>,
    show: &mut String,
) -> FieldMask {
    let mut stated = section.list_stated();
    if !show.is_empty() {
        *show = of_show(show.strip_prefix(SHOWS).unwrap_or(show));
    }
    if let Some(own) = take_own_show(file, performances) {
        *show = of_show(&own.id);
        // An empty list would mean all performances.
        stated.paths.retain(|path| path != SHOW && (path != PERFORMANCES || !performances.is_empty()));
        stated.paths.push(SHOW.to_owned());
    }
    name_performances(performances);
    stated
}

/// A ballot has no `show`. There, the id of the file's show stands for the file's dates, which are its default.
fn write_ballot(file: &SaleFile, section: &Section) -> Result<v1::StatedBallot, Failure> {
    let mut ballot = v1::Ballot { name: of_ballot(&section.id), ..section.to_message()? };
    let mut stated = section.list_stated();
    if take_own_show(file, &mut ballot.performances).is_some() {
        if ballot.performances.is_empty() {
            stated.paths.retain(|path| path != PERFORMANCES);
        } else {
            ballot.performances.extend(file.performances.iter().map(|date| date.id.clone()));
        }
    }
    name_performances(&mut ballot.performances);
    Ok(v1::StatedBallot { ballot: Some(ballot), stated: Some(stated) })
}

/// Removes the file's show from a list of ids, and returns it if it was there. A performance wins over a show with the
/// same id, as on the command line.
fn take_own_show<'f>(file: &'f SaleFile, typed: &mut Vec<String>) -> Option<&'f Section> {
    let (show, count) = (file.show.as_ref()?, typed.len());
    let is_also_a_date = file.performances.iter().any(|date| date.id == show.id);
    typed.retain(|id| id.strip_prefix(SHOWS) != Some(&show.id) && (is_also_a_date || *id != show.id));
    (typed.len() < count).then_some(show)
}

fn name_performances(typed: &mut Vec<String>) {
    let mut seen = HashSet::new();
    typed.retain_mut(|id| {
        *id = of_performance(id.strip_prefix("performances/").unwrap_or(id));
        seen.insert(id.clone())
    });
}

/// The sections of a file by their places in its request.
pub(super) struct Origins<'f> {
    file: &'f SaleFile,
    groups: Vec<&'f [Section]>,
}

impl<'f> Origins<'f> {
    pub(super) fn new(file: &'f SaleFile) -> Self {
        Self { file, groups: list_groups(file).collect() }
    }

    /// The sections at a place such as `groups[0].dates[2]`: several for a group, and none for the whole request.
    pub(super) fn find(&self, origin: &str) -> &'f [Section] {
        let (list, indexes) = split_origin(origin);
        let sections: &[Section] = match list {
            "venue" => return std::slice::from_ref(&self.file.venue),
            SHOW => return self.file.show.as_slice(),
            "groups" => match indexes[..] {
                [group] => return self.groups.get(group).copied().unwrap_or_default(),
                [group, _] => self.groups.get(group).copied().unwrap_or_default(),
                _ => &[],
            },
            "rooms" => &self.file.waiting_rooms,
            "code_sets" => &self.file.code_sets,
            "campaigns" => &self.file.campaigns,
            "ballots" => &self.file.ballots,
            _ => &[],
        };
        indexes.last().and_then(|index| sections.get(*index..=*index)).unwrap_or_default()
    }
}

/// The first name of a path such as `groups[0].dates[2]`, and all its indexes.
pub(super) fn split_origin(origin: &str) -> (&str, Vec<usize>) {
    let mut parts = origin.split(['[', ']']);
    (parts.next().unwrap_or_default(), parts.filter_map(|part| part.parse().ok()).collect())
}

#[cfg(test)]
#[path = "request_tests.rs"]
mod tests;
