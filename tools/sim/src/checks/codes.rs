//! An access code keeps to its buyers and tickets, and refusals about it are true (I16).

use std::collections::{BTreeMap, BTreeSet};

use earlybird_engine::Event;
use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::{Reason, v1};

use super::allowances::Allowances;
use super::records::Records;
use crate::describe::describe_attempt;
use crate::methods::Request;
use crate::model::prices::Checkout;
use crate::model::rules::SeatWish;
use crate::model::{SaleModel, fold_name};
use crate::sale::fold_code;
use crate::told::{Attempt, Call};

/// Every node follows a revocation or a freeing within this time.
const FOLLOWS_WITHIN_MS: u64 = 5_000;

/// The buyer and the code of a request that redeems one. The clients send a code with a payment only for a ticket type with grades.
fn find_use(request: &Request) -> Option<(&str, &str)> {
    let (buyer, code): (&str, &str) = match request {
        Request::JoinWaitlist(sent) => (&sent.buyer_id, &sent.access_code),
        Request::ExchangeSeats(sent) => (&sent.buyer_id, &sent.access_code),
        Request::RedeemAccessCode(sent) => (&sent.buyer_id, &sent.code),
        Request::EnterWaitingRoom(sent) => (&sent.buyer_ids[0], &sent.access_code),
        Request::QuotePrice(_) => return None,
        _ => SeatWish::of_request(request)
            .map(|wish| (wish.buyer, wish.access_code))
            .or(Checkout::of_request(request).map(|sent| (sent.buyer, sent.access_code)))?,
    };
    (!code.is_empty()).then_some((buyer, code))
}

/// Whether the buyer may have a number from another call. The room then tells that place, whatever code this call has.
fn may_enter_again(records: &Records<'_>, call: &Call) -> bool {
    let Request::EnterWaitingRoom(sent) = &*call.request else { return false };
    records.told.calls.iter().any(|other| {
        let first = match &*other.request {
            Request::EnterWaitingRoom(first) => first,
            Request::AdmitBuyer(admit) => {
                return admit.buyer_id == sent.buyer_ids[0] && other.may_be_executed();
            }
            _ => return false,
        };
        // Two calls with one code must not excuse each other.
        let may_be_first = other.first_sent < call.first_sent
            || first.access_code != sent.access_code
                && call.attempts.iter().any(|attempt| other.first_sent < attempt.ended);
        may_be_first && first.buyer_ids.contains(&sent.buyer_ids[0]) && other.may_be_executed()
    })
}

pub(super) fn check_codes(records: &Records<'_>, allowances: &Allowances) -> Vec<String> {
    let mut violations = Vec::new();
    for (call, attempt) in records.attempts().filter(|(_, attempt)| attempt.is_acknowledged()) {
        if find_use(&call.request).is_some_and(|(_, typed)| records.sale().find_code(typed).is_none())
            && !may_enter_again(records, call)
        {
            violations.push(format!("I16: an unknown code is accepted: {}", describe_attempt(call, attempt)));
        }
    }
    for code in records.sale().codes.iter().filter(|_| !records.sale().may_lose_commits) {
        let is_own = |typed: &str| fold_code(typed) == fold_code(&code.code);
        let calls = || records.told.calls.iter();
        let judge = CodeJudge {
            records,
            allowances,
            code,
            uses: calls()
                .filter_map(|call| {
                    find_use(&call.request).filter(|(_, typed)| is_own(typed)).map(|(buyer, _)| (buyer, call))
                })
                .collect(),
            revocations: calls()
                .filter(
                    |call| matches!(&*call.request, Request::RevokeAccessCode(sent) if is_own(&sent.code)),
                )
                .collect(),
            frees: calls()
                .filter(|call| matches!(&*call.request, Request::FreeAccessCode(sent) if is_own(&sent.code)))
                .count(),
        };
        violations.extend(
            judge
                .check_buyers()
                .or_else(|| judge.check_tickets())
                .map(|fault| format!("I16: {} {fault}", code.code)),
        );
        for &(buyer, call) in judge.uses.iter().filter(|(buyer, _)| !records.outside.is_erased(buyer)) {
            let untrue = call.attempts.iter().find(|attempt| !judge.is_true(buyer, call, attempt));
            violations.extend(untrue.map(|attempt| {
                format!("I16: the answer about a code is wrong: {}", describe_attempt(call, attempt))
            }));
        }
    }
    violations
}

