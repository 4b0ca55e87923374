//! `buyer-erasure`: the job that erases a buyer. In each performance an alias takes the place of their name.
//!
//! ```text
//!  journals ──pages──► rows that name the buyer ──► the owner of their performance:
//!                suspend it ─► rows since then ─► store: names, snapshots, orders ─► state in memory ─► go on
//! ```
//!
//! Callers wait meanwhile, and notice nothing else. Whoever replays the journal meanwhile would know the buyer by two names, so the store counts
//! erasures, and those who compare the count begin again.
//!
//! Waiting rooms come first, so that none admits the buyer to a performance whose journal has been searched already.
//!
//! From form 5 on, the store knows where names are. In older entries the engine has to look for them, and writes them anew.

use std::collections::BTreeSet;
use std::num::ParseIntError;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use earlybird_engine::{Action, CodecError, OrderView, RefundState, rename_buyer};
use earlybird_persistence::{
    BuyerErasureStore, BuyerId, Erasure, JobProgress, JobRow, PAGE_ROWS_MAX, PerformanceId, RoomLogCursor,
    RoomLogId, Sequence, StoreError, new_alias,
};
use earlybird_proto::names;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_text::contacts::email_key;

use super::contact_retention::ContactRetention;
use super::directory::{ActivateError, Directory};
use super::entrant_erasure::{EntrantMemory, erase_in_rooms};
use super::reply::{Failure, Unavailable};
use super::shard::Shard;
use crate::contacts::GuestPerson;
use crate::jobs::{Arguments, JobKind, Step, StepError, expect_arguments};
use crate::members::stored_buyer_id;
use crate::runtime::time::to_store;

/// The job's argument: the buyer's id.
const BUYER: &str = "buyer";
/// The job's optional argument: the address of one of a guest's people, or of the recipient of a gift.
const EMAIL: &str = "email";
/// Once the name is to be erased in so many performances, no others are looked for until their owners have done that.
const NAMED_IN_MAX: usize = 1_000;
/// How long the last entries may take to be durable, as for a handoff.
const SETTLE_MAX: Duration = Duration::from_secs(1);
/// How long callers wait for the store. Then they are told that it is slow.
const CALLERS_WAIT_MAX: Duration = Duration::from_secs(2);
/// Pause between attempts to find out whether a name was erased.
const UNKNOWN_PAUSE: Duration = Duration::from_millis(50);
const OPEN_ORDER: &str = "a ticket or an open payment or refund there, so nothing was erased";

pub(crate) struct BuyerErasureJob {
    /// Weak, since the node's jobs must not keep its directory alive.
    pub directory: Weak<Directory>,
    pub store: Arc<dyn BuyerErasureStore>,
    /// The waiting rooms of all nodes.
    pub rooms: Arc<dyn EntrantMemory>,
    pub retention: Arc<ContactRetention>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ErasureOutcome {
    Erased,
    /// An entry of an old form only looked as if it named the buyer.
    NotNamed,
    /// The buyer has a ticket, a hold, or money to get back.
    StillNeeded,
}

/// What is known after a step.
struct ErasureCursor {
    /// The last row that was looked at.
    performance: PerformanceId,
    first: Sequence,
    /// Where the name was found, and is to be erased.
    named_in: BTreeSet<PerformanceId>,
    /// Where the buyer still needs it.
    needed_in: BTreeSet<PerformanceId>,
    /// The position in the logs of waiting rooms; `None` once the rooms are done.
    rooms: Option<RoomLogCursor>,
}

impl ErasureCursor {
    fn parse(text: &str) -> Result<Self, StepError> {
        let damaged =
            |_: ParseIntError| StepError::Fatal(format!("the cursor {text:?} is not one of this job"));
        let mut parts = text.split('/');
        let (first, performance) = parts.next().and_then(|last| last.split_once(' ')).unwrap_or(("0", ""));
        let first = Sequence(first.parse().map_err(damaged)?);
        let mut next_names = || -> BTreeSet<PerformanceId> {
            parts.next().unwrap_or_default().split_whitespace().map(PerformanceId::from).collect()
        };
        let (named_in, needed_in) = (next_names(), next_names());
        let rooms = match parts.next().map(|rooms| rooms.split_once(' ')) {
            None => Some(RoomLogCursor::default()),
            Some(None) => None,
            Some(Some((log, sequence))) => Some(RoomLogCursor {
                log: RoomLogId(log.parse().map_err(damaged)?),
                sequence: Sequence(sequence.parse().map_err(damaged)?),
            }),
        };
        Ok(Self { performance: performance.into(), first, named_in, needed_in, rooms })
    }

