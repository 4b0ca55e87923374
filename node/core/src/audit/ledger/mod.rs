//! The ledger: a second account of every seat, order and waitlist, kept from the events alone and in the simplest way,
//! to find errors of the engine.
//!
//! ```text
//!  Entry ──► holds      claims on seats, deadlines      I1 I5 I10 I13
//!       ├──► allotments who may hold which seat         I15
//!       ├──► ballots    locks, turns of winners         I25
//!       ├──► admissions who may hold seats at all       I20
//!       ├──► orders     payments and refunds            I2 I3 I4
//!       ├──► coupons    which order uses which          I14
//!       ├──► exchanges  seats that replace others       I2 I17
//!       ├──► door       tickets, scans, scanners        I18 I19
//!       ├──► waitlists  joins, offers, who is eligible  I6 I7
//!       ├──► groups     the same for seats together     I6 I7
//!       ├──► resale     listed seats, payouts           I23
//!       ├──► transfers  holders of tickets              I24
//!       ├──► returns    rests and draws of freed seats  I5 I6 I7
//!       ├──► requests   what had its effect             I8
//!       └──► timing     epochs, lateness                I5 I9
//!  after each entry: nobody eligible waits for a free seat unless the sale is over (I7), the sums are right (I11)
//! ```
//!
//! After a violation the ledger goes on as well as it can, so one fault may cause several violations.

mod admissions;
mod allotments;
mod ballots;
mod buyers;
mod coupons;
mod door;
mod exchanges;
mod groups;
mod holds;
mod money;
mod orders;
mod payments;
mod refunds;
mod remaining_seats;
mod requests;
mod resale;
mod returns;
mod seats;
mod taxes;
mod timing;
mod transfers;
mod waitlists;

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::{
    Counts, CouponMinimum, Entry, Event, Form, HoldId, Layout, Millis, OrderId, OrderOrigin, SalePause,
    SeatIndex, Seats, Settings, Timestamp,
};

use super::findings::Findings;
use super::report::Lateness;
use super::rule::Rule;
use admissions::AdmissionBook;
use allotments::AllotmentBook;
use ballots::BallotBook;
use buyers::{BuyerBook, BuyerNumber};
use coupons::CouponBook;
use door::DoorBook;
use groups::GroupBook;
use holds::Hold;
use orders::{Order, Refund};
use payments::BegunPayment;
use requests::RequestBook;
use resale::ResaleBook;
use returns::ReturnBook;
use seats::SeatBook;
use timing::Timing;
use transfers::TransferBook;
use waitlists::QueueBook;

pub(super) use holds::HoldRecord;
pub(super) use orders::{OrderRecord, RefundProgress, RefundRecord};
pub(super) use seats::SeatOwner;
pub(super) use taxes::is_tax_of;

#[derive(Debug)]
pub(super) struct Ledger {
    layout: Arc<Layout>,
    settings: Arc<Settings>,
    seats: SeatBook,
    allotments: AllotmentBook,
    admissions: AdmissionBook,
    ballots: BallotBook,
    holds: BTreeMap<HoldId, Hold>,
    holds_accepted: u64,
    /// By number.
    orders: Vec<Order>,
    /// By number.
    refunds: Vec<Refund>,
    coupons: CouponBook,
    coupon_minimums: BTreeMap<OrderId, CouponMinimum>,
    door: DoorBook,
    cancelled: bool,
    pause: Option<SalePause>,
    /// When the performance begins, if its terms were changed.
    begins_at: Option<Timestamp>,
    buyers: BuyerBook,
    queues: QueueBook,
    groups: GroupBook,
    resales: ResaleBook,
    transfers: TransferBook,
    returns: ReturnBook,
    requests: RequestBook,
    timing: Timing,
    /// The number of seats in all holds and orders. A seat with two claims, which is a violation, counts twice.
    claims: u64,
    /// The number and the time of the current entry.
    sequence: u64,
    at: Timestamp,
    /// The form of the current entry.
    form: Form,
    /// The time by which sale phases close: that of the current entry, less the lead of the node's clock.
    true_time: Timestamp,
    /// Whether offers were withheld since the terms last changed. The sale then stays over, also if the clock is set back.
    has_withheld_offers: bool,
    /// Since when the store had taken nothing before it, if that delayed it.
    store_away_since: Option<Timestamp>,
    /// The origin of the order that the current entry begins.
    origin: Option<Box<OrderOrigin>>,
    /// Seats that may have to be offered to a waiter after the current entry: they became free, or the limits have changed.
    seats_to_offer: Vec<SeatIndex>,
    /// Seats that may have to be offered to one waiter, who has joined their waitlist or has fewer seats than before.
    places_to_offer: Vec<(SeatIndex, BuyerNumber)>,
}

