//! Turns the engine's answers and state into messages of the API.

use earlybird_core::catalog::PerformanceInfo;
use earlybird_core::changes::seat_numbers;
use earlybird_core::sale::shard::{FreeSeats, PublishedPhase, SeatMapSnapshot, Shard};
use earlybird_engine::{
    Answer, Audience, BuyerId, HoldId, HoldView, Layout, SalePause, SalePhase, Scanner, SeatIndex, Settings,
    TermsInForce, TicketRules, TicketType, Timestamp,
};
use earlybird_proto::v1;
use earlybird_proto::v1::sale_phase::Kind;

use super::wire::names;
use super::wire::time::{remaining, wire_time};

/// The message of `INTERNAL` for an answer that does not fit its command, which is a bug in the server.
pub(crate) const FOREIGN_ANSWER: &str = "internal error: the reply belongs to another command";

/// The message of a hold that was made, extended or released. None for any other answer.
pub(crate) fn write_hold(shard: &Shard, buyer: Option<BuyerId>, answer: Answer) -> Option<v1::Hold> {
    let (info, now, terms) = (&**shard.performance(), shard.now(), shard.terms());
    let buyer_id = wire_buyer(buyer);
    Some(match answer {
        Answer::Held { hold, seats, deadline, together } => {
            let hold =
                HoldParts { hold, seats: &seats, deadline, offer: false, state: v1::hold::State::Active };
            v1::Hold { together, ..hold.to_wire(info, &terms, now, buyer_id) }
        }
        Answer::ExtendedUntil { hold, seats, expires_at: deadline, is_offer: offer } => {
            let hold = HoldParts { hold, seats: &seats, deadline, offer, state: v1::hold::State::Active };
            hold.to_wire(info, &terms, now, buyer_id)
        }
        Answer::Extended { hold, seats, deadline } => {
            let (offer, deadline) = shard.read_state(|state| {
                let offer = state.hold(hold).is_some_and(|hold| hold.is_offer);
                (offer, state.lapses_at(now, deadline))
            });
            let hold = HoldParts { hold, seats: &seats, deadline, offer, state: v1::hold::State::Active };
            hold.to_wire(info, &terms, now, buyer_id)
        }
        Answer::Released { hold } => {
            let state = v1::hold::State::Released;
            let hold = HoldParts { hold, seats: &[], deadline: now, offer: false, state };
            v1::Hold { expire_time: None, ..hold.to_wire(info, &terms, now, buyer_id) }
        }
        _ => return None,
    })
}

/// The message of a place that was taken in a waitlist. None for any other answer.
pub(crate) fn write_waitlist_entry(
    shard: &Shard,
    buyer: Option<BuyerId>,
    answer: &Answer,
) -> Option<v1::WaitlistEntry> {
    let info = shard.performance();
    let entry = v1::WaitlistEntry {
        performance: info.name.to_string(),
        buyer_id: wire_buyer(buyer),
        ..Default::default()
    };
    match *answer {
        Answer::WaitlistJoined { seat, position } => {
            Some(v1::WaitlistEntry { seat: seat.0, position, ..entry })
        }
        Answer::GroupJoined { category, count, position } => {
            let category = info.layout.categories.get(usize::from(category.0))?.to_string();
            Some(v1::WaitlistEntry { category, count, position, ..entry })
        }
        _ => None,
    }
}

pub(crate) fn wire_transfer(performance: &str, transfer: &earlybird_engine::Transfer) -> v1::TicketTransfer {
    let is_offer = !transfer.secret.is_empty();
    v1::TicketTransfer {
        order: names::of_order(performance, transfer.order_id()),
        seats: transfer.seats.clone(),
        token: if is_offer {
            earlybird_proto::names::of_transfer(transfer.order, &transfer.secret)
        } else {
            String::new()
        },
        expire_time: is_offer.then(|| wire_time(Timestamp(transfer.deadline_ms))),
        undeliverable_email: String::new(),
    }
}

fn wire_buyer(buyer: Option<BuyerId>) -> String {
    buyer.map_or_else(String::new, |buyer| buyer.0.into_string())
}

/// The parts of a hold's message that differ between a new, an extended and a released hold.
struct HoldParts<'h> {
    hold: HoldId,
    seats: &'h [SeatIndex],
    deadline: Timestamp,
    offer: bool,
    state: v1::hold::State,
}

impl HoldParts<'_> {
    fn to_wire(
        &self,
        info: &PerformanceInfo,
        terms: &TermsInForce,
        now: Timestamp,
        buyer_id: String,
    ) -> v1::Hold {
        v1::Hold {
            name: names::of_hold(&info.name, self.hold),
            buyer_id,
            seats: seat_numbers(self.seats),
            state: self.state.into(),
            expire_time: Some(wire_time(self.deadline)),
            server_time: Some(wire_time(now)),
            remaining: Some(remaining(now, self.deadline)),
            amount_minor: amount_minor(&info.layout, terms.settings_of(self.hold), self.seats),
            offer: self.offer,
            together: None,
            entry_numbers: entry_numbers(&info.layout, self.seats),
        }
    }
}

/// The message of a hold that has neither expired nor been released.
#[must_use]
pub(crate) fn wire_hold(shard: &Shard, now: Timestamp, hold: &HoldView<'_>) -> v1::Hold {
    let state = if hold.order.is_some() { v1::hold::State::Paying } else { v1::hold::State::Active };
    let HoldView { hold: id, buyer, seats, deadline, is_offer: offer, .. } = *hold;
    let parts = HoldParts { hold: id, seats, deadline, offer, state };
    parts.to_wire(shard.performance(), &shard.terms(), now, buyer.0.to_string())
}

