//! `HoldSeats` holds the named seats, all or none.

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
            .add_access_code(&self.access_code);
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let seats = validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?;
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (buyer, grade) = (validate::buyer(self.buyer_id)?, validate::grade(self.grade)?);
        let mut checked =
            Self::checked(self.performance, id_len, stamp, Action::Hold { buyer, grade, seats });
        checked.set_access_code(&self.access_code)?;
        Ok(checked)
    }
}
