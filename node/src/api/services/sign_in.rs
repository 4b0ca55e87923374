//! The `SignIn` service.

use earlybird_core::contacts::{AccountSession, BuyerAccount, TicketHolder};
use earlybird_core::mail::SignInScope;
use earlybird_core::runtime::time::to_store;
use earlybird_persistence::{BuyerId, ContactRow, OrderContactKey, OrderId};
use earlybird_proto::v1::{self, SignInPurpose};
use earlybird_text::contacts::email_key;

use super::contact_fields::{check_buyer, check_language, check_optional_buyer, require_email};
use crate::api::Api;
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::wire::time::wire_time;
use crate::api::wire::{names, validate};

const IDENTITY_BYTES_MAX: usize = 1_000;
const BROWSER_PROOFS_MAX: usize = 16;
const GUEST_ORDERS_MAX: usize = 1_000;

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
        let v1::CompleteSignInRequest { email, purpose, code, browser_proofs, retry_secret, guest_id } =
            &request;
        let guest = check_optional_buyer("guest_id", guest_id.clone())?;
        let scope = read_scope(caller, email, *purpose, browser_proofs)?;
        let retry_secret = validate::optional_text("retry_secret", retry_secret)?;
        let buyer = self.node.mail.complete_sign_in(&scope, require_code(code)?, retry_secret).await?;
        self.open_account_session(buyer.as_ref(), &scope, guest).await
    }

    pub(super) async fn sign_in_with_identity(
        &self,
        _: &Caller,
        request: v1::SignInWithIdentityRequest,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let v1::SignInWithIdentityRequest { issuer, subject, verified_email, unverified_email, guest_id } =
            &request;
        let guest = check_optional_buyer("guest_id", guest_id.clone())?;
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
        self.open_account_session(Some(&buyer), &scope_of_buyer(email), guest).await
    }

    pub(super) async fn check_session(
        &self,
        _: &Caller,
        request: v1::CheckSessionRequest,
    ) -> Result<v1::CheckSessionResponse, Problem> {
        let v1::CompleteSignInResponse { buyer_id, email, generation, session_token, .. } =
            request.session.unwrap_or_default();
        let (contacts, buyer) = (&self.node.contacts, check_session_buyer(buyer_id)?);
        let is_same = |known: &AccountSession| {
            (&*known.signed_in_as, &known.email_key, known.generation) == (buyer.as_str(), &email, generation)
        };
        let session = match contacts.check_token(&session_token).await?.filter(is_same) {
            None => contacts.read_session(&buyer, &email, generation).await?,
            session => session,
        };
        Ok(self.show_account(&session.ok_or_else(Problem::session_ended)?))
    }

    pub(super) fn show_account(&self, session: &AccountSession) -> v1::CheckSessionResponse {
        let [buyer_id, former_buyer_id] =
            [0, 1].map(|index| session.ids.get(index).cloned().unwrap_or_default());
        v1::CheckSessionResponse {
            buyer_id,
            former_buyer_id,
            duplicate: session.first_address.is_some(),
            first_email: session.first_address.clone().unwrap_or_default(),
            session_token: self.node.contacts.write_token(session),
            guest_ids: session.guests.clone(),
        }
    }

    pub(super) async fn get_sign_in_delivery(
        &self,
        caller: &Caller,
        request: v1::GetSignInDeliveryRequest,
    ) -> Result<v1::SignInDelivery, Problem> {
        let scope = read_scope(caller, &request.email, request.purpose, &request.browser_proofs)?;
        Ok(v1::SignInDelivery { undeliverable: self.node.mail.is_code_refused(&scope).await? })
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
            (self.find_session(request.session).await?.ok_or_else(Problem::session_ended)?, &self.node);
        let guest_orders = self.find_order_keys(&request.guest_orders).await?;
        node.mail.complete_sign_in(&scope, require_code(&request.code)?, None).await?;
        let (buyer, now) = (&account.ids[0], to_store(node.clock.now()));
        if !node.contacts.change_address(&account, &scope.email, &guest_orders, now).await? {
            return Err(Problem::new(Reason::AddressTaken, "an account signs in with this address already"));
        }
        let contact =
            node.contacts.get(buyer, "").await?.unwrap_or_else(|| ContactRow::blank(buyer.clone(), ""));
        let email = account.email_key().unwrap_or_default().to_owned();
        node.mail.tell_former_addresses(vec![ContactRow { email, updated_at: now, ..contact }]).await?;
        self.open_account_session(Some(buyer), &scope_of_buyer(scope.email.clone()), None).await
    }

    /// The keys of the contacts of the orders that exist.
    async fn find_order_keys(&self, orders: &[String]) -> Result<Vec<OrderContactKey>, Problem> {
        if orders.len() > GUEST_ORDERS_MAX {
            return Err(Problem::invalid_field("guest_orders", format!("at most {GUEST_ORDERS_MAX} values")));
        }
        let mut keys = Vec::new();
        for name in orders {
            let (id, order) = names::order("guest_orders", name)?;
            let row = self.node.store.order(&id.into(), OrderId(order.0)).await?;
            keys.extend(row.map(|row| TicketHolder::of_row(&row, row.buyer.as_str()).key));
        }
        Ok(keys)
    }

    async fn open_account_session(
        &self,
        buyer: Option<&BuyerId>,
        scope: &SignInScope,
        guest: Option<BuyerId>,
    ) -> Result<v1::CompleteSignInResponse, Problem> {
        let mut opened = v1::CompleteSignInResponse {
            email: email_key(&scope.email),
            browser_proof: self.node.mail.derive_browser_proof(scope),
            ..Default::default()
        };
        let (Some(buyer), contacts) = (buyer, &self.node.contacts) else { return Ok(opened) };
        if let Some(guest) = guest {
            let now = to_store(self.node.clock.now());
            opened.guest_brought_along =
                contacts.bring_guest_along((buyer, &opened.email), &guest, now).await?;
        }
        let session =
            contacts.describe_session(buyer, &opened.email).await?.ok_or_else(Problem::session_ended)?;
        (opened.buyer_id, opened.generation) = (buyer.to_string(), session.generation);
        Ok(v1::CompleteSignInResponse { session_token: contacts.write_token(&session), ..opened })
    }

    /// The account of a session; none if that has ended.
    async fn find_session(
        &self,
        session: Option<v1::CompleteSignInResponse>,
    ) -> Result<Option<BuyerAccount>, Problem> {
        let v1::CompleteSignInResponse { buyer_id, email, generation, .. } = session.unwrap_or_default();
        let buyer = check_session_buyer(buyer_id)?;
        Ok(Some(self.node.contacts.find_account(&buyer).await?)
            .filter(|account| account.generation() == generation && account.signs_in_with(&buyer, &email)))
    }
}

fn check_session_buyer(buyer_id: String) -> Result<BuyerId, Problem> {
    check_buyer(buyer_id).map_err(|problem| problem.inside_message("session"))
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
