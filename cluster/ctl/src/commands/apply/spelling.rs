//! Spells the names in a file as the node does. Otherwise `vip` for `VIP` would be a difference at every run.

use earlybird_proto::v1::venue_front::Place;
use earlybird_proto::v1::{Campaign, Performance, Venue, WaitingRoom, seat_price};
use earlybird_text::codes::code_key;
use earlybird_text::names::find_name;

/// A name that matches none of `known` stays as it is, and the node reports it.
fn respell(typed: &mut String, known: &[impl AsRef<str>]) {
    if let Some(index) = find_name(known, typed) {
        known[index].as_ref().clone_into(typed);
    }
}

pub(super) fn respell_performance(wanted: &mut Performance, present: &Performance, categories: &[String]) {
    let typed_prices = wanted.ticket_types.iter_mut().flat_map(|ticket_type| &mut ticket_type.prices);
    for price in wanted.prices.iter_mut().chain(typed_prices) {
        respell(&mut price.category, categories);
    }
    for own in &mut wanted.seat_prices {
        if let Some(seat_price::Price::Category(name)) = &mut own.price {
            respell(name, categories);
        }
    }
    let grades: Vec<&String> = present.phases.iter().flat_map(|phase| &phase.grades).collect();
    for grade in wanted.phases.iter_mut().flat_map(|phase| &mut phase.grades) {
        respell(grade, &grades);
    }
    let grades: Vec<&String> = present.allotments.iter().flat_map(|allotment| &allotment.grades).collect();
    for grade in wanted.allotments.iter_mut().flat_map(|allotment| &mut allotment.grades) {
        respell(grade, &grades);
    }
    let grades: Vec<&String> = present.ticket_types.iter().flat_map(|kind| &kind.grades).collect();
    for grade in wanted.ticket_types.iter_mut().flat_map(|kind| &mut kind.grades) {
        respell(grade, &grades);
    }
}

pub(super) fn respell_campaign(wanted: &mut Campaign, present: &Campaign) {
    wanted.claim_grades.iter_mut().for_each(|grade| respell(grade, &present.claim_grades));
    wanted.categories.iter_mut().for_each(|category| respell(category, &present.categories));
    if code_key(&wanted.promo_code) == code_key(&present.promo_code) {
        wanted.promo_code.clone_from(&present.promo_code);
    }
}

pub(super) fn respell_room(wanted: &mut WaitingRoom, present: &WaitingRoom) {
    wanted.grades.iter_mut().for_each(|grade| respell(grade, &present.grades));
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
