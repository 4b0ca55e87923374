//! Draws the terms of a performance, for its creation or an update. Their deadlines and limits are reached within seconds.

use earlybird_proto::time::{duration, timestamp};
use earlybird_proto::v1;
use earlybird_proto::v1::refund_policy::Fee;
use earlybird_proto::v1::sale_phase::Kind;
use earlybird_proto::v1::seat_price::Price;
use prost_types::Timestamp;

use crate::dice::Dice;
use crate::methods::message;
use crate::model::{to_time, wire_span};
use crate::sale::Hall;
use crate::world::DAY_MS;

pub(crate) const ALLOTMENTS: [&str; 2] = ["fan-club", "house"];
pub(crate) const TICKET_TYPES: [&str; 3] = ["child", "member", "staff"];
/// Most buyers want the first seats, so those get the allotments and the special prices.
pub(crate) const POPULAR_SEATS: u32 = 24;

pub(crate) struct TermsDraft<'d> {
    pub dice: &'d Dice,
    pub hall: &'d Hall,
    pub now_ms: u64,
    /// Empty for no waiting room.
    pub room: &'d str,
    /// Without optional features, so that faults meet many sales.
    pub is_plain: bool,
    pub has_handovers: bool,
}

/// The random start time decides, so that the rates take no draw from the other terms.
fn add_tax_rates(terms: &mut v1::Performance) {
    let choice = terms.start_time.map_or(0, |time| time.nanos / 1_000_000).cast_unsigned() as usize;
    let rates = [("standard", [8_875, 19_000, 100_000][choice % 3]), ("reduced", 5_500), ("free", 0)];
    let rates = &rates[..[0, 0, 1, 3, 3][choice / 3 % 5]];
    terms.tax_rates = rates
        .iter()
        .map(|&(name, rate)| v1::TaxRate {
            name: name.into(),
            basis_points: rate / 10,
            basis_point_tenths: rate % 10,
        })
        .collect();
    if rates.len() > 1 {
        terms.default_tax_rate = rates[choice / 15 % 3].0.into();
        terms.fee_tax_rate = ["", "standard"][choice / 45 % 2].into();
        for (ticket_type, rate) in terms.ticket_types.iter_mut().zip(["free", "reduced"]) {
            ticket_type.tax_rate = rate.into();
        }
    }
}