impl Ledger {
    pub(super) fn new(layout: Arc<Layout>, settings: Arc<Settings>, expiry_bound: Millis) -> Self {
        Self {
            seats: SeatBook::new(&layout),
            allotments: AllotmentBook::new(&settings),
            admissions: AdmissionBook::default(),
            ballots: BallotBook::default(),
            layout,
            settings,
            holds: BTreeMap::new(),
            holds_accepted: 0,
            orders: Vec::new(),
            refunds: Vec::new(),
            coupons: CouponBook::default(),
            coupon_minimums: BTreeMap::new(),
            door: DoorBook::default(),
            cancelled: false,
            pause: None,
            begins_at: None,
            buyers: BuyerBook::default(),
            queues: QueueBook::default(),
            groups: GroupBook::default(),
            resales: ResaleBook::default(),
            transfers: TransferBook::default(),
            returns: ReturnBook::default(),
            requests: RequestBook::default(),
            timing: Timing::new(expiry_bound),
            claims: 0,
            sequence: 0,
            at: Timestamp(0),
            form: Form::OLDEST,
            true_time: Timestamp(0),
            has_withheld_offers: false,
            store_away_since: None,
            origin: None,
            seats_to_offer: Vec::new(),
            places_to_offer: Vec::new(),
        }
    }

    /// Applies one entry of the journal, which was written under `epoch`.
    pub(super) fn apply_entry(&mut self, entry: &Entry, epoch: u64, findings: &mut Findings) {
        self.sequence = entry.sequence.0;
        self.at = entry.at;
        self.form = entry.form;
        let extension = entry.extension.as_deref().cloned().unwrap_or_default();
        self.true_time = Timestamp(entry.at.0.saturating_sub(extension.clock_lead_ms));
        self.store_away_since = entry.store_away_since;
        self.allotments.origin = extension.hold_origin.clone().unwrap_or_default();
        self.origin.clone_from(&extension.origin);
        self.returns.begin_entry(&entry.events);
        self.timing.record_epoch(epoch, entry.at, findings);
        if let Some(stamp) = &entry.request {
            let sender = entry.events.first().and_then(|event| self.sender_of(event));
            // So that a request of an older form is known again in a later one.
            let id = if entry.form < Form::V7 { stamp.id.hashed() } else { stamp.id };
            self.requests.remember_request(id, entry.at, sender, &self.settings.limits, findings);
        }
        for event in &entry.events {
            self.follow_ballots(event, findings);
            self.apply_event(event, findings);
        }
        if let Some(reference) = extension.reference {
            self.record_reference(reference, findings);
        }
        if let (Some(minimum), Some(Event::PaymentBegun { order, .. })) =
            (extension.coupon_minimum, entry.events.first())
        {
            self.coupon_minimums.insert(*order, *minimum);
        }
        if entry.events.iter().any(|event| matches!(event, Event::PaymentBegun { .. })) {
            self.record_payment_facts(extension.payment.map(|facts| *facts).unwrap_or_default(), findings);
        }
        self.has_withheld_offers |= extension.withholds_offers && self.is_sale_over();
        self.require_rest(findings);
        self.require_new_codes(findings);
        self.require_sellers_served(findings);
        self.require_no_group_fits(findings);
        self.require_nobody_eligible_waits(findings);
        self.require_sums(findings);
    }

