#[derive(Clone)]
#[allow(clippy::large_enum_variant, reason = "requests are shared, not moved")]
#[allow(clippy::enum_variant_names, reason = "they are the names of the methods")]
pub(crate) enum Request {
    ImportVenue(v1::ImportVenueRequest),
    GetVenue(v1::GetVenueRequest),
    UpdateVenue(v1::UpdateVenueRequest),
    DeleteVenue(v1::DeleteVenueRequest),
    ListVenues(v1::ListVenuesRequest),
    ListSeats(v1::ListSeatsRequest),
    CreatePerformance(v1::CreatePerformanceRequest),
    GetPerformance(v1::GetPerformanceRequest),
    ListPerformances(v1::ListPerformancesRequest),
    ValidateVenue(v1::ValidateVenueRequest),
    ValidatePerformance(v1::ValidatePerformanceRequest),
    GetSeller(v1::GetSellerRequest),
    UpdateSeller(v1::UpdateSellerRequest),
    UploadPicture(v1::UploadPictureRequest),
    GetPicture(v1::GetPictureRequest),
    CreateShow(v1::CreateShowRequest),
    GetShow(v1::GetShowRequest),
    UpdateShow(v1::UpdateShowRequest),
    DeleteShow(v1::DeleteShowRequest),
    SearchShows(v1::SearchShowsRequest),
    ListShows(v1::ListShowsRequest),
    ValidateShow(v1::ValidateShowRequest),
    CreateAccessCodes(v1::CreateAccessCodesRequest),
    ListAccessCodes(v1::ListAccessCodesRequest),
    RedeemAccessCode(v1::RedeemAccessCodeRequest),
    GetAccessCodeGrades(v1::GetAccessCodeGradesRequest),
    RevokeAccessCode(v1::RevokeAccessCodeRequest),
    FreeAccessCode(v1::FreeAccessCodeRequest),
    ValidateAccessCodes(v1::ValidateAccessCodesRequest),
    CreateWaitingRoom(v1::CreateWaitingRoomRequest),
    GetWaitingRoom(v1::GetWaitingRoomRequest),
    ListWaitingRooms(v1::ListWaitingRoomsRequest),
    UpdateWaitingRoom(v1::UpdateWaitingRoomRequest),
    DeleteWaitingRoom(v1::DeleteWaitingRoomRequest),
    GetWaitingRoomStatus(v1::GetWaitingRoomStatusRequest),
    EnterWaitingRoom(v1::EnterWaitingRoomRequest),
    TakeTurn(v1::TakeTurnRequest),
    LeaveWaitingRoom(v1::LeaveWaitingRoomRequest),
    AdmitBuyer(v1::AdmitBuyerRequest),
    DrawLocally(v1::DrawLocallyRequest),
    CreateBallot(v1::CreateBallotRequest),
    UpdateBallot(v1::UpdateBallotRequest),
    CancelBallot(v1::CancelBallotRequest),
    GetBallot(v1::GetBallotRequest),
    ListBallots(v1::ListBallotsRequest),
    Apply(v1::ApplyRequest),
    WithdrawApplication(v1::WithdrawApplicationRequest),
    GetApplication(v1::GetApplicationRequest),
    ListApplications(v1::ListApplicationsRequest),
    GetBallotRecord(v1::GetBallotRecordRequest),
    GetJob(v1::GetJobRequest),
    ListJobs(v1::ListJobsRequest),
    StartJob(v1::StartJobRequest),
    CancelJob(v1::CancelJobRequest),
    PayHold(v1::PayHoldRequest),
    CancelPayment(v1::CancelPaymentRequest),
    BeginPayment(v1::BeginPaymentRequest),
    SettlePayment(v1::SettlePaymentRequest),
    SettleRefund(v1::SettleRefundRequest),
    GetOrder(v1::GetOrderRequest),
    ListOrders(v1::ListOrdersRequest),
    RefundOrder(v1::RefundOrderRequest),
    QuoteRefund(v1::QuoteRefundRequest),
    CancelDeposit(v1::CancelDepositRequest),
    ExchangeSeats(v1::ExchangeSeatsRequest),
    ListForResale(v1::ListForResaleRequest),
    QuoteResale(v1::QuoteResaleRequest),
    WithdrawFromResale(v1::WithdrawFromResaleRequest),
    CreateCampaign(v1::CreateCampaignRequest),
    GetCampaign(v1::GetCampaignRequest),
    ListCampaigns(v1::ListCampaignsRequest),
    UpdateCampaign(v1::UpdateCampaignRequest),
    EndCampaign(v1::EndCampaignRequest),
    IssueCoupon(v1::IssueCouponRequest),
    IssueCoupons(v1::IssueCouponsRequest),
    ClaimCoupon(v1::ClaimCouponRequest),
    RevokeCoupon(v1::RevokeCouponRequest),
    GetCoupon(v1::GetCouponRequest),
    ListCoupons(v1::ListCouponsRequest),
    QuotePrice(v1::QuotePriceRequest),
    ValidateCampaign(v1::ValidateCampaignRequest),
    FindPromoCode(v1::FindPromoCodeRequest),
    ApplyShow(v1::ApplyShowRequest),
    JoinWaitlist(v1::JoinWaitlistRequest),
    LeaveWaitlist(v1::LeaveWaitlistRequest),
    GetWaitlistEntry(v1::GetWaitlistEntryRequest),
    ListWaitlistEntries(v1::ListWaitlistEntriesRequest),
    WatchOffers(v1::WatchOffersRequest),
    GetSeatMap(v1::GetSeatMapRequest),
    WatchSeatMap(v1::WatchSeatMapRequest),
    HoldSeats(v1::HoldSeatsRequest),
    HoldBestAvailable(v1::HoldBestAvailableRequest),
    ExtendHold(v1::ExtendHoldRequest),
    ReleaseHold(v1::ReleaseHoldRequest),
    GetHold(v1::GetHoldRequest),
    ListHolds(v1::ListHoldsRequest),
    Session(v1::SessionRequest),
    BatchSession(v1::BatchSessionRequest),
    AuditPerformance(v1::AuditPerformanceRequest),
    BlockSeats(v1::BlockSeatsRequest),
    UnblockSeats(v1::UnblockSeatsRequest),
    DeletePerformance(v1::DeletePerformanceRequest),
    PauseSale(v1::PauseSaleRequest),
    ResumeSale(v1::ResumeSaleRequest),
    UpdatePerformance(v1::UpdatePerformanceRequest),
    PostponePerformance(v1::PostponePerformanceRequest),
    CancelPerformance(v1::CancelPerformanceRequest),
    EndRefund(v1::EndRefundRequest),
    ListAdminCalls(v1::ListAdminCallsRequest),
    GetSaleFigures(v1::GetSaleFiguresRequest),
    CopyPerformance(v1::CopyPerformanceRequest),
    ImportMembers(v1::ImportMembersRequest),
    GetMember(v1::GetMemberRequest),
    ListMembers(v1::ListMembersRequest),
    DeleteMember(v1::DeleteMemberRequest),
    Reconcile(v1::ReconcileRequest),
    GetReport(v1::GetReportRequest),
    GetSettlement(v1::GetSettlementRequest),
    ListDifferences(v1::ListDifferencesRequest),
    CloseDifference(v1::CloseDifferenceRequest),
    GetSettlementSheet(v1::GetSettlementSheetRequest),
    GetCluster(v1::GetClusterRequest),
    ListPlacements(v1::ListPlacementsRequest),
    GetRouting(v1::GetRoutingRequest),
    PlanRebalance(v1::PlanRebalanceRequest),
    ApplyRebalance(v1::ApplyRebalanceRequest),
    DrainNode(v1::DrainNodeRequest),
    UndrainNode(v1::UndrainNodeRequest),
    PinPerformance(v1::PinPerformanceRequest),
    UnpinPerformance(v1::UnpinPerformanceRequest),
    MovePerformance(v1::MovePerformanceRequest),
    CreateBrowserSession(v1::CreateBrowserSessionRequest),
    ListTickets(v1::ListTicketsRequest),
    GetTicketsPdf(v1::GetTicketsPdfRequest),
    ReissueTicket(v1::ReissueTicketRequest),
    TransferTicket(v1::TransferTicketRequest),
    GetTransfer(v1::GetTransferRequest),
    ListTransfers(v1::ListTransfersRequest),
    AcceptTransfer(v1::AcceptTransferRequest),
    CancelTransfer(v1::CancelTransferRequest),
    ReturnTicket(v1::ReturnTicketRequest),
    ListTicketKeys(v1::ListTicketKeysRequest),
    RotateTicketKey(v1::RotateTicketKeyRequest),
    GetCalendarEntry(v1::GetCalendarEntryRequest),
    CheckIn(v1::CheckInRequest),
    UndoCheckIn(v1::UndoCheckInRequest),
    ListCheckIns(v1::ListCheckInsRequest),
    GetDoorStatus(v1::GetDoorStatusRequest),
    CreateScanner(v1::CreateScannerRequest),
    RevokeScanner(v1::RevokeScannerRequest),
    GetScannerTable(v1::GetScannerTableRequest),
    ReadChanges(v1::ReadChangesRequest),
    ListHistory(v1::ListHistoryRequest),
    PutReceiver(v1::PutReceiverRequest),
    ListReceivers(v1::ListReceiversRequest),
    DisableReceiver(v1::DisableReceiverRequest),
    TestReceiver(v1::TestReceiverRequest),
    ListDeliveries(v1::ListDeliveriesRequest),
    SkipDelivery(v1::SkipDeliveryRequest),
    ReplayDelivery(v1::ReplayDeliveryRequest),
    ListAllotments(v1::ListAllotmentsRequest),
    ReleaseAllotment(v1::ReleaseAllotmentRequest),
    SellHold(v1::SellHoldRequest),
    CorrectChannel(v1::CorrectChannelRequest),
    IssueComplimentary(v1::IssueComplimentaryRequest),
    CreateLongHold(v1::CreateLongHoldRequest),
    ListLongHolds(v1::ListLongHoldsRequest),
    GetCashUp(v1::GetCashUpRequest),
    CreateApiKey(v1::CreateApiKeyRequest),
    ListApiKeys(v1::ListApiKeysRequest),
    RevokeApiKey(v1::RevokeApiKeyRequest),
    BeginSignIn(v1::BeginSignInRequest),
    CompleteSignIn(v1::CompleteSignInRequest),
    GetSignInDelivery(v1::GetSignInDeliveryRequest),
    SignInWithIdentity(v1::SignInWithIdentityRequest),
    CheckSession(v1::CheckSessionRequest),
    EndSessions(v1::EndSessionsRequest),
    ChangeAddress(v1::ChangeAddressRequest),
    InviteStaff(v1::InviteStaffRequest),
    ListStaff(v1::ListStaffRequest),
    RemoveStaff(v1::RemoveStaffRequest),
    BeginStaffSignIn(v1::BeginStaffSignInRequest),
    CompleteStaffSignIn(v1::CompleteStaffSignInRequest),
    EndStaffSession(v1::EndStaffSessionRequest),
    GetCaller(v1::GetCallerRequest),
    ListMail(v1::ListMailRequest),
    PreviewMail(v1::PreviewMailRequest),
    ResendMail(v1::ResendMailRequest),
    ResendFailedMail(v1::ResendFailedMailRequest),
    SendAnnouncement(v1::SendAnnouncementRequest),
    SendTestMail(v1::SendTestMailRequest),
    UpdateContact(v1::UpdateContactRequest),
    GetContact(v1::GetContactRequest),
    SearchContacts(v1::SearchContactsRequest),
    ListBuyerClaims(v1::ListBuyerClaimsRequest),
    ExportBuyer(v1::ExportBuyerRequest),
    GetErasureRequest(v1::GetErasureRequestRequest),
    RequestErasure(v1::RequestErasureRequest),
    ListErasureRequests(v1::ListErasureRequestsRequest),
    DismissErasureRequest(v1::DismissErasureRequestRequest),
    SetOrderContact(v1::SetOrderContactRequest),
    GetOrderContact(v1::GetOrderContactRequest),
    CorrectOrderContact(v1::CorrectOrderContactRequest),
    OpenHold(v1::OpenHoldRequest),
    OpenOrder(v1::OpenOrderRequest),
    ListVisitorOrders(v1::ListVisitorOrdersRequest),
    SendOrderLink(v1::SendOrderLinkRequest),
    ClaimShare(v1::ClaimShareRequest),
    ListDuplicates(v1::ListDuplicatesRequest),
    SeparateAccount(v1::SeparateAccountRequest),
    OpenSale(v1::OpenSaleRequest),
    OpenCheckout(v1::OpenCheckoutRequest),
    UpdateCheckout(v1::UpdateCheckoutRequest),
    SubmitCheckout(v1::SubmitCheckoutRequest),
}

