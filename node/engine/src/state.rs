//! The state of one performance. It changes by [`crate::evolve`] alone, but for the names of buyers who are erased.

pub(crate) mod admissions;
mod allotments;
mod ballots;
pub(crate) mod buyers;
mod door;
pub(crate) mod free_map;
pub(crate) mod groups;
mod handovers;
pub(crate) mod holds;
mod key_index;
mod line_entries;
pub(crate) mod orders;
mod paged_list;
pub(crate) mod requests;
pub(crate) mod seats;
mod shareable;
mod slab;
pub(crate) mod slots;
mod standing_bits;
pub(crate) mod tags;
pub(crate) mod track_records;
pub(crate) mod waiting;
pub(crate) mod waitlist;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use admissions::Admissions;
use buyers::Buyers;
use door::Door;
use groups::Groups;
use handovers::Handovers;
use holds::Holds;
use orders::Orders;
use requests::Requests;
use seats::{Claim, SeatTable};
use slots::BuyerSlot;
use tags::Tags;
use track_records::TrackRecords;
use waiting::Waitlists;

pub use orders::RefundState;
pub use seats::{Counts, SeatStatus};

use crate::{
    BallotLock, BuyerId, Form, Grade, HoldId, Layout, OrderId, RefundId, Rejection, SalePhase, SeatIndex,
    Sequence, Settings, Terms, TermsInForce, Timestamp,
};

/// Everything that is known of one performance.
///
/// Two states are equal when their canonical forms are: see [`crate::Snapshot`].
#[derive(Clone, Debug)]
pub struct State {
    pub(crate) layout: Arc<Layout>,
    pub(crate) terms_in_force: TermsInForce,
    /// The form of the last entry, whose rules [`crate::evolve`] follows.
    pub(crate) form: Form,
    /// The start until the terms are changed. It is in the catalogue, and not in the journal.
    first_start: Option<Timestamp>,
    pub(crate) sequence: Sequence,
    pub(crate) seats: SeatTable,
    pub(crate) holds: Holds,
    pub(crate) buyers: Buyers,
    pub(crate) orders: Orders,
    pub(crate) waitlists: Waitlists,
    /// From format 10 on.
    pub(crate) groups: Groups,
    /// From format 10 on.
    pub(crate) handovers: Option<Arc<Handovers>>,
    pub(crate) requests: Requests,
    pub(crate) track_records: TrackRecords,
    /// When the performance was cancelled, if it was.
    pub(crate) cancelled_at: Option<Timestamp>,
    pub(crate) is_deleted: bool,
    pub(crate) pause: Option<SalePause>,
    /// The last hold that was made before a pause ended: those up to it that live have lived through one. From form 6 on.
    pub(crate) last_paused_hold: HoldId,
    /// The terms as they were changed last; none while those of the creation hold.
    pub(crate) terms: Option<Arc<Terms>>,
    /// Whether free seats may have eligible waiters, because the sale was over when the seats came back. From format 9 on.
    pub(crate) has_withheld_offers: bool,
    /// When allotments of the terms were released, in milliseconds, by id. From format 9 on.
    pub(crate) released_allotments: BTreeMap<String, u64>,
    /// Oldest first. From format 10 on.
    pub(crate) ballot_locks: Vec<BallotLock>,
    /// From format 9 on.
    pub(crate) door: Door,
    /// From format 9 on.
    pub(crate) admissions: Admissions,
}

/// An interruption of the sale: nobody can hold seats or join a waitlist.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalePause {
    /// Why, in words for buyers; may be empty.
    pub reason: Box<str>,
    pub since: Timestamp,
    /// Whether the time of holds stands still: no deadline comes before the sale is resumed.
    pub holds_wait: bool,
}

impl State {
    /// A performance on which nothing has happened yet: all seats are free.
    ///
    /// # Panics
    /// If the layout or the settings are invalid: call [`Layout::check`] and [`Settings::check`] where they come in.
    #[must_use]
    pub fn new(layout: Arc<Layout>, settings: Arc<Settings>) -> Self {
        Self::with_seed(layout, settings, 0)
    }

    /// Like [`State::new`], with the seed of its hash tables. A server draws it at random, so that clients cannot choose
    /// names and request ids that collide. It never shows: states of different seeds are equal.
    ///
    /// # Panics
    /// Like [`State::new`].
    #[must_use]
    pub fn with_seed(layout: Arc<Layout>, settings: Arc<Settings>, seed: u64) -> Self {
        Self::with_history(layout, settings, seed, Sequence(0), 0)
    }

    /// Never gives out the next so many hold numbers: a run before this one may have acknowledged holds with them, and lost
    /// them since nobody waited for the journal. What a buyer was told of such a hold stays not found, and never comes to
    /// mean another hold.
    pub fn skip_hold_numbers(&mut self, numbers: u64) {
        self.holds.burn(numbers);
    }

    /// Gives no new hold a number before this one: a database that was restored from a backup has forgotten numbers that the
    /// payment provider knows.
    pub fn number_holds_from(&mut self, first: HoldId) {
        self.holds.burn_before(first);
    }

    /// Gives no new order a number before this one, for the same reason.
    pub fn number_orders_from(&mut self, first: OrderId) {
        self.orders.burn_before(first);
    }

    /// The same for refunds: services of the business know them by their numbers.
    pub fn number_refunds_from(&mut self, first: RefundId) {
        self.orders.burn_refunds_before(first);
    }

    /// The number of the next order.
    pub(crate) fn next_order(&self) -> OrderId {
        self.orders.next_id()
    }

    /// The number of the next refund.
    pub(crate) fn next_refund(&self) -> RefundId {
        self.orders.next_refund_id()
    }

