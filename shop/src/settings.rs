//! The settings file and the variables. `shop.example.toml` explains each key.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, anyhow, bail, ensure};
use earlybird_text::file::read_text_file;
use earlybird_text::toml_faults::explain_toml_error;
use jiff::tz::TimeZone;
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};
use url::Url;

use crate::nodes::split_addresses;
use crate::payment_keys::PaymentKeys;

pub const VARIABLES: [&str; 10] = [
    "NODE",
    "BROWSERS",
    "TOKEN",
    "TOSS_CLIENT_KEY",
    "STRIPE_KEY",
    "STRIPE_METHODS",
    "PICTURES",
    "SHOP_URL",
    "HOST",
    "PORT",
];
const FILE_BYTES_MAX: u64 = 64 * 1024;
/// The keys that the seller's profile replaces, each with its option of `earlybirdctl seller`.
const REMOVED_KEYS: [(&str, &str); 5] = [
    ("logo", "--logo FILE"),
    ("accent", "--colour COLOUR"),
    ("address", "--postal-address TEXT"),
    ("contact", "--contact TEXT"),
    ("time_zone", "--time-zone ZONE"),
];

#[derive(Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Settings {
    /// Addresses with commas between them.
    #[serde(deserialize_with = "read_addresses")]
    pub node: String,
    pub browsers: String,
    #[serde(skip)]
    pub token: String,
    pub token_file: Option<PathBuf>,
    pub url: String,
    pub host: String,
    pub port: u16,
    pub status_listen: String,
    pub cache_ms: u32,
    pub visits_at_once_max: usize,
    pub toss_client_key: String,
    pub stripe_key: String,
    pub stripe_methods: String,
    pub organisers: BTreeMap<String, PaymentKeys>,
    pub payment_hosts: String,
    pub sign_in: SignInRule,
    pub mailed_codes: bool,
    pub secret_file: Option<PathBuf>,
    #[serde(deserialize_with = "read_providers")]
    pub openid: Vec<OpenIdSettings>,
    /// None stands for the loopback addresses.
    pub trusted_proxies: Option<Vec<String>>,
    pub guests_per_client_max: usize,
    pub codes_per_client_max: u32,
    /// Deprecated: it overrides the name in the seller's profile, but not in mail or on tickets.
    pub name: String,
    pub language: String,
    pub pictures: String,
    pub files_dir: Option<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, Deserialize, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum SignInRule {
    Off,
    Optional,
    Required,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OpenIdSettings {
    pub name: String,
    pub issuer: String,
    pub client_id: String,
    pub client_secret_file: Option<PathBuf>,
    pub scopes: Option<Vec<String>>,
}

fn read_addresses<'de, D: Deserializer<'de>>(deserializer: D) -> Result<String, D::Error> {
    #[derive(Deserialize)]
    #[serde(untagged, expecting = "expected an address, or a list of addresses")]
    enum Addresses {
        One(String),
        Several(Vec<String>),
    }
    Ok(match Addresses::deserialize(deserializer)? {
        Addresses::One(address) => address,
        Addresses::Several(addresses) => addresses.join(","),
    })
}

/// Reads one `[openid]` or several `[[openid]]`. An untagged enum would not name a wrong key.
fn read_providers<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<OpenIdSettings>, D::Error> {
    struct Tables;
    impl<'de> Visitor<'de> for Tables {
        type Value = Vec<OpenIdSettings>;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("a table [[openid]] for each provider")
        }

        fn visit_map<A: MapAccess<'de>>(self, table: A) -> Result<Self::Value, A::Error> {
            let mut provider = OpenIdSettings::deserialize(MapAccessDeserializer::new(table))?;
            // A single table asks for this scope even if the discovery document does not list it.
            provider.scopes.get_or_insert_with(|| vec!["email".into()]);
            Ok(vec![provider])
        }

        fn visit_seq<A: SeqAccess<'de>>(self, tables: A) -> Result<Self::Value, A::Error> {
            Vec::deserialize(SeqAccessDeserializer::new(tables))
        }
    }
    deserializer.deserialize_any(Tables)
}

/// The provider whose simulator the node pays through.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Simulator {
    Toss,
    Stripe,
}

impl Default for Settings {
    fn default() -> Self {
        Self {
            node: "http://127.0.0.1:50051".into(),
            browsers: "http://127.0.0.1:8080".into(),
            token: String::new(),
            token_file: None,
            url: String::new(),
            host: "127.0.0.1".into(),
            port: 8000,
            status_listen: String::new(),
            cache_ms: 1_000,
            visits_at_once_max: 32,
            toss_client_key: String::new(),
            stripe_key: String::new(),
            stripe_methods: "card".into(),
            organisers: BTreeMap::new(),
            payment_hosts: String::new(),
            sign_in: SignInRule::Off,
            mailed_codes: true,
            secret_file: None,
            openid: Vec::new(),
            trusted_proxies: None,
            guests_per_client_max: 6,
            codes_per_client_max: 1_000,
            name: String::new(),
            language: "en".into(),
            pictures: String::new(),
            files_dir: None,
        }
    }
}

