//! Requests the node and the shop at the addresses that probes, buyers and scanners use.

use anyhow::{Context as _, ensure};
use earlybird_core::config::Config;
use futures::future::join_all;
use http::StatusCode;
use http_body_util::{BodyExt as _, Limited};
use hyper_util::client::legacy::Client;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioExecutor;
use tonic::body::Body;

use super::diagnosis::{Diagnosis, limit_time};
use crate::net::https::build_connector;

const PAGE_BYTES_MAX: usize = 1 << 20;

pub(super) async fn check_websites(config: &Config) -> Vec<Diagnosis> {
    let shops = join_all(config.browsers.origins.iter().map(|origin| check_shop(origin)));
    let (node, browser_port, shops) = tokio::join!(check_node(config), check_browser_port(config), shops);
    [node].into_iter().chain(browser_port).chain(shops).collect()
}

async fn check_node(config: &Config) -> Diagnosis {
    let url = format!("http://{}/readyz", config.http.listen);
    match limit_time(fetch_page(&url)).await {
        Ok((StatusCode::OK, _)) => Diagnosis::ok("node", "running and ready"),
        Ok((status, text)) => {
            let cause: String = text.lines().next().unwrap_or_default().chars().take(200).collect();
            Diagnosis::problem(
                "node",
                format!("{url}: {status}: {cause}"),
                "Read its log: journalctl -u earlybird",
            )
        }
        Err(error) => Diagnosis::warning("node", error, "Start it: systemctl start earlybird"),
    }
}

async fn check_browser_port(config: &Config) -> Option<Diagnosis> {
    let url = config.browsers.public_url.as_deref()?.trim_end_matches('/');
    let check = async {
        // A proxy without this site can answer 200 with an empty page.
        let (status, page) = fetch_page(&format!("{url}/scanner/")).await?;
        ensure!(
            status == StatusCode::OK && page.contains("scanner.js"),
            "{url} answers {status}, and not with the scanner page"
        );
        Ok(format!("{url} leads to the port for browsers"))
    };
    let fix =
        "Check the name's DNS record and certificate, and that the proxy forwards it to browsers.listen.";
    Some(Diagnosis::of_check("browsers", fix, check).await)
}

async fn check_shop(origin: &str) -> Diagnosis {
    let check = async {
        let (status, _) = fetch_page(origin).await?;
        ensure!(status.is_success() || status.is_redirection(), "{origin} answers {status}");
        Ok(format!("{origin} answers"))
    };
    let fix = "Check the name's DNS record and certificate, the proxy, and the shop's log: journalctl -u earlybird-shop";
    Diagnosis::of_check("shop", fix, check).await
}

pub(super) async fn fetch_page(url: &str) -> anyhow::Result<(StatusCode, String)> {
    let mut tcp = HttpConnector::new();
    tcp.enforce_http(false);
    let connector = build_connector(url.starts_with("https:"), tcp)?;
    let client = Client::builder(TokioExecutor::new()).build::<_, Body>(connector);
    let response = client.get(url.parse()?).await.with_context(|| format!("cannot reach {url}"))?;
    let status = response.status();
    let body = Limited::new(response.into_body(), PAGE_BYTES_MAX).collect().await;
    Ok((status, body.map(|body| String::from_utf8_lossy(&body.to_bytes()).into_owned()).unwrap_or_default()))
}