    /// The form of the last entry.
    #[must_use]
    pub fn form(&self) -> Form {
        self.form
    }

    /// Sets the start that the performance was created with. Decisions need it, and `evolve` does not.
    pub fn set_first_start(&mut self, start: Option<Timestamp>) {
        self.first_start = start;
    }

    /// When the performance starts, if it has a time.
    #[must_use]
    pub fn start_time(&self) -> Option<Timestamp> {
        self.terms().map_or(self.first_start, |terms| terms.start_time)
    }

    /// How many holds were accepted ever, offers among them: their numbers go up to this one.
    #[must_use]
    pub fn holds_accepted(&self) -> u64 {
        self.holds.accepted()
    }

    /// A copy. Whatever is large is shared until one of the two changes it, as after the fork of a process, so this takes less
    /// than a millisecond.
    #[must_use]
    pub fn fork(&mut self) -> Self {
        self.holds.share();
        self.buyers.share();
        self.orders.share();
        self.waitlists.share();
        self.requests.share();
        self.track_records.share();
        self.door.share();
        self.admissions.share();
        self.clone()
    }

    /// Gives a buyer another name, which nobody has yet. Whoever does it changes the journal in the same way: see
    /// [`crate::rename_buyer`].
    pub fn rename_buyer(&mut self, buyer: &BuyerId, name: &BuyerId) {
        self.buyers.rename(buyer, name);
        self.admissions.rename(buyer, name);
    }

    /// The time that deadlines of holds are compared with: `now`, unless the sale is paused and holds wait.
    #[must_use]
    pub fn hold_time(&self, now: Timestamp) -> Timestamp {
        match &self.pause {
            Some(SalePause { since, holds_wait: true, .. }) => now.min(*since),
            _ => now,
        }
    }

    /// Returns the sale phase that is open at `now` for a buyer of this grade. Rejects the buyer if there is none, or if the
    /// performance is cancelled or its sale is paused.
    #[inline]
    pub(crate) fn require_open_phase(
        &self,
        now: Timestamp,
        grade: Option<&Grade>,
    ) -> Result<&SalePhase, Rejection> {
        self.require_running_sale()?;
        self.settings().require_open_phase(now, grade)
    }

    /// Rejects every buyer if the performance is cancelled, or its sale is paused or has ended.
    #[inline(always)]
    pub(crate) fn require_running_sale(&self) -> Result<(), Rejection> {
        match (self.cancelled_at, &self.pause) {
            _ if self.settings().is_draft() => Err(Rejection::Draft),
            (Some(_), _) => Err(Rejection::PerformanceCancelled),
            (None, Some(pause)) => Err(Rejection::SalePaused { reason: pause.reason.clone() }),
            // A clock that is set back must not reopen the sale: a buyer could take a free seat ahead of its waiters.
            (None, None) if self.has_withheld_offers => Err(Rejection::SaleNotOpen { opens_at: None }),
            (None, None) => Ok(()),
        }
    }

    /// The buyer who holds a seat, pays it or has bought it.
    pub(crate) fn buyer_of_seat(&self, seat: SeatIndex) -> Option<BuyerSlot> {
        match self.seats.claim(seat) {
            Claim::Held(hold) | Claim::Paying(hold) => Some(self.holds.get(hold).buyer),
            Claim::Sold(order) => self.orders.find(order.into()).map(|order| order.buyer),
            Claim::Free | Claim::Blocked => None,
        }
    }

    /// All seats free, after a history that left `sequence` and gave out hold numbers up to `holds_accepted`.
    pub(crate) fn with_history(
        layout: Arc<Layout>,
        settings: Arc<Settings>,
        seed: u64,
        sequence: Sequence,
        holds_accepted: u64,
    ) -> Self {
        let checked = layout.check().and_then(|()| settings.check(&layout));
        assert_eq!(checked, Ok(()), "layouts and settings are checked where they come in");
        let (mut seats, allotments) = (SeatTable::new(&layout), settings.allotments());
        seats.set_tags(
            Tags::new(allotments, layout.capacity(), |_| false),
            allotments.len(),
            &mut Vec::new(),
        );
        Self {
            form: Form::OLDEST,
            first_start: None,
            sequence,
            seats,
            holds: Holds::new(seed, holds_accepted),
            buyers: Buyers::new(seed),
            orders: Orders::new(seed),
            waitlists: Waitlists::new(&layout),
            groups: Groups::default(),
            handovers: None,
            requests: Requests::new(seed),
            track_records: TrackRecords::new(),
            cancelled_at: None,
            is_deleted: false,
            pause: None,
            last_paused_hold: HoldId(0),
            terms: None,
            has_withheld_offers: false,
            released_allotments: BTreeMap::new(),
            ballot_locks: Vec::new(),
            door: Door::new(seed),
            admissions: Admissions::new(seed),
            layout,
            terms_in_force: TermsInForce { settings, past: Arc::default() },
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::testing::Stage;
    use crate::{Action, Limits, check_invariants};

    #[test]
    fn who_is_renamed_has_always_had_that_name() {
        let sell_to = |buyer: &str| {
            let mut stage = Stage::new(Limits::default());
            stage.buy(buyer, &[1]);
            let hold = stage.hold(buyer, &[2]);
            stage.must(Action::ReleaseHold { buyer: buyer.into(), hold });
            stage.state
        };
        let mut renamed = sell_to("ann");
        renamed.rename_buyer(&"ann".into(), &"X".into());
        assert_eq!(check_invariants(&renamed), Ok(()));
        assert!(renamed == sell_to("X"));
        assert_eq!(["ann", "X"].map(|buyer| renamed.claims_of(&buyer.into())), [0, 1]);
    }
}
