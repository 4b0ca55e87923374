//! The draws of waiting rooms and ballots. The node and `earlybirdctl` share this crate, so both compute the same results.

pub mod ballot;
pub mod beacon;
pub mod record;
mod shuffle;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod verify;

pub use shuffle::Shuffle;

/// The 32 bytes that decide a draw.
pub type Randomness = [u8; 32];

fn sha256(parts: &[&[u8]]) -> [u8; 32] {
    let mut context = ring::digest::Context::new(&ring::digest::SHA256);
    parts.iter().for_each(|part| context.update(part));
    context.finish().as_ref().try_into().expect("SHA-256 has 32 bytes")
}
