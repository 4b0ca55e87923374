//! The canonical form of a state: equal states have the same one, also if their slots and the seeds of their hashes differ.

mod door;
mod groups;
mod handovers;

use std::sync::Arc;

use serde::{Deserialize, Serialize};

use crate::state::admissions::AdmissionRecord;
use crate::state::holds::Hold;
use crate::state::orders::{Order, Refund};
use crate::state::requests::Answered;
use crate::state::seats::Claim;
use crate::state::slots::BuyerSlot;
use crate::state::track_records::TrackRecord;
use crate::terms::PastTerms;
use crate::{
    BuyerId, CouponUse, Form, HoldId, Layout, OrderId, OrderStateName, Receipt, RefundId, SalePause,
    SeatCharge, SeatIndex, Seats, Sequence, Settings, SnapshotAdmission, SnapshotExtension, SnapshotGroups,
    SnapshotHolder, Terms,
};
use crate::{State, Timestamp, check_invariants};

/// A state without its layout and settings. A snapshot and the entries after it give the same state as all entries (I12).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshot<Requests = AnsweredRequests> {
    /// The form of the last entry, and at least [`Form::OLDEST_SNAPSHOT`].
    pub(crate) form: Form,
    /// All buyers that anything refers to, in the order in which orders, holds, waitlists, track records, groups, transfers and admissions name them. They
    /// stand before everything else, as in an entry: the rest stays the same whatever the buyers are called.
    buyers: Vec<BuyerId>,
    sequence: Sequence,
    holds_accepted: u64,
    /// By id.
    holds: Vec<SnapshotHold>,
    /// By id, from 1.
    orders: Vec<SnapshotOrder>,
    /// The orders before which numbers are missing, with their places.
    order_jumps: Vec<(OrderId, u64)>,
    /// By id.
    refunds: Vec<(RefundId, Refund)>,
    /// By seat.
    blocked: Vec<SeatIndex>,
    /// By seat; the waiters of each, first first.
    waitlists: Vec<(SeatIndex, Vec<BuyerNumber>)>,
    /// Oldest first.
    requests: Requests,
    cancelled_at: Option<Timestamp>,
    /// The oldest first.
    track_records: Vec<(BuyerNumber, TrackRecord)>,
    pause: Option<SalePause>,
    terms: Option<Terms>,
    past_terms: Vec<PastTerms>,
    is_deleted: bool,
    /// Written behind the rest, from form 6 on: see `codec.rs`.
    #[serde(skip)]
    pub(crate) last_paused_hold: u64,
    /// Fields that format 8 does not have.
    #[serde(skip)]
    pub(crate) extension: Option<Box<SnapshotExtension>>,
}

impl<Requests> Snapshot<Requests> {
    /// The settings of the current terms, and then those of past terms.
    pub(crate) fn all_terms(&self) -> impl Iterator<Item = &Settings> {
        let past = self.past_terms.iter().map(|past| &past.settings);
        self.terms.iter().map(|terms| &terms.settings).chain(past)
    }

    pub(crate) fn all_terms_mut(&mut self) -> impl Iterator<Item = &mut Settings> {
        let past = self.past_terms.iter_mut().map(|past| &mut past.settings);
        self.terms.iter_mut().map(|terms| &mut terms.settings).chain(past)
    }
}

/// The requests that a snapshot remembers.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct AnsweredRequests(Vec<Answered>);

impl Snapshot {
    /// The last entry that the snapshot knows.
    #[must_use]
    pub fn sequence(&self) -> Sequence {
        self.sequence
    }
}

/// Position in [`Snapshot::buyers`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct BuyerNumber(u32);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct SnapshotHold {
    id: HoldId,
    buyer: BuyerNumber,
    seats: Seats,
    deadline: Timestamp,
    created_at: Timestamp,
    extensions: u32,
    paying: Option<OrderId>,
    is_offer: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct SnapshotOrder {
    buyer: BuyerNumber,
    state: OrderStateName,
    hold: HoldId,
    seats: Seats,
    seats_left: Seats,
    amount_minor: i64,
    charges: Box<[SeatCharge]>,
    refunded_minor: i64,
    fees_minor: i64,
    payment_key: Box<str>,
    coupon: Option<CouponUse>,
    decline_reason: Option<Box<str>>,
    deposit_deadline: Option<Timestamp>,
    settle_by: Option<Timestamp>,
    captured_late: bool,
    accounts_given: u32,
    began_at: Timestamp,
    paid_at: Option<Timestamp>,
    receipt: Receipt,
    last_sequence: Sequence,
    changed_at: Timestamp,
}

