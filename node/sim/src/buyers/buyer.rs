//! The behaviour of one buyer, from the waiting room to the door.

use std::sync::Arc;

use earlybird_proto::time::duration_ms;
use earlybird_proto::v1::entrant::State as EntrantState;
use earlybird_proto::v1::scan::Direction;
use earlybird_proto::{Reason, v1};
use rand::Rng as _;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom as _;

use super::caller::{Caller, Gone};
use super::wire::draw_request_id;
use crate::sale::Sale;
use crate::situations::Situation;
use crate::told::{Call, Outcome, Reply, Request};
use crate::world::{NODES, World};

const TURN_POLLS_MAX: usize = 10;
const OFFER_POLLS_MAX: usize = 5;

pub(super) struct Buyer {
    world: World,
    caller: Caller,
    sale: Arc<Sale>,
    rng: StdRng,
    favourite_seat: u32,
}

impl Buyer {
    pub(super) fn new(world: &World, caller: Caller, sale: Arc<Sale>, favourite_seat: u32) -> Self {
        let rng = world.rng(&caller.buyer);
        Self { world: world.clone(), caller, sale, rng, favourite_seat }
    }

    pub(super) async fn run(mut self) -> Vec<Call> {
        for _ in 0..self.rng.random_range(1..=3) {
            if self.shop().await.is_err() {
                break;
            }
        }
        self.caller.calls
    }

    /// Holds seats without a retry. Then pays at once, or reads the hold through every node and releases it.
    pub(super) async fn run_in_haste(mut self) -> Vec<Call> {
        self.caller.is_hasty = true;
        self.shop_in_haste().await.ok();
        self.caller.calls
    }

    async fn shop_in_haste(&mut self) -> Result<(), Gone> {
        let outcome = self.hold().await?;
        if matches!(outcome, Outcome::Refused(_)) {
            return Ok(());
        }
        let mut hold = if let Outcome::Replied(Reply::Hold(hold)) = outcome { Some(hold) } else { None };
        if let Some(hold) = hold.take_if(|_| self.rng.random_bool(0.5)) {
            // The refund leaves the seats to the other buyers.
            if let Some(order) = self.pay(&hold).await? {
                self.refund(&order, hold.seats[0]).await?;
            }
            return Ok(());
        }
        let first = self.rng.random_range(0..NODES);
        for node in first..first + NODES {
            self.caller.next_node = Some(node % NODES);
            hold = hold.or(self.list_holds().await?.pop());
        }
        match hold {
            Some(hold) => self.release(&hold).await,
            None => Ok(()),
        }
    }

    async fn shop(&mut self) -> Result<(), Gone> {
        // Some buyers skip the queue, or rely on an earlier admission.
        if self.sale.is_behind_room(self.caller.performance) && self.rng.random_bool(0.85) {
            self.queue().await?;
        }
        let hold = match self.hold().await? {
            Outcome::Replied(Reply::Hold(hold)) => Some(hold),
            Outcome::Refused(failure) if failure.reason == Reason::SeatTaken => {
                self.wait_for_offer(failure.seats().first().copied().unwrap_or(self.favourite_seat)).await?
            }
            _ => None,
        };
        if let Some(hold) = hold
            && let Some(order) = self.use_hold(&hold).await?
        {
            self.use_order(order).await?;
        }
        self.think().await
    }

    /// Passes between two steps. The buyer may vanish here, and leave a hold or a position behind.
    async fn think(&mut self) -> Result<(), Gone> {
        if self.rng.random_bool(0.04) {
            self.world.note(&self.caller.buyer, "vanishes");
            return Err(Gone);
        }
        let longest_ms = if self.rng.random_bool(0.3) { 10 } else { 700 };
        self.caller.pause(0..=longest_ms).await;
        Ok(())
    }

    /// Returns when the buyer is admitted or has lost patience.
    async fn queue(&mut self) -> Result<(), Gone> {
        let name = self.sale.room.name.clone();
        let enter = v1::EnterWaitingRoomRequest {
            name: name.clone(),
            buyer_ids: vec![self.id()],
            rejoin: !self.caller.calls.is_empty(),
            ..Default::default()
        };
        self.caller.insist(Request::EnterRoom(enter)).await?;
        let tick_ms = self.sale.room.tick.as_ref().map_or(0, duration_ms).cast_unsigned();
        let turn = v1::TakeTurnRequest { name, buyer_id: self.id(), performance: self.performance_name() };
        for _ in 0..TURN_POLLS_MAX {
            match self.caller.ask(Request::TakeTurn(turn.clone())).await? {
                Outcome::Replied(Reply::Entrant(entrant))
                    if matches!(entrant.state(), EntrantState::Admitted | EntrantState::Over) =>
                {
                    break;
                }
                Outcome::Refused(failure) if !failure.is_temporary() => break,
                // Five ticks without a call would remove the buyer from the ready line.
                _ => self.caller.pause(2 * tick_ms..=4 * tick_ms).await,
            }
        }
        Ok(())
    }