    fn encode(&self) -> Box<str> {
        let [named_in, needed_in] =
            [&self.named_in, &self.needed_in].map(|performances| join_names(performances, " "));
        let rooms = self.rooms.map(|rooms| format!("{} {}", rooms.log, rooms.sequence)).unwrap_or_default();
        format!("{} {}/{named_in}/{needed_in}/{rooms}", self.first, self.performance).into()
    }
}

fn join_names(performances: &BTreeSet<PerformanceId>, separator: &str) -> String {
    performances.iter().map(PerformanceId::as_str).collect::<Vec<_>>().join(separator)
}

#[async_trait]
impl JobKind for BuyerErasureJob {
    fn name(&self) -> &'static str {
        "buyer-erasure"
    }

    fn check(&self, arguments: &Arguments) -> Result<(), String> {
        expect_arguments(arguments, if arguments.contains_key(EMAIL) { &[BUYER, EMAIL] } else { &[BUYER] })
    }

    async fn do_step(&self, job: &JobRow, arguments: &Arguments) -> Result<Step, StepError> {
        // The last step forgets the argument, too. This one comes after it if a node died in between.
        let Some(buyer) = arguments.get(BUYER).map(|buyer| BuyerId::from(&*stored_buyer_id(buyer))) else {
            return Ok(Step::Done(job.progress.clone()));
        };
        // An erasure cannot be undone, so the obstacles that the store shows stop it before it begins.
        if job.progress.cursor.is_empty() {
            if let Some(email) = arguments.get(EMAIL)
                && self.erase_recipient(job, &buyer, email.trim()).await?
            {
                return Ok(Step::Done(job.progress.clone()));
            }
            if let Some(person) = self.choose_person(job, &buyer, arguments.get(EMAIL)).await? {
                self.erase_person_of_guest(job, person).await?;
                return Ok(Step::Done(job.progress.clone()));
            }
            self.require_unneeded(&buyer, BTreeSet::new(), OPEN_ORDER).await?;
        }
        let mut cursor = ErasureCursor::parse(&job.progress.cursor)?;
        let progress =
            |cursor: &ErasureCursor, done| JobProgress { cursor: cursor.encode(), done, total: None };

        if let Some(after) = cursor.rooms {
            cursor.rooms = erase_in_rooms(&*self.store, &*self.rooms, &buyer, after).await?;
            if cursor.rooms.is_some() {
                return Ok(Step::More(progress(&cursor, job.progress.done)));
            }
        }

        // 1. Erase the name in a performance of this node where it was found.
        if let Some(performance) = self.find_own(&cursor.named_in)? {
            let outcome = self.erase_in(&performance, &buyer).await?;
            cursor.named_in.remove(&performance);
            if outcome == ErasureOutcome::StillNeeded {
                cursor.needed_in.insert(performance);
            }
            let erased = u64::from(outcome == ErasureOutcome::Erased);
            return Ok(Step::More(progress(&cursor, job.progress.done + erased)));
        }

        // 2. Find more of them. Those of other nodes wait meanwhile.
        if cursor.named_in.len() < NAMED_IN_MAX {
            let found = self.store.rows_of_buyer(&buyer, (&cursor.performance, cursor.first)).await?;
            if let Some((performance, first)) = found.last {
                (cursor.performance, cursor.first) = (performance, first);
                let named_in = found.rows.into_iter().map(|row| row.performance);
                let named_in = named_in.filter(|performance| !cursor.needed_in.contains(performance));
                cursor.named_in.extend(named_in);
                return Ok(Step::More(progress(&cursor, job.progress.done)));
            }
        }

        // 3. Pass the job on to the next owner.
        if let Some(performance) = cursor.named_in.pop_first() {
            return Err(StepError::NotOwner(performance));
        }

        // 4. After the last one, erase what is kept beside performances, unless the name is still needed.
        self.require_unneeded(&buyer, cursor.needed_in, "a ticket, a hold, an admission or a refund there")
            .await?;
        let alias = new_alias(self.directory()?.machine().draw_uuid());
        let erase = self.store.erase_person(&buyer, &alias, &job.job.id);
        self.retention.contacts.account_changes.follow_write(erase).await?;
        Ok(Step::Done(job.progress.clone()))
    }
}

