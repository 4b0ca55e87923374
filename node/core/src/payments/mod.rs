//! Payments: settles every order that is being paid or refunded, through crashes and time-outs.
//!
//! ```text
//!  PayHold ──► BeginPayment, durable ──► settlement ──► provider captures ──► ConfirmPayment, durable ──► reply
//!                                          │  │ time-out: ask until the answer is definite
//!  activation: all orders being paid ──────┘  └ declined ──► DeclinePayment, durable ──► reply
//!
//!  webhook, reconciliation, end of a settlement ──► review: compare with the provider's record ──► a task that repairs the order
//! ```
//!
//! The table lists the parts from the top down. No part calls one in an earlier row.
//!
//! | to read about | begin with |
//! |---|---|
//! | many orders beside the provider's books, and reports | `reconciliation/` |
//! | messages from the provider | `webhooks/` |
//! | requests | this file, `buyer_action.rs`, `pay_with_coupon.rs`, `refunds/refund_to_account.rs`, `refunds/performance_cancellation.rs` |
//! | how tasks and reviews start each other | `runner.rs` |
//! | money that the provider has no part in | `outside.rs` |
//! | a payment or refund from beginning to end | `settlement.rs` |
//! | the comparison of one order | `review.rs` |
//! | the steps of a settlement | `charge.rs`, `intent.rs`, `changed_account.rs`, `deposit.rs`, `refunds/` |
//! | money that does not fit its order | `late_capture.rs`, `wrong_amount.rs`, `repeated_key.rs`, `forgotten_orders.rs` |
//! | stored differences | `differences.rs` |
//! | calls to the provider, the shard and the store | `provider_calls.rs`, `attempt_number.rs`, `journal.rs`, `find_order.rs` |
//! | the kinds of difference | `compare.rs` |
//! | the providers and their accounts | `provider/` |
//!
//! Invariants: the provider is called only after the order is durable, and an actor never waits for it. A node runs one
//! settlement of an order at a time; further callers wait for the same one.

mod attempt_number;
mod bill;
mod buyer_action;
mod changed_account;
mod charge;
mod checkout;
mod compare;
mod declines;
mod deposit;
mod differences;
mod find_order;
mod forgotten_orders;
mod intent;
mod journal;
mod late_capture;
mod outcome;
mod outside;
mod owed;
mod paid_outside;
mod pay_with_coupon;
mod provider;
mod provider_answer;
mod provider_calls;
pub mod reconciliation;
mod reference;
pub mod refunds;
mod repeated_key;
mod repeated_refusal;
mod resale;
mod review;
mod runner;
mod settlement;
mod share;
mod tasks;
pub mod webhooks;
mod wrong_amount;

use std::collections::HashSet;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use earlybird_engine::{OrderId, ProviderRoute, RefundId, Rejection, Timestamp};
use earlybird_persistence::{BillingStore, PerformanceId};
use parking_lot::Mutex;
use tokio::sync::Semaphore;

pub use checkout::{LockedCheckout, read_unpaid_deadline};
pub use compare::{Difference, DifferenceKind};
pub use declines::classify_decline;
pub use deposit::read_deposit_deadline;
pub use owed::sum_owed;
pub use pay_with_coupon::ChosenCoupon;
pub use provider::accounts::ProviderAccounts;
pub use provider::gateway::{
    BankRefund, CancelRecord, CancelState, Cancellation, Charge, Confirmation, Deposit, Direction, Dispute,
    GatewayError, PaymentGateway, PaymentName, PaymentRecord, PaymentState, Transaction, TransactionPage,
    UnreadableTransaction, Window,
};
pub use provider::http::{ConnectProvider, ProviderPool};
pub use provider::intents::NextAction;
pub use provider::open::check_gateway_keys;
pub use provider::open::open_gateway;
pub use provider::probe::{KeyProbe, probe_keys};
pub(crate) use provider::rate_queue::RateQueue;
pub use provider::stripe::STRIPE_VERSION;
#[cfg(any(test, feature = "fuzzing"))]
pub use provider::stripe::fuzz;
pub use provider::toss::TossGateway;
pub use provider::toss::merchant_accounts::MerchantAccounts;
pub use reference::{order_reference, order_reference_prefix};
pub use refunds::refund::NOT_PAID_BACK;
pub use share::{GrantedShare, ShareError, ShareQuery};

