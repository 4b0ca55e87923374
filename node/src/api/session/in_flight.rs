//! The commands of a session that have no reply yet. Each has a slot, which is its tag inside the cluster.

use bytes::Bytes;
use earlybird_core::runtime::traces::Span;
use earlybird_core::sale::shard::ShareClaim;
use earlybird_engine::BuyerId;
use tokio::time::Instant;

use super::RouteIndex;
use super::peer_links::LinkIndex;
use crate::api::code_reservation::PendingReservation;
use crate::api::metrics::CommandKind;

pub(super) struct InFlightCommand {
    /// The client's tag.
    pub(super) tag: u64,
    pub(super) route: RouteIndex,
    pub(super) kind: CommandKind,
    /// When it was read, if its latency is measured.
    pub(super) timed_since: Option<Instant>,
    /// When the client stops waiting.
    pub(super) expires_at: Instant,
    /// Counts the commands of the session.
    pub(super) number: u64,
    /// The encoded command, kept in case that it has to be forwarded. None in a session that forwards nothing.
    pub(super) message: Option<Bytes>,
    pub(super) stage: CommandStage,
    /// The client got a time-out; the slot is kept until the other node answers.
    pub(super) is_timed_out: bool,
    /// This node began the payment or refund before it lost the performance.
    pub(super) may_be_executed: bool,
    /// Of its way to another node. If another node has sent it here, of its decision, until a shard has it.
    pub(super) span: Span,
    /// The tickets that its access code has reserved for it.
    pub(super) reservation: Option<Box<PendingReservation>>,
    /// Counts a payment for its mailbox until the reply.
    pub(super) claim: Option<Box<ShareClaim>>,
    /// For the reply. It is set when the command goes to a shard.
    pub(super) buyer: Option<BuyerId>,
}

impl InFlightCommand {
    /// Whether the session has to send the time-out. A shard of this node does that for its own commands.
    fn is_timed(&self) -> bool {
        !self.is_timed_out && self.stage != CommandStage::AtShard
    }
}

/// Where a command in flight waits for its reply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CommandStage {
    /// In its route, until the owner is known.
    InQueue,
    /// At a shard of this node.
    AtShard,
    AtPeer(LinkIndex),
}

/// The commands in flight by slot. Free slots are used again.
#[derive(Default)]
pub(super) struct CommandSlots {
    slots: Vec<Option<InFlightCommand>>,
    vacant: Vec<u32>,
    /// The length of all messages that are kept.
    message_bytes: usize,
}

/// The length of the message that a command keeps.
fn message_bytes(command: &InFlightCommand) -> usize {
    command.message.as_ref().map_or(0, Bytes::len)
}

impl CommandSlots {
    pub(super) fn len(&self) -> usize {
        self.slots.len() - self.vacant.len()
    }

    pub(super) fn message_bytes(&self) -> usize {
        self.message_bytes
    }

    /// Stores a command, and returns its slot.
    #[inline]
    pub(super) fn insert(&mut self, command: InFlightCommand) -> u32 {
        self.message_bytes += message_bytes(&command);
        let slot = self.vacant.pop().unwrap_or_else(|| {
            self.slots.push(None);
            // The session's bound on commands in flight is far below 2^32.
            (self.slots.len() - 1) as u32
        });
        self.slots[slot as usize] = Some(command);
        slot
    }

    /// The command in a slot; none once it has got its reply.
    pub(super) fn get(&self, slot: u32) -> Option<&InFlightCommand> {
        self.slots.get(slot as usize)?.as_ref()
    }

    pub(super) fn get_mut(&mut self, slot: u32) -> Option<&mut InFlightCommand> {
        self.slots.get_mut(slot as usize)?.as_mut()
    }

    /// The span of a command that goes to its shard.
    pub(super) fn take_span(&mut self, slot: u32) -> Span {
        self.get_mut(slot).map_or_else(Span::default, |command| std::mem::take(&mut command.span))
    }

    pub(super) fn remove(&mut self, slot: u32) {
        let Some(command) = self.get(slot) else { return };
        self.message_bytes -= message_bytes(command);
        self.slots[slot as usize] = None;
        self.vacant.push(slot);
    }

    /// The slots of commands that are due for a time-out from the session.
    pub(super) fn overdue_slots(&self, now: Instant) -> Vec<u32> {
        self.slots_where(|command| command.is_timed() && command.expires_at <= now)
    }

    /// The earliest deadline at which the session has to send a time-out.
    pub(super) fn next_deadline(&self) -> Option<Instant> {
        let timed = self.slots.iter().flatten().filter(|command| command.is_timed());
        timed.map(|command| command.expires_at).min()
    }

    /// The slots of commands that were forwarded over a link.
    pub(super) fn at_peer(&self, link: LinkIndex) -> Vec<u32> {
        self.slots_where(|command| command.stage == CommandStage::AtPeer(link))
    }

    fn slots_where(&self, matches: impl Fn(&InFlightCommand) -> bool) -> Vec<u32> {
        let commands = (0..).zip(&self.slots);
        commands.filter(|(_, command)| command.as_ref().is_some_and(&matches)).map(|(slot, _)| slot).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    fn in_flight(tag: u64, stage: CommandStage, expires_at: Instant) -> InFlightCommand {
        InFlightCommand {
            tag,
            route: RouteIndex::default(),
            kind: CommandKind::INVALID,
            timed_since: None,
            expires_at,
            number: tag,
            message: None,
            stage,
            is_timed_out: false,
            may_be_executed: false,
            span: Span::default(),
            reservation: None,
            claim: None,
            buyer: None,
        }
    }

    #[test]
    fn slots_are_reused_and_answered_once() {
        let now = Instant::now();
        let command = |tag| in_flight(tag, CommandStage::InQueue, now);
        let mut slots = CommandSlots::default();
        let (first, second) = (slots.insert(command(7)), slots.insert(command(8)));
        assert_eq!(slots.len(), 2);
        slots.remove(first);
        slots.remove(first);
        assert_eq!(slots.len(), 1);
        assert!(slots.get(first).is_none());
        assert_eq!(slots.insert(command(9)), first);
        assert_eq!(slots.get(second).map(|command| command.tag), Some(8));
        assert_eq!(slots.slots.len(), 2);
    }

    #[test]
    fn what_no_shard_of_this_node_has_is_overdue_at_its_deadline() {
        let begun = Instant::now();
        let after = |ms| begun + Duration::from_millis(ms);
        let mut slots = CommandSlots::default();
        let waiting = slots.insert(in_flight(1, CommandStage::InQueue, after(30)));
        slots.insert(in_flight(2, CommandStage::AtShard, after(10)));
        let there = slots.insert(in_flight(3, CommandStage::AtPeer(LinkIndex::default()), after(20)));
        assert_eq!((slots.overdue_slots(after(19)), slots.next_deadline()), (vec![], Some(after(20))));
        assert_eq!(slots.overdue_slots(after(30)), [waiting, there]);
        slots.get_mut(there).expect("it is there").is_timed_out = true;
        assert_eq!((slots.overdue_slots(after(30)), slots.next_deadline()), (vec![waiting], Some(after(30))));
    }
}
