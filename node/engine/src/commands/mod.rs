//! Commands: what can be asked of a performance. One file per command, with its tests beneath it.

mod admit;
mod await_deposit;
mod ballot;
mod begin_outside_payment;
mod begin_payment;
mod begin_refund;
mod block;
mod box_office;
mod cancel_deposit;
mod cancel_performance;
mod capture_late;
mod change_terms;
mod check_in;
mod complete_refund;
mod confirm_payment;
mod correct_channel;
mod cutoff;
mod decline_payment;
mod delete_performance;
mod exchange_seats;
mod expire_hold;
mod extend_hold;
mod fail_refund;
mod follow_up;
mod forget_orders;
mod forget_requests;
mod groups;
mod hold;
mod hold_best_available;
mod hold_with_access;
mod issue_complimentary;
mod join_waitlist;
mod leave_waitlist;
mod long_hold;
mod lose_fees;
mod order_actions;
mod over_time;
mod pause_sale;
mod record_intent;
mod refund_account;
mod reissue_ticket;
mod release_allotment;
mod release_hold;
mod renew_offer;
mod resale;
mod resume_sale;
mod revert_deposit;
mod sale_end;
mod scanners;
mod sell_hold;
pub(crate) mod shape;
mod transfer;
mod unblock;
mod undo_check_in;

pub use admit::{ADMISSIONS_MAX, AdmissionBatch};
pub use ballot::{BallotRequest, BallotStep, BallotWinner};
pub use check_in::{ScanBatch, ScanInput};
pub use exchange_seats::SeatSwap;
pub use forget_orders::OldOrders;
pub use issue_complimentary::Complimentary;
pub use order_actions::{LineActions, OpenAction, OrderActions};
pub use scanners::NewScanner;
pub use sell_hold::CounterSale;
pub use transfer::{TransferRequest, TransferStep};

pub use hold::find_taken_seats;
pub use hold_with_access::{AccessHold, BOX_OFFICE_SEATS_MAX};
pub use long_hold::LONG_HOLD_MAX;
pub use shape::SeatChoice;

use std::mem::take;

use crate::best_available::Wish;
use crate::event::Events;
use crate::stamp::SentStamp;
use crate::{
    Answer, BuyerId, CategoryIndex, Chance, ChannelCorrection, Entry, EntryExtension, Event, Form, Grade,
    HoldId, Millis, OrderId, PaymentIntent, ProviderRoute, Receipt, RefundId, ReservedCoupon,
};
use crate::{
    Rejection, RequestId, RequestStamp, ScannerId, SeatIndex, Seats, Sequence, State, Terms, TicketChoice,
    Timestamp, ZoneIndex,
};

