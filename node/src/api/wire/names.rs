//! Parses the resource names in requests. `earlybird_proto::names` writes them.

use earlybird_engine::{HoldId, OrderId};
use earlybird_persistence::{CouponId, NewNode};
pub use earlybird_proto::names::{
    of_campaign, of_coupon, of_hold, of_job, of_node, of_order, of_performance, of_receiver, of_show,
    of_venue, of_waiting_room, organiser_prefix,
};

use crate::api::errors::Problem;

/// The wildcard that stands for every performance in a listing.
pub const ANY: &str = "-";

/// The longest `{job}`, in bytes: the kind of the job, and a part that makes it unique.
const JOB_BYTES_MAX: usize = 200;

/// The longest `{performance}`, `{venue}`, `{show}`, `{campaign}` or `{receiver}`, in bytes.
const ID_BYTES_MAX: usize = 63;

/// The `{performance}` of `performances/{performance}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn performance<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    id_after("performances/", name).ok_or_else(|| malformed_name(field, name, "performances/{performance}"))
}

/// The `{venue}` of `venues/{venue}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn venue<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    id_after("venues/", name).ok_or_else(|| malformed_name(field, name, "venues/{venue}"))
}

/// The `{show}` of `shows/{show}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn show<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    id_after("shows/", name).ok_or_else(|| malformed_name(field, name, "shows/{show}"))
}

/// The `{receiver}` of `receivers/{receiver}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn receiver<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    id_after("receivers/", name).ok_or_else(|| malformed_name(field, name, "receivers/{receiver}"))
}

/// The `{room}` of `waitingRooms/{room}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn waiting_room<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    match name.strip_prefix("waitingRooms/") {
        Some(id) => chosen_id(field, id).map(|()| id),
        None => Err(malformed_name(field, name, "waitingRooms/{room}")),
    }
}

/// The `{room}` of a valid name of a waiting room.
#[must_use]
pub fn waiting_room_in(name: &str) -> Option<&str> {
    id_after("waitingRooms/", name)
}

/// The `{node}` of `nodes/{node}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn node<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    let fits = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte);
    let is_node = |id: &&str| (1..=NewNode::ID_BYTES_MAX).contains(&id.len()) && id.bytes().all(fits);
    name.strip_prefix("nodes/").filter(is_node).ok_or_else(|| malformed_name(field, name, "nodes/{node}"))
}

/// The `{performance}` in the name of a performance, or of anything inside one.
#[must_use]
pub fn performance_in(name: &str) -> Option<&str> {
    name.strip_prefix("performances/")?.split('/').next().filter(|id| is_id(id))
}

/// The `{performance}` and `{hold}` of `performances/{performance}/holds/{hold}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn hold<'n>(field: &'static str, name: &'n str) -> Result<(&'n str, HoldId), Problem> {
    let (performance, number) = split_child(name, "/holds/")
        .ok_or_else(|| malformed_name(field, name, "performances/{performance}/holds/{hold}"))?;
    Ok((performance, HoldId(number)))
}

/// The `{performance}` and `{order}` of `performances/{performance}/orders/{order}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn order<'n>(field: &'static str, name: &'n str) -> Result<(&'n str, OrderId), Problem> {
    let (performance, number) = split_child(name, "/orders/")
        .ok_or_else(|| malformed_name(field, name, "performances/{performance}/orders/{order}"))?;
    Ok((performance, OrderId(number)))
}

/// The `{campaign}` of `campaigns/{campaign}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn campaign<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    id_after("campaigns/", name).ok_or_else(|| malformed_name(field, name, "campaigns/{campaign}"))
}

/// The `{set}` of `accessCodeSets/{set}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn access_code_set<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    match name.strip_prefix("accessCodeSets/") {
        Some(id) => chosen_id(field, id).map(|()| id),
        None => Err(malformed_name(field, name, "accessCodeSets/{set}")),
    }
}

/// The `{coupon}` of `coupons/{coupon}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn coupon(field: &'static str, name: &str) -> Result<CouponId, Problem> {
    let id = name.strip_prefix("coupons/").and_then(CouponId::parse);
    id.ok_or_else(|| malformed_name(field, name, "coupons/{coupon}"))
}

