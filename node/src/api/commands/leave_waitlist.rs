//! `LeaveWaitlist` removes a buyer from the waitlist of a seat, or from the queue of a group.

use earlybird_engine::CategoryIndex;

use super::*;
use crate::api::request::Filter;

impl Mutation for v1::LeaveWaitlistRequest {
    const KIND: CommandKind = CommandKind(6);
    const LABEL: &str = "leave_waitlist";
    const SESSION_FIELD: Option<u32> = Some(8);
    type Reply = v1::LeaveWaitlistResponse;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance)
            .add_number(self.seat.into())
            .add_text(&self.buyer_id)
            .add_group(&self.category, 0);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let buyer = validate::buyer(self.buyer_id)?;
        let action = if self.category.is_empty() {
            Action::LeaveWaitlist { buyer, seat: SeatIndex(self.seat) }
        } else {
            Action::LeaveGroup { buyer, category: CategoryIndex(0) }
        };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.filter = Filter::of_group(self.category);
        Ok(checked)
    }
}

impl EmptyReply for v1::LeaveWaitlistResponse {}