/// Finds out what `command` would change at `now`, and changes nothing.
///
/// The order of the checks is the same for every command: whether it was answered before (I8), its shape and size, the sale phase, what
/// it names, and last what the buyer already has. An answer comes first, since limits may be lower by the time at which it is repeated.
///
/// # Errors
/// Why the command is turned down. A rejection is not remembered: the same request may be tried again.
pub fn decide(state: &State, now: Timestamp, command: &Command) -> Result<Decision, Rejection> {
    let request = command.request.map(SentStamp::new);
    if let Some(stamp) = &request
        && let Some(answer) = state.requests.answer_of(stamp)?
    {
        return Ok(Decision::Replay(answer));
    }
    shape::check(state, &command.action)?;
    if state.is_deleted {
        return Err(Rejection::PerformanceDeleted);
    }
    let true_time = Timestamp(now.0.saturating_sub(command.clock_lead.0));
    // The events are large, so they stay in `decided` until the entry takes them.
    let mut decided = decide_events(state, now, true_time, command);
    let events = match decided {
        Err(Rejection::HoldNotFound) if command.request.is_some() => {
            let answer = begin_payment::answer_again(state, &command.action);
            return answer.map(Decision::Replay).ok_or(Rejection::HoldNotFound);
        }
        Err(rejection) => return Err(rejection),
        // The command has had its effect already: under another request id, or under one that only its order remembers.
        Ok(ref mut events) if events.is_empty() => {
            let answer = box_office::answer_again(state, command.request, &command.action);
            if answer.is_some() || !needs_record(command) {
                return Ok(Decision::Replay(answer.unwrap_or(Answer::Done)));
            }
            events.push(Event::RequestRecorded);
            events
        }
        Ok(ref mut events) => events,
    };
    let withholds_offers = sale_end::withhold_offers(state, true_time, events);
    if state.handovers.is_some() || state.groups.waiters() > 0 {
        resale::pay_sellers(state, events);
        leave_waitlist::leave_for_handovers(state, events);
    }
    if cutoff::may_apply(state, &command.action) {
        cutoff::bound_deadlines(state, now, &command.action, events);
    }
    // Nearly all entries are of this kind. They are spared building an empty extension and comparing it.
    let is_plain = matches!(
        command.action,
        Action::Hold { .. } | Action::HoldBestAvailable { .. } | Action::ReleaseHold { .. }
    ) && !withholds_offers
        && true_time == now
        && state.pause.is_none();
    let extension = || write_extension(state, now, true_time, &command.action, events, withholds_offers);
    debug_assert!(!is_plain || extension().is_none());
    let extension = if is_plain { None } else { extension() };
    let store_away_since = match &command.action {
        Action::RenewOffer { hold } => state.hold(*hold).map(|offer| offer.created_at),
        _ => None,
    };
    Ok(Decision::Commit(Entry {
        form: Form::NEWEST,
        sequence: Sequence(state.sequence.0 + 1),
        at: now,
        request: request.map(|stamp| stamp.hashed()),
        // A buyer's own command names no caller, and a clone costs even then.
        by: if command.by.is_empty() { Box::default() } else { command.by.clone() },
        store_away_since,
        extension,
        events: take(events),
    }))
}

/// Whether an order remembers a request, as it does long after the idempotency record is gone. [`decide`] then repeats the answer, so
/// a caller must not refuse the request for a reason of its own, such as a revoked access code.
#[must_use]
pub fn is_remembered_by_order(state: &State, request: RequestStamp, action: &Action) -> bool {
    let is_paid = |hold| state.hold(hold).is_none() && begin_payment::answer_again(state, action).is_some();
    match action {
        Action::BeginPayment { hold, .. } | Action::BeginOutsidePayment { hold, .. } => is_paid(*hold),
        _ => box_office::answer_again(state, Some(request), action).is_some(),
    }
}

/// Whether a command that succeeds without an effect gets an entry, so that its retry cannot have an effect later (I8). A buyer's
/// command gets none, because no limit would count such entries. It can only cancel a cancelled deposit, which stays cancelled.
fn needs_record(command: &Command) -> bool {
    command.request.is_some() && command.action.buyer().is_none()
}

/// The wish of a command for best available, if too few seats are free for it. Then [`decide`] nearly always ends before the search.
#[must_use]
pub fn find_unmet_wish(state: &State, action: &Action) -> Option<Wish> {
    let (wish, allotment) = match action {
        &Action::HoldBestAvailable { count, category, zone, .. } => (Wish { count, category, zone }, ""),
        Action::HoldWithAccess { request, .. } => match request.seats {
            SeatChoice::Best(wish) => (wish, &*request.origin.allotment),
            SeatChoice::Named(_) => return None,
        },
        _ => return None,
    };
    let position = state.settings().allotments().iter().position(|known| known.id == allotment);
    (state.seats.free_map_of(position).free_count_for(wish.category, wish.zone) < wish.count).then_some(wish)
}

/// Whether a command asks for a hold or a place in a waitlist that its buyer has no admission for. Then [`decide`] ends before any search.
#[must_use]
pub fn lacks_admission(state: &State, now: Timestamp, true_time: Timestamp, action: &Action) -> bool {
    let buyer = match action {
        Action::HoldWithAccess { request, .. } if request.origin.is_box_office => return false,
        Action::Hold { buyer, .. }
        | Action::HoldBestAvailable { buyer, .. }
        | Action::HoldWithAccess { buyer, .. }
        | Action::JoinWaitlist { buyer, .. }
        | Action::JoinGroup { buyer, .. } => buyer,
        _ => return false,
    };
    state.find_barring_room(now, true_time, buyer).is_some()
}

