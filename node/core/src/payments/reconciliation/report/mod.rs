//! What was sold, given back and kept within a period, for the accountant; and whether the provider's books say the same.
//!
//! ```text
//!  orders that changed since ──► sums by performance and category
//!                          └───► movements by payment ──┐
//!  provider: transactions ─────► movements by payment ──┴─► do they agree?
//! ```
//!
//! Money counts when it moves. The provider notes that a moment earlier than the journal, so payments are compared with some hours
//! more on both sides: one that was captured before midnight and noted after it agrees. Where that is not enough, as after an outage or for
//! a refund that somebody made by hand and booked days later, the payment's record decides. The sums of the period are then not those of
//! the provider, although both sides agree: the report says of how many payments.

mod cash_up;
pub(super) mod changed_orders;
mod failed_refunds;
mod groups;
mod record;
mod settlement_sheet;
mod sums;
mod taxes;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::ops::Range;

use earlybird_engine::{OrderId, Timestamp};
use earlybird_persistence::{OrderRow, PerformanceId, StoreError};
use earlybird_proto::names::organiser_of;
use futures::{StreamExt as _, stream};

pub use self::cash_up::{CashUp, CashUpLine, cash_up};
use self::changed_orders::visit_orders;
pub use self::failed_refunds::FailedRefunds;
pub use self::groups::{CalendarUnit, Grouping, Groups};
pub use self::settlement_sheet::{SettlementSheet, TicketGroup, write_settlement_sheet};
pub use self::sums::{CategorySums, kept_by_reports};
use self::sums::{Movement, ReportLine};
pub use self::taxes::{TaxLine, TaxSums};
use super::{ListedTransaction, ReconcileError, Reconciliation};
use crate::payments::owed::sum_owed_in_row;
use crate::payments::reference::payment_name;
use crate::payments::{Direction, PaymentName, Window};

const PAGE_PERFORMANCES: usize = 500;
/// How far the times of the two sides may be apart.
const MARGIN_MS: u64 = 3 * 3_600 * 1_000;
/// Payments that differ and are named.
const NAMED_MAX: usize = 100;
/// Payments whose records are read, and how many of them at a time.
const REVIEWED_MAX: usize = 1_000;
const AT_ONCE_MAX: usize = 16;

#[derive(Debug)]
pub struct Report {
    pub lines: BTreeMap<ReportLine, CategorySums>,
    /// None unless the caller has chosen a grouping.
    pub groups: Option<Groups>,
    pub channel_totals: Groups,
    pub totals: Groups,
    pub taxes: BTreeMap<TaxLine, TaxSums>,
    /// The money that buyers are owed now, by performance, currency and channel.
    pub owed: BTreeMap<ReportLine, i128>,
    /// None if the provider has not been asked.
    pub books: Option<Books>,
    /// Orders that are missing in the lines, since their rows are damaged.
    pub damaged: Vec<(PerformanceId, OrderId)>,
}

impl Report {
    fn new(grouping: Option<Grouping>) -> Self {
        Self {
            lines: BTreeMap::new(),
            groups: grouping.map(Groups::new),
            channel_totals: Groups::new(Grouping { by_channel: true, ..Grouping::default() }),
            totals: Groups::new(Grouping::default()),
            taxes: BTreeMap::new(),
            owed: BTreeMap::new(),
            books: None,
            damaged: Vec::new(),
        }
    }

    fn list_groups(&mut self) -> impl Iterator<Item = &mut Groups> {
        self.groups.iter_mut().chain([&mut self.channel_totals, &mut self.totals])
    }

    /// Adds an order as far as its money moved within the period. Returns what that adds to the money that is kept.
    fn add_order(&mut self, order: &OrderRow, period: &Range<u64>, failed: &FailedRefunds) -> i128 {
        let mut kept_minor = 0;
        sums::visit_seats(order, period, |moved| {
            let line = moved.line(order);
            kept_minor += moved.sums.kept_minor();
            self.list_groups().for_each(|groups| groups.add(&line, Timestamp(moved.at_ms), &moved.sums));
            self.lines.entry(line).or_default().add(&moved.sums);
        });
        taxes::add_taxes(&mut self.taxes, order, period);
        if let owed_minor @ 1.. = sum_owed_in_row(order) + i128::from(failed.find_owed(order))
            && order.updated_at.0 >= period.start
        {
            let line = ReportLine {
                performance: order.performance.clone(),
                currency: order.currency.as_ref().into(),
                category: Box::default(),
                channel: order.details.channel.clone(),
                allotment: Box::default(),
            };
            self.list_groups().for_each(|groups| groups.add_owed(&line, owed_minor));
            *self.owed.entry(line).or_default() += owed_minor;
        }
        kept_minor
    }
}

