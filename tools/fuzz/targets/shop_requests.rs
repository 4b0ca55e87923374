//! Forms, cookies, forwarding headers, signed values and ID tokens that reach the shop.

#![cfg_attr(feature = "libfuzzer", no_main)]

const SEEDS: [&str; 5] = [
    "next=%2Forders&seat=1+2&ticket=10:child",
    "language=ko; guest=abc-_",
    "192.0.2.7:80, [2001:db8::1], 127.0.0.1",
    "WzEsImEiXQ.AAAA",
    "e30.eyJpc3MiOiJpc3N1ZXIifQ.x",
];

earlybird_fuzz::target!(SEEDS, |input| earlybird_shop::fuzz::check_request(input));