/// The `{job}` of `jobs/{job}`.
///
/// # Errors
/// `INVALID_FIELD` for `field` when the name has another form.
pub fn job<'n>(field: &'static str, name: &'n str) -> Result<&'n str, Problem> {
    let is_job = |id: &&str| {
        let is_formed = |byte: u8| byte.is_ascii_lowercase() || byte.is_ascii_digit() || byte == b'-';
        (1..=JOB_BYTES_MAX).contains(&id.len()) && id.bytes().all(is_formed)
    };
    name.strip_prefix("jobs/").filter(is_job).ok_or_else(|| malformed_name(field, name, "jobs/{job}"))
}

/// Checks a `{performance}`, `{venue}`, `{show}` or `{campaign}` that the caller has chosen.
///
/// # Errors
/// `INVALID_FIELD` for `field` when it has another form.
pub fn chosen_id(field: &'static str, id: &str) -> Result<(), Problem> {
    if is_id(id) {
        return Ok(());
    }
    Err(Problem::invalid_field(
        field,
        "must have 1 to 63 of a-z, 0-9 and -, start with a letter and not end in -",
    ))
}

/// Whether `id` is 1 to 63 of `a-z`, `0-9` and `-`, starting with a letter and not ending in `-`.
#[must_use]
pub fn is_id(id: &str) -> bool {
    let bytes = id.as_bytes();
    bytes.len() <= ID_BYTES_MAX
        && bytes.first().is_some_and(u8::is_ascii_lowercase)
        && bytes.last() != Some(&b'-')
        && bytes.iter().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}

fn id_after<'n>(collection: &str, name: &'n str) -> Option<&'n str> {
    name.strip_prefix(collection).filter(|id| is_id(id))
}

fn split_child<'n>(name: &'n str, collection: &str) -> Option<(&'n str, u64)> {
    let rest = name.strip_prefix("performances/")?;
    let (performance, rest) = rest.split_at(rest.bytes().position(|byte| byte == b'/')?);
    let number = rest.strip_prefix(collection)?;
    // Signs and leading zeros are refused, so that each hold and order has exactly one name.
    let canonical = !number.starts_with('0') && number.bytes().all(|byte| byte.is_ascii_digit());
    (is_id(performance) && canonical).then_some(())?;
    Some((performance, number.parse().ok()?))
}

fn malformed_name(field: &'static str, name: &str, form: &str) -> Problem {
    if name.is_empty() {
        return Problem::invalid_field(field, format!("required, of the form {form}"));
    }
    Problem::invalid_field(field, format!("must have the form {form}"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_of_performances() {
        for good in
            ["performances/a", "performances/swan-lake-2", &format!("performances/a{}", "b".repeat(62))]
        {
            assert_eq!(performance("name", good).ok(), good.strip_prefix("performances/"));
        }
        let long = format!("performances/a{}", "b".repeat(63));
        for bad in [
            "",
            "a",
            "performances/",
            "performances/-",
            "performances/A",
            "performances/1a",
            "performances/a-",
            "performances/a/b",
            "venues/a",
            "performances/a b",
            "performances/é",
            " performances/a",
            &long,
        ] {
            assert!(performance("name", bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn names_of_holds_and_orders_round_trip() {
        let name = of_hold("performances/p", HoldId(u64::MAX));
        assert_eq!(hold("name", &name).ok(), Some(("p", HoldId(u64::MAX))));
        let name = of_order("performances/p", OrderId(1));
        assert_eq!(order("name", &name).ok(), Some(("p", OrderId(1))));
    }

    #[test]
    fn a_number_has_one_name() {
        for bad in ["", "0", "01", "+1", "-1", "1 ", "1/", "x", "18446744073709551616", "１"] {
            assert!(hold("name", &format!("performances/p/holds/{bad}")).is_err(), "{bad}");
            assert!(order("name", &format!("performances/p/orders/{bad}")).is_err(), "{bad}");
        }
        assert!(hold("name", "performances/p/orders/1").is_err());
        assert!(order("name", "performances//orders/1").is_err());
    }
}
