//! Tickets, the door list, and signing keys.

use data_encoding::BASE64;
use earlybird_proto::v1::{IssuedTicket, TicketKey};
use earlybird_tables::escape_controls;
use serde::Serialize;
use serde_json::{Value, json};

use super::times::write_utc;
use crate::names::{in_words, short_order};
use crate::output::{JsonFields, MessageRow, Row, Shown, table};

pub(crate) type TicketRow = MessageRow<IssuedTicket>;

impl JsonFields for IssuedTicket {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("order", json!(self.order)),
            ("buyer_id", json!(self.buyer_id)),
            ("seat", json!(self.seat)),
            ("seat_label", json!(self.seat_label)),
            ("entry_number", json!(self.entry_number)),
            ("ticket_type", json!(self.ticket_type)),
            ("issue_time", json!(write_utc(self.issue_time))),
            ("presence", json!(self.presence().as_str_name())),
            ("reference", json!(self.reference)),
            ("code", json!(self.code)),
            ("buyer_name", json!(self.buyer_name)),
            ("booking_reference", json!(self.booking_reference)),
        ]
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
            in_words(self.presence().as_str_name()),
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

pub(crate) type TicketKeyRow = MessageRow<TicketKey>;

impl JsonFields for TicketKey {
    fn json_fields(&self) -> Vec<(&'static str, Value)> {
        vec![
            ("number", json!(self.number)),
            ("public_key", json!(BASE64.encode(&self.public_key))),
            ("start_time", json!(write_utc(self.start_time))),
        ]
    }
}

impl Row for TicketKeyRow {
    const HEADER: &'static [&'static str] = &[" key", "signs from", "public key"];

    fn cells(&self) -> Vec<String> {
        vec![self.number.to_string(), write_utc(self.start_time), BASE64.encode(&self.public_key)]
    }
}

#[cfg(test)]
mod tests {
    use earlybird_proto::v1::issued_ticket::Presence;

    use super::*;
    use crate::output::write_csv;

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
            Vec::from_iter(write_csv(&[TicketRow::from(ticket)]).lines()),
            [
                "\u{feff}seat,ticket type,order,buyer,reference,presence,name,booking reference",
                r#""1층, row A, seat 3","","carmen/7","'=1+""1""","a\nb","not entered","","""#
            ]
        );
    }
}
