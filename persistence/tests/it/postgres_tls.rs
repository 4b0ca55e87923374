//! Connections to a server that is reached over TLS alone.

use earlybird_persistence::testing::{TempPostgres, skips_postgres};
use earlybird_persistence::{OpenError, open};
use rcgen::{BasicConstraints, CertificateParams, IsCa, Issuer, KeyPair};
use tempfile::NamedTempFile;

struct Authority {
    issuer: Issuer<'static, KeyPair>,
    certificate: NamedTempFile,
}

impl Authority {
    fn new() -> Self {
        let mut params = CertificateParams::new(Vec::new()).unwrap();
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

    for refused in [stranger.verified(&url), format!("{url}?sslmode=disable")] {
        let error = open(&refused).await.unwrap_err();
        assert!(matches!(error, OpenError::Unavailable { .. }), "{error:?}");
    }
}