struct CodeJudge<'a> {
    records: &'a Records<'a>,
    allowances: &'a Allowances,
    code: &'a v1::AccessCode,
    uses: Vec<(&'a str, &'a Call)>,
    revocations: Vec<&'a Call>,
    frees: usize,
}

/// The holds and the orders of one performance that a code has opened, each with whether that is certain.
#[derive(Default)]
struct Opened {
    holds: BTreeMap<u64, bool>,
    orders: BTreeSet<u64>,
}

impl Opened {
    /// The buyer and the number of seats of each that counts.
    fn list_counted<'m>(&self, state: &'m SaleModel, includes_uncertain: bool) -> Vec<(&'m str, usize)> {
        let counts =
            |hold: &u64| self.holds.get(hold).is_some_and(|is_certain| *is_certain || includes_uncertain);
        let holds = state.holds.iter().filter(|(number, hold)| {
            counts(number) || hold.order.is_some_and(|order| self.orders.contains(&order))
        });
        let orders =
            state.orders.iter().filter(|(number, order)| counts(&order.hold) || self.orders.contains(number));
        let sold = orders
            .map(|(_, order)| (&*order.wire.buyer_id, order.wire.seats_left.len() + order.wire.resales.len()))
            .filter(|(_, seats)| *seats > 0);
        holds.map(|(_, hold)| (&*hold.buyer, hold.seats.len())).chain(sold).collect()
    }
}

