//! What the index of shows adds to performances: their shows, and the summaries of their sales.

use std::collections::BTreeSet;

use earlybird_core::catalog::ListedSale;
use earlybird_persistence::{PerformanceId, ShowId};
use earlybird_proto::v1;

use super::{CatalogService, show_not_found};
use crate::api::auth::Caller;
use crate::api::errors::Problem;
use crate::api::wire::names;

impl CatalogService {
    /// The dates of the show that `field` names, as far as the caller may see them. A deleted one may be among them.
    pub(in crate::api::services) async fn find_dates_of_show(
        &self,
        caller: &Caller,
        field: &'static str,
        name: &str,
    ) -> Result<BTreeSet<PerformanceId>, Problem> {
        let id = ShowId::from(names::show(field, name)?);
        caller.may_see(id.as_str())?;
        let dates = self.node.shows.find_show(&id).await?.ok_or_else(|| show_not_found(&id))?.spec.dates;
        let dates = Vec::from_iter(dates.iter().filter(|date| !date.sale.is_deleted));
        // As in `GetShow`, a show that has only drafts does not exist for buyers.
        if !caller.sees_drafts() && !dates.is_empty() && dates.iter().all(|date| date.sale.is_draft) {
            return Err(show_not_found(&id));
        }
        let ids = dates.into_iter().map(|date| PerformanceId::from(&*date.performance));
        Ok(ids.filter(|id| caller.sees(id.as_str())).collect())
    }

    /// Sets `shows` of each performance.
    pub(in crate::api::services::catalog) async fn name_shows(
        &self,
        performances: &mut [v1::Performance],
        caller: &Caller,
    ) -> Result<(), Problem> {
        for performance in performances {
            let shows = self.node.shows.list_show_ids_of(id_of(performance)).await?;
            performance.shows =
                shows.iter().filter(|id| caller.sees(id.as_str())).map(names::of_show).collect();
        }
        Ok(())
    }

    /// Sets `summary` of each performance that is not damaged.
    pub(in crate::api::services::catalog) async fn add_summaries(
        &self,
        performances: &mut [v1::Performance],
        caller: &Caller,
    ) -> Result<(), Problem> {
        let ids: Vec<PerformanceId> = performances.iter().map(|shown| id_of(shown).into()).collect();
        let sales = self.node.shows.summarize_sales(&ids).await?;
        for (performance, id) in performances.iter_mut().zip(&ids) {
            performance.summary = sales.get(id).map(|sale| wire_summary(sale, caller));
        }
        Ok(())
    }
}

fn id_of(performance: &v1::Performance) -> &str {
    names::performance_in(&performance.name).unwrap_or_default()
}

fn wire_summary(sale: &ListedSale, caller: &Caller) -> v1::SaleSummary {
    let figures = sale.figures.filter(|_| caller.buyer().is_none());
    v1::SaleSummary {
        free_seats: sale.free_seats,
        sold_seats: figures.map(|figures| figures.sold_seats),
        held_seats: figures.map(|figures| figures.held_seats),
        attendance: figures.map(|figures| figures.attendance),
        price_min_minor: sale.price_min_minor,
        price_max_minor: sale.price_max_minor,
    }
}