impl Request {
    /// For example `Seating/HoldSeats`.
    pub(crate) fn method(&self) -> &'static str {
        match self {
            Self::ImportVenue(_) => "Catalog/ImportVenue",
            Self::GetVenue(_) => "Catalog/GetVenue",
            Self::UpdateVenue(_) => "Catalog/UpdateVenue",
            Self::DeleteVenue(_) => "Catalog/DeleteVenue",
            Self::ListVenues(_) => "Catalog/ListVenues",
            Self::ListSeats(_) => "Catalog/ListSeats",
            Self::CreatePerformance(_) => "Catalog/CreatePerformance",
            Self::GetPerformance(_) => "Catalog/GetPerformance",
            Self::ListPerformances(_) => "Catalog/ListPerformances",
            Self::ValidateVenue(_) => "Catalog/ValidateVenue",
            Self::ValidatePerformance(_) => "Catalog/ValidatePerformance",
            Self::GetSeller(_) => "Catalog/GetSeller",
            Self::UpdateSeller(_) => "Catalog/UpdateSeller",
            Self::UploadPicture(_) => "Catalog/UploadPicture",
            Self::GetPicture(_) => "Catalog/GetPicture",
            Self::CreateShow(_) => "Shows/CreateShow",
            Self::GetShow(_) => "Shows/GetShow",
            Self::UpdateShow(_) => "Shows/UpdateShow",
            Self::DeleteShow(_) => "Shows/DeleteShow",
            Self::SearchShows(_) => "Shows/SearchShows",
            Self::ListShows(_) => "Shows/ListShows",
            Self::ValidateShow(_) => "Shows/ValidateShow",
            Self::CreateAccessCodes(_) => "AccessCodes/CreateAccessCodes",
            Self::ListAccessCodes(_) => "AccessCodes/ListAccessCodes",
            Self::RedeemAccessCode(_) => "AccessCodes/RedeemAccessCode",
            Self::GetAccessCodeGrades(_) => "AccessCodes/GetAccessCodeGrades",
            Self::RevokeAccessCode(_) => "AccessCodes/RevokeAccessCode",
            Self::FreeAccessCode(_) => "AccessCodes/FreeAccessCode",
            Self::ValidateAccessCodes(_) => "AccessCodes/ValidateAccessCodes",
            Self::CreateWaitingRoom(_) => "WaitingRooms/CreateWaitingRoom",
            Self::GetWaitingRoom(_) => "WaitingRooms/GetWaitingRoom",
            Self::ListWaitingRooms(_) => "WaitingRooms/ListWaitingRooms",
            Self::UpdateWaitingRoom(_) => "WaitingRooms/UpdateWaitingRoom",
            Self::DeleteWaitingRoom(_) => "WaitingRooms/DeleteWaitingRoom",
            Self::GetWaitingRoomStatus(_) => "WaitingRooms/GetWaitingRoomStatus",
            Self::EnterWaitingRoom(_) => "WaitingRooms/EnterWaitingRoom",
            Self::TakeTurn(_) => "WaitingRooms/TakeTurn",
            Self::LeaveWaitingRoom(_) => "WaitingRooms/LeaveWaitingRoom",
            Self::AdmitBuyer(_) => "WaitingRooms/AdmitBuyer",
            Self::DrawLocally(_) => "WaitingRooms/DrawLocally",
            Self::CreateBallot(_) => "Ballots/CreateBallot",
            Self::UpdateBallot(_) => "Ballots/UpdateBallot",
            Self::CancelBallot(_) => "Ballots/CancelBallot",
            Self::GetBallot(_) => "Ballots/GetBallot",
            Self::ListBallots(_) => "Ballots/ListBallots",
            Self::Apply(_) => "Ballots/Apply",
            Self::WithdrawApplication(_) => "Ballots/WithdrawApplication",
            Self::GetApplication(_) => "Ballots/GetApplication",
            Self::ListApplications(_) => "Ballots/ListApplications",
            Self::GetBallotRecord(_) => "Ballots/GetBallotRecord",
            Self::GetJob(_) => "Jobs/GetJob",
            Self::ListJobs(_) => "Jobs/ListJobs",
            Self::StartJob(_) => "Jobs/StartJob",
            Self::CancelJob(_) => "Jobs/CancelJob",
            Self::PayHold(_) => "Orders/PayHold",
            Self::CancelPayment(_) => "Orders/CancelPayment",
            Self::BeginPayment(_) => "Orders/BeginPayment",
            Self::SettlePayment(_) => "Orders/SettlePayment",
            Self::SettleRefund(_) => "Orders/SettleRefund",
            Self::GetOrder(_) => "Orders/GetOrder",
            Self::ListOrders(_) => "Orders/ListOrders",
            Self::RefundOrder(_) => "Orders/RefundOrder",
            Self::QuoteRefund(_) => "Orders/QuoteRefund",
            Self::CancelDeposit(_) => "Orders/CancelDeposit",
            Self::ExchangeSeats(_) => "Orders/ExchangeSeats",
            Self::ListForResale(_) => "Orders/ListForResale",
            Self::QuoteResale(_) => "Orders/QuoteResale",
            Self::WithdrawFromResale(_) => "Orders/WithdrawFromResale",
            Self::CreateCampaign(_) => "Coupons/CreateCampaign",
            Self::GetCampaign(_) => "Coupons/GetCampaign",
            Self::ListCampaigns(_) => "Coupons/ListCampaigns",
            Self::UpdateCampaign(_) => "Coupons/UpdateCampaign",
            Self::EndCampaign(_) => "Coupons/EndCampaign",
            Self::IssueCoupon(_) => "Coupons/IssueCoupon",
            Self::IssueCoupons(_) => "Coupons/IssueCoupons",
            Self::ClaimCoupon(_) => "Coupons/ClaimCoupon",
            Self::RevokeCoupon(_) => "Coupons/RevokeCoupon",
            Self::GetCoupon(_) => "Coupons/GetCoupon",
            Self::ListCoupons(_) => "Coupons/ListCoupons",
            Self::QuotePrice(_) => "Coupons/QuotePrice",
            Self::ValidateCampaign(_) => "Coupons/ValidateCampaign",
            Self::FindPromoCode(_) => "Coupons/FindPromoCode",
            Self::ApplyShow(_) => "Productions/ApplyShow",
            Self::JoinWaitlist(_) => "Waitlist/JoinWaitlist",
            Self::LeaveWaitlist(_) => "Waitlist/LeaveWaitlist",
            Self::GetWaitlistEntry(_) => "Waitlist/GetWaitlistEntry",
            Self::ListWaitlistEntries(_) => "Waitlist/ListWaitlistEntries",
            Self::WatchOffers(_) => "Waitlist/WatchOffers",
            Self::GetSeatMap(_) => "Seating/GetSeatMap",
            Self::WatchSeatMap(_) => "Seating/WatchSeatMap",
            Self::HoldSeats(_) => "Seating/HoldSeats",
            Self::HoldBestAvailable(_) => "Seating/HoldBestAvailable",
            Self::ExtendHold(_) => "Seating/ExtendHold",
            Self::ReleaseHold(_) => "Seating/ReleaseHold",
            Self::GetHold(_) => "Seating/GetHold",
            Self::ListHolds(_) => "Seating/ListHolds",
            Self::Session(_) => "Seating/Session",
            Self::BatchSession(_) => "Seating/BatchSession",
            Self::AuditPerformance(_) => "Admin/AuditPerformance",
            Self::BlockSeats(_) => "Admin/BlockSeats",
            Self::UnblockSeats(_) => "Admin/UnblockSeats",
            Self::DeletePerformance(_) => "Admin/DeletePerformance",
            Self::PauseSale(_) => "Admin/PauseSale",
            Self::ResumeSale(_) => "Admin/ResumeSale",
            Self::UpdatePerformance(_) => "Admin/UpdatePerformance",
            Self::PostponePerformance(_) => "Admin/PostponePerformance",
            Self::CancelPerformance(_) => "Admin/CancelPerformance",
            Self::EndRefund(_) => "Admin/EndRefund",
            Self::ListAdminCalls(_) => "Admin/ListAdminCalls",
            Self::GetSaleFigures(_) => "Admin/GetSaleFigures",
            Self::CopyPerformance(_) => "Admin/CopyPerformance",
            Self::ImportMembers(_) => "Members/ImportMembers",
            Self::GetMember(_) => "Members/GetMember",
            Self::ListMembers(_) => "Members/ListMembers",
            Self::DeleteMember(_) => "Members/DeleteMember",
            Self::Reconcile(_) => "Payments/Reconcile",
            Self::GetReport(_) => "Payments/GetReport",
            Self::GetSettlement(_) => "Payments/GetSettlement",
            Self::ListDifferences(_) => "Payments/ListDifferences",
            Self::CloseDifference(_) => "Payments/CloseDifference",
            Self::GetSettlementSheet(_) => "Payments/GetSettlementSheet",
            Self::GetCluster(_) => "Cluster/GetCluster",
            Self::ListPlacements(_) => "Cluster/ListPlacements",
            Self::GetRouting(_) => "Cluster/GetRouting",
            Self::PlanRebalance(_) => "Cluster/PlanRebalance",
            Self::ApplyRebalance(_) => "Cluster/ApplyRebalance",
            Self::DrainNode(_) => "Cluster/DrainNode",
            Self::UndrainNode(_) => "Cluster/UndrainNode",
            Self::PinPerformance(_) => "Cluster/PinPerformance",
            Self::UnpinPerformance(_) => "Cluster/UnpinPerformance",
            Self::MovePerformance(_) => "Cluster/MovePerformance",
            Self::CreateBrowserSession(_) => "Browsers/CreateBrowserSession",
            Self::ListTickets(_) => "Tickets/ListTickets",
            Self::GetTicketsPdf(_) => "Tickets/GetTicketsPdf",
            Self::ReissueTicket(_) => "Tickets/ReissueTicket",
            Self::TransferTicket(_) => "Tickets/TransferTicket",
            Self::GetTransfer(_) => "Tickets/GetTransfer",
            Self::ListTransfers(_) => "Tickets/ListTransfers",
            Self::AcceptTransfer(_) => "Tickets/AcceptTransfer",
            Self::CancelTransfer(_) => "Tickets/CancelTransfer",
            Self::ReturnTicket(_) => "Tickets/ReturnTicket",
            Self::ListTicketKeys(_) => "Tickets/ListTicketKeys",
            Self::RotateTicketKey(_) => "Tickets/RotateTicketKey",
            Self::GetCalendarEntry(_) => "Tickets/GetCalendarEntry",
            Self::CheckIn(_) => "CheckIns/CheckIn",
            Self::UndoCheckIn(_) => "CheckIns/UndoCheckIn",
            Self::ListCheckIns(_) => "CheckIns/ListCheckIns",
            Self::GetDoorStatus(_) => "CheckIns/GetDoorStatus",
            Self::CreateScanner(_) => "CheckIns/CreateScanner",
            Self::RevokeScanner(_) => "CheckIns/RevokeScanner",
            Self::GetScannerTable(_) => "CheckIns/GetScannerTable",
            Self::ReadChanges(_) => "Changes/ReadChanges",
            Self::ListHistory(_) => "Changes/ListHistory",
            Self::PutReceiver(_) => "Webhooks/PutReceiver",
            Self::ListReceivers(_) => "Webhooks/ListReceivers",
            Self::DisableReceiver(_) => "Webhooks/DisableReceiver",
            Self::TestReceiver(_) => "Webhooks/TestReceiver",
            Self::ListDeliveries(_) => "Webhooks/ListDeliveries",
            Self::SkipDelivery(_) => "Webhooks/SkipDelivery",
            Self::ReplayDelivery(_) => "Webhooks/ReplayDelivery",
            Self::ListAllotments(_) => "Allotments/ListAllotments",
            Self::ReleaseAllotment(_) => "Allotments/ReleaseAllotment",
            Self::SellHold(_) => "BoxOffice/SellHold",
            Self::CorrectChannel(_) => "BoxOffice/CorrectChannel",
            Self::IssueComplimentary(_) => "BoxOffice/IssueComplimentary",
            Self::CreateLongHold(_) => "BoxOffice/CreateLongHold",
            Self::ListLongHolds(_) => "BoxOffice/ListLongHolds",
            Self::GetCashUp(_) => "BoxOffice/GetCashUp",
            Self::CreateApiKey(_) => "ApiKeys/CreateApiKey",
            Self::ListApiKeys(_) => "ApiKeys/ListApiKeys",
            Self::RevokeApiKey(_) => "ApiKeys/RevokeApiKey",
            Self::BeginSignIn(_) => "SignIn/BeginSignIn",
            Self::CompleteSignIn(_) => "SignIn/CompleteSignIn",
            Self::GetSignInDelivery(_) => "SignIn/GetSignInDelivery",
            Self::SignInWithIdentity(_) => "SignIn/SignInWithIdentity",
            Self::CheckSession(_) => "SignIn/CheckSession",
            Self::EndSessions(_) => "SignIn/EndSessions",
            Self::ChangeAddress(_) => "SignIn/ChangeAddress",
            Self::InviteStaff(_) => "Staff/InviteStaff",
            Self::ListStaff(_) => "Staff/ListStaff",
            Self::RemoveStaff(_) => "Staff/RemoveStaff",
            Self::BeginStaffSignIn(_) => "Staff/BeginStaffSignIn",
            Self::CompleteStaffSignIn(_) => "Staff/CompleteStaffSignIn",
            Self::EndStaffSession(_) => "Staff/EndStaffSession",
            Self::GetCaller(_) => "Staff/GetCaller",
            Self::ListMail(_) => "Mail/ListMail",
            Self::PreviewMail(_) => "Mail/PreviewMail",
            Self::ResendMail(_) => "Mail/ResendMail",
            Self::ResendFailedMail(_) => "Mail/ResendFailedMail",
            Self::SendAnnouncement(_) => "Mail/SendAnnouncement",
            Self::SendTestMail(_) => "Mail/SendTestMail",
            Self::UpdateContact(_) => "Contacts/UpdateContact",
            Self::GetContact(_) => "Contacts/GetContact",
            Self::SearchContacts(_) => "Contacts/SearchContacts",
            Self::ListBuyerClaims(_) => "Contacts/ListBuyerClaims",
            Self::ExportBuyer(_) => "Contacts/ExportBuyer",
            Self::GetErasureRequest(_) => "Contacts/GetErasureRequest",
            Self::RequestErasure(_) => "Contacts/RequestErasure",
            Self::ListErasureRequests(_) => "Contacts/ListErasureRequests",
            Self::DismissErasureRequest(_) => "Contacts/DismissErasureRequest",
            Self::SetOrderContact(_) => "OrderContacts/SetOrderContact",
            Self::GetOrderContact(_) => "OrderContacts/GetOrderContact",
            Self::CorrectOrderContact(_) => "OrderContacts/CorrectOrderContact",
            Self::OpenHold(_) => "OrderContacts/OpenHold",
            Self::OpenOrder(_) => "OrderContacts/OpenOrder",
            Self::ListVisitorOrders(_) => "OrderContacts/ListVisitorOrders",
            Self::SendOrderLink(_) => "OrderContacts/SendOrderLink",
            Self::ClaimShare(_) => "OrderContacts/ClaimShare",
            Self::ListDuplicates(_) => "OrderContacts/ListDuplicates",
            Self::SeparateAccount(_) => "OrderContacts/SeparateAccount",
            Self::OpenSale(_) => "Checkouts/OpenSale",
            Self::OpenCheckout(_) => "Checkouts/OpenCheckout",
            Self::UpdateCheckout(_) => "Checkouts/UpdateCheckout",
            Self::SubmitCheckout(_) => "Checkouts/SubmitCheckout",
        }
    }

    pub(crate) fn id(&self) -> Option<&str> {
        match self {
            Self::ImportVenue(sent) => Some(&sent.request_id),
            Self::UpdateVenue(sent) => Some(&sent.request_id),
            Self::DeleteVenue(sent) => Some(&sent.request_id),
            Self::CreatePerformance(sent) => Some(&sent.request_id),
            Self::UpdateSeller(sent) => Some(&sent.request_id),
            Self::CreateShow(sent) => Some(&sent.request_id),
            Self::UpdateShow(sent) => Some(&sent.request_id),
            Self::DeleteShow(sent) => Some(&sent.request_id),
            Self::CreateAccessCodes(sent) => Some(&sent.request_id),
            Self::FreeAccessCode(sent) => Some(&sent.request_id),
            Self::StartJob(sent) => Some(&sent.request_id),
            Self::PayHold(sent) => Some(&sent.request_id),
            Self::BeginPayment(sent) => Some(&sent.request_id),
            Self::RefundOrder(sent) => Some(&sent.request_id),
            Self::CancelDeposit(sent) => Some(&sent.request_id),
            Self::ExchangeSeats(sent) => Some(&sent.request_id),
            Self::ListForResale(sent) => Some(&sent.request_id),
            Self::WithdrawFromResale(sent) => Some(&sent.request_id),
            Self::CreateCampaign(sent) => Some(&sent.request_id),
            Self::UpdateCampaign(sent) => Some(&sent.request_id),
            Self::EndCampaign(sent) => Some(&sent.request_id),
            Self::IssueCoupon(sent) => Some(&sent.request_id),
            Self::IssueCoupons(sent) => Some(&sent.request_id),
            Self::ClaimCoupon(sent) => Some(&sent.request_id),
            Self::RevokeCoupon(sent) => Some(&sent.request_id),
            Self::ApplyShow(sent) => Some(&sent.request_id),
            Self::JoinWaitlist(sent) => Some(&sent.request_id),
            Self::LeaveWaitlist(sent) => Some(&sent.request_id),
            Self::HoldSeats(sent) => Some(&sent.request_id),
            Self::HoldBestAvailable(sent) => Some(&sent.request_id),
            Self::ExtendHold(sent) => Some(&sent.request_id),
            Self::ReleaseHold(sent) => Some(&sent.request_id),
            Self::BlockSeats(sent) => Some(&sent.request_id),
            Self::UnblockSeats(sent) => Some(&sent.request_id),
            Self::DeletePerformance(sent) => Some(&sent.request_id),
            Self::PauseSale(sent) => Some(&sent.request_id),
            Self::ResumeSale(sent) => Some(&sent.request_id),
            Self::UpdatePerformance(sent) => Some(&sent.request_id),
            Self::PostponePerformance(sent) => Some(&sent.request_id),
            Self::CopyPerformance(sent) => Some(&sent.request_id),
            Self::ReissueTicket(sent) => Some(&sent.request_id),
            Self::TransferTicket(sent) => Some(&sent.request_id),
            Self::AcceptTransfer(sent) => Some(&sent.request_id),
            Self::CancelTransfer(sent) => Some(&sent.request_id),
            Self::ReturnTicket(sent) => Some(&sent.request_id),
            Self::RotateTicketKey(sent) => Some(&sent.request_id),
            Self::CreateScanner(sent) => Some(&sent.request_id),
            Self::ReleaseAllotment(sent) => Some(&sent.request_id),
            Self::SellHold(sent) => Some(&sent.request_id),
            Self::CorrectChannel(sent) => Some(&sent.request_id),
            Self::IssueComplimentary(sent) => Some(&sent.request_id),
            Self::CreateLongHold(sent) => Some(&sent.request_id),
            Self::ResendMail(sent) => Some(&sent.request_id),
            Self::SendAnnouncement(sent) => Some(&sent.request_id),
            Self::CorrectOrderContact(sent) => Some(&sent.request_id),
            Self::UpdateCheckout(sent) => Some(&sent.request_id),
            Self::SubmitCheckout(sent) => Some(&sent.request_id),
            _ => None,
        }
    }

    pub(crate) fn encode(&self) -> Bytes {
        match self {
            Self::ImportVenue(sent) => sent.encode_to_vec().into(),
            Self::GetVenue(sent) => sent.encode_to_vec().into(),
            Self::UpdateVenue(sent) => sent.encode_to_vec().into(),
            Self::DeleteVenue(sent) => sent.encode_to_vec().into(),
            Self::ListVenues(sent) => sent.encode_to_vec().into(),
            Self::ListSeats(sent) => sent.encode_to_vec().into(),
            Self::CreatePerformance(sent) => sent.encode_to_vec().into(),
            Self::GetPerformance(sent) => sent.encode_to_vec().into(),
            Self::ListPerformances(sent) => sent.encode_to_vec().into(),
            Self::ValidateVenue(sent) => sent.encode_to_vec().into(),
            Self::ValidatePerformance(sent) => sent.encode_to_vec().into(),
            Self::GetSeller(sent) => sent.encode_to_vec().into(),
            Self::UpdateSeller(sent) => sent.encode_to_vec().into(),
            Self::UploadPicture(sent) => sent.encode_to_vec().into(),
            Self::GetPicture(sent) => sent.encode_to_vec().into(),
            Self::CreateShow(sent) => sent.encode_to_vec().into(),
            Self::GetShow(sent) => sent.encode_to_vec().into(),
            Self::UpdateShow(sent) => sent.encode_to_vec().into(),
            Self::DeleteShow(sent) => sent.encode_to_vec().into(),
            Self::SearchShows(sent) => sent.encode_to_vec().into(),
            Self::ListShows(sent) => sent.encode_to_vec().into(),
            Self::ValidateShow(sent) => sent.encode_to_vec().into(),
            Self::CreateAccessCodes(sent) => sent.encode_to_vec().into(),
            Self::ListAccessCodes(sent) => sent.encode_to_vec().into(),
            Self::RedeemAccessCode(sent) => sent.encode_to_vec().into(),
            Self::GetAccessCodeGrades(sent) => sent.encode_to_vec().into(),
            Self::RevokeAccessCode(sent) => sent.encode_to_vec().into(),
            Self::FreeAccessCode(sent) => sent.encode_to_vec().into(),
            Self::ValidateAccessCodes(sent) => sent.encode_to_vec().into(),
            Self::CreateWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::GetWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::ListWaitingRooms(sent) => sent.encode_to_vec().into(),
            Self::UpdateWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::DeleteWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::GetWaitingRoomStatus(sent) => sent.encode_to_vec().into(),
            Self::EnterWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::TakeTurn(sent) => sent.encode_to_vec().into(),
            Self::LeaveWaitingRoom(sent) => sent.encode_to_vec().into(),
            Self::AdmitBuyer(sent) => sent.encode_to_vec().into(),
            Self::DrawLocally(sent) => sent.encode_to_vec().into(),
            Self::CreateBallot(sent) => sent.encode_to_vec().into(),
            Self::UpdateBallot(sent) => sent.encode_to_vec().into(),
            Self::CancelBallot(sent) => sent.encode_to_vec().into(),
            Self::GetBallot(sent) => sent.encode_to_vec().into(),
            Self::ListBallots(sent) => sent.encode_to_vec().into(),
            Self::Apply(sent) => sent.encode_to_vec().into(),
            Self::WithdrawApplication(sent) => sent.encode_to_vec().into(),
            Self::GetApplication(sent) => sent.encode_to_vec().into(),
            Self::ListApplications(sent) => sent.encode_to_vec().into(),
            Self::GetBallotRecord(sent) => sent.encode_to_vec().into(),
            Self::GetJob(sent) => sent.encode_to_vec().into(),
            Self::ListJobs(sent) => sent.encode_to_vec().into(),
            Self::StartJob(sent) => sent.encode_to_vec().into(),
            Self::CancelJob(sent) => sent.encode_to_vec().into(),
            Self::PayHold(sent) => sent.encode_to_vec().into(),
            Self::CancelPayment(sent) => sent.encode_to_vec().into(),
            Self::BeginPayment(sent) => sent.encode_to_vec().into(),
            Self::SettlePayment(sent) => sent.encode_to_vec().into(),
            Self::SettleRefund(sent) => sent.encode_to_vec().into(),
            Self::GetOrder(sent) => sent.encode_to_vec().into(),
            Self::ListOrders(sent) => sent.encode_to_vec().into(),
            Self::RefundOrder(sent) => sent.encode_to_vec().into(),
            Self::QuoteRefund(sent) => sent.encode_to_vec().into(),
            Self::CancelDeposit(sent) => sent.encode_to_vec().into(),
            Self::ExchangeSeats(sent) => sent.encode_to_vec().into(),
            Self::ListForResale(sent) => sent.encode_to_vec().into(),
            Self::QuoteResale(sent) => sent.encode_to_vec().into(),
            Self::WithdrawFromResale(sent) => sent.encode_to_vec().into(),
            Self::CreateCampaign(sent) => sent.encode_to_vec().into(),
            Self::GetCampaign(sent) => sent.encode_to_vec().into(),
            Self::ListCampaigns(sent) => sent.encode_to_vec().into(),
            Self::UpdateCampaign(sent) => sent.encode_to_vec().into(),
            Self::EndCampaign(sent) => sent.encode_to_vec().into(),
            Self::IssueCoupon(sent) => sent.encode_to_vec().into(),
            Self::IssueCoupons(sent) => sent.encode_to_vec().into(),
            Self::ClaimCoupon(sent) => sent.encode_to_vec().into(),
            Self::RevokeCoupon(sent) => sent.encode_to_vec().into(),
            Self::GetCoupon(sent) => sent.encode_to_vec().into(),
            Self::ListCoupons(sent) => sent.encode_to_vec().into(),
            Self::QuotePrice(sent) => sent.encode_to_vec().into(),
            Self::ValidateCampaign(sent) => sent.encode_to_vec().into(),
            Self::FindPromoCode(sent) => sent.encode_to_vec().into(),
            Self::ApplyShow(sent) => sent.encode_to_vec().into(),
            Self::JoinWaitlist(sent) => sent.encode_to_vec().into(),
            Self::LeaveWaitlist(sent) => sent.encode_to_vec().into(),
            Self::GetWaitlistEntry(sent) => sent.encode_to_vec().into(),
            Self::ListWaitlistEntries(sent) => sent.encode_to_vec().into(),
            Self::WatchOffers(sent) => sent.encode_to_vec().into(),
            Self::GetSeatMap(sent) => sent.encode_to_vec().into(),
            Self::WatchSeatMap(sent) => sent.encode_to_vec().into(),
            Self::HoldSeats(sent) => sent.encode_to_vec().into(),
            Self::HoldBestAvailable(sent) => sent.encode_to_vec().into(),
            Self::ExtendHold(sent) => sent.encode_to_vec().into(),
            Self::ReleaseHold(sent) => sent.encode_to_vec().into(),
            Self::GetHold(sent) => sent.encode_to_vec().into(),
            Self::ListHolds(sent) => sent.encode_to_vec().into(),
            Self::Session(sent) => sent.encode_to_vec().into(),
            Self::BatchSession(sent) => sent.encode_to_vec().into(),
            Self::AuditPerformance(sent) => sent.encode_to_vec().into(),
            Self::BlockSeats(sent) => sent.encode_to_vec().into(),
            Self::UnblockSeats(sent) => sent.encode_to_vec().into(),
            Self::DeletePerformance(sent) => sent.encode_to_vec().into(),
            Self::PauseSale(sent) => sent.encode_to_vec().into(),
            Self::ResumeSale(sent) => sent.encode_to_vec().into(),
            Self::UpdatePerformance(sent) => sent.encode_to_vec().into(),
            Self::PostponePerformance(sent) => sent.encode_to_vec().into(),
            Self::CancelPerformance(sent) => sent.encode_to_vec().into(),
            Self::EndRefund(sent) => sent.encode_to_vec().into(),
            Self::ListAdminCalls(sent) => sent.encode_to_vec().into(),
            Self::GetSaleFigures(sent) => sent.encode_to_vec().into(),
            Self::CopyPerformance(sent) => sent.encode_to_vec().into(),
            Self::ImportMembers(sent) => sent.encode_to_vec().into(),
            Self::GetMember(sent) => sent.encode_to_vec().into(),
            Self::ListMembers(sent) => sent.encode_to_vec().into(),
            Self::DeleteMember(sent) => sent.encode_to_vec().into(),
            Self::Reconcile(sent) => sent.encode_to_vec().into(),
            Self::GetReport(sent) => sent.encode_to_vec().into(),
            Self::GetSettlement(sent) => sent.encode_to_vec().into(),
            Self::ListDifferences(sent) => sent.encode_to_vec().into(),
            Self::CloseDifference(sent) => sent.encode_to_vec().into(),
            Self::GetSettlementSheet(sent) => sent.encode_to_vec().into(),
            Self::GetCluster(sent) => sent.encode_to_vec().into(),
            Self::ListPlacements(sent) => sent.encode_to_vec().into(),
            Self::GetRouting(sent) => sent.encode_to_vec().into(),
            Self::PlanRebalance(sent) => sent.encode_to_vec().into(),
            Self::ApplyRebalance(sent) => sent.encode_to_vec().into(),
            Self::DrainNode(sent) => sent.encode_to_vec().into(),
            Self::UndrainNode(sent) => sent.encode_to_vec().into(),
            Self::PinPerformance(sent) => sent.encode_to_vec().into(),
            Self::UnpinPerformance(sent) => sent.encode_to_vec().into(),
            Self::MovePerformance(sent) => sent.encode_to_vec().into(),
            Self::CreateBrowserSession(sent) => sent.encode_to_vec().into(),
            Self::ListTickets(sent) => sent.encode_to_vec().into(),
            Self::GetTicketsPdf(sent) => sent.encode_to_vec().into(),
            Self::ReissueTicket(sent) => sent.encode_to_vec().into(),
            Self::TransferTicket(sent) => sent.encode_to_vec().into(),
            Self::GetTransfer(sent) => sent.encode_to_vec().into(),
            Self::ListTransfers(sent) => sent.encode_to_vec().into(),
            Self::AcceptTransfer(sent) => sent.encode_to_vec().into(),
            Self::CancelTransfer(sent) => sent.encode_to_vec().into(),
            Self::ReturnTicket(sent) => sent.encode_to_vec().into(),
            Self::ListTicketKeys(sent) => sent.encode_to_vec().into(),
            Self::RotateTicketKey(sent) => sent.encode_to_vec().into(),
            Self::GetCalendarEntry(sent) => sent.encode_to_vec().into(),
            Self::CheckIn(sent) => sent.encode_to_vec().into(),
            Self::UndoCheckIn(sent) => sent.encode_to_vec().into(),
            Self::ListCheckIns(sent) => sent.encode_to_vec().into(),
            Self::GetDoorStatus(sent) => sent.encode_to_vec().into(),
            Self::CreateScanner(sent) => sent.encode_to_vec().into(),
            Self::RevokeScanner(sent) => sent.encode_to_vec().into(),
            Self::GetScannerTable(sent) => sent.encode_to_vec().into(),
            Self::ReadChanges(sent) => sent.encode_to_vec().into(),
            Self::ListHistory(sent) => sent.encode_to_vec().into(),
            Self::PutReceiver(sent) => sent.encode_to_vec().into(),
            Self::ListReceivers(sent) => sent.encode_to_vec().into(),
            Self::DisableReceiver(sent) => sent.encode_to_vec().into(),
            Self::TestReceiver(sent) => sent.encode_to_vec().into(),
            Self::ListDeliveries(sent) => sent.encode_to_vec().into(),
            Self::SkipDelivery(sent) => sent.encode_to_vec().into(),
            Self::ReplayDelivery(sent) => sent.encode_to_vec().into(),
            Self::ListAllotments(sent) => sent.encode_to_vec().into(),
            Self::ReleaseAllotment(sent) => sent.encode_to_vec().into(),
            Self::SellHold(sent) => sent.encode_to_vec().into(),
            Self::CorrectChannel(sent) => sent.encode_to_vec().into(),
            Self::IssueComplimentary(sent) => sent.encode_to_vec().into(),
            Self::CreateLongHold(sent) => sent.encode_to_vec().into(),
            Self::ListLongHolds(sent) => sent.encode_to_vec().into(),
            Self::GetCashUp(sent) => sent.encode_to_vec().into(),
            Self::CreateApiKey(sent) => sent.encode_to_vec().into(),
            Self::ListApiKeys(sent) => sent.encode_to_vec().into(),
            Self::RevokeApiKey(sent) => sent.encode_to_vec().into(),
            Self::BeginSignIn(sent) => sent.encode_to_vec().into(),
            Self::CompleteSignIn(sent) => sent.encode_to_vec().into(),
            Self::GetSignInDelivery(sent) => sent.encode_to_vec().into(),
            Self::SignInWithIdentity(sent) => sent.encode_to_vec().into(),
            Self::CheckSession(sent) => sent.encode_to_vec().into(),
            Self::EndSessions(sent) => sent.encode_to_vec().into(),
            Self::ChangeAddress(sent) => sent.encode_to_vec().into(),
            Self::InviteStaff(sent) => sent.encode_to_vec().into(),
            Self::ListStaff(sent) => sent.encode_to_vec().into(),
            Self::RemoveStaff(sent) => sent.encode_to_vec().into(),
            Self::BeginStaffSignIn(sent) => sent.encode_to_vec().into(),
            Self::CompleteStaffSignIn(sent) => sent.encode_to_vec().into(),
            Self::EndStaffSession(sent) => sent.encode_to_vec().into(),
            Self::GetCaller(sent) => sent.encode_to_vec().into(),
            Self::ListMail(sent) => sent.encode_to_vec().into(),
            Self::PreviewMail(sent) => sent.encode_to_vec().into(),
            Self::ResendMail(sent) => sent.encode_to_vec().into(),
            Self::ResendFailedMail(sent) => sent.encode_to_vec().into(),
            Self::SendAnnouncement(sent) => sent.encode_to_vec().into(),
            Self::SendTestMail(sent) => sent.encode_to_vec().into(),
            Self::UpdateContact(sent) => sent.encode_to_vec().into(),
            Self::GetContact(sent) => sent.encode_to_vec().into(),
            Self::SearchContacts(sent) => sent.encode_to_vec().into(),
            Self::ListBuyerClaims(sent) => sent.encode_to_vec().into(),
            Self::ExportBuyer(sent) => sent.encode_to_vec().into(),
            Self::GetErasureRequest(sent) => sent.encode_to_vec().into(),
            Self::RequestErasure(sent) => sent.encode_to_vec().into(),
            Self::ListErasureRequests(sent) => sent.encode_to_vec().into(),
            Self::DismissErasureRequest(sent) => sent.encode_to_vec().into(),
            Self::SetOrderContact(sent) => sent.encode_to_vec().into(),
            Self::GetOrderContact(sent) => sent.encode_to_vec().into(),
            Self::CorrectOrderContact(sent) => sent.encode_to_vec().into(),
            Self::OpenHold(sent) => sent.encode_to_vec().into(),
            Self::OpenOrder(sent) => sent.encode_to_vec().into(),
            Self::ListVisitorOrders(sent) => sent.encode_to_vec().into(),
            Self::SendOrderLink(sent) => sent.encode_to_vec().into(),
            Self::ClaimShare(sent) => sent.encode_to_vec().into(),
            Self::ListDuplicates(sent) => sent.encode_to_vec().into(),
            Self::SeparateAccount(sent) => sent.encode_to_vec().into(),
            Self::OpenSale(sent) => sent.encode_to_vec().into(),
            Self::OpenCheckout(sent) => sent.encode_to_vec().into(),
            Self::UpdateCheckout(sent) => sent.encode_to_vec().into(),
            Self::SubmitCheckout(sent) => sent.encode_to_vec().into(),
        }
    }
}

