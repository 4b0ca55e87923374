//! Takes an account through its life: sign-in by code and by identity, duplicates, the end of sessions, and a new address.

use std::time::Duration;

use anyhow::{Result, ensure};
use earlybird_proto::v1::SignInPurpose::{self, SignInBuyer, SignInNewAddress, SignInStaff};
use earlybird_proto::v1::mail_message::Kind;
use earlybird_proto::{Reason, v1};
use tokio::time::sleep;

use super::Client;
use crate::mail_server::address_of;
use crate::methods::message;
use crate::model::to_time;

/// After this time, a change of an account is in force on every node.
const CHANGE_SPREADS_WITHIN: Duration = Duration::from_secs(5);
const CODE_LIFE_MS: u64 = 600_000;
const CODE_ATTEMPTS: u64 = 5;
const MESSAGES_PER_HOUR: usize = 5;
/// More than the faults can leave a node's clock wrong.
const CLOCK_ERROR_MS: u64 = 20_000;

type Session = v1::CompleteSignInResponse;

impl Client {
    pub(super) async fn drill_accounts(&self) -> Result<()> {
        if !self.sale.profile.has_mail {
            return Ok(());
        }
        let id = self.draw_spare_id();
        let session = self.sign_in_by_code(&address_of(&id)).await?;
        let contact = message!(GetContactRequest { buyer_id: session.buyer_id.clone() });
        self.demand_such(contact, |contact| contact.email == session.email).await?;
        let duplicate = self.open_duplicate(&id, &session).await?;
        let session = self.end_sessions(session).await?;
        self.change_address(&session, &duplicate.email).await?;
        self.request_erasure(&duplicate.buyer_id).await?;
        self.exceed_limits_of_codes().await
    }

    /// `email` may be empty.
    pub(super) async fn sign_in_as(&self, subject: &str, email: &str) -> Result<Session> {
        let (issuer, subject, verified_email) = ("https://id.invalid".into(), subject.into(), email.into());
        let sign_in = v1::SignInWithIdentityRequest { issuer, subject, verified_email, ..Default::default() };
        self.demand_such(sign_in, |session| session.email == email && !session.buyer_id.is_empty()).await
    }

    async fn request_code(
        &self,
        email: &str,
        purpose: SignInPurpose,
        browser_proofs: Vec<String>,
    ) -> Result<String> {
        let known = self.count_letters();
        let begin =
            message!(BeginSignInRequest { email: email.into(), purpose: purpose.into(), browser_proofs });
        self.demand_such(begin, |told| {
            to_time(told.expire_time)
                .is_some_and(|time| time.abs_diff(self.now_ms() + CODE_LIFE_MS) < CLOCK_ERROR_MS)
        })
        .await?;
        Ok(self.await_letter(known, Kind::SignIn, email).await?.secrets.sign_in_code)
    }

    async fn guess_wrongly(&self, email: &str, code: &str, guesses: u64) -> Result<()> {
        let code = format!("{:06}", (code.parse::<u32>()? + 1) % 1_000_000);
        for _ in 0..guesses {
            let guess = message!(CompleteSignInRequest { email: email.into(), code: code.clone() });
            self.demand_refusal(guess, Reason::SignInCodeInvalid).await?;
        }
        Ok(())
    }

    async fn sign_in_by_code(&self, email: &str) -> Result<Session> {
        let code = self.request_code(email, SignInBuyer, Vec::new()).await?;
        self.guess_wrongly(email, &code, self.dice.between(0..=CODE_ATTEMPTS - 1)).await?;
        ensure!(
            self.request_code(email, SignInBuyer, Vec::new()).await? == code,
            "a second request voids the code"
        );
        let complete = message!(CompleteSignInRequest {
            email: email.to_uppercase(),
            code: format!("{} {}", &code[..3], &code[3..]),
            retry_secret: self.dice.uuid()
        });
        let as_staff = v1::CompleteSignInRequest { purpose: SignInStaff.into(), ..complete.clone() };
        self.demand_refusal(as_staff, Reason::SignInCodeInvalid).await?;
        let session = self.demand_such(complete.clone(), |session| session.email == email).await?;
        self.demand_such(complete.clone(), |again| *again == session).await?;
        let elsewhere = v1::CompleteSignInRequest { retry_secret: self.dice.uuid(), ..complete };
        self.demand_refusal(elsewhere, Reason::SignInCodeInvalid).await?;

        // A stranger uses up a code. The browser that has signed in before keeps its own.
        let browser_proofs = vec![session.browser_proof.clone()];
        let own_code = self.request_code(email, SignInBuyer, browser_proofs.clone()).await?;
        let code = self.request_code(email, SignInBuyer, Vec::new()).await?;
        self.guess_wrongly(email, &code, CODE_ATTEMPTS).await?;
        self.demand_refusal(
            message!(CompleteSignInRequest { email: email.into(), code }),
            Reason::SignInCodeInvalid,
        )
        .await?;
        let complete =
            message!(CompleteSignInRequest { email: email.into(), code: own_code, browser_proofs });
        self.demand_such(complete, |again| *again == session).await
    }

