//! Buyers who wait for seats together, from `docs/api/waitlists.md`.

use earlybird_proto::{Reason, v1};

use super::SaleModel;
use super::apply::Applied;
use super::rules::Judge;

impl SaleModel {
    /// The buyer's wishes, by category, each with its position.
    pub(crate) fn show_groups(&self, buyer: &str) -> Vec<v1::WaitlistEntry> {
        let show = |category: &String| {
            let index = self.find_group(buyer, category)?;
            let own = &self.groups[index];
            let ahead = self.groups[..index]
                .iter()
                .filter(|other| (&other.category, other.count) == (category, own.count));
            Some(v1::WaitlistEntry { position: ahead.count() as u32 + 1, ..own.clone() })
        };
        self.hall.venue.categories.iter().filter_map(show).collect()
    }

    pub(crate) fn find_group(&self, buyer: &str, category: &str) -> Option<usize> {
        self.groups.iter().position(|group| group.buyer_id == buyer && group.category == category)
    }

    pub(super) fn leave_group(&mut self, buyer: &str, category: &str, count: u32) -> Applied {
        let index = self.find_group(buyer, category).filter(|index| self.groups[*index].count == count);
        self.groups.remove(index.ok_or_else(|| format!("I6: {buyer} does not wait for {count} seats"))?);
        Ok(())
    }

    pub(crate) fn may_have(&self, buyer: &str, count: u32) -> bool {
        let limits = &self.terms.limits;
        count <= limits.seats_per_hold_max()
            && self.count_seats_of(buyer) + count <= limits.seats_per_buyer_max()
    }

    /// The free public seats of a category that are side by side, or in one standing area.
    pub(crate) fn list_free_runs(&self, category: &str, is_kept: impl Fn(u32) -> bool) -> Vec<Vec<u32>> {
        self.list_runs(category, |seat| {
            self.is_free(seat) && self.allotment_of(seat).is_empty() && !is_kept(seat)
        })
    }

    fn list_runs(&self, category: &str, is_open: impl Fn(u32) -> bool) -> Vec<Vec<u32>> {
        let suits =
            |seat: &&v1::Seat| seat.category == category && !seat.wheelchair && seat.companion_of.is_none();
        let open: Vec<&v1::Seat> =
            self.hall.seats.iter().filter(suits).filter(|seat| is_open(seat.seat)).collect();
        open.chunk_by(|one, next| {
            (one.standing || one.seat + 1 == next.seat) && one.row == next.row && one.zone == next.zone
        })
        .map(|run| run.iter().map(|seat| seat.seat).collect())
        .collect()
    }
}

impl Judge<'_> {
    pub(super) fn judge_group(&mut self, sent: &v1::JoinWaitlistRequest) {
        let (model, limits, buyer) = (self.model, &self.model.terms.limits, &*sent.buyer_id);
        let fits = |runs: Vec<Vec<u32>>| runs.iter().any(|run| run.len() >= sent.count as usize);
        self.limit("seats_per_hold_max", sent.count as usize, limits.seats_per_hold_max());
        self.object_if(model.find_group(buyer, &sent.category).is_some(), Reason::AlreadyWaiting);
        let is_free =
            model.may_have(buyer, sent.count) && fits(model.list_free_runs(&sent.category, |_| false));
        self.object_if(is_free, Reason::SeatFree);
        self.object_if(!fits(model.list_runs(&sent.category, |_| true)), Reason::NotEnoughSeats);
        self.check_pace(buyer, &[]);
    }
}
