//! What a performance is configured with: phases, limits and prices.

use std::collections::BTreeMap;

use earlybird_text::names::find_name;
use serde::{Deserialize, Serialize};

use crate::allotment::check_allotments;
use crate::{
    Allotment, CategoryIndex, FormerStart, Grade, InvalidSetup, Layout, LongOffers, Millis, RefundPolicy,
    Rejection, ReturnPolicy, SeatIndex, SeatNote, SeatPrice, TermsExtension, TicketType, Timestamp,
};

/// The rules of one performance. They change by [`crate::Event::TermsChanged`] alone.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// Sale phases, ordered by opening time; they do not overlap. At least one.
    pub phases: Vec<SalePhase>,
    /// Limits per hold, per buyer and per seat.
    pub limits: Limits,
    /// Price of one seat as an ordinary ticket in minor units of `currency`, by [`crate::CategoryIndex`].
    pub price_minor_by_category: Vec<i64>,
    /// What a buyer may choose instead of an ordinary ticket. None in a journal of an older form than 4.
    pub ticket_types: Vec<TicketType>,
    /// Seats that cost something else than others of their category, each once and in order. None in a journal of an older form than 5.
    pub seat_prices: Vec<(SeatIndex, SeatPrice)>,
    /// What each ticket costs on top of its price, in minor units. Nothing in a journal of an older form than 4.
    pub booking_fee_minor: i64,
    /// ISO 4217 code of all prices, such as `KRW`.
    pub currency: Box<str>,
    /// What buyers get back who do not want their seats any more.
    pub refunds: RefundPolicy,
    /// What becomes of seats that come back. The default in a journal of an older form than 4.
    pub returns: ReturnPolicy,
    /// How long a virtual account may stay unpaid, counted from when the provider opened it; none refuses virtual accounts.
    pub deposit_ttl_ms: Option<Millis>,
    /// Fields that format 8 does not have. Each record stores them behind its body.
    #[serde(skip)]
    pub extension: Option<Box<TermsExtension>>,
}

impl Settings {
    /// Whether the settings make sense for a layout.
    ///
    /// # Errors
    /// The first fault that is found: a category without a price or with a negative one, a ticket type, a price of a single seat or a booking
    /// fee that makes no sense, no phase, phases that end before they begin, overlap or are out of order, a shortest rest that is longer than
    /// the longest, or a refund fee that is negative or more than all.
    pub fn check(&self, layout: &Layout) -> Result<(), InvalidSetup> {
        let fault = |what: String| Err(InvalidSetup(what.into()));
        let (prices, categories) = (self.price_minor_by_category.len(), layout.categories.len());
        if prices != categories {
            return fault(format!("there are {prices} prices for {categories} categories"));
        }
        if let Some(category) = self.price_minor_by_category.iter().position(|&price| price < 0) {
            return fault(format!("the price of category {category} is negative"));
        }
        if self.booking_fee_minor < 0 {
            return fault("the booking fee is negative".to_owned());
        }
        for (index, ticket_type) in self.ticket_types.iter().enumerate() {
            ticket_type.check(&self.ticket_types[..index], categories)?;
        }
        if !self.seat_prices.is_sorted_by(|(seat, _), (next, _)| seat < next) {
            return fault("the prices of single seats are out of order".to_owned());
        }
        let is_possible =
            |(seat, price): &&(SeatIndex, SeatPrice)| layout.contains(*seat) && price.is_for(categories);
        if let Some((seat, _)) = self.seat_prices.iter().find(|own| !is_possible(own)) {
            return fault(format!("the price of seat {seat} makes no sense"));
        }
        if self.phases.is_empty() {
            return fault("there is no sale phase".to_owned());
        }
        if let Some(phase) = self.phases.iter().position(|phase| phase.opens_at >= phase.closes_at) {
            return fault(format!("phase {phase} closes before it opens"));
        }
        if self.phases.windows(2).any(|pair| pair[0].closes_at > pair[1].opens_at) {
            return fault("phases overlap or are out of order".to_owned());
        }
        let mut rooms = self.extension.iter().flat_map(|extension| &extension.waiting_rooms);
        if rooms.any(|(&phase, room)| phase as usize >= self.phases.len() || room.is_empty()) {
            return fault("a waiting room has no id or no phase".to_owned());
        }
        check_allotments(self.allotments(), layout)?;
        self.tax().map_or(Ok(()), crate::TaxTerms::check)?;
        self.returns.check()?;
        self.refunds.check()
    }

