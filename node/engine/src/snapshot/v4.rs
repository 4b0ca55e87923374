//! Snapshots of form 4: buyers stand in the order of their names, and track records name them once more. Older nodes beside this one read them.

use serde::{Deserialize, Serialize};

use super::{AnsweredRequests, BuyerNumber, Snapshot, SnapshotHold, SnapshotOrder};
use crate::state::orders::Refund;
use crate::state::requests::Answered;
use crate::state::track_records::TrackRecord;
use crate::terms::v4::{PastTermsV4, TermsV4};
use crate::{BuyerId, Form, RefundId, SalePause, SeatIndex, Sequence, Timestamp};

#[derive(Serialize, Deserialize)]
pub(crate) struct SnapshotV4 {
    pub(super) form: Form,
    pub(super) sequence: Sequence,
    pub(super) holds_accepted: u64,
    /// Those who have an order, a hold or a place in a waitlist, by name.
    pub(super) buyers: Vec<BuyerId>,
    pub(super) holds: Vec<SnapshotHold>,
    pub(super) orders: Vec<SnapshotOrder>,
    pub(super) refunds: Vec<Refund>,
    pub(super) blocked: Vec<SeatIndex>,
    pub(super) waitlists: Vec<(SeatIndex, Vec<BuyerNumber>)>,
    pub(super) requests: Vec<Answered>,
    pub(super) cancelled_at: Option<Timestamp>,
    pub(super) track_records: Vec<(BuyerId, TrackRecord)>,
    pub(super) pause: Option<SalePause>,
    pub(super) terms: Option<TermsV4>,
    pub(super) past_terms: Vec<PastTermsV4>,
    pub(super) is_deleted: bool,
}

impl From<SnapshotV4> for Snapshot {
    fn from(old: SnapshotV4) -> Self {
        let mut buyers = Mentioned::new(old.buyers);
        let orders = old.orders.into_iter();
        let orders =
            orders.map(|order| SnapshotOrder { buyer: buyers.number_of(order.buyer), ..order }).collect();
        let holds = old.holds.into_iter();
        let holds = holds.map(|hold| SnapshotHold { buyer: buyers.number_of(hold.buyer), ..hold }).collect();
        let waitlists = old.waitlists.into_iter();
        let waitlists = waitlists
            .map(|(seat, list)| (seat, list.into_iter().map(|buyer| buyers.number_of(buyer)).collect()))
            .collect();
        let track_records = old.track_records.into_iter();
        let track_records =
            track_records.map(|(buyer, record)| (buyers.number_of_name(buyer), record)).collect();
        Self {
            form: old.form,
            buyers: buyers.names,
            sequence: old.sequence,
            holds_accepted: old.holds_accepted,
            holds,
            orders,
            order_jumps: Vec::new(),
            refunds: (1..).map(RefundId).zip(old.refunds).collect(),
            blocked: old.blocked,
            waitlists,
            requests: AnsweredRequests(old.requests),
            cancelled_at: old.cancelled_at,
            track_records,
            pause: old.pause,
            terms: old.terms.map(Into::into),
            past_terms: old.past_terms.into_iter().map(Into::into).collect(),
            is_deleted: old.is_deleted,
            last_paused_hold: 0,
            extension: None,
        }
    }
}

/// The snapshot is that of a state: whoever it names has a number.
impl From<Snapshot> for SnapshotV4 {
    fn from(snapshot: Snapshot) -> Self {
        let names = snapshot.buyers;
        // Those with a track record and nothing else come last, and this form has no number for them.
        let orders = snapshot.orders.iter().map(|order| order.buyer);
        let holds = snapshot.holds.iter().map(|hold| hold.buyer);
        let waiting = snapshot.waitlists.iter().flat_map(|(_, list)| list.iter().copied());
        let count = orders.chain(holds).chain(waiting).map(|buyer| buyer.0 + 1).max().unwrap_or(0);
        let mut by_name: Vec<u32> = (0..count).collect();
        by_name.sort_unstable_by_key(|&number| &names[number as usize]);
        let mut numbers = vec![BuyerNumber(0); by_name.len()];
        for (number, before) in (0..).map(BuyerNumber).zip(&by_name) {
            numbers[*before as usize] = number;
        }
        let number_of = |buyer: BuyerNumber| numbers[buyer.0 as usize];
        let holds = snapshot.holds.into_iter();
        let orders = snapshot.orders.into_iter();
        let waitlists = snapshot.waitlists.into_iter();
        let track_records = snapshot.track_records.into_iter();
        Self {
            form: snapshot.form,
            sequence: snapshot.sequence,
            holds_accepted: snapshot.holds_accepted,
            holds: holds.map(|hold| SnapshotHold { buyer: number_of(hold.buyer), ..hold }).collect(),
            orders: orders.map(|order| SnapshotOrder { buyer: number_of(order.buyer), ..order }).collect(),
            refunds: snapshot.refunds.into_iter().map(|(_, refund)| refund).collect(),
            blocked: snapshot.blocked,
            waitlists: waitlists
                .map(|(seat, list)| (seat, list.into_iter().map(number_of).collect()))
                .collect(),
            requests: snapshot.requests.0,
            cancelled_at: snapshot.cancelled_at,
            track_records: track_records
                .map(|(buyer, record)| (names[buyer.0 as usize].clone(), record))
                .collect(),
            pause: snapshot.pause,
            terms: snapshot.terms.map(Into::into),
            past_terms: snapshot.past_terms.into_iter().map(Into::into).collect(),
            is_deleted: snapshot.is_deleted,
            buyers: by_name.into_iter().map(|number| names[number as usize].clone()).collect(),
        }
    }
}

/// Numbers the buyers in the order in which they are mentioned.
struct Mentioned {
    /// By name, as their numbers were.
    by_name: Vec<BuyerId>,
    numbers: Vec<Option<BuyerNumber>>,
    names: Vec<BuyerId>,
}

impl Mentioned {
    fn new(by_name: Vec<BuyerId>) -> Self {
        Self { numbers: vec![None; by_name.len()], by_name, names: Vec::new() }
    }

    fn number_of(&mut self, before: BuyerNumber) -> BuyerNumber {
        let Self { by_name, numbers, names } = self;
        let place = before.0 as usize;
        // A damaged snapshot may name somebody who is not in it. Nobody has the highest number, so it is noticed.
        let Some(number) = numbers.get_mut(place) else { return BuyerNumber(u32::MAX) };
        *number.get_or_insert_with(|| {
            names.push(by_name[place].clone());
            BuyerNumber(names.len() as u32 - 1)
        })
    }

    fn number_of_name(&mut self, name: BuyerId) -> BuyerNumber {
        if let Ok(place) = self.by_name.binary_search(&name) {
            return self.number_of(BuyerNumber(place as u32));
        }
        self.names.push(name);
        BuyerNumber(self.names.len() as u32 - 1)
    }
}
