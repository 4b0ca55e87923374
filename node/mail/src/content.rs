//! Writes the subject and the two parts of a letter, and the texts of its tickets.
//!
//! The subject and the body are plain text. Only `layout.html` makes HTML, and it escapes every value.

use earlybird_core::config::MailSender;
use earlybird_core::mail::{Letter, LetterLine, LetterOrder, LetterPerformance, LetterSeat};
use earlybird_print::TicketPage;
use earlybird_proto::v1::mail_message::Kind;
use earlybird_templates::{Language, fill_in};
use minijinja::value::Serde;
use minijinja::{Error, Value, context};
use serde::Serialize;

use crate::formats::{write_money, write_time};

pub(crate) struct MailContent {
    pub(crate) subject: String,
    pub(crate) text: String,
    pub(crate) html: String,
}

#[derive(Serialize)]
struct TableRow {
    label: String,
    value: String,
}

struct LetterWriter<'l> {
    language: &'l Language,
    letter: &'l Letter,
    performance: LetterPerformance,
    values: Value,
}

pub(crate) fn write_content(
    language: &Language,
    letter: &Letter,
    sender: &MailSender,
) -> Result<MailContent, Error> {
    let (writer, kind) = (LetterWriter::new(language, letter), letter.kind.as_str_name().to_lowercase());
    let subject = writer.text(&format!("{kind}.subject"))?.split_whitespace().collect::<Vec<_>>().join(" ");
    let body = writer.text(&format!("{kind}.body"))?;
    let lines: Vec<&str> = body.lines().map(str::trim_end).collect();
    let paragraphs: Vec<String> = lines
        .split(|line| line.is_empty())
        .filter(|lines| !lines.is_empty())
        .map(|lines| lines.join("\n"))
        .collect();
    let link = writer.write_link(sender)?;
    let tables: Vec<_> = [writer.list_payment()?, writer.list_booking()?, writer.list_receipt()?]
        .into_iter()
        .filter(|rows| !rows.is_empty())
        .collect();
    let values = context! {
        language => language.tag.as_str(),
        subject => subject.as_str(),
        paragraphs => Serde(paragraphs),
        link => Serde(link),
        tables => Serde(tables),
        ..writer.values
    };
    let text = fill_in(&language.templates, "layout.txt", values.clone())?.trim_end().to_owned() + "\n";
    Ok(MailContent { subject, text, html: fill_in(&language.templates, "layout.html", values)? })
}

pub(crate) fn write_ticket_pages(language: &Language, letter: &Letter) -> Result<Vec<TicketPage>, Error> {
    let writer = LetterWriter::new(language, letter);
    let reference = letter.order.as_ref().map(|order| order.booking_reference.clone()).unwrap_or_default();
    let write_page = |line: &LetterLine, code: &str| {
        let facts = [
            writer.row("name", letter.name.clone())?,
            writer.row("booking_reference", reference.clone())?,
            writer.row("price", add_ticket_type(writer.money(line.price_minor)?, line))?,
        ];
        Ok(TicketPage {
            title: writer.performance.title.clone(),
            subtitles: vec![writer.time(writer.performance.start)?, writer.performance.venue.clone()],
            seat: writer.seat(&line.seat)?,
            code: code.to_owned(),
            facts: facts
                .into_iter()
                .filter(|row| !row.value.is_empty())
                .map(|row| (row.label, row.value))
                .collect(),
            note: writer.text("labels.ticket_note")?,
        })
    };
    letter.tickets.iter().map(|ticket| write_page(&ticket.line, &ticket.code)).collect()
}

/// The distinct errors of writing a sample of each kind.
pub(crate) fn find_faults(language: &Language) -> std::collections::BTreeSet<String> {
    let url = "https://example.com".to_owned();
    let sender = MailSender {
        performance_url: url.clone(),
        order_url: url.clone(),
        ballot_url: url.clone(),
        transfer_url: url,
        ..MailSender::default()
    };
    let try_kind = |kind| {
        let letter = Letter::sample(kind, 0);
        write_content(language, &letter, &sender)
            .err()
            .or_else(|| write_ticket_pages(language, &letter).err())
    };
    let errors = (1..).map_while(|number| Kind::try_from(number).ok()).filter_map(try_kind);
    errors.map(|error| format!("{}: {error}", language.tag)).collect()
}

impl<'l> LetterWriter<'l> {
    fn new(language: &'l Language, letter: &'l Letter) -> Self {
        let kind = letter.kind.as_str_name().to_lowercase();
        let values = context! { kind, name => isolate_direction(&letter.name), ..Serde(letter) };
        Self { language, letter, performance: letter.performance.clone().unwrap_or_default(), values }
    }

    fn write_link(
        &self,
        MailSender { performance_url, order_url, transfer_url, ballot_url, .. }: &MailSender,
    ) -> Result<Option<TableRow>, Error> {
        let of_performance = || performance_url.replace("{performance}", &self.performance.id);
        let (label, url) = match (self.letter.kind, &self.letter.link) {
            (Kind::Offer, Some(link)) => (
                "open_offer",
                add_query(&of_performance(), &format!("offer={}&secret={}", link.target, link.secret)),
            ),
            (Kind::TransferOffered, _) => (
                "open_transfer",
                transfer_url
                    .replace("{performance}", &self.performance.id)
                    .replace("{token}", &self.letter.transfer_token),
            ),
            (Kind::BallotWon | Kind::BallotReminder, _) => {
                ("open_offer", ballot_url.replace("{ballot}", &self.letter.ballot.id))
            }
            (Kind::BallotLost | Kind::BallotVoid, _) => {
                ("open_ballot", ballot_url.replace("{ballot}", &self.letter.ballot.id))
            }
            (Kind::Invitation, _) => ("open_console", self.letter.console_url.clone()),
            (Kind::Postponed | Kind::DepositExpired, _) => ("open_event", of_performance()),
            (
                Kind::Confirmation
                | Kind::Deposit
                | Kind::Tickets
                | Kind::Exchange
                | Kind::Listed
                | Kind::RefundOwed
                | Kind::TransferReceived
                | Kind::OrderLink,
                Some(link),
            ) => {
                let url = order_url.replace("{order}", &link.target).replace("{key}", &link.key);
                ("open_order", add_query(&url, &format!("secret={}", link.secret)))
            }
            _ => return Ok(None),
        };
        (!url.is_empty()).then(|| self.row(label, url)).transpose()
    }