/// The tagged fields of an entry. None if all have their defaults.
#[inline(never)]
fn write_extension(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    action: &Action,
    events: &[Event],
    withholds_offers: bool,
) -> Option<Box<EntryExtension>> {
    let closes_early =
        || sale_end::is_over(state, now, events) && !sale_end::is_over(state, true_time, events);
    // The audit needs the true time to know which phase, and so which waiting room, was open.
    let tells_lead = true_time < now && (state.settings().has_waiting_room() || closes_early());
    let tells_deadline = |event: &Event| match event {
        Event::Held { .. } => matches!(action, Action::HoldWithAccess { .. } | Action::Ballot(_)),
        _ => event.is_offer() || matches!(event, Event::Extended { .. } | Event::SaleResumed),
    };
    let extension = EntryExtension {
        withholds_offers,
        clock_lead_ms: if tells_lead { now.since(true_time).0 } else { 0 },
        holds_waited_ms: if events.iter().any(tells_deadline) {
            now.since(state.hold_time(now)).0
        } else {
            0
        },
        hold_origin: match action {
            Action::HoldWithAccess { request, .. } => Some(request.origin.clone()),
            Action::Ballot(request) => request.describe_origin(now),
            Action::IssueComplimentary(gift) => Some(crate::HoldOrigin {
                allotment: gift.allotment.clone(),
                is_box_office: true,
                ..crate::HoldOrigin::default()
            }),
            _ => None,
        },
        origin: box_office::origin_of(state, action),
        reference: match action {
            Action::BeginPayment { reference, .. } | Action::BeginOutsidePayment { reference, .. } => {
                reference.as_deref().map(str::to_owned)
            }
            Action::SellHold(sale) => sale.reference.as_deref().map(str::to_owned),
            _ => None,
        },
        door_extensions: None,
        coupon_minimum: begin_payment::find_coupon_minimum(state, action, events),
        payment: match action {
            Action::BeginPayment { route, .. } => begin_payment::find_facts(state, route.as_deref(), events),
            Action::BeginOutsidePayment { .. } | Action::SellHold(_) | Action::IssueComplimentary(_) => {
                begin_payment::find_facts(state, None, events)
            }
            _ => None,
        },
    };
    (extension != EntryExtension::default()).then(|| Box::new(extension))
}

