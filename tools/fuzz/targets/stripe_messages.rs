//! Stripe's webhooks and objects. The checks are in `node/core/src/payments/provider/stripe/fuzz.rs`.

#![cfg_attr(feature = "libfuzzer", no_main)]

use serde_json::json;

earlybird_fuzz::target!(seeds(), |input| {
    earlybird_core::payments::fuzz::check_stripe_message(input);
});

fn seeds() -> [String; 3] {
    let metadata = json!({ "earlybird_order": "carmen-1", "earlybird_payment_key": "ctoken_1" });
    let intent = json!({
        "id": "pi_1", "object": "payment_intent", "status": "succeeded", "amount": 900, "currency": "isk", "metadata": metadata,
    });
    let event = json!({ "id": "evt_1", "type": "payment_intent.succeeded", "livemode": false, "data": { "object": intent } });
    let payment = json!([intent, [{ "id": "re_1", "amount": 100, "status": "pending" }], [{ "amount": 800, "status": "lost" }]]);
    [format!("t=1,v1={}", "ab".repeat(32)), event.to_string(), payment.to_string()]
}
