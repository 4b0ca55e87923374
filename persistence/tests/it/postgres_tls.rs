//! Connections to a server that is reached over TLS alone.

use std::process::Command;

use earlybird_persistence::testing::{Installation, TempPostgres, skips_postgres};
use earlybird_persistence::{OpenError, open};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use tempfile::NamedTempFile;

struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: NamedTempFile,
}

impl Authority {
    fn new() -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
        // OpenSSL takes a certificate for self-signed if its issuer has the same name.
        params.distinguished_name.push(DnType::CommonName, "test authority");
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().unwrap();
        let certificate = NamedTempFile::new().unwrap();
        std::fs::write(certificate.path(), params.self_signed(&key).unwrap().pem()).unwrap();
        Self { issuer: Issuer::new(params, key), certificate }
    }

    /// A certificate for this machine, and its key.
    fn issue(&self) -> (String, String) {
        let key = KeyPair::generate().unwrap();
        let params = CertificateParams::new(["127.0.0.1".to_owned()]).unwrap();
        (params.signed_by(&key, &self.issuer).unwrap().pem(), key.serialize_pem())
    }

    /// The address of a server whose certificate must be signed by this authority.
    fn verified(&self, url: &str) -> String {
        format!("{url}?sslmode=verify-full&sslrootcert={}", self.certificate.path().display())
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn every_connection_is_encrypted_to_a_server_that_proves_who_it_is() {
    if skips_postgres().unwrap() {
        return;
    }
    let (server, ours, stranger) = (TempPostgres::start_new().unwrap(), Authority::new(), Authority::new());
    let (certificate, key) = ours.issue();
    let url = server.new_database().await.unwrap();
    server.require_tls(&certificate, &key).await.unwrap();

    let store = open(&ours.verified(&url)).await.unwrap();
    store.now().await.unwrap();
    store.confirm_commits().await.unwrap();
    let in_plain_text = "SELECT FROM pg_stat_activity JOIN pg_stat_ssl USING (pid) \
         WHERE application_name = 'earlybird' AND NOT ssl";
    let none = format!("DO $$ BEGIN ASSERT NOT EXISTS ({in_plain_text}); END $$");
    server.execute(&url, &none).await.unwrap();
    store.close().await;

    let unverified = open(&stranger.verified(&url)).await.unwrap_err();
    assert!(format!("{unverified:?}").contains("authority in sslrootcert"), "{unverified:?}");
    for refused in [stranger.verified(&url), format!("{url}?sslmode=disable")] {
        let error = open(&refused).await.unwrap_err();
        assert!(matches!(error, OpenError::Unavailable { .. }), "{error:?}");
    }
}

fn libpq_connects(url: &str) -> bool {
    let server = Installation::find().unwrap().directory().join("postgres").canonicalize().unwrap();
    Command::new(server.with_file_name("psql"))
        .args(["-Xwc", "SELECT 1", url])
        .output()
        .unwrap()
        .status
        .success()
}

async fn store_connects(url: &str) -> bool {
    let Ok(store) = open(url).await else { return false };
    store.close().await;
    true
}

#[tokio::test(flavor = "multi_thread")]
async fn store_refuses_every_server_that_libpq_refuses() {
    if skips_postgres().unwrap() {
        return;
    }
    let (server, ours, stranger) = (TempPostgres::start_new().unwrap(), Authority::new(), Authority::new());
    let url = server.url();
    for query in [
        "sslmode=require",
        "ssl=true",
        "requiressl=1",
        "channel_binding=require",
        "sslrootcert=system&ssl=true",
    ] {
        let url = format!("{url}?{query}");
        assert_eq!((libpq_connects(&url), store_connects(&url).await), (false, false), "plain text: {query}");
    }
    assert!(!store_connects(&format!("{url}?sslrootcert=system")).await);

    let (certificate, key) = ours.issue();
    server.require_tls(&certificate, &key).await.unwrap();
    let [right, wrong] =
        [&ours, &stranger].map(|authority| authority.certificate.path().display().to_string());
    let other_name = url.replace("127.0.0.1", "localhost");
    for (url, mode, root, by_libpq, by_store) in [
        (&url, "require", "/no/such/file", true, true),
        (&url, "require", &right, true, true),
        (&url, "require", &wrong, false, false),
        (&url, "verify-ca", &right, true, true),
        (&url, "verify-ca", &wrong, false, false),
        (&url, "verify-ca", "/no/such/file", false, false),
        (&url, "verify-full", "system", false, false),
        (&other_name, "verify-full", &right, false, false),
        // The store is stricter here: it always checks the host name.
        (&other_name, "verify-ca", &right, true, false),
        (&other_name, "require", &right, true, false),
    ] {
        let url = format!("{url}?sslmode={mode}&sslrootcert={root}");
        assert_eq!((libpq_connects(&url), store_connects(&url).await), (by_libpq, by_store), "{url}");
    }
}