    /// Each phase with the id of its waiting room, if it has one.
    pub fn phases_with_rooms(&self) -> impl Iterator<Item = (&SalePhase, Option<&str>)> {
        let room_of = |position| Some(self.extension.as_ref()?.waiting_rooms.get(&position)?.as_str());
        (0..).zip(&self.phases).map(move |(position, phase)| (phase, room_of(position)))
    }

    /// The phases that name a waiting room, given by its id, in the order in which they open.
    pub fn phases_of_room(&self, room: &str) -> impl Iterator<Item = &SalePhase> {
        self.phases_with_rooms().filter(move |(_, named)| *named == Some(room)).map(|(phase, _)| phase)
    }

    /// Whether any phase has a waiting room.
    #[inline]
    #[must_use]
    pub fn has_waiting_room(&self) -> bool {
        self.extension.as_ref().is_some_and(|extension| !extension.waiting_rooms.is_empty())
    }

    /// The id of the waiting room of the phase that is open at `now`.
    #[inline]
    #[must_use]
    pub fn waiting_room_at(&self, now: Timestamp) -> Option<&str> {
        if !self.has_waiting_room() {
            return None;
        }
        self.phases_with_rooms().find(|(phase, _)| phase.opens_at <= now && now < phase.closes_at)?.1
    }

    /// The allotments, released ones included.
    #[must_use]
    pub fn allotments(&self) -> &[Allotment] {
        self.extension.as_ref().map_or(&[], |extension| &extension.allotments)
    }

    /// When the sale of an allotment opens: at its own time, or with the first phase.
    #[must_use]
    pub fn opening_of(&self, allotment: &Allotment) -> Timestamp {
        allotment.opens_at_ms.map_or_else(|| self.phases[0].opens_at, Timestamp)
    }

    /// From when on companion seats are sold like other seats; none for never.
    #[must_use]
    pub fn companion_release_time(&self) -> Option<Timestamp> {
        self.extension.as_ref()?.companion_release_ms.map(Timestamp)
    }

    /// Whether a companion seat needs its wheelchair place at `now`.
    #[must_use]
    pub fn binds_companions(&self, now: Timestamp) -> bool {
        self.companion_release_time().is_none_or(|release| now < release)
    }

    /// How often a buyer may exchange seats of one order.
    #[must_use]
    pub fn exchanges_max(&self) -> u32 {
        self.extension.as_ref().map_or(0, |extension| extension.exchanges_max)
    }

    /// Whether a buyer may keep only seats that could be bought without those that go back.
    #[must_use]
    pub fn remaining_seats_must_qualify(&self) -> bool {
        self.extension.as_ref().is_some_and(|extension| extension.remaining_seats_must_qualify)
    }

    /// Earlier start times, the oldest first.
    #[must_use]
    pub fn former_starts(&self) -> &[FormerStart] {
        self.extension.as_ref().map_or(&[], |extension| &extension.former_starts)
    }

    #[must_use]
    pub fn seat_notes(&self) -> &[SeatNote] {
        self.extension.as_ref().map_or(&[], |extension| &extension.seat_notes)
    }

    /// For how many hours after the payment a refund step fits, by the position of the step.
    #[must_use]
    pub fn refund_step_hours(&self) -> &BTreeMap<u32, u32> {
        static NONE: BTreeMap<u32, u32> = BTreeMap::new();
        self.extension.as_ref().map_or(&NONE, |extension| &extension.refund_step_hours)
    }

    #[must_use]
    pub fn long_offers(&self) -> Option<LongOffers> {
        self.extension.as_ref()?.long_offers
    }

    #[must_use]
    pub fn requires_sign_in(&self) -> bool {
        self.extension.as_ref().is_some_and(|extension| extension.sign_in_required)
    }

    #[inline]
    #[must_use]
    pub fn is_draft(&self) -> bool {
        self.extension.as_ref().is_some_and(|extension| extension.is_draft)
    }

    /// The random part of the order ids at the payment provider. None for a performance from before format 12.
    #[must_use]
    pub fn order_id_salt(&self) -> Option<u32> {
        self.extension.as_ref()?.order_id_salt
    }

    pub fn set_order_id_salt(&mut self, salt: u32) {
        self.extension.get_or_insert_default().order_id_salt = Some(salt);
    }

    /// The life of an offer that is made at `now`.
    pub(crate) fn offer_life(&self, now: Timestamp) -> Millis {
        let long = self
            .long_offers()
            .and_then(|long| Some((long.start_ms?.saturating_sub(now.0) / 24).min(long.ttl_ms_max)));
        self.limits.offer_ttl_ms.min(self.limits.hold_total_ms_max).max(Millis(long.unwrap_or(0)))
    }

