//! Draws campaigns and access codes, with limits that a few buyers can reach.

use earlybird_proto::time::timestamp;
use earlybird_proto::v1;
use earlybird_proto::v1::campaign::Discount;

use crate::dice::Dice;
use crate::methods::message;
use crate::world::DAY_MS;

pub(super) fn draw_campaign(
    dice: &Dice,
    index: u32,
    performances: &[v1::Performance],
    now_ms: u64,
) -> v1::Campaign {
    let (birthday, is_share) = (dice.roll(0.12), dice.roll(0.6));
    let claimable = !birthday && dice.roll(0.85);
    let draw_time = |share, soonest_ms, latest_ms| {
        dice.roll(share).then(|| timestamp(now_ms + dice.between(soonest_ms..=latest_ms)))
    };
    let valid_until =
        draw_time(0.2, 5_000, 12_000).or(draw_time(0.4, 3 * DAY_MS, 30 * DAY_MS)).filter(|_| !birthday);
    let share = Discount::PercentBasisPoints(dice.pick(&[1_000, 3_333, 10_000]));
    let mut campaign = message!(Campaign {
        display_name: format!("Offer {index}"),
        discount: Some(if is_share {
            share
        } else {
            Discount::AmountMinor(dice.pick(&[1_001, 9_000, 50_000]))
        }),
        currency_code: "KRW".into(),
        discount_max_minor: if is_share { dice.pick(&[0, 0, 2_500]) } else { 0 },
        spend_min_minor: dice.pick(&[0, 0, 12_000, 24_000]),
        valid_from: draw_time(0.1, 1_000, 4_000),
        valid_days: if valid_until.is_some() { 0 } else { dice.pick(&[1, 30]) },
        valid_until,
        stock: dice.pick(&[None, Some(1), Some(3), Some(8)]),
        per_member_max: if birthday { 0 } else { 1 + dice.below(2) },
        categories: if dice.roll(0.25) { vec!["Front".into()] } else { Vec::new() },
        performances: if dice.roll(0.2) { vec![dice.pick(performances).name] } else { Vec::new() },
        returns_on_refund: dice.roll(0.5),
        birthday,
        open_time: draw_time(0.15, 500, 3_000),
        end_time: draw_time(0.15, 4_000, 9_000),
        claimable,
        claim_grades: if claimable && dice.roll(0.2) { vec!["vip".into()] } else { Vec::new() },
        promo_code: if claimable && dice.roll(0.35) { format!("SPRING-{index}") } else { String::new() },
        discounted_seats_max: dice.pick(&[0, 0, 1]),
        waives_booking_fee: dice.roll(0.25),
        orders_max: dice.pick(&[0, 0, 1, 2]),
    });
    // A promo code needs `orders_max` beside a stock.
    if !campaign.promo_code.is_empty() && campaign.orders_max == 0 {
        campaign.stock = None;
    }
    campaign
}

pub(super) fn draw_codes(
    dice: &Dice,
    index: u32,
    performances: &[v1::Performance],
) -> v1::CreateAccessCodesRequest {
    let count = dice.pick(&[0, 1, 2]);
    message!(CreateAccessCodesRequest {
        grade: dice.text(&["vip", "vip", "fan"]),
        performances: if dice.roll(0.2) { vec![dice.pick(performances).name] } else { Vec::new() },
        buyers_max: dice.pick(&[1, 2, 30]),
        count,
        codes: if count == 0 { vec![format!("RADIO-{index}"), format!("radio {index}")] } else { Vec::new() },
        tickets_max: dice.pick(&[0, 2, 4]),
        frees_when_unused: dice.pick(&[None, Some(false), Some(false), Some(true)]),
        request_id: dice.uuid(),
    })
}
