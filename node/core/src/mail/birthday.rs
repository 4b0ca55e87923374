//! Announces birthday coupons, if their seller's profile says so.

use async_trait::async_trait;
use earlybird_persistence::{CouponRow, CouponState, MailRow, NewCampaign, StoreError};
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::mail_message::Kind;

use super::Mail;
use super::row::{MailDetails, new_row};
use crate::coupons::BirthdayAnnouncer;

#[async_trait]
impl BirthdayAnnouncer for Mail {
    async fn announce_coupons(
        &self,
        campaign: &NewCampaign,
        coupons: &[CouponRow],
    ) -> Result<(), StoreError> {
        let organiser = organiser_of(campaign.id.as_str()).unwrap_or_default();
        if !self.parts.catalog.sellers.read_profile(organiser).await?.birthday_mail {
            return Ok(());
        }
        let write_row = |coupon: &CouponRow| {
            let details = MailDetails::Coupon {
                title: campaign.display_name.to_string(),
                expires_at_ms: coupon.expires_at.0,
            };
            let row = new_row(
                &format!("coupons/{}", coupon.id.0),
                Kind::Birthday,
                "",
                &details,
                self.parts.clock.now(),
            );
            MailRow { buyer: coupon.member.to_string(), organiser: organiser.to_owned(), ..row }
        };
        self.queue_if_wanted(
            coupons.iter().filter(|coupon| coupon.state == CouponState::Issued).map(write_row).collect(),
        )
        .await
    }
}
