//! The facts of one message, in no language. Templates get them under these names. Times are milliseconds since 1970.

use std::sync::Arc;

use earlybird_proto::v1::mail_message::Kind;
use serde::{Deserialize, Serialize};

/// Stands for a value that a preview must not show.
pub(super) const MASK: &str = "******";

/// It has no `Debug`, which keeps addresses and codes out of logs.
#[derive(Clone, Default, Serialize)]
pub struct Letter {
    /// The first part of the `Message-ID`.
    pub id: String,
    #[serde(skip)]
    pub kind: Kind,
    pub organiser: String,
    pub seller: LetterSeller,
    pub written_at: u64,
    pub name: String,
    pub email: String,
    pub language: String,
    pub performance: Option<LetterPerformance>,
    pub order: Option<LetterOrder>,
    /// Empty before `reveal_time`.
    pub tickets: Vec<LetterTicket>,
    pub reveal_time: Option<u64>,
    /// The seats of an offer, a refund, a listing or a transfer.
    pub seats: Vec<LetterSeat>,
    /// The price of an offer, or the payout of a listing.
    pub amount_minor: i64,
    /// The end of an offer, of the time for a deposit, or of the full refunds after a postponement.
    pub deadline: Option<u64>,
    pub account: Option<LetterAccount>,
    pub refund: Option<LetterRefund>,
    /// The start that the reader has booked for.
    pub old_start: Option<u64>,
    /// Set in a message about a new start if the reader has seats on sale.
    pub listing: Option<LetterListing>,
    /// In a message about a new start: when the reader's first reservation lapses.
    pub reserved_until: Option<u64>,
    /// In a message about a cancellation: whether the reader has paid nothing.
    pub is_free: bool,
    /// The subject of an announcement.
    pub subject: String,
    /// The text of an announcement, the reason for a cancellation or a postponement, the name of a transfer's sender, the
    /// booking reference of an order whose address has changed, or the name of a coupon's campaign.
    pub text: String,
    pub sign_in_code: String,
    pub transfer_token: String,
    /// The role of an invited staff account.
    pub role: String,
    /// The address of the console in an invitation; may be empty.
    pub console_url: String,
    pub ballot: BallotNews,
    pub gift: Option<LetterGift>,
    /// Set for the recipient of a gift or a transfer. The amounts of the order are then 0.
    pub hides_prices: bool,
    #[serde(skip)]
    pub link: Option<LetterLink>,
    /// The order's hold, if the account that paid has another address.
    #[serde(skip)]
    pub account_copy: Option<u64>,
    /// A shop's own link and description for the calendar entry; each may be empty.
    #[serde(skip)]
    pub calendar_texts: [String; 2],
    /// The numbers of the orders whose calendar entries this message cancels.
    #[serde(skip)]
    pub ended_orders: Vec<u64>,
}

/// Every field may be empty.
#[derive(Clone, Default, Serialize)]
pub struct LetterSeller {
    pub name: String,
    pub address: String,
    pub contact: String,
    pub tax_number: String,
    pub colour: String,
    pub time_zone: String,
    /// False for an organiser. An operator's templates can tell the two apart by it.
    pub is_house: bool,
    /// A small JPEG.
    #[serde(skip)]
    pub logo: Option<Arc<Vec<u8>>>,
}

