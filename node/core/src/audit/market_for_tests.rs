//! A random sale.

use std::sync::Arc;

use earlybird_engine::*;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::{IndexedRandom, IteratorRandom};

use super::script_for_tests::{BEGINNING, settings};

const BUYERS: u32 = 40;

/// The usual settings, with cheaper tickets for children, a booking fee, and refund fees by the day. A day ends some minutes after the
/// beginning.
pub(super) fn settings_with_tickets() -> Arc<Settings> {
    let step = |days_after_payment_max, basis_points| RefundStep {
        days_after_payment_max,
        days_before_start_min: 1,
        basis_points,
        per_seat_minor: Some(15),
        returns_booking_fee: basis_points.is_none(),
    };
    let midnight_s = BEGINNING as i32 / 1_000 + 200;
    let since = Timestamp(0);
    let schedule = RefundSchedule {
        starts_at: Timestamp(BEGINNING + 2 * 86_400_000),
        steps: vec![step(Some(0), None), step(None, Some(2_000))],
        clock: LocalClock {
            time_zone: "Asia/Seoul".into(),
            offsets: vec![UtcOffset { since, seconds: 86_400 - midnight_s }],
        },
        close: None,
    };
    let child = TicketType { name: "child".into(), price_minor_by_category: vec![Some(55)] };
    let usual = settings();
    Arc::new(Settings {
        ticket_types: vec![child],
        booking_fee_minor: 7,
        refunds: RefundPolicy { schedule: Some(schedule), ..usual.refunds.clone() },
        ..(*usual).clone()
    })
}

/// A command that is likely to be accepted.
pub(super) fn wish(random: &mut StdRng, state: &State) -> Action {
    let buyer = || BuyerId::from("nobody");
    let named = |number: u32| BuyerId(format!("buyer-{number}").into());
    let someone = named(random.random_range(0..BUYERS));
    let hold = state.holds().filter(|hold| hold.order.is_none()).choose(random);
    let (holder, id) = hold.map_or((buyer(), HoldId(0)), |hold| (hold.buyer.clone(), hold.hold));
    let paying = state.paying_orders().choose(random).map_or(OrderId(0), |order| order.order);
    let refund = state.pending_refunds().choose(random).map_or(RefundId(0), |refund| refund.refund);
    let seat = SeatIndex(random.random_range(0..state.capacity()));
    if random.random_bool(0.04) {
        return box_office_wish(random, state, someone);
    }
    match random.random_range(0..100) {
        0..25 => Action::Hold { buyer: someone, grade: None, seats: free_seats(random, state) },
        25..32 => {
            Action::HoldBestAvailable { buyer: someone, grade: None, count: 2, category: None, zone: None }
        }
        32..37 => Action::ExtendHold { buyer: holder, hold: id },
        37..45 => Action::ReleaseHold { buyer: holder, hold: id },
        45..53 => {
            let seats = hold.map_or(&[][..], |hold| hold.seats);
            let tickets = tickets(random, state, seats);
            let mut charges = state.price_tickets(id, seats, &tickets.tickets).expect("they are sold so");
            let price_minor = charges.iter().map(|charge| charge.price_minor).sum();
            let coupon = random.random_bool(0.3).then(|| coupon(random, state, price_minor));
            if let Some(coupon) = &coupon {
                // The engine refuses a discount that is too large for the same reason.
                drop(earlybird_engine::apply_coupon(state.layout(), seats, &mut charges, coupon));
            }
            let amount_minor = charges.iter().map(SeatCharge::paid_minor).sum();
            let (buyer, hold, payment_key) = (holder, id, "key".into());
            let (coupon, reference) =
                (coupon.map(Box::new), id.0.is_multiple_of(2).then(|| format!("A-{id}").into()));
            if random.random_bool(0.8) {
                return Action::BeginPayment {
                    buyer,
                    hold,
                    tickets,
                    amount_minor,
                    payment_key,
                    coupon,
                    reference,
                    route: None,
                };
            }
            let settle_within = Millis(random.random_range(0..2_000));
            Action::BeginOutsidePayment {
                buyer,
                hold,
                tickets,
                amount_minor,
                payment_key,
                coupon,
                reference,
                settle_within,
            }
        }
        53..57 => Action::ConfirmPayment { order: paying, receipt: Receipt::default() },
        57..60 => Action::DeclinePayment { order: paying, reason: "no money".into() },
        60..66 => {
            let paid = state.orders().filter(|order| order.state == OrderStateName::Paid).choose(random);
            let seats =
                paid.map(|order| order.lines.sold_seats().choose(random).copied().into_iter().collect());
            let order = paid.map_or(OrderId(0), |order| order.order);
            let by = match paid.filter(|_| random.random_bool(0.5)) {
                Some(order) => RefundBy::Buyer(order.buyer.clone()),
                None => RefundBy::Admin { fee_minor: 0 },
            };
            let (seats, to_account) = (seats.unwrap_or_default(), random.random_bool(0.5));
            Action::BeginRefund { by, order, seats, note: "".into(), to_account, confirmed_minor: None }
        }
        66..71 => Action::CompleteRefund { refund },
        71..72 => Action::FailRefund { refund, reason: "closed account".into() },
        72..74 => Action::AwaitDeposit { order: paying, deadline: Timestamp(u64::MAX) },
        74..77 => {
            let order = any_order(random, state, OrderStateName::Declined);
            Action::CaptureLate {
                order,
                has_coupon: random.random_bool(0.7),
                starts_at: None,
                receipt: Receipt::default(),
            }
        }
        77..78 => {
            let order = any_order(random, state, OrderStateName::Paid);
            Action::RevertDeposit { order, note: "recalled".into() }
        }
        78..90 => Action::JoinWaitlist { buyer: someone, grade: None, seat },
        90..94 => {
            let seat = state.waits_of(&someone).choose(random).unwrap_or(seat);
            Action::LeaveWaitlist { buyer: someone, seat }
        }
        94..96 => Action::Block { seats: free_seats(random, state) },
        _ => {
            let is_blocked = |seat: &SeatIndex| state.seat_status(*seat) == Some(SeatStatus::Blocked);
            let seats = (0..state.capacity()).map(SeatIndex).filter(is_blocked).sample(random, 2);
            Action::Unblock { seats: seats.into_iter().collect() }
        }
    }
}

