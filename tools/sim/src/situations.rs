//! Rare situations that the simulation exists to reach. A search fails if few seeds reach one.

/// Declares the situations with their descriptions.
macro_rules! situations {
    ($($name:ident: $text:literal,)*) => {
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Situation {
            $($name,)*
        }

        impl Situation {
            pub(crate) const ALL: &[Self] = &[$(Self::$name,)*];

            pub(crate) fn describe(self) -> &'static str {
                match self {
                    $(Self::$name => $text,)*
                }
            }
        }
    };
}

situations! {
    // The store and the nodes.
    HandoffLostAnswer: "a handoff meets a lost answer",
    CommitLostAnswer: "a commit's answer is lost",
    CommitLandsLate: "a commit lands after its caller gave up",
    CommitRefused: "the store refuses the commit of a former owner",
    RoomLogLostAnswer: "the answer to a waiting room's commit is lost",
    CrashAtFailpoint: "a node crashes between two steps of a commit or a payment",
    RunEnded: "a node learns that it was declared dead",
    CrashDeclared: "two witnesses say that a node has crashed",
    BothWitnessesLie: "both witnesses of a crash are wrong",
    NodeLost: "a node never returns",

    // The provider.
    DepositReverted: "a bank takes a deposit back",
    SoldLate: "money that was captured after a decline buys the seats",
    ReturnedLate: "money that was captured after a decline goes back",
    CaptureLostAnswer: "the provider captures a payment while it is silent",
    RefundLostAnswer: "the provider refunds a payment while it is silent",
    ActionAbandoned: "a payment is declined because its action was not completed",
    ActionBeatsCancel: "a buyer completes an action just before the node cancels it",

    // The buyers.
    RetryGetsFirstAnswer: "a retried payment gets the order of an attempt with an unknown outcome",
    RepeatAnswered: "a buyer repeats a request that already had a reply",
    SessionUnanswered: "a command in a session gets no answer",
    NumberDrawn: "a draw gives a buyer a number that differs from the arrival",
    NotAdmitted: "a buyer without an admission is refused",
    OfferPaid: "a waiter pays for an offer",
    PaymentTooLate: "a payment is refused because its hold has ended",
    RefundAccepted: "a buyer's refund is accepted",
    SeatExchanged: "a buyer exchanges a seat",
    SecondScanRefused: "the door refuses a ticket that is inside",
    VoidTicketRefused: "the door refuses a refunded or exchanged ticket",
    CodeOutOfTickets: "an access code has no tickets left",
    BuyerErased: "a buyer is erased in a journal",
    WaiterDrawn: "a seat is offered by a draw",
    OrdersForgotten: "declined orders leave the memory after a day",

    GroupOffered: "a group is offered its seats",
    SeatResold: "a listed seat is sold",
    FeeLost: "a kept fee is booked as lost",
    PayoutQueued: "a payout waits for another refund of its order",
    ListingRecalled: "a held seat is withdrawn from resale",
    TransferVoided: "a received ticket is refunded or cancelled",
    WinnerOfCancelledDateWins: "the winner of a cancelled date wins a later round",

    // The season.
    HallStartRefused: "a date is refused because another has its hall and start",
    FileKeepsNewerChange: "an outdated sale file keeps a newer change",
    JobPostponesSoldDate: "the job of a show postpones a date that has buyers",

    // The checks.
    MemoryHoldLost: "a hold that was acknowledged from memory is lost",
    FailoverLosesChange: "a failover of the store loses an acknowledged change",
}

impl Situation {
    /// Whether no run with Stripe can reach it.
    pub(crate) fn needs_toss(self) -> bool {
        matches!(self, Self::DepositReverted | Self::PayoutQueued)
    }
}
