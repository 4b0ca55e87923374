//! The `Ballots` service.

use earlybird_core::ballots::RecordCursor;
use earlybird_persistence::BuyerId;
use earlybird_proto::v1;

use super::ballot_fields::{BALLOT_FIELDS, check_ballot};
use super::contact_fields::check_buyer;
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::page::Listing;
use crate::api::wire::{names, validate};

const BALLOTS: Listing = Listing { name: "ballots", size_default: 100, size_max: 100 };
const APPLICATIONS: Listing = Listing { name: "applications", size_default: 100, size_max: 1_000 };
const RECORD: Listing = Listing { name: "ballot record", ..BALLOTS };

/// Checks a field with a ballot's name, and that the caller may see the ballot. Returns its id.
pub(super) fn see_ballot<'n>(
    caller: &Caller,
    field: &'static str,
    name: &'n str,
) -> Result<&'n str, Problem> {
    let id = name
        .strip_prefix("ballots/")
        .ok_or_else(|| Problem::invalid_field(field, "must have the form ballots/{ballot}"))?;
    names::chosen_id(field, id)?;
    caller.may_see(id)?;
    Ok(id)
}

fn id_of(ballot: &str) -> String {
    ballot.trim_start_matches("ballots/").to_owned()
}

/// The start of the ids that the caller may see.
pub(super) fn find_visible_prefix(caller: &Caller) -> String {
    caller.organiser().map(names::organiser_prefix).unwrap_or_default()
}

impl Api {
    /// Removes what only staff may see: the obstacle, and the dates that are drafts.
    async fn hide_from_buyers(&self, caller: &Caller, ballot: &mut v1::Ballot) -> Result<(), Problem> {
        if caller.require_admin().is_err() {
            ballot.status.get_or_insert_default().obstacle.clear();
        }
        if !caller.sees_drafts() {
            ballot.performances = self.node.ballots.list_published_dates(ballot).await?;
            let options = &mut ballot.status.get_or_insert_default().options;
            options.retain(|option| ballot.performances.contains(&option.performance));
        }
        Ok(())
    }

