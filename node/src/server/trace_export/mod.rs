//! Exports recorded spans over OTLP, with the exporter of `opentelemetry-otlp`.
//!
//! ```text
//! queue of `runtime::traces` ──► batch ──► SpanData ──► exporter: encoding, headers, gzip, retries ──► receiver
//! ```
//!
//! A slow or unreachable receiver costs only spans: no call waits for the export, and the queue has a limit.
//! The SDK's `BatchSpanProcessor` is not used: it exports outside tokio, and does not return the number of lost spans.

mod exporter;
mod feedback;
mod settings;
mod span_data;

use std::iter;
use std::time::Duration;

use earlybird_core::config::Config;
use earlybird_core::runtime::clock::interval;
use earlybird_core::runtime::traces::{RecordedSpan, count_lost, record_spans};
use opentelemetry_sdk::trace::SpanData;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

use exporter::{BatchExporter, ExportLoss};
use settings::ExportSettings;
use span_data::convert_span;

/// The most spans in one request.
const BATCH_MAX: usize = 1_024;
const EXPORT_EVERY: Duration = Duration::from_secs(1);

/// Returns one message for each `OTEL_*` variable that a node would ignore.
pub(super) fn find_ignored_variables(config: &Config) -> Vec<String> {
    ExportSettings::read(config).1
}

/// Turns tracing on if a receiver is configured. The returned future exports spans until `stop` is cancelled, and then
/// exports the rest of the queue.
///
/// Errors are only logged. Platforms set `OTEL_*` variables for all programs, so these must not keep a node from starting.
pub(super) async fn start_export(
    config: &Config,
    stop: CancellationToken,
) -> Option<impl Future<Output = ()> + use<>> {
    let (settings, warnings) = ExportSettings::read(config);
    for warning in warnings {
        tracing::warn!("{warning}");
    }
    let settings = settings?;
    let exporter = BatchExporter::new(&settings).await;
    let exporter = exporter.inspect_err(|error| tracing::error!("cannot export traces: {error:#}")).ok()?;
    let queue = record_spans(settings.sampling)?;
    // The rest of the URL may contain a secret.
    let receiver = settings.endpoint.origin().ascii_serialization();
    tracing::info!(%receiver, protocol = ?settings.protocol, "exporting traces");
    Some(export_queue(exporter, queue, stop))
}

async fn export_queue(
    exporter: BatchExporter,
    mut queue: mpsc::Receiver<RecordedSpan>,
    stop: CancellationToken,
) {
    let mut rounds = interval(EXPORT_EVERY);
    // A problem is logged when it starts or changes its kind, and not for every batch.
    let mut last_loss = None;
    loop {
        let is_stopping = stop.run_until_cancelled(rounds.tick()).await.is_none();
        loop {
            let waiting = iter::from_fn(|| queue.try_recv().ok());
            let batch: Vec<SpanData> = waiting.take(BATCH_MAX).map(convert_span).collect();
            let count = batch.len();
            if count == 0 {
                break;
            }
            let loss = exporter.export_batch(batch).await.err();
            let kind = loss.as_ref().map(std::mem::discriminant);
            let is_new = std::mem::replace(&mut last_loss, kind) != kind;
            match loss {
                None if is_new => tracing::info!("the receiver accepts all spans again"),
                None => {}
                Some(ExportLoss::Partial { rejected, message }) => {
                    count_lost(rejected.min(count));
                    if is_new {
                        tracing::warn!(rejected, reason = ?message, "the receiver reports a partial success");
                    }
                }
                Some(ExportLoss::Total { cause }) => {
                    count_lost(count);
                    if is_new {
                        tracing::warn!(
                            ?cause,
                            "the receiver does not take traces; they are lost until it does"
                        );
                    }
                    break;
                }
            }
            // Spans that ended during this request wait for the next round, which keeps the batches large.
            if count < BATCH_MAX && !is_stopping {
                break;
            }
        }
        if is_stopping {
            return;
        }
    }
}
