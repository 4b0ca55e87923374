//! Listed lines (I23), and the holders of transferred tickets (I24).

use super::Findings;
use crate::state::seats::Claim;
use crate::{ResaleStage, SeatIndex, State};

pub(super) fn check(state: &State, findings: &mut Findings) {
    let mut listed = 0;
    for (id, order) in state.orders.iter() {
        for line in order.resales() {
            let (seat, is_listed) = (SeatIndex(line.seat), line.stage() == ResaleStage::Listed);
            listed += usize::from(is_listed);
            let charge = order.seats.iter().zip(&order.charges).find(|(other, _)| **other == seat);
            let is_sound = charge
                .is_some_and(|(_, charge)| (0..=charge.paid_minor()).contains(&line.payout_minor))
                && !order.seats_left.contains(&seat)
                && is_listed == (state.seller_of(seat) == Some(id))
                && state.recipient_of(id, seat).is_none();
            findings.require(is_sound, "I23", || format!("order {id} has {line:?}"));
            let claim = state.seats.find(seat);
            let is_on_sale =
                !matches!(claim, Some(Claim::Sold(_) | Claim::Blocked)) || state.cancelled_at.is_some();
            findings.require(!is_listed || is_on_sale, "I23", || {
                format!("seat {seat} is listed by order {id}, and is {claim:?}")
            });
        }
        for (seat, holder) in state.recipients_of(id) {
            let is_sound = order.seats.contains(&seat) && *holder != state.buyers.get(order.buyer).name;
            findings.require(is_sound, "I24", || format!("{} holds seat {seat} of order {id}", holder.0));
        }
    }
    let indexed = state.listed_seats().count();
    findings.require(listed == indexed, "I23", || format!("{listed} lines are listed, and {indexed} seats"));
}
