//! Makes the provider's books differ from the orders, and requires that reconciliations and reports say how.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use earlybird_proto::v1::order::State;
use earlybird_proto::v1::payment_difference::Kind;
use earlybird_proto::v1::reconcile_response::Event;
use earlybird_proto::{Reason, v1};
use serde_json::json;
use tokio::time::sleep;
use toss_sim::provider::{Order, Post};

use super::{Client, POLL_EVERY, POLLS_MAX, PRICE_MINOR};
use crate::methods::message;
use crate::model::{to_time, wire_span, wire_time};
use crate::world::DAY_MS;

const CASES: u32 = 8;
/// More than the error of any clock, so that a window holds exactly the payments that were made in it.
const MARGIN: Duration = Duration::from_secs(6);

/// A difference: its kind, and the money that the provider has by our books and by its own.
type Gap = (Kind, i64, i64);

impl Client {
    pub(super) async fn drill_books(&self) -> Result<()> {
        for case in (0..CASES).filter(|_| self.dice.roll(0.35)) {
            let terms = self.create_spare(self.draft_spare_terms(12, self.now_ms() - DAY_MS).await?).await?;
            match case {
                0 => self.sum_up_sales(&terms.name).await,
                1 => self.refund_by_hand(&terms.name).await,
                2 => self.decline_card(&terms.name).await,
                3 if self.sale.profile.has_stripe => self.dispute_payment(&terms.name).await,
                3 => self.capture_strangely(&terms).await,
                4 => self.end_stuck_refund(&terms.name).await,
                5 => self.refuse_own_refund(&terms.name).await,
                6 => self.refund_cents().await,
                _ => self.cancel_with_refusal(&terms.name).await,
            }?;
        }
        Ok(())
    }

    async fn decline_card(&self, performance: &str) -> Result<()> {
        let code = if self.sale.profile.has_stripe {
            self.dice.pick(&["expired_card", "insufficient_funds"])
        } else {
            "REJECT_CARD_PAYMENT"
        };
        let payment =
            self.draft_payment(&self.hold_spare(performance, "ann", vec![0]).await?, &format!("sim.{code}."));
        let refusal = self.demand_refusal(payment.clone(), Reason::PaymentDeclined).await?;
        ensure!(
            refusal.metadata.get("provider_reason").is_some_and(|told| told == code),
            "{code} is told as {refusal:?}"
        );
        self.require_balance(&payment.payment_key, 0).await
    }

    /// Money counts in the period in which it moves.
    async fn sum_up_sales(&self, performance: &str) -> Result<()> {
        let (count, mut orders, from_time) = (2 + self.dice.below(3), Vec::new(), wire_time(self.now_ms()));
        sleep(MARGIN).await;
        for seat in 0..count {
            orders.push(self.buy_spare(performance, "ann", vec![2 * seat, 2 * seat + 1], "").await?);
        }
        sleep(MARGIN).await;
        let refund =
            v1::RefundOrderRequest { seats: vec![1], fee_minor: Some(700), ..self.draft_refund(&orders[0]) };
        let refunded_at = self.demand(refund).await?.refunds.pop().context("no refund")?.settle_time;
        sleep(MARGIN).await;
        let (sold, back_minor) = (u64::from(2 * count), PRICE_MINOR - 700);
        let sold_minor = i64::from(2 * count) * PRICE_MINOR;
        let between = to_time(refunded_at).map(|at| at - MARGIN.as_secs() * 500).and_then(wire_time);
        let periods = [
            (None, None, (sold, 1, sold_minor - back_minor, 700), count),
            (None, between, (sold, 0, sold_minor, 0), count),
            (between, None, (0, 1, -back_minor, 700), 1),
            (orders[0].pay_time, refunded_at, (sold, 0, sold_minor, 0), 0),
            (refunded_at, None, (0, 1, -back_minor, 700), 0),
        ];
        for (from_time, to_time, sums, payments) in periods {
            let compare = payments > 0 && self.has_true_clock();
            let fits = |report: &v1::Report| {
                let told = report.lines.iter().map(|line| {
                    (line.seats_sold, line.seats_returned, line.kept_minor, line.refund_fee_minor)
                });
                let comparison = compare.then(|| message!(ReportComparison { payments: payments.into() }));
                told.eq([sums])
                    && report.comparison == comparison
                    && report.journals == Some(message!(JournalComparison { performances: 1 }))
            };
            self.demand_such(
                message!(GetReportRequest {
                    performance: performance.into(),
                    from_time,
                    to_time,
                    compare,
                    compare_journals: true,
                }),
                fits,
            )
            .await?;
        }
        let summary = self
            .demand(v1::ReconcileRequest { from_time, to_time: wire_time(self.now_ms()), repair: false })
            .await?
            .event;
        let Some(Event::Summary(summary)) = summary else {
            anyhow::bail!("a reconciliation ends with {summary:?}")
        };
        let is_whole = summary.orders == u64::from(count) && summary.cancelled_minor >= back_minor;
        ensure!(
            is_whole && summary.captured_minor >= sold_minor || !self.has_true_clock(),
            "the summary is {summary:?}"
        );
        Ok(())
    }

