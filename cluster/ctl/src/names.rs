//! Names as people write them and as the API has them: `swan-lake` and `performances/swan-lake`.

use earlybird_proto::names::{of_order, of_performance};
use earlybird_proto::v1::change::Type;

const NODES: &str = "nodes/";
const PERFORMANCES: &str = "performances/";

/// A node's name for the API.
pub(crate) fn node(text: &str) -> Result<String, String> {
    resource(NODES, text)
}

/// A performance's name for the API.
pub(crate) fn performance(text: &str) -> Result<String, String> {
    resource(PERFORMANCES, text)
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
