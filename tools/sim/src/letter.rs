//! The facts of a message that the mail server has got. No text or PDF is written.

use earlybird_core::mail::{Letter, LetterOrder, LetterSeat};
use earlybird_proto::v1::mail_message::Kind;
use serde::{Deserialize, Serialize};

/// Seats have their labels, and times are Unix milliseconds.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct SentLetter {
    pub id: String,
    pub to: String,
    kind: String,
    pub performance: String,
    pub title: String,
    pub start: Option<u64>,
    pub tickets: Vec<String>,
    pub promises_tickets: bool,
    pub seats: Vec<String>,
    pub amount_minor: i64,
    pub deadline: Option<u64>,
    /// Empty for the recipient of a transfer.
    pub order: String,
    pub receipt: Option<Receipt>,
    /// The amount and the fee.
    pub refund_minor: Option<(i64, i64)>,
    pub text: String,
    pub secrets: Secrets,
    /// By the node's clock.
    pub written_at: u64,
    /// By the store's clock.
    pub sent_at: u64,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Receipt {
    pub lines: Vec<ReceiptLine>,
    pub booking_fees_minor: i64,
    pub discount_minor: i64,
    pub total_minor: i64,
    pub refunded_minor: i64,
    pub paid_at: Option<u64>,
    /// By the name of the rate.
    pub taxes_minor: Vec<(String, i64)>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct ReceiptLine {
    pub seat: String,
    pub price_minor: i64,
    pub paid_minor: i64,
    pub is_refunded: bool,
}

/// They come from keys that the seed does not decide, so the history does not show them.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Secrets {
    pub sign_in_code: String,
    pub link_key: String,
    pub link_secret: String,
    pub ticket_codes: Vec<String>,
}

impl std::fmt::Debug for Secrets {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str("…")
    }
}

impl SentLetter {
    pub(crate) fn new(letter: &Letter, sent_at: u64) -> Self {
        let (performance, link) =
            (letter.performance.clone().unwrap_or_default(), letter.link.clone().unwrap_or_default());
        Self {
            id: letter.id.clone(),
            to: letter.email.clone(),
            kind: letter.kind.as_str_name().into(),
            performance: performance.id,
            title: performance.title,
            start: performance.start,
            tickets: letter.tickets.iter().map(|ticket| label_seat(&ticket.line.seat)).collect(),
            promises_tickets: letter.reveal_time.is_some(),
            seats: letter.seats.iter().map(label_seat).collect(),
            amount_minor: letter.amount_minor,
            deadline: letter.deadline,
            order: letter.order.as_ref().map(|order| order.name.clone()).unwrap_or_default(),
            receipt: letter.order.as_ref().map(read_receipt),
            refund_minor: letter.refund.as_ref().map(|refund| (refund.amount_minor, refund.fee_minor)),
            text: letter.text.clone(),
            secrets: Secrets {
                sign_in_code: letter.sign_in_code.clone(),
                link_key: link.key,
                link_secret: link.secret,
                ticket_codes: letter.tickets.iter().map(|ticket| ticket.code.clone()).collect(),
            },
            written_at: letter.written_at,
            sent_at,
        }
    }

    pub(crate) fn kind(&self) -> Kind {
        Kind::from_str_name(&self.kind).unwrap_or_default()
    }
}

fn read_receipt(order: &LetterOrder) -> Receipt {
    let lines = order.lines.iter().map(|line| ReceiptLine {
        seat: label_seat(&line.seat),
        price_minor: line.price_minor,
        paid_minor: line.paid_minor,
        is_refunded: line.is_refunded,
    });
    Receipt {
        lines: lines.collect(),
        booking_fees_minor: order.booking_fees_minor,
        discount_minor: order.discount_minor,
        total_minor: order.total_minor,
        refunded_minor: order.refunded_minor,
        paid_at: order.paid_at,
        taxes_minor: order.tax_names.iter().cloned().zip(order.taxes.iter().map(|(_, tax)| *tax)).collect(),
    }
}

fn label_seat(LetterSeat { zone, row, number, is_standing, .. }: &LetterSeat) -> String {
    if *is_standing { format!("{zone}, entry {number}") } else { format!("{zone}, row {row}, seat {number}") }
}
