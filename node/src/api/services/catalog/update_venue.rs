//! Changes the name, time zone, address, front and wheelchair categories of a venue, and deletes unused venues.

use earlybird_persistence::{VenueChangesRow, VenueId};
use earlybird_plans::check_hints;
use earlybird_proto::v1;
use prost::Message as _;

use super::hints::{changed_hints, read_front};
use super::zone_changes::require_zone_decision;
use super::{CatalogService, see_venue, venue_not_found};
use crate::api::auth::Caller;
use crate::api::errors::{Problem, Reason};
use crate::api::services::changes::{self, ChangeMethod};
use crate::api::wire::time::parse_time_zone;
use crate::api::wire::violations::Violations;
use crate::api::wire::{names, validate};

/// What the mask may name.
pub(super) const FIELDS: [&str; 5] =
    ["display_name", "time_zone", "address", "front", "wheelchair_categories"];

const ADDRESS_CHARS_MAX: usize = 500;

/// Performances at a venue that are looked at together.
const PERFORMANCES_PAGE: usize = 100;

impl CatalogService {
    pub(in crate::api::services) async fn update_venue(
        &self,
        caller: &Caller,
        mut request: v1::UpdateVenueRequest,
    ) -> Result<v1::Venue, Problem> {
        if let Some(venue) = &request.venue {
            see_venue(caller, "venue.name", &venue.name)?;
        }
        let request_id = std::mem::take(&mut request.request_id);
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::UpdateVenue, &request_id, &request, now)?;
        let zone_change = match v1::ZoneChange::try_from(request.zone_change) {
            Ok(known @ (v1::ZoneChange::Unspecified | v1::ZoneChange::KeepInstants)) => known,
            _ => {
                let what = "must be KEEP_INSTANTS or unset; to keep the local times, use ApplyShow";
                return Err(Problem::invalid_field("zone_change", what));
            }
        };
        let fields = validate::update_mask(request.update_mask, &FIELDS)?;
        let wanted = request.venue.unwrap_or_default();
        let id = VenueId::from(names::venue("venue.name", &wanted.name)?);
        loop {
            let present = self.present_changes(&id).await;
            // This follows the read. Otherwise a retry could take its own first attempt for another caller's change.
            if changes::is_repeated(&*self.node.store, &change).await? {
                return changes::answer_once(&*self.node.store, &change, self.read_venue(&id)).await;
            }
            let present = present?;
            changes::check_etag(&wanted.name, &wanted.etag, &present.revision.to_string())?;
            let mut changed = change_fields(present.clone(), &wanted, &fields)?;
            self.change_hints(&mut changed, &wanted, &fields).await?;
            require_zone_decision(&self.node, &id, (&present.time_zone, &changed.time_zone), zone_change)
                .await?;
            let outcome = self.node.catalog.change_venue(&change, &changed).await;
            if changes::is_made(outcome?)? {
                // Shows have the new name at once on this node, and within a second on the others.
                drop(self.node.shows.read_changes().await);
                return changes::answer_once(&*self.node.store, &change, self.read_venue(&id)).await;
            }
        }
    }

    /// Sets the front and the wheelchair categories, as far as `fields` names them.
    pub(super) async fn change_hints(
        &self,
        changed: &mut VenueChangesRow,
        wanted: &v1::Venue,
        fields: &[String],
    ) -> Result<(), Problem> {
        let [has_front, has_categories] =
            ["front", "wheelchair_categories"].map(|name| fields.iter().any(|field| field == name));
        if !has_front && !has_categories {
            return Ok(());
        }
        let invalid = |field: &str, what: String| {
            Problem::new(Reason::InvalidVenue, "").with_field(format!("venue.{field}"), what)
        };
        let imported = self.find_venue(&changed.venue).await?;
        let mut hints = changed_hints(changed)?.unwrap_or_else(|| imported.venue.hints());
        if has_front {
            hints.front = read_front(wanted.front.as_ref()).map_err(|what| invalid("front", what))?;
        }
        if has_categories {
            hints.wheelchair_categories.clone_from(&wanted.wheelchair_categories);
        }
        let hints =
            check_hints(&imported.venue, hints).map_err(|error| invalid(&error.path, error.message))?;
        changed.hints = Some(hints.encode_to_vec());
        Ok(())
    }

    pub(in crate::api::services) async fn delete_venue(
        &self,
        caller: &Caller,
        mut request: v1::DeleteVenueRequest,
    ) -> Result<v1::DeleteVenueResponse, Problem> {
        see_venue(caller, "name", &request.name)?;
        let request_id = std::mem::take(&mut request.request_id);
        let now = self.node.clock.now();
        let change = changes::read_request(ChangeMethod::DeleteVenue, &request_id, &request, now)?;
        let id = VenueId::from(names::venue("name", &request.name)?);
        if changes::is_repeated(&*self.node.store, &change).await? {
            return Ok(v1::DeleteVenueResponse {});
        }
        loop {
            let present = self.present_changes(&id).await;
            // The first attempt of a retry may have deleted the venue just now.
            if present.is_err() && changes::is_repeated(&*self.node.store, &change).await? {
                return Ok(v1::DeleteVenueResponse {});
            }
            let present = present?;
            changes::check_etag(&request.name, &request.etag, &present.revision.to_string())?;
            let performances = self.count_deleted_performances(&id).await?;
            let deleted = VenueChangesRow { revision: present.revision + 1, is_deleted: true, ..present };
            let outcome = self.node.catalog.delete_venue(&change, &deleted, performances).await;
            if changes::is_made(outcome?)? {
                return Ok(v1::DeleteVenueResponse {});
            }
        }
    }

    /// What the last change of a venue has left, read anew. Before the first one, that is what was imported.
    pub(super) async fn present_changes(&self, id: &VenueId) -> Result<VenueChangesRow, Problem> {
        let imported = self.node.catalog.summarize_venue(id).await?;
        let imported = imported.ok_or_else(|| venue_not_found(id))?;
        let changed = self.node.store.venue_changes(id, id).await?.pop();
        let present = changed.unwrap_or_else(|| VenueChangesRow {
            venue: id.clone(),
            revision: 0,
            display_name: imported.display_name.clone(),
            time_zone: "".into(),
            address: "".into(),
            is_deleted: false,
            hints: None,
        });
        if present.is_deleted { Err(venue_not_found(id)) } else { Ok(present) }
    }

    /// How many performances there were at a venue.
    ///
    /// # Errors
    /// `VENUE_IN_USE` with the first one that was not deleted.
    async fn count_deleted_performances(&self, id: &VenueId) -> Result<usize, Problem> {
        let (mut count, mut last) = (0, None);
        loop {
            let page = self.node.store.performances_of_venue(id, last.as_ref(), PERFORMANCES_PAGE).await?;
            for performance in &page {
                let changes = self.node.catalog.changes(performance, performance).await?;
                if !changes.iter().any(|(_, changes)| changes.is_deleted) {
                    let name = names::of_performance(performance);
                    let message = format!("the venue is used by {name}, and possibly by other performances");
                    return Err(Problem::new(Reason::VenueInUse, message).with_fact("performance", name));
                }
            }
            count += page.len();
            if page.len() < PERFORMANCES_PAGE {
                return Ok(count);
            }
            last = page.last().cloned();
        }
    }
}