/// A snapshot that no state can have made for this layout and these settings: what is wrong with it.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("corrupt snapshot: {0}")]
pub struct CorruptSnapshot(pub Box<str>);

impl PartialEq for State {
    fn eq(&self, other: &Self) -> bool {
        self.layout == other.layout
            && self.settings() == other.settings()
            && self.snapshot() == other.snapshot()
    }
}

impl Eq for State {}

impl State {
    /// The canonical form: as long as the live part of the state, so not for every command.
    #[must_use]
    pub fn snapshot(&self) -> Snapshot {
        self.snapshot_with(AnsweredRequests(self.requests.iter().cloned().collect()))
    }

    pub(crate) fn snapshot_with<Requests>(&self, requests: Requests) -> Snapshot<Requests> {
        let mut buyers = BuyerNumbers::new(self);
        let orders = self.orders.iter();
        let orders = orders.map(|(_, order)| snapshot_order(order, buyers.number_of(order.buyer))).collect();
        let mut holds: Vec<&Hold> = self.holds.iter().map(|(_, hold)| hold).collect();
        holds.sort_unstable_by_key(|hold| hold.id);
        let holds = holds.into_iter();
        let holds = holds.map(|hold| snapshot_hold(hold, buyers.number_of(hold.buyer))).collect();
        let waitlists = self.waitlists.iter();
        let waitlists = waitlists
            .map(|(seat, list)| (seat, list.iter().map(|slot| buyers.number_of(slot)).collect()))
            .collect();
        let track_records = self.track_records.iter(&self.buyers);
        let track_records =
            track_records.map(|(slot, record)| (buyers.number_of(slot), record.clone())).collect();
        let groups = groups::write(self, &mut buyers);
        let holders = handovers::write(self, &mut buyers);
        let admissions = self.admissions.iter().map(|admission| buyers.number_admission(admission)).collect();
        let blocked = self.seats.iter().filter(|(_, claim)| *claim == Claim::Blocked);
        Snapshot {
            form: self.form.max(Form::OLDEST_SNAPSHOT),
            buyers: buyers.names,
            sequence: self.sequence,
            holds_accepted: self.holds.accepted(),
            holds,
            orders,
            order_jumps: self.orders.jumps().collect(),
            refunds: self.orders.refunds().map(|(id, refund)| (id, refund.clone())).collect(),
            blocked: blocked.map(|(seat, _)| seat).collect(),
            waitlists,
            requests,
            cancelled_at: self.cancelled_at,
            track_records,
            pause: self.pause.clone(),
            terms: self.terms.as_deref().cloned(),
            past_terms: self.terms_in_force.past.iter().map(|past| PastTerms::clone(past)).collect(),
            is_deleted: self.is_deleted,
            last_paused_hold: self.last_paused_hold.0,
            extension: self.snapshot_extension(admissions, groups, holders),
        }
    }

    fn snapshot_extension(
        &self,
        admissions: Vec<SnapshotAdmission>,
        groups: Option<SnapshotGroups>,
        holders: Vec<SnapshotHolder>,
    ) -> Option<Box<SnapshotExtension>> {
        let cancelled = self.orders.iter().filter(|(_, order)| order.is_deposit_cancelled);
        let references =
            self.orders.iter().filter_map(|(id, order)| Some((id.0, order.reference.as_deref()?.into())));
        let origins =
            self.holds.iter().filter_map(|(_, hold)| Some((hold.id.0, hold.origin.as_deref()?.clone())));
        let extras =
            self.orders.iter().filter_map(|(id, order)| Some((id.0, order.extras.as_deref()?.clone())));
        let extension = SnapshotExtension {
            hold_origins: origins.collect(),
            released_allotments: self.released_allotments.clone(),
            has_withheld_offers: self.has_withheld_offers,
            cancelled_deposits: cancelled.map(|(id, _)| id.0).collect(),
            references: references.collect(),
            order_extras: extras.collect(),
            door: door::encode(self),
            door_extensions: door::collect_extensions(self),
            earliest_issue_ms: (*self.door.earliest_issue_ms).clone(),
            admissions,
            groups,
            holders,
            ballot_locks: self.ballot_locks.clone(),
            admitted_holds: self.admissions.holds,
            admitted_held_seats: self.admissions.held_seats,
        };
        (extension != SnapshotExtension::default()).then(|| Box::new(extension))
    }