impl BuyerErasureJob {
    /// The one person to erase of a guest who is several. None if the whole buyer id is to be erased.
    async fn choose_person(
        &self,
        job: &JobRow,
        buyer: &BuyerId,
        email: Option<&String>,
    ) -> Result<Option<GuestPerson>, StepError> {
        let mut people = self.retention.contacts.describe_guest(buyer).await?.people;
        let Some(email) = email else {
            if people.len() > 1 {
                return Err(StepError::Fatal(format!(
                    "{EMAIL}: required, because {} addresses have used this guest's browser; nothing was erased",
                    people.len()
                )));
            }
            return Ok(None);
        };
        let Some(person) = people.remove(&email_key(email.trim())) else {
            self.store.finish_erasure(&job.job.id).await?;
            return Err(StepError::Fatal(format!("{EMAIL}: the buyer is no guest with this address")));
        };
        Ok((!people.is_empty()).then_some(person))
    }

    /// Returns false if there is more to erase: the address has got no gift, or is also one of the guest's people.
    async fn erase_recipient(&self, job: &JobRow, buyer: &BuyerId, email: &str) -> Result<bool, StepError> {
        let ContactRetention { contacts, clock, .. } = &*self.retention;
        let gifts = contacts.list_gifts(buyer, email).await?;
        if gifts.is_empty() {
            return Ok(false);
        }
        require_no_business(&self.retention.find_open_gifts(&gifts).await?, OPEN_ORDER)?;
        let secret = clock.machine().draw_uuid().simple().to_string();
        contacts.erase_recipient(gifts, &secret, to_store(clock.now())).await?;
        if contacts.describe_guest(buyer).await?.people.contains_key(&email_key(email)) {
            return Ok(false);
        }
        self.store.finish_erasure(&job.job.id).await?;
        Ok(true)
    }

    /// The guest id stays for its other people, and nothing links it to this person any more.
    async fn erase_person_of_guest(&self, job: &JobRow, person: GuestPerson) -> Result<(), StepError> {
        let ContactRetention { contacts, clock, .. } = &*self.retention;
        require_no_business(&self.retention.find_open_orders(Vec::new(), &person.rows).await?, OPEN_ORDER)?;
        let secret = clock.machine().draw_uuid().simple().to_string();
        contacts.erase_guest_person(person, &secret, to_store(clock.now())).await?;
        Ok(self.store.finish_erasure(&job.job.id).await?)
    }

    /// Fails the job if `needed_in` has a performance, or the store shows an open order or application.
    async fn require_unneeded(
        &self,
        buyer: &BuyerId,
        mut needed_in: BTreeSet<PerformanceId>,
        what: &str,
    ) -> Result<(), StepError> {
        needed_in.extend(self.retention.find_open_business(buyer).await?);
        require_no_business(&needed_in, what)?;
        if let Some(ballot) = find_running_ballot(&*self.store, buyer).await? {
            let what = "the buyer has an application there: start the job again when it is withdrawn, or the ballot has finished";
            return Err(StepError::Fatal(format!("{}: {what}", names::of_ballot(ballot))));
        }
        Ok(())
    }

