//! `JoinWaitlist` adds a buyer to the waitlist of a seat.

use super::*;
use crate::api::response::write_waitlist_entry;

impl Mutation for v1::JoinWaitlistRequest {
    const KIND: CommandKind = CommandKind(5);
    const LABEL: &str = "join_waitlist";
    const SESSION_FIELD: Option<u32> = Some(7);
    type Reply = v1::WaitlistEntry;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance).add_number(self.seat.into());
        body.add_text(&self.buyer_id).add_text(&self.grade).add_access_code(&self.access_code);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let action = Action::JoinWaitlist { buyer, grade, seat: SeatIndex(self.seat) };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.set_access_code(&self.access_code)?;
        Ok(checked)
    }
}

impl WriteReply<v1::JoinWaitlistRequest> for v1::WaitlistEntry {
    fn write_reply(_: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::WaitlistJoined { seat, position } = decided.answer else { return None };
        Some(ready(Ok(write_waitlist_entry(&decided.shard, decided.buyer, seat, position))))
    }
}
