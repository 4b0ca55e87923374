//! The checks of a run. Each returns its violations as sentences that start with the broken promise.
//!
//! The journals as they are at the end are the truth, and `model/` follows them. Each entry must obey the rules. Each answer that a client
//! got must fit a state that its performance had during the call: `evidence.rs` finds those states. `allowances.rs` has all exceptions
//! that the product documents for faults.

mod allowances;
mod audit;
mod availability;
mod ballot;
mod best_seats;
mod codes;
mod complaints;
mod coupons;
mod decision;
mod effects;
mod entries;
mod erasure;
mod evidence;
mod feed;
mod forgeries;
mod forgery;
mod hall_starts;
mod hold_numbers;
mod holders;
mod journal;
mod letters;
mod lists;
mod money;
mod offers;
mod order_numbers;
mod reads;
mod records;
mod recovery;
mod refusals;
mod retries;
mod room;
mod season;
mod settling;
mod tampering;
mod turns;
mod watches;

use std::time::Duration;

use tokio::time::sleep;

use self::allowances::Allowances;
use self::evidence::Evidence;
use self::records::Records;
pub(crate) use self::recovery::check_recovery;
pub(crate) use self::season::watch_season;
use crate::clients::{Crowd, Readers};

/// How many seconds a run may take to settle after the clients' last call.
const SETTLES_WITHIN_S: u32 = 90;
/// A reconciliation runs so often while something is owed, as an operator would start one.
const RECONCILES_EVERY_S: u32 = 8;

/// Waits until the sale has settled, and then runs all checks.
pub(crate) async fn check_run(crowd: &Crowd, readers: Readers) -> Vec<String> {
    run_checks(crowd, readers).await.unwrap_or_else(|error| vec![format!("{error:#}")])
}

async fn run_checks(crowd: &Crowd, readers: Readers) -> anyhow::Result<Vec<String>> {
    let (world, store) = (&crowd.around.world, crowd.around.database.connect_directly());
    crowd.wrap_up().await;
    let (mut records, mut violations) = (Records::new(&crowd.sale), Vec::new());
    for second in 1..=SETTLES_WITHIN_S {
        // The wait comes first, because a hold that was acknowledged from memory may still await its commit.
        sleep(Duration::from_secs(1)).await;
        records.catch_up(crowd, &*store).await?;
        violations = settling::find_owed(&records, &Allowances::of_world(world));
        violations.extend(ballot::find_unfinished(&*store).await?);
        if violations.is_empty() {
            break;
        }
        // A fault can cut off the review of a payment whose webhook was accepted. Other work must not need a reconciliation.
        let lacks_review =
            crowd.sale.profile.has_faults && violations.iter().all(|owed| owed.starts_with("I3"));
        if second % RECONCILES_EVERY_S == 0
            && (crate::bank::loses_webhooks(world) || crowd.sale.may_lose_commits || lacks_review)
        {
            crowd.reconcile().await;
        }
    }
    crowd.inspect(readers).await;
    records.catch_up(crowd, &*store).await?;
    violations.extend(turns::check_room_admits(crowd, &records).await);
    let audits = audit::run_audits(crowd).await;
    records.catch_up(crowd, &*store).await?;

    let allowances = Allowances::of_world(world);
    let evidences: Vec<_> =
        (0..records.journals.len()).map(|index| Evidence::new(&records, index, &allowances)).collect();
    for evidence in &evidences {
        violations.extend(entries::check_entries(evidence, world));
        violations.extend(effects::check_effects(evidence, world));
        violations.extend(hold_numbers::check_hold_numbers(evidence));
        violations.extend(order_numbers::check_order_numbers(evidence));
        violations.extend(refusals::check_refusals(evidence));
        violations.extend(reads::check_reads(evidence));
        violations.extend(lists::check_lists(evidence));
        violations.extend(watches::check_offer_watches(evidence));
    }
    violations.extend(ballot::check_ballot(crowd, &*store).await);
    violations.extend(season::check_season(crowd, &records, &*store).await);
    violations.extend(retries::check_retries(&records, &allowances));
    violations.extend(availability::check_availability(&records, &allowances));
    violations.extend(room::check_numbers(&records, &allowances));
    violations.extend(turns::check_turns(&evidences));
    violations.extend(coupons::check_coupons(&records, &allowances));
    violations.extend(codes::check_codes(&records, &allowances));
    violations.extend(feed::check_feeds(&records));
    violations.extend(letters::check_letters(&records, &allowances));
    violations.extend(erasure::check_erasures(&records));
    violations.extend(audit::read_reports(&audits, &records, &allowances));
    if !records.outside.erased.is_empty() && !crowd.sale.may_lose_commits {
        // If such a panic stops an actor, the node also logs an error.
        crate::logs::forget_panics_of_replays();
    }
    violations.extend(complaints::check_complaints(&crowd.sale, &allowances));
    violations.extend(forgery::check_forgeries(crowd, &records, &store).await?);
    if violations.is_empty() {
        violations.extend(crowd.run_drills().await);
    }
    Ok(violations)
}
