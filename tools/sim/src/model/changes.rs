//! The change that the feed must report for an event, from `changes.proto`.

use earlybird_engine::{Entry, Event, Listing};
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::recorded_scan::Conflict;
use earlybird_proto::v1::scan::Direction;
use earlybird_proto::{names, v1};

use super::door::name_scan;
use super::{SaleModel, to_numbers, wire_span, wire_time};
use crate::methods::message;

/// A change with the subjects whose histories must list it.
pub(crate) struct ExpectedChange {
    pub wire: v1::Change,
    pub sequence: usize,
    pub seats: Vec<u32>,
    pub buyer: String,
}

/// `before` and `after` are the states around the entry. None for an event that the feed leaves out.
pub(crate) fn expect_change(
    before: &SaleModel,
    after: &SaleModel,
    entry: &Entry,
    part: usize,
) -> Option<ExpectedChange> {
    let (at, event, name) = (entry.at.0, &entry.events[part], after.name());
    let mut wire = describe_event(before, after, at, event)?;
    wire.id = format!("{name}/changes/{}-{part}-{at}", entry.sequence);
    (wire.change_time, wire.performance) = (wire_time(at), name.to_owned());

    let hold =
        [after, before].into_iter().find_map(|model| model.holds.get(&super::parse_number(&wire.hold)));
    let order = after.orders.get(&super::parse_number(&wire.order));
    let owner = hold.map(|hold| &hold.buyer).or(order.map(|order| &order.wire.buyer_id));
    let is_of_recipient = matches!(wire.r#type(), Type::Transferred | Type::TransferReturned);
    let buyer = owner.filter(|_| !is_of_recipient).unwrap_or(&wire.buyer_id).clone();
    if wire.r#type() == Type::TicketReissued && part > 0 {
        wire.reason = "TRANSFER".into();
    }
    let seats =
        [wire.seats.clone(), wire.old_seats.clone(), hold.map(|hold| hold.seats.clone()).unwrap_or_default()]
            .concat();
    Some(ExpectedChange { wire, sequence: entry.sequence.0 as usize, seats, buyer })
}

