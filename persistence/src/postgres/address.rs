//! Reads a PostgreSQL URL. `docs/operations/postgresql.md` lists the differences from libpq.
//!
//! sqlx ignores several security parameters of libpq. Each of them is applied or refused here.

use std::env;
use std::io::ErrorKind;
use std::net::IpAddr;
use std::path::PathBuf;

use sqlx::ConnectOptions as _;
use sqlx::postgres::{PgConnectOptions, PgSslMode};
use url::Url;

use crate::base::error::OpenError;

const UNREADABLE: &str = "the PostgreSQL address cannot be read";
const SEVERAL_HOSTS: &str = "a PostgreSQL address with several hosts is not supported: name one host that always leads to the primary";

/// Checks that the driver cannot make: the parameter, its environment variable, and the values that ask for no check.
const UNSUPPORTED: &[(&str, &str, &[&str])] = &[
    ("sslcrl", "PGSSLCRL", &[]),
    ("sslcrldir", "PGSSLCRLDIR", &[]),
    ("sslcertmode", "PGSSLCERTMODE", &["allow", "disable"]),
    ("ssl_min_protocol_version", "PGSSLMINPROTOCOLVERSION", &["TLSv1", "TLSv1.1", "TLSv1.2"]),
    ("gssencmode", "PGGSSENCMODE", &["disable", "prefer"]),
    ("require_auth", "PGREQUIREAUTH", &[]),
    ("requirepeer", "PGREQUIREPEER", &[]),
];

/// The parameters that the driver reads, apart from `options[name]`. It would log the value of any other.
const DRIVER_PARAMETERS: &str = "sslmode ssl-mode sslrootcert ssl-root-cert ssl-ca sslcert ssl-cert sslkey ssl-key \
    statement-cache-capacity host hostaddr port dbname user password application_name options";
/// The parameters that this file reads, apart from those in [`UNSUPPORTED`].
const OWN_PARAMETERS: [&str; 3] = ["channel_binding", "ssl", "requiressl"];
/// A typo in one of these would turn a check off or put a secret into the log.
const CRITICAL_PARAMETERS: [&str; 3] = ["sslmode", "sslrootcert", "password"];

/// The options of every connection. An error never repeats the URL, which may hold a password.
pub(super) fn read_address(text: &str) -> Result<PgConnectOptions, OpenError> {
    let (options, ignored) = parse_address(text)?;
    for parameter in ignored {
        tracing::warn!(parameter, "a parameter of the database address has no effect");
    }
    // Statements have time-outs of their own, and their text is no news.
    let options = options.application_name("earlybird").disable_statement_logging();
    // PgBouncer refuses `extra_float_digits`, which affects only results in text format.
    Ok(options.statement_cache_capacity(64).extra_float_digits(None))
}

/// The options that a URL asks for, and the names of its parameters that have no effect.
pub(crate) fn parse_address(text: &str) -> Result<(PgConnectOptions, Vec<String>), OpenError> {
    let url = parse_url(text)?;
    read_ssl_mode(&url)?;
    let (mut for_driver, mut ignored) = (url.clone(), Vec::new());
    for_driver.set_query(None);
    for (name, value) in url.query_pairs() {
        let is_close = |known: &&str| strsim::osa_distance(known, &name.to_lowercase()) <= 2;
        if DRIVER_PARAMETERS.split(' ').any(|known| known == name) || name.starts_with("options[") {
            for_driver.query_pairs_mut().append_pair(&name, &value);
        } else if let Some(meant) = CRITICAL_PARAMETERS.into_iter().find(is_close) {
            return Err(refuse(format!("unknown parameter {name:?}; did you mean {meant}?")));
        } else if !OWN_PARAMETERS.contains(&&*name) && !UNSUPPORTED.iter().any(|(known, ..)| *known == name) {
            ignored.push(name.into_owned());
        }
    }
    let options = PgConnectOptions::from_url(&for_driver).map_err(|_| refuse(UNREADABLE))?;
    Ok((apply_tls_rules(options, &url)?, ignored))
}