impl Settings {
    /// Reads the file, and then the variables that are not empty. Paths in the file are relative to its folder.
    ///
    /// # Errors
    /// The file cannot be read, a value has the wrong type, or a removed key or variable is set.
    pub fn load(file: Option<&Path>, read_variable: impl Fn(&str) -> Option<String>) -> anyhow::Result<Self> {
        let mut settings = file.map_or_else(|| Ok(Self::default()), Self::read_file)?;
        if read_variable("TIME_ZONE").is_some_and(|zone| !zone.is_empty()) {
            bail!(explain_removal("TIME_ZONE", "--time-zone ZONE"));
        }
        if let Some(path) = &settings.token_file {
            settings.token = read_secret("token_file", path)?;
        }
        let mut port = settings.port.to_string();
        let fields = [
            &mut settings.node,
            &mut settings.browsers,
            &mut settings.token,
            &mut settings.toss_client_key,
            &mut settings.stripe_key,
            &mut settings.stripe_methods,
            &mut settings.pictures,
            &mut settings.url,
            &mut settings.host,
            &mut port,
        ];
        for (name, field) in VARIABLES.into_iter().zip(fields) {
            if let Some(value) = read_variable(name).filter(|value| !value.is_empty()) {
                *field = value;
            }
        }
        settings.port = port.parse().with_context(|| format!("PORT: {port:?} is not a port number"))?;
        Ok(settings)
    }

    fn read_file(path: &Path) -> anyhow::Result<Self> {
        let text = read_text_file(path, FILE_BYTES_MAX)
            .with_context(|| format!("cannot read {}", path.display()))?;
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        refuse_removed_keys(&text).with_context(|| path.display().to_string())?;
        let mut settings: Self = toml::from_str(&text).map_err(|error| {
            anyhow!("{}: {}", path.display(), explain_toml_error(&text, error.span(), error.message()))
        })?;
        let client_secrets = settings.openid.iter_mut().map(|openid| openid.client_secret_file.as_mut());
        let paths =
            [settings.token_file.as_mut(), settings.secret_file.as_mut(), settings.files_dir.as_mut()];
        for relative in paths.into_iter().chain(client_secrets).flatten() {
            *relative = path.with_file_name(&*relative);
        }
        Ok(settings)
    }

    /// Fills in the values that depend on others, and checks all.
    pub(crate) fn complete(mut self, simulator: Option<Simulator>) -> anyhow::Result<Self> {
        if self.url.is_empty() {
            self.url = format!("http://127.0.0.1:{}", self.port);
        }
        let url = parse_address("url (SHOP_URL)", &self.url)?;
        ensure!(url.path() == "/", "url (SHOP_URL): the shop needs a host of its own, without a path");
        self.url = url.origin().ascii_serialization();
        split_addresses(&self.node)
            .try_for_each(|address| parse_address("node (NODE)", address).map(drop))?;
        ensure!(
            self.host.parse::<std::net::IpAddr>().is_ok()
                || url::Host::parse(&self.host).is_ok()
                || self.host.contains('%'),
            "host (HOST): must be an address without a port, such as 127.0.0.1"
        );
        let has_port = self.status_listen.rsplit_once(':').is_some_and(|(host, port)| {
            !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok()
        });
        ensure!(
            self.status_listen.is_empty() || has_port,
            "status_listen: must be an address with a port, such as 127.0.0.1:8001"
        );
        ensure!(
            self.port == 0 || self.status_listen != format!("{}:{}", self.host, self.port),
            "status_listen: needs another port than the shop's own"
        );
        ensure!((1..=1_000).contains(&self.visits_at_once_max), "visits_at_once_max: must be 1 to 1,000");
        self.browsers =
            parse_address("browsers (BROWSERS)", &self.browsers)?.as_str().trim_end_matches('/').to_owned();

        let is_host_sign = |sign: char| sign == ' ' || sign.is_ascii_graphic() && !";,".contains(sign);
        for (key, hosts) in [("pictures (PICTURES)", &self.pictures), ("payment_hosts", &self.payment_hosts)]
        {
            ensure!(hosts.chars().all(is_host_sign), "{key}: must be hosts with spaces between them");
        }
        if self.sign_in != SignInRule::Off {
            ensure!(
                self.secret_file.is_some(),
                "secret_file: is needed for sign-in. Create it with: openssl rand -hex 32"
            );
            ensure!(self.mailed_codes || !self.openid.is_empty(), "sign_in: needs mailed_codes or [openid]");
            ensure!(
                self.trusted_proxies.is_some() || is_loopback(&self.host),
                "trusted_proxies: is needed, because host (HOST) is not a loopback address. \
                 List the addresses of your proxies, or write trusted_proxies = [] if buyers connect directly"
            );
        }
        ensure!(
            (1..=1_000_000).contains(&self.codes_per_client_max),
            "codes_per_client_max: must be 1 to 1,000,000"
        );
        ensure!(
            (1..=1_000).contains(&self.guests_per_client_max),
            "guests_per_client_max: must be 1 to 1,000"
        );
        for (index, OpenIdSettings { name, .. }) in self.openid.iter().enumerate() {
            ensure!(
                self.openid[..index].iter().all(|other| other.name != *name),
                "openid.name: two providers are named {name:?}"
            );
        }
        self.check_payments(simulator)?;
        Ok(self)
    }

