//! Serves the routes: checks the origin of forms, turns failures into pages, and adds the security headers.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context as _;
use axum::Router;
use axum::body::{Body, to_bytes};
use axum::extract::{ConnectInfo, Request, State};
use axum::response::Response;
use axum::routing::{MethodFilter, on};
use earlybird_proto::Reason;
use http::header::{
    CONTENT_SECURITY_POLICY, HOST, ORIGIN, REFERRER_POLICY, SET_COOKIE, STRICT_TRANSPORT_SECURITY,
    X_CONTENT_TYPE_OPTIONS,
};
use http::request::Parts;
use http::{HeaderValue, StatusCode};
use minijinja::context;
use tokio::net::TcpListener;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use tonic::Code;

use crate::access::PAYER_ONLY;
use crate::answer::Answer;
use crate::assets::find_file;
use crate::catalogue::performance_of;
use crate::connections::serve_connections;
use crate::content_policy::write_policy;
use crate::file_check::{FileFindings, check_files};
use crate::form::{Form, add_query};
use crate::node::{Outcome, ShopError};
use crate::pages::purchase::entrance::explain_refusal;
use crate::pages::retry::show_retry;
use crate::priorities::Priority;
use crate::routes::{Audience, ROUTES, Route};
use crate::session::ACCOUNT_CHANGED;
use crate::settings::{Settings, SignInRule, Simulator};
use crate::shop::Shop;
use crate::status::route_status;
use crate::visit::Visit;

/// Without optimisation, as in `make shop`, nested templates need more than the usual 2 MiB.
const STACK_BYTES: usize = 32 << 20;
/// For a form and for a query.
const FORM_BYTES_MAX: usize = 10_000;
/// Paths become keys of caches. No page has a longer one.
const PATH_BYTES_MAX: usize = 300;
const FORM_TIME_MAX: Duration = Duration::from_secs(10);
const STOP_TIME_MAX: Duration = Duration::from_secs(10);

pub struct ShopServer(Arc<Shop>);

impl ShopServer {
    /// # Errors
    /// A setting or one of the venue's files is wrong.
    pub fn new(settings: Settings, simulator: Option<Simulator>) -> anyhow::Result<Self> {
        Ok(Self(Arc::new(Shop::new(settings, simulator)?)))
    }

    #[must_use]
    pub fn check_files(&self) -> FileFindings {
        check_files(&self.0)
    }

    pub fn warn_about_settings(&self) {
        if !self.0.settings.name.is_empty() {
            tracing::warn!("name: is deprecated. Remove it, and run: earlybirdctl seller --name TEXT");
        }
        if self.0.settings.sign_in == SignInRule::Off {
            tracing::warn!("sign_in is off, so clients have no budgets for guests");
        }
    }

    /// Serves until `stop`, and then finishes the requests under way. `announce` gets the shop's address once it listens.
    ///
    /// # Errors
    /// A port is not free.
    pub async fn serve(
        self,
        announce: impl FnOnce(&str),
        stop: impl Future<Output = ()>,
    ) -> anyhow::Result<()> {
        let Self(shop) = self;
        let Settings { host, port, status_listen, url, .. } = &shop.settings;
        let listener = TcpListener::bind((host.as_str(), *port))
            .await
            .with_context(|| format!("cannot listen on {host}:{port}"))?;
        if !status_listen.is_empty() {
            let status = TcpListener::bind(status_listen)
                .await
                .with_context(|| format!("cannot listen on {status_listen}"))?;
            tokio::spawn(serve_connections(
                status,
                route_status(Arc::clone(&shop))?,
                CancellationToken::new(),
            ));
        }
        let polled = Arc::clone(&shop);
        tokio::spawn(async move {
            if let Some(bank) = &polled.bank {
                bank.poll().await;
            }
        });
        let stopping = CancellationToken::new();
        let serving =
            tokio::spawn(serve_connections(listener, build_router(Arc::clone(&shop)), stopping.clone()));
        announce(url);
        stop.await;
        stopping.cancel();
        drop(timeout(STOP_TIME_MAX, serving).await);
        Ok(())
    }
}

/// Runs a program that serves the shop.
pub fn run_runtime<T>(program: impl Future<Output = T>) -> T {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().thread_stack_size(STACK_BYTES).enable_all().build();
    runtime.expect("threads can be started").block_on(program)
}

/// Ends at Ctrl-C or `SIGTERM`.
pub async fn wait_for_stop() {
    let mut terminate = signal(SignalKind::terminate()).expect("SIGTERM can be handled");
    tokio::select! {
        _ = terminate.recv() => {}
        _ = tokio::signal::ctrl_c() => {}
    }
}

