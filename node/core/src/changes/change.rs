//! Turns entries of journals, and what happens to members and coupons, into changes as the API tells them.

use bytes::Bytes;
use earlybird_engine::{
    Entry, Event, Form, GroupWish, HoldId, Listing, Millis, OrderId, RefundId, SeatCharge, SeatIndex,
    Timestamp, Transfer, decode_entry,
};
use earlybird_persistence::{
    CommitPlace, CommittedRow, JournalRecord, PEOPLE, PerformanceId, PersonChange, Sequence,
};
use earlybird_proto::v1::Change;
use earlybird_proto::v1::change::{Charge, Type};
use earlybird_proto::{names, time};
use prost::Message as _;

use super::scan::{describe_scan, type_of_scan};

/// How the ids begin of what happens to members and coupons.
const PEOPLE_CHANGES: &str = "people/changes/";

/// Who has caused a change that a caller without a name asked for, and one that nobody asked for.
pub const BY_CALLER: &str = "caller";
const BY_SERVER: &str = "server";

/// The reason of a reissue that a transfer has caused.
pub(crate) const BY_TRANSFER: &str = "TRANSFER";
/// The reason of a transfer that ends with its tickets.
const VOID: &str = "VOID";

/// Where a change is in the journal of its performance: the number of its entry, and its place in that.
pub type ChangePlace = (u64, u32);

/// A row of a journal with its changes.
#[derive(Debug)]
pub(super) struct ChangeRow {
    pub(super) place: CommitPlace,
    /// See [`CommittedRow::mark`]. Where there is none, any will do.
    pub(super) mark: u64,
    /// What is wrong with the row, if it is damaged.
    pub(super) changes: Result<Vec<EncodedChange>, Box<str>>,
}

/// A change as it is sent, encoded once for all who read it.
#[derive(Debug)]
pub(super) struct EncodedChange {
    pub(super) place: ChangePlace,
    pub(super) kind: Type,
    pub(super) message: Bytes,
}

impl From<CommittedRow> for ChangeRow {
    fn from(row: CommittedRow) -> Self {
        let CommittedRow { place, mark, entries, person } = row;
        let changes = match &person {
            Some(person) => Ok(encode_person_change(place.first, person).into_iter().collect()),
            None => entries.and_then(|entries| encode_changes(&place.performance, &entries)),
        };
        Self { place, mark: mark.unwrap_or_default(), changes }
    }
}

