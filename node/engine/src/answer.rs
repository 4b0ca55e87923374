//! What an accepted request is answered with.

use serde::{Deserialize, Serialize};

use crate::{CategoryIndex, HoldId, OrderId, RefundId, SeatIndex, Seats, Sequence, Timestamp, Transfer};

/// The answer to an accepted command. It is remembered, and a repeated request gets it as it was (I8).
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answer {
    Held {
        hold: HoldId,
        seats: Seats,
        /// When it lapses.
        deadline: Timestamp,
        /// Whether best available chose the seats, and if so whether they are side by side.
        together: Option<bool>,
    },
    /// A hold lives longer, before format 9. While holds wait, the deadline is in [`crate::State::hold_time`].
    Extended { hold: HoldId, seats: Seats, deadline: Timestamp },
    /// A hold was given back.
    Released {
        /// The hold that was.
        hold: HoldId,
    },
    /// A payment may be sent to the provider.
    PaymentBegun {
        order: OrderId,
        /// What is charged, in minor units.
        amount_minor: i64,
    },
    /// A refund may be sent to the provider.
    RefundBegun {
        refund: RefundId,
        order: OrderId,
        /// What goes back, in minor units.
        amount_minor: i64,
    },
    /// The buyer queues for the seat.
    WaitlistJoined {
        seat: SeatIndex,
        /// Place in the queue at that moment, counted from 1.
        position: u32,
    },
    /// The buyer queues for the seat no more.
    WaitlistLeft { seat: SeatIndex },
    /// Seats are out of the sale.
    Blocked,
    /// Seats are in the sale again.
    Unblocked,
    /// What a timer, a payment provider or an administrator told was noted.
    Done,
    /// A hold lives longer. From format 9 on, the answer has all that the reply needs, so a retry does not depend on the state.
    ExtendedUntil { hold: HoldId, seats: Seats, expires_at: Timestamp, is_offer: bool },
    /// A scanner was added.
    ScannerCreated { number: u32 },
    /// [`Answer::TicketIssued`] as format 9 stores it. No caller gets it.
    TicketReissued { seat: SeatIndex },
    /// The ticket of a seat has a new code.
    TicketIssued { seat: SeatIndex, issued_at: Timestamp },
    /// The terms were changed by this entry, which has them. From format 10 on.
    TermsChanged { sequence: Sequence, revision: u64 },
    /// The buyer queues as a group. From format 10 on.
    GroupJoined { category: CategoryIndex, count: u32, position: u32 },
    /// The buyer queues as a group no more. From format 10 on.
    GroupLeft,
    /// Tickets were offered, accepted or given back, or their offer was cancelled. From format 10 on.
    Transferred(#[serde(with = "crate::event::tagged")] Box<Transfer>),
}
