//! Begins, checks and ends what a browser's cookies say about its user.

use earlybird_proto::{Reason, v1};
use serde::{Deserialize, Serialize};

use crate::cookies::{YEAR_S, draw_secret};
use crate::node::{Outcome, ShopError};
use crate::settings::SignInRule;
use crate::visit::{Account, AccountFacts, Visit, derive_guest_id};

/// The shop's reason for a page that has begun with outdated facts of the account, and must begin again.
pub(crate) const ACCOUNT_CHANGED: &str = "ACCOUNT_CHANGED";

const SESSION_LASTS_S: u64 = 30 * 86_400;
/// The cookie keeps the secrets of this many links.
const LINKS_MAX: usize = 16;
const PROOFS_MAX: usize = 8;
const FORMER_GUESTS_MAX: usize = 4;
const SECRET_DIGITS: usize = 32;

#[derive(Deserialize, Serialize)]
struct SessionCookie {
    buyer: String,
    email: String,
    generation: u64,
}

/// The node's latest word on a session. It has a cookie of its own, so that a new token does not prolong the session.
#[derive(Default, Deserialize, Serialize)]
struct AccountCookie {
    token: String,
    /// None until the first page after the sign-in.
    facts: Option<AccountFacts>,
}

fn name_account_purpose(session: &v1::CompleteSignInResponse) -> String {
    format!("account {} {} {}", session.generation, session.email, session.buyer_id)
}

impl Visit {
    /// Reads the session and the links. A session that has ended clears the browser, as a sign-out does. With
    /// `trusts_cookie`, the page's own call has to check the session.
    pub(crate) async fn identify_user(&mut self, trusts_cookie: bool) -> Outcome<()> {
        self.cookies.set("guest", &self.guest_secret, YEAR_S);
        self.account = None;
        if let Some(session) = self.read_session() {
            let kept = self.read_account_cookie(&session);
            if let Some(facts) = kept.facts.filter(|_| trusts_cookie) {
                self.account =
                    Some(Account { unchecked: Some(facts.clone()), ..self.describe_account(session, facts) });
            } else {
                self.check_session(session).await?;
            }
        }
        let former = self.cookies.get("guests").into_iter().flat_map(|secrets| secrets.split('.'));
        self.former_guests = former.take(FORMER_GUESTS_MAX).map(derive_guest_id).collect();
        self.read_links();
        Ok(())
    }

