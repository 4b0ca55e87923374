//! The steps that `sell`, `comp` and `exchange` share: finding the seats, and explaining a refusal.

use std::collections::HashSet;

use earlybird_proto::Reason;
use earlybird_proto::v1::{Performance, SalesChannel};
use tonic::Status;
use tonic_types::StatusExt as _;
use uuid::Uuid;

use super::catalog::read_performance;
use super::retry::is_outcome_unknown;
use super::seats::{name_seats, read_seats};
use crate::cli::CounterSeats;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::rows::write_utc;
use crate::seat_names::{SeatGroup, SeatNames, SeatSelection, write_label};

/// A performance with the seats of its venue.
pub(super) struct Counter {
    pub(super) performance: Performance,
    pub(super) seats: SeatNames,
}

impl Counter {
    pub(super) async fn open(on: &Node, performance: &str) -> Result<Self, Failure> {
        let performance = read_performance(on, performance).await?;
        let seats = SeatNames::new(read_seats(on, performance.venue.clone()).await?);
        Ok(Self { performance, seats })
    }

    /// A line that warns of a date which has begun; empty for any other.
    pub(super) fn describe_past_start(&self) -> String {
        match self.performance.start_time {
            Some(start) if start.seconds < jiff::Timestamp::now().as_second() => {
                format!("This date has begun or is over: its start was {}.\n", write_utc(Some(start)))
            }
            _ => String::new(),
        }
    }

    /// The seats in the order of their labels.
    pub(super) fn find_seats(&self, labels: &[String]) -> Result<Vec<u32>, Failure> {
        let (mut seats, mut seen) = (Vec::new(), HashSet::new());
        for label in labels {
            seats.extend(self.seats.find_labelled(label).map_err(Failure::failed)?);
        }
        match seats
            .iter()
            .find(|seat| !seen.insert(**seat))
            .and_then(|seat| self.seats.all().get(*seat as usize))
        {
            Some(twice) => Err(Failure::usage(format!("{} is named twice", write_label(twice)))),
            None => Ok(seats),
        }
    }

    /// Names the seats of a refusal, and hints at the allotment, zone or category that was meant.
    pub(super) fn explain(&self, status: Status, choice: &CounterSeats) -> Failure {
        let Some(info) = status.get_details_error_info() else { return status.into() };
        let allotments = &self.performance.allotments;
        let hint = match Reason::from_str_name(&info.reason) {
            Some(Reason::SeatBlocked) => {
                let refused: Vec<u32> = info
                    .metadata
                    .get("seats")
                    .iter()
                    .flat_map(|seats| seats.split(','))
                    .flat_map(str::parse)
                    .collect();
                let owner = allotments
                    .iter()
                    .find(|allotment| allotment.seats.iter().any(|seat| refused.contains(seat)));
                let owner = owner.filter(|owner| choice.allotment.as_ref() != Some(&owner.id));
                owner.map(|owner| format!("a seat of an allotment needs --allotment {}", owner.id))
            }
            Some(Reason::AllotmentNotFound) if !allotments.is_empty() => {
                let ids: Vec<&str> = allotments.iter().map(|allotment| allotment.id.as_str()).collect();
                Some(format!("the allotments are {}", ids.join(", ")))
            }
            Some(Reason::InvalidField) => {
                let (zone, category) = (choice.zone.clone(), choice.category.clone());
                self.seats
                    .select(&SeatSelection::Group(SeatGroup { zone, category, ..SeatGroup::default() }))
                    .err()
            }
            _ => None,
        };
        let failure = name_seats(status, self.seats.all());
        match hint {
            Some(hint) => Failure::failed(format!("{failure}; {hint}")),
            None => failure,
        }
    }

    /// Tells how to find an order that may have been made, so that the customer does not get two.
    pub(super) fn warn_if_unknown(&self, status: &Status, buyer: &str) {
        if is_outcome_unknown(status) {
            let command = format!("earlybirdctl orders {} --buyer {buyer:?}", short(&self.performance.name));
            eprintln!("The order may have been made. Check with `{command}` before you repeat the command.");
        }
    }
}

/// Each customer without an id gets a new one, so that orders of strangers are not mixed.
pub(super) fn choose_buyer(choice: &CounterSeats) -> String {
    choice.buyer.clone().unwrap_or_else(|| format!("counter-{}", &Uuid::new_v4().simple().to_string()[..12]))
}

/// The channel, and the words for it after "paid".
pub(super) fn choose_channel(is_cash: bool) -> (SalesChannel, &'static str) {
    if is_cash { (SalesChannel::BoxOfficeCash, "in cash") } else { (SalesChannel::BoxOfficeCard, "by card") }
}
