//! Resale: a payer puts seats back on sale, and is refunded when the next buyer has paid. From format 10 on.
//!
//! ```text
//!  sold ──Listed──► LISTED ──Resold──► SOLD ──RefundBegun──► OWED ──Refunded──► refunded
//!    ▲                │
//!    └──ListingEnded──┘
//! ```
//!
//! From `Listed` on, the seat is not among the order's `seats_left`, but the line still has its money and counts against its payer's limit (I23).

use crate::charges::portion;
use crate::state::orders::Order;
use crate::state::seats::Claim;
use crate::{
    Listing, OrderId, RefundFee, Rejection, ResaleLine, ResalePolicy, ResaleStage, SeatCharge, SeatIndex,
    SeatList, Settings, State, Timestamp,
};

impl ResalePolicy {
    pub(crate) fn compute_payout(&self, charge: &SeatCharge) -> i64 {
        let price_minor = charge.price_minor - charge.discount_minor;
        let share_minor =
            portion(price_minor, self.fee_basis_points.into(), RefundFee::BASIS_POINTS_MAX.into());
        (price_minor - share_minor).saturating_sub(self.fee_per_seat_minor).max(0)
    }
}

impl Settings {
    /// None if seats cannot be listed.
    #[must_use]
    pub fn resale_policy(&self) -> Option<ResalePolicy> {
        self.extension.as_ref()?.resale_policy
    }

    /// When unsold seats return to their sellers: by the policy, or with the end of the last phase. Without a policy it has passed.
    #[must_use]
    pub fn resale_closes_at(&self) -> Timestamp {
        let Some((policy, last)) = self.resale_policy().zip(self.phases.last()) else { return Timestamp(0) };
        last.closes_at.min(Timestamp(policy.closes_at_ms.unwrap_or(u64::MAX)))
    }
}

impl Order {
    pub(crate) fn resale_of(&self, seat: SeatIndex) -> Option<&ResaleLine> {
        self.resales().iter().find(|line| line.seat == seat.0)
    }

    /// The seats of the lines in these stages.
    pub(crate) fn seats_in(&self, stages: &[ResaleStage]) -> impl Iterator<Item = SeatIndex> {
        self.resales().iter().filter(|line| stages.contains(&line.stage())).map(|line| SeatIndex(line.seat))
    }

    /// The amount that is kept of the resold lines among `seats`. It was fixed by their listing, whatever refunds them.
    pub(crate) fn sum_resale_fees(&self, seats: &[SeatIndex]) -> i64 {
        let lines = self.seats.iter().zip(&self.charges).filter(|(seat, _)| seats.contains(seat));
        let fees = lines.filter_map(|(seat, charge)| {
            let resold = self.resale_of(*seat).filter(|line| line.stage() != ResaleStage::Listed)?;
            Some(charge.paid_minor() - resold.payout_minor)
        });
        fees.sum()
    }
}

impl State {
    /// The order whose payer has listed a seat that is not resold yet.
    #[must_use]
    pub fn seller_of(&self, seat: SeatIndex) -> Option<OrderId> {
        self.handovers.as_ref()?.listed.get(&seat).copied()
    }

    /// All listed seats, ascending.
    pub fn listed_seats(&self) -> impl Iterator<Item = SeatIndex> {
        self.handovers.iter().flat_map(|handovers| handovers.listed.keys().copied())
    }

    pub(crate) fn require_unlisted(&self, seats: &[SeatIndex]) -> Result<(), Rejection> {
        let listed: SeatList = seats.iter().copied().filter(|&seat| self.seller_of(seat).is_some()).collect();
        if listed.is_empty() { Ok(()) } else { Err(Rejection::SeatsListed(listed)) }
    }

    /// Whether no buyer has a seat: it is free, or in its resale delay.
    pub(crate) fn is_with_nobody(&self, seat: SeatIndex) -> bool {
        match self.seats.claim(seat) {
            Claim::Held(hold) => self.buyers.get(self.holds.get(hold).buyer).name.is_nobody(),
            claim => claim == Claim::Free,
        }
    }

    /// Whether a seat goes back to its seller when its hold ends unpaid.
    pub(crate) fn returns_to_seller(&self, now: Timestamp, seat: SeatIndex) -> bool {
        let line = self.seller_of(seat).and_then(|order| self.orders.find(order)?.resale_of(seat));
        self.cancelled_at.is_none()
            && line.is_some_and(|line| line.is_recalled || self.settings().resale_closes_at() <= now)
    }

    /// The listed ones among `seats`, by seller.
    pub(crate) fn group_by_seller(&self, seats: &[SeatIndex]) -> Vec<Listing> {
        let mut listed: Vec<_> =
            seats.iter().filter_map(|&seat| Some((self.seller_of(seat)?, seat.0))).collect();
        listed.sort_unstable();
        let describe = |lines: &[(OrderId, u32)]| Listing {
            order: lines[0].0.0,
            seats: lines.iter().map(|(_, seat)| *seat).collect(),
            payouts_minor: Vec::new(),
        };
        listed.chunk_by(|one, next| one.0 == next.0).map(describe).collect()
    }
}
