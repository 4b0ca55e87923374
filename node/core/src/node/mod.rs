//! A node with all its parts, without gRPC: what is created in which order, and which part calls which.

mod env;

use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Weak};
use std::time::Duration;

use anyhow::Context;
use earlybird_persistence::{Bucket, ClockStore, CouponId, Epoch, Incarnation, NodeId, PerformanceId, Store};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::Instant;

use crate::access_codes::AccessCodes;
use crate::account_changes::AccountChanges;
use crate::audit::seals::keep_sealing;
use crate::audit::{AuditReport, LiveAuditError, audit_live};
use crate::ballots::{BallotParts, Ballots};
use crate::catalog::Catalog;
use crate::changes::{Changes, measure_stalls};
use crate::cluster::entrants::ClusterEntrants;
use crate::cluster::{Cluster, StoreContact};
use crate::config::Config;
use crate::contacts::{Contacts, keep_indexing};
use crate::coupons::Coupons;
use crate::deliveries::Deliveries;
use crate::jobs::{JobKind, Jobs};
use crate::mail::{Mail, MailParts};
use crate::members::Members;
use crate::payments::Payments;
use crate::payments::reconciliation::{Reconciliation, ReconciliationJob};
use crate::payments::refunds::performance_cancellation::PerformanceCancellationJob;
use crate::payments::webhooks::Webhooks;
use crate::runtime::clock::{Clock, RESYNCHRONISE_EVERY, SLEW_EVERY, interval};
use crate::runtime::machine::{Machine, TickerGuard};
use crate::sale::DueSettlement;
use crate::sale::contact_retention::ContactRetention;
use crate::sale::directory::snapshots;
use crate::sale::directory::{Directory, DirectoryParts};
use crate::sale::erasure::BuyerErasureJob;
use crate::sale::lane::{Committer, CommitterHooks, Lane};
use crate::sale::old_orders::keep_forgetting_orders;
use crate::sale::shard::{Shard, SnapshotRequest};
use crate::shows::Shows;
use crate::tickets::{ScannerTokens, TicketKeys};
use crate::waiting_rooms::{WaitingRooms, WaitingRoomsSetup};
pub use env::Env;

/// How often idle performances are closed.
const PASSIVATE_EVERY: Duration = Duration::from_secs(1);
/// How often gauges are set.
const MEASURE_EVERY: Duration = Duration::from_secs(1);
/// How long a drain waits for payments under way, and how often it checks them.
const DRAIN_PAYMENTS_MAX: Duration = Duration::from_secs(5);
const DRAIN_CHECK_EVERY: Duration = Duration::from_millis(5);
/// The states of a seat, as labels of metrics.
pub const SEAT_STATES: [&str; 5] = ["free", "held", "paying", "sold", "blocked"];

pub struct Node {
    pub store: Arc<dyn Store>,
    pub clock: Arc<Clock>,
    pub cluster: Arc<Cluster>,
    pub directory: Arc<Directory>,
    pub payments: Arc<Payments>,
    pub reconciliation: Reconciliation,
    /// Messages from the payment provider.
    pub webhooks: Arc<Webhooks>,
    /// Venues and performances.
    pub catalog: Arc<Catalog>,
    pub shows: Arc<Shows>,
    /// What happens in all sales, for others to read.
    pub changes: Arc<Changes>,
    /// Sends the changes to other systems by webhooks.
    pub deliveries: Arc<Deliveries>,
    pub members: Arc<Members>,
    pub contacts: Arc<Contacts>,
    pub retention: Arc<ContactRetention>,
    pub mail: Arc<Mail>,
    pub access_codes: Arc<AccessCodes>,
    pub coupons: Arc<Coupons>,
    pub ticket_keys: Arc<TicketKeys>,
    pub scanner_tokens: Arc<ScannerTokens>,
    pub waiting_rooms: Arc<WaitingRooms>,
    pub ballots: Arc<Ballots>,
    /// Background work in steps, such as bulk issues of coupons.
    pub jobs: Arc<Jobs>,
    /// How long a reply waits for its entry to be durable.
    pub ack_timeout: Duration,
    // These end when the node is dropped.
    _ticker: TickerGuard,
    _renewals: TickerGuard,
    _committers: Vec<TickerGuard>,
    _tasks: VitalTasks,
}

