//! Random histories of groups, transfer and resale, followed by their model.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::*;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use crate::model_market::{MarketModel, MarketTerms};

const WORLDS: u64 = 600;
const STEPS: u64 = 400;
const BUYERS: [&str; 6] = ["a", "b", "c", "d", "e", "f"];
const OPENS: Timestamp = Timestamp(1_000_000);

struct Market {
    rng: StdRng,
    terms: MarketTerms,
    state: State,
    now: Timestamp,
    model: MarketModel,
    holds: Vec<HoldId>,
    links: Vec<Transfer>,
    codes: Vec<Reading>,
}

#[test]
fn groups_transfers_and_resale_follow_their_model() {
    let mut kinds = BTreeMap::<&str, u32>::new();
    for world in 0..WORLDS {
        let mut market = Market::new(StdRng::seed_from_u64(world));
        for step in 0..STEPS {
            market.now = market.now.plus(Millis(market.rng.random_range(0..200)));
            let mut action = market.draw_action();
            while let Some(next) = action.take() {
                for event in market.act(next).unwrap_or_else(|violation| panic!("world {world}: {violation}"))
                {
                    *kinds.entry(event.kind()).or_default() += 1;
                }
                let is_due = market.state.next_follow_up(market.now).is_some_and(|due| due <= market.now);
                action = is_due.then_some(Action::FollowUp);
                assert!(
                    is_due || market.model.find_owed(market.now.0).is_none(),
                    "world {world}: {:?}",
                    market.model.find_owed(market.now.0)
                );
            }
            if step % 40 == 0 {
                let snapshot = decode_snapshot(&encode_snapshot(&market.state.snapshot())).unwrap();
                let restored = State::restore(
                    row_of(market.terms.seats),
                    Arc::new(market.state.settings().clone()),
                    snapshot,
                )
                .unwrap();
                assert_eq!(restored, market.state, "world {world}");
                market.state = restored;
            }
        }
        market.compare_money();
    }
    for kind in [
        "group_offered",
        "group_left",
        "transfer_accepted",
        "transfer_cancelled",
        "transfer_returned",
        "resold",
        "listing_ended",
        "listing_recalled",
        "late_sold",
    ] {
        assert!(kinds.get(kind).is_some_and(|count| *count >= 50), "{kind} is too rare: {kinds:?}");
    }
}

/// The states of random histories, each with its time.
pub(crate) fn draw_states(world: u64) -> impl Iterator<Item = (State, Timestamp)> {
    let mut market = Market::new(StdRng::seed_from_u64(world));
    (0..STEPS).map(move |_| {
        market.now = market.now.plus(Millis(market.rng.random_range(0..200)));
        let mut action = market.draw_action();
        while let Some(next) = action.take() {
            market.act(next).expect("the model agrees");
            action = market
                .state
                .next_follow_up(market.now)
                .filter(|due| *due <= market.now)
                .map(|_| Action::FollowUp);
        }
        (market.state.clone(), market.now)
    })
}

fn row_of(seats: u32) -> Arc<Layout> {
    let place = |centre_distance| SeatPlace {
        category: CategoryIndex(0),
        row: RowIndex(0),
        centre_distance,
        is_for_wheelchair: false,
    };
    let row =
        Row { zone: ZoneIndex(0), front_distance: 0, blocks: vec![(0..seats).map(SeatIndex).collect()] };
    let (categories, zones) = (vec!["standard".into()], vec!["floor".into()]);
    Arc::new(Layout {
        categories,
        zones,
        rows: vec![row],
        seats: (0..seats).map(place).collect(),
        ..Layout::default()
    })
}