    fn list_payment(&self) -> Result<Vec<TableRow>, Error> {
        let (Some(account), Some(order), Kind::Deposit) =
            (&self.letter.account, &self.letter.order, self.letter.kind)
        else {
            return Ok(Vec::new());
        };
        let bank = fill_in(
            &self.language.templates,
            "formats.bank",
            context! { code => account.bank_code.as_str() },
        )?;
        Ok(vec![
            self.row("bank", bank)?,
            self.row("account", account.number.clone())?,
            self.row("amount", self.money(order.total_minor)?)?,
            self.row("deadline", self.time(self.letter.deadline)?)?,
        ])
    }

    fn list_booking(&self) -> Result<Vec<TableRow>, Error> {
        let Letter { kind, performance: Some(performance), order, seats, tickets, .. } = self.letter else {
            return Ok(Vec::new());
        };
        let mut rows = vec![
            self.row("event", performance.title.clone())?,
            self.row("date", self.time(performance.start)?)?,
            self.row("venue", performance.venue.clone())?,
        ];
        if let Some(order) = order {
            rows.push(self.row("booking_reference", order.booking_reference.clone())?);
        }
        let has_tickets = matches!(
            kind,
            Kind::Tickets
                | Kind::Exchange
                | Kind::Reissue
                | Kind::TransferReceived
                | Kind::TransferReturned
                | Kind::ListingEnded
                | Kind::RefundFailed
        );
        for seat in seats.iter().chain(tickets.iter().filter(|_| has_tickets).map(|ticket| &ticket.line.seat))
        {
            rows.push(self.row("seat", self.seat(seat)?)?);
        }
        if matches!(kind, Kind::Offer | Kind::BallotWon | Kind::BallotReminder) {
            rows.extend([
                self.row("price", self.money(self.letter.amount_minor)?)?,
                self.row("deadline", self.time(self.letter.deadline)?)?,
            ]);
        }
        Ok(rows)
    }

    fn list_receipt(&self) -> Result<Vec<TableRow>, Error> {
        let (Some(order), Kind::Confirmation | Kind::Deposit) = (&self.letter.order, self.letter.kind) else {
            return Ok(Vec::new());
        };
        let LetterOrder { lines, booking_fees_minor, discount_minor, total_minor, taxes, .. } = order;
        let mut rows = Vec::new();
        for line in lines {
            rows.push(TableRow {
                label: add_ticket_type(self.seat(&line.seat)?, line),
                value: self.money(line.price_minor)?,
            });
        }
        for (label, minor) in [("booking_fees", *booking_fees_minor), ("discount", -discount_minor)] {
            if minor != 0 {
                rows.push(self.row(label, self.money(minor)?)?);
            }
        }
        rows.push(self.row("total", self.money(*total_minor)?)?);
        for &(basis_points, tax_minor) in taxes {
            let percent = (f64::from(basis_points) / 100.0).to_string();
            rows.push(TableRow {
                label: fill_in(&self.language.templates, "formats.tax", context! { percent })?,
                value: self.money(tax_minor)?,
            });
        }
        Ok(rows)
    }

    fn text(&self, name: &str) -> Result<String, Error> {
        fill_in(&self.language.templates, name, self.values.clone())
    }

    fn row(&self, label: &str, value: String) -> Result<TableRow, Error> {
        Ok(TableRow { label: self.text(&format!("labels.{label}"))?, value })
    }

    fn time(&self, at_ms: Option<u64>) -> Result<String, Error> {
        write_time(&self.language.templates, at_ms, &self.performance.time_zone)
    }

    fn money(&self, minor: i64) -> Result<String, Error> {
        write_money(&self.language.templates, minor, &self.performance.currency)
    }

    fn seat(&self, seat: &LetterSeat) -> Result<String, Error> {
        fill_in(&self.language.templates, "formats.seat", Serde(seat).into())
    }
}

/// An empty address stays empty. A query after `#` is that of a page's own router.
fn add_query(url: &str, fields: &str) -> String {
    let fragment = url.find('#').filter(|&start| !url[start..].contains('?'));
    let (page, fragment) = url.split_at(fragment.unwrap_or(url.len()));
    if url.is_empty() {
        String::new()
    } else {
        format!("{page}{}{fields}{fragment}", if page.contains('?') { '&' } else { '?' })
    }
}

fn add_ticket_type(text: String, line: &LetterLine) -> String {
    if line.ticket_type.is_empty() { text } else { format!("{text} ({})", line.ticket_type) }
}

/// Keeps a right-to-left name from reordering the words around it.
fn isolate_direction(name: &str) -> String {
    let is_rtl =
        |sign| matches!(sign, '\u{590}'..='\u{8ff}' | '\u{fb1d}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}');
    if name.contains(is_rtl) { format!("\u{2068}{name}\u{2069}") } else { name.to_owned() }
}
