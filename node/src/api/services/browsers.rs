//! The `Browsers` service.

use std::sync::Arc;

use earlybird_core::config::BrowsersConfig;
use earlybird_core::node::Node;
use earlybird_persistence::PerformanceId;
use earlybird_proto::v1::{self, browsers_server::Browsers};
use tonic::{Request, Response, Status};

use crate::api::auth::{BrowserSessions, Caller};
use crate::api::errors::{Problem, Reason};
use crate::api::viewers::Viewers;
use crate::api::wire::time::{remaining, wire_time};
use crate::api::wire::{names, validate};

pub(crate) struct BrowsersService {
    pub(crate) node: Arc<Node>,
    pub(crate) sessions: Arc<BrowserSessions>,
    pub(crate) config: BrowsersConfig,
    pub(crate) viewers: Arc<Viewers>,
}

impl Browsers for BrowsersService {
    async fn create_browser_session(
        &self,
        request: Request<v1::CreateBrowserSessionRequest>,
    ) -> Result<Response<v1::BrowserSession>, Status> {
        let caller = Caller::of_request(&request);
        caller.require_bff()?;
        let v1::CreateBrowserSessionRequest { performance, buyer_id, origin } = request.into_inner();
        let id = PerformanceId::from(names::performance("performance", &performance)?);
        caller.may_see(id.as_str())?;
        let buyer = validate::buyer(buyer_id)?;
        if !self.config.origins.contains(&origin) {
            return Err(Problem::invalid_field("origin", "is not among browsers.origins of the node").into());
        }
        if self.node.catalog.performance(&id).await.map_err(Problem::from)?.is_none() {
            let message = format!("there is no performance named {performance}");
            return Err(Problem::new(Reason::PerformanceNotFound, message).into());
        }
        self.viewers.count_session();
        let life = self.config.session_ttl;
        let (token, expires_at) = self.sessions.open_session(buyer.0.into(), id.to_string(), origin, life);
        Ok(Response::new(v1::BrowserSession {
            token,
            expire_time: Some(wire_time(expires_at)),
            remaining: Some(remaining(self.node.clock.store_time(), expires_at)),
        }))
    }
}
