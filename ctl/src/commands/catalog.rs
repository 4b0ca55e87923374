//! Reads performances and venues for the commands that show them.

use std::collections::HashMap;

use earlybird_proto::names::organiser_of;
use earlybird_proto::v1::{
    GetPerformanceRequest, GetSellerRequest, GetVenueRequest, ListPerformancesRequest, Performance,
};
use jiff::tz::TimeZone;

use super::pages::read_all;
use crate::connect::Node;
use crate::failure::Failure;

pub(super) async fn read_performance(on: &Node, name: &str) -> Result<Performance, Failure> {
    let request = GetPerformanceRequest { name: name.to_owned() };
    Ok(on.call(request).await?)
}

pub(super) async fn read_performances(on: &Node) -> Result<Vec<Performance>, Failure> {
    read_performances_from(on, None).await
}

pub(super) async fn read_performances_from(
    on: &Node,
    from_time: Option<prost_types::Timestamp>,
) -> Result<Vec<Performance>, Failure> {
    read_all(on, ListPerformancesRequest { from_time, ..Default::default() }).await
}

/// The time zones of venues: a venue's own, or else its seller's. Each venue is read once.
#[derive(Default)]
pub(super) struct VenueZones(HashMap<String, Option<TimeZone>>);

impl VenueZones {
    /// For times that are printed with their zone. Without a zone they are in UTC, as in mail.
    pub(super) async fn read(&mut self, on: &Node, venue: &str) -> Result<TimeZone, Failure> {
        Ok(self.find(on, venue).await?.unwrap_or(TimeZone::UTC))
    }

    /// For times that a person types, whose zone must not be guessed.
    pub(super) async fn require(&mut self, on: &Node, venue: &str) -> Result<TimeZone, Failure> {
        self.find(on, venue).await?.ok_or_else(|| {
            Failure::failed(format!(
                "{venue} has no time zone, and neither has the seller; run `earlybirdctl seller --time-zone ZONE`"
            ))
        })
    }

    async fn find(&mut self, on: &Node, venue: &str) -> Result<Option<TimeZone>, Failure> {
        if let Some(zone) = self.0.get(venue) {
            return Ok(zone.clone());
        }
        let found = on.call(GetVenueRequest { name: venue.to_owned() }).await?;
        let named = if found.time_zone.is_empty() {
            read_seller_zone(on, organiser_of(venue.trim_start_matches("venues/")).unwrap_or_default())
                .await?
        } else {
            Some(found.time_zone)
        };
        let zone = named.as_deref().map(TimeZone::get).transpose().map_err(Failure::failed)?;
        self.0.insert(venue.to_owned(), zone.clone());
        Ok(zone)
    }
}

/// None if the seller has no time zone, or the token may not read the seller.
pub(super) async fn read_seller_zone(on: &Node, organiser: &str) -> Result<Option<String>, Failure> {
    match on.call(GetSellerRequest { organiser: organiser.to_owned(), as_shown: true }).await {
        Err(status) if status.code() == tonic::Code::PermissionDenied => Ok(None),
        answer => Ok(Some(answer?.time_zone).filter(|zone| !zone.is_empty())),
    }
}
