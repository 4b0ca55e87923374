//! `earlybird audit`: audits the journals of a store that no node uses.

use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use clap::{Args, ValueEnum};
use earlybird_core::audit::seals::Seals;
use earlybird_core::audit::{AuditOptions, AuditReport, audit_journal};
use earlybird_core::catalog::Catalog;
use earlybird_core::runtime::clock::millis;
use earlybird_core::runtime::real_machine::RealMachine;
use earlybird_engine::Millis;
use earlybird_persistence::{OpenError, PEOPLE, PerformanceId, Sequence, Store, open};
use indicatif::{ProgressBar, ProgressStyle};

/// An invariant is violated.
const EXIT_CODE_VIOLATION: u8 = 1;
/// The audit failed.
const EXIT_CODE_ERROR: u8 = 2;

/// A shorter journal gets no progress bar: its audit ends at once.
const ENTRIES_MIN_FOR_PROGRESS: u64 = 50_000;

const CANNOT_PRINT: &str = "cannot print the report";

/// Performances that are read from the store at a time.
const PAGE_ROWS: usize = 1_000;

/// Options of `earlybird audit`. Exit codes: 0 if all checks pass, 1 on any violation, 2 if the audit could not run.
#[derive(Debug, Args)]
pub(super) struct AuditArgs {
    /// Database: sqlite://FILE or postgres://…
    #[arg(long, value_name = "URL", env = "EARLYBIRD_STORE__URL", hide_env_values = true)]
    store: String,
    /// Performance to audit, such as performances/swan-lake; may be repeated [default: all]
    #[arg(long = "performance", value_name = "NAME")]
    performances: Vec<String>,
    /// Longest accepted delay between a hold's deadline and its expiry
    #[arg(long, value_name = "DURATION", default_value = "200ms", value_parser = humantime::parse_duration)]
    expiry_bound: Duration,
    /// Daily digest of the journals to verify, from a copy kept outside the database; may be repeated
    #[arg(long = "seal", value_name = "HASH")]
    seals: Vec<String>,
    /// Output format
    #[arg(long, value_enum, default_value_t = AuditOutput::Table)]
    output: AuditOutput,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum AuditOutput {
    /// Human-readable text
    Table,
    /// One JSON array of all reports
    Json,
}

pub(super) fn run(args: &AuditArgs) -> ExitCode {
    silence_engine();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build();
    let audited =
        |runtime: tokio::runtime::Runtime| runtime.block_on(audit_and_print(args, &mut std::io::stdout()));
    exit_code(runtime.context("cannot start").and_then(audited))
}

fn exit_code(outcome: anyhow::Result<bool>) -> ExitCode {
    match outcome {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(EXIT_CODE_VIOLATION),
        Err(error) => {
            eprintln!("earlybird: {error:#}");
            ExitCode::from(EXIT_CODE_ERROR)
        }
    }
}

/// Suppresses the messages of the engine's panics. The engine panics at a contradictory entry; the audit catches that
/// and reports it as a violation.
fn silence_engine() {
    let tell = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        if !panic.location().is_some_and(|place| place.file().contains("engine/src")) {
            tell(panic);
        }
    }));
}

/// Audits the performances and prints the reports. Returns whether no violation was found.
async fn audit_and_print(args: &AuditArgs, output: &mut dyn Write) -> anyhow::Result<bool> {
    let store = open_store(&args.store).await?;
    let outcome = audit_store(&store, args, output).await;
    store.close().await;
    outcome
}

async fn audit_store(
    store: &Arc<dyn Store>,
    args: &AuditArgs,
    output: &mut dyn Write,
) -> anyhow::Result<bool> {
    // Before the performances: one that is created meanwhile may be sealed already.
    let mut seals = Seals::read(&**store).await?;
    let performances = list_performances(&**store, &args.performances).await?;
    if performances.is_empty() {
        eprintln!("earlybird: the store has no performances");
    }
    let catalog = Catalog::new(store.clone(), RealMachine::shared());
    let expiry_bound = Millis(millis(args.expiry_bound));
    let mut reports = Vec::with_capacity(performances.len());
    for id in performances {
        let info = catalog.performance(&id).await?.with_context(|| format!("no performance {id}"))?;
        let progress = progress_bar(&**store, &id).await?;
        let options = AuditOptions {
            expiry_bound,
            sealed: seals.take_heads(&id),
            progress: progress.clone(),
            ..AuditOptions::default()
        };
        let report = audit_journal(&**store, &info, &options).await;
        progress.finish_and_clear();
        let report = report.with_context(|| format!("cannot audit {}", info.name))?;
        if args.output == AuditOutput::Table {
            write!(output, "{}", report.to_text()).context(CANNOT_PRINT)?;
        }
        reports.push(report);
    }
    if args.output == AuditOutput::Json {
        writeln!(output, "{}", serde_json::to_string_pretty(&reports)?).context(CANNOT_PRINT)?;
    }
    let mut faults = find_seal_faults(&seals, args);
    if args.performances.is_empty() {
        faults.extend(find_outbox_faults(&**store).await?);
    }
    for fault in &faults {
        eprintln!("earlybird: {fault}");
    }
    if let Some(last) = seals.last().filter(|_| args.output == AuditOutput::Table) {
        writeln!(output, "seal {}: {}", last.number, last.hash).context(CANNOT_PRINT)?;
    }
    Ok(faults.is_empty() && reports.iter().all(|report: &AuditReport| report.clean))
}

