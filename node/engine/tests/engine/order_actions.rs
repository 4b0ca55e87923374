//! The actions that an order offers, against the commands themselves.

use std::collections::BTreeMap;

use earlybird_engine::*;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::handovers::draw_states;

fn act(state: &mut State, now: Timestamp, action: Action) {
    if let Ok(Decision::Commit(entry)) = decide(state, now, &action.into()) {
        evolve(state, &entry, &mut Vec::new());
    }
}

fn change_terms(state: &mut State, now: Timestamp, rng: &mut StdRng) {
    let mut settings = state.settings().clone();
    let [start, refunds, transfers, full_refunds, sale] =
        [(); 5].map(|()| now.0 - 1_000 + rng.random_range(0..4_000));
    (settings.refunds.buyers_may_refund, settings.refunds.closes_at) =
        (rng.random_bool(0.7), Some(Timestamp(refunds)));
    (settings.phases[0].opens_at, settings.phases[0].closes_at) = (Timestamp(0), Timestamp(sale));
    settings.seat_prices = (0..3)
        .filter(|_| rng.random_bool(0.3))
        .map(|seat| (SeatIndex(seat), SeatPrice::Amount(70)))
        .collect();
    let extension = settings.extension.as_mut().expect("terms of a market");
    extension.exchanges_max = rng.random_range(0..3);
    extension.transfer_policy = Some(TransferPolicy { closes_at_ms: Some(transfers), ..Default::default() });
    extension.resale_policy.as_mut().expect("a market has resale").only_when_sold_out = rng.random();
    let postponement = Some(Postponement { full_refunds_until_ms: full_refunds, ..Default::default() });
    extension
        .former_starts
        .extend(rng.random_bool(0.3).then(|| FormerStart { postponement, ..Default::default() }));
    let terms =
        Terms { revision: 1, display_name: "Carmen".into(), start_time: Some(Timestamp(start)), settings };
    act(state, now, Action::ChangeTerms { terms: Box::new(terms), assumes_no_buyers: false });
}

/// Each way to ask for a refund, an exchange, a transfer and a resale of a seat.
fn list_commands(view: &OrderView<'_>, seat: SeatIndex) -> [Vec<Action>; 4] {
    let (buyer, order, seats) = (|| view.buyer.clone(), view.order, || Seats::from([seat]));
    let swap =
        |new| SeatSwap { buyer: Some(buyer()), grade: None, order, pairs: vec![(seat, SeatIndex(new))] };
    let step = TransferStep::Offer { seats: seats(), secret: "secret".into() };
    [
        vec![Action::BeginRefund {
            by: RefundBy::Buyer(buyer()),
            order,
            seats: seats(),
            note: "".into(),
            to_account: false,
            confirmed_minor: None,
        }],
        (0..9).map(|new| Action::ExchangeSeats(Box::new(swap(new)))).collect(),
        vec![Action::Transfer(Box::new(TransferRequest { buyer: Some(buyer()), order, step }))],
        vec![Action::ListForResale {
            buyer: buyer(),
            order,
            seats: seats(),
            to_account: false,
            confirmed_minor: None,
        }],
    ]
}

#[test]
fn action_is_offered_exactly_if_it_would_succeed_and_until_its_deadline() {
    let mut seen = BTreeMap::<_, u32>::new();
    for world in 0..150 {
        let mut rng = StdRng::seed_from_u64(world);
        for (mut state, now) in draw_states(world).step_by(10) {
            change_terms(&mut state, now, &mut rng);
            for (order, line) in state.orders().flat_map(|order| {
                state.list_actions(now, order.order).unwrap().lines.into_iter().map(move |line| (order, line))
            }) {
                let offers = [line.refund, line.exchange, line.transfer, line.resale];
                for (kind, (offer, commands)) in
                    offers.into_iter().zip(list_commands(&order, line.seat)).enumerate()
                {
                    let succeeds =
                        |at| commands.iter().any(|action| decide(&state, at, &action.clone().into()).is_ok());
                    assert_eq!(offer.is_ok(), succeeds(now), "world {world}: {offer:?} {commands:?}");
                    *seen.entry((kind, offer.is_ok())).or_default() += 1;
                    if let Ok(OpenAction { closes_at: Some(close), .. }) = offer {
                        assert!(
                            succeeds(Timestamp(close.0 - 1)) && !succeeds(close),
                            "world {world}: {close:?} {commands:?}"
                        );
                    }
                }
            }
        }
    }
    assert!(seen.len() == 8 && seen.values().all(|count| *count >= 100), "{seen:?}");
}
