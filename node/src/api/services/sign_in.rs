//! The `SignIn` service.

use earlybird_core::contacts::BuyerAccount;
use earlybird_core::mail::SignInScope;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{BuyerId, ContactRow};
use earlybird_proto::v1::{self, SignInPurpose};
use earlybird_text::contacts::email_key;

use super::contact_fields::{check_buyer, check_language, require_email};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::wire_time;
use crate::api::wire::validate;

const IDENTITY_BYTES_MAX: usize = 1_000;
const BROWSER_PROOFS_MAX: usize = 16;

impl Api {
    pub(super) async fn begin_sign_in(
        &self,
        caller: &Caller,
        request: v1::BeginSignInRequest,
    ) -> Result<v1::BeginSignInResponse, Problem> {
        let v1::BeginSignInRequest { email, purpose, language, browser_proofs } = &request;
        let (scope, language) =
            (read_scope(caller, email, *purpose, browser_proofs)?, check_language(language)?);
        let expires_at = self.node.mail.begin_sign_in(scope, language, true).await?.expires_at;
        let expected_wait = self.node.mail.estimate_code_wait().and_then(|wait| wait.try_into().ok());
        Ok(v1::BeginSignInResponse { expire_time: Some(wire_time(expires_at)), expected_wait })
    }

    pub(super) async fn complete_sign_in(
        &self,
        caller: &Caller,
        request: v1::CompleteSignInRequest,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let v1::CompleteSignInRequest { email, purpose, code, browser_proofs, retry_secret } = &request;
        let scope = read_scope(caller, email, *purpose, browser_proofs)?;
        let retry_secret = validate::optional_text("retry_secret", retry_secret)?;
        let buyer = self.node.mail.complete_sign_in(&scope, require_code(code)?, retry_secret).await?;
        self.open_account_session(buyer.as_ref(), &scope).await
    }

    pub(super) async fn sign_in_with_identity(
        &self,
        _: &Caller,
        request: v1::SignInWithIdentityRequest,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let v1::SignInWithIdentityRequest { issuer, subject, verified_email, unverified_email } = &request;
        for (field, text) in [("issuer", issuer), ("subject", subject)] {
            if !(1..=IDENTITY_BYTES_MAX).contains(&text.len()) {
                return Err(Problem::invalid_field(field, "must have 1 to 1,000 bytes"));
            }
        }
        let mut email =
            if verified_email.is_empty() { String::new() } else { require_email(verified_email)? };
        if email.is_empty() && !unverified_email.is_empty() {
            let named = require_email(unverified_email)?;
            let Some(known) = self.node.mail.find_identity(issuer, subject).await? else {
                return Ok(v1::CompleteSignInResponse::default());
            };
            if self.node.contacts.find_account(&known).await?.email_key() == Some(&email_key(&named)) {
                email = named;
            }
        }
        let buyer = self.node.mail.sign_in_with_identity(issuer, subject, &email).await?;
        self.open_account_session(Some(&buyer), &scope_of_buyer(email)).await
    }

    pub(super) async fn check_session(
        &self,
        _: &Caller,
        request: v1::CheckSessionRequest,
    ) -> Result<v1::CheckSessionResponse, Problem> {
        let session = request.session.unwrap_or_default();
        let account = self.find_session(Some(session.clone())).await?.ok_or_else(session_ended)?;
        let [buyer_id, former_buyer_id] =
            [0, 1].map(|index| account.ids.get(index).map(ToString::to_string).unwrap_or_default());
        let first = if account.address().is_some() {
            self.node.contacts.find_first_address(&account).await?
        } else {
            // The provider has verified an address that another account had by then.
            Some(session.email).filter(|email| !email.is_empty())
        };
        let (duplicate, first_email) = (first.is_some(), first.unwrap_or_default());
        Ok(v1::CheckSessionResponse { buyer_id, former_buyer_id, duplicate, first_email })
    }

    pub(super) async fn end_sessions(
        &self,
        _: &Caller,
        request: v1::EndSessionsRequest,
    ) -> Result<v1::EndSessionsResponse, Problem> {
        if let Some(account) = self.find_session(request.session).await? {
            self.node.contacts.end_sessions(&account, to_store(self.node.clock.now())).await?;
        }
        Ok(v1::EndSessionsResponse {})
    }