fn decide_events(
    state: &State,
    now: Timestamp,
    true_time: Timestamp,
    command: &Command,
) -> Result<Events, Rejection> {
    let chance = command.chance;
    match &command.action {
        Action::Hold { buyer, grade, seats } => {
            state.require_open_phase(true_time, grade.as_ref())?;
            hold::decide(state, now, true_time, buyer, seats, None)
        }
        Action::HoldBestAvailable { buyer, grade, count, category, zone } => {
            let wish = Wish { count: *count, category: *category, zone: *zone };
            state.require_open_phase(true_time, grade.as_ref())?;
            hold_best_available::decide(state, now, true_time, buyer, &wish, None)
        }
        Action::HoldWithAccess { buyer, grade, request } => {
            hold_with_access::decide(state, now, true_time, buyer, grade.as_ref(), request)
        }
        Action::ReleaseAllotment { id } => release_allotment::decide(state, now, chance, id),
        Action::ExtendHold { buyer, hold } => extend_hold::decide(state, now, buyer, *hold),
        Action::ReleaseHold { buyer, hold } => release_hold::decide(state, now, chance, buyer, *hold),
        Action::ExpireHold { hold } => expire_hold::decide(state, now, chance, *hold),
        Action::RenewOffer { .. } if sale_end::is_over(state, true_time, &[]) => Err(Rejection::NotDue),
        Action::RenewOffer { hold } => renew_offer::decide(state, now, *hold),
        Action::BeginPayment { buyer, hold, tickets, amount_minor, payment_key, coupon, .. } => {
            let (amount_minor, coupon) = (*amount_minor, coupon.as_deref());
            let (chooser, tickets) = (crate::Chooser::Buyer(tickets.grade.as_ref()), &*tickets.tickets);
            let payment = begin_payment::Payment { tickets, chooser, amount_minor, payment_key, coupon };
            begin_payment::decide(state, now, buyer, *hold, &payment)
        }
        Action::BeginOutsidePayment {
            buyer,
            hold,
            tickets,
            amount_minor,
            payment_key,
            coupon,
            settle_within,
            ..
        } => {
            let (amount_minor, coupon) = (*amount_minor, coupon.as_deref());
            let (chooser, tickets) = (crate::Chooser::Buyer(tickets.grade.as_ref()), &*tickets.tickets);
            let payment = begin_payment::Payment { tickets, chooser, amount_minor, payment_key, coupon };
            begin_outside_payment::decide(state, now, buyer, *hold, &payment, *settle_within)
        }
        Action::SellHold(_) | Action::IssueComplimentary(_) | Action::ExchangeSeats(_)
            if box_office::answer_again(state, command.request, &command.action).is_some() =>
        {
            Ok(Events::new())
        }
        Action::SellHold(sale) => sell_hold::decide(state, now, sale),
        Action::IssueComplimentary(gift) => issue_complimentary::decide(state, now, gift),
        Action::ExchangeSeats(swap) => exchange_seats::decide(state, now, true_time, chance, swap),
        Action::CorrectChannel(correction) => correct_channel::decide(state, correction),
        Action::RecordIntent(intent) => record_intent::decide(state, intent),
        Action::AwaitDeposit { order, deadline } => await_deposit::decide(state, now, *order, *deadline),
        Action::CancelDeposit { buyer, order, note } => {
            cancel_deposit::decide(state, buyer.as_ref(), *order, note)
        }
        Action::ConfirmPayment { order, receipt } => {
            confirm_payment::decide(state, now, chance, *order, receipt)
        }
        Action::DeclinePayment { order, reason } => {
            decline_payment::decide(state, now, chance, *order, reason)
        }
        Action::CaptureLate { order, has_coupon, starts_at, receipt } => {
            capture_late::decide(state, now, true_time, chance, *order, (*has_coupon, *starts_at), receipt)
        }
        Action::RevertDeposit { order, note } => revert_deposit::decide(state, now, chance, *order, note),
        Action::BeginRefund { by, order, seats, note, to_account, confirmed_minor } => {
            let (to_account, confirmed_minor) = (*to_account, *confirmed_minor);
            let wish = refund_account::RefundWish { by, seats, note, to_account, confirmed_minor };
            begin_refund::decide(state, now, chance, *order, &wish)
        }
        Action::CompleteRefund { refund } => complete_refund::decide(state, now, chance, *refund),
        Action::LoseFees { order, kept_minor, lost_minor } => {
            lose_fees::decide(state, *order, *kept_minor, *lost_minor)
        }
        Action::FailRefund { refund, reason } => fail_refund::decide(state, *refund, reason),
        Action::JoinWaitlist { buyer, grade, seat } => {
            let phase = state.require_open_phase(true_time, grade.as_ref())?;
            state.require_admission(now, true_time, buyer)?;
            join_waitlist::decide(state, now, buyer, phase, *seat)
        }
        Action::LeaveWaitlist { buyer, seat } => {
            leave_waitlist::decide(state, buyer, state.layout.waitlist_of(*seat))
        }
        Action::JoinGroup { buyer, grade, category, count } => {
            let phase = state.require_open_phase(true_time, grade.as_ref())?;
            state.require_admission(now, true_time, buyer)?;
            groups::join(state, now, buyer, phase, (*category, *count))
        }
        Action::LeaveGroup { buyer, category } => groups::leave(state, buyer, *category),
        Action::Transfer(request) => transfer::decide(state, now, chance, request),
        Action::ListForResale { buyer, order, seats, to_account, confirmed_minor } => {
            resale::list(state, now, chance, buyer, (*order, seats, *to_account), *confirmed_minor)
        }
        Action::WithdrawFromResale { buyer, order, seats } => {
            resale::withdraw(state, buyer.as_ref(), *order, seats)
        }
        Action::Ballot(request) => ballot::decide(state, now, chance, request),
        Action::FollowUp => follow_up::decide(state, now, chance),
        Action::Block { seats } => block::decide(state, seats),
        Action::Unblock { seats } => unblock::decide(state, now, chance, seats),
        Action::CancelPerformance => cancel_performance::decide(state),
        Action::ForgetOrders { first } => forget_orders::decide(state, now, *first),
        Action::ForgetRequests => forget_requests::decide(state, now),
        Action::DeletePerformance => delete_performance::decide(state),
        Action::PauseSale { reason, holds_wait } => pause_sale::decide(state, reason, *holds_wait),
        Action::ResumeSale => resume_sale::decide(state),
        Action::ChangeTerms { assumes_no_buyers: true, .. } if state.has_buyers() => {
            Err(Rejection::TermsChanged)
        }
        Action::ChangeTerms { terms, .. } => change_terms::decide(state, now, terms),
        Action::ReissueTicket { seat } => reissue_ticket::decide(state, now, *seat),
        Action::ReplaceCode { order, seat } => reissue_ticket::replace_code(state, now, *order, *seat),
        Action::CheckIn(batch) => check_in::decide(state, now, batch),
        Action::UndoCheckIn { scanner, scan } => undo_check_in::decide(state, now, *scanner, *scan),
        Action::CreateScanner(scanner) => scanners::create(state, now, scanner),
        Action::RevokeScanner { number } => scanners::revoke(state, *number),
        Action::Admit(batch) => admit::decide(state, now, true_time, batch),
    }
}

