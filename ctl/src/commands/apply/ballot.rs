//! The ballots of a file.

use earlybird_proto::names::of_ballot;
use earlybird_proto::v1::{Ballot, CreateBallotRequest, GetBallotRequest, Performance, UpdateBallotRequest};
use tonic::Status;

use super::scope::find_scope;
use super::steps::{Review, Wanted, late_refusal, mask};
use crate::connect::Node;
use crate::failure::Failure;
use crate::sale_file::{SaleFile, Section};

pub(super) type WantedBallot<'f> = Wanted<'f, Ballot>;

pub(super) async fn compare_ballot<'f>(
    on: &Node,
    (file, section): (&SaleFile, &'f Section),
    performances: &[Wanted<'_, Performance>],
    review: &mut Review,
) -> Result<WantedBallot<'f>, Failure> {
    let name = of_ballot(&section.id);
    let request = GetBallotRequest { name: name.clone(), with_payments: false };
    let present = review.take_found(section, on.call(request).await)?;
    let (exists, before) = (present.is_some(), present.unwrap_or_default());
    let mut base = before.clone();
    if !exists {
        base.display_name =
            performances.first().map_or(&section.id, |first| &first.wanted.display_name).clone();
        base.performances = performances.iter().map(|performance| performance.name.clone()).collect();
        base.performances.sort_unstable();
    }
    let mut wanted = section.change(&base)?;
    if section.has_field("performances") {
        wanted.performances = find_scope(on, file, section, &wanted.performances, review).await?;
    }
    if !exists {
        check_performances(section, &wanted, performances, review);
    }
    let ballot = Wanted { section, name, exists, changes: section.compare(&before, &wanted)?, wanted };
    if review.can_validate {
        review.take_verdict(section, send_ballot(on, &ballot, true).await)?;
    }
    Ok(ballot)
}

/// A node cannot check performances that the file has yet to create or change.
fn check_performances(
    section: &Section,
    ballot: &Ballot,
    performances: &[Wanted<'_, Performance>],
    review: &mut Review,
) {
    for Wanted { name, wanted, .. } in performances
        .iter()
        .filter(|one| ballot.performances.contains(&one.name) && !ballot.allotment.is_empty())
    {
        let cause = match wanted.allotments.iter().find(|allotment| allotment.id == ballot.allotment) {
            None => format!("{name} has no allotment {:?}", ballot.allotment),
            Some(allotment) if allotment.release_time.is_some() => {
                "the allotment must have no release_time, because the ballot releases it".to_owned()
            }
            Some(_) => continue,
        };
        return section.add_fault(&mut review.faults, "allotment", cause);
    }
}

pub(super) async fn put_ballot(on: &Node, ballot: WantedBallot<'_>) -> Result<(), Failure> {
    send_ballot(on, &ballot, false).await.map_err(|status| late_refusal(ballot.section, status))
}

async fn send_ballot(on: &Node, wanted: &WantedBallot<'_>, validate_only: bool) -> Result<(), Status> {
    let (name, ballot) = (wanted.name.clone(), Some(wanted.wanted.clone()));
    if !wanted.exists {
        on.call(CreateBallotRequest { name, ballot, validate_only }).await?;
    } else if !wanted.changes.is_empty() {
        let update_mask = Some(mask(&wanted.changes));
        on.call(UpdateBallotRequest { name, ballot, update_mask, validate_only }).await?;
    }
    Ok(())
}
