//! The `SignIn` service.

use earlybird_core::mail::SignInScope;
use earlybird_proto::v1::{self, SignInPurpose, sign_in_server::SignIn};
use earlybird_text::contacts::email_key;
use tonic::{Request, Response, Status};

use super::contact_fields::{check_language, require_email};
use crate::api::Services;
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::time::wire_time;
use crate::api::wire::validate;

const IDENTITY_BYTES_MAX: usize = 1_000;

impl SignIn for Services {
    async fn begin_sign_in(
        &self,
        request: Request<v1::BeginSignInRequest>,
    ) -> Result<Response<v1::BeginSignInResponse>, Status> {
        let v1::BeginSignInRequest { email, purpose, language } = request.get_ref();
        let (scope, language) =
            (read_scope(&Caller::of_request(&request), email, *purpose)?, check_language(language)?);
        self.0.require_format_10("sign-in")?;
        let expires_at =
            self.0.node.mail.begin_sign_in(scope, language, true).await.map_err(Problem::from)?;
        Ok(Response::new(v1::BeginSignInResponse { expire_time: Some(wire_time(expires_at)) }))
    }

    async fn complete_sign_in(
        &self,
        request: Request<v1::CompleteSignInRequest>,
    ) -> Result<Response<v1::CompleteSignInResponse>, Status> {
        let v1::CompleteSignInRequest { email, purpose, code } = request.get_ref();
        let scope = read_scope(&Caller::of_request(&request), email, *purpose)?;
        let code = validate::optional_text("code", code.trim())?
            .ok_or_else(|| Problem::invalid_field("code", "required"))?;
        let buyer = self.0.node.mail.complete_sign_in(&scope, code).await.map_err(Problem::from)?;
        let buyer_id = buyer.map(|buyer| buyer.to_string()).unwrap_or_default();
        Ok(Response::new(v1::CompleteSignInResponse { buyer_id, email: email_key(&scope.email) }))
    }

    async fn sign_in_with_identity(
        &self,
        request: Request<v1::SignInWithIdentityRequest>,
    ) -> Result<Response<v1::CompleteSignInResponse>, Status> {
        Caller::of_request(&request).require_bff()?;
        let v1::SignInWithIdentityRequest { issuer, subject, verified_email } = request.get_ref();
        for (field, text) in [("issuer", issuer), ("subject", subject)] {
            if !(1..=IDENTITY_BYTES_MAX).contains(&text.len()) {
                return Err(Problem::invalid_field(field, "must have 1 to 1,000 bytes").into());
            }
        }
        let email = if verified_email.is_empty() { String::new() } else { require_email(verified_email)? };
        self.0.require_format_10("sign-in")?;
        let buyer =
            self.0.node.mail.sign_in_with_identity(issuer, subject, &email).await.map_err(Problem::from)?;
        Ok(Response::new(v1::CompleteSignInResponse {
            buyer_id: buyer.to_string(),
            email: email_key(&email),
        }))
    }
}

fn read_scope(caller: &Caller, email: &str, purpose: i32) -> Result<SignInScope, Status> {
    caller.require_bff()?;
    let purpose = match purpose.try_into() {
        Ok(SignInPurpose::Unspecified) => SignInPurpose::SignInBuyer,
        Ok(purpose) => purpose,
        Err(_) => {
            return Err(Problem::invalid_field("purpose", "must be SIGN_IN_BUYER or SIGN_IN_STAFF").into());
        }
    };
    Ok(SignInScope {
        email: require_email(email)?,
        purpose,
        organiser: caller.organiser().unwrap_or_default().to_owned(),
    })
}
