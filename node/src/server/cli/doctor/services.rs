//! Checks the services that a node calls.

use anyhow::Context as _;
use earlybird_core::config::{Config, Gateway};
use earlybird_core::payments::{GatewayError, KeyProbe, probe_keys};
use earlybird_persistence::inspect_store;
use tokio::net::TcpStream;

use super::diagnosis::{Diagnosis, limit_time};
use super::shop_keys::compare_shop_keys;
use crate::api::auth::IssuerClient;
use crate::clients::mailer::try_mailer;
use crate::clients::{connect_beacon, connect_provider};

pub(super) async fn check_services(config: &Config) -> Vec<Diagnosis> {
    let (database, access, mail, payments, beacon, traces) = tokio::join!(
        check_database(config),
        check_access(config),
        check_mail(config),
        check_payments(config),
        check_beacon(config),
        check_traces(config)
    );
    database.into_iter().chain([access]).chain(mail).chain(payments).chain(beacon).chain(traces).collect()
}

async fn check_database(config: &Config) -> Vec<Diagnosis> {
    let report = match limit_time(async { Ok(inspect_store(&config.store).await?) }).await {
        Ok(report) => report,
        Err(error) => {
            let fix = "Check store.url. Its server must run, and its user and its database must exist.";
            return vec![Diagnosis::problem("database", error, fix)];
        }
    };
    let backup = if let Some(file) = report.unarchived_file {
        let text =
            format!("PostgreSQL cannot archive {file}, so the backup falls behind and the disk fills up");
        Diagnosis::problem("backup", text, "Read the cause in the log of PostgreSQL.")
    } else if report.archives_log {
        Diagnosis::ok("backup", "PostgreSQL archives its write-ahead log")
    } else {
        let text = "the database archives no log, so a restore loses every change since its last backup";
        Diagnosis::warning("backup", text, "Set up the continuous backup of the page \"Going live\".")
    };
    vec![Diagnosis::ok("database", report.description), backup]
}

async fn check_access(config: &Config) -> Diagnosis {
    if !config.auth.enabled {
        let text = if config.is_local_only() {
            "calls need no key, so every user of this machine is an administrator"
        } else {
            "calls need no key, so every client that reaches the gRPC port is an administrator"
        };
        return Diagnosis::warning("access", text, "Set auth.enabled = true, and run: earlybird keys create");
    }
    Diagnosis::of_check("access", "Check auth.issuer and auth.jwks_url.", async {
        let Some(issuer) = IssuerClient::new(&config.auth)? else {
            return Ok("calls need a key or a token".into());
        };
        Ok(format!("calls need a key or a token; keys of the issuer: {}", issuer.count_keys().await?))
    })
    .await
}

async fn check_mail(config: &Config) -> Vec<Diagnosis> {
    if !config.mail.is_on() {
        let text = "off: buyers get no tickets by mail, and sign-in by a mailed code does not work";
        return vec![Diagnosis::warning("mail", text, "Set mail.smtp_url and mail.from.")];
    }
    match limit_time(try_mailer(&config.mail)).await {
        Err(error) => {
            vec![Diagnosis::problem("mail", error, "Check mail.smtp_url, mail.password_file and mail.from.")]
        }
        Ok(has_fonts) => {
            let mut found =
                vec![Diagnosis::ok("mail", format!("the server accepts the sender {}", config.mail.from))];
            if !has_fonts {
                let fix = "Install fonts-dejavu-core and fonts-nanum, or set mail.fonts_dir.";
                found.push(Diagnosis::problem("mail", "there is no font for PDF tickets", fix));
            }
            found
        }
    }
}

async fn check_payments(config: &Config) -> Vec<Diagnosis> {
    if config.payments.gateway == Gateway::Off {
        let text = "off: only the box office and your own payment service can take money";
        return vec![Diagnosis::warning(
            "payments",
            text,
            "Set payments.gateway and the provider's secret key.",
        )];
    }
    match limit_time(probe_keys(&config.payments, connect_provider)).await {
        Ok(probes) => {
            let of_shops = compare_shop_keys(config, &probes).await;
            probes.iter().flat_map(describe_probe).chain(of_shops).collect()
        }
        Err(error) => {
            vec![Diagnosis::problem("payments", error, "Check the provider's base_url, and the firewall.")]
        }
    }
}

fn describe_probe(probe: &KeyProbe) -> Vec<Diagnosis> {
    let section = format!("payments.{}", probe.provider.name());
    let (key, secret) = match probe.organiser.as_str() {
        "" => (format!("{section}.secret_key_file"), format!("{section}.webhook_secret_file")),
        name => (
            format!("{section}.organiser_key_files.{name}"),
            format!("{section}.organiser_webhook_secret_files.{name}"),
        ),
    };
    let mut found = vec![match &probe.outcome {
        Ok(faults) if !faults.is_empty() => Diagnosis::problem(
            "payments",
            faults.iter().map(|fault| format!("{key} {fault}\n")).collect::<String>(),
            "Correct that in the provider's dashboard.",
        ),
        Ok(_) if probe.is_test_key => Diagnosis::warning(
            "payments",
            format!("{key} is a test key, so buyers get tickets without paying"),
            "Replace it with the live key before you sell.",
        ),
        Ok(_) => Diagnosis::ok("payments", format!("the provider accepts {key}")),
        Err(GatewayError::Misconfigured(code)) => Diagnosis::problem(
            "payments",
            format!("the provider refuses {key}: {code}"),
            "Copy the secret key again from the provider's dashboard.",
        ),
        Err(GatewayError::Unknown { why, .. } | GatewayError::Declined(why)) => Diagnosis::problem(
            "payments",
            format!("cannot try {key}: {why}"),
            &format!("Check {section}.base_url, and the firewall."),
        ),
    }];
    if probe.lacks_webhook_secret {
        let text = "without a webhook secret, only reconciliation finds disputes and failed refunds";
        found.push(Diagnosis::warning("payments", text, &format!("Set {secret}.")));
    }
    found
}

async fn check_beacon(config: &Config) -> Option<Diagnosis> {
    let beacon = connect_beacon(&config.waiting_rooms).transpose()?;
    let check = async {
        beacon?.check_relay().await?;
        Ok("the relay serves the configured chain".into())
    };
    Some(Diagnosis::of_check("beacon", "Check waiting_rooms.beacon_url and beacon_public_key.", check).await)
}

async fn check_traces(config: &Config) -> Option<Diagnosis> {
    let url = config.traces.otlp_protocol.parse_endpoint(&config.traces.otlp_endpoint)?;
    let address = format!("{}:{}", url.host_str()?, url.port_or_known_default()?);
    let check = async {
        TcpStream::connect(&address).await.with_context(|| format!("cannot reach {address}"))?;
        Ok(format!("{address} accepts connections"))
    };
    Some(Diagnosis::of_check("traces", "Check traces.otlp_endpoint.", check).await)
}
