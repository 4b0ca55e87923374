//! Waiting rooms: queue numbers for buyers, and admission to performances as fast as their free seats allow.

pub mod beacon;
pub mod dates;
mod error;
mod rooms;

pub use error::WaitingRoomError;
pub use rooms::{WaitingRooms, bucket_of_room};