    /// The provider counts in other units than the node.
    async fn refund_cents(&self) -> Result<()> {
        // Each currency with an amount in our units, and the same in those of the provider's books.
        let units = [("USD", 1, 1), ("ISK", 1, 100), ("MGA", 100, 1)];
        let (currency, ours, theirs) =
            if self.sale.profile.has_stripe { self.dice.pick(&units) } else { units[0] };
        let (mut terms, price) =
            (self.draft_spare_terms(2, self.now_ms() - DAY_MS).await?, self.dice.pick(&[1_029, 115, 9_000]));
        (terms.currency_code, terms.prices[0].amount_minor) = (currency.into(), price * ours);
        let order =
            self.buy_spare(&self.create_spare(terms).await?.name, "ann", vec![0, 1], "sim.USD.").await?;
        self.demand(v1::RefundOrderRequest {
            seats: vec![1],
            fee_minor: Some(7 * ours),
            ..self.draft_refund(&order)
        })
        .await?;
        self.require_balance(&order.payment_key, (price + 7) * theirs).await?;
        self.require_gap(&order.payment_key, None).await
    }

    async fn refund_by_hand(&self, performance: &str) -> Result<()> {
        let order = self.buy_spare(performance, "ann", vec![0, 1], "").await?;
        let (key, mut gap) =
            (&order.payment_key, (Kind::RefundUnknownToUs, 2 * PRICE_MINOR, 2 * PRICE_MINOR));
        self.require_gap(key, None).await?;
        gap.2 -= self.cancel_in_console(key, 4_000).await;
        self.require_gap(key, Some(gap)).await?;
        let differs = |report: &v1::Report| {
            report
                .comparison
                .as_ref()
                .is_some_and(|told| told.differing == 1 && told.payment_keys == [&**key])
        };
        self.demand_soon(
            message!(GetReportRequest { performance: performance.into(), compare: true }),
            differs,
        )
        .await?;
        let refund = || v1::RefundOrderRequest { seats: vec![1], ..self.draft_refund(&order) };
        let paid_outside = self.dice.roll(0.5);
        self.demand_refusal(v1::RefundOrderRequest { paid_outside, ..refund() }, Reason::RefundFailed)
            .await?;
        if self.dice.roll(0.5) {
            let close = v1::CloseDifferenceRequest { payment_key: key.clone(), reason: "goodwill".into() };
            self.demand_such(close.clone(), |closed| {
                closed.close_reason == "goodwill" && closed.close_time.is_some()
            })
            .await?;
            self.demand_refusal(close, Reason::DifferenceNotFound).await?;
            self.compare_now().await?;
            ensure!(
                self.find_listed_gap(key, false).await?.is_none()
                    && self.find_listed_gap(key, true).await? == Some(gap),
                "{key} is not closed"
            );
        }
        // Another amount opens a closed difference again.
        gap.2 -= self.cancel_in_console(key, PRICE_MINOR - 4_000).await;
        self.require_gap(key, Some(gap)).await?;
        self.demand_such(v1::RefundOrderRequest { paid_by_provider: true, ..refund() }, |order| {
            order.seats_left == [0]
        })
        .await?;
        self.require_gap(key, None).await?;
        self.require_balance(key, PRICE_MINOR).await
    }

    /// A payment that no node has asked for, or one in another currency.
    async fn capture_strangely(&self, terms: &v1::Performance) -> Result<()> {
        let hold = self.hold_spare(&terms.name, "ann", vec![0]).await?;
        if self.dice.roll(0.5) {
            let (key, order_id) = (self.dice.uuid(), format!("{}77", terms.payment_order_id_prefix));
            let confirm =
                serde_json::from_value(json!({ "paymentKey": key, "orderId": order_id, "amount": 500 }))?;
            self.around
                .provider
                .inner()
                .post(Post { order: Order::Confirm(confirm), scope: None, test_code: None })
                .await;
            self.require_gap(&key, Some((Kind::CapturedWithoutOrder, 0, 500))).await?;
            self.cancel_in_console(&key, 500).await;
            return self.require_gap(&key, None).await;
        }
        let payment = self.draft_payment(&hold, "sim.JPY.");
        let refusal = self.demand_refusal(payment.clone(), Reason::PaymentDeclined).await?;
        ensure!(
            refusal
                .metadata
                .get("provider_reason")
                .is_some_and(|reason| reason == "PAYMENT_OF_ANOTHER_AMOUNT"),
            "the refusal is {refusal:?}"
        );
        self.demand(v1::ReleaseHoldRequest {
            name: hold.name,
            buyer_id: hold.buyer_id,
            request_id: self.dice.uuid(),
        })
        .await?;
        self.compare_now().await?;
        self.require_balance(&payment.payment_key, 0).await?;
        self.require_gap(&payment.payment_key, None).await
    }

