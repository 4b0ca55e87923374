//! Names as people write them and as the API has them: `swan-lake` and `performances/swan-lake`.

use earlybird_proto::names::{of_hold, of_order, of_performance};
use earlybird_proto::v1::SalesChannel;
use earlybird_proto::v1::change::Type;
use earlybird_proto::v1::order::State;

const NODES: &str = "nodes/";
const PERFORMANCES: &str = "performances/";
pub(crate) const SHOWS: &str = "shows/";
pub(crate) const CODE_SETS: &str = "accessCodeSets/";
pub(crate) const WAITING_ROOMS: &str = "waitingRooms/";

const CHANNELS: [SalesChannel; 4] = [
    SalesChannel::Online,
    SalesChannel::BoxOfficeCash,
    SalesChannel::BoxOfficeCard,
    SalesChannel::Complimentary,
];

/// A node's name for the API.
pub(crate) fn node(text: &str) -> Result<String, String> {
    resource(NODES, text)
}

/// A performance's name for the API.
pub(crate) fn performance(text: &str) -> Result<String, String> {
    resource(PERFORMANCES, text)
}

/// A performance or a show. An id without its collection stays as it is, because only a node knows which it is.
pub(crate) fn performance_or_show(text: &str) -> Result<String, String> {
    let checked = if text.starts_with(SHOWS) { resource(SHOWS, text) } else { performance(text) };
    checked.map(|_| text.to_owned()).map_err(|_| "expected performances/x, shows/x or x alone".to_owned())
}

/// A campaign's name for the API.
pub(crate) fn campaign(text: &str) -> Result<String, String> {
    resource("campaigns/", text)
}

/// The name of a set of access codes for the API.
pub(crate) fn code_set(text: &str) -> Result<String, String> {
    resource(CODE_SETS, text)
}

/// The name of a waiting room for the API.
pub(crate) fn waiting_room(text: &str) -> Result<String, String> {
    resource(WAITING_ROOMS, text)
}

/// The number of a sales channel, from its short name or that in the API.
pub(crate) fn channel(text: &str) -> Result<i32, String> {
    let text = text.replace('-', "_");
    let is_named = |channel: &SalesChannel| {
        [short_channel(*channel), channel.as_str_name()].iter().any(|name| name.eq_ignore_ascii_case(&text))
    };
    CHANNELS
        .into_iter()
        .find(is_named)
        .map(Into::into)
        .ok_or_else(|| "expected online, cash, card or complimentary".to_owned())
}

pub(crate) fn short_channel(channel: SalesChannel) -> &'static str {
    match channel {
        SalesChannel::Online => "online",
        SalesChannel::BoxOfficeCash => "cash",
        SalesChannel::BoxOfficeCard => "card",
        SalesChannel::Complimentary => "complimentary",
    }
}

pub(crate) fn api_key(text: &str) -> Result<String, String> {
    resource("apiKeys/", text)
}

pub(crate) fn staff(text: &str) -> Result<String, String> {
    resource("staff/", text)
}

/// A ballot's name for the API, from that or from its id.
pub(crate) fn ballot(text: &str) -> Result<String, String> {
    resource("ballots/", text)
}

/// A message's name for the API, from that or from the form in `mail list`.
pub(crate) fn mail(text: &str) -> Result<String, String> {
    match text.strip_prefix(PERFORMANCES).unwrap_or(text) {
        name if name.contains("/mail/") => Ok(of_performance(name)),
        name if name.starts_with("mail/") => Ok(name.to_owned()),
        _ => Err("expected a message as `earlybirdctl mail list` prints it".to_owned()),
    }
}

/// A job's name for the API.
pub(crate) fn job(text: &str) -> Result<String, String> {
    resource("jobs/", text)
}

/// The number of an order's state, from its name in small or capital letters.
pub(crate) fn order_state(text: &str) -> Result<i32, String> {
    let found = State::from_str_name(&text.to_uppercase().replace('-', "_"));
    found.filter(|found| *found != State::Unspecified).map(Into::into).ok_or_else(|| {
        "expected paying, awaiting-deposit, paid, declined, refunding, partially-refunded or refunded"
            .to_owned()
    })
}

