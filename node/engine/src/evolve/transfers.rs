//! Transfers into state.

use super::Application;
use crate::{Answer, BuyerId, Form, OrderId, SeatIndex, Transfer};

impl Application<'_> {
    /// Ends the links with a seat that is disposed of in another way. Otherwise a failed refund or an undone entry would open them again.
    pub(super) fn end_links(&mut self, order: OrderId, seats: &[SeatIndex]) {
        if self.state.form >= Form::V11
            && let Some(extras) = &mut self.state.orders.get_mut(order).extras
        {
            extras.transfers.retain(|link| seats.iter().all(|seat| !link.seats.contains(&seat.0)));
        }
    }

    pub(super) fn offer_transfer(&mut self, transfer: &Transfer) -> Answer {
        self.end_links(transfer.order_id(), &transfer.seat_indexes());
        let extras = self.state.orders.get_mut(transfer.order_id()).extras.get_or_insert_default();
        extras.transfers.retain(|open| self.at.0 < open.deadline_ms);
        extras.transfers.push(transfer.clone());
        extras.handovers += 1;
        Answer::Transferred(Box::new(transfer.clone()))
    }

    pub(super) fn close_transfer(&mut self, transfer: &Transfer) -> Answer {
        let extras = self.state.orders.get_mut(transfer.order_id()).extras.get_or_insert_default();
        extras.transfers.retain(|open| open.secret != transfer.secret);
        Answer::Transferred(Box::new(transfer.clone()))
    }

    /// The payer's claims stay as many.
    pub(super) fn accept_transfer(&mut self, buyer: &BuyerId, transfer: &Transfer) -> Answer {
        let slot = self.state.buyers.intern(buyer);
        for seat in transfer.seat_indexes() {
            self.state.handovers_mut().add_holder(transfer.order_id(), seat, slot);
        }
        self.state.buyers.get_mut(slot).claims += transfer.seats.len() as u32;
        self.state.sort_lots_of(slot);
        self.change_order(transfer.order_id());
        self.close_transfer(transfer)
    }

    pub(super) fn return_transfer(&mut self, transfer: &Transfer) -> Answer {
        let order = transfer.order_id();
        for seat in transfer.seat_indexes() {
            let holder = self.state.handovers_mut().remove_holder(order, seat);
            self.give_up_claims(holder.expect("a returned ticket has a holder"), 1);
        }
        self.change_order(order);
        self.state.index_handovers(order);
        Answer::Transferred(Box::new(transfer.clone()))
    }

    /// A line keeps its holder through an exchange at the box office.
    pub(super) fn move_holders(&mut self, order: OrderId, old_seats: &[SeatIndex], new_seats: &[SeatIndex]) {
        for (&old, &new) in old_seats.iter().zip(new_seats) {
            if self.state.recipient_of(order, old).is_some()
                && let Some(slot) = self.state.handovers_mut().remove_holder(order, old)
            {
                self.state.handovers_mut().add_holder(order, new, slot);
            }
        }
    }
}
