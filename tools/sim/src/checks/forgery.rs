//! The product's audit finds a forged entry by its own ledger, and not only by a replay in the engine.
//!
//! The start of a journal is written to a new store, with one change to its last entry and with valid hashes.

use std::sync::Arc;

use anyhow::Context as _;
use earlybird_core::audit::{AuditOptions, audit_journal};
use earlybird_core::catalog::{Catalog, PerformanceInfo};
use earlybird_core::runtime::machine::Machine;
use earlybird_engine::{Entry, encode_entry};
use earlybird_persistence::{self as store, MemoryDatabase, Store, UnixMillis};

use super::forgeries::{Forgery, list_forgeries};
use super::journal::SaleJournal;
use super::records::Records;
use super::tampering::check_tamperings;
use crate::clients::Crowd;
use crate::conditions::OUTSIDE;
use crate::dice::Dice;
use crate::model::last_segment;
use crate::process::Process;

pub(super) async fn check_forgeries(
    crowd: &Crowd,
    records: &Records<'_>,
    store: &Arc<dyn Store>,
) -> anyhow::Result<Vec<String>> {
    let (world, mut violations) = (&crowd.around.world, Vec::new());
    let dice = Dice::new(world, "forger");
    let journal = &records.journals[dice.index(records.journals.len())];
    if !dice.roll(0.3) || !records.outside.erased.is_empty() {
        return Ok(violations);
    }
    let machine: Arc<dyn Machine> =
        Arc::new(Process::new(world.clone(), OUTSIDE, crowd.around.outside.clone(), world.rng("auditor")));
    let catalog = Catalog::new(store.clone(), Arc::clone(&machine));
    let info =
        catalog.performance(&last_segment(&journal.name).into()).await?.context("a performance is gone")?;
    let options = AuditOptions { machine, ..AuditOptions::default() };
    for (name, forge) in list_forgeries() {
        let Some(forged) = draw_forged_entry(&dice, journal, &forge) else { continue };
        if !is_noticed(&info, &options, &journal.entries()[..forged.sequence.0 as usize - 1], &forged).await?
        {
            violations.push(format!(
                "forgery: the audit accepts {name} in entry {} of {}: {:?}",
                forged.sequence, journal.name, forged.events
            ));
        }
    }
    violations.extend(check_tamperings(&dice, &crowd.around.database, &info, &options).await?);
    Ok(violations)
}

/// Leaves out entries during a pause, which can stop the time of holds.
fn draw_forged_entry(dice: &Dice, journal: &SaleJournal, forge: &Forgery) -> Option<Entry> {
    let entries =
        journal.entries().iter().enumerate().filter(|(before, _)| journal.state(*before).pause.is_none());
    let mut places: Vec<_> =
        entries.flat_map(|(_, entry)| (0..entry.events.len()).map(move |part| (entry, part))).collect();
    let first = dice.index(places.len().max(1));
    places.rotate_left(first);
    places.into_iter().find_map(|(entry, part)| {
        let mut forged = entry.clone();
        forge(&mut forged, part).then_some(forged)
    })
}

async fn is_noticed(
    info: &PerformanceInfo,
    options: &AuditOptions,
    earlier: &[Entry],
    forged: &Entry,
) -> anyhow::Result<bool> {
    let now = UnixMillis(forged.at.0);
    let copy = MemoryDatabase::new(Arc::new(move || now)).connect_directly();
    let (request_id, fingerprint) = (store::RequestId([1; 16]), store::Fingerprint(0));
    let (body, areas, display_name) = Default::default();
    copy.create_venue(&store::NewVenue {
        id: info.venue.clone(),
        request_id,
        fingerprint,
        display_name,
        body,
        areas,
        created_at: now,
    })
    .await?;
    let (id, bucket, venue) = (info.id.clone(), info.bucket, info.venue.clone());
    copy.create_performance(&store::NewPerformance {
        id,
        bucket,
        venue,
        request_id,
        fingerprint,
        body: Default::default(),
        created_at: now,
    })
    .await?;
    let node = store::NewNode { id: "forger".into(), address: "forger.invalid".into(), weight: 100 };
    let writer = copy.join(&node, crate::world::LEASE).await?;
    let (_, epoch) = copy.claim_free(&node.id, writer, &[bucket]).await?[0];
    let write_row = |entry: &Entry| store::JournalRow {
        performance: info.id.clone(),
        bucket,
        epoch,
        sequence: store::Sequence(entry.sequence.0),
        at: UnixMillis(entry.at.0),
        body: encode_entry(entry).into(),
    };
    copy.append(&store::AppendBatch {
        writer,
        entries: earlier.iter().chain([forged]).map(write_row).collect(),
        ..Default::default()
    })
    .await?;
    let report = crate::logs::expecting_panics(audit_journal(&*copy, info, options)).await?;
    let start = format!("entry {}:", forged.sequence);
    let mut examples = report.checks.iter().flat_map(|check| &check.examples);
    Ok(examples.any(|example| {
        example.starts_with(&start)
            && !example.contains("the engine")
            && !example.ends_with("ms after its deadline")
    }))
}
