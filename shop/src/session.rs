//! Begins, checks and ends what a browser's cookies say about its user.

use std::time::Duration;

use earlybird_proto::{Reason, v1};
use serde::{Deserialize, Serialize};

use crate::cookies::{YEAR_S, draw_secret};
use crate::node::Outcome;
use crate::settings::SignInRule;
use crate::visit::{Account, Visit, derive_guest_id};

const SESSION_LASTS_S: u64 = 30 * 86_400;
/// An ended session works so long at most, whatever `cache_ms` is.
const CHECK_AGE_MAX: Duration = Duration::from_secs(30);
/// The cookie keeps the secrets of this many links.
const LINKS_MAX: usize = 16;
const PROOFS_MAX: usize = 8;
const SECRET_DIGITS: usize = 32;

#[derive(Deserialize, Serialize)]
struct SessionCookie {
    buyer: String,
    email: String,
    generation: u64,
}

impl Visit {
    /// Reads the session and the links. A session that has ended clears the browser, as a sign-out does.
    pub(crate) async fn identify_user(&mut self) -> Outcome<()> {
        self.cookies.set("guest", &self.guest_secret, YEAR_S);
        if let Some(session) = self.read_session() {
            let (shop, key) =
                (&self.shop, format!("{} {} {}", session.generation, session.email, session.buyer_id));
            let check = shop.node.call(v1::CheckSessionRequest { session: Some(session.clone()) });
            match shop.sessions.get(&key, shop.cache_age_max.min(CHECK_AGE_MAX), check).await {
                Ok(ids) => {
                    let former = Some(ids.former_buyer_id.clone()).filter(|id| !id.is_empty());
                    // Without mailed codes, the buyer cannot reach another account of the same address.
                    let is_duplicate =
                        ids.duplicate && (shop.settings.mailed_codes || ids.first_email != session.email);
                    self.account = Some(Account {
                        buyer: ids.buyer_id.clone(),
                        email: session.email,
                        former,
                        first_email: is_duplicate.then(|| ids.first_email.clone()),
                    });
                }
                Err(error) if error.reason == Reason::SessionEnded => {
                    self.guest_secret = self.clear_browser();
                    self.guest = derive_guest_id(&self.guest_secret);
                    self.cookies.forget_sent();
                }
                Err(error) => return Err(error),
            }
        }
        self.read_links();
        Ok(())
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
        Some(v1::CompleteSignInResponse { buyer_id: buyer, email, generation, browser_proof: String::new() })
    }

    pub(crate) fn open_session(
        &self,
        v1::CompleteSignInResponse { buyer_id, email, generation, browser_proof }: v1::CompleteSignInResponse,
    ) {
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
        for name in ["address", "codes", "links", "openid", "redeemer", "session"] {
            self.cookies.remove(name);
        }
        let secret = draw_secret();
        self.cookies.set("guest", &secret, YEAR_S);
        secret
    }
}