/// A wish, with the key that makes repeating it harmless.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Command {
    /// The caller's key; none for timers and for the node itself.
    pub request: Option<RequestStamp>,
    /// Whose wish it is, as [`Entry::by`] has it.
    pub by: Box<str>,
    /// What decides where the performance leaves seats that come back to chance. Must be drawn at random for each command, or somebody
    /// could know it before.
    pub chance: Chance,
    /// By how much the time at which it is decided is ahead of the true time. Sales open and close by the true time.
    pub clock_lead: Millis,
    /// What is wished.
    pub action: Action,
}

impl From<Action> for Command {
    /// A wish without a request or a caller, such as the node's own.
    fn from(action: Action) -> Self {
        let (by, chance, clock_lead) = (Box::default(), Chance::default(), Millis(0));
        Self { request: None, by, chance, clock_lead, action }
    }
}

/// What can be wished.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Hold these seats, all or nothing.
    Hold {
        /// Who asks.
        buyer: BuyerId,
        /// The buyer's member grade, if any.
        grade: Option<Grade>,
        seats: Seats,
    },
    /// Hold the best seats that are free together.
    HoldBestAvailable {
        /// Who asks.
        buyer: BuyerId,
        /// The buyer's member grade, if any.
        grade: Option<Grade>,
        /// How many seats.
        count: u32,
        /// Only this category.
        category: Option<CategoryIndex>,
        /// Only this zone.
        zone: Option<ZoneIndex>,
    },
    /// Hold seats of an allotment, or hold seats at the box office.
    HoldWithAccess {
        buyer: BuyerId,
        /// The buyer's member grade, if any.
        grade: Option<Grade>,
        request: Box<AccessHold>,
    },
    /// Give the seats of an allotment to the public, for an administrator or at its release time.
    ReleaseAllotment { id: Box<str> },
    /// Give a hold a new life of `hold_ttl_ms` from now, within `hold_total_ms_max`.
    ExtendHold {
        /// Who asks.
        buyer: BuyerId,
        hold: HoldId,
    },
    /// Give the seats of a hold back.
    ReleaseHold {
        /// Who asks.
        buyer: BuyerId,
        hold: HoldId,
    },
    /// The timer's wish: the deadline of a hold or an offer has come.
    ExpireHold { hold: HoldId },
    /// The node's wish: the store was away since this offer was made, so nobody could hear of it.
    RenewOffer { hold: HoldId },
    /// Begin to pay a hold.
    BeginPayment {
        /// Who asks.
        buyer: BuyerId,
        hold: HoldId,
        /// The ticket types that were chosen for its seats.
        tickets: Box<TicketChoice>,
        /// What the caller believes that it costs after the discount, in minor units: only compared.
        amount_minor: i64,
        /// The provider's key for the payment.
        payment_key: Box<str>,
        /// The coupon that was reserved for it, if any. Boxed, because every hold is as large as the largest action.
        coupon: Option<Box<ReservedCoupon>>,
        /// The shop's own reference for the order.
        reference: Option<Box<str>>,
        /// None for the default route.
        route: Option<Box<ProviderRoute>>,
    },
    /// The same, where no provider is asked: the caller says what becomes of the money.
    BeginOutsidePayment {
        /// Who asks.
        buyer: BuyerId,
        hold: HoldId,
        tickets: Box<TicketChoice>,
        amount_minor: i64,
        /// The caller's own name for the payment.
        payment_key: Box<str>,
        coupon: Option<Box<ReservedCoupon>>,
        reference: Option<Box<str>>,
        /// How long the caller may take, or until the hold lapses if that is longer.
        settle_within: Millis,
    },
    /// Sell a hold for money that the box office has taken.
    SellHold(Box<CounterSale>),
    /// Give free seats away as a paid order of zero.
    IssueComplimentary(Box<Complimentary>),
    /// Replace seats of a paid order with free seats.
    ExchangeSeats(Box<SeatSwap>),
    /// Correct whether a sale at the counter was paid in cash or by card.
    CorrectChannel(Box<ChannelCorrection>),
    /// The provider has created its object for a payment.
    RecordIntent(Box<PaymentIntent>),
    /// The provider has opened a virtual account for the order and waits for its deposit.
    AwaitDeposit {
        order: OrderId,
        /// When the account closes, by the provider.
        deadline: Timestamp,
    },
    /// Have the virtual account of an order closed, and then its seats released.
    CancelDeposit {
        /// The owner of the order; none for an administrator.
        buyer: Option<BuyerId>,
        order: OrderId,
        /// Why, in the caller's words.
        note: Box<str>,
    },
    /// The provider has captured the money.
    ConfirmPayment { order: OrderId, receipt: Receipt },
    /// The provider has declined.
    DeclinePayment {
        order: OrderId,
        /// The provider's reason.
        reason: Box<str>,
    },
    /// The provider has captured the money of an order that was declined.
    CaptureLate {
        order: OrderId,
        /// Whether the coupon that it was priced with is reserved for its hold again. Means nothing where there was none.
        has_coupon: bool,
        /// When the performance starts, if it has a time: from then on the money goes back.
        starts_at: Option<Timestamp>,
        receipt: Receipt,
    },
    /// The bank has taken the deposit of a paid order back.
    RevertDeposit {
        order: OrderId,
        /// What the provider says of it.
        note: Box<str>,
    },
    /// Begin to refund an order or some of its seats; or, with an account, let a refund go on that waits for one.
    BeginRefund {
        /// Who asks.
        by: RefundBy,
        order: OrderId,
        /// Its seats to give back; empty for all that are left.
        seats: Seats,
        /// Why, in the caller's words.
        note: Box<str>,
        /// Whether an account is kept that the money can go to: a deposit goes back to none by itself.
        to_account: bool,
        /// The sum that a person was shown and has confirmed. Any other sum is refused.
        confirmed_minor: Option<i64>,
    },
    /// The provider has paid the refund.
    CompleteRefund { refund: RefundId },
    /// The provider has refused the refund for good.
    FailRefund {
        refund: RefundId,
        /// The provider's reason.
        reason: Box<str>,
    },
    /// The provider has paid back fees that the order has as kept.
    LoseFees {
        order: OrderId,
        /// All fees of the order, as the caller has read them. They keep a repetition from booking twice.
        kept_minor: i64,
        lost_minor: i64,
    },
    /// Queue for a seat.
    JoinWaitlist {
        /// Who asks.
        buyer: BuyerId,
        /// The buyer's member grade, if any.
        grade: Option<Grade>,
        seat: SeatIndex,
    },
    /// Stop queueing for a seat.
    LeaveWaitlist {
        /// Who asks.
        buyer: BuyerId,
        seat: SeatIndex,
    },
    /// Queue for so many seats together in a category.
    JoinGroup {
        buyer: BuyerId,
        /// The buyer's member grade, if any.
        grade: Option<Grade>,
        category: CategoryIndex,
        count: u32,
    },
    /// Stop queueing as a group in a category.
    LeaveGroup { buyer: BuyerId, category: CategoryIndex },
    /// Offer, accept or give back tickets, or cancel their offer.
    Transfer(Box<TransferRequest>),
    /// Put sold seats on sale again.
    ListForResale {
        buyer: BuyerId,
        order: OrderId,
        seats: Seats,
        /// Whether a bank account is stored for the payout.
        to_account: bool,
        /// The payout that the seller was shown and has confirmed. Any other payout is refused.
        confirmed_minor: Option<i64>,
    },
    /// Take listed seats back.
    WithdrawFromResale {
        /// The seller; none for an administrator or the node.
        buyer: Option<BuyerId>,
        order: OrderId,
        /// Empty for all.
        seats: Seats,
    },
    /// The node's wish: the next step of transfer or resale that is due by [`State::next_follow_up`].
    FollowUp,
    /// The node's wish: a step of a ballot.
    Ballot(Box<BallotRequest>),
    /// Take free seats out of the sale.
    Block { seats: Seats },
    /// Put blocked seats back into the sale.
    Unblock { seats: Seats },
    /// End the sale for good, since the performance will not take place. Its orders are refunded one by one after it.
    CancelPerformance,
    /// The node's wish: nobody asks for anything any more, and the performance is to rest without its many outdated requests.
    ForgetRequests,
    /// The node's wish: orders that were declined long ago leave the memory, those that [`State::find_old_orders`] finds from this one on.
    ForgetOrders { first: OrderId },
    /// Let a performance vanish of which nobody has ever held a seat.
    DeletePerformance,
    /// Interrupt the sale: nobody can hold seats or join a waitlist until it is resumed. What is held can be paid.
    PauseSale {
        /// Why, in words for buyers.
        reason: Box<str>,
        /// Whether all holds are to live longer by the length of the pause.
        holds_wait: bool,
    },
    /// Let a paused sale go on.
    ResumeSale,
    /// Sell under other terms from now on.
    ChangeTerms {
        /// All of them, with the revision that follows the one that they were made from.
        terms: Box<Terms>,
        /// Whether the terms are right only for a performance without buyers. With buyers, they count as outdated.
        assumes_no_buyers: bool,
    },
    /// Void the code of a seat's ticket, and issue a new one.
    ReissueTicket { seat: SeatIndex },
    /// The node's wish: the same for a code that was mailed to a wrong address, also while its seat is being refunded.
    ReplaceCode { order: OrderId, seat: SeatIndex },
    /// Decide and record scans. Their ids make a retry harmless, so the command needs no request.
    CheckIn(Box<ScanBatch>),
    /// Undo the last entry or exit of a ticket.
    UndoCheckIn {
        /// None for a cashier or an administrator.
        scanner: Option<ScannerId>,
        scan: RequestId,
    },
    /// Add a scanner.
    CreateScanner(Box<NewScanner>),
    /// Stop trusting a scanner.
    RevokeScanner { number: u32 },
    /// Let buyers hold seats and join waitlists in the phases that name a waiting room. A retry changes nothing while the admissions are
    /// valid, so the command needs no request. [`State::admission_remaining`] tells how long each one lasts.
    Admit(Box<AdmissionBatch>),
}

