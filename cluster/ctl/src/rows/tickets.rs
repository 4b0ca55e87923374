//! Tickets, the door list, and signing keys.

use data_encoding::BASE64;
use earlybird_proto::v1::{IssuedTicket, TicketKey};
use earlybird_tables::{escape_controls, quote_csv_text};
use serde::Serialize;

use super::times::write_utc;
use crate::names::{in_words, short_order};
use crate::output::{Row, Shown, table};

#[derive(Debug, Serialize)]
pub(crate) struct TicketRow {
    order: String,
    buyer_id: String,
    seat: u32,
    seat_label: String,
    /// 0 for a seat.
    entry_number: u32,
    ticket_type: String,
    issue_time: String,
    presence: &'static str,
    reference: String,
    /// Empty unless it was asked for.
    code: String,
    buyer_name: String,
    booking_reference: String,
}

impl From<IssuedTicket> for TicketRow {
    fn from(ticket: IssuedTicket) -> Self {
        Self {
            presence: ticket.presence().as_str_name(),
            order: ticket.order,
            buyer_id: ticket.buyer_id,
            seat: ticket.seat,
            seat_label: ticket.seat_label,
            entry_number: ticket.entry_number,
            ticket_type: ticket.ticket_type,
            issue_time: write_utc(ticket.issue_time),
            reference: ticket.reference,
            code: ticket.code,
            buyer_name: ticket.buyer_name,
            booking_reference: ticket.booking_reference,
        }
    }
}

impl Row for TicketRow {
    const HEADER: &'static [&'static str] =
        &["seat", "ticket type", "order", "buyer", "reference", "presence", "name", "booking reference"];

    fn cells(&self) -> Vec<String> {
        vec![
            self.seat_label.clone(),
            self.ticket_type.clone(),
            short_order(&self.order),
            self.buyer_id.clone(),
            self.reference.clone(),
            in_words(self.presence),
            self.buyer_name.clone(),
            self.booking_reference.clone(),
        ]
    }
}

/// Tickets. Their codes are too long for a column, so they follow the table.
#[derive(Debug, Serialize)]
#[serde(transparent)]
pub(crate) struct TicketTable(Vec<TicketRow>);

impl TicketTable {
    pub(crate) fn new(tickets: Vec<IssuedTicket>) -> Self {
        Self(tickets.into_iter().map(TicketRow::from).collect())
    }
}

impl Shown for TicketTable {
    fn text(&self) -> String {
        let with_code = self.0.iter().filter(|ticket| !ticket.code.is_empty());
        let codes =
            with_code.map(|ticket| format!("\n{}: {}", escape_controls(&ticket.seat_label), ticket.code));
        table(&self.0, "no valid tickets") + &codes.collect::<String>()
    }
}

/// CSV for a spreadsheet. Excel needs the byte order mark to read UTF-8.
pub(crate) fn write_door_list(tickets: &[TicketRow]) -> String {
    let mut csv = format!("\u{feff}{}\n", TicketRow::HEADER.join(","));
    for ticket in tickets {
        let cells: Vec<String> =
            ticket.cells().iter().map(|text| quote_csv_text(&escape_controls(text))).collect();
        csv += &(cells.join(",") + "\n");
    }
    csv
}

#[derive(Debug, Serialize)]
pub(crate) struct SavedTickets {
    pub(crate) file: String,
    pub(crate) missing_scripts: Vec<String>,
}

impl Shown for SavedTickets {
    fn text(&self) -> String {
        let missing = self
            .missing_scripts
            .iter()
            .map(|script| format!("\nThe node has no font for {script}; those characters are left out."));
        format!("saved {}{}", self.file, missing.collect::<String>())
    }
}

#[derive(Debug, Serialize)]
pub(crate) struct TicketKeyRow {
    number: u32,
    /// In Base64, as in the API's JSON.
    public_key: String,
    start_time: String,
}

impl From<TicketKey> for TicketKeyRow {
    fn from(key: TicketKey) -> Self {
        Self {
            number: key.number,
            public_key: BASE64.encode(&key.public_key),
            start_time: write_utc(key.start_time),
        }
    }
}

impl Row for TicketKeyRow {
    const HEADER: &'static [&'static str] = &[" key", "signs from", "public key"];

    fn cells(&self) -> Vec<String> {
        vec![self.number.to_string(), self.start_time.clone(), self.public_key.clone()]
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::issued_ticket::Presence;

    use super::*;

    #[test]
    fn door_list_has_no_formula_and_no_code() {
        let ticket = IssuedTicket {
            order: "performances/carmen/orders/7".into(),
            buyer_id: "=1+\"1\"".into(),
            seat_label: "1층, row A, seat 3".into(),
            reference: "a\nb".into(),
            presence: Presence::NotEntered.into(),
            code: "SECRET".into(),
            ..Default::default()
        };
        assert_eq!(
            Vec::from_iter(write_door_list(&[ticket.into()]).lines()),
            [
                "\u{feff}seat,ticket type,order,buyer,reference,presence,name,booking reference",
                r#""1층, row A, seat 3","","carmen/7","'=1+""1""","a\nb","not entered","","""#
            ]
        );
    }
}
