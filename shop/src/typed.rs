//! Carries what a buyer has typed to the page that a refused form leads back to. A cookie keeps it out of addresses and logs.

use data_encoding::BASE64URL_NOPAD;
use minijinja::{Value, context};
use url::form_urlencoded::Serializer;

use crate::answer::Answer;
use crate::form::Form;
use crate::visit::Visit;

const COOKIE: &str = "typed";
const KEPT_S: u64 = 300;
/// Proxies allow 4 KiB for all headers of a response.
const BYTES_MAX: usize = 1_800;
const FIELDS: [&str; 12] = [
    "buyerName",
    "email",
    "phone",
    "recipientName",
    "recipientEmail",
    "terms",
    "promo",
    "code",
    "seat",
    "bank",
    "account",
    "holder",
];

impl Visit {
    /// The hold, order or performance of the path, or else the path itself.
    fn subject(&self) -> &str {
        Some(self.name()).filter(|name| !name.is_empty()).unwrap_or(&self.path)
    }

    /// Keeps a posted form if its answer leads back to it. Any other form ends what was kept.
    pub(crate) fn keep_typed(&self, answer: &Answer) {
        let has_failed = answer.location().contains("failure=");
        if !has_failed && !answer.location().starts_with("/pay/") {
            return self.cookies.get(COOKIE).into_iter().for_each(|_| self.cookies.remove(COOKIE));
        }
        // A promo code that was applied leaves its field.
        let is_applied =
            !has_failed || answer.location().contains("coupon=") && self.form.text("coupon").is_empty();
        let mut kept = Serializer::new(String::new()).append_pair("of", self.subject()).finish();
        for (name, value) in self
            .form
            .fields()
            .iter()
            .filter(|(name, _)| FIELDS.contains(&&**name) && !(name == "promo" && is_applied))
        {
            let longer = Serializer::new(kept.clone()).append_pair(name, value).finish();
            if longer.len() <= BYTES_MAX {
                kept = longer;
            }
        }
        self.cookies.set(COOKIE, &BASE64URL_NOPAD.encode(kept.as_bytes()), KEPT_S);
    }

    /// The posted form, or the one that has led to this page.
    pub(crate) fn recall_typed(&self, is_post: bool) -> Form {
        if is_post {
            return self.form.clone();
        }
        let cookie = self
            .cookies
            .get(COOKIE)
            .filter(|_| self.form.find("failure").is_some() || self.path.starts_with("/pay/"));
        let kept = cookie
            .and_then(|cookie| BASE64URL_NOPAD.decode(cookie.as_bytes()).ok())
            .map(|fields| Form::parse(&fields));
        kept.filter(|kept| kept.text("of") == self.subject()).unwrap_or_default()
    }

    /// The value `shop.typed` of the templates.
    pub(crate) fn describe_typed(&self) -> Value {
        context! { seats => self.typed.seats("seat"), ..Value::from_pairs(FIELDS.map(|name| (name, self.typed.text(name)))) }
    }
}
