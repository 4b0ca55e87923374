//! Sign-in by a mailed code. The code is a keyed hash of its message's id, so no table has it.
//!
//! Browsers that have signed in with an address share a second row, with a code and attempts that no stranger can use up.

use std::time::Duration;

use data_encoding::HEXLOWER;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{BuyerId, ContactRow, MailRow, MailState, SignInRow};
use earlybird_proto::v1::SignInPurpose;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_text::contacts::email_key;
use earlybird_text::names::{Matching, comparison_key};
use ring::digest::{SHA256, digest};
use ring::hmac;
use subtle::ConstantTimeEq as _;

use super::Mail;
use super::code_queue::CODE_WAIT_MAX;
use super::error::MailError;
use super::letter::Letter;
use super::row::{MailDetails, new_row};
use super::sign_in_limits::{ATTEMPTS_MAX, COUNTED_FOR, CodeBudget, check_delay, check_pace};
use crate::contacts::fill_gaps;
use crate::runtime::clock::millis;
use crate::runtime::time::{from_store, to_store};

const CODE_LIFE: Millis = Millis(10 * 60_000);
/// A shorter wait in the queue is not worth a write.
const RENEWED_AFTER: Millis = Millis(5_000);

/// The address, purpose and organiser that a code is bound to.
pub struct SignInScope {
    pub email: String,
    pub purpose: SignInPurpose,
    /// Empty for the house.
    pub organiser: String,
    pub browser_proofs: Vec<String>,
}

pub struct RequestedCode {
    pub expires_at: Timestamp,
    /// Whether this request has queued a message.
    pub is_queued: bool,
}

// Each loop repeats only after another call has used up a code or an attempt, so the rate limits also bound the loops.
fn hash_identity(issuer: &str, subject: &str) -> String {
    HEXLOWER.encode(digest(&SHA256, format!("{} {issuer} {subject}", issuer.len()).as_bytes()).as_ref())
}

impl Mail {
    /// Queues the valid code again, or else a new one. Without `is_mailed`, the answer is the same, and the code is sent to nobody.
    ///
    /// # Errors
    /// Mail is off, a rate limit is reached, or the store does not answer.
    pub async fn begin_sign_in(
        &self,
        scope: SignInScope,
        language: String,
        is_mailed: bool,
    ) -> Result<RequestedCode, MailError> {
        self.require_mailer()?;
        let (known, now) = (self.identify_known_row(&scope), self.parts.clock.now());
        let budget = match scope.purpose {
            _ if !is_mailed => CodeBudget::Unmailed,
            SignInPurpose::SignInStaff => CodeBudget::Staff,
            _ if known.is_some() => CodeBudget::KnownBrowsers,
            _ => CodeBudget::NewBrowsers,
        };
        let id = known.unwrap_or_else(|| self.identify_scope(&scope));
        let cause = self.parts.clock.machine().draw_uuid().to_string();
        let mail = MailRow {
            organiser: scope.organiser,
            ..new_row(&cause, Kind::SignIn, "", &MailDetails::SignIn(id.clone()), now)
        };
        let answer = |issued_at: Timestamp, is_queued| {
            Ok(RequestedCode { expires_at: issued_at.plus(CODE_LIFE), is_queued })
        };
        loop {
            let mut row = self.parts.store.sign_in(&id).await?.unwrap_or_default();
            if now >= from_store(row.counted_since).plus(COUNTED_FOR) {
                (row.counted_since, row.codes_counted) = (to_store(now), 0);
            }
            if !self.is_open(&row) {
                check_delay(&row, now).and(check_pace(&row, now))?;
                (row.mail_id, row.attempts_left) = (mail.id.clone(), ATTEMPTS_MAX);
            } else if check_pace(&row, now).is_err() {
                return answer(from_store(row.issued_at), false);
            }
            match self.code_budgets.spend(budget, now) {
                // A refusal would reveal that the address has no account.
                Err(_) if !is_mailed => return answer(now, false),
                spent => spent?,
            }
            let row = SignInRow {
                email: scope.email.clone(),
                language: language.clone(),
                issued_at: to_store(now),
                codes_counted: row.codes_counted + 1,
                ..row
            };
            if self.parts.store.put_sign_in(&id, &row).await? {
                self.queue(Vec::from_iter(is_mailed.then_some(mail))).await?;
                if scope.purpose != SignInPurpose::SignInStaff {
                    self.code_queue.count_code();
                }
                return answer(now, is_mailed);
            }
        }
    }