/// The number of a type of changes, from its name in small or capital letters.
pub(crate) fn change_type(text: &str) -> Result<i32, String> {
    let name = text.to_uppercase().replace('-', "_");
    let found = Type::from_str_name(&name).filter(|found| *found != Type::Unspecified);
    found.map(Into::into).ok_or_else(|| "expected a type such as paid, held or lapsed".to_owned())
}

/// The name of an order for the API, from that or from `carmen/7`; none for another text.
pub(crate) fn order(text: &str) -> Option<String> {
    let text = text.strip_prefix(PERFORMANCES).unwrap_or(text);
    let (performance, order) = text.split_once("/orders/").or_else(|| text.split_once('/'))?;
    let is_number = !order.is_empty() && order.bytes().all(|byte| byte.is_ascii_digit());
    is_number.then(|| of_order(&of_performance(performance), order))
}

/// The name of a hold for the API, from that or from `carmen/holds/7`; none for another text.
pub(crate) fn reservation(text: &str) -> Option<String> {
    let (performance, hold) = text.strip_prefix(PERFORMANCES).unwrap_or(text).split_once("/holds/")?;
    Some(of_hold(&of_performance(performance), hold))
}

/// As [`order`], for an argument that can be nothing else.
pub(crate) fn required_order(text: &str) -> Result<String, String> {
    order(text)
        .ok_or_else(|| "expected an order such as swan-lake/7; `earlybirdctl orders` lists them".to_owned())
}

/// `carmen/7` for `performances/carmen/orders/7`.
pub(crate) fn short_order(name: &str) -> String {
    short(name).replace("/orders/", "/")
}

/// `performances/carmen` for `performances/carmen/orders/7`.
pub(crate) fn performance_of_order(name: &str) -> &str {
    name.rsplit_once("/orders/").map_or(name, |(performance, _)| performance)
}

/// `already inside` for `ALREADY_INSIDE`.
pub(crate) fn in_words(name: &str) -> String {
    name.to_lowercase().replace('_', " ")
}

/// `spring` for `campaigns/spring`.
pub(crate) fn id_of(name: &str) -> String {
    name.split_once('/').map_or(name, |(_, id)| id).to_owned()
}

/// A name of the API as people have it. What is not of this form stays as it is.
pub(crate) fn short(name: &str) -> String {
    let name = name.strip_prefix(NODES).or_else(|| name.strip_prefix(PERFORMANCES)).unwrap_or(name);
    name.to_owned()
}

/// What an id may consist of is the node's to say.
fn resource(collection: &str, text: &str) -> Result<String, String> {
    let id = text.strip_prefix(collection).unwrap_or(text);
    if id.is_empty() || id.contains('/') {
        return Err(format!("a name such as {collection}x is accepted, or x alone"));
    }
    Ok(format!("{collection}{id}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_forms_are_understood() {
        for text in ["a", "nodes/a"] {
            assert_eq!(node(text).expect("a name"), "nodes/a");
        }
        assert_eq!(performance("performances/a").expect("a name"), "performances/a");
        for text in ["", "nodes/", "performances/a", "a/b"] {
            assert!(node(text).is_err(), "{text}");
        }
        assert_eq!(["nodes/a", "performances/b", "c", ""].map(short), ["a", "b", "c", ""]);
    }

    #[test]
    fn orders_are_told_from_buyers() {
        for text in ["carmen/7", "performances/carmen/orders/7"] {
            assert_eq!(order(text).as_deref(), Some("performances/carmen/orders/7"));
        }
        for text in ["ann", "7", "ann/", "ann/lee", ""] {
            assert_eq!(order(text), None, "{text}");
        }
    }

    #[test]
    fn types_are_written_as_people_like() {
        for text in ["refund-failed", "REFUND_FAILED", "Refund_Failed"] {
            assert_eq!(change_type(text), Ok(Type::RefundFailed.into()));
        }
        for text in ["", "sold", "type-unspecified"] {
            assert!(change_type(text).is_err(), "{text}");
        }
    }
}
