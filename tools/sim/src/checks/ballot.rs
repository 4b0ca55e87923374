//! The checks of the ballot (I25): its record passes, has what the applicants were told, and agrees with the journals of its dates.

use std::collections::BTreeMap;

use anyhow::{Context, anyhow, ensure};
use earlybird_draw::verify::{VerifiedRecord, verify_record};
use earlybird_engine::{Entry, Event, decode_entry};
use earlybird_persistence::{Sequence, Store, UnixMillis};
use earlybird_proto::v1;

use super::audit::find_spare_violations;
use crate::clients::Crowd;
use crate::methods::{Request, message};
use crate::model::last_segment;
use crate::season::SEASON_PREFIX;
use crate::situations::Situation;
use crate::told::{Attempt, Call, Outcome};

pub(super) async fn find_unfinished(store: &dyn Store) -> anyhow::Result<Vec<String>> {
    let mut unfinished = store.ballots("", Some(UnixMillis(u64::MAX)), 10).await?;
    // The ballots of the season close after the run.
    unfinished.retain(|row| !row.id.starts_with(SEASON_PREFIX));
    Ok(unfinished.iter().map(|row| format!("progress: the ballot {} never finishes", row.id)).collect())
}

pub(super) async fn check_ballot(crowd: &Crowd, store: &dyn Store) -> Vec<String> {
    let Some(ballot) = crowd.told.lock().ballot.clone() else { return Vec::new() };
    let mut violations = Vec::from_iter(
        check_record(crowd, store, &ballot).await.err().map(|error| format!("I25: {error:#}")),
    );
    for name in &ballot.performances {
        violations.extend(find_spare_violations(crowd, name).await);
    }
    violations
}

async fn check_record(crowd: &Crowd, store: &dyn Store, ballot: &v1::Ballot) -> anyhow::Result<()> {
    let (auditor, mut text, mut token) = (crowd.hire("auditor", 0), String::new(), Some(String::new()));
    while let Some(page_token) = token {
        let page = auditor
            .probe(None, || {
                message!(GetBallotRecordRequest { name: ballot.name.clone(), page_token: page_token.clone() })
            })
            .await;
        let page = page.map_err(|error| anyhow!("the record cannot be read: {error}"))?;
        text += &page.text;
        token = Some(page.next_page_token).filter(|next| !next.is_empty());
    }
    let record = verify_record(&text).context("the record fails its check")?;
    let rows = store.applications(last_segment(&ballot.name), 0, 1_000).await?;
    let buyers: BTreeMap<u64, String> =
        rows.into_iter().filter_map(|row| Some((row.receipt, row.buyer?.to_string()))).collect();
    check_applications(&crowd.told.lock().calls, ballot, &record, &buyers)?;
    let (mut latest, mut second_wins) = (BTreeMap::new(), Vec::new());
    for (round, win) in record.rounds.iter().flat_map(|round| round.wins.iter().map(move |win| (round, win)))
    {
        if let Some(earlier) = latest.insert(win.receipt, win.option) {
            ensure!(round.cancelled.contains(&earlier), "receipt {} wins twice", win.receipt);
            second_wins.extend(buyers.get(&win.receipt).map(|buyer| (win.option, buyer.as_str())));
        }
    }
    for (option, name) in (0..).zip(&ballot.performances) {
        let records = store.journal(&last_segment(name).into(), Sequence::NONE, 100_000).await?;
        let entries =
            records.iter().map(|record| decode_entry(&record.body)).collect::<Result<Vec<_>, _>>()?;
        check_date(&entries, option, &record, &buyers).with_context(|| name.clone())?;
        let is_second = |event: &Event| matches!(event, Event::Held { buyer, .. } if second_wins.contains(&(option, &*buyer.0)));
        for entry in entries.iter().filter(|entry| entry.events.iter().any(is_second)) {
            crowd.around.world.count_entry(Situation::WinnerOfCancelledDateWins.describe(), entry);
        }
    }
    Ok(())
}

/// The list has each applicant's last acknowledged request, or one whose outcome is unknown.
fn check_applications(
    calls: &[Call],
    ballot: &v1::Ballot,
    record: &VerifiedRecord,
    buyers: &BTreeMap<u64, String>,
) -> anyhow::Result<()> {
    let mut possible: BTreeMap<&str, [Vec<_>; 2]> = BTreeMap::new();
    for call in calls {
        let find_option = |choice: &v1::BallotChoice| {
            ballot.performances.iter().position(|name| *name == choice.performance).map(|date| date as u16)
        };
        let wanted = match &*call.request {
            Request::Apply(sent) => {
                Some((sent.seats, sent.choices.iter().filter_map(find_option).collect::<Vec<_>>()))
            }
            Request::WithdrawApplication(_) => None,
            _ => continue,
        };
        let [acknowledged, unknown] =
            possible.entry(&call.client).or_insert_with(|| [vec![None], Vec::new()]);
        if let Some(told) = call.attempts.iter().find_map(Attempt::reply::<v1::Application>) {
            ensure!(
                buyers.get(&told.receipt) == Some(&call.client),
                "{} was told another receipt, {}",
                call.client,
                told.receipt
            );
            *acknowledged = vec![wanted.clone()];
        }
        if call.attempts.is_empty()
            || call.attempts.iter().any(|attempt| matches!(attempt.outcome, Outcome::Unknown(_)))
        {
            unknown.push(wanted);
        }
    }
    for (buyer, possible) in possible {
        let listed = record
            .applications
            .iter()
            .find(|listed| buyers.get(&listed.receipt).is_some_and(|own| own == buyer));
        let listed = listed.map(|listed| (listed.seats, listed.choices().to_vec()));
        ensure!(
            possible.concat().contains(&listed),
            "the list has {listed:?} for {buyer}, instead of one of {possible:?}"
        );
    }
    Ok(())
}

/// The date has seated its winners in their order, and each round had all seats that were not sold.
fn check_date(
    entries: &[Entry],
    option: u16,
    record: &VerifiedRecord,
    buyers: &BTreeMap<u64, String>,
) -> anyhow::Result<()> {
    let events = || entries.iter().flat_map(|entry| &entry.events);
    let is_sold = |id| events().any(|event| matches!(event, Event::PaymentBegun { hold, .. } if *hold == id));
    let mut holds = events().filter_map(|event| match event {
        Event::Held { hold, buyer, seats, .. } => Some((&*buyer.0, seats.len() as u32, is_sold(*hold))),
        _ => None,
    });
    let is_cancelled = events().any(|event| *event == Event::PerformanceCancelled);
    let mut unsold = record.rounds.first().context("it has no round")?.supply[usize::from(option)];
    for (number, round) in (1..).zip(&record.rounds) {
        let (supply, is_called_off) = (round.supply[usize::from(option)], round.cancelled.contains(&option));
        ensure!(
            if is_called_off { is_cancelled && supply == 0 } else { supply == unsold },
            "round {number} has {supply} of {unsold} unsold seats"
        );
        for win in round.wins.iter().filter(|win| win.option == option) {
            let Some((buyer, seats, is_sold)) = holds.next() else {
                ensure!(is_cancelled, "receipt {} has won, and is not seated", win.receipt);
                continue;
            };
            ensure!(
                buyers[&win.receipt] == buyer && seats == win.seats,
                "{buyer} gets {seats} seats at the turn of {win:?}"
            );
            unsold -= seats * u32::from(is_sold);
        }
    }
    ensure!(holds.next().is_none(), "it has more holds than winners");
    ensure!(
        is_cancelled || events().any(|event| matches!(event, Event::AllotmentReleased { .. })),
        "its allotment is not released"
    );
    Ok(())
}
