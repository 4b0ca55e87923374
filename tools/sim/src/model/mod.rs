//! A model of one performance, written from the API's documentation. It shares only the types of journal entries with the product.
//!
//! `apply.rs` follows the journal, `rules.rs` says why a request must be refused, and `views.rs` says what a read must show. The terms
//! and the details of an order come from the clients' requests, and not from the product's record of them.

mod apply;
pub(crate) mod changes;
pub(crate) mod door;
mod groups;
mod handovers;
pub(crate) mod orders;
mod pace;
pub(crate) mod prices;
pub(crate) mod rules;
mod rules_of_orders;
mod taxes;
pub(crate) mod terms;
pub(crate) mod views;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use earlybird_persistence::CouponRow;
use earlybird_proto::v1;

use self::door::DoorModel;
use self::orders::Purchase;
use self::pace::Pace;
use self::terms::SaleTerms;
use crate::sale::{Hall, Sale};

#[derive(Clone)]
pub(crate) struct SaleModel {
    pub hall: Arc<Hall>,
    pub terms: Arc<SaleTerms>,
    /// A seat without a claim is free.
    pub claims: BTreeMap<u32, Claim>,
    pub holds: BTreeMap<u64, Arc<LiveHold>>,
    pub orders: BTreeMap<u64, Arc<Purchase>>,
    /// The waiters in their order, by the seat of the waitlist.
    pub waitlists: BTreeMap<u32, Vec<String>>,
    /// In the order of joining, without positions.
    pub groups: Vec<v1::WaitlistEntry>,
    /// The order that has listed each seat which is not resold yet.
    pub sellers: BTreeMap<u32, u64>,
    pub pause: Option<v1::SalePause>,
    pub cancelled_at: Option<u64>,
    pub released: BTreeSet<String>,
    /// Whether the end of the sale has prevented an offer since the last update.
    pub has_withheld_offers: bool,
    pub admissions: Arc<BTreeMap<String, Turn>>,
    pub paces: Arc<BTreeMap<String, Pace>>,
    pub door: Arc<DoorModel>,
    /// The time of the first entry.
    pub began_at: Option<u64>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Claim {
    Hold(u64),
    Order(u64),
    Blocked,
}

#[derive(Clone)]
pub(crate) struct LiveHold {
    /// Empty for seats in their resale delay.
    pub buyer: String,
    pub seats: Vec<u32>,
    pub deadline: u64,
    pub created_at: u64,
    pub extensions: u32,
    pub is_offer: bool,
    pub is_box_office: bool,
    pub is_long: bool,
    pub allotment: String,
    /// The order that is being paid.
    pub order: Option<u64>,
    /// A hold keeps its prices.
    pub terms: Arc<SaleTerms>,
    pub has_met_pause: bool,
}

/// An admission by the waiting room.
#[derive(Clone, Copy)]
pub(crate) struct Turn {
    pub admitted_at: u64,
    pub deadline: u64,
}

/// The facts outside a performance that its rules depend on.
pub(crate) struct Outside<'s> {
    pub sale: &'s Sale,
    /// By name, as the store has them at the end.
    pub coupons: BTreeMap<String, CouponRow>,
    /// The campaign of each coupon that a client has got, also if a failover has lost it.
    pub told_campaigns: BTreeMap<String, String>,
    /// The buyers whose erasure was asked for. The journal may have an alias for them, so their answers are not judged.
    pub erased: BTreeSet<String>,
}

impl Outside<'_> {
    pub(crate) fn is_erased(&self, buyer: &str) -> bool {
        self.erased.contains(buyer) || is_alias(buyer)
    }

    /// Blanks a name that an erasure may change.
    pub(crate) fn hide_erased(&self, buyer: &mut String) {
        if self.is_erased(buyer) {
            buyer.clear();
        }
    }

    pub(crate) fn find_campaign(&self, coupon: &str) -> Option<&v1::Campaign> {
        let stored = self.coupons.get(coupon).map(|row| row.campaign.as_str());
        let id = stored.or_else(|| Some(last_segment(self.told_campaigns.get(coupon)?)))?;
        self.sale.campaigns.iter().find(|campaign| last_segment(&campaign.name) == id)
    }

    /// An access code comes first, then the request's grade, and then the member's.
    pub(crate) fn find_grade(&self, buyer: &str, grade: &str, access_code: &str) -> String {
        let sent = self.sale.find_code(access_code).map_or(grade, |code| &code.grade);
        fold_name(if sent.is_empty() { self.sale.grades.get(buyer).map_or("", String::as_str) } else { sent })
    }
}

impl SaleModel {
    pub(crate) fn new(hall: Arc<Hall>, terms: &v1::Performance) -> Self {
        Self {
            hall,
            terms: Arc::new(SaleTerms::new(terms.clone(), 0)),
            claims: BTreeMap::new(),
            holds: BTreeMap::new(),
            orders: BTreeMap::new(),
            waitlists: BTreeMap::new(),
            groups: Vec::new(),
            sellers: BTreeMap::new(),
            pause: None,
            cancelled_at: None,
            released: BTreeSet::new(),
            has_withheld_offers: false,
            admissions: Arc::default(),
            paces: Arc::default(),
            door: Arc::default(),
            began_at: None,
        }
    }

    pub(crate) fn name(&self) -> &str {
        &self.terms.wire.name
    }

