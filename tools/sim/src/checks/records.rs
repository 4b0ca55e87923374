//! All that the checks judge: the clients' calls, the store's content, and the records of the provider and the receiver.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context as _;
use earlybird_persistence::{CommitPlace, CommittedRow, JobRow, PersonChange, Sequence, Store};
use earlybird_proto::names;
use provider_sim::Line;

use super::journal::SaleJournal;
use crate::clients::Crowd;
use crate::letter::SentLetter;
use crate::methods::Request;
use crate::model::{Outside, SaleModel, last_segment};
use crate::receiver::Arrival;
use crate::sale::Sale;
use crate::told::{Attempt, Call, Told};

pub(super) struct Records<'s> {
    pub outside: Outside<'s>,
    pub told: Told,
    pub journals: Vec<SaleJournal>,
    /// Each commit to a journal in their order: the index of the journal, and its last entry then.
    pub commits: Vec<(usize, usize)>,
    /// The changes of members and coupons, with their numbers.
    pub people: Vec<(u64, PersonChange)>,
    pub jobs: Vec<JobRow>,
    /// The buyers in the room's log, in the order of their arrival. An erased one is empty.
    pub entrants: Vec<String>,
    pub ledger: Vec<Line>,
    pub letters: Vec<SentLetter>,
    /// The payments with a failing refund or a closed account that the store lists as differences.
    pub differing_keys: BTreeSet<String>,
    pub arrivals: Vec<Arrival>,
    /// The store's clock.
    pub now: u64,
}

impl<'s> Records<'s> {
    pub(super) fn new(sale: &'s Sale) -> Self {
        Self {
            outside: Outside {
                sale,
                coupons: BTreeMap::new(),
                told_campaigns: BTreeMap::new(),
                erased: Default::default(),
            },
            told: Told::default(),
            journals: (0..sale.performances.len()).map(|index| SaleJournal::new(sale, index)).collect(),
            commits: Vec::new(),
            people: Vec::new(),
            jobs: Vec::new(),
            entrants: Vec::new(),
            ledger: Vec::new(),
            letters: Vec::new(),
            differing_keys: BTreeSet::new(),
            arrivals: Vec::new(),
            now: 0,
        }
    }

    pub(super) fn sale(&self) -> &'s Sale {
        self.outside.sale
    }

    pub(super) fn attempts(&self) -> impl Iterator<Item = (&Call, &Attempt)> {
        self.told.calls.iter().flat_map(|call| call.attempts.iter().map(move |attempt| (call, attempt)))
    }

    /// The state of every performance after each commit.
    pub(super) fn walk_commits(&self) -> impl Iterator<Item = Vec<&SaleModel>> {
        let mut states: Vec<&SaleModel> = self.journals.iter().map(|journal| journal.state(0)).collect();
        self.commits.iter().map(move |&(index, last)| {
            states[index] = self.journals[index].state(last);
            states.clone()
        })
    }

    /// The store answers at once, so all of this is of one moment.
    pub(super) async fn catch_up(&mut self, crowd: &Crowd, store: &dyn Store) -> anyhow::Result<()> {
        self.told = crowd.told.lock().clone();
        self.now = crowd.around.world.store_unix_ms().cast_unsigned();
        self.ledger = crowd.around.provider.list_payments();
        self.letters = crowd.around.mail_server.letters.lock().clone();
        self.differing_keys.clear();
        let is_closed = |line: &Line| line.status == "Canceled" && line.captured_amount == 0;
        for line in
            self.ledger.iter().filter(|line| line.payment_key.contains("refund-fails") || is_closed(line))
        {
            self.differing_keys
                .extend(store.difference(&line.payment_key).await?.map(|_| line.payment_key.clone()));
        }
        self.arrivals = crowd.around.receiver.arrivals();
        self.jobs = store.list_jobs(None, 1_000).await?;
        self.outside.erased = self.told.calls.iter().filter_map(find_erased_buyer).cloned().collect();
        let issues = self
            .told
            .calls
            .iter()
            .filter(|call| matches!(*call.request, Request::ClaimCoupon(_) | Request::IssueCoupon(_)));
        let issued = issues
            .flat_map(|call| &call.attempts)
            .filter_map(|attempt| attempt.reply::<earlybird_proto::v1::Coupon>());
        self.outside.told_campaigns = issued.map(|coupon| (coupon.name, coupon.campaign)).collect();
        self.entrants = read_entrants(store, self.sale()).await?;
        self.read_commits(store).await.context("I12: the stored data cannot be read")?;
        for (index, journal) in self.journals.iter_mut().enumerate() {
            journal.catch_up(store, index, &self.outside, &self.told).await?;
        }
        Ok(())
    }

    async fn read_commits(&mut self, store: &dyn Store) -> anyhow::Result<()> {
        let (mut rows, mut after): (Vec<CommittedRow>, _) = (Vec::new(), CommitPlace::before(0));
        loop {
            let page = store.committed_rows(&after, u64::MAX).await?;
            let Some(last) = page.last() else { break };
            after = last.place.clone();
            rows.extend(page);
        }
        let locate = |row: &CommittedRow| {
            let index = self
                .sale()
                .performances
                .iter()
                .position(|terms| last_segment(&terms.name) == row.place.performance.as_str())?;
            Some((index, row.entries.as_ref().ok()?.last()?.sequence.0 as usize))
        };
        self.commits = rows.iter().filter_map(locate).collect();
        self.people = rows.into_iter().filter_map(|row| Some((row.place.first.0, row.person?))).collect();
        for id in self.people.iter().filter_map(|(_, change)| change.coupon) {
            self.outside.coupons.extend(store.coupon(id).await?.map(|row| (names::of_coupon(id), row)));
        }
        Ok(())
    }
}

pub(super) fn find_erased_buyer(call: &Call) -> Option<&String> {
    if let Request::StartJob(sent) = &*call.request { sent.arguments.get("buyer") } else { None }
}

async fn read_entrants(store: &dyn Store, sale: &Sale) -> anyhow::Result<Vec<String>> {
    let Some(room) = &sale.room else { return Ok(Vec::new()) };
    let room = store
        .waiting_room(&last_segment(&room.name).into())
        .await?
        .context("I21: the waiting room is gone")?;
    let (mut entrants, mut after) = (Vec::new(), Sequence::NONE);
    loop {
        let page = store.room_batches(room.log, after).await?;
        let Some(last) = page.last() else { return Ok(entrants) };
        after = last.sequence;
        let buyers = page.iter().flat_map(|batch| &batch.buyers);
        entrants.extend(buyers.map(|buyer| buyer.as_ref().map(ToString::to_string).unwrap_or_default()));
    }
}
