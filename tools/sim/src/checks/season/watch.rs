//! Reads the store between any two steps of a job, for the rules that a later step could hide.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use earlybird_core::catalog::{PerformanceSpec, ShowSpec};
use earlybird_core::coupons::decode_terms;
use earlybird_engine::{Event, Timestamp, decode_entry};
use earlybird_persistence::{PerformanceRow, Sequence, Store};
use tokio::time::sleep;

use super::list_dates;
use crate::clients::Crowd;
use crate::season::{BY_FILE, BY_SCRIPT, find_show_id};

/// A step of a job takes longer, because it calls the store several times.
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// Runs until the first violation. It also notes the order of the jobs.
pub(crate) async fn watch_season(crowd: Crowd) {
    let Err(error) = watch_store(&crowd).await;
    crowd.around.world.report(format!("shows: {error:#}"));
}

async fn watch_store(crowd: &Crowd) -> Result<std::convert::Infallible> {
    let (store, mut seen) = (crowd.around.database.connect_directly(), (None, Vec::new()));
    loop {
        sleep(LOOK_EVERY).await;
        let now = (store.last_show_job("").await?, list_dates(&*store).await?);
        if now == seen {
            continue;
        }
        seen = now;
        let (last_job, dates) = &seen;
        if let (Some(job), Some(season)) = (last_job, &mut crowd.told.lock().season)
            && season.jobs.last() != Some(&job.id)
        {
            season.jobs.push(job.id.clone());
        }
        let mut occupants = BTreeMap::new();
        for date in dates {
            let (id, (start, is_draft)) = (&date.row.id, read_start_and_draft(&*store, &date.row).await?);
            if !is_draft {
                check_show_is_complete(&*store, id.as_str()).await?;
            }
            if store.cancellations(id, id).await?.is_empty()
                && let Some(other) = occupants.insert(start, id)
            {
                anyhow::bail!("{other} and {id} have the same hall and start");
            }
        }
    }
}

async fn read_start_and_draft(store: &dyn Store, date: &PerformanceRow) -> Result<(Option<Timestamp>, bool)> {
    for record in store.journal(&date.id, Sequence::NONE, 100_000).await?.iter().rev() {
        if let Some(Event::TermsChanged { terms }) = decode_entry(&record.body)?.events.first() {
            return Ok((terms.start_time, terms.settings.is_draft()));
        }
    }
    let spec = PerformanceSpec::decode(&date.body)?;
    Ok((spec.start_time, spec.settings.is_draft()))
}

/// A date on sale is in its show, and has the show's codes, which open no other show.
async fn check_show_is_complete(store: &dyn Store, date_id: &str) -> Result<()> {
    let show_id = find_show_id(date_id);
    let show = store.show(&show_id.into()).await?.map(|row| ShowSpec::decode(&row.body)).transpose()?;
    if !show.is_some_and(|show| show.dates.iter().any(|date| &*date.performance == date_id)) {
        // A copy joins its show last.
        ensure!(date_id.contains(BY_SCRIPT), "{date_id} is on sale outside its show");
        return Ok(());
    }
    let mut scopes: Vec<Vec<String>> = Vec::new();
    if let Some(code) = store.list_access_codes(&show_id.into(), None, 1).await?.pop() {
        scopes.push(code.terms.performances.iter().map(ToString::to_string).collect());
    }
    if let Some(campaign) = store.campaign(&show_id.into()).await? {
        scopes.push(decode_terms(&campaign)?.performances.iter().map(ToString::to_string).collect());
    }
    for scope in &scopes {
        ensure!(scope.iter().any(|id| id == date_id), "{date_id} is on sale, but a code has only {scope:?}");
        ensure!(scope.iter().all(|id| find_show_id(id) == show_id), "a code of {show_id} opens {scope:?}");
    }
    // The console can add a date to a show whose first job was cancelled.
    let has_ballot = store.ballots(show_id, None, 1).await?.iter().any(|ballot| ballot.id == show_id);
    ensure!(
        !date_id.contains(BY_FILE) || scopes.len() == 2 && has_ballot,
        "{date_id} is on sale without the code, the campaign or the ballot of its file"
    );
    Ok(())
}