/// The venue after its next change, with these fields of `wanted`.
pub(super) fn change_fields(
    present: VenueChangesRow,
    wanted: &v1::Venue,
    fields: &[String],
) -> Result<VenueChangesRow, Problem> {
    let mut wrong = Violations::default();
    let mut changed = VenueChangesRow { revision: present.revision + 1, ..present };
    for field in fields {
        if field == "display_name" {
            wrong.check_field(validate::display_name("venue.display_name", &wanted.display_name));
            changed.display_name = wanted.display_name.as_str().into();
        } else if field == "time_zone" {
            let zone = wrong.check_value("venue.time_zone", check_time_zone(&wanted.time_zone));
            changed.time_zone = zone.unwrap_or_default();
        } else if field == "address" {
            changed.address =
                wrong.check_value("venue.address", check_address(&wanted.address)).unwrap_or_default();
        }
    }
    wrong.into_result(Reason::InvalidVenue)?;
    Ok(changed)
}

/// An address without empty lines, and without spaces around its lines.
fn check_address(address: &str) -> Result<Box<str>, String> {
    if address.chars().count() > ADDRESS_CHARS_MAX || address.lines().any(validate::has_control_characters) {
        return Err(format!(
            "must have at most {ADDRESS_CHARS_MAX} characters, and no control characters but line breaks"
        ));
    }
    let lines: Vec<&str> = address.lines().map(str::trim).filter(|line| !line.is_empty()).collect();
    Ok(lines.join("\n").into())
}

/// The name of a time zone as its database writes it; empty for none.
pub(super) fn check_time_zone(name: &str) -> Result<Box<str>, String> {
    if name.is_empty() {
        return Ok("".into());
    }
    Ok(parse_time_zone(name)?.iana_name().unwrap_or(name).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn change(time_zone: &str, fields: &[&str]) -> Result<VenueChangesRow, Problem> {
        let present = VenueChangesRow {
            venue: "hall".into(),
            revision: 2,
            display_name: "Hall".into(),
            time_zone: "Europe/Berlin".into(),
            address: "".into(),
            is_deleted: false,
            hints: None,
        };
        let wanted = v1::Venue { time_zone: time_zone.into(), ..Default::default() };
        let fields: Vec<String> = fields.iter().map(|field| (*field).to_owned()).collect();
        change_fields(present, &wanted, &fields)
    }

    #[test]
    fn only_what_the_mask_names_changes() {
        let changed = change("asia/seoul", &["time_zone"]).expect("a good zone");
        assert_eq!(
            (changed.revision, &*changed.display_name, &*changed.time_zone),
            (3, "Hall", "Asia/Seoul")
        );
        assert_eq!(&*change("", &["time_zone"]).expect("none is said").time_zone, "");
    }

    #[test]
    fn an_address_is_tidied_and_bounded() {
        assert_eq!(check_address(" The Headrow \r\n\nLeeds\n").as_deref(), Ok("The Headrow\nLeeds"));
        assert!(check_address(&"길".repeat(ADDRESS_CHARS_MAX)).is_ok());
        for wrong in ["길".repeat(ADDRESS_CHARS_MAX + 1), "Leeds\u{1b}[2J".into(), "a\rb".into()] {
            assert!(check_address(&wrong).is_err(), "{wrong:?}");
        }
    }

    #[test]
    fn wrong_values_are_refused_together() {
        let status = change("Asia/Nowhere", &["display_name", "time_zone"]).expect_err("both are wrong");
        assert!(status.message.starts_with("venue.display_name: must have 1 to 200 characters"));
        assert!(status.message.ends_with("(and 1 more)"), "{}", status.message);
    }
}
