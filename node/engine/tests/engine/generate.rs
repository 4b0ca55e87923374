//! Random layouts, settings and commands.

use earlybird_engine::*;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use super::model::{Hold, Model, Seat};

/// When the first phase opens.
pub(crate) const OPENS: u64 = 1_000_000;
/// Kinds of tickets that a performance may have.
const TICKET_TYPES: [&str; 2] = ["child", "disabled"];

pub(crate) fn layout(random: &mut StdRng) -> Layout {
    let (zone_count, category_count) = (random.random_range(1..=3), random.random_range(1..=3));
    let mixed_rows = random.random_bool(0.5);
    let has_long_block = random.random_bool(0.02);
    let wheelchair_category = random.random_bool(0.2).then(|| random.random_range(0..category_count));
    let has_wheelchair_places = random.random_bool(0.2);
    let mut seats = Vec::new();
    let row_count = random.random_range(1..=4);
    let mut rows = Vec::new();
    for row in 0..row_count {
        let row_category = random.random_range(0..category_count);
        let mut blocks = Vec::new();
        for block in 0..random.random_range(1..=3) {
            let is_long = has_long_block && row == 0 && block == 0;
            let length = if is_long { random.random_range(60..=140) } else { random.random_range(1..=6) };
            let mut block = Vec::new();
            for _ in 0..length {
                let category = if mixed_rows { random.random_range(0..category_count) } else { row_category };
                block.push(SeatIndex(seats.len() as u32));
                let centre_distance = random.random_range(0..10) * 10;
                let is_for_wheelchair = wheelchair_category == Some(category)
                    || (has_wheelchair_places && random.random_bool(0.3));
                seats.push(SeatPlace {
                    category: CategoryIndex(category),
                    row: RowIndex(row),
                    centre_distance,
                    is_for_wheelchair,
                });
            }
            blocks.push(block);
        }
        let zone = ZoneIndex(random.random_range(0..zone_count));
        rows.push(Row { zone, front_distance: random.random_range(0..10) * 10, blocks });
    }
    let names = |count: u16| (0..count).map(|name| name.to_string().into()).collect();
    Layout { categories: names(category_count), zones: names(zone_count), rows, seats, ..Layout::default() }
}

pub(crate) fn settings(random: &mut StdRng, layout: &Layout) -> Settings {
    let ttl = random.random_range(100..600);
    let limits = Limits {
        seats_per_hold_max: random.random_range(1..=6),
        // Small ones make waiters who are not eligible.
        seats_per_buyer_max: if random.random_bool(0.5) {
            random.random_range(1..=2)
        } else {
            random.random_range(2..=6)
        },
        waitlist_entries_per_buyer_max: random.random_range(1..=4),
        waiters_per_seat_max: random.random_range(1..=6),
        hold_extensions_max: random.random_range(0..=3),
        hold_ttl_ms: Millis(ttl),
        offer_ttl_ms: Millis(random.random_range(50..600)),
        hold_total_ms_max: Millis(ttl * random.random_range(1..=3)),
        payment_attempts_max: random.random_range(1..=4),
        request_memory_ms: Millis(random.random_range(50..5_000)),
        requests_remembered_max: random.random_range(0..=100),
        over_time: limits_over_time(random),
    };
    let general = |opens_at: u64, closes_at: u64| SalePhase {
        audience: Audience::General,
        opens_at: Timestamp(opens_at),
        closes_at: Timestamp(closes_at),
        waitlist_open: true,
    };
    let phases = if random.random_bool(0.7) {
        vec![general(OPENS, u64::MAX)]
    } else {
        let presale = SalePhase {
            audience: Audience::Presale(vec![Grade("vip".into()), Grade("gold".into())]),
            waitlist_open: random.random_bool(0.5),
            ..general(OPENS + 100, OPENS + 3_000)
        };
        vec![presale, general(OPENS + 3_500, OPENS + random.random_range(4_000..20_000))]
    };
    let prices = layout.categories.iter().map(|_| random.random_range(0..5) * 777);
    let price_minor_by_category = prices.collect();
    let (refunds, deposit_ttl_ms) = (refund_policy(random), random.random_bool(0.8).then_some(Millis(300)));
    Settings {
        phases,
        limits,
        price_minor_by_category,
        ticket_types: ticket_types(random, layout),
        seat_prices: seat_prices(random, layout),
        booking_fee_minor: [0, 0, 20][random.random_range(0..3)],
        currency: "KRW".into(),
        refunds,
        returns: return_policy(random),
        deposit_ttl_ms,
        extension: None,
    }
}