/// How payments compare with the provider's books.
#[derive(Debug, Default)]
pub struct Books {
    /// Payments whose money moved within the period.
    pub payments: u64,
    /// Of those, payments about which the two sides differ.
    pub differing: u64,
    /// Of the others, payments of which the provider's books have another sum within the period.
    pub other_sums: u64,
    /// The keys of the first of them.
    pub named: Vec<String>,
    /// What of the provider's books could not be compared, in words for people.
    pub gaps: Vec<String>,
    /// Orders whose money moved within the period without a provider.
    pub outside_orders: u64,
}

/// What moved of a payment, by both sides.
#[derive(Default)]
struct Balance {
    ours_minor: i128,
    theirs_minor: i128,
    /// What the report says that was kept of it within the period, less what the provider says.
    excess_minor: i128,
    /// Whether some of it moved within the period.
    is_within: bool,
    /// Whether the provider lists something about it that cannot be read.
    is_unknown: bool,
    /// Whether a refund did not reach the buyer's bank, which the provider's transactions may not show.
    has_failed_refund: bool,
}

impl Reconciliation {
    /// Adds up a period, of some performances or of all. `compares` asks the provider for its transactions as well.
    ///
    /// # Errors
    /// The store or the provider does not answer.
    pub async fn report_period(
        &self,
        performances: Option<&BTreeSet<PerformanceId>>,
        period: Window,
        grouping: Option<Grouping>,
        compares: bool,
    ) -> Result<Report, ReconcileError> {
        let within = period.from.0..period.to.0;
        let wide = within.start.saturating_sub(MARGIN_MS)..within.end.saturating_add(MARGIN_MS);
        let mut report = Report::new(grouping);
        let mut balances: HashMap<PaymentName, Balance> = HashMap::new();
        let (mut first_ms, mut outside_orders) = (wide.end, 0);
        let failed = FailedRefunds::read(&*self.payments.store).await?;
        // 1. Go through the orders that have changed since.
        let mut add = |order: &OrderRow| {
            let kept_minor = report.add_order(order, &within, &failed);
            // The provider's books have nothing of what others have taken.
            if compares && order.details.settle_by_ms.is_none() {
                let moved_ms = add_movements(&mut balances, order, kept_minor, &within, &wide);
                first_ms = first_ms.min(moved_ms.unwrap_or(wide.end));
                if failed.find_owed(order) > 0 {
                    balances.entry(payment_name(order)).or_default().has_failed_refund = true;
                }
            } else if compares {
                let has_moved = |moved: &Movement| moved.amount_minor != 0 && within.contains(&moved.at_ms);
                outside_orders += u64::from(sums::list_movements(order).iter().any(has_moved));
            }
        };
        let mut damaged = Vec::new();
        for performance in performances.map_or(vec![None], |ids| ids.iter().map(Some).collect()) {
            damaged.extend(
                visit_orders(&*self.payments.store, performance, wide.start..u64::MAX, &mut add).await?,
            );
        }
        report.damaged = damaged;

        // 2. Compare with the provider's transactions.
        if compares && self.payments.has_books() {
            // A period without a beginning begins when there was something to sell: the provider may have money from before our first order.
            let from = if period.from == Timestamp(0) {
                let first_ms = self.find_first_creation(performances).await?.min(first_ms);
                first_ms.saturating_sub(MARGIN_MS)
            } else {
                wide.start
            };
            let (mut gaps, asked) = (Vec::new(), from.min(wide.end)..wide.end);
            for of_organiser in
                performances.map_or(vec![None], |ids| split_by_organiser(ids).map(Some).collect())
            {
                gaps.extend(
                    self.add_transactions(&mut balances, &asked, &within, of_organiser.as_deref()).await?,
                );
            }
            if from >= within.end && performances.is_none() {
                gaps.push(
                    "all of it, since no performance is known that was on sale: name a period".to_owned(),
                );
            }
            report.books = Some(Books { gaps, outside_orders, ..self.compare_books(balances).await });
        } else if balances.values().any(|balance| balance.is_within) {
            let gaps = vec!["all of it, since this node has payments.gateway = \"off\"".to_owned()];
            report.books = Some(Books { gaps, outside_orders, ..Books::default() });
        }
        Ok(report)
    }

