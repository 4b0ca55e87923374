//! A simulator of one Stripe account.
//!
//! It has payment intents with actions, refunds, disputes, balance transactions and signed webhooks. It keeps idempotency keys with their
//! errors, and limits the rate of calls. It fails by chance ([`Behaviour`]) or as a confirmation token asks (`script.rs`).

mod account;
mod api;
mod behaviour;
mod control;
mod error;
mod idempotency;
mod page;
mod params;
mod provider;
mod rate_limit;
mod script;
mod simulator;
mod webhook;

pub use account::{Account, ActionEnd};
pub use api::build_router;
pub use behaviour::Behaviour;
pub use provider::{Options, Provider, SECRET_KEY, WEBHOOK_SECRET};
pub use simulator::Simulator;
pub use webhook::sign_webhook;
