//! The content security policy of each page.

use crate::settings::Settings;
use crate::shop::Shop;

const BASE: &str =
    "default-src 'none'; base-uri 'none'; frame-ancestors 'none'; form-action 'self'; font-src 'self'";
const TOSS_HOSTS: &str = "https://*.tosspayments.com https://toss.im https://*.toss.im";
const STRIPE_PAGES: &str = "https://js.stripe.com https://*.js.stripe.com https://hooks.stripe.com";
/// Link is Stripe's wallet, which its form offers beside cards.
const STRIPE_LINK: &str = "https://link.com https://*.link.com";

/// The hosts that a provider's window needs.
struct ProviderHosts {
    scripts: &'static [&'static str],
    frames_and_images: &'static [&'static str],
    calls: &'static [&'static str],
}

const TOSS: ProviderHosts =
    ProviderHosts { scripts: &[TOSS_HOSTS], frames_and_images: &[TOSS_HOSTS], calls: &[TOSS_HOSTS] };
const STRIPE: ProviderHosts = ProviderHosts {
    scripts: &[STRIPE_PAGES],
    frames_and_images: &[STRIPE_PAGES, STRIPE_LINK],
    calls: &["https://api.stripe.com", STRIPE_LINK],
};

/// The provider's window needs its own hosts, and styles in its markup. Only the pages that open it allow them.
pub(crate) fn write_policy(shop: &Shop, path: &str) -> String {
    let Settings { browsers, pictures, payment_hosts, .. } = &shop.settings;
    let (keys, is_checkout) = (shop.choose_account(path).keys, path.starts_with("/pay/"));
    let provider = if keys.stripe_key.is_empty() {
        (is_checkout && !keys.toss_client_key.is_empty()).then_some(TOSS)
    } else {
        (is_checkout || path.starts_with("/payment/")).then_some(STRIPE)
    };
    let images = format!("img-src 'self' {pictures}");
    let images = images.trim_end();
    let Some(provider) = provider else {
        return format!(
            "{BASE}; script-src 'self'; style-src 'self'; {images}; connect-src 'self' {browsers}"
        );
    };
    let [scripts, frames, calls] = [provider.scripts, provider.frames_and_images, provider.calls]
        .map(|hosts| format!("{} {payment_hosts}", hosts.join(" ")).trim_end().to_owned());
    format!(
        "{BASE}; script-src 'self' {scripts}; style-src 'self' 'unsafe-inline'; {images} {frames}; \
         connect-src 'self' {calls}; frame-src {frames}"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn only_the_pages_of_stripe_allow_link_and_not_its_scripts() {
        let shop =
            Shop::new(Settings { stripe_key: "pk_test_1".into(), ..Settings::default() }, None).unwrap();
        let list_directives = |path: &str| -> Vec<String> {
            let policy = write_policy(&shop, path);
            let with_link =
                policy.split("; ").filter(|rule| rule.contains("https://link.com https://*.link.com"));
            with_link.map(|rule| rule.split(' ').next().unwrap().to_owned()).collect()
        };
        for page in ["/pay/performances/a/holds/1", "/payment/performances/a/holds/1"] {
            assert_eq!(list_directives(page), ["img-src", "connect-src", "frame-src"]);
        }
        assert_eq!(list_directives("/orders"), [""; 0]);
    }
}
