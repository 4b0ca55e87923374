//! `birthday`: the job that issues a coupon to every member whose birthday is on a date, once a year however often it runs.
//!
//! There is one job for each day and birthday campaign, due at a configured time of day and time zone. Days on which no node
//! ran are caught up on.

use async_trait::async_trait;
use earlybird_engine::Timestamp;
use earlybird_persistence::{
    BuyerId, CouponRow, JobId, JobProgress, JobRow, MemberFilter, MonthDay, NewCampaign, StoreError,
    UnixMillis,
};
use jiff::ToSpan as _;
use jiff::civil::Date;
use parking_lot::Mutex;

use super::Coupons;
use super::bulk::Issuer;
use crate::config::{CouponsConfig, LeapDay};
use crate::jobs::{Arguments, DueJob, JobKind, Jobs, Step, StepError, expect_arguments, required_argument};
use crate::runtime::time::{from_calendar, to_calendar, to_store};

/// How many days are caught up on, today included: no more than jobs are kept for, since a day without its job counts as missed.
const DAYS_MADE_UP: i64 = 28;
const CAMPAIGNS_PAGE: usize = 100;
/// How often the store is asked which campaigns there are.
const LOOK_EVERY_MS: u64 = 10_000;
const KIND: &str = "birthday";

/// Tells members of their birthday coupons. A coupon that is passed again is not announced again.
#[async_trait]
pub(crate) trait BirthdayAnnouncer: Send + Sync {
    async fn announce_coupons(&self, campaign: &NewCampaign, coupons: &[CouponRow])
    -> Result<(), StoreError>;
}

pub(crate) struct BirthdayJob {
    pub announcer: Option<std::sync::Arc<dyn BirthdayAnnouncer>>,
    pub issuer: Issuer,
    pub config: CouponsConfig,
    /// When the campaigns were last read from the store.
    pub(crate) looked_at: Mutex<Timestamp>,
}

#[async_trait]
impl JobKind for BirthdayJob {
    fn name(&self) -> &'static str {
        KIND
    }

    fn check(&self, arguments: &Arguments) -> Result<(), String> {
        expect_arguments(arguments, &["campaign", "date"])?;
        let date: Result<Date, _> = arguments["date"].parse();
        date.map(drop).map_err(|_| "date: must be a day such as 2026-02-28".to_owned())
    }

    async fn due_jobs(&self, now: Timestamp) -> Result<Vec<DueJob>, StoreError> {
        {
            let mut looked_at = self.looked_at.lock();
            if looked_at.0 != 0 && now.since(*looked_at).0 < LOOK_EVERY_MS {
                return Ok(Vec::new());
            }
            *looked_at = now;
        }
        let dates = dates_due(&self.config, now);
        let first = dates.iter().map(|(_, at)| *at).min().unwrap_or(to_store(now));
        let mut due = Vec::new();
        // A campaign may have ended while no node ran.
        for campaign in self.issuer.coupons.list_birthday_campaigns(first).await? {
            for (date, at) in dates.iter().filter(|(_, at)| was_open(&campaign, *at)) {
                tracing::trace!(%date, ?at, campaign = %campaign.id, "birthdays are due");
                let id = JobId::from(format!("{}-{}-{date}", self.name(), campaign.id));
                due.push(DueJob { id, arguments: write_arguments(&campaign, *date) });
            }
        }
        Ok(due)
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<Step, StepError> {
        let date: Date = required_argument(arguments, "date")?
            .parse()
            .map_err(|error| StepError::Fatal(format!("date: {error}")))?;
        let days = birthdays_on(date, self.config.birthday_leap_day);
        let before = &job.progress;
        let total = match before.total {
            Some(total) => total,
            None => self.count_members(&days).await?,
        };
        let (day_index, after) = parse_cursor(&before.cursor)?;
        let Some(day) = days.get(day_index) else {
            return Ok(Step::Done(JobProgress { total: Some(total), ..before.clone() }));
        };
        let filter = MemberFilter::Birthday(*day);
        let chunk_rows = self.issuer.chunk_rows;
        let members = self.issuer.store.list_members(&filter, after.as_ref(), chunk_rows).await?;
        let members: Vec<BuyerId> = members.into_iter().map(|member| member.id).collect();
        // A member has one coupon for each occasion, which is the year: so also after a correction of the birth date.
        let occasion = format!("birthday-{}", date.year());
        let campaign = required_argument(arguments, "campaign")?;
        let due_at = due_at(&self.config, date);
        let coupons = self.issuer.issue_coupons(job, campaign, &occasion, &members, due_at).await?;
        if let Some(announcer) = self.announcer.as_ref().filter(|_| !coupons.is_empty())
            && let Some(row) = self.issuer.store.campaign(&campaign.into()).await?
        {
            announcer.announce_coupons(&row.campaign, &coupons).await?;
        }
        let done = before.done + members.len() as u64;
        let is_day_over = members.len() < chunk_rows;
        let cursor = match members.last() {
            Some(last) if !is_day_over => format!("{day_index}/{last}"),
            _ => format!("{}/", day_index + 1),
        };
        let is_last = is_day_over && day_index + 1 >= days.len();
        let progress = JobProgress { cursor: cursor.into(), done, total: Some(total.max(done)) };
        Ok(if is_last { Step::Done(progress) } else { Step::More(progress) })
    }
}

