//! Waiting rooms: queue numbers for buyers, and admission to performances as fast as their free seats allow.
//!
//! ```text
//!  rooms.rs ──► loaded.rs ──► handle.rs ──► actor.rs ──► state.rs: the rules, without clock or IO
//!  the calls    one actor     its inbox        │            ├─ queue.rs: the durable part, changed only by records
//!               per room                       │            ├─ lines.rs: the buyers who are ready
//!                                              │            └─ controller.rs: turns and calls of one tick
//!                                              ├──► log.rs: the commit
//!                                              └──► tasks.rs ──► dates.rs, beacon.rs
//! ```
//!
//! `docs/internals/waiting-room.md` explains the log and the controller.

mod actor;
pub mod beacon;
mod buyers;
mod controller;
pub mod dates;
mod dead_numbers;
mod encoding;
mod entrant;
mod error;
mod expiry;
mod gauges;
mod handle;
mod inventory;
mod lines;
mod loaded;
mod log;
mod parts;
mod queue;
mod rates;
mod record;
mod rejoins;
mod rooms;
mod settings;
mod state;
mod status;
mod tasks;

pub use error::WaitingRoomError;
pub use parts::bucket_of_room;
pub use rooms::WaitingRooms;
pub(crate) use rooms::WaitingRoomsSetup;
pub use settings::check_room;

#[cfg(test)]
mod cluster_tests;
#[cfg(test)]
mod rooms_tests;
#[cfg(test)]
mod state_tests;