    fn directory(&self) -> Result<Arc<Directory>, StepError> {
        self.directory.upgrade().ok_or_else(|| StepError::Retry("the node is going down".to_owned()))
    }

    /// One of these performances that this node owns.
    fn find_own(&self, performances: &BTreeSet<PerformanceId>) -> Result<Option<PerformanceId>, StepError> {
        let directory = self.directory()?;
        Ok(performances.iter().find(|performance| directory.owns_performance(performance)).cloned())
    }

    async fn erase_in(
        &self,
        performance: &PerformanceId,
        buyer: &BuyerId,
    ) -> Result<ErasureOutcome, StepError> {
        let directory = self.directory()?;
        let shard = directory.get_shard(performance).await.map_err(|error| match error {
            ActivateError::Unavailable(Unavailable::NotOwner) => StepError::NotOwner(performance.clone()),
            ActivateError::Unavailable(reason) => StepError::Retry(format!("{performance}: {reason:?}")),
            ActivateError::NotFound => StepError::Fatal(format!("there is no performance {performance}")),
            ActivateError::Corrupt(what) => StepError::Fatal(format!(
                "{performance} cannot be read: {what}; mend it, and start the job again"
            )),
        })?;
        if has_business(&shard, buyer) || is_owed_money(&*self.store, &shard, buyer).await? {
            return Ok(ErasureOutcome::StillNeeded);
        }
        leave_waitlists(&shard, buyer).await?;
        let plan = plan_erasure(&*self.store, &shard, buyer).await?;
        if plan.erasure.rows.is_empty() {
            return Ok(ErasureOutcome::NotNamed);
        }
        // In a task of its own: a job that is taken away drops its step, and the sale would go on before the outcome is known.
        let store = Arc::clone(&self.store);
        let erasing = tokio::spawn(async move { erase_suspended(&directory, &*store, plan).await });
        erasing.await.unwrap_or_else(|error| Err(StepError::Retry(error.to_string())))
    }
}

fn require_no_business(needed_in: &BTreeSet<PerformanceId>, what: &str) -> Result<(), StepError> {
    if needed_in.is_empty() {
        return Ok(());
    }
    let names = join_names(needed_in, ", ");
    Err(StepError::Fatal(format!("{names}: the buyer has {what}: start the job again when that is over")))
}

/// An unfinished ballot in which the buyer has an application.
async fn find_running_ballot(
    store: &dyn BuyerErasureStore,
    buyer: &BuyerId,
) -> Result<Option<String>, StoreError> {
    for (ballot, application) in store.applications_of(buyer, "", PAGE_ROWS_MAX).await? {
        if application.seats > 0
            && store.ballots(&ballot, None, 1).await?.iter().any(|row| row.due_at.is_some())
        {
            return Ok(Some(ballot));
        }
    }
    Ok(None)
}

/// Ends the buyer's waitlist entries. Under an alias they would get offers that no buyer can accept.
async fn leave_waitlists(shard: &Shard, buyer: &BuyerId) -> Result<(), StepError> {
    let buyer = earlybird_engine::BuyerId::from(buyer.as_str());
    let leaves: Vec<_> = shard.read_state(|state| {
        let seats = state.waits_of(&buyer).map(|seat| Action::LeaveWaitlist { buyer: buyer.clone(), seat });
        let groups = state
            .groups_of(&buyer)
            .map(|group| Action::LeaveGroup { buyer: buyer.clone(), category: group.category });
        seats.chain(groups).collect()
    });
    for leave in leaves {
        match shard.submit_and_wait(leave.into(), None).await {
            // A rejection means that the buyer has left meanwhile, or was offered the seat.
            Ok(_) | Err(Failure::Rejected(_)) => {}
            Err(failure) => {
                return Err(StepError::Retry(format!("cannot end a waitlist entry: {failure:?}")));
            }
        }
    }
    Ok(())
}

