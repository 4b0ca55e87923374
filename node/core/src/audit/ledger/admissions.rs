//! Admissions by waiting rooms (I20).

use earlybird_engine::{AdmissionView, BuyerId, Form, Settings, Timestamp};
use hashbrown::HashMap;

use super::Ledger;
use crate::audit::findings::Findings;
use crate::audit::rule::Rule;

#[derive(Debug, Default)]
pub(super) struct AdmissionBook {
    /// The last admission of each buyer.
    latest: HashMap<BuyerId, AdmissionTerm>,
}

#[derive(Debug)]
struct AdmissionTerm {
    room: Box<str>,
    /// Its time stands still until then, which is in the future after a postponement.
    runs_from: Timestamp,
    deadline: Timestamp,
}

impl Ledger {
    /// Gives all admissions the time back that they have lost in the pause that ends.
    pub(super) fn prolong_admissions(&mut self, paused_at: Timestamp) {
        for admission in self.admissions.latest.values_mut() {
            let since = if self.form >= Form::V10 { paused_at.max(admission.runs_from) } else { paused_at };
            let lost = self.at.since(since);
            (admission.runs_from, admission.deadline) =
                (admission.runs_from.plus(lost), admission.deadline.plus(lost));
        }
    }

    /// Lets the admissions of a sale that `new` terms put off wait for its opening. Call it while the old terms hold.
    pub(super) fn postpone_admissions(&mut self, new: &Settings) {
        if self.form < Form::V10 {
            return;
        }
        let time = self.pause.as_ref().map_or(self.at, |pause| pause.since);
        let room_on_sale = self.open_room().map(str::to_owned);
        for admission in self.admissions.latest.values_mut().filter(|admission| time < admission.deadline) {
            let next_phase =
                new.phases_of_room(&admission.room).find(|phase| self.true_time < phase.closes_at);
            let opening =
                next_phase.map(|phase| phase.opens_at).filter(|opens_at| self.true_time < *opens_at);
            let is_put_off = opening.is_some() && room_on_sale.as_deref() == Some(&*admission.room);
            if is_put_off || time < admission.runs_from {
                let remaining = admission.deadline.since(time.max(admission.runs_from));
                admission.runs_from = opening.map_or(time, |opening| opening.max(time));
                admission.deadline = admission.runs_from.plus(remaining);
            }
        }
    }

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
        self.admissions
            .latest
            .insert(buyer.clone(), AdmissionTerm { room: room.into(), runs_from: self.at, deadline });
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
        let (buyer, AdmissionTerm { room, deadline, .. }) = self.admissions.latest.get_key_value(buyer)?;
        Some(AdmissionView { buyer, room, deadline: *deadline })
    }

    /// Whether an admission with this deadline is valid after the current entry. Its time stands still in a pause.
    pub(in crate::audit) fn is_admission_valid(&self, deadline: Timestamp) -> bool {
        !self.cancelled && self.pause.as_ref().map_or(self.at, |pause| pause.since) < deadline
    }

    pub(in crate::audit) fn count_valid_admissions(&self) -> usize {
        self.admissions
            .latest
            .values()
            .filter(|admission| self.is_admission_valid(admission.deadline))
            .count()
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
