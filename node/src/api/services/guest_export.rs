//! Limits the export of a guest's browser to one of the people who have used it.

use std::collections::BTreeSet;

use earlybird_core::contacts::{Guest, GuestPerson};
use earlybird_proto::v1;
use earlybird_text::contacts::email_key;

use super::contact_fields::{name_order_contact, require_email};
use crate::api::errors::Problem;
use crate::api::wire::names;

/// The person to export, with the comparison form of the address. None if all of the buyer's data is one person's.
pub(super) fn choose_person(mut guest: Guest, email: &str) -> Result<Option<(String, GuestPerson)>, Problem> {
    if !email.is_empty() {
        let person = guest.people.remove_entry(&email_key(&require_email(email)?));
        let unknown = || Problem::invalid_field("email", "the buyer is no guest with this address");
        return person.map(Some).ok_or_else(unknown);
    }
    match guest.people.len() {
        0 | 1 => Ok(guest.people.pop_first().filter(|_| guest.has_erased_person)),
        count => {
            let what = format!("required, because {count} addresses have used this guest's browser");
            Err(Problem::invalid_field("email", what))
        }
    }
}

/// Keeps only what is known to be the person's.
pub(super) fn limit_export(all: v1::BuyerExport, address: &str, person: &GuestPerson) -> v1::BuyerExport {
    // The names of holds, and for waitlists those of performances.
    let own: BTreeSet<String> = person.rows.iter().map(|row| name_order_contact(&row.key)).collect();
    let (orders, other_orders) = (
        keep(all.orders, |order| own.contains(&order.hold)),
        keep(all.other_orders, |order| own.contains(&order.hold)),
    );
    let received = person.rows.iter().filter_map(|row| {
        Some(names::of_order(&names::of_performance(&row.key.performance), row.received_order?))
    });
    let own_orders: BTreeSet<String> =
        orders.iter().map(|order| order.name.clone()).chain(received).collect();
    // Coupons and applications have no address of their own, and use the guest's contact.
    let has_contact = !person.contacts.is_empty();
    v1::BuyerExport {
        buyer_id: all.buyer_id,
        contacts: keep(all.contacts, |contact| email_key(&contact.email) == address),
        order_contacts: keep(all.order_contacts, |contact| own.contains(&contact.name)),
        claims: all.claims.map(|claims| v1::BuyerClaims {
            holds: keep(claims.holds, |hold| own.contains(&hold.name)),
            waitlist_entries: keep(claims.waitlist_entries, |entry| own.contains(&entry.performance)),
            group_entries: keep(claims.group_entries, |entry| own.contains(&entry.performance)),
            received_tickets: keep(claims.received_tickets, |tickets| own_orders.contains(&tickets.order)),
        }),
        history: keep(all.history, |change| own.contains(&change.hold) || own_orders.contains(&change.order)),
        mail: keep(all.mail, |message| own_orders.contains(&message.order)),
        coupons: keep(all.coupons, |_| has_contact),
        applications: keep(all.applications, |_| has_contact),
        orders,
        other_orders,
        ..Default::default()
    }
}

fn keep<T>(mut items: Vec<T>, is_own: impl Fn(&T) -> bool) -> Vec<T> {
    items.retain(is_own);
    items
}