pub(crate) fn settings_with_rules(random: &mut StdRng, layout: &Layout) -> Settings {
    let mut settings = settings(random, layout);
    add_ticket_rules(random, &mut settings);
    settings
}

fn add_ticket_rules(random: &mut StdRng, settings: &mut Settings) {
    for known in settings.ticket_types.clone() {
        let rules = TicketRules {
            box_office_only: random.random_bool(0.15),
            grades: random.random_bool(0.3).then(|| "vip".to_owned()).into_iter().collect(),
            waives_booking_fee: random.random_bool(0.3),
        };
        settings.add_ticket_rules(&known.name, rules);
    }
}

/// Some of the kinds of tickets that there are, each for some of the categories.
fn ticket_types(random: &mut StdRng, layout: &Layout) -> Vec<TicketType> {
    let mut types = Vec::new();
    for name in TICKET_TYPES {
        let prices = layout.categories.iter();
        let prices = prices.map(|_| random.random_bool(0.8).then(|| random.random_range(0..5) * 333));
        let ticket_type = TicketType { name: name.into(), price_minor_by_category: prices.collect() };
        if random.random_bool(0.5) {
            types.push(ticket_type);
        }
    }
    types
}

/// Mostly none.
fn seat_prices(random: &mut StdRng, layout: &Layout) -> Vec<(SeatIndex, SeatPrice)> {
    let mut prices = Vec::new();
    if random.random_bool(0.7) {
        return prices;
    }
    for seat in (0..layout.seats.len() as u32).map(SeatIndex) {
        match random.random_range(0..6) {
            0 => prices.push((seat, SeatPrice::Amount(random.random_range(0..5) * 222))),
            1 => {
                let category = random.random_range(0..layout.categories.len() as u16);
                prices.push((seat, SeatPrice::OfCategory(CategoryIndex(category))));
            }
            _ => {}
        }
    }
    prices
}

/// Mostly none, or little else would happen.
fn limits_over_time(random: &mut StdRng) -> LimitsOverTime {
    let pause = if random.random_bool(0.5) { 0 } else { random.random_range(1..300) };
    let mut limits = LimitsOverTime { hold_again_after_ms: Millis(pause), ..LimitsOverTime::NONE };
    match random.random_range(0..10) {
        0 => limits.unpaid_holds_per_day_max = random.random_range(1..30),
        1 => limits.unpaid_seat_time_ms_per_day_max = Millis(random.random_range(1..10_000)),
        2 => limits.commands_per_minute_max = random.random_range(1..60),
        3 => limits.requests_per_buyer_max = random.random_range(0..10),
        _ => {}
    }
    limits
}

fn refund_policy(random: &mut StdRng) -> RefundPolicy {
    RefundPolicy {
        buyers_may_refund: random.random_bool(0.9),
        closes_at: random.random_bool(0.2).then(|| Timestamp(OPENS + random.random_range(1_000..15_000))),
        fee: match random.random_range(0..4) {
            0 => RefundFee::BasisPoints(0),
            1 => RefundFee::BasisPoints(random.random_range(0..=10_000)),
            _ => RefundFee::PerSeatMinor(random.random_range(0..1_500)),
        },
        schedule: random.random_bool(0.5).then(|| refund_schedule(random)),
    }
}

/// Mostly none.
fn return_policy(random: &mut StdRng) -> ReturnPolicy {
    let (shortest, more) = (random.random_range(1..50), random.random_range(0..200));
    let (rests, is_drawn) = (random.random_bool(0.3), random.random_bool(0.3));
    let [rest_ms_min, rest_ms_max] =
        [shortest, shortest + more].map(|rest| Millis(if rests { rest } else { 0 }));
    ReturnPolicy { rest_ms_min, rest_ms_max, is_drawn }
}

