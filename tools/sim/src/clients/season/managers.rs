//! A manager, who applies sale files, also outdated and wrong ones, or works in the console.

use earlybird_proto::v1::finding::Kind;
use earlybird_proto::v1::job::State;
use earlybird_proto::{names, v1};

use crate::clients::caller::{Client, Gone, Step};
use crate::methods::message;
use crate::season::{BY_CONSOLE, BY_FILE, SEASON_PREFIX, find_show_id, write_access_code};
use crate::situations::Situation;

#[derive(Clone, Copy, Debug)]
enum SeasonChore {
    CreateShow,
    EditFile,
    AddToFile,
    ReapplyFile,
    ApplyWrongFile,
    EditInConsole,
    AddInConsole,
}

impl Client {
    pub(super) async fn manage_season(&self) -> Step {
        use SeasonChore::*;
        let chores = [
            (CreateShow, 5),
            (EditFile, 40),
            (AddToFile, 10),
            (ReapplyFile, 12),
            (ApplyWrongFile, 5),
            (EditInConsole, 20),
            (AddInConsole, 8),
        ];
        let Ok(mut file) = self.recall(|board| &board.sale_files) else { return self.create_show().await };
        let group = self.dice.index(file.groups.len());
        match self.dice.pick_habit(&chores).ok_or(Gone)? {
            CreateShow => return self.create_show().await,
            EditInConsole => return self.edit_in_console().await,
            AddInConsole => return self.add_in_console().await,
            ApplyWrongFile => return self.apply_wrong_file(file).await,
            EditFile => self.edit_group(&mut file.groups[group])?,
            AddToFile => {
                let dates = vec![self.draw_date(find_show_id(&file.groups[0].dates[0].id), BY_FILE)?];
                file.groups.push(v1::DateGroup { dates, ..file.groups[group].clone() });
            }
            ReapplyFile => {}
        }
        (file.overwrite, file.keep_omitted_dates) = (self.dice.roll(0.15), self.dice.roll(0.6));
        self.apply_show(file).await
    }

    pub(super) async fn create_show(&self) -> Step {
        let show_id = format!("{SEASON_PREFIX}{}", self.draw_number());
        let dates = (0..self.dice.between(1..=3)).map(|_| self.draw_date(&show_id, BY_FILE));
        self.apply_show(self.season()?.write_file(&show_id, dates.collect::<Step<_>>()?)).await
    }

    fn draw_date(&self, show_id: &str, origin: &str) -> Step<v1::StatedDate> {
        Ok(message!(StatedDate {
            id: format!("{show_id}{origin}{}", self.draw_number()),
            start_time: self.draw_start()?
        }))
    }

    fn edit_group(&self, group: &mut v1::DateGroup) -> Step {
        let (edit, terms) = (self.draw_edit()?, group.terms.get_or_insert_default());
        if !edit.display_name.is_empty() {
            terms.display_name = edit.display_name;
        }
        if edit.exchanges_max > 0 {
            terms.exchanges_max = edit.exchanges_max;
        }
        match &mut group.dates[..] {
            _ if edit.start_time.is_none() => {}
            [first, .., last] if self.dice.roll(0.3) => {
                std::mem::swap(&mut first.start_time, &mut last.start_time)
            }
            dates => dates[self.dice.index(dates.len())].start_time = edit.start_time,
        }
        Ok(())
    }

    /// The file has a good edit too, which the checks must not find in any date.
    async fn apply_wrong_file(&self, mut file: v1::ApplyShowRequest) -> Step {
        self.edit_group(&mut file.groups[0])?;
        let show_id = find_show_id(&file.groups[0].dates[0].id).to_owned();
        if self.dice.roll(0.5) {
            file.campaigns[0].campaign.get_or_insert_default().promo_code = write_access_code(&show_id);
        } else {
            let date = self.draw_date(&show_id, BY_FILE)?;
            let twin = v1::StatedDate { start_time: date.start_time, ..self.draw_date(&show_id, BY_FILE)? };
            file.groups[0].dates.extend([date, twin]);
        }
        (file.request_id, file.keep_omitted_dates) = (self.dice.uuid(), true);
        let is_refused = self.insist(file.clone()).await?.is_err();
        self.expect(is_refused, || {
            format!("shows: the wrong file of request {} is accepted", file.request_id)
        });
        Ok(())
    }

    async fn edit_in_console(&self) -> Step {
        let (id, edit) = (self.recall_date()?, self.draw_edit()?);
        let mut date = message!(StatedDate { id, start_time: edit.start_time });
        if self.dice.roll(0.6) {
            date.etag =
                self.obtain(v1::GetPerformanceRequest { name: names::of_performance(&date.id) }).await?.etag;
        }
        let terms = Some(v1::Performance { start_time: None, ..edit });
        let groups = vec![message!(DateGroup { terms, dates: vec![date] })];
        self.apply_show(message!(ApplyShowRequest { groups })).await
    }

    async fn add_in_console(&self) -> Step {
        let show_id = find_show_id(&self.recall_date()?).to_owned();
        let (name, dates) = (names::of_show(&show_id), vec![self.draw_date(&show_id, BY_CONSOLE)?]);
        let group =
            message!(DateGroup { terms: Some(message!(Performance {})), dates, original: name.clone() });
        let show = Some(message!(StatedShow { show: Some(message!(Show { name })) }));
        self.apply_show(message!(ApplyShowRequest { show, groups: vec![group] })).await
    }

    async fn apply_show(&self, described: v1::ApplyShowRequest) -> Step {
        let mut request = v1::ApplyShowRequest { correction: self.dice.roll(0.25), ..described.clone() };
        if self.dice.roll(0.3) {
            let dry_run =
                v1::ApplyShowRequest { validate_only: true, list_violations: true, ..request.clone() };
            let review = self.peek(dry_run).await.map_err(|_| Gone)?;
            if review.violations.iter().any(|violation| violation.kind() == Kind::HallTaken) {
                self.world().count(Situation::HallStartRefused);
            }
            request.plan_etag = review.plan_etag;
        }
        request.request_id = self.dice.uuid();
        let response = self.obtain(request).await?;
        if response.warnings.iter().any(|warning| warning.kind() == Kind::ChangedElsewhere) {
            self.world().count(Situation::FileKeepsNewerChange);
        }
        self.note_on_board(described);
        self.expect(response.job.is_some(), || "shows: ApplyShow returns no job".to_owned());
        self.follow_show_job(response.job.ok_or(Gone)?).await
    }

    /// Buyers and staff learn of the dates before the job has made them.
    fn note_on_board(&self, accepted: v1::ApplyShowRequest) {
        let board = &mut *self.board.lock();
        let dates = accepted.groups.iter().flat_map(|group| &group.dates);
        board.season_dates.extend(dates.map(|date| (self.performance, date.id.clone())));
        if accepted.from_file {
            board.sale_files.push((self.performance, accepted));
        }
    }

    async fn follow_show_job(&self, mut job: v1::Job) -> Step {
        if self.dice.has_habit("cancelled jobs", 0.06) {
            self.pause(0..=300).await;
            job = self.obtain(v1::CancelJobRequest { name: job.name }).await?;
        }
        while matches!(job.state(), State::Pending | State::Running) {
            self.pause(100..=300).await;
            job = self.obtain(v1::GetJobRequest { name: job.name }).await?;
        }
        Ok(())
    }
}
