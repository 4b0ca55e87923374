impl Rpc for v1::ImportVenueRequest { type Response = v1::Venue; const PATH: &'static str = "/earlybird.v1.Catalog/ImportVenue"; }
impl Rpc for v1::GetVenueRequest { type Response = v1::Venue; const PATH: &'static str = "/earlybird.v1.Catalog/GetVenue"; }
impl Rpc for v1::UpdateVenueRequest { type Response = v1::Venue; const PATH: &'static str = "/earlybird.v1.Catalog/UpdateVenue"; }
impl Rpc for v1::DeleteVenueRequest { type Response = v1::DeleteVenueResponse; const PATH: &'static str = "/earlybird.v1.Catalog/DeleteVenue"; }
impl Rpc for v1::ListVenuesRequest { type Response = v1::ListVenuesResponse; const PATH: &'static str = "/earlybird.v1.Catalog/ListVenues"; }
impl PagedRpc for v1::ListVenuesRequest {
    type Item = v1::Venue;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.venues, page.next_page_token) }
}
impl Rpc for v1::ListSeatsRequest { type Response = v1::ListSeatsResponse; const PATH: &'static str = "/earlybird.v1.Catalog/ListSeats"; }
impl PagedRpc for v1::ListSeatsRequest {
    type Item = v1::Seat;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.seats, page.next_page_token) }
}
impl Rpc for v1::CreatePerformanceRequest { type Response = v1::Performance; const PATH: &'static str = "/earlybird.v1.Catalog/CreatePerformance"; }
impl Rpc for v1::GetPerformanceRequest { type Response = v1::Performance; const PATH: &'static str = "/earlybird.v1.Catalog/GetPerformance"; }
impl Rpc for v1::ListPerformancesRequest { type Response = v1::ListPerformancesResponse; const PATH: &'static str = "/earlybird.v1.Catalog/ListPerformances"; }
impl PagedRpc for v1::ListPerformancesRequest {
    type Item = v1::Performance;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.performances, page.next_page_token) }
}
impl Rpc for v1::ValidateVenueRequest { type Response = v1::ValidateVenueResponse; const PATH: &'static str = "/earlybird.v1.Catalog/ValidateVenue"; }
impl Rpc for v1::ValidatePerformanceRequest { type Response = v1::ValidatePerformanceResponse; const PATH: &'static str = "/earlybird.v1.Catalog/ValidatePerformance"; }
impl Rpc for v1::GetSellerRequest { type Response = v1::Seller; const PATH: &'static str = "/earlybird.v1.Catalog/GetSeller"; }
impl Rpc for v1::UpdateSellerRequest { type Response = v1::Seller; const PATH: &'static str = "/earlybird.v1.Catalog/UpdateSeller"; }
impl Rpc for v1::UploadPictureRequest { type Response = v1::Picture; const PATH: &'static str = "/earlybird.v1.Catalog/UploadPicture"; }
impl Rpc for v1::GetPictureRequest { type Response = v1::Picture; const PATH: &'static str = "/earlybird.v1.Catalog/GetPicture"; }
impl Rpc for v1::CreateShowRequest { type Response = v1::Show; const PATH: &'static str = "/earlybird.v1.Shows/CreateShow"; }
impl Rpc for v1::GetShowRequest { type Response = v1::Show; const PATH: &'static str = "/earlybird.v1.Shows/GetShow"; }
impl Rpc for v1::UpdateShowRequest { type Response = v1::Show; const PATH: &'static str = "/earlybird.v1.Shows/UpdateShow"; }
impl Rpc for v1::DeleteShowRequest { type Response = v1::DeleteShowResponse; const PATH: &'static str = "/earlybird.v1.Shows/DeleteShow"; }
impl Rpc for v1::SearchShowsRequest { type Response = v1::SearchShowsResponse; const PATH: &'static str = "/earlybird.v1.Shows/SearchShows"; }
impl PagedRpc for v1::SearchShowsRequest {
    type Item = v1::Show;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.shows, page.next_page_token) }
}
impl Rpc for v1::ListShowsRequest { type Response = v1::ListShowsResponse; const PATH: &'static str = "/earlybird.v1.Shows/ListShows"; }
impl PagedRpc for v1::ListShowsRequest {
    type Item = v1::Show;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.shows, page.next_page_token) }
}
impl Rpc for v1::ValidateShowRequest { type Response = v1::ValidateShowResponse; const PATH: &'static str = "/earlybird.v1.Shows/ValidateShow"; }
impl Rpc for v1::CreateAccessCodesRequest { type Response = v1::CreateAccessCodesResponse; const PATH: &'static str = "/earlybird.v1.AccessCodes/CreateAccessCodes"; }
impl Rpc for v1::ListAccessCodesRequest { type Response = v1::ListAccessCodesResponse; const PATH: &'static str = "/earlybird.v1.AccessCodes/ListAccessCodes"; }
impl PagedRpc for v1::ListAccessCodesRequest {
    type Item = v1::AccessCode;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.access_codes, page.next_page_token) }
}
impl Rpc for v1::RedeemAccessCodeRequest { type Response = v1::RedeemAccessCodeResponse; const PATH: &'static str = "/earlybird.v1.AccessCodes/RedeemAccessCode"; }
impl Rpc for v1::GetAccessCodeGradesRequest { type Response = v1::AccessCodeGrades; const PATH: &'static str = "/earlybird.v1.AccessCodes/GetAccessCodeGrades"; }
impl Rpc for v1::RevokeAccessCodeRequest { type Response = v1::AccessCode; const PATH: &'static str = "/earlybird.v1.AccessCodes/RevokeAccessCode"; }
impl Rpc for v1::FreeAccessCodeRequest { type Response = v1::AccessCode; const PATH: &'static str = "/earlybird.v1.AccessCodes/FreeAccessCode"; }
impl Rpc for v1::ValidateAccessCodesRequest { type Response = v1::ValidateAccessCodesResponse; const PATH: &'static str = "/earlybird.v1.AccessCodes/ValidateAccessCodes"; }
impl Rpc for v1::CreateWaitingRoomRequest { type Response = v1::WaitingRoom; const PATH: &'static str = "/earlybird.v1.WaitingRooms/CreateWaitingRoom"; }
impl Rpc for v1::GetWaitingRoomRequest { type Response = v1::WaitingRoom; const PATH: &'static str = "/earlybird.v1.WaitingRooms/GetWaitingRoom"; }
impl Rpc for v1::ListWaitingRoomsRequest { type Response = v1::ListWaitingRoomsResponse; const PATH: &'static str = "/earlybird.v1.WaitingRooms/ListWaitingRooms"; }
impl PagedRpc for v1::ListWaitingRoomsRequest {
    type Item = v1::WaitingRoom;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.waiting_rooms, page.next_page_token) }
}
impl Rpc for v1::UpdateWaitingRoomRequest { type Response = v1::WaitingRoom; const PATH: &'static str = "/earlybird.v1.WaitingRooms/UpdateWaitingRoom"; }
impl Rpc for v1::DeleteWaitingRoomRequest { type Response = v1::DeleteWaitingRoomResponse; const PATH: &'static str = "/earlybird.v1.WaitingRooms/DeleteWaitingRoom"; }
impl Rpc for v1::GetWaitingRoomStatusRequest { type Response = v1::WaitingRoomStatus; const PATH: &'static str = "/earlybird.v1.WaitingRooms/GetWaitingRoomStatus"; }
impl Rpc for v1::EnterWaitingRoomRequest { type Response = v1::EnterWaitingRoomResponse; const PATH: &'static str = "/earlybird.v1.WaitingRooms/EnterWaitingRoom"; }
impl Rpc for v1::TakeTurnRequest { type Response = v1::Entrant; const PATH: &'static str = "/earlybird.v1.WaitingRooms/TakeTurn"; }
impl Rpc for v1::LeaveWaitingRoomRequest { type Response = v1::Entrant; const PATH: &'static str = "/earlybird.v1.WaitingRooms/LeaveWaitingRoom"; }
impl Rpc for v1::AdmitBuyerRequest { type Response = v1::Entrant; const PATH: &'static str = "/earlybird.v1.WaitingRooms/AdmitBuyer"; }
impl Rpc for v1::DrawLocallyRequest { type Response = v1::QueueDraw; const PATH: &'static str = "/earlybird.v1.WaitingRooms/DrawLocally"; }
impl Rpc for v1::CreateBallotRequest { type Response = v1::Ballot; const PATH: &'static str = "/earlybird.v1.Ballots/CreateBallot"; }
impl Rpc for v1::UpdateBallotRequest { type Response = v1::Ballot; const PATH: &'static str = "/earlybird.v1.Ballots/UpdateBallot"; }
impl Rpc for v1::CancelBallotRequest { type Response = v1::Ballot; const PATH: &'static str = "/earlybird.v1.Ballots/CancelBallot"; }
impl Rpc for v1::GetBallotRequest { type Response = v1::Ballot; const PATH: &'static str = "/earlybird.v1.Ballots/GetBallot"; }
impl Rpc for v1::ListBallotsRequest { type Response = v1::ListBallotsResponse; const PATH: &'static str = "/earlybird.v1.Ballots/ListBallots"; }
impl PagedRpc for v1::ListBallotsRequest {
    type Item = v1::Ballot;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.ballots, page.next_page_token) }
}
impl Rpc for v1::ApplyRequest { type Response = v1::Application; const PATH: &'static str = "/earlybird.v1.Ballots/Apply"; }
impl Rpc for v1::WithdrawApplicationRequest { type Response = v1::Application; const PATH: &'static str = "/earlybird.v1.Ballots/WithdrawApplication"; }
impl Rpc for v1::GetApplicationRequest { type Response = v1::Application; const PATH: &'static str = "/earlybird.v1.Ballots/GetApplication"; }
impl Rpc for v1::ListApplicationsRequest { type Response = v1::ListApplicationsResponse; const PATH: &'static str = "/earlybird.v1.Ballots/ListApplications"; }
impl PagedRpc for v1::ListApplicationsRequest {
    type Item = v1::Application;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.applications, page.next_page_token) }
}
impl Rpc for v1::GetBallotRecordRequest { type Response = v1::GetBallotRecordResponse; const PATH: &'static str = "/earlybird.v1.Ballots/GetBallotRecord"; }
impl Rpc for v1::GetJobRequest { type Response = v1::Job; const PATH: &'static str = "/earlybird.v1.Jobs/GetJob"; }
impl Rpc for v1::ListJobsRequest { type Response = v1::ListJobsResponse; const PATH: &'static str = "/earlybird.v1.Jobs/ListJobs"; }
impl PagedRpc for v1::ListJobsRequest {
    type Item = v1::Job;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.jobs, page.next_page_token) }
}
impl Rpc for v1::StartJobRequest { type Response = v1::Job; const PATH: &'static str = "/earlybird.v1.Jobs/StartJob"; }
impl Rpc for v1::CancelJobRequest { type Response = v1::Job; const PATH: &'static str = "/earlybird.v1.Jobs/CancelJob"; }
impl Rpc for v1::PayHoldRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/PayHold"; }
impl Rpc for v1::CancelPaymentRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/CancelPayment"; }
impl Rpc for v1::BeginPaymentRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/BeginPayment"; }
impl Rpc for v1::SettlePaymentRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/SettlePayment"; }
impl Rpc for v1::SettleRefundRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/SettleRefund"; }
impl Rpc for v1::GetOrderRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/GetOrder"; }
impl Rpc for v1::ListOrdersRequest { type Response = v1::ListOrdersResponse; const PATH: &'static str = "/earlybird.v1.Orders/ListOrders"; }
impl PagedRpc for v1::ListOrdersRequest {
    type Item = v1::Order;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.orders, page.next_page_token) }
}
impl Rpc for v1::RefundOrderRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/RefundOrder"; }
impl Rpc for v1::QuoteRefundRequest { type Response = v1::QuoteRefundResponse; const PATH: &'static str = "/earlybird.v1.Orders/QuoteRefund"; }
impl Rpc for v1::CancelDepositRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/CancelDeposit"; }
impl Rpc for v1::ExchangeSeatsRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/ExchangeSeats"; }
impl Rpc for v1::ListForResaleRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/ListForResale"; }
impl Rpc for v1::QuoteResaleRequest { type Response = v1::QuoteResaleResponse; const PATH: &'static str = "/earlybird.v1.Orders/QuoteResale"; }
impl Rpc for v1::WithdrawFromResaleRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Orders/WithdrawFromResale"; }
impl Rpc for v1::CreateCampaignRequest { type Response = v1::Campaign; const PATH: &'static str = "/earlybird.v1.Coupons/CreateCampaign"; }
impl Rpc for v1::GetCampaignRequest { type Response = v1::Campaign; const PATH: &'static str = "/earlybird.v1.Coupons/GetCampaign"; }
impl Rpc for v1::ListCampaignsRequest { type Response = v1::ListCampaignsResponse; const PATH: &'static str = "/earlybird.v1.Coupons/ListCampaigns"; }
impl PagedRpc for v1::ListCampaignsRequest {
    type Item = v1::Campaign;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.campaigns, page.next_page_token) }
}
impl Rpc for v1::UpdateCampaignRequest { type Response = v1::Campaign; const PATH: &'static str = "/earlybird.v1.Coupons/UpdateCampaign"; }
impl Rpc for v1::EndCampaignRequest { type Response = v1::Campaign; const PATH: &'static str = "/earlybird.v1.Coupons/EndCampaign"; }
impl Rpc for v1::IssueCouponRequest { type Response = v1::Coupon; const PATH: &'static str = "/earlybird.v1.Coupons/IssueCoupon"; }
impl Rpc for v1::IssueCouponsRequest { type Response = v1::Job; const PATH: &'static str = "/earlybird.v1.Coupons/IssueCoupons"; }
impl Rpc for v1::ClaimCouponRequest { type Response = v1::Coupon; const PATH: &'static str = "/earlybird.v1.Coupons/ClaimCoupon"; }
impl Rpc for v1::RevokeCouponRequest { type Response = v1::Coupon; const PATH: &'static str = "/earlybird.v1.Coupons/RevokeCoupon"; }
impl Rpc for v1::GetCouponRequest { type Response = v1::Coupon; const PATH: &'static str = "/earlybird.v1.Coupons/GetCoupon"; }
impl Rpc for v1::ListCouponsRequest { type Response = v1::ListCouponsResponse; const PATH: &'static str = "/earlybird.v1.Coupons/ListCoupons"; }
impl PagedRpc for v1::ListCouponsRequest {
    type Item = v1::Coupon;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.coupons, page.next_page_token) }
}
impl Rpc for v1::QuotePriceRequest { type Response = v1::PriceQuote; const PATH: &'static str = "/earlybird.v1.Coupons/QuotePrice"; }
impl Rpc for v1::ValidateCampaignRequest { type Response = v1::ValidateCampaignResponse; const PATH: &'static str = "/earlybird.v1.Coupons/ValidateCampaign"; }
impl Rpc for v1::FindPromoCodeRequest { type Response = v1::Campaign; const PATH: &'static str = "/earlybird.v1.Coupons/FindPromoCode"; }
impl Rpc for v1::ApplyShowRequest { type Response = v1::ApplyShowResponse; const PATH: &'static str = "/earlybird.v1.Productions/ApplyShow"; }
impl Rpc for v1::JoinWaitlistRequest { type Response = v1::WaitlistEntry; const PATH: &'static str = "/earlybird.v1.Waitlist/JoinWaitlist"; }
impl Rpc for v1::LeaveWaitlistRequest { type Response = v1::LeaveWaitlistResponse; const PATH: &'static str = "/earlybird.v1.Waitlist/LeaveWaitlist"; }
impl Rpc for v1::GetWaitlistEntryRequest { type Response = v1::WaitlistEntry; const PATH: &'static str = "/earlybird.v1.Waitlist/GetWaitlistEntry"; }
impl Rpc for v1::ListWaitlistEntriesRequest { type Response = v1::ListWaitlistEntriesResponse; const PATH: &'static str = "/earlybird.v1.Waitlist/ListWaitlistEntries"; }
impl Rpc for v1::WatchOffersRequest { type Response = v1::WatchOffersResponse; const PATH: &'static str = "/earlybird.v1.Waitlist/WatchOffers"; }
impl Rpc for v1::GetSeatMapRequest { type Response = v1::SeatMap; const PATH: &'static str = "/earlybird.v1.Seating/GetSeatMap"; }
impl Rpc for v1::WatchSeatMapRequest { type Response = v1::WatchSeatMapResponse; const PATH: &'static str = "/earlybird.v1.Seating/WatchSeatMap"; }
impl Rpc for v1::HoldSeatsRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.Seating/HoldSeats"; }
impl Rpc for v1::HoldBestAvailableRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.Seating/HoldBestAvailable"; }
impl Rpc for v1::ExtendHoldRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.Seating/ExtendHold"; }
impl Rpc for v1::ReleaseHoldRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.Seating/ReleaseHold"; }
impl Rpc for v1::GetHoldRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.Seating/GetHold"; }
impl Rpc for v1::ListHoldsRequest { type Response = v1::ListHoldsResponse; const PATH: &'static str = "/earlybird.v1.Seating/ListHolds"; }
impl Rpc for v1::SessionRequest { type Response = v1::SessionResponse; const PATH: &'static str = "/earlybird.v1.Seating/Session"; }
impl Rpc for v1::BatchSessionRequest { type Response = v1::BatchSessionResponse; const PATH: &'static str = "/earlybird.v1.Seating/BatchSession"; }
impl Rpc for v1::AuditPerformanceRequest { type Response = v1::AuditReport; const PATH: &'static str = "/earlybird.v1.Admin/AuditPerformance"; }
impl Rpc for v1::BlockSeatsRequest { type Response = v1::BlockSeatsResponse; const PATH: &'static str = "/earlybird.v1.Admin/BlockSeats"; }
impl Rpc for v1::UnblockSeatsRequest { type Response = v1::UnblockSeatsResponse; const PATH: &'static str = "/earlybird.v1.Admin/UnblockSeats"; }
impl Rpc for v1::DeletePerformanceRequest { type Response = v1::DeletePerformanceResponse; const PATH: &'static str = "/earlybird.v1.Admin/DeletePerformance"; }
impl Rpc for v1::PauseSaleRequest { type Response = v1::PauseSaleResponse; const PATH: &'static str = "/earlybird.v1.Admin/PauseSale"; }
impl Rpc for v1::ResumeSaleRequest { type Response = v1::ResumeSaleResponse; const PATH: &'static str = "/earlybird.v1.Admin/ResumeSale"; }
impl Rpc for v1::UpdatePerformanceRequest { type Response = v1::Performance; const PATH: &'static str = "/earlybird.v1.Admin/UpdatePerformance"; }
impl Rpc for v1::PostponePerformanceRequest { type Response = v1::Performance; const PATH: &'static str = "/earlybird.v1.Admin/PostponePerformance"; }
impl Rpc for v1::CancelPerformanceRequest { type Response = v1::CancelPerformanceResponse; const PATH: &'static str = "/earlybird.v1.Admin/CancelPerformance"; }
impl Rpc for v1::EndRefundRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.Admin/EndRefund"; }
impl Rpc for v1::ListAdminCallsRequest { type Response = v1::ListAdminCallsResponse; const PATH: &'static str = "/earlybird.v1.Admin/ListAdminCalls"; }
impl PagedRpc for v1::ListAdminCallsRequest {
    type Item = v1::AdminCall;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.calls, page.next_page_token) }
}
impl Rpc for v1::GetSaleFiguresRequest { type Response = v1::SaleFigures; const PATH: &'static str = "/earlybird.v1.Admin/GetSaleFigures"; }
impl Rpc for v1::CopyPerformanceRequest { type Response = v1::Performance; const PATH: &'static str = "/earlybird.v1.Admin/CopyPerformance"; }
impl Rpc for v1::ImportMembersRequest { type Response = v1::ImportMembersResponse; const PATH: &'static str = "/earlybird.v1.Members/ImportMembers"; }
impl Rpc for v1::GetMemberRequest { type Response = v1::Member; const PATH: &'static str = "/earlybird.v1.Members/GetMember"; }
impl Rpc for v1::ListMembersRequest { type Response = v1::ListMembersResponse; const PATH: &'static str = "/earlybird.v1.Members/ListMembers"; }
impl PagedRpc for v1::ListMembersRequest {
    type Item = v1::Member;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.members, page.next_page_token) }
}
impl Rpc for v1::DeleteMemberRequest { type Response = v1::DeleteMemberResponse; const PATH: &'static str = "/earlybird.v1.Members/DeleteMember"; }
impl Rpc for v1::ReconcileRequest { type Response = v1::ReconcileResponse; const PATH: &'static str = "/earlybird.v1.Payments/Reconcile"; }
impl Rpc for v1::GetReportRequest { type Response = v1::Report; const PATH: &'static str = "/earlybird.v1.Payments/GetReport"; }
impl Rpc for v1::GetSettlementRequest { type Response = v1::Settlement; const PATH: &'static str = "/earlybird.v1.Payments/GetSettlement"; }
impl Rpc for v1::ListDifferencesRequest { type Response = v1::ListDifferencesResponse; const PATH: &'static str = "/earlybird.v1.Payments/ListDifferences"; }
impl PagedRpc for v1::ListDifferencesRequest {
    type Item = v1::PaymentDifference;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.differences, page.next_page_token) }
}
impl Rpc for v1::CloseDifferenceRequest { type Response = v1::PaymentDifference; const PATH: &'static str = "/earlybird.v1.Payments/CloseDifference"; }
impl Rpc for v1::GetSettlementSheetRequest { type Response = v1::SettlementSheet; const PATH: &'static str = "/earlybird.v1.Payments/GetSettlementSheet"; }
impl Rpc for v1::GetClusterRequest { type Response = v1::ClusterView; const PATH: &'static str = "/earlybird.v1.Cluster/GetCluster"; }
impl Rpc for v1::ListPlacementsRequest { type Response = v1::ListPlacementsResponse; const PATH: &'static str = "/earlybird.v1.Cluster/ListPlacements"; }
impl PagedRpc for v1::ListPlacementsRequest {
    type Item = v1::Placement;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.placements, page.next_page_token) }
}
impl Rpc for v1::GetRoutingRequest { type Response = v1::Routing; const PATH: &'static str = "/earlybird.v1.Cluster/GetRouting"; }
impl Rpc for v1::PlanRebalanceRequest { type Response = v1::RebalancePlan; const PATH: &'static str = "/earlybird.v1.Cluster/PlanRebalance"; }
impl Rpc for v1::ApplyRebalanceRequest { type Response = v1::ApplyRebalanceResponse; const PATH: &'static str = "/earlybird.v1.Cluster/ApplyRebalance"; }
impl Rpc for v1::DrainNodeRequest { type Response = v1::DrainNodeResponse; const PATH: &'static str = "/earlybird.v1.Cluster/DrainNode"; }
impl Rpc for v1::UndrainNodeRequest { type Response = v1::ClusterNode; const PATH: &'static str = "/earlybird.v1.Cluster/UndrainNode"; }
impl Rpc for v1::PinPerformanceRequest { type Response = v1::Routing; const PATH: &'static str = "/earlybird.v1.Cluster/PinPerformance"; }
impl Rpc for v1::UnpinPerformanceRequest { type Response = v1::Routing; const PATH: &'static str = "/earlybird.v1.Cluster/UnpinPerformance"; }
impl Rpc for v1::MovePerformanceRequest { type Response = v1::Routing; const PATH: &'static str = "/earlybird.v1.Cluster/MovePerformance"; }
impl Rpc for v1::CreateBrowserSessionRequest { type Response = v1::BrowserSession; const PATH: &'static str = "/earlybird.v1.Browsers/CreateBrowserSession"; }
impl Rpc for v1::ListTicketsRequest { type Response = v1::ListTicketsResponse; const PATH: &'static str = "/earlybird.v1.Tickets/ListTickets"; }
impl PagedRpc for v1::ListTicketsRequest {
    type Item = v1::IssuedTicket;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.tickets, page.next_page_token) }
}
impl Rpc for v1::GetTicketsPdfRequest { type Response = v1::TicketsPdf; const PATH: &'static str = "/earlybird.v1.Tickets/GetTicketsPdf"; }
impl Rpc for v1::ReissueTicketRequest { type Response = v1::IssuedTicket; const PATH: &'static str = "/earlybird.v1.Tickets/ReissueTicket"; }
impl Rpc for v1::TransferTicketRequest { type Response = v1::TicketTransfer; const PATH: &'static str = "/earlybird.v1.Tickets/TransferTicket"; }
impl Rpc for v1::GetTransferRequest { type Response = v1::TicketTransfer; const PATH: &'static str = "/earlybird.v1.Tickets/GetTransfer"; }
impl Rpc for v1::ListTransfersRequest { type Response = v1::ListTransfersResponse; const PATH: &'static str = "/earlybird.v1.Tickets/ListTransfers"; }
impl Rpc for v1::AcceptTransferRequest { type Response = v1::TicketTransfer; const PATH: &'static str = "/earlybird.v1.Tickets/AcceptTransfer"; }
impl Rpc for v1::CancelTransferRequest { type Response = v1::TicketTransfer; const PATH: &'static str = "/earlybird.v1.Tickets/CancelTransfer"; }
impl Rpc for v1::ReturnTicketRequest { type Response = v1::TicketTransfer; const PATH: &'static str = "/earlybird.v1.Tickets/ReturnTicket"; }
impl Rpc for v1::ListTicketKeysRequest { type Response = v1::ListTicketKeysResponse; const PATH: &'static str = "/earlybird.v1.Tickets/ListTicketKeys"; }
impl Rpc for v1::RotateTicketKeyRequest { type Response = v1::TicketKey; const PATH: &'static str = "/earlybird.v1.Tickets/RotateTicketKey"; }
impl Rpc for v1::GetCalendarEntryRequest { type Response = v1::CalendarEntry; const PATH: &'static str = "/earlybird.v1.Tickets/GetCalendarEntry"; }
impl Rpc for v1::CheckInRequest { type Response = v1::CheckInResponse; const PATH: &'static str = "/earlybird.v1.CheckIns/CheckIn"; }
impl Rpc for v1::UndoCheckInRequest { type Response = v1::RecordedScan; const PATH: &'static str = "/earlybird.v1.CheckIns/UndoCheckIn"; }
impl Rpc for v1::ListCheckInsRequest { type Response = v1::ListCheckInsResponse; const PATH: &'static str = "/earlybird.v1.CheckIns/ListCheckIns"; }
impl PagedRpc for v1::ListCheckInsRequest {
    type Item = v1::RecordedScan;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.scans, page.next_page_token) }
}
impl Rpc for v1::GetDoorStatusRequest { type Response = v1::DoorStatus; const PATH: &'static str = "/earlybird.v1.CheckIns/GetDoorStatus"; }
impl Rpc for v1::CreateScannerRequest { type Response = v1::Scanner; const PATH: &'static str = "/earlybird.v1.CheckIns/CreateScanner"; }
impl Rpc for v1::RevokeScannerRequest { type Response = v1::Scanner; const PATH: &'static str = "/earlybird.v1.CheckIns/RevokeScanner"; }
impl Rpc for v1::GetScannerTableRequest { type Response = v1::ScannerTable; const PATH: &'static str = "/earlybird.v1.CheckIns/GetScannerTable"; }
impl Rpc for v1::ReadChangesRequest { type Response = v1::ReadChangesResponse; const PATH: &'static str = "/earlybird.v1.Changes/ReadChanges"; }
impl Rpc for v1::ListHistoryRequest { type Response = v1::ListHistoryResponse; const PATH: &'static str = "/earlybird.v1.Changes/ListHistory"; }
impl PagedRpc for v1::ListHistoryRequest {
    type Item = v1::Change;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.changes, page.next_page_token) }
}
impl Rpc for v1::PutReceiverRequest { type Response = v1::Receiver; const PATH: &'static str = "/earlybird.v1.Webhooks/PutReceiver"; }
impl Rpc for v1::ListReceiversRequest { type Response = v1::ListReceiversResponse; const PATH: &'static str = "/earlybird.v1.Webhooks/ListReceivers"; }
impl Rpc for v1::DisableReceiverRequest { type Response = v1::Receiver; const PATH: &'static str = "/earlybird.v1.Webhooks/DisableReceiver"; }
impl Rpc for v1::TestReceiverRequest { type Response = v1::TestReceiverResponse; const PATH: &'static str = "/earlybird.v1.Webhooks/TestReceiver"; }
impl Rpc for v1::ListDeliveriesRequest { type Response = v1::ListDeliveriesResponse; const PATH: &'static str = "/earlybird.v1.Webhooks/ListDeliveries"; }
impl PagedRpc for v1::ListDeliveriesRequest {
    type Item = v1::Delivery;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.deliveries, page.next_page_token) }
}
impl Rpc for v1::SkipDeliveryRequest { type Response = v1::SkipDeliveryResponse; const PATH: &'static str = "/earlybird.v1.Webhooks/SkipDelivery"; }
impl Rpc for v1::ReplayDeliveryRequest { type Response = v1::ReplayDeliveryResponse; const PATH: &'static str = "/earlybird.v1.Webhooks/ReplayDelivery"; }
impl Rpc for v1::ListAllotmentsRequest { type Response = v1::ListAllotmentsResponse; const PATH: &'static str = "/earlybird.v1.Allotments/ListAllotments"; }
impl Rpc for v1::ReleaseAllotmentRequest { type Response = v1::ReleaseAllotmentResponse; const PATH: &'static str = "/earlybird.v1.Allotments/ReleaseAllotment"; }
impl Rpc for v1::SellHoldRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.BoxOffice/SellHold"; }
impl Rpc for v1::CorrectChannelRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.BoxOffice/CorrectChannel"; }
impl Rpc for v1::IssueComplimentaryRequest { type Response = v1::Order; const PATH: &'static str = "/earlybird.v1.BoxOffice/IssueComplimentary"; }
impl Rpc for v1::CreateLongHoldRequest { type Response = v1::Hold; const PATH: &'static str = "/earlybird.v1.BoxOffice/CreateLongHold"; }
impl Rpc for v1::ListLongHoldsRequest { type Response = v1::ListLongHoldsResponse; const PATH: &'static str = "/earlybird.v1.BoxOffice/ListLongHolds"; }
impl PagedRpc for v1::ListLongHoldsRequest {
    type Item = v1::LongHold;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.long_holds, page.next_page_token) }
}
impl Rpc for v1::GetCashUpRequest { type Response = v1::CashUp; const PATH: &'static str = "/earlybird.v1.BoxOffice/GetCashUp"; }
impl Rpc for v1::CreateApiKeyRequest { type Response = v1::ApiKey; const PATH: &'static str = "/earlybird.v1.ApiKeys/CreateApiKey"; }
impl Rpc for v1::ListApiKeysRequest { type Response = v1::ListApiKeysResponse; const PATH: &'static str = "/earlybird.v1.ApiKeys/ListApiKeys"; }
impl Rpc for v1::RevokeApiKeyRequest { type Response = v1::ApiKey; const PATH: &'static str = "/earlybird.v1.ApiKeys/RevokeApiKey"; }
impl Rpc for v1::BeginSignInRequest { type Response = v1::BeginSignInResponse; const PATH: &'static str = "/earlybird.v1.SignIn/BeginSignIn"; }
impl Rpc for v1::CompleteSignInRequest { type Response = v1::CompleteSignInResponse; const PATH: &'static str = "/earlybird.v1.SignIn/CompleteSignIn"; }
impl Rpc for v1::GetSignInDeliveryRequest { type Response = v1::SignInDelivery; const PATH: &'static str = "/earlybird.v1.SignIn/GetSignInDelivery"; }
impl Rpc for v1::SignInWithIdentityRequest { type Response = v1::CompleteSignInResponse; const PATH: &'static str = "/earlybird.v1.SignIn/SignInWithIdentity"; }
impl Rpc for v1::CheckSessionRequest { type Response = v1::CheckSessionResponse; const PATH: &'static str = "/earlybird.v1.SignIn/CheckSession"; }
impl Rpc for v1::EndSessionsRequest { type Response = v1::EndSessionsResponse; const PATH: &'static str = "/earlybird.v1.SignIn/EndSessions"; }
impl Rpc for v1::ChangeAddressRequest { type Response = v1::CompleteSignInResponse; const PATH: &'static str = "/earlybird.v1.SignIn/ChangeAddress"; }
impl Rpc for v1::InviteStaffRequest { type Response = v1::StaffAccount; const PATH: &'static str = "/earlybird.v1.Staff/InviteStaff"; }
impl Rpc for v1::ListStaffRequest { type Response = v1::ListStaffResponse; const PATH: &'static str = "/earlybird.v1.Staff/ListStaff"; }
impl Rpc for v1::RemoveStaffRequest { type Response = v1::StaffAccount; const PATH: &'static str = "/earlybird.v1.Staff/RemoveStaff"; }
impl Rpc for v1::BeginStaffSignInRequest { type Response = v1::BeginSignInResponse; const PATH: &'static str = "/earlybird.v1.Staff/BeginStaffSignIn"; }
impl Rpc for v1::CompleteStaffSignInRequest { type Response = v1::StaffSession; const PATH: &'static str = "/earlybird.v1.Staff/CompleteStaffSignIn"; }
impl Rpc for v1::EndStaffSessionRequest { type Response = v1::EndStaffSessionResponse; const PATH: &'static str = "/earlybird.v1.Staff/EndStaffSession"; }
impl Rpc for v1::GetCallerRequest { type Response = v1::GetCallerResponse; const PATH: &'static str = "/earlybird.v1.Staff/GetCaller"; }
impl Rpc for v1::ListMailRequest { type Response = v1::ListMailResponse; const PATH: &'static str = "/earlybird.v1.Mail/ListMail"; }
impl PagedRpc for v1::ListMailRequest {
    type Item = v1::MailMessage;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.messages, page.next_page_token) }
}
impl Rpc for v1::PreviewMailRequest { type Response = v1::MailPreview; const PATH: &'static str = "/earlybird.v1.Mail/PreviewMail"; }
impl Rpc for v1::ResendMailRequest { type Response = v1::MailMessage; const PATH: &'static str = "/earlybird.v1.Mail/ResendMail"; }
impl Rpc for v1::ResendFailedMailRequest { type Response = v1::ResendFailedMailResponse; const PATH: &'static str = "/earlybird.v1.Mail/ResendFailedMail"; }
impl Rpc for v1::SendAnnouncementRequest { type Response = v1::MailMessage; const PATH: &'static str = "/earlybird.v1.Mail/SendAnnouncement"; }
impl Rpc for v1::SendTestMailRequest { type Response = v1::SendTestMailResponse; const PATH: &'static str = "/earlybird.v1.Mail/SendTestMail"; }
impl Rpc for v1::UpdateContactRequest { type Response = v1::Contact; const PATH: &'static str = "/earlybird.v1.Contacts/UpdateContact"; }
impl Rpc for v1::GetContactRequest { type Response = v1::Contact; const PATH: &'static str = "/earlybird.v1.Contacts/GetContact"; }
impl Rpc for v1::SearchContactsRequest { type Response = v1::SearchContactsResponse; const PATH: &'static str = "/earlybird.v1.Contacts/SearchContacts"; }
impl PagedRpc for v1::SearchContactsRequest {
    type Item = v1::Contact;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.contacts, page.next_page_token) }
}
impl Rpc for v1::ListBuyerClaimsRequest { type Response = v1::BuyerClaims; const PATH: &'static str = "/earlybird.v1.Contacts/ListBuyerClaims"; }
impl Rpc for v1::ExportBuyerRequest { type Response = v1::BuyerExport; const PATH: &'static str = "/earlybird.v1.Contacts/ExportBuyer"; }
impl Rpc for v1::GetErasureRequestRequest { type Response = v1::ErasureRequest; const PATH: &'static str = "/earlybird.v1.Contacts/GetErasureRequest"; }
impl Rpc for v1::RequestErasureRequest { type Response = v1::ErasureRequest; const PATH: &'static str = "/earlybird.v1.Contacts/RequestErasure"; }
impl Rpc for v1::ListErasureRequestsRequest { type Response = v1::ListErasureRequestsResponse; const PATH: &'static str = "/earlybird.v1.Contacts/ListErasureRequests"; }
impl PagedRpc for v1::ListErasureRequestsRequest {
    type Item = v1::ErasureRequest;
    fn page_size_mut(&mut self) -> &mut i32 { &mut self.page_size }
    fn page_token_mut(&mut self) -> &mut String { &mut self.page_token }
    fn split_page(page: Self::Response) -> (Vec<Self::Item>, String) { (page.erasure_requests, page.next_page_token) }
}
impl Rpc for v1::DismissErasureRequestRequest { type Response = v1::DismissErasureRequestResponse; const PATH: &'static str = "/earlybird.v1.Contacts/DismissErasureRequest"; }
impl Rpc for v1::SetOrderContactRequest { type Response = v1::OrderContact; const PATH: &'static str = "/earlybird.v1.OrderContacts/SetOrderContact"; }
impl Rpc for v1::GetOrderContactRequest { type Response = v1::OrderContact; const PATH: &'static str = "/earlybird.v1.OrderContacts/GetOrderContact"; }
impl Rpc for v1::CorrectOrderContactRequest { type Response = v1::CorrectOrderContactResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/CorrectOrderContact"; }
impl Rpc for v1::OpenHoldRequest { type Response = v1::OrderContact; const PATH: &'static str = "/earlybird.v1.OrderContacts/OpenHold"; }
impl Rpc for v1::OpenOrderRequest { type Response = v1::OrderAccess; const PATH: &'static str = "/earlybird.v1.OrderContacts/OpenOrder"; }
impl Rpc for v1::ListVisitorOrdersRequest { type Response = v1::ListVisitorOrdersResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/ListVisitorOrders"; }
impl Rpc for v1::SendOrderLinkRequest { type Response = v1::SendOrderLinkResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/SendOrderLink"; }
impl Rpc for v1::ClaimShareRequest { type Response = v1::ClaimShareResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/ClaimShare"; }
impl Rpc for v1::ListDuplicatesRequest { type Response = v1::ListDuplicatesResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/ListDuplicates"; }
impl Rpc for v1::SeparateAccountRequest { type Response = v1::SeparateAccountResponse; const PATH: &'static str = "/earlybird.v1.OrderContacts/SeparateAccount"; }
impl Rpc for v1::OpenSaleRequest { type Response = v1::Sale; const PATH: &'static str = "/earlybird.v1.Checkouts/OpenSale"; }
impl Rpc for v1::OpenCheckoutRequest { type Response = v1::Checkout; const PATH: &'static str = "/earlybird.v1.Checkouts/OpenCheckout"; }
impl Rpc for v1::UpdateCheckoutRequest { type Response = v1::Checkout; const PATH: &'static str = "/earlybird.v1.Checkouts/UpdateCheckout"; }
impl Rpc for v1::SubmitCheckoutRequest { type Response = v1::Checkout; const PATH: &'static str = "/earlybird.v1.Checkouts/SubmitCheckout"; }
