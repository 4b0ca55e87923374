//! Each payer has a ticket or money by the start, and each person who has lost or gained a ticket was told (I23, I24).

use std::collections::BTreeMap;

use earlybird_engine::Event;
use earlybird_proto::v1::mail_message::Kind;

use super::decision::{Checked, Decision, require};
use super::journal::SaleJournal;
use super::records::Records;
use crate::letter::SentLetter;
use crate::mail_server::address_of;
use crate::methods::Request;
use crate::model::door::OrderLine;
use crate::model::{Claim, SaleModel, last_segment, to_time};

/// A refund that fails sooner has cost nobody a ticket, and needs no message.
const QUICK_REFUND_MS: u64 = 3_000;
/// The store's clock can step back by less than this.
const CLOCK_ERROR_MS: u64 = 3_000;

#[derive(Clone, Copy, Debug, PartialEq)]
enum TicketStatus {
    Valid { seat: u32, issued_at: u64 },
    Listed,
    Ended,
    Cancelled,
}

/// The last change of a person's ticket.
#[derive(Clone, Copy)]
struct TicketNews {
    status: TicketStatus,
    seat: u32,
    at: u64,
}

/// After an entry, no listed seat is sold or can stay away beyond the close of resale, and no long hold outlasts the start.
pub(super) fn check_cutoffs(&Decision { after, at, .. }: &Decision<'_>) -> Checked {
    if after.cancelled_at.is_some() {
        return Ok(());
    }
    for seat in after.sellers.keys() {
        require!(
            !matches!(after.claims.get(seat), Some(Claim::Order(_))),
            "I23: the seller of seat {seat} gets nothing"
        );
    }
    for (number, hold) in after.holds.iter().filter(|(_, hold)| !hold.buyer.is_empty()) {
        let cutoff = after.find_cutoff(&hold.seats, hold.is_long.then_some(hold.created_at)).max(at);
        let settles_by = hold.order.and_then(|order| to_time(after.orders[&order].wire.settle_deadline));
        require!(
            hold.deadline.max(settles_by.unwrap_or(0)) <= cutoff,
            "payers: hold {number} keeps its seats beyond the start or the close of resale, {cutoff}"
        );
    }
    Ok(())
}

/// A step of a transfer or a listing was asked for, or was due. `state` has the entry's earlier events.
pub(super) fn check_handover(decision: &Decision<'_>, state: &SaleModel, event: &Event) -> Checked {
    let request = decision.call.map(|call| &*call.request);
    let is_same =
        |one: &[u32], other: &[u32]| one.len() == other.len() && one.iter().all(|seat| other.contains(seat));
    let is_right = match (event, request) {
        (Event::Listed(listing), Some(Request::ListForResale(sent))) => {
            let payout_minor: i64 = listing.payouts_minor.iter().sum();
            is_same(&listing.seats, &sent.seats)
                && sent.payout_minor.is_none_or(|confirmed| confirmed == payout_minor)
        }
        (Event::TransferOffered(link), Some(Request::TransferTicket(sent))) => {
            link.seats == sent.seats
                && link.deadline_ms == state.find_transfer_close().min(decision.at + 72 * 3_600_000)
        }
        (Event::TransferReturned { transfer, .. }, None) => {
            let seats_left = &state.orders[&transfer.order].wire.seats_left;
            state.cancelled_at.is_some() || transfer.seats.iter().all(|seat| !seats_left.contains(seat))
        }
        (Event::TransferAccepted { transfer, .. }, Some(Request::AcceptTransfer(_)))
        | (Event::TransferReturned { transfer, .. }, Some(Request::ReturnTicket(_))) => transfer
            .seats
            .iter()
            .all(|seat| state.find_last_issue(*seat) < decision.after.find_last_issue(*seat)),
        _ => false,
    };
    require!(is_right, "I24: the step is not the one that was asked for, or an old code stays valid");
    Ok(())
}

/// The lines whose payer has neither a ticket nor a recorded claim to money, and the void tickets that a recipient still has.
pub(super) fn find_unserved(state: &SaleModel, now: u64) -> Vec<String> {
    let mut found = Vec::new();
    for (&number, order) in &state.orders {
        let (name, is_on) = (&order.wire.name, state.cancelled_at.is_none());
        for line in &order.wire.resales {
            let is_recorded = order.wire.refunds.iter().any(|refund| refund.seats.contains(&line.seat));
            let has_entered =
                order.find_line(line.seat).is_some_and(|index| state.has_entered((number, index)));
            let is_over = state.find_resale_close() <= now || has_entered && state.is_free(line.seat);
            let is_unserved =
                if line.resold { !is_recorded && order.takes_refund() } else { is_on && is_over };
            if is_unserved {
                found.push(format!("payers: {name} has neither ticket nor money for seat {}", line.seat));
            }
        }
        let void = order.recipients.keys().filter(|seat| !is_on || !order.wire.seats_left.contains(seat));
        found
            .extend(void.map(|seat| format!("I24: the void seat {seat} of {name} stays with its recipient")));
    }
    found
}

