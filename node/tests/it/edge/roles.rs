//! Who may call what: every method of the API, as it describes itself.

use earlybird_proto::{FILE_DESCRIPTOR_SET, v1};
use prost::Message;
use prost_types::FileDescriptorSet;
use tonic::Code;

use super::request_id;
use super::tokens::{organiser_token, server, token};
use super::unfinished::begin_call;

/// Who may call a method.
#[derive(Clone, Copy, PartialEq, Eq)]
enum For {
    /// Whoever has a token; what concerns one buyer, that buyer.
    Buyers,
    /// Frontends and administrators.
    Frontends,
    /// Payment services of the business and administrators.
    Cashiers,
    /// Both of these and administrators.
    FrontendsAndCashiers,
    Administrators,
}
use For::{Administrators, Buyers, Cashiers, Frontends, FrontendsAndCashiers};

/// Every method. What is told of one buyer is asked for with that buyer's name, and has tests of its own.
const METHODS: [(&str, &[(&str, For)]); 29] = [
    (
        "Ballots",
        &[
            ("CreateBallot", Administrators),
            ("UpdateBallot", Administrators),
            ("CancelBallot", Administrators),
            ("GetBallot", Buyers),
            ("ListBallots", Buyers),
            ("Apply", Buyers),
            ("WithdrawApplication", Buyers),
            ("GetApplication", Buyers),
            ("ListApplications", Administrators),
            ("GetBallotRecord", Buyers),
        ],
    ),
    (
        "AccessCodes",
        &[
            ("CreateAccessCodes", Administrators),
            ("ValidateAccessCodes", Administrators),
            ("FreeAccessCode", Administrators),
            ("ListAccessCodes", Administrators),
            ("GetAccessCodeGrades", Frontends),
            ("RedeemAccessCode", Buyers),
            ("RevokeAccessCode", Administrators),
        ],
    ),
    (
        "Admin",
        &[
            ("AuditPerformance", Administrators),
            ("BlockSeats", Administrators),
            ("UnblockSeats", Administrators),
            ("PauseSale", Administrators),
            ("ResumeSale", Administrators),
            ("UpdatePerformance", Administrators),
            ("PostponePerformance", Administrators),
            ("CopyPerformance", Administrators),
            ("DeletePerformance", Administrators),
            ("CancelPerformance", Administrators),
            ("EndRefund", Administrators),
            ("ListAdminCalls", Administrators),
            ("GetSaleFigures", Administrators),
        ],
    ),
    // Without a buyer's name, the list is for the box office.
    ("Allotments", &[("ListAllotments", Cashiers), ("ReleaseAllotment", Administrators)]),
    (
        "ApiKeys",
        &[
            ("CreateApiKey", Administrators),
            ("ListApiKeys", Administrators),
            ("RevokeApiKey", Administrators),
        ],
    ),
    (
        "Contacts",
        &[
            ("UpdateContact", Buyers),
            ("GetContact", Buyers),
            ("SearchContacts", FrontendsAndCashiers),
            ("ListBuyerClaims", Buyers),
            ("ExportBuyer", Buyers),
            ("RequestErasure", Frontends),
            ("GetErasureRequest", Frontends),
            ("ListErasureRequests", Administrators),
            ("DismissErasureRequest", Administrators),
        ],
    ),
    (
        "Mail",
        &[
            ("ListMail", Cashiers),
            ("PreviewMail", Administrators),
            ("ResendMail", Administrators),
            ("ResendFailedMail", Administrators),
            ("SendAnnouncement", Administrators),
            ("SendTestMail", Administrators),
        ],
    ),
    (
        "SignIn",
        &[
            ("BeginSignIn", Frontends),
            ("GetSignInDelivery", Frontends),
            ("CompleteSignIn", Frontends),
            ("SignInWithIdentity", Frontends),
            ("CheckSession", Frontends),
            ("EndSessions", Frontends),
            ("ChangeAddress", Frontends),
        ],
    ),
    // Without a visitor, a checkout is that of a till.
    (
        "Checkouts",
        &[
            ("OpenSale", Frontends),
            ("OpenCheckout", FrontendsAndCashiers),
            ("UpdateCheckout", FrontendsAndCashiers),
            ("SubmitCheckout", FrontendsAndCashiers),
        ],
    ),
    // Without a visitor, a correction is that of the box office.
    (
        "OrderContacts",
        &[
            ("SetOrderContact", Frontends),
            ("GetOrderContact", FrontendsAndCashiers),
            ("CorrectOrderContact", Cashiers),
            ("OpenHold", Frontends),
            ("OpenOrder", Frontends),
            ("ListVisitorOrders", Frontends),
            ("SendOrderLink", Frontends),
            ("ClaimShare", Frontends),
            ("ListDuplicates", Administrators),
            ("SeparateAccount", Cashiers),
        ],
    ),
    (
        "BoxOffice",
        &[
            ("SellHold", Cashiers),
            ("CorrectChannel", Cashiers),
            ("IssueComplimentary", Administrators),
            ("CreateLongHold", Cashiers),
            ("ListLongHolds", Cashiers),
            ("GetCashUp", Cashiers),
        ],
    ),
    // The two methods of the sign-in need no token at all.
    (
        "Staff",
        &[
            ("InviteStaff", Administrators),
            ("ListStaff", Administrators),
            ("RemoveStaff", Administrators),
            ("EndStaffSession", Buyers),
            ("GetCaller", Buyers),
            ("BeginStaffSignIn", Buyers),
            ("CompleteStaffSignIn", Buyers),
        ],
    ),
    ("Browsers", &[("CreateBrowserSession", Frontends)]),
    (
        "Catalog",
        &[
            ("ImportVenue", Administrators),
            ("PreviewVenue", Administrators),
            ("UpdateVenue", Administrators),
            ("GetSeller", Buyers),
            ("UpdateSeller", Administrators),
            ("UploadPicture", Administrators),
            ("ValidatePicture", Administrators),
            ("GetPicture", Frontends),
            ("DeleteVenue", Administrators),
            ("GetVenue", Buyers),
            ("ListVenues", Buyers),
            ("ListSeats", Buyers),
            ("CreatePerformance", Administrators),
            ("GetPerformance", Buyers),
            ("ListPerformances", Buyers),
            ("ValidateVenue", Administrators),
            ("ValidatePerformance", Administrators),
        ],
    ),
    (
        "CheckIns",
        &[
            ("CheckIn", Cashiers),
            ("UndoCheckIn", Cashiers),
            ("ListCheckIns", Cashiers),
            ("GetDoorStatus", Cashiers),
            ("CreateScanner", Administrators),
            ("RevokeScanner", Administrators),
            ("GetScannerTable", Cashiers),
        ],
    ),
    ("Changes", &[("ReadChanges", Frontends), ("ListHistory", Administrators)]),
    (
        "Cluster",
        &[
            ("GetCluster", Administrators),
            ("ListPlacements", Administrators),
            ("GetRouting", Frontends),
            ("PlanRebalance", Administrators),
            ("ApplyRebalance", Administrators),
            ("DrainNode", Administrators),
            ("UndrainNode", Administrators),
            ("PinPerformance", Administrators),
            ("UnpinPerformance", Administrators),
            ("MovePerformance", Administrators),
        ],
    ),
    (
        "Coupons",
        &[
            ("CreateCampaign", Administrators),
            ("GetCampaign", Frontends),
            ("ListCampaigns", Frontends),
            ("FindPromoCode", Frontends),
            ("ValidateCampaign", Administrators),
            ("UpdateCampaign", Administrators),
            ("EndCampaign", Administrators),
            ("RevokeCoupon", Administrators),
            ("IssueCoupon", Administrators),
            ("IssueCoupons", Administrators),
            ("ClaimCoupon", Buyers),
            ("GetCoupon", Buyers),
            ("ListCoupons", Buyers),
            ("QuotePrice", Buyers),
        ],
    ),
    (
        "Jobs",
        &[
            ("GetJob", Administrators),
            ("ListJobs", Administrators),
            ("StartJob", Administrators),
            ("CancelJob", Administrators),
        ],
    ),
    (
        "Members",
        &[
            ("ImportMembers", Administrators),
            ("GetMember", Buyers),
            ("ListMembers", Frontends),
            ("DeleteMember", Administrators),
        ],
    ),
    (
        "Orders",
        // Without a buyer's name, a list is not for buyers, and a refund is the administrator's.
        &[
            ("PayHold", Buyers),
            ("BeginPayment", Frontends),
            ("SettlePayment", Cashiers),
            ("SettleRefund", Cashiers),
            ("GetOrder", Buyers),
            ("CancelPayment", Buyers),
            ("ListOrders", FrontendsAndCashiers),
            ("RefundOrder", Administrators),
            ("QuoteRefund", Administrators),
            ("CancelDeposit", Administrators),
            ("ExchangeSeats", Cashiers),
            ("ListForResale", Buyers),
            ("QuoteResale", Buyers),
            ("WithdrawFromResale", Administrators),
        ],
    ),
    (
        "Payments",
        &[
            ("Reconcile", Administrators),
            ("GetReport", Administrators),
            ("GetSettlement", Administrators),
            ("GetSettlementSheet", Administrators),
            ("ListDifferences", Administrators),
            ("CloseDifference", Administrators),
        ],
    ),
    (
        "Seating",
        &[
            ("GetSeatMap", Buyers),
            ("WatchSeatMap", Buyers),
            ("HoldSeats", Buyers),
            ("HoldBestAvailable", Buyers),
            ("ExtendHold", Buyers),
            ("ReleaseHold", Buyers),
            ("GetHold", Buyers),
            ("ListHolds", Buyers),
            ("Session", Buyers),
            ("BatchSession", Buyers),
        ],
    ),
    ("Productions", &[("ApplyShow", Administrators)]),
    (
        "Shows",
        &[
            ("CreateShow", Administrators),
            ("GetShow", Buyers),
            ("UpdateShow", Administrators),
            ("DeleteShow", Administrators),
            ("SearchShows", Buyers),
            ("ListShows", Buyers),
            ("ValidateShow", Administrators),
        ],
    ),
    (
        "Tickets",
        &[
            ("ListTickets", FrontendsAndCashiers),
            ("GetTicketsPdf", Buyers),
            ("GetCalendarEntry", Buyers),
            ("ReissueTicket", Cashiers),
            ("TransferTicket", Buyers),
            ("GetTransfer", Buyers),
            ("ListTransfers", Buyers),
            ("AcceptTransfer", Buyers),
            ("CancelTransfer", Administrators),
            ("ReturnTicket", Buyers),
            ("ListTicketKeys", Buyers),
            ("RotateTicketKey", Administrators),
        ],
    ),
    (
        "WaitingRooms",
        &[
            ("CreateWaitingRoom", Administrators),
            ("GetWaitingRoom", Frontends),
            ("ListWaitingRooms", Frontends),
            ("UpdateWaitingRoom", Administrators),
            ("DeleteWaitingRoom", Administrators),
            ("GetWaitingRoomStatus", Buyers),
            ("EnterWaitingRoom", Buyers),
            ("TakeTurn", Buyers),
            ("LeaveWaitingRoom", Buyers),
            ("AdmitBuyer", Administrators),
            ("DrawLocally", Administrators),
        ],
    ),
    (
        "Waitlist",
        &[
            ("JoinWaitlist", Buyers),
            ("LeaveWaitlist", Buyers),
            ("GetWaitlistEntry", Buyers),
            ("ListWaitlistEntries", Buyers),
            ("WatchOffers", Buyers),
        ],
    ),
    (
        "Webhooks",
        &[
            ("PutReceiver", Administrators),
            ("ListReceivers", Administrators),
            ("DisableReceiver", Administrators),
            ("TestReceiver", Administrators),
            ("ListDeliveries", Administrators),
            ("SkipDelivery", Administrators),
            ("ReplayDelivery", Administrators),
        ],
    ),
];

