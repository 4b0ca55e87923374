//! A promo code that was typed on the seat map. A cookie keeps it until the checkout, because coupons are only for a
//! buyer who is about to pay.

use data_encoding::BASE64URL_NOPAD;
use earlybird_proto::v1;

use crate::catalogue::performance_of;
use crate::node::Outcome;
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