/// The calendar day changes at some moment of the history.
fn refund_schedule(random: &mut StdRng) -> RefundSchedule {
    let seconds = 86_400 - (OPENS / 1_000) as i32 - random.random_range(0..30);
    let step = |_| RefundStep {
        days_after_payment_max: random.random_bool(0.5).then(|| random.random_range(0..2)),
        days_before_start_min: random.random_range(0..3),
        basis_points: random.random_bool(0.5).then(|| random.random_range(0..=10_000)),
        per_seat_minor: random.random_bool(0.5).then(|| random.random_range(0..1_500)),
        returns_booking_fee: random.random_bool(0.5),
    };
    let steps = (0..3).map(step).collect();
    RefundSchedule {
        starts_at: Timestamp(OPENS + random.random_range(0..3) * 86_400_000),
        steps,
        clock: LocalClock {
            time_zone: "Asia/Seoul".into(),
            offsets: vec![UtcOffset { since: Timestamp(0), seconds }],
        },
        close: None,
    }
}

pub(crate) fn buyers(random: &mut StdRng) -> Vec<BuyerId> {
    let count = random.random_range(2..=9);
    (0..count).map(|number| BuyerId(format!("buyer-{number}").into())).collect()
}

/// Other terms, and now and then other phases. What is remembered of buyers and requests is not for organisers to change.
fn terms(random: &mut StdRng, model: &Model) -> Terms {
    let (old, other) = (&model.settings, settings(random, &model.layout));
    let Limits { request_memory_ms, requests_remembered_max, over_time, .. } = old.limits;
    let limits = Limits { request_memory_ms, requests_remembered_max, over_time, ..other.limits };
    let has_end = old.phases.iter().all(|phase| phase.closes_at.0 < u64::MAX);
    let phases =
        if random.random_bool(if has_end { 0.3 } else { 0.1 }) { other.phases } else { old.phases.clone() };
    let mut settings = Settings { phases, limits, returns: old.returns, ..other };
    add_ticket_rules(random, &mut settings);
    if random.random_bool(0.8) {
        settings.extension.get_or_insert_default().exchanges_max = random.random_range(1..=3);
    }
    if random.random_bool(0.15) {
        super::model_admissions::add_rooms(random, &mut settings);
    }
    let revision = model.revision + u64::from(random.random_bool(0.95));
    let start_time = random.random_bool(0.3).then(|| Timestamp(OPENS + random.random_range(1_000..15_000)));
    Terms { revision, display_name: "Carmen".into(), start_time, settings }
}

