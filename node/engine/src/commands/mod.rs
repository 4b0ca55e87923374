//! Commands: what can be asked of a performance. One file per command, with its tests beneath it.

mod await_deposit;
mod begin_outside_payment;
mod begin_payment;
mod begin_refund;
mod block;
mod cancel_performance;
mod capture_late;
mod change_terms;
mod complete_refund;
mod confirm_payment;
mod decline_payment;
mod delete_performance;
mod expire_hold;
mod extend_hold;
mod fail_refund;
mod forget_orders;
mod forget_requests;
mod hold;
mod hold_best_available;
mod join_waitlist;
mod leave_waitlist;
mod over_time;
mod pause_sale;
mod refund_account;
mod release_hold;
mod renew_offer;
mod resume_sale;
mod revert_deposit;
pub(crate) mod shape;
mod unblock;

pub use forget_orders::OldOrders;

use crate::event::Events;
use crate::{
    Answer, BuyerId, CategoryIndex, Chance, CouponUse, Entry, Form, Grade, HoldId, Millis, OrderId, Receipt,
    RefundId,
};
use crate::{
    Rejection, RequestStamp, SeatIndex, Seats, Sequence, State, Terms, Ticket, Timestamp, ZoneIndex,
};

/// Finds out what `command` would change at `now`, and changes nothing.
///
/// The order of the checks is the same for every command: whether it was answered before (I8), its shape and size, the sale phase, what
/// it names, and last what the buyer already has. An answer comes first, since limits may be lower by the time at which it is repeated.
///
/// # Errors
/// Why the command is turned down. A rejection is not remembered: the same request may be tried again.
pub fn decide(state: &State, now: Timestamp, command: &Command) -> Result<Decision, Rejection> {
    if let Some(stamp) = &command.request
        && let Some(answer) = state.requests.answer_of(stamp)?
    {
        return Ok(Decision::Replay(answer.clone()));
    }
    shape::check(state, &command.action)?;
    if state.is_deleted {
        return Err(Rejection::PerformanceDeleted);
    }
    let events = match decide_events(state, now, command) {
        Err(Rejection::HoldNotFound) if command.request.is_some() => {
            let answer = begin_payment::answer_again(state, &command.action);
            return answer.map(Decision::Replay).ok_or(Rejection::HoldNotFound);
        }
        decided => decided?,
    };
    let store_away_since = match &command.action {
        Action::RenewOffer { hold } => state.hold(*hold).map(|offer| offer.created_at),
        _ => None,
    };
    let entry = || Entry {
        form: state.next_form(),
        sequence: Sequence(state.sequence.0 + 1),
        at: now,
        request: command.request.map(|stamp| stamp.in_form(state.next_form())),
        by: command.by.clone(),
        store_away_since,
        extension: None,
        events,
    };
    // Only old forms leave something out. Asking first spares the others a copy of the entry, which takes a twentieth of a hold's time.
    if state.next_form() < Form::V4 {
        return Ok(Decision::Commit(entry().into_written()));
    }
    Ok(Decision::Commit(entry()))
}

