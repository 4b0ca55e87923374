//! Applies a last file to a show of the season. It finishes what failed jobs have left, and its repetition changes
//! nothing.

use anyhow::{Result, ensure};
use earlybird_proto::{names, v1};

use super::Client;
use crate::methods::message;
use crate::model::last_segment;
use crate::season::{BY_FILE, SEASON_PREFIX, find_show_id};

impl Client {
    pub(super) async fn drill_season(&self) -> Result<()> {
        let Some(mut season) = self.told.lock().season.clone() else { return Ok(()) };
        let mut dates =
            self.demand(message!(ListPerformancesRequest { page_size: 1_000 })).await?.performances;
        // A date that is made from drafts is a draft too, and no job has promised to publish it.
        let is_wanted_draft = |date: &v1::Performance| date.draft && !date.name.contains(BY_FILE);
        dates.retain(|date| {
            date.name.contains(SEASON_PREFIX) && date.cancellation.is_none() && !is_wanted_draft(date)
        });
        let Some(chosen) = dates.iter().find(|date| date.draft).or(dates.first()) else { return Ok(()) };
        let show_id = find_show_id(last_segment(&chosen.name)).to_owned();
        dates.retain(|date| date.name.contains(&show_id));

        season.terms.display_name = "Last title".into();
        let state_date = |date: &v1::Performance| {
            message!(StatedDate { id: last_segment(&date.name).into(), start_time: date.start_time })
        };
        let file = season.write_file(&show_id, dates.iter().map(state_date).collect());
        self.apply_to_end(v1::ApplyShowRequest { overwrite: true, ..file.clone() }).await?;
        for overwrite in [false, true] {
            let changes = self.apply_to_end(v1::ApplyShowRequest { overwrite, ..file.clone() }).await?;
            ensure!(changes.is_empty(), "a repeated file has changes: {changes:?}");
        }

        let is_listed = |show: &v1::Show, date: &v1::Performance| {
            let mut listed = show.dates.iter().filter(|listed| listed.performance == date.name);
            listed.any(|listed| listed.start_time == date.start_time && !listed.draft)
        };
        let has_all_dates = |page: &v1::ListShowsResponse| {
            let show = page.shows.iter().find(|show| show.name == names::of_show(&show_id));
            show.is_some_and(|show| dates.iter().all(|date| is_listed(show, date)))
        };
        self.demand_soon(message!(ListShowsRequest {}), has_all_dates).await.map(drop)
    }

    async fn apply_to_end(&self, file: v1::ApplyShowRequest) -> Result<Vec<v1::PlannedChange>> {
        // A retry returns no changes, so a dry run asks for them.
        let review = self.demand(v1::ApplyShowRequest { validate_only: true, ..file.clone() }).await?;
        let request =
            v1::ApplyShowRequest { request_id: self.dice.uuid(), plan_etag: review.plan_etag, ..file };
        let name = self.demand(request).await?.job.unwrap_or_default().name;
        self.demand_soon(v1::GetJobRequest { name }, |job| job.state() == v1::job::State::Succeeded).await?;
        Ok(review.changes)
    }
}
