//! Sign-in by a mailed code. The code is a keyed hash of its message's id, so no table has it.

use std::time::Duration;

use data_encoding::HEXLOWER;
use earlybird_engine::{Millis, Timestamp};
use earlybird_persistence::{BuyerId, ContactRow, MailRow, SignInRow};
use earlybird_proto::v1::SignInPurpose;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_text::contacts::email_key;
use earlybird_text::names::{Matching, comparison_key};
use ring::digest::{SHA256, digest};
use ring::hmac;
use subtle::ConstantTimeEq as _;

use super::Mail;
use super::error::MailError;
use super::letter::Letter;
use super::row::{MailDetails, new_row};
use crate::contacts::fill_gaps;
use crate::runtime::clock::time_left;
use crate::runtime::time::{from_store, to_store};

const CODE_LIFE: Millis = Millis(10 * 60_000);
const ATTEMPTS_MAX: u64 = 5;
/// An address gets [`CODES_MAX`] codes in this time.
pub(super) const COUNTED_FOR: Millis = Millis(60 * 60_000);
const CODES_MAX: u64 = 5;
const MINUTE: Millis = Millis(60_000);
/// At this delay, a year of guessing has a chance of 0.7%.
const DELAY_MAX: Millis = Millis(6 * 3_600_000);

/// The address, purpose and organiser that a code is bound to.
pub struct SignInScope {
    pub email: String,
    pub purpose: SignInPurpose,
    /// Empty for the house.
    pub organiser: String,
}

// Each loop repeats only after another call has used up a code or an attempt, so the limits above also bound the loops.
impl Mail {
    /// Queues a new code. Returns when it expires. Without `is_mailed`, the code counts towards the limits and is sent to nobody.
    ///
    /// # Errors
    /// Mail is off, a rate limit is reached, or the store does not answer.
    pub async fn begin_sign_in(
        &self,
        scope: SignInScope,
        language: String,
        is_mailed: bool,
    ) -> Result<Timestamp, MailError> {
        self.require_mailer()?;
        let (id, now) = (self.identify_scope(&scope), self.parts.clock.now());
        let cause = self.parts.clock.machine().draw_uuid().to_string();
        let mail = MailRow {
            organiser: scope.organiser,
            ..new_row(&cause, Kind::SignIn, "", &MailDetails::SignIn(id.clone()), now)
        };
        loop {
            let mut row = self.parts.store.sign_in(&id).await?.unwrap_or_default();
            let counted_until = from_store(row.counted_since).plus(COUNTED_FOR);
            if now >= counted_until {
                (row.counted_since, row.codes_counted) = (to_store(now), 0);
            } else if row.codes_counted >= CODES_MAX {
                return Err(MailError::TooManySignIns {
                    limit: "sign_ins_per_address",
                    retry_after: time_left(now, counted_until),
                });
            }
            let delayed_until = from_store(row.issued_at).plus(find_delay(row.wrong_codes));
            if row.wrong_codes > 0 && now < delayed_until {
                return Err(MailError::TooManySignIns {
                    limit: "wrong_codes",
                    retry_after: time_left(now, delayed_until),
                });
            }
            self.count_sign_in(now).map_err(|retry_after| MailError::TooManySignIns {
                limit: "sign_ins_per_minute_max",
                retry_after,
            })?;
            let row = SignInRow {
                email: scope.email.clone(),
                language: language.clone(),
                mail_id: mail.id.clone(),
                issued_at: to_store(now),
                attempts_left: ATTEMPTS_MAX,
                codes_counted: row.codes_counted + 1,
                ..row
            };
            if self.parts.store.put_sign_in(&id, &row).await? {
                self.queue(Vec::from_iter(is_mailed.then_some(mail))).await?;
                return Ok(now.plus(CODE_LIFE));
            }
        }
    }

