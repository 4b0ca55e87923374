//! Asks a person whether the new dates of a file are moves of the dates that it has dropped.

use std::collections::{HashMap, HashSet};

use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::{ApplyShowRequest, Finding};

use super::request::{Origins, split_origin};
use crate::confirm::ask;
use crate::failure::Failure;
use crate::names::id_of;
use crate::sale_file::{SaleFile, Section, write_line};

/// The id of the existing date that a date stands for, by its group and its position there.
pub(super) type Moves = HashMap<Vec<usize>, String>;

/// The item of `dates` that gives the start of `section` to the performance with this name.
pub(super) fn write_move(file: &SaleFile, section: &Section, name: &str) -> String {
    let start =
        section.start.map(|start| file.zone.to_datetime(start).strftime("%Y-%m-%d %H:%M").to_string());
    format!("{{ id = \"{}\", start_time = {} }}", id_of(name), start.as_deref().unwrap_or("…"))
}

/// Returns the moves that the person accepts, which are all or none.
pub(super) fn offer_moves(file: &SaleFile, violations: &[Finding]) -> Result<Moves, Failure> {
    let Some(pairs) = pair_dates(file, violations) else { return Ok(Moves::new()) };
    eprintln!(
        "The file has new dates, and lacks dates that are on sale. These lines would move them instead:"
    );
    for (_, section, name) in &pairs {
        eprintln!("  {}", write_line(&write_move(file, section, name)));
    }
    if !ask("Move these dates? Then also write the lines into the file.")? {
        return Ok(Moves::new());
    }
    Ok(pairs.into_iter().map(|(finding, _, name)| (split_origin(&finding.origin).1, id_of(name))).collect())
}

/// Pairs each new date with the nearest dropped one that is left. None unless that would mend every violation.
fn pair_dates<'p>(
    file: &'p SaleFile,
    violations: &'p [Finding],
) -> Option<Vec<(&'p Finding, &'p Section, &'p String)>> {
    let (origins, mut taken, mut pairs) = (Origins::new(file), HashSet::new(), Vec::new());
    for finding in violations {
        let section = origins.find(&finding.origin).first()?;
        // A date with an id of its own is not the one with another id.
        if finding.kind() != Kind::DateOmitted || !section.is_id_derived {
            return None;
        }
        // Further new dates are simply new once each dropped one has moved.
        pairs.extend(
            finding.related.iter().find(|name| taken.insert(*name)).map(|name| (finding, section, name)),
        );
    }
    (!pairs.is_empty()).then_some(pairs)
}

pub(super) fn put_moves(request: &mut ApplyShowRequest, moves: &Moves) {
    for (place, id) in moves {
        if let [group, date] = place[..]
            && let Some(date) = request.groups.get_mut(group).and_then(|group| group.dates.get_mut(date))
        {
            (date.id, date.is_id_derived) = (id.clone(), false);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_dropped_date_moves_once_and_only_if_nothing_else_is_wrong() {
        let text = "venue = { id = 'hall', time_zone = 'UTC' }
            performances = { id = 'a', dates = [2099-05-01 20:00, 2099-05-02 20:00, 2099-05-03 20:00] }";
        let file = SaleFile::parse("sale.toml", text, None).unwrap();
        let mut violations = Vec::from_iter((0..3).map(|date| Finding {
            kind: Kind::DateOmitted.into(),
            origin: format!("groups[0].dates[{date}]"),
            related: vec!["performances/x".into(), "performances/y".into()],
            ..Finding::default()
        }));
        let pairs = pair_dates(&file, &violations).unwrap();
        assert_eq!(
            Vec::from_iter(pairs.iter().map(|(_, section, name)| write_move(&file, section, name))),
            [
                "{ id = \"x\", start_time = 2099-05-01 20:00 }",
                "{ id = \"y\", start_time = 2099-05-02 20:00 }"
            ]
        );
        violations[2].kind = Kind::HallTaken.into();
        assert!(pair_dates(&file, &violations).is_none());
    }
}
