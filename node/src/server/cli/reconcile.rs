//! `earlybird reconcile`: asks a running node to compare its orders with the provider's books.
//!
//! This process cannot do it itself: only the node may repair an order, and only one process may open a SQLite store.

use std::collections::HashMap;
use std::io::Write;
use std::path::PathBuf;
use std::process::ExitCode;
use std::time::{Duration, SystemTime};

use anyhow::Context as _;
use clap::{Args, ValueEnum};
use comfy_table::{Table, presets};
use earlybird_core::config::read_text_file;
use earlybird_proto::v1::catalog_client::CatalogClient;
use earlybird_proto::v1::payments_client::PaymentsClient;
use earlybird_proto::v1::{
    GetPerformanceRequest, PaymentDifference, ReconcileRequest, ReconcileSummary, payment_difference::Kind,
    reconcile_response::Event,
};
use earlybird_tables::escape_controls;
use earlybird_text::money::{describe_top_up, format_amount};
use indicatif::ProgressBar;
use serde::Serialize;
use tonic::metadata::MetadataValue;
use tonic::transport::{Channel, Endpoint};
use tonic::{Request, Streaming};

use crate::tls::{PemFile, PemFiles};

/// Differences are left that were not repaired.
const EXIT_CODE_DIFFERENCES: u8 = 1;
/// The comparison failed.
const EXIT_CODE_ERROR: u8 = 2;

/// By default the window ends a minute ago, since payments in progress differ for a moment.
const SETTLED_AFTER: Duration = Duration::from_secs(60);
/// The default length of the window.
const WINDOW: Duration = Duration::from_secs(24 * 3_600);

/// Options of `earlybird reconcile`. It ends with exit code 0 when both sides agree, 1 when differences are left or orders
/// could not be compared, 2 when it cannot tell.
#[derive(Debug, Args)]
pub(super) struct ReconcileArgs {
    /// Address of a running node
    #[arg(long, value_name = "URL", env = "EARLYBIRD_NODE", default_value = "http://127.0.0.1:50051")]
    node: String,
    /// Start of the period, inclusive, such as 2026-01-31T00:00:00Z or 2026-01-31T09:00:00+09:00 [default: a day before its end]
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    from: Option<SystemTime>,
    /// End of the period, exclusive [default: a minute ago]
    #[arg(long, value_name = "TIME", value_parser = parse_time)]
    to: Option<SystemTime>,
    /// Repairs differences where possible, and reports the rest
    #[arg(long)]
    repair: bool,
    /// File with an administrator's token, if the node requires authentication
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_TOKEN_FILE")]
    token_file: Option<PathBuf>,
    /// CA certificates that verify the node, PEM [default: the system's trust store]
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CA_FILE")]
    ca_file: Option<PathBuf>,
    /// Client certificate, PEM
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_CERT_FILE", requires = "key_file")]
    cert_file: Option<PathBuf>,
    /// Private key of the client certificate, PEM
    #[arg(long, value_name = "FILE", env = "EARLYBIRD_KEY_FILE", requires = "cert_file")]
    key_file: Option<PathBuf>,
    /// Output format
    #[arg(long, value_enum, default_value_t = ReconcileOutput::Table)]
    output: ReconcileOutput,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum ReconcileOutput {
    /// Human-readable text
    Table,
    /// One JSON object
    Json,
}

/// The outcome, as it is printed.
#[derive(Debug, Default, Serialize)]
struct ReconcileReport {
    from: String,
    to: String,
    orders: u64,
    payments: u64,
    asked: u64,
    repaired: u64,
    left: u64,
    unanswered: u64,
    elsewhere: u64,
    unreadable: u64,
    damaged_orders: Vec<String>,
    refused_accounts: Vec<String>,
    captured_minor: i64,
    cancelled_minor: i64,
    differences: Vec<PrintedDifference>,
}

#[derive(Debug, Serialize)]
struct PrintedDifference {
    kind: &'static str,
    /// Empty when there is no order.
    order: String,
    payment_order_id: String,
    payment_key: String,
    ours_minor: i64,
    theirs_minor: i64,
    /// That of the order; none if it is not known.
    #[serde(skip)]
    currency_code: Option<String>,
    repaired: bool,
}

/// Reads an RFC 3339 time. A time without an offset is in UTC.
fn parse_time(text: &str) -> Result<SystemTime, &'static str> {
    const EXPECTED: &str = "expected a time such as 2026-01-31T00:00:00Z or 2026-01-31T09:00:00+09:00";
    match text.parse::<jiff::Timestamp>() {
        Ok(time) if time < jiff::Timestamp::UNIX_EPOCH => Err("the time is before 1970"),
        Ok(time) => time.try_into().map_err(|_| EXPECTED),
        // `humantime` ignores any offset after a fraction of a second.
        Err(_) if text.contains('+') && !text.ends_with("+00:00") => Err(EXPECTED),
        Err(_) => humantime::parse_rfc3339_weak(text).map_err(|_| EXPECTED),
    }
}