fn refuse(what: impl Into<String>) -> OpenError {
    OpenError::Address { what: what.into() }
}

/// Also accepts a user or a port without a host, as libpq does.
fn parse_url(text: &str) -> Result<Url, OpenError> {
    let (scheme, rest) = text.split_once("://").ok_or_else(|| refuse(UNREADABLE))?;
    let (authority, rest) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
    let (credentials, host) = authority.rsplit_once('@').unwrap_or(("", authority));
    if host.contains(',') {
        return Err(refuse(SEVERAL_HOSTS));
    }
    let url = if host.is_empty() || host.starts_with(':') {
        // The URL standard forbids this form, so the parts of the authority become parameters.
        let (user, password) = credentials.split_once(':').unwrap_or((credentials, ""));
        let parts = [("user", user), ("password", password), ("port", host.trim_start_matches(':'))];
        let (path, query) = rest.split_once('?').unwrap_or((rest, ""));
        let mut moved = format!("{scheme}://{path}?");
        for (name, value) in parts.into_iter().filter(|(_, value)| !value.is_empty()) {
            let value = value.replace('&', "%26").replace('+', "%2B").replace('#', "%23");
            moved.push_str(&format!("{name}={value}&"));
        }
        Url::parse(&(moved + query))
    } else {
        Url::parse(text)
    };
    let url = url.map_err(|_| refuse(UNREADABLE))?;
    let is_host = |name: &str| ["host", "hostaddr", "port"].contains(&name);
    if url.query_pairs().any(|(name, value)| is_host(&name) && value.contains(',')) {
        return Err(refuse(SEVERAL_HOSTS));
    }
    Ok(url)
}

/// The last value of a parameter under any of its names, or else that of its environment variable.
fn find_setting(url: &Url, names: &[&str], variable: &str) -> Option<String> {
    let given = url.query_pairs().filter(|(name, _)| names.contains(&name.as_ref())).last();
    let value = given.map(|(_, value)| value.into_owned()).or_else(|| env::var(variable).ok());
    value.filter(|value| !value.is_empty())
}

/// A file in the folder where libpq looks by default, if it exists.
fn find_default_file(name: &str) -> Option<PathBuf> {
    Some(env::home_dir()?.join(".postgresql").join(name)).filter(|path| path.exists())
}

fn apply_tls_rules(mut options: PgConnectOptions, url: &Url) -> Result<PgConnectOptions, OpenError> {
    for (name, variable, harmless) in UNSUPPORTED {
        if find_setting(url, &[name], variable).is_some_and(|value| !harmless.contains(&value.as_str())) {
            return Err(refuse(format!("the node cannot make the check that {name} ({variable}) asks for")));
        }
    }
    let mut mode = read_ssl_mode(url)?;
    let root = find_setting(url, &["sslrootcert", "ssl-root-cert", "ssl-ca"], "PGSSLROOTCERT");
    let has_root = match root.as_deref() {
        Some("system") => {
            if !matches!(mode, None | Some(PgSslMode::VerifyFull)) {
                return Err(refuse("sslrootcert=system needs sslmode=verify-full"));
            }
            mode = Some(PgSslMode::VerifyFull);
            // The driver always loads the system's certificates, and would look for a file named "system".
            options = options.ssl_root_cert_from_pem(Vec::new());
            true
        }
        Some(root) => root.contains("-----BEGIN") || PathBuf::from(root).exists(),
        None => match find_default_file("root.crt") {
            Some(path) => {
                options = options.ssl_root_cert(path);
                true
            }
            None => false,
        },
    };
    let needs_binding =
        find_setting(url, &["channel_binding"], "PGCHANNELBINDING").is_some_and(|value| value == "require");
    // With `prefer`, the default of libpq, an attacker on the network can read the password and all data.
    let default_mode =
        if is_on_this_machine(&options, url) { PgSslMode::Prefer } else { PgSslMode::VerifyFull };
    // The driver trusts the system's authorities beside the given one. Without a check of the host name, any
    // certificate from a public authority would pass. The driver has no channel binding, so the same check replaces it.
    let mode = match mode.unwrap_or(default_mode) {
        _ if needs_binding => PgSslMode::VerifyFull,
        PgSslMode::Require if has_root => PgSslMode::VerifyFull,
        PgSslMode::VerifyCa => PgSslMode::VerifyFull,
        mode => mode,
    };
    if matches!(mode, PgSslMode::VerifyFull) && find_default_file("root.crl").is_some() {
        return Err(refuse("the node cannot check the revocation list ~/.postgresql/root.crl"));
    }
    Ok(options.ssl_mode(mode))
}

