//! Health checks and metrics, on a port of their own.

use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::routing::get;
use earlybird_proto::v1;
use http::StatusCode;
use metrics_exporter_prometheus::PrometheusBuilder;

use crate::shop::Shop;

const LATENCY_BUCKETS_S: [f64; 9] = [0.001, 0.005, 0.025, 0.1, 0.25, 0.5, 1.0, 2.5, 10.0];
const UPKEEP_EVERY: Duration = Duration::from_secs(5);
const READY_TIME_MAX: Duration = Duration::from_secs(1);

pub(crate) fn route_status(shop: Arc<Shop>) -> anyhow::Result<Router> {
    let metrics = PrometheusBuilder::new().set_buckets(&LATENCY_BUCKETS_S)?.install_recorder()?;
    // An alert sees the first increase only if the series was there before.
    metrics::counter!("earlybird_shop_missing_keys_total").increment(0);
    let recorded = metrics.clone();
    tokio::spawn(async move {
        loop {
            tokio::time::sleep(UPKEEP_EVERY).await;
            recorded.run_upkeep();
        }
    });
    Ok(Router::new()
        .route("/healthz", get(async || "ok\n"))
        .route("/readyz", get(move || check_node(Arc::clone(&shop))))
        .route("/metrics", get(move || std::future::ready(metrics.render()))))
}

/// The method needs the role `bff`, so this also checks the shop's token.
async fn check_node(shop: Arc<Shop>) -> (StatusCode, String) {
    match shop.node.call_within(v1::ListVisitorOrdersRequest::default(), READY_TIME_MAX).await {
        Ok(_) => (StatusCode::OK, "ok\n".into()),
        Err(error) => (StatusCode::SERVICE_UNAVAILABLE, format!("node: {error}\n")),
    }
}