pub(super) fn run(args: &ReconcileArgs) -> ExitCode {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let outcome = runtime.context("cannot start").and_then(|runtime| {
        let report = runtime.block_on(request_report(args))?;
        print_report(&report, args.output, &mut std::io::stdout()).context("cannot print the report")?;
        Ok(report)
    });
    match outcome {
        Ok(report) if report.left == 0 => ExitCode::SUCCESS,
        Ok(_) => ExitCode::from(EXIT_CODE_DIFFERENCES),
        Err(error) => {
            eprintln!("earlybird: {}", escape_controls(&format!("{error:#}")));
            ExitCode::from(EXIT_CODE_ERROR)
        }
    }
}

async fn request_report(args: &ReconcileArgs) -> anyhow::Result<ReconcileReport> {
    #[expect(clippy::disallowed_methods, reason = "a client of a node has this machine's time alone")]
    let to = args.to.unwrap_or_else(|| SystemTime::now() - SETTLED_AFTER);
    let from = args.from.unwrap_or(to - WINDOW);
    let request =
        ReconcileRequest { from_time: Some(from.into()), to_time: Some(to.into()), repair: args.repair };
    let channel = connect_to_node(args).await?;
    let request = add_token(request, args)?;
    let refused = |status: tonic::Status| anyhow::anyhow!("{}", status.message());
    let stream = PaymentsClient::new(channel.clone()).reconcile(request).await.map_err(refused)?.into_inner();
    let time = |time| humantime::format_rfc3339_seconds(time).to_string();
    let mut report =
        read_report(stream, ReconcileReport { from: time(from), to: time(to), ..ReconcileReport::default() })
            .await?;
    if args.output == ReconcileOutput::Table {
        add_currencies(&mut report.differences, channel, args).await;
    }
    Ok(report)
}

/// A difference does not name its currency, so it gets that of the order's performance.
async fn add_currencies(differences: &mut [PrintedDifference], channel: Channel, args: &ReconcileArgs) {
    let (mut catalog, mut currencies) =
        (CatalogClient::new(channel), HashMap::<String, Option<String>>::new());
    for difference in differences {
        let Some((name, _)) = difference.order.split_once("/orders/") else { continue };
        if !currencies.contains_key(name) {
            // A token that came through a pipe cannot be read again.
            let Ok(request) = add_token(GetPerformanceRequest { name: name.to_owned() }, args) else { break };
            let found = catalog.get_performance(request).await;
            currencies.insert(name.to_owned(), found.ok().map(|found| found.into_inner().currency_code));
        }
        difference.currency_code.clone_from(&currencies[name]);
    }
}

async fn connect_to_node(args: &ReconcileArgs) -> anyhow::Result<Channel> {
    let mut endpoint = Endpoint::from_shared(args.node.clone()).context("--node")?;
    if args.node.starts_with("https://") {
        let files = PemFiles {
            cert: PemFile::read("--cert-file", args.cert_file.as_deref()).await?,
            key: PemFile::read("--key-file", args.key_file.as_deref()).await?,
            ca: PemFile::read("--ca-file", args.ca_file.as_deref()).await?,
        };
        endpoint = endpoint.tls_config(files.client_config())?;
    }
    endpoint.connect().await.with_context(|| format!("cannot reach {}", args.node))
}

fn add_token<T>(message: T, args: &ReconcileArgs) -> anyhow::Result<Request<T>> {
    const TOKEN_BYTES_MAX: u64 = 64 * 1024;
    let mut request = Request::new(message);
    if let Some(path) = &args.token_file {
        let token = read_text_file(path, TOKEN_BYTES_MAX).with_context(|| path.display().to_string())?;
        let mut bearer: MetadataValue<_> =
            format!("Bearer {}", token.trim()).parse().context("--token-file: not a token")?;
        bearer.set_sensitive(true);
        request.metadata_mut().insert("authorization", bearer);
    }
    Ok(request)
}

async fn read_report(
    mut stream: Streaming<earlybird_proto::v1::ReconcileResponse>,
    mut report: ReconcileReport,
) -> anyhow::Result<ReconcileReport> {
    let progress = ProgressBar::new_spinner();
    loop {
        let message = stream.message().await.map_err(|status| anyhow::anyhow!("{}", status.message()))?;
        match message.and_then(|message| message.event) {
            Some(Event::Progress(at)) => progress.set_message(format!("{} orders compared", at.orders)),
            Some(Event::Difference(difference)) => report.differences.push(format_difference(difference)),
            Some(Event::Summary(summary)) => {
                progress.finish_and_clear();
                return Ok(add_summary(report, &summary));
            }
            None => anyhow::bail!("the node closed the stream before the reconciliation finished"),
        }
    }
}

