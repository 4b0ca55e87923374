//! One browser: its cookies, its cache, preflights, redirects, and the files of a page.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, anyhow, bail, ensure};
use bytes::Bytes;
use flate2::read::GzDecoder;
use futures::future::try_join_all;
use http::header::{self, HeaderName};
use http::request::Builder;
use http::{HeaderValue, Method, Request, Response, StatusCode};
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout};
use url::Url;

use super::network::{HttpClient, Network};
use super::page::{Fields, PageScript, ShopPage};
use super::tally::count;
use crate::ids::Buyer;

const USER_AGENT: &str = "Mozilla/5.0 (Linux; Android 10; K) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/150.0.0.0 Mobile Safari/537.36 rush";
const REDIRECTS_MAX: usize = 20;
/// A person reloads an error page after this time.
const RELOAD_AFTER: Duration = Duration::from_secs(2);

pub(super) type Cookies = BTreeMap<String, String>;

pub(super) struct Browser {
    pub(super) network: Arc<Network>,
    pub(super) buyer: Buyer,
    pub(super) cookies: Mutex<Cookies>,
    connections: Mutex<Option<Arc<HttpClient>>>,
    /// The etag of each path; none for a file that never changes.
    cache: Mutex<HashMap<String, Option<String>>>,
    preflighted: Mutex<HashSet<String>>,
}

pub(super) fn read_header<B>(response: &Response<B>, name: HeaderName) -> &str {
    response.headers().get(name).and_then(|value| value.to_str().ok()).unwrap_or_default()
}

pub(super) fn read_text(response: &Response<Bytes>) -> std::io::Result<String> {
    let body = &response.body()[..];
    if read_header(response, header::CONTENT_ENCODING) == "gzip" {
        std::io::read_to_string(GzDecoder::new(body))
    } else {
        std::io::read_to_string(body)
    }
}

impl Browser {
    pub(super) fn new(network: Arc<Network>, buyer: Buyer, cookies: Cookies) -> Self {
        Self {
            network,
            buyer,
            cookies: Mutex::new(cookies),
            connections: Mutex::default(),
            cache: Mutex::default(),
            preflighted: Mutex::default(),
        }
    }

    pub(super) fn disconnect(&self) {
        self.connections.lock().take();
    }

    /// Opens a page of the shop with its files, or sends a form. It retries as the page says, or as a person would.
    pub(super) async fn open_page(&self, path: &str, mut form: Option<Fields>) -> anyhow::Result<ShopPage> {
        let (mut url, mut deadline) = (self.network.shop.join(path)?, None);
        loop {
            let error = match Box::pin(self.navigate(&mut url, &mut form)).await {
                Ok(Ok(page)) => return Ok(page),
                Ok(Err(wait)) => {
                    count(&self.network.tally.retry_pages);
                    sleep(wait).await;
                    anyhow!("the shop stays busy")
                }
                Err(error) => {
                    self.network.tally.count_error(format!("error page: {error:#}"));
                    if path.contains("/holds/") {
                        self.network.tally.holder_errors.lock().push(format!("{}: {error:#}", url.path()));
                    }
                    sleep(RELOAD_AFTER).await;
                    error
                }
            };
            ensure!(Instant::now() < *deadline.get_or_insert(Instant::now() + self.network.patience), error);
        }
    }

    /// The inner error is the wait of a page that retries by itself.
    async fn navigate(
        &self,
        url: &mut Url,
        form: &mut Option<Fields>,
    ) -> anyhow::Result<Result<ShopPage, Duration>> {
        for _ in 0..REDIRECTS_MAX {
            let response = match form {
                Some(fields) => self.post_form(url, fields).await?,
                None => self.get(url).await?,
            };
            if response.status().is_redirection() {
                (*url, *form) = (url.join(read_header(&response, header::LOCATION))?, None);
                continue;
            }
            let page = ShopPage::read(url.clone(), &read_text(&response)?)?;
            self.load_files(&page).await?;
            if response.status().is_success() {
                return Ok(Ok(page));
            }
            let retries = page.resends_form || response.headers().contains_key(header::REFRESH);
            ensure!(
                retries,
                "/{} has status {}",
                url.path().split('/').nth(1).unwrap_or_default(),
                response.status()
            );
            return Ok(Err(Duration::from_secs(read_header(&response, header::RETRY_AFTER).parse()?)));
        }
        bail!("too many redirects")
    }

    async fn load_files(&self, page: &ShopPage) -> anyhow::Result<()> {
        let (mut wanted, mut seen) = (
            page.files.iter().map(|path| page.url.join(path)).collect::<Result<Vec<_>, _>>()?,
            HashSet::new(),
        );
        while !wanted.is_empty() {
            wanted.retain(|url| seen.insert(url.clone()));
            wanted = try_join_all(wanted.iter().map(|url| self.load_file(url))).await?.concat();
        }
        Ok(())
    }