    /// When the first of these performances, or of all, was created, in milliseconds since 1970. The largest number if
    /// there is none.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_first_creation(
        &self,
        performances: Option<&BTreeSet<PerformanceId>>,
    ) -> Result<u64, StoreError> {
        if let Some(performances) = performances {
            let mut first_ms = u64::MAX;
            for performance in performances {
                let row = self.payments.store.performance(performance).await?;
                first_ms = row.map_or(first_ms, |row| row.created_at.0.min(first_ms));
            }
            return Ok(first_ms);
        }
        let (mut first_ms, mut after) = (u64::MAX, None);
        loop {
            let page = self.payments.store.list_performances(after.as_ref(), PAGE_PERFORMANCES).await?;
            let Some(last) = page.last() else { return Ok(first_ms) };
            after = Some(last.id.clone());
            first_ms = page.iter().map(|row| row.created_at.0).fold(first_ms, u64::min);
        }
    }

    /// Returns what cannot be read, as [`Books::gaps`].
    async fn add_transactions(
        &self,
        balances: &mut HashMap<PaymentName, Balance>,
        wide: &Range<u64>,
        within: &Range<u64>,
        performances: Option<&[&PerformanceId]>,
    ) -> Result<Vec<String>, ReconcileError> {
        let window = Window { from: Timestamp(wide.start), to: Timestamp(wide.end) };
        let mut nameless = 0;
        let add = |transaction: ListedTransaction| {
            let transaction = match transaction {
                ListedTransaction::Readable(transaction) => transaction,
                ListedTransaction::Nameless => {
                    nameless += 1;
                    return;
                }
                ListedTransaction::Unreadable(payment) => {
                    balances.entry(payment).or_default().is_unknown = true;
                    return;
                }
            };
            let amount_minor = match transaction.direction {
                Direction::Captured => i128::from(transaction.amount_minor),
                Direction::Cancelled => -i128::from(transaction.amount_minor),
                Direction::Neither => return,
            };
            let balance = balances.entry(transaction.payment).or_default();
            balance.theirs_minor += amount_minor;
            if within.contains(&transaction.at.0) {
                balance.is_within = true;
                balance.excess_minor -= amount_minor;
            }
        };
        let refused = self.read_transactions(window, performances, add).await?;
        let describe =
            |organiser| format!("the account of {organiser}, which could not be read: see the log");
        let nameless =
            (nameless > 0).then(|| format!("{nameless} transactions that name no payment: see the log"));
        Ok(refused.into_iter().map(describe).chain(nameless).collect())
    }

    async fn compare_books(&self, balances: HashMap<PaymentName, Balance>) -> Books {
        let within = balances.into_iter().filter(|(_, balance)| balance.is_within || balance.is_unknown);
        let within: Vec<_> = within.collect();
        let has_other_sum = |balance: &Balance| u64::from(balance.excess_minor != 0);
        let mut books = Books { payments: within.len() as u64, ..Books::default() };
        let differs = |balance: &Balance| {
            balance.ours_minor != balance.theirs_minor || balance.is_unknown || balance.has_failed_refund
        };
        let (differing, agreeing): (BTreeMap<_, _>, BTreeMap<_, _>) =
            within.into_iter().partition(|(_, balance)| differs(balance));
        books.other_sums = agreeing.values().map(has_other_sum).sum();
        let review = |(number, (payment, balance)): (usize, (PaymentName, Balance))| async move {
            let agrees = number < REVIEWED_MAX && self.agrees_with_record(&payment).await;
            (payment.payment_key, balance, agrees)
        };
        let differing = stream::iter(differing.into_iter().enumerate());
        let mut reviewed = differing.map(review).buffer_unordered(AT_ONCE_MAX);
        while let Some((payment_key, balance, agrees)) = reviewed.next().await {
            if agrees {
                books.other_sums += has_other_sum(&balance);
                continue;
            }
            books.differing += 1;
            if books.named.len() < NAMED_MAX {
                books.named.push(payment_key);
            }
        }
        books.named.sort_unstable();
        books
    }
}

/// The performances of each organiser, which share their accounts at the provider.
fn split_by_organiser(ids: &BTreeSet<PerformanceId>) -> impl Iterator<Item = Vec<&PerformanceId>> {
    let mut by_organiser = BTreeMap::<_, Vec<_>>::new();
    for id in ids {
        by_organiser.entry(organiser_of(id.as_str())).or_default().push(id);
    }
    by_organiser.into_values()
}

/// Adds to the balance of an order's payment what moved of its money, and what the period has kept of it. Returns when the first of it
/// moved.
fn add_movements(
    balances: &mut HashMap<PaymentName, Balance>,
    order: &OrderRow,
    kept_minor: i128,
    within: &Range<u64>,
    wide: &Range<u64>,
) -> Option<u64> {
    if kept_minor != 0 {
        let balance = balances.entry(payment_name(order)).or_default();
        balance.excess_minor += kept_minor;
        balance.is_within = true;
    }
    let mut first_ms = None;
    for Movement { at_ms, amount_minor } in sums::list_movements(order) {
        if amount_minor != 0 && wide.contains(&at_ms) {
            let balance = balances.entry(payment_name(order)).or_default();
            balance.ours_minor += amount_minor;
            balance.is_within |= within.contains(&at_ms);
            first_ms = Some(first_ms.map_or(at_ms, |first: u64| first.min(at_ms)));
        }
    }
    first_ms
}
