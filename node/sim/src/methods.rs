//! The methods that clients call, as one type of request. Sessions and watches have code of their own.

use bytes::Bytes;
use earlybird_proto::v1;
use prost::Message;

/// A request that knows the type of its reply.
pub(crate) trait Rpc: Into<Request> {
    type Reply: Message + Default;
}

macro_rules! declare_methods {
    (with_id { $($id_service:ident.$id_name:ident($id_sent:ident) -> $id_reply:ident,)* } without_id { $($others:tt)* }) => {
        declare_methods!($($id_service.$id_name($id_sent) -> $id_reply,)* $($others)*);

        impl Request {
            pub(crate) fn id(&self) -> Option<&str> {
                match self {
                    $(Self::$id_name(sent) => Some(&sent.request_id),)*
                    _ => None,
                }
            }
        }
    };
    ($($service:ident.$name:ident($sent:ident) -> $reply:ident,)*) => {
        #[derive(Clone)]
        #[allow(clippy::large_enum_variant, reason = "requests are shared, not moved")]
        #[allow(clippy::enum_variant_names, reason = "they are the names of the methods")]
        pub(crate) enum Request {
            $($name(v1::$sent),)*
        }

        impl Request {
            /// For example `Seating/HoldSeats`.
            pub(crate) fn method(&self) -> &'static str {
                match self {
                    $(Self::$name(_) => concat!(stringify!($service), "/", stringify!($name)),)*
                }
            }

            pub(crate) fn encode(&self) -> Bytes {
                match self {
                    $(Self::$name(sent) => sent.encode_to_vec().into(),)*
                }
            }
        }

        $(
            impl From<v1::$sent> for Request {
                fn from(sent: v1::$sent) -> Self {
                    Self::$name(sent)
                }
            }

            impl Rpc for v1::$sent {
                type Reply = v1::$reply;
            }
        )*
    };
}

