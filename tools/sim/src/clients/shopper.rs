//! A buyer at a shop: signs in, and opens the sale and the checkout.
//!
//! The buyer's name is the browser's guest id, so the hold is a guest's and its payer an account.

use earlybird_proto::{Reason, v1};

use super::caller::{Client, Step};
use crate::methods::message;

impl Client {
    /// Half of the buyers come through a shop. A failed sign-in leaves the buyer with a backend that has its own
    /// checkout.
    pub(super) async fn open_sale(&self) -> Step {
        if self.is_hasty || !self.dice.has_habit("shops", 0.5) {
            return Ok(());
        }
        if self.visitor.lock().is_none() {
            let sign_in = message!(SignInWithIdentityRequest {
                issuer: "https://shop.invalid".into(),
                subject: self.dice.uuid()
            });
            let Ok(session) = self.ask(sign_in).await? else { return Ok(()) };
            *self.visitor.lock() =
                Some(message!(Visitor { session_token: session.session_token, guest_id: self.name.clone() }));
        }
        let visitor = self.visitor.lock().clone();
        // The buyer asks for turns itself, and the checks of the waiting room must see each.
        if self.sale.is_behind_room(self.performance) {
            return Ok(());
        }
        match self.ask(message!(OpenSaleRequest { performance: self.target(), visitor })).await? {
            Ok(sale) => {
                let account = sale.account.unwrap_or_default();
                let is_own = [&account.buyer_id, &self.name].contains(&&sale.buyer_id);
                self.expect(is_own, || format!("{} is to go on as {}", self.name, sale.buyer_id));
                self.visitor
                    .lock()
                    .iter_mut()
                    .for_each(|visitor| visitor.session_token.clone_from(&account.session_token));
            }
            Err(failure) => {
                self.expect(failure.reason != Reason::SessionEnded, || format!("{} is signed out", self.name))
            }
        }
        Ok(())
    }

    /// Requires that the checkout has the price of the hold, and sometimes stores the form before the payment.
    pub(super) async fn open_checkout(&self, hold: &v1::Hold) -> Step {
        // An offer has gone to the guest's address, which the account does not have.
        if hold.offer {
            self.visitor.lock().take();
        }
        let visitor = self.visitor.lock().clone();
        let Some((performance, _)) = hold.name.split_once("/holds/").filter(|_| visitor.is_some()) else {
            return Ok(());
        };
        let (performance, parts) =
            (performance.to_owned(), vec![message!(CheckoutPart { hold: hold.name.clone() })]);
        let checkout = if self.dice.roll(0.7) {
            self.ask(v1::OpenCheckoutRequest { performance, parts, visitor }).await?
        } else {
            let contact = Some(v1::CheckoutContact::default());
            self.ask(message!(UpdateCheckoutRequest {
                performance,
                parts,
                visitor,
                contact,
                request_id: self.dice.uuid()
            }))
            .await?
        };
        let Ok(v1::Checkout { parts, total_minor, .. }) = checkout else { return Ok(()) };
        for shown in
            parts.iter().filter_map(|part| part.hold.as_ref()).filter(|shown| shown.seats == hold.seats)
        {
            self.expect(total_minor == shown.amount_minor, || {
                format!("the checkout of {} asks for {total_minor}", hold.name)
            });
        }
        Ok(())
    }
}