/// A request that is in order, where one that is not would be told so first.
fn body(method: &str) -> Vec<u8> {
    let (performance, seats) = ("performances/night".to_owned(), vec![1]);
    let name = "performances/night/orders/1".to_owned();
    match method {
        // A cashier gets only these.
        "ListMail" => {
            v1::ListMailRequest { state: v1::mail_message::State::Failed.into(), ..Default::default() }
                .encode_to_vec()
        }
        "BlockSeats" => {
            v1::BlockSeatsRequest { performance, seats, request_id: request_id() }.encode_to_vec()
        }
        "UnblockSeats" => {
            v1::UnblockSeatsRequest { performance, seats, request_id: request_id() }.encode_to_vec()
        }
        "RedeemAccessCode" => {
            v1::RedeemAccessCodeRequest { performance, buyer_id: "alice".into(), code: "FAN".into() }
                .encode_to_vec()
        }
        "DeletePerformance" => {
            v1::DeletePerformanceRequest { name: performance, request_id: request_id() }.encode_to_vec()
        }
        "PauseSale" => v1::PauseSaleRequest { performance, request_id: request_id(), ..Default::default() }
            .encode_to_vec(),
        "ResumeSale" => v1::ResumeSaleRequest { performance, request_id: request_id() }.encode_to_vec(),
        "RefundOrder" => {
            v1::RefundOrderRequest { name, request_id: request_id(), ..Default::default() }.encode_to_vec()
        }
        "CancelDeposit" => {
            v1::CancelDepositRequest { name, request_id: request_id(), ..Default::default() }.encode_to_vec()
        }
        "ListAllotments" => {
            v1::ListAllotmentsRequest { parent: performance, ..Default::default() }.encode_to_vec()
        }
        "ReleaseAllotment" => {
            v1::ReleaseAllotmentRequest { performance, allotment: "house".into(), request_id: request_id() }
                .encode_to_vec()
        }
        "CreateScanner" => {
            let scanner = Some(v1::Scanner { display_name: "North door".into(), ..Default::default() });
            v1::CreateScannerRequest { performance, scanner, ttl: None, request_id: request_id() }
                .encode_to_vec()
        }
        "ExchangeSeats" => v1::ExchangeSeatsRequest {
            name,
            old_seats: seats,
            new_seats: vec![2],
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "CorrectChannel" => v1::CorrectChannelRequest {
            name,
            channel: v1::SalesChannel::BoxOfficeCard.into(),
            reason: String::new(),
            request_id: request_id(),
        }
        .encode_to_vec(),
        "SellHold" => v1::SellHoldRequest {
            hold: format!("{performance}/holds/1"),
            buyer_id: "alice".into(),
            channel: v1::SalesChannel::BoxOfficeCash.into(),
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "IssueComplimentary" => v1::IssueComplimentaryRequest {
            performance,
            buyer_id: "alice".into(),
            seats,
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "CreateLongHold" => v1::CreateLongHoldRequest {
            performance,
            buyer_id: "alice".into(),
            seats,
            expire_time: Some(prost_types::Timestamp { seconds: 4_000_000_000, nanos: 0 }),
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "PostponePerformance" => v1::PostponePerformanceRequest {
            name: performance,
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "ListTickets" => v1::ListTicketsRequest { parent: performance, ..Default::default() }.encode_to_vec(),
        "ReissueTicket" => {
            v1::ReissueTicketRequest { performance, seat: 1, request_id: request_id() }.encode_to_vec()
        }
        // These requests begin with the same two fields.
        "Apply" | "WithdrawApplication" | "GetApplication" => {
            v1::GetApplicationRequest { ballot: "ballots/fans".into(), buyer_id: "alice".into() }
                .encode_to_vec()
        }
        "ListApplications" => {
            v1::ListApplicationsRequest { ballot: "ballots/fans".into(), ..Default::default() }
                .encode_to_vec()
        }
        "WithdrawFromResale" => {
            v1::WithdrawFromResaleRequest { name, request_id: request_id(), ..Default::default() }
                .encode_to_vec()
        }
        "CancelTransfer" => v1::CancelTransferRequest {
            performance,
            token: format!("1-{}", "a".repeat(32)),
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "TransferTicket" => v1::TransferTicketRequest {
            order: name,
            buyer_id: "alice".into(),
            seats,
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "AcceptTransfer" => v1::AcceptTransferRequest {
            performance,
            token: format!("1-{}", "a".repeat(32)),
            buyer_id: "alice".into(),
            request_id: request_id(),
            contact: None,
        }
        .encode_to_vec(),
        "ReturnTicket" => {
            v1::ReturnTicketRequest { order: name, buyer_id: "alice".into(), seats, request_id: request_id() }
                .encode_to_vec()
        }
        "ListForResale" => v1::ListForResaleRequest {
            payout_minor: None,
            name,
            buyer_id: "alice".into(),
            seats,
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        "QuoteResale" => v1::QuoteResaleRequest { name, buyer_id: "alice".into(), seats }.encode_to_vec(),
        "CorrectOrderContact" => {
            v1::CorrectOrderContactRequest { name, request_id: request_id(), ..Default::default() }
                .encode_to_vec()
        }
        "QuoteRefund" => v1::QuoteRefundRequest { name, ..Default::default() }.encode_to_vec(),
        "UpdatePerformance" => v1::UpdatePerformanceRequest {
            performance: Some(v1::Performance { name: performance, ..Default::default() }),
            update_mask: Some(prost_types::FieldMask { paths: vec!["display_name".into()] }),
            request_id: request_id(),
            ..Default::default()
        }
        .encode_to_vec(),
        _ => Vec::new(),
    }
}

/// Methods that a token for one organiser opens whatever it asks for: lists have what is its own, and a member belongs to all.
const OPEN_TO_ORGANISERS: [&str; 43] = [
    "ListVisitorOrders",
    "CheckSession",
    "EndSessions",
    "ListBallots",
    "InviteStaff",
    "ListStaff",
    "EndStaffSession",
    "GetCaller",
    "BeginStaffSignIn",
    "CompleteStaffSignIn",
    "GetCashUp",
    "PreviewVenue",
    "GetSeller",
    "UpdateSeller",
    "UploadPicture",
    "ValidatePicture",
    "GetPicture",
    "CreateApiKey",
    "ListApiKeys",
    "UpdateContact",
    "GetContact",
    "SearchContacts",
    "ListBuyerClaims",
    "ExportBuyer",
    "RequestErasure",
    "GetErasureRequest",
    "GetSignInDelivery",
    "ListMail",
    "SendTestMail",
    "BeginSignIn",
    "CompleteSignIn",
    "ListWaitingRooms",
    "ListTicketKeys",
    "ListVenues",
    "ListPerformances",
    "SearchShows",
    "ListShows",
    "ListCampaigns",
    "ListCoupons",
    // What it names has to be found before one can tell whose it is.
    "GetCoupon",
    "RevokeCoupon",
    "GetJob",
    "GetMember",
];
/// Methods that are asked for with the name of a buyer. Whose performance it is, is looked at together with that.
const FOR_ONE_BUYER: [&str; 15] = [
    "HoldSeats",
    "HoldBestAvailable",
    "ExtendHold",
    "ReleaseHold",
    "GetHold",
    "ListHolds",
    "Session",
    "BatchSession",
    "PayHold",
    "BeginPayment",
    "JoinWaitlist",
    "LeaveWaitlist",
    "GetWaitlistEntry",
    "ListWaitlistEntries",
    "WatchOffers",
];

/// A request that names something of the house itself.
fn house_body(method: &str) -> Vec<u8> {
    let name = match method {
        "GetVenue" | "UpdateVenue" | "DeleteVenue" | "ListSeats" | "ValidateVenue" => "venues/club",
        "ValidateAccessCodes"
        | "CreateAccessCodes"
        | "FreeAccessCode"
        | "ListAccessCodes"
        | "RevokeAccessCode" => "accessCodeSets/fans",
        "GetShow" | "UpdateShow" | "DeleteShow" | "ValidateShow" | "ApplyShow" => "shows/carmen",
        "ValidateCampaign" | "GetCampaign" | "UpdateCampaign" | "EndCampaign" | "IssueCoupon"
        | "IssueCoupons" | "ClaimCoupon" => "campaigns/summer",
        "OpenHold" | "ClaimShare" => "performances/night/holds/1",
        "OpenOrder" | "SendOrderLink" => "performances/night/orders/1",
        "RevokeApiKey" => "apiKeys/shop",
        "RemoveStaff" => "staff/ann",
        _ if method.contains("Ballot") => "ballots/fans",
        "PreviewMail" | "ResendMail" => "performances/night/mail/0123456789abcdef0123456789abcdef",
        "GetOrder" | "ListTransfers" | "GetTicketsPdf" | "GetCalendarEntry" | "CancelPayment"
        | "EndRefund" | "SettlePayment" | "SettleRefund" => "performances/night/orders/1",
        "TakeTurn" | "AdmitBuyer" | "DrawLocally" => "waitingRooms/lobby",
        _ if method.contains("WaitingRoom") => "waitingRooms/lobby",
        _ => "performances/night",
    };
    // It is the first field of the request, or of what is to be changed.
    let first = |value: &[u8]| [&[10, value.len() as u8][..], value].concat();
    match method {
        "UpdateVenue" | "UpdateShow" | "UpdateCampaign" => first(&first(name.as_bytes())),
        "ValidateVenue" | "ValidatePerformance" | "ValidateShow" => first(&first(name.as_bytes())),
        "ValidateCampaign" | "ValidateAccessCodes" => first(&first(name.as_bytes())),
        "ApplyShow" => first(&first(&first(name.as_bytes()))),
        "FindPromoCode" => [first(name.as_bytes()), b"\x12\x03ann".to_vec()].concat(),
        _ => first(name.as_bytes()),
    }
}

#[test]
fn every_method_is_for_somebody() {
    let files = FileDescriptorSet::decode(FILE_DESCRIPTOR_SET).expect("the API's description").file;
    let services = files.iter().flat_map(|file| &file.service);
    let mut described: Vec<_> = services
        .flat_map(|service| service.method.iter().map(|method| (service.name(), method.name())))
        .collect();
    let listed =
        METHODS.iter().flat_map(|(service, methods)| methods.iter().map(|(name, _)| (*service, *name)));
    let mut listed: Vec<_> = listed.collect();
    described.sort_unstable();
    listed.sort_unstable();
    assert_eq!(described, listed);
}

#[tokio::test]
async fn a_role_opens_what_is_for_it_and_nothing_else() {
    let server = server().await;
    let callers = [
        (token("alice", "buyer"), &[Buyers][..]),
        (token("web", "bff"), &[Buyers, Frontends, FrontendsAndCashiers][..]),
        (token("till", "cashier"), &[Buyers, Cashiers, FrontendsAndCashiers][..]),
        (token("ops", "admin"), &[Buyers, Frontends, Cashiers, FrontendsAndCashiers, Administrators][..]),
    ];
    for (service, methods) in METHODS {
        for (method, is_for) in methods {
            // What a buyer alone may do is asked for without a name here, and refused to a buyer for that.
            if *is_for == Buyers {
                continue;
            }
            for (token, may) in &callers {
                let path = format!("earlybird.v1.{service}/{method}");
                let refusal = server.call(&path, &body(method), Some(token)).await.refusal();
                let is_denied = refusal == Some(Code::PermissionDenied);
                assert_eq!(is_denied, !may.contains(is_for), "{path} with {} roles: {refusal:?}", may.len());
            }
        }
        let path = format!("earlybird.v1.{service}/{}", methods[0].0);
        let refusal = server.call(&path, &[], None).await.refusal();
        assert_eq!(refusal, Some(Code::Unauthenticated), "{path}");
    }
}

#[tokio::test]
async fn a_role_is_asked_for_before_the_request_has_arrived() {
    let server = server().await;
    let (channel, buyer) = (server.channel(), token("alice", "buyer"));
    // What an administrator may do depends on the request for these.
    let depends = [
        "ListAllotments",
        "RefundOrder",
        "QuoteRefund",
        "CancelDeposit",
        "ExchangeSeats",
        "WithdrawFromResale",
        "ListApplications",
        "CancelTransfer",
        "ListOrders",
        "ListTickets",
        "SearchContacts",
        "GetOrderContact",
        "CorrectOrderContact",
        "SeparateAccount",
        "OpenCheckout",
        "UpdateCheckout",
        "SubmitCheckout",
    ];
    for (service, methods) in METHODS {
        for (method, is_for) in methods {
            if *is_for != Buyers && !depends.contains(method) {
                let path = format!("earlybird.v1.{service}/{method}");
                let refused = begin_call(channel.clone(), &path, Some(&buyer), b"").await;
                assert_eq!(refused.code(), Code::PermissionDenied, "{path}: {refused:?}");
            }
        }
    }
}

#[tokio::test]
async fn an_organiser_reaches_nothing_of_others() {
    let server = server().await;
    let blue = organiser_token("blue", "admin");
    let methods =
        METHODS.into_iter().flat_map(|(service, methods)| methods.iter().map(move |m| (service, m.0)));
    for (service, method) in methods.filter(|(_, method)| !FOR_ONE_BUYER.contains(method)) {
        let is_open = OPEN_TO_ORGANISERS.contains(&method);
        let body = match body(method) {
            _ if is_open => Vec::new(),
            known if !known.is_empty() => known,
            _ => house_body(method),
        };
        let path = format!("earlybird.v1.{service}/{method}");
        let refusal = server.call(&path, &body, Some(&blue)).await.refusal();
        assert_eq!(refusal == Some(Code::PermissionDenied), !is_open, "{path}: {refusal:?}");
    }
}