    async fn hold(&mut self) -> Result<Outcome, Gone> {
        let (performance, buyer_id, request_id) = (self.performance_name(), self.id(), self.draw_id());
        let count = self.rng.random_range(1..=2);
        let request = if self.rng.random_bool(0.25) {
            let category = if self.rng.random_bool(0.6) { "Front".into() } else { String::new() };
            let base = v1::HoldBestAvailableRequest::default();
            Request::HoldBest(v1::HoldBestAvailableRequest {
                performance,
                buyer_id,
                count,
                category,
                request_id,
                ..base
            })
        } else {
            let capacity = self.performance().capacity;
            let first = if self.rng.random_bool(0.75) { self.favourite_seat } else { self.draw_seat() };
            let seats = (first..first + count).map(|seat| seat % capacity).collect();
            Request::HoldSeats(v1::HoldSeatsRequest {
                performance,
                buyer_id,
                seats,
                request_id,
                ..Default::default()
            })
        };
        self.caller.insist(request).await
    }

    async fn wait_for_offer(&mut self, seat: u32) -> Result<Option<v1::Hold>, Gone> {
        let join = v1::JoinWaitlistRequest {
            performance: self.performance_name(),
            seat,
            buyer_id: self.id(),
            request_id: self.draw_id(),
            ..Default::default()
        };
        match self.caller.insist(Request::JoinWaitlist(join)).await? {
            Outcome::Refused(failure) if failure.reason != Reason::AlreadyWaiting => return Ok(None),
            _ => self.think().await?,
        }
        for _ in 0..self.rng.random_range(1..=OFFER_POLLS_MAX) {
            self.caller.pause(500..=1_000).await;
            if let Some(offer) = self.list_holds().await?.into_iter().find(|hold| hold.offer) {
                return Ok(Some(offer));
            }
        }
        if self.rng.random_bool(0.5) {
            let list =
                v1::ListWaitlistEntriesRequest { parent: self.performance_name(), buyer_id: self.id() };
            self.caller.ask(Request::ListPositions(list)).await?;
        }
        if self.rng.random_bool(0.5) {
            let (performance, buyer_id, request_id) = (self.performance_name(), self.id(), self.draw_id());
            let leave = v1::LeaveWaitlistRequest { performance, seat, buyer_id, request_id };
            self.caller.insist(Request::LeaveWaitlist(leave)).await?;
        }
        Ok(None)
    }

    /// Empty if the read failed.
    async fn list_holds(&mut self) -> Result<Vec<v1::Hold>, Gone> {
        let list = v1::ListHoldsRequest { parent: self.performance_name(), buyer_id: self.id() };
        Ok(match self.caller.ask(Request::ListHolds(list)).await? {
            Outcome::Replied(Reply::Holds(holds)) => holds,
            _ => Vec::new(),
        })
    }

    /// Pays a hold, releases it or lets it expire.
    async fn use_hold(&mut self, hold: &v1::Hold) -> Result<Option<v1::Order>, Gone> {
        if self.rng.random_bool(0.12) {
            // The next step races against the expiry.
            let left_ms = hold.remaining.as_ref().map_or(0, duration_ms).cast_unsigned();
            self.caller.pause(left_ms.saturating_sub(100)..=left_ms + 100).await;
        } else {
            self.think().await?;
        }
        if self.rng.random_bool(0.25) {
            let extend = v1::ExtendHoldRequest {
                name: hold.name.clone(),
                buyer_id: self.id(),
                request_id: self.draw_id(),
            };
            self.caller.insist(Request::ExtendHold(extend)).await?;
            self.think().await?;
        }
        if self.rng.random_bool(0.25) {
            self.list_holds().await?;
        }
        match self.rng.random_range(0..100) {
            0..65 => return self.pay(hold).await,
            65..90 => self.release(hold).await?,
            _ => {}
        }
        Ok(None)
    }

    async fn release(&mut self, hold: &v1::Hold) -> Result<(), Gone> {
        let release = v1::ReleaseHoldRequest {
            name: hold.name.clone(),
            buyer_id: self.id(),
            request_id: self.draw_id(),
        };
        self.caller.insist(Request::ReleaseHold(release)).await.map(drop)
    }