declare_methods! {
    with_id {
        AccessCodes.CreateAccessCodes(CreateAccessCodesRequest) -> CreateAccessCodesResponse,
        AccessCodes.FreeAccessCode(FreeAccessCodeRequest) -> AccessCode,
        Admin.BlockSeats(BlockSeatsRequest) -> BlockSeatsResponse,
        Admin.UnblockSeats(UnblockSeatsRequest) -> UnblockSeatsResponse,
        Admin.DeletePerformance(DeletePerformanceRequest) -> DeletePerformanceResponse,
        Admin.PauseSale(PauseSaleRequest) -> PauseSaleResponse,
        Admin.ResumeSale(ResumeSaleRequest) -> ResumeSaleResponse,
        Admin.UpdatePerformance(UpdatePerformanceRequest) -> Performance,
        Admin.CopyPerformance(CopyPerformanceRequest) -> Performance,
        Admin.PostponePerformance(PostponePerformanceRequest) -> Performance,
        BoxOffice.CreateLongHold(CreateLongHoldRequest) -> Hold,
        Allotments.ReleaseAllotment(ReleaseAllotmentRequest) -> ReleaseAllotmentResponse,
        BoxOffice.SellHold(SellHoldRequest) -> Order,
        BoxOffice.IssueComplimentary(IssueComplimentaryRequest) -> Order,
        Catalog.ImportVenue(ImportVenueRequest) -> Venue,
        Catalog.UpdateSeller(UpdateSellerRequest) -> Seller,
        Catalog.UpdateVenue(UpdateVenueRequest) -> Venue,
        Catalog.DeleteVenue(DeleteVenueRequest) -> DeleteVenueResponse,
        Catalog.CreatePerformance(CreatePerformanceRequest) -> Performance,
        CheckIns.CreateScanner(CreateScannerRequest) -> Scanner,
        Coupons.CreateCampaign(CreateCampaignRequest) -> Campaign,
        Coupons.UpdateCampaign(UpdateCampaignRequest) -> Campaign,
        Coupons.EndCampaign(EndCampaignRequest) -> Campaign,
        Coupons.IssueCoupon(IssueCouponRequest) -> Coupon,
        Coupons.IssueCoupons(IssueCouponsRequest) -> Job,
        Coupons.ClaimCoupon(ClaimCouponRequest) -> Coupon,
        Coupons.RevokeCoupon(RevokeCouponRequest) -> Coupon,
        Jobs.StartJob(StartJobRequest) -> Job,
        Mail.ResendMail(ResendMailRequest) -> MailMessage,
        Mail.SendAnnouncement(SendAnnouncementRequest) -> MailMessage,
        OrderContacts.CorrectOrderContact(CorrectOrderContactRequest) -> CorrectOrderContactResponse,
        Orders.PayHold(PayHoldRequest) -> Order,
        Orders.BeginPayment(BeginPaymentRequest) -> Order,
        Orders.RefundOrder(RefundOrderRequest) -> Order,
        Orders.CancelDeposit(CancelDepositRequest) -> Order,
        Orders.ExchangeSeats(ExchangeSeatsRequest) -> Order,
        Orders.ListForResale(ListForResaleRequest) -> Order,
        Orders.WithdrawFromResale(WithdrawFromResaleRequest) -> Order,
        Seating.HoldSeats(HoldSeatsRequest) -> Hold,
        Seating.HoldBestAvailable(HoldBestAvailableRequest) -> Hold,
        Seating.ExtendHold(ExtendHoldRequest) -> Hold,
        Seating.ReleaseHold(ReleaseHoldRequest) -> Hold,
        Shows.CreateShow(CreateShowRequest) -> Show,
        Shows.UpdateShow(UpdateShowRequest) -> Show,
        Shows.DeleteShow(DeleteShowRequest) -> DeleteShowResponse,
        Tickets.ReissueTicket(ReissueTicketRequest) -> IssuedTicket,
        Tickets.TransferTicket(TransferTicketRequest) -> TicketTransfer,
        Tickets.AcceptTransfer(AcceptTransferRequest) -> TicketTransfer,
        Tickets.CancelTransfer(CancelTransferRequest) -> TicketTransfer,
        Tickets.ReturnTicket(ReturnTicketRequest) -> TicketTransfer,
        Tickets.RotateTicketKey(RotateTicketKeyRequest) -> TicketKey,
        Waitlist.JoinWaitlist(JoinWaitlistRequest) -> WaitlistEntry,
        Waitlist.LeaveWaitlist(LeaveWaitlistRequest) -> LeaveWaitlistResponse,
    }
    without_id {
        AccessCodes.ListAccessCodes(ListAccessCodesRequest) -> ListAccessCodesResponse,
        AccessCodes.RedeemAccessCode(RedeemAccessCodeRequest) -> RedeemAccessCodeResponse,
        AccessCodes.RevokeAccessCode(RevokeAccessCodeRequest) -> AccessCode,
        Admin.AuditPerformance(AuditPerformanceRequest) -> AuditReport,
        Admin.CancelPerformance(CancelPerformanceRequest) -> CancelPerformanceResponse,
        Admin.EndRefund(EndRefundRequest) -> Order,
        Admin.ListAdminCalls(ListAdminCallsRequest) -> ListAdminCallsResponse,
        Admin.GetSaleFigures(GetSaleFiguresRequest) -> SaleFigures,
        Allotments.ListAllotments(ListAllotmentsRequest) -> ListAllotmentsResponse,
        Ballots.CreateBallot(CreateBallotRequest) -> Ballot,
        Ballots.UpdateBallot(UpdateBallotRequest) -> Ballot,
        Ballots.CancelBallot(CancelBallotRequest) -> Ballot,
        Ballots.Apply(ApplyRequest) -> Application,
        Ballots.WithdrawApplication(WithdrawApplicationRequest) -> Application,
        Ballots.GetBallotRecord(GetBallotRecordRequest) -> GetBallotRecordResponse,
        Browsers.CreateBrowserSession(CreateBrowserSessionRequest) -> BrowserSession,
        Catalog.GetVenue(GetVenueRequest) -> Venue,
        Catalog.ListVenues(ListVenuesRequest) -> ListVenuesResponse,
        Catalog.ListSeats(ListSeatsRequest) -> ListSeatsResponse,
        Catalog.GetPerformance(GetPerformanceRequest) -> Performance,
        Catalog.ListPerformances(ListPerformancesRequest) -> ListPerformancesResponse,
        Catalog.ValidateVenue(ValidateVenueRequest) -> ValidateVenueResponse,
        Catalog.ValidatePerformance(ValidatePerformanceRequest) -> ValidatePerformanceResponse,
        Changes.ReadChanges(ReadChangesRequest) -> ReadChangesResponse,
        Changes.ListHistory(ListHistoryRequest) -> ListHistoryResponse,
        CheckIns.CheckIn(CheckInRequest) -> CheckInResponse,
        CheckIns.UndoCheckIn(UndoCheckInRequest) -> RecordedScan,
        CheckIns.ListCheckIns(ListCheckInsRequest) -> ListCheckInsResponse,
        CheckIns.GetDoorStatus(GetDoorStatusRequest) -> DoorStatus,
        CheckIns.RevokeScanner(RevokeScannerRequest) -> Scanner,
        CheckIns.GetScannerTable(GetScannerTableRequest) -> ScannerTable,
        Cluster.GetCluster(GetClusterRequest) -> ClusterView,
        Cluster.ListPlacements(ListPlacementsRequest) -> ListPlacementsResponse,
        Cluster.GetRouting(GetRoutingRequest) -> Routing,
        Cluster.PlanRebalance(PlanRebalanceRequest) -> RebalancePlan,
        Cluster.ApplyRebalance(ApplyRebalanceRequest) -> ApplyRebalanceResponse,
        Cluster.DrainNode(DrainNodeRequest) -> DrainNodeResponse,
        Cluster.UndrainNode(UndrainNodeRequest) -> ClusterNode,
        Cluster.PinPerformance(PinPerformanceRequest) -> Routing,
        Cluster.UnpinPerformance(UnpinPerformanceRequest) -> Routing,
        Cluster.MovePerformance(MovePerformanceRequest) -> Routing,
        Contacts.UpdateContact(UpdateContactRequest) -> Contact,
        Contacts.GetContact(GetContactRequest) -> Contact,
        Contacts.SearchContacts(SearchContactsRequest) -> SearchContactsResponse,
        Contacts.ListBuyerClaims(ListBuyerClaimsRequest) -> BuyerClaims,
        Contacts.ExportBuyer(ExportBuyerRequest) -> BuyerExport,
        Contacts.RequestErasure(RequestErasureRequest) -> ErasureRequest,
        Contacts.ListErasureRequests(ListErasureRequestsRequest) -> ListErasureRequestsResponse,
        Contacts.DismissErasureRequest(DismissErasureRequestRequest) -> DismissErasureRequestResponse,
        Coupons.GetCampaign(GetCampaignRequest) -> Campaign,
        Coupons.ListCampaigns(ListCampaignsRequest) -> ListCampaignsResponse,
        Coupons.GetCoupon(GetCouponRequest) -> Coupon,
        Coupons.ListCoupons(ListCouponsRequest) -> ListCouponsResponse,
        Coupons.QuotePrice(QuotePriceRequest) -> PriceQuote,
        Jobs.GetJob(GetJobRequest) -> Job,
        Jobs.ListJobs(ListJobsRequest) -> ListJobsResponse,
        Jobs.CancelJob(CancelJobRequest) -> Job,
        Mail.ListMail(ListMailRequest) -> ListMailResponse,
        Mail.PreviewMail(PreviewMailRequest) -> MailPreview,
        Mail.ResendFailedMail(ResendFailedMailRequest) -> ResendFailedMailResponse,
        Mail.SendTestMail(SendTestMailRequest) -> SendTestMailResponse,
        Members.ImportMembers(ImportMembersRequest) -> ImportMembersResponse,
        Members.GetMember(GetMemberRequest) -> Member,
        Members.ListMembers(ListMembersRequest) -> ListMembersResponse,
        Members.DeleteMember(DeleteMemberRequest) -> DeleteMemberResponse,
        OrderContacts.SetOrderContact(SetOrderContactRequest) -> OrderContact,
        OrderContacts.GetOrderContact(GetOrderContactRequest) -> OrderContact,
        OrderContacts.OpenHold(OpenHoldRequest) -> OrderContact,
        OrderContacts.OpenOrder(OpenOrderRequest) -> OrderAccess,
        OrderContacts.ListVisitorOrders(ListVisitorOrdersRequest) -> ListVisitorOrdersResponse,
        OrderContacts.SendOrderLink(SendOrderLinkRequest) -> SendOrderLinkResponse,
        OrderContacts.ClaimShare(ClaimShareRequest) -> ClaimShareResponse,
        OrderContacts.ListDuplicates(ListDuplicatesRequest) -> ListDuplicatesResponse,
        OrderContacts.SeparateAccount(SeparateAccountRequest) -> SeparateAccountResponse,
        Orders.SettlePayment(SettlePaymentRequest) -> Order,
        Orders.CancelPayment(CancelPaymentRequest) -> Order,
        Orders.SettleRefund(SettleRefundRequest) -> Order,
        Orders.GetOrder(GetOrderRequest) -> Order,
        Orders.ListOrders(ListOrdersRequest) -> ListOrdersResponse,
        Orders.QuoteRefund(QuoteRefundRequest) -> QuoteRefundResponse,
        Payments.Reconcile(ReconcileRequest) -> ReconcileResponse,
        Payments.GetReport(GetReportRequest) -> Report,
        Payments.ListDifferences(ListDifferencesRequest) -> ListDifferencesResponse,
        Payments.CloseDifference(CloseDifferenceRequest) -> PaymentDifference,
        Seating.GetSeatMap(GetSeatMapRequest) -> SeatMap,
        Seating.GetHold(GetHoldRequest) -> Hold,
        Seating.ListHolds(ListHoldsRequest) -> ListHoldsResponse,
        Shows.GetShow(GetShowRequest) -> Show,
        Shows.SearchShows(SearchShowsRequest) -> SearchShowsResponse,
        Shows.ValidateShow(ValidateShowRequest) -> ValidateShowResponse,
        SignIn.BeginSignIn(BeginSignInRequest) -> BeginSignInResponse,
        SignIn.CompleteSignIn(CompleteSignInRequest) -> CompleteSignInResponse,
        SignIn.SignInWithIdentity(SignInWithIdentityRequest) -> CompleteSignInResponse,
        SignIn.CheckSession(CheckSessionRequest) -> CheckSessionResponse,
        SignIn.EndSessions(EndSessionsRequest) -> EndSessionsResponse,
        SignIn.ChangeAddress(ChangeAddressRequest) -> CompleteSignInResponse,
        Tickets.ListTickets(ListTicketsRequest) -> ListTicketsResponse,
        Tickets.ListTicketKeys(ListTicketKeysRequest) -> ListTicketKeysResponse,
        WaitingRooms.CreateWaitingRoom(CreateWaitingRoomRequest) -> WaitingRoom,
        WaitingRooms.GetWaitingRoom(GetWaitingRoomRequest) -> WaitingRoom,
        WaitingRooms.ListWaitingRooms(ListWaitingRoomsRequest) -> ListWaitingRoomsResponse,
        WaitingRooms.UpdateWaitingRoom(UpdateWaitingRoomRequest) -> WaitingRoom,
        WaitingRooms.DeleteWaitingRoom(DeleteWaitingRoomRequest) -> DeleteWaitingRoomResponse,
        WaitingRooms.GetWaitingRoomStatus(GetWaitingRoomStatusRequest) -> WaitingRoomStatus,
        WaitingRooms.EnterWaitingRoom(EnterWaitingRoomRequest) -> EnterWaitingRoomResponse,
        WaitingRooms.TakeTurn(TakeTurnRequest) -> Entrant,
        WaitingRooms.LeaveWaitingRoom(LeaveWaitingRoomRequest) -> Entrant,
        WaitingRooms.AdmitBuyer(AdmitBuyerRequest) -> Entrant,
        WaitingRooms.DrawLocally(DrawLocallyRequest) -> QueueDraw,
        Waitlist.GetWaitlistEntry(GetWaitlistEntryRequest) -> WaitlistEntry,
        Waitlist.ListWaitlistEntries(ListWaitlistEntriesRequest) -> ListWaitlistEntriesResponse,
        Webhooks.PutReceiver(PutReceiverRequest) -> Receiver,
        Webhooks.ListReceivers(ListReceiversRequest) -> ListReceiversResponse,
        Webhooks.DisableReceiver(DisableReceiverRequest) -> Receiver,
        Webhooks.TestReceiver(TestReceiverRequest) -> TestReceiverResponse,
        Webhooks.ListDeliveries(ListDeliveriesRequest) -> ListDeliveriesResponse,
        Webhooks.SkipDelivery(SkipDeliveryRequest) -> SkipDeliveryResponse,
        Webhooks.ReplayDelivery(ReplayDeliveryRequest) -> ReplayDeliveryResponse,
    }
}