/// What is wrong with the seals, after the journals were compared with them.
fn find_seal_faults(seals: &Seals, args: &AuditArgs) -> Vec<String> {
    let mut faults = seals.faults.clone();
    let unknown = args.seals.iter().filter(|hash| !seals.has_hash(hash));
    faults.extend(
        unknown.map(|hash| format!("no seal has the hash {hash}: the journals were rewritten since")),
    );
    if args.performances.is_empty() {
        let gone = seals.performances_left();
        faults.extend(gone.map(|id| format!("the journal of {id} was sealed, and the performance is gone")));
    }
    faults
}

/// The damaged rows among the changes of members and coupons.
async fn find_outbox_faults(store: &dyn Store) -> anyhow::Result<Vec<String>> {
    let (people, mut after, mut faults) = (PerformanceId::from(PEOPLE), Sequence::NONE, Vec::new());
    loop {
        let rows = store.past_rows((&people, after), u64::MAX).await.context("cannot audit the outbox")?;
        let Some(last) = rows.last() else { return Ok(faults) };
        after = last.place.first;
        faults.extend(rows.into_iter().filter_map(|row| row.entries.err()).map(String::from));
    }
}

/// Opening an SQLite store creates a missing file, in which an audit or a migration would find nothing wrong.
pub(super) fn require_existing_file(url: &str) -> anyhow::Result<()> {
    let path = url.strip_prefix("sqlite://").or_else(|| url.strip_prefix("sqlite:"));
    if let Some(path) = path.filter(|path| !path.is_empty() && !Path::new(path).exists()) {
        bail!("there is no database {path}");
    }
    Ok(())
}

async fn open_store(url: &str) -> anyhow::Result<Arc<dyn Store>> {
    require_existing_file(url)?;
    match open(url).await {
        Err(error @ OpenError::InUse { .. }) => Err(error).context(
            "a node is using this store: run `earlybirdctl audit`, call AuditPerformance of its Admin service, or stop it",
        ),
        other => Ok(other?),
    }
}

/// The performances from the command line, or else all in the store.
async fn list_performances(store: &dyn Store, named: &[String]) -> anyhow::Result<Vec<PerformanceId>> {
    if !named.is_empty() {
        let id = |name: &String| PerformanceId::from(name.strip_prefix("performances/").unwrap_or(name));
        return Ok(named.iter().map(id).collect());
    }
    let mut ids = Vec::new();
    loop {
        let page = store.list_performances(ids.last(), PAGE_ROWS).await?;
        let is_last = page.len() < PAGE_ROWS;
        ids.extend(page.into_iter().map(|row| row.id));
        if is_last {
            return Ok(ids);
        }
    }
}

