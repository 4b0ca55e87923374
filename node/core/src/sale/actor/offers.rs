//! Offers of freed seats. While the store takes nothing, nobody hears of an offer, but its time runs: an outage would use up the
//! waitlist. So none is made then, and one that was made in the first moment of an outage begins anew after it.

use std::sync::Arc;

use earlybird_engine::{
    Action, BuyerId, Command, Decision, Entry, Event, HoldView, State, Timestamp, decide,
};
use tokio::time::Instant;

use super::timers::HoldDeadline;
use super::{ActorState, STORE_SEEN_WITHIN};
use crate::runtime::clock::millis;
use crate::sale::shard::offers::{OfferNews, open_offers};

impl ActorState {
    pub(super) fn wait_for_store(&mut self, alarm: HoldDeadline, now: Timestamp) {
        self.unoffered.push_back(alarm);
        self.store_away_since.get_or_insert(now);
    }

    /// Remembers since when the store takes nothing. Holds that lapse meanwhile say so: their buyers could not pay.
    pub(super) fn notice_outage(&mut self, now: Timestamp) {
        let silence = self.lane.append_age();
        if silence > STORE_SEEN_WITHIN {
            self.store_away_since.get_or_insert(Timestamp(now.0.saturating_sub(millis(silence))));
        }
    }

    /// Gives offers all of their time again that the store has taken only now. Nobody could hear of them before. Returns false if
    /// the bucket is being handed over: if it stays after all, they are renewed then.
    pub(super) fn renew_late_offers(&mut self, now: Timestamp) -> bool {
        if !self.shard.has_late_offers() {
            return true;
        }
        let (shard, instant) = (Arc::clone(&self.shard), Instant::now());
        let mut state = shard.state.write();
        if shard.is_sealed() {
            return false;
        }
        let mut decided = Vec::new();
        for (buyer, news) in shard.take_late_offers() {
            let OfferNews::Offered { hold, seat, .. } = news else { continue };
            let renew = Command { clock_lead: shard.clock_lead(), ..Action::RenewOffer { hold }.into() };
            let Ok(Decision::Commit(entry)) = decide(&state, now, &renew) else {
                // The sale is over, or the offer is paid already. If the offer has ended, its buyer was told so.
                if state.hold(hold).is_some() {
                    shard.publish_offer_news(&buyer, news);
                }
                continue;
            };
            let (mut renewed, _) = self.apply_entry(&mut state, &entry, instant);
            if let Some(offer) = state.hold(hold) {
                let deadline = state.lapses_at(now, offer.deadline);
                renewed.news.push((buyer, OfferNews::Offered { hold, seat, deadline }));
            }
            decided.push(renewed);
        }
        self.push_to_lane(&state, decided);
        true
    }

    /// Whether the store has taken something just now, or since it was asked.
    pub(super) fn is_store_there(&mut self) -> bool {
        let just_now = Instant::now().checked_sub(STORE_SEEN_WITHIN);
        let is_there = self.asked_store_at.or(just_now).is_some_and(|since| self.lane.has_taken_since(since));
        if is_there {
            self.asked_store_at = None;
        }
        is_there
    }

    /// Offers that an entry makes or ends. Called before the entry is applied, while the ended holds are still in the state.
    pub(super) fn offer_news_of(&self, state: &State, entry: &Entry) -> Vec<(BuyerId, OfferNews)> {
        let mut news = Vec::new();
        for event in &entry.events {
            match event {
                Event::Offered { hold, buyer, seat, deadline, .. } => {
                    let (hold, seat, deadline) = (*hold, *seat, state.lapses_at(entry.at, *deadline));
                    news.push((buyer.clone(), OfferNews::Offered { hold, seat, deadline }));
                }
                Event::GroupOffered { buyer, offer } => {
                    let (hold, seat, deadline) = (
                        offer.hold_id(),
                        offer.seat_indexes()[0],
                        state.lapses_at(entry.at, offer.deadline()),
                    );
                    news.push((buyer.clone(), OfferNews::Offered { hold, seat, deadline }));
                }
                // Offers that have waited have another deadline from here on.
                Event::SaleResumed if state.hold_time(entry.at) < entry.at => {
                    news.extend(open_offers(state, entry.at, state.holds()));
                }
                Event::Expired { hold } | Event::Released { hold } => {
                    news.extend(state.hold(*hold).and_then(lapsed_offer));
                }
                Event::PaymentDeclined { order, freed: true, .. } => {
                    let hold = state.order(*order).and_then(|order| state.hold(order.hold));
                    news.extend(hold.and_then(lapsed_offer));
                }
                Event::PerformanceCancelled => {
                    news.extend(state.holds().filter(|hold| hold.order.is_none()).filter_map(lapsed_offer));
                }
                _ => {}
            }
        }
        news
    }
}

pub(super) fn makes_offer(entry: &Entry) -> bool {
    entry.events.iter().any(Event::is_offer)
}

/// The news for the buyer of a hold that ends without being paid for; none unless the hold was an offer.
fn lapsed_offer(hold: HoldView<'_>) -> Option<(BuyerId, OfferNews)> {
    let seat = *hold.seats.first().filter(|_| hold.is_offer)?;
    Some((hold.buyer.clone(), OfferNews::Lapsed { hold: hold.hold, seat }))
}
