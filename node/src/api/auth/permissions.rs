//! Who may call each method, which is asked for before a request is read.

use super::Role;

/// What a method asks of its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Access {
    /// The least role that may call it.
    pub(crate) role: Role,
    /// Whether it can be called with a token for one organiser.
    pub(crate) is_for_organisers: bool,
}

impl Access {
    /// For whoever has a token.
    pub(crate) const ANYBODY: Self = Self { role: Role::Buyer, is_for_organisers: true };
    /// For administrators of all organisers.
    pub(crate) const OPERATORS: Self = Self { role: Role::Admin, is_for_organisers: false };
}

/// Methods for whoever has a valid token. What concerns one buyer is for that buyer, which depends on the request: the
/// service checks it.
const BUYERS: [(&str, &[&str]); 7] = [
    ("Catalog", &["GetVenue", "ListVenues", "ListSeats", "GetPerformance", "ListPerformances"]),
    ("Coupons", &["ClaimCoupon", "GetCoupon", "ListCoupons", "QuotePrice"]),
    ("Members", &["GetMember"]),
    ("Orders", &["PayHold", "GetOrder", "ListOrders", "RefundOrder", "QuoteRefund", "CancelDeposit"]),
    (
        "Seating",
        &[
            "GetSeatMap",
            "WatchSeatMap",
            "HoldSeats",
            "HoldBestAvailable",
            "ExtendHold",
            "ReleaseHold",
            "GetHold",
            "ListHolds",
            "Session",
        ],
    ),
    ("Shows", &["GetShow", "SearchShows"]),
    (
        "Waitlist",
        &["JoinWaitlist", "LeaveWaitlist", "GetWaitlistEntry", "ListWaitlistEntries", "WatchOffers"],
    ),
];

/// Methods for frontends and administrators.
const FRONTENDS: [(&str, &[&str]); 6] = [
    ("Browsers", &["CreateBrowserSession"]),
    ("Changes", &["ReadChanges"]),
    ("Cluster", &["GetRouting"]),
    ("Coupons", &["GetCampaign", "ListCampaigns"]),
    ("Members", &["ListMembers"]),
    ("Orders", &["BeginPayment"]),
];

/// Methods for payment services of the business and administrators: nobody else is believed that money has moved.
const CASHIERS: [(&str, &[&str]); 1] = [("Orders", &["SettlePayment", "SettleRefund"])];

/// Methods for tokens that name an organiser. Each looks at whose is what it shows or changes; all others are for all organisers together, or
/// for the nodes.
const ORGANISERS: [(&str, &[&str]); 12] = [
    (
        "Admin",
        &[
            "AuditPerformance",
            "BlockSeats",
            "CancelPerformance",
            "DeletePerformance",
            "EndRefund",
            "GetSaleFigures",
            "PauseSale",
            "ResumeSale",
            "UnblockSeats",
            "UpdatePerformance",
        ],
    ),
    ("Browsers", &["CreateBrowserSession"]),
    (
        "Catalog",
        &[
            "CreatePerformance",
            "DeleteVenue",
            "GetPerformance",
            "GetVenue",
            "ImportVenue",
            "ListPerformances",
            "ListSeats",
            "ListVenues",
            "UpdateVenue",
            "ValidatePerformance",
            "ValidateVenue",
        ],
    ),
    // The cursors of `ReadChanges` name what others sell.
    ("Changes", &["ListHistory"]),
    (
        "Coupons",
        &[
            "ClaimCoupon",
            "CreateCampaign",
            "EndCampaign",
            "GetCampaign",
            "GetCoupon",
            "IssueCoupon",
            "IssueCoupons",
            "ListCampaigns",
            "ListCoupons",
            "QuotePrice",
            "RevokeCoupon",
            "UpdateCampaign",
        ],
    ),
    // The jobs that other calls start for them.
    ("Jobs", &["GetJob"]),
    // Members belong to all: whoever changes one's grade lets them into the presales of others.
    ("Members", &["GetMember"]),
    (
        "Orders",
        &[
            "BeginPayment",
            "CancelDeposit",
            "GetOrder",
            "ListOrders",
            "PayHold",
            "QuoteRefund",
            "RefundOrder",
            "SettlePayment",
            "SettleRefund",
        ],
    ),
    ("Payments", &["GetReport"]),
    (
        "Seating",
        &[
            "ExtendHold",
            "GetHold",
            "GetSeatMap",
            "HoldBestAvailable",
            "HoldSeats",
            "ListHolds",
            "ReleaseHold",
            "Session",
            "WatchSeatMap",
        ],
    ),
    ("Shows", &["CreateShow", "DeleteShow", "GetShow", "SearchShows", "UpdateShow", "ValidateShow"]),
    (
        "Waitlist",
        &["GetWaitlistEntry", "JoinWaitlist", "LeaveWaitlist", "ListWaitlistEntries", "WatchOffers"],
    ),
];

/// Who may call a method of the API. All that is not listed above is for administrators of all organisers.
pub(crate) fn access_for(service: &str, method: &str) -> Access {
    let lists = |services: &[(&str, &[&str])]| {
        services.iter().any(|(name, methods)| *name == service && methods.contains(&method))
    };
    let role = match () {
        () if lists(&BUYERS) => Role::Buyer,
        () if lists(&FRONTENDS) => Role::Bff,
        () if lists(&CASHIERS) => Role::Cashier,
        () => Role::Admin,
    };
    Access { role, is_for_organisers: lists(&ORGANISERS) }
}
