//! `ExchangeSeats` replaces seats of a paid order with free seats.

use earlybird_engine::SeatSwap;

use super::*;

impl Mutation for v1::ExchangeSeatsRequest {
    const KIND: CommandKind = CommandKind(20);
    const LABEL: &str = "exchange_seats";
    type Reply = v1::Order;

    fn write_fingerprint(&self, body: &mut Body<'_>) {
        body.add_message(&Self { request_id: String::new(), ..self.clone() });
    }

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let (id, order) = names::order("name", &self.name)?;
        let id_len = id.len();
        if self.old_seats.is_empty() {
            return Err(Problem::invalid_field("old_seats", "at least one seat is required"));
        }
        if self.new_seats.len() != self.old_seats.len() {
            return Err(Problem::invalid_field("new_seats", "must have one seat for each of old_seats"));
        }
        let old_seats = validate::seats(&self.old_seats, validate::SEATS_NAMED_MAX)?;
        let pairs = old_seats.into_iter().zip(self.new_seats.iter().copied().map(SeatIndex)).collect();
        let stamp = self.stamp(&self.request_id, by)?;
        let buyer = Some(self.buyer_id).filter(|id| !id.is_empty()).map(validate::buyer).transpose()?;
        if buyer.is_none() && !self.access_code.is_empty() {
            return Err(Problem::invalid_field(
                "access_code",
                "is for buyers; leave it out without a buyer_id",
            ));
        }
        let swap = SeatSwap { buyer, grade: validate::grade(self.grade)?, order, pairs };
        let mut checked = Self::checked(self.name, id_len, stamp, Action::ExchangeSeats(Box::new(swap)));
        checked.set_access_code(&self.access_code)?;
        Ok(checked)
    }
}

impl WriteReply<v1::ExchangeSeatsRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(async move {
            let (_, order) = names::order("name", &decided.name)?;
            api.order_now(&decided.shard, order).await
        })
    }
}