/// What is to be erased, as far as the journal was read while the sale went on.
struct ErasurePlan {
    erasure: Erasure,
    /// The first entry of the last row that was looked at.
    last: Sequence,
    /// How often names had been erased in the performance before.
    erasures: u64,
}

async fn plan_erasure(
    store: &dyn BuyerErasureStore,
    shard: &Shard,
    buyer: &BuyerId,
) -> Result<ErasurePlan, StepError> {
    let (performance, buyer) = (shard.performance().id.clone(), buyer.clone());
    let alias = new_alias(shard.machine().draw_uuid());
    let erasures = store.erasures(&performance).await?;
    let mut erasure = Erasure { performance, owner: shard.owner(), buyer, alias, rows: Vec::new() };
    let last = add_rows(store, &mut erasure, Sequence::NONE).await?;
    Ok(ErasurePlan { erasure, last, erasures })
}

/// Erases the name while nothing changes in the performance.
async fn erase_suspended(
    directory: &Directory,
    store: &dyn BuyerErasureStore,
    ErasurePlan { mut erasure, last, erasures }: ErasurePlan,
) -> Result<ErasureOutcome, StepError> {
    // 1. Stop all changes, and wait until the last entries are durable. Callers wait until `suspended` is dropped.
    let busy = || StepError::Retry("its bucket is being handed over, or does not come to rest".to_owned());
    let suspended = directory.suspend_performance(&erasure.performance).ok_or_else(busy)?;
    let settled = tokio::time::timeout(SETTLE_MAX, suspended.settled_shard()).await;
    let shard = settled.ok().flatten().ok_or_else(busy)?;
    // The plan has copies of old rows: written back, they would undo another erasure. None can come from here on.
    if store.erasures(&erasure.performance).await? != erasures {
        return Err(StepError::Retry("another name was erased in the performance meanwhile".to_owned()));
    }
    if shard.erasures() != erasures {
        shard.close_shard(Unavailable::ShardRestarted);
        directory.reload_shard(shard);
        return Err(StepError::Retry("a failover of the database has lost an erasure".to_owned()));
    }

    // 2. Leave the name where the buyer will come back with it.
    if has_business(shard, &erasure.buyer) || is_owed_money(store, shard, &erasure.buyer).await? {
        return Ok(ErasureOutcome::StillNeeded);
    }
    if shard.read_state(|state| state.is_waiting(&erasure.buyer.as_str().into())) {
        return Err(StepError::Retry("the buyer has joined a waitlist meanwhile".to_owned()));
    }

    // 3. Erase it in the store.
    erasure.owner = shard.owner();
    let [buyer, alias] =
        [&erasure.buyer, &erasure.alias].map(|name| earlybird_engine::BuyerId::from(name.as_str()));
    let mut erasing = pin!(erase_in_store(store, erasure, last));
    let erased = match tokio::time::timeout(CALLERS_WAIT_MAX, &mut erasing).await {
        Ok(erased) => erased,
        Err(_) => {
            shard.end_waiting(Unavailable::Store);
            erasing.await
        }
    };

    // 4. Erase it in memory, too. If nobody knows whether it is erased in the store, load from there what is.
    match erased? {
        Ok(true) => {
            let mut state = shard.lock_state();
            state.rename_buyer(&buyer, &alias);
            shard.set_erasures(erasures + 1);
            Ok(ErasureOutcome::Erased)
        }
        Ok(false) => Err(StepError::NotOwner(shard.performance().id.clone())),
        Err(error) => {
            shard.close_shard(Unavailable::ShardRestarted);
            directory.reload_shard(shard);
            Err(error.into())
        }
    }
}

