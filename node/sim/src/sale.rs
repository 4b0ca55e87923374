//! The performances and the waiting room that one run sells.

use earlybird_proto::v1;

#[derive(Clone, Debug)]
pub(crate) struct Sale {
    /// As `CreatePerformance` returned them, so `name`, `capacity` and every limit are set.
    pub performances: Vec<v1::Performance>,
    /// As `CreateWaitingRoom` returned it. Only the last performance is behind it.
    pub room: v1::WaitingRoom,
}

impl Sale {
    /// Whether the performance at this index needs an admission.
    pub(crate) fn is_behind_room(&self, performance: usize) -> bool {
        self.performances[performance].phases.iter().any(|phase| !phase.waiting_room.is_empty())
    }
}
