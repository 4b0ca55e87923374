//! The identity of a ticket.

use crate::{SeatIndex, Timestamp};

/// The identity of a ticket, as its code has it. It is unique within a performance (I18).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TicketId {
    pub(crate) seat: SeatIndex,
    pub(crate) issued_at: Timestamp,
}
