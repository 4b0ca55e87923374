//! Ballots, their applications and their wins.

use std::collections::BTreeMap;

use async_trait::async_trait;

use super::MemoryStore;
use super::pages::take_page;
use crate::ballots::{ApplicationRow, BallotRow, BallotStore, WinPlace, WinRow};
use crate::base::error::StoreError;
use crate::base::ids::{BuyerId, UnixMillis};

#[derive(Clone, Default)]
pub(super) struct BallotTables {
    ballots: BTreeMap<String, BallotRow>,
    /// By ballot and receipt.
    applications: BTreeMap<(String, u64), ApplicationRow>,
    wins: BTreeMap<WinPlace, WinRow>,
}

impl BallotTables {
    pub(super) fn unlink_buyer(&mut self, buyer: &BuyerId) {
        for ((ballot, _), row) in &mut self.applications {
            let is_over =
                row.seats == 0 || self.ballots.get(ballot).is_some_and(|ballot| ballot.due_at.is_none());
            row.buyer.take_if(|own| own == buyer && is_over);
        }
    }

    fn join_wins(&self) -> impl Iterator<Item = WinRow> {
        self.wins.values().filter_map(|win| {
            let application = self.applications.get(&(win.place.0.clone(), win.receipt))?;
            Some(WinRow { buyer: application.buyer.clone(), seats: application.seats, ..win.clone() })
        })
    }

    fn put_application(&mut self, ballot: &str, row: &ApplicationRow) -> Option<(BuyerId, u64)> {
        let earlier =
            self.applications.iter().find(|((id, _), other)| id == ballot && other.buyer == row.buyer);
        let receipt = earlier.map_or(row.receipt, |(_, other)| other.receipt);
        self.applications.insert((ballot.to_owned(), receipt), ApplicationRow { receipt, ..row.clone() });
        Some((row.buyer.clone()?, receipt))
    }
}

#[async_trait]
impl BallotStore for MemoryStore {
    async fn put_ballot(&self, ballot: &BallotRow) -> Result<bool, StoreError> {
        self.change("put_ballot", |tables| {
            let is_next =
                tables.ballots.ballots.get(&ballot.id).map_or(0, |row| row.version) + 1 == ballot.version;
            if is_next {
                tables.ballots.ballots.insert(ballot.id.clone(), ballot.clone());
            }
            is_next
        })
        .await
    }

    async fn ballots(
        &self,
        first: &str,
        due_by: Option<UnixMillis>,
        limit: usize,
    ) -> Result<Vec<BallotRow>, StoreError> {
        self.read("ballots", |tables, _| {
            let is_due = |row: &&BallotRow| due_by.is_none_or(|by| row.due_at.is_some_and(|at| at <= by));
            Ok(take_page(
                tables.ballots.ballots.values().filter(|row| *row.id >= *first).filter(is_due).cloned(),
                limit,
            ))
        })
        .await
    }

    async fn put_applications(
        &self,
        ballot: &str,
        applications: &[ApplicationRow],
    ) -> Result<Vec<(BuyerId, u64)>, StoreError> {
        self.change("put_applications", |tables| {
            let is_open = tables.ballots.ballots.get(ballot).is_some_and(|row| row.is_open);
            applications
                .iter()
                .filter(|_| is_open)
                .filter_map(|row| tables.ballots.put_application(ballot, row))
                .collect()
        })
        .await
    }

    async fn applications(
        &self,
        ballot: &str,
        after: u64,
        limit: usize,
    ) -> Result<Vec<ApplicationRow>, StoreError> {
        self.read("applications", |tables, _| {
            let later = tables
                .ballots
                .applications
                .iter()
                .filter(|((id, receipt), _)| id == ballot && *receipt > after);
            Ok(take_page(later.map(|(_, row)| row.clone()), limit))
        })
        .await
    }

    async fn applications_of(
        &self,
        buyer: &BuyerId,
        first: &str,
        limit: usize,
    ) -> Result<Vec<(String, ApplicationRow)>, StoreError> {
        self.read("applications_of", |tables, _| {
            let own = tables
                .ballots
                .applications
                .iter()
                .filter(|((id, _), row)| **id >= *first && row.buyer.as_ref() == Some(buyer));
            Ok(take_page(own.map(|((id, _), row)| (id.clone(), row.clone())), limit))
        })
        .await
    }

    async fn put_wins(&self, wins: &[WinRow]) -> Result<(), StoreError> {
        self.change("put_wins", |tables| {
            for win in wins {
                tables.ballots.wins.entry(win.place.clone()).or_insert_with(|| win.clone());
            }
        })
        .await
    }

    async fn wins(
        &self,
        performance: Option<&str>,
        after: &WinPlace,
        limit: usize,
    ) -> Result<Vec<WinRow>, StoreError> {
        self.read("wins", |tables, _| {
            let is_wanted =
                |win: &WinRow| win.place > *after && performance.is_none_or(|id| id == win.performance);
            Ok(take_page(tables.ballots.join_wins().filter(is_wanted), limit))
        })
        .await
    }

    async fn wins_of(&self, ballot: &str, first: u64, last: u64) -> Result<Vec<WinRow>, StoreError> {
        self.read("wins_of", |tables, _| {
            let is_wanted = |win: &WinRow| win.place.0 == ballot && (first..=last).contains(&win.receipt);
            let mut wins: Vec<_> = tables.ballots.join_wins().filter(is_wanted).collect();
            wins.sort_by_key(|win| win.receipt);
            Ok(wins)
        })
        .await
    }
}
