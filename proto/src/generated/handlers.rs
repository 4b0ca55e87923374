impl v1::catalog_server::Catalog for CatalogService {
    async fn import_venue(&self, request: Request<v1::ImportVenueRequest>) -> Result<Response<v1::Venue>, Status> {
        Ok(Response::new(self.import_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn preview_venue(&self, request: Request<v1::ImportVenueRequest>) -> Result<Response<v1::PreviewVenueResponse>, Status> {
        Ok(Response::new(self.preview_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_venue(&self, request: Request<v1::GetVenueRequest>) -> Result<Response<v1::Venue>, Status> {
        Ok(Response::new(self.get_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_venue(&self, request: Request<v1::UpdateVenueRequest>) -> Result<Response<v1::Venue>, Status> {
        Ok(Response::new(self.update_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn delete_venue(&self, request: Request<v1::DeleteVenueRequest>) -> Result<Response<v1::DeleteVenueResponse>, Status> {
        Ok(Response::new(self.delete_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_venues(&self, request: Request<v1::ListVenuesRequest>) -> Result<Response<v1::ListVenuesResponse>, Status> {
        Ok(Response::new(self.list_venues(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_seats(&self, request: Request<v1::ListSeatsRequest>) -> Result<Response<v1::ListSeatsResponse>, Status> {
        Ok(Response::new(self.list_seats(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn create_performance(&self, request: Request<v1::CreatePerformanceRequest>) -> Result<Response<v1::Performance>, Status> {
        Ok(Response::new(self.create_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_performance(&self, request: Request<v1::GetPerformanceRequest>) -> Result<Response<v1::Performance>, Status> {
        Ok(Response::new(self.get_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_performances(&self, request: Request<v1::ListPerformancesRequest>) -> Result<Response<v1::ListPerformancesResponse>, Status> {
        Ok(Response::new(self.list_performances(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_venue(&self, request: Request<v1::ValidateVenueRequest>) -> Result<Response<v1::ValidateVenueResponse>, Status> {
        Ok(Response::new(self.validate_venue(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_performance(&self, request: Request<v1::ValidatePerformanceRequest>) -> Result<Response<v1::ValidatePerformanceResponse>, Status> {
        Ok(Response::new(self.validate_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_seller(&self, request: Request<v1::GetSellerRequest>) -> Result<Response<v1::Seller>, Status> {
        Ok(Response::new(self.get_seller(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_seller(&self, request: Request<v1::UpdateSellerRequest>) -> Result<Response<v1::Seller>, Status> {
        Ok(Response::new(self.update_seller(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn upload_picture(&self, request: Request<v1::UploadPictureRequest>) -> Result<Response<v1::Picture>, Status> {
        Ok(Response::new(self.upload_picture(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_picture(&self, request: Request<v1::UploadPictureRequest>) -> Result<Response<v1::Picture>, Status> {
        Ok(Response::new(self.validate_picture(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_picture(&self, request: Request<v1::GetPictureRequest>) -> Result<Response<v1::Picture>, Status> {
        Ok(Response::new(self.get_picture(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::shows_server::Shows for CatalogService {
    async fn create_show(&self, request: Request<v1::CreateShowRequest>) -> Result<Response<v1::Show>, Status> {
        Ok(Response::new(self.create_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_show(&self, request: Request<v1::GetShowRequest>) -> Result<Response<v1::Show>, Status> {
        Ok(Response::new(self.get_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_show(&self, request: Request<v1::UpdateShowRequest>) -> Result<Response<v1::Show>, Status> {
        Ok(Response::new(self.update_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn delete_show(&self, request: Request<v1::DeleteShowRequest>) -> Result<Response<v1::DeleteShowResponse>, Status> {
        Ok(Response::new(self.delete_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn search_shows(&self, request: Request<v1::SearchShowsRequest>) -> Result<Response<v1::SearchShowsResponse>, Status> {
        Ok(Response::new(self.search_shows(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_shows(&self, request: Request<v1::ListShowsRequest>) -> Result<Response<v1::ListShowsResponse>, Status> {
        Ok(Response::new(self.list_shows(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_show(&self, request: Request<v1::ValidateShowRequest>) -> Result<Response<v1::ValidateShowResponse>, Status> {
        Ok(Response::new(self.validate_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::access_codes_server::AccessCodes for Services {
    async fn create_access_codes(&self, request: Request<v1::CreateAccessCodesRequest>) -> Result<Response<v1::CreateAccessCodesResponse>, Status> {
        Ok(Response::new(self.0.create_access_codes(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_access_codes(&self, request: Request<v1::ListAccessCodesRequest>) -> Result<Response<v1::ListAccessCodesResponse>, Status> {
        Ok(Response::new(self.0.list_access_codes(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn redeem_access_code(&self, request: Request<v1::RedeemAccessCodeRequest>) -> Result<Response<v1::RedeemAccessCodeResponse>, Status> {
        Ok(Response::new(self.0.redeem_access_code(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_access_code_grades(&self, request: Request<v1::GetAccessCodeGradesRequest>) -> Result<Response<v1::AccessCodeGrades>, Status> {
        Ok(Response::new(self.0.get_access_code_grades(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn revoke_access_code(&self, request: Request<v1::RevokeAccessCodeRequest>) -> Result<Response<v1::AccessCode>, Status> {
        Ok(Response::new(self.0.revoke_access_code(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn free_access_code(&self, request: Request<v1::FreeAccessCodeRequest>) -> Result<Response<v1::AccessCode>, Status> {
        Ok(Response::new(self.0.free_access_code(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_access_codes(&self, request: Request<v1::ValidateAccessCodesRequest>) -> Result<Response<v1::ValidateAccessCodesResponse>, Status> {
        Ok(Response::new(self.0.validate_access_codes(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::waiting_rooms_server::WaitingRooms for Services {
    async fn create_waiting_room(&self, request: Request<v1::CreateWaitingRoomRequest>) -> Result<Response<v1::WaitingRoom>, Status> {
        Ok(Response::new(self.0.create_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_waiting_room(&self, request: Request<v1::GetWaitingRoomRequest>) -> Result<Response<v1::WaitingRoom>, Status> {
        Ok(Response::new(self.0.get_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_waiting_rooms(&self, request: Request<v1::ListWaitingRoomsRequest>) -> Result<Response<v1::ListWaitingRoomsResponse>, Status> {
        Ok(Response::new(self.0.list_waiting_rooms(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_waiting_room(&self, request: Request<v1::UpdateWaitingRoomRequest>) -> Result<Response<v1::WaitingRoom>, Status> {
        Ok(Response::new(self.0.update_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn delete_waiting_room(&self, request: Request<v1::DeleteWaitingRoomRequest>) -> Result<Response<v1::DeleteWaitingRoomResponse>, Status> {
        Ok(Response::new(self.0.delete_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_waiting_room_status(&self, request: Request<v1::GetWaitingRoomStatusRequest>) -> Result<Response<v1::WaitingRoomStatus>, Status> {
        Ok(Response::new(self.0.get_waiting_room_status(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn enter_waiting_room(&self, request: Request<v1::EnterWaitingRoomRequest>) -> Result<Response<v1::EnterWaitingRoomResponse>, Status> {
        Ok(Response::new(self.0.enter_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn take_turn(&self, request: Request<v1::TakeTurnRequest>) -> Result<Response<v1::Entrant>, Status> {
        Ok(Response::new(self.0.take_turn(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn leave_waiting_room(&self, request: Request<v1::LeaveWaitingRoomRequest>) -> Result<Response<v1::Entrant>, Status> {
        Ok(Response::new(self.0.leave_waiting_room(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn admit_buyer(&self, request: Request<v1::AdmitBuyerRequest>) -> Result<Response<v1::Entrant>, Status> {
        Ok(Response::new(self.0.admit_buyer(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn draw_locally(&self, request: Request<v1::DrawLocallyRequest>) -> Result<Response<v1::QueueDraw>, Status> {
        Ok(Response::new(self.0.draw_locally(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::ballots_server::Ballots for Services {
    async fn create_ballot(&self, request: Request<v1::CreateBallotRequest>) -> Result<Response<v1::Ballot>, Status> {
        Ok(Response::new(self.0.create_ballot(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_ballot(&self, request: Request<v1::UpdateBallotRequest>) -> Result<Response<v1::Ballot>, Status> {
        Ok(Response::new(self.0.update_ballot(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn cancel_ballot(&self, request: Request<v1::CancelBallotRequest>) -> Result<Response<v1::Ballot>, Status> {
        Ok(Response::new(self.0.cancel_ballot(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_ballot(&self, request: Request<v1::GetBallotRequest>) -> Result<Response<v1::Ballot>, Status> {
        Ok(Response::new(self.0.get_ballot(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_ballots(&self, request: Request<v1::ListBallotsRequest>) -> Result<Response<v1::ListBallotsResponse>, Status> {
        Ok(Response::new(self.0.list_ballots(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn apply(&self, request: Request<v1::ApplyRequest>) -> Result<Response<v1::Application>, Status> {
        Ok(Response::new(self.0.apply(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn withdraw_application(&self, request: Request<v1::WithdrawApplicationRequest>) -> Result<Response<v1::Application>, Status> {
        Ok(Response::new(self.0.withdraw_application(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_application(&self, request: Request<v1::GetApplicationRequest>) -> Result<Response<v1::Application>, Status> {
        Ok(Response::new(self.0.get_application(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_applications(&self, request: Request<v1::ListApplicationsRequest>) -> Result<Response<v1::ListApplicationsResponse>, Status> {
        Ok(Response::new(self.0.list_applications(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_ballot_record(&self, request: Request<v1::GetBallotRecordRequest>) -> Result<Response<v1::GetBallotRecordResponse>, Status> {
        Ok(Response::new(self.0.get_ballot_record(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::jobs_server::Jobs for Services {
    async fn get_job(&self, request: Request<v1::GetJobRequest>) -> Result<Response<v1::Job>, Status> {
        Ok(Response::new(self.0.get_job(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_jobs(&self, request: Request<v1::ListJobsRequest>) -> Result<Response<v1::ListJobsResponse>, Status> {
        Ok(Response::new(self.0.list_jobs(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn start_job(&self, request: Request<v1::StartJobRequest>) -> Result<Response<v1::Job>, Status> {
        Ok(Response::new(self.0.start_job(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn cancel_job(&self, request: Request<v1::CancelJobRequest>) -> Result<Response<v1::Job>, Status> {
        Ok(Response::new(self.0.cancel_job(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::orders_server::Orders for Services {
    async fn pay_hold(&self, request: Request<v1::PayHoldRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn cancel_payment(&self, request: Request<v1::CancelPaymentRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.cancel_payment(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn begin_payment(&self, request: Request<v1::BeginPaymentRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn settle_payment(&self, request: Request<v1::SettlePaymentRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.settle_outside_payment(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn settle_refund(&self, request: Request<v1::SettleRefundRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.settle_outside_refund(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_order(&self, request: Request<v1::GetOrderRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.get_order(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_orders(&self, request: Request<v1::ListOrdersRequest>) -> Result<Response<v1::ListOrdersResponse>, Status> {
        Ok(Response::new(self.0.list_orders(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn refund_order(&self, request: Request<v1::RefundOrderRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn quote_refund(&self, request: Request<v1::QuoteRefundRequest>) -> Result<Response<v1::QuoteRefundResponse>, Status> {
        Ok(Response::new(self.0.quote_refund(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn cancel_deposit(&self, request: Request<v1::CancelDepositRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn exchange_seats(&self, request: Request<v1::ExchangeSeatsRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn list_for_resale(&self, request: Request<v1::ListForResaleRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn quote_resale(&self, request: Request<v1::QuoteResaleRequest>) -> Result<Response<v1::QuoteResaleResponse>, Status> {
        Ok(Response::new(self.0.quote_resale(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn withdraw_from_resale(&self, request: Request<v1::WithdrawFromResaleRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
}
impl v1::coupons_server::Coupons for Services {
    async fn create_campaign(&self, request: Request<v1::CreateCampaignRequest>) -> Result<Response<v1::Campaign>, Status> {
        Ok(Response::new(self.0.create_campaign(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_campaign(&self, request: Request<v1::GetCampaignRequest>) -> Result<Response<v1::Campaign>, Status> {
        Ok(Response::new(self.0.get_campaign(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_campaigns(&self, request: Request<v1::ListCampaignsRequest>) -> Result<Response<v1::ListCampaignsResponse>, Status> {
        Ok(Response::new(self.0.list_campaigns(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_campaign(&self, request: Request<v1::UpdateCampaignRequest>) -> Result<Response<v1::Campaign>, Status> {
        Ok(Response::new(self.0.update_campaign(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn end_campaign(&self, request: Request<v1::EndCampaignRequest>) -> Result<Response<v1::Campaign>, Status> {
        Ok(Response::new(self.0.end_campaign(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn issue_coupon(&self, request: Request<v1::IssueCouponRequest>) -> Result<Response<v1::Coupon>, Status> {
        Ok(Response::new(self.0.issue_coupon(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn issue_coupons(&self, request: Request<v1::IssueCouponsRequest>) -> Result<Response<v1::Job>, Status> {
        Ok(Response::new(self.0.issue_coupons(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn claim_coupon(&self, request: Request<v1::ClaimCouponRequest>) -> Result<Response<v1::Coupon>, Status> {
        Ok(Response::new(self.0.claim_coupon(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn revoke_coupon(&self, request: Request<v1::RevokeCouponRequest>) -> Result<Response<v1::Coupon>, Status> {
        Ok(Response::new(self.0.revoke_coupon(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_coupon(&self, request: Request<v1::GetCouponRequest>) -> Result<Response<v1::Coupon>, Status> {
        Ok(Response::new(self.0.get_coupon(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_coupons(&self, request: Request<v1::ListCouponsRequest>) -> Result<Response<v1::ListCouponsResponse>, Status> {
        Ok(Response::new(self.0.list_coupons(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn quote_price(&self, request: Request<v1::QuotePriceRequest>) -> Result<Response<v1::PriceQuote>, Status> {
        Ok(Response::new(self.0.quote_price(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn validate_campaign(&self, request: Request<v1::ValidateCampaignRequest>) -> Result<Response<v1::ValidateCampaignResponse>, Status> {
        Ok(Response::new(self.0.validate_campaign(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn find_promo_code(&self, request: Request<v1::FindPromoCodeRequest>) -> Result<Response<v1::Campaign>, Status> {
        Ok(Response::new(self.0.find_promo_code(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::productions_server::Productions for Services {
    async fn apply_show(&self, request: Request<v1::ApplyShowRequest>) -> Result<Response<v1::ApplyShowResponse>, Status> {
        Ok(Response::new(self.0.apply_show(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::waitlist_server::Waitlist for Services {
    async fn join_waitlist(&self, request: Request<v1::JoinWaitlistRequest>) -> Result<Response<v1::WaitlistEntry>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn leave_waitlist(&self, request: Request<v1::LeaveWaitlistRequest>) -> Result<Response<v1::LeaveWaitlistResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn get_waitlist_entry(&self, request: Request<v1::GetWaitlistEntryRequest>) -> Result<Response<v1::WaitlistEntry>, Status> {
        Ok(Response::new(self.0.get_waitlist_entry(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_waitlist_entries(&self, request: Request<v1::ListWaitlistEntriesRequest>) -> Result<Response<v1::ListWaitlistEntriesResponse>, Status> {
        Ok(Response::new(self.0.list_waitlist_entries(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    type WatchOffersStream = futures::stream::BoxStream<'static, Result<v1::WatchOffersResponse, Status>>;
    async fn watch_offers(&self, request: Request<v1::WatchOffersRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::WatchOffersResponse, Status>>>, Status> {
        Ok(Response::new(self.0.watch_offers(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::seating_server::Seating for Services {
    async fn get_seat_map(&self, request: Request<v1::GetSeatMapRequest>) -> Result<Response<v1::SeatMap>, Status> {
        Ok(Response::new(self.0.get_seat_map(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    type WatchSeatMapStream = futures::stream::BoxStream<'static, Result<v1::WatchSeatMapResponse, Status>>;
    async fn watch_seat_map(&self, request: Request<v1::WatchSeatMapRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::WatchSeatMapResponse, Status>>>, Status> {
        Ok(Response::new(self.0.watch_seat_map(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn hold_seats(&self, request: Request<v1::HoldSeatsRequest>) -> Result<Response<v1::Hold>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn hold_best_available(&self, request: Request<v1::HoldBestAvailableRequest>) -> Result<Response<v1::Hold>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn extend_hold(&self, request: Request<v1::ExtendHoldRequest>) -> Result<Response<v1::Hold>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn release_hold(&self, request: Request<v1::ReleaseHoldRequest>) -> Result<Response<v1::Hold>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn get_hold(&self, request: Request<v1::GetHoldRequest>) -> Result<Response<v1::Hold>, Status> {
        Ok(Response::new(self.0.get_hold(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_holds(&self, request: Request<v1::ListHoldsRequest>) -> Result<Response<v1::ListHoldsResponse>, Status> {
        Ok(Response::new(self.0.list_holds(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::admin_server::Admin for Services {
    async fn audit_performance(&self, request: Request<v1::AuditPerformanceRequest>) -> Result<Response<v1::AuditReport>, Status> {
        Ok(Response::new(self.0.audit_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn block_seats(&self, request: Request<v1::BlockSeatsRequest>) -> Result<Response<v1::BlockSeatsResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn unblock_seats(&self, request: Request<v1::UnblockSeatsRequest>) -> Result<Response<v1::UnblockSeatsResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn delete_performance(&self, request: Request<v1::DeletePerformanceRequest>) -> Result<Response<v1::DeletePerformanceResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn pause_sale(&self, request: Request<v1::PauseSaleRequest>) -> Result<Response<v1::PauseSaleResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn resume_sale(&self, request: Request<v1::ResumeSaleRequest>) -> Result<Response<v1::ResumeSaleResponse>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn update_performance(&self, request: Request<v1::UpdatePerformanceRequest>) -> Result<Response<v1::Performance>, Status> {
        Ok(Response::new(self.0.update_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn postpone_performance(&self, request: Request<v1::PostponePerformanceRequest>) -> Result<Response<v1::Performance>, Status> {
        Ok(Response::new(self.0.postpone_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn cancel_performance(&self, request: Request<v1::CancelPerformanceRequest>) -> Result<Response<v1::CancelPerformanceResponse>, Status> {
        Ok(Response::new(self.0.cancel_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn end_refund(&self, request: Request<v1::EndRefundRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.end_refund(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_admin_calls(&self, request: Request<v1::ListAdminCallsRequest>) -> Result<Response<v1::ListAdminCallsResponse>, Status> {
        Ok(Response::new(self.0.list_admin_calls(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_sale_figures(&self, request: Request<v1::GetSaleFiguresRequest>) -> Result<Response<v1::SaleFigures>, Status> {
        Ok(Response::new(self.0.get_sale_figures(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn copy_performance(&self, request: Request<v1::CopyPerformanceRequest>) -> Result<Response<v1::Performance>, Status> {
        Ok(Response::new(self.0.copy_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::members_server::Members for Services {
    type ImportMembersStream = futures::stream::BoxStream<'static, Result<v1::ImportMembersResponse, Status>>;
    async fn import_members(&self, request: Request<tonic::Streaming<v1::ImportMembersRequest>>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::ImportMembersResponse, Status>>>, Status> {
        Ok(Response::new(self.0.import_members(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_member(&self, request: Request<v1::GetMemberRequest>) -> Result<Response<v1::Member>, Status> {
        Ok(Response::new(self.0.get_member(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_members(&self, request: Request<v1::ListMembersRequest>) -> Result<Response<v1::ListMembersResponse>, Status> {
        Ok(Response::new(self.0.list_members(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn delete_member(&self, request: Request<v1::DeleteMemberRequest>) -> Result<Response<v1::DeleteMemberResponse>, Status> {
        Ok(Response::new(self.0.delete_member(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::payments_server::Payments for Services {
    type ReconcileStream = futures::stream::BoxStream<'static, Result<v1::ReconcileResponse, Status>>;
    async fn reconcile(&self, request: Request<v1::ReconcileRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::ReconcileResponse, Status>>>, Status> {
        Ok(Response::new(self.0.reconcile(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_report(&self, request: Request<v1::GetReportRequest>) -> Result<Response<v1::Report>, Status> {
        Ok(Response::new(self.0.get_report(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_settlement(&self, request: Request<v1::GetSettlementRequest>) -> Result<Response<v1::Settlement>, Status> {
        Ok(Response::new(self.0.get_settlement(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_differences(&self, request: Request<v1::ListDifferencesRequest>) -> Result<Response<v1::ListDifferencesResponse>, Status> {
        Ok(Response::new(self.0.list_differences(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn close_difference(&self, request: Request<v1::CloseDifferenceRequest>) -> Result<Response<v1::PaymentDifference>, Status> {
        Ok(Response::new(self.0.close_difference(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_settlement_sheet(&self, request: Request<v1::GetSettlementSheetRequest>) -> Result<Response<v1::SettlementSheet>, Status> {
        Ok(Response::new(self.0.get_settlement_sheet(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::cluster_server::Cluster for Services {
    async fn get_cluster(&self, request: Request<v1::GetClusterRequest>) -> Result<Response<v1::ClusterView>, Status> {
        Ok(Response::new(self.0.get_cluster(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_placements(&self, request: Request<v1::ListPlacementsRequest>) -> Result<Response<v1::ListPlacementsResponse>, Status> {
        Ok(Response::new(self.0.list_placements(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_routing(&self, request: Request<v1::GetRoutingRequest>) -> Result<Response<v1::Routing>, Status> {
        Ok(Response::new(self.0.get_routing(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn plan_rebalance(&self, request: Request<v1::PlanRebalanceRequest>) -> Result<Response<v1::RebalancePlan>, Status> {
        Ok(Response::new(self.0.plan_rebalance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    type ApplyRebalanceStream = futures::stream::BoxStream<'static, Result<v1::ApplyRebalanceResponse, Status>>;
    async fn apply_rebalance(&self, request: Request<v1::ApplyRebalanceRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::ApplyRebalanceResponse, Status>>>, Status> {
        Ok(Response::new(self.0.apply_rebalance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    type DrainNodeStream = futures::stream::BoxStream<'static, Result<v1::DrainNodeResponse, Status>>;
    async fn drain_node(&self, request: Request<v1::DrainNodeRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::DrainNodeResponse, Status>>>, Status> {
        Ok(Response::new(self.0.drain_node(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn undrain_node(&self, request: Request<v1::UndrainNodeRequest>) -> Result<Response<v1::ClusterNode>, Status> {
        Ok(Response::new(self.0.undrain_node(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn pin_performance(&self, request: Request<v1::PinPerformanceRequest>) -> Result<Response<v1::Routing>, Status> {
        Ok(Response::new(self.0.pin_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn unpin_performance(&self, request: Request<v1::UnpinPerformanceRequest>) -> Result<Response<v1::Routing>, Status> {
        Ok(Response::new(self.0.unpin_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn move_performance(&self, request: Request<v1::MovePerformanceRequest>) -> Result<Response<v1::Routing>, Status> {
        Ok(Response::new(self.0.move_performance(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::browsers_server::Browsers for BrowsersService {
    async fn create_browser_session(&self, request: Request<v1::CreateBrowserSessionRequest>) -> Result<Response<v1::BrowserSession>, Status> {
        Ok(Response::new(self.create_browser_session(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::tickets_server::Tickets for Services {
    async fn list_tickets(&self, request: Request<v1::ListTicketsRequest>) -> Result<Response<v1::ListTicketsResponse>, Status> {
        Ok(Response::new(self.0.list_tickets(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_tickets_pdf(&self, request: Request<v1::GetTicketsPdfRequest>) -> Result<Response<v1::TicketsPdf>, Status> {
        Ok(Response::new(self.0.get_tickets_pdf(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn reissue_ticket(&self, request: Request<v1::ReissueTicketRequest>) -> Result<Response<v1::IssuedTicket>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn transfer_ticket(&self, request: Request<v1::TransferTicketRequest>) -> Result<Response<v1::TicketTransfer>, Status> {
        Ok(Response::new(self.0.transfer_ticket(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_transfer(&self, request: Request<v1::GetTransferRequest>) -> Result<Response<v1::TicketTransfer>, Status> {
        Ok(Response::new(self.0.get_transfer(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_transfers(&self, request: Request<v1::ListTransfersRequest>) -> Result<Response<v1::ListTransfersResponse>, Status> {
        Ok(Response::new(self.0.list_transfers(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn accept_transfer(&self, request: Request<v1::AcceptTransferRequest>) -> Result<Response<v1::TicketTransfer>, Status> {
        Ok(Response::new(self.0.accept_transfer(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn cancel_transfer(&self, request: Request<v1::CancelTransferRequest>) -> Result<Response<v1::TicketTransfer>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn return_ticket(&self, request: Request<v1::ReturnTicketRequest>) -> Result<Response<v1::TicketTransfer>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn list_ticket_keys(&self, request: Request<v1::ListTicketKeysRequest>) -> Result<Response<v1::ListTicketKeysResponse>, Status> {
        Ok(Response::new(self.0.list_ticket_keys(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn rotate_ticket_key(&self, request: Request<v1::RotateTicketKeyRequest>) -> Result<Response<v1::TicketKey>, Status> {
        Ok(Response::new(self.0.rotate_ticket_key(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_calendar_entry(&self, request: Request<v1::GetCalendarEntryRequest>) -> Result<Response<v1::CalendarEntry>, Status> {
        Ok(Response::new(self.0.get_calendar_entry(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::check_ins_server::CheckIns for Services {
    async fn check_in(&self, request: Request<v1::CheckInRequest>) -> Result<Response<v1::CheckInResponse>, Status> {
        Ok(Response::new(self.0.check_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn undo_check_in(&self, request: Request<v1::UndoCheckInRequest>) -> Result<Response<v1::RecordedScan>, Status> {
        Ok(Response::new(self.0.undo_check_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_check_ins(&self, request: Request<v1::ListCheckInsRequest>) -> Result<Response<v1::ListCheckInsResponse>, Status> {
        Ok(Response::new(self.0.list_check_ins(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_door_status(&self, request: Request<v1::GetDoorStatusRequest>) -> Result<Response<v1::DoorStatus>, Status> {
        Ok(Response::new(self.0.get_door_status(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn create_scanner(&self, request: Request<v1::CreateScannerRequest>) -> Result<Response<v1::Scanner>, Status> {
        Ok(Response::new(self.0.create_scanner(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn revoke_scanner(&self, request: Request<v1::RevokeScannerRequest>) -> Result<Response<v1::Scanner>, Status> {
        Ok(Response::new(self.0.revoke_scanner(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_scanner_table(&self, request: Request<v1::GetScannerTableRequest>) -> Result<Response<v1::ScannerTable>, Status> {
        Ok(Response::new(self.0.get_scanner_table(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::changes_server::Changes for Services {
    type ReadChangesStream = futures::stream::BoxStream<'static, Result<v1::ReadChangesResponse, Status>>;
    async fn read_changes(&self, request: Request<v1::ReadChangesRequest>) -> Result<Response<futures::stream::BoxStream<'static, Result<v1::ReadChangesResponse, Status>>>, Status> {
        Ok(Response::new(self.0.read_changes(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_history(&self, request: Request<v1::ListHistoryRequest>) -> Result<Response<v1::ListHistoryResponse>, Status> {
        Ok(Response::new(self.0.list_history(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::webhooks_server::Webhooks for Services {
    async fn put_receiver(&self, request: Request<v1::PutReceiverRequest>) -> Result<Response<v1::Receiver>, Status> {
        Ok(Response::new(self.0.put_receiver(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_receivers(&self, request: Request<v1::ListReceiversRequest>) -> Result<Response<v1::ListReceiversResponse>, Status> {
        Ok(Response::new(self.0.list_receivers(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn disable_receiver(&self, request: Request<v1::DisableReceiverRequest>) -> Result<Response<v1::Receiver>, Status> {
        Ok(Response::new(self.0.disable_receiver(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn test_receiver(&self, request: Request<v1::TestReceiverRequest>) -> Result<Response<v1::TestReceiverResponse>, Status> {
        Ok(Response::new(self.0.test_receiver(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_deliveries(&self, request: Request<v1::ListDeliveriesRequest>) -> Result<Response<v1::ListDeliveriesResponse>, Status> {
        Ok(Response::new(self.0.list_deliveries(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn skip_delivery(&self, request: Request<v1::SkipDeliveryRequest>) -> Result<Response<v1::SkipDeliveryResponse>, Status> {
        Ok(Response::new(self.0.skip_delivery(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn replay_delivery(&self, request: Request<v1::ReplayDeliveryRequest>) -> Result<Response<v1::ReplayDeliveryResponse>, Status> {
        Ok(Response::new(self.0.replay_delivery(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::allotments_server::Allotments for Services {
    async fn list_allotments(&self, request: Request<v1::ListAllotmentsRequest>) -> Result<Response<v1::ListAllotmentsResponse>, Status> {
        Ok(Response::new(self.0.list_allotments(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn release_allotment(&self, request: Request<v1::ReleaseAllotmentRequest>) -> Result<Response<v1::ReleaseAllotmentResponse>, Status> {
        Ok(Response::new(self.0.release_allotment(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::box_office_server::BoxOffice for Services {
    async fn sell_hold(&self, request: Request<v1::SellHoldRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.sell_hold(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn correct_channel(&self, request: Request<v1::CorrectChannelRequest>) -> Result<Response<v1::Order>, Status> {
        self.0.run_mutation(request).await.map(Response::new)
    }
    async fn issue_complimentary(&self, request: Request<v1::IssueComplimentaryRequest>) -> Result<Response<v1::Order>, Status> {
        Ok(Response::new(self.0.issue_complimentary(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn create_long_hold(&self, request: Request<v1::CreateLongHoldRequest>) -> Result<Response<v1::Hold>, Status> {
        Ok(Response::new(self.0.create_long_hold(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_long_holds(&self, request: Request<v1::ListLongHoldsRequest>) -> Result<Response<v1::ListLongHoldsResponse>, Status> {
        Ok(Response::new(self.0.list_long_holds(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_cash_up(&self, request: Request<v1::GetCashUpRequest>) -> Result<Response<v1::CashUp>, Status> {
        Ok(Response::new(self.0.get_cash_up(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::api_keys_server::ApiKeys for Services {
    async fn create_api_key(&self, request: Request<v1::CreateApiKeyRequest>) -> Result<Response<v1::ApiKey>, Status> {
        Ok(Response::new(self.0.create_api_key(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_api_keys(&self, request: Request<v1::ListApiKeysRequest>) -> Result<Response<v1::ListApiKeysResponse>, Status> {
        Ok(Response::new(self.0.list_api_keys(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn revoke_api_key(&self, request: Request<v1::RevokeApiKeyRequest>) -> Result<Response<v1::ApiKey>, Status> {
        Ok(Response::new(self.0.revoke_api_key(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::sign_in_server::SignIn for Services {
    async fn begin_sign_in(&self, request: Request<v1::BeginSignInRequest>) -> Result<Response<v1::BeginSignInResponse>, Status> {
        Ok(Response::new(self.0.begin_sign_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn complete_sign_in(&self, request: Request<v1::CompleteSignInRequest>) -> Result<Response<v1::CompleteSignInResponse>, Status> {
        Ok(Response::new(self.0.complete_sign_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_sign_in_delivery(&self, request: Request<v1::GetSignInDeliveryRequest>) -> Result<Response<v1::SignInDelivery>, Status> {
        Ok(Response::new(self.0.get_sign_in_delivery(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn sign_in_with_identity(&self, request: Request<v1::SignInWithIdentityRequest>) -> Result<Response<v1::CompleteSignInResponse>, Status> {
        Ok(Response::new(self.0.sign_in_with_identity(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn check_session(&self, request: Request<v1::CheckSessionRequest>) -> Result<Response<v1::CheckSessionResponse>, Status> {
        Ok(Response::new(self.0.check_session(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn end_sessions(&self, request: Request<v1::EndSessionsRequest>) -> Result<Response<v1::EndSessionsResponse>, Status> {
        Ok(Response::new(self.0.end_sessions(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn change_address(&self, request: Request<v1::ChangeAddressRequest>) -> Result<Response<v1::CompleteSignInResponse>, Status> {
        Ok(Response::new(self.0.change_address(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::staff_server::Staff for Services {
    async fn invite_staff(&self, request: Request<v1::InviteStaffRequest>) -> Result<Response<v1::StaffAccount>, Status> {
        Ok(Response::new(self.0.invite_staff(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_staff(&self, request: Request<v1::ListStaffRequest>) -> Result<Response<v1::ListStaffResponse>, Status> {
        Ok(Response::new(self.0.list_staff(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn remove_staff(&self, request: Request<v1::RemoveStaffRequest>) -> Result<Response<v1::StaffAccount>, Status> {
        Ok(Response::new(self.0.remove_staff(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn begin_staff_sign_in(&self, request: Request<v1::BeginStaffSignInRequest>) -> Result<Response<v1::BeginSignInResponse>, Status> {
        Ok(Response::new(self.0.begin_staff_sign_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn complete_staff_sign_in(&self, request: Request<v1::CompleteStaffSignInRequest>) -> Result<Response<v1::StaffSession>, Status> {
        Ok(Response::new(self.0.complete_staff_sign_in(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn end_staff_session(&self, request: Request<v1::EndStaffSessionRequest>) -> Result<Response<v1::EndStaffSessionResponse>, Status> {
        Ok(Response::new(self.0.end_staff_session(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_caller(&self, request: Request<v1::GetCallerRequest>) -> Result<Response<v1::GetCallerResponse>, Status> {
        Ok(Response::new(self.0.get_caller(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::mail_server::Mail for Services {
    async fn list_mail(&self, request: Request<v1::ListMailRequest>) -> Result<Response<v1::ListMailResponse>, Status> {
        Ok(Response::new(self.0.list_mail(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn preview_mail(&self, request: Request<v1::PreviewMailRequest>) -> Result<Response<v1::MailPreview>, Status> {
        Ok(Response::new(self.0.preview_mail(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn resend_mail(&self, request: Request<v1::ResendMailRequest>) -> Result<Response<v1::MailMessage>, Status> {
        Ok(Response::new(self.0.resend_mail(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn resend_failed_mail(&self, request: Request<v1::ResendFailedMailRequest>) -> Result<Response<v1::ResendFailedMailResponse>, Status> {
        Ok(Response::new(self.0.resend_failed_mail(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn send_announcement(&self, request: Request<v1::SendAnnouncementRequest>) -> Result<Response<v1::MailMessage>, Status> {
        Ok(Response::new(self.0.send_announcement(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn send_test_mail(&self, request: Request<v1::SendTestMailRequest>) -> Result<Response<v1::SendTestMailResponse>, Status> {
        Ok(Response::new(self.0.send_test_mail(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::contacts_server::Contacts for Services {
    async fn update_contact(&self, request: Request<v1::UpdateContactRequest>) -> Result<Response<v1::Contact>, Status> {
        Ok(Response::new(self.0.update_contact(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_contact(&self, request: Request<v1::GetContactRequest>) -> Result<Response<v1::Contact>, Status> {
        Ok(Response::new(self.0.get_contact(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn search_contacts(&self, request: Request<v1::SearchContactsRequest>) -> Result<Response<v1::SearchContactsResponse>, Status> {
        Ok(Response::new(self.0.search_contacts(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_buyer_claims(&self, request: Request<v1::ListBuyerClaimsRequest>) -> Result<Response<v1::BuyerClaims>, Status> {
        Ok(Response::new(self.0.list_buyer_claims(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn export_buyer(&self, request: Request<v1::ExportBuyerRequest>) -> Result<Response<v1::BuyerExport>, Status> {
        Ok(Response::new(self.0.export_buyer(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_erasure_request(&self, request: Request<v1::GetErasureRequestRequest>) -> Result<Response<v1::ErasureRequest>, Status> {
        Ok(Response::new(self.0.get_erasure_request(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn request_erasure(&self, request: Request<v1::RequestErasureRequest>) -> Result<Response<v1::ErasureRequest>, Status> {
        Ok(Response::new(self.0.request_erasure(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_erasure_requests(&self, request: Request<v1::ListErasureRequestsRequest>) -> Result<Response<v1::ListErasureRequestsResponse>, Status> {
        Ok(Response::new(self.0.list_erasure_requests(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn dismiss_erasure_request(&self, request: Request<v1::DismissErasureRequestRequest>) -> Result<Response<v1::DismissErasureRequestResponse>, Status> {
        Ok(Response::new(self.0.dismiss_erasure_request(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::order_contacts_server::OrderContacts for Services {
    async fn set_order_contact(&self, request: Request<v1::SetOrderContactRequest>) -> Result<Response<v1::OrderContact>, Status> {
        Ok(Response::new(self.0.set_order_contact(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn get_order_contact(&self, request: Request<v1::GetOrderContactRequest>) -> Result<Response<v1::OrderContact>, Status> {
        Ok(Response::new(self.0.get_order_contact(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn correct_order_contact(&self, request: Request<v1::CorrectOrderContactRequest>) -> Result<Response<v1::CorrectOrderContactResponse>, Status> {
        Ok(Response::new(self.0.correct_order_contact(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn open_hold(&self, request: Request<v1::OpenHoldRequest>) -> Result<Response<v1::OrderContact>, Status> {
        Ok(Response::new(self.0.open_hold(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn open_order(&self, request: Request<v1::OpenOrderRequest>) -> Result<Response<v1::OrderAccess>, Status> {
        Ok(Response::new(self.0.open_order(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_visitor_orders(&self, request: Request<v1::ListVisitorOrdersRequest>) -> Result<Response<v1::ListVisitorOrdersResponse>, Status> {
        Ok(Response::new(self.0.list_visitor_orders(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn send_order_link(&self, request: Request<v1::SendOrderLinkRequest>) -> Result<Response<v1::SendOrderLinkResponse>, Status> {
        Ok(Response::new(self.0.send_order_link(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn claim_share(&self, request: Request<v1::ClaimShareRequest>) -> Result<Response<v1::ClaimShareResponse>, Status> {
        Ok(Response::new(self.0.claim_share(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn list_duplicates(&self, request: Request<v1::ListDuplicatesRequest>) -> Result<Response<v1::ListDuplicatesResponse>, Status> {
        Ok(Response::new(self.0.list_duplicates(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn separate_account(&self, request: Request<v1::SeparateAccountRequest>) -> Result<Response<v1::SeparateAccountResponse>, Status> {
        Ok(Response::new(self.0.separate_account(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
impl v1::checkouts_server::Checkouts for Services {
    async fn open_sale(&self, request: Request<v1::OpenSaleRequest>) -> Result<Response<v1::Sale>, Status> {
        Ok(Response::new(self.0.open_sale(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn open_checkout(&self, request: Request<v1::OpenCheckoutRequest>) -> Result<Response<v1::Checkout>, Status> {
        Ok(Response::new(self.0.open_checkout(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn update_checkout(&self, request: Request<v1::UpdateCheckoutRequest>) -> Result<Response<v1::Checkout>, Status> {
        Ok(Response::new(self.0.update_checkout(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
    async fn submit_checkout(&self, request: Request<v1::SubmitCheckoutRequest>) -> Result<Response<v1::Checkout>, Status> {
        Ok(Response::new(self.0.submit_checkout(&Caller::of_request(&request), FromRequest::from_request(request)).await?))
    }
}
