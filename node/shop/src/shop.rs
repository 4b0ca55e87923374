//! The state that all visits share.

use std::collections::HashMap;
use std::time::Duration;

use anyhow::ensure;
use earlybird_proto::v1::CheckSessionResponse;
use earlybird_templates::Texts;

use crate::answer::Answer;
use crate::assets::load_files;
use crate::bank::SimulatedBank;
use crate::budgets::Budgets;
use crate::cache::Cache;
use crate::catalogue::Catalogue;
use crate::clients::TrustedProxies;
use crate::cookies::Signer;
use crate::node::NodeClient;
use crate::openid::IdentityProvider;
use crate::payment_keys::PaymentKeys;
use crate::settings::{Settings, SignInRule, Simulator, read_secret};
use crate::texts::BUILT_IN_TEXTS;

const SECRET_BYTES_MIN: usize = 32;

pub(crate) struct Shop {
    pub(crate) settings: Settings,
    pub(crate) house_keys: PaymentKeys,
    pub(crate) simulates_stripe: bool,
    pub(crate) is_simulated: bool,
    pub(crate) node: NodeClient,
    pub(crate) catalogue: Catalogue,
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
    pub(crate) public_pages: Cache<Answer>,
    pub(crate) sessions: Cache<CheckSessionResponse>,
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
        let mut faults = Vec::new();
        let texts = match &settings.files_dir {
            Some(folder) => Texts::read(&BUILT_IN_TEXTS, folder, &mut faults),
            None => Texts::built_in(&BUILT_IN_TEXTS),
        };
        ensure!(faults.is_empty(), "files_dir: {}", faults.join("\n"));
        let cache_age_max = Duration::from_millis(settings.cache_ms.into());
        let proxies = settings.trusted_proxies.as_deref().map(TrustedProxies::parse).transpose()?;
        Ok(Self {
            house_keys: PaymentKeys::of_house(&settings),
            simulates_stripe: simulator == Some(Simulator::Stripe),
            is_simulated: simulator.is_some(),
            catalogue: Catalogue::new(node.clone(), cache_age_max, settings.time_zone.clone()),
            bank: (simulator == Some(Simulator::Toss)).then(|| SimulatedBank::new(node.clone())),
            signer: secret.as_deref().map(Signer::new),
            identity_providers: settings
                .openid
                .iter()
                .map(|openid| IdentityProvider::new(openid, &settings.url))
                .collect::<anyhow::Result<_>>()?,
            // Without sign-in, a guest past the budget could not buy at all.
            proxies: proxies.filter(|_| settings.sign_in != SignInRule::Off),
            budgets: Budgets::new(&settings),
            texts,
            built_in_texts: Texts::built_in(&BUILT_IN_TEXTS),
            files: load_files(&settings)?,
            public_pages: Cache::default(),
            sessions: Cache::default(),
            cache_age_max,
            node,
            settings,
        })
    }

    /// The address of a poster, if the pages may load it.
    pub(crate) fn allow_poster<'u>(&self, url: &'u str) -> &'u str {
        let is_own = url.strip_prefix(&self.settings.url).is_some_and(|path| path.starts_with('/'));
        if is_own || !self.settings.pictures.is_empty() { url } else { "" }
    }
}
