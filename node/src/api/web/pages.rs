//! The service of the browser and console ports: a GET reads a resource, and every other request is a call.

use std::convert::Infallible;
use std::sync::Arc;

use bytes::Bytes;
use futures::future::Either;
use http::header::RETRY_AFTER;
use http::{HeaderValue, Method, Request, Response, StatusCode};
use tonic::body::Body;
use tower::{Service, ServiceExt as _, service_fn};

use super::page_body::{OpenPage, PageBody};
use crate::api::listener::connect::Protocols;
use crate::api::listener::connection::Connection;

/// The service of a connection: `read` finds what is read, and `calls` answers the calls. The connection is busy until a page was sent.
pub(super) fn serve_pages<S, R>(
    connection: Arc<Connection>,
    calls: S,
    read: impl Fn(Request<()>) -> R + Clone + Send + 'static,
) -> impl Service<Request<Body>, Response = Response<Body>, Error = Infallible, Future: Send>
+ Clone
+ Send
+ 'static
where
    S: Service<Request<Body>, Response = Response<Body>, Error = Infallible> + Clone + Send + 'static,
    S::Future: Send + 'static,
    R: Future<Output = Response<Bytes>> + Send + 'static,
{
    let calls = Protocols::new(calls, Arc::clone(&connection));
    service_fn(move |request: Request<Body>| {
        if request.method() != Method::GET {
            return Either::Right(calls.clone().oneshot(request));
        }
        let (connection, read, request) = (Arc::clone(&connection), read.clone(), request.map(drop));
        Either::Left(async move {
            let Some(place) = connection.backlog.wait_for_page().await else { return Ok(refuse_page()) };
            let page = OpenPage::new(connection, place);
            Ok(read(request).await.map(|content| Body::new(PageBody::new(content, page))))
        })
    })
}

/// Without a body, which its client could leave unread.
fn refuse_page() -> Response<Body> {
    let mut response = Response::new(Body::empty());
    *response.status_mut() = StatusCode::SERVICE_UNAVAILABLE;
    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from_static("1"));
    response
}