impl TermsDraft<'_> {
    pub(crate) fn draw(&self) -> v1::Performance {
        let dice = self.dice;
        let start_time = if self.has_feature(0.15) {
            self.draw_time(4_000, 12_000)
        } else {
            self.draw_time(2 * DAY_MS, 9 * DAY_MS)
        };
        let has_returns = self.has_feature(0.35);
        let mut terms = message!(Performance {
            display_name: dice.text(&["Carmen", "Tosca", "카르멘"]),
            venue: self.hall.venue.name.clone(),
            start_time,
            currency_code: "KRW".into(),
            // Most categories cost the same, because a buyer may exchange only for a seat of the same price.
            prices: self.draw_prices(
                &[12_000, 12_000, 12_000, 12_000, 7_001, 7_001, if self.is_plain { 9_000 } else { 0 }],
                1.0
            ),
            phases: self.draw_phases(start_time),
            limits: Some(self.draw_limits()),
            hold_ack: if dice.roll(0.25) { v1::HoldAck::Memory } else { v1::HoldAck::Durable }.into(),
            refund_policy: Some(self.draw_refund_policy()),
            deposit_ttl: self.has_feature(0.5).then(|| duration(60_000)),
            ticket_types: if self.has_feature(0.5) || self.has_feature(0.1) {
                self.draw_ticket_types()
            } else {
                Vec::new()
            },
            booking_fee_minor: if self.has_feature(0.4) { 500 } else { 0 },
            return_policy: has_returns.then(|| {
                let (shortest_ms, longest_ms) = dice.pick(&[(0, 0), (200, 1_000), (0, 300), (500, 500)]);
                v1::ReturnPolicy {
                    rest_min: Some(duration(shortest_ms)),
                    rest_max: Some(duration(longest_ms)),
                    draw: longest_ms == 0 || dice.roll(0.4),
                }
            }),
            seat_prices: if self.has_feature(0.25) { self.draw_seat_prices() } else { Vec::new() },
            allotments: if self.has_feature(0.4) { self.draw_allotments() } else { Vec::new() },
            companion_release_time: if self.has_feature(0.3) { self.draw_time(2_000, 9_000) } else { None },
            exchanges_max: dice.pick(&[0, 1, 1, 2]),
            reveal_before_start: self.has_feature(0.1).then(|| duration(3 * DAY_MS.cast_signed())),
        });
        if !self.is_plain {
            add_tax_rates(&mut terms);
            terms.offer_ttl_max =
                start_time.filter(|time| time.nanos / 1_000_000 % 7 < 2).map(|_| duration(4_000));
            // The dates of a room must agree.
            terms.sign_in_required =
                self.room.is_empty() && start_time.is_some_and(|time| time.nanos / 1_000_000 % 5 == 0);
        }
        if self.has_handovers {
            self.add_handover_policies(&mut terms);
        }
        terms
    }

    fn add_handover_policies(&self, terms: &mut v1::Performance) {
        let (dice, ahead_ms) = (self.dice, to_time(terms.start_time).unwrap_or(0) - self.now_ms);
        let draw_close = || {
            ahead_ms
                .checked_sub(dice.pick(&[6_000, 12_000, u64::MAX]))
                .filter(|ms| *ms > 0)
                .and_then(wire_span)
        };
        // The default delay of a date with resale would outlast the run.
        terms.return_policy.get_or_insert_default();
        terms.transfer_policy =
            dice.roll(0.95).then(|| v1::TransferPolicy { close_before_start: draw_close() });
        terms.resale_policy = dice.roll(0.95).then(|| v1::ResalePolicy {
            close_before_start: draw_close(),
            only_when_sold_out: false,
            fee_basis_points: 1_000,
            fee_per_seat_minor: dice.pick(&[0, 500, 500, 7_000]),
        });
    }

    fn has_feature(&self, share: f64) -> bool {
        self.dice.roll(share) && !self.is_plain
    }

    fn draw_time(&self, soonest_ms: u64, latest_ms: u64) -> Option<Timestamp> {
        Some(timestamp(self.now_ms + self.dice.between(soonest_ms..=latest_ms)))
    }

    /// The first category always has a price.
    fn draw_prices(&self, amounts_minor: &[i64], share: f64) -> Vec<v1::Price> {
        let priced = self
            .hall
            .venue
            .categories
            .iter()
            .enumerate()
            .filter(|(index, _)| *index == 0 || self.dice.roll(share));
        priced
            .map(|(_, category)| v1::Price {
                category: category.clone(),
                amount_minor: self.dice.pick(amounts_minor),
            })
            .collect()
    }

    fn draw_phases(&self, start_time: Option<Timestamp>) -> Vec<v1::SalePhase> {
        let (past, future) =
            (Some(timestamp(self.now_ms - DAY_MS)), self.draw_time(20 * DAY_MS, 21 * DAY_MS));
        let general = |open_time, close_time| {
            let waitlist_open = self.is_plain || self.dice.roll(0.9);
            message!(SalePhase {
                kind: Kind::General.into(),
                open_time,
                close_time,
                waitlist_open,
                waiting_room: self.room.into()
            })
        };
        let presale = |close_time| v1::SalePhase {
            kind: Kind::Presale.into(),
            grades: vec!["vip".into()],
            ..general(past, close_time)
        };
        let change_ms = self.dice.between(2_000..=7_000);
        match if self.is_plain { 0 } else { self.dice.below(20) } {
            0..8 => vec![general(past, future)],
            8..12 => {
                let opening_ms = change_ms + self.dice.pick(&[0, 600]);
                vec![
                    presale(self.draw_time(change_ms, change_ms)),
                    general(self.draw_time(opening_ms, opening_ms), future),
                ]
            }
            12..14 => vec![presale(future)],
            14..16 => vec![general(self.draw_time(500, 2_500), future)],
            16..18 => vec![general(past, self.draw_time(5_000, 10_000))],
            _ => vec![general(past, start_time)],
        }
    }

    fn draw_limits(&self) -> v1::Limits {
        let dice = self.dice;
        let (per_hold, hold_ms) = (dice.pick(&[1, 2, 2, 3, 4]), dice.between(1_000..=4_000).cast_signed());
        let offer_ms = dice.between(1_000..=4_000).cast_signed();
        let has_pace = self.has_feature(0.35);
        v1::Limits {
            seats_per_hold_max: Some(per_hold),
            seats_per_buyer_max: Some(per_hold + dice.pick(&[0, 1, 2, 4])),
            waitlist_entries_per_buyer_max: dice.pick(&[
                None,
                Some(1),
                Some(2),
                Some(2),
                Some(u32::from(self.is_plain)),
            ]),
            waiters_per_seat_max: dice.pick(&[None, None, Some(1), Some(2)]),
            hold_extensions_max: dice.pick(&[None, Some(0), Some(2)]),
            hold_ttl: Some(duration(hold_ms)),
            offer_ttl: dice.roll(0.7).then(|| duration(offer_ms.min(2 * hold_ms))),
            hold_total_max: dice.roll(0.3).then(|| duration(hold_ms.max(offer_ms) + dice.pick(&[0, 300]))),
            payment_attempts_max: dice.pick(&[None, None, Some(1), Some(2)]),
            hold_again_after: dice.pick(&[Some(0), Some(1_000), None]).map(duration),
            unpaid_holds_per_day_max: has_pace.then(|| dice.pick(&[0, 1, 3])),
            unpaid_seat_time_per_day_max: has_pace.then(|| duration(dice.pick(&[0, 2_000, 6_000]))),
            commands_per_minute_max: has_pace.then(|| dice.pick(&[0, 2, 5])),
        }
    }

    fn draw_refund_policy(&self) -> v1::RefundPolicy {
        let dice = self.dice;
        let draw_step = |_| v1::RefundStep {
            days_after_payment_max: dice.pick(&[None, None, Some(0)]),
            hours_after_payment_max: if self.has_feature(0.3) { 24 } else { 0 },
            days_before_start_min: dice.pick(&[0, 2, 4, 7]),
            fee_basis_points: dice.pick(&[None, Some(1_000), Some(3_333)]),
            fee_per_seat_minor: dice.pick(&[None, Some(2_000)]),
            booking_fee_returned: dice.roll(0.5),
        };
        let has_schedule = self.has_feature(0.3);
        let close_before_start = (has_schedule && dice.roll(0.4))
            .then(|| v1::CloseBeforeStart { days: dice.pick(&[1, 3]), time: "17:00".into() });
        v1::RefundPolicy {
            buyers_forbidden: self.has_feature(0.05),
            close_time: if close_before_start.is_none() && self.has_feature(0.1) {
                self.draw_time(3_000, 9_000)
            } else {
                None
            },
            fee: dice.pick(&[
                None,
                None,
                Some(Fee::FeeBasisPoints(1_000)),
                Some(Fee::FeePerSeatMinor(8_000)),
            ]),
            steps: (0..if has_schedule { 1 + dice.below(3) } else { 0 }).map(draw_step).collect(),
            close_before_start,
            time_zone: if has_schedule { "Asia/Seoul".into() } else { String::new() },
            remaining_seats_must_qualify: dice.roll(0.85).then(|| self.has_feature(0.35)),
        }
    }

    fn draw_ticket_types(&self) -> Vec<v1::TicketType> {
        let draw_type = |name: &str| v1::TicketType {
            name: name.into(),
            prices: self.draw_prices(&[6_000, 6_000, 3_001, 0], 0.8),
            box_office_only: Some(name == "staff"),
            grades: if name == "member" { vec!["vip".into()] } else { Vec::new() },
            waives_booking_fee: self.has_feature(0.3),
            tax_rate: String::new(),
        };
        TICKET_TYPES.map(draw_type).into()
    }

    fn draw_seat_prices(&self) -> Vec<v1::SeatPrice> {
        let prices =
            [Price::AmountMinor(5_000), Price::Category(self.dice.pick(&self.hall.venue.categories))];
        let first = self.dice.below(self.hall.capacity().min(POPULAR_SEATS) - 1);
        (first..)
            .zip(prices)
            .map(|(seat, price)| v1::SeatPrice { seats: vec![seat], price: Some(price) })
            .collect()
    }

    fn draw_allotments(&self) -> Vec<v1::Allotment> {
        let is_popular = |seat: &u32| {
            *seat < POPULAR_SEATS || self.hall.entry_number(*seat) == 1 || self.hall.seat(*seat).wheelchair
        };
        let seats =
            self.dice.pick_some(&(0..self.hall.capacity()).filter(is_popular).collect::<Vec<_>>(), 0.35);
        let draw_allotment = |(id, seats): (&str, &[u32])| {
            message!(Allotment {
                id: id.into(),
                display_name: id.to_uppercase(),
                seats: seats.to_vec(),
                grades: if id == "house" { Vec::new() } else { vec!["fan".into(), "vip".into()] },
                open_time: self.draw_time(500, 2_500).filter(|_| self.dice.roll(0.3)),
                release_time: self.draw_time(3_000, 10_000).filter(|_| self.dice.roll(0.5)),
            })
        };
        ALLOTMENTS.into_iter().zip(seats.chunks(1 + seats.len() * 2 / 3)).map(draw_allotment).collect()
    }
}
