//! Ballots and their figures.

use earlybird_proto::v1::{Ballot, BallotOption};
use serde::Serialize;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::names::id_of;
use crate::output::{JsonFields, Listing, MessageRow, Row, Shown};

#[derive(Serialize)]
pub(crate) struct BallotRow {
    name: String,
    display_name: String,
    state: &'static str,
    close_time: String,
    next_time: String,
    rounds_decided: usize,
    rounds: u32,
}

#[derive(Serialize)]
pub(crate) struct BallotFigures {
    #[serde(flatten)]
    ballot: BallotRow,
    applications: u64,
    winners_by_round: Vec<u32>,
    groups: u32,
    groups_together: u32,
    list_digest: String,
    obstacle: String,
    options: Listing<BallotOptionRow>,
}

type BallotOptionRow = MessageRow<BallotOption>;

impl JsonFields for BallotOption {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("performance", json!(self.performance)),
            ("category", json!(self.category)),
            ("cancelled", json!(self.cancelled)),
            ("seats", json!(self.seats)),
            ("first_choice_seats", json!(self.first_choice_seats)),
            ("requested_seats", json!(self.requested_seats)),
            ("won_seats", json!(self.won_seats)),
            ("paid_seats", json!(self.paid_seats)),
            ("leftover_seats", json!(self.leftover_seats)),
        ]
    }
}

impl From<Ballot> for BallotRow {
    fn from(Ballot { name, display_name, close_time, rounds, status, .. }: Ballot) -> Self {
        let status = status.unwrap_or_default();
        let (close_time, next_time) = (write_utc(close_time), write_utc(status.next_time));
        Self {
            name,
            display_name,
            state: status.state().as_str_name(),
            close_time,
            next_time,
            rounds_decided: status.rounds.len(),
            rounds,
        }
    }
}

impl Row for BallotRow {
    const HEADER: &'static [&'static str] = &["ballot", "name", "state", "closes", "next step", "rounds"];

    fn cells(&self) -> Vec<String> {
        let rounds = format!("{} of {}", self.rounds_decided, self.rounds);
        vec![
            id_of(&self.name),
            self.display_name.clone(),
            self.state.to_lowercase(),
            self.close_time.clone(),
            self.next_time.clone(),
            rounds,
        ]
    }
}

impl From<Ballot> for BallotFigures {
    fn from(ballot: Ballot) -> Self {
        let status = ballot.status.clone().unwrap_or_default();
        Self {
            ballot: ballot.into(),
            applications: status.applications,
            winners_by_round: status.rounds.iter().map(|round| round.winners).collect(),
            groups: status.groups,
            groups_together: status.groups_together,
            list_digest: status.list_digest,
            obstacle: status.obstacle,
            options: Listing::of(status.options, "the allotment has no seats"),
        }
    }
}

impl Row for BallotOptionRow {
    const HEADER: &'static [&'static str] =
        &["date", "category", " seats", " first choice", " any choice", " won", " paid", " left"];

    fn cells(&self) -> Vec<String> {
        let date = id_of(&self.performance) + if self.cancelled { " (cancelled)" } else { "" };
        let counts = [
            self.seats.into(),
            self.first_choice_seats,
            self.requested_seats,
            self.won_seats.into(),
            self.paid_seats.into(),
            self.leftover_seats.into(),
        ];
        [date, self.category.clone()].into_iter().chain(counts.map(|count| count.to_string())).collect()
    }
}

impl Shown for BallotFigures {
    fn text(&self) -> String {
        let BallotRow { display_name, state, next_time, .. } = &self.ballot;
        let mut lines = vec![
            format!("{display_name}: {}", state.to_lowercase()),
            format!("Applications: {}", self.applications),
        ];
        lines.extend(
            (1..)
                .zip(&self.winners_by_round)
                .map(|(round, winners)| format!("Winners in round {round}: {winners}")),
        );
        lines.extend(
            (self.groups > 0)
                .then(|| format!("Groups that sit together: {} of {}", self.groups_together, self.groups)),
        );
        for (label, value) in
            [("Next step", next_time), ("Delayed", &self.obstacle), ("Digest of the list", &self.list_digest)]
        {
            lines.extend((!value.is_empty()).then(|| format!("{label}: {value}")));
        }
        format!("{}\n\n{}", lines.join("\n"), self.options.text())
    }
}
