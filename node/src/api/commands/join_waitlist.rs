//! `JoinWaitlist` adds a buyer to the waitlist of a seat, or to the queue of a group.

use earlybird_engine::CategoryIndex;

use super::*;
use crate::api::request::Filter;
use crate::api::response::write_waitlist_entry;

impl Mutation for v1::JoinWaitlistRequest {
    const KIND: CommandKind = CommandKind(5);
    const LABEL: &str = "join_waitlist";
    const SESSION_FIELD: Option<u32> = Some(7);
    type Reply = v1::WaitlistEntry;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance).add_number(self.seat.into());
        body.add_text(&self.buyer_id).add_text(&self.grade).add_access_code(&self.access_code);
        body.add_group(&self.category, self.count);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let action = match (self.category.is_empty(), self.count) {
            (true, 0) => Action::JoinWaitlist { buyer, grade, seat: SeatIndex(self.seat) },
            (true, _) => return Err(Problem::invalid_field("category", "required with count")),
            (false, 0) => return Err(Problem::invalid_field("count", "must be at least 1 with category")),
            (false, _) if self.seat != 0 => {
                return Err(Problem::invalid_field("seat", "must be left out with category"));
            }
            (false, count) => Action::JoinGroup { buyer, grade, category: CategoryIndex(0), count },
        };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.filter = Filter::of_group(self.category);
        checked.set_access_code(&self.access_code)?;
        Ok(checked)
    }
}

impl WriteReply<v1::JoinWaitlistRequest> for v1::WaitlistEntry {
    fn write_reply(_: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        write_waitlist_entry(&decided.shard, decided.buyer, &decided.answer).map(|entry| ready(Ok(entry)))
    }
}
