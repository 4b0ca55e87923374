//! Rare situations that the simulation exists to reach. A long run fails if it never reached one of them.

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

    // The provider.
    CaptureLostAnswer: "the provider captures a payment while it is silent",
    RefundLostAnswer: "the provider refunds a payment while it is silent",

    // The buyers.

    // The checks.
    MemoryHoldLost: "a hold that was acknowledged from memory is lost",
    FailoverLosesChange: "a failover of the store loses an acknowledged change",
}
