//! Checks the field `visitor` of a request.

use earlybird_core::contacts::{AccountSession, Visitor};
use earlybird_engine::Grade;
use earlybird_persistence::BuyerId;
use earlybird_proto::v1;
use earlybird_text::contacts::{email_key, parse_email};

use super::contact_fields::check_optional_buyer;
use crate::api::Api;
use crate::api::errors::Problem;

const LINK_SECRETS_MAX: usize = 32;
const FORMER_GUESTS_MAX: usize = 8;

impl Api {
    pub(super) async fn check_visitor(&self, wire: Option<v1::Visitor>) -> Result<Visitor, Problem> {
        Ok(self.check_visitor_session(wire).await?.0)
    }

    /// Also returns the present facts of its session token. It reads no table while that token is current.
    pub(super) async fn check_visitor_session(
        &self,
        wire: Option<v1::Visitor>,
    ) -> Result<(Visitor, Option<AccountSession>), Problem> {
        let wire = wire.unwrap_or_default();
        for (field, count, max) in [
            ("visitor.link_secrets", wire.link_secrets.len(), LINK_SECRETS_MAX),
            ("visitor.former_guest_ids", wire.former_guest_ids.len(), FORMER_GUESTS_MAX),
        ] {
            if count > max {
                return Err(Problem::invalid_field(field, format!("at most {max} values")));
            }
        }
        let former_guests =
            wire.former_guest_ids.into_iter().map(|id| check_optional_buyer("visitor.former_guest_ids", id));
        let mut visitor = Visitor {
            guest: check_optional_buyer("visitor.guest_id", wire.guest_id)?,
            former_guests: former_guests.filter_map(Result::transpose).collect::<Result<_, _>>()?,
            link_secrets: wire.link_secrets,
            can_sign_in_by_mail: wire.can_sign_in_by_mail,
            ..Visitor::default()
        };
        if wire.session_token.is_empty() {
            let email = parse_email(&wire.verified_email)
                .map_err(|what| Problem::invalid_field("visitor.verified_email", what))?;
            visitor.email_key = (!email.is_empty()).then(|| email_key(&email));
            if let Some(id) = check_optional_buyer("visitor.account_id", wire.account_id)? {
                let account = self.node.contacts.find_account(&id).await?;
                (visitor.account_address, visitor.account_ids) =
                    (account.email_key().map(str::to_owned), account.ids);
            }
            return Ok((visitor, None));
        }
        let session =
            self.node.contacts.check_token(&wire.session_token).await?.ok_or_else(Problem::session_ended)?;
        let list_ids = |ids: &[String]| Vec::from_iter(ids.iter().map(|id| BuyerId::from(id.as_str())));
        (visitor.account_ids, visitor.brought_guests) = (list_ids(&session.ids), list_ids(&session.guests));
        visitor.account_address.clone_from(&session.address);
        visitor.email_key = Some(session.email_key.clone()).filter(|email| !email.is_empty());
        let grade = session.grade.as_deref().map(|grade| Grade(grade.into()));
        self.node.members.remember_grade(&session.ids[0], grade, session.change);
        Ok((visitor, Some(session)))
    }
}