    /// Whether only this machine can open the shop's public address, as in a trial.
    pub(crate) fn is_local(&self) -> bool {
        Url::parse(&self.url).is_ok_and(|url| url.host_str().is_some_and(is_loopback))
    }

    fn has_file(&self, name: &str) -> bool {
        self.files_dir.as_ref().is_some_and(|folder| folder.join(name).exists())
    }

    pub(crate) fn house_keys(&self) -> PaymentKeys {
        PaymentKeys { stripe_key: self.stripe_key.clone(), toss_client_key: self.toss_client_key.clone() }
    }

    fn check_payments(&self, simulator: Option<Simulator>) -> anyhow::Result<()> {
        // A venue's own script may open another window of Toss than the widget.
        let uses_widget = !self.has_file("public/pay.js");
        let house = self.house_keys();
        house.check(["STRIPE_KEY", "TOSS_CLIENT_KEY"], uses_widget)?;
        for (name, keys) in &self.organisers {
            ensure!(
                keys.stripe_key.is_empty() != keys.toss_client_key.is_empty(),
                "organisers.{name}: needs either stripe_key or toss_client_key"
            );
            keys.check(
                [&format!("organisers.{name}.stripe_key"), &format!("organisers.{name}.toss_client_key")],
                uses_widget,
            )?;
        }
        match (house.is_empty() && self.organisers.is_empty(), simulator) {
            (true, None) => bail!(
                "set toss_client_key or stripe_key. To try the shop without real money, pass --simulate-payments"
            ),
            (false, Some(_)) => {
                bail!("--simulate-payments cannot be combined with toss_client_key or stripe_key")
            }
            _ => Ok(()),
        }
    }
}

pub(crate) fn is_loopback(host: &str) -> bool {
    let address = host.trim_matches(['[', ']']).parse::<std::net::IpAddr>();
    host == "localhost" || address.is_ok_and(|address| address.to_canonical().is_loopback())
}

/// Names all removed keys of the file at once. A syntax error is left to the reading of the settings.
fn refuse_removed_keys(text: &str) -> anyhow::Result<()> {
    let table: toml::Table = text.parse().unwrap_or_default();
    let found = REMOVED_KEYS.into_iter().filter(|(key, _)| table.contains_key(*key));
    let faults = Vec::from_iter(found.map(|(key, option)| explain_removal(key, option)));
    ensure!(faults.is_empty(), faults.join("\n"));
    Ok(())
}

fn explain_removal(key: &str, option: &str) -> String {
    format!(
        "{key}: the seller's profile replaces this setting. Remove it, and run: earlybirdctl seller {option}"
    )
}

pub(crate) fn read_secret(key: &str, path: &Path) -> anyhow::Result<String> {
    let text = read_text_file(path, FILE_BYTES_MAX)
        .with_context(|| format!("{key}: cannot read {}", path.display()))?;
    Ok(text.trim().to_owned())
}

pub(crate) fn parse_address(key: &str, text: &str) -> anyhow::Result<Url> {
    let url = Url::parse(text).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    url.with_context(|| format!("{key}: must begin with https:// or http://"))
}

/// The seat map needs the zone's name, and not only its rules.
pub(crate) fn find_system_time_zone() -> String {
    let link = std::fs::read_link("/etc/localtime").ok();
    let linked = link.and_then(|path| Some(path.to_str()?.split_once("zoneinfo/")?.1.to_owned()));
    let mut names = std::env::var("TZ").ok().into_iter().chain(linked);
    names.find(|name| TimeZone::get(name).is_ok()).unwrap_or_else(|| "UTC".into())
}
