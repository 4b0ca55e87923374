//! Serves the scanner page, which is built from `web/src/scanner`.

use std::sync::LazyLock;

use bytes::Bytes;
use http::header::{
    CACHE_CONTROL, CONTENT_SECURITY_POLICY, CONTENT_TYPE, ETAG, IF_NONE_MATCH, LOCATION, REFERRER_POLICY,
    X_CONTENT_TYPE_OPTIONS,
};
use http::{HeaderName, HeaderValue, Request, Response, StatusCode};
use xxhash_rust::xxh3::xxh3_64;

/// The page holds a token, so it loads nothing from elsewhere and calls only its own origin.
const POLICY: &str = "default-src 'none'; script-src 'self'; worker-src 'self'; style-src 'self'; img-src 'self' data:; \
                      connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";
const PERMISSIONS: &str = "camera=(self), screen-wake-lock=(self), microphone=(), geolocation=()";
const JAVASCRIPT: &str = "text/javascript; charset=utf-8";

macro_rules! built {
    ($file:literal, $kind:expr) => {
        ($file, $kind, include_bytes!(concat!("../../../../../web/dist/scanner/", $file)))
    };
}

/// Name, type and content of each file.
const FILES: [(&str, &str, &[u8]); 4] = [
    built!("index.html", "text/html; charset=utf-8"),
    built!("scanner.js", JAVASCRIPT),
    built!("scanner.css", "text/css; charset=utf-8"),
    built!("service-worker.js", JAVASCRIPT),
];

static TAGS: LazyLock<[String; 4]> =
    LazyLock::new(|| FILES.map(|(.., content)| format!("\"{:x}\"", xxh3_64(content))));

/// The response to a GET for a file of the page; none for another path.
pub(super) fn find_scanner_file(request: &Request<()>) -> Option<Response<Bytes>> {
    let mut response = Response::new(Bytes::new());
    let name = match request.uri().path().strip_prefix("/scanner")? {
        "" => {
            // The page's links and the scope of its service worker need the slash.
            *response.status_mut() = StatusCode::PERMANENT_REDIRECT;
            response.headers_mut().insert(LOCATION, HeaderValue::from_static("/scanner/"));
            return Some(response);
        }
        "/" => "index.html",
        path => path.strip_prefix('/')?,
    };
    let (&(_, kind, content), tag) = FILES.iter().zip(&*TAGS).find(|((file, ..), _)| *file == name)?;
    let known = request.headers().get(IF_NONE_MATCH).and_then(|known| known.to_str().ok());
    if known.is_some_and(|known| known.contains(tag.as_str())) {
        *response.status_mut() = StatusCode::NOT_MODIFIED;
    } else {
        *response.body_mut() = Bytes::from_static(content);
    }
    // The names of the files have no version, so browsers revalidate them. The service worker keeps them for offline use.
    for (name, value) in [
        (CONTENT_TYPE, kind),
        (CACHE_CONTROL, "no-cache"),
        (CONTENT_SECURITY_POLICY, POLICY),
        (HeaderName::from_static("permissions-policy"), PERMISSIONS),
        (REFERRER_POLICY, "no-referrer"),
        (X_CONTENT_TYPE_OPTIONS, "nosniff"),
    ] {
        response.headers_mut().insert(name, HeaderValue::from_static(value));
    }
    response.headers_mut().insert(ETAG, HeaderValue::from_str(tag).ok()?);
    Some(response)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn get(path: &str, tag: &str) -> Option<Response<Bytes>> {
        find_scanner_file(&Request::get(path).header(IF_NONE_MATCH, tag).body(()).unwrap())
    }

    #[test]
    fn files_are_sent_once_and_then_revalidated() {
        for path in [
            "/scanner/",
            "/scanner/index.html",
            "/scanner/scanner.js?v=1",
            "/scanner/scanner.css",
            "/scanner/service-worker.js",
        ] {
            let first = get(path, "\"other\"").unwrap();
            assert_eq!((first.status(), first.body().is_empty()), (StatusCode::OK, false), "{path}");
            let again = get(path, first.headers()[ETAG].to_str().unwrap()).unwrap();
            assert_eq!((again.status(), again.body().len()), (StatusCode::NOT_MODIFIED, 0), "{path}");
        }
    }

    #[test]
    fn other_paths_are_no_files_of_the_page() {
        assert_eq!(get("/scanner", "").unwrap().headers()[LOCATION], "/scanner/");
        for path in ["/", "/scanners", "/scanner/../console/console.js", "/scanner/x", "/scannerindex.html"] {
            assert!(get(path, "").is_none(), "{path}");
        }
    }
}
