//! The coupons that a checkout offers, and a promo code that was typed before it. A cookie keeps the code, because coupons are only for
//! a buyer who is about to pay.

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::names::belongs_to_organiser;
use earlybird_proto::v1;
use minijinja::{Value, context};

use crate::catalogue::{id_of, performance_of};
use crate::node::Outcome;
use crate::values::has_come;
use crate::visit::Visit;

const COOKIE: &str = "promo";
const KEPT_FOR_S: u64 = 86_400;

/// Keeps a code for the performance in the path, if it is a promo code.
pub(super) async fn keep_promo_code(visit: &Visit, buyer: &str, code: &str) -> Outcome<()> {
    let performance = performance_of(visit.name());
    let request = v1::FindPromoCodeRequest {
        performance: performance.into(),
        member_id: buyer.into(),
        promo_code: code.into(),
    };
    let text = format!("{performance} {}", visit.shop.node.call(request).await?.promo_code);
    visit.cookies.set(COOKIE, &BASE64URL_NOPAD.encode(text.as_bytes()), KEPT_FOR_S);
    Ok(())
}

pub(super) fn read_kept_code(visit: &Visit) -> Option<String> {
    let text = String::from_utf8(BASE64URL_NOPAD.decode(visit.cookies.get(COOKIE)?.as_bytes()).ok()?).ok()?;
    Some(text.strip_prefix(performance_of(visit.name()))?.strip_prefix(' ')?.to_owned())
}

pub(super) fn forget_kept_code(visit: &Visit) {
    visit.cookies.remove(COOKIE);
}

/// The coupons that a buyer has, and the campaigns of which they may take one. An offer's link shows only the coupon that is applied.
pub(super) async fn list_coupons(
    visit: &Visit,
    buyer: &str,
    performance: &v1::Performance,
    applied: &str,
) -> Outcome<Vec<Value>> {
    let node = &visit.shop.node;
    let (owned, campaigns) = tokio::try_join!(
        node.call(v1::ListCouponsRequest { member_id: buyer.into(), ..Default::default() }),
        node.list_all(
            |page_token| v1::ListCampaignsRequest { page_size: 1_000, page_token },
            |page| (page.campaigns, page.next_page_token)
        ),
    )?;
    let is_for_it = |name: &String| {
        *name == performance.name || name.ends_with("--") && performance.name.starts_with(name)
    };
    let is_of_house = !belongs_to_organiser(id_of(&performance.name));
    let usable: Vec<_> = campaigns
        .iter()
        .filter(|campaign| {
            campaign.currency_code.is_empty() || campaign.currency_code == performance.currency_code
        })
        .filter(|campaign| match campaign.performances.as_slice() {
            [] => is_of_house || campaign.covers_organisers,
            named => named.iter().any(is_for_it),
        })
        .collect();
    let issued = owned.coupons.iter().filter(|coupon| coupon.state() == v1::coupon::State::Issued);
    let issued =
        issued.filter(|coupon| visit.buyers().contains(&buyer) || coupon.name == applied).filter_map(
            |coupon| Some((&coupon.name, *usable.iter().find(|campaign| campaign.name == coupon.campaign)?)),
        );
    let open = usable
        .iter()
        .filter(|campaign| {
            campaign.claimable
                && campaign.claim_grades.is_empty()
                && campaign.promo_code.is_empty()
                && !has_come(campaign.end_time)
        })
        .filter(|campaign| owned.coupons.iter().all(|coupon| coupon.campaign != campaign.name))
        .map(|campaign| (&campaign.name, *campaign));
    Ok(issued
        .chain(open)
        .map(|(name, campaign)| context! { name => name.as_str(), title => campaign.display_name.as_str() })
        .collect())
}