    pub(crate) fn is_free(&self, seat: u32) -> bool {
        !self.claims.contains_key(&seat)
    }

    pub(crate) fn owner_of(&self, seat: u32) -> Option<&str> {
        match self.claims.get(&seat)? {
            Claim::Hold(hold) => Some(&self.holds[hold].buyer),
            Claim::Order(order) => Some(&self.orders[order].wire.buyer_id),
            Claim::Blocked => None,
        }
    }

    /// The seats that a buyer holds, is paying for, has bought or has received. A listed seat counts until its payout.
    pub(crate) fn count_seats_of(&self, buyer: &str) -> u32 {
        let parted = self.orders.values().map(|order| {
            let received = order.recipients.values().filter(|holder| *holder == buyer).count();
            if order.wire.buyer_id == buyer { order.wire.resales.len() } else { received }
        });
        (self.claims.keys().filter(|seat| self.owner_of(**seat) == Some(buyer)).count()
            + parted.sum::<usize>()) as u32
    }

    pub(crate) fn has_room(&self, buyer: &str) -> bool {
        self.count_seats_of(buyer) < self.terms.limits.seats_per_buyer_max()
    }

    /// The id of a seat's unreleased allotment; empty for a public seat.
    pub(crate) fn allotment_of(&self, seat: u32) -> &str {
        let mut allotments = self.terms.wire.allotments.iter();
        let found = allotments
            .find(|allotment| allotment.seats.contains(&seat) && !self.released.contains(&allotment.id));
        found.filter(|_| self.find_seller(seat).is_none()).map_or("", |allotment| &allotment.id)
    }

    /// The wheelchair place that a companion seat needs at this time.
    pub(crate) fn find_needed_place(&self, seat: u32, now: u64) -> Option<u32> {
        let is_bound = to_time(self.terms.wire.companion_release_time).is_none_or(|release| now < release);
        self.hall.seat(seat).companion_of.filter(|_| is_bound)
    }

    pub(crate) fn list_waiters(&self, seat: u32) -> &[String] {
        self.waitlists.get(&self.hall.waitlist_of(seat)).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn find_position(&self, buyer: &str, seat: u32) -> Option<u32> {
        self.list_waiters(seat).iter().position(|waiter| waiter == buyer).map(|index| index as u32 + 1)
    }

    pub(crate) fn list_waits(&self, buyer: &str) -> Vec<u32> {
        self.waitlists.keys().copied().filter(|seat| self.find_position(buyer, *seat).is_some()).collect()
    }

    /// The time that the deadlines of holds are compared with. It stands still in a pause with `holds_wait`.
    pub(crate) fn hold_time(&self, now: u64) -> u64 {
        if self.pause.as_ref().is_some_and(|pause| pause.holds_wait) { self.admission_time(now) } else { now }
    }

    /// The same for admissions, whose time stands still in every pause.
    pub(crate) fn admission_time(&self, now: u64) -> u64 {
        self.pause.as_ref().and_then(|pause| to_time(pause.pause_time)).map_or(now, |since| since.min(now))
    }

    pub(crate) fn is_admitted(&self, buyer: &str, now: u64) -> bool {
        self.admissions.get(buyer).is_some_and(|turn| self.admission_time(now) < turn.deadline)
    }
}

pub(crate) fn is_alias(buyer: &str) -> bool {
    buyer.len() > 64
}

/// Grades, categories, zones and ticket types match regardless of letter case and surrounding spaces.
pub(crate) fn fold_name(name: &str) -> String {
    name.trim().to_lowercase()
}

/// The id in a resource name.
pub(crate) fn last_segment(name: &str) -> &str {
    name.rsplit_once('/').map_or(name, |(_, id)| id)
}

/// The number in the name of a hold or an order. Without one it is 0, which no hold or order has.
pub(crate) fn parse_number(name: &str) -> u64 {
    last_segment(name).parse().unwrap_or(0)
}

pub(crate) fn to_time(time: Option<prost_types::Timestamp>) -> Option<u64> {
    time.as_ref().map(earlybird_proto::time::unix_ms)
}

pub(crate) fn to_ms(span: Option<prost_types::Duration>) -> u64 {
    span.as_ref().map_or(0, earlybird_proto::time::duration_ms).cast_unsigned()
}

pub(crate) fn wire_time(ms: u64) -> Option<prost_types::Timestamp> {
    Some(earlybird_proto::time::timestamp(ms))
}

pub(crate) fn wire_span(ms: u64) -> Option<prost_types::Duration> {
    Some(earlybird_proto::time::duration(ms.cast_signed()))
}

pub(crate) fn to_numbers(seats: &[earlybird_engine::SeatIndex]) -> Vec<u32> {
    seats.iter().map(|seat| seat.0).collect()
}

/// An exchange without the seats that are in both of its lists. Each such seat joins its two pairs into one.
pub(crate) fn drop_staying_seats(sent: &v1::ExchangeSeatsRequest) -> v1::ExchangeSeatsRequest {
    let mut short = sent.clone();
    while let Some((from, to)) = short
        .old_seats
        .iter()
        .enumerate()
        .find_map(|(to, old)| Some((short.new_seats.iter().position(|new| new == old)?, to)))
    {
        short.new_seats[from] = short.new_seats[to];
        short.new_seats.remove(to);
        short.old_seats.remove(to);
    }
    if short.old_seats.is_empty() { sent.clone() } else { short }
}
