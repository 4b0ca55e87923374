//! Which node owns which buckets, as far as this node knows: its own lease, the epochs of its buckets, and a copy of the
//! cluster's nodes and owners. Nothing here calls the store or another node; `cluster/` keeps it up to date.

mod epochs;
mod lease;
mod view;

pub(crate) use epochs::{Epochs, Moment};
pub use lease::Lease;
pub use view::View;