impl Market {
    fn new(mut rng: StdRng) -> Self {
        let fee_per_seat_minor = *[0, 10, 10, 500].choose(&mut rng).expect("a choice");
        let terms = MarketTerms {
            seats: rng.random_range(3..9),
            seats_per_buyer_max: rng.random_range(3..6),
            price_minor: 100,
            booking_fee_minor: 7,
            payout_minor: (95 - fee_per_seat_minor).max(0),
            resale_closes_at: OPENS.0 + rng.random_range(20_000..60_000),
        };
        let resale = ResalePolicy {
            closes_at_ms: Some(terms.resale_closes_at),
            fee_basis_points: 500,
            fee_per_seat_minor,
            ..ResalePolicy::default()
        };
        let extension = TermsExtension {
            resale_policy: Some(resale),
            transfer_policy: Some(TransferPolicy::default()),
            ..TermsExtension::default()
        };
        let (ttl, rest_ms_max) = (Millis(3_000), Millis(*[0, 0, 1_000].choose(&mut rng).expect("a choice")));
        let settings = Settings {
            phases: vec![SalePhase {
                audience: Audience::General,
                opens_at: OPENS,
                closes_at: Timestamp(u64::MAX),
                waitlist_open: true,
            }],
            limits: Limits {
                seats_per_hold_max: 3,
                over_time: LimitsOverTime::NONE,
                seats_per_buyer_max: terms.seats_per_buyer_max,
                hold_ttl_ms: ttl,
                offer_ttl_ms: ttl,
                ..Limits::default()
            },
            price_minor_by_category: vec![terms.price_minor],
            ticket_types: Vec::new(),
            seat_prices: Vec::new(),
            booking_fee_minor: terms.booking_fee_minor,
            currency: "KRW".into(),
            refunds: RefundPolicy::default(),
            returns: ReturnPolicy { rest_ms_min: Millis(0), rest_ms_max, is_drawn: rng.random_bool(0.3) },
            deposit_ttl_ms: None,
            extension: Some(Box::new(extension)),
        };
        let state = State::new(row_of(terms.seats), Arc::new(settings));
        Self {
            rng,
            terms,
            state,
            now: OPENS,
            model: MarketModel::new(terms),
            holds: Vec::new(),
            links: Vec::new(),
            codes: Vec::new(),
        }
    }

    fn act(&mut self, action: Action) -> Result<Vec<Event>, String> {
        let is_follow_up = matches!(action, Action::FollowUp);
        let Ok(Decision::Commit(entry)) =
            decide(&self.state, self.now, &Command { chance: Chance(self.rng.random()), ..action.into() })
        else {
            return if is_follow_up { Err("a follow-up is due in vain".into()) } else { Ok(Vec::new()) };
        };
        self.model.follow(&entry)?;
        evolve(&mut self.state, &decode_entry(&encode_entry(&entry)).expect("an entry"), &mut Vec::new());
        check_invariants(&self.state)
            .map_err(|violation| format!("{violation:?} after {:?}", entry.events))?;
        for event in &entry.events {
            match event {
                Event::Held { hold, .. } | Event::Offered { hold, .. } | Event::Rested { hold, .. } => {
                    self.holds.push(*hold)
                }
                Event::GroupOffered { offer, .. } => self.holds.push(offer.hold_id()),
                Event::TransferOffered(link) => self.links.push((**link).clone()),
                _ => {}
            }
        }
        self.holds.retain(|hold| self.state.hold(*hold).is_some());
        Ok(entry.events.into_vec())
    }