    /// The state that made a snapshot. `settings` are those that the performance was created with.
    ///
    /// # Errors
    /// If the snapshot contradicts itself, the layout or the settings.
    ///
    /// # Panics
    /// Like [`State::new`].
    pub fn restore(
        layout: Arc<Layout>,
        settings: Arc<Settings>,
        snapshot: Snapshot,
    ) -> Result<Self, CorruptSnapshot> {
        Self::restore_with_seed(layout, settings, 0, snapshot)
    }

    /// Like [`State::restore`], with a seed as of [`State::with_seed`].
    ///
    /// # Errors
    /// Like [`State::restore`].
    ///
    /// # Panics
    /// Like [`State::new`].
    pub fn restore_with_seed(
        layout: Arc<Layout>,
        settings: Arc<Settings>,
        seed: u64,
        snapshot: Snapshot,
    ) -> Result<Self, CorruptSnapshot> {
        let mut state =
            Self::with_history(layout, settings, seed, snapshot.sequence, snapshot.holds_accepted);
        if let Some(terms) = snapshot.terms {
            ensure(terms.settings.check(&state.layout).is_ok(), "the terms do not fit the layout")?;
            state.terms_in_force.settings = Arc::new(terms.settings.clone());
            state.terms = Some(Arc::new(terms));
        }
        let fits = |past: &PastTerms| past.settings.check(&state.layout).is_ok();
        ensure(snapshot.past_terms.iter().all(fits), "earlier terms do not fit the layout")?;
        state.terms_in_force.past = Arc::new(snapshot.past_terms.into_iter().map(Arc::new).collect());
        let buyers = Vec::with_capacity(snapshot.buyers.len());
        let mut restoration = Restoration { state, names: snapshot.buyers, buyers };
        restoration.state.form = snapshot.form;
        restoration.state.cancelled_at = snapshot.cancelled_at;
        restoration.state.is_deleted = snapshot.is_deleted;
        restoration.state.pause = snapshot.pause;
        restoration.state.last_paused_hold = HoldId(snapshot.last_paused_hold);
        restoration.add_orders(snapshot.orders, &snapshot.order_jumps)?;
        let extension = snapshot.extension.unwrap_or_default();
        restoration.add_extension(&extension)?;
        restoration.add_holds(snapshot.holds)?;
        restoration.add_allotments(&extension)?;
        restoration.add_waitlists(&snapshot.waitlists)?;
        ensure(snapshot.blocked.is_sorted_by(|a, b| a < b), "blocked seats are not in order")?;
        for seat in snapshot.blocked {
            restoration.claim(&[seat], Claim::Blocked)?;
        }
        for (id, refund) in snapshot.refunds {
            ensure(id > restoration.state.orders.last_refund_id(), "refunds are not in order")?;
            restoration.state.orders.push_refund(id, refund);
        }
        for answered in snapshot.requests.0 {
            ensure(!restoration.state.requests.contains(answered.stamp.id), "a request was answered twice")?;
            restoration.state.requests.push(answered);
        }
        restoration.add_track_records(snapshot.track_records)?;
        if let Some(groups) = &extension.groups {
            restoration.add_groups(groups)?;
        }
        restoration.add_holders(&extension.holders)?;
        restoration.add_admissions(&extension)?;
        match check_invariants(&restoration.state) {
            Ok(()) => Ok(restoration.state),
            Err(violations) => Err(CorruptSnapshot(format!("{violations:?}").into())),
        }
    }
}