    /// How long before the start buyers get the codes of their tickets; none for at once.
    #[must_use]
    pub fn reveal_before_start(&self) -> Option<Millis> {
        self.extension.as_ref()?.reveal_before_start_ms.map(Millis)
    }

    /// What one buyer may do over time. Who gives a seat back leaves it to others for as long as it may rest, and then for the usual pause. How
    /// long it really rests would tell them when to come.
    pub(crate) fn limits_over_time(&self) -> LimitsOverTime {
        let mut limits = self.limits.over_time;
        if let pause @ Millis(1..) = limits.hold_again_after_ms {
            limits.hold_again_after_ms = Millis(pause.0.saturating_add(self.returns.rest_ms_max.0));
        }
        limits
    }

    /// The price of a seat, which is of this category, as a ticket of this type, without the booking fee; none if it is not sold so. The
    /// ordinary ticket has no name.
    #[must_use]
    pub fn seat_price(&self, seat: SeatIndex, category: CategoryIndex, ticket_type: &str) -> Option<i64> {
        let own = self.seat_prices.binary_search_by_key(&seat, |(seat, _)| *seat);
        match own.ok().map(|place| self.seat_prices[place].1) {
            None => self.ticket_price(category, ticket_type),
            Some(SeatPrice::OfCategory(other)) => self.ticket_price(other, ticket_type),
            Some(SeatPrice::Amount(amount_minor)) if ticket_type.is_empty() => Some(amount_minor),
            Some(SeatPrice::Amount(amount_minor)) => {
                self.ticket_price(category, ticket_type).map(|price_minor| price_minor.min(amount_minor))
            }
        }
    }

    /// The same for a seat that costs what others of its category do.
    pub(crate) fn ticket_price(&self, category: CategoryIndex, ticket_type: &str) -> Option<i64> {
        let category = usize::from(category.0);
        if ticket_type.is_empty() {
            return self.price_minor_by_category.get(category).copied();
        }
        let found = self.ticket_types.iter().find(|known| *known.name == *ticket_type)?;
        found.price_minor_by_category.get(category).copied()?
    }

    /// Whether the last phase has closed.
    #[must_use]
    pub fn is_sale_over(&self, now: Timestamp) -> bool {
        self.phases.last().is_none_or(|phase| phase.closes_at <= now)
    }

    /// When the last presale ends, if there is one: from then on nobody is asked for a grade.
    #[must_use]
    pub fn presales_end(&self) -> Option<Timestamp> {
        let is_presale = |phase: &&SalePhase| matches!(phase.audience, Audience::Presale(_));
        self.phases.iter().rfind(is_presale).map(|phase| phase.closes_at)
    }

    /// Whether who may buy at `now` depends on the buyer's grade.
    #[must_use]
    pub fn asks_for_grade(&self, now: Timestamp) -> bool {
        let open = self.phases.iter().find(|phase| phase.opens_at <= now && now < phase.closes_at);
        open.is_some_and(|phase| matches!(phase.audience, Audience::Presale(_)))
    }

    /// Returns the phase that is open at `now` for a buyer of this grade. Rejects the buyer if there is none.
    #[inline]
    pub(crate) fn require_open_phase(
        &self,
        now: Timestamp,
        grade: Option<&Grade>,
    ) -> Result<&SalePhase, Rejection> {
        let later = || self.phases.iter().filter(|phase| phase.opens_at > now);
        let Some(open) = self.phases.iter().find(|phase| phase.opens_at <= now && now < phase.closes_at)
        else {
            return Err(Rejection::SaleNotOpen { opens_at: later().map(|phase| phase.opens_at).next() });
        };
        if open.audience.admits(grade) {
            return Ok(open);
        }
        let opens_at = later().find(|phase| phase.audience.admits(grade)).map(|phase| phase.opens_at);
        Err(Rejection::PresaleOnly { opens_at })
    }
}

/// A window in which seats are sold: `opens_at <= now < closes_at`. Its waiting room is in [`TermsExtension::waiting_rooms`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SalePhase {
    /// Who may buy.
    pub audience: Audience,
    /// First moment of the window.
    pub opens_at: Timestamp,
    /// First moment after the window.
    pub closes_at: Timestamp,
    /// Whether buyers may join waitlists in this phase.
    pub waitlist_open: bool,
}

/// Who may buy in a phase.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Audience {
    /// `presale`: members of one of these grades.
    Presale(Vec<Grade>),
    /// `general`: everyone.
    General,
}

