//! `ExchangeSeats` replaces seats of a paid order with free seats.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

use earlybird_engine::{BOX_OFFICE_SEATS_MAX, SeatSwap};

use super::*;

impl Mutation for v1::ExchangeSeatsRequest {
    const KIND: CommandKind = CommandKind(20);
    const LABEL: &str = "exchange_seats";
    type Reply = v1::Order;

    fingerprint_whole_message!();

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
        let pairs = skip_staying_seats(
            old_seats.into_iter().zip(self.new_seats.iter().copied().map(SeatIndex)).collect(),
        );
        let stamp = self.stamp(&self.request_id, by)?;
        let buyer = validate::buyer_if_named(self.buyer_id)?;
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

/// Leaves out the seats that are both given back and wanted, so that 4 to 5 and 5 to 6 become 4 to 6. Lists that the engine refuses
/// stay as they are: those that are too long, name a seat twice, or only reorder the same seats.
fn skip_staying_seats(pairs: Vec<(SeatIndex, SeatIndex)>) -> Vec<(SeatIndex, SeatIndex)> {
    let next: BTreeMap<SeatIndex, SeatIndex> = pairs.iter().copied().collect();
    let wanted: BTreeSet<SeatIndex> = next.values().copied().collect();
    let is_left = |(old, _): &&(SeatIndex, SeatIndex)| !wanted.contains(old);
    if wanted.len() < pairs.len()
        || pairs.len() > BOX_OFFICE_SEATS_MAX as usize
        || !pairs.iter().any(|pair| is_left(&pair))
    {
        return pairs;
    }
    let follow = |&(old, new): &(SeatIndex, SeatIndex)| {
        (old, successors(Some(new), |seat| next.get(seat).copied()).last().unwrap_or(new))
    };
    pairs.iter().filter(is_left).map(follow).collect()
}

impl WriteReply<v1::ExchangeSeatsRequest> for v1::Order {
    fn write_reply(api: &Api, decided: DecidedMutation) -> Option<impl PendingReply<Self>> {
        Some(read_named_order(api, decided))
    }
}
