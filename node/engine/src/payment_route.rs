//! The route of an order's money. It is fixed when the payment begins, so refunds follow it after the node's settings have changed.

use prost::Message;
use serde::Serialize;

use crate::{OrderId, Timestamp};

/// The decline reason of an order whose buyer has not completed the provider's action, such as 3-D Secure.
pub const ACTION_NOT_COMPLETED: &str = "ACTION_NOT_COMPLETED";

/// The party that moves the money of an order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PaymentRoute<'s> {
    /// The node asks a payment provider.
    Provider(&'s ProviderRoute),
    /// A service of the operator moves it, and reports the outcome.
    OwnService,
    /// The box office has taken it, or has given the seats away.
    Counter,
}

/// A payment provider and an account there. The default stands for the one provider of formats 2 to 9, and is never stored.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct ProviderRoute {
    /// The provider's name in the node's settings.
    #[prost(string, tag = "1")]
    pub provider: String,
    /// The organiser whose account it is; empty for the house's.
    #[prost(string, tag = "2")]
    pub account: String,
    /// Where the provider sends the buyer after a redirect; may be empty.
    #[prost(string, tag = "3")]
    pub return_url: String,
    /// None until [`crate::Event::IntentCreated`].
    #[prost(message, optional, tag = "4")]
    pub intent: Option<PaymentIntent>,
}

/// The provider's object for a payment. It is durable before it is confirmed, so every later owner can read or cancel it.
#[derive(Clone, PartialEq, Eq, Message, Serialize)]
pub struct PaymentIntent {
    #[prost(uint64, tag = "1")]
    pub order: u64,
    /// The provider's id.
    #[prost(string, tag = "2")]
    pub id: String,
    /// When the node cancels it, unless it has succeeded.
    #[prost(uint64, tag = "3")]
    pub deadline_ms: u64,
}

impl PaymentIntent {
    #[must_use]
    pub fn order_id(&self) -> OrderId {
        OrderId(self.order)
    }

    #[must_use]
    pub fn deadline(&self) -> Timestamp {
        Timestamp(self.deadline_ms)
    }
}

impl<'s> PaymentRoute<'s> {
    /// None if no provider is asked.
    #[must_use]
    pub fn provider(self) -> Option<&'s ProviderRoute> {
        match self {
            Self::Provider(route) => Some(route),
            Self::OwnService | Self::Counter => None,
        }
    }
}

pub(crate) static DEFAULT_ROUTE: ProviderRoute = ProviderRoute {
    provider: String::new(),
    account: String::new(),
    return_url: String::new(),
    intent: None,
};
