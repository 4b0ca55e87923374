//! Lets a method add to its record what the request does not say, such as the account that an address belongs to.

use std::sync::{Arc, OnceLock};

use tonic::Request;

#[derive(Clone, Default)]
pub(crate) struct LogNote(pub(super) Arc<OnceLock<String>>);

impl LogNote {
    /// The note of a call that is not recorded goes nowhere.
    pub(crate) fn of_request<T>(request: &Request<T>) -> Self {
        request.extensions().get::<Self>().cloned().unwrap_or_default()
    }

    /// `text` has the form `name: value`. The first one stays.
    pub(crate) fn write(&self, text: String) {
        self.0.get_or_init(|| text);
    }
}
