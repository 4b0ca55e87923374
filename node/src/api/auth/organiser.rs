//! Tokens that name an organiser: with them one sees and changes what is that organiser's.
//!
//! Whose something is stands in its id, as `blue--carmen` is of the organiser `blue`. So every node can tell it at once, and it never
//! changes. Members belong to all organisers.

use earlybird_core::contacts::ContactReader;
use earlybird_proto::names::{is_organiser, organiser_of, organiser_prefix};
use tonic::Status;

use super::{Access, Caller, permission_denied};
use crate::api::errors::{Problem, Reason};
use crate::api::wire::names;

impl Caller {
    /// The organiser that the token names; none if it is for all of them, and while authentication is off.
    #[must_use]
    pub(crate) fn organiser(&self) -> Option<&str> {
        self.identity.as_ref()?.organiser.as_deref()
    }

    /// A buyer's own token reads only that buyer's data, so nothing is hidden from it.
    pub(crate) fn as_reader(&self) -> ContactReader {
        if self.organiser().is_some() && self.buyer().is_none() {
            ContactReader::Organiser
        } else {
            ContactReader::House
        }
    }

    /// The organiser whose share of a node the caller uses: its own, or that of the performance which a browser's session is for.
    #[must_use]
    pub(crate) fn charged_organiser(&self) -> Option<&str> {
        self.organiser().or_else(|| organiser_of(self.identity.as_ref()?.performance.as_deref()?))
    }

    /// Whether something is the caller's to see, by the `{performance}`, `{venue}`, `{show}` or `{campaign}` of its name.
    #[must_use]
    pub(crate) fn sees(&self, id: &str) -> bool {
        self.organiser().is_none_or(|own| organiser_of(id) == Some(own))
    }

    /// Refuses an organiser what belongs to another, and a scanner every other performance.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`, whether there is such a thing or not.
    pub(crate) fn may_see(&self, id: &str) -> Result<(), Problem> {
        match self.organiser() {
            Some(own) if !self.sees(id) => {
                let prefix = organiser_prefix(own);
                let message = format!("the token is for an organiser whose ids begin with {prefix}");
                Err(Problem::new(Reason::PermissionDenied, message))
            }
            _ if self.scanner().is_some_and(|scanner| scanner.performance != id) => {
                Err(Problem::new(Reason::PermissionDenied, "the scanner is for another performance"))
            }
            _ => Ok(()),
        }
    }

    /// The id in the name of a performance that the caller may see.
    pub(crate) fn see_performance<'a>(&self, field: &'static str, name: &'a str) -> Result<&'a str, Problem> {
        let id = names::performance(field, name)?;
        self.may_see(id)?;
        Ok(id)
    }

    /// The organiser that a request is for: the one that it names, or else the caller's. Empty for the house.
    ///
    /// # Errors
    /// `INVALID_FIELD` for `field`, or `PERMISSION_DENIED` for another organiser than the caller's.
    pub(crate) fn choose_organiser(&self, field: &'static str, named: String) -> Result<String, Problem> {
        if named.is_empty() {
            return Ok(self.organiser().unwrap_or_default().to_owned());
        }
        if !is_organiser(&named) {
            return Err(Problem::invalid_field(
                field,
                "must have 1 to 18 of a-z, 0-9 and single hyphens, and start with a letter",
            ));
        }
        self.may_see(&organiser_prefix(&named)).map(|()| named)
    }

    /// Behind which id a page of a list begins that is in the order of ids: `last` is the last one of the page before. What is an
    /// organiser's stands together.
    #[must_use]
    pub(crate) fn list_after(&self, last: Option<String>) -> Option<String> {
        last.max(self.organiser().map(organiser_prefix))
    }

    /// Checks that the caller may call a method.
    ///
    /// # Errors
    /// `PERMISSION_DENIED`.
    pub(crate) fn require_access(&self, access: Access) -> Result<(), Status> {
        self.require_role(access.role)?;
        if access.is_for_organisers || self.organiser().is_none() {
            return Ok(());
        }
        Err(permission_denied("a token that names an organiser cannot call this method").into())
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::methods::find_method;
    use tonic::Code;

    use super::*;
    use crate::api::auth::Role;

    fn admin(organiser: Option<&str>) -> Caller {
        Caller::with_organiser("kim", [Role::Admin], organiser.map(Into::into))
    }

    #[test]
    fn an_organiser_sees_what_is_its_own() {
        let blue = admin(Some("blue"));
        for (id, is_seen) in [
            ("blue--carmen", true),
            ("red--carmen", false),
            ("blue-square--carmen", false),
            ("carmen", false),
        ] {
            assert_eq!((blue.sees(id), blue.may_see(id).is_ok()), (is_seen, is_seen), "{id}");
            assert!(admin(None).may_see(id).is_ok() && Caller::default().sees(id), "{id}");
        }
        assert_eq!(blue.may_act_in("red--carmen", "ann").unwrap_err().reason.code(), Code::PermissionDenied);
        blue.may_act_in("blue--carmen", "ann").unwrap();
    }

    #[test]
    fn lists_begin_where_the_organiser_does() {
        let after = |organiser, last: Option<&str>| admin(organiser).list_after(last.map(Into::into));
        assert_eq!(after(None, None), None);
        assert_eq!(after(None, Some("a")).as_deref(), Some("a"));
        assert_eq!(after(Some("blue"), None).as_deref(), Some("blue--"));
        assert_eq!(after(Some("blue"), Some("blue--carmen")).as_deref(), Some("blue--carmen"));
        assert_eq!(after(Some("blue"), Some("a")).as_deref(), Some("blue--"), "the token of another list");
    }

    #[test]
    fn what_is_of_all_organisers_is_for_none_of_them() {
        let blue = admin(Some("blue"));
        for (service, method, is_allowed) in [
            ("Admin", "UpdatePerformance", true),
            ("Members", "GetMember", true),
            ("Members", "ImportMembers", false),
            ("Admin", "ListAdminCalls", false),
            ("Changes", "ReadChanges", false),
            ("Cluster", "DrainNode", false),
            ("Jobs", "StartJob", false),
            ("Payments", "Reconcile", false),
            ("Webhooks", "PutReceiver", false),
        ] {
            let access = find_method(&format!("/earlybird.v1.{service}/{method}")).unwrap().access;
            assert_eq!(blue.require_access(access).is_ok(), is_allowed, "{service}/{method}");
            admin(None).require_access(access).unwrap();
        }
        assert!(blue.require_access(Access::OPERATORS).is_err(), "the metrics tell of all sales");
    }
}
