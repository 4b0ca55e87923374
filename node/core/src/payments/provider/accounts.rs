//! All accounts that a node has at payment providers. Each call goes to the account that its order's route names.

use std::collections::BTreeMap;
use std::sync::Arc;

use earlybird_engine::{ProviderRoute, Timestamp};
use earlybird_proto::names::organiser_of;
use earlybird_text::money::TOSS_CURRENCIES;
use http::HeaderMap;

use super::gateway::{
    Cancellation, Charge, Confirmation, GatewayError, PaymentGateway, PaymentName, PaymentRecord,
    RefusalKind, TransactionPage, Window,
};
use super::intents::IntentGateway;
use super::toss;
use super::webhook::{ReadWebhook, WebhookFault};
use crate::config::{Gateway, PaymentsConfig};

/// Starts the key of a page in an account with intents. No organiser's name has this character, so it starts no other key.
const INTENT_PAGE: char = '#';

/// An account at a provider with intents.
pub(super) struct IntentAccount {
    pub(super) provider: Gateway,
    /// Empty for the house.
    pub(super) organiser: String,
    pub(super) gateway: Arc<dyn IntentGateway>,
}

pub struct ProviderAccounts {
    pub(super) config: PaymentsConfig,
    /// The accounts of the default route; none without any key for it.
    pub(super) direct: Option<Arc<dyn PaymentGateway>>,
    /// By [`name_account`].
    pub(super) with_intents: BTreeMap<String, IntentAccount>,
}

/// The name of an account in keys, receipts and the store.
pub(super) fn name_account(provider: &str, organiser: &str) -> String {
    if organiser.is_empty() { provider.to_owned() } else { format!("{provider}:{organiser}") }
}

/// Whether payments of a route have intents. The default route has none.
pub(crate) fn has_intents(route: &ProviderRoute) -> bool {
    !route.provider.is_empty()
}

