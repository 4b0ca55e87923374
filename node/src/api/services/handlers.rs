//! Connects each method of the API to its handler. `make proto` writes the included code.
//!
//! The handler of `Mail.ListMail` is `Api::list_mail`. It takes the caller and the request message, and returns the response
//! message, with `Problem` or `Status` as its error. A method that changes a performance needs no handler: it goes to
//! `Api::run_mutation`. `proto/generator/src/handlers.rs` lists the exceptions.

use earlybird_proto::v1;
use tonic::{Request, Response, Status};

use super::browsers::BrowsersService;
use super::catalog::CatalogService;
use crate::api::Services;
use crate::api::auth::Caller;

include!("../../../../proto/src/generated/handlers.rs");

/// A handler takes the message, or the whole request if it needs the deadline or an extension.
trait FromRequest<T> {
    fn from_request(request: Request<T>) -> Self;
}

impl<T> FromRequest<T> for T {
    fn from_request(request: Request<T>) -> Self {
        request.into_inner()
    }
}

impl<T> FromRequest<T> for Request<T> {
    fn from_request(request: Request<T>) -> Self {
        request
    }
}