    /// As [`see_ballot`], but a ballot whose dates are all drafts exists only for staff.
    async fn see_published_ballot<'n>(
        &self,
        caller: &Caller,
        field: &'static str,
        name: &'n str,
    ) -> Result<&'n str, Problem> {
        let id = see_ballot(caller, field, name)?;
        if !caller.sees_drafts() {
            self.node.ballots.require_published(id, &[]).await?;
        }
        Ok(id)
    }

    pub(super) async fn create_ballot(
        &self,
        caller: &Caller,
        request: v1::CreateBallotRequest,
    ) -> Result<v1::Ballot, Problem> {
        let v1::CreateBallotRequest { name, ballot, validate_only } = request;
        let id = see_ballot(caller, "name", &name)?;
        let settings = check_ballot(id, ballot.unwrap_or_default())?;
        Ok(self.node.ballots.create(id, settings, validate_only).await?)
    }

    pub(super) async fn update_ballot(
        &self,
        caller: &Caller,
        request: v1::UpdateBallotRequest,
    ) -> Result<v1::Ballot, Problem> {
        let v1::UpdateBallotRequest { name, ballot, update_mask, validate_only } = request;
        let (id, sent) = (see_ballot(caller, "name", &name)?, ballot.unwrap_or_default());
        let paths = validate::update_mask(update_mask, &BALLOT_FIELDS)?;
        let change = |present: &v1::Ballot| {
            let mut changed = present.clone();
            changed.copy_fields(&sent, &paths);
            check_ballot(id, changed)
        };
        Ok(self.node.ballots.update(id, change, validate_only).await?)
    }

    pub(super) async fn cancel_ballot(
        &self,
        caller: &Caller,
        request: v1::CancelBallotRequest,
    ) -> Result<v1::Ballot, Problem> {
        Ok(self.node.ballots.cancel(see_ballot(caller, "name", &request.name)?).await?)
    }

    pub(super) async fn get_ballot(
        &self,
        caller: &Caller,
        request: v1::GetBallotRequest,
    ) -> Result<v1::Ballot, Problem> {
        let id = self.see_published_ballot(caller, "name", &request.name).await?;
        let mut ballot = self.node.ballots.get(id).await?;
        self.hide_from_buyers(caller, &mut ballot).await?;
        ballot.status.get_or_insert_default().shop_url = self.node.mail.write_ballot_url(id);
        if request.with_payments {
            caller.require_admin()?;
            self.count_paid_seats(caller, &mut ballot).await?;
        }
        Ok(ballot)
    }

    pub(super) async fn list_ballots(
        &self,
        caller: &Caller,
        request: v1::ListBallotsRequest,
    ) -> Result<v1::ListBallotsResponse, Problem> {
        let (size, first) = BALLOTS.check_page("", request.page_size, &request.page_token)?;
        let (prefix, first) = (find_visible_prefix(caller), first.unwrap_or_default());
        let mut ballots =
            self.node.ballots.list((&prefix, &first), request.unfinished_only, size + 1).await?;
        let next_page_token =
            ballots.get(size).map(|next| BALLOTS.page_token("", &id_of(&next.name))).unwrap_or_default();
        ballots.truncate(size);
        let mut shown = Vec::with_capacity(ballots.len());
        for mut ballot in ballots {
            self.hide_from_buyers(caller, &mut ballot).await?;
            if !ballot.performances.is_empty() {
                shown.push(ballot);
            }
        }
        Ok(v1::ListBallotsResponse { ballots: shown, next_page_token })
    }

    pub(super) async fn apply(
        &self,
        caller: &Caller,
        request: v1::ApplyRequest,
    ) -> Result<v1::Application, Problem> {
        let v1::ApplyRequest { ballot, buyer_id, seats, choices, grade } = request;
        caller.may_act_for(&buyer_id)?;
        let (buyer, ballots) = (validate::buyer(buyer_id)?, &self.node.ballots);
        let id = see_ballot(caller, "ballot", &ballot)?;
        if !caller.sees_drafts() {
            ballots.require_published(id, &choices).await?;
        }
        let grade = match ballots.asks_for_grade(id).await? {
            true => self.resolve_grade(caller, "", &buyer, grade, "", None).await?,
            false => None,
        };
        let buyer = self.find_applicant(id, BuyerId::from(&*buyer.0)).await?;
        Ok(ballots.apply(id, (buyer, grade), seats, &choices).await?)
    }

    pub(super) async fn withdraw_application(
        &self,
        caller: &Caller,
        request: v1::WithdrawApplicationRequest,
    ) -> Result<v1::Application, Problem> {
        caller.may_act_for(&request.buyer_id)?;
        let id = see_ballot(caller, "ballot", &request.ballot)?;
        let buyer = self.find_applicant(id, check_buyer(request.buyer_id)?).await?;
        Ok(self.node.ballots.withdraw(id, &buyer).await?)
    }

    pub(super) async fn get_application(
        &self,
        caller: &Caller,
        request: v1::GetApplicationRequest,
    ) -> Result<v1::Application, Problem> {
        caller.may_read_orders(&request.buyer_id)?;
        let id = see_ballot(caller, "ballot", &request.ballot)?;
        let buyer = self.find_applicant(id, check_buyer(request.buyer_id)?).await?;
        Ok(self.node.ballots.get_application(id, &buyer).await?)
    }

    pub(super) async fn list_applications(
        &self,
        caller: &Caller,
        request: v1::ListApplicationsRequest,
    ) -> Result<v1::ListApplicationsResponse, Problem> {
        match request.buyer_id.as_str() {
            "" => caller.require_admin()?,
            buyer => caller.may_read_orders(buyer)?,
        }
        let (v1::ListApplicationsRequest { ballot, buyer_id, page_size, page_token }, ballots) =
            (request, &self.node.ballots);
        if ballot.is_empty() == buyer_id.is_empty() {
            return Err(Problem::invalid_field("ballot", "exactly one of ballot and buyer_id is needed"));
        }
        let list = format!("{ballot} {buyer_id}");
        let (size, key) = APPLICATIONS.check_page(&list, page_size, &page_token)?;
        let (key, mut applications) = (key.unwrap_or_default(), Vec::new());
        let next_page_token = if ballot.is_empty() {
            applications.extend(
                ballots
                    .list_applications_of(
                        &check_buyer(buyer_id)?,
                        (&find_visible_prefix(caller), &key),
                        size + 1,
                    )
                    .await?,
            );
            applications
                .get(size)
                .map(|next| APPLICATIONS.page_token(&list, &id_of(&next.ballot)))
                .unwrap_or_default()
        } else {
            applications.extend(
                ballots
                    .list_applications(
                        see_ballot(caller, "ballot", &ballot)?,
                        key.parse().unwrap_or(0),
                        size + 1,
                    )
                    .await?,
            );
            APPLICATIONS.cut_page(&list, &mut applications, size, |last| last.receipt.to_string())
        };
        applications.truncate(size);
        Ok(v1::ListApplicationsResponse { applications, next_page_token })
    }

    pub(super) async fn get_ballot_record(
        &self,
        caller: &Caller,
        request: v1::GetBallotRecordRequest,
    ) -> Result<v1::GetBallotRecordResponse, Problem> {
        let v1::GetBallotRecordRequest { name, page_token } = request;
        let id = self.see_published_ballot(caller, "name", &name).await?;
        // The record names every date, and its digest would not match without one of them.
        if !caller.sees_drafts() && self.node.ballots.has_draft(id).await? {
            return Err(Problem::new(Reason::BallotNotFound, "the ballot's record is not public yet"));
        }
        let parse = |key: String| -> Option<RecordCursor> {
            key.split_once(' ').and_then(|(part, after)| part.parse().ok().zip(after.parse().ok()))
        };
        let cursor = RECORD.check_page(id, 0, &page_token)?.1.and_then(parse).unwrap_or_default();
        let (text, next) = self.node.ballots.read_record(id, cursor).await?;
        let next_page_token =
            next.map(|(part, after)| RECORD.page_token(id, &format!("{part} {after}"))).unwrap_or_default();
        Ok(v1::GetBallotRecordResponse { text, next_page_token })
    }

    /// An account has one application, also if it applied before a member import gave it another id.
    async fn find_applicant(&self, ballot: &str, buyer: BuyerId) -> Result<BuyerId, Problem> {
        let mut ids = self.node.contacts.find_account(&buyer).await?.ids;
        if ids.len() > 1 {
            // Two applications from before format 11 each stay with their id.
            ids.sort_by_key(|id| *id != buyer);
            for id in ids {
                if self
                    .node
                    .store
                    .applications_of(&id, ballot, 1)
                    .await?
                    .iter()
                    .any(|(other, _)| other == ballot)
                {
                    return Ok(id);
                }
            }
        }
        Ok(buyer)
    }

    async fn count_paid_seats(&self, caller: &Caller, ballot: &mut v1::Ballot) -> Result<(), Problem> {
        let options = &mut ballot.status.get_or_insert_default().options;
        for options in options
            .chunk_by_mut(|one, next| one.performance == next.performance)
            .filter(|options| !options[0].cancelled)
        {
            let request =
                v1::GetReportRequest { performance: options[0].performance.clone(), ..Default::default() };
            for line in self
                .build_report(caller, request)
                .await?
                .lines
                .iter()
                .filter(|line| line.allotment == ballot.allotment)
            {
                if let Some(option) = options.iter_mut().find(|option| option.category == line.category) {
                    option.paid_seats += line.seats_sold.saturating_sub(line.seats_returned) as u32;
                }
            }
        }
        Ok(())
    }
}
