//! Checks the offers of the change feed against the order in which the groups have joined.

use earlybird_proto::v1;
use earlybird_proto::v1::change::Type;

pub(super) fn are_neighbours(seat: &v1::Seat, next: &v1::Seat) -> bool {
    (&seat.zone, &seat.row, &seat.category) == (&next.zone, &next.row, &next.category)
        && (seat.standing || seat.seat + 1 == next.seat)
}

/// `seats` are those of the venue, by index.
pub(super) fn check_offers(seats: &[v1::Seat], changes: &[v1::Change]) -> Vec<String> {
    let (mut waiting, mut faults) = (Vec::new(), Vec::new());
    for change in changes {
        if change.r#type() == Type::Waiting {
            waiting.push(change);
        } else if change.r#type() == Type::Offered {
            let mut offered: Vec<&v1::Seat> =
                change.seats.iter().map(|seat| &seats[*seat as usize]).collect();
            offered.sort_by_key(|seat| seat.seat);
            let fits = |wish: &&v1::Change| {
                wish.category == offered[0].category && wish.count as usize <= offered.len()
            };
            let own = waiting.iter().position(|wish| wish.buyer_id == change.buyer_id);
            if own != waiting.iter().position(fits) {
                faults.push(format!("the offer {} skips an earlier group", change.hold));
            }
            let is_whole = own.is_some_and(|own| waiting.remove(own).count as usize == offered.len());
            if !is_whole || !offered.windows(2).all(|pair| are_neighbours(pair[0], pair[1])) {
                faults.push(format!("the offer {} splits a group", change.hold));
            }
        }
    }
    faults
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn skipped_and_split_groups_are_reported() {
        let seats: Vec<_> = (0..4).map(|seat| v1::Seat { seat, ..Default::default() }).collect();
        let change = |kind: Type, buyer: &str, count, seats: &[u32]| v1::Change {
            r#type: kind.into(),
            buyer_id: buyer.into(),
            hold: "h".into(),
            count,
            seats: seats.into(),
            ..Default::default()
        };
        let check = |buyer, offered: &[u32]| {
            let waits = [("three", 3), ("first", 2), ("second", 2)]
                .map(|(buyer, count)| change(Type::Waiting, buyer, count, &[]));
            check_offers(&seats, &[&waits[..], &[change(Type::Offered, buyer, 2, offered)]].concat())
        };
        assert_eq!(check("first", &[1, 2]), Vec::<String>::new());
        assert_eq!(check("second", &[1, 2]), ["the offer h skips an earlier group"]);
        assert_eq!(check("first", &[1, 3]), ["the offer h splits a group"]);
    }
}