    /// Tries a second card if the first is declined.
    async fn pay(&mut self, hold: &v1::Hold) -> Result<Option<v1::Order>, Gone> {
        for _ in 0..2 {
            let request_id = self.draw_id();
            // The provider's simulator reads this prefix. A slow payment is more likely to meet a fault.
            let card = match self.rng.random_range(0..10) {
                0 => "sim.delay-300.",
                1..3 => "sim.delay-300.cancel-done-FAILED_INTERNAL_SYSTEM_PROCESSING.",
                3..6 if self.caller.is_hasty => "sim.silent-done.",
                _ => "",
            };
            let pay = v1::PayHoldRequest {
                hold: hold.name.clone(),
                buyer_id: self.id(),
                amount_minor: hold.amount_minor,
                payment_key: format!("{card}key-{request_id}"),
                request_id,
                ..Default::default()
            };
            match self.caller.insist(Request::PayHold(pay)).await? {
                Outcome::Replied(Reply::Order(order)) => {
                    if hold.offer {
                        self.world.count(Situation::OfferPaid);
                    }
                    return Ok(Some(*order));
                }
                Outcome::Refused(failure) if failure.reason == Reason::PaymentDeclined => {
                    self.think().await?
                }
                _ => break,
            }
        }
        Ok(None)
    }

    async fn use_order(&mut self, mut order: v1::Order) -> Result<(), Gone> {
        // The codes are not always read again, so a buyer may show one that a refund or an exchange has made void.
        let mut codes = Vec::new();
        for _ in 0..self.rng.random_range(1..=4) {
            self.think().await?;
            if self.rng.random_bool(if codes.is_empty() { 0.5 } else { 0.1 }) {
                codes = self.list_codes(&order).await?;
            }
            let seat = order.seats_left.choose(&mut self.rng).copied();
            let code = codes.choose(&mut self.rng).cloned();
            let outcome = match (self.rng.random_range(0..100), seat, code) {
                (0..30, Some(seat), _) => self.refund(&order, seat).await?,
                (30..50, Some(seat), _) => self.exchange(&order, seat).await?,
                (50..90, _, Some(code)) => {
                    self.pass_door(&code).await?;
                    continue;
                }
                _ => {
                    self.caller
                        .ask(Request::GetOrder(v1::GetOrderRequest { name: order.name.clone() }))
                        .await?
                }
            };
            if let Outcome::Replied(Reply::Order(changed)) = outcome {
                order = *changed;
            }
        }
        Ok(())
    }

    /// Gives back one seat, or all that are left.
    async fn refund(&mut self, order: &v1::Order, seat: u32) -> Result<Outcome, Gone> {
        let refund = v1::RefundOrderRequest {
            name: order.name.clone(),
            buyer_id: self.id(),
            seats: if self.rng.random_bool(0.5) { vec![seat] } else { Vec::new() },
            request_id: self.draw_id(),
            ..Default::default()
        };
        self.caller.insist(Request::RefundOrder(refund)).await
    }

    /// The box office makes half of the exchanges, and may also move a buyer who has entered.
    async fn exchange(&mut self, order: &v1::Order, seat: u32) -> Result<Outcome, Gone> {
        let capacity = self.performance().capacity;
        let exchange = v1::ExchangeSeatsRequest {
            name: order.name.clone(),
            buyer_id: if self.rng.random_bool(0.5) { self.id() } else { String::new() },
            old_seats: vec![seat],
            new_seats: vec![(seat + self.rng.random_range(1..capacity)) % capacity],
            request_id: self.draw_id(),
            ..Default::default()
        };
        self.caller.insist(Request::ExchangeSeats(exchange)).await
    }

    /// Empty if the read failed.
    async fn list_codes(&mut self, order: &v1::Order) -> Result<Vec<String>, Gone> {
        let list =
            v1::ListTicketsRequest { parent: order.name.clone(), buyer_id: self.id(), ..Default::default() };
        Ok(match self.caller.ask(Request::ListTickets(list)).await? {
            Outcome::Replied(Reply::Tickets(tickets)) => {
                tickets.into_iter().map(|ticket| ticket.code).collect()
            }
            _ => Vec::new(),
        })
    }

    async fn pass_door(&mut self, code: &str) -> Result<(), Gone> {
        let directions: &[Direction] = match self.rng.random_range(0..100) {
            0..35 => &[Direction::Entry],
            35..80 => &[Direction::Entry, Direction::Entry],
            _ => &[Direction::Entry, Direction::Exit, Direction::Entry],
        };
        for &direction in directions {
            let scan = v1::Scan {
                id: self.draw_id(),
                ticket: Some(v1::scan::Ticket::Code(code.to_owned())),
                direction: direction.into(),
                ..Default::default()
            };
            let check_in = v1::CheckInRequest { performance: self.performance_name(), scans: vec![scan] };
            self.caller.insist(Request::CheckIn(check_in)).await?;
            self.think().await?;
        }
        Ok(())
    }

    fn id(&self) -> String {
        self.caller.buyer.clone()
    }

    fn performance(&self) -> &v1::Performance {
        &self.sale.performances[self.caller.performance]
    }

    fn performance_name(&self) -> String {
        self.performance().name.clone()
    }

    fn draw_id(&mut self) -> String {
        draw_request_id(&mut self.rng)
    }

    fn draw_seat(&mut self) -> u32 {
        let capacity = self.performance().capacity;
        self.rng.random_range(0..capacity)
    }
}
