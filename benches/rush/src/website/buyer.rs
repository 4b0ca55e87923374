//! A buyer at the seat map: tries, the waitlist, and the fate of a hold.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{bail, ensure};
use earlybird_proto::Reason;
use earlybird_proto::v1::session_request::Command as Call;
use prost::Message as _;
use rand::rngs::SmallRng;
use rand::{RngExt as _, SeedableRng as _};
use tokio::time::{sleep, timeout};

use super::browser::Browser;
use super::checkout::pay_hold;
use super::sale::ShopSale;
use super::seat_map::SeatMap;
use super::tally::Step;
use crate::answer::{Answer, Cause, HoldAck};
use crate::command::{Action, Command};
use crate::ids::{Buyer, Seat};
use crate::ledger::{Entry, RefusedSeat, Span, Unanswered};
use crate::onsale::choices::{Fate, draw_try};

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// From this share of sold seats on, each hold is paid. A sale would otherwise end with several rounds of expiring holds.
const ALL_PAY_FROM: f64 = 0.8;

pub(super) async fn visit_shop(sale: Arc<ShopSale>, buyer: Buyer) -> anyhow::Result<()> {
    buy_seats(&sale, &sale.open_browser(buyer)).await
}

pub(super) async fn buy_seats(sale: &ShopSale, browser: &Arc<Browser>) -> anyhow::Result<()> {
    let rng = &mut SmallRng::seed_from_u64(sale.options.seed << 32 | u64::from(browser.buyer.0));
    let Some(map) = SeatMap::open(sale, browser).await? else { return Ok(()) };
    match map.show_during(Box::pin(map.choose_seats(rng))).await? {
        Some(hold) => Box::pin(pay_hold(sale, browser, hold, rng)).await,
        None => Ok(()),
    }
}