impl Node {
    /// Joins the cluster, claims free buckets, and starts to serve. `grpc.listen` must be the address that is in use, since other
    /// nodes connect to it.
    ///
    /// # Errors
    /// When the store does not answer.
    pub fn start(config: &Config, env: Env) -> BoxFuture<'_, anyhow::Result<Arc<Self>>> {
        // The box compiles the node's tasks in this crate, and not again in each crate that starts a node.
        Box::pin(Self::start_modules(config, env))
    }

    async fn start_modules(config: &Config, env: Env) -> anyhow::Result<Arc<Self>> {
        let Env { store, machine, peers, gateway, receivers, beacon, mailer } = env;
        let first_coupon = CouponId(config.shard.first_number);
        store.number_coupons_from(first_coupon).await.context("cannot number the coupons")?;

        let clock = Clock::start(&*store, Arc::clone(&machine)).await;
        let clock = Arc::new(clock.context("cannot read the store's clock")?);
        let ticket_keys = TicketKeys::start(store.clone(), Arc::clone(&clock)).await;
        let ticket_keys = Arc::new(ticket_keys.context("cannot read the keys that sign tickets")?);
        let scanner_tokens =
            Arc::new(ScannerTokens::new(&ticket_keys, config.browsers.find_public_url(&config.tls)));

        // 1. Join the cluster. From here on the lease must be renewed in time.
        let cluster = Cluster::join(config, peers, store.clone(), Arc::clone(&clock)).await?;
        let renewals = machine.spawn_isolated("earlybird-lease", Box::pin(Arc::clone(&cluster).keep_lease()));
        let renewals = renewals.context("cannot start the thread that renews the lease")?;

        // 2. Create the parts that sell, each with those that it calls.
        let coupons = Coupons::new(store.clone(), Arc::clone(&clock), &config.coupons);
        let account_changes = AccountChanges::new(store.clone());
        account_changes.start().await.context("cannot read the changes of accounts")?;
        let link_key = ticket_keys.derive_key("links to orders");
        let contacts = Arc::new(Contacts::new(store.clone(), link_key, Arc::clone(&account_changes)));
        let payments = Payments::new(
            gateway,
            config.payments.clone(),
            store.clone(),
            Arc::clone(&clock),
            Arc::clone(&coupons),
            Arc::clone(&contacts),
        );
        let catalog = Arc::new(Catalog::new(store.clone(), Arc::clone(&machine)));
        let lane = || Arc::new(Lane::new(config.lane.clone()));
        let lanes: Vec<Arc<Lane>> = std::iter::repeat_with(lane).take(config.lane.count).collect();
        let snapshots = snapshots::start_snapshots(store.clone(), &machine, cluster.incarnation())
            .context("cannot start the thread for snapshots")?;
        let resumed = Arc::clone(&payments);
        let directory = Directory::new(DirectoryParts {
            store: store.clone(),
            catalog: Arc::clone(&catalog),
            clock: Arc::clone(&clock),
            lanes: lanes.clone(),
            lease: cluster.lease(),
            backlog: payments.backlog(),
            snapshots: snapshots.clone(),
            config: config.shard.clone(),
            on_activation: Box::new(move |shard| resumed.resume_tasks(shard)),
        });
        payments.set_directory(&directory);
        let ticker = start_ticker(config.shard.tick, &clock, &directory)?;

        // 3. Claim free buckets, whose performances are then loaded, and start the tasks that serve them.
        cluster.start_owning(&directory).await?;
        let hooks =
            NodeHooks { directory: Arc::downgrade(&directory), payments: Arc::clone(&payments), snapshots };
        let mut tasks = VitalTasks { machine: Arc::clone(&machine), running: JoinSet::new() };
        let committers = spawn_committers(&machine, config, &store, cluster.incarnation(), &lanes, hooks)?;
        spawn_tasks(&mut tasks, &store, &clock, &directory, &payments, &lanes, cluster.store_contact());
        tasks.spawn(Arc::clone(&cluster).follow_view());
        tasks.spawn(Arc::clone(&cluster).watch_nodes());
        tasks.spawn(Arc::clone(&cluster).balance_buckets());

        // 4. Create the parts that do not sell seats.
        let webhooks = Webhooks::new(store.clone(), Arc::clone(&clock), &directory, Arc::clone(&payments));
        tasks.spawn(Arc::clone(&webhooks).review_until_dropped());
        tasks.spawn(Arc::clone(&payments).count_differences());
        tasks.spawn(keep_sealing(store.clone()));
        tasks.spawn(keep_indexing(store.clone()));
        let shows =
            Shows::new(store.clone(), Arc::clone(&clock), Arc::clone(&catalog), Arc::clone(&directory));
        tasks.spawn(Arc::clone(&shows).follow_changes());
        tasks.spawn(Arc::clone(&shows).report_sales());
        let changes = Arc::new(Changes::new(store.clone(), Arc::clone(&catalog), Arc::clone(&machine)));
        tasks.spawn(measure_stalls(store.clone(), Arc::clone(&clock)));
        let deliveries = Deliveries::new(store.clone(), &clock, &changes, receivers, config.webhooks.clone());
        tasks.spawn(Arc::clone(&deliveries).run(Arc::clone(&directory)));
        let retention = Arc::new(ContactRetention {
            store: store.clone(),
            clock: Arc::clone(&clock),
            catalog: Arc::clone(&catalog),
            contacts: Arc::clone(&contacts),
        });
        tasks.spawn(Arc::clone(&retention).keep_reviewing(Arc::clone(&directory)));
        let mail = Mail::new(MailParts {
            config: config.mail.clone(),
            shows: Arc::clone(&shows),
            mailer,
            store: store.clone(),
            clock: Arc::clone(&clock),
            catalog: Arc::clone(&catalog),
            changes: Arc::clone(&changes),
            contacts: Arc::clone(&contacts),
            directory: Arc::clone(&directory),
            ticket_keys: Arc::clone(&ticket_keys),
        });
        mail.fix_cursor().await.context("cannot read the position of mail in the change feed")?;
        tasks.spawn(Arc::clone(&mail).run());
        tasks.spawn(Arc::clone(&account_changes).keep_reading());
        let members = Members::new(store.clone(), account_changes);
        let (grading, claiming) = (Arc::clone(&members), Arc::clone(&coupons));
        tasks.spawn(async move { grading.run_grades().await });
        tasks.spawn(async move { claiming.decide_claims().await });
        let access_codes = AccessCodes::new(store.clone());
        let redeeming = Arc::clone(&access_codes);
        tasks.spawn(async move { redeeming.decide_uses().await });
        let ballots = Ballots::new(BallotParts {
            store: store.clone(),
            cancellations: store.clone(),
            clock: Arc::clone(&clock),
            catalog: Arc::clone(&catalog),
            directory: Arc::clone(&directory),
            mail: Arc::clone(&mail),
            beacon: beacon.clone(),
        });
        tasks.spawn(Arc::clone(&ballots).run());
        let waiting_rooms = WaitingRooms::new(WaitingRoomsSetup {
            store: store.clone(),
            clock: Arc::clone(&clock),
            cluster: Arc::clone(&cluster),
            directory: Arc::clone(&directory),
            catalog: Arc::clone(&catalog),
            members: Arc::clone(&members),
            access_codes: Arc::clone(&access_codes),
            beacon,
            ack_timeout: config.lane.ack_timeout,
        });
        tasks.spawn(Arc::clone(&waiting_rooms).keep_tidy());
        let reconciliation = Reconciliation::new(Arc::clone(&payments));
        let mut kinds = job_kinds(
            &store,
            &directory,
            &payments,
            &reconciliation,
            &cluster,
            &waiting_rooms,
            Arc::clone(&retention),
        );
        kinds.extend(coupons.job_kinds(store.clone(), Some(mail.clone()), config));
        let id = NodeId::from(config.node.id.as_str());
        let jobs = Jobs::new(id, store.clone(), Arc::clone(&clock), config.jobs.clone(), kinds);
        tasks.spawn(Arc::clone(&jobs).run());
        Ok(Arc::new(Self {
            store,
            clock,
            cluster,
            directory,
            payments,
            reconciliation,
            webhooks,
            catalog,
            shows,
            changes,
            deliveries,
            members,
            contacts,
            retention,
            mail,
            access_codes,
            coupons,
            ticket_keys,
            scanner_tokens,
            waiting_rooms,
            ballots,
            jobs,
            ack_timeout: config.lane.ack_timeout,
            _ticker: ticker,
            _renewals: renewals,
            _committers: committers,
            _tasks: tasks,
        }))
    }

    /// Audits a performance while it is on sale; see [`audit_live`].
    ///
    /// # Errors
    /// When there is no such performance, or it or the store cannot be reached.
    pub async fn audit_performance(&self, id: &PerformanceId) -> Result<AuditReport, LiveAuditError> {
        audit_live(&self.directory, &self.catalog, &*self.store, id).await
    }

    /// Stops the node: refuses new commands, waits until the decided ones are durable and answered, and closes the store. It
    /// also waits some seconds for payments under way; the next run settles the rest. The caller sets the time limit.
    pub async fn drain(&self) {
        self.mail.drain().await;
        self.jobs.drain().await;
        self.waiting_rooms.drain().await;
        self.directory.refuse_commands();
        let payments_until = Instant::now() + DRAIN_PAYMENTS_MAX;
        loop {
            // Waiting commands may begin payments, so payments are counted after the commands.
            let is_flushed = self.directory.flush_lanes().await;
            if is_flushed && (self.payments.tasks_under_way() == 0 || Instant::now() >= payments_until) {
                break;
            }
            tokio::time::sleep(DRAIN_CHECK_EVERY).await;
        }
        self.directory.close_shards();
        self.cluster.leave_cluster().await;
        self.store.close().await;
    }
}

