//! One request: its buyer, its language and its form.

use std::path::PathBuf;
use std::sync::Arc;

use earlybird_templates::{Language, fill_in};
use http::header::{ACCEPT_LANGUAGE, CACHE_CONTROL, VARY};
use http::{HeaderMap, StatusCode};
use minijinja::value::Serde;
use minijinja::{Value, context};
use serde::{Deserialize, Serialize};

use crate::answer::Answer;
use crate::cookies::{Cookies, YEAR_S, draw_secret, hash};
use crate::documents::find_document;
use crate::form::Form;
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
use crate::shop::Shop;

const SESSION_LASTS_S: u64 = 30 * 86_400;
const GUEST_ID_DIGITS: usize = 20;

/// A buyer who has signed in.
#[derive(Deserialize, Serialize)]
pub(crate) struct Account {
    pub(crate) buyer: String,
    /// Verified, and in lower case. Empty for an identity without one.
    pub(crate) email: String,
}

pub(crate) struct Visit {
    pub(crate) shop: Arc<Shop>,
    pub(crate) path: String,
    pub(crate) form: Form,
    pub(crate) cookies: Cookies,
    pub(crate) language: Language,
    pub(crate) account: Option<Account>,
    /// The buyer id of this browser. It says nothing of `guest_secret`.
    pub(crate) guest: String,
    pub(crate) guest_secret: String,
    /// The query of a page's link to itself in another language.
    pub(crate) query: String,
}

impl Visit {
    pub(crate) fn new(shop: Arc<Shop>, path: &str, headers: &HeaderMap, form: Form) -> Self {
        let cookies = Cookies::new(headers, shop.settings.url.starts_with("https:"));
        let accepted = headers.get(ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).unwrap_or_default();
        let accepted = accepted.split(',').filter_map(|range| range.split(';').next()).map(str::trim);
        let chosen = form.find("language").into_iter().chain(cookies.get("language"));
        let language = shop
            .texts
            .choose(&chosen.chain(accepted).chain([shop.settings.language.as_str()]).collect::<Vec<_>>());
        if form.find("language").is_some() {
            cookies.set("language", &language.tag, YEAR_S);
        }
        let signer = shop.signer.as_ref().filter(|_| shop.settings.sign_in != SignInRule::Off);
        let account = signer
            .zip(cookies.get("session"))
            .and_then(|(signer, session)| signer.verify("session", session));
        let guest_secret = cookies.get("guest").map_or_else(draw_secret, str::to_owned);
        let guest = format!("guest-{}", &hash(&guest_secret)[..GUEST_ID_DIGITS]);
        Self {
            shop,
            path: path.to_owned(),
            form,
            cookies,
            language,
            account,
            guest,
            guest_secret,
            query: String::new(),
        }
    }

    /// The resource in the path, such as `performances/a/holds/1`.
    pub(crate) fn name(&self) -> &str {
        self.path.find("/performances/").map_or("", |start| &self.path[start + 1..])
    }

    pub(crate) fn buyer(&self) -> &str {
        self.account.as_ref().map_or(&self.guest, |account| &account.buyer)
    }

    /// The buyer, and after a sign-in also the guest that this browser was before.
    pub(crate) fn buyers(&self) -> Vec<&str> {
        self.account.iter().map(|account| account.buyer.as_str()).chain([self.guest.as_str()]).collect()
    }

    pub(crate) fn open_session(&self, account: &Account) {
        if let Some(signer) = &self.shop.signer {
            self.cookies.set("session", &signer.sign("session", account, SESSION_LASTS_S), SESSION_LASTS_S);
        }
    }

    pub(crate) fn find_document(&self, name: &str) -> Option<PathBuf> {
        find_document(self.shop.settings.files_dir.as_deref(), name, &self.language.tag)
    }

    pub(crate) fn translate(&self, name: &str, values: Value) -> Outcome<String> {
        fill_in(&self.language.templates, &format!("words.{name}"), values).map_err(ShopError::internal)
    }

    /// The built-in template replaces one of the venue's that fails.
    pub(crate) fn render(&self, template: &str, values: Value) -> Outcome<Answer> {
        let values = context! { shop => self.describe_shop(), language => self.language.tag.as_str(), query => self.query.as_str(), ..values };
        let page = fill_in(&self.language.templates, template, values.clone()).or_else(|error| {
            tracing::warn!("the template {template} fails: {error:#}");
            fill_in(&self.shop.built_in_texts.choose(&[&self.language.tag]).templates, template, values)
        });
        page.map(Answer::html).map_err(ShopError::internal)
    }

    /// A page with one text of the language files. `values` may have a `note` and a link `back`.
    pub(crate) fn tell(&self, status: StatusCode, text: &str, values: Value) -> Outcome<Answer> {
        Ok(self.render("message.html", context! { text, ..values })?.with_status(status))
    }

    /// Serves a page that is the same for all buyers of a language.
    pub(crate) async fn share(&self, write: impl Future<Output = Outcome<Answer>>) -> Outcome<Answer> {
        let age_max = self.shop.cache_age_max;
        let write = async {
            let rule = format!("public, max-age=0, s-maxage={}", age_max.as_secs());
            Ok(write.await?.with(CACHE_CONTROL, &rule).with(VARY, "accept-encoding, accept-language, cookie"))
        };
        let page = self
            .shop
            .public_pages
            .get(&format!("{} {}", self.language.tag, self.path), age_max, write)
            .await?;
        Ok(Answer::clone(&page))
    }

    fn describe_shop(&self) -> Value {
        let settings = &self.shop.settings;
        let name_language = |other: Language| context! { name => fill_in(&other.templates, "words.language_name", context! {}).ok(), tag => other.tag };
        context! {
            name => settings.name.as_str(),
            url => settings.url.as_str(),
            logo => settings.logo.as_str(),
            address => settings.address.as_str(),
            contact => settings.contact.as_str(),
            browsers => settings.browsers.as_str(),
            time_zone => settings.time_zone.as_str(),
            sign_in => Serde(settings.sign_in),
            is_simulated => self.shop.is_simulated,
            uses_stripe => self.shop.uses_stripe,
            stripe_key => settings.stripe_key.as_str(),
            has_terms => self.find_document("terms").is_some(),
            has_privacy => self.find_document("privacy").is_some(),
            other_languages => self.shop.texts.languages().filter(|other| other.tag != self.language.tag).map(name_language).collect::<Vec<_>>(),
        }
    }
}

/// Whether a buyer id is one of the shop's random ones.
pub(crate) fn is_guest(buyer: &str) -> bool {
    buyer.strip_prefix("guest-").is_some_and(|digits| {
        digits.len() == GUEST_ID_DIGITS && digits.bytes().all(|digit| digit.is_ascii_hexdigit())
    })
}
