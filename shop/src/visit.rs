//! One request: its buyer, its language and its form.

use std::net::IpAddr;

use std::sync::Arc;

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use earlybird_templates::{Language, fill_in};
use earlybird_text::buyers::GUEST_ID_DIGITS;
use http::header::{ACCEPT_LANGUAGE, CACHE_CONTROL};
use http::{HeaderMap, StatusCode};
use minijinja::value::Serde;
use minijinja::{Value, context};
use serde::{Deserialize, Serialize};

use crate::answer::Answer;
use crate::cookies::{Cookies, YEAR_S, draw_secret, hash};
use crate::documents::{Document, find_document};
use crate::form::{Form, add_query};
use crate::node::{Outcome, ShopError};
use crate::sellers::{SellerNeed, ShownSeller};
use crate::settings::SignInRule;
use crate::shop::Shop;

/// A buyer who has signed in.
#[derive(Serialize)]
pub(crate) struct Account {
    pub(crate) buyer: String,
    /// Verified, and in lower case. Empty for an identity without one.
    pub(crate) email: String,
    #[serde(skip)]
    pub(crate) former: Option<String>,
    /// Set for a duplicate: the address of its mailbox's first account, or an empty text.
    #[serde(skip)]
    pub(crate) first_email: Option<String>,
    /// The guest ids that sign-ins have brought along.
    #[serde(skip)]
    pub(crate) guests: Vec<String>,
    #[serde(skip)]
    pub(crate) token: String,
    /// Set while the facts are those of the cookie, which the node has not confirmed for this page.
    #[serde(skip)]
    pub(crate) unchecked: Option<AccountFacts>,
}

/// What the node has said about an account.
#[derive(Clone, PartialEq, Deserialize, Serialize)]
pub(crate) struct AccountFacts {
    pub(crate) buyer: String,
    pub(crate) former: String,
    /// Set for a duplicate.
    pub(crate) first: Option<String>,
    pub(crate) guests: Vec<String>,
}

impl AccountFacts {
    pub(crate) fn read(account: &v1::CheckSessionResponse) -> Self {
        Self {
            buyer: account.buyer_id.clone(),
            former: account.former_buyer_id.clone(),
            first: account.duplicate.then(|| account.first_email.clone()),
            guests: account.guest_ids.clone(),
        }
    }
}