impl CodeJudge<'_> {
    fn counts_tickets(&self) -> bool {
        self.code.tickets_max > 0 || self.code.frees_when_unused
    }

    fn check_buyers(&self) -> Option<String> {
        let accepted = self.uses.iter().filter(|(_, call)| {
            call.attempts.iter().any(Attempt::is_acknowledged) && !may_enter_again(self.records, call)
        });
        let buyers: BTreeSet<&str> = accepted.map(|(buyer, _)| *buyer).collect();
        let has_too_many =
            !self.code.frees_when_unused && buyers.len() > self.code.buyers_max as usize * (1 + self.frees);
        has_too_many.then(|| format!("is accepted for {buyers:?}"))
    }

    fn find_opened(&self, index: usize) -> Opened {
        let (journal, mut opened) = (&self.records.journals[index], Opened::default());
        for (sequence, entry) in (1..).zip(journal.entries()) {
            let Some(call) = journal
                .find_call(&self.records.told, sequence)
                .filter(|call| self.uses.iter().any(|(_, own)| std::ptr::eq(*own, *call)))
            else {
                continue;
            };
            match &entry.events[0] {
                Event::Held { hold, .. } => {
                    // The node looks at the phase before the hold is decided, so the whole time of the call counts.
                    let asked_at = self.allowances.start_unix_ms + call.first_sent.ms
                        - self.allowances.find_error_at(entry.at.0);
                    let is_presale = |(state, time): (&SaleModel, u64)| {
                        state.terms.find_phase(time).is_some_and(|phase| phase.kind() == Kind::Presale)
                    };
                    let earlier = journal.state(
                        journal.entries().iter().take_while(|entry| entry.at.0 + 2_000 < asked_at).count(),
                    );
                    let presales = [
                        (earlier, asked_at),
                        (journal.state(sequence), asked_at),
                        (journal.state(sequence), entry.at.0),
                    ]
                    .map(is_presale);
                    let is_allotted =
                        SeatWish::of_request(&call.request).is_some_and(|wish| !wish.allotment.is_empty());
                    if is_allotted || presales.contains(&true) || journal.state(sequence).terms.revision > 0 {
                        opened.holds.insert(hold.0, is_allotted || !presales.contains(&false));
                    }
                }
                Event::PaymentBegun { order, charges, .. }
                    if charges.iter().any(|charge| fold_name(&charge.ticket_type) == "member") =>
                {
                    _ = opened.orders.insert(order.0)
                }
                _ => {}
            }
        }
        opened
    }

    /// At every commit, and in the last list of codes.
    fn check_tickets(&self) -> Option<String> {
        if !self.counts_tickets() {
            return None;
        }
        let opened: Vec<Opened> =
            (0..self.records.journals.len()).map(|index| self.find_opened(index)).collect();
        let count = |states: &[&SaleModel], includes_uncertain| {
            let counted: Vec<_> = opened
                .iter()
                .zip(states)
                .flat_map(|(opened, state)| opened.list_counted(state, includes_uncertain))
                .collect();
            let buyers = counted
                .iter()
                .map(|(buyer, _)| *buyer)
                .filter(|buyer| !self.records.outside.is_erased(buyer))
                .collect::<BTreeSet<_>>()
                .len();
            (buyers, counted.iter().map(|(_, seats)| *seats as u32).sum::<u32>())
        };
        for states in self.records.walk_commits() {
            let (buyers, tickets) = count(&states, false);
            let has_too_many_buyers =
                self.code.frees_when_unused && buyers > self.code.buyers_max as usize * (1 + self.frees);
            if self.code.tickets_max > 0 && tickets > self.code.tickets_max || has_too_many_buyers {
                return Some(format!("has {tickets} tickets of {buyers} buyers"));
            }
        }
        let last: Vec<_> = self.records.journals.iter().map(|journal| journal.last_state()).collect();
        let list = self
            .records
            .attempts()
            .filter(|(call, _)| {
                call.client.starts_with("inspector") && matches!(*call.request, Request::ListAccessCodes(_))
            })
            .last()?;
        let listed = list
            .1
            .reply::<v1::ListAccessCodesResponse>()?
            .access_codes
            .into_iter()
            .find(|listed| listed.code == self.code.code)
            .map(|listed| listed.tickets);
        let is_settled = last.iter().all(|state| state.holds.is_empty());
        let expected = count(&last, false).1..=count(&last, true).1;
        (is_settled && listed.is_none_or(|tickets| !expected.contains(&tickets)))
            .then(|| format!("is listed with {listed:?} tickets instead of {expected:?}"))
    }

    fn is_true(&self, buyer: &str, call: &Call, attempt: &Attempt) -> bool {
        let performance = call.performance.map_or("", |index| &self.records.sale().performances[index].name);
        let is_elsewhere = !self.code.performances.is_empty()
            && !self.code.performances.iter().any(|name| name == performance);
        if attempt.is_acknowledged() {
            let has_followed =
                |revocation: &Attempt| revocation.ended.ms + FOLLOWS_WITHIN_MS < call.first_sent.ms;
            let is_revoked = self.revocations.iter().filter_map(|call| call.first_reply()).any(has_followed)
                && !self.allowances.may_be_stale(attempt);
            let has_grade = !matches!(*call.request, Request::RedeemAccessCode(_))
                || attempt
                    .reply::<v1::RedeemAccessCodeResponse>()
                    .is_some_and(|told| told.grade == self.code.grade);
            return !is_elsewhere && has_grade && !is_revoked || may_enter_again(self.records, call);
        }
        let Some(failure) = attempt.refusal() else { return true };
        let earlier = || self.uses.iter().filter(|(_, other)| other.first_sent < attempt.ended);
        let others =
            earlier().map(|(other, _)| *other).filter(|other| *other != buyer).collect::<BTreeSet<_>>().len();
        // An erased buyer who comes back is another buyer.
        let others = others + earlier().filter(|(other, _)| self.records.outside.is_erased(other)).count();
        match failure.reason {
            Reason::AccessCodeInvalid => {
                let is_join = matches!(*call.request, Request::JoinWaitlist(_)) && self.code.tickets_max > 0;
                is_elsewhere
                    || is_join
                    || self.revocations.iter().any(|revocation| revocation.first_sent < attempt.ended)
            }
            Reason::AccessCodeUsed if self.counts_tickets() => {
                others > 0 && (self.code.tickets_max > 0 || others >= self.code.buyers_max as usize)
            }
            Reason::AccessCodeUsed => {
                let is_bound = earlier().any(|(own, call)| {
                    *own == buyer
                        && !may_enter_again(self.records, call)
                        && call.first_reply().is_some_and(|reply| reply.ended < attempt.sent)
                });
                others >= self.code.buyers_max as usize && (!is_bound || self.frees > 0)
            }
            Reason::LimitReached
                if failure.metadata.get("limit").is_some_and(|limit| limit == "tickets_max") =>
            {
                let asked = earlier().map(|(_, call)| {
                    SeatWish::of_request(&call.request).map_or(4, |wish| wish.count)
                        * call.attempts.len() as u32
                });
                self.code.tickets_max > 0 && asked.sum::<u32>() > self.code.tickets_max
            }
            _ => true,
        }
    }
}