/// Empty if none of the seats is a standing place.
fn entry_numbers(layout: &Layout, seats: &[SeatIndex]) -> Vec<u32> {
    if seats.iter().all(|seat| seat.as_usize() < layout.seated_capacity()) {
        return Vec::new();
    }
    seats.iter().map(|&seat| layout.entry_number(seat).unwrap_or(0)).collect()
}

/// What all seats cost together as ordinary tickets. A held seat exists, and no sum of prices overflows: see `AMOUNT_MINOR_MAX`.
fn amount_minor(layout: &Layout, settings: &Settings, seats: &[SeatIndex]) -> i64 {
    let price = |seat: &SeatIndex| {
        let place = layout.seats.get(seat.as_usize())?;
        settings.seat_price(*seat, place.category, "")?.checked_add(settings.booking_fee_minor)
    };
    seats.iter().filter_map(price).fold(0, i64::saturating_add)
}

/// The message of a seat map. The states are shared with the snapshot, not copied.
pub(crate) fn wire_seat_map(performance: &str, layout: &Layout, snapshot: &SeatMapSnapshot) -> v1::SeatMap {
    let counts = &snapshot.counts;
    v1::SeatMap {
        performance: performance.to_owned(),
        version: snapshot.version,
        states: snapshot.states.clone(),
        generation: snapshot.generation,
        counts: Some(v1::SeatCounts {
            free: counts.free,
            held: counts.held,
            paying: counts.paying,
            sold: counts.sold,
            blocked: counts.blocked,
        }),
        pause: snapshot.pause.as_ref().map(wire_pause),
        performance_etag: snapshot.terms_revision.to_string(),
        free_seats: snapshot.free_seats.iter().map(|counts| wire_free_seats(layout, counts)).collect(),
        phases: wire_published_phases(&snapshot.phases),
        cancelled: snapshot.is_cancelled,
    }
}

fn wire_free_seats(layout: &Layout, counts: &FreeSeats) -> v1::FreeSeats {
    let name = |names: &[Box<str>], index: u16| {
        names.get(usize::from(index)).map(ToString::to_string).unwrap_or_default()
    };
    v1::FreeSeats {
        zone: name(&layout.zones, counts.zone.0),
        category: name(&layout.categories, counts.category.0),
        capacity: counts.capacity,
        free: counts.free,
    }
}

/// The ticket types of a price list. `categories` are the names that its prices belong to.
pub(crate) fn wire_ticket_types(settings: &Settings, categories: &[impl AsRef<str>]) -> Vec<v1::TicketType> {
    let wire = |ticket_type: &TicketType| {
        let prices = categories.iter().zip(&ticket_type.price_minor_by_category);
        let prices = prices.filter_map(|(category, amount_minor)| {
            Some(v1::Price { category: category.as_ref().to_owned(), amount_minor: (*amount_minor)? })
        });
        let TicketRules { box_office_only, grades, waives_booking_fee } =
            settings.ticket_rules(&ticket_type.name).cloned().unwrap_or_default();
        v1::TicketType {
            name: ticket_type.name.to_string(),
            prices: prices.collect(),
            box_office_only: Some(box_office_only),
            grades,
            waives_booking_fee,
            tax_rate: settings
                .tax()
                .and_then(|tax| tax.rate_by_ticket_type.get(&*ticket_type.name))
                .cloned()
                .unwrap_or_default(),
        }
    };
    settings.ticket_types.iter().map(wire).collect()
}

/// The message of a scanner, without its token. `contact` is its last call.
pub(crate) fn wire_scanner(layout: &Layout, scanner: &Scanner, contact: Option<Timestamp>) -> v1::Scanner {
    v1::Scanner {
        number: scanner.number,
        display_name: scanner.display_name.to_string(),
        zones: scanner.zones.iter().map(|zone| layout.zones[usize::from(zone.0)].to_string()).collect(),
        online_only: scanner.is_online_only,
        expire_time: Some(wire_time(scanner.expires_at)),
        revoked: scanner.is_revoked,
        scans: scanner.scans,
        contact_time: contact.map(wire_time),
        ..Default::default()
    }
}

pub(crate) fn wire_pause(pause: &SalePause) -> v1::SalePause {
    v1::SalePause {
        reason: pause.reason.to_string(),
        pause_time: Some(wire_time(pause.since)),
        holds_wait: pause.holds_wait,
    }
}

pub(crate) fn wire_published_phases(phases: &[PublishedPhase]) -> Vec<v1::SalePhase> {
    phases.iter().map(|(phase, room)| wire_phase(phase, room.as_deref())).collect()
}

pub(crate) fn wire_phase(phase: &SalePhase, room: Option<&str>) -> v1::SalePhase {
    let (kind, grades) = match &phase.audience {
        Audience::General => (Kind::General, Vec::new()),
        Audience::Presale(grades) => {
            (Kind::Presale, grades.iter().map(|grade| grade.0.to_string()).collect())
        }
    };
    v1::SalePhase {
        kind: kind.into(),
        grades,
        open_time: Some(wire_time(phase.opens_at)),
        close_time: Some(wire_time(phase.closes_at)),
        waitlist_open: phase.waitlist_open,
        waiting_room: room.map(names::of_waiting_room).unwrap_or_default(),
    }
}
