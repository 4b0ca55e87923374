//! A buyer: from choosing seats to using an order.

use earlybird_proto::{Reason, v1};

use super::caller::{Answered, Client, Gone, Step};
use crate::methods::message;
use crate::model::to_ms;
use crate::set_up::terms::ALLOTMENTS;

#[derive(Clone, Copy, Debug)]
enum OrderUse {
    Refund,
    Exchange,
    ShowTickets,
    Look,
}

/// The ways in which a buyer claims a grade.
#[derive(Clone, Default)]
pub(super) struct Credentials {
    pub grade: String,
    pub access_code: String,
}

impl Client {
    pub(super) async fn visit(&self, favourite_seat: u32) -> Step {
        for _ in 0..self.dice.between(1..=3) {
            let credentials = self.draw_credentials();
            self.open_sale().await?;
            // Some buyers skip the queue, or rely on an earlier admission.
            if self.sale.is_behind_room(self.performance) && self.dice.roll(0.85) {
                self.queue(&credentials).await?;
            }
            if self.dice.has_habit("bursts", 0.06) {
                self.send_burst(favourite_seat).await?;
            }
            let hold = match self.hold(favourite_seat, &credentials).await? {
                Ok(hold) => Some(hold),
                Err(failure)
                    if matches!(failure.reason, Reason::SeatTaken | Reason::NotEnoughSeats)
                        || self.dice.roll(0.25) =>
                {
                    let seat =
                        failure.seats().first().copied().filter(|seat| *seat < self.sale.hall.capacity());
                    self.wait_for_offer(seat.unwrap_or(favourite_seat), &credentials).await?
                }
                Err(_) => None,
            };
            if let Some(hold) = hold
                && let Some(order) = self.use_hold(hold, &credentials).await?
            {
                self.use_order(order, &credentials).await?;
            }
            self.think().await?;
        }
        Ok(())
    }

    /// Holds seats without a retry. Then pays at once, or reads the hold through every node and releases it.
    pub(super) async fn shop_in_haste(&self) -> Step {
        let credentials = Credentials { grade: "vip".into(), ..Credentials::default() };
        let mut hold = match self.hold(self.draw_seat(&self.dice), &credentials).await? {
            Err(failure) if failure.reason == Reason::SeatTaken => return Ok(()),
            answer => answer.ok(),
        };
        if let Some(hold) = hold.take_if(|_| self.dice.roll(0.5)) {
            // The refund leaves the seats to the other buyers.
            let order = self.pay(&hold, &credentials).await?.ok_or(Gone)?;
            return self.refund(&order, &self.name).await.map(drop);
        }
        let (first, count) = (self.dice.index(self.world().nodes()), self.world().nodes());
        for node in first..first + count.min(3) {
            hold = hold.or(self.list_holds(Some(node % count)).await?.pop());
        }
        self.release(&hold.ok_or(Gone)?).await
    }

    /// Passes between two steps. The buyer may vanish here, and leave a hold or a position behind.
    pub(super) async fn think(&self) -> Step {
        if self.dice.has_habit("vanishing", 0.03) {
            self.world().note(&self.name, "vanishes");
            return Err(Gone);
        }
        self.pause(0..=self.dice.pick(&[10, 500, 500])).await;
        Ok(())
    }

    fn draw_credentials(&self) -> Credentials {
        let code = self.dice.pick_any(&self.sale.codes).filter(|_| self.dice.has_habit("codes", 0.5));
        let access_code = code.map(|code| {
            if self.dice.roll(0.06) {
                "WRONG-CODE".into()
            } else {
                self.dice.pick(&[code.code.to_lowercase(), code.code])
            }
        });
        let grade = if self.dice.has_habit("grades", 0.35) {
            self.dice.text(&["vip", " VIP", "fan"])
        } else {
            String::new()
        };
        Credentials { grade, access_code: access_code.unwrap_or_default() }
    }

    /// Mostly a run of seats, and rarely a list that is wrong.
    pub(super) fn draw_seats(&self, first: u32) -> Vec<u32> {
        let capacity = self.sale.hall.capacity();
        let mut seats: Vec<u32> =
            (first..first + self.draw_count().min(capacity)).map(|seat| seat % capacity).collect();
        if self.dice.has_habit("wrong lists", 0.015) {
            seats.push(self.dice.pick(&[first, capacity]));
        } else if self.dice.roll(0.2) {
            seats.reverse();
        }
        seats
    }

    fn draw_count(&self) -> u32 {
        let max = self.sale.performances[self.performance].limits.unwrap_or_default().seats_per_hold_max();
        if self.dice.roll(0.04) { max + 1 } else { self.dice.pick(&[1, 1, 2, 2, 3, 4]).min(max) }
    }

    /// Empty for the public sale.
    pub(super) fn draw_allotment(&self, seat: u32) -> String {
        let known = self.sale.performances[self.performance]
            .allotments
            .iter()
            .find(|allotment| allotment.seats.contains(&seat));
        match known {
            Some(allotment) if self.dice.roll(0.75) => allotment.id.clone(),
            _ if self.dice.roll(0.04) => self.dice.text(&ALLOTMENTS),
            _ => String::new(),
        }
    }

    /// The category and the zone of a seat, or neither.
    pub(super) fn draw_filter(&self, seat: u32) -> (String, String) {
        let seat = self.sale.hall.seat(seat);
        let is_special = seat.standing || seat.wheelchair;
        let category = if self.dice.roll(if is_special { 0.8 } else { 0.5 }) {
            self.dice.pick(&[seat.category.clone(), seat.category.to_lowercase()])
        } else {
            String::new()
        };
        (category, if self.dice.roll(0.35) { seat.zone.clone() } else { String::new() })
    }

