//! A simulator without sockets, on a clock that it is given.

use std::collections::VecDeque;
use std::sync::Arc;

use axum::body::HttpBody;
use axum::response::Response;
use axum::{BoxError, Router};
use bytes::Bytes;
use http::Request;
use provider_sim::{HungUp, call_in_process};

use crate::api::{Shop, router};
use crate::fault::Behaviour;
use crate::ledger::Ledger;
use crate::provider::Provider;
use crate::simulator::SECRET_KEY;
use crate::time::from_unix_ms;

/// Answers the same requests as a simulator on a port, with the key [`SECRET_KEY`]. Clones share the ledger.
#[derive(Clone)]
pub struct InProcessSimulator {
    provider: Arc<Provider>,
    router: Router,
}

impl InProcessSimulator {
    /// Starts on the current runtime, prompt and faultless, and without webhooks. `unix_ms` is its clock.
    #[must_use]
    pub fn start(seed: u64, unix_ms: impl Fn() -> i64 + Send + Sync + 'static) -> Self {
        let clock = Box::new(move || from_unix_ms(unix_ms()));
        let provider = Provider::new(Ledger::in_memory(), VecDeque::new(), Behaviour::default(), seed, clock);
        let router = router(Shop { provider: Arc::clone(&provider), secret_key: SECRET_KEY.into() });
        Self { provider, router }
    }

    #[must_use]
    pub fn provider(&self) -> &Arc<Provider> {
        &self.provider
    }

    /// Answers one request.
    ///
    /// # Errors
    /// When the provider hangs up, which it also does after a long silence.
    pub async fn call<B>(&self, request: Request<B>) -> Result<Response, HungUp>
    where
        B: HttpBody<Data = Bytes, Error: Into<BoxError>> + Send + 'static,
    {
        call_in_process(&self.router, request).await
    }
}