/// A command that is likely, but not certain, to be accepted.
pub(crate) fn action(random: &mut StdRng, model: &Model, buyers: &[BuyerId]) -> Action {
    // Pauses are short, or little else would happen.
    if random.random_bool(if model.pause.is_some() { 0.1 } else { 0.001 }) {
        return Action::ResumeSale;
    }
    if random.random_bool(0.005) {
        let reason = ["", "a lamp has fallen"][random.random_range(0..2)].into();
        return Action::PauseSale { reason, holds_wait: random.random_bool(0.5) };
    }
    // Mostly when somebody has held something, or there would be no history.
    if random.random_bool(if model.holds_accepted > 0 { 0.001 } else { 0.002 }) {
        return Action::DeletePerformance;
    }
    // More often once an offer was withheld, so that sales reopen.
    let is_withheld = |(seat, buyer): &(SeatIndex, BuyerId)| {
        model.seats[seat.as_usize()] == Seat::Free && model.room(buyer, 1).is_ok()
    };
    if random.random_bool(0.005) || (random.random_bool(0.05) && model.queue.iter().any(is_withheld)) {
        return Action::ChangeTerms { terms: Box::new(terms(random, model)), assumes_no_buyers: false };
    }
    if random.random_bool(if model.settings.has_waiting_room() { 0.1 } else { 0.001 }) {
        return super::model_admissions::admit(random, buyers);
    }
    let buyer = buyers.choose(random).expect("there are buyers").clone();
    if random.random_bool(0.04) {
        return super::generate_box_office::action(random, model, buyer);
    }
    let grade = match random.random_range(0..4) {
        0 => Some(Grade("vip".into())),
        1 => Some(Grade("silver".into())),
        _ => None,
    };
    match random.random_range(0..110) {
        0..16 => {
            let count = random.random_range(1..=3);
            Action::Hold { buyer, grade, seats: some_seats(random, model, |seat| seat == Seat::Free, count) }
        }
        16..23 => Action::HoldBestAvailable {
            buyer,
            grade,
            count: random.random_range(0..=4),
            category: random.random_bool(0.3).then(|| CategoryIndex(random.random_range(0..4))),
            zone: random.random_bool(0.3).then(|| ZoneIndex(random.random_range(0..4))),
        },
        23..29 => {
            let (buyer, hold) = some_hold(random, model, buyer);
            Action::ExtendHold { buyer, hold }
        }
        29..35 => {
            let (buyer, hold) = some_hold(random, model, buyer);
            Action::ReleaseHold { buyer, hold }
        }
        35..42 => Action::ExpireHold { hold: some_hold(random, model, buyer).1 },
        42 => Action::RenewOffer { hold: some_hold(random, model, buyer).1 },
        43..53 => {
            let (buyer, hold) = some_hold(random, model, buyer);
            let held = model.holds.iter().find(|other| other.id == hold);
            let wrong = i64::from(random.random_bool(0.05));
            let tickets = tickets(random, held);
            let coupon = random.random_bool(0.4).then(|| coupon(random, model, held, &tickets));
            let price_minor = held.map_or(0, |hold| {
                let fees = model.booking_fees(&hold.terms, &hold.seats, &tickets, coupon.as_ref());
                model.price(&hold.terms, &hold.seats, &tickets) + fees.iter().sum::<i64>()
            });
            let tickets = Box::new(TicketChoice { tickets, grade, code_reservation: None });
            let discount_minor = coupon.as_ref().map_or(0, |coupon| coupon.applied.discount_minor);
            let amount_minor = price_minor.saturating_sub(discount_minor) + wrong;
            let (payment_key, coupon) = ("key".into(), coupon.map(Box::new));
            if random.random_bool(0.3) {
                let settle_within = Millis(random.random_range(0..400));
                return Action::BeginOutsidePayment {
                    buyer,
                    hold,
                    tickets,
                    amount_minor,
                    payment_key,
                    coupon,
                    reference: None,
                    settle_within,
                };
            }
            Action::BeginPayment {
                buyer,
                hold,
                tickets,
                amount_minor,
                payment_key,
                coupon,
                reference: None,
                route: None,
            }
        }
        53..57 => Action::ConfirmPayment {
            order: some_order(random, model, OrderStateName::Paying),
            receipt: receipt(random),
        },
        57..61 => {
            let order = some_order(random, model, OrderStateName::Paying);
            Action::DeclinePayment { order, reason: format!("reason {}", order.0 % 3).into() }
        }
        61..66 => refund(random, model, buyer),
        66..70 => Action::CompleteRefund { refund: some_refund(random, model) },
        70..72 => Action::FailRefund { refund: some_refund(random, model), reason: "closed account".into() },
        72..88 => {
            let taken = |seat| matches!(seat, Seat::Hold(_) | Seat::Order(_));
            let seat = some_seats(random, model, taken, 1).first().copied().unwrap_or(SeatIndex(0));
            Action::JoinWaitlist { buyer, grade, seat }
        }
        88..92 => match model.queue.choose(random) {
            Some((seat, waiter)) if random.random_bool(0.9) => {
                Action::LeaveWaitlist { buyer: waiter.clone(), seat: *seat }
            }
            _ => Action::LeaveWaitlist { buyer, seat: SeatIndex(random.random_range(0..20)) },
        },
        92..95 => {
            let count = random.random_range(1..=3);
            Action::Block { seats: some_seats(random, model, |seat| seat == Seat::Free, count) }
        }
        100..102 => {
            let (order, left) =
                (some_order(random, model, OrderStateName::Paying), random.random_range(0..600));
            let latest = model.orders.iter().map(|order| order.began_at.0).max().unwrap_or(OPENS);
            Action::AwaitDeposit { order, deadline: Timestamp(latest + left) }
        }
        98..100 | 102..106 => {
            let order = some_order(random, model, OrderStateName::Declined);
            let latest = model.orders.iter().map(|order| order.began_at.0).max().unwrap_or(OPENS);
            let starts_at =
                random.random_bool(0.5).then(|| Timestamp(latest + random.random_range(0..2_000)));
            Action::CaptureLate {
                order,
                has_coupon: random.random_bool(0.7),
                starts_at,
                receipt: receipt(random),
            }
        }
        106 => {
            let order = some_order(random, model, OrderStateName::Paid);
            Action::RevertDeposit { order, note: "recalled".into() }
        }
        108 | 109 => {
            let order = some_order(random, model, OrderStateName::Paying);
            let owner = model.order_of(order).map_or(buyer.clone(), |order| order.buyer.clone());
            let buyer = [None, Some(owner), Some(buyer)].choose(random).cloned().flatten();
            Action::CancelDeposit { buyer, order, note: "changed my mind".into() }
        }
        // Late, or the rest of the history says little.
        107 if model.sequence > 250 && random.random_bool(0.85) => Action::CancelPerformance,
        _ => {
            let count = random.random_range(1..=3);
            Action::Unblock { seats: some_seats(random, model, |seat| seat == Seat::Blocked, count) }
        }
    }
}

