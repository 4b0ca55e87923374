//! Each fact in a message was true when the message was written, and without faults no message is sent twice.

use std::collections::BTreeSet;

use earlybird_proto::v1;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::refund::State as RefundState;

use super::allowances::{Allowances, LEASE_MS};
use super::journal::SaleJournal;
use super::records::Records;
use crate::letter::{Receipt, ReceiptLine, SentLetter};
use crate::model::orders::Purchase;
use crate::model::terms::sum_charge;
use crate::model::{SaleModel, last_segment, to_time};

/// Whether a fact of a letter to this buyer is true in a state.
type Fact = fn(&SentLetter, &str, &SaleModel) -> bool;

/// A node reads these one after another, so each may be of another state.
const FACTS: [(&str, Fact); 4] = [
    ("performance", fits_performance),
    ("receipt", fits_receipt),
    ("tickets", fits_tickets),
    ("occasion", fits_occasion),
];

pub(super) fn check_letters(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let (sale, mut ids, mut violations) = (records.sale(), BTreeSet::new(), Vec::new());
    for letter in records.letters.iter().filter(|_| !sale.may_lose_commits) {
        if !ids.insert(&letter.id) && allowances.faults.is_empty() && !sale.profile.has_faults {
            violations.push(format!("mail: a message is sent twice without a fault: {letter:?}"));
        }
        let buyer = letter.to.split('@').next().unwrap_or_default();
        let journal =
            records.journals.iter().find(|journal| last_segment(&journal.name) == letter.performance);
        let Some(journal) = journal.filter(|_| !records.outside.is_erased(buyer)) else { continue };
        let stale_ms = if sale.profile.has_faults { LEASE_MS } else { 0 };
        let earliest = letter.written_at - 2 * allowances.find_error_at(letter.written_at) - stale_ms;
        for (name, is_true) in FACTS {
            if !list_states_since(journal, earliest).any(|state| is_true(letter, buyer, state)) {
                violations.push(format!("mail: a message is wrong about its {name}: {letter:?}"));
            }
        }
    }
    violations
}

fn list_states_since(journal: &SaleJournal, earliest: u64) -> impl Iterator<Item = &SaleModel> {
    let first = journal.entries().iter().take_while(|entry| entry.at.0 < earliest).count();
    (first..=journal.len()).map(|sequence| journal.state(sequence))
}

fn fits_performance(letter: &SentLetter, _: &str, state: &SaleModel) -> bool {
    let terms = &state.terms.wire;
    let survives_cancellation =
        matches!(letter.kind(), Kind::Cancelled | Kind::Refund | Kind::RefundOwed | Kind::TransferVoid);
    letter.title == terms.display_name
        && letter.start == to_time(terms.start_time)
        && (state.cancelled_at.is_none() || survives_cancellation)
}

/// The orders that the letter may be about.
fn list_orders<'s>(
    letter: &'s SentLetter,
    buyer: &'s str,
    state: &'s SaleModel,
) -> impl Iterator<Item = &'s Purchase> {
    let is_meant = move |order: &&Purchase| {
        if letter.order.is_empty() {
            order.wire.buyer_id != buyer
        } else {
            order.wire.name == letter.order && order.wire.buyer_id == buyer
        }
    };
    state.orders.values().map(|order| &**order).filter(is_meant)
}

fn fits_receipt(letter: &SentLetter, buyer: &str, state: &SaleModel) -> bool {
    letter.receipt.as_ref().is_none_or(|told| {
        list_orders(letter, buyer, state).any(|order| {
            let receipt = write_receipt(&order.wire, state);
            *told == if order.wire.buyer_id == buyer { receipt } else { hide_prices(receipt) }
        })
    })
}

/// For the recipient of a transfer.
fn hide_prices(receipt: Receipt) -> Receipt {
    let lines = receipt.lines.into_iter().map(|line| ReceiptLine { price_minor: 0, paid_minor: 0, ..line });
    Receipt { lines: lines.collect(), ..Receipt::default() }
}