/// Starts the thread that wakes performances with due deadlines.
fn start_ticker(
    period: Duration,
    clock: &Arc<Clock>,
    directory: &Arc<Directory>,
) -> anyhow::Result<TickerGuard> {
    let (time, directory) = (Arc::clone(clock), Arc::clone(directory));
    let tick = move || directory.tick_shards(time.now());
    clock.machine().start_ticker(period, Box::new(tick)).context("cannot start the ticker")
}

/// The kinds of jobs that are about performances.
fn job_kinds(
    store: &Arc<dyn Store>,
    directory: &Arc<Directory>,
    payments: &Arc<Payments>,
    reconciliation: &Reconciliation,
    cluster: &Arc<Cluster>,
    waiting_rooms: &Arc<WaitingRooms>,
    retention: Arc<ContactRetention>,
) -> Vec<Arc<dyn JobKind>> {
    let cancellation = PerformanceCancellationJob {
        directory: Arc::downgrade(directory),
        store: store.clone(),
        payments: Arc::clone(payments),
    };
    let own = Arc::downgrade(waiting_rooms);
    let rooms = Arc::new(ClusterEntrants { cluster: Arc::clone(cluster), own });
    let erasure =
        BuyerErasureJob { directory: Arc::downgrade(directory), store: store.clone(), rooms, retention };
    vec![Arc::new(ReconciliationJob::new(reconciliation.clone())), Arc::new(cancellation), Arc::new(erasure)]
}