fn decide_events(state: &State, now: Timestamp, command: &Command) -> Result<Events, Rejection> {
    let chance = command.chance;
    let true_time = Timestamp(now.0.saturating_sub(command.clock_lead.0));
    match &command.action {
        Action::Hold { buyer, grade, seats } => {
            state.require_open_phase(true_time, grade.as_ref())?;
            hold::decide(state, now, buyer, seats)
        }
        Action::HoldBestAvailable { buyer, grade, count, category, zone } => {
            let wish = crate::best_available::Wish { count: *count, category: *category, zone: *zone };
            state.require_open_phase(true_time, grade.as_ref())?;
            hold_best_available::decide(state, now, buyer, &wish)
        }
        Action::ExtendHold { buyer, hold } => extend_hold::decide(state, now, buyer, *hold),
        Action::ReleaseHold { buyer, hold } => release_hold::decide(state, now, chance, buyer, *hold),
        Action::ExpireHold { hold } => expire_hold::decide(state, now, chance, *hold),
        Action::RenewOffer { hold } => renew_offer::decide(state, now, *hold),
        Action::BeginPayment { buyer, hold, tickets, amount_minor, payment_key, coupon } => {
            let (amount_minor, coupon) = (*amount_minor, coupon.as_ref());
            let payment = begin_payment::Payment { tickets, amount_minor, payment_key, coupon };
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
        } => {
            let (amount_minor, coupon) = (*amount_minor, coupon.as_ref());
            let payment = begin_payment::Payment { tickets, amount_minor, payment_key, coupon };
            begin_outside_payment::decide(state, now, buyer, *hold, &payment, *settle_within)
        }
        Action::AwaitDeposit { order, deadline } => await_deposit::decide(state, now, *order, *deadline),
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
        Action::BeginRefund { by, order, seats, note, to_account } => {
            let wish = refund_account::RefundWish { by, seats, note, to_account: *to_account };
            begin_refund::decide(state, now, chance, *order, &wish)
        }
        Action::CompleteRefund { refund } => complete_refund::decide(state, now, chance, *refund),
        Action::FailRefund { refund, reason } => fail_refund::decide(state, *refund, reason),
        Action::JoinWaitlist { buyer, grade, seat } => {
            let phase = state.require_open_phase(true_time, grade.as_ref())?;
            join_waitlist::decide(state, now, buyer, phase, *seat)
        }
        Action::LeaveWaitlist { buyer, seat } => leave_waitlist::decide(state, buyer, *seat),
        Action::Block { seats } => block::decide(state, seats),
        Action::Unblock { seats } => unblock::decide(state, now, chance, seats),
        Action::CancelPerformance => cancel_performance::decide(state),
        Action::ForgetOrders { first } => forget_orders::decide(state, now, *first),
        Action::ForgetRequests => forget_requests::decide(state, now),
        Action::DeletePerformance => delete_performance::decide(state),
        Action::PauseSale { reason, holds_wait } => pause_sale::decide(state, reason, *holds_wait),
        Action::ResumeSale => resume_sale::decide(state),
        Action::ChangeTerms { terms } => change_terms::decide(state, now, terms),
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
        /// The ticket types that were chosen for its seats; a seat that is not named gets an ordinary ticket.
        tickets: Box<[Ticket]>,
        /// What the caller believes that it costs after the discount, in minor units: only compared.
        amount_minor: i64,
        /// The provider's key for the payment.
        payment_key: Box<str>,
        /// The coupon that was reserved for it, if any.
        coupon: Option<ReservedCoupon>,
    },
    /// The same, where no provider is asked: the caller says what becomes of the money.
    BeginOutsidePayment {
        /// Who asks.
        buyer: BuyerId,
        hold: HoldId,
        tickets: Box<[Ticket]>,
        amount_minor: i64,
        /// The caller's own name for the payment.
        payment_key: Box<str>,
        coupon: Option<ReservedCoupon>,
        /// How long the caller may take, or until the hold lapses if that is longer.
        settle_within: Millis,
    },
    /// The provider has opened a virtual account for the order and waits for its deposit.
    AwaitDeposit {
        order: OrderId,
        /// When the account closes, by the provider.
        deadline: Timestamp,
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
    },
    /// The provider has paid the refund.
    CompleteRefund { refund: RefundId },
    /// The provider has refused the refund for good.
    FailRefund {
        refund: RefundId,
        /// The provider's reason.
        reason: Box<str>,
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
    },
}

/// A coupon that is reserved for a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReservedCoupon {
    /// Its id, and what it takes off the price.
    pub applied: CouponUse,
    /// The categories that it is for: it takes nothing off the price of other seats.
    pub categories: Box<[CategoryIndex]>,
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
mod tests {
    use super::*;
    use crate::testing::{Stage, hold};
    use crate::{Form, Limits, Millis, RequestId, caller_name, evolve};

    fn request(id: u8, fingerprint: u64, action: Action) -> Command {
        Command { request: Some(RequestStamp { id: RequestId([id; 16]), fingerprint }), ..action.into() }
    }

    fn send(stage: &mut Stage, command: &Command) -> Result<Answer, Rejection> {
        Ok(match decide(&stage.state, stage.now, command)? {
            Decision::Commit(entry) => evolve(&mut stage.state, &entry, &mut Vec::new()),
            Decision::Replay(answer) => answer,
        })
    }