impl ProviderAccounts {
    /// The organiser is empty for the account of the house.
    pub(crate) fn choose_account<'p>(&self, performance: &'p str) -> (Gateway, &'p str) {
        let own = organiser_of(performance)
            .and_then(|name| Some((self.config.find_organiser_gateway(name)?, name)));
        own.unwrap_or((self.config.gateway, ""))
    }

    pub(crate) fn accepts_currency(&self, performance: &str, currency: &str) -> bool {
        self.config.own_service
            || self.choose_account(performance).0 != Gateway::Toss
            || TOSS_CURRENCIES.contains(&currency)
    }

    /// The route of a new payment in a performance; none for the default route.
    pub(crate) fn choose_route(&self, performance: &str) -> Option<ProviderRoute> {
        let (gateway, account) = self.choose_account(performance);
        (gateway != Gateway::OF_DEFAULT_ROUTE).then(|| ProviderRoute {
            provider: gateway.name().to_owned(),
            account: account.to_owned(),
            ..ProviderRoute::default()
        })
    }

    /// Whether payments are on, and this node has no key for a route.
    pub(crate) fn lacks_account(&self, route: &ProviderRoute) -> bool {
        let has_key = if has_intents(route) {
            self.find_intent_gateway(route).is_some()
        } else {
            self.direct.is_some()
        };
        self.config.gateway != Gateway::Off && !has_key
    }

    pub(crate) fn find_intent_gateway(&self, route: &ProviderRoute) -> Option<&dyn IntentGateway> {
        Some(&*self.with_intents.get(&name_account(&route.provider, &route.account))?.gateway)
    }

    pub(crate) fn require_intent_gateway(
        &self,
        route: &ProviderRoute,
    ) -> Result<&dyn IntentGateway, GatewayError> {
        self.find_intent_gateway(route)
            .ok_or_else(|| self.report_missing_key(&name_account(&route.provider, &route.account)))
    }

    fn require_direct_gateway(&self) -> Result<&dyn PaymentGateway, GatewayError> {
        self.direct.as_deref().ok_or_else(|| self.report_missing_key(Gateway::OF_DEFAULT_ROUTE.name()))
    }

    fn report_missing_key(&self, account: &str) -> GatewayError {
        if self.config.gateway == Gateway::Off {
            return GatewayError::Misconfigured("payments are off".to_owned());
        }
        metrics::counter!("earlybird_payments_misconfigured_total").increment(1);
        GatewayError::Misconfigured(format!("this node has no key for the account {account}"))
    }

    /// Charges a payment of the default route.
    pub(crate) async fn confirm_charge(&self, charge: &Charge) -> Result<Confirmation, GatewayError> {
        self.require_direct_gateway()?.confirm_charge(charge).await
    }

    pub(crate) async fn find_payment(
        &self,
        payment: &PaymentName,
        route: &ProviderRoute,
    ) -> Result<Option<PaymentRecord>, GatewayError> {
        if !has_intents(route) {
            return self.require_direct_gateway()?.find_payment(payment).await;
        }
        let intent = route.intent.as_ref().map(|intent| intent.id.as_str());
        self.require_intent_gateway(route)?.find_payment(payment, intent).await
    }

    /// Looks for a payment without an order, and so without a route, in every account that could have it.
    pub(crate) async fn search_payment(
        &self,
        payment: &PaymentName,
    ) -> Result<Option<PaymentRecord>, GatewayError> {
        for account in self.with_intents.values().filter(|account| account.serves(&payment.order_reference)) {
            if let Some(record) = account.gateway.find_payment(payment, None).await? {
                return Ok(Some(record));
            }
        }
        match &self.direct {
            Some(direct) => direct.find_payment(payment).await,
            None => Ok(None),
        }
    }

    pub(crate) async fn cancel_payment(&self, cancellation: &Cancellation) -> Result<(), GatewayError> {
        if has_intents(&cancellation.route) {
            self.require_intent_gateway(&cancellation.route)?.refund_payment(cancellation).await
        } else {
            self.require_direct_gateway()?.cancel_payment(cancellation).await
        }
    }

    /// Lists one account after the other, as [`PaymentGateway::list_transactions`] does for those of the default route.
    pub(crate) async fn list_transactions(
        &self,
        performance: Option<&str>,
        window: Window,
        after: Option<&str>,
        limit: usize,
    ) -> Result<TransactionPage, GatewayError> {
        let place = after.and_then(|after| after.strip_prefix(INTENT_PAGE)?.split_once('/'));
        let (listed, mut page) = match (place, &self.direct) {
            (None, None) => ("", TransactionPage::default()),
            (None, Some(direct)) => ("", direct.list_transactions(performance, window, after, limit).await?),
            (Some((name, key)), _) => (name, self.list_intent_account(name, window, key).await?),
        };
        if page.next_after.is_none() {
            let mut later = self.with_intents.iter().filter(|(name, _)| name.as_str() > listed);
            let next = later.find(|(_, account)| performance.is_none_or(|id| account.serves(id)));
            page.next_after = next.map(|(name, _)| format!("{INTENT_PAGE}{name}/"));
        }
        Ok(page)
    }

    async fn list_intent_account(
        &self,
        name: &str,
        window: Window,
        key: &str,
    ) -> Result<TransactionPage, GatewayError> {
        let IntentAccount { organiser, gateway, .. } =
            self.with_intents.get(name).ok_or_else(|| self.report_missing_key(name))?;
        match gateway.list_transactions(window, Some(key).filter(|key| !key.is_empty())).await {
            Ok(page) => {
                let next_after = page.next_after.map(|next| format!("{INTENT_PAGE}{name}/{next}"));
                Ok(TransactionPage { next_after, ..page })
            }
            Err(error) if organiser.is_empty() => Err(error),
            // The accounts of the others are listed all the same.
            Err(error) => Ok(TransactionPage::of_refused_account(organiser, &error)),
        }
    }

    /// Verifies and reads a webhook that has come to the path of a provider.
    pub(crate) async fn read_webhook(
        &self,
        provider: Gateway,
        headers: &HeaderMap,
        body: &[u8],
        now: Timestamp,
    ) -> Result<ReadWebhook, WebhookFault> {
        if provider == Gateway::OF_DEFAULT_ROUTE {
            return toss::read_webhook(headers, body);
        }
        for account in self.with_intents.values().filter(|account| account.provider == provider) {
            match account.gateway.read_webhook(headers, body, now).await {
                Err(WebhookFault::Forged) => {}
                read => return read,
            }
        }
        Err(WebhookFault::Forged)
    }
}

/// The kind of a code with which the provider of a route has refused a call.
pub(crate) fn classify_refusal(route: &ProviderRoute, code: &str) -> RefusalKind {
    if has_intents(route) { RefusalKind::Other } else { toss::classify_code(code) }
}

impl IntentAccount {
    /// Whether the account can have payments of a performance, given by its id or by an order reference.
    fn serves(&self, performance: &str) -> bool {
        self.organiser.is_empty() || organiser_of(performance) == Some(&self.organiser)
    }
}
