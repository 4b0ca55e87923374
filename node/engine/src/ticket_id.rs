//! The identity of a ticket.

use crate::{SeatIndex, Timestamp};

/// What a code says. No two tickets of a performance have the same (I18).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TicketId {
    pub(crate) seat: SeatIndex,
    pub(crate) issued_at: Timestamp,
}
