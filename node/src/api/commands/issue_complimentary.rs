//! `IssueComplimentary` gives free seats away as a paid order of zero.

use earlybird_engine::best_available::Wish;
use earlybird_engine::{Complimentary, SeatChoice, Seats};

use super::*;
use crate::api::request::Filter;

impl Mutation for v1::IssueComplimentaryRequest {
    const KIND: CommandKind = CommandKind(19);
    const LABEL: &str = "issue_complimentary";
    type Reply = v1::Order;

    fingerprint_whole_message!();

    fn check_fields(self, by: &mut Fingerprinter) -> Result<CheckedRequest, Problem> {
        let named = validate::seats(&self.seats, validate::SEATS_NAMED_MAX)?;
        let stamp = self.stamp(&self.request_id, by)?;
        let id_len = names::performance("performance", &self.performance)?.len();
        let (seats, filter) = choose_seats(named, self.count, self.category, self.zone)?;
        validate::optional_text("allotment", &self.allotment)?;
        validate::optional_text("note", &self.note)?;
        let buyer = validate::buyer(self.buyer_id)?;
        let gift = Complimentary { buyer, seats, allotment: self.allotment, note: self.note };
        let mut checked =
            Self::checked(self.performance, id_len, stamp, Action::IssueComplimentary(Box::new(gift)));
        checked.filter = filter;
        Ok(checked)
    }
}

/// Reads a request that has either `seats`, or `count` with `category` and `zone`.
pub(super) fn choose_seats(
    named: Seats,
    count: u32,
    category: String,
    zone: String,
) -> Result<(SeatChoice, Option<Box<Filter>>), Problem> {
    let has_filter = !category.is_empty() || !zone.is_empty();
    let seats = match (named.is_empty(), count) {
        (true, count @ 1..) => SeatChoice::Best(Wish { count, category: None, zone: None }),
        (false, 0) if has_filter => {
            let field = if category.is_empty() { "zone" } else { "category" };
            return Err(Problem::invalid_field(field, "is for count; leave it out with seats"));
        }
        (false, 0) => SeatChoice::Named(named),
        _ => return Err(Problem::invalid_field("count", "exactly one of seats and count is required")),
    };
    Ok((seats, has_filter.then(|| Box::new(Filter { category, zone }))))
}

impl BeginsOrder for v1::IssueComplimentaryRequest {}
