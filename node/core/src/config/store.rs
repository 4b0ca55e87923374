//! `[store]`: the database. `lanes` are connections for writes, not the queues of `[lane]`. The keys, their defaults and what is
//! accepted are in `persistence/src/base/options.rs`.

use url::Url;

use super::Config;
use super::check::Checks;

/// What stands where a password was.
const MASK: &str = "***";

impl Config {
    pub(super) fn check_store(&self, checks: &mut Checks) {
        let known = ["sqlite:", "postgres://", "postgresql://"];
        if !known.iter().any(|scheme| self.store.url.starts_with(scheme)) {
            let accepted =
                "sqlite://path/to/file and postgres://user:password@host:port/database are accepted";
            checks.add_fault("store.url", accepted);
        }
        for (option, message) in self.store.find_faults() {
            checks.add_fault(format!("store.{option}"), message);
        }
    }

    /// The address of the store, fit to be shown: without its password.
    #[must_use]
    pub fn masked_store_url(&self) -> String {
        let address = &self.store.url;
        if address.starts_with("sqlite:") { address.clone() } else { mask_url(address) }
    }
}

/// A URL, fit to be shown: without its password. One that has none stays as it was written.
pub(crate) fn mask_url(address: &str) -> String {
    // `Url` refuses a user without a host, as in the address of a socket. A second colon may begin a password.
    let socket_host = if address.matches(':').count() == 1 { "@localhost/" } else { "@/" };
    // What cannot be understood is not shown at all: the password may be anywhere in it.
    let Ok(mut url) = Url::parse(&address.replacen("@/", socket_host, 1)) else { return MASK.into() };
    if !address.starts_with(&format!("{}://", url.scheme())) {
        return MASK.into();
    }
    let secret =
        |name: &str| name.contains("password") || strsim::osa_distance("password", &name.to_lowercase()) <= 2;
    let is_in_query = url.query_pairs().any(|(name, _)| secret(&name));
    if url.password().is_none() && !is_in_query {
        return address.to_owned();
    }
    if url.password().is_some() && url.set_password(Some(MASK)).is_err() {
        return MASK.into();
    }
    if is_in_query {
        let shown: Vec<(String, String)> = url
            .query_pairs()
            .map(|(name, value)| {
                let value = if secret(&name) { MASK.into() } else { value.into_owned() };
                (name.into_owned(), value)
            })
            .collect();
        url.query_pairs_mut().clear().extend_pairs(shown);
    }
    url.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn check(url: &str, expected: &str) {
        let mut config = Config::default();
        config.store.url = url.into();
        assert_eq!(config.masked_store_url(), expected);
        assert!(!format!("{config:?}").contains("s3cret"));
    }

    #[test]
    fn a_password_is_never_shown() {
        check("postgres://me:s3cret@db:5432/seats", "postgres://me:***@db:5432/seats");
        check("postgres://me@db/seats", "postgres://me@db/seats");
        check("postgres://db/seats?user=me&password=s3cret", "postgres://db/seats?user=me&password=***");
        check("postgres:/ /me:s3cret@", MASK);
        check("postgres://db/seats?pasword=s3cret", "postgres://db/seats?pasword=***");
        check("postgres://me@/seats?host=/run", "postgres://me@/seats?host=/run");
        check("postgres://me:a@/s3cret@db/seats", MASK);
        check("s3cret", MASK);
        check("sqlite://a/b.db", "sqlite://a/b.db");
    }

    #[test]
    fn nor_is_that_of_another_address() {
        let mut config = Config::default();
        let usual = config.to_toml().expect("it can be shown");
        assert!(usual.contains("\"https://api.tosspayments.com\"") && !usual.contains(MASK), "{usual}");
        config.cluster.address = "http://me:s3cret@node:50051".into();
        config.payments.toss.base_url = "https://me:s3cret@proxy/toss".into();
        config.traces.otlp_endpoint = "http://me:s3cret@tempo:4317".into();
        let shown = config.to_toml().expect("it can be shown");
        assert!(shown.matches("//me:***@").count() == 3 && !shown.contains("s3cret"), "{shown}");
    }
}