/// Starts the tasks that write to the store what the lanes collect. Each has a thread of its own, because a commit has many steps, and
/// each step would wait behind the tasks of thousands of payments.
fn spawn_committers(
    machine: &Arc<dyn Machine>,
    config: &Config,
    store: &Arc<dyn Store>,
    writer: Incarnation,
    lanes: &[Arc<Lane>],
    hooks: NodeHooks,
) -> anyhow::Result<Vec<TickerGuard>> {
    let hooks: Arc<dyn CommitterHooks> = Arc::new(hooks);
    let spawn = |lane| {
        let committer = Committer {
            machine: Arc::clone(machine),
            lane: Arc::clone(lane),
            store: store.clone(),
            writer,
            hooks: Arc::clone(&hooks),
            snapshot_every_entries: config.shard.snapshot_every_entries,
        };
        machine.spawn_isolated("earlybird-commit", Box::pin(committer.commit_until_dropped()))
    };
    lanes.iter().map(spawn).collect::<Result<_, _>>().context("cannot start the thread for commits")
}

fn spawn_tasks(
    tasks: &mut VitalTasks,
    store: &Arc<dyn Store>,
    clock: &Arc<Clock>,
    directory: &Arc<Directory>,
    payments: &Arc<Payments>,
    lanes: &[Arc<Lane>],
    store_contact: Arc<StoreContact>,
) {
    let passivate = {
        let (clock, directory) = (Arc::clone(clock), Arc::clone(directory));
        move || directory.passivate_idle_shards(clock.now())
    };
    let slew = {
        let clock = Arc::clone(clock);
        move || clock.slew()
    };
    let measure = {
        let (directory, lanes, payments) = (Arc::clone(directory), lanes.to_vec(), Arc::clone(payments));
        move || {
            set_gauges(&directory, &lanes, &payments);
            log_overloads(&directory);
            store_contact.set_journal_error(lanes.iter().find_map(|lane| lane.disk_error()));
        }
    };
    tasks.spawn(run_every(PASSIVATE_EVERY, passivate));
    tasks.spawn(run_every(MEASURE_EVERY, measure));
    tasks.spawn(resynchronise_clock(Arc::clone(clock), store.clone()));
    tasks.spawn(run_every(SLEW_EVERY, slew));
    tasks.spawn(keep_forgetting_orders(Arc::clone(directory)));
}