    pub(super) async fn change_address(
        &self,
        caller: &Caller,
        request: v1::ChangeAddressRequest,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let scope = read_scope(caller, &request.email, SignInPurpose::SignInNewAddress.into(), &[])?;
        let (account, node) =
            (self.find_session(request.session).await?.ok_or_else(session_ended)?, &self.node);
        node.mail.complete_sign_in(&scope, require_code(&request.code)?, None).await?;
        let (buyer, now) = (&account.ids[0], to_store(node.clock.now()));
        if !node.contacts.change_address(&account, &scope.email, now).await? {
            return Err(Problem::new(Reason::AddressTaken, "an account signs in with this address already"));
        }
        let contact =
            node.contacts.get(buyer, "").await?.unwrap_or_else(|| ContactRow::blank(buyer.clone(), ""));
        let email = account.email_key().unwrap_or_default().to_owned();
        node.mail.tell_former_addresses(vec![ContactRow { email, updated_at: now, ..contact }]).await?;
        self.open_account_session(Some(buyer), &scope_of_buyer(scope.email.clone())).await
    }

    async fn open_account_session(
        &self,
        buyer: Option<&BuyerId>,
        scope: &SignInScope,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let mut session = v1::CompleteSignInResponse {
            email: email_key(&scope.email),
            browser_proof: self.node.mail.derive_browser_proof(scope),
            ..Default::default()
        };
        if let Some(buyer) = buyer {
            (session.buyer_id, session.generation) =
                (buyer.to_string(), self.node.contacts.find_account(buyer).await?.generation());
        }
        Ok(session)
    }

    /// The account of a session; none if that has ended.
    async fn find_session(
        &self,
        session: Option<v1::CompleteSignInResponse>,
    ) -> Result<Option<BuyerAccount>, Problem> {
        let v1::CompleteSignInResponse { buyer_id, email, generation, .. } = session.unwrap_or_default();
        let buyer = check_buyer(buyer_id).map_err(|problem| problem.inside_message("session"))?;
        Ok(Some(self.node.contacts.find_account(&buyer).await?)
            .filter(|account| account.has_session(&buyer, &email, generation)))
    }
}

fn session_ended() -> Problem {
    Problem::new(Reason::SessionEnded, "the session has ended; sign in again")
}

pub(super) fn require_code(typed: &str) -> Result<&str, Problem> {
    validate::optional_text("code", typed.trim())?.ok_or_else(|| Problem::invalid_field("code", "required"))
}

pub(super) fn check_proofs(proofs: &[String]) -> Result<Vec<String>, Problem> {
    let too_many =
        || Problem::invalid_field("browser_proofs", format!("at most {BROWSER_PROOFS_MAX} values"));
    (proofs.len() <= BROWSER_PROOFS_MAX).then(|| proofs.to_vec()).ok_or_else(too_many)
}

fn scope_of_buyer(email: String) -> SignInScope {
    SignInScope {
        email,
        purpose: SignInPurpose::SignInBuyer,
        organiser: String::new(),
        browser_proofs: Vec::new(),
    }
}

fn read_scope(caller: &Caller, email: &str, purpose: i32, proofs: &[String]) -> Result<SignInScope, Problem> {
    caller.require_bff()?;
    let purpose = match purpose.try_into() {
        Ok(SignInPurpose::Unspecified) => SignInPurpose::SignInBuyer,
        // An address signs in with all organisers.
        Ok(SignInPurpose::SignInNewAddress) if caller.organiser().is_some() => {
            return Err(Problem::new(
                Reason::PermissionDenied,
                "a token that names an organiser cannot change an address",
            ));
        }
        Ok(purpose) => purpose,
        Err(_) => {
            return Err(Problem::invalid_field(
                "purpose",
                "must be SIGN_IN_BUYER, SIGN_IN_STAFF or SIGN_IN_NEW_ADDRESS",
            ));
        }
    };
    Ok(SignInScope {
        email: require_email(email)?,
        purpose,
        organiser: caller.organiser().unwrap_or_default().to_owned(),
        browser_proofs: check_proofs(proofs)?,
    })
}