    /// Checks, after the last entry, that no hold should have expired before it.
    pub(super) fn require_expiries(&mut self, findings: &mut Findings) {
        let now = self.hold_time();
        for hold in self.holds.values().filter(|hold| hold.order.is_none() && hold.deadline <= now) {
            self.timing.require_not_overdue(hold.deadline, self.at, findings);
        }
    }

    pub(super) fn into_lateness(self) -> Lateness {
        self.timing.into_lateness()
    }

    /// The buyer who sent the command that had this effect; none if it was about money, or an administrator's.
    fn sender_of(&mut self, event: &Event) -> Option<BuyerNumber> {
        match event {
            Event::Held { buyer, .. }
            | Event::WaitlistJoined { buyer, .. }
            | Event::GroupJoined { buyer, .. }
            | Event::GroupLeft { buyer, .. }
            | Event::WaitlistLeft { buyer, .. } => Some(self.buyers.number_of(buyer)),
            Event::Extended { hold, .. } | Event::Released { hold } => {
                self.holds.get(hold).map(|hold| hold.buyer)
            }
            _ => None,
        }
    }

    fn apply_event(&mut self, event: &Event, findings: &mut Findings) {
        match event {
            Event::Held { hold, buyer, seats, deadline, .. } => {
                if !self.allotments.origin.is_box_office {
                    self.require_no_pause(findings);
                    self.require_admission(buyer, findings);
                }
                let buyer = self.buyers.number_of(buyer);
                self.require_access(buyer, seats, findings);
                self.add_hold(
                    *hold,
                    buyer,
                    seats,
                    (*deadline, self.settings.limits.hold_total_ms_max),
                    findings,
                );
            }
            Event::Offered { hold, buyer, seat, deadline, draw } => {
                let buyer = self.buyers.number_of(buyer);
                self.require_sale_not_over(*hold, findings);
                self.require_offer_allowed(*seat, findings);
                self.require_draw(*seat, draw.is_some(), findings);
                match draw {
                    Some(draw) => self.offer_by_draw(*seat, buyer, *draw, findings),
                    None => self.offer_seat(*seat, buyer, findings),
                }
                self.add_hold(*hold, buyer, &[*seat], (*deadline, self.find_offer_life_max()), findings);
            }
            Event::Rested { hold, seats, deadline } => {
                self.let_seats_rest(*hold, seats, *deadline, findings);
            }
            // Nobody could hear of the offer while the store was away.
            Event::Extended { hold, deadline } if self.store_away_since.is_some() => {
                self.require_sale_not_over(*hold, findings);
                self.renew_offer(*hold, *deadline, findings);
            }
            Event::Extended { hold, deadline } => self.extend_hold(*hold, *deadline, findings),
            Event::Released { hold } => self.release_hold(*hold, findings),
            Event::Expired { hold } | Event::RestEnded { hold } => {
                self.require_rest_told(*hold, matches!(event, Event::RestEnded { .. }), findings);
                self.expire_hold(*hold, findings);
            }
            Event::WaitlistJoined { seat, buyer } => {
                self.require_no_pause(findings);
                self.require_admission(buyer, findings);
                self.join_waitlist(*seat, buyer, findings);
            }
            Event::WaitlistLeft { seat, buyer } => self.leave_waitlist(*seat, buyer, findings),
            Event::GroupJoined { buyer, wish } => {
                self.require_no_pause(findings);
                self.require_admission(buyer, findings);
                self.join_group(buyer, wish, findings);
            }
            Event::GroupLeft { buyer, wish } => self.leave_group(buyer, wish, findings),
            Event::GroupOffered { buyer, offer } => self.offer_to_group(buyer, offer, findings),
            Event::TransferOffered(_)
            | Event::TransferCancelled(_)
            | Event::TransferAccepted { .. }
            | Event::TransferReturned { .. } => self.apply_transfer_event(event, findings),
            Event::Listed(listing)
            | Event::ListingEnded(listing)
            | Event::ListingRecalled(listing)
            | Event::Resold(listing) => self.apply_resale_event(event, listing, findings),
            Event::Blocked { seats } => {
                self.require_unlisted(seats, findings);
                self.seats.transfer_all(seats, SeatOwner::Nobody, SeatOwner::Administrator, findings);
            }
            Event::Unblocked { seats } => {
                self.seats.transfer_all(seats, SeatOwner::Administrator, SeatOwner::Nobody, findings);
                self.record_freed_seats(seats, false);
                self.seats_to_offer.extend_from_slice(seats);
            }
            Event::PerformanceCancelled => self.cancel_performance(findings),
            // The book of requests goes by their times.
            Event::RequestsForgotten | Event::RequestRecorded => {}
            Event::BallotLocked(_) | Event::BallotEnded(_) => {}
            Event::Postponed(former) => self.require_postponement(former, findings),
            Event::OrdersForgotten { orders } => self.forget_orders(orders, findings),
            Event::SalePaused { reason, holds_wait } => {
                self.require_open(findings);
                self.require_no_pause(findings);
                let (reason, since, holds_wait) = (reason.clone(), self.at, *holds_wait);
                self.pause = Some(SalePause { reason, since, holds_wait });
            }
            Event::SaleResumed => self.resume_sale(findings),
            Event::PerformanceDeleted => {
                let is_unused = self.holds_accepted == 0;
                findings.require(Rule::Journal, is_unused, || "somebody has held seats of it".to_owned());
                self.admissions = AdmissionBook::default();
            }
            Event::TermsChanged { terms } => {
                self.require_open(findings);
                self.postpone_admissions(&terms.settings);
                self.settings = Arc::new(terms.settings.clone());
                self.allotments.follow_terms(&self.settings);
                self.begins_at = terms.start_time;
                self.has_withheld_offers = false;
                self.reconsider_waiters();
                self.groups.review_all();
            }
            Event::AllotmentReleased { id } => self.release_allotment(id, findings),
            Event::TicketReissued { order, seat, issued_at } => {
                self.reissue_ticket((*order, *seat), *issued_at, findings)
            }
            Event::Scanned { scan } => self.record_scan(scan, findings),
            Event::ScanAmended { scan } => self.amend_scan(scan, findings),
            Event::ScanUndone { scan } => self.undo_scan(scan, findings),
            Event::ScannerCreated { scanner } => self.add_scanner(scanner),
            Event::ScannerRevoked { number } => self.revoke_scanner(*number, findings),
            Event::Admitted { buyer, room, deadline } => self.admit_buyer(buyer, room, *deadline, findings),
            money => {
                self.apply_money_event(money, findings);
                self.follow_tickets(money, findings);
            }
        }
    }

