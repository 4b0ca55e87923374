//! Session tokens: the facts of a signed-in account, signed by a node, so that a page needs no read.

use std::slice::from_ref;
use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use earlybird_persistence::{AccountSubject, BuyerId, StoreError, UnixMillis};
use earlybird_text::buyers::is_guest_id;
use prost::Message as _;
use ring::hmac;

use super::Contacts;

/// A node that has not read the changes of accounts for this long trusts no token.
const SILENCE_MAX: Duration = Duration::from_secs(5);
/// Each id costs a look at every sale that its account opens, and 30 bytes of a cookie.
const GUESTS_MAX: usize = 4;

/// The content of a token.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AccountSession {
    /// The present id, and then the one from before a member import, if there is one.
    #[prost(string, repeated, tag = "1")]
    pub ids: Vec<String>,
    /// The id, address and generation that the sign-in has returned.
    #[prost(string, tag = "2")]
    pub signed_in_as: String,
    #[prost(string, tag = "3")]
    pub email_key: String,
    #[prost(uint64, tag = "4")]
    pub generation: u64,
    /// The address that the account signs in with. An outside identity may have verified another one.
    #[prost(string, optional, tag = "5")]
    pub address: Option<String>,
    /// Set for a duplicate: see [`Contacts::find_first_address`].
    #[prost(string, optional, tag = "6")]
    pub first_address: Option<String>,
    #[prost(string, optional, tag = "7")]
    pub grade: Option<String>,
    /// The guest ids that sign-ins have brought along, the latest first.
    #[prost(string, repeated, tag = "8")]
    pub guests: Vec<String>,
    /// The number of the last change of accounts that the node knew before it read these facts.
    #[prost(uint64, tag = "9")]
    pub change: u64,
}

impl Contacts {
    /// Reads the facts of a session from the store. None if it has ended.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn read_session(
        &self,
        buyer: &BuyerId,
        email_key: &str,
        generation: u64,
    ) -> Result<Option<AccountSession>, StoreError> {
        let session = self.describe_session(buyer, email_key).await?;
        Ok(session.filter(|session| session.generation == generation))
    }

    /// The facts of a session that begins now. None if the account has just lost this way to sign in.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn describe_session(
        &self,
        buyer: &BuyerId,
        email_key: &str,
    ) -> Result<Option<AccountSession>, StoreError> {
        let change = self.account_changes.latest_number();
        let account = self.find_account(buyer).await?;
        if !account.signs_in_with(buyer, email_key) {
            return Ok(None);
        }
        let first_address = match account.address() {
            Some(_) => self.find_first_address(&account).await?,
            // The provider has verified an address that another account had by then.
            None => Some(email_key.to_owned()).filter(|email| !email.is_empty()),
        };
        let grade = self.store.member(&account.ids[0]).await?.and_then(|member| member.grade);
        let guests = self.store.guests_of(&account.ids, GUESTS_MAX).await?;
        Ok(Some(AccountSession {
            ids: account.ids.iter().map(ToString::to_string).collect(),
            signed_in_as: buyer.to_string(),
            email_key: email_key.to_owned(),
            generation: account.generation(),
            address: account.email_key().map(str::to_owned),
            first_address,
            grade: grade.map(Into::into),
            guests: guests.iter().map(ToString::to_string).collect(),
            change,
        }))
    }

    /// The present facts of a token's session. None if no node has signed it, or the session has ended.
    ///
    /// # Errors
    /// The token is outdated, and the store does not answer.
    pub async fn check_token(&self, token: &str) -> Result<Option<AccountSession>, StoreError> {
        let Some(session) = self.read_token(token) else { return Ok(None) };
        let ids = session.ids.iter().map(|id| AccountSubject::of_buyer(id));
        let subjects = Vec::from_iter(ids.chain(session.address.as_deref().map(AccountSubject::of_mailbox)));
        if self.account_changes.is_current(session.change, &subjects, SILENCE_MAX) {
            return Ok(Some(session));
        }
        self.read_session(&session.signed_in_as.as_str().into(), &session.email_key, session.generation).await
    }

    #[must_use]
    pub fn write_token(&self, session: &AccountSession) -> String {
        let facts = BASE64URL_NOPAD.encode(&session.encode_to_vec());
        let signature = hmac::sign(&self.link_key, format!("session {facts}").as_bytes());
        format!("{facts}.{}", BASE64URL_NOPAD.encode(signature.as_ref()))
    }

    fn read_token(&self, token: &str) -> Option<AccountSession> {
        let (facts, signature) = token.split_once('.')?;
        let signature = BASE64URL_NOPAD.decode(signature.as_bytes()).ok()?;
        hmac::verify(&self.link_key, format!("session {facts}").as_bytes(), &signature).ok()?;
        AccountSession::decode(&*BASE64URL_NOPAD.decode(facts.as_bytes()).ok()?).ok()
    }

    /// Stores a browser's guest id on the account that signs in there, unless another person's address has used it.
    /// Returns whether the account has it.
    ///
    /// # Errors
    /// The store does not answer. The call may be repeated.
    pub async fn bring_guest_along(
        &self,
        (buyer, email_key): (&BuyerId, &str),
        guest: &BuyerId,
        now: UnixMillis,
    ) -> Result<bool, StoreError> {
        let has_other_person =
            self.describe_guest(guest).await?.people.keys().any(|address| address != email_key);
        if has_other_person || !is_guest_id(guest.as_str()) {
            return Ok(false);
        }
        self.account_changes.follow_write(self.store.add_guest(buyer, guest, now)).await?;
        Ok(self.store.guests_of(from_ref(buyer), GUESTS_MAX).await?.contains(guest))
    }
}
