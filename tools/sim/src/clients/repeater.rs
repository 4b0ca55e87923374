//! Requests that come again, as a double click, a proxy or a queue of retries would send them, and bursts of commands in a session.

use std::collections::BTreeMap;
use std::time::Duration;

use earlybird_proto::{Reason, v1};
use tokio::time::timeout;

use super::caller::{Client, Gone, Step};
use crate::methods::{Request, message};
use crate::told::{Attempt, Call, Outcome};
use crate::wire::{SessionStream, no_answer, to_command};

/// A performance remembers a request id for 30 minutes, and until 64 newer requests of its buyer.
const REMEMBERED_MS: u64 = 25 * 60_000;
const NEWER_REQUESTS_MAX: usize = 40;
const BURST_TIMEOUT: Duration = Duration::from_secs(3);

impl Client {
    /// Sends any earlier mutation of any client again, whatever became of it.
    pub(super) async fn repeat_any(&self) -> Step {
        let (index, call) = {
            let calls = &self.told.lock().calls;
            let repeatable: Vec<usize> =
                (0..calls.len()).filter(|index| self.is_repeatable(&calls[*index])).collect();
            // Rare methods get as many repeats as common ones.
            let method = calls[self.dice.pick_any(&repeatable).ok_or(Gone)?].request.method();
            let mut methods: Vec<_> = repeatable.iter().map(|index| calls[*index].request.method()).collect();
            methods.sort_unstable();
            methods.dedup();
            let method = self.dice.pick(&[method, self.dice.pick(&methods)]);
            let index = self.dice.pick(
                &repeatable
                    .into_iter()
                    .filter(|index| calls[*index].request.method() == method)
                    .collect::<Vec<_>>(),
            );
            let newer = calls[index..]
                .iter()
                .filter(|other| other.client == calls[index].client && other.request.is_journalled());
            ((newer.count() < NEWER_REQUESTS_MAX).then_some(index).ok_or(Gone)?, calls[index].clone())
        };
        if let Request::JoinWaitlist(sent) = &*call.request
            && call.first_reply().is_some()
            && self.dice.roll(0.3)
            && !self.sale.may_lose_commits
        {
            let other = v1::JoinWaitlistRequest { buyer_id: "another".into(), ..sent.clone() };
            let reason = self.peek(other).await.err().map(|failure| failure.reason);
            let is_decided = reason.is_none_or(|reason| {
                matches!(reason, Reason::SeatFree | Reason::PresaleOnly | Reason::NotAdmitted)
            });
            self.expect(!is_decided || self.sale.profile.has_faults, || {
                format!("I8: a request id with another body gets {reason:?}")
            });
            return Ok(());
        }
        self.attempt(index, self.world().now(), None).await;
        Ok(())
    }

    fn is_repeatable(&self, call: &Call) -> bool {
        use Request::*;
        let is_recent = self.world().elapsed_ms() < call.first_sent.ms + REMEMBERED_MS;
        let is_repeatable = match *call.request {
            CheckIn(_) | CancelPerformance(_) | SettlePayment(_) | RevokeScanner(_) | UndoCheckIn(_)
            | RevokeAccessCode(_) => true,
            SellHold(_) | IssueComplimentary(_) | ExchangeSeats(_) => true,
            // The curator checks each answer at once, and expects a refused request to stay without effect.
            _ if call.client.starts_with("curator") => {
                is_recent && call.request.id().is_some() && call.first_reply().is_some()
            }
            _ => call.request.id().is_some() && (is_recent || !call.request.is_journalled()),
        };
        is_repeatable && !call.attempts.is_empty() && !call.client.starts_with("probe")
    }

    /// Sends several commands at once through one session. Some are the same request twice.
    pub(super) async fn send_burst(&self, favourite_seat: u32) -> Step {
        let (sent, mut calls) = (self.world().now(), Vec::new());
        for _ in 0..self.dice.between(2..=9) {
            let repeated = self.dice.pick_any(&calls).filter(|_| self.dice.roll(0.2));
            calls.push(repeated.unwrap_or_else(|| self.add_call(self.draw_command(favourite_seat), sent).0));
        }
        let write = |(tag, index): (u64, &usize)| v1::SessionRequest {
            tag,
            // The owner's reply to a command with such a time-out comes while the session waits for the others.
            timeout_ms: if self.dice.has_habit("short time-outs", 0.15) {
                1 + self.dice.below(15)
            } else {
                0
            },
            command: to_command(&self.told.lock().calls[*index].request),
        };
        let commands = (0..).zip(&calls).map(write).collect();
        let (node, is_batched, mut open) =
            (self.draw_node(), self.dice.roll(0.7), BTreeMap::from_iter(calls.into_iter().enumerate()));
        let end = |position, index, outcome| {
            self.end_attempt(
                index,
                Attempt { node, position: Some(position), sent, ended: self.world().now(), outcome },
            )
        };
        let exchange = async {
            let mut stream = SessionStream::open(self.world().connect(node), is_batched).await?;
            stream.send(commands);
            while !open.is_empty() {
                for (tag, outcome) in stream.receive().await? {
                    end(
                        tag as usize,
                        open.remove(&(tag as usize))
                            .expect("a session answers each command once, with its tag"),
                        outcome,
                    );
                }
            }
            Ok::<_, tonic::Status>(())
        };
        timeout(BURST_TIMEOUT, exchange).await.ok();
        self.world().count_attempt(&self.name, sent);
        open.into_iter().for_each(|(position, index)| {
            end(position, index, Outcome::Unknown(no_answer("the session is broken")))
        });
        Ok(())
    }

    fn draw_command(&self, favourite_seat: u32) -> Request {
        let (performance, buyer_id, request_id) = (
            self.target(),
            self.dice.pick(&[self.name.clone(), self.dice.pick(&self.sale.buyers)]),
            self.dice.uuid(),
        );
        let seat = (favourite_seat + self.dice.below(3)) % self.sale.hall.capacity();
        match (self.dice.below(10), self.recall(|board| &board.holds)) {
            (0, Ok(hold)) => {
                v1::ReleaseHoldRequest { name: hold.name, buyer_id: hold.buyer_id, request_id }.into()
            }
            (1, Ok(hold)) => {
                v1::ExtendHoldRequest { name: hold.name, buyer_id: hold.buyer_id, request_id }.into()
            }
            (2..5, _) => message!(JoinWaitlistRequest { performance, seat, buyer_id, request_id }).into(),
            (5, _) => {
                v1::LeaveWaitlistRequest { performance, seat, buyer_id, request_id, ..Default::default() }
                    .into()
            }
            _ => message!(HoldSeatsRequest { performance, buyer_id, seats: vec![seat], request_id }).into(),
        }
    }
}
