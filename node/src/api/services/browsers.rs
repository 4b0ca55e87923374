//! The `Browsers` service.

use std::sync::Arc;

use earlybird_core::config::BrowsersConfig;
use earlybird_core::node::Node;
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1;

use crate::api::auth::{BrowserSessions, Caller};
use crate::api::errors::{Problem, Reason};
use crate::api::viewers::Viewers;
use crate::api::wire::time::{remaining, wire_time};
use crate::api::wire::validate;

#[derive(Clone)]
pub(crate) struct BrowsersService {
    pub(crate) node: Arc<Node>,
    pub(crate) sessions: Arc<BrowserSessions>,
    pub(crate) config: BrowsersConfig,
    pub(crate) viewers: Arc<Viewers>,
}

impl BrowsersService {
    pub(crate) fn new(node: Arc<Node>, sessions: Arc<BrowserSessions>, config: BrowsersConfig) -> Self {
        let viewers = Arc::new(Viewers::new(config.seat_map_streams_max, config.session_ttl));
        Self { node, sessions, config, viewers }
    }

    pub(super) async fn create_browser_session(
        &self,
        caller: &Caller,
        request: v1::CreateBrowserSessionRequest,
    ) -> Result<v1::BrowserSession, Problem> {
        let v1::CreateBrowserSessionRequest { performance, buyer_id, origin } = request;
        let id = PerformanceId::from(caller.see_performance("performance", &performance)?);
        let buyer = validate::buyer(buyer_id)?;
        if !self.config.origins.contains(&origin) {
            return Err(Problem::invalid_field("origin", "is not among browsers.origins of the node"));
        }
        if self.node.catalog.performance(&id).await?.is_none() {
            let message = format!("there is no performance named {performance}");
            return Err(Problem::new(Reason::PerformanceNotFound, message));
        }
        self.viewers.count_session();
        let life = self.config.session_ttl;
        let (token, expires_at) = self.sessions.open_session(buyer.0.into(), id.to_string(), origin, life);
        Ok(v1::BrowserSession {
            token,
            expire_time: Some(wire_time(expires_at)),
            remaining: Some(remaining(self.node.clock.store_time(), expires_at)),
        })
    }
}