fn format_difference(difference: PaymentDifference) -> PrintedDifference {
    PrintedDifference {
        kind: Kind::try_from(difference.kind).unwrap_or_default().as_str_name(),
        order: difference.order,
        payment_order_id: difference.payment_order_id,
        payment_key: difference.payment_key,
        ours_minor: difference.ours_minor,
        theirs_minor: difference.theirs_minor,
        currency_code: None,
        repaired: difference.repaired,
    }
}

fn add_summary(report: ReconcileReport, summary: &ReconcileSummary) -> ReconcileReport {
    ReconcileReport {
        orders: summary.orders,
        payments: summary.payments,
        asked: summary.asked,
        repaired: summary.repaired,
        left: summary.left,
        unanswered: summary.unanswered,
        elsewhere: summary.elsewhere,
        unreadable: summary.unreadable,
        damaged_orders: summary.damaged_orders.clone(),
        refused_accounts: summary.refused_accounts.clone(),
        captured_minor: summary.captured_minor,
        cancelled_minor: summary.cancelled_minor,
        ..report
    }
}

fn print_report(report: &ReconcileReport, output: ReconcileOutput, to: &mut dyn Write) -> anyhow::Result<()> {
    if output == ReconcileOutput::Json {
        writeln!(to, "{}", serde_json::to_string_pretty(report)?)?;
        return Ok(());
    }
    writeln!(to, "{} to {}", report.from, report.to)?;
    writeln!(
        to,
        "{} orders, {} payments at the provider: captured {}, given back {} (minor units of all currencies)",
        report.orders, report.payments, report.captured_minor, report.cancelled_minor
    )?;
    if !report.differences.is_empty() {
        let mut table = Table::new();
        table.load_style(presets::UTF8_FULL_CONDENSED);
        table.set_header(["difference", "order", "payment", "ours", "theirs", ""]);
        for row in &report.differences {
            let state = if row.repaired { "repaired" } else { "left" };
            let [ours, theirs] = [row.ours_minor, row.theirs_minor].map(|amount| match &row.currency_code {
                Some(currency) => format!("{} {currency}", format_amount(amount, currency)),
                None => format!("{amount} minor units"),
            });
            let order: &str = if row.order.is_empty() { &row.payment_order_id } else { &row.order };
            table.add_row([row.kind, order, &row.payment_key, &ours, &theirs, state].map(escape_controls));
        }
        writeln!(to, "{table}")?;
    }
    writeln!(to, "{} repaired, {} left", report.repaired, report.left)?;
    let unfunded = report.differences.iter().filter(|row| row.kind == "REFUND_AWAITS_FUNDS");
    let top_up = describe_top_up(
        unfunded.filter_map(|row| Some((row.theirs_minor - row.ours_minor, row.currency_code.as_deref()?))),
    );
    if let Some(top_up) = top_up {
        writeln!(to, "{top_up}")?;
    }
    if !report.damaged_orders.is_empty() {
        writeln!(to, "rows in the store that are damaged: {}", report.damaged_orders.join(", "))?;
    }
    if !report.refused_accounts.is_empty() {
        let organisers = report.refused_accounts.join(", ");
        writeln!(to, "merchant accounts that could not be read, see the log: {organisers}")?;
    }
    if report.unanswered + report.elsewhere + report.unreadable > 0 {
        writeln!(
            to,
            "not compared: {} without an answer from the provider, {} of performances that other nodes own, {} of \
             performances that cannot be read",
            report.unanswered, report.elsewhere, report.unreadable
        )?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_report_names_what_differs() {
        let difference = PaymentDifference {
            kind: Kind::CapturedLate.into(),
            order: "performances/carmen/orders/7".into(),
            payment_key: "key\x1b".into(),
            ours_minor: 0,
            theirs_minor: 1_000,
            repaired: true,
            ..Default::default()
        };
        let differences = vec![
            PrintedDifference { currency_code: Some("USD".into()), ..format_difference(difference.clone()) },
            format_difference(difference),
        ];
        let report = ReconcileReport {
            repaired: 1,
            left: 2,
            unanswered: 2,
            refused_accounts: vec!["blue".into()],
            differences,
            ..ReconcileReport::default()
        };
        let mut text = Vec::new();
        print_report(&report, ReconcileOutput::Table, &mut text).expect("it prints");
        let text = String::from_utf8(text).expect("text");
        for part in [
            "CAPTURED_LATE",
            "performances/carmen/orders/7",
            "10.00 USD",
            "1000 minor units",
            "key\\u{1b}",
            "1 repaired, 2 left",
            "2 without an answer",
            "see the log: blue",
        ] {
            assert!(text.contains(part), "{text}");
        }
    }
}
