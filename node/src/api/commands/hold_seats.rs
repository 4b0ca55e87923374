//! `HoldSeats` holds the named seats, all or none.

use earlybird_engine::{AccessHold, Grade, HoldOrigin, SeatChoice};

use super::*;

impl Mutation for v1::HoldSeatsRequest {
    const KIND: CommandKind = CommandKind(1);
    const LABEL: &str = "hold_seats";
    const SESSION_FIELD: Option<u32> = Some(3);
    type Reply = v1::Hold;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_text(&self.performance)
            .add_text(&self.buyer_id)
            .add_text(&self.grade)
            .add_seats(&self.seats)
            .add_access_code(&self.access_code)
            .add_hold_origin(&self.allotment, self.box_office);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?;
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let action = if self.allotment.is_empty() && !self.box_office {
            Action::Hold { buyer, grade, seats }
        } else {
            hold_with_access(buyer, grade, SeatChoice::Named(seats), self.allotment, self.box_office)?
        };
        let mut checked = Self::checked(self.performance, id_len, stamp, action);
        checked.set_access_code(&self.access_code)?;
        Ok(checked)
    }
}

/// The action of a hold with `allotment` or `box_office`. [`CheckedRequest::authorise_caller`] adds the token's claim.
#[cold]
pub(super) fn hold_with_access(
    buyer: BuyerId,
    grade: Option<Grade>,
    seats: SeatChoice,
    allotment: String,
    is_box_office: bool,
) -> Result<Action, Problem> {
    if !allotment.is_empty() {
        names::chosen_id("allotment", &allotment)?;
    }
    let request = AccessHold {
        seats,
        origin: HoldOrigin { allotment, is_box_office, ..HoldOrigin::default() },
        has_claim: false,
    };
    Ok(Action::HoldWithAccess { buyer, grade, request: Box::new(request) })
}