fn build_router(shop: Arc<Shop>) -> Router {
    let add_route = |router: Router<Arc<Shop>>, route: &'static Route| {
        let method = if route.is_post { MethodFilter::POST } else { MethodFilter::GET };
        router.route(route.path, on(method, move |State(shop), request| respond(shop, Some(route), request)))
    };
    let other = |State(shop), request| respond(shop, None, request);
    ROUTES
        .iter()
        .fold(Router::new(), add_route)
        .fallback(other)
        .method_not_allowed_fallback(other)
        .with_state(shop)
}

async fn respond(shop: Arc<Shop>, route: Option<&'static Route>, request: Request) -> Response {
    let (started_at, (head, body)) = (Instant::now(), request.into_parts());
    let (policy, has_tls) = (write_policy(&shop, head.uri.path()), shop.settings.url.starts_with("https:"));
    let mut response = if route.is_some_and(|route| route.is_post) {
        // The task goes on when the buyer leaves, so a payment is not abandoned halfway.
        tokio::spawn(answer(shop, route, head, body)).await.expect("a handler does not panic")
    } else {
        answer(shop, route, head, body).await
    };
    let headers = response.headers_mut();
    headers
        .extend(HeaderValue::from_bytes(policy.as_bytes()).map(|policy| (CONTENT_SECURITY_POLICY, policy)));
    headers.insert(X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    headers.insert(REFERRER_POLICY, HeaderValue::from_static("same-origin"));
    headers
        .extend(has_tls.then(|| (STRICT_TRANSPORT_SECURITY, HeaderValue::from_static("max-age=31536000"))));
    let (route, status) = (route.map_or("other", |route| route.path), response.status().as_str().to_owned());
    metrics::counter!("earlybird_shop_requests_total", "route" => route, "status" => status).increment(1);
    metrics::histogram!("earlybird_shop_request_seconds", "route" => route).record(started_at.elapsed());
    response
}

async fn answer(shop: Arc<Shop>, route: Option<&'static Route>, head: Parts, body: Body) -> Response {
    let (path, query) = (head.uri.path(), head.uri.query().unwrap_or_default());
    let settings = &shop.settings;
    // The node knows the pages of one origin.
    let is_localhost = head.headers.get(HOST).is_some_and(|host| host.as_bytes().starts_with(b"localhost:"));
    if is_localhost && settings.url.starts_with("http://127.0.0.1:") {
        let target = head.uri.path_and_query().map_or("/", |target| target.as_str());
        return Answer::go_to(&format!("{}{target}", settings.url)).into_response(&head.headers);
    }
    // A venue may have its own `robots.txt`, or a folder such as `pictures/`.
    if route.is_none_or(|route| route.audience == Audience::Public)
        && let Some(file) = find_file(
            &shop.files,
            &shop.hashed_folder,
            &percent_encoding::percent_decode_str(path).decode_utf8_lossy(),
        )
    {
        return file.into_response(&head.headers);
    }
    let is_post = route.is_some_and(|route| route.is_post);
    let is_foreign = is_post && head.headers.get(ORIGIN).is_none_or(|origin| *origin != settings.url);
    let fields = if is_post {
        timeout(FORM_TIME_MAX, to_bytes(body, FORM_BYTES_MAX)).await.ok().and_then(Result::ok)
    } else {
        (query.len() <= FORM_BYTES_MAX).then(|| query.to_owned().into())
    };
    let mut visit = Visit::new(
        Arc::clone(&shop),
        path,
        &head.headers,
        Form::parse(fields.as_deref().unwrap_or_default()),
    );
    if route.is_some_and(|route| route.audience != Audience::Public)
        && let (Some(proxies), Some(ConnectInfo::<SocketAddr>(peer))) =
            (&visit.shop.proxies, head.extensions.get())
    {
        visit.client = proxies.find_client(peer.ip(), &head.headers);
    }
    let outcome = match route.filter(|_| path.len() <= PATH_BYTES_MAX) {
        None => Err(ShopError::not_found()),
        // Another site's form comes without the buyer's cookie, which a new one must not replace.
        Some(_) if is_foreign => visit.tell(StatusCode::FORBIDDEN, "foreign", context! {}),
        Some(_) if fields.is_none() => {
            let status = if is_post { StatusCode::PAYLOAD_TOO_LARGE } else { StatusCode::URI_TOO_LONG };
            visit.tell(status, "form_too_large", context! {})
        }
        Some(route) => {
            let priority = Priority::of_request(is_post, route.path, visit.form.find("offer").is_some());
            match shop.queues.wait_for_place(priority).await {
                Some(place) => place.run(Box::pin(admit(&mut visit, route))).await,
                None => show_retry(&visit, route),
            }
        }
    };
    let failed = |error| {
        Answer::new("text/plain", format!("{error}\n")).with_status(StatusCode::INTERNAL_SERVER_ERROR)
    };
    let mut response = outcome
        .or_else(|error| explain_failure(&visit, route, &error))
        .unwrap_or_else(failed)
        .into_response(&head.headers);
    for cookie in visit.cookies.take_changes().into_iter().flat_map(HeaderValue::try_from) {
        response.headers_mut().append(SET_COOKIE, cookie);
    }
    response
}

async fn admit(visit: &mut Visit, route: &Route) -> Outcome<Answer> {
    visit.find_seller(route.need_of_seller()).await?;
    if !matches!(route.audience, Audience::Public | Audience::Leaving) {
        visit.query = if route.is_post { String::new() } else { visit.form.without_language() };
        visit.typed = visit.recall_typed(route.is_post);
        visit.identify_user(route.checks_session()).await?;
    }
    match handle_visit(visit, route).await {
        // The node has found the cookie outdated, before the page has changed anything.
        Err(error)
            if visit.account.is_some()
                && (error.reason == Reason::SessionEnded || error.reason == ACCOUNT_CHANGED) =>
        {
            visit.identify_user(false).await?;
            handle_visit(visit, route).await
        }
        outcome => outcome,
    }
}

async fn handle_visit(visit: &Visit, route: &Route) -> Outcome<Answer> {
    match (route.audience, visit.shop.settings.sign_in, &visit.account) {
        (Audience::SigningIn | Audience::SignedIn, SignInRule::Off, _) => Err(ShopError::not_found()),
        (Audience::SignedIn, _, None) | (Audience::Booking, SignInRule::Required, None) => {
            let next = match (route.is_post, route.audience) {
                (false, _) => add_query(&visit.path, &[("offer", visit.form.text("offer"))]),
                (true, Audience::SignedIn) => "/account".to_owned(),
                (true, _) => format!("/{}", performance_of(visit.name())),
            };
            Ok(Answer::go_to(&add_query("/sign-in", &[("next", &next)])))
        }
        _ if route.is_post => (route.handle)(visit).await.inspect(|answer| visit.keep_typed(answer)),
        _ => (route.handle)(visit).await,
    }
}

fn explain_failure(visit: &Visit, route: Option<&Route>, error: &ShopError) -> Outcome<Answer> {
    if let Some(answer) = explain_refusal(visit, &error.reason) {
        return answer;
    }
    let page = if route.is_some_and(|route| route.is_post) && visit.name().contains("/orders/") {
        format!("/{}", visit.name())
    } else {
        visit.path.clone()
    };
    let sign_in = visit.offer_sign_in(&page);
    let is_personal = visit.name() != performance_of(visit.name());
    if error.reason == PAYER_ONLY {
        return visit.tell(StatusCode::FORBIDDEN, "payer_only", context! { sign_in });
    }
    if error.reason == Reason::LinkOutdated {
        let values = context! { name => visit.name(), key => visit.form.text("key"), sign_in };
        return Ok(visit.render("old-link.html", values)?.with_status(StatusCode::FORBIDDEN));
    }
    if error.code == Code::NotFound
        || error.reason == Reason::NotHolder
        || error.reason == Reason::InvalidField
        // The shop's key may be another organiser's.
        || error.reason == Reason::PermissionDenied && is_personal
    {
        let values = context! { note => is_personal.then_some("find_booking"), sign_in => sign_in.filter(|_| is_personal) };
        return visit.tell(StatusCode::NOT_FOUND, "not_found", values);
    }
    // The path of a transfer has its secret.
    tracing::error!(
        "{}: {error}",
        route.map(|route| route.path).filter(|path| path.contains("{token}")).unwrap_or(&visit.path)
    );
    if let Some(route) = route.filter(|_| error.is_temporary()) {
        return show_retry(visit, route);
    }
    let may_leave = route.is_some_and(Route::offers_leaving);
    let note = error.is_outcome_unknown().then_some("unreachable");
    visit.tell(StatusCode::SERVICE_UNAVAILABLE, "failed", context! { note, may_leave })
}