impl Action {
    /// The buyer who asks for it. None for an action of an administrator or of the node.
    #[inline]
    pub fn buyer(&self) -> Option<&BuyerId> {
        match self {
            Action::Hold { buyer, .. }
            | Action::HoldBestAvailable { buyer, .. }
            | Action::HoldWithAccess { buyer, .. }
            | Action::ExtendHold { buyer, .. }
            | Action::ReleaseHold { buyer, .. }
            | Action::BeginPayment { buyer, .. }
            | Action::BeginOutsidePayment { buyer, .. }
            | Action::JoinWaitlist { buyer, .. }
            | Action::LeaveWaitlist { buyer, .. }
            | Action::JoinGroup { buyer, .. }
            | Action::LeaveGroup { buyer, .. }
            | Action::ListForResale { buyer, .. }
            | Action::WithdrawFromResale { buyer: Some(buyer), .. }
            | Action::BeginRefund { by: RefundBy::Buyer(buyer), .. }
            | Action::CancelDeposit { buyer: Some(buyer), .. } => Some(buyer),
            Action::SellHold(sale) => Some(&sale.buyer),
            Action::IssueComplimentary(gift) => Some(&gift.buyer),
            Action::ExchangeSeats(swap) => swap.buyer.as_ref(),
            Action::Transfer(request) => request.buyer.as_ref(),
            _ => None,
        }
    }

