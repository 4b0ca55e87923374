//! `ReissueTicket` voids the code of a ticket, and issues a new one.

use super::*;

impl Mutation for v1::ReissueTicketRequest {
    const KIND: CommandKind = CommandKind(21);
    const LABEL: &str = "reissue_ticket";
    type Reply = v1::IssuedTicket;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let id_len = names::performance("performance", &self.performance)?.len();
        let stamp = self.stamp(&self.request_id, by)?;
        Ok(Self::checked(
            self.performance,
            id_len,
            stamp,
            Action::ReissueTicket { seat: SeatIndex(self.seat) },
        ))
    }
}

impl WriteReply<v1::ReissueTicketRequest> for v1::IssuedTicket {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        let Answer::TicketIssued { seat, issued_at } = decided.answer else { return None };
        Some(async move { api.read_reissued_ticket(&decided.shard, seat, issued_at).await })
    }
}