    /// A dispute blocks refunds until it is won. A lost one is booked as paid by the provider.
    async fn dispute_payment(&self, performance: &str) -> Result<()> {
        let order = self.buy_spare(performance, "ann", vec![0], "").await?;
        let (key, stripe) = (&order.payment_key, self.around.provider.stripe().context("no Stripe")?);
        let set_dispute =
            |status| stripe.change(|account| account.set_dispute(&order.payment_intent, status));
        set_dispute("needs_response");
        self.require_gap(key, Some((Kind::Disputed, PRICE_MINOR, 0))).await?;
        self.demand_refusal(self.draft_refund(&order), Reason::RefundFailed).await?;
        let paid_by_provider = self.dice.roll(0.5);
        set_dispute(if paid_by_provider { "lost" } else { "won" });
        self.demand(v1::RefundOrderRequest { paid_by_provider, ..self.draft_refund(&order) }).await?;
        self.require_balance(key, 0).await?;
        self.require_gap(key, None).await
    }

    async fn end_stuck_refund(&self, performance: &str) -> Result<()> {
        let card = if self.sale.profile.has_stripe {
            "sim.refund-error-999."
        } else {
            "sim.cancel-PROVIDER_ERROR-always."
        };
        let order = self.buy_spare(performance, "ann", vec![0], card).await?;
        self.ask(self.draft_refund(&order)).await.ok();
        let get = v1::GetOrderRequest { name: order.name.clone(), with_actions: false };
        if self.demand(get.clone()).await?.state() != State::Refunding {
            return Ok(());
        }
        self.ask(v1::EndRefundRequest { name: order.name.clone(), reason: "stuck".into() }).await.ok();
        self.attempt_until_final(v1::EndRefundRequest { name: order.name.clone(), reason: "stuck".into() })
            .await;
        self.demand_soon(get, |order| {
            order.state() == State::Paid && order.refunds[0].failure.starts_with("ENDED_BY_HAND")
        })
        .await?;
        self.demand_such(
            v1::RefundOrderRequest { paid_outside: true, ..self.draft_refund(&order) },
            |order| order.state() == State::Refunded,
        )
        .await?;
        self.require_balance(&order.payment_key, PRICE_MINOR).await?;
        self.require_gap(&order.payment_key, None).await
    }

    /// The shop refuses the refund that a cancellation owes, and pays it after all.
    async fn refuse_own_refund(&self, performance: &str) -> Result<()> {
        let hold = self.hold_spare(performance, "ann", vec![0]).await?;
        let v1::PayHoldRequest { hold, buyer_id, amount_minor, payment_key, request_id, .. } =
            self.draft_payment(&hold, "");
        let begin = message!(BeginPaymentRequest {
            hold,
            buyer_id,
            amount_minor,
            payment_key,
            request_id,
            settle_within: wire_span(60_000)
        });
        let name = self.demand(begin).await?.name;
        self.demand(message!(SettlePaymentRequest {
            name: name.clone(),
            outcome: v1::MoneyOutcome::Moved.into()
        }))
        .await?;
        self.demand(v1::CancelPerformanceRequest { name: performance.into(), reason: "storm".into() })
            .await?;
        let refund = self
            .demand_soon(v1::GetOrderRequest { name: name.clone(), with_actions: false }, |order| {
                order.state() == State::Refunding
            })
            .await?
            .refunds[0]
            .number;
        let settle = |outcome: v1::MoneyOutcome, reason: &str| v1::SettleRefundRequest {
            name: name.clone(),
            refund,
            outcome: outcome.into(),
            reason: reason.into(),
            confirmation_id: String::new(),
        };
        self.demand_such(settle(v1::MoneyOutcome::Refused, "closed"), |order| order.state() == State::Paid)
            .await?;
        let listed = self.find_listed_gap(&name, false).await?;
        ensure!(
            listed.is_some_and(|(kind, ..)| kind == Kind::RefundRefused),
            "the refused refund of {name} is listed as {listed:?}"
        );
        self.demand_such(settle(v1::MoneyOutcome::Moved, ""), |order| order.refunded_minor == PRICE_MINOR)
            .await?;
        ensure!(self.find_listed_gap(&name, false).await?.is_none(), "the refund of {name} is still listed");
        Ok(())
    }