impl SeatMap<'_> {
    /// Returns the hold that the buyer goes on to pay.
    async fn choose_seats(&self, rng: &mut SmallRng) -> anyhow::Result<Option<HoldAck>> {
        let sale = self.sale;
        let Some(hold) = self.get_hold(rng).await? else { return Ok(None) };
        let is_ending = sale.is_settling.load(Ordering::Relaxed)
            || f64::from(sale.view.counts().sold) >= ALL_PAY_FROM * f64::from(sale.seats);
        match Fate::draw(&sale.options, is_ending, rng) {
            Fate::Pay => Ok(Some(hold)),
            Fate::Extend => self.send_command(Action::Extend(hold.hold)).await.map(|_| Some(hold)),
            Fate::Release => self.send_command(Action::Release(hold.hold)).await.map(|_| None),
            Fate::Abandon => Ok(None),
        }
    }

    async fn get_hold(&self, rng: &mut SmallRng) -> anyhow::Result<Option<HoldAck>> {
        let (sale, options) = (self.sale, &self.sale.options);
        let is_returning = sale.is_settling.load(Ordering::Relaxed);
        let mut may_wait = self.element.browser.buyer.0 < sale.accounts.members;
        let tries = if is_returning { 1 } else { (options.tries + rng.random::<f64>()) as u32 };
        for tries_left in (0..tries).rev() {
            sleep(sale.draw_think_time(rng)).await;
            // Who has queued takes any seat in the end.
            let action = if is_returning || sale.website.room && tries_left == 0 {
                Action::HoldBest(1)
            } else {
                draw_try(options, sale.appeal.wanted(sale.opening.elapsed()), &sale.view, sale.seats, rng)
            };
            match self.send_command(action).await? {
                Answer::Hold(hold) => return Ok(Some(hold)),
                Answer::Refused(Cause::Told(Reason::SeatTaken), Some(seat)) if may_wait => {
                    may_wait = false;
                    if let offer @ Some(_) = self.wait_for_seat(seat).await? {
                        return Ok(offer);
                    }
                }
                Answer::Refused(Cause::Told(Reason::NotAdmitted), _) => break,
                Answer::Refused(cause, _) => {
                    ensure!(cause.is_ordinary(), "a hold was refused with {}", cause.name())
                }
                _ => {}
            }
        }
        Ok(None)
    }

    /// The member keeps the page open until the seat is offered or sold.
    async fn wait_for_seat(&self, seat: Seat) -> anyhow::Result<Option<HoldAck>> {
        let (sale, element) = (self.sale, &self.element);
        if self.can_poll {
            element
                .browser
                .open_page(
                    &format!("/waitlist/{}", element.performance),
                    Some(vec![("buyer".into(), element.buyer_id.clone())]),
                )
                .await?;
        }
        let Answer::Place(_) = self.send_command(Action::Join(seat)).await? else { return Ok(None) };
        self.has_joined.notify_one();
        loop {
            if timeout(LOOK_EVERY, self.has_offer.notified()).await.is_ok() {
                let sent = sale.clock.now();
                let offer = self.read_offers().await?;
                return Ok(offer.inspect(|&offer| {
                    sale.record_entry(sent, Entry::Offered(element.browser.buyer, offer))
                }));
            }
            if sale.view.is_sold(seat) || sale.view.is_free(seat) {
                return Ok(None);
            }
        }
    }

    async fn send_command(&self, action: Action) -> anyhow::Result<Answer> {
        let (sale, buyer, sent) = (self.sale, self.element.browser.buyer, self.sale.clock.now());
        let command = Command { serial: sale.next_serial(), buyer, action };
        let answer = self
            .call_method(&command)
            .await
            .inspect_err(|_| sale.ledger.lock().unanswered.push(Unanswered { sent, command }))?;
        let span = Span { sent, acked: sale.clock.now() };
        let (step, entry) = match (action, answer) {
            (Action::Join(seat), Answer::Place(position)) => {
                (Step::JoinWaitlist, Some(Entry::Joined(buyer, seat, position)))
            }
            (Action::Join(_), _) => (Step::JoinWaitlist, None),
            (Action::Extend(_), Answer::Hold(hold)) => {
                (Step::ExtendOrRelease, Some(Entry::Extended(buyer, hold)))
            }
            (Action::Release(hold), Answer::Hold(_)) => {
                (Step::ExtendOrRelease, Some(Entry::Released(buyer, hold)))
            }
            (Action::Extend(_) | Action::Release(_), _) => (Step::ExtendOrRelease, None),
            (_, Answer::Hold(hold)) => (Step::Hold, Some(Entry::Held(buyer, hold))),
            _ => (Step::RejectedHold, None),
        };
        if let Some(entry) = entry {
            sale.record_entry(sent, entry);
        } else if let Answer::Refused(Cause::Told(Reason::SeatTaken), Some(seat)) = answer {
            sale.ledger.lock().record_refused_seat(RefusedSeat { seat, buyer, span });
        }
        sale.network.tally.record_step(step, span.acked.since(sent));
        Ok(answer)
    }

    async fn call_method(&self, command: &Command) -> anyhow::Result<Answer> {
        let (method, request) = match self.sale.names.wire_as(command, self.element.buyer_id.clone()) {
            Call::HoldSeats(request) => ("Seating/HoldSeats", request.encode_to_vec()),
            Call::HoldBestAvailable(request) => ("Seating/HoldBestAvailable", request.encode_to_vec()),
            Call::ExtendHold(request) => ("Seating/ExtendHold", request.encode_to_vec()),
            Call::ReleaseHold(request) => ("Seating/ReleaseHold", request.encode_to_vec()),
            Call::JoinWaitlist(request) => {
                let reply = self.element.call("Waitlist/JoinWaitlist", request.encode_to_vec()).await?;
                return Ok(reply.map_or_else(|refusal| refusal, |entry| Answer::of_place(&entry)));
            }
            _ => bail!("a seat map does not send {}", command.kind().label()),
        };
        Ok(self
            .element
            .call(method, request)
            .await?
            .map_or_else(|refusal| refusal, |hold| Answer::of_hold(&hold)))
    }
}
