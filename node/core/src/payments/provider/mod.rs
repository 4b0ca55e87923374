//! The payment providers: their interfaces, their implementations, and the choice among them. No file here knows journals.

pub(super) mod accounts;
pub(super) mod gateway;
pub(super) mod health;
pub(super) mod http;
pub(super) mod intents;
pub(super) mod open;
pub(super) mod probe;
pub(super) mod rate_queue;
pub(super) mod stripe;
pub(super) mod toss;
pub(super) mod webhook;