    async fn cancel_with_refusal(&self, performance: &str) -> Result<()> {
        let (count, mut keys) = (2 + self.dice.below(10), Vec::new());
        let refused = self.dice.below(count + 2);
        for seat in 0..count {
            let card = match seat == refused {
                true if self.sale.profile.has_stripe => "sim.refund-refused.",
                true => "sim.cancel-NOT_CANCELABLE_PAYMENT-always.",
                false => "",
            };
            keys.push(
                self.buy_spare(performance, &format!("fan-{seat}"), vec![seat], card).await?.payment_key,
            );
        }
        let name = self
            .demand(v1::CancelPerformanceRequest { name: performance.into(), reason: "storm".into() })
            .await?
            .job;
        let state = if refused < count { v1::job::State::Failed } else { v1::job::State::Succeeded };
        let is_done =
            |job: &v1::Job| job.state() == state && job.total == Some(job.done) && job.done >= count.into();
        self.demand_soon(v1::GetJobRequest { name }, is_done).await?;
        for (seat, key) in (0..).zip(&keys) {
            self.require_balance(key, if seat == refused { PRICE_MINOR } else { 0 }).await?;
            let listed = self.find_listed_gap(key, false).await?.map(|(kind, ..)| kind);
            ensure!(
                listed == (seat == refused).then_some(Kind::RefundRefused),
                "{key} is listed as {listed:?}"
            );
        }
        Ok(())
    }

    fn draft_refund(&self, order: &v1::Order) -> v1::RefundOrderRequest {
        message!(RefundOrderRequest { name: order.name.clone(), request_id: self.dice.uuid() })
    }

    /// Pays back as staff do in the provider's console. Returns the amount.
    pub(in crate::clients) async fn cancel_in_console(&self, key: &str, amount_minor: i64) -> i64 {
        self.world()
            .note(&self.name, format_args!("pays {amount_minor} of {key} back in the provider's console"));
        self.around.provider.refund_by_hand(key, amount_minor).await;
        amount_minor
    }

    async fn require_balance(&self, key: &str, balance_minor: i64) -> Result<()> {
        let read = || {
            let lines =
                self.around.provider.list_payments().into_iter().filter(|line| line.payment_key == key);
            lines.map(|line| line.captured_amount - line.refunded_amount).sum::<i64>()
        };
        for _ in (0..POLLS_MAX).take_while(|_| read() != balance_minor) {
            sleep(POLL_EVERY).await;
        }
        ensure!(read() == balance_minor, "the provider has {} of {key} instead of {balance_minor}", read());
        Ok(())
    }

    /// Reconciles the last minute with repairs, at every node.
    async fn compare_now(&self) -> Result<Vec<v1::PaymentDifference>> {
        let window = v1::ReconcileRequest {
            from_time: wire_time(self.now_ms() - 60_000),
            to_time: wire_time(self.now_ms() + 5_000),
            repair: true,
        };
        let mut found = Vec::new();
        for node in self.list_live_nodes() {
            let (mut repaired, mut left) = (0, 0);
            for event in
                self.demand_all(Some(node), window).await?.into_iter().filter_map(|response| response.event)
            {
                match event {
                    Event::Difference(difference) => {
                        *(if difference.repaired { &mut repaired } else { &mut left }) += 1;
                        found.push(difference);
                    }
                    Event::Summary(told) => ensure!(
                        told.repaired == repaired && (left..=left + told.elsewhere).contains(&told.left),
                        "{left} differences are left, but {told:?}"
                    ),
                    Event::Progress(_) => {}
                }
            }
        }
        Ok(found)
    }

    /// Both a reconciliation and the list must have this difference, or none.
    async fn require_gap(&self, key: &str, gap: Option<Gap>) -> Result<()> {
        let found =
            self.compare_now().await?.into_iter().filter(|found| found.payment_key == key && !found.repaired);
        let found: Vec<Gap> =
            found.map(|found| (found.kind(), found.ours_minor, found.theirs_minor)).collect();
        let listed = self.find_listed_gap(key, false).await?;
        let is_found = gap.map_or(found.is_empty(), |gap| found.contains(&gap));
        ensure!(
            is_found && listed == gap,
            "{key} must differ as {gap:?}, but is found as {found:?} and listed as {listed:?}"
        );
        Ok(())
    }

    async fn find_listed_gap(&self, key: &str, show_closed: bool) -> Result<Option<Gap>> {
        let mut request = message!(ListDifferencesRequest { show_closed, page_size: 2 });
        loop {
            let page = self.demand(request.clone()).await?;
            let found = page.differences.iter().find(|listed| listed.payment_key == key);
            if found.is_some() || page.next_page_token.is_empty() {
                return Ok(found.map(|found| (found.kind(), found.ours_minor, found.theirs_minor)));
            }
            request.page_token = page.next_page_token;
        }
    }
}
