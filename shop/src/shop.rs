//! The state that all visits share.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::ensure;
use earlybird_proto::names::organiser_of;
use earlybird_proto::v1;
use earlybird_templates::Texts;

use crate::answer::Answer;
use crate::assets::{load_files, name_hashed_folder};
use crate::bank::SimulatedBank;
use crate::budgets::Budgets;
use crate::cache::Cache;
use crate::catalogue::Catalogue;
use crate::clients::TrustedProxies;
use crate::cookies::Signer;
use crate::node::{NodeClient, Outcome};
use crate::openid::IdentityProvider;
use crate::payment_keys::{PaymentAccount, PaymentKeys};
use crate::priorities::RequestQueues;
use crate::programme::Programme;
use crate::settings::{Settings, SignInRule, Simulator, read_secret};
use crate::texts::{BUILT_IN_TEXTS, read_texts};

const PICTURES_MAX: usize = 128;
const SECRET_BYTES_MIN: usize = 32;

pub(crate) struct Shop {
    pub(crate) settings: Settings,
    pub(crate) house_keys: PaymentKeys,
    pub(crate) simulates_stripe: bool,
    pub(crate) is_simulated: bool,
    pub(crate) node: NodeClient,
    pub(crate) catalogue: Catalogue,
    programme: Cache<Programme>,
    pub(crate) bank: Option<SimulatedBank>,
    pub(crate) signer: Option<Signer>,
    pub(crate) identity_providers: Vec<IdentityProvider>,
    /// None while the budgets are off.
    pub(crate) proxies: Option<TrustedProxies>,
    pub(crate) budgets: Budgets,
    /// With the venue's files.
    pub(crate) texts: Texts,
    pub(crate) built_in_texts: Texts,
    pub(crate) files: HashMap<String, Answer>,
    pub(crate) hashed_folder: String,
    pub(crate) queues: RequestQueues,
    pub(crate) public_pages: Cache<Answer>,
    pub(crate) search_rows: Cache<minijinja::Value>,
    pub(crate) pictures: quick_cache::sync::Cache<String, Answer>,
    pub(crate) cache_age_max: Duration,
}

impl Shop {
    pub(crate) fn new(settings: Settings, simulator: Option<Simulator>) -> anyhow::Result<Self> {
        let settings = settings.complete(simulator)?;
        let node = NodeClient::new(&settings.node, &settings.token)?;
        let secret =
            settings.secret_file.as_deref().map(|path| read_secret("secret_file", path)).transpose()?;
        ensure!(
            secret.as_ref().is_none_or(|secret| secret.len() >= SECRET_BYTES_MIN),
            "secret_file: must have at least {SECRET_BYTES_MIN} characters"
        );
        let texts = read_texts(settings.files_dir.as_deref())?;
        let cache_age_max = Duration::from_millis(settings.cache_ms.into());
        let proxies = TrustedProxies::new(&settings)?;
        let files = load_files(&settings)?;
        Ok(Self {
            house_keys: settings.house_keys(),
            simulates_stripe: simulator == Some(Simulator::Stripe),
            is_simulated: simulator.is_some(),
            catalogue: Catalogue::new(node.clone(), cache_age_max, &settings),
            programme: Cache::default(),
            bank: (simulator == Some(Simulator::Toss)).then(|| SimulatedBank::new(node.clone())),
            signer: secret.as_deref().map(Signer::new),
            identity_providers: settings
                .openid
                .iter()
                .map(|openid| IdentityProvider::new(openid, &settings.url))
                .collect::<anyhow::Result<_>>()?,
            // Without sign-in, a guest past the budget could not buy at all.
            proxies: (settings.sign_in != SignInRule::Off).then_some(proxies),
            budgets: Budgets::new(&settings),
            texts,
            built_in_texts: Texts::built_in(&BUILT_IN_TEXTS),
            hashed_folder: name_hashed_folder(&files),
            files,
            queues: RequestQueues::new(settings.visits_at_once_max),
            public_pages: Cache::default(),
            search_rows: Cache::default(),
            pictures: quick_cache::sync::Cache::new(PICTURES_MAX),
            cache_age_max,
            node,
            settings,
        })
    }

    pub(crate) async fn read_programme(&self, age_max: Duration) -> Outcome<Arc<Programme>> {
        self.programme.get("", age_max, Box::pin(Programme::read(&self.catalogue))).await
    }

    /// The account of the performance in a path, or else the house's.
    pub(crate) fn choose_account(&self, path: &str) -> PaymentAccount<'_> {
        let id = path.split_once("/performances/").and_then(|(_, rest)| rest.split('/').next());
        let own = id.and_then(organiser_of).and_then(|name| self.settings.organisers.get_key_value(name));
        let (organiser, keys) = own.map_or(("", &self.house_keys), |(name, keys)| (name.as_str(), keys));
        PaymentAccount { organiser, keys, uses_stripe: self.simulates_stripe || !keys.stripe_key.is_empty() }
    }

    /// The setting that the node's account needs, if the shop would use another. Every payment would fail then.
    pub(crate) fn find_missing_key(
        &self,
        account: &PaymentAccount<'_>,
        quote: &v1::PriceQuote,
    ) -> Option<String> {
        let needs_stripe = quote.payment_provider == "stripe";
        // A shop without tables may be one organiser's own.
        let is_same_owner =
            account.organiser == quote.payment_organiser || self.settings.organisers.is_empty();
        let fits = is_same_owner && account.uses_stripe == needs_stripe && !account.keys.is_empty();
        let key = if needs_stripe { "stripe_key" } else { "toss_client_key" };
        match quote.payment_organiser.as_str() {
            _ if fits || self.is_simulated || quote.payment_provider.is_empty() => None,
            "" => Some(key.to_owned()),
            organiser => Some(format!("organisers.{organiser}.{key}")),
        }
    }

    /// The address of a show's poster, if it has one that the pages may load.
    pub(crate) fn find_poster(&self, show: &v1::Show) -> String {
        let is_own =
            show.poster_url.strip_prefix(&self.settings.url).is_some_and(|path| path.starts_with('/'));
        match show.poster.as_str() {
            "" if is_own || !self.settings.pictures.is_empty() => show.poster_url.clone(),
            "" => String::new(),
            name => format!("{}/{name}", self.settings.url),
        }
    }

    /// The address of a show's poster for other websites, which may load it from any host.
    pub(crate) fn find_public_poster(&self, show: &v1::Show) -> Option<String> {
        [self.find_poster(show), show.poster_url.clone()].into_iter().find(|address| !address.is_empty())
    }
}
