//! What happened. Events are facts: `evolve` applies them without judging.

use serde::{Deserialize, Serialize};
use smallvec::SmallVec;

use crate::{
    BallotLock, BuyerId, ChannelCorrection, EntryExtension, Form, FormerStart, GroupOffer, GroupWish, HoldId,
    Listing, OrderId, PaymentIntent, RefundId, RequestStamp, Scan, Scanner, SeatIndex, Seats, Sequence,
    Settings, Terms, Timestamp, Transfer,
};

pub(crate) mod tagged;
pub(crate) mod v2;
pub(crate) mod v3;
pub(crate) mod v4;
pub(crate) mod written;

/// One record of the journal: everything that one decision changed, together or not at all.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// How it is written.
    pub form: Form,
    /// Place in the journal.
    pub sequence: Sequence,
    /// When it was decided.
    pub at: Timestamp,
    /// The request that caused it, from form 7 on hashed; none when a timer did.
    pub request: Option<RequestStamp>,
    /// Who caused it, see [`caller_name`]; empty for the buyer that it is about, for timers and for the node itself.
    pub by: Box<str>,
    /// Since when the store had taken nothing, if a deadline came meanwhile: then it may have been kept late, and nobody could pay.
    pub store_away_since: Option<Timestamp>,
    /// What happened, in order. The first event is the one that was asked for; the rest follow from it.
    pub events: Events,
    /// Fields that format 8 does not have.
    pub extension: Option<Box<EntryExtension>>,
}

impl Entry {
    /// The entry of a deadline that came in an outage of the store.
    #[must_use]
    pub fn in_outage_since(self, away_since: Timestamp) -> Self {
        Self { store_away_since: Some(away_since), ..self }
    }

    /// Whether it creates a long hold.
    #[must_use]
    pub fn is_long_hold(&self) -> bool {
        let origin = self.extension.as_ref().and_then(|extension| extension.hold_origin.as_ref());
        origin.is_some_and(|origin| origin.long_until_ms.is_some())
    }

    /// The settings of each event that changes the terms.
    pub(crate) fn terms(&self) -> impl Iterator<Item = &Settings> {
        self.events.iter().filter_map(|event| match event {
            Event::TermsChanged { terms } => Some(&terms.settings),
            _ => None,
        })
    }

    pub(crate) fn terms_mut(&mut self) -> impl Iterator<Item = &mut Settings> {
        self.events.iter_mut().filter_map(|event| match event {
            Event::TermsChanged { terms } => Some(&mut terms.settings),
            _ => None,
        })
    }
}

/// The longest name of a caller that an entry keeps.
const NAME_CHARS_MAX: usize = 100;

/// How entries name a caller: by role and name, such as `admin:kim`. Empty if nobody knows the name.
#[must_use]
pub fn caller_name(role: &str, name: &str) -> Box<str> {
    if name.is_empty() {
        return Box::default();
    }
    format!("{role}:{}", name.chars().take(NAME_CHARS_MAX).collect::<String>()).into()
}

/// What one decision changes, in order.
pub(crate) type Events = SmallVec<Event, 1>;

