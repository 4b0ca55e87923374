//! Turns a payment into the `SubmitCheckout` that a shop sends for it.
//!
//! The call is recorded as its `PayHold` or `BeginPayment`, so all checks of payments apply, also to a retry.

use earlybird_proto::v1;
use earlybird_proto::v1::submit_checkout_request::{Own, Payment, Provider};

use crate::methods::{Request, message};

/// None for another request, and for a payment that relies on the grade of the buyer's id.
pub(super) fn write_checkout(request: &Request, visitor: &v1::Visitor) -> Option<v1::SubmitCheckoutRequest> {
    macro_rules! write_request {
        ($sent:ident, $payment:expr) => {{
            let needs_no_grade = $sent.tickets.is_empty() && $sent.grade.is_empty();
            let (performance, _) = $sent
                .hold
                .split_once("/holds/")
                .filter(|_| needs_no_grade && $sent.buyer_id == visitor.guest_id)?;
            let part = message!(CheckoutPart {
                hold: $sent.hold.clone(),
                coupon: $sent.coupon.clone(),
                access_code: $sent.access_code.clone()
            });
            Some(message!(SubmitCheckoutRequest {
                performance: performance.into(),
                parts: vec![part],
                visitor: Some(visitor.clone()),
                contact: Some(v1::CheckoutContact::default()),
                amount_minor: $sent.amount_minor,
                payment: Some($payment),
                reference: $sent.reference.clone(),
                request_id: $sent.request_id.clone()
            }))
        }};
    }
    match request {
        Request::PayHold(sent) => {
            write_request!(
                sent,
                Payment::Provider(Provider {
                    payment_key: sent.payment_key.clone(),
                    return_url: sent.return_url.clone()
                })
            )
        }
        Request::BeginPayment(sent) => {
            write_request!(
                sent,
                Payment::Own(Own {
                    payment_key: sent.payment_key.clone(),
                    settle_within: sent.settle_within
                })
            )
        }
        _ => None,
    }
}