fn write_arguments(campaign: &NewCampaign, date: Date) -> Arguments {
    [("campaign".to_owned(), campaign.id.to_string()), ("date".to_owned(), date.to_string())]
        .into_iter()
        .collect()
}

impl Coupons {
    /// Runs today's birthdays again, if they are past due and one of these births is among them. Call it after an
    /// import. A member who has this year's coupon gets no second one.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn catch_up_on_birthdays(
        &self,
        jobs: &Jobs,
        mut births: impl Iterator<Item = MonthDay>,
    ) -> Result<(), StoreError> {
        let (config, now) = (&self.config, self.clock.now());
        let today = to_calendar(now).to_zoned_datetime(config.birthday_zone.clone()).date();
        let days = birthdays_on(today, config.birthday_leap_day);
        let due = due_at(config, today).filter(|at| at.0 <= now.0 && births.any(|day| days.contains(&day)));
        let Some(at) = due else { return Ok(()) };
        for campaign in
            self.list_birthday_campaigns(at).await?.iter().filter(|campaign| was_open(campaign, at))
        {
            let id = JobId::from(format!("{KIND}-{}-{today}-{}", campaign.id, now.0));
            jobs.create_once(id, KIND, &write_arguments(campaign, today)).await?;
        }
        Ok(())
    }

    /// The birthday campaigns that had not ended at this moment.
    async fn list_birthday_campaigns(&self, at: UnixMillis) -> Result<Vec<NewCampaign>, StoreError> {
        let mut campaigns: Vec<NewCampaign> = Vec::new();
        loop {
            let after = campaigns.last().map(|last| &last.id);
            let page = self.store.birthday_campaigns(at, after, CAMPAIGNS_PAGE).await?;
            let is_last = page.len() < CAMPAIGNS_PAGE;
            campaigns.extend(page.into_iter().map(|row| row.campaign));
            if is_last {
                return Ok(campaigns);
            }
        }
    }
}

impl BirthdayJob {
    async fn count_members(&self, days: &[MonthDay]) -> Result<u64, StoreError> {
        let mut total = 0;
        for day in days {
            total += self.issuer.store.count_members(&MemberFilter::Birthday(*day)).await?;
        }
        Ok(total)
    }
}

/// Whether a campaign was there for birthdays that were due at this moment.
fn was_open(campaign: &NewCampaign, at: UnixMillis) -> bool {
    campaign.created_at.max(campaign.opens_at) <= at && campaign.ends_at.is_none_or(|ends_at| at < ends_at)
}

/// When the birthdays on a date are due.
fn due_at(config: &CouponsConfig, date: Date) -> Option<UnixMillis> {
    // At a change of clocks the time may not exist, or exist twice. jiff picks one moment in both cases.
    let at = date
        .to_datetime(config.birthday_time)
        .to_zoned_datetime(config.birthday_zone.clone())
        .ok()?
        .timestamp();
    from_calendar(at).map(to_store)
}

/// The latest dates that are due, each with the moment since when.
fn dates_due(config: &CouponsConfig, now: Timestamp) -> Vec<(Date, UnixMillis)> {
    let today = to_calendar(now).to_zoned_datetime(config.birthday_zone.clone()).date();
    let due = (0..DAYS_MADE_UP).filter_map(|back| {
        let date = today.checked_sub(back.days()).ok()?;
        due_at(config, date).filter(|at| at.0 <= now.0).map(|at| (date, at))
    });
    due.collect()
}

