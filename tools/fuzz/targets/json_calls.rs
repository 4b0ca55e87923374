//! Requests and responses of calls with JSON. The checks are in `proto/src/json/fuzz.rs`.

#![cfg_attr(feature = "libfuzzer", no_main)]

use earlybird_proto::json::{MethodShape, fuzz};
use earlybird_proto::methods::METHODS;

// The first byte chooses the method.
earlybird_fuzz::target!(seeds(), |input| {
    let Some((&method, body)) = input.split_first() else { return };
    let Some(shape) = METHODS.get(usize::from(method)).and_then(MethodShape::of_method) else { return };
    fuzz::check_reading(shape.request, body);
    fuzz::check_writing(shape.response, body);
});

fn seeds() -> Vec<Vec<u8>> {
    let bodies: [&[u8]; 4] = [
        br#"{"performance":"performances/aida","buyerId":"ann","seats":[1,70000],"boxOffice":true}"#,
        br#"{"hold":"h","amountMinor":"-5","tickets":[{"seat":1,"ticket_type":"child"}]}"#,
        br#"{"parent":"p","pageSize":50,"states":["PAID"]}"#,
        b"\x0a\x01h\x1a\x02\x01\x02\x20\x01\x2a\x04\x08\x05\x10\x07",
    ];
    (0..METHODS.len() as u8).flat_map(|method| bodies.map(|body| [&[method], body].concat())).collect()
}
