//! A buyer who waits: in the waiting room, and on a waitlist.

use std::time::Duration;

use earlybird_proto::v1::entrant::State;
use earlybird_proto::v1::watch_offers_response::News;
use earlybird_proto::{Reason, v1};
use prost::Message as _;
use tokio::time::{Instant, timeout_at};

use super::buyer::Credentials;
use super::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::model::to_ms;
use crate::told::{OfferWatch, decode};
use crate::wire::{Headers, open_stream};

const TURN_POLLS_MAX: usize = 12;

impl Client {
    /// Returns when the buyer is admitted or has lost patience.
    pub(super) async fn queue(&self, credentials: &Credentials) -> Step {
        let room = self.sale.room.as_ref().ok_or(Gone)?;
        let (name, buyer_id, tick_ms) = (room.name.clone(), self.name.clone(), to_ms(room.tick));
        let mut enter = message!(EnterWaitingRoomRequest {
            name: name.clone(),
            buyer_ids: vec![buyer_id.clone()],
            rejoin: self.dice.has_habit("rejoining", 0.5)
        });
        // The room looks at a code only if the buyer's membership is not enough.
        let is_listed = self.sale.grades.get(&buyer_id).is_some_and(|grade| room.grades.contains(grade));
        if !room.grades.is_empty() && !is_listed && !credentials.access_code.is_empty() {
            (enter.access_code, enter.performance) = (credentials.access_code.clone(), self.target());
        } else if self.dice.has_habit("entering in groups", 0.15) {
            enter.buyer_ids.extend([self.dice.pick(&self.sale.buyers), buyer_id.clone()]);
        }
        self.insist(enter).await?.ok();
        for _ in 0..TURN_POLLS_MAX {
            let other = self.dice.pick(&self.sale.performances[1..]).name;
            let performance = if self.dice.has_habit("changing dates", 0.03) { other } else { self.target() };
            match self
                .ask(v1::TakeTurnRequest { name: name.clone(), buyer_id: buyer_id.clone(), performance })
                .await?
            {
                Ok(entrant) if matches!(entrant.state(), State::Admitted | State::Over) => break,
                Err(failure) if failure.reason == Reason::EntrantNotFound => break,
                _ => self.pause(tick_ms..=3 * tick_ms).await,
            }
        }
        if self.dice.has_habit("leaving the room", 0.08) {
            self.insist(v1::LeaveWaitingRoomRequest { name, buyer_id }).await?.ok();
        } else if self.dice.roll(0.1) {
            self.ask(v1::GetWaitingRoomStatusRequest { name }).await?.ok();
        }
        Ok(())
    }

    pub(super) async fn wait_for_offer(
        &self,
        seat: u32,
        credentials: &Credentials,
    ) -> Step<Option<v1::Hold>> {
        let (performance, buyer_id) = (self.target(), self.name.clone());
        let join = |seat| {
            let Credentials { grade, access_code } = credentials.clone();
            v1::JoinWaitlistRequest {
                performance: self.target(),
                seat,
                buyer_id: self.name.clone(),
                grade,
                request_id: self.dice.uuid(),
                access_code,
                ..Default::default()
            }
        };
        if self.insist(join(seat)).await?.is_err_and(|failure| failure.reason != Reason::AlreadyWaiting) {
            return Ok(None);
        }
        if self.dice.has_habit("several waitlists", 0.3) {
            self.insist(join(self.dice.pick(&[
                seat,
                (seat + 1) % self.sale.hall.capacity(),
                self.draw_seat(&self.dice),
            ])))
            .await?
            .ok();
        }
        let (is_watching, mut known) = (self.dice.has_habit("watching offers", 0.4), Vec::new());
        for _ in 0..self.dice.between(1..=4) {
            if is_watching {
                self.watch_offers(&mut known).await
            } else {
                self.pause(400..=900).await
            }
            if let Some(offer) = self
                .list_holds(None)
                .await?
                .into_iter()
                .find(|hold| hold.offer)
                .filter(|_| self.dice.roll(0.8))
            {
                return Ok(Some(offer));
            }
        }
        match self.dice.below(3) {
            0 => drop(
                self.ask(v1::ListWaitlistEntriesRequest {
                    parent: self.target(),
                    buyer_id: buyer_id.clone(),
                })
                .await?,
            ),
            1 => drop(
                self.ask(v1::GetWaitlistEntryRequest {
                    performance: self.target(),
                    seat,
                    buyer_id: buyer_id.clone(),
                    ..Default::default()
                })
                .await?,
            ),
            _ => {}
        }
        if self.dice.has_habit("leaving waitlists", 0.4) {
            self.insist(v1::LeaveWaitlistRequest {
                performance,
                seat,
                buyer_id,
                request_id: self.dice.uuid(),
                ..Default::default()
            })
            .await?
            .ok();
        }
        Ok(None)
    }

    /// Listens for a while. `known` has the offers that were told and whose end was not.
    async fn watch_offers(&self, known: &mut Vec<v1::Offer>) {
        let until = self.end.min(Instant::now() + Duration::from_millis(self.dice.between(600..=2_000)));
        let request = v1::WatchOffersRequest {
            performance: self.target(),
            buyer_id: self.name.clone(),
            known_offers: known.clone(),
        };
        let to = self.world().connect(self.draw_node());
        let Ok(Ok(mut stream)) = timeout_at(
            until,
            open_stream(to, "Waitlist/WatchOffers", request.encode_to_vec().into(), Headers::default()),
        )
        .await
        else {
            return;
        };
        let (opened, mut news) = (self.world().now(), Vec::new());
        while let Ok(Ok(Some(message))) = timeout_at(until, stream.message()).await {
            let Some(piece) = decode::<v1::WatchOffersResponse>(&message).news else { continue };
            let (News::Offer(v1::Offer { hold, .. }) | News::Lapsed(v1::OfferLapsed { hold, .. })) = &piece;
            self.world().note(&self.name, format_args!("hears {piece:?}"));
            known.retain(|offer| offer.hold != *hold);
            known.extend(if let News::Offer(offer) = &piece { Some(offer.clone()) } else { None });
            news.push(piece);
        }
        let (buyer, performance, closed) = (self.name.clone(), self.performance, self.world().now());
        self.told.lock().offer_watches.push(OfferWatch {
            buyer,
            performance,
            opened,
            closed,
            is_cut: Instant::now() < until,
            known: request.known_offers,
            news,
        });
    }
}
