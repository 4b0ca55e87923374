//! Responses, and Stripe's errors.

use axum::response::{IntoResponse, Response};
use http::{HeaderName, HeaderValue, StatusCode, header};
use serde_json::{Value, json};

#[derive(Clone, Debug)]
pub(crate) struct Reply {
    pub(crate) status: StatusCode,
    body: String,
    header: Option<(&'static str, &'static str)>,
}

#[derive(Clone, Debug)]
pub(crate) struct ApiError {
    status: StatusCode,
    kind: &'static str,
    code: Option<&'static str>,
    decline_code: Option<&'static str>,
    message: String,
    /// The request did not begin, so nothing is stored under its key.
    pub(crate) is_validation: bool,
}

impl ApiError {
    fn new(
        status: StatusCode,
        kind: &'static str,
        code: Option<&'static str>,
        message: impl Into<String>,
    ) -> Self {
        Self { status, kind, code, decline_code: None, message: message.into(), is_validation: false }
    }

    pub(crate) fn refuse(code: &'static str, message: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "invalid_request_error", Some(code), message)
    }

    pub(crate) fn refuse_parameter(code: &'static str, name: &str) -> Self {
        Self {
            is_validation: true,
            ..Self::refuse(code, format!("The parameter {name} is not accepted: {code}."))
        }
    }

    /// An object that a parameter names gets a 400, and one in the path a 404.
    pub(crate) fn miss_resource(id: &str, is_in_path: bool) -> Self {
        let status = if is_in_path { StatusCode::NOT_FOUND } else { StatusCode::BAD_REQUEST };
        Self { status, ..Self::refuse("resource_missing", format!("There is no object {id}.")) }
    }

    pub(crate) fn refuse_request(status: StatusCode, code: Option<&'static str>, message: &str) -> Self {
        Self::new(status, "invalid_request_error", code, message)
    }

    pub(crate) fn decline_card(code: &'static str, decline_code: Option<&'static str>) -> Self {
        Self {
            decline_code,
            ..Self::new(StatusCode::PAYMENT_REQUIRED, "card_error", Some(code), "The payment has failed.")
        }
    }

    pub(crate) fn reuse_key() -> Self {
        Self::new(StatusCode::BAD_REQUEST, "idempotency_error", None, "The key was used for another request.")
    }

    pub(crate) fn fail_internally() -> Self {
        Self::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "api_error",
            None,
            "Something has gone wrong in the simulator, as planned.",
        )
    }

    pub(crate) fn write_json(&self) -> Value {
        let mut error = json!({ "type": self.kind, "message": self.message });
        for (name, value) in [("code", self.code), ("decline_code", self.decline_code)] {
            if let Some(value) = value {
                error[name] = value.into();
            }
        }
        error
    }
}

impl Reply {
    pub(crate) fn with_header(self, name: &'static str, value: &'static str) -> Self {
        Self { header: Some((name, value)), ..self }
    }
}

impl From<Result<Value, ApiError>> for Reply {
    fn from(result: Result<Value, ApiError>) -> Self {
        let (status, body) = match result {
            Ok(object) => (StatusCode::OK, object),
            Err(error) => (error.status, json!({ "error": error.write_json() })),
        };
        Self { status, body: body.to_string(), header: None }
    }
}

impl From<ApiError> for Reply {
    fn from(error: ApiError) -> Self {
        Err(error).into()
    }
}

impl IntoResponse for Reply {
    fn into_response(self) -> Response {
        let mut response =
            (self.status, [(header::CONTENT_TYPE, "application/json")], self.body).into_response();
        response.headers_mut().extend(
            self.header.map(|(name, value)| (HeaderName::from_static(name), HeaderValue::from_static(value))),
        );
        response
    }
}
