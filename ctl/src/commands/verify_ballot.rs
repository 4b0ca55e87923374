//! `verify-ballot`: repeats the draw of a ballot from its published record, without a node or a network.

use data_encoding::HEXLOWER;
use earlybird_draw::beacon::Chain;
use earlybird_draw::verify::{VerifiedRecord, verify_record};
use earlybird_text::encoding::decode_text;
use serde::Serialize;

use super::verify_draw::choose_key;
use crate::cli::BallotCheck;
use crate::failure::Failure;
use crate::output::{Output, Shown};
use crate::sale_file::read_bytes;

/// Enough for ten million applications.
const FILE_BYTES_MAX: u64 = 512 << 20;

#[derive(Serialize)]
struct VerifiedBallot {
    ballot: String,
    applications: usize,
    list_digest: String,
    /// None for a local draw.
    beacon_round: Option<u64>,
    beacon_round_time: Option<String>,
    winners_by_round: Vec<usize>,
    application: Option<VerifiedApplication>,
}

#[derive(Serialize)]
struct VerifiedApplication {
    receipt: u64,
    seats: u32,
    choices: Vec<String>,
    /// None before the draw.
    place: Option<usize>,
    wins: Vec<VerifiedWin>,
}

#[derive(Serialize)]
struct VerifiedWin {
    round: usize,
    choice: String,
}

pub(super) fn verify_ballot(output: Output, check: &BallotCheck) -> Result<(), Failure> {
    let key = choose_key(check.public_key.as_deref())?;
    let in_file = |fault: String| format!("{}: {fault}", check.file.display());
    let bytes = read_bytes(&check.file, FILE_BYTES_MAX).map_err(Failure::Usage)?;
    output.print(&verify(&bytes, &key, check.receipt).map_err(in_file).map_err(Failure::Failed)?)
}

fn verify(bytes: &[u8], key: &[u8], receipt: Option<u64>) -> Result<VerifiedBallot, String> {
    let text = decode_text(bytes).map_err(|error| error.to_string())?;
    let record = verify_record(&text).map_err(|fault| fault.to_string())?;
    if let Some(beacon) = &record.beacon {
        if beacon.public_key != key {
            return Err(
                "the draw uses another beacon; if you trust that one, give its key with --public-key"
                    .to_owned(),
            );
        }
        if Chain::find_known(key).is_some_and(|chain| chain.time_of(beacon.round) != beacon.time_s) {
            return Err(format!("the beacon does not publish round {} at the stated time", beacon.round));
        }
    }
    let write_time =
        |time_s: u64| Some(jiff::Timestamp::from_second(time_s.try_into().ok()?).ok()?.to_string());
    Ok(VerifiedBallot {
        application: receipt.map(|receipt| find_application(&record, receipt)).transpose()?,
        applications: record.applications.len(),
        list_digest: HEXLOWER.encode(&record.list_digest),
        beacon_round: record.beacon.as_ref().map(|beacon| beacon.round),
        beacon_round_time: record.beacon.as_ref().and_then(|beacon| write_time(beacon.time_s)),
        winners_by_round: record.rounds.iter().map(|round| round.wins.len()).collect(),
        ballot: record.ballot,
    })
}

fn find_application(record: &VerifiedRecord, receipt: u64) -> Result<VerifiedApplication, String> {
    let application = record.applications.iter().find(|application| application.receipt == receipt);
    let application = application
        .ok_or_else(|| format!("the record is consistent, but its list has no receipt {receipt}"))?;
    let name_option = |option: u16| record.options[usize::from(option)].clone();
    let wins = (1..).zip(&record.rounds).filter_map(|(round, played)| {
        Some(VerifiedWin {
            round,
            choice: name_option(played.wins.iter().find(|win| win.receipt == receipt)?.option),
        })
    });
    Ok(VerifiedApplication {
        receipt,
        seats: application.seats,
        choices: application.choices().iter().copied().map(name_option).collect(),
        place: record.drawing.as_ref().and_then(|drawing| drawing.place_of(receipt)),
        wins: wins.collect(),
    })
}

impl Shown for VerifiedBallot {
    fn text(&self) -> String {
        let Self { ballot, applications, list_digest, winners_by_round, .. } = self;
        let verdict = match winners_by_round.len() {
            0 => format!("The list of {ballot} fits its digest. The file has no draw yet."),
            _ => format!("The winners of {ballot} follow from its list and its randomness."),
        };
        let mut lines = vec![
            verdict,
            format!("Applications: {applications}"),
            format!("Digest of the list: {list_digest}"),
        ];
        lines.extend(
            (1..)
                .zip(winners_by_round)
                .map(|(round, winners)| format!("Winners in round {round}: {winners}")),
        );
        lines.push(match self.beacon_round.zip(self.beacon_round_time.as_ref()) {
            Some((round, time)) => format!("The randomness is round {round} of the beacon, at {time}. A list saved before then must have the same digest."),
            None => "The draw is local: the seller's server chooses the randomness, so nothing proves that it is fair.".to_owned(),
        });
        if let Some(VerifiedApplication { receipt, seats, choices, place, wins }) = &self.application {
            lines.push(format!("Receipt {receipt} asks for {seats} of: {}.", choices.join("; ")));
            lines.extend(place.map(|place| format!("Its place in the draw is {place}.")));
            lines.extend(wins.iter().map(|win| format!("It won {} in round {}.", win.choice, win.round)));
            lines.extend(
                (place.is_some() && wins.is_empty())
                    .then(|| "None of its choices had enough seats at its turn.".to_owned()),
            );
        }
        lines.join("\n")
    }
}
