//! The product's audit finds a forged entry by its own ledger, and not only by a replay in the engine.
//!
//! The start of a journal is written to a new store, with one change to its last entry and with valid hashes.

use std::sync::Arc;

use anyhow::Context as _;
use earlybird_core::audit::{AuditOptions, audit_journal};
use earlybird_core::catalog::{Catalog, PerformanceInfo};
use earlybird_core::runtime::machine::Machine;
use earlybird_engine::{Entry, Event, encode_entry};
use earlybird_persistence::{self as store, MemoryDatabase, Store, UnixMillis};

use super::journal::SaleJournal;
use super::records::Records;
use crate::clients::Crowd;
use crate::conditions::OUTSIDE;
use crate::dice::Dice;
use crate::model::last_segment;
use crate::process::Process;

const FORGERIES: usize = 44;
/// For each kind of event, the changes that no correct journal has. `+` and `-` move a number by one or flip a flag.
const FORGERIES_BY_KIND: [(&str, &[&str]); 35] = [
    ("admitted", &[TWICE]),
    ("allotment_released", &[TWICE]),
    ("blocked", &[TWICE]),
    ("deposit_cancelled", &[TWICE]),
    ("expired", &[TWICE]),
    ("extended", &[TWICE]),
    ("group_joined", &[TWICE]),
    ("group_left", &[TWICE]),
    ("group_offered", &[TWICE]),
    ("held", &[TWICE]),
    ("late_sold", &[TWICE]),
    ("listed", &[TWICE]),
    ("listing_ended", &[TWICE]),
    ("offered", &[TWICE, "+/draw/waiters", "-/draw/waiters"]),
    (
        "payment_begun",
        &[
            TWICE,
            "+/amount_minor",
            "-/amount_minor",
            "+/charges/0/price_minor",
            "-/charges/0/price_minor",
            "+/charges/0/fee_minor",
            "+/charges/0/discount_minor",
            "+/coupon/discount_minor",
        ],
    ),
    ("payment_confirmed", &[TWICE]),
    ("payment_declined", &[TWICE, "+/freed"]),
    ("refund_begun", &[TWICE, "+/amount_minor", "-/amount_minor", "+/fee_minor", "-/fee_minor"]),
    ("refund_failed", &[TWICE, "+/order", "+/refund"]),
    ("refunded", &[TWICE, "+/order", "+/refund"]),
    ("released", &[TWICE]),
    ("resold", &[TWICE, DROPPED]),
    ("rest_ended", &[TWICE]),
    ("rested", &[TWICE, DROPPED, "+/seats/0"]),
    ("sale_paused", &[TWICE]),
    ("scan_undone", &[TWICE, "+/scan/has_passed"]),
    ("scanned", &[TWICE, "+/scan/has_passed", "+/scan/is_undone"]),
    ("seats_exchanged", &[TWICE, "+/order"]),
    ("ticket_reissued", &[TWICE, "+/order", "-/issued_at"]),
    ("transfer_accepted", &[TWICE]),
    ("transfer_cancelled", &[TWICE]),
    ("transfer_offered", &[TWICE]),
    ("transfer_returned", &[TWICE]),
    ("waitlist_joined", &[TWICE]),
    ("waitlist_left", &[TWICE]),
];
const TWICE: &str = "twice";
const DROPPED: &str = "dropped";

pub(super) async fn check_forgeries(
    crowd: &Crowd,
    records: &Records<'_>,
    store: &Arc<dyn Store>,
) -> anyhow::Result<Vec<String>> {
    let (world, mut violations) = (&crowd.around.world, Vec::new());
    let dice = Dice::new(world, "forger");
    let journal = &records.journals[dice.index(records.journals.len())];
    if !dice.roll(0.3) || !crowd.sale.has_newest_format() || !records.outside.erased.is_empty() {
        return Ok(violations);
    }
    let machine: Arc<dyn Machine> =
        Arc::new(Process::new(world.clone(), OUTSIDE, crowd.around.outside.clone(), world.rng("auditor")));
    let catalog = Catalog::new(store.clone(), Arc::clone(&machine));
    let info =
        catalog.performance(&last_segment(&journal.name).into()).await?.context("a performance is gone")?;
    for _ in 0..FORGERIES {
        let Some((forged, what)) = draw_forgery(&dice, journal) else { continue };
        if !is_noticed(&info, &machine, &journal.entries()[..forged.sequence.0 as usize - 1], &forged).await?
        {
            violations.push(format!(
                "forgery: the audit accepts {what} in entry {} of {}: {:?}",
                forged.sequence, journal.name, forged.events
            ));
        }
    }
    Ok(violations)
}

/// Rare kinds of events are forged as often as common ones.
fn draw_forgery(dice: &Dice, journal: &SaleJournal) -> Option<(Entry, String)> {
    let (kind, forgeries) = dice.pick(&FORGERIES_BY_KIND);
    let find_part = |entry: &Entry| entry.events.iter().position(|event| event.kind() == kind);
    let places: Vec<_> =
        journal.entries().iter().filter_map(|entry| Some((entry, find_part(entry)?))).collect();
    let ((entry, part), forgery) = (dice.pick_any(&places)?, dice.pick(forgeries));
    let mut forged = entry.clone();
    match forgery {
        TWICE => forged.events.insert(part, entry.events[part].clone()),
        DROPPED => forged.events.truncate(Some(part).filter(|part| *part > 0)?),
        _ => {
            let mut json = serde_json::to_value(&entry.events[part]).ok()?;
            let fields = json.as_object_mut()?.values_mut().next();
            let field = fields?.pointer_mut(&forgery[1..])?;
            *field = match field.as_bool() {
                Some(flag) => (!flag).into(),
                None => Some(field.as_i64()? + if forgery.starts_with('+') { 1 } else { -1 })
                    .filter(|number| *number >= 0)?
                    .into(),
            };
            forged.events[part] = serde_json::from_value(json).ok()?;
            // An event is serialised without its buyer.
            if let (Event::Offered { buyer, .. }, Event::Offered { buyer: known, .. }) =
                (&mut forged.events[part], &entry.events[part])
            {
                buyer.clone_from(known);
            }
        }
    }
    Some((forged, format!("{kind} {forgery}")))
}

async fn is_noticed(
    info: &PerformanceInfo,
    machine: &Arc<dyn Machine>,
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
    let node = store::NewNode {
        id: "forger".into(),
        address: "forger.invalid".into(),
        weight: 100,
        form_max: store::Form::NEWEST,
    };
    let writer = copy.join(&node, crate::world::LEASE).await?;
    let (_, epoch) = copy.claim_free(&node.id, writer, &[bucket]).await?[0];
    let write_row = |entry: &Entry| store::JournalRow {
        performance: info.id.clone(),
        bucket,
        epoch,
        sequence: store::Sequence(entry.sequence.0),
        at: UnixMillis(entry.at.0),
        kind: entry.events[0].kind().into(),
        form: store::Form::NEWEST,
        body: encode_entry(entry).into(),
    };
    copy.append(&store::AppendBatch {
        writer,
        entries: earlier.iter().chain([forged]).map(write_row).collect(),
        ..Default::default()
    })
    .await?;
    let options = AuditOptions { machine: Arc::clone(machine), ..AuditOptions::default() };
    let report = crate::logs::expecting_panics(audit_journal(&*copy, info, &options)).await?;
    let start = format!("entry {}:", forged.sequence);
    let mut examples = report.checks.iter().flat_map(|check| &check.examples);
    Ok(examples.any(|example| {
        example.starts_with(&start)
            && !example.contains("the engine")
            && !example.ends_with("ms after its deadline")
    }))
}