    /// Whether the mail server has refused the first message with the valid code.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn is_code_refused(&self, scope: &SignInScope) -> Result<bool, MailError> {
        let id = self.identify_known_row(scope).unwrap_or_else(|| self.identify_scope(scope));
        let Some(row) = self.parts.store.sign_in(&id).await?.filter(|row| self.is_open(row)) else {
            return Ok(false);
        };
        Ok(self
            .parts
            .store
            .mail(&row.mail_id)
            .await?
            .is_some_and(|mail| mail.progress.state == MailState::Failed))
    }

    /// Checks a code. Returns the buyer of the address, or none for another purpose than a buyer's sign-in.
    /// A used code stays valid for the `retry_secret` that it was used with.
    ///
    /// # Errors
    /// The code is not valid, or the store does not answer.
    pub async fn complete_sign_in(
        &self,
        scope: &SignInScope,
        typed: &str,
        retry_secret: Option<&str>,
    ) -> Result<Option<BuyerId>, MailError> {
        let typed = comparison_key(typed, Matching::Search).replace([' ', '-'], "");
        let row = self.use_code(scope, &typed, retry_secret).await?;
        if scope.purpose != SignInPurpose::SignInBuyer {
            return Ok(None);
        }
        let buyer = self.open_account(&row.email, self.draw_buyer()).await?;
        self.fill_contact(&buyer, &scope.organiser, row.email, row.language).await?;
        Ok(Some(buyer))
    }

    /// The buyer of an identity that has signed in before.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn find_identity(&self, issuer: &str, subject: &str) -> Result<Option<BuyerId>, MailError> {
        let mut rows = self.parts.store.address_rows(&[], Some(&hash_identity(issuer, subject))).await?;
        Ok(rows.pop().map(|row| row.buyer))
    }

    /// The buyer of an identity that a shop has verified. `email` is empty unless the identity's provider has verified it.
    ///
    /// # Errors
    /// The store does not answer.
    pub async fn sign_in_with_identity(
        &self,
        issuer: &str,
        subject: &str,
        email: &str,
    ) -> Result<BuyerId, MailError> {
        let identity = hash_identity(issuer, subject);
        let mut first = self.draw_buyer();
        if !email.is_empty() {
            // A buyer who consents to the address later keeps the account, unless the address has one.
            if let Some(known) = self.parts.store.address_rows(&[], Some(&identity)).await?.pop()
                && self.parts.contacts.find_account(&known.buyer).await?.address().is_none()
            {
                first = known.buyer;
            }
            first = self.open_account(email, first).await?;
        }
        let buyer = self.parts.store.claim_address(&identity, &first).await?;
        // The identity follows its address to a member's id.
        let buyer =
            if self.parts.contacts.find_account(&buyer).await?.ids[0] == first { first } else { buyer };
        self.fill_contact(&buyer, "", email.to_owned(), String::new()).await?;
        Ok(buyer)
    }

    /// A known browser may also type the code that a stranger has requested, since the two messages look alike. Its own row counts the attempt.
    async fn use_code(
        &self,
        scope: &SignInScope,
        typed: &str,
        retry_secret: Option<&str>,
    ) -> Result<SignInRow, MailError> {
        let (store, ids) =
            (&self.parts.store, [self.identify_known_row(scope), Some(self.identify_scope(scope))]);
        // A closed row needs no message id, so that field keeps the mark of the call that has closed it.
        let mark =
            retry_secret.map(|secret| self.sign_text(&format!("used {} {secret} {typed}", secret.len())));
        let close = |row: &SignInRow| SignInRow {
            attempts_left: 0,
            wrong_codes: 0,
            codes_counted: 0,
            mail_id: mark.clone().unwrap_or_default(),
            ..row.clone()
        };
        loop {
            let mut open = Vec::new();
            for id in ids.iter().flatten() {
                match store.sign_in(id).await?.filter(|row| !self.has_expired(row)) {
                    Some(row) if row.attempts_left > 0 => open.push((id, row)),
                    Some(row) if mark.as_ref() == Some(&row.mail_id) => return Ok(row),
                    _ => {}
                }
            }
            let (id, row) = open.first().ok_or(MailError::NoCode)?;
            let right = open
                .iter()
                .find(|(_, row)| self.derive_code(&row.mail_id).as_bytes().ct_eq(typed.as_bytes()).into());
            // The attempt is stored before its result is told, so parallel guesses share the five attempts.
            let wrong = SignInRow {
                attempts_left: row.attempts_left - 1,
                wrong_codes: row.wrong_codes + 1,
                ..row.clone()
            };
            if store.put_sign_in(id, &right.map_or(wrong, |_| close(row))).await? {
                let (right_id, row) = right.ok_or(MailError::WrongCode)?;
                if right_id == id || store.put_sign_in(right_id, &close(row)).await? {
                    return Ok(row.clone());
                }
            }
        }
    }

    /// The buyer of a verified address, which is `new` at its first sign-in.
    async fn open_account(&self, email: &str, new: BuyerId) -> Result<BuyerId, MailError> {
        let buyer = self.parts.store.claim_address(&email_key(email), &new).await?;
        if buyer == new {
            self.parts.contacts.settle_mailbox(email, Some(&buyer)).await?;
        }
        Ok(buyer)
    }

    fn draw_buyer(&self) -> BuyerId {
        format!("buyer-{}", self.parts.clock.machine().draw_uuid().simple()).into()
    }

    async fn fill_contact(
        &self,
        buyer: &BuyerId,
        organiser: &str,
        email: String,
        language: String,
    ) -> Result<(), MailError> {
        let blank = ContactRow::blank(buyer.clone(), organiser);
        let stored = self.parts.contacts.get(buyer, organiser).await?.unwrap_or_else(|| blank.clone());
        let contact = fill_gaps(stored.clone(), Some(&ContactRow { email, language, ..blank }));
        if contact != stored {
            self.parts
                .contacts
                .put(&ContactRow { updated_at: to_store(self.parts.clock.now()), ..contact })
                .await?;
        }
        Ok(())
    }

    /// How long a code that is requested now may wait for the mail server; none for a short wait.
    #[must_use]
    pub fn estimate_code_wait(&self) -> Option<Duration> {
        self.code_queue.estimate_wait()
    }

    /// Starts the life of a code again, if its message has waited in the queue. Its attempts stay as they are.
    pub(super) async fn renew_code(&self, mail: &MailRow) -> Result<(), MailError> {
        let now = self.parts.clock.now();
        let is_late =
            (RENEWED_AFTER..Millis(millis(CODE_WAIT_MAX))).contains(&now.since(from_store(mail.created_at)));
        if is_late && let MailDetails::SignIn(id) = MailDetails::read(mail)? {
            while let Some(row) = self.parts.store.sign_in(&id).await?.filter(|row| row.attempts_left > 0) {
                if self.parts.store.put_sign_in(&id, &SignInRow { issued_at: to_store(now), ..row }).await? {
                    break;
                }
            }
        }
        Ok(())
    }

    pub(super) async fn compose_sign_in(&self, id: &str, letter: Letter) -> Result<Letter, MailError> {
        let row = self.parts.store.sign_in(id).await?.filter(|row| self.is_open(row));
        let row = row.ok_or(MailError::Outdated("the code is used or expired"))?;
        Ok(Letter {
            sign_in_code: self.derive_code(&row.mail_id),
            email: row.email,
            language: row.language,
            ..letter
        })
    }

    fn is_open(&self, row: &SignInRow) -> bool {
        row.attempts_left > 0 && !self.has_expired(row)
    }

    fn has_expired(&self, row: &SignInRow) -> bool {
        self.parts.clock.now() >= from_store(row.issued_at).plus(CODE_LIFE)
    }

    /// A value for a browser that has signed in.
    #[must_use]
    pub fn derive_browser_proof(&self, scope: &SignInScope) -> String {
        self.sign_text(&format!("browser {}", self.identify_scope(scope)))
    }

    /// The id of the row that only browsers with the address's proof reach.
    fn identify_known_row(&self, scope: &SignInScope) -> Option<String> {
        let proof = self.derive_browser_proof(scope);
        let is_known =
            scope.browser_proofs.iter().any(|shown| shown.as_bytes().ct_eq(proof.as_bytes()).into());
        is_known.then(|| self.sign_text(&format!("known {proof}")))
    }

    /// A keyed hash, because the row of a message outlives the erasure of its address.
    fn identify_scope(&self, scope: &SignInScope) -> String {
        self.sign_text(&format!(
            "scope {} {} {}",
            scope.purpose.as_str_name(),
            scope.organiser,
            email_key(&scope.email)
        ))
    }

    fn sign_text(&self, text: &str) -> String {
        HEXLOWER.encode(&hmac::sign(&self.sign_in_key, text.as_bytes()).as_ref()[..16])
    }

    fn derive_code(&self, mail_id: &str) -> String {
        let tag = hmac::sign(&self.sign_in_key, format!("code {mail_id}").as_bytes());
        let number = tag.as_ref()[..8].iter().fold(0, |number, &byte| (number << 8) | u64::from(byte));
        format!("{:06}", number % 1_000_000)
    }
}
