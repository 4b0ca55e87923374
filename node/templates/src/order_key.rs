//! The key in the link that a confirmation has to its order.

use data_encoding::HEXLOWER;
use ring::digest::{SHA256, digest};

/// It is only as hard to guess as the buyer id.
#[must_use]
pub fn derive_order_key(order: &str, buyer_id: &str) -> String {
    HEXLOWER.encode(&digest(&SHA256, format!("{order} {buyer_id}").as_bytes()).as_ref()[..16])
}
