//! The gRPC API of earlybird, generated from `earlybird/v1/*.proto`, which documents every field.

pub mod fields;
mod free_seats_changes;
pub mod names;
mod seat_changes;
mod server_codec;
mod session;
pub mod time;

pub use free_seats_changes::{FreeSeatsChanges, encode_free_seats_changes};
pub use seat_changes::{SeatChanges, encode_seat_changes};
pub use session::{SESSION, SeatingService};
pub use v1::Reason;

/// Version 1 of the API.
pub mod v1 {
    #![allow(unreachable_pub, clippy::all, clippy::unwrap_used)]
    tonic::include_proto!("earlybird.v1");
    include!(concat!(env!("OUT_DIR"), "/servers/earlybird.v1.rs"));
    include!(concat!(env!("OUT_DIR"), "/reasons.rs"));
}

/// What nodes of a cluster say to each other.
pub mod cluster {
    #![allow(unreachable_pub, clippy::all, clippy::unwrap_used)]
    tonic::include_proto!("earlybird.cluster.v1");
}

impl std::fmt::Debug for v1::RefundAccount {
    /// Nothing of it: it is the buyer's, and logs are read by many.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RefundAccount").finish_non_exhaustive()
    }
}

impl std::fmt::Debug for v1::Receiver {
    /// Without its secret.
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Receiver").field("name", &self.name).field("url", &self.url).finish_non_exhaustive()
    }
}

/// Texts of the wire are compared with reasons as they are.
impl PartialEq<Reason> for str {
    fn eq(&self, reason: &Reason) -> bool {
        self == reason.as_str_name()
    }
}

impl PartialEq<Reason> for String {
    fn eq(&self, reason: &Reason) -> bool {
        **self == *reason
    }
}

/// The domain of every `google.rpc.ErrorInfo` whose reason is a [`Reason`].
pub const ERROR_DOMAIN: &str = "earlybird";

/// The encoded `FileDescriptorSet` of the API, for server reflection.
pub const FILE_DESCRIPTOR_SET: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/earlybird.bin"));

#[cfg(test)]
mod tests {
    use tonic::Code;

    use super::Reason;

    #[test]
    fn every_reason_comes_with_the_code_of_a_failure() {
        for (place, &reason) in Reason::ALL.iter().enumerate() {
            assert_eq!(reason as usize, place, "{reason:?}: numbers have no gaps");
            assert_eq!(Reason::from_str_name(reason.as_str_name()), Some(reason));
            let is_known = reason != Reason::Unspecified;
            assert_eq!(reason.code() != Code::Unknown, is_known, "{reason:?}");
            assert_ne!(reason.code(), Code::Ok, "{reason:?}");
        }
    }
}
