//! `orders`: lists and searches orders.

use std::collections::HashMap;

use earlybird_proto::v1::ListOrdersRequest;

use super::catalog::{VenueZones, read_performance};
use super::pages::{read_all, read_first};
use super::report::read_bounds;
use super::seats::read_seats;
use super::target::Target;
use crate::cli::OrderFilter;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::performance_of_order;
use crate::output::{Listing, Output, print_csv};
use crate::rows::LabelledOrder;

pub(super) async fn orders(on: &Node, output: Output, filter: OrderFilter) -> Result<(), Failure> {
    let target = match &filter.target {
        Some(typed) => Some(Target::find(on, typed).await?),
        None => None,
    };
    let (from_time, to_time) = read_bounds(on, &filter.period, target.as_ref()).await?.unzip();
    let mut request = ListOrdersRequest {
        parent: "performances/-".to_owned(),
        buyer_id: filter.buyer.unwrap_or_default(),
        reference: filter.reference.unwrap_or_default(),
        text: filter.search.unwrap_or_default(),
        states: filter.states,
        channels: filter.channels,
        oldest_first: filter.oldest_first,
        with_names: true,
        from_time,
        to_time,
        ..Default::default()
    };
    match target {
        Some(Target::Performance(name)) => request.parent = name,
        Some(Target::Show { name, .. }) => request.show = name,
        None => {}
    }
    let orders = if filter.csv && filter.rows.limit.is_none() {
        read_all(on, request).await?
    } else {
        read_first(on, filter.rows, request).await?
    };

    let (mut venues, mut seats, mut zones) = (HashMap::new(), HashMap::new(), VenueZones::default());
    let mut rows = Vec::new();
    for order in orders {
        let performance = performance_of_order(&order.name);
        if !venues.contains_key(performance) {
            venues.insert(performance.to_owned(), read_performance(on, performance).await?.venue);
        }
        let venue = &venues[performance];
        if !seats.contains_key(venue) {
            seats.insert(venue.clone(), read_seats(on, venue.clone()).await?);
        }
        rows.push(LabelledOrder::new(order, &seats[venue], &zones.read(on, venue).await?));
    }
    if filter.csv {
        return print_csv(&rows);
    }
    output.print(&Listing::new(rows, "no orders"))
}
