//! The rules that the audit checks.

use strum::VariantArray;

/// One check of the audit. An invariant can have several. They are reported in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, VariantArray)]
pub(super) enum Rule {
    OneClaim,
    StaysSold,
    Money,
    Coupons,
    PaymentInTime,
    HoldInTime,
    ExpiryInTime,
    JoinOrder,
    NobodyPassedOver,
    OneEffect,
    Epochs,
    AllOrNothing,
    Counts,
    Journal,
    Agreement,
    Snapshot,
    Replays,
    OrdersTable,
    LiveState,
    Limits,
    Allotments,
    Exchanges,
    Tickets,
    CheckIns,
    Admissions,
    Resale,
    Transfers,
    Ballots,
}

impl Rule {
    /// The id of the invariant, and a description of the check.
    pub(super) fn id_and_description(self) -> (&'static str, &'static str) {
        match self {
            Self::OneClaim => {
                ("I1", "a seat has one claim at most: only a free seat is held, offered or blocked")
            }
            Self::StaysSold => {
                ("I2", "a sold seat leaves its order only by a refund or an exchange of that order")
            }
            Self::Money => (
                "I3",
                "a payment charges what its seats cost less the discount; refunds and fees add up to it",
            ),
            Self::Coupons => ("I14", "no two orders that are being paid or are paid use the same coupon"),
            Self::PaymentInTime => {
                ("I4", "a payment begins before the deadline of its hold, and is settled once")
            }
            Self::HoldInTime => (
                "I5",
                "a hold is used before its deadline only, and expires no sooner; seats that come back rest if they have to",
            ),
            Self::ExpiryInTime => (
                "I5",
                "a lapsed hold expires within the bound, unless its owner changed or the store was away",
            ),
            Self::JoinOrder => {
                ("I6", "offers of a seat follow the order in which its waiters joined, or a draw among all")
            }
            Self::NobodyPassedOver => {
                ("I7", "no eligible waiter is passed over or left out, and none waits for a free seat")
            }
            Self::OneEffect => ("I8", "a request_id has one effect for as long as it is remembered"),
            Self::Epochs => ("I9", "epochs never go down along the journal"),
            Self::AllOrNothing => ("I10", "all seats of a hold are claimed, sold and freed together"),
            Self::Counts => (
                "I11",
                "free + held + paying + sold + blocked = capacity, in ledger and engine, at every entry",
            ),
            Self::Journal => {
                ("I12", "the journal has no gap, and every entry is readable and follows from those before")
            }
            Self::Agreement => ("I12", "ledger and engine agree: every seat, hold, order, refund and waiter"),
            Self::Snapshot => {
                ("I12", "the newest snapshot and the entries after it give the state of the whole journal")
            }
            Self::Replays => (
                "I12",
                "this release comes to each state of which another one, or itself, has made a snapshot",
            ),
            Self::OrdersTable => {
                ("I12", "the orders table has every order of the journal as the journal has it, and no other")
            }
            Self::LiveState => ("I12", "the live state is the state of the journal"),
            Self::Allotments => (
                "I15",
                "an allotted seat is held through its allotment, and a companion seat with its wheelchair place",
            ),
            Self::Exchanges => (
                "I17",
                "an exchange replaces seats of a paid order one for one; a buyer's keeps to price and limit",
            ),
            Self::Tickets => (
                "I18",
                "a seat has one valid ticket at most, only while it is sold, and each is later than the last",
            ),
            Self::CheckIns => (
                "I19",
                "a ticket enters once, and once more after each exit; every other uploaded entry is a conflict",
            ),
            Self::Admissions => (
                "I20",
                "in a phase with a waiting room, only buyers whom it has admitted hold seats or join waitlists",
            ),
            Self::Resale => (
                "I23",
                "a listed line ends with its seat and a new code, or with its payout, and never with both",
            ),
            Self::Transfers => (
                "I24",
                "a transfer is accepted once, in time, and with new codes; the payer cannot dispose of its tickets",
            ),
            Self::Ballots => (
                "I25",
                "only winners take seats of an allotment that a ballot has locked, each once and in the order of the draw",
            ),
            Self::Limits => ("I13", "no buyer, hold or waitlist exceeds the limits of the performance"),
        }
    }

    /// The rule for a violation that the engine's own check has found.
    pub(super) fn of_engine(id: &str) -> Self {
        Self::VARIANTS.iter().copied().find(|rule| rule.id_and_description().0 == id).unwrap_or(Self::Journal)
    }
}
