//! The settings that `[payments.toss]` and `[payments.stripe]` have in common.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::Context as _;
use earlybird_proto::names::is_organiser;
use secrecy::{ExposeSecret as _, SecretString};
use url::Url;

use super::check::Checks;
use super::secret_file::read_secret;

/// The address and the accounts of one payment provider, borrowed from its section.
#[derive(Clone, Copy)]
pub struct ProviderSettings<'c> {
    /// As in `payments.gateway`.
    pub name: &'static str,
    pub base_url: &'c str,
    pub secret_key_file: Option<&'c Path>,
    pub secret_key: Option<&'c SecretString>,
    pub connect_timeout: Duration,
    pub read_timeout: Duration,
    pub organiser_key_files: &'c BTreeMap<String, PathBuf>,
}

impl ProviderSettings<'_> {
    /// The secret key of each account by its organiser. The house's comes first, with an empty name.
    ///
    /// # Errors
    /// A file cannot be read, or a key is malformed or belongs to two accounts.
    pub fn read_keys(&self) -> anyhow::Result<BTreeMap<String, SecretString>> {
        let mut keys: BTreeMap<String, SecretString> = BTreeMap::new();
        let mut add = |organiser: &str, setting: String, key: SecretString| {
            let text = key.expose_secret();
            let is_key = !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_graphic());
            anyhow::ensure!(is_key, "{setting}: must have printable ASCII characters alone");
            let is_known = keys.values().any(|other| other.expose_secret() == text);
            anyhow::ensure!(!is_known, "{setting}: {SHARED_KEY}");
            keys.insert(organiser.to_owned(), key);
            Ok(())
        };
        if let Some(key) =
            read_secret_setting(&self.name_setting("secret_key"), self.secret_key_file, self.secret_key)?
        {
            add("", self.name_setting("secret_key"), key)?;
        }
        for (organiser, file) in self.organiser_key_files {
            let setting = self.name_setting(&format!("organiser_key_files.{organiser}"));
            let key = read_secret(file).with_context(|| format!("{setting} {}", file.display()))?;
            add(organiser, setting, key)?;
        }
        Ok(keys)
    }

    /// The full name of a setting of this section.
    #[must_use]
    pub fn name_setting(&self, key: &str) -> String {
        format!("payments.{}.{key}", self.name)
    }

    pub(super) fn check(&self, is_default: bool, is_used: bool, example_url: &str, checks: &mut Checks) {
        // A provider that is never given the time to answer would leave all orders without an outcome.
        checks.require_duration_ms(&self.name_setting("connect_timeout"), self.connect_timeout, 100, 60_000);
        checks.require_duration_ms(&self.name_setting("read_timeout"), self.read_timeout, 100, 120_000);
        if Url::parse(self.base_url).is_err() {
            checks.add_fault(self.name_setting("base_url"), format!("is not a URL such as {example_url}"));
        }
        for organiser in self.organiser_key_files.keys().filter(|name| !is_organiser(name)) {
            checks.add_fault(
                self.name_setting(&format!("organiser_key_files.{organiser}")),
                "is not an organiser id: 1 to 18 of a-z, 0-9 and - are accepted, with a letter first and no two hyphens in a row",
            );
        }
        if is_used {
            self.check_accounts(checks);
        }
        let key = self.name_setting("secret_key");
        match (self.secret_key_file, self.secret_key) {
            (Some(_), Some(_)) => checks.add_fault(key, "is given twice: secret_key_file is also set"),
            (None, None) if is_default => checks.add_fault(
                self.name_setting("secret_key_file"),
                format!("is needed when payments.gateway is {:?}, or {key}", self.name),
            ),
            _ => {}
        }
    }

    /// A file that cannot be read here is named when the node starts, since a configuration may be checked on another machine.
    fn check_accounts(&self, checks: &mut Checks) {
        let house = read_secret_setting("", self.secret_key_file, self.secret_key);
        let mut keys: Vec<SecretString> = house.into_iter().flatten().collect();
        for (organiser, file) in self.organiser_key_files {
            let Ok(key) = read_secret(file) else { continue };
            if keys.iter().any(|other| other.expose_secret() == key.expose_secret()) {
                checks.add_fault(self.name_setting(&format!("organiser_key_files.{organiser}")), SHARED_KEY);
            }
            keys.push(key);
        }
    }
}

const SHARED_KEY: &str = "is the key of another account here, whose payments would count twice";

/// A secret that is given by `setting`, or by the file in `{setting}_file`.
pub(super) fn read_secret_setting(
    setting: &str,
    file: Option<&Path>,
    given: Option<&SecretString>,
) -> anyhow::Result<Option<SecretString>> {
    let Some(file) = file else { return Ok(given.cloned()) };
    read_secret(file).map(Some).with_context(|| format!("{setting}_file {}", file.display()))
}
