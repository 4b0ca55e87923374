//! `CreateLongHold` keeps seats for a customer who pays later.

use earlybird_engine::{AccessHold, HoldOrigin};

use super::issue_complimentary::choose_seats;
use super::*;
use crate::api::wire::time::required_time;

impl Mutation for v1::CreateLongHoldRequest {
    const KIND: CommandKind = CommandKind(26);
    const LABEL: &str = "create_long_hold";
    type Reply = v1::Hold;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let named = validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?;
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (seats, filter) = choose_seats(named, self.count, self.category, self.zone)?;
        validate::optional_text("allotment", &self.allotment)?;
        let long_until_ms = Some(required_time("expire_time", self.expire_time)?.0);
        let origin = HoldOrigin {
            allotment: self.allotment,
            is_box_office: true,
            code_reservation: None,
            long_until_ms,
            ballot: None,
        };
        let request = Box::new(AccessHold { seats, origin, has_claim: false });
        let action = Action::HoldWithAccess { buyer: validate::buyer(self.buyer_id)?, grade: None, request };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.filter = filter;
        Ok(checked)
    }
}