/// The mode that the URL or the environment names, also in the older spellings `ssl=true` and `requiressl=1`.
fn read_ssl_mode(url: &Url) -> Result<Option<PgSslMode>, OpenError> {
    let in_url = url.query_pairs().filter_map(|(name, value)| match (name.as_ref(), value.as_ref()) {
        ("sslmode" | "ssl-mode", mode) => Some(mode.to_owned()),
        ("ssl", "true") | ("requiressl", "1") => Some("require".to_owned()),
        _ => None,
    });
    let is_required = || env::var("PGREQUIRESSL").is_ok_and(|value| value == "1");
    let mode = in_url.last().or_else(|| env::var("PGSSLMODE").ok().filter(|mode| !mode.is_empty()));
    let mode = mode.or_else(|| is_required().then(|| "require".to_owned()));
    let unknown =
        |_| refuse("sslmode (PGSSLMODE) must be disable, allow, prefer, require, verify-ca or verify-full");
    mode.map(|mode| mode.parse().map_err(unknown)).transpose()
}

fn is_on_this_machine(address: &PgConnectOptions, url: &Url) -> bool {
    // With `hostaddr`, the driver connects there, and the host is only the name in the certificate.
    let hostaddr = find_setting(url, &["hostaddr"], "PGHOSTADDR");
    let host = hostaddr.as_deref().unwrap_or_else(|| address.get_host());
    address.get_socket().is_some()
        || host.starts_with('/')
        || host.eq_ignore_ascii_case("localhost")
        || host.trim_matches(['[', ']']).parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

/// Names the settings when a server cannot be verified, because the URL may not mention TLS at all.
pub(super) fn explain_tls_failure(address: &PgConnectOptions, error: sqlx::Error) -> sqlx::Error {
    let cause = match &error {
        _ if !matches!(address.get_ssl_mode(), PgSslMode::VerifyFull) => return error,
        sqlx::Error::Tls(cause) => cause.to_string(),
        // rustls reports a refused certificate as invalid data.
        sqlx::Error::Io(cause) if cause.kind() == ErrorKind::InvalidData => cause.to_string(),
        _ => return error,
    };
    let advice = "name the server's authority in sslrootcert, or state another sslmode than verify-full";
    sqlx::Error::Tls(format!("{cause}; {advice}").into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn server_on_another_machine_is_verified_unless_a_mode_is_stated() {
        for (rest, expected) in [
            ("db.example/d", "VerifyFull"),
            ("192.0.2.1/d", "VerifyFull"),
            ("/d?host=db.example", "VerifyFull"),
            ("localhost/d?hostaddr=192.0.2.1", "VerifyFull"),
            ("localhost.example/d", "VerifyFull"),
            ("db.example/d?sslmode=disable", "Disable"),
            ("db.example/d?sslmode=prefer", "Prefer"),
            ("localhost/d", "Prefer"),
            ("127.0.0.2/d", "Prefer"),
            ("[::1]:5432/d", "Prefer"),
            ("/d?host=/var/run/postgresql", "Prefer"),
        ] {
            let (options, _) = parse_address(&format!("postgres://user@{rest}")).unwrap();
            assert_eq!(format!("{:?}", options.get_ssl_mode()), expected, "{rest}");
        }
    }
}