    /// Returns the files that it imports.
    async fn load_file(&self, url: &Url) -> anyhow::Result<Vec<Url>> {
        let response = self.get_if_changed(url).await?;
        let mut scripts = self.network.scripts.lock();
        if let Some(response) =
            response.filter(|_| url.path().ends_with(".js") && !scripts.contains_key(url.path()))
        {
            scripts.insert(url.path().to_owned(), Arc::new(PageScript::read(&read_text(&response)?)));
        }
        Ok(scripts
            .get(url.path())
            .iter()
            .flat_map(|script| &script.imports)
            .flat_map(|path| url.join(path))
            .collect())
    }

    /// None if the browser's copy is still good.
    pub(super) async fn get_if_changed(&self, url: &Url) -> anyhow::Result<Option<Response<Bytes>>> {
        let request = match self.cache.lock().get(url.path()) {
            Some(None) => return Ok(None),
            Some(Some(etag)) => Request::builder().header(header::IF_NONE_MATCH, etag),
            None => Request::builder(),
        };
        let response = self.read_body(self.send(url, request, Bytes::new()).await?).await?;
        if response.status() == StatusCode::NOT_MODIFIED {
            return Ok(None);
        }
        ensure!(response.status().is_success(), "{} has status {}", url.path(), response.status());
        let may_change = !read_header(&response, header::CACHE_CONTROL).contains("immutable");
        self.cache.lock().insert(
            url.path().to_owned(),
            may_change.then(|| read_header(&response, header::ETAG).to_owned()),
        );
        Ok(Some(response))
    }

    pub(super) async fn get(&self, url: &Url) -> anyhow::Result<Response<Bytes>> {
        self.read_body(self.send(url, Request::builder(), Bytes::new()).await?).await
    }

    pub(super) async fn post_form(&self, url: &Url, fields: &Fields) -> anyhow::Result<Response<Bytes>> {
        let body = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
        let request = Request::builder()
            .method(Method::POST)
            .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
        self.read_body(self.send(url, request, body.into()).await?).await
    }

    /// A script's POST. Another origin gets a preflight, once for each address.
    pub(super) async fn post_call(
        &self,
        url: &Url,
        request: Builder,
        body: Bytes,
    ) -> anyhow::Result<Response<Incoming>> {
        if !self.is_of_shop(url) && !self.preflighted.lock().contains(url.path()) {
            let names: Vec<&str> = request
                .headers_ref()
                .iter()
                .flat_map(|headers| headers.keys())
                .map(HeaderName::as_str)
                .collect();
            let preflight = Request::builder()
                .method(Method::OPTIONS)
                .header(header::ACCESS_CONTROL_REQUEST_METHOD, "POST")
                .header(header::ACCESS_CONTROL_REQUEST_HEADERS, names.join(","));
            let response = self.send(url, preflight, Bytes::new()).await?;
            ensure!(
                response.headers().contains_key(header::ACCESS_CONTROL_ALLOW_ORIGIN),
                "a preflight was refused with status {}",
                response.status()
            );
            self.preflighted.lock().insert(url.path().to_owned());
        }
        self.send(url, request.method(Method::POST), body).await
    }

    pub(super) async fn read_body(&self, response: Response<Incoming>) -> anyhow::Result<Response<Bytes>> {
        let (head, body) = response.into_parts();
        Ok(Response::from_parts(head, timeout(self.network.patience, body.collect()).await??.to_bytes()))
    }

    fn is_of_shop(&self, url: &Url) -> bool {
        url.authority() == self.network.shop.authority()
    }

    async fn send(&self, url: &Url, request: Builder, body: Bytes) -> anyhow::Result<Response<Incoming>> {
        let (mut request, network) = (request.uri(url.as_str()).body(Full::new(body))?, &self.network);
        let has_origin =
            request.method() != Method::GET || !self.is_of_shop(url) || url.path().ends_with(".js");
        let headers = request.headers_mut();
        for (name, value) in [
            (header::USER_AGENT, USER_AGENT),
            (header::ACCEPT, "*/*"),
            (header::ACCEPT_ENCODING, "gzip, deflate, br, zstd"),
            (header::ACCEPT_LANGUAGE, "en-US,en;q=0.9"),
        ] {
            headers.insert(name, HeaderValue::from_static(value));
        }
        if has_origin {
            headers.insert(header::ORIGIN, network.shop[..url::Position::BeforePath].try_into()?);
        }
        let cookies: Vec<String> = self
            .cookies
            .lock()
            .iter()
            .filter(|_| self.is_of_shop(url))
            .map(|(name, value)| [name, "=", value].concat())
            .collect();
        if !cookies.is_empty() {
            headers.insert(header::COOKIE, cookies.join("; ").try_into()?);
        }
        count(&network.tally.requests);
        let connections = Arc::clone(
            self.connections.lock().get_or_insert_with(|| Arc::new(network.open_connections(self.buyer))),
        );
        let response =
            timeout(network.patience, connections.request(request)).await.context("no answer")??;
        if response.headers().get("x-cache").is_some_and(|status| status == "HIT") {
            count(&network.tally.cache_hits);
        }
        let lines = response.headers().get_all(header::SET_COOKIE).iter();
        for (name, value) in lines.filter_map(|line| line.to_str().ok()?.split(';').next()?.split_once('=')) {
            match value {
                "" => self.cookies.lock().remove(name),
                _ => self.cookies.lock().insert(name.to_owned(), value.to_owned()),
            };
        }
        Ok(response)
    }
}
