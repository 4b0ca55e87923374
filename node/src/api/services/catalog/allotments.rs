//! The allotments of a performance.

use earlybird_engine::{ALLOTMENTS_MAX, Allotment, Layout, SeatIndex, Timestamp};
use earlybird_proto::v1;

use crate::api::auth::Caller;
use crate::api::wire::names;
use crate::api::wire::time::{parse_time, wire_time};
use crate::api::wire::validate::{self, GRADE_BYTES_MAX};
use crate::api::wire::violations::Violations;

const GRADES_MAX: usize = 100;

/// Checks the allotments. The result may be used only if `wrong` stays empty.
pub(super) fn check_allotments(
    wire: &[v1::Allotment],
    layout: &Layout,
    wrong: &mut Violations,
) -> Vec<Allotment> {
    if wire.len() > ALLOTMENTS_MAX {
        wrong.add(
            "performance.allotments",
            format!("has {} entries; the limit is {ALLOTMENTS_MAX}", wire.len()),
        );
        return Vec::new();
    }
    // For each seat, the index of the allotment that named it first.
    let mut owners: Vec<Option<u8>> = vec![None; if wire.is_empty() { 0 } else { layout.capacity() }];
    let check = |(index, given): (usize, &v1::Allotment)| {
        let path = format!("performance.allotments[{index}]");
        if !names::is_id(&given.id) {
            let what = "must have 1 to 63 of a-z, 0-9 and -, start with a letter and not end in -";
            wrong.add(format!("{path}.id"), what);
        } else if wire[..index].iter().any(|other| other.id == given.id) {
            wrong.add(format!("{path}.id"), format!("{:?} is named twice", given.id));
        }
        if !given.display_name.is_empty()
            && validate::display_name("display_name", &given.display_name).is_err()
        {
            wrong.add(
                format!("{path}.display_name"),
                "must have at most 200 characters and no control characters",
            );
        }
        let seats = wrong.check_value(format!("{path}.seats"), claim_seats(wire, index, &mut owners));
        let mut check_time = |field: &str, time: Option<&prost_types::Timestamp>| {
            Some(wrong.check_value(format!("{path}.{field}"), parse_time(time?))?.0)
        };
        let opens_at_ms = check_time("open_time", given.open_time.as_ref());
        let release_at_ms = check_time("release_time", given.release_time.as_ref());
        if opens_at_ms.zip(release_at_ms).is_some_and(|(opens, release)| release <= opens) {
            wrong.add(format!("{path}.release_time"), "must be after open_time");
        }
        Allotment {
            display_name: given.display_name.clone(),
            grades: check_grades(&path, &given.grades, wrong),
            opens_at_ms,
            release_at_ms,
            ..Allotment::new(&given.id, seats.unwrap_or_default().iter().copied().map(SeatIndex))
        }
    };
    wire.iter().enumerate().map(check).collect()
}

/// Marks the seats of the allotment at `index` in `owners`, up to the first seat that is wrong.
fn claim_seats<'w>(
    wire: &'w [v1::Allotment],
    index: usize,
    owners: &mut [Option<u8>],
) -> Result<&'w [u32], String> {
    let seats = &wire[index].seats;
    for seat in seats {
        let owner = owners.get_mut(*seat as usize).ok_or_else(|| format!("there is no seat {seat}"))?;
        match owner.replace(index as u8).map(usize::from) {
            None => {}
            Some(other) if other == index => return Err(format!("seat {seat} is named twice")),
            Some(other) => return Err(format!("seat {seat} is also in allotments[{other}]")),
        }
    }
    if seats.is_empty() { Err("must name a seat".to_owned()) } else { Ok(seats) }
}

fn check_grades(path: &str, wire: &[String], wrong: &mut Violations) -> Vec<String> {
    if wire.len() > GRADES_MAX {
        wrong.add(format!("{path}.grades"), format!("has {} entries; the limit is {GRADES_MAX}", wire.len()));
        return Vec::new();
    }
    for (index, name) in wire.iter().enumerate() {
        if name.is_empty() || validate::grade_form(name).is_err() {
            let what = format!("must have 1 to {GRADE_BYTES_MAX} bytes and no control characters");
            wrong.add(format!("{path}.grades[{index}]"), what);
        }
    }
    wire.iter().map(|name| name.to_ascii_lowercase()).collect()
}

pub(super) fn wire_allotment(allotment: &Allotment) -> v1::Allotment {
    v1::Allotment {
        id: allotment.id.clone(),
        display_name: allotment.display_name.clone(),
        seats: allotment.seats().map(|seat| seat.0).collect(),
        grades: allotment.grades.clone(),
        open_time: allotment.opens_at_ms.map(Timestamp).map(wire_time),
        release_time: allotment.release_at().map(wire_time),
    }
}

/// Removes the grades of allotments from the reply to a buyer, who finds usable seats with `ListAllotments`. The seats
/// stay only with a release time, so that a map can say when they go on sale.
pub(super) fn hide_from_buyers(performances: &mut [v1::Performance], caller: &Caller) {
    if caller.buyer().is_some() {
        for allotment in performances.iter_mut().flat_map(|performance| &mut performance.allotments) {
            allotment.grades.clear();
            if allotment.release_time.is_none() {
                allotment.seats.clear();
            }
        }
    }
}