fn ensure(holds: bool, fault: &str) -> Result<(), CorruptSnapshot> {
    if holds { Ok(()) } else { Err(CorruptSnapshot(fault.into())) }
}

/// A state that grows from the parts of a snapshot, none of which is trusted.
struct Restoration {
    state: State,
    /// By [`BuyerNumber`].
    names: Vec<BuyerId>,
    /// Those of them that have a record so far.
    buyers: Vec<BuyerSlot>,
}

impl Restoration {
    fn add_orders(
        &mut self,
        orders: Vec<SnapshotOrder>,
        jumps: &[(OrderId, u64)],
    ) -> Result<(), CorruptSnapshot> {
        let mut jumps = jumps.iter().copied().peekable();
        for (place, order) in (0..).zip(orders) {
            let buyer = self.buyer(order.buyer)?;
            let next = OrderId(self.state.orders.last_id().0 + 1);
            let jump = jumps.next_if(|(_, to)| *to == place).map(|(id, _)| id);
            let is_gap = |id: OrderId| id > next && u32::try_from(id.0).is_ok();
            ensure(jump.is_none_or(is_gap), "orders are not in order")?;
            let id = jump.unwrap_or(next);
            let previous_of_buyer = self.state.buyers.get_mut(buyer).add_order(id);
            self.state.buyers.get_mut(buyer).claims += order.seats_left.len() as u32;
            let seats_left = order.seats_left.clone();
            let order = Order {
                buyer,
                state: order.state,
                hold: order.hold,
                next_of_hold: None,
                previous_of_buyer,
                seats: order.seats,
                seats_left: order.seats_left,
                amount_minor: order.amount_minor,
                charges: order.charges,
                refunded_minor: order.refunded_minor,
                fees_minor: order.fees_minor,
                payment_key: order.payment_key,
                coupon: order.coupon,
                decline_reason: order.decline_reason,
                deposit_deadline: order.deposit_deadline,
                is_deposit_cancelled: false,
                reference: None,
                extras: None,
                settle_by: order.settle_by,
                captured_late: order.captured_late,
                refunds: Vec::new(),
                accounts_given: order.accounts_given,
                began_at: order.began_at,
                paid_at: order.paid_at,
                receipt: order.receipt,
                last_sequence: order.last_sequence,
                changed_at: order.changed_at,
            };
            self.state.buyers.get_mut(buyer).unpaid_deposits += u32::from(order.has_unpaid_deposit());
            self.state.orders.push(id, order);
            self.claim(&seats_left, Claim::Sold(id.into()))?;
        }
        ensure(jumps.next().is_none(), "numbers are left out before no order")
    }

    fn add_extension(&mut self, extension: &SnapshotExtension) -> Result<(), CorruptSnapshot> {
        self.state.has_withheld_offers = extension.has_withheld_offers;
        for id in extension.cancelled_deposits.iter().copied().map(OrderId) {
            let has_deposit =
                self.state.orders.find(id).is_some_and(|order| order.deposit_deadline.is_some());
            ensure(has_deposit, "a cancelled deposit has no order")?;
            self.state.orders.get_mut(id).is_deposit_cancelled = true;
        }
        for (&id, extras) in &extension.order_extras {
            ensure(self.state.orders.find(OrderId(id)).is_some(), "an origin or exchange has no order")?;
            self.state.orders.get_mut(OrderId(id)).extras = Some(Box::new(extras.clone()));
            self.add_resales(OrderId(id));
        }
        for (&id, reference) in &extension.references {
            ensure(self.state.orders.find(OrderId(id)).is_some(), "a reference has no order")?;
            self.state.orders.get_mut(OrderId(id)).reference = Some(reference.as_str().into());
        }
        self.state.door.earliest_issue_ms.get_mut().clone_from(&extension.earliest_issue_ms);
        door::restore(&mut self.state, extension).map_err(|fault| CorruptSnapshot(fault.into()))
    }