    async fn check_session(&mut self, session: v1::CompleteSignInResponse) -> Outcome<()> {
        match self.shop.node.call(v1::CheckSessionRequest { session: Some(session.clone()) }).await {
            Ok(account) => {
                self.keep_token(Some(&account));
                let session =
                    v1::CompleteSignInResponse { session_token: account.session_token.clone(), ..session };
                self.account = Some(self.describe_account(session, AccountFacts::read(&account)));
            }
            Err(error) if error.reason == Reason::SessionEnded => {
                self.guest_secret = self.clear_browser();
                self.guest = derive_guest_id(&self.guest_secret);
                self.cookies.forget_sent();
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    fn describe_account(&self, session: v1::CompleteSignInResponse, facts: AccountFacts) -> Account {
        Account {
            buyer: facts.buyer,
            former: Some(facts.former).filter(|id| !id.is_empty()),
            // Without mailed codes, the buyer cannot reach another account of the same address.
            first_email: facts
                .first
                .filter(|first| self.shop.settings.mailed_codes || *first != session.email),
            guests: facts.guests,
            email: session.email,
            token: session.session_token,
            unchecked: None,
        }
    }

    fn read_account_cookie(&self, session: &v1::CompleteSignInResponse) -> AccountCookie {
        let signed = self.shop.signer.as_ref().zip(self.cookies.get("account"));
        signed
            .and_then(|(signer, cookie)| signer.verify(&name_account_purpose(session), cookie))
            .unwrap_or_default()
    }

    fn write_account_cookie(&self, session: &v1::CompleteSignInResponse, cookie: &AccountCookie) {
        if let Some(signer) = &self.shop.signer {
            let signed = signer.sign(&name_account_purpose(session), cookie, SESSION_LASTS_S);
            self.cookies.set("account", &signed, SESSION_LASTS_S);
        }
    }

    /// Stores the token that came with a response, if it is new.
    pub(crate) fn keep_token(&self, account: Option<&v1::CheckSessionResponse>) {
        let Some((account, session)) = account.zip(self.read_session()) else { return };
        if account.session_token != session.session_token
            || self.read_account_cookie(&session).facts.is_none()
        {
            let cookie = AccountCookie {
                token: account.session_token.clone(),
                facts: Some(AccountFacts::read(account)),
            };
            self.write_account_cookie(&session, &cookie);
        }
    }

    /// As [`Self::keep_token`], and fails if the page has relied on other facts.
    pub(crate) fn confirm_account(&self, account: Option<&v1::CheckSessionResponse>) -> Outcome<()> {
        self.keep_token(account);
        match (self.account.as_ref().and_then(|own| own.unchecked.as_ref()), account) {
            (Some(assumed), Some(account)) if *assumed != AccountFacts::read(account) => {
                Err(ShopError::refused(ACCOUNT_CHANGED))
            }
            _ => Ok(()),
        }
    }

    /// Notes that the browser's guest id can now queue, wait or hold seats.
    pub(crate) fn mark_guest_as_active(&self) {
        if self.cookies.get("active").is_none() && self.shop.settings.sign_in != SignInRule::Off {
            self.cookies.set("active", "1", YEAR_S);
        }
    }

    /// The field `guest_id` of a sign-in. Most browsers have nothing to bring along.
    pub(crate) fn name_active_guest(&self) -> String {
        self.cookies.get("active").map(|_| self.guest.clone()).unwrap_or_default()
    }

    /// Gives a second person at this browser an id of their own, and returns it. The browser keeps the first one's
    /// orders.
    pub(crate) fn start_second_guest(&self) -> String {
        let earlier = self.cookies.get("guests").into_iter().flat_map(|secrets| secrets.split('.'));
        let former =
            Vec::from_iter([self.guest_secret.as_str()].into_iter().chain(earlier).take(FORMER_GUESTS_MAX));
        self.cookies.set("guests", &former.join("."), YEAR_S);
        derive_guest_id(&self.replace_guest())
    }

    /// Returns the secret of the new guest.
    fn replace_guest(&self) -> String {
        let secret = draw_secret();
        self.cookies.set("guest", &secret, YEAR_S);
        self.cookies.remove("active");
        secret
    }

    /// A cookie keeps the secret of a link for the other pages of its order or offer.
    fn read_links(&mut self) {
        let is_secret =
            |text: &&str| text.len() == SECRET_DIGITS && text.bytes().all(|digit| digit.is_ascii_hexdigit());
        // A link that was copied from a text may end with a full stop or a bracket.
        let [followed, key] =
            ["secret", "key"].map(|name| self.form.text(name).get(..SECRET_DIGITS).filter(is_secret));
        let kept = self
            .cookies
            .get("links")
            .unwrap_or_default()
            .split('.')
            .filter(|kept| is_secret(kept) && Some(*kept) != followed);
        self.links = followed.into_iter().chain(kept).take(LINKS_MAX).map(str::to_owned).collect();
        if followed.is_some() {
            self.cookies.set("links", &self.links.join("."), YEAR_S);
        }
        self.links.extend(key.map(str::to_owned));
    }

    pub(crate) fn read_session(&self) -> Option<v1::CompleteSignInResponse> {
        let signer = self.shop.signer.as_ref().filter(|_| self.shop.settings.sign_in != SignInRule::Off)?;
        let SessionCookie { buyer, email, generation } =
            signer.verify("session", self.cookies.get("session")?)?;
        let session = v1::CompleteSignInResponse { buyer_id: buyer, email, generation, ..Default::default() };
        Some(v1::CompleteSignInResponse {
            session_token: self.read_account_cookie(&session).token,
            ..session
        })
    }

    pub(crate) fn open_session(&self, signed_in: v1::CompleteSignInResponse) {
        self.write_account_cookie(
            &signed_in,
            &AccountCookie { token: signed_in.session_token.clone(), facts: None },
        );
        if signed_in.guest_brought_along {
            self.replace_guest();
        }
        let v1::CompleteSignInResponse { buyer_id, email, generation, browser_proof, .. } = signed_in;
        if let Some(signer) = &self.shop.signer {
            let session = signer.sign(
                "session",
                &SessionCookie { buyer: buyer_id, email, generation },
                SESSION_LASTS_S,
            );
            self.cookies.set("session", &session, SESSION_LASTS_S);
            let earlier = self.read_browser_proofs().into_iter().filter(|proof| *proof != browser_proof);
            let proofs: Vec<_> =
                [browser_proof.clone()].into_iter().chain(earlier).take(PROOFS_MAX).collect();
            self.cookies.set("known", &signer.sign("known", &proofs, YEAR_S), YEAR_S);
        }
        self.cookies.remove("address");
        self.cookies.remove("openid");
    }

    /// The node's proofs of this browser's earlier sign-ins. They name no address.
    pub(crate) fn read_browser_proofs(&self) -> Vec<String> {
        let signed = self.shop.signer.as_ref().zip(self.cookies.get("known"));
        signed.and_then(|(signer, cookie)| signer.verify("known", cookie)).unwrap_or_default()
    }

    /// Leaves only the language and the proofs for the browser's next user. Returns the secret of the new guest.
    pub(crate) fn clear_browser(&self) -> String {
        for name in [
            "account", "address", "choice", "codes", "guests", "linked", "links", "openid", "redeemer",
            "session",
        ] {
            self.cookies.remove(name);
        }
        self.replace_guest()
    }
}