pub(crate) struct Visit {
    pub(crate) shop: Arc<Shop>,
    pub(crate) seller: Arc<ShownSeller>,
    /// None if no budget applies.
    pub(crate) client: Option<IpAddr>,
    pub(crate) path: String,
    pub(crate) form: Form,
    /// What the fields of a page show again. Empty on a page that buyers share.
    pub(crate) typed: Form,
    pub(crate) cookies: Cookies,
    pub(crate) language: Language,
    pub(crate) account: Option<Account>,
    /// The buyer id of this browser. It says nothing of `guest_secret`.
    pub(crate) guest: String,
    pub(crate) guest_secret: String,
    /// The ids of this browser from before a second person got a new one.
    pub(crate) former_guests: Vec<String>,
    /// The secrets and keys of the links that this browser has followed.
    pub(crate) links: Vec<String>,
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
        let guest_secret = cookies.get("guest").map_or_else(draw_secret, str::to_owned);
        let guest = derive_guest_id(&guest_secret);
        Self {
            seller: shop.catalogue.sellers.recall_house(),
            shop,
            client: None,
            path: path.to_owned(),
            form,
            typed: Form::default(),
            cookies,
            language,
            account: None,
            links: Vec::new(),
            guest,
            guest_secret,
            former_guests: Vec::new(),
            query: String::new(),
        }
    }

    /// The seller of the performance, the show or the ballot in the path, or else the house.
    pub(crate) async fn find_seller(&mut self, need: SellerNeed) -> Outcome<()> {
        let id = self
            .path
            .split('/')
            .skip_while(|part| !["performances", "events", "shows", "ballots"].contains(part))
            .nth(1);
        let organiser =
            if self.path == "/terms" { self.form.find("organiser") } else { id.and_then(organiser_of) };
        let (sellers, organiser) = (&self.shop.catalogue.sellers, organiser.unwrap_or_default());
        self.seller = match need {
            SellerNeed::Nothing => return Ok(()),
            SellerNeed::Brand => sellers.read_or_recall(organiser).await?,
            SellerNeed::Terms => sellers.read(organiser).await?,
        };
        Ok(())
    }

    /// The resource in the path, such as `performances/a/holds/1`.
    pub(crate) fn name(&self) -> &str {
        self.path.find("/performances/").map_or("", |start| &self.path[start + 1..])
    }

    pub(crate) fn buyer(&self) -> &str {
        self.account.as_ref().map_or(&self.guest, |account| &account.buyer)
    }

    /// All ids of the account and of this browser.
    pub(crate) fn buyers(&self) -> Vec<&str> {
        let of_account = self
            .account
            .iter()
            .flat_map(|account| [&account.buyer].into_iter().chain(&account.former).chain(&account.guests));
        of_account.chain([&self.guest]).chain(&self.former_guests).map(String::as_str).collect()
    }

    /// The id that a page may show for a buyer. Behind a link or an address, the visitor's own id stands in for it.
    pub(crate) fn choose_alias<'v>(&'v self, buyer: &'v str) -> &'v str {
        if self.buyers().contains(&buyer) { buyer } else { self.buyer() }
    }

    pub(crate) fn verified_email(&self) -> Option<&str> {
        self.account.as_ref().map(|account| account.email.as_str()).filter(|email| !email.is_empty())
    }

    /// The field `visitor` of a request.
    pub(crate) fn describe_visitor(&self) -> Option<v1::Visitor> {
        Some(v1::Visitor {
            session_token: self.account.as_ref().map(|account| account.token.clone()).unwrap_or_default(),
            guest_id: self.guest.clone(),
            former_guest_ids: self.former_guests.clone(),
            link_secrets: self.links.clone(),
            can_sign_in_by_mail: self.shop.settings.sign_in != SignInRule::Off
                && self.shop.settings.mailed_codes,
            ..Default::default()
        })
    }

    /// This page, with the coupon and the ticket types of a checkout.
    pub(crate) fn link_back(&self) -> String {
        let fields = self.form.fields().iter().map(|(name, value)| (name.as_str(), value.as_str()));
        add_query(&self.path, &Vec::from_iter(fields.filter(|(name, _)| ["coupon", "ticket"].contains(name))))
    }

    /// The link to the sign-in, if that could help the visitor.
    pub(crate) fn offer_sign_in(&self, next: &str) -> Option<String> {
        (self.account.is_none() && self.shop.settings.sign_in != SignInRule::Off)
            .then(|| add_query("/sign-in", &[("next", next)]))
    }

    /// The terms or the privacy notice. Another language's file stands in, so that no buyer pays without terms.
    pub(crate) fn find_document(&self, name: &str) -> Option<Document<'_>> {
        let (folder, terms) = (self.shop.settings.files_dir.as_deref(), &self.seller.stored.terms);
        find_document(folder, name, &self.language.tag)
            .or((name == "terms" && !terms.is_empty()).then_some(Document::Stored(terms)))
            .or_else(|| self.shop.texts.languages().find_map(|other| find_document(folder, name, &other.tag)))
    }

    pub(crate) fn translate(&self, name: &str, values: Value) -> Outcome<String> {
        fill_in(&self.language.templates, &format!("words.{name}"), values).map_err(ShopError::internal)
    }

    /// The texts of an element that the venue has changed or translated, as JSON. The element has the built-in ones.
    pub(crate) fn list_own_texts(&self, section: &str) -> Option<String> {
        self.shop.settings.files_dir.as_ref()?;
        let built_in = self.shop.built_in_texts.choose(&[&self.language.tag]);
        let own = self.language.templates.templates().filter_map(|(name, template)| {
            let key = name.strip_prefix(section)?.strip_prefix('.')?;
            let is_own = built_in.templates.get_template(name).ok()?.source() != template.source();
            Some((key.to_owned(), is_own.then(|| template.render(context! {}))?.ok()?.into()))
        });
        Some(serde_json::Map::from_iter(own))
            .filter(|texts| !texts.is_empty())
            .map(|texts| serde_json::Value::Object(texts).to_string())
    }

    /// The built-in template replaces one of the venue's that fails.
    pub(crate) fn render(&self, template: &str, values: Value) -> Outcome<Answer> {
        let values = context! { shop => self.describe_shop(), language => self.language.tag.as_str(), direction => self.language.direction(), query => self.query.as_str(), ..values };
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
        self.share_variant("", write).await
    }

    /// The same for a page that depends on its query, for which `variant` stands.
    pub(crate) async fn share_variant(
        &self,
        variant: &str,
        write: impl Future<Output = Outcome<Answer>>,
    ) -> Outcome<Answer> {
        let age_max = self.shop.cache_age_max;
        // A CDN must not keep the page, because some ignore `Vary` and would serve one language to all.
        let write = async { Ok(write.await?.with(CACHE_CONTROL, "private, no-cache")) };
        let page = self
            .shop
            .public_pages
            .get(
                &format!("{} {} {} {variant}", self.language.tag, self.seller.stored.organiser, self.path),
                age_max,
                write,
            )
            .await?;
        Ok(Answer::clone(&page))
    }

    fn describe_shop(&self) -> Value {
        let (settings, account) = (&self.shop.settings, self.shop.choose_account(&self.path));
        let name_language = |other: Language| context! { name => fill_in(&other.templates, "words.language_name", context! {}).ok(), tag => other.tag };
        let (ShownSeller { shown, stored }, files) = (&*self.seller, self.shop.hashed_folder.as_str());
        // Only a page of the purchase is one to come back to.
        let is_purchase =
            ["/performances/", "/queue/", "/pay/"].iter().any(|start| self.path.starts_with(start));
        let next = if is_purchase { self.link_back() } else { String::new() };
        let style =
            shown.colour.strip_prefix('#').map(|digits| format!("/seller-style?colour={digits}&of={files}"));
        context! {
            seller => context! { name => stored.display_name.as_str(), address => stored.address.as_str(), tax_number => stored.tax_number.as_str() },
            style,
            cached_logo => format!("{}{}", if self.shop.files.contains_key(&shown.logo) { files } else { "" }, shown.logo),
            files,
            typed => self.describe_typed(),
            terms_link => add_query("/terms", &[("organiser", &stored.organiser)]),
            sign_in_link => self.offer_sign_in(&next).filter(|_| !self.path.starts_with("/sign-in")),
            name => shown.display_name.as_str(),
            url => settings.url.as_str(),
            logo => shown.logo.as_str(),
            address => shown.address.as_str(),
            contact => shown.contact.as_str(),
            browsers => settings.browsers.as_str(),
            time_zone => shown.time_zone.as_str(),
            sign_in => Serde(settings.sign_in),
            is_simulated => self.shop.is_simulated,
            uses_stripe => account.uses_stripe,
            stripe_key => account.keys.stripe_key.as_str(),
            has_terms => self.find_document("terms").is_some(),
            has_privacy => self.find_document("privacy").is_some(),
            other_languages => self.shop.texts.languages().filter(|other| other.tag != self.language.tag).map(name_language).collect::<Vec<_>>(),
        }
    }
}

pub(crate) fn derive_guest_id(secret: &str) -> String {
    format!("guest-{}", &hash(secret)[..GUEST_ID_DIGITS])
}