use crate::config::{Gateway, PaymentsConfig};
use crate::contacts::Contacts;
use crate::coupons::Coupons;
use crate::runtime::clock::Clock;
use crate::runtime::log_limit::LogLimit;
use crate::runtime::per_organiser::PerOrganiser;
use crate::runtime::striped_locks::StripedLocks;
use crate::runtime::traces;
use crate::sale::directory::Directory;
use crate::sale::shard::Shard;
use crate::sale::{DueBacklog, DueSettlement};
use provider::health::ProviderHealth;
use refunds::refund::ENDED_BY_HAND;
use tasks::{RunningTasks, Task};

/// The durable outcome of a payment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum PaymentOutcome {
    Paid,
    Declined {
        /// The provider's reason.
        reason: String,
    },
    /// The buyer has an account to pay into, which may take days.
    AwaitingDeposit,
    /// The buyer has to complete an action: see [`Payments::find_action`].
    AwaitingAction,
    /// Not definite yet; the node goes on asking the provider.
    Unknown,
    /// A database failover has lost the order. Another buyer's order may have its number.
    Lost,
}

/// The durable outcome of a refund.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RefundOutcome {
    /// The money went back, and the seats are free.
    Refunded,
    /// The provider refused it for good.
    Failed {
        /// The provider's reason.
        reason: String,
    },
    /// It waits for somebody to name a bank account.
    AccountNeeded,
    /// Not definite yet; the node goes on trying.
    Unknown,
}

pub struct Payments {
    accounts: ProviderAccounts,
    config: PaymentsConfig,
    permits: Semaphore,
    /// Half as many for the payments of each organiser.
    organiser_permits: PerOrganiser<Semaphore>,
    store: Arc<dyn BillingStore>,
    clock: Arc<Clock>,
    coupons: Arc<Coupons>,
    contacts: Arc<Contacts>,
    /// By hold. Take it before that of a mailbox.
    checkout_locks: StripedLocks,
    /// By performance and mailbox.
    mailbox_locks: StripedLocks,
    started_at: Timestamp,
    tasks: Arc<RunningTasks>,
    /// The runtime that started the node. Tasks run there, also if a call of the API starts them.
    runtime: tokio::runtime::Handle,
    /// Orders whose refunds wait for somebody to name a bank account.
    awaiting_accounts: Mutex<HashSet<(PerformanceId, OrderId)>>,
    health: ProviderHealth,
    /// Refunds that wait for funds ask the provider one at a time.
    funds_questions: tokio::sync::Mutex<()>,
    funds_warnings: LogLimit,
    /// Whether some difference with the provider's books may be open, as of a minute ago.
    has_differences: AtomicBool,
    /// Weak, since the directory's hooks own the payments. Set once the node is wired.
    directory: OnceLock<Weak<Directory>>,
}

impl Payments {
    #[must_use]
    pub fn new(
        accounts: ProviderAccounts,
        config: PaymentsConfig,
        store: Arc<dyn BillingStore>,
        clock: Arc<Clock>,
        coupons: Arc<Coupons>,
        contacts: Arc<Contacts>,
    ) -> Arc<Self> {
        Arc::new(Self {
            accounts,
            permits: Semaphore::new(config.concurrency_max.max(1)),
            organiser_permits: PerOrganiser::default(),
            tasks: Arc::new(RunningTasks::new(DueBacklog::new(config.concurrency_max))),
            runtime: tokio::runtime::Handle::current(),
            config,
            started_at: clock.now(),
            store,
            clock,
            coupons,
            contacts,
            checkout_locks: StripedLocks::default(),
            mailbox_locks: StripedLocks::default(),
            funds_questions: tokio::sync::Mutex::default(),
            funds_warnings: LogLimit::default(),
            awaiting_accounts: Mutex::default(),
            health: ProviderHealth::default(),
            has_differences: AtomicBool::new(true),
            directory: OnceLock::new(),
        })
    }