/// A refund of some seats of an order, mostly wished by who bought it.
fn refund(random: &mut StdRng, model: &Model, buyer: BuyerId) -> Action {
    let waits = (1..).map(OrderId).take(model.orders.len());
    let waits: Vec<_> = waits.filter(|order| model.refund_without_asker(*order).is_some()).collect();
    let waiting = waits.choose(random).copied().filter(|_| random.random_bool(0.8));
    let order = waiting.unwrap_or_else(|| some_order(random, model, OrderStateName::Paid));
    let known = model.orders.get((order.0 as usize).wrapping_sub(1));
    let owner = known.filter(|_| random.random_bool(0.8)).map(|order| order.buyer.clone());
    let left = known.map_or(&[][..], |order| &order.seats_left);
    let mut seats: Seats = left.iter().copied().filter(|_| random.random_bool(0.6)).collect();
    if random.random_bool(0.1) {
        seats.extend(some_seats(random, model, |seat| matches!(seat, Seat::Order(_)), 1));
    }
    let by = match owner.or(random.random_bool(0.3).then_some(buyer)) {
        Some(buyer) => RefundBy::Buyer(buyer),
        None if random.random_bool(0.3) => RefundBy::Cancellation,
        None => {
            let fee_minor = [0, 0, 100, -1][random.random_range(0..4)];
            match random.random_range(0..10) {
                0..2 => RefundBy::Outside { fee_minor },
                2..4 => RefundBy::AtProvider { fee_minor },
                _ => RefundBy::Admin { fee_minor },
            }
        }
    };
    if waiting.is_some() && random.random_bool(0.9) {
        seats.clear();
    }
    let note = ["", "ill"][random.random_range(0..2)].into();
    Action::BeginRefund { by, order, seats, note, to_account: random.random_bool(0.7), confirmed_minor: None }
}

/// What a provider may say of a payment.
fn receipt(random: &mut StdRng) -> Receipt {
    let text = |text: &'static str| text.into();
    Receipt { merchant_account: text(["", "shop"][random.random_range(0..2)]), url: text("https://receipt") }
}

/// Tickets for some seats of a hold; now and then of a kind that is not sold, or for a seat of somebody else.
fn tickets(random: &mut StdRng, hold: Option<&Hold>) -> Box<[Ticket]> {
    let Some(hold) = hold.filter(|_| random.random_bool(0.3)) else { return Box::default() };
    let mut known: Vec<&str> = hold.terms.ticket_types.iter().map(|known| &*known.name).collect();
    known.push("");
    let mut tickets = Vec::new();
    for &seat in &hold.seats {
        let names: &[&str] = if random.random_bool(0.95) { &known } else { &TICKET_TYPES };
        let ticket_type = names.choose(random).copied().unwrap_or_default().into();
        if random.random_bool(0.8) {
            tickets.push(Ticket { seat, ticket_type });
        }
    }
    if random.random_bool(0.02) {
        let seat = SeatIndex(random.random_range(0..8));
        tickets.push(Ticket { seat, ticket_type: "".into() });
    }
    tickets.into()
}