    /// Comes after the holds.
    fn add_allotments(&mut self, extension: &SnapshotExtension) -> Result<(), CorruptSnapshot> {
        self.state.released_allotments.clone_from(&extension.released_allotments);
        self.state.ballot_locks.clone_from(&extension.ballot_locks);
        self.state.update_tags(&mut Vec::new());
        ensure(
            self.state.released_allotments == extension.released_allotments,
            "a release has no allotment",
        )?;
        for (&id, origin) in &extension.hold_origins {
            let slot = self.state.holds.slot_of(HoldId(id));
            let slot = slot.ok_or_else(|| CorruptSnapshot("an origin has no hold".into()))?;
            self.state.holds.get_mut(slot).origin = Some(Box::new(origin.clone()));
        }
        Ok(())
    }

    fn add_holds(&mut self, holds: Vec<SnapshotHold>) -> Result<(), CorruptSnapshot> {
        ensure(holds.is_sorted_by(|a, b| a.id < b.id), "holds are not in order")?;
        for hold in holds {
            let buyer = self.buyer(hold.buyer)?;
            let seats = hold.seats.clone();
            let is_known = |&order: &OrderId| self.state.orders.find(order).is_some();
            ensure(hold.paying.as_ref().is_none_or(is_known), "I3: a hold is paid by no order")?;
            let paying = hold.paying.map(Into::into);
            let slot = self.state.holds.insert(Hold {
                id: hold.id,
                buyer,
                extensions: hold.extensions,
                seats: hold.seats,
                deadline: hold.deadline,
                created_at: hold.created_at,
                paying,
                is_offer: hold.is_offer,
                origin: None,
            });
            self.state.buyers.get_mut(buyer).add_hold(slot, seats.len() as u32);
            self.claim(&seats, if paying.is_some() { Claim::Paying(slot) } else { Claim::Held(slot) })?;
        }
        Ok(())
    }

    fn add_waitlists(&mut self, waitlists: &[(SeatIndex, Vec<BuyerNumber>)]) -> Result<(), CorruptSnapshot> {
        ensure(waitlists.is_sorted_by(|a, b| a.0 < b.0), "waitlists are not in order")?;
        for (seat, waiters) in waitlists {
            ensure(self.state.layout.contains(*seat), "a waitlist is of a seat that does not exist")?;
            ensure(self.state.layout.waitlist_of(*seat) == *seat, "a standing place has its own waitlist")?;
            ensure(!waiters.is_empty(), "a waitlist is empty")?;
            for &number in waiters {
                let buyer = self.buyer(number)?;
                let buyer = self.state.buyers.get(buyer);
                ensure(buyer.wait_of(*seat).is_none(), "a buyer waits twice for a seat")?;
                let name = buyer.name.clone();
                self.state.join_waitlist(*seat, &name);
            }
        }
        Ok(())
    }

    fn add_track_records(&mut self, records: Vec<(BuyerNumber, TrackRecord)>) -> Result<(), CorruptSnapshot> {
        for (number, record) in records {
            let buyer = self.buyer(number)?;
            let State { track_records, buyers, .. } = &mut self.state;
            ensure(buyers.get(buyer).track_record.is_none(), "a buyer has two track records")?;
            track_records.push(buyers, buyer, record);
        }
        Ok(())
    }

    /// Comes last: every buyer of the snapshot has been mentioned after it. A buyer who has only an admission gets no record.
    fn add_admissions(&mut self, extension: &SnapshotExtension) -> Result<(), CorruptSnapshot> {
        let mut mentioned = self.buyers.len();
        for stored in &extension.admissions {
            let place = stored.buyer as usize;
            let buyer = self.names.get(place).filter(|_| place <= mentioned);
            let buyer = buyer.ok_or_else(|| CorruptSnapshot("a buyer has no name".into()))?;
            if place == mentioned {
                ensure(self.state.buyers.slot_of(buyer).is_none(), "a buyer has two numbers")?;
                mentioned += 1;
            }
            ensure(self.state.admissions.find(buyer).is_none(), "a buyer has two admissions")?;
            self.state.admissions.push(AdmissionRecord {
                buyer: buyer.clone(),
                room: stored.room.as_str().into(),
                admitted_at: Timestamp(stored.admitted_at_ms),
                deadline: Timestamp(stored.deadline_ms),
                has_held: stored.has_held,
            });
        }
        self.state.admissions.holds = extension.admitted_holds;
        self.state.admissions.held_seats = extension.admitted_held_seats;
        ensure(mentioned == self.names.len(), "nothing refers to a buyer")
    }

