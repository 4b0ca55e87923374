//! The things that any client has heard of. Staff act on them, and so do buyers who mix up theirs with another's.

use std::collections::BTreeMap;

use earlybird_proto::v1;

use crate::methods::Request;
use crate::told::{Attempt, Call};

/// Lists of things of a performance have its index.
#[derive(Default)]
pub(super) struct Board {
    pub holds: Vec<(usize, v1::Hold)>,
    pub orders: Vec<(usize, v1::Order)>,
    /// Also those that have become void.
    pub tickets: Vec<(usize, v1::IssuedTicket)>,
    pub scans: Vec<(usize, v1::Scan)>,
    pub scanners: Vec<(usize, v1::Scanner)>,
    pub blocked: Vec<(usize, u32)>,
    pub coupons: Vec<v1::Coupon>,
    /// Also used ones.
    pub links: Vec<(usize, v1::TicketTransfer)>,
    /// Orders as they were after a listing.
    pub listings: Vec<(usize, v1::Order)>,
    /// The accepted sale files of the season, and the ids of its dates. They all have the index 0.
    pub sale_files: Vec<(usize, v1::ApplyShowRequest)>,
    pub season_dates: Vec<(usize, String)>,
    /// The offline table of each performance.
    pub tables: BTreeMap<usize, v1::ScannerTable>,
}

impl Board {
    pub(super) fn learn(&mut self, call: &Call, attempt: &Attempt) {
        let Some(index) =
            call.performance
                .or(matches!(*call.request, Request::ClaimCoupon(_) | Request::IssueCoupon(_)).then_some(0))
        else {
            return;
        };
        match &*call.request {
            _ if !attempt.is_replied() => {}
            Request::HoldSeats(_) | Request::HoldBestAvailable(_) | Request::CreateLongHold(_) => {
                self.holds.extend(attempt.reply().map(|hold| (index, hold)))
            }
            Request::PayHold(_)
            | Request::BeginPayment(_)
            | Request::SellHold(_)
            | Request::IssueComplimentary(_)
            | Request::GetOrder(_)
            | Request::CancelPayment(_)
            | Request::RefundOrder(_)
            | Request::SettlePayment(_)
            | Request::ExchangeSeats(_) => {
                for order in attempt.replies::<v1::Order>() {
                    self.orders.retain(|(_, known)| known.name != order.name);
                    self.orders.push((index, order));
                }
            }
            Request::ListTickets(sent) if !sent.without_codes => {
                self.tickets.extend(
                    attempt
                        .replies::<v1::ListTicketsResponse>()
                        .into_iter()
                        .flat_map(|page| page.tickets)
                        .map(|ticket| (index, ticket)),
                );
            }
            Request::TransferTicket(_) => self.links.extend(attempt.reply().map(|link| (index, link))),
            Request::ListForResale(_) => self.listings.extend(attempt.reply().map(|order| (index, order))),
            Request::ReissueTicket(_) => self.tickets.extend(attempt.reply().map(|ticket| (index, ticket))),
            Request::CreateScanner(_) => {
                self.scanners.extend(attempt.reply().map(|scanner| (index, scanner)))
            }
            Request::BlockSeats(sent) => self.blocked.extend(sent.seats.iter().map(|seat| (index, *seat))),
            Request::ClaimCoupon(_) | Request::IssueCoupon(_) => {
                self.coupons.extend(attempt.reply::<v1::Coupon>())
            }
            _ => {}
        }
    }
}
