//! The actions that are open to an order's buyer. Each runs the checks of its command, so it is offered exactly if that would succeed.

use super::exchange_seats::{self, SeatSwap};
use super::transfer;
use crate::state::seats::Claim;
use crate::transfers::require_open_policy;
use crate::{
    Audience, BuyerId, CategoryIndex, OrderId, OrderView, RefundBy, Rejection, SeatIndex, Seats, State,
    Timestamp,
};

/// The free seats of the right price that are tried for an exchange. The search holds the lock of the state.
const NEW_SEATS_TRIED_MAX: usize = 128;

#[derive(Clone, Debug)]
pub struct OrderActions {
    pub lines: Vec<LineActions>,
    pub exchanges_left: u32,
    pub full_refunds_until: Option<Timestamp>,
}

#[derive(Clone, Debug)]
pub struct LineActions {
    pub seat: SeatIndex,
    pub refund: Result<OpenAction, Rejection>,
    pub exchange: Result<OpenAction, Rejection>,
    pub transfer: Result<OpenAction, Rejection>,
    pub resale: Result<OpenAction, Rejection>,
}

#[derive(Clone, Debug)]
pub struct OpenAction {
    /// The line's seat, and then those that must go with it.
    pub seats: Seats,
    pub closes_at: Option<Timestamp>,
    /// The refund or the payout.
    pub amount_minor: i64,
}

impl State {
    /// None if there is no such order.
    #[must_use]
    pub fn list_actions(&self, now: Timestamp, id: OrderId) -> Option<OrderActions> {
        let (order, view) = (self.orders.find(id)?, self.order(id)?);
        let (buyer, by): (&BuyerId, _) = (view.buyer, RefundBy::Buyer(view.buyer.clone()));
        let describe = |&seat: &SeatIndex| LineActions {
            seat,
            refund: try_with_bound_seats(seat, |seats| {
                Ok((
                    self.refunds_until(now, id, view.began_at),
                    self.quote_refund(now, &by, id, seats)?.amount_minor,
                ))
            }),
            exchange: try_with_bound_seats(seat, |seats| {
                self.try_exchange(now, &view, seats)?;
                Ok((self.settings().phases.last().map_or(now, |phase| phase.closes_at), 0))
            }),
            transfer: try_with_bound_seats(seat, |seats| {
                transfer::offer(self, now, buyer, id, (seats, ""))?;
                Ok((require_open_policy(self, now)?, 0))
            }),
            resale: try_with_bound_seats(seat, |seats| {
                Ok((
                    self.settings().resale_closes_at(),
                    self.quote_resale(now, buyer, id, seats)?.payouts_minor.iter().sum(),
                ))
            }),
        };
        Some(OrderActions {
            lines: order.seats.iter().map(describe).collect(),
            exchanges_left: exchange_seats::require_exchange_left(self, order).unwrap_or(0),
            full_refunds_until: self.full_refunds_until(now, view.began_at),
        })
    }

    /// Succeeds if some free seats can replace these.
    fn try_exchange(
        &self,
        now: Timestamp,
        order: &OrderView<'_>,
        old_seats: &[SeatIndex],
    ) -> Result<(), Rejection> {
        exchange_seats::check_old_seats(self, now, Some(order.buyer), order.order, old_seats)?;
        let grade = match self
            .settings()
            .phases
            .iter()
            .find(|phase| now < phase.closes_at)
            .map(|phase| &phase.audience)
        {
            Some(Audience::Presale(grades)) => grades.first().cloned(),
            _ => None,
        };
        let mut swap =
            SeatSwap { buyer: Some(order.buyer.clone()), grade, order: order.order, pairs: Vec::new() };
        let lines = order.lines.iter().filter(|line| old_seats.contains(&line.seat));
        let candidates: Vec<_> =
            lines.map(|line| (line.seat, self.list_replacements(line.seat, line.ticket_type()))).collect();
        let mut refusal = None;
        for skipped in 0..NEW_SEATS_TRIED_MAX {
            swap.pairs.clear();
            for (old, free) in &candidates {
                let new =
                    free.iter().skip(skipped).find(|new| swap.pairs.iter().all(|(_, taken)| taken != *new));
                swap.pairs.extend(new.map(|new| (*old, *new)));
            }
            if swap.pairs.len() < old_seats.len() {
                break;
            }
            match exchange_seats::check(self, now, now, &swap) {
                Ok(_) => return Ok(()),
                // A new companion seat without its wheelchair place says nothing about the old seats.
                Err(Rejection::CompanionAlone(pairs))
                    if pairs.iter().any(|(seat, _)| self.seats.claim(*seat) == Claim::Free) => {}
                Err(rejection) => refusal = refusal.or(Some(rejection)),
            }
        }
        Err(refusal.unwrap_or(Rejection::NotEnoughSeats { free: 0 }))
    }

    /// Narrows the search down. The command's own check decides.
    fn list_replacements(&self, old: SeatIndex, ticket_type: &str) -> Vec<SeatIndex> {
        let (settings, tags, types) = (self.settings(), self.seats.tags(), ["", ticket_type]);
        let prices_of =
            |seat| types.map(|name| settings.seat_price(seat, self.layout.category_of(seat), name));
        let prices = prices_of(old);
        let categories = (0..).map(CategoryIndex).take(self.layout.categories.len());
        let has_prices: Vec<bool> = categories
            .map(|category| types.map(|name| settings.ticket_price(category, name)) == prices)
            .collect();
        let by_category = self
            .seats
            .iter()
            .map(|(seat, _)| seat)
            .filter(|&seat| has_prices[usize::from(self.layout.category_of(seat).0)]);
        by_category
            .chain(settings.seat_prices.iter().map(|(seat, _)| *seat))
            .filter(|&seat| {
                self.seats.claim(seat) == Claim::Free && [None, tags.of(old)].contains(&tags.of(seat))
            })
            .filter(|&seat| self.seller_of(seat).is_none() && prices_of(seat) == prices)
            .take(NEW_SEATS_TRIED_MAX)
            .collect()
    }
}

/// Tries an action for a seat, and again with the seats that cannot stay without it. `check` returns the deadline and the amount.
fn try_with_bound_seats(
    seat: SeatIndex,
    check: impl Fn(&[SeatIndex]) -> Result<(Timestamp, i64), Rejection>,
) -> Result<OpenAction, Rejection> {
    let (mut seats, mut first_refusal): (Seats, _) = ([seat].into(), None);
    loop {
        let refusal = match check(&seats) {
            Ok((until, amount_minor)) => {
                return Ok(OpenAction {
                    seats,
                    closes_at: Some(until).filter(|until| until.0 < u64::MAX),
                    amount_minor,
                });
            }
            Err(refusal) => refusal,
        };
        let mut bound: Vec<SeatIndex> = match &refusal {
            Rejection::RemainingSeatsUnqualified(others) => others.to_vec(),
            Rejection::CompanionAlone(pairs) => {
                pairs.iter().flat_map(|&(seat, place)| [seat, place]).collect()
            }
            _ => Vec::new(),
        };
        bound.retain(|other| !seats.contains(other));
        bound.sort_unstable();
        bound.dedup();
        let first = first_refusal.unwrap_or(refusal);
        if bound.is_empty() {
            return Err(first);
        }
        first_refusal = Some(first);
        seats.extend(bound);
    }
}
