//! The calls that a page's seat map or waiting room makes to the node.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, bail, ensure};
use bytes::{Buf as _, Bytes, BytesMut};
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use http::{Request, Response, StatusCode};
use http_body_util::BodyExt as _;
use hyper::body::Incoming;
use parking_lot::Mutex;
use prost::Message;
use serde_json::Value;
use tokio::time::{Instant, sleep};
use tonic::{Code, Status};
use url::Url;

use super::browser::{Browser, read_text};
use super::page::ShopPage;
use crate::answer::Answer;
use crate::limits::BACKOFF_MAX;

const BACKOFF_FIRST: Duration = Duration::from_millis(200);

pub(super) struct Element {
    pub(super) browser: Arc<Browser>,
    pub(super) buyer_id: String,
    pub(super) performance: String,
    server: Url,
    token: Mutex<String>,
}

/// The messages of a gRPC-Web response.
pub(super) struct Messages {
    body: Incoming,
    buffer: BytesMut,
}

impl Messages {
    /// None at the trailers, and if the response breaks off.
    pub(super) async fn next<M: Message + Default>(&mut self) -> Option<M> {
        loop {
            let mut rest = &self.buffer[..];
            if let (Ok(0), Ok(length)) = (rest.try_get_u8(), rest.try_get_u32())
                && rest.len() >= length as usize
            {
                self.buffer.advance(5);
                return M::decode(self.buffer.split_to(length as usize)).ok();
            }
            self.buffer.extend_from_slice(self.body.frame().await?.ok()?.data_ref()?);
        }
    }
}

impl Element {
    pub(super) fn find(browser: &Arc<Browser>, page: &ShopPage) -> anyhow::Result<Self> {
        let read = |name| {
            page.element
                .get(name)
                .cloned()
                .with_context(|| format!("{} has no seat map; is the buyer signed in?", page.url.path()))
        };
        Ok(Self {
            browser: Arc::clone(browser),
            buyer_id: read("buyer")?,
            performance: read("performance")?,
            server: format!("{}/", read("server")?).parse()?,
            token: Mutex::new(read("token")?),
        })
    }

    /// Repeats an attempt with the element's pauses, for the patience of the run.
    pub(super) async fn retry<T, F: Future<Output = anyhow::Result<T>>>(
        &self,
        mut attempt: impl FnMut() -> F,
    ) -> anyhow::Result<T> {
        let (deadline, mut pause) = (Instant::now() + self.browser.network.patience, BACKOFF_FIRST);
        loop {
            match attempt().await {
                Err(error) if Instant::now() < deadline => {
                    self.browser.network.tally.count_error(format!("retried: {error:#}"))
                }
                outcome => return outcome,
            }
            sleep(pause.mul_f64(rand::random_range(0.5..1.5))).await;
            pause = (pause * 2).min(BACKOFF_MAX);
        }
    }

    /// None if it has not changed.
    pub(super) async fn read_resource(&self, name: &str) -> anyhow::Result<Option<Response<Bytes>>> {
        let url = self.server.join(&format!("v1/{name}"))?;
        Box::pin(self.retry(|| self.browser.get_if_changed(&url))).await
    }

    /// The inner error is a definite refusal.
    pub(super) async fn call<M: Message + Default>(
        &self,
        method: &str,
        request: Vec<u8>,
    ) -> anyhow::Result<Result<M, Answer>> {
        let attempt = || async {
            match self.open_stream(method, &request).await? {
                Ok(mut messages) => {
                    let reply = messages.next().await.context("a reply broke off")?;
                    messages.next::<()>().await;
                    Ok(Ok(reply))
                }
                Err(Answer::Busy(_)) => bail!("OVERLOADED"),
                Err(refusal) => Ok(Err(refusal)),
            }
        };
        Box::pin(self.retry(attempt)).await
    }

    pub(super) async fn read<M: Message + Default>(
        &self,
        method: &str,
        request: Vec<u8>,
    ) -> anyhow::Result<M> {
        self.call(method, request).await?.map_err(|refusal| anyhow::anyhow!("{method}: {refusal:?}"))
    }

    pub(super) async fn open_stream(
        &self,
        method: &str,
        message: &[u8],
    ) -> anyhow::Result<Result<Messages, Answer>> {
        let mut request = Request::builder()
            .header(CONTENT_TYPE, "application/grpc-web+proto")
            .header("x-grpc-web", "1")
            .header("x-user-agent", "rush");
        if !method.contains("/Watch") {
            request = request.header("grpc-timeout", "10000m");
        }
        let response = self
            .post(method, request, [&[0][..], &(message.len() as u32).to_be_bytes(), message].concat())
            .await?;
        ensure!(response.status().is_success(), "a call has status {}", response.status());
        let Some(status) = Status::from_header_map(response.headers()) else {
            return Ok(Ok(Messages { body: response.into_body(), buffer: BytesMut::new() }));
        };
        self.browser.read_body(response).await?;
        if status.code() == Code::Unauthenticated {
            Box::pin(self.renew_token()).await?;
            bail!("TOKEN_EXPIRED");
        }
        match Answer::of_status(&status) {
            Answer::Unknown(cause) => bail!(cause.name()),
            refusal => Ok(Err(refusal)),
        }
    }

    pub(super) async fn call_with_json(&self, method: &str, message: &Value) -> anyhow::Result<Value> {
        let attempt = || async {
            let response = self
                .post(
                    method,
                    Request::builder().header(CONTENT_TYPE, "application/json"),
                    serde_json::to_vec(message)?,
                )
                .await?;
            let response = self.browser.read_body(response).await?;
            if response.status() == StatusCode::UNAUTHORIZED {
                self.renew_token().await?;
            }
            ensure!(response.status().is_success(), "{method} has status {}", response.status());
            Ok(serde_json::from_slice(response.body())?)
        };
        Box::pin(self.retry(attempt)).await
    }

    async fn post(
        &self,
        method: &str,
        request: http::request::Builder,
        body: Vec<u8>,
    ) -> anyhow::Result<Response<Incoming>> {
        let request = request.header(AUTHORIZATION, format!("Bearer {}", self.token.lock()));
        self.browser
            .post_call(&self.server.join(&format!("earlybird.v1.{method}"))?, request, body.into())
            .await
    }

    async fn renew_token(&self) -> anyhow::Result<()> {
        let response = self
            .browser
            .get(&self.browser.network.shop.join(&format!("/session/{}", self.performance))?)
            .await?;
        let session: Value =
            serde_json::from_str(&read_text(&response)?).context("the shop gives no new token")?;
        *self.token.lock() = session["token"].as_str().unwrap_or_default().to_owned();
        Ok(())
    }
}