impl From<v1::ImportVenueRequest> for Request { fn from(sent: v1::ImportVenueRequest) -> Self { Self::ImportVenue(sent) } }
impl From<v1::GetVenueRequest> for Request { fn from(sent: v1::GetVenueRequest) -> Self { Self::GetVenue(sent) } }
impl From<v1::UpdateVenueRequest> for Request { fn from(sent: v1::UpdateVenueRequest) -> Self { Self::UpdateVenue(sent) } }
impl From<v1::DeleteVenueRequest> for Request { fn from(sent: v1::DeleteVenueRequest) -> Self { Self::DeleteVenue(sent) } }
impl From<v1::ListVenuesRequest> for Request { fn from(sent: v1::ListVenuesRequest) -> Self { Self::ListVenues(sent) } }
impl From<v1::ListSeatsRequest> for Request { fn from(sent: v1::ListSeatsRequest) -> Self { Self::ListSeats(sent) } }
impl From<v1::CreatePerformanceRequest> for Request { fn from(sent: v1::CreatePerformanceRequest) -> Self { Self::CreatePerformance(sent) } }
impl From<v1::GetPerformanceRequest> for Request { fn from(sent: v1::GetPerformanceRequest) -> Self { Self::GetPerformance(sent) } }
impl From<v1::ListPerformancesRequest> for Request { fn from(sent: v1::ListPerformancesRequest) -> Self { Self::ListPerformances(sent) } }
impl From<v1::ValidateVenueRequest> for Request { fn from(sent: v1::ValidateVenueRequest) -> Self { Self::ValidateVenue(sent) } }
impl From<v1::ValidatePerformanceRequest> for Request { fn from(sent: v1::ValidatePerformanceRequest) -> Self { Self::ValidatePerformance(sent) } }
impl From<v1::GetSellerRequest> for Request { fn from(sent: v1::GetSellerRequest) -> Self { Self::GetSeller(sent) } }
impl From<v1::UpdateSellerRequest> for Request { fn from(sent: v1::UpdateSellerRequest) -> Self { Self::UpdateSeller(sent) } }
impl From<v1::UploadPictureRequest> for Request { fn from(sent: v1::UploadPictureRequest) -> Self { Self::UploadPicture(sent) } }
impl From<v1::GetPictureRequest> for Request { fn from(sent: v1::GetPictureRequest) -> Self { Self::GetPicture(sent) } }
impl From<v1::CreateShowRequest> for Request { fn from(sent: v1::CreateShowRequest) -> Self { Self::CreateShow(sent) } }
impl From<v1::GetShowRequest> for Request { fn from(sent: v1::GetShowRequest) -> Self { Self::GetShow(sent) } }
impl From<v1::UpdateShowRequest> for Request { fn from(sent: v1::UpdateShowRequest) -> Self { Self::UpdateShow(sent) } }
impl From<v1::DeleteShowRequest> for Request { fn from(sent: v1::DeleteShowRequest) -> Self { Self::DeleteShow(sent) } }
impl From<v1::SearchShowsRequest> for Request { fn from(sent: v1::SearchShowsRequest) -> Self { Self::SearchShows(sent) } }
impl From<v1::ListShowsRequest> for Request { fn from(sent: v1::ListShowsRequest) -> Self { Self::ListShows(sent) } }
impl From<v1::ValidateShowRequest> for Request { fn from(sent: v1::ValidateShowRequest) -> Self { Self::ValidateShow(sent) } }
impl From<v1::CreateAccessCodesRequest> for Request { fn from(sent: v1::CreateAccessCodesRequest) -> Self { Self::CreateAccessCodes(sent) } }
impl From<v1::ListAccessCodesRequest> for Request { fn from(sent: v1::ListAccessCodesRequest) -> Self { Self::ListAccessCodes(sent) } }
impl From<v1::RedeemAccessCodeRequest> for Request { fn from(sent: v1::RedeemAccessCodeRequest) -> Self { Self::RedeemAccessCode(sent) } }
impl From<v1::GetAccessCodeGradesRequest> for Request { fn from(sent: v1::GetAccessCodeGradesRequest) -> Self { Self::GetAccessCodeGrades(sent) } }
impl From<v1::RevokeAccessCodeRequest> for Request { fn from(sent: v1::RevokeAccessCodeRequest) -> Self { Self::RevokeAccessCode(sent) } }
impl From<v1::FreeAccessCodeRequest> for Request { fn from(sent: v1::FreeAccessCodeRequest) -> Self { Self::FreeAccessCode(sent) } }
impl From<v1::ValidateAccessCodesRequest> for Request { fn from(sent: v1::ValidateAccessCodesRequest) -> Self { Self::ValidateAccessCodes(sent) } }
impl From<v1::CreateWaitingRoomRequest> for Request { fn from(sent: v1::CreateWaitingRoomRequest) -> Self { Self::CreateWaitingRoom(sent) } }
impl From<v1::GetWaitingRoomRequest> for Request { fn from(sent: v1::GetWaitingRoomRequest) -> Self { Self::GetWaitingRoom(sent) } }
impl From<v1::ListWaitingRoomsRequest> for Request { fn from(sent: v1::ListWaitingRoomsRequest) -> Self { Self::ListWaitingRooms(sent) } }
impl From<v1::UpdateWaitingRoomRequest> for Request { fn from(sent: v1::UpdateWaitingRoomRequest) -> Self { Self::UpdateWaitingRoom(sent) } }
impl From<v1::DeleteWaitingRoomRequest> for Request { fn from(sent: v1::DeleteWaitingRoomRequest) -> Self { Self::DeleteWaitingRoom(sent) } }
impl From<v1::GetWaitingRoomStatusRequest> for Request { fn from(sent: v1::GetWaitingRoomStatusRequest) -> Self { Self::GetWaitingRoomStatus(sent) } }
impl From<v1::EnterWaitingRoomRequest> for Request { fn from(sent: v1::EnterWaitingRoomRequest) -> Self { Self::EnterWaitingRoom(sent) } }
impl From<v1::TakeTurnRequest> for Request { fn from(sent: v1::TakeTurnRequest) -> Self { Self::TakeTurn(sent) } }
impl From<v1::LeaveWaitingRoomRequest> for Request { fn from(sent: v1::LeaveWaitingRoomRequest) -> Self { Self::LeaveWaitingRoom(sent) } }
impl From<v1::AdmitBuyerRequest> for Request { fn from(sent: v1::AdmitBuyerRequest) -> Self { Self::AdmitBuyer(sent) } }
impl From<v1::DrawLocallyRequest> for Request { fn from(sent: v1::DrawLocallyRequest) -> Self { Self::DrawLocally(sent) } }
impl From<v1::CreateBallotRequest> for Request { fn from(sent: v1::CreateBallotRequest) -> Self { Self::CreateBallot(sent) } }
impl From<v1::UpdateBallotRequest> for Request { fn from(sent: v1::UpdateBallotRequest) -> Self { Self::UpdateBallot(sent) } }
impl From<v1::CancelBallotRequest> for Request { fn from(sent: v1::CancelBallotRequest) -> Self { Self::CancelBallot(sent) } }
impl From<v1::GetBallotRequest> for Request { fn from(sent: v1::GetBallotRequest) -> Self { Self::GetBallot(sent) } }
impl From<v1::ListBallotsRequest> for Request { fn from(sent: v1::ListBallotsRequest) -> Self { Self::ListBallots(sent) } }
impl From<v1::ApplyRequest> for Request { fn from(sent: v1::ApplyRequest) -> Self { Self::Apply(sent) } }
impl From<v1::WithdrawApplicationRequest> for Request { fn from(sent: v1::WithdrawApplicationRequest) -> Self { Self::WithdrawApplication(sent) } }
impl From<v1::GetApplicationRequest> for Request { fn from(sent: v1::GetApplicationRequest) -> Self { Self::GetApplication(sent) } }
impl From<v1::ListApplicationsRequest> for Request { fn from(sent: v1::ListApplicationsRequest) -> Self { Self::ListApplications(sent) } }
impl From<v1::GetBallotRecordRequest> for Request { fn from(sent: v1::GetBallotRecordRequest) -> Self { Self::GetBallotRecord(sent) } }
impl From<v1::GetJobRequest> for Request { fn from(sent: v1::GetJobRequest) -> Self { Self::GetJob(sent) } }
impl From<v1::ListJobsRequest> for Request { fn from(sent: v1::ListJobsRequest) -> Self { Self::ListJobs(sent) } }
impl From<v1::StartJobRequest> for Request { fn from(sent: v1::StartJobRequest) -> Self { Self::StartJob(sent) } }
impl From<v1::CancelJobRequest> for Request { fn from(sent: v1::CancelJobRequest) -> Self { Self::CancelJob(sent) } }
impl From<v1::PayHoldRequest> for Request { fn from(sent: v1::PayHoldRequest) -> Self { Self::PayHold(sent) } }
impl From<v1::CancelPaymentRequest> for Request { fn from(sent: v1::CancelPaymentRequest) -> Self { Self::CancelPayment(sent) } }
impl From<v1::BeginPaymentRequest> for Request { fn from(sent: v1::BeginPaymentRequest) -> Self { Self::BeginPayment(sent) } }
impl From<v1::SettlePaymentRequest> for Request { fn from(sent: v1::SettlePaymentRequest) -> Self { Self::SettlePayment(sent) } }
impl From<v1::SettleRefundRequest> for Request { fn from(sent: v1::SettleRefundRequest) -> Self { Self::SettleRefund(sent) } }
impl From<v1::GetOrderRequest> for Request { fn from(sent: v1::GetOrderRequest) -> Self { Self::GetOrder(sent) } }
impl From<v1::ListOrdersRequest> for Request { fn from(sent: v1::ListOrdersRequest) -> Self { Self::ListOrders(sent) } }
impl From<v1::RefundOrderRequest> for Request { fn from(sent: v1::RefundOrderRequest) -> Self { Self::RefundOrder(sent) } }
impl From<v1::QuoteRefundRequest> for Request { fn from(sent: v1::QuoteRefundRequest) -> Self { Self::QuoteRefund(sent) } }
impl From<v1::CancelDepositRequest> for Request { fn from(sent: v1::CancelDepositRequest) -> Self { Self::CancelDeposit(sent) } }
impl From<v1::ExchangeSeatsRequest> for Request { fn from(sent: v1::ExchangeSeatsRequest) -> Self { Self::ExchangeSeats(sent) } }
impl From<v1::ListForResaleRequest> for Request { fn from(sent: v1::ListForResaleRequest) -> Self { Self::ListForResale(sent) } }
impl From<v1::QuoteResaleRequest> for Request { fn from(sent: v1::QuoteResaleRequest) -> Self { Self::QuoteResale(sent) } }
impl From<v1::WithdrawFromResaleRequest> for Request { fn from(sent: v1::WithdrawFromResaleRequest) -> Self { Self::WithdrawFromResale(sent) } }
impl From<v1::CreateCampaignRequest> for Request { fn from(sent: v1::CreateCampaignRequest) -> Self { Self::CreateCampaign(sent) } }
impl From<v1::GetCampaignRequest> for Request { fn from(sent: v1::GetCampaignRequest) -> Self { Self::GetCampaign(sent) } }
impl From<v1::ListCampaignsRequest> for Request { fn from(sent: v1::ListCampaignsRequest) -> Self { Self::ListCampaigns(sent) } }
impl From<v1::UpdateCampaignRequest> for Request { fn from(sent: v1::UpdateCampaignRequest) -> Self { Self::UpdateCampaign(sent) } }
impl From<v1::EndCampaignRequest> for Request { fn from(sent: v1::EndCampaignRequest) -> Self { Self::EndCampaign(sent) } }
impl From<v1::IssueCouponRequest> for Request { fn from(sent: v1::IssueCouponRequest) -> Self { Self::IssueCoupon(sent) } }
impl From<v1::IssueCouponsRequest> for Request { fn from(sent: v1::IssueCouponsRequest) -> Self { Self::IssueCoupons(sent) } }
impl From<v1::ClaimCouponRequest> for Request { fn from(sent: v1::ClaimCouponRequest) -> Self { Self::ClaimCoupon(sent) } }
impl From<v1::RevokeCouponRequest> for Request { fn from(sent: v1::RevokeCouponRequest) -> Self { Self::RevokeCoupon(sent) } }
impl From<v1::GetCouponRequest> for Request { fn from(sent: v1::GetCouponRequest) -> Self { Self::GetCoupon(sent) } }
impl From<v1::ListCouponsRequest> for Request { fn from(sent: v1::ListCouponsRequest) -> Self { Self::ListCoupons(sent) } }
impl From<v1::QuotePriceRequest> for Request { fn from(sent: v1::QuotePriceRequest) -> Self { Self::QuotePrice(sent) } }
impl From<v1::ValidateCampaignRequest> for Request { fn from(sent: v1::ValidateCampaignRequest) -> Self { Self::ValidateCampaign(sent) } }
impl From<v1::FindPromoCodeRequest> for Request { fn from(sent: v1::FindPromoCodeRequest) -> Self { Self::FindPromoCode(sent) } }
impl From<v1::ApplyShowRequest> for Request { fn from(sent: v1::ApplyShowRequest) -> Self { Self::ApplyShow(sent) } }
impl From<v1::JoinWaitlistRequest> for Request { fn from(sent: v1::JoinWaitlistRequest) -> Self { Self::JoinWaitlist(sent) } }
impl From<v1::LeaveWaitlistRequest> for Request { fn from(sent: v1::LeaveWaitlistRequest) -> Self { Self::LeaveWaitlist(sent) } }
impl From<v1::GetWaitlistEntryRequest> for Request { fn from(sent: v1::GetWaitlistEntryRequest) -> Self { Self::GetWaitlistEntry(sent) } }
impl From<v1::ListWaitlistEntriesRequest> for Request { fn from(sent: v1::ListWaitlistEntriesRequest) -> Self { Self::ListWaitlistEntries(sent) } }
impl From<v1::WatchOffersRequest> for Request { fn from(sent: v1::WatchOffersRequest) -> Self { Self::WatchOffers(sent) } }
impl From<v1::GetSeatMapRequest> for Request { fn from(sent: v1::GetSeatMapRequest) -> Self { Self::GetSeatMap(sent) } }
impl From<v1::WatchSeatMapRequest> for Request { fn from(sent: v1::WatchSeatMapRequest) -> Self { Self::WatchSeatMap(sent) } }
impl From<v1::HoldSeatsRequest> for Request { fn from(sent: v1::HoldSeatsRequest) -> Self { Self::HoldSeats(sent) } }
impl From<v1::HoldBestAvailableRequest> for Request { fn from(sent: v1::HoldBestAvailableRequest) -> Self { Self::HoldBestAvailable(sent) } }
impl From<v1::ExtendHoldRequest> for Request { fn from(sent: v1::ExtendHoldRequest) -> Self { Self::ExtendHold(sent) } }
impl From<v1::ReleaseHoldRequest> for Request { fn from(sent: v1::ReleaseHoldRequest) -> Self { Self::ReleaseHold(sent) } }
impl From<v1::GetHoldRequest> for Request { fn from(sent: v1::GetHoldRequest) -> Self { Self::GetHold(sent) } }
impl From<v1::ListHoldsRequest> for Request { fn from(sent: v1::ListHoldsRequest) -> Self { Self::ListHolds(sent) } }
impl From<v1::SessionRequest> for Request { fn from(sent: v1::SessionRequest) -> Self { Self::Session(sent) } }
impl From<v1::BatchSessionRequest> for Request { fn from(sent: v1::BatchSessionRequest) -> Self { Self::BatchSession(sent) } }
impl From<v1::AuditPerformanceRequest> for Request { fn from(sent: v1::AuditPerformanceRequest) -> Self { Self::AuditPerformance(sent) } }
impl From<v1::BlockSeatsRequest> for Request { fn from(sent: v1::BlockSeatsRequest) -> Self { Self::BlockSeats(sent) } }
impl From<v1::UnblockSeatsRequest> for Request { fn from(sent: v1::UnblockSeatsRequest) -> Self { Self::UnblockSeats(sent) } }
impl From<v1::DeletePerformanceRequest> for Request { fn from(sent: v1::DeletePerformanceRequest) -> Self { Self::DeletePerformance(sent) } }
impl From<v1::PauseSaleRequest> for Request { fn from(sent: v1::PauseSaleRequest) -> Self { Self::PauseSale(sent) } }
impl From<v1::ResumeSaleRequest> for Request { fn from(sent: v1::ResumeSaleRequest) -> Self { Self::ResumeSale(sent) } }
impl From<v1::UpdatePerformanceRequest> for Request { fn from(sent: v1::UpdatePerformanceRequest) -> Self { Self::UpdatePerformance(sent) } }
impl From<v1::PostponePerformanceRequest> for Request { fn from(sent: v1::PostponePerformanceRequest) -> Self { Self::PostponePerformance(sent) } }
impl From<v1::CancelPerformanceRequest> for Request { fn from(sent: v1::CancelPerformanceRequest) -> Self { Self::CancelPerformance(sent) } }
impl From<v1::EndRefundRequest> for Request { fn from(sent: v1::EndRefundRequest) -> Self { Self::EndRefund(sent) } }
impl From<v1::ListAdminCallsRequest> for Request { fn from(sent: v1::ListAdminCallsRequest) -> Self { Self::ListAdminCalls(sent) } }
impl From<v1::GetSaleFiguresRequest> for Request { fn from(sent: v1::GetSaleFiguresRequest) -> Self { Self::GetSaleFigures(sent) } }
impl From<v1::CopyPerformanceRequest> for Request { fn from(sent: v1::CopyPerformanceRequest) -> Self { Self::CopyPerformance(sent) } }
impl From<v1::ImportMembersRequest> for Request { fn from(sent: v1::ImportMembersRequest) -> Self { Self::ImportMembers(sent) } }
impl From<v1::GetMemberRequest> for Request { fn from(sent: v1::GetMemberRequest) -> Self { Self::GetMember(sent) } }
impl From<v1::ListMembersRequest> for Request { fn from(sent: v1::ListMembersRequest) -> Self { Self::ListMembers(sent) } }
impl From<v1::DeleteMemberRequest> for Request { fn from(sent: v1::DeleteMemberRequest) -> Self { Self::DeleteMember(sent) } }
impl From<v1::ReconcileRequest> for Request { fn from(sent: v1::ReconcileRequest) -> Self { Self::Reconcile(sent) } }
impl From<v1::GetReportRequest> for Request { fn from(sent: v1::GetReportRequest) -> Self { Self::GetReport(sent) } }
impl From<v1::GetSettlementRequest> for Request { fn from(sent: v1::GetSettlementRequest) -> Self { Self::GetSettlement(sent) } }
impl From<v1::ListDifferencesRequest> for Request { fn from(sent: v1::ListDifferencesRequest) -> Self { Self::ListDifferences(sent) } }
impl From<v1::CloseDifferenceRequest> for Request { fn from(sent: v1::CloseDifferenceRequest) -> Self { Self::CloseDifference(sent) } }
impl From<v1::GetSettlementSheetRequest> for Request { fn from(sent: v1::GetSettlementSheetRequest) -> Self { Self::GetSettlementSheet(sent) } }
impl From<v1::GetClusterRequest> for Request { fn from(sent: v1::GetClusterRequest) -> Self { Self::GetCluster(sent) } }
impl From<v1::ListPlacementsRequest> for Request { fn from(sent: v1::ListPlacementsRequest) -> Self { Self::ListPlacements(sent) } }
impl From<v1::GetRoutingRequest> for Request { fn from(sent: v1::GetRoutingRequest) -> Self { Self::GetRouting(sent) } }
impl From<v1::PlanRebalanceRequest> for Request { fn from(sent: v1::PlanRebalanceRequest) -> Self { Self::PlanRebalance(sent) } }
impl From<v1::ApplyRebalanceRequest> for Request { fn from(sent: v1::ApplyRebalanceRequest) -> Self { Self::ApplyRebalance(sent) } }
impl From<v1::DrainNodeRequest> for Request { fn from(sent: v1::DrainNodeRequest) -> Self { Self::DrainNode(sent) } }
impl From<v1::UndrainNodeRequest> for Request { fn from(sent: v1::UndrainNodeRequest) -> Self { Self::UndrainNode(sent) } }
impl From<v1::PinPerformanceRequest> for Request { fn from(sent: v1::PinPerformanceRequest) -> Self { Self::PinPerformance(sent) } }
impl From<v1::UnpinPerformanceRequest> for Request { fn from(sent: v1::UnpinPerformanceRequest) -> Self { Self::UnpinPerformance(sent) } }
impl From<v1::MovePerformanceRequest> for Request { fn from(sent: v1::MovePerformanceRequest) -> Self { Self::MovePerformance(sent) } }
impl From<v1::CreateBrowserSessionRequest> for Request { fn from(sent: v1::CreateBrowserSessionRequest) -> Self { Self::CreateBrowserSession(sent) } }
impl From<v1::ListTicketsRequest> for Request { fn from(sent: v1::ListTicketsRequest) -> Self { Self::ListTickets(sent) } }
impl From<v1::GetTicketsPdfRequest> for Request { fn from(sent: v1::GetTicketsPdfRequest) -> Self { Self::GetTicketsPdf(sent) } }
impl From<v1::ReissueTicketRequest> for Request { fn from(sent: v1::ReissueTicketRequest) -> Self { Self::ReissueTicket(sent) } }
impl From<v1::TransferTicketRequest> for Request { fn from(sent: v1::TransferTicketRequest) -> Self { Self::TransferTicket(sent) } }
impl From<v1::GetTransferRequest> for Request { fn from(sent: v1::GetTransferRequest) -> Self { Self::GetTransfer(sent) } }
impl From<v1::ListTransfersRequest> for Request { fn from(sent: v1::ListTransfersRequest) -> Self { Self::ListTransfers(sent) } }
impl From<v1::AcceptTransferRequest> for Request { fn from(sent: v1::AcceptTransferRequest) -> Self { Self::AcceptTransfer(sent) } }
impl From<v1::CancelTransferRequest> for Request { fn from(sent: v1::CancelTransferRequest) -> Self { Self::CancelTransfer(sent) } }
impl From<v1::ReturnTicketRequest> for Request { fn from(sent: v1::ReturnTicketRequest) -> Self { Self::ReturnTicket(sent) } }
impl From<v1::ListTicketKeysRequest> for Request { fn from(sent: v1::ListTicketKeysRequest) -> Self { Self::ListTicketKeys(sent) } }
impl From<v1::RotateTicketKeyRequest> for Request { fn from(sent: v1::RotateTicketKeyRequest) -> Self { Self::RotateTicketKey(sent) } }
impl From<v1::GetCalendarEntryRequest> for Request { fn from(sent: v1::GetCalendarEntryRequest) -> Self { Self::GetCalendarEntry(sent) } }
impl From<v1::CheckInRequest> for Request { fn from(sent: v1::CheckInRequest) -> Self { Self::CheckIn(sent) } }
impl From<v1::UndoCheckInRequest> for Request { fn from(sent: v1::UndoCheckInRequest) -> Self { Self::UndoCheckIn(sent) } }
impl From<v1::ListCheckInsRequest> for Request { fn from(sent: v1::ListCheckInsRequest) -> Self { Self::ListCheckIns(sent) } }
impl From<v1::GetDoorStatusRequest> for Request { fn from(sent: v1::GetDoorStatusRequest) -> Self { Self::GetDoorStatus(sent) } }
impl From<v1::CreateScannerRequest> for Request { fn from(sent: v1::CreateScannerRequest) -> Self { Self::CreateScanner(sent) } }
impl From<v1::RevokeScannerRequest> for Request { fn from(sent: v1::RevokeScannerRequest) -> Self { Self::RevokeScanner(sent) } }
impl From<v1::GetScannerTableRequest> for Request { fn from(sent: v1::GetScannerTableRequest) -> Self { Self::GetScannerTable(sent) } }
impl From<v1::ReadChangesRequest> for Request { fn from(sent: v1::ReadChangesRequest) -> Self { Self::ReadChanges(sent) } }
impl From<v1::ListHistoryRequest> for Request { fn from(sent: v1::ListHistoryRequest) -> Self { Self::ListHistory(sent) } }
impl From<v1::PutReceiverRequest> for Request { fn from(sent: v1::PutReceiverRequest) -> Self { Self::PutReceiver(sent) } }
impl From<v1::ListReceiversRequest> for Request { fn from(sent: v1::ListReceiversRequest) -> Self { Self::ListReceivers(sent) } }
impl From<v1::DisableReceiverRequest> for Request { fn from(sent: v1::DisableReceiverRequest) -> Self { Self::DisableReceiver(sent) } }
impl From<v1::TestReceiverRequest> for Request { fn from(sent: v1::TestReceiverRequest) -> Self { Self::TestReceiver(sent) } }
impl From<v1::ListDeliveriesRequest> for Request { fn from(sent: v1::ListDeliveriesRequest) -> Self { Self::ListDeliveries(sent) } }
impl From<v1::SkipDeliveryRequest> for Request { fn from(sent: v1::SkipDeliveryRequest) -> Self { Self::SkipDelivery(sent) } }
impl From<v1::ReplayDeliveryRequest> for Request { fn from(sent: v1::ReplayDeliveryRequest) -> Self { Self::ReplayDelivery(sent) } }
impl From<v1::ListAllotmentsRequest> for Request { fn from(sent: v1::ListAllotmentsRequest) -> Self { Self::ListAllotments(sent) } }
impl From<v1::ReleaseAllotmentRequest> for Request { fn from(sent: v1::ReleaseAllotmentRequest) -> Self { Self::ReleaseAllotment(sent) } }
impl From<v1::SellHoldRequest> for Request { fn from(sent: v1::SellHoldRequest) -> Self { Self::SellHold(sent) } }
impl From<v1::CorrectChannelRequest> for Request { fn from(sent: v1::CorrectChannelRequest) -> Self { Self::CorrectChannel(sent) } }
impl From<v1::IssueComplimentaryRequest> for Request { fn from(sent: v1::IssueComplimentaryRequest) -> Self { Self::IssueComplimentary(sent) } }
impl From<v1::CreateLongHoldRequest> for Request { fn from(sent: v1::CreateLongHoldRequest) -> Self { Self::CreateLongHold(sent) } }
impl From<v1::ListLongHoldsRequest> for Request { fn from(sent: v1::ListLongHoldsRequest) -> Self { Self::ListLongHolds(sent) } }
impl From<v1::GetCashUpRequest> for Request { fn from(sent: v1::GetCashUpRequest) -> Self { Self::GetCashUp(sent) } }
impl From<v1::CreateApiKeyRequest> for Request { fn from(sent: v1::CreateApiKeyRequest) -> Self { Self::CreateApiKey(sent) } }
impl From<v1::ListApiKeysRequest> for Request { fn from(sent: v1::ListApiKeysRequest) -> Self { Self::ListApiKeys(sent) } }
impl From<v1::RevokeApiKeyRequest> for Request { fn from(sent: v1::RevokeApiKeyRequest) -> Self { Self::RevokeApiKey(sent) } }
impl From<v1::BeginSignInRequest> for Request { fn from(sent: v1::BeginSignInRequest) -> Self { Self::BeginSignIn(sent) } }
impl From<v1::CompleteSignInRequest> for Request { fn from(sent: v1::CompleteSignInRequest) -> Self { Self::CompleteSignIn(sent) } }
impl From<v1::GetSignInDeliveryRequest> for Request { fn from(sent: v1::GetSignInDeliveryRequest) -> Self { Self::GetSignInDelivery(sent) } }
impl From<v1::SignInWithIdentityRequest> for Request { fn from(sent: v1::SignInWithIdentityRequest) -> Self { Self::SignInWithIdentity(sent) } }
impl From<v1::CheckSessionRequest> for Request { fn from(sent: v1::CheckSessionRequest) -> Self { Self::CheckSession(sent) } }
impl From<v1::EndSessionsRequest> for Request { fn from(sent: v1::EndSessionsRequest) -> Self { Self::EndSessions(sent) } }
impl From<v1::ChangeAddressRequest> for Request { fn from(sent: v1::ChangeAddressRequest) -> Self { Self::ChangeAddress(sent) } }
impl From<v1::InviteStaffRequest> for Request { fn from(sent: v1::InviteStaffRequest) -> Self { Self::InviteStaff(sent) } }
impl From<v1::ListStaffRequest> for Request { fn from(sent: v1::ListStaffRequest) -> Self { Self::ListStaff(sent) } }
impl From<v1::RemoveStaffRequest> for Request { fn from(sent: v1::RemoveStaffRequest) -> Self { Self::RemoveStaff(sent) } }
impl From<v1::BeginStaffSignInRequest> for Request { fn from(sent: v1::BeginStaffSignInRequest) -> Self { Self::BeginStaffSignIn(sent) } }
impl From<v1::CompleteStaffSignInRequest> for Request { fn from(sent: v1::CompleteStaffSignInRequest) -> Self { Self::CompleteStaffSignIn(sent) } }
impl From<v1::EndStaffSessionRequest> for Request { fn from(sent: v1::EndStaffSessionRequest) -> Self { Self::EndStaffSession(sent) } }
impl From<v1::GetCallerRequest> for Request { fn from(sent: v1::GetCallerRequest) -> Self { Self::GetCaller(sent) } }
impl From<v1::ListMailRequest> for Request { fn from(sent: v1::ListMailRequest) -> Self { Self::ListMail(sent) } }
impl From<v1::PreviewMailRequest> for Request { fn from(sent: v1::PreviewMailRequest) -> Self { Self::PreviewMail(sent) } }
impl From<v1::ResendMailRequest> for Request { fn from(sent: v1::ResendMailRequest) -> Self { Self::ResendMail(sent) } }
impl From<v1::ResendFailedMailRequest> for Request { fn from(sent: v1::ResendFailedMailRequest) -> Self { Self::ResendFailedMail(sent) } }
impl From<v1::SendAnnouncementRequest> for Request { fn from(sent: v1::SendAnnouncementRequest) -> Self { Self::SendAnnouncement(sent) } }
impl From<v1::SendTestMailRequest> for Request { fn from(sent: v1::SendTestMailRequest) -> Self { Self::SendTestMail(sent) } }
impl From<v1::UpdateContactRequest> for Request { fn from(sent: v1::UpdateContactRequest) -> Self { Self::UpdateContact(sent) } }
impl From<v1::GetContactRequest> for Request { fn from(sent: v1::GetContactRequest) -> Self { Self::GetContact(sent) } }
impl From<v1::SearchContactsRequest> for Request { fn from(sent: v1::SearchContactsRequest) -> Self { Self::SearchContacts(sent) } }
impl From<v1::ListBuyerClaimsRequest> for Request { fn from(sent: v1::ListBuyerClaimsRequest) -> Self { Self::ListBuyerClaims(sent) } }
impl From<v1::ExportBuyerRequest> for Request { fn from(sent: v1::ExportBuyerRequest) -> Self { Self::ExportBuyer(sent) } }
impl From<v1::GetErasureRequestRequest> for Request { fn from(sent: v1::GetErasureRequestRequest) -> Self { Self::GetErasureRequest(sent) } }
impl From<v1::RequestErasureRequest> for Request { fn from(sent: v1::RequestErasureRequest) -> Self { Self::RequestErasure(sent) } }
impl From<v1::ListErasureRequestsRequest> for Request { fn from(sent: v1::ListErasureRequestsRequest) -> Self { Self::ListErasureRequests(sent) } }
impl From<v1::DismissErasureRequestRequest> for Request { fn from(sent: v1::DismissErasureRequestRequest) -> Self { Self::DismissErasureRequest(sent) } }
impl From<v1::SetOrderContactRequest> for Request { fn from(sent: v1::SetOrderContactRequest) -> Self { Self::SetOrderContact(sent) } }
impl From<v1::GetOrderContactRequest> for Request { fn from(sent: v1::GetOrderContactRequest) -> Self { Self::GetOrderContact(sent) } }
impl From<v1::CorrectOrderContactRequest> for Request { fn from(sent: v1::CorrectOrderContactRequest) -> Self { Self::CorrectOrderContact(sent) } }
impl From<v1::OpenHoldRequest> for Request { fn from(sent: v1::OpenHoldRequest) -> Self { Self::OpenHold(sent) } }
impl From<v1::OpenOrderRequest> for Request { fn from(sent: v1::OpenOrderRequest) -> Self { Self::OpenOrder(sent) } }
impl From<v1::ListVisitorOrdersRequest> for Request { fn from(sent: v1::ListVisitorOrdersRequest) -> Self { Self::ListVisitorOrders(sent) } }
impl From<v1::SendOrderLinkRequest> for Request { fn from(sent: v1::SendOrderLinkRequest) -> Self { Self::SendOrderLink(sent) } }
impl From<v1::ClaimShareRequest> for Request { fn from(sent: v1::ClaimShareRequest) -> Self { Self::ClaimShare(sent) } }
impl From<v1::ListDuplicatesRequest> for Request { fn from(sent: v1::ListDuplicatesRequest) -> Self { Self::ListDuplicates(sent) } }
impl From<v1::SeparateAccountRequest> for Request { fn from(sent: v1::SeparateAccountRequest) -> Self { Self::SeparateAccount(sent) } }
impl From<v1::OpenSaleRequest> for Request { fn from(sent: v1::OpenSaleRequest) -> Self { Self::OpenSale(sent) } }
impl From<v1::OpenCheckoutRequest> for Request { fn from(sent: v1::OpenCheckoutRequest) -> Self { Self::OpenCheckout(sent) } }
impl From<v1::UpdateCheckoutRequest> for Request { fn from(sent: v1::UpdateCheckoutRequest) -> Self { Self::UpdateCheckout(sent) } }
impl From<v1::SubmitCheckoutRequest> for Request { fn from(sent: v1::SubmitCheckoutRequest) -> Self { Self::SubmitCheckout(sent) } }