    /// Applies the events of payments and refunds.
    fn apply_money_event(&mut self, event: &Event, findings: &mut Findings) {
        match event {
            Event::PaymentBegun { order, hold, amount_minor, payment_key, coupon, charges } => {
                let (amount_minor, coupon) = (*amount_minor, coupon.as_ref());
                let payment = BegunPayment { amount_minor, payment_key, coupon, charges };
                self.begin_payment(*order, *hold, &payment, findings);
            }
            Event::DepositAwaited { order, deadline } => self.await_deposit(*order, *deadline, findings),
            Event::IntentCreated(intent) => self.record_intent(intent, findings),
            Event::DepositCancelled { order, .. } => self.cancel_deposit(*order, findings),
            Event::SettlementAwaited { order, deadline } => {
                self.await_settlement(*order, *deadline, findings);
            }
            Event::PaymentConfirmed { order, .. } => self.confirm_payment(*order, findings),
            Event::LateSold { order, .. } => self.sell_late(*order, findings),
            Event::PaymentDeclined { order, reason, freed } => {
                self.decline_payment(*order, reason, *freed, findings);
            }
            Event::RefundBegun { refund, order, seats, amount_minor, fee_minor, reason, note: _ } => {
                let begun = Refund {
                    id: *refund,
                    order: *order,
                    seats: seats.clone(),
                    amount_minor: *amount_minor,
                    fee_minor: *fee_minor,
                    reason: *reason,
                    outcome: RefundProgress::Pending,
                    began_at: self.at,
                    settled_at: None,
                };
                self.begin_refund(begun, findings);
            }
            Event::Refunded { refund, order } => self.complete_refund(*refund, *order, findings),
            Event::RefundAccountGiven { refund, order } => {
                self.accept_refund_account(*refund, *order, findings);
            }
            Event::SeatsExchanged { order, old_seats, new_seats, is_box_office } => {
                self.exchange_seats(*order, (old_seats, new_seats), *is_box_office, findings);
            }
            Event::ChannelCorrected(correction) => self.correct_channel(correction, findings),
            Event::RefundFailed { refund, order, .. } => self.fail_refund(*refund, *order, findings),
            other => findings
                .add_violation(Rule::Journal, || format!("{} is not known to the ledger", other.kind())),
        }
    }