/// The days of birth whose birthday is on a date: two where 29 February is celebrated.
fn birthdays_on(date: Date, leap_day: LeapDay) -> Vec<MonthDay> {
    let day = |month: i8, day: i8| MonthDay { month: month.unsigned_abs(), day: day.unsigned_abs() };
    let mut days = vec![day(date.month(), date.day())];
    let stand_in = match leap_day {
        LeapDay::February28 => (2, 28),
        LeapDay::March1 => (3, 1),
    };
    if !date.in_leap_year() && (date.month(), date.day()) == stand_in {
        days.push(day(2, 29));
    }
    days
}

/// Parses `{day_index}/{member}`: the index into the days of birth, and the last member who has a coupon.
fn parse_cursor(cursor: &str) -> Result<(usize, Option<BuyerId>), StepError> {
    if cursor.is_empty() {
        return Ok((0, None));
    }
    let wrong = || StepError::Fatal(format!("the cursor {cursor:?} is not one of a birthday job"));
    let (day_index, member) = cursor.split_once('/').ok_or_else(wrong)?;
    let member = Some(member).filter(|member| !member.is_empty()).map(BuyerId::from);
    Ok((day_index.parse().map_err(|_| wrong())?, member))
}

#[cfg(test)]
mod tests {
    use jiff::civil::{Time, date};
    use jiff::tz::TimeZone;

    use super::*;

    #[track_caller]
    fn check(leap_day: LeapDay, on: Date, expected: &[(u8, u8)]) {
        let days = birthdays_on(on, leap_day);
        let days: Vec<(u8, u8)> = days.into_iter().map(|day| (day.month, day.day)).collect();
        assert_eq!(days, expected, "{leap_day:?} {on}");
    }

    #[test]
    fn the_leap_day_has_a_birthday_every_year() {
        use LeapDay::{February28, March1};
        for leap_day in [February28, March1] {
            check(leap_day, date(2024, 2, 28), &[(2, 28)]);
            check(leap_day, date(2024, 2, 29), &[(2, 29)]);
            check(leap_day, date(2024, 3, 1), &[(3, 1)]);
            check(leap_day, date(2026, 12, 31), &[(12, 31)]);
        }
        check(February28, date(2026, 2, 28), &[(2, 28), (2, 29)]);
        check(February28, date(2026, 3, 1), &[(3, 1)]);
        check(March1, date(2026, 2, 28), &[(2, 28)]);
        check(March1, date(2026, 3, 1), &[(3, 1), (2, 29)]);
        // A century that is no leap year.
        check(February28, date(2100, 2, 28), &[(2, 28), (2, 29)]);
    }

    #[test]
    fn a_date_is_due_at_its_time_in_its_zone() {
        let config = CouponsConfig {
            birthday_time: Time::constant(9, 30, 0, 0),
            birthday_zone: TimeZone::get("Asia/Seoul").expect("a zone"),
            ..CouponsConfig::default()
        };
        let dates = |now: &str| -> Vec<String> {
            let now: jiff::Timestamp = now.parse().expect("a time");
            let due = dates_due(&config, Timestamp(now.as_millisecond().unsigned_abs()));
            due.into_iter().map(|(date, _)| date.to_string()).collect()
        };
        // Half past nine in Seoul is half past midnight in London.
        assert_eq!(dates("2026-03-02T00:29:59Z")[..2], ["2026-03-01", "2026-02-28"]);
        let due = dates("2026-03-02T00:30:00Z");
        assert_eq!(due[..3], ["2026-03-02", "2026-03-01", "2026-02-28"]);
        // No node ran for four weeks.
        assert_eq!(due.last().map(String::as_str), Some("2026-02-03"));
    }

    #[test]
    fn a_cursor_reads_back() {
        assert_eq!(parse_cursor(""), Ok((0, None)));
        assert_eq!(parse_cursor("1/"), Ok((1, None)));
        assert_eq!(parse_cursor("0/a/b"), Ok((0, Some("a/b".into()))));
        assert!(parse_cursor("x").is_err());
    }
}
