//! Admissions by waiting rooms (I20).

use earlybird_engine::{AdmissionView, BuyerId, Millis, Timestamp};
use hashbrown::HashMap;

use super::Ledger;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct AdmissionBook {
    /// The room and the deadline of each buyer's last admission.
    latest: HashMap<BuyerId, (Box<str>, Timestamp)>,
}

impl AdmissionBook {
    /// Adds the length of a pause to all admissions.
    pub(super) fn prolong(&mut self, pause: Millis) {
        self.latest.values_mut().for_each(|(_, deadline)| *deadline = deadline.plus(pause));
    }
}

impl Ledger {
    pub(super) fn admit_buyer(
        &mut self,
        buyer: &BuyerId,
        room: &str,
        deadline: Timestamp,
        findings: &mut Findings,
    ) {
        let is_on_sale = !self.cancelled && self.pause.is_none() && self.open_room() == Some(room);
        findings.require(Rule::Admissions, is_on_sale, || {
            format!("{} is admitted while no phase with room {room} is on sale", buyer.0)
        });
        findings.require(Rule::Admissions, !self.is_admitted(buyer, room), || {
            format!("{} is admitted again before the deadline", buyer.0)
        });
        self.admissions.latest.insert(buyer.clone(), (room.into(), deadline));
    }

    /// Checks a buyer who holds seats or joins a waitlist.
    pub(super) fn require_admission(&self, buyer: &BuyerId, findings: &mut Findings) {
        let barring = self.open_room().filter(|room| !self.is_admitted(buyer, room));
        findings.require(Rule::Admissions, barring.is_none(), || {
            format!("{} has no valid admission by room {}", buyer.0, barring.unwrap_or_default())
        });
    }

    /// A buyer's last admission, valid or not.
    pub(in crate::audit) fn admission_of(&self, buyer: &BuyerId) -> Option<AdmissionView<'_>> {
        let (buyer, (room, deadline)) = self.admissions.latest.get_key_value(buyer)?;
        Some(AdmissionView { buyer, room, deadline: *deadline })
    }

    /// Whether an admission with this deadline is valid after the current entry. Its time stands still in a pause.
    pub(in crate::audit) fn is_admission_valid(&self, deadline: Timestamp) -> bool {
        !self.cancelled && self.pause.as_ref().map_or(self.at, |pause| pause.since) < deadline
    }

    pub(in crate::audit) fn count_valid_admissions(&self) -> usize {
        self.admissions.latest.values().filter(|(_, deadline)| self.is_admission_valid(*deadline)).count()
    }

    fn is_admitted(&self, buyer: &BuyerId, room: &str) -> bool {
        self.admission_of(buyer)
            .is_some_and(|last| last.room == room && self.is_admission_valid(last.deadline))
    }

    /// The room of the phase that is open at the time of the current entry.
    fn open_room(&self) -> Option<&str> {
        let rooms = &self.settings.extension.as_ref()?.waiting_rooms;
        let mut phases = (0..).zip(&self.settings.phases);
        let (position, _) =
            phases.find(|(_, phase)| (phase.opens_at..phase.closes_at).contains(&self.true_time))?;
        rooms.get(&position).map(String::as_str)
    }
}
