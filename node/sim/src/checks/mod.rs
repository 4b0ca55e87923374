//! The checks of a run. Each returns its violations as sentences.
//!
//! The journals as they are at the end are the truth. Every answer that a buyer got must fit a state that its performance had
//! during the call: `evidence.rs` finds those states. `allowances.rs` has all exceptions that the product documents for faults.

mod allowances;
mod audit;
mod door;
mod effects;
mod evidence;
#[cfg(test)]
mod fixture_for_tests;
mod hold_numbers;
mod journal;
mod money;
mod reads;
mod recovery;
mod refusals;
mod room;
mod settling;
mod wording;

use std::sync::Arc;
use std::time::Duration;

use earlybird_persistence::Store;

use self::allowances::Allowances;
use self::evidence::Evidence;
use self::journal::SaleJournal;
pub(crate) use self::recovery::check_recovery;
use crate::provider::Provider;
use crate::sale::Sale;
use crate::told::Told;
use crate::world::World;

/// How many seconds a run may take to settle after the buyers' last call.
const SETTLES_WITHIN_S: u32 = 90;

/// Waits until the sale has settled, and then runs all checks.
pub(crate) async fn check_run(
    world: &World,
    sale: &Sale,
    told: &Told,
    store: &Arc<dyn Store>,
    provider: &Provider,
) -> Vec<String> {
    let checked = run_checks(world, sale, told, &**store, provider).await;
    checked.unwrap_or_else(|error| vec![format!("I12: the stored data cannot be read: {error:#}")])
}

async fn run_checks(
    world: &World,
    sale: &Sale,
    told: &Told,
    store: &dyn Store,
    provider: &Provider,
) -> anyhow::Result<Vec<String>> {
    let mut journals = Vec::new();
    for performance in &sale.performances {
        journals.push(SaleJournal::open(store, &performance.name).await?);
    }
    let mut violations = Vec::new();
    for _ in 0..SETTLES_WITHIN_S {
        // The wait comes first, because a hold that was acknowledged from memory may still await its commit.
        tokio::time::sleep(Duration::from_secs(1)).await;
        for journal in &mut journals {
            journal.catch_up(store).await?;
        }
        let ledger = provider.read_ledger(toss_sim::ledger::Ledger::lines);
        violations = journals.iter().flat_map(settling::find_stuck).collect();
        violations.extend(money::check_money(&journals, &ledger, told, &Allowances::of_world(world)));
        if violations.is_empty() {
            break;
        }
    }

    let allowances = Allowances::of_world(world);
    for (index, journal) in journals.iter_mut().enumerate() {
        violations.extend(audit::check_audit(world, store, journal, &allowances).await?);
        let calls = told.calls.iter().filter(|call| call.performance == index);
        let evidence = Evidence::new(journal, calls, &allowances);
        violations.extend(effects::check_effects(&evidence, |situation| world.count(situation)));
        violations.extend(hold_numbers::check_hold_numbers(&evidence));
        violations.extend(reads::check_reads(&evidence));
        violations.extend(refusals::check_refusals(&evidence));
        violations.extend(door::check_door(&evidence));
        if sale.is_behind_room(index) {
            let arrivals = room::read_arrivals(store, &sale.room.name).await?;
            violations.extend(room::check_numbers(&evidence, &arrivals));
            violations.extend(room::check_admissions(&evidence));
        }
    }
    Ok(violations)
}