fn write_receipt(order: &v1::Order, state: &SaleModel) -> Receipt {
    let is_refunded = |seat| {
        order
            .refunds
            .iter()
            .any(|refund| refund.state() != RefundState::Failed && refund.seats.contains(&seat))
    };
    let lines = order.charges.iter().map(|charge| ReceiptLine {
        seat: state.hall.label(charge.seat),
        price_minor: charge.price_minor,
        paid_minor: sum_charge(charge),
        is_refunded: is_refunded(charge.seat),
    });
    Receipt {
        lines: lines.collect(),
        booking_fees_minor: order.charges.iter().map(|charge| charge.fee_minor).sum(),
        discount_minor: order.discount_minor,
        total_minor: order.amount_minor,
        refunded_minor: order.refunded_minor,
        paid_at: to_time(order.pay_time),
        taxes_minor: order.taxes.iter().map(|tax| (tax.rate.clone(), tax.tax_minor)).collect(),
    }
}

/// A letter with tickets has all valid ones that its reader holds of the order, and no other.
fn fits_tickets(letter: &SentLetter, buyer: &str, state: &SaleModel) -> bool {
    let has_same_tickets = |order: &Purchase| {
        let is_valid = |seat: &u32| {
            state
                .find_ticket(*seat)
                .is_some_and(|(number, _)| state.orders[&number].wire.name == order.wire.name)
        };
        let held =
            order.wire.seats.iter().copied().filter(|seat| is_valid(seat) && order.holder_of(*seat) == buyer);
        is_same_seats(&letter.tickets, held, state)
    };
    letter.tickets.is_empty() || list_orders(letter, buyer, state).any(has_same_tickets)
}

fn is_same_seats(labels: &[String], seats: impl IntoIterator<Item = u32>, state: &SaleModel) -> bool {
    seats.into_iter().map(|seat| state.hall.label(seat)).collect::<BTreeSet<_>>()
        == labels.iter().cloned().collect()
}

fn fits_occasion(letter: &SentLetter, buyer: &str, state: &SaleModel) -> bool {
    let mut orders = list_orders(letter, buyer, state);
    let has_seats = |seats: &[u32]| is_same_seats(&letter.seats, seats.iter().copied(), state);
    match letter.kind() {
        Kind::Confirmation => {
            orders.any(|order| order.wire.pay_time.is_some() && order.wire.state() != State::Refunded)
        }
        Kind::Deposit => orders.any(|order| {
            order.wire.state() == State::AwaitingDeposit
                && letter.deadline <= to_time(order.wire.deposit_deadline)
        }),
        Kind::DepositExpired => {
            orders.any(|order| order.wire.state() == State::Declined && order.wire.deposit_deadline.is_some())
        }
        Kind::Offer | Kind::Reservation => state.holds.values().any(|hold| {
            hold.buyer == buyer
                && hold.order.is_none()
                && has_seats(&hold.seats)
                // A pause moves the deadline.
&& (letter.deadline == Some(hold.deadline) || state.pause.is_some() && letter.deadline > Some(hold.deadline))
        }),
        Kind::Refund => orders.flat_map(|order| &order.wire.refunds).any(|refund| {
            refund.state() == RefundState::Completed
                && has_seats(&refund.seats)
                && letter.refund_minor == Some((refund.amount_minor, refund.fee_minor))
        }),
        Kind::Listed => orders.any(|order| {
            let is_named =
                |line: &&v1::ResaleSeat| !line.resold && letter.seats.contains(&state.hall.label(line.seat));
            let lines = || order.wire.resales.iter().filter(is_named);
            lines().count() == letter.seats.len()
                && lines().map(|line| line.payout_minor).sum::<i64>() == letter.amount_minor
                && letter.deadline == Some(state.find_resale_close())
        }),
        Kind::Cancelled => state.cancelled_at.is_some(),
        _ => true,
    }
}
