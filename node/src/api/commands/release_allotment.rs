//! `ReleaseAllotment` gives the seats of an allotment to the public.

use super::*;

impl Mutation for v1::ReleaseAllotmentRequest {
    const KIND: CommandKind = CommandKind(17);
    const LABEL: &str = "release_allotment";
    type Reply = v1::ReleaseAllotmentResponse;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance).add_text(&self.allotment);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        names::chosen_id("allotment", &self.allotment)?;
        let action = Action::ReleaseAllotment { id: self.allotment.into() };
        Ok(Self::checked(self.performance, id_len, stamp, action))
    }
}

impl EmptyReply for v1::ReleaseAllotmentResponse {}