    /// Checks a code. Returns the buyer of the address, or none for another purpose than a buyer's sign-in.
    ///
    /// # Errors
    /// The code is not valid, or the store does not answer.
    pub async fn complete_sign_in(
        &self,
        scope: &SignInScope,
        typed: &str,
    ) -> Result<Option<BuyerId>, MailError> {
        let (id, typed) =
            (self.identify_scope(scope), comparison_key(typed, Matching::Search).replace([' ', '-'], ""));
        let row = loop {
            let row = self
                .parts
                .store
                .sign_in(&id)
                .await?
                .filter(|row| self.is_open(row))
                .ok_or(MailError::NoCode)?;
            let is_right = bool::from(self.derive_code(&row.mail_id).as_bytes().ct_eq(typed.as_bytes()));
            // The attempt is stored before its result is told, so parallel guesses share the five attempts.
            let (attempts_left, wrong_codes) =
                if is_right { (0, 0) } else { (row.attempts_left - 1, row.wrong_codes + 1) };
            let row = SignInRow { attempts_left, wrong_codes, ..row };
            if self.parts.store.put_sign_in(&id, &row).await? {
                break is_right.then_some(row).ok_or(MailError::WrongCode)?;
            }
        };
        if scope.purpose != SignInPurpose::SignInBuyer {
            return Ok(None);
        }
        let buyer = self.parts.store.claim_address(&email_key(&row.email), &self.draw_buyer()).await?;
        self.fill_contact(&buyer, &scope.organiser, row.email, row.language).await?;
        Ok(Some(buyer))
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
        let mut first = self.draw_buyer();
        if !email.is_empty() {
            first = self.parts.store.claim_address(&email_key(email), &first).await?;
        }
        let identity = digest(&SHA256, format!("{} {issuer} {subject}", issuer.len()).as_bytes());
        let buyer = self.parts.store.claim_address(&HEXLOWER.encode(identity.as_ref()), &first).await?;
        // The identity follows its address to a member's id.
        let buyer =
            if self.parts.contacts.find_account(&buyer).await?.ids[0] == first { first } else { buyer };
        self.fill_contact(&buyer, "", email.to_owned(), String::new()).await?;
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

    pub(super) async fn compose_sign_in(&self, id: &str, letter: Letter) -> Result<Letter, MailError> {
        let row =
            self.parts.store.sign_in(id).await?.filter(|row| row.mail_id == letter.id && self.is_open(row));
        let row = row.ok_or(MailError::Outdated("the code is used, replaced or expired"))?;
        Ok(Letter {
            sign_in_code: self.derive_code(&row.mail_id),
            email: row.email,
            language: row.language,
            ..letter
        })
    }

    fn is_open(&self, row: &SignInRow) -> bool {
        row.attempts_left > 0 && self.parts.clock.now() < from_store(row.issued_at).plus(CODE_LIFE)
    }

    /// Counts a code against the limit of this node. The error is the time until the next minute.
    fn count_sign_in(&self, now: Timestamp) -> Result<(), Duration> {
        let mut recent = self.recent_sign_ins.lock();
        if now >= recent.0.plus(MINUTE) {
            *recent = (now, 0);
        }
        recent.1 += 1;
        if recent.1 <= self.parts.config.sign_ins_per_minute_max {
            Ok(())
        } else {
            Err(time_left(now, recent.0.plus(MINUTE)))
        }
    }

    /// A keyed hash, because the row of a message outlives the erasure of its address.
    fn identify_scope(&self, scope: &SignInScope) -> String {
        let text =
            format!("scope {} {} {}", scope.purpose.as_str_name(), scope.organiser, email_key(&scope.email));
        HEXLOWER.encode(&hmac::sign(&self.sign_in_key, text.as_bytes()).as_ref()[..16])
    }

    fn derive_code(&self, mail_id: &str) -> String {
        let tag = hmac::sign(&self.sign_in_key, format!("code {mail_id}").as_bytes());
        let number = tag.as_ref()[..8].iter().fold(0, |number, &byte| (number << 8) | u64::from(byte));
        format!("{:06}", number % 1_000_000)
    }
}

/// The least time between two codes. It is a minute after ten wrong codes in a row, and doubles with each further five.
fn find_delay(wrong_codes: u64) -> Millis {
    let doublings = (wrong_codes / ATTEMPTS_MAX).checked_sub(2);
    doublings.map_or(Millis(0), |doublings| Millis(MINUTE.0 << doublings.min(16)).min(DELAY_MAX))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn delay_doubles_up_to_six_hours() {
        assert_eq!(
            [9, 10, 15, 20, 55, u64::MAX].map(|wrong| find_delay(wrong).0 / MINUTE.0),
            [0, 1, 2, 4, 360, 360]
        );
    }
}
