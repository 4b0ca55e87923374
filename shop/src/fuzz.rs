//! The checks of the fuzz target `shop_requests`.

use http::header::COOKIE;
use http::{HeaderMap, HeaderValue};

use crate::clients::{FORWARDED_FOR, TrustedProxies};
use crate::cookies::{Cookies, Signer};
use crate::form::Form;
use crate::openid::read_claims;
use crate::settings::Settings;

/// Reads the bytes as a form, as cookies, as a forwarding header, as a signed value and as an ID token.
///
/// # Panics
/// A parser has a fault.
pub fn check_request(bytes: &[u8]) {
    let form = Form::parse(bytes);
    let shop = url::Url::parse("https://shop.example").expect("an address");
    assert_eq!(shop.join(form.next_page()).expect("a path").origin(), shop.origin());
    assert!(form.seats("seat").len() + form.tickets().len() <= bytes.len());
    let headers = HeaderMap::from_iter(HeaderValue::from_bytes(bytes).map(|line| (COOKIE, line)));
    assert!(Cookies::new(&headers, false).get("guest").is_none_or(|value| !value.contains([';', ' '])));
    let (proxy, client) = ([127, 0, 0, 1].into(), [192, 0, 2, 1].into());
    let proxies = TrustedProxies::new(&Settings::default()).expect("the defaults are valid");
    if let Ok(line) = HeaderValue::from_bytes(bytes) {
        let mut headers = HeaderMap::new();
        headers.append(FORWARDED_FOR, line);
        proxies.find_client(proxy, &headers);
        headers.append(FORWARDED_FOR, HeaderValue::from_static("192.0.2.1"));
        assert_eq!(proxies.find_client(proxy, &headers), Some(client));
    }
    let text = String::from_utf8_lossy(bytes);
    assert!(Signer::new("a secret").verify::<String>("session", &text).is_none());
    drop(read_claims(&text, "issuer", "client", &["nonce".into()]));
}
