//! Allotments as terms define them: seats that the public cannot hold until they are released.

use earlybird_text::names::find_name;
use prost::Message;
use serde::Serialize;

use crate::{BallotTurn, Grade, InvalidSetup, Layout, SeatIndex, Timestamp};

/// The most allotments of one performance, released ones included.
pub const ALLOTMENTS_MAX: usize = 32;

/// Seats that are set aside for a fan club, a partner or the house.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct Allotment {
    /// Unique within the performance.
    #[prost(string, tag = "1")]
    pub id: String,
    #[prost(string, tag = "2")]
    pub display_name: String,
    /// The seats as pairs of numbers: how many seats to skip, and how many follow. The first 2,000 standing places take one pair.
    #[prost(uint32, repeated, tag = "3")]
    pub runs: Vec<u32>,
    /// The grades that may hold its seats.
    #[prost(string, repeated, tag = "4")]
    pub grades: Vec<String>,
    /// When its sale opens; none opens it with the first phase.
    #[prost(uint64, optional, tag = "5")]
    pub opens_at_ms: Option<u64>,
    /// When its seats go to the public; none leaves that to an administrator.
    #[prost(uint64, optional, tag = "6")]
    pub release_at_ms: Option<u64>,
}

/// How a hold was made, if not in the public sale or with a reservation of an access code.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct HoldOrigin {
    /// The id of the allotment that its seats came from; empty for public seats.
    #[prost(string, tag = "1")]
    pub allotment: String,
    /// Whether the box office made it, so that the buyer's limits do not apply.
    #[prost(bool, tag = "2")]
    pub is_box_office: bool,
    /// The reservation under which its seats count towards an access code. From format 10 on.
    #[prost(fixed64, optional, tag = "3")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub code_reservation: Option<u64>,
    /// Set for a long hold of the box office: the deadline that was asked for. From format 10 on.
    #[prost(uint64, optional, tag = "4")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub long_until_ms: Option<u64>,
    /// Set for the long hold of a ballot's winner. From format 10 on.
    #[prost(message, optional, boxed, tag = "5")]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ballot: Option<Box<BallotTurn>>,
}

impl Allotment {
    /// An allotment of these seats, in any order, without grades or times.
    #[must_use]
    pub fn new(id: &str, seats: impl IntoIterator<Item = SeatIndex>) -> Self {
        let mut seats: Vec<u32> = seats.into_iter().map(|seat| seat.0).collect();
        seats.sort_unstable();
        seats.dedup();
        let (mut runs, mut end) = (Vec::new(), 0_u32);
        for run in seats.chunk_by(|seat, next| seat + 1 == *next) {
            runs.extend([run[0] - end, run.len() as u32]);
            end = run[0].saturating_add(run.len() as u32);
        }
        Self { id: id.to_owned(), runs, ..Self::default() }
    }

    /// Its seats, ascending.
    pub fn seats(&self) -> impl Iterator<Item = SeatIndex> {
        let mut end = 0_u32;
        self.runs.as_chunks::<2>().0.iter().flat_map(move |run| {
            let start = end.saturating_add(run[0]);
            end = start.saturating_add(run[1]);
            (start..end).map(SeatIndex)
        })
    }

    /// The number of its seats.
    #[must_use]
    pub fn capacity(&self) -> u32 {
        self.runs.as_chunks::<2>().0.iter().map(|run| run[1]).fold(0, u32::saturating_add)
    }

    #[must_use]
    pub fn release_at(&self) -> Option<Timestamp> {
        self.release_at_ms.map(Timestamp)
    }

    /// Whether a buyer of this grade may hold its seats. Every spelling of a grade counts, as in a presale.
    #[must_use]
    pub fn admits(&self, grade: Option<&Grade>) -> bool {
        grade.is_some_and(|grade| find_name(&self.grades, &grade.0).is_some())
    }
}

/// Checks that ids differ, that all seats exist, and that no seat is in two allotments (I15).
pub(crate) fn check_allotments(allotments: &[Allotment], layout: &Layout) -> Result<(), InvalidSetup> {
    let fault = |what: String| Err(InvalidSetup(what.into()));
    if allotments.len() > ALLOTMENTS_MAX {
        return fault(format!("there are more than {ALLOTMENTS_MAX} allotments"));
    }
    let mut is_allotted = vec![false; if allotments.is_empty() { 0 } else { layout.capacity() }];
    for (index, allotment) in allotments.iter().enumerate() {
        let id = &allotment.id;
        if id.is_empty() || allotments[..index].iter().any(|other| other.id == *id) {
            return fault(format!("allotment {index} has no id of its own"));
        }
        for seat in allotment.seats() {
            match is_allotted.get_mut(seat.as_usize()) {
                Some(is_allotted @ false) => *is_allotted = true,
                _ => return fault(format!("seat {seat} of allotment {id} does not exist, or is in another")),
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{layout, seats};

    #[test]
    fn seats_are_stored_as_runs() {
        let allotment = Allotment::new("club", seats(&[9, 2, 3, 4, 0]));
        assert_eq!(allotment.runs, [0, 1, 1, 3, 4, 1]);
        assert_eq!(allotment.seats().collect::<Vec<_>>(), seats(&[0, 2, 3, 4, 9]).into_vec());
        assert_eq!(allotment.capacity(), 5);
        assert!(Allotment::new("club", (400..50_400).map(SeatIndex)).encoded_len() < 16);
    }

    #[test]
    fn shared_seats_shared_ids_and_unknown_seats_are_refused() {
        let check = |id, seat| {
            let all = [Allotment::new("club", seats(&[0, 1])), Allotment::new(id, seats(&[seat]))];
            check_allotments(&all, &layout(&[&[10]])).is_ok()
        };
        assert!(check("house", 2));
        assert_eq!([check("house", 1), check("club", 2), check("house", 10), check("", 2)], [false; 4]);
    }
}