    #[inline]
    pub fn urgency(&self) -> Urgency {
        match self {
            Action::ConfirmPayment { .. }
            | Action::DeclinePayment { .. }
            | Action::CompleteRefund { .. }
            | Action::FailRefund { .. } | Action::LoseFees { .. }
            | Action::RecordIntent(_)
            | Action::AwaitDeposit { .. }
            | Action::CaptureLate { .. }
            | Action::RevertDeposit { .. }
            | Action::CancelPerformance
            | Action::ExpireHold { .. }
            | Action::RenewOffer { .. }
            | Action::ForgetOrders { .. }
| Action::FollowUp
            | Action::ForgetRequests => Urgency::Internal,
            Action::BeginPayment { .. }
            | Action::BeginOutsidePayment { .. }
            | Action::ReleaseHold { .. }
            | Action::BeginRefund { .. }
            | Action::CancelDeposit { .. }
            | Action::SellHold(_)
            | Action::PauseSale { .. }
            | Action::ResumeSale
            | Action::DeletePerformance
            | Action::ChangeTerms { .. }
            | Action::ReleaseAllotment { .. }
            | Action::ReissueTicket { .. }
            | Action::ReplaceCode { .. }
            | Action::CheckIn(_)
            | Action::UndoCheckIn { .. }
            | Action::CreateScanner(_)
            | Action::RevokeScanner { .. }
            | Action::Admit(_)
            | Action::Ballot(_)
            | Action::Unblock { .. } => Urgency::Urgent,
            Action::Hold { .. }
            | Action::HoldBestAvailable { .. }
            | Action::HoldWithAccess { .. }
            | Action::ExtendHold { .. }
            | Action::IssueComplimentary(_)
            | Action::ExchangeSeats(_)
            | Action::CorrectChannel(_)
            | Action::JoinWaitlist { .. }
            // Behind the joins that were sent before it: else who joins and leaves at once stays in line.
            | Action::LeaveWaitlist { .. }
            | Action::JoinGroup { .. }
            | Action::LeaveGroup { .. }
| Action::Transfer(_)
| Action::ListForResale { .. }
| Action::WithdrawFromResale { .. }
            | Action::Block { .. } => Urgency::Normal,
        }
    }
}

