//! Changes to an entry that no correct journal has.

use earlybird_engine::Event::*;
use earlybird_engine::RefundReason::{
    Admin, Buyer, LateCapture, PerformanceCancelled as Cancellation, Resale,
};
use earlybird_engine::{BuyerId, Conflict, Draw, Entry, Event, LineTax, Verdict};

/// Later than any deadline that the terms allow, in milliseconds from now.
const FAR_MS: u64 = 400 * crate::world::DAY_MS;
/// Added to a number, it gives one that nothing has.
const UNKNOWN: u64 = 1 << 40;

/// Changes the event at an index of an entry. Returns false if it does not apply there.
pub(super) type Forgery = Box<dyn Fn(&mut Entry, usize) -> bool + Send>;
type Change = fn(&mut Entry, usize) -> bool;

/// Each with the kinds of events that it applies to.
const CHANGES: [(&str, Change, &str); 5] = [
    (
        "twice",
        |entry, part| insert(entry, part, entry.events[part].clone()),
        "admitted allotment_released ballot_ended ballot_locked blocked deposit_cancelled expired extended group_joined \
         group_left group_offered held intent_created late_sold listed listing_ended offered payment_begun \
         payment_confirmed payment_declined performance_cancelled refund_begun refund_failed refunded released resold \
         rest_ended rested sale_paused sale_resumed scan_amended scan_undone scanned seats_exchanged ticket_reissued \
         transfer_accepted transfer_cancelled transfer_offered transfer_returned unblocked waitlist_joined waitlist_left",
    ),
    (
        "dropped",
        |entry, part| {
            // The audit misses a draw whose waiters all wait for other seats of the category.
            let is_drawn = matches!(entry.events[part], Offered { draw: Some(_), .. });
            entry.events.truncate(part);
            part > 0 && !is_drawn
        },
        "group_offered offered resold rested",
    ),
    (
        "after a cancellation",
        |entry, part| insert(entry, part, PerformanceCancelled),
        "admitted allotment_released group_joined held late_sold listed payment_begun released sale_paused \
         seats_exchanged terms_changed ticket_reissued transfer_accepted transfer_offered waitlist_joined",
    ),
    (
        "in a pause",
        |entry, part| insert(entry, part, SalePaused { reason: "".into(), holds_wait: false }),
        "admitted group_joined waitlist_joined",
    ),
    (
        "too late",
        |entry, _| {
            entry.at.0 += FAR_MS;
            true
        },
        "admitted listed offered payment_begun released transfer_accepted",
    ),
];

/// Each edit is named by its own text.
macro_rules! edits {
    ($type:ty: $($pattern:pat $(if $guard:expr)? => $change:expr,)*) => {
        [$((stringify!($pattern => $change), (|value| match value {
            $pattern $(if $guard)? => { $change; true }
            #[allow(unreachable_patterns)]
            _ => false,
        }) as fn(&mut $type) -> bool),)*]
    };
}
pub(super) use edits;

/// All forgeries, with their names.
pub(super) fn list_forgeries() -> Vec<(String, Forgery)> {
    let mut forgeries: Vec<(String, Forgery)> = Vec::new();
    for (name, change, kinds) in CHANGES {
        for kind in kinds.split_whitespace() {
            let forge = move |entry: &mut Entry, part: usize| {
                entry.events[part].kind() == kind && change(entry, part)
            };
            forgeries.push((format!("{kind} {name}"), Box::new(forge)));
        }
    }
    for (name, edit) in
        list_edits_of_seats().into_iter().chain(list_edits_of_money()).chain(list_edits_of_tickets())
    {
        forgeries.push((name.into(), Box::new(move |entry, part| edit(&mut entry.events[part]))));
    }
    let of_taxes = edits!(LineTax:
        tax => tax.tax_minor += 1,
        tax => tax.tax_minor -= 1,
        tax => tax.gross_minor += 1,
        tax => tax.is_booking_fee ^= true,
    );
    for (name, edit) in of_taxes {
        let forge = move |entry: &mut Entry, _| {
            let facts = entry.extension.as_mut().and_then(|extension| extension.payment.as_mut());
            facts.and_then(|facts| facts.taxes.last_mut()).is_some_and(edit)
        };
        forgeries.push((name.into(), Box::new(forge)));
    }
    forgeries
}