    /// I8.
    #[test]
    fn a_repeated_request_gets_the_same_answer_and_changes_nothing() {
        let mut stage = Stage::new(Limits::default());
        let command = request(1, 7, hold("ann", &[1]));
        let answer = send(&mut stage, &command);
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: HoldId(1) });
        let before = stage.state.clone();
        assert_eq!(send(&mut stage, &command), answer);
        assert!(stage.state == before);
        let other = request(1, 8, hold("ann", &[2]));
        assert_eq!(send(&mut stage, &other), Err(Rejection::RequestIdReused));
    }

    /// I8, also once the request is forgotten: who repeats it must not take for lost what they have bought.
    #[test]
    fn a_forgotten_payment_is_answered_with_its_order() {
        let mut stage = Stage::new(Limits { requests_remembered_max: 0, ..Limits::default() });
        let hold = stage.hold("ann", &[1]);
        let pay = |buyer: &str, payment_key: &str| {
            let (buyer, payment_key) = (buyer.into(), payment_key.into());
            let (tickets, amount_minor, coupon) = (Box::default(), 100, None);
            request(1, 7, Action::BeginPayment { buyer, hold, tickets, amount_minor, payment_key, coupon })
        };
        let answer = send(&mut stage, &pay("ann", "key"));
        assert_eq!(answer, Ok(Answer::PaymentBegun { order: OrderId(1), amount_minor: 100 }));
        stage.must(Action::ConfirmPayment { order: OrderId(1), receipt: Receipt::default() });
        let before = stage.state.clone();
        assert_eq!(send(&mut stage, &pay("ann", "key")), answer);
        for other in [pay("ben", "key"), pay("ann", "another key")] {
            assert_eq!(send(&mut stage, &other), Err(Rejection::HoldNotFound));
        }
        assert!(stage.state == before);
    }

    /// I8, also where the same request would ask for too many seats by now.
    #[test]
    fn a_repeated_request_is_not_judged_by_later_terms() {
        let mut stage = Stage::new(Limits::default());
        let command = request(1, 7, hold("ann", &[1, 2]));
        let answer = send(&mut stage, &command);
        let mut settings = stage.state.settings().clone();
        settings.limits.seats_per_hold_max = 1;
        let terms = Terms { revision: 1, display_name: "Carmen".into(), start_time: None, settings };
        stage.must(Action::ChangeTerms { terms: Box::new(terms) });
        assert_eq!(send(&mut stage, &command), answer);
    }

    #[test]
    fn a_caller_is_named_where_the_form_can_say_it() {
        let mut stage = Stage::new(Limits::default());
        for (seat, form, expected) in [(1, Form::V2, ""), (2, Form::V3, "admin:kim")] {
            stage.state.write_in_form(form);
            let seats = [SeatIndex(seat)].into_iter().collect();
            let command = Command { by: caller_name("admin", "kim"), ..Action::Block { seats }.into() };
            let Ok(Decision::Commit(entry)) = decide(&stage.state, stage.now, &command) else {
                panic!("the seat is free")
            };
            assert_eq!(&*entry.by, expected);
            evolve(&mut stage.state, &entry, &mut Vec::new());
        }
    }

    #[test]
    fn a_rejected_request_may_be_tried_again() {
        let mut stage = Stage::new(Limits::default());
        let id = stage.hold("ann", &[1]);
        let command = request(1, 7, hold("ben", &[1]));
        assert!(send(&mut stage, &command).is_err());
        stage.must(Action::ReleaseHold { buyer: "ann".into(), hold: id });
        assert!(send(&mut stage, &command).is_ok());
    }

    #[test]
    fn answers_are_forgotten_by_age_and_by_number() {
        let limits =
            Limits { requests_remembered_max: 2, request_memory_ms: Millis(100), ..Limits::default() };
        let mut stage = Stage::new(limits);
        for number in 1..=3 {
            assert!(send(&mut stage, &request(number, 7, hold("ann", &[number.into()]))).is_ok());
        }
        // The first is decided afresh, and finds its own seat taken; the others are remembered.
        assert!(send(&mut stage, &request(1, 7, hold("ann", &[1]))).is_err());
        assert!(send(&mut stage, &request(2, 7, hold("ann", &[2]))).is_ok());
        stage.pass(Millis(100));
        assert!(send(&mut stage, &request(4, 7, hold("ben", &[9]))).is_ok());
        assert!(send(&mut stage, &request(3, 7, hold("ann", &[3]))).is_err());
    }
}