fn describe_event(before: &SaleModel, after: &SaleModel, at: u64, event: &Event) -> Option<v1::Change> {
    let (name, waited_ms) = (after.name(), at - before.hold_time(at));
    let label = |seats: &[u32]| seats.iter().map(|seat| after.hall.label(*seat)).collect();
    let wire_of = |number: u64| after.orders.get(&number).map(|order| &order.wire);
    macro_rules! change {
        ($kind:ident $(, $($fields:tt)*)?) => {
            message!(Change { r#type: Type::$kind.into(), $($($fields)*)? })
        };
    }
    let of_tickets = |kind: Type, number: u64, seats: &[u32]| {
        let v1::Order { name: order, buyer_id, currency_code, .. } = wire_of(number)?.clone();
        Some(message!(Change {
            r#type: kind.into(),
            order,
            buyer_id,
            currency_code,
            seat_labels: label(seats),
            seats: seats.to_vec()
        }))
    };
    let of_listing = |kind, listing: &Listing| {
        Some(v1::Change {
            amount_minor: listing.payouts_minor.iter().sum(),
            ..of_tickets(kind, listing.order, &listing.seats)?
        })
    };
    Some(match event {
        Event::Listed(listing) => of_listing(Type::Listed, listing)?,
        Event::ListingEnded(listing) => of_listing(Type::ListingEnded, listing)?,
        Event::Resold(listing) => of_listing(Type::Resold, listing)?,
        Event::TransferOffered(link) => v1::Change {
            expire_time: wire_time(link.deadline_ms),
            ..of_tickets(Type::TransferOffered, link.order, &link.seats)?
        },
        Event::TransferCancelled(link) => of_tickets(Type::TransferCancelled, link.order, &link.seats)?,
        Event::TransferAccepted { buyer, transfer } => v1::Change {
            buyer_id: buyer.0.to_string(),
            ..of_tickets(Type::Transferred, transfer.order, &transfer.seats)?
        },
        Event::TransferReturned { buyer, transfer } => v1::Change {
            buyer_id: buyer.0.to_string(),
            reason: if transfer.is_void { "VOID" } else { "" }.into(),
            ..of_tickets(Type::TransferReturned, transfer.order, &transfer.seats)?
        },
        Event::GroupJoined { buyer, wish } => {
            change!(Waiting, buyer_id: buyer.0.to_string(), category: wish.category_name.clone(), count: wish.count)
        }
        Event::GroupLeft { buyer, wish } => {
            change!(Left, buyer_id: buyer.0.to_string(), category: wish.category_name.clone(), count: wish.count)
        }
        Event::GroupOffered { buyer, offer } => {
            let (hold, expire_time) =
                (names::of_hold(name, offer.hold), wire_time(offer.deadline_ms + waited_ms));
            change!(Offered, hold, buyer_id: buyer.0.to_string(), seats: offer.seats.clone(), count: offer.seats.len() as u32, expire_time)
        }
        Event::Held { hold, buyer, seats, deadline, .. } => {
            let allotment = after.holds.get(&hold.0).map(|hold| hold.allotment.clone());
            let is_live = allotment.is_some();
            let sold = || {
                after
                    .orders
                    .values()
                    .find(|order| order.hold == hold.0)?
                    .wire
                    .charges
                    .first()
                    .map(|charge| charge.allotment.clone())
            };
            let (allotment, hold) = (allotment.or_else(sold).unwrap_or_default(), names::of_hold(name, hold));
            let expire_time = wire_time(deadline.0 + if is_live { waited_ms } else { 0 });
            change!(Held, hold, buyer_id: buyer.0.to_string(), seats: to_numbers(seats), expire_time, allotment)
        }
        Event::Offered { hold, buyer, seat, deadline, draw } => {
            let (expire_time, waited_for) =
                (wire_time(deadline.0 + waited_ms), draw.map(|draw| draw.waited_for.0));
            change!(Offered, hold: names::of_hold(name, hold), buyer_id: buyer.0.to_string(), seats: vec![seat.0], expire_time, waited_for)
        }
        Event::Extended { hold, deadline } => {
            let waited_ms = at - after.hold_time(at);
            change!(Extended, hold: names::of_hold(name, hold), expire_time: wire_time(deadline.0 + waited_ms))
        }
        Event::Released { hold } => change!(Released, hold: names::of_hold(name, hold)),
        Event::Expired { hold } => change!(Lapsed, hold: names::of_hold(name, hold)),
        Event::Rested { hold, seats, .. } => {
            change!(Resting, hold: names::of_hold(name, hold), seats: to_numbers(seats))
        }
        Event::RestEnded { hold } => change!(Freed, hold: names::of_hold(name, hold)),
        Event::PaymentBegun { order, .. } => {
            let v1::Order { name: order, hold, amount_minor, charges, channel, .. } =
                wire_of(order.0)?.clone();
            let describe = |charge: v1::SeatCharge| {
                let v1::SeatCharge { ticket_type, price_minor, fee_minor, discount_minor, .. } = charge;
                v1::change::Charge { ticket_type, price_minor, fee_minor, discount_minor }
            };
            change!(Paying, order, hold, amount_minor, charges: charges.into_iter().map(describe).collect(), channel)
        }
        Event::DepositAwaited { order, deadline } => {
            change!(AwaitingDeposit, order: names::of_order(name, order), expire_time: wire_time(deadline.0))
        }
        Event::DepositCancelled { order, note } => {
            change!(CancellingDeposit, order: names::of_order(name, order), reason: note.to_string())
        }
        Event::PaymentConfirmed { order, .. } | Event::LateSold { order, .. } => {
            let v1::Order { name: order, buyer_id, seats, amount_minor, currency_code, taxes, .. } =
                wire_of(order.0)?.clone();
            change!(Paid, order, buyer_id, seat_labels: label(&seats), seats, amount_minor, currency_code, taxes)
        }
        Event::PaymentDeclined { order, reason, freed } => {
            change!(Declined, order: names::of_order(name, order), reason: reason.to_string(), hold_over: *freed)
        }
        Event::RefundBegun { refund, order, seats, amount_minor, note, .. } => {
            let (order, reason) = (names::of_order(name, order), note.to_string());
            change!(Refunding, order, refund: refund.0, seats: to_numbers(seats), amount_minor: *amount_minor, reason)
        }
        Event::RefundAccountGiven { refund, order } => {
            change!(RefundAccountGiven, order: names::of_order(name, order), refund: refund.0)
        }
        Event::Refunded { refund, order } => {
            let v1::Order { name: order, buyer_id, currency_code, refunds, .. } = wire_of(order.0)?.clone();
            let v1::Refund { seats, amount_minor, number, taxes, .. } =
                refunds.into_iter().find(|own| own.number == refund.0)?;
            change!(Refunded, order, refund: number, buyer_id, seat_labels: label(&seats), seats, amount_minor, currency_code, taxes)
        }
        Event::RefundFailed { refund, order, reason } => {
            change!(RefundFailed, order: names::of_order(name, order), refund: refund.0, reason: reason.to_string())
        }
        Event::SeatsExchanged { order, old_seats, new_seats, .. } => {
            let (seats, v1::Order { buyer_id, currency_code, .. }) =
                (to_numbers(new_seats), wire_of(order.0)?.clone());
            change!(Exchanged, order: names::of_order(name, order), buyer_id, seat_labels: label(&seats), seats, old_seats: to_numbers(old_seats), currency_code)
        }
        Event::ChannelCorrected(correction) => {
            let (order, reason) = (names::of_order(name, correction.order), correction.note.clone());
            change!(ChannelCorrected, order, channel: correction.channel, reason)
        }
        Event::WaitlistJoined { seat, buyer } => {
            change!(Waiting, buyer_id: buyer.0.to_string(), seats: vec![seat.0])
        }
        Event::WaitlistLeft { seat, buyer } => {
            change!(Left, buyer_id: buyer.0.to_string(), seats: vec![seat.0])
        }
        Event::Blocked { seats } => change!(Blocked, seats: to_numbers(seats)),
        Event::Unblocked { seats } => change!(Unblocked, seats: to_numbers(seats)),
        Event::PerformanceCancelled => change!(Cancelled),
        Event::SalePaused { reason, holds_wait } => {
            change!(Paused, reason: reason.to_string(), holds_wait: *holds_wait)
        }
        Event::SaleResumed => change!(Resumed, hold_shift: wire_span(waited_ms).filter(|_| waited_ms > 0)),
        Event::TermsChanged { .. } => change!(Updated),
        Event::Postponed(_) => {
            let former = after.terms.wire.former_starts.last()?.clone();
            let (former_start_time, start_time) = (before.terms.wire.start_time, after.terms.wire.start_time);
            change!(Postponed, former_start_time, start_time, expire_time: former.full_refund_close_time, reason: former.reason)
        }
        Event::PerformanceDeleted => change!(Deleted),
        Event::AllotmentReleased { id } => change!(AllotmentReleased, allotment: id.to_string()),
        Event::TicketReissued { order, seat, .. } => {
            let buyer_id = wire_of(order.0)?.buyer_id.clone();
            change!(TicketReissued, order: names::of_order(name, order), buyer_id, seats: vec![seat.0], seat_labels: label(&[seat.0]))
        }
        Event::Scanned { scan } | Event::ScanAmended { scan } | Event::ScanUndone { scan } => {
            let decided = after.find_scan(&name_scan(scan))?;
            let kind = match event {
                Event::ScanUndone { .. } => Type::CheckInUndone,
                _ if decided.wire.conflict() != Conflict::Unspecified => Type::ScanConflict,
                Event::ScanAmended { .. } => return None,
                _ if !decided.has_passed => Type::ScanRefused,
                _ if decided.wire.direction() == Direction::Exit => Type::CheckedOut,
                _ => Type::CheckedIn,
            };
            let (seats, order) = (
                Vec::from_iter(decided.wire.seat),
                scan.ticket.and_then(|ticket| wire_of(ticket.order.0)).cloned().unwrap_or_default(),
            );
            let scan = Some(decided.wire.clone());
            message!(Change {
                r#type: kind.into(),
                order: order.name,
                buyer_id: order.buyer_id,
                seat_labels: label(&seats),
                seats,
                scan
            })
        }
        _ => return None,
    })
}