/// The order in which commands are decided, and whether they may be refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Urgency {
    /// Commands of the node itself, above all the outcomes of payments and refunds. They are accepted even if the node drains
    /// or the queue is full, since a lost outcome would leave an order unsettled. Their number is limited by the payments under
    /// way.
    Internal,
    /// Pays, gives seats back, comes from the door or a waiting room, or is an administrator's who interrupts the sale or puts it off.
    Urgent,
    /// Wants seats.
    Normal,
}

/// Who asks for a refund: it decides what is kept.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RefundBy {
    /// The buyer, whom the policy of the performance binds, unless the performance was cancelled.
    Buyer(BuyerId),
    /// An administrator, whom it does not bind.
    Admin {
        /// What is kept, in minor units.
        fee_minor: i64,
    },
    /// An administrator who has paid the money back past the provider: this server moves none.
    Outside {
        /// What is kept, in minor units.
        fee_minor: i64,
    },
    /// An administrator who has had the provider pay the money back: this server moves none.
    AtProvider {
        /// What is kept, in minor units.
        fee_minor: i64,
    },
    /// The node, since the performance was cancelled: everything goes back.
    Cancellation,
}

/// What `decide` found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// New facts, to be evolved, journalled and then answered.
    Commit(Entry),
    /// The request was answered before, or its payment has bought the seats: the same answer again, and no new facts (I8).
    Replay(Answer),
}

#[cfg(test)]
mod admission_tests;
#[cfg(test)]
mod allotment_tests;
#[cfg(test)]
mod decide_tests;
#[cfg(test)]
mod door_tests;
#[cfg(test)]
mod standing_tests;
