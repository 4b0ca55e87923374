//! `HoldBestAvailable` holds the best free seats.

use earlybird_engine::SeatChoice;
use earlybird_engine::best_available::Wish;

use super::hold_seats::hold_with_access;
use super::*;
use crate::api::request::Filter;

impl Mutation for v1::HoldBestAvailableRequest {
    const KIND: CommandKind = CommandKind(2);
    const LABEL: &str = "hold_best_available";
    const SESSION_FIELD: Option<u32> = Some(4);
    type Reply = v1::Hold;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance).add_text(&self.buyer_id).add_text(&self.grade);
        body.add_number(self.count.into()).add_text(&self.category).add_text(&self.zone);
        body.add_access_code(&self.access_code).add_hold_origin(&self.allotment, self.box_office);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let count = self.count;
        let action = if self.allotment.is_empty() && !self.box_office {
            Action::HoldBestAvailable { buyer, grade, count, category: None, zone: None }
        } else {
            let seats = SeatChoice::Best(Wish { count, category: None, zone: None });
            hold_with_access(buyer, grade, seats, self.allotment, self.box_office)?
        };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.set_access_code(&self.access_code)?;
        if !self.category.is_empty() || !self.zone.is_empty() {
            checked.filter = Some(Box::new(Filter { category: self.category, zone: self.zone }));
        }
        Ok(checked)
    }
}
