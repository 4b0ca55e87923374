//! TLS and SASL for the brokers: the flags, and the files that they name.

use std::fmt::Display;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{Args, ValueEnum};
use rskafka::client::{Credentials, SaslConfig};
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ClientConfig, RootCertStore};

use crate::credential_file::read_file;
use crate::failure::Failure;

/// The password has no flag, because other users of a machine can read command lines.
const PASSWORD_VARIABLE: &str = "EARLYBIRD_KAFKA_PASSWORD";

#[derive(Clone, Debug, Args)]
pub(crate) struct AccessFlags {
    /// Connects to the brokers with TLS; --broker-ca-file and --broker-cert-file imply it
    #[arg(long)]
    broker_tls: bool,
    /// CA certificates that verify the brokers, PEM [default: the system's trust store]
    #[arg(long, value_name = "FILE")]
    broker_ca_file: Option<PathBuf>,
    /// Client certificate for the brokers, PEM
    #[arg(long, value_name = "FILE", requires = "broker_key_file")]
    broker_cert_file: Option<PathBuf>,
    /// Private key of the client certificate for the brokers, PEM, not encrypted
    #[arg(long, value_name = "FILE", requires = "broker_cert_file")]
    broker_key_file: Option<PathBuf>,
    /// Authenticates to the brokers with a user name and a password
    #[arg(long, value_name = "MECHANISM", value_enum, ignore_case = true, requires = "sasl_username")]
    sasl_mechanism: Option<Mechanism>,
    /// SASL user name
    #[arg(long, value_name = "NAME", requires = "sasl_mechanism")]
    sasl_username: Option<String>,
    /// File with the SASL password [default: the variable EARLYBIRD_KAFKA_PASSWORD]
    #[arg(long, value_name = "FILE", requires = "sasl_mechanism")]
    sasl_password_file: Option<PathBuf>,
    /// Sends the password of the mechanism plain without TLS to other machines too, as within a service mesh
    #[arg(long, requires = "sasl_mechanism")]
    allow_unencrypted_password: bool,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
enum Mechanism {
    Plain,
    #[value(name = "scram-sha-256")]
    ScramSha256,
    #[value(name = "scram-sha-512")]
    ScramSha512,
}

/// The settings of each connection. It does not implement `Debug`, which would print the password.
pub(crate) struct Access {
    pub(super) tls: Option<Arc<ClientConfig>>,
    pub(super) sasl: Option<SaslConfig>,
    allows_unencrypted_password: bool,
}

impl Access {
    /// Refuses to send a readable password to another machine.
    pub(super) fn check_password_transport(&self, host: &str) -> Result<(), String> {
        let is_readable = self.tls.is_none() && matches!(self.sasl, Some(SaslConfig::Plain(_)));
        let is_loopback =
            host.eq_ignore_ascii_case("localhost") || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        if is_readable && !is_loopback && !self.allows_unencrypted_password {
            return Err("the mechanism plain would send the password unencrypted; pass --broker-tls, use SCRAM, or pass \
                        --allow-unencrypted-password"
                .to_owned());
        }
        Ok(())
    }
}

impl AccessFlags {
    /// Reads the certificates and the password.
    pub(crate) fn read(&self) -> Result<Access, Failure> {
        let uses_tls = self.broker_tls || self.broker_ca_file.is_some() || self.broker_cert_file.is_some();
        let tls = uses_tls.then(|| self.read_tls()).transpose()?.map(Arc::new);
        Ok(Access {
            tls,
            sasl: self.read_sasl()?,
            allows_unencrypted_password: self.allow_unencrypted_password,
        })
    }

    fn read_tls(&self) -> Result<ClientConfig, Failure> {
        #[expect(deprecated, reason = "ring is the one library of cryptography that the programs link")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let builder = ClientConfig::builder_with_provider(provider).with_safe_default_protocol_versions();
        let builder = builder.map_err(Failure::failed)?.with_root_certificates(self.read_roots()?);
        let (Some(cert_file), Some(key_file)) = (&self.broker_cert_file, &self.broker_key_file) else {
            return Ok(builder.with_no_client_auth());
        };
        let chain = read_certificates("--broker-cert-file", cert_file)?;
        let flag = "--broker-key-file";
        // The parser's error is left out, because it can quote a line of the key.
        let key = PrivateKeyDer::from_pem_slice(&read_file(flag, key_file)?)
            .map_err(|_| refuse_file(flag, key_file, "expected an unencrypted private key in PEM format"))?;
        builder.with_client_auth_cert(chain, key).map_err(|error| {
            refuse_file(flag, key_file, format!("the key cannot be used with --broker-cert-file: {error}"))
        })
    }