impl Audience {
    #[inline]
    pub(crate) fn admits(&self, grade: Option<&Grade>) -> bool {
        match self {
            Self::General => true,
            Self::Presale(members) => grade.is_some_and(|grade| find_name(members, &grade.0).is_some()),
        }
    }
}

/// A limit on everything that a buyer or a queue can grow.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Limits {
    /// Seats in one hold.
    pub seats_per_hold_max: u32,
    /// Seats that one buyer has held, being paid or bought, together.
    pub seats_per_buyer_max: u32,
    /// Waitlist places of one buyer.
    pub waitlist_entries_per_buyer_max: u32,
    /// Waiters of one seat.
    pub waiters_per_seat_max: u32,
    /// How often one hold may be extended.
    pub hold_extensions_max: u32,
    /// Life of a hold, and of each extension counted from the moment of the extension.
    pub hold_ttl_ms: Millis,
    /// Life of an offer made to a waiter.
    pub offer_ttl_ms: Millis,
    /// Longest life of a hold counted from its creation, extensions included.
    pub hold_total_ms_max: Millis,
    /// Declined payments of one hold, and refused refunds of one order that its buyer asked for: each leaves a record.
    pub payment_attempts_max: u32,
    /// How long an answered `request_id` is remembered (I8).
    pub request_memory_ms: Millis,
    /// How many answered `request_id`s are remembered; the oldest is forgotten first, and payments and refunds last.
    pub requests_remembered_max: u32,
    /// What one buyer may do over time.
    pub over_time: LimitsOverTime,
}

/// Limits of one buyer over time; 0 is none. They count what is given back, since without giving back a buyer soon has all that
/// they may have at once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LimitsOverTime {
    /// How long a buyer who gave a seat back, or let it lapse, must wait until they can hold it again.
    pub hold_again_after_ms: Millis,
    /// Holds that end unpaid within a day.
    pub unpaid_holds_per_day_max: u32,
    /// How long those holds were kept, times their seats.
    pub unpaid_seat_time_ms_per_day_max: Millis,
    /// Commands that are accepted within a minute, counted from the first thing that the buyer gives back.
    pub commands_per_minute_max: u32,
    /// The buyer's share of [`Limits::requests_remembered_max`], without payments and refunds.
    pub requests_per_buyer_max: u32,
}

impl LimitsOverTime {
    pub const NONE: Self = Self {
        hold_again_after_ms: Millis(0),
        unpaid_holds_per_day_max: 0,
        unpaid_seat_time_ms_per_day_max: Millis(0),
        commands_per_minute_max: 0,
        requests_per_buyer_max: 0,
    };

    /// The limits where nobody chose others: in proportion to what a buyer may have at once, since a box office lets more go than a
    /// family. They are more than an honest buyer needs who tries twenty times, and lets some of the holds lapse.
    ///
    /// Performances that were stored before there were such limits have these, so a journal is replayed with them: other
    /// proportions need a new version of the stored performance.
    #[must_use]
    pub fn usual_for(limits: &Limits) -> Self {
        let seats = limits.seats_per_buyer_max.max(8);
        let hold_total_ms = limits.hold_total_ms_max.0.max(1_200_000);
        Self {
            hold_again_after_ms: Millis(5_000),
            unpaid_holds_per_day_max: seats.saturating_mul(12),
            unpaid_seat_time_ms_per_day_max: Millis(hold_total_ms.saturating_mul(u64::from(seats) * 6)),
            commands_per_minute_max: seats.saturating_mul(15),
            requests_per_buyer_max: seats.saturating_mul(8),
        }
    }
}

impl Limits {
    /// Orders of one buyer, refunded ones and those declined lately included, since each takes memory. As many as payments of all the holds
    /// that the buyer may have at once.
    pub(crate) fn orders_per_buyer_max(&self) -> u32 {
        self.payment_attempts_max.saturating_mul(self.seats_per_buyer_max)
    }
}

impl Default for Limits {
    fn default() -> Self {
        let limits = Self {
            seats_per_hold_max: 8,
            seats_per_buyer_max: 8,
            waitlist_entries_per_buyer_max: 8,
            waiters_per_seat_max: 10_000,
            hold_extensions_max: 1,
            hold_ttl_ms: Millis(600_000),
            offer_ttl_ms: Millis(600_000),
            hold_total_ms_max: Millis(1_200_000),
            payment_attempts_max: 10,
            request_memory_ms: Millis(1_800_000),
            requests_remembered_max: 1_000_000,
            // They follow the others, so they come last.
            over_time: LimitsOverTime::NONE,
        };
        Self { over_time: LimitsOverTime::usual_for(&limits), ..limits }
    }
}