    async fn hold(
        &self,
        favourite_seat: u32,
        credentials: &Credentials,
    ) -> Step<Answered<v1::HoldSeatsRequest>> {
        let (performance, buyer_id, request_id) = (self.target(), self.name.clone(), self.dice.uuid());
        let first = if self.dice.roll(0.6) { favourite_seat } else { self.draw_seat(&self.dice) };
        let (Credentials { grade, access_code }, allotment) =
            (credentials.clone(), self.draw_allotment(first));
        if self.dice.has_habit("best available", 0.3) {
            let ((category, zone), count) = (self.draw_filter(first), self.draw_count());
            let request = message!(HoldBestAvailableRequest {
                performance,
                buyer_id,
                grade,
                count,
                category,
                zone,
                request_id,
                allotment,
                access_code
            });
            return self.insist(request).await;
        }
        self.insist(message!(HoldSeatsRequest {
            performance,
            buyer_id,
            grade,
            seats: self.draw_seats(first),
            request_id,
            allotment,
            access_code
        }))
        .await
    }

    /// Empty if the read failed.
    pub(super) async fn list_holds(&self, node: Option<usize>) -> Step<Vec<v1::Hold>> {
        let list = v1::ListHoldsRequest { parent: self.target(), buyer_id: self.name.clone() };
        Ok(self.ask_node(node, list).await?.unwrap_or_default().holds)
    }

    /// Pays a hold, releases it or lets it expire.
    async fn use_hold(&self, mut hold: v1::Hold, credentials: &Credentials) -> Step<Option<v1::Order>> {
        if self.dice.has_habit("racing the expiry", 0.12) {
            let left_ms = to_ms(hold.remaining);
            self.pause(left_ms.saturating_sub(100)..=left_ms + 100).await;
        } else {
            self.think().await?;
        }
        if self.dice.has_habit("mixing up holds", 0.04) {
            hold = self.recall(|board| &board.holds)?;
        }
        while self.dice.has_habit("extending", 0.22) {
            self.insist(v1::ExtendHoldRequest {
                name: hold.name.clone(),
                buyer_id: self.name.clone(),
                request_id: self.dice.uuid(),
            })
            .await?
            .ok();
            self.think().await?;
        }
        match self.dice.below(8) {
            0 => drop(self.list_holds(None).await?),
            1 => drop(
                self.ask(v1::GetHoldRequest { name: hold.name.clone(), buyer_id: self.name.clone() }).await?,
            ),
            _ => {}
        }
        if self.dice.has_habit("releasing", 0.2) {
            self.release(&hold).await?;
        } else if !self.dice.has_habit("lapsing", 0.08) {
            return self.pay(&hold, credentials).await;
        }
        Ok(None)
    }

    pub(super) async fn release(&self, hold: &v1::Hold) -> Step {
        self.insist(v1::ReleaseHoldRequest {
            name: hold.name.clone(),
            buyer_id: self.name.clone(),
            request_id: self.dice.uuid(),
        })
        .await
        .map(drop)
    }

    async fn use_order(&self, mut order: v1::Order, credentials: &Credentials) -> Step {
        for _ in 0..self.dice.between(1..=4) {
            self.think().await?;
            if self.dice.has_habit("mixing up orders", 0.03) {
                order = self.recall(|board| &board.orders)?;
            }
            let (name, buyer_id) = (order.name.clone(), self.name.clone());
            let uses = [
                (OrderUse::Refund, 35),
                (OrderUse::Exchange, 25),
                (OrderUse::ShowTickets, 25),
                (OrderUse::Look, 15),
            ];
            let changed = match self.dice.pick_habit(&uses).ok_or(Gone)? {
                _ if order.state() == v1::order::State::AwaitingDeposit && self.dice.roll(0.3) => {
                    self.insist(v1::CancelDepositRequest {
                        name,
                        buyer_id,
                        reason: "wrong date".into(),
                        request_id: self.dice.uuid(),
                    })
                    .await?
                }
                OrderUse::Refund => self.refund(&order, &buyer_id).await?,
                OrderUse::Exchange => self.exchange(&order, &buyer_id, credentials).await?,
                OrderUse::ShowTickets if order.buyer_id == buyer_id => {
                    self.ask(message!(ListTicketsRequest { parent: name, buyer_id })).await?.ok();
                    continue;
                }
                _ => self.ask(v1::GetOrderRequest { name, with_actions: false }).await?,
            };
            order = changed.unwrap_or(order);
        }
        Ok(())
    }

    /// `buyer_id` is empty for the box office.
    pub(super) async fn exchange(
        &self,
        order: &v1::Order,
        buyer_id: &str,
        credentials: &Credentials,
    ) -> Step<Answered<v1::GetOrderRequest>> {
        let mut old_seats = self.dice.pick_some(&order.seats, 0.6);
        old_seats.extend(old_seats.is_empty().then_some(order.seats[0]));
        let first = if self.dice.roll(0.5) {
            old_seats[0] + self.dice.pick(&[1, 2, 3])
        } else {
            self.draw_seat(&self.dice)
        };
        let new_seats =
            (first..).take(old_seats.len()).map(|seat| seat % self.sale.hall.capacity()).collect();
        let (Credentials { grade, access_code }, request_id) = (credentials.clone(), self.dice.uuid());
        self.insist(v1::ExchangeSeatsRequest {
            name: order.name.clone(),
            buyer_id: buyer_id.into(),
            old_seats,
            new_seats,
            grade,
            access_code,
            request_id,
        })
        .await
    }
}