/// Erases the name, also in what was written since the rows were looked for. If the store does not say whether it is done, this waits until
/// nothing more can come of it.
///
/// # Errors
/// Nothing was erased, since the rows cannot be read.
async fn erase_in_store(
    store: &dyn BuyerErasureStore,
    mut erasure: Erasure,
    last: Sequence,
) -> Result<Result<bool, StoreError>, StepError> {
    add_rows(store, &mut erasure, last).await?;
    let erased = store.erase_buyer(&erasure).await;
    while erased.is_err() && store.heads(&[]).await.is_err() {
        tokio::time::sleep(UNKNOWN_PAUSE).await;
    }
    Ok(erased)
}

fn has_business(shard: &Shard, buyer: &BuyerId) -> bool {
    let buyer = earlybird_engine::BuyerId::from(buyer.as_str());
    // A performance without a start time may still be to come, also when its sale is over.
    let has_begun = shard.start_time().is_some_and(|start_time| start_time <= shard.now());
    shard.read_state(|state| state.has_business(shard.now(), &buyer, has_begun))
}

/// Adds the rows behind an entry that name the buyer. Returns the first entry of the last row that was looked at.
async fn add_rows(
    store: &dyn BuyerErasureStore,
    erasure: &mut Erasure,
    mut after: Sequence,
) -> Result<Sequence, StepError> {
    loop {
        let page = store.rows_of_buyer(&erasure.buyer, (&erasure.performance, after)).await?;
        for row in page.rows.into_iter().filter(|row| row.performance == erasure.performance) {
            let Some(entries) = row.entries else {
                erasure.rows.push((row.first, None));
                continue;
            };
            let renamed = rename_in_entries(&entries, &erasure.buyer, &erasure.alias).map_err(|error| {
                let of = format!("{}: the row of entry {}", row.performance, row.first);
                StepError::Fatal(format!("{of} cannot be read: {error}"))
            })?;
            erasure.rows.extend(renamed.map(|entries| (row.first, Some(entries))));
        }
        match page.last {
            Some((performance, last)) if performance == erasure.performance => after = last,
            _ => return Ok(after),
        }
    }
}

/// Whether a refund or its bank transfer has failed, and the difference is still open. The operator needs the buyer's id to pay them.
async fn is_owed_money(
    store: &dyn BuyerErasureStore,
    shard: &Shard,
    buyer: &BuyerId,
) -> Result<bool, StoreError> {
    let (buyer, name) = (earlybird_engine::BuyerId::from(buyer.as_str()), &shard.performance().name);
    let refunded: Vec<(bool, String)> = shard.read_state(|state| {
        let has_refund = |order: &OrderView<'_>| state.refunds_of(order.order).next().is_some();
        let is_refused = |order: &OrderView<'_>| {
            state.refunds_of(order.order).any(|refund| matches!(refund.state, RefundState::Failed(_)))
        };
        // By what the difference is kept that people see.
        let key = |order: OrderView<'_>| match order.settle_by {
            Some(_) => names::of_order(name, order.order),
            None => order.payment_key.to_owned(),
        };
        state.orders_of(&buyer).filter(has_refund).map(|order| (is_refused(&order), key(order))).collect()
    });
    for (is_refused, payment_key) in refunded {
        let open = store.difference(&payment_key).await?.filter(|difference| difference.closure.is_none());
        if open
            .is_some_and(|difference| is_refused || &*difference.kind == Kind::BankRefundFailed.as_str_name())
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The entries of a row with another name for a buyer. None if none of them names the buyer.
fn rename_in_entries(
    entries: &[Bytes],
    buyer: &BuyerId,
    alias: &BuyerId,
) -> Result<Option<Vec<Bytes>>, CodecError> {
    let (mut renamed, mut is_named) = (Vec::with_capacity(entries.len()), false);
    for entry in entries {
        let other = rename_buyer(entry, buyer.as_str(), alias.as_str())?;
        is_named |= other.is_some();
        renamed.push(other.map_or_else(|| entry.clone(), Bytes::from));
    }
    Ok(is_named.then_some(renamed))
}

#[cfg(test)]
#[path = "erasure_tests.rs"]
mod tests;