type Edits = Vec<(&'static str, fn(&mut Event) -> bool)>;

fn list_edits_of_seats() -> Edits {
    Vec::from(edits!(Event:
        Held { hold, .. } | Offered { hold, .. } | Rested { hold, .. } => hold.0 = 0,
        Held { deadline, .. } => deadline.0 += FAR_MS,
        Held { seats, .. } => seats.push(seats[0]),
        Extended { deadline, .. } => deadline.0 += FAR_MS,
        Extended { hold, .. } | Released { hold } | Expired { hold } => hold.0 += UNKNOWN,
        event @ &mut Expired { hold } => *event = RestEnded { hold },
        event @ &mut RestEnded { hold } => *event = Expired { hold },
        Rested { deadline, .. } => deadline.0 += FAR_MS,
        Rested { seats, .. } => seats.pop(),
        Rested { seats, .. } => seats[0].0 += 1,
        Offered { deadline, .. } => deadline.0 += FAR_MS,
        Offered { buyer, .. } => *buyer = stranger(),
        Offered { draw: draw @ Some(_), .. } => *draw = None,
        Offered { draw: draw @ None, seat, .. } => *draw = Some(Draw { waited_for: *seat, waiters: 1 }),
        Offered { draw: Some(draw), .. } => draw.waiters += 1,
        Offered { draw: Some(draw), .. } => draw.waiters -= 1,
        WaitlistLeft { buyer, .. } | GroupLeft { buyer, .. } | GroupOffered { buyer, .. } => *buyer = stranger(),
        GroupJoined { wish, .. } => wish.count = 0,
        GroupJoined { wish, .. } | GroupLeft { wish, .. } => wish.count += 1_000,
        GroupOffered { offer, .. } if offer.seats.len() > 1 => offer.seats.pop(),
        GroupOffered { offer, .. } => offer.deadline_ms += FAR_MS,
        Admitted { room, .. } => *room = "unknown".into(),
        AllotmentReleased { id } => *id = "unknown".into(),
        BallotEnded(lock) => lock.last.ballot.push('x'),
        Postponed(former) => former.changed_at_ms += 1,
    ))
}

fn list_edits_of_money() -> Edits {
    Vec::from(edits!(Event:
        PaymentBegun { order, .. } => order.0 = 0,
        PaymentBegun { amount_minor, .. } => *amount_minor += 1,
        PaymentBegun { amount_minor, .. } => *amount_minor -= 1,
        PaymentBegun { charges, .. } => charges[0].price_minor += 1,
        PaymentBegun { charges, .. } => charges[0].price_minor -= 1,
        PaymentBegun { charges, .. } => charges[0].discount_minor += 1,
        PaymentBegun { charges, .. } => charges[0].fee_minor += 1,
        PaymentBegun { charges, amount_minor, .. } => (charges[0].fee_minor += 1, *amount_minor += 1),
        PaymentBegun { coupon: Some(coupon), .. } => coupon.discount_minor += 1,
        PaymentDeclined { freed, .. } => *freed ^= true,
        IntentCreated(intent) => intent.order += UNKNOWN,
        DepositAwaited { deadline, .. } => deadline.0 += FAR_MS,
        SettlementAwaited { deadline, .. } => deadline.0 = 0,
        RefundBegun { refund, .. } => refund.0 = 0,
        RefundBegun { amount_minor, .. } => *amount_minor += 1,
        RefundBegun { amount_minor, .. } => *amount_minor -= 1,
        RefundBegun { fee_minor, .. } => *fee_minor += 1,
        RefundBegun { fee_minor, .. } => *fee_minor -= 1,
        RefundBegun { reason: Buyer | Resale | Cancellation, amount_minor, fee_minor, .. } => (*amount_minor -= 1, *fee_minor += 1),
        RefundBegun { reason: Buyer | Resale | Cancellation, amount_minor, fee_minor, .. } => (*amount_minor += 1, *fee_minor -= 1),
        RefundBegun { reason: Admin, amount_minor, fee_minor, .. } => (*amount_minor += *fee_minor + 1, *fee_minor = -1),
        RefundBegun { reason: Admin, amount_minor, fee_minor, .. } => (*fee_minor += *amount_minor + 1, *amount_minor = -1),
        RefundBegun { reason: reason @ Buyer, .. } => *reason = Cancellation,
        RefundBegun { reason: reason @ Buyer, .. } => *reason = Resale,
        RefundBegun { reason: reason @ Buyer, .. } => *reason = LateCapture,
        Refunded { order, .. } | RefundFailed { order, .. } => order.0 += 1,
        Refunded { refund, .. } | RefundFailed { refund, .. } => refund.0 += UNKNOWN,
        RefundAccountGiven { order, .. } => order.0 += 1,
        RefundAccountGiven { refund, .. } => refund.0 += UNKNOWN,
        Listed(listing) | Resold(listing) => listing.payouts_minor[0] += 1,
        Listed(listing) | Resold(listing) => listing.payouts_minor[0] -= 1,
        ListingEnded(listing) | ListingRecalled(listing) => listing.order += UNKNOWN,
    ))
}

fn list_edits_of_tickets() -> Edits {
    Vec::from(edits!(Event:
        SeatsExchanged { order, .. } => order.0 += 1,
        SeatsExchanged { old_seats, new_seats, .. } => new_seats.clone_from(old_seats),
        ChannelCorrected(correction) => correction.channel = 0,
        ChannelCorrected(correction) => correction.order += UNKNOWN,
        TicketReissued { order, .. } => order.0 += 1,
        TicketReissued { issued_at, .. } => issued_at.0 -= 1,
        TransferOffered(transfer) => transfer.deadline_ms += FAR_MS,
        TransferOffered(transfer) => transfer.order += 1,
        TransferCancelled(transfer) | TransferAccepted { transfer, .. } => transfer.secret.push('x'),
        TransferReturned { buyer, .. } => *buyer = stranger(),
        TransferReturned { transfer, .. } => transfer.is_void ^= true,
        Scanned { scan } => scan.has_passed ^= true,
        Scanned { scan } => scan.is_undone ^= true,
        Scanned { scan } if scan.verdict != Verdict::Valid => scan.verdict = Verdict::Valid,
        Scanned { scan } if scan.offline_verdict.is_none() => scan.scanner = u32::MAX,
        Scanned { scan } | ScanAmended { scan } => scan.conflict = scan.conflict.xor(Some(Conflict::DoubleEntry)),
        ScanAmended { scan } | ScanUndone { scan } => scan.has_passed ^= true,
        ScanUndone { scan } => scan.is_undone = false,
        ScannerRevoked { number } => *number = u32::MAX,
    ))
}

fn insert(entry: &mut Entry, part: usize, event: Event) -> bool {
    entry.events.insert(part, event);
    true
}

fn stranger() -> BuyerId {
    BuyerId("stranger".into())
}