/// A progress bar for a long journal, which shows if the standard error stream is a terminal.
async fn progress_bar(store: &dyn Store, id: &PerformanceId) -> anyhow::Result<ProgressBar> {
    let heads = store.heads(std::slice::from_ref(id)).await?;
    let entries = heads.first().map_or(0, |(_, head)| head.0);
    if entries < ENTRIES_MIN_FOR_PROGRESS {
        return Ok(ProgressBar::hidden());
    }
    let style = ProgressStyle::with_template("{msg} {bar:30} {human_pos}/{human_len} entries, {eta} left")?;
    Ok(ProgressBar::new(entries).with_style(style).with_message(id.to_string()))
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::testing::execute_on_file;

    use super::*;
    use earlybird_core::audit::fixture_for_tests::{Fixture, write};
    use earlybird_core::audit::script_for_tests::Script;
    use earlybird_core::audit::seals::seal_today;

    fn args(store: String, performances: &[&str]) -> AuditArgs {
        let performances = performances.iter().map(|&name| name.to_owned()).collect();
        let (expiry_bound, seals) = (Duration::from_millis(200), Vec::new());
        AuditArgs { store, performances, expiry_bound, seals, output: AuditOutput::Json }
    }

    /// The outcome, and the reports as they were printed.
    async fn audited(args: &AuditArgs) -> anyhow::Result<(bool, Vec<AuditReport>)> {
        let mut output = Vec::new();
        let clean = audit_and_print(args, &mut output).await?;
        Ok((clean, serde_json::from_slice(&output)?))
    }

    #[track_caller]
    fn assert_refused(outcome: anyhow::Result<(bool, Vec<AuditReport>)>, text: &str) {
        let error = format!("{:#}", outcome.expect_err("there is nothing to audit"));
        assert!(error.contains(text), "{error}");
    }

    #[tokio::test]
    async fn every_performance_is_audited_or_those_that_are_named() {
        let fixture = Fixture::new().await;
        for named in [&[][..], &["performances/carmen"], &["carmen"]] {
            let (clean, reports) = audited(&args(fixture.url(), named)).await.unwrap();
            assert!(clean && reports.len() == 1 && reports[0].performance == "performances/carmen");
        }
        assert_refused(audited(&args(fixture.url(), &["carmen", "tosca"])).await, "no performance tosca");
    }

    #[tokio::test]
    async fn a_violation_is_not_clean() {
        let fixture = Fixture::new().await;
        let store = fixture.open().await;
        let mut script = Script::new();
        script.hold("ann", &[1]).hold("ben", &[1]);
        write(&*store, &*fixture.info(&store).await, &script.records).await;
        store.close().await;
        let (clean, reports) = audited(&args(fixture.url(), &[])).await.unwrap();
        assert!(!clean && !reports[0].clean);
        let mut text = Vec::new();
        let table = AuditArgs { output: AuditOutput::Table, ..args(fixture.url(), &[]) };
        assert!(!audit_and_print(&table, &mut text).await.unwrap());
        assert!(String::from_utf8(text).unwrap().contains("entry 2: seat 1 is held by hold 1"));
    }

    /// Its hashes are right, and nothing else in the store tells that there was more.
    #[tokio::test]
    async fn a_journal_that_is_not_what_was_sealed_is_not_clean() {
        let fixture = Fixture::new().await;
        let store = fixture.open().await;
        assert_eq!(seal_today(&*store).await.unwrap(), None, "there is nothing to seal");
        let mut script = Script::new();
        script.hold("ann", &[1]).hold("ben", &[2]);
        write(&*store, &*fixture.info(&store).await, &script.records).await;
        let seal = seal_today(&*store).await.unwrap().unwrap();
        assert_eq!(seal_today(&*store).await.unwrap().as_ref(), Some(&seal), "one is enough for a day");
        store.close().await;
        let kept = |hash: String| AuditArgs { seals: vec![hash], ..args(fixture.url(), &[]) };
        assert!(audited(&kept(seal.hash.to_string())).await.unwrap().0);
        assert!(!audited(&kept("00".repeat(32))).await.unwrap().0, "somebody has changed the seals");

        execute_on_file(&fixture.file(), "DELETE FROM journal").await.unwrap();
        let (clean, reports) = audited(&args(fixture.url(), &[])).await.unwrap();
        let mut examples = reports[0].checks.iter().flat_map(|check| &check.examples);
        assert!(!clean && examples.any(|example| example == "the entries up to 2 are not those of seal 1"));

        let forge = "UPDATE journal_seal SET sealed_at_ms = sealed_at_ms + 1; DELETE FROM performance";
        execute_on_file(&fixture.file(), forge).await.unwrap();
        let store = fixture.open().await;
        let faults = find_seal_faults(&Seals::read(&*store).await.unwrap(), &args(fixture.url(), &[]));
        assert_eq!(faults.len(), 2, "{faults:?}");
        assert!(faults[0].starts_with("seal 1 is not") && faults[1].contains("carmen was sealed"));
        store.close().await;
    }

    #[tokio::test]
    async fn a_damaged_change_of_a_member_is_not_clean() {
        let fixture = Fixture::new().await;
        let add = "INSERT INTO outbox (commit_number, at_ms, kind, member_id) VALUES (1, 1, 'MEMBER_CHANGED', 'ann')";
        for (statement, is_clean) in [(add, true), ("UPDATE outbox SET member_id = 'anm'", false)] {
            execute_on_file(&fixture.file(), statement).await.unwrap();
            assert_eq!(audited(&args(fixture.url(), &[])).await.unwrap().0, is_clean, "{statement}");
        }
    }

    #[test]
    fn the_exit_code_tells_the_outcome() {
        let codes = [Ok(true), Ok(false), Err(anyhow::anyhow!("no answer"))].map(exit_code);
        assert_eq!(codes, [0, 1, 2].map(ExitCode::from));
    }

    #[tokio::test]
    async fn a_store_in_use_is_left_to_its_node() {
        let fixture = Fixture::new().await;
        let _node = fixture.open().await;
        assert_refused(
            audited(&args(fixture.url(), &[])).await,
            "call AuditPerformance of its Admin service",
        );
    }

    #[tokio::test]
    async fn a_store_that_does_not_exist_is_not_made() {
        let directory = tempfile::tempdir().unwrap();
        let file = directory.path().join("store.db");
        let url = format!("sqlite://{}", file.display());
        assert_refused(audited(&args(url, &[])).await, "there is no database");
        assert!(!file.exists());
    }
}