impl EncodedChange {
    pub(super) fn encode(place: ChangePlace, change: &Change) -> Self {
        Self { place, kind: change.r#type(), message: change.encode_to_vec().into() }
    }

    pub(super) fn decode(&self) -> Change {
        Change::decode(&*self.message).expect("`encode` has written the message")
    }
}

fn encode_person_change(number: Sequence, person: &PersonChange) -> Option<EncodedChange> {
    Some(EncodedChange::encode((number.0, 0), &write_person_change(number, person)?))
}

fn encode_changes(
    performance: &PerformanceId,
    records: &[JournalRecord],
) -> Result<Vec<EncodedChange>, Box<str>> {
    let name = names::of_performance(performance);
    let mut encoded = Vec::with_capacity(records.len());
    for record in records {
        let entry = read_entry(performance, record)?;
        encoded.extend((0..).zip(&entry.events).filter_map(|(place, event)| {
            let change = write_change(&name, &entry, place, event)?;
            Some(EncodedChange::encode((entry.sequence.0, place), &change))
        }));
    }
    Ok(encoded)
}

/// Decodes an entry.
///
/// # Errors
/// What is wrong with it.
pub(super) fn read_entry(performance: &PerformanceId, record: &JournalRecord) -> Result<Entry, Box<str>> {
    decode_entry(&record.body)
        .map_err(|error| format!("{performance}: entry {} cannot be read: {error}", record.sequence).into())
}

/// The change that an event is; none if it concerns nobody outside. `performance` is the whole name of one.
pub(super) fn write_change(performance: &str, entry: &Entry, place: u32, event: &Event) -> Option<Change> {
    let cause = match (&*entry.by, entry.request) {
        ("", None) => BY_SERVER,
        ("", Some(_)) => BY_CALLER,
        (name, _) => name,
    };
    let holds_waited = Millis(entry.extension.as_ref().map_or(0, |extension| extension.holds_waited_ms));
    // A deadline that is set at the end of a pause includes the pause.
    let is_after_pause = place > 0 && matches!(entry.events[0], Event::SaleResumed);
    let holds_waited = if is_after_pause { Millis(0) } else { holds_waited };
    let id = format!("{performance}/changes/{}-{place}", entry.sequence);
    let mut change = describe_event(performance, event, holds_waited)?;
    if let (Event::Held { .. }, Some(extension)) = (event, &entry.extension) {
        change.allotment = extension.hold_origin.clone().unwrap_or_default().allotment;
    }
    if let (Event::PaymentBegun { .. }, Some(extension)) = (event, &entry.extension) {
        // The engine and the API number the channels alike.
        change.channel = extension.origin.as_ref().map_or(0, |origin| origin.channel);
    }
    if let (
        Event::TicketReissued { .. },
        Some(Event::TransferAccepted { .. } | Event::TransferReturned { .. }),
    ) = (event, entry.events.first())
    {
        BY_TRANSFER.clone_into(&mut change.reason);
    }
    Some(Change {
        // A database that was restored from a backup gives its places out again, but at other times. Entries of older forms keep the ids by
        // which their readers know them.
        id: if entry.form >= Form::V5 { format!("{id}-{}", entry.at.0) } else { id },
        change_time: Some(time::timestamp(entry.at.0)),
        performance: performance.to_owned(),
        caused_by: cause.to_owned(),
        ..change
    })
}

/// What is told of a member or a coupon, by the number of its row. None if only a later release has a word for it.
pub(super) fn write_person_change(number: Sequence, person: &PersonChange) -> Option<Change> {
    let kind = Type::from_str_name(&person.kind)?;
    // These come with the entry in which the node settles a payment or a refund.
    let is_settled = matches!(kind, Type::CouponUsed | Type::CouponReturned);
    Some(Change {
        id: format!("{}-{}", change_id(&PEOPLE.into(), (number.0, 0)), person.at.0),
        r#type: kind.into(),
        caused_by: if is_settled { BY_SERVER } else { &person.by }.to_owned(),
        change_time: Some(time::timestamp(person.at.0)),
        buyer_id: person.member.to_string(),
        coupon: person.coupon.map(names::of_coupon).unwrap_or_default(),
        expire_time: person.expires_at.map(|at| time::timestamp(at.0)),
        ..Change::default()
    })
}

/// The id of a change without its time: enough to find it. [`PEOPLE`] stands for members and coupons.
pub fn change_id(performance: &PerformanceId, (entry, part): ChangePlace) -> String {
    match performance.as_str() {
        PEOPLE => format!("{PEOPLE_CHANGES}{entry}-{part}"),
        name => format!("{}/changes/{entry}-{part}", names::of_performance(name)),
    }
}

/// Stands for what a damaged row tells: whoever reads that journal finds out.
pub(super) fn write_hint(row: &CommitPlace) -> Bytes {
    let id = change_id(&row.performance, (row.first.0, 0));
    Change { id, ..Change::default() }.encode_to_vec().into()
}

/// The performance and the place of a change, from its id, with or without the time.
pub fn parse_change_id(id: &str) -> Option<(PerformanceId, ChangePlace)> {
    if let Some(place) = id.strip_prefix(PEOPLE_CHANGES) {
        return Some((PEOPLE.into(), parse_place(place)?));
    }
    let (performance, place) = id.strip_prefix("performances/")?.split_once("/changes/")?;
    Some((performance.into(), parse_place(place)?))
}

/// The place of a change from the end of its id, such as `12-0-1800000000000`.
pub fn parse_place(text: &str) -> Option<ChangePlace> {
    let mut numbers = text.split('-');
    let place = (numbers.next()?.parse().ok()?, numbers.next()?.parse().ok()?);
    numbers.all(|at| at.parse::<u64>().is_ok()).then_some(place)
}

/// `holds_waited` is how long the time of holds had stood still: the deadlines of events do not include it.
fn describe_event(performance: &str, event: &Event, holds_waited: Millis) -> Option<Change> {
    let of_type = |kind: Type| Change { r#type: kind.into(), ..Change::default() };
    let of_hold = |kind, hold: &HoldId| Change { hold: names::of_hold(performance, hold), ..of_type(kind) };
    let of_order =
        |kind, order: &OrderId| Change { order: names::of_order(performance, order), ..of_type(kind) };
    let of_refund =
        |kind, order: &OrderId, refund: &RefundId| Change { refund: refund.0, ..of_order(kind, order) };
    let of_group = |kind, wish: &GroupWish| Change {
        category: wish.category_name.clone(),
        count: wish.count,
        ..of_type(kind)
    };
    let of_transfer = |kind, transfer: &Transfer| Change {
        seats: transfer.seats.clone(),
        ..of_order(kind, &transfer.order_id())
    };
    let of_listing = |kind, listing: &Listing| Change {
        seats: listing.seats.clone(),
        amount_minor: listing.payouts_minor.iter().copied().fold(0, i64::saturating_add),
        ..of_order(kind, &listing.order_id())
    };
    let change = match event {
        Event::Held { hold, buyer, seats, deadline, .. } => Change {
            buyer_id: buyer.0.to_string(),
            seats: seat_numbers(seats),
            expire_time: wire_time(deadline.plus(holds_waited)),
            ..of_hold(Type::Held, hold)
        },
        Event::Offered { hold, buyer, seat, deadline, draw } => Change {
            buyer_id: buyer.0.to_string(),
            seats: vec![seat.0],
            expire_time: wire_time(deadline.plus(holds_waited)),
            waited_for: draw.map(|draw| draw.waited_for.0),
            ..of_hold(Type::Offered, hold)
        },
        Event::Extended { hold, deadline } => {
            Change { expire_time: wire_time(deadline.plus(holds_waited)), ..of_hold(Type::Extended, hold) }
        }
        Event::Released { hold } => of_hold(Type::Released, hold),
        Event::Expired { hold } => of_hold(Type::Lapsed, hold),
        // Whoever knew until when could have a friend stand ready.
        Event::Rested { hold, seats, deadline: _ } => {
            Change { seats: seat_numbers(seats), ..of_hold(Type::Resting, hold) }
        }
        Event::RestEnded { hold } => of_hold(Type::Freed, hold),
        Event::PaymentBegun { order, hold, amount_minor, charges, .. } => Change {
            hold: names::of_hold(performance, hold),
            charges: charges.iter().map(wire_charge).collect(),
            amount_minor: *amount_minor,
            ..of_order(Type::Paying, order)
        },
        Event::DepositAwaited { order, deadline } => {
            Change { expire_time: wire_time(*deadline), ..of_order(Type::AwaitingDeposit, order) }
        }
        Event::DepositCancelled { order, note } => {
            Change { reason: note.to_string(), ..of_order(Type::CancellingDeposit, order) }
        }
        Event::PaymentConfirmed { order, .. } | Event::LateSold { order, .. } => of_order(Type::Paid, order),
        Event::PaymentDeclined { order, reason, freed } => {
            Change { reason: reason.to_string(), hold_over: *freed, ..of_order(Type::Declined, order) }
        }
        Event::RefundBegun { refund, order, seats, amount_minor, note, .. } => Change {
            seats: seat_numbers(seats),
            amount_minor: *amount_minor,
            reason: note.to_string(),
            ..of_refund(Type::Refunding, order, refund)
        },
        Event::RefundAccountGiven { refund, order } => of_refund(Type::RefundAccountGiven, order, refund),
        Event::Refunded { refund, order } => of_refund(Type::Refunded, order, refund),
        Event::RefundFailed { refund, order, reason } => {
            Change { reason: reason.to_string(), ..of_refund(Type::RefundFailed, order, refund) }
        }
        Event::SeatsExchanged { order, old_seats, new_seats, .. } => Change {
            seats: seat_numbers(new_seats),
            old_seats: seat_numbers(old_seats),
            ..of_order(Type::Exchanged, order)
        },
        Event::ChannelCorrected(correction) => Change {
            channel: correction.channel,
            reason: correction.note.clone(),
            ..of_order(Type::ChannelCorrected, &correction.order_id())
        },
        Event::WaitlistJoined { seat, buyer } => {
            Change { buyer_id: buyer.0.to_string(), seats: vec![seat.0], ..of_type(Type::Waiting) }
        }
        Event::WaitlistLeft { seat, buyer } => {
            Change { buyer_id: buyer.0.to_string(), seats: vec![seat.0], ..of_type(Type::Left) }
        }
        Event::GroupJoined { buyer, wish } => {
            Change { buyer_id: buyer.0.to_string(), ..of_group(Type::Waiting, wish) }
        }
        Event::GroupLeft { buyer, wish } => {
            Change { buyer_id: buyer.0.to_string(), ..of_group(Type::Left, wish) }
        }
        Event::GroupOffered { buyer, offer } => Change {
            buyer_id: buyer.0.to_string(),
            seats: offer.seats.clone(),
            count: offer.seats.len() as u32,
            expire_time: wire_time(offer.deadline().plus(holds_waited)),
            ..of_hold(Type::Offered, &offer.hold_id())
        },
        Event::TransferOffered(transfer) => Change {
            expire_time: wire_time(Timestamp(transfer.deadline_ms)),
            ..of_transfer(Type::TransferOffered, transfer)
        },
        Event::TransferCancelled(transfer) => of_transfer(Type::TransferCancelled, transfer),
        Event::TransferAccepted { buyer, transfer } => {
            Change { buyer_id: buyer.0.to_string(), ..of_transfer(Type::Transferred, transfer) }
        }
        Event::TransferReturned { buyer, transfer } => Change {
            buyer_id: buyer.0.to_string(),
            reason: if transfer.is_void { VOID } else { "" }.to_owned(),
            ..of_transfer(Type::TransferReturned, transfer)
        },
        Event::Listed(listing) => of_listing(Type::Listed, listing),
        Event::ListingEnded(listing) => of_listing(Type::ListingEnded, listing),
        Event::Resold(listing) => of_listing(Type::Resold, listing),
        Event::Blocked { seats } => Change { seats: seat_numbers(seats), ..of_type(Type::Blocked) },
        Event::Unblocked { seats } => Change { seats: seat_numbers(seats), ..of_type(Type::Unblocked) },
        Event::PerformanceCancelled => of_type(Type::Cancelled),
        Event::SalePaused { reason, holds_wait } => {
            Change { reason: reason.to_string(), holds_wait: *holds_wait, ..of_type(Type::Paused) }
        }
        Event::SaleResumed => {
            let hold_shift = (holds_waited.0 > 0).then(|| time::duration(holds_waited.0.cast_signed()));
            Change { hold_shift, ..of_type(Type::Resumed) }
        }
        Event::AllotmentReleased { id } => {
            Change { allotment: id.to_string(), ..of_type(Type::AllotmentReleased) }
        }
        Event::TicketReissued { order, seat, .. } => {
            Change { seats: vec![seat.0], ..of_order(Type::TicketReissued, order) }
        }
        Event::Scanned { scan } => describe_scan(performance, type_of_scan(scan), scan),
        Event::ScanAmended { scan } => {
            scan.conflict.map(|_| describe_scan(performance, Type::ScanConflict, scan))?
        }
        Event::ScanUndone { scan } => describe_scan(performance, Type::CheckInUndone, scan),
        Event::ScannerCreated { .. } | Event::ScannerRevoked { .. } | Event::Admitted { .. } => return None,
        Event::TermsChanged { .. } => of_type(Type::Updated),
        Event::Postponed(former) => {
            let postponement = former.postponement.as_ref()?;
            Change {
                former_start_time: wire_time(Timestamp(former.start_ms)),
                start_time: wire_time(Timestamp(postponement.new_start_ms)),
                expire_time: wire_time(Timestamp(postponement.full_refunds_until_ms)),
                reason: postponement.reason.clone(),
                ..of_type(Type::Postponed)
            }
        }
        Event::PerformanceDeleted => of_type(Type::Deleted),
        // An order that waits for this has been told as PAYING.
        Event::SettlementAwaited { .. }
        | Event::RequestsForgotten
        | Event::RequestRecorded
        | Event::IntentCreated(_)
        | Event::ListingRecalled(_)
        | Event::BallotLocked(_)
        | Event::BallotEnded(_)
        | Event::OrdersForgotten { .. } => {
            return None;
        }
    };
    Some(change)
}

fn wire_charge(charge: &SeatCharge) -> Charge {
    Charge {
        ticket_type: charge.ticket_type.to_string(),
        price_minor: charge.price_minor,
        fee_minor: charge.fee_minor,
        discount_minor: charge.discount_minor,
    }
}

fn wire_time(at: Timestamp) -> Option<prost_types::Timestamp> {
    Some(time::timestamp(at.0))
}

/// Seats as messages of the API name them.
pub fn seat_numbers(seats: &[SeatIndex]) -> Vec<u32> {
    seats.iter().map(|seat| seat.0).collect()
}

#[cfg(test)]
mod tests {
    use earlybird_persistence::UnixMillis;

    use super::*;

    fn id_of_entry(form: Form, at: u64) -> String {
        let entry = Entry {
            form,
            sequence: earlybird_engine::Sequence(7),
            at: Timestamp(at),
            request: None,
            by: "".into(),
            store_away_since: None,
            extension: None,
            events: [Event::SaleResumed].into_iter().collect(),
        };
        write_change("performances/a", &entry, 0, &entry.events[0]).expect("it is told").id
    }

    fn id_of_person(at: u64) -> String {
        let (at, kind, member) = (UnixMillis(at), "MEMBER_DELETED".into(), "ann".into());
        let person = PersonChange { at, kind, member, coupon: None, expires_at: None, by: "".into() };
        write_person_change(Sequence(7), &person).expect("it is told").id
    }

    #[test]
    fn each_way_that_a_hold_ends_has_its_type() {
        let events = [Event::Released { hold: HoldId(1) }, Event::Expired { hold: HoldId(2) }];
        let types =
            events.map(|event| describe_event("performances/a", &event, Millis(0)).map(|told| told.r#type()));
        assert_eq!(types, [Some(Type::Released), Some(Type::Lapsed)]);
    }

    /// The same numbers were given out before, and the database has forgotten it.
    #[test]
    fn a_restored_backup_gives_no_id_out_again() {
        let of_entries = [1_000, 2_000].map(|at| id_of_entry(Form::V5, at));
        assert_eq!(of_entries, ["performances/a/changes/7-0-1000", "performances/a/changes/7-0-2000"]);
        let of_people = [1_000, 2_000].map(id_of_person);
        assert_eq!(of_people, ["people/changes/7-0-1000", "people/changes/7-0-2000"]);
        let of_old_form = id_of_entry(Form::V4, 1_000);
        assert_eq!(of_old_form, "performances/a/changes/7-0", "as the release before tells it");
        for id in of_entries.iter().chain([&of_old_form]) {
            assert_eq!(parse_change_id(id), Some(("a".into(), (7, 0))), "{id}");
        }
        assert_eq!(parse_change_id(&of_people[0]), Some((PEOPLE.into(), (7, 0))));
        assert_eq!(parse_change_id("performances/a/changes/7-0-soon"), None);
    }
}