    pub(crate) fn backlog(&self) -> Arc<DueBacklog> {
        Arc::clone(&self.tasks.backlog)
    }

    pub(crate) fn set_directory(&self, directory: &Arc<Directory>) {
        drop(self.directory.set(Arc::downgrade(directory)));
    }

    /// Settles the payment of an order and returns its outcome. The order must be durable. A caller may give up waiting: the
    /// settlement goes on.
    pub async fn settle_payment(self: &Arc<Self>, shard: &Arc<Shard>, order: OrderId) -> PaymentOutcome {
        let task = Task::Payment(shard.performance().id.clone(), order);
        self.wait_for_payment(shard, order).await;
        let began_at = shard.read_state(|state| task.find_start(state));
        let Some(shard) = self.current_shard(shard).await else { return PaymentOutcome::Unknown };
        if shard.read_state(|state| task.is_lost(began_at, state)) {
            return PaymentOutcome::Lost;
        }
        match outcome::payment_outcome(&shard, order) {
            PaymentOutcome::Unknown if self.find_action(&shard, order).is_some() => {
                PaymentOutcome::AwaitingAction
            }
            settled => settled,
        }
    }

    /// Whether the provider of a performance charges a currency, or the operator's own service takes the payments.
    #[must_use]
    pub fn accepts_currency(&self, performance: &str, currency: &str) -> bool {
        self.accounts.accepts_currency(performance, currency)
    }

    /// The route of a new payment in a performance; none for the default route.
    #[must_use]
    pub fn choose_route(&self, performance: &str) -> Option<ProviderRoute> {
        self.accounts.choose_route(performance)
    }