/// A coupon that is worth some or all of the price; now and then something that no coupon can be worth.
fn coupon(random: &mut StdRng, model: &Model, hold: Option<&Hold>, tickets: &[Ticket]) -> ReservedCoupon {
    let all = (0..model.layout.categories.len() as u16).map(CategoryIndex);
    let categories: Box<[CategoryIndex]> = all.filter(|_| random.random_bool(0.7)).collect();
    let waives_booking_fee = random.random_bool(0.4);
    let applied = CouponUse { coupon: Box::default(), discount_minor: 0 };
    let terms = ReservedCoupon {
        applied,
        categories,
        seats_max: random.random_range(0..3),
        waives_booking_fee,
        spend_min_minor: 1,
    };
    let price_minor = hold.map_or(0, |hold| {
        model.price(&hold.terms, &model.discounted_seats(&hold.terms, &hold.seats, tickets, &terms), tickets)
    });
    let discount_minor = match random.random_range(0..20) {
        0 => -1,
        1 => price_minor + 1,
        2..4 => price_minor,
        _ => random.random_range(0..=price_minor),
    };
    let applied = CouponUse { coupon: format!("coupon-{discount_minor}").into(), discount_minor };
    ReservedCoupon { applied, ..terms }
}

/// Mostly seats that are wanted; sometimes any, twice the same, or one that is not there.
pub(crate) fn some_seats(
    random: &mut StdRng,
    model: &Model,
    wanted: impl Fn(Seat) -> bool,
    count: usize,
) -> Seats {
    let all: Vec<_> = (0..model.seats.len() as u32).map(SeatIndex).collect();
    let fitting: Vec<_> = all.iter().copied().filter(|seat| wanted(model.seats[seat.as_usize()])).collect();
    if random.random_bool(0.02) {
        return (0..count).map(|_| SeatIndex(random.random_range(0..=all.len() as u32))).collect();
    }
    let source = if fitting.is_empty() || random.random_bool(0.1) { &all } else { &fitting };
    source.sample(random, count).copied().collect()
}

/// Mostly a hold that lives, and its owner; `stranger` otherwise.
pub(crate) fn some_hold(random: &mut StdRng, model: &Model, stranger: BuyerId) -> (BuyerId, HoldId) {
    match model.holds.choose(random) {
        Some(hold) if random.random_bool(0.95) => (hold.buyer.clone(), hold.id),
        Some(hold) if random.random_bool(0.5) => (stranger, hold.id),
        _ => (stranger, HoldId(random.random_range(0..=model.holds_accepted + 1))),
    }
}

/// Mostly an order in this state.
pub(crate) fn some_order(random: &mut StdRng, model: &Model, state: OrderStateName) -> OrderId {
    let orders: Vec<u64> =
        (1..).zip(&model.orders).filter(|(_, order)| order.state == state).map(|(id, _)| id).collect();
    match orders.choose(random) {
        Some(&order) if random.random_bool(0.95) => OrderId(order),
        _ => OrderId(random.random_range(0..=model.orders.len() as u64 + 1)),
    }
}

/// Mostly a refund that is pending.
fn some_refund(random: &mut StdRng, model: &Model) -> RefundId {
    let is_pending = |refund: &super::model::Refund| refund.state == RefundState::Pending;
    let pending: Vec<u64> =
        (1..).zip(&model.refunds).filter(|(_, refund)| is_pending(refund)).map(|(id, _)| id).collect();
    match pending.choose(random) {
        Some(&refund) if random.random_bool(0.95) => RefundId(refund),
        _ => RefundId(random.random_range(0..=model.refunds.len() as u64 + 1)),
    }
}