    fn draw_action(&mut self) -> Option<Action> {
        let Self { rng, state, .. } = self;
        let (buyer, seat) =
            (BuyerId::from(*BUYERS.choose(rng)?), SeatIndex(rng.random_range(0..self.terms.seats)));
        let (category, count) = (CategoryIndex(0), rng.random_range(1..=3));
        Some(match rng.random_range(0..100) {
            0..8 => {
                Action::Hold { buyer, grade: None, seats: (seat.0..seat.0 + count).map(SeatIndex).collect() }
            }
            8..15 => Action::JoinGroup { buyer, grade: None, category, count },
            15..18 => Action::JoinWaitlist { buyer, grade: None, seat },
            18 => Action::LeaveGroup { buyer, category },
            19..36 => {
                let id = *self.holds.choose(rng)?;
                let hold = state.hold(id)?;
                let (buyer, amount_minor) = (hold.buyer.clone(), 107 * hold.seats.len() as i64);
                match rng.random_range(0..6) {
                    _ if hold.deadline <= self.now => Action::ExpireHold { hold: id },
                    0 => Action::ReleaseHold { buyer, hold: id },
                    _ => {
                        let (tickets, payment_key) = (Box::default(), "key".into());
                        Action::BeginPayment {
                            buyer,
                            hold: id,
                            tickets,
                            amount_minor,
                            payment_key,
                            coupon: None,
                            reference: None,
                            route: None,
                        }
                    }
                }
            }
            36..52 => {
                let is_late = rng.random_bool(0.2);
                let open: Vec<_> = self
                    .model
                    .orders
                    .iter()
                    .filter(|(_, order)| order.captured_minor == 0 && order.is_paying != is_late)
                    .collect();
                let (order, receipt) = (OrderId(*open.choose(rng)?.0), Receipt::default());
                match rng.random_range(0..4) {
                    _ if is_late => {
                        Action::CaptureLate { order, has_coupon: false, starts_at: None, receipt }
                    }
                    0 => Action::DeclinePayment { order, reason: "no".into() },
                    _ => Action::ConfirmPayment { order, receipt },
                }
            }
            52..60 => {
                let refund = state.pending_refund_of(OrderId(
                    **self
                        .model
                        .orders
                        .iter()
                        .filter_map(|(id, order)| order.refund.as_ref().and(Some(id)))
                        .collect::<Vec<_>>()
                        .choose(rng)?,
                ))?;
                if rng.random_bool(0.15) {
                    Action::FailRefund { refund, reason: "no".into() }
                } else {
                    Action::CompleteRefund { refund }
                }
            }
            60..68 => {
                let link = self.links[self.links.len().saturating_sub(3)..].choose(rng)?;
                let (order, secret) = (link.order_id(), link.secret.as_str().into());
                let (buyer, step) = if rng.random_bool(0.2) {
                    (None, TransferStep::Cancel { secret })
                } else {
                    (Some(buyer), TransferStep::Accept { secret })
                };
                Action::Transfer(Box::new(TransferRequest { buyer, order, step }))
            }
            68..73 => {
                let ticket = state.ticket(seat)?;
                self.codes.push(Reading::Code { seat, issued_at: ticket.issued_at });
                let step = TransferStep::GiveBack {
                    seats: [seat].into_iter().take(rng.random_range(0..2)).collect(),
                };
                Action::Transfer(Box::new(TransferRequest {
                    buyer: Some(ticket.buyer.clone()),
                    order: ticket.order,
                    step,
                }))
            }
            73 => {
                let (id, reading) = (RequestId(rng.random()), *self.codes.choose(rng)?);
                let scan = ScanInput {
                    id,
                    reading,
                    direction: Direction::Entry,
                    scanned_at: None,
                    offline_verdict: None,
                };
                Action::CheckIn(Box::new(ScanBatch { scanner: None, scans: vec![scan] }))
            }
            74 if rng.random_bool(0.05) => Action::CancelPerformance,
            _ => return self.draw_order_action(seat),
        })
    }

    /// For the latest orders of a seat, so that sellers and former owners act too.
    fn draw_order_action(&mut self, seat: SeatIndex) -> Option<Action> {
        let rng = &mut self.rng;
        let sold: Vec<_> = self
            .state
            .orders()
            .filter(|order| {
                order.lines.seats().contains(&seat) && self.model.orders[&order.order.0].captured_minor > 0
            })
            .collect();
        let view = sold.iter().rev().nth(usize::from(rng.random_bool(0.15)))?;
        let (order, buyer) = (view.order, view.buyer.clone());
        let seats: Seats =
            view.lines.seats().iter().copied().filter(|own| *own == seat || rng.random_bool(0.5)).collect();
        Some(match rng.random_range(0..12) {
            0..5 => Action::ListForResale { buyer, order, seats, to_account: false, confirmed_minor: None },
            5..7 => Action::WithdrawFromResale {
                buyer: rng.random_bool(0.6).then_some(buyer),
                order,
                seats: Seats::new(),
            },
            7..10 => {
                let step = TransferStep::Offer { seats, secret: self.links.len().to_string().into() };
                Action::Transfer(Box::new(TransferRequest { buyer: Some(buyer), order, step }))
            }
            choice => {
                let by = if choice == 10 { RefundBy::Buyer(buyer) } else { RefundBy::Admin { fee_minor: 0 } };
                Action::BeginRefund {
                    by,
                    order,
                    seats,
                    note: "".into(),
                    to_account: false,
                    confirmed_minor: None,
                }
            }
        })
    }

    fn compare_money(&self) {
        for view in self.state.orders() {
            let order = &self.model.orders[&view.order.0];
            assert_eq!(view.refunded_minor, order.refunded_minor);
            assert!(order.refunded_minor <= order.captured_minor);
        }
    }
}