    /// Opens a second account of the session's mailbox.
    async fn open_duplicate(&self, id: &str, first: &Session) -> Result<Session> {
        let (subject, email) = (format!("{id}-2"), address_of(&format!("{id}+2")));
        let unnamed = self.sign_in_as(&subject, "").await?;
        let second = self.sign_in_as(&subject, &email).await?;
        ensure!(
            second.buyer_id == unnamed.buyer_id && second.buyer_id != first.buyer_id,
            "an identity does not keep its own buyer"
        );
        let check = |session: &Session| v1::CheckSessionRequest { session: Some(session.clone()) };
        sleep(CHANGE_SPREADS_WITHIN).await;
        self.demand_such(check(first), |told| told.buyer_id == first.buyer_id && !told.duplicate).await?;
        self.demand_such(check(&second), |told| told.duplicate && told.first_email == first.email).await?;
        for undo in [false, true] {
            self.demand(v1::SeparateAccountRequest { buyer_id: second.buyer_id.clone(), undo }).await?;
            sleep(CHANGE_SPREADS_WITHIN).await;
            self.demand_such(check(&second), |told| told.duplicate == undo).await?;
        }
        Ok(second)
    }

    /// Returns a new session of the account.
    async fn end_sessions(&self, old: Session) -> Result<Session> {
        let end = v1::EndSessionsRequest { session: Some(old.clone()) };
        self.demand(end.clone()).await?;
        sleep(CHANGE_SPREADS_WITHIN).await;
        let new = self.sign_in_as(&old.email, &old.email).await?;
        ensure!(new.buyer_id == old.buyer_id, "an identity does not get the buyer of its address");
        self.demand_refusal(v1::CheckSessionRequest { session: Some(old) }, Reason::SessionEnded).await?;
        self.demand(end).await?;
        self.demand(v1::CheckSessionRequest { session: Some(new.clone()) }).await?;
        Ok(new)
    }

    async fn draft_change(&self, session: &Session, email: &str) -> Result<v1::ChangeAddressRequest> {
        let code = self.request_code(email, SignInNewAddress, Vec::new()).await?;
        Ok(v1::ChangeAddressRequest {
            session: Some(session.clone()),
            email: email.into(),
            code,
            guest_orders: Vec::new(),
        })
    }

    async fn change_address(&self, old: &Session, taken: &str) -> Result<()> {
        self.demand_refusal(self.draft_change(old, taken).await?, Reason::AddressTaken).await?;
        let (email, known) = (address_of(&self.draw_spare_id()), self.count_letters());
        let is_moved = |new: &Session| new.buyer_id == old.buyer_id && new.email == email;
        let new = self.demand_such(self.draft_change(old, &email).await?, is_moved).await?;
        sleep(CHANGE_SPREADS_WITHIN).await;
        self.demand_refusal(v1::CheckSessionRequest { session: Some(old.clone()) }, Reason::SessionEnded)
            .await?;
        self.demand(v1::CheckSessionRequest { session: Some(new) }).await?;
        let contact = message!(GetContactRequest { buyer_id: old.buyer_id.clone() });
        self.demand_such(contact, |contact| contact.email == email).await?;
        self.await_letter(known, Kind::AddressChanged, &old.email).await.map(drop)
    }

    async fn request_erasure(&self, buyer: &str) -> Result<()> {
        let request = v1::RequestErasureRequest { buyer_id: buyer.into() };
        let first = self.demand(request.clone()).await?;
        self.demand_such(request, |again| *again == first).await?;
        self.demand_such(message!(ListErasureRequestsRequest {}), |list| {
            list.erasure_requests.contains(&first)
        })
        .await?;
        self.demand(v1::DismissErasureRequestRequest { buyer_id: buyer.into() }).await?;
        self.demand_such(message!(ListErasureRequestsRequest {}), |list| list.erasure_requests.is_empty())
            .await
            .map(drop)
    }

    /// An address gets no new code after two that were guessed at, or after five messages.
    async fn exceed_limits_of_codes(&self) -> Result<()> {
        let (email, is_guessing) = (address_of(&self.draw_spare_id()), self.dice.roll(0.5));
        let (messages, limit) =
            if is_guessing { (2, "wrong_codes") } else { (MESSAGES_PER_HOUR, "sign_ins_per_address") };
        for number in 1..=messages {
            let code = self.request_code(&email, SignInBuyer, Vec::new()).await?;
            if is_guessing || number == messages {
                self.guess_wrongly(&email, &code, CODE_ATTEMPTS).await?;
            }
        }
        let refusal =
            self.demand_refusal(message!(BeginSignInRequest { email }), Reason::LimitReached).await?;
        ensure!(
            refusal.metadata.values().any(|fact| fact == limit),
            "the limit must be {limit}: {refusal:?}"
        );
        Ok(())
    }
}
