//! Commands that wait for the grade of a buyer, the redemption of an access code, or the check of a payer's mailbox.
//!
//! ```text
//!  hold by ann ── her grade is looked up ──┐
//!  hold by ben ── his grade is known ──────┴─► shard, in the order sent
//! ```
//!
//! The look-ups run side by side. Payments, refunds and releases wait only if they need a look-up themselves:
//! they may overtake holds anyway.

use std::collections::VecDeque;

use earlybird_core::sale::shard::ShareClaim;
use tokio::time::Instant;

use super::RouteIndex;
use super::Session;
use crate::api::code_reservation::PendingReservation;
use crate::api::errors::Problem;
use crate::api::grade::FoundGrade;
use crate::api::request::CheckedRequest;

#[derive(Default)]
pub(super) struct FoundFacts {
    /// None if the command needed no look-up of its grade.
    pub(super) grade: Option<FoundGrade>,
    pub(super) claim: Option<ShareClaim>,
}

pub(super) struct CommandAwaitingGrade {
    pub(super) slot: u32,
    pub(super) checked: CheckedRequest,
    pub(super) expires_at: Instant,
    /// Whether it waits only for those before it.
    pub(super) is_ready: bool,
}

/// The commands of a route from the first whose buyer's grade is being looked up, in the order sent.
#[derive(Default)]
pub(super) struct AwaitingGrade(VecDeque<CommandAwaitingGrade>);

impl AwaitingGrade {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn push(&mut self, command: CommandAwaitingGrade) {
        self.0.push_back(command);
    }

    fn set_grade(&mut self, slot: u32, grade: Option<FoundGrade>) -> Option<Box<PendingReservation>> {
        let command = self.0.iter_mut().find(|command| command.slot == slot)?;
        command.is_ready = true;
        grade?.complete_request(&mut command.checked)
    }

    fn remove(&mut self, slot: u32) {
        self.0.retain(|command| command.slot != slot);
    }

    fn pop_ready(&mut self) -> Option<CommandAwaitingGrade> {
        self.0.pop_front_if(|command| command.is_ready)
    }
}

impl Session {
    /// Submits the commands that waited for this look-up alone.
    pub(super) fn end_grade_lookup(
        &mut self,
        index: RouteIndex,
        slot: u32,
        found: Result<FoundFacts, Problem>,
    ) {
        let Some(route) = self.routes.get_mut(index) else { return };
        match found {
            Ok(FoundFacts { grade, claim }) => {
                let ended = match self.in_flight.get_mut(slot) {
                    Some(command) => {
                        std::mem::replace(&mut command.claim, claim.map(Box::new)).map(|earlier| *earlier)
                    }
                    None => claim,
                };
                ended.iter().for_each(ShareClaim::end);
                // A command that a closed shard has refused is looked up again, and still has the reservation of then.
                if let Some(reservation) = route.awaiting_grade.set_grade(slot, grade)
                    && let Some(command) = self.in_flight.get_mut(slot)
                    && let Some(earlier) = command.reservation.replace(reservation)
                {
                    self.api.settle_reservation(&earlier);
                }
            }
            Err(problem) => {
                route.awaiting_grade.remove(slot);
                self.send_result(slot, Err(problem));
            }
        }
        while let Some(command) =
            self.routes.get_mut(index).and_then(|route| route.awaiting_grade.pop_ready())
        {
            self.batch_complete_command(index, command.slot, command.checked, command.expires_at);
        }
        self.submit_batch(index);
    }
}