    /// The provider of new payments in a performance, and the organiser if the account is its own. Both are empty if payments are off.
    #[must_use]
    pub fn name_account<'p>(&self, performance: &'p str) -> (&'static str, &'p str) {
        let (gateway, organiser) = self.accounts.choose_account(performance);
        if self.is_off() { ("", "") } else { (gateway.name(), organiser) }
    }

    /// Settles a refund and returns its outcome. The refund must be durable. A caller may give up waiting: the settlement
    /// goes on.
    pub async fn settle_refund(self: &Arc<Self>, shard: &Arc<Shard>, refund: RefundId) -> RefundOutcome {
        let task = Task::Refund(shard.performance().id.clone(), refund);
        self.wait_for_task(task.clone()).await;
        let began_at = shard.read_state(|state| task.find_start(state));
        let Some(shard) = self.current_shard(shard).await else { return RefundOutcome::Unknown };
        if shard.read_state(|state| task.is_lost(began_at, state)) {
            return RefundOutcome::Unknown;
        }
        let order = shard.read_state(|state| state.refund(refund).map(|refund| refund.order));
        let waits = order.is_some_and(|order| self.awaits_account(&shard.performance().id, order));
        match outcome::refund_outcome(&shard, refund) {
            RefundOutcome::Unknown if waits => RefundOutcome::AccountNeeded,
            RefundOutcome::Refunded if let Some(order) = order => {
                // If this node has just lost the performance, the next review of the difference does it.
                let _ = self.forget_paid_debt(&shard.performance().id, order).await;
                RefundOutcome::Refunded
            }
            settled => settled,
        }
    }

    /// Ends the refund of an order that is under way, unless the provider's record shows that it was made. A caller may give up waiting.
    ///
    /// # Errors
    /// There is no such order, or no refund of it is under way.
    pub async fn end_refund(
        self: &Arc<Self>,
        shard: &Arc<Shard>,
        order: OrderId,
        reason: &str,
    ) -> Result<(), Rejection> {
        let refund = shard.read_state(|state| {
            let view = state.order(order).ok_or(Rejection::OrderNotFound)?;
            // Where the provider has no part in it, whoever pays it back ends it.
            let refund = state.pending_refund_of(order).filter(|_| view.route.provider().is_some());
            refund.ok_or(Rejection::OrderState(view.state))
        })?;
        let task = Task::Refund(shard.performance().id.clone(), refund);
        self.tasks.end_task(&task, format!("{ENDED_BY_HAND}: {reason}"));
        self.wait_for_task(task).await;
        Ok(())
    }

    /// Waits until the payment of an order has ended whose deposit was cancelled. A caller may give up waiting.
    pub async fn wait_for_closed_account(self: &Arc<Self>, shard: &Shard, order: OrderId) {
        let mut stage = self.wake_payment(&shard.performance().id, order);
        while stage.changed().await.is_ok() {}
    }

    /// Has all payments of a performance that wait for deposits or actions check whether it was cancelled, or starts sooner.
    pub fn wake_deposits(&self, performance: &PerformanceId) {
        self.tasks.wake_parked_payments(performance);
    }

    /// Settles all payments and refunds that a shard's state has open. Called at every activation. An earlier run may have
    /// called the provider for them, so its records are read first.
    pub(crate) fn resume_tasks(self: &Arc<Self>, shard: &Arc<Shard>) {
        // These tasks do not belong to the trace of the call that loads the performance.
        let _traced = traces::enter(None);
        let id = &shard.performance().id;
        shard.read_state(|state| self.tasks.stop_lost_tasks(id, state));
        let (orders, refunds): (Vec<_>, Vec<_>) = shard.read_state(|state| {
            let orders = state.paying_orders().map(|order| order.order).collect();
            let refunds = state.pending_refunds().map(|refund| refund.refund).collect();
            (orders, refunds)
        });
        for order in orders {
            self.resume_task(Task::Payment(id.clone(), order));
        }
        for refund in refunds {
            self.resume_task(Task::Refund(id.clone(), refund));
        }
    }

    /// Settles a payment or refund that has just become durable, even if no caller waits for it.
    pub(crate) fn begin_task(self: &Arc<Self>, shard: &Shard, due: DueSettlement) {
        let id = shard.performance().id.clone();
        let task = match due {
            DueSettlement::Payment(order) => Task::Payment(id, order),
            DueSettlement::Refund(refund) => Task::Refund(id, refund),
            DueSettlement::EndedListing(order) => {
                return drop(self.runtime.spawn(Arc::clone(self).forget_payout_account(id, order)));
            }
            DueSettlement::CancelledDeposit(order) => return drop(self.wake_payment(&id, order)),
        };
        self.start_task(task, false);
    }

    /// Number of settlements under way, without those that wait for a deposit.
    pub fn tasks_under_way(&self) -> usize {
        self.tasks.count_working()
    }

    /// Age of the oldest of them.
    pub(crate) fn oldest_under_way(&self) -> Duration {
        self.tasks.oldest_age()
    }

    /// Whether the node has no provider, so that holds can be paid by `BeginPayment` alone.
    #[must_use]
    pub fn is_off(&self) -> bool {
        self.config.gateway == Gateway::Off
    }

    /// Whether the provider keeps books that orders can be compared with.
    pub(crate) fn has_books(&self) -> bool {
        !self.is_off()
    }

    /// The open shard of a performance. The one that a caller has may have been restarted during the settlement.
    async fn current_shard(&self, shard: &Arc<Shard>) -> Option<Arc<Shard>> {
        if shard.is_open() {
            return Some(Arc::clone(shard));
        }
        self.directory.get()?.upgrade()?.get_shard(&shard.performance().id).await.ok()
    }
}