    /// Ends all waitlists, and all holds that are not being paid.
    fn cancel_performance(&mut self, findings: &mut Findings) {
        self.require_open(findings);
        self.cancelled = true;
        self.empty_waitlists();
        self.groups = GroupBook::default();
        let ended = self.holds.iter().filter(|(_, hold)| hold.order.is_none());
        let ended: Vec<_> = ended.map(|(id, hold)| (*id, hold.clone())).collect();
        for (id, hold) in ended {
            self.free_hold(id, &hold, findings);
        }
    }

    /// Checks that the performance is not cancelled: then nothing may be sold.
    fn require_open(&self, findings: &mut Findings) {
        findings
            .require(Rule::Journal, !self.cancelled, || "the performance was cancelled before".to_owned());
    }

    fn resume_sale(&mut self, findings: &mut Findings) {
        let pause = self.pause.take();
        findings.require(Rule::Journal, pause.is_some(), || "the sale was not paused".to_owned());
        if let Some(pause) = &pause {
            self.prolong_admissions(pause.since);
        }
        if let Some(SalePause { since, holds_wait: true, .. }) = pause {
            self.prolong_holds(self.at.since(since));
        }
    }

    /// Checks that the sale is not paused: then nobody may hold seats or join a waitlist.
    fn require_no_pause(&self, findings: &mut Findings) {
        findings.require(Rule::Journal, self.pause.is_none(), || "the sale is paused".to_owned());
    }

    pub(super) fn settings(&self) -> &Settings {
        &self.settings
    }

    pub(super) fn pause(&self) -> Option<&SalePause> {
        self.pause.as_ref()
    }

    /// Checks that the free, blocked and claimed seats add up to the capacity (I11).
    fn require_sums(&self, findings: &mut Findings) {
        let counts = self.seats.counts();
        let unclaimed = u64::from(counts.free) + u64::from(counts.blocked);
        findings.require(Rule::Counts, unclaimed + self.claims == self.layout.capacity() as u64, || {
            format!(
                "{} seats are free, {} blocked and {} claimed: not the {} that there are",
                counts.free,
                counts.blocked,
                self.claims,
                self.layout.capacity()
            )
        });
    }

    /// Counts seats that a buyer has given back. The buyer may now be eligible for the seats that they wait for.
    fn count_returned_seats(&mut self, buyer: BuyerNumber, seats: &[SeatIndex]) {
        // Saturating, since a journal with contradictions may give back the same seat twice.
        self.claims = self.claims.saturating_sub(seats.len() as u64);
        self.lower_claims(buyer, seats.len());
        self.resales.review_seats(seats);
        let passed_on: Seats = seats.iter().copied().filter(|&seat| !self.is_due_back(seat)).collect();
        self.seats_to_offer.extend_from_slice(&passed_on);
        self.record_freed_seats(&passed_on, !self.buyers.get(buyer).name.is_nobody());
    }

    fn lower_claims(&mut self, buyer: BuyerNumber, count: usize) {
        let record = self.buyers.get_mut(buyer);
        record.claims = record.claims.saturating_sub(count as u32);
        self.places_to_offer.extend(record.waits.iter().map(|wait| (wait.0, buyer)));
        self.groups.review_buyer(buyer);
    }

    pub(super) fn counts(&self) -> Counts {
        Counts { waiters: self.queues.waiters() + self.groups.waiters(), ..self.seats.counts() }
    }

    pub(super) fn owners(&self) -> impl Iterator<Item = (SeatIndex, SeatOwner)> {
        self.seats.iter()
    }
}
