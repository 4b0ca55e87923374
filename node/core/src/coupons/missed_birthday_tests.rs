//! Birthdays on which no node ran.

use std::slice;

use super::*;

on_both_stores! {
    birthdays_are_made_up_for_after_their_campaign,
}

/// No node ran yesterday, and the campaign ended an hour after its coupons were due.
async fn birthdays_are_made_up_for_after_their_campaign(house: Option<House>) {
    let Some(house) = house else { return };
    let (now, day_ms) = (house.clock.now().0, 86_400_000);
    let (yesterday_ms, ends_ms) = ((now / day_ms - 1) * day_ms, (now / day_ms - 1) * day_ms + 3_600_000);
    let terms = Terms { validity: Validity::Until(ends_ms), ..terms() };
    house
        .campaign("cake", |campaign| {
            (campaign.is_birthday, campaign.ends_at) = (true, Some(UnixMillis(ends_ms)));
            campaign.terms = serde_json::to_vec(&terms).expect("terms serialise").into();
        })
        .await;
    let date = jiff::Timestamp::from_millisecond(yesterday_ms.cast_signed()).expect("a time");
    let date = date.to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
    let ann = member("ann", None, (2000, date.month().unsigned_abs(), date.day().unsigned_abs()));
    house.store.put_members(slice::from_ref(&ann), "admin:kim").await.expect("she is stored");
    let coupons = CouponsConfig { birthday_time: jiff::civil::Time::midnight(), ..CouponsConfig::default() };
    let people = house.people("a", &Config { coupons, ..config() });
    let _running = run_jobs(&people.jobs);
    assert_eq!(
        house.until_ended(&JobId::from(format!("birthday-cake-{date}"))).await.state,
        JobState::Succeeded
    );
    let coupons = house.store.list_coupons(&ann.id, None, 10).await.expect("the store answers");
    assert!(coupons.len() == 1 && coupons[0].expires_at.0 > now + 3_000_000, "{coupons:?}");
}