    fn read_roots(&self) -> Result<RootCertStore, Failure> {
        let mut roots = RootCertStore::empty();
        if let Some(file) = &self.broker_ca_file {
            let flag = "--broker-ca-file";
            for certificate in read_certificates(flag, file)? {
                roots.add(certificate).map_err(|error| refuse_file(flag, file, error))?;
            }
        } else {
            roots.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        }
        if roots.is_empty() {
            return Err(Failure::usage("the system's trust store is empty; use --broker-ca-file"));
        }
        Ok(roots)
    }

    fn read_sasl(&self) -> Result<Option<SaslConfig>, Failure> {
        let (Some(mechanism), Some(username)) = (self.sasl_mechanism, &self.sasl_username) else {
            return Ok(None);
        };
        if username.is_empty() {
            return Err(Failure::usage("--sasl-username is empty"));
        }
        let credentials = Credentials::new(username.clone(), self.read_password()?);
        Ok(Some(match mechanism {
            Mechanism::Plain => SaslConfig::Plain(credentials),
            Mechanism::ScramSha256 => SaslConfig::ScramSha256(credentials),
            Mechanism::ScramSha512 => SaslConfig::ScramSha512(credentials),
        }))
    }

    /// Removes line breaks at the end. Spaces can be part of a password.
    fn read_password(&self) -> Result<String, Failure> {
        let flag = "--sasl-password-file";
        let text = match &self.sasl_password_file {
            Some(file) => String::from_utf8(read_file(flag, file)?)
                .map_err(|_| refuse_file(flag, file, "the file is not text"))?,
            None => std::env::var(PASSWORD_VARIABLE).unwrap_or_default(),
        };
        match (text.trim_end_matches(['\r', '\n']), &self.sasl_password_file) {
            ("", Some(file)) => Err(refuse_file(flag, file, "the file is empty")),
            ("", None) => {
                Err(Failure::usage(format!("SASL needs a password: use {flag} or {PASSWORD_VARIABLE}")))
            }
            (password, _) => Ok(password.to_owned()),
        }
    }
}

fn read_certificates(flag: &str, file: &Path) -> Result<Vec<CertificateDer<'static>>, Failure> {
    let certificates = CertificateDer::pem_slice_iter(&read_file(flag, file)?).collect::<Result<Vec<_>, _>>();
    let certificates = certificates.ok().filter(|certificates| !certificates.is_empty());
    certificates.ok_or_else(|| refuse_file(flag, file, "expected certificates in PEM format"))
}

fn refuse_file(flag: &str, file: &Path, reason: impl Display) -> Failure {
    Failure::usage(format!("{flag} {}: {reason}", file.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(clap::Parser)]
    struct Arguments {
        #[command(flatten)]
        access: AccessFlags,
    }

    #[test]
    fn readable_password_stays_on_this_machine() {
        let password = tempfile::NamedTempFile::new().unwrap();
        std::fs::write(&password, "sesame").unwrap();
        let common =
            ["kafka", "--sasl-username=ann", "--sasl-password-file", password.path().to_str().unwrap()];
        for (flags, host, is_allowed) in [
            (&["--sasl-mechanism=plain"][..], "kafka.example", false),
            (&["--sasl-mechanism=plain"], "192.0.2.1", false),
            (&["--sasl-mechanism=plain"], "localhost", true),
            (&["--sasl-mechanism=plain"], "::1", true),
            (&["--sasl-mechanism=plain", "--allow-unencrypted-password"], "kafka.example", true),
            (&["--sasl-mechanism=scram-sha-256"], "kafka.example", true),
        ] {
            let Arguments { access } = clap::Parser::parse_from([&common, flags].concat());
            assert_eq!(
                access.read().unwrap().check_password_transport(host).is_ok(),
                is_allowed,
                "{flags:?} {host}"
            );
        }
    }
}
