//! Spells the names in a file as the node does. Otherwise `vip` for `VIP` would be a difference at every run.

use earlybird_proto::names::{of_performance, organiser_of, organiser_prefix};
use earlybird_proto::v1::venue_front::Place;
use earlybird_proto::v1::{Campaign, Performance, Venue, seat_price};
use earlybird_text::names::find_name;

use crate::code_list::folded_key;
use crate::names::id_of;

/// A name that matches none of `known` stays as it is, and the node reports it.
fn respell(typed: &mut String, known: &[impl AsRef<str>]) {
    if let Some(index) = find_name(known, typed) {
        known[index].as_ref().clone_into(typed);
    }
}

pub(super) fn respell_performance(wanted: &mut Performance, categories: &[String]) {
    let typed_prices = wanted.ticket_types.iter_mut().flat_map(|ticket_type| &mut ticket_type.prices);
    for price in wanted.prices.iter_mut().chain(typed_prices) {
        respell(&mut price.category, categories);
    }
    for own in &mut wanted.seat_prices {
        if let Some(seat_price::Price::Category(name)) = &mut own.price {
            respell(name, categories);
        }
    }
}

pub(super) fn respell_campaign(wanted: &mut Campaign, present: &Campaign) {
    wanted.categories.iter_mut().for_each(|category| respell(category, &present.categories));
    if folded_key(&wanted.promo_code) == folded_key(&present.promo_code) {
        wanted.promo_code.clone_from(&present.promo_code);
    }
    // For an organiser's campaign, a node stores an empty list as `performances/blue--`.
    let own =
        organiser_of(&id_of(&present.name)).map(|organiser| of_performance(organiser_prefix(organiser)));
    if wanted.performances.is_empty() && present.performances == own.as_slice() {
        wanted.performances.clone_from(&present.performances);
    }
}

pub(super) fn respell_venue(wanted: &mut Venue, present: &Venue) {
    for name in &mut wanted.wheelchair_categories {
        respell(name, &present.categories);
    }
    let wanted_place = wanted.front.as_mut().and_then(|front| front.place.as_mut());
    let present_place = present.front.as_ref().and_then(|front| front.place.as_ref());
    if let (Some(Place::Area(typed)), Some(Place::Area(known))) = (wanted_place, present_place) {
        respell(typed, &[known]);
    }
}
