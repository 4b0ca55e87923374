//! `comp`: issues complimentary tickets.

use earlybird_proto::v1::IssueComplimentaryRequest;
use uuid::Uuid;

use super::contacts::prepare_counter_contact;
use super::counter::{Counter, choose_buyer};
use super::retry::call_until_known;
use crate::cli::{GiftTerms, Manner};
use crate::confirm::confirm;
use crate::connect::Node;
use crate::failure::Failure;
use crate::names::short;
use crate::rows::{Receipt, label_ranges, pick_seats};

pub(super) async fn comp(on: &Node, manner: Manner, terms: GiftTerms) -> Result<(), Failure> {
    let GiftTerms { seats: choice, note } = terms;
    let counter = Counter::open(on, &choice.performance).await?;
    let mut request = IssueComplimentaryRequest {
        performance: choice.performance.clone(),
        buyer_id: choose_buyer(&choice),
        seats: counter.find_seats(&choice.labels)?,
        count: choice.count.unwrap_or(0),
        category: choice.category.clone().unwrap_or_default(),
        zone: choice.zone.clone().unwrap_or_default(),
        allotment: choice.allotment.clone().unwrap_or_default(),
        note,
        contact: None,
        request_id: Uuid::new_v4().to_string(),
    };
    let seats = match choice.count {
        Some(count) => format!("the best {count} available"),
        None => label_ranges(&pick_seats(counter.seats.all(), &request.seats)).join("; "),
    };
    let past = counter.describe_past_start();
    confirm(manner, &format!("{past}Give away seats of {} ({seats})?", short(&choice.performance)))?;
    request.contact = prepare_counter_contact(on, &request.buyer_id, &choice.contact).await?;
    let issued = call_until_known(on, &request).await;
    let order = issued.map_err(|status| {
        counter.warn_if_unknown(&status, &request.buyer_id);
        counter.explain(status, &choice)
    })?;
    manner.output.print(&Receipt::new(order, counter.seats.all()))
}