/// The tasks that a node cannot do without. They end when this is dropped.
struct VitalTasks {
    machine: Arc<dyn Machine>,
    running: JoinSet<()>,
}

impl VitalTasks {
    /// Starts a task, and ends the process if it panics. Without the task that follows the cluster, for example, a node would look alive and
    /// take over nothing. After a restart it continues from the store.
    fn spawn(&mut self, task: impl Future<Output = ()> + Send + 'static) {
        self.spawn_boxed(Box::pin(task));
    }

    fn spawn_boxed(&mut self, task: BoxFuture<'static, ()>) {
        let machine = Arc::clone(&self.machine);
        self.running.spawn(async move {
            if AssertUnwindSafe(task).catch_unwind().await.is_err() {
                tracing::error!("a task that the node cannot do without panicked; ending the process");
                machine.abort();
            }
        });
    }
}

async fn run_every(period: Duration, mut work: impl FnMut()) {
    let mut rounds = interval(period);
    loop {
        rounds.tick().await;
        work();
    }
}

async fn resynchronise_clock(clock: Arc<Clock>, store: Arc<dyn ClockStore>) {
    loop {
        tokio::time::sleep(RESYNCHRONISE_EVERY).await;
        match clock.resynchronise_with(&*store).await {
            Ok(offset_ms) => metrics::gauge!("earlybird_clock_offset_seconds").set(offset_ms as f64 / 1e3),
            Err(error) => tracing::debug!(%error, "cannot read the store's clock"),
        }
    }
}