/// Messages can be merged or dropped while they wait, so only the last change of each ticket must be told.
pub(super) fn find_untold(records: &Records<'_>, journal: &SaleJournal) -> Vec<String> {
    // As for webhooks, an open stream of changes does not always notice a failover.
    if !records.sale().profile.has_mail || records.sale().may_lose_commits {
        return Vec::new();
    }
    let (last, mut untold) = (journal.last_state(), Vec::new());
    for ((buyer, (order, _)), news) in list_last_news(journal) {
        let is_due = records.sale().buyers.contains(&buyer)
            && !records.outside.is_erased(&buyer)
            && (last.cancelled_at.is_none() || news.status == TicketStatus::Cancelled);
        let is_telling = |letter: &SentLetter| {
            letter.to == address_of(&buyer)
                && letter.performance == last_segment(&journal.name)
                && letter.sent_at + CLOCK_ERROR_MS >= news.at
                && tells(letter, news.status, &last.hall.label(news.seat))
        };
        if is_due && !records.letters.iter().any(is_telling) {
            let TicketNews { status, seat, at } = news;
            untold.push(format!(
                "mail: {buyer} is not told that seat {seat} of order {order} in {} is {status:?} since {at}",
                journal.name
            ));
        }
    }
    untold
}

fn tells(letter: &SentLetter, status: TicketStatus, seat: &String) -> bool {
    match status {
        TicketStatus::Valid { .. } => letter.promises_tickets || letter.tickets.contains(seat),
        TicketStatus::Listed => letter.kind() == Kind::Listed && letter.seats.contains(seat),
        TicketStatus::Ended => match letter.kind() {
            Kind::Offer | Kind::Listed | Kind::Reservation => false,
            _ => letter.seats.contains(seat),
        },
        TicketStatus::Cancelled => {
            matches!(letter.kind(), Kind::Cancelled | Kind::TransferVoid | Kind::Refund)
        }
    }
}

fn list_last_news(journal: &SaleJournal) -> BTreeMap<(String, OrderLine), TicketNews> {
    let mut news: BTreeMap<(String, OrderLine), Vec<TicketNews>> = BTreeMap::new();
    for (sequence, entry) in (1..).zip(journal.entries()) {
        let (state, at) = (journal.state(sequence), entry.at.0);
        let mut present = list_tickets(state);
        let end = if state.cancelled_at.is_some() { TicketStatus::Cancelled } else { TicketStatus::Ended };
        for (key, (_, seat)) in list_tickets(journal.state(sequence - 1)) {
            present.entry(key).or_insert((end, seat));
        }
        for ((buyer, line), (status, seat)) in present {
            let history = news.entry((buyer.to_owned(), line)).or_default();
            match history.as_slice() {
                [.., last] if last.status == status => {}
                // A ticket with a new code is news, however soon it ends.
                [older @ .., earlier, last]
                    if earlier.status == status
                        && (!matches!(last.status, TicketStatus::Valid { .. })
                            || older.last().is_some_and(|old| old.status == last.status))
                        && status != TicketStatus::Listed
                        && at < last.at + QUICK_REFUND_MS =>
                {
                    _ = history.pop()
                }
                _ => history.push(TicketNews { status, seat, at }),
            }
        }
    }
    news.into_iter().filter_map(|(key, history)| Some((key, *history.last()?))).collect()
}

/// The valid and the listed tickets by their holders, each with its seat.
fn list_tickets(state: &SaleModel) -> BTreeMap<(&str, OrderLine), (TicketStatus, u32)> {
    let valid = state.claims.keys().filter_map(|&seat| {
        let line @ (number, index) = state.find_ticket(seat)?;
        let order = &state.orders[&number];
        Some((
            (order.holder_of(seat), line),
            (TicketStatus::Valid { seat, issued_at: order.issued_at[index] }, seat),
        ))
    });
    let listed =
        state.sellers.iter().filter(|_| state.cancelled_at.is_none()).filter_map(|(&seat, &number)| {
            let order = &state.orders[&number];
            Some(((order.holder_of(seat), (number, order.find_line(seat)?)), (TicketStatus::Listed, seat)))
        });
    valid.chain(listed).collect()
}