    /// The record of a buyer. A number that was not mentioned before must be the next one.
    fn buyer(&mut self, number: BuyerNumber) -> Result<BuyerSlot, CorruptSnapshot> {
        let place = number.0 as usize;
        if let Some(&slot) = self.buyers.get(place) {
            return Ok(slot);
        }
        let name = self.names.get(place).filter(|_| place == self.buyers.len());
        let name = name.ok_or_else(|| CorruptSnapshot("a buyer has no name".into()))?;
        ensure(self.state.buyers.slot_of(name).is_none(), "a buyer has two numbers")?;
        let slot = self.state.buyers.intern(name);
        self.buyers.push(slot);
        Ok(slot)
    }

    fn claim(&mut self, seats: &[SeatIndex], claim: Claim) -> Result<(), CorruptSnapshot> {
        for &seat in seats {
            ensure(
                self.state.seats.find(seat) == Some(Claim::Free),
                "I1: a seat is claimed twice or unknown",
            )?;
            self.state.seats.set(seat, claim);
        }
        Ok(())
    }
}

/// Numbers the buyers of a snapshot.
struct BuyerNumbers<'s> {
    state: &'s State,
    names: Vec<BuyerId>,
    /// By slot.
    numbers: Vec<Option<BuyerNumber>>,
}

impl<'s> BuyerNumbers<'s> {
    fn new(state: &'s State) -> Self {
        let slots = state.buyers.iter().map(|(slot, _)| slot.0 as usize + 1).max().unwrap_or(0);
        Self { state, names: Vec::new(), numbers: vec![None; slots] }
    }

    fn number_of(&mut self, slot: BuyerSlot) -> BuyerNumber {
        let Self { state, names, numbers } = self;
        *numbers[slot.0 as usize].get_or_insert_with(|| {
            names.push(state.buyers.get(slot).name.clone());
            BuyerNumber(names.len() as u32 - 1)
        })
    }

    /// The stored form of an admission. A buyer without a record gets the next number.
    fn number_admission(&mut self, admission: &AdmissionRecord) -> SnapshotAdmission {
        let buyer = match self.state.buyers.slot_of(&admission.buyer) {
            Some(slot) => self.number_of(slot).0,
            None => {
                self.names.push(admission.buyer.clone());
                self.names.len() as u32 - 1
            }
        };
        SnapshotAdmission {
            buyer,
            room: admission.room.to_string(),
            admitted_at_ms: admission.admitted_at.0,
            deadline_ms: admission.deadline.0,
            has_held: admission.has_held,
        }
    }
}

fn snapshot_hold(hold: &Hold, buyer: BuyerNumber) -> SnapshotHold {
    SnapshotHold {
        id: hold.id,
        buyer,
        seats: hold.seats.clone(),
        deadline: hold.deadline,
        created_at: hold.created_at,
        extensions: hold.extensions,
        paying: hold.paying.map(Into::into),
        is_offer: hold.is_offer,
    }
}

fn snapshot_order(order: &Order, buyer: BuyerNumber) -> SnapshotOrder {
    SnapshotOrder {
        buyer,
        state: order.state,
        hold: order.hold,
        seats: order.seats.clone(),
        seats_left: order.seats_left.clone(),
        amount_minor: order.amount_minor,
        charges: order.charges.clone(),
        refunded_minor: order.refunded_minor,
        fees_minor: order.fees_minor,
        payment_key: order.payment_key.clone(),
        coupon: order.coupon.clone(),
        decline_reason: order.decline_reason.clone(),
        deposit_deadline: order.deposit_deadline,
        settle_by: order.settle_by,
        captured_late: order.captured_late,
        accounts_given: order.accounts_given,
        began_at: order.began_at,
        paid_at: order.paid_at,
        receipt: order.receipt.clone(),
        last_sequence: order.last_sequence,
        changed_at: order.changed_at,
    }
}
