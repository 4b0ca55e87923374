//! Reads from Stripe: the record of a payment, the payment that an object belongs to, and the account's transactions.

use earlybird_engine::Timestamp;
use serde::Deserialize as _;

use super::amount::from_stripe;
use super::wire::{
    BalanceTransaction, DisputeObject, IntentObject, ListObject, MovementObject, NamedObject, RefundObject,
};
use super::{EXPAND_CHARGE, StripeGateway, record};
use crate::payments::provider::intents::IntentState;
use crate::payments::{
    Direction, GatewayError, PaymentName, PaymentRecord, Transaction, TransactionPage, UnreadableTransaction,
    Window,
};

/// Stripe's limit for a page.
const PAGE: (&str, &str) = ("limit", "100");
/// No order has nearly as many refunds.
const REFUND_PAGES_MAX: usize = 20;

impl StripeGateway {
    pub(super) async fn get_intent(&self, intent: &str) -> Result<Option<IntentObject>, GatewayError> {
        self.client.get(&["payment_intents", intent], &[EXPAND_CHARGE]).await
    }

    pub(super) async fn read_state(&self, intent: IntentObject) -> Result<IntentState, GatewayError> {
        if intent.status == "succeeded" {
            return Ok(IntentState::Succeeded(Box::new(self.complete_record(intent).await?)));
        }
        record::read_open_state(intent).map_err(GatewayError::from_indefinite_answer)
    }

    /// The record of an intent. Further calls are needed only for a dispute, or for more than ten refunds.
    pub(super) async fn complete_record(
        &self,
        mut intent: IntentObject,
    ) -> Result<PaymentRecord, GatewayError> {
        let (mut refunds, mut disputes) = (Vec::new(), Vec::new());
        if let Some(charge) = intent.latest_charge.as_mut().filter(|_| intent.status == "succeeded") {
            refunds = match charge.refunds.take().filter(|list| !list.has_more) {
                Some(list) => list.data,
                None => self.list_refunds(&intent.id).await?,
            };
            if charge.disputed {
                let query = [("payment_intent", intent.id.as_str()), PAGE];
                disputes =
                    self.client.require::<ListObject<DisputeObject>>(&["disputes"], &query).await?.data;
            }
        }
        record::read_payment(&self.account, &intent, &refunds, &disputes)
            .map_err(GatewayError::from_indefinite_answer)
    }

    async fn list_refunds(&self, intent: &str) -> Result<Vec<RefundObject>, GatewayError> {
        let mut refunds: Vec<RefundObject> = Vec::new();
        for _ in 0..REFUND_PAGES_MAX {
            let mut query = vec![("payment_intent", intent), PAGE];
            query.extend(refunds.last().map(|last| ("starting_after", last.id.as_str())));
            let page: ListObject<RefundObject> = self.client.require(&["refunds"], &query).await?;
            refunds.extend(page.data);
            if !page.has_more {
                return Ok(refunds);
            }
        }
        Err(GatewayError::from_indefinite_answer("the list of refunds has no end"))
    }

    /// None for another shop's object. Disputes, and refunds from Stripe's dashboard, have no metadata, so their intent is read.
    pub(super) async fn find_payment_name(
        &self,
        object: &MovementObject,
    ) -> Result<Option<PaymentName>, GatewayError> {
        if object.metadata.is_foreign(&self.config.installation) {
            return Ok(None);
        }
        let name = object.metadata.read_payment_name();
        let may_be_ours = name.is_none() && matches!(object.object.as_str(), "refund" | "dispute");
        let Some(intent) = object.payment_intent.as_deref().filter(|_| may_be_ours) else { return Ok(name) };
        let intent = self.client.get::<NamedObject>(&["payment_intents", intent], &[]).await?;
        let own = intent.filter(|intent| !intent.metadata.is_foreign(&self.config.installation));
        Ok(own.and_then(|intent| intent.metadata.read_payment_name()))
    }

    /// Lists balance transactions, the newest first. A list of intents would miss later refunds and disputes.
    pub(super) async fn list_balance(
        &self,
        window: Window,
        after: Option<&str>,
    ) -> Result<TransactionPage, GatewayError> {
        let (from, to) = ((window.from.0 / 1_000).to_string(), (window.to.0 / 1_000).to_string());
        let mut query =
            vec![("created[gte]", from.as_str()), ("created[lte]", &to), ("expand[]", "data.source"), PAGE];
        query.extend(after.map(|after| ("starting_after", after)));
        let listed: ListObject<BalanceTransaction> =
            self.client.require(&["balance_transactions"], &query).await?;
        let next_after = listed.data.last().filter(|_| listed.has_more).map(|last| last.id.clone());
        let mut page = TransactionPage { next_after, ..TransactionPage::default() };
        for transaction in listed.data {
            self.add_transaction(transaction, &mut page).await?;
        }
        Ok(page)
    }

    async fn add_transaction(
        &self,
        listed: BalanceTransaction,
        page: &mut TransactionPage,
    ) -> Result<(), GatewayError> {
        // Payouts and Stripe's own fees belong to no payment.
        if !matches!(listed.source["object"].as_str(), Some("charge" | "refund" | "dispute")) {
            return Ok(());
        }
        let transaction_key = listed.id;
        let source = match MovementObject::deserialize(listed.source) {
            Ok(source) => source,
            Err(error) => {
                page.unreadable.push(UnreadableTransaction {
                    transaction_key,
                    payment: None,
                    why: error.to_string(),
                });
                return Ok(());
            }
        };
        let Some(payment) = self.find_payment_name(&source).await? else { return Ok(()) };
        match from_stripe(source.amount, &source.currency) {
            Ok(amount_minor) => page.transactions.push(Transaction {
                transaction_key,
                payment,
                direction: match listed.amount.signum() {
                    1 => Direction::Captured,
                    -1 => Direction::Cancelled,
                    _ => Direction::Neither,
                },
                amount_minor,
                currency: source.currency.to_ascii_uppercase(),
                at: Timestamp(listed.created.saturating_mul(1_000)),
            }),
            Err(why) => {
                page.unreadable.push(UnreadableTransaction { transaction_key, payment: Some(payment), why })
            }
        }
        Ok(())
    }
}
