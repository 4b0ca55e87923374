//! Writes the message of a coupon.

use earlybird_core::runtime::time::from_store;
use earlybird_engine::{OrderId, Timestamp};
use earlybird_persistence::{CouponRow, CouponState};
use earlybird_proto::v1;

use crate::api::wire::names;
use crate::api::wire::time::wire_time;

/// The coupon with its state at `now`. A coupon past its date is `EXPIRED`, even if the job that marks it has not run yet.
pub(crate) fn wire_coupon(row: &CouponRow, now: Timestamp) -> v1::Coupon {
    let state = match row.state {
        CouponState::Issued if row.expires_at.0 <= now.0 => v1::coupon::State::Expired,
        CouponState::Issued => v1::coupon::State::Issued,
        CouponState::Reserved => v1::coupon::State::Reserved,
        CouponState::Redeemed => v1::coupon::State::Redeemed,
        CouponState::Expired => v1::coupon::State::Expired,
    };
    let order = row
        .order
        .as_ref()
        .map(|(performance, order)| names::of_order(&names::of_performance(performance), OrderId(order.0)));
    v1::Coupon {
        name: names::of_coupon(row.id),
        campaign: names::of_campaign(&row.campaign),
        member_id: row.member.to_string(),
        state: state.into(),
        create_time: Some(wire_time(from_store(row.issued_at))),
        expire_time: Some(wire_time(from_store(row.expires_at))),
        order: order.unwrap_or_default(),
    }
}
