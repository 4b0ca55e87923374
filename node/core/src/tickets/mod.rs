//! The codes of tickets, the keys that sign them, and the tokens of scanners. `proto/earlybird/v1/tickets.proto` has the bytes of a code.

mod code;
#[cfg(any(test, feature = "fuzzing"))]
pub mod fuzz;
mod key_ring;
mod keys;
mod scanner_tokens;

pub use code::{PerformanceHash, SignedCode, TicketClaims};
pub use key_ring::{KeyRing, PublicTicketKey};
pub use keys::{RotationError, START_AFTER_MIN, TicketKeys};
pub use scanner_tokens::{ScannerClaims, ScannerTokens};

#[cfg(test)]
mod tickets_tests;
