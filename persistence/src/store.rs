//! The whole store, and the combinations of its traits that modules of a node use.
//!
//! The combinations are declared here because `dyn Store` can be upcast only to its supertraits.

use async_trait::async_trait;

use crate::access_codes::AccessCodeStore;
use crate::account_changes::AccountChangeStore;
use crate::admin_changes::AdminChangeStore;
use crate::admin_log::AdminLogStore;
use crate::api_keys::ApiKeyStore;
use crate::ballots::BallotStore;
use crate::booking_prefixes::BookingPrefixStore;
use crate::catalog::CatalogStore;
use crate::clock::ClockStore;
use crate::cluster::ClusterStore;
use crate::commits::CommitStore;
use crate::contacts::ContactStore;
use crate::coupons::CouponStore;
use crate::differences::DifferenceStore;
use crate::erasures::ErasureStore;
use crate::hall_claims::HallClaimStore;
use crate::jobs::JobStore;
use crate::journal::JournalStore;
use crate::mail::MailStore;
use crate::members::MemberStore;
use crate::order_contacts::OrderContactStore;
use crate::orders::OrderStore;
use crate::payments::PaymentStore;
use crate::receivers::ReceiverStore;
use crate::seals::SealStore;
use crate::search::SearchStore;
use crate::sellers::SellerStore;
use crate::show_plans::ShowPlanStore;
use crate::shows::ShowStore;
use crate::sign_ins::SignInStore;
use crate::staff::StaffStore;
use crate::ticket_keys::TicketKeyStore;
use crate::waiting_rooms::WaitingRoomStore;

/// Declares a trait that every store with the given traits implements.
macro_rules! combine {
    ($name:ident: $first:ident $(+ $other:ident)+, $doc:literal) => {
        #[doc = $doc]
        pub trait $name: $first $(+ $other)+ {}
        impl<T: $first $(+ $other)+> $name for T {}
    };
}

combine!(AuditStore: SaleStore + ClockStore + OrderStore + SealStore, "For the audit and the daily digests.");
combine!(BillingStore: PaymentStore + DifferenceStore + OrderStore + CatalogStore, "For payments, refunds and reconciliation.");
combine!(BuyerErasureStore: SaleStore + BallotStore + DifferenceStore + WaitingRoomStore, "For the job that erases a buyer.");
combine!(CatalogCacheStore: CatalogStore + AdminChangeStore + SellerStore, "For the cache of venues and performances.");
combine!(
    ContactBookStore: ContactStore + OrderContactStore + OrderStore + SignInStore + BookingPrefixStore + SearchStore
        + MemberStore,
    "For contacts and booking references."
);
combine!(CouponExpiryStore: CouponStore + JobStore, "For the job that expires coupons and prunes old jobs.");
combine!(FeedStore: CommitStore + JournalStore + OrderStore, "For the change feed.");
combine!(JobRunnerStore: JobStore + ClusterStore, "For running jobs.");
combine!(ListingStore: ShowStore + CatalogCacheStore + SaleStore, "For the index of shows, and summaries of sales.");
combine!(MailingStore: MailStore + BallotStore + SignInStore + StaffStore + BillingStore, "For queueing and writing mail.");
combine!(MemberCouponStore: CouponStore + MemberStore + SignInStore, "For issuing and using coupons.");
combine!(OwnershipStore: ClusterStore + JournalStore, "For membership and handoff.");
combine!(SaleStore: JournalStore + ErasureStore, "For loading performances and writing their snapshots.");

/// The truth that everything else is derived from.
///
/// Every call ends within the time-outs of [`StoreOptions`](crate::StoreOptions), also when the database hangs.
/// Dropping a call's future is allowed; a write dropped so may or may not have happened.
#[async_trait]
pub trait Store:
    AdminLogStore
    + AccessCodeStore
    + AccountChangeStore
    + ApiKeyStore
    + ContactBookStore
    + HallClaimStore
    + MailingStore
    + ReceiverStore
    + ShowPlanStore
    + TicketKeyStore
    + WaitingRoomStore
    + AuditStore
    + BillingStore
    + BuyerErasureStore
    + CouponExpiryStore
    + FeedStore
    + JobRunnerStore
    + ListingStore
    + MemberCouponStore
    + OwnershipStore
{
    /// Closes the connections, after the calls that are under way. Calls after it are refused.
    async fn close(&self);
}