impl Request {
    /// Whether the journal of a performance records a success under the request's id.
    pub(crate) fn is_journalled(&self) -> bool {
        let services =
            ["Admin/", "Allotments/", "BoxOffice/", "CheckIns/", "Orders/", "Seating/", "Waitlist/"];
        let is_of_sale = services.iter().any(|service| self.method().starts_with(service));
        self.id().is_some()
            && (is_of_sale
                || self.method().starts_with("Tickets/") && !matches!(self, Self::RotateTicketKey(_)))
    }

    pub(crate) fn is_new_hold(&self) -> bool {
        matches!(self, Self::HoldSeats(_) | Self::HoldBestAvailable(_))
    }

    /// Whether the reply waits for the payment provider.
    pub(crate) fn asks_provider(&self) -> bool {
        let is_of_order = matches!(
            self,
            Self::PayHold(_)
                | Self::RefundOrder(_)
                | Self::ListForResale(_)
                | Self::CancelDeposit(_)
                | Self::EndRefund(_)
                | Self::CancelPayment(_)
        );
        is_of_order || self.method().starts_with("Payments/")
    }
}

/// A message of the API with defaults for the fields that are not named.
macro_rules! message {
    ($name:ident { $($field:ident $(: $value:expr)?),* $(,)? }) => {{
        #[allow(clippy::needless_update)]
        let message = earlybird_proto::v1::$name { $($field $(: $value)?,)* ..Default::default() };
        message
    }};
}
pub(crate) use message;