/// One fact. The buyers that it names are written apart from it, see `written.rs`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[cfg_attr(test, derive(strum::VariantNames))]
#[strum(serialize_all = "snake_case")]
pub enum Event {
    /// FREE → HELD by a buyer's own request.
    Held {
        hold: HoldId,
        /// Its owner.
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        /// Its seats, in the order asked for.
        seats: Seats,
        /// When it lapses.
        deadline: Timestamp,
        /// Whether best available chose the seats, and if so whether they are side by side.
        together: Option<bool>,
    },
    /// FREE → HELD by an offer to the first eligible waiter of a seat, or to one who was drawn. They leave the waitlist by it.
    Offered {
        hold: HoldId,
        /// The waiter.
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        seat: SeatIndex,
        /// When the offer lapses.
        deadline: Timestamp,
        /// None if the order of the waitlist has decided, as always in an entry of an older form than 4.
        draw: Option<Draw>,
    },
    /// A hold lives longer.
    Extended { hold: HoldId, deadline: Timestamp },
    /// HELD → FREE, by its owner.
    Released { hold: HoldId },
    /// HELD → FREE, because its deadline came.
    Expired { hold: HoldId },
    /// HELD → PAYING; the order exists from here on.
    PaymentBegun {
        order: OrderId,
        /// The hold that is paid.
        hold: HoldId,
        /// What is charged, in minor units of the performance's currency.
        amount_minor: i64,
        /// The provider's key for the payment.
        payment_key: Box<str>,
        /// The coupon that pays the rest of the price, if one does.
        coupon: Option<CouponUse>,
        /// What is charged for each seat of the hold, in their order; none in an entry of form 2.
        charges: Box<[SeatCharge]>,
    },
    /// PAYING → SOLD.
    PaymentConfirmed {
        order: OrderId,
        /// Empty in an entry of an older form than 4, and where nothing was to be paid.
        receipt: Receipt,
    },
    /// PAYING → HELD while time is left, else → FREE.
    PaymentDeclined {
        order: OrderId,
        /// The provider's reason.
        reason: Box<str>,
        /// Whether the deadline had passed, so that the seats are free.
        freed: bool,
    },
    /// A refund was asked for; the seats stay sold until the provider has agreed.
    RefundBegun {
        refund: RefundId,
        order: OrderId,
        /// The seats, all of them sold to the order; none when it was captured too late to have any.
        seats: Seats,
        /// What goes back, in minor units. Where this is 0 nobody has to be asked, and the same entry completes it.
        amount_minor: i64,
        /// What is kept of what was paid for the seats, in minor units.
        fee_minor: i64,
        /// Why.
        reason: RefundReason,
        /// Why, in the words of whoever asked; may be empty.
        note: Box<str>,
    },
    /// SOLD → FREE for the seats of the refund, if it has any.
    Refunded { refund: RefundId, order: OrderId },
    /// The provider refused the refund; the seats stay sold.
    RefundFailed {
        refund: RefundId,
        order: OrderId,
        /// The provider's reason.
        reason: Box<str>,
    },
    /// A buyer is last in a seat's waitlist.
    WaitlistJoined {
        seat: SeatIndex,
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
    },
    /// A buyer left a seat's waitlist.
    WaitlistLeft {
        seat: SeatIndex,
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
    },
    /// FREE → BLOCKED.
    Blocked { seats: Seats },
    /// BLOCKED → FREE.
    Unblocked { seats: Seats },
    /// The provider waits for a deposit to a virtual account. The order is PAYING on.
    DepositAwaited {
        order: OrderId,
        /// By when it must be paid.
        deadline: Timestamp,
    },
    /// DECLINED → PAID: the money was captured after all, and the seats were still to be had. They go from FREE, or from the
    /// hold if that lives on, to SOLD.
    LateSold { order: OrderId, receipt: Receipt },
    /// The performance will not take place: every hold that is not being paid is released, every waitlist is emptied, and
    /// nothing is sold from here on.
    PerformanceCancelled,
    /// An account was named that the money of a refund goes to, which waited for one. The account itself is no part of the
    /// journal, which is kept for ever.
    RefundAccountGiven { refund: RefundId, order: OrderId },
    /// The sale is over, and its last requests are outdated: none is remembered any more.
    RequestsForgotten,
    /// Nobody can hold seats or join a waitlist until the sale is resumed. From form 4 on.
    SalePaused {
        /// Why, in words for buyers; may be empty.
        reason: Box<str>,
        /// Whether the time of holds stands still meanwhile.
        holds_wait: bool,
    },
    /// A paused sale goes on. If holds have waited, all of them live longer by the length of the pause. From form 4 on.
    SaleResumed,
    /// Other terms hold from here on. From form 4 on.
    TermsChanged { terms: Box<Terms> },
    /// The performance is gone: nobody has ever held a seat of it, and nobody will. From form 4 on.
    PerformanceDeleted,
    /// FREE → HELD by nobody: seats that came back rest until the deadline of this hold. From form 4 on.
    Rested { hold: HoldId, seats: Seats, deadline: Timestamp },
    /// HELD → FREE, as [`Event::Expired`]: seats have rested, in the hold that nobody had. From form 4 on.
    RestEnded { hold: HoldId },
    /// No provider is asked about the payment: the caller says what became of the money. The order is PAYING until then. From form 4 on.
    SettlementAwaited {
        order: OrderId,
        /// By when; after that the payment counts as declined.
        deadline: Timestamp,
    },
    /// Orders that were declined long ago leave the memory, by number. From form 6 on.
    OrdersForgotten { orders: Box<[OrderId]> },
    /// The virtual account is to be closed. The order is PAYING until the provider has answered. From format 9 on.
    DepositCancelled {
        order: OrderId,
        /// Why, in the caller's words; may be empty.
        note: Box<str>,
    },
    /// The seats of an allotment are public from here on. From format 9 on.
    AllotmentReleased { id: Box<str> },
    /// SOLD → FREE for the old seats, and FREE → SOLD for the new ones. Each new seat takes the position and the charge of its old
    /// seat. From format 9 on.
    SeatsExchanged {
        order: OrderId,
        old_seats: Box<[SeatIndex]>,
        new_seats: Box<[SeatIndex]>,
        /// False if the buyer asked for it.
        is_box_office: bool,
    },
    /// The ticket of a seat has a later issue time, and is outside. From format 9 on, as are the events below.
    TicketReissued { order: OrderId, seat: SeatIndex, issued_at: Timestamp },
    /// A scan with a new id was decided.
    Scanned { scan: Box<Scan> },
    /// A scan that was decided online has gained an offline verdict. The event has the scan as it is now.
    ScanAmended { scan: Box<Scan> },
    /// The last passage of a ticket does not count any more. The event has the scan as it is now.
    ScanUndone { scan: Box<Scan> },
    /// A scanner was added.
    ScannerCreated { scanner: Box<Scanner> },
    /// The later scans of a scanner change no ticket.
    ScannerRevoked { number: u32 },
    /// A waiting room lets a buyer hold seats and join waitlists until the deadline. It replaces the buyer's earlier admission.
    Admitted {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        /// The id of the room.
        room: Box<str>,
        deadline: Timestamp,
    },
    /// The entry's request succeeded without an effect. From format 10 on.
    RequestRecorded,
    /// The provider has an object for the payment, which the node confirms next. The order is PAYING on. From format 10 on.
    IntentCreated(#[serde(with = "tagged")] Box<PaymentIntent>),
    /// The terms of this entry are those of a postponement, and have this record too. From format 10 on.
    Postponed(#[serde(with = "tagged")] Box<FormerStart>),
    /// A buyer is last in the queue for so many seats of a category. From format 10 on, as are the events below.
    GroupJoined {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        #[serde(with = "tagged")]
        wish: Box<GroupWish>,
    },
    /// A buyer has left that queue.
    GroupLeft {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        #[serde(with = "tagged")]
        wish: Box<GroupWish>,
    },
    /// FREE → HELD by an offer to a group.
    GroupOffered {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        #[serde(with = "tagged")]
        offer: Box<GroupOffer>,
    },
    /// The payer offers tickets to any buyer who knows the secret.
    TransferOffered(#[serde(with = "tagged")] Box<Transfer>),
    /// That offer is withdrawn.
    TransferCancelled(#[serde(with = "tagged")] Box<Transfer>),
    /// The buyer holds the tickets from here on. The same entry reissues them.
    TransferAccepted {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        #[serde(with = "tagged")]
        transfer: Box<Transfer>,
    },
    /// The buyer holds them no more. Unless they are void, the same entry reissues them for the payer.
    TransferReturned {
        #[serde(skip, default = "BuyerId::nobody")]
        buyer: BuyerId,
        #[serde(with = "tagged")]
        transfer: Box<Transfer>,
    },
    /// SOLD → FREE for resale. The codes are void.
    Listed(#[serde(with = "tagged")] Box<Listing>),
    /// FREE, or in the resale delay → SOLD to the seller again, with new codes.
    ListingEnded(#[serde(with = "tagged")] Box<Listing>),
    /// The listing of held seats ends if their holds end unpaid.
    ListingRecalled(#[serde(with = "tagged")] Box<Listing>),
    /// An earlier event of the entry has sold listed seats, so their seller is owed the payout.
    Resold(#[serde(with = "tagged")] Box<Listing>),
    /// Only the winners of a ballot get seats of an allotment from here on.
    BallotLocked(#[serde(with = "tagged")] Box<BallotLock>),
    /// That lock ends. Unless the performance is cancelled, the same entry releases the allotment.
    BallotEnded(#[serde(with = "tagged")] Box<BallotLock>),
    /// A sale at the counter was paid by card and not in cash, or the other way round. From format 12 on.
    ChannelCorrected(#[serde(with = "tagged")] Box<ChannelCorrection>),
}

/// How it came that a waiter was drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Draw {
    /// The seat whose waitlist they leave by it: the one that is offered, or else the first of its category that they wait for.
    pub waited_for: SeatIndex,
    /// How many there were to draw from: everybody who waited for a seat of the category, each counted once.
    pub waiters: u32,
}

/// A coupon that pays a part of an order, or all of it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CouponUse {
    pub coupon: Box<str>,
    /// What it takes off the price, in minor units.
    pub discount_minor: i64,
}

/// What a seat is sold for, in minor units. Refunds give back what was paid for it, whatever prices are by then.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeatCharge {
    /// The ticket type that was chosen for it; empty for an ordinary ticket.
    pub ticket_type: Box<str>,
    /// Its price as that type.
    pub price_minor: i64,
    /// The booking fee, on top of the price.
    pub fee_minor: i64,
    /// Its part of the coupon's discount: nothing where the coupon is not for seats of its category.
    pub discount_minor: i64,
}

impl SeatCharge {
    /// What was paid for the seat. Only a damaged entry can have amounts that are too large for it.
    #[must_use]
    pub fn paid_minor(&self) -> i64 {
        self.price_minor.saturating_add(self.fee_minor).saturating_sub(self.discount_minor)
    }
}

/// What the payment provider says of a payment, for people and for their books.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Receipt {
    /// The merchant account that the money went to: refunds must come from the same.
    pub merchant_account: Box<str>,
    /// Where the buyer's receipt can be seen.
    pub url: Box<str>,
}

/// Why money goes back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, strum::IntoStaticStr)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
pub enum RefundReason {
    /// The buyer asked for it, within the policy of the performance.
    Buyer,
    /// An administrator asked for it.
    Admin,
    /// The performance does not take place.
    PerformanceCancelled,
    /// The money was captured when the seats were gone, or the buyer had no use for them any more.
    LateCapture,
    /// The bank took the deposit back: there is nothing to pay back, and the seats are free.
    DepositReverted,
    /// An administrator says that the money went back already, past the provider, who keeps that part of the payment: none is moved.
    PaidOutside,
    /// An administrator says that the provider has paid it back already. None is moved, and the provider's record decides. From form 5 on.
    PaidByProvider,
    /// Another buyer has paid for listed seats. It moves only money. From format 10 on.
    Resale,
}

impl RefundReason {
    /// Whether the money has gone back already, so that none may be sent.
    #[must_use]
    pub fn is_only_booked(self) -> bool {
        matches!(self, Self::PaidOutside | Self::PaidByProvider)
    }
}

/// The buyer of an event behind a shared or a mutable reference.
macro_rules! buyer_of {
    ($event:expr) => {
        match $event {
            Self::Held { buyer, .. }
            | Self::Offered { buyer, .. }
            | Self::WaitlistJoined { buyer, .. }
            | Self::WaitlistLeft { buyer, .. }
            | Self::GroupJoined { buyer, .. }
            | Self::GroupLeft { buyer, .. }
            | Self::GroupOffered { buyer, .. }
            | Self::TransferAccepted { buyer, .. }
            | Self::TransferReturned { buyer, .. }
            | Self::Admitted { buyer, .. } => Some(buyer),
            _ => None,
        }
    };
}

impl Event {
    /// Whether it offers seats to a waiter.
    #[must_use]
    pub fn is_offer(&self) -> bool {
        matches!(self, Self::Offered { .. } | Self::GroupOffered { .. })
    }

    /// The buyer whom it names itself.
    pub(crate) fn buyer(&self) -> Option<&BuyerId> {
        buyer_of!(self)
    }

    pub(crate) fn buyer_mut(&mut self) -> Option<&mut BuyerId> {
        buyer_of!(self)
    }

    /// The stable name that the journal stores beside the body.
    #[must_use]
    pub fn kind(&self) -> &'static str {
        self.into()
    }
}

#[cfg(test)]
mod tests {
    use strum::VariantNames as _;

    #[test]
    fn kinds_keep_their_stored_names() {
        let stored = "held offered extended released expired payment_begun payment_confirmed payment_declined \
            refund_begun refunded refund_failed waitlist_joined waitlist_left blocked unblocked \
            deposit_awaited late_sold performance_cancelled refund_account_given requests_forgotten \
            sale_paused sale_resumed terms_changed performance_deleted rested rest_ended \
            settlement_awaited orders_forgotten deposit_cancelled allotment_released seats_exchanged \
            ticket_reissued scanned scan_amended scan_undone scanner_created scanner_revoked admitted \
            request_recorded intent_created postponed group_joined group_left group_offered \
            transfer_offered transfer_cancelled transfer_accepted transfer_returned listed listing_ended \
            listing_recalled resold ballot_locked ballot_ended channel_corrected";
        assert!(super::Event::VARIANTS.starts_with(&stored.split(' ').collect::<Vec<_>>()));
    }
}
