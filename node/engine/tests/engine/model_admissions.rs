//! The model's waiting rooms (I20), and random commands for them. The model never evicts an admission.

use earlybird_engine::*;
use rand::RngExt;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;

use super::model::Model;

const ROOMS: [&str; 2] = ["fans", "public"];

#[derive(Clone, Debug)]
pub(crate) struct Turn {
    pub(crate) buyer: BuyerId,
    pub(crate) room: Box<str>,
    /// Its time stands still until then.
    pub(crate) runs_from: Timestamp,
    pub(crate) deadline: Timestamp,
}

/// Gives most phases a room.
pub(crate) fn add_rooms(random: &mut StdRng, settings: &mut Settings) {
    for position in 0..settings.phases.len() as u32 {
        if random.random_bool(0.8) {
            let room = ROOMS[random.random_range(0..2)].to_owned();
            settings.extension.get_or_insert_default().waiting_rooms.insert(position, room);
        }
    }
}

/// A batch that may name a buyer twice.
pub(crate) fn admit(random: &mut StdRng, buyers: &[BuyerId]) -> Action {
    let count = random.random_range(0..=4);
    let buyers = (0..count).filter_map(|_| buyers.choose(random).cloned()).collect();
    let (room, ttl) = (ROOMS[random.random_range(0..2)].into(), Millis(random.random_range(1..1_500)));
    Action::Admit(Box::new(AdmissionBatch { room, buyers, ttl }))
}

pub(crate) fn assert_same(state: &State, model: &Model, now: Timestamp, buyers: &[BuyerId]) {
    if model.turns.is_empty() {
        return assert_eq!(state.admissions().count(), 0);
    }
    for (buyer, room) in buyers.iter().flat_map(|buyer| ROOMS.map(|room| (buyer, room))) {
        assert_eq!(
            state.admission_remaining(now, room, buyer),
            model.remaining(now, room, buyer),
            "I20: {buyer:?}"
        );
    }
}

impl Model {
    pub(crate) fn admit(&mut self, now: Timestamp, batch: &AdmissionBatch) -> Result<Answer, Rejection> {
        self.require_room_on_sale(now, &batch.room)?;
        for buyer in &batch.buyers {
            if self.remaining(now, &batch.room, buyer).is_none() {
                self.turns.retain(|turn| turn.buyer != *buyer);
                self.turns.push(Turn {
                    buyer: buyer.clone(),
                    room: batch.room.clone(),
                    runs_from: now,
                    deadline: now.plus(batch.ttl),
                });
            }
        }
        Ok(Answer::Done)
    }

    /// Whether the action is an admission that is accepted and changes nothing.
    pub(crate) fn is_admitted_already(&self, now: Timestamp, action: &Action) -> bool {
        let Action::Admit(batch) = action else { return false };
        !self.deleted
            && self.require_room_on_sale(now, &batch.room).is_ok()
            && batch.buyers.iter().all(|buyer| self.remaining(now, &batch.room, buyer).is_some())
    }

    pub(crate) fn require_admission(&self, now: Timestamp, buyer: &BuyerId) -> Result<(), Rejection> {
        match self.room_at(now) {
            Some(room) if self.remaining(now, room, buyer).is_none() => {
                Err(Rejection::NotAdmitted { room: room.into() })
            }
            _ => Ok(()),
        }
    }

    pub(crate) fn room_at(&self, now: Timestamp) -> Option<&str> {
        self.rooms().find(|(phase, _)| phase.opens_at <= now && now < phase.closes_at).map(|(_, room)| room)
    }

    /// After new terms, the turns of the room that was on sale, and those that wait already, wait for their room's next opening.
    pub(crate) fn postpone_turns(&mut self, now: Timestamp, room_on_sale: Option<&str>) {
        let time = self.pause.as_ref().map_or(now, |pause| pause.since);
        let mut turns = self.turns.clone();
        for turn in &mut turns {
            let Some(remaining) = self.remaining(now, &turn.room, &turn.buyer) else { continue };
            if time < turn.runs_from || room_on_sale == Some(&*turn.room) {
                let next = self.rooms().find(|(phase, room)| *room == &*turn.room && now < phase.closes_at);
                turn.runs_from = next.map(|(phase, _)| phase.opens_at).filter(|at| now < *at).unwrap_or(time);
                turn.deadline = turn.runs_from.plus(remaining);
            }
        }
        self.turns = turns;
    }

    fn remaining(&self, now: Timestamp, room: &str, buyer: &BuyerId) -> Option<Millis> {
        let now = self.pause.as_ref().map_or(now, |pause| pause.since);
        let turn = self.turns.iter().find(|turn| turn.buyer == *buyer && *turn.room == *room)?;
        (now < turn.deadline && self.cancelled_at.is_none() && !self.deleted)
            .then(|| turn.deadline.since(now.max(turn.runs_from)))
    }

    fn rooms(&self) -> impl Iterator<Item = (&SalePhase, &str)> {
        let rooms = self.settings.extension.iter().flat_map(|extension| &extension.waiting_rooms);
        rooms.map(|(&position, room)| (&self.settings.phases[position as usize], room.as_str()))
    }

    fn require_room_on_sale(&self, now: Timestamp, room: &str) -> Result<(), Rejection> {
        if let Err(stopped @ (Rejection::PerformanceCancelled | Rejection::SalePaused { .. })) =
            self.phase(now, None)
        {
            return Err(stopped);
        }
        match self.rooms().find(|(phase, named)| *named == room && now < phase.closes_at) {
            Some((phase, _)) if phase.opens_at <= now => Ok(()),
            next => Err(Rejection::SaleNotOpen { opens_at: next.map(|(phase, _)| phase.opens_at) }),
        }
    }
}
