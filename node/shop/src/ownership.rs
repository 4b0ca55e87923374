//! Decides which holds and orders a visitor may see. The node trusts the shop to do that.

use earlybird_proto::names::organiser_of;
use earlybird_proto::{Reason, v1};
use earlybird_templates::derive_order_key;

use crate::catalogue::{Event, id_of, performance_of};
use crate::cookies::YEAR_S;
use crate::node::{Outcome, ShopError};
use crate::visit::{Visit, is_guest};

/// The cookie keeps the keys of this many links from confirmations.
const LINKS_MAX: usize = 16;
const CONTACTS_MAX: i32 = 100;
const ORDERS_MAX: i32 = 200;

/// The hold in the path. A buyer may have made it as a guest, and signed in since.
pub(crate) async fn read_hold(visit: &Visit) -> Outcome<v1::Hold> {
    let ask = |buyer: &str| {
        visit.shop.node.call(v1::GetHoldRequest { name: visit.name().into(), buyer_id: buyer.into() })
    };
    match ask(visit.buyer()).await {
        Err(error) if error.reason == Reason::NotHolder && visit.account.is_some() => ask(&visit.guest).await,
        outcome => outcome,
    }
}

/// The order in the path, with its event. Another buyer's order is not found.
pub(crate) async fn read_order(visit: &Visit) -> Outcome<(v1::Order, Event)> {
    let order = visit.shop.node.call(v1::GetOrderRequest { name: visit.name().into() }).await?;
    let is_own = visit.buyers().contains(&order.buyer_id.as_str())
        || has_link(visit, &order)
        || list_own_contacts(visit).await?.iter().any(|contact| covers(contact, &order));
    if !is_own {
        return Err(ShopError::not_found());
    }
    visit.shop.bank.iter().for_each(|bank| bank.watch(&order));
    let event = visit.shop.catalogue.read_event(performance_of(&order.name)).await?;
    Ok((order, event))
}

/// The orders of the visitor's own buyer ids, and those that were made with the verified address.
pub(crate) async fn list_orders(visit: &Visit) -> Outcome<Vec<v1::Order>> {
    let (own, contacts) = (visit.buyers(), list_own_contacts(visit).await?);
    let mut buyers: Vec<&str> =
        contacts.iter().map(|contact| contact.buyer_id.as_str()).chain(own.iter().copied()).collect();
    buyers.sort_unstable();
    buyers.dedup();
    let mut orders = Vec::new();
    for buyer in buyers {
        let all = list_orders_of(visit, "performances/-", buyer).await?;
        orders.extend(
            all.into_iter().filter(|order| {
                own.contains(&buyer) || contacts.iter().any(|contact| covers(contact, order))
            }),
        );
    }
    Ok(orders)
}

/// The newest first.
pub(crate) async fn list_orders_of(visit: &Visit, parent: &str, buyer: &str) -> Outcome<Vec<v1::Order>> {
    let request = v1::ListOrdersRequest {
        parent: parent.into(),
        buyer_id: buyer.into(),
        page_size: ORDERS_MAX,
        ..Default::default()
    };
    Ok(visit.shop.node.call(request).await?.orders)
}

/// The latest payment of the hold in the path.
pub(crate) async fn find_order_of_hold(visit: &Visit) -> Outcome<Option<v1::Order>> {
    for buyer in visit.buyers() {
        let orders = list_orders_of(visit, performance_of(visit.name()), buyer).await?;
        if let Some(order) = orders.into_iter().find(|order| order.hold == visit.name()) {
            return Ok(Some(order));
        }
    }
    Ok(None)
}

/// The contacts that have the address which the visitor has verified. An address that was only typed finds none.
pub(crate) async fn list_own_contacts(visit: &Visit) -> Outcome<Vec<v1::Contact>> {
    let Some(account) = visit.account.as_ref().filter(|account| !account.email.is_empty()) else {
        return Ok(Vec::new());
    };
    let request = v1::SearchContactsRequest {
        email: account.email.clone(),
        page_size: CONTACTS_MAX,
        ..Default::default()
    };
    Ok(visit.shop.node.call(request).await?.contacts)
}

/// An organiser's contact says nothing about the orders of other organisers.
fn covers(contact: &v1::Contact, order: &v1::Order) -> bool {
    contact.buyer_id == order.buyer_id && is_known_for(contact, &order.name)
}

fn is_known_for(contact: &v1::Contact, order: &str) -> bool {
    contact.organiser.is_empty() || organiser_of(id_of(performance_of(order))) == Some(&contact.organiser)
}

/// The visitor's buyer ids in the performance of an order: the own ones, and those that were used with the verified address.
pub(crate) async fn list_buyers_of(visit: &Visit, order: &str) -> Outcome<Vec<String>> {
    let contacts = list_own_contacts(visit).await?.into_iter().filter(|contact| is_known_for(contact, order));
    Ok(visit
        .buyers()
        .into_iter()
        .map(str::to_owned)
        .chain(contacts.map(|contact| contact.buyer_id))
        .collect())
}

/// The tickets that were accepted with the verified address in another browser.
pub(crate) async fn list_received_elsewhere(visit: &Visit) -> Outcome<Vec<v1::ReceivedTickets>> {
    let mut received = Vec::new();
    for contact in list_own_contacts(visit)
        .await?
        .iter()
        .filter(|contact| !visit.buyers().contains(&contact.buyer_id.as_str()))
    {
        let claims = visit
            .shop
            .node
            .call(v1::ListBuyerClaimsRequest { buyer_id: contact.buyer_id.clone() })
            .await
            .unwrap_or_default();
        received.extend(
            claims.received_tickets.into_iter().filter(|tickets| is_known_for(contact, &tickets.order)),
        );
    }
    Ok(received)
}

/// Whether the visitor has followed the link in the order's confirmation. A cookie keeps its key for the order's other pages.
fn has_link(visit: &Visit, order: &v1::Order) -> bool {
    let key = derive_order_key(&order.name, &order.buyer_id);
    let kept = visit.cookies.get("links").unwrap_or_default().split('.').filter(|kept| !kept.is_empty());
    let has_key =
        is_guest(&order.buyer_id) && (visit.form.text("key") == key || kept.clone().any(|kept| kept == key));
    if has_key {
        let keys: Vec<&str> =
            [key.as_str()].into_iter().chain(kept.filter(|kept| *kept != key)).take(LINKS_MAX).collect();
        visit.cookies.set("links", &keys.join("."), YEAR_S);
    }
    has_key
}