/// Writes one line for all commands that were refused with `OVERLOADED` since the last call.
fn log_overloads(directory: &Directory) {
    let shards = directory.active_shards();
    let counts = shards.iter().map(|shard| (shard.figures().take_new_overloads(), &shard.performance().id));
    let counts: Vec<_> = counts.filter(|(count, _)| *count > 0).collect();
    if let Some((_, performance)) = counts.iter().max() {
        tracing::warn!(
            refused = counts.iter().map(|(count, _)| count).sum::<u64>(),
            %performance,
            waiting = shards.iter().map(|shard| shard.count_undecided()).sum::<usize>(),
            "the node is overloaded and refuses commands with OVERLOADED"
        );
    }
}

/// Sets the gauges that are summed over all performances and lanes.
fn set_gauges(directory: &Directory, lanes: &[Arc<Lane>], payments: &Payments) {
    let shards = directory.active_shards();
    metrics::gauge!("earlybird_performances_active").set(shards.len() as f64);
    metrics::gauge!("earlybird_performances_unreadable").set(directory.count_unreadable() as f64);
    metrics::gauge!("earlybird_inbox_depth")
        .set(shards.iter().map(|shard| shard.count_undecided()).sum::<usize>() as f64);
    metrics::gauge!("earlybird_outbox_depth")
        .set(lanes.iter().map(|lane| lane.depth()).sum::<usize>() as f64);
    metrics::gauge!("earlybird_outbox_fullness_ratio")
        .set(lanes.iter().map(|lane| lane.fullness()).fold(0.0, f64::max));
    metrics::gauge!("earlybird_inbox_fullness_ratio")
        .set(shards.iter().map(|shard| shard.inbox_fullness()).fold(0.0, f64::max));
    metrics::gauge!("earlybird_payments_under_way").set(payments.tasks_under_way() as f64);
    metrics::gauge!("earlybird_payments_oldest_seconds").set(payments.oldest_under_way().as_secs_f64());
    metrics::gauge!("earlybird_buckets_owned").set(directory.buckets_owned() as f64);
    let failing = lanes.iter().filter(|lane| lane.is_failing()).count();
    metrics::gauge!("earlybird_lanes_failing").set(failing as f64);
    let mut sums = [0_u64; 6];
    for shard in &shards {
        let counts = shard.read_state(|state| state.counts());
        let counts = [counts.free, counts.held, counts.paying, counts.sold, counts.blocked, counts.waiters];
        sums.iter_mut().zip(counts).for_each(|(sum, count)| *sum += u64::from(count));
    }
    for (state, sum) in SEAT_STATES.into_iter().zip(sums) {
        metrics::gauge!("earlybird_seats", "state" => state).set(sum as f64);
    }
    metrics::gauge!("earlybird_waiters").set(sums[5] as f64);
}

/// Passes events of the committers to the directory, the payments and the snapshots.
struct NodeHooks {
    directory: Weak<Directory>,
    payments: Arc<Payments>,
    snapshots: mpsc::Sender<SnapshotRequest>,
}

impl CommitterHooks for NodeHooks {
    fn buckets_lost(&self, buckets: &[(Bucket, Epoch)]) {
        if let Some(directory) = self.directory.upgrade() {
            directory.drop_buckets(buckets);
        }
    }

    fn settlement_due(&self, shard: &Arc<Shard>, due: DueSettlement) {
        self.payments.begin_task(shard, due);
    }

    fn shard_invalidated(&self, shard: &Arc<Shard>) {
        if let Some(directory) = self.directory.upgrade() {
            directory.reload_shard(shard);
        }
    }

    fn snapshot_due(&self, shard: &Arc<Shard>) {
        // If the queue is full, the shard asks again after its next entries.
        drop(self.snapshots.try_send(SnapshotRequest::from(shard)));
    }
}

#[cfg(test)]
mod env_tests;
#[cfg(any(test, feature = "testing"))]
pub mod house_for_tests;
#[cfg(any(test, feature = "testing"))]
pub(crate) mod network_for_tests;
#[cfg(test)]
pub(crate) mod node_tests;
#[cfg(test)]
mod restart_tests;
#[cfg(test)]
mod settings_tests;