/// The parts of the link to an order or an offer.
#[derive(Clone, Default)]
pub struct LetterLink {
    /// The name of the order, or the number of the offer's hold.
    pub target: String,
    pub key: String,
    pub secret: String,
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct BallotNews {
    pub id: String,
    pub title: String,
    pub has_more_rounds: bool,
    pub is_cancelled: bool,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterPerformance {
    pub id: String,
    pub title: String,
    pub venue: String,
    /// That of the venue, in one line; may be empty.
    pub address: String,
    /// That of the venue, or else of the seller; may be empty.
    pub time_zone: String,
    pub start: Option<u64>,
    /// Grows with each update, so that a calendar replaces its entry.
    pub revision: u64,
    pub currency: String,
    pub created_at: u64,
    /// The end, the description and the poster are those of its show.
    pub end: Option<u64>,
    pub description: String,
    #[serde(skip)]
    pub poster: Option<Arc<Vec<u8>>>,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterOrder {
    /// `performances/{performance}/orders/{order}`. Empty for the recipient of a transfer.
    pub name: String,
    #[serde(skip)]
    pub number: u64,
    pub booking_reference: String,
    pub lines: Vec<LetterLine>,
    pub booking_fees_minor: i64,
    pub discount_minor: i64,
    pub total_minor: i64,
    /// Each rate in percent, with the tax that the total includes.
    pub taxes: Vec<(String, i64)>,
    /// The name of each of `taxes`.
    pub tax_names: Vec<String>,
    pub paid_at: Option<u64>,
    pub refunded_minor: i64,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterLine {
    pub seat: LetterSeat,
    pub ticket_type: String,
    pub price_minor: i64,
    pub category: String,
    /// The price on the ticket: with its booking fee, and after its discount.
    pub paid_minor: i64,
    pub is_refunded: bool,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterTicket {
    pub line: LetterLine,
    pub code: String,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterSeat {
    pub zone: String,
    pub row: String,
    pub number: String,
    pub is_standing: bool,
    /// Such as "Restricted view"; may be empty.
    pub note: String,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterAccount {
    pub bank_code: String,
    pub number: String,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterRefund {
    pub amount_minor: i64,
    pub fee_minor: i64,
    /// A name of `Refund.Reason`.
    pub reason: &'static str,
    /// The box office has handed the money back.
    pub is_cash: bool,
    /// The order was paid at the box office, which pays it back too.
    pub is_at_counter: bool,
}

#[derive(Clone, Default, Serialize)]
pub struct LetterListing {
    /// False if the reader also has tickets or a reservation.
    pub is_all: bool,
    /// Until when seats that the reader withdraws are refunded in full.
    pub full_refunds_until: Option<u64>,
}

/// The names of a gift's payer and recipient. Each may be empty.
#[derive(Clone, Default, Serialize)]
pub struct LetterGift {
    pub from: String,
    pub to: String,
}

impl Letter {
    /// Removes the amounts from a letter with `hides_prices`, so that no template can show them.
    pub(super) fn remove_hidden_prices(&mut self) {
        let Some(order) = self.order.as_mut().filter(|_| self.hides_prices) else { return };
        for line in order.lines.iter_mut().chain(self.tickets.iter_mut().map(|ticket| &mut ticket.line)) {
            (line.price_minor, line.paid_minor) = (0, 0);
        }
        let LetterOrder { name, number, booking_reference, lines, .. } = std::mem::take(order);
        *order = LetterOrder { name, number, booking_reference, lines, ..LetterOrder::default() };
    }

    /// Invented facts, for test messages and for the check of templates. The ticket's code opens no door.
    #[must_use]
    pub fn sample(kind: Kind, now_ms: u64) -> Self {
        let seat = LetterSeat {
            zone: "Stalls".into(),
            row: "A".into(),
            number: "1".into(),
            ..LetterSeat::default()
        };
        let line = LetterLine {
            seat: seat.clone(),
            price_minor: 50_000,
            paid_minor: 50_000,
            ..LetterLine::default()
        };
        let performance = LetterPerformance {
            id: "sample".into(),
            title: "Sample: Café Müller 카르멘".into(),
            venue: "Sample hall".into(),
            start: Some(now_ms),
            currency: "KRW".into(),
            ..LetterPerformance::default()
        };
        let order = LetterOrder {
            booking_reference: "TEST-1".into(),
            lines: vec![line.clone()],
            total_minor: 50_000,
            ..LetterOrder::default()
        };
        Self {
            kind,
            written_at: now_ms,
            performance: (!matches!(
                kind,
                Kind::SignIn
                    | Kind::Invitation
                    | Kind::BallotLost
                    | Kind::AddressChanged
                    | Kind::Birthday
                    | Kind::ErasureRequested
            ))
            .then_some(performance),
            order: Some(order),
            link: Some(LetterLink::default()),
            tickets: vec![LetterTicket { line, code: "SAMPLE".repeat(22) }],
            seats: vec![seat],
            deadline: Some(now_ms),
            account: Some(LetterAccount { bank_code: "88".into(), number: "0000".into() }),
            refund: Some(LetterRefund { reason: "BUYER", ..LetterRefund::default() }),
            old_start: Some(now_ms),
            subject: "Sample".into(),
            text: "Sample".into(),
            sign_in_code: "000000".into(),
            ballot: BallotNews { id: "sample".into(), title: "Sample".into(), ..BallotNews::default() },
            ..Self::default()
        }
    }
}
