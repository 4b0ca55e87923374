//! Sequences of calls that random clients rarely complete. They run among the other clients and the faults, and any step may fail.

use earlybird_proto::v1;
use tokio::time::Instant;

use super::Crowd;
use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::traps::Trigger;

#[derive(Clone, Copy, Debug)]
enum Scene {
    ResellTwoSeats,
    RefundReceivedTicket,
    LoseFee,
}

impl Crowd {
    /// A buyer releases a seat of the first performance that another buyer waits for.
    pub(crate) async fn cause_offer(&self, end: Instant) {
        self.hire_guest(end).release_to_waiter().await.ok();
    }

    fn hire_guest(&self, end: Instant) -> Client {
        let mut guest = self.hire("guest", 0);
        guest.end = end;
        guest
    }
}

impl Client {
    pub(super) async fn play_scene(&self) -> Step {
        let (guest, trades) = (self.hire_guest(self.end), u32::from(self.sale.profile.has_handovers));
        let scenes =
            [(Scene::ResellTwoSeats, 5 * trades), (Scene::RefundReceivedTicket, trades), (Scene::LoseFee, 1)];
        match self.dice.pick_habit(&scenes).ok_or(Gone)? {
            Scene::ResellTwoSeats => guest.resell_two_seats().await,
            Scene::RefundReceivedTicket => guest.refund_received_ticket().await,
            Scene::LoseFee => guest.lose_fee().await,
        }
    }

    async fn hold_any(&self, count: u32) -> Step<v1::Hold> {
        let (performance, buyer_id, request_id) = (self.target(), self.name.clone(), self.dice.uuid());
        self.obtain(message!(HoldBestAvailableRequest {
            performance,
            buyer_id,
            grade: "vip".into(),
            count,
            request_id
        }))
        .await
    }

    async fn buy_any(&self, count: u32, card: &str) -> Step<v1::Order> {
        self.obtain(self.draft_payment(&self.hold_any(count).await?, card)).await
    }

    async fn release_to_waiter(&self) -> Step {
        let (hold, waiter) = (self.hold_any(1).await?, self.hire_guest(self.end));
        let (performance, buyer_id, request_id) = (self.target(), waiter.name.clone(), waiter.dice.uuid());
        waiter
            .obtain(message!(JoinWaitlistRequest {
                performance,
                buyer_id,
                grade: "vip".into(),
                seat: hold.seats[0],
                request_id
            }))
            .await?;
        self.world().traps().pass(Trigger::OfferDue, 0).await;
        self.release(&hold).await
    }

    /// Two buyers pay at once. The seller's card is slow, so the second payout meets the first.
    async fn resell_two_seats(&self) -> Step {
        let v1::Order { name, buyer_id, seats, .. } = self.buy_any(2, "sim.delay-300.").await?;
        self.obtain(message!(ListForResaleRequest {
            name,
            buyer_id,
            seats: seats.clone(),
            request_id: self.dice.uuid()
        }))
        .await?;
        futures::future::join_all(seats.into_iter().map(|seat| self.hire_guest(self.end).buy_seat(seat)))
            .await;
        Ok(())
    }

    async fn buy_seat(self, seat: u32) -> Step {
        let (performance, buyer_id, request_id) = (self.target(), self.name.clone(), self.dice.uuid());
        let hold = self
            .obtain(message!(HoldSeatsRequest {
                performance,
                buyer_id,
                grade: "vip".into(),
                seats: vec![seat],
                request_id
            }))
            .await?;
        self.insist(self.draft_payment(&hold, "")).await.map(drop)
    }

    async fn refund_received_ticket(&self) -> Step {
        let v1::Order { name, buyer_id, seats, .. } = self.buy_any(1, "").await?;
        let offer = message!(TransferTicketRequest {
            order: name.clone(),
            buyer_id,
            seats,
            request_id: self.dice.uuid()
        });
        let (token, buyer_id) = (self.obtain(offer).await?.token, self.dice.pick(&self.sale.buyers));
        self.obtain(message!(AcceptTransferRequest {
            performance: self.target(),
            token,
            buyer_id,
            request_id: self.dice.uuid()
        }))
        .await?;
        self.insist(message!(RefundOrderRequest { name, request_id: self.dice.uuid() })).await.map(drop)
    }

    /// All of a payment goes back in the provider's console, and staff book a refund that keeps a fee.
    async fn lose_fee(&self) -> Step {
        let v1::Order { name, payment_key, amount_minor, .. } =
            Some(self.buy_any(1, "").await?).filter(|order| order.amount_minor > 0).ok_or(Gone)?;
        self.told.lock().refunded_by_hand.push(payment_key.clone());
        self.cancel_in_console(&payment_key, amount_minor).await;
        let booking = message!(RefundOrderRequest {
            name,
            paid_by_provider: true,
            fee_minor: Some(1_000),
            request_id: self.dice.uuid()
        });
        self.insist(booking).await.map(drop)
    }
}
