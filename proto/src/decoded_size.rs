//! Refuses a request that would grow too much when it is decoded.
//!
//! An empty entry of a list has two bytes on the wire, and can have 700 in memory. A handler's limit on the length of
//! the list comes too late for that.

use std::collections::HashMap;
use std::sync::LazyLock;

use prost_reflect::{FieldDescriptor, Kind, MessageDescriptor};
use tonic::Status;

use crate::fields::{Fields, Value};
use crate::reflection::DESCRIPTORS;

/// A shorter request cannot reach the limit, and is not examined.
const EXAMINED_BYTES_MIN: usize = 4 << 10;
/// The entries of a request's lists may take this much memory, and [`GROWTH_MAX`] times its length.
const FREE_BYTES: usize = 32 << 20;
const GROWTH_MAX: usize = 8;
/// As deep as prost decodes.
const DEPTH_MAX: usize = 100;

/// The approximate size of each message's struct, by the message's full name.
static STRUCT_BYTES: LazyLock<HashMap<String, usize>> = LazyLock::new(|| {
    DESCRIPTORS
        .all_messages()
        .map(|message| (message.full_name().to_owned(), measure_struct(&message)))
        .collect()
});

/// `T` is the type that the message is about to be decoded into.
#[inline]
pub(crate) fn check_decoded_size<T>(message: &[u8]) -> Result<(), Status> {
    if message.len() < EXAMINED_BYTES_MIN {
        return Ok(());
    }
    check_lists(std::any::type_name::<T>(), message)
}

fn check_lists(type_name: &str, message: &[u8]) -> Result<(), Status> {
    // The calls between nodes have types of another package.
    let name = type_name.rsplit_once("::v1::").map(|(_, name)| format!("earlybird.v1.{name}"));
    let Some(descriptor) = name.and_then(|name| DESCRIPTORS.get_message_by_name(&name)) else {
        return Ok(());
    };
    spend_on_lists(&descriptor, message, 0, FREE_BYTES + GROWTH_MAX * message.len())
        .map(drop)
        .ok_or_else(|| Status::out_of_range("the lists of the request have too many entries; split it"))
}

/// Returns what the entries of the message's lists leave of the budget; none if it is not enough.
fn spend_on_lists(
    descriptor: &MessageDescriptor,
    message: &[u8],
    depth: usize,
    mut budget: usize,
) -> Option<usize> {
    // The decoder reports a malformed message, and reads no further than this loop.
    for (number, value) in Fields(message).map_while(Result::ok) {
        let (Value::Bytes(content), Some(field)) = (value, descriptor.get_field(number)) else { continue };
        let kind = field.kind();
        if field.is_list() || field.is_map() {
            let entry_bytes =
                kind.as_message().map_or(size_of::<String>(), |entry| STRUCT_BYTES[entry.full_name()]);
            budget = budget.checked_sub(entry_bytes)?;
        }
        if let Some(inner) = kind.as_message().filter(|_| depth < DEPTH_MAX) {
            budget = spend_on_lists(inner, content, depth + 1, budget)?;
        }
    }
    Some(budget)
}

/// A struct contains the messages of its single fields. No message of the API contains itself in that way.
fn measure_struct(message: &MessageDescriptor) -> usize {
    let measure_field = |field: FieldDescriptor| match field.kind() {
        _ if field.is_list() || field.is_map() => size_of::<Vec<u8>>(),
        Kind::Message(inner) => measure_struct(&inner),
        Kind::String | Kind::Bytes => size_of::<String>(),
        _ => size_of::<u64>(),
    };
    message.fields().map(measure_field).sum()
}

#[cfg(test)]
mod tests {
    use prost::Message as _;

    use super::*;
    use crate::v1;

    fn is_accepted<T: prost::Message>(request: &T) -> bool {
        check_decoded_size::<T>(&request.encode_to_vec()).is_ok()
    }

    #[test]
    fn short_request_cannot_reach_the_limit() {
        assert!(STRUCT_BYTES.values().all(|bytes| bytes * EXAMINED_BYTES_MIN / 2 < FREE_BYTES));
    }

    #[test]
    fn most_dates_that_a_request_may_have_are_accepted() {
        let group = v1::DateGroup { dates: vec![v1::StatedDate::default()], ..Default::default() };
        assert!(is_accepted(&v1::ApplyShowRequest { groups: vec![group; 20_000], ..Default::default() }));
    }

    #[test]
    fn list_within_a_list_counts() {
        let group = v1::DateGroup { dates: vec![v1::StatedDate::default(); 1_000_000], ..Default::default() };
        let mut request = Vec::new();
        prost::encoding::bytes::encode(3, &group.encode_to_vec(), &mut request);
        assert!(check_decoded_size::<v1::ApplyShowRequest>(&request).is_err());
    }
}