/// A sale at the counter, a complimentary order or an exchange.
fn box_office_wish(random: &mut StdRng, state: &State, guest: BuyerId) -> Action {
    let free = free_seats(random, state);
    let paid = state.order(any_order(random, state, OrderStateName::Paid));
    match (random.random_range(0..4), state.holds().min_by_key(|hold| hold.hold), paid) {
        (0, Some(hold), _) => {
            let charges = state.price_tickets(hold.hold, hold.seats, &[]).expect("they are sold so");
            Action::SellHold(Box::new(CounterSale {
                buyer: hold.buyer.clone(),
                hold: hold.hold,
                tickets: Box::default(),
                amount_minor: charges.iter().map(SeatCharge::paid_minor).sum(),
                coupon: None,
                reference: None,
                channel: SalesChannel::BoxOfficeCard,
            }))
        }
        (1 | 2, _, Some(order)) => {
            let pairs = order.lines.sold_seats().iter().copied().zip(free).collect();
            Action::ExchangeSeats(Box::new(SeatSwap { buyer: None, grade: None, order: order.order, pairs }))
        }
        _ => {
            let (seats, allotment, note) = (SeatChoice::Named(free), String::new(), "press".into());
            Action::IssueComplimentary(Box::new(Complimentary { buyer: guest, seats, allotment, note }))
        }
    }
}

/// Tickets for some of the seats, of the types that there are.
fn tickets(random: &mut StdRng, state: &State, seats: &[SeatIndex]) -> Box<earlybird_engine::TicketChoice> {
    let types = &state.settings().ticket_types;
    let chosen = seats.iter().filter_map(|&seat| {
        let ticket_type = types.choose(random).filter(|_| random.random_bool(0.3))?;
        Some(Ticket { seat, ticket_type: ticket_type.name.clone() })
    });
    chosen.collect()
}

fn any_order(random: &mut StdRng, state: &State, wanted: OrderStateName) -> OrderId {
    state
        .orders()
        .filter(|order| order.state == wanted)
        .choose(random)
        .map_or(OrderId(0), |order| order.order)
}

/// A coupon that no order has yet, or one whose order was declined.
fn coupon(random: &mut StdRng, state: &State, price_minor: i64) -> ReservedCoupon {
    let fresh = format!("coupon-{}", state.orders().count() + 1);
    let applied = CouponUse { coupon: fresh.into(), discount_minor: random.random_range(0..=price_minor) };
    let waives_booking_fee = applied.discount_minor % 3 == 0;
    ReservedCoupon {
        applied,
        categories: [CategoryIndex(0)].into(),
        seats_max: 0,
        waives_booking_fee,
        spend_min_minor: price_minor,
    }
}

fn free_seats(random: &mut StdRng, state: &State) -> Seats {
    let is_free = |seat: &SeatIndex| state.seat_status(*seat) == Some(SeatStatus::Free);
    let count = random.random_range(1..=2);
    (0..state.capacity()).map(SeatIndex).filter(is_free).sample(random, count).into_iter().collect()
}
